/* trim.c - see trim.h. */
#include "daemon/holdfastd/trim.h"

#include <malloc.h>

enum { LARGE_BYTES = 256 * 1024, DELAY_S = 3 };

static void trim_now(void *data)
{
    struct trim *trim = data;

    trim->timer = 0;
    trim->handled = 0;
    malloc_trim(0);
}

void trim_start(struct trim *trim, qb_loop_t *loop)
{
    *trim = (struct trim){.loop = loop};
    mallopt(M_MMAP_THRESHOLD, LARGE_BYTES);
    mallopt(M_TRIM_THRESHOLD, 4 * LARGE_BYTES);
}

void trim_note(struct trim *trim, size_t bytes)
{
    trim->handled += bytes;
    if (trim->handled >= LARGE_BYTES && trim->timer == 0)
        qb_loop_timer_add(trim->loop, QB_LOOP_LOW, DELAY_S * 1000000000ULL, trim, trim_now, &trim->timer);
}

void trim_stop(struct trim *trim)
{
    if (trim->timer != 0)
        qb_loop_timer_del(trim->loop, trim->timer);
}
