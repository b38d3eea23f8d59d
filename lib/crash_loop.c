/* crash_loop.c - see crash_loop.h. */
#include "lib/crash_loop.h"

#include <fcntl.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/log.h"

enum {
    SHORT_RUN_MS = 6000,
    CRASHES_IN_LOOP = 4,
    PAUSE_MS = 15000, /* longer than the other nodes and the guard wait for a missing daemon */
};

void hf_starts_count(struct hf_starts *starts, int64_t now)
{
    if (starts->last > now && starts->last <= now + PAUSE_MS)
        return;
    starts->crashes = starts->last <= now && now < starts->last + SHORT_RUN_MS ? starts->crashes + 1 : 0;
    starts->last = now + (starts->crashes >= CRASHES_IN_LOOP ? PAUSE_MS : 0);
}

void hf_crash_loop_begin(const char *path)
{
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    int64_t now = hf_monotonic_ms();
    struct hf_starts starts;
    ssize_t written;

    if (fd < 0)
        return;
    if (pread(fd, &starts, sizeof(starts), 0) == sizeof(starts))
        hf_starts_count(&starts, now);
    else
        starts = (struct hf_starts){.last = now};
    written = pwrite(fd, &starts, sizeof(starts), 0);
    close(fd);
    if (written != sizeof(starts) || starts.last == now)
        return;
    hf_warn("this daemon keeps crashing; it waits for %d s, so that other nodes can take over",
            (int)((starts.last - now + 999) / 1000));
    hf_sleep_ms(starts.last - now);
}

void hf_crash_loop_end(const char *path)
{
    unlink(path);
}
