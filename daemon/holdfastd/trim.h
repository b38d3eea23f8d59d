/* trim.h - returns unused memory to the system.
 *
 * malloc() keeps what was freed, so a daemon would stay as large as it was during its busiest moment. */
#ifndef HF_HOLDFASTD_TRIM_H
#define HF_HOLDFASTD_TRIM_H

#include <qb/qbloop.h>
#include <stddef.h>

struct trim {
    qb_loop_t *loop;
    qb_loop_timer_handle timer; /* 0 unless a trim is due */
    size_t handled;             /* bytes since the last trim */
};

/* From now on, large blocks are returned as soon as they are freed. */
void trim_start(struct trim *trim, qb_loop_t *loop);
/* Notes that the daemon has handled so much data.  The heap is trimmed a few seconds after a large amount. */
void trim_note(struct trim *trim, size_t bytes);
void trim_stop(struct trim *trim);

#endif
