/* timer.h - a timer for work that recurs on an idle node.
 *
 * A timer of libqb polls without sleeping during its last millisecond, which costs more than the work. */
#ifndef HOLDFASTD_TIMER_H
#define HOLDFASTD_TIMER_H

#include <qb/qbloop.h>
#include <stdint.h>

struct timer;

/* The handler may set the timer again, but must not free it. */
struct timer *timer_new(qb_loop_t *loop, enum qb_loop_priority priority, void (*handler)(void *context),
                        void *context);
/* NULL is fine. */
void timer_free(struct timer *timer);
/* The timer fires once, at this time of hf_boottime_ms().  INT64_MAX stops it. */
void timer_set(struct timer *timer, int64_t at);

#endif
