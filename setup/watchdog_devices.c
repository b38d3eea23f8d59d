/* watchdog_devices.c - see watchdog_devices.h.
 *
 * Opening a watchdog arms it, and the kernel may refuse to stop it again.  This file therefore opens a device
 * only if it is known to be stoppable. */
#include "setup/watchdog_devices.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/klog.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/file.h"
#include "proto/guard/watchdog_sysfs.h"
#include "setup/machine.h"

#define DEVICE_PREFIX "/dev/watchdog"
#define INITIAL_PID_NAMESPACE 0xEFFFFFFCU /* its inode number, which is fixed in the kernel */

enum { LINE_LIMIT = 256, KLOG_READ_ALL = 3, KLOG_SIZE_BUFFER = 10 };

/* --- sysfs --- */

/* The caller frees the results of these two functions, which are NULL if there is no such file. */
static char *watchdog_read_line(const char *path)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (hf_read_file(path, LINE_LIMIT, &text) != 0)
        return NULL;
    return hf_strndup(hf_buf_text(&text), strcspn(hf_buf_text(&text), "\n"));
}

static char *watchdog_link_name(const char *device, const char *attribute)
{
    char path[WATCHDOG_SYSFS_PATH];
    HF_CLEANUP(hf_freep)
    char *target = watchdog_sysfs_path(device, attribute, path) ? realpath(path, NULL) : NULL;

    return target == NULL ? NULL : hf_strdup(strrchr(target, '/') + 1);
}

static char *watchdog_identity(const char *device)
{
    char path[WATCHDOG_SYSFS_PATH];

    return watchdog_sysfs_path(device, "identity", path) ? watchdog_read_line(path) : NULL;
}

static bool watchdog_has_class(const char *path)
{
    HF_CLEANUP(hf_freep) char *subsystem = watchdog_link_name(path, "subsystem");

    return subsystem != NULL && strcmp(subsystem, "watchdog") == 0;
}

/* Without the attribute "identity", softdog is recognized by having no parent device. */
bool watchdog_is_softdog(const char *path)
{
    HF_CLEANUP(hf_freep)
    char *identity = watchdog_identity(path), *parent = watchdog_link_name(path, "device");

    if (identity != NULL)
        return strcmp(identity, "Software Watchdog") == 0;
    return watchdog_has_class(path) && parent == NULL && access("/sys/module/softdog", F_OK) == 0;
}

/* sysfs does not show this parameter.  The driver logs it when it is loaded, and that line may be gone by
 * now. */
static bool watchdog_softdog_only_logs(void)
{
    static const char loaded[] = "softdog: initialized. soft_noboot=";
    int size = klogctl(KLOG_SIZE_BUFFER, NULL, 0);
    HF_CLEANUP(hf_freep) char *log = size > 0 ? hf_calloc((size_t)size + 1, 1) : NULL;
    bool only_logs = false;

    if (log == NULL || klogctl(KLOG_READ_ALL, log, size) < 0)
        return false;
    for (const char *at = log; (at = strstr(at, loaded)) != NULL; at++)
        only_logs = at[strlen(loaded)] != '0';
    return only_logs;
}

struct hf_error *watchdog_check_reset(const char *path)
{
    if (!watchdog_is_softdog(path) || !watchdog_softdog_only_logs())
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "softdog was loaded with soft_noboot=1, so it does not reset the machine\n"
                        "hint: remove that option from /etc/modprobe.d, then run 'holdfast watchdog off', "
                        "'rmmod softdog' and 'holdfast watchdog on'");
}

char *watchdog_driver(const char *path)
{
    char *driver =
        watchdog_is_softdog(path) ? hf_strdup("softdog") : watchdog_link_name(path, "device/driver");

    return driver != NULL ? driver : watchdog_identity(path);
}

static dev_t watchdog_number(const char *path)
{
    struct stat info;

    if (watchdog_is_legacy(path) && stat(DEVICE_PREFIX "0", &info) == 0)
        return info.st_rdev;
    return stat(path, &info) == 0 ? info.st_rdev : 0;
}

bool watchdog_is_same(const char *path, const char *other)
{
    return strcmp(path, other) == 0 ||
           (watchdog_number(path) != 0 && watchdog_number(path) == watchdog_number(other));
}

/* --- who has a device open --- */

struct holder {
    pid_t pid; /* 0 if there is none */
    char device[64];
};

/* processes is a pattern for their numbers.  device is NULL for any watchdog. */
static struct holder watchdog_find_holder(const char *processes, const char *device)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("/proc/%s/fd/*", processes);
    struct holder holder = {0};
    glob_t links = {0};

    if (glob(pattern, GLOB_NOSORT, NULL, &links) != 0)
        return holder;
    for (size_t i = 0; i < links.gl_pathc && holder.pid == 0; i++) {
        ssize_t length = readlink(links.gl_pathv[i], holder.device, sizeof(holder.device) - 1);

        holder.device[length > 0 ? length : 0] = '\0';
        if (strncmp(holder.device, DEVICE_PREFIX, strlen(DEVICE_PREFIX)) == 0 &&
            (device == NULL || watchdog_is_same(holder.device, device)))
            holder.pid = (pid_t)strtol(links.gl_pathv[i] + strlen("/proc/"), NULL, 10);
    }
    globfree(&links);
    return holder;
}

char *watchdog_held_by(pid_t process)
{
    HF_CLEANUP(hf_freep) char *number = hf_asprintf("%d", (int)process);
    struct holder holder = watchdog_find_holder(number, NULL);

    return holder.pid == 0 ? NULL : hf_strdup(holder.device);
}

static struct hf_error *watchdog_refuse_held(const char *path, pid_t holder)
{
    HF_CLEANUP(hf_freep)
    char *file = hf_asprintf("/proc/%d/comm", (int)holder), *name = watchdog_read_line(file);
    const char *program = name != NULL ? name : "another program";
    const char *remedy = "stop that program";

    if (holder == 1)
        remedy = "set RuntimeWatchdogSec=0 in /etc/systemd/system.conf and run 'systemctl daemon-reexec'";
    else if (strcmp(program, "sbd") == 0)
        remedy = "leave it to sbd if sbd fences this node";
    return hf_error_new(HF_REFUSED, "%s is in use by %s (process %d)\nhint: %s%s", path, program, (int)holder,
                        remedy,
                        watchdog_is_softdog(path) ? "" : ", or use softdog on this node with --softdog");
}

struct hf_error *watchdog_check_device(const char *path, pid_t guard)
{
    struct hf_error *error;
    struct holder holder;

    if (access(path, F_OK) != 0)
        return hf_error_new(HF_REFUSED,
                            "%s does not exist\n"
                            "hint: load its driver, or let 'holdfast watchdog on' choose a device",
                            path);
    error = watchdog_check_reset(path);
    if (error != NULL)
        return error;
    holder = watchdog_find_holder("[0-9]*", path);
    return holder.pid == 0 || holder.pid == guard ? NULL : watchdog_refuse_held(path, holder.pid);
}

struct hf_error *watchdog_check_kernel(void)
{
    struct stat info;

    if (stat("/proc/self/ns/pid", &info) != 0 || info.st_ino == INITIAL_PID_NAMESPACE)
        return NULL;
    return hf_error_new(HF_REFUSED, "this node is a container, so a watchdog would reset its host\n"
                                    "hint: use a fence device for this node, or run it in a virtual machine");
}

/* --- trying a device --- */

bool watchdog_disarm(int fd)
{
    bool stopped = ioctl(fd, WDIOC_SETOPTIONS, &(int){WDIOS_DISABLECARD}) == 0;

    stopped = write(fd, "V", 1) == 1 && stopped;
    close(fd);
    return stopped;
}

/* Returns whether the device can protect a node, and learns its real timeout. */
static bool watchdog_try(const char *path, bool can_stop, uint32_t *timeout_ms)
{
    int seconds = (int)(*timeout_ms / 1000), fd;
    struct watchdog_info info = {0};
    bool resets;

    if (!can_stop && watchdog_sysfs_initial(path, "nowayout") != '0')
        return true;
    fd = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return false;
    /* A device without the magic close stops when the guard dies. */
    resets = ioctl(fd, WDIOC_GETSUPPORT, &info) == 0 && (info.options & WDIOF_MAGICCLOSE) != 0 &&
             (info.options & WDIOF_ALARMONLY) == 0;
    if (resets &&
        (ioctl(fd, WDIOC_SETTIMEOUT, &seconds) == 0 || ioctl(fd, WDIOC_GETTIMEOUT, &seconds) == 0) &&
        seconds > 0)
        *timeout_ms = (uint32_t)seconds * 1000;
    return watchdog_disarm(fd) && resets;
}

/* A guard that has missed the device opens it as soon as it appears. */
static bool watchdog_is_usable(const char *path, bool can_stop, pid_t guard, uint32_t *timeout_ms)
{
    return watchdog_try(path, can_stop, timeout_ms) ||
           (guard != 0 && watchdog_find_holder("[0-9]*", path).pid == guard);
}

/* --- choosing --- */

/* Looks at softdog or at the other devices.  It returns an error only if no device was chosen and one of them
 * is in use. */
static struct hf_error *watchdog_search(bool softdog, bool can_stop, pid_t guard,
                                        struct watchdog_choice *choice)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *first = NULL;
    glob_t found = {0};

    if (glob(DEVICE_PREFIX "[0-9]*", 0, NULL, &found) != 0)
        return NULL;
    for (size_t i = 0; i < found.gl_pathc && choice->path == NULL; i++) {
        const char *path = found.gl_pathv[i];
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

        if (!watchdog_has_class(path) || watchdog_is_softdog(path) != softdog)
            continue;
        error = watchdog_check_device(path, guard);
        if (error == NULL && watchdog_is_usable(path, can_stop, guard, &choice->timeout_ms))
            choice->path = hf_strdup(path);
        else if (first == NULL)
            first = HF_STEAL(error);
    }
    globfree(&found);
    return choice->path != NULL ? NULL : HF_STEAL(first);
}

static struct hf_error *watchdog_choose_softdog(pid_t guard, struct watchdog_choice *choice)
{
    bool is_loaded = access("/sys/module/softdog", F_OK) == 0;
    struct hf_error *error =
        is_loaded ? NULL : machine_run("modprobe", "softdog", "nowayout=0", "soft_noboot=0", NULL);

    if (error != NULL) {
        HF_CLEANUP(hf_error_freep) struct hf_error *cause = error;

        return hf_error_new(
            HF_REFUSED,
            "cannot load the kernel module softdog: %.*s\n"
            "hint: install the running kernel's modules, or give the machine a watchdog device",
            (int)strcspn(hf_error_text(cause), "\n"), hf_error_text(cause));
    }
    /* modprobe also succeeds for a driver that is built in, and then ignores the parameter. */
    error = watchdog_search(true, !is_loaded && access("/sys/module/softdog/initstate", F_OK) == 0, guard,
                            choice);
    if (error == NULL && choice->path == NULL)
        error = hf_error_new(HF_FAILED, "softdog provides no usable device\nhint: see 'journalctl -k'");
    return error;
}

static struct hf_error *watchdog_choose_path(const char *path, pid_t guard, struct watchdog_choice *choice)
{
    struct hf_error *error = watchdog_check_device(path, guard);

    if (error != NULL)
        return error;
    if (!watchdog_is_legacy(path) && !watchdog_has_class(path))
        return hf_error_new(HF_REFUSED, "%s is not a watchdog\nhint: see 'ls " DEVICE_PREFIX "*'", path);
    if (!watchdog_is_usable(path, false, guard, &choice->timeout_ms))
        return hf_error_new(HF_REFUSED,
                            "%s cannot be opened, or would not reset the machine if the guard died\n"
                            "hint: use softdog on this node with --softdog",
                            path);
    choice->path = hf_strdup(path);
    return NULL;
}

struct hf_error *watchdog_choose(const char *wanted, pid_t guard, struct watchdog_choice *choice)
{
    struct hf_error *error = watchdog_check_kernel();

    if (error != NULL)
        return error;
    if (*wanted == '/')
        return watchdog_choose_path(wanted, guard, choice);
    if (strcmp(wanted, WATCHDOG_ANY) == 0)
        error = watchdog_search(false, false, guard, choice);
    return error != NULL || choice->path != NULL ? error : watchdog_choose_softdog(guard, choice);
}
