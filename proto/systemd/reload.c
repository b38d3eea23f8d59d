/* reload.c - see reload.h. */
#include "proto/systemd/reload.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"

/* systemd ignores hidden files. */
#define STOPS_LOCK ".holdfast-stops"
#define RELOAD_LOCK ".holdfast-reload"

enum { POLL_MS = 20, SLOW_MS = 1000 /* a shorter reload delays a stop less than the stop would delay it */ };

static int reload_open(const char *root, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", root, name);

    return open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
}

void reload_unlockp(const int *lock)
{
    if (*lock >= 0)
        close(*lock);
}

int reload_hold_off(const char *root)
{
    int lock = reload_open(root, STOPS_LOCK);

    if (lock >= 0)
        flock(lock, LOCK_SH);
    return lock;
}

bool reload_is_held_off(const char *root)
{
    HF_CLEANUP(reload_unlockp) int lock = reload_open(root, STOPS_LOCK);

    return lock >= 0 && flock(lock, LOCK_EX | LOCK_NB) != 0;
}

/* --- the time spent, which is the content of RELOAD_LOCK --- */

struct reload_times {
    int64_t spent, since; /* ms; since is 0 between reloads */
    int64_t fresh_at;     /* ms: when the last reload that has succeeded began */
    int64_t last;         /* ms: how long the last reload took */
};

static struct reload_times reload_read_times(int fd)
{
    struct reload_times times;

    return pread(fd, &times, sizeof(times), 0) == sizeof(times) ? times : (struct reload_times){0};
}

/* If this fails, the reload counts against the timeouts, and is not shared. */
static void reload_write_times(int fd, struct reload_times times)
{
    (void)!pwrite(fd, &times, sizeof(times), 0);
}

void reload_begins(int turn)
{
    struct reload_times times = reload_read_times(turn);

    times.since = hf_monotonic_ms();
    reload_write_times(turn, times);
}

void reload_ends(int turn, bool has_succeeded)
{
    struct reload_times times = reload_read_times(turn);
    int64_t took = hf_monotonic_ms() - times.since;

    if (times.since == 0)
        return;
    reload_write_times(turn, (struct reload_times){.spent = times.spent + took,
                                                   .last = took,
                                                   .fresh_at = has_succeeded ? times.since : times.fresh_at});
}

bool reload_has_followed(int turn, int64_t time)
{
    return reload_read_times(turn).fresh_at > time;
}

/* A process that was killed during its reload has left its mark, but not its lock. */
int64_t reload_spent_ms(const char *root)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/" RELOAD_LOCK, root);
    HF_CLEANUP(reload_unlockp) int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct reload_times times = reload_read_times(fd);

    if (times.since != 0 && flock(fd, LOCK_SH | LOCK_NB) != 0)
        times.spent += hf_monotonic_ms() - times.since;
    return times.spent;
}

/* The lock is not kept while a stop is awaited, because that stop may need a reload itself. */
int reload_take_turn(const char *root, int64_t patience_ms)
{
    int64_t until = hf_monotonic_ms() + patience_ms;
    int lock = reload_open(root, RELOAD_LOCK);

    while (lock >= 0 && flock(lock, LOCK_EX) == 0 && reload_read_times(lock).last >= SLOW_MS &&
           hf_monotonic_ms() < until && reload_is_held_off(root)) {
        flock(lock, LOCK_UN);
        hf_sleep_ms(POLL_MS);
    }
    return lock;
}
