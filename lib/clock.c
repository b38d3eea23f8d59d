/* clock.c - see clock.h. */
#include "lib/clock.h"

#include <time.h>

enum { NS_PER_MS = 1000000 };

static int64_t clock_read_ns(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

int64_t hf_monotonic_ms(void)
{
    return clock_read_ns(CLOCK_MONOTONIC) / NS_PER_MS;
}

int64_t hf_boottime_ms(void)
{
    return hf_boottime_ns() / NS_PER_MS;
}

int64_t hf_boottime_ns(void)
{
    return clock_read_ns(CLOCK_BOOTTIME);
}

int64_t hf_realtime_ms(void)
{
    return hf_realtime_ns() / NS_PER_MS;
}

int64_t hf_realtime_ns(void)
{
    return clock_read_ns(CLOCK_REALTIME);
}

void hf_sleep_ms(int64_t ms)
{
    nanosleep(&(struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * NS_PER_MS}, NULL);
}
