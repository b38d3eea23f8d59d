/* delay_meter.h - measures the delays that can cost a node its locks.
 *
 * A pause is the time by which the guard wakes up late, whatever the cause. A round trip is the time for
 * which no majority of the lock servers has answered, so one slow or missing server does not count.
 *
 * This module is pure and allocates nothing. Times are CLOCK_BOOTTIME, in ns. */
#ifndef GUARD_DELAY_METER_H
#define GUARD_DELAY_METER_H

#include "proto/guard/lease_frames.h"

struct delay_meter {
    unsigned servers;
    unsigned awaited;      /* a bit for each server that owes an answer */
    int64_t waiting_since; /* for a majority; 0 if no wait is being measured */
    int64_t awake_at, wake_at;
    int64_t report_at, quiet_until;
    struct guard_delays unreported;
};

struct delay_meter delay_meter_new(unsigned servers, int64_t now);

/* Call these before and after the loop sleeps. The first returns the time at which the loop must wake up. */
int64_t delay_meter_sleep(struct delay_meter *meter, uint32_t lease_ms, int64_t due);
void delay_meter_wake(struct delay_meter *meter, int64_t now);

/* A frame was sent to a server, or the connection was lost. */
void delay_meter_asked(struct delay_meter *meter, unsigned server, int64_t now);
void delay_meter_answered(struct delay_meter *meter, unsigned server, int64_t now);

/* Whether `unreported' should be sent to holdfastd. If it was not delivered, it is offered again later. */
bool delay_meter_is_due(const struct delay_meter *meter, int64_t now);
void delay_meter_reported(struct delay_meter *meter, bool delivered, int64_t now);

#endif
