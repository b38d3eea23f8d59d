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

enum { POLL_MS = 20 };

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

/* The lock is not kept while a stop is awaited, because that stop may need a reload itself. */
int reload_take_turn(const char *root, int64_t patience_ms)
{
    int64_t until = hf_monotonic_ms() + patience_ms;
    int lock = reload_open(root, RELOAD_LOCK);

    while (lock >= 0 && flock(lock, LOCK_EX) == 0 && hf_monotonic_ms() < until && reload_is_held_off(root)) {
        flock(lock, LOCK_UN);
        hf_sleep_ms(POLL_MS);
    }
    return lock;
}
