/* load.h - measures a lock server's load, and decides when it admits no more clusters.
 *
 * Pure.  Only requests on established connections count as load, because handshakes and copies get the time
 * that those leave.  The server is full while requests take most of its time.  If it cannot keep up even so,
 * it must drop some clusters before all of them lose their locks. */
#ifndef HF_ARBITER_LOAD_H
#define HF_ARBITER_LOAD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    LOAD_FULL_PERCENT = 85,
    LOAD_CLEAR_PERCENT = 75,
};

/* Zero-initialized.  Times are CLOCK_BOOTTIME, ns. */
struct load {
    double percent; /* of the time, over about the last second */
    bool full;
    bool was_behind; /* in the last turn */
    int64_t last_ended;
    /* The current window. */
    int64_t since, busy;
    size_t served;
    /* While the server is behind: a pass serves each connection about once. */
    size_t passes, pass_served;
    uint64_t renewals, late_renewals; /* the totals when this pass began */
};

/* One turn of the server's loop. */
struct load_turn {
    int64_t began, ended;             /* of serving established connections */
    size_t served;                    /* connections */
    bool behind;                      /* more were ready than a turn serves */
    size_t connections;               /* that are established */
    uint64_t renewals, late_renewals; /* since the server started */
};

/* Returns how many connections the server must close, which is almost always 0. */
size_t load_step(struct load *load, const struct load_turn *turn);

#endif
