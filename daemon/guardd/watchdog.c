/* watchdog.c - see watchdog.h. */
#include "daemon/guardd/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/log.h"
#include "proto/guard/watchdog_sysfs.h"

struct watchdog {
    char *path, *record, *mark, *note;
    char *next_path;  /* the configured device, while an inherited one is in use */
    int64_t reset_at; /* CLOCK_BOOTTIME, ms: when the last feeding runs out */
    bool starved;
    bool has_timeout;    /* the device is set to timeout_ms */
    bool stops_on_close; /* even without 'V' */
    int fd;
    uint32_t timeout_ms;
    bool is_device; /* it knows a watchdog's ioctls */
    bool can_stop;  /* 'V' stops it */
};

struct watchdog *watchdog_new(const char *path, uint32_t timeout_ms)
{
    struct watchdog *watchdog = hf_calloc(1, sizeof(*watchdog));

    watchdog->path = hf_strdup(path);
    watchdog->fd = -1;
    watchdog->timeout_ms = timeout_ms;
    return watchdog;
}

void watchdog_use_mark(struct watchdog *watchdog, const char *orders)
{
    watchdog->mark = hf_asprintf("%s" WATCHDOG_MARK_SUFFIX, orders);
    watchdog->note = hf_asprintf("%s" WATCHDOG_NOTE_SUFFIX, orders);
}

/* For watchdog_keep_deadline() and watchdog_inherit(). */
static void write_note(const struct watchdog *watchdog)
{
    char text[PATH_MAX];
    int file = open(watchdog->note, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    snprintf(text, sizeof(text), "%u %s", watchdog->timeout_ms, watchdog->path);
    if (file < 0 || write(file, text, strlen(text)) < 0)
        hf_warn("cannot write %s: %s", watchdog->note, strerror(errno));
    if (file >= 0)
        close(file);
}

static void remove_note(const struct watchdog *watchdog)
{
    if (watchdog->note != NULL)
        unlink(watchdog->note);
}

/* Returns NULL if no guard has left a device running. */
static struct watchdog *read_note(const char *orders)
{
    HF_CLEANUP(hf_freep) char *note = hf_asprintf("%s" WATCHDOG_NOTE_SUFFIX, orders);
    char text[PATH_MAX] = "", *end = text;
    int file = open(note, O_RDONLY | O_CLOEXEC);
    uint32_t timeout_ms = 0;

    if (file < 0)
        return NULL;
    if (read(file, text, sizeof(text) - 1) > 0)
        timeout_ms = (uint32_t)strtoul(text, &end, 10);
    close(file);
    return *end == ' ' ? watchdog_new(end + 1, timeout_ms) : NULL;
}

void watchdog_inherit(struct watchdog *watchdog, const char *orders)
{
    struct watchdog *left = read_note(orders);

    if (left != NULL && (watchdog->path == NULL || strcmp(watchdog->path, left->path) != 0) &&
        access(left->path, F_OK) == 0 && watchdog_may_be_armed(left->path, watchdog->mark)) {
        hf_warn("guard.conf no longer names the watchdog %s, which stays in use because it is armed; "
                "hint: run 'holdfast watchdog on' or 'holdfast watchdog off'",
                left->path);
        if (watchdog->path == NULL)
            watchdog->timeout_ms = left->timeout_ms;
        watchdog->next_path = watchdog->path;
        watchdog->path = HF_STEAL(left->path);
    }
    watchdog_free(left);
}

static void write_mark(const struct watchdog *watchdog)
{
    int file = open(watchdog->mark, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    if (file < 0)
        hf_warn("cannot write %s: %s", watchdog->mark, strerror(errno));
    else
        close(file);
}

/* Opening starts the device. */
static struct hf_error *start(struct watchdog *watchdog)
{
    struct watchdog_info info;
    char nowayout = watchdog_sysfs_initial(watchdog->path, "nowayout");

    watchdog->fd = open(watchdog->path, O_WRONLY | O_CLOEXEC | O_NONBLOCK);
    if (watchdog->fd < 0)
        return hf_error_errno(errno, "cannot open the watchdog %s", watchdog->path);
    watchdog->is_device = ioctl(watchdog->fd, WDIOC_GETSUPPORT, &info) == 0;
    watchdog->can_stop = !watchdog->is_device || nowayout == '0';
    watchdog->stops_on_close = watchdog->is_device && (info.options & WDIOF_MAGICCLOSE) == 0 && nowayout != '1';
    watchdog->has_timeout = false;
    if (watchdog->is_device && nowayout == '?' && watchdog->mark != NULL)
        write_mark(watchdog);
    return NULL;
}

static void set_timeout(struct watchdog *watchdog)
{
    int seconds = (int)((watchdog->timeout_ms + 999) / 1000);

    watchdog->has_timeout = true;
    /* If it does not tell, what was asked for is as good a guess as any. */
    if (watchdog->is_device && (ioctl(watchdog->fd, WDIOC_SETTIMEOUT, &seconds) == 0 ||
                                ioctl(watchdog->fd, WDIOC_GETTIMEOUT, &seconds) == 0))
        watchdog->timeout_ms = (uint32_t)seconds * 1000;
    if (watchdog->is_device && watchdog->note != NULL)
        write_note(watchdog);
}

/* The kernel feeds a device when it is closed.  This sets the timeout to the time that was left, or to the
 * shortest one that the driver accepts. */
static void shorten_timeout(struct watchdog *watchdog)
{
    int64_t left = (watchdog->reset_at - hf_boottime_ms()) / 1000;

    watchdog->has_timeout = false;
    for (int64_t seconds = left > 1 ? left : 1; watchdog->is_device && seconds * 1000 < watchdog->timeout_ms;
         seconds++)
        if (ioctl(watchdog->fd, WDIOC_SETTIMEOUT, &(int){(int)seconds}) == 0)
            return;
}

static void write_record(const struct watchdog *watchdog, int64_t reset_at)
{
    int file = open(watchdog->record, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    if (file < 0 || write(file, &reset_at, sizeof(reset_at)) != (ssize_t)sizeof(reset_at))
        hf_warn("cannot write %s: %s", watchdog->record, strerror(errno));
    if (file >= 0)
        close(file);
}

static bool read_record(struct watchdog *watchdog)
{
    int file = open(watchdog->record, O_RDONLY | O_CLOEXEC);
    bool complete;

    if (file < 0)
        return false;
    complete = read(file, &watchdog->reset_at, sizeof(watchdog->reset_at)) == (ssize_t)sizeof(watchdog->reset_at);
    close(file);
    return complete && watchdog->reset_at >= 0;
}

static void end_starving(struct watchdog *watchdog)
{
    if (watchdog->starved)
        unlink(watchdog->record);
    watchdog->starved = false;
}

void watchdog_starve(struct watchdog *watchdog)
{
    if (watchdog->starved || watchdog->fd < 0)
        return;
    watchdog->starved = true;
    write_record(watchdog, watchdog->reset_at);
}

struct hf_error *watchdog_feed(struct watchdog *watchdog)
{
    struct hf_error *error = NULL;

    if (watchdog->path == NULL)
        return NULL;
    if (watchdog->fd < 0)
        error = start(watchdog);
    if (error != NULL)
        return error;
    if (!watchdog->has_timeout)
        set_timeout(watchdog);
    if (write(watchdog->fd, "\1", 1) != 1)
        return hf_error_errno(errno, "cannot feed the watchdog %s", watchdog->path);
    watchdog->reset_at = hf_boottime_ms() + watchdog->timeout_ms;
    end_starving(watchdog);
    if (watchdog->stops_on_close)
        return hf_error_new(HF_FAILED, "%s stops if the guard dies; hint: load its driver with nowayout=1",
                            watchdog->path);
    return NULL;
}

/* The device runs although it is closed; see resume_starving().  Arming it again would postpone the reset. */
static bool is_in_last_second(const struct watchdog *watchdog)
{
    return watchdog->fd < 0 && watchdog->starved && watchdog->reset_at == 0;
}

struct hf_error *watchdog_stop(struct watchdog *watchdog)
{
    bool stopped;

    if (is_in_last_second(watchdog))
        hf_error_free(start(watchdog));
    end_starving(watchdog);
    if (watchdog->fd < 0)
        return NULL;
    stopped = write(watchdog->fd, "V", 1) == 1 && watchdog->can_stop;
    close(watchdog->fd);
    watchdog->fd = -1;
    if (!watchdog_may_be_armed(watchdog->path, NULL))
        remove_note(watchdog);
    if (stopped && watchdog->next_path != NULL) {
        free(watchdog->path);
        watchdog->path = HF_STEAL(watchdog->next_path);
    }
    if (stopped)
        return NULL;
    return hf_error_new(HF_FAILED,
                        "the watchdog %s may still be armed (nowayout): if so, this machine will be reset "
                        "unless a guard feeds it within %u ms",
                        watchdog->path, watchdog->timeout_ms);
}

void watchdog_free(struct watchdog *watchdog)
{
    if (watchdog == NULL)
        return;
    if (watchdog->fd >= 0 && watchdog->starved)
        shorten_timeout(watchdog);
    if (watchdog->fd >= 0)
        close(watchdog->fd);
    free(watchdog->next_path);
    free(watchdog->note);
    free(watchdog->mark);
    free(watchdog->record);
    free(watchdog->path);
    free(watchdog);
}

/* In the last second, the record is set to 0, and later guards leave the device closed.  Otherwise a guard that
 * keeps crashing would feed it with each exit. */
static void resume_starving(struct watchdog *watchdog)
{
    watchdog->starved = true;
    if (watchdog->reset_at != 0)
        hf_error_free(start(watchdog));
    if (watchdog->fd < 0)
        return;
    shorten_timeout(watchdog);
    if (watchdog->reset_at < hf_boottime_ms() + 1000 && !watchdog->stops_on_close)
        write_record(watchdog, 0);
}

void watchdog_keep_deadline(const char *orders, const char *record, int64_t reset_by)
{
    struct watchdog *watchdog = read_note(orders);

    if (watchdog == NULL)
        return;
    watchdog_use_mark(watchdog, orders);
    watchdog->record = hf_strdup(record);
    if (!read_record(watchdog))
        watchdog->reset_at = reset_by;
    if (watchdog->reset_at < hf_boottime_ms() + watchdog->timeout_ms &&
        watchdog_may_be_armed(watchdog->path, watchdog->mark))
        resume_starving(watchdog);
    watchdog_free(watchdog);
}

bool watchdog_take_over(struct watchdog *watchdog, const char *record, bool needed, int64_t reset_by)
{
    if (watchdog->path == NULL) {
        remove_note(watchdog);
        return false;
    }
    watchdog->record = hf_strdup(record);
    if (needed && read_record(watchdog)) {
        resume_starving(watchdog);
        return true;
    }
    unlink(record);
    if (!watchdog_may_be_armed(watchdog->path, watchdog->mark))
        return false;
    if (hf_boottime_ms() + watchdog->timeout_ms <= reset_by) {
        hf_error_free(watchdog_feed(watchdog));
        return false;
    }
    watchdog->reset_at = reset_by;
    write_record(watchdog, reset_by);
    resume_starving(watchdog);
    return false;
}

struct guard_device watchdog_device(const struct watchdog *watchdog)
{
    return (struct guard_device){.configured = watchdog->path != NULL,
                                 .running = watchdog->fd >= 0 || is_in_last_second(watchdog),
                                 .can_stop = watchdog->fd < 0 || watchdog->can_stop,
                                 .timeout_ms = watchdog->timeout_ms};
}
