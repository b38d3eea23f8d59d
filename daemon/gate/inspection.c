/* inspection.c - see inspection.h. */
#include "daemon/gate/inspection.h"

#include <ctype.h>
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "daemon/gate/cgroup.h"
#include "lib/file.h"

enum { LIST_MAX = 16 * 1024 * 1024, INIT = 1 };

/* Process ids or inode numbers. */
struct numbers {
    long long *at;
    size_t count, capacity;
};

static void numbers_free(struct numbers *numbers)
{
    free(numbers->at);
}

static void numbers_add(struct numbers *numbers, long long number)
{
    hf_grow(&numbers->at, &numbers->capacity, numbers->count + 1, sizeof(*numbers->at));
    numbers->at[numbers->count++] = number;
}

static bool numbers_have(const struct numbers *numbers, long long number)
{
    for (size_t i = 0; i < numbers->count; i++)
        if (numbers->at[i] == number)
            return true;
    return false;
}

/* A process can exit at any time, so a missing file counts as empty. */
static void numbers_read(struct numbers *numbers, const char *directory, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", directory, name);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    char *end;

    hf_read_file(path, LIST_MAX, &text);
    for (const char *next = hf_buf_text(&text);; next = end) {
        long long number = strtoll(next, &end, 10);

        if (end == next)
            return;
        numbers_add(numbers, number);
    }
}

static void each_subdirectory(const char *path, void (*visit)(const char *path, struct numbers *found),
                              struct numbers *found)
{
    DIR *directory = opendir(path);

    if (directory == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (entry->d_type != DT_DIR || entry->d_name[0] == '.')
            continue;

        HF_CLEANUP(hf_freep) char *child = hf_asprintf("%s/%s", path, entry->d_name);

        visit(child, found);
    }
    closedir(directory);
}

static char *describe_process(long long pid)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%lld/comm", pid);
    HF_CLEANUP(hf_buf_free) struct hf_buf name = {0};

    hf_read_file(path, LIST_MAX, &name);
    return hf_asprintf("process %lld (%.*s)", pid, (int)strcspn(hf_buf_text(&name), "\n"),
                       hf_buf_text(&name));
}

/* --- processes --- */

static void list_members(const char *directory, struct numbers *members)
{
    numbers_read(members, directory, "cgroup.procs");
    each_subdirectory(directory, list_members, members);
}

static void list_children_of_thread(const char *directory, struct numbers *children)
{
    numbers_read(children, directory, "children");
}

static char *find_stray_child(long long parent, const char *cgroup)
{
    HF_CLEANUP(hf_freep) char *threads = hf_asprintf("/proc/%lld/task", parent);
    HF_CLEANUP(numbers_free) struct numbers children = {0};

    each_subdirectory(threads, list_children_of_thread, &children);
    for (size_t i = 0; i < children.count; i++) {
        HF_CLEANUP(hf_freep) char *place = cgroup_of_process((pid_t)children.at[i]);

        if (place == NULL || cgroup_contains(cgroup, place))
            continue;

        HF_CLEANUP(hf_freep) char *process = describe_process(children.at[i]);

        return hf_asprintf(
            "%s is in the cgroup %s; hint: start it without su or PAM, for example with setpriv", process,
            place);
    }
    return NULL;
}

/* --- open files --- */

/* The findings from the open files of one process. */
struct channels {
    struct numbers ip_sockets; /* their inodes */
    char *bypass;              /* describes the first one whose traffic the gate does not see, or NULL */
};

static void channels_free(struct channels *channels)
{
    numbers_free(&channels->ip_sockets);
    free(channels->bypass);
}

static bool starts_with_any(const char *text, const char *const *prefixes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (strncmp(text, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    return false;
}

/* The gate sees only IP sockets, so an unknown protocol counts as a bypass. */
static void note_socket(const char *link, long long inode, struct channels *channels)
{
    static const char *const ip[] = {"TCP", "UDP", "SCTP", "MPTCP", "DCCP", "RAW", "PING"};
    static const char *const local[] = {"UNIX", "NETLINK", "ALG", "KEY"};
    char protocol[32] = "";

    if (getxattr(link, "system.sockprotoname", protocol, sizeof(protocol) - 1) <= 0)
        return;
    if (starts_with_any(protocol, ip, HF_ARRAY_LENGTH(ip)))
        numbers_add(&channels->ip_sockets, inode);
    else if (channels->bypass == NULL && strcmp(protocol, "PACKET") == 0)
        channels->bypass = hf_strdup("a packet socket");
    else if (channels->bypass == NULL && !starts_with_any(protocol, local, HF_ARRAY_LENGTH(local)))
        channels->bypass = hf_asprintf("a socket of the protocol %s", protocol);
}

/* The path has a prefix if the process runs in a chroot. */
static void note_device(const char *path, struct channels *channels)
{
    static const char *const taps[] = {"/dev/net/tun", "/dev/vhost-net"};
    static const char *const adapters[] = {"/dev/infiniband/", "/dev/vfio/"};
    const char *device = strstr(path, "/dev/");

    if (device == NULL || channels->bypass != NULL)
        return;
    if (starts_with_any(device, taps, HF_ARRAY_LENGTH(taps)) ||
        (strncmp(device, "/dev/tap", 8) == 0 && isdigit((unsigned char)device[8])))
        channels->bypass = hf_strdup("a tun or tap device");
    else if (starts_with_any(device, adapters, HF_ARRAY_LENGTH(adapters)))
        channels->bypass = hf_asprintf("the device %s", device);
}

/* A process can open a socket at any time and under any number, so all descriptors are read. */
static void list_channels(long long pid, struct channels *channels)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%lld/fd", pid);
    DIR *directory = opendir(path);

    if (directory == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        char target[PATH_MAX];
        /* Following a link to a file could block on a lost network file system. */
        ssize_t length = readlinkat(dirfd(directory), entry->d_name, target, sizeof(target) - 1);

        if (length <= 0)
            continue;
        target[length] = '\0';
        if (strncmp(target, "socket:[", 8) == 0) {
            HF_CLEANUP(hf_freep) char *link = hf_asprintf("%s/%s", path, entry->d_name);

            note_socket(link, strtoll(target + 8, NULL, 10), channels);
        } else {
            note_device(target, channels);
        }
    }
    closedir(directory);
}

/* A socket belongs to the cgroup of its creator, so the gate does not see those of socket activation. */
static void inspect_channels(long long pid, const struct numbers *of_init, struct inspection *found)
{
    HF_CLEANUP(channels_free) struct channels channels = {0};
    bool activated = false;

    list_channels(pid, &channels);
    found->has_sockets = found->has_sockets || channels.ip_sockets.count > 0;
    for (size_t i = 0; i < channels.ip_sockets.count && !activated; i++)
        activated = numbers_have(of_init, channels.ip_sockets.at[i]);
    if (found->leak != NULL || (!activated && channels.bypass == NULL))
        return;

    HF_CLEANUP(hf_freep) char *process = describe_process(pid);

    found->leak =
        activated
            ? hf_asprintf("%s uses a socket that systemd holds; hint: disable socket activation", process)
            : hf_asprintf("%s uses %s, which bypasses the gate; hint: set gated=false", process,
                          channels.bypass);
}

struct inspection inspect(const char *cgroup)
{
    HF_CLEANUP(hf_freep) char *directory = hf_asprintf(CGROUP_MOUNT "%s", cgroup);
    HF_CLEANUP(numbers_free) struct numbers members = {0};
    HF_CLEANUP(channels_free) struct channels of_init = {0};
    struct inspection found = {.leak = find_stray_child(getpid(), cgroup)};

    list_members(directory, &members);
    list_channels(INIT, &of_init);
    found.has_processes = members.count > 0;
    for (size_t i = 0; i < members.count && found.leak == NULL; i++) {
        found.leak = find_stray_child(members.at[i], cgroup);
        inspect_channels(members.at[i], &of_init.ip_sockets, &found);
    }
    return found;
}
