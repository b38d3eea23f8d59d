/* flapping.h - recognizes a check that fails again and again, each time only for a moment.
 *
 * The owner of a VIP keeps a failure to itself until the other nodes can have seen it too.  A service that
 * stalls repeatedly would then never lose its VIP.  After two failures that ended during that wait, the owner
 * therefore stops waiting.  A backup with such failures counts as sick for longer, so that a cause that
 * affects all nodes still moves nothing.  Either counts as a lesser fault than a failure that has lasted. */
#ifndef HF_PROTO_CHECKD_FLAPPING_H
#define HF_PROTO_CHECKD_FLAPPING_H

#include <stdint.h>

enum {
    FLAPPING_TIMES = 2,
    FLAPPING_SPREAD =
        3, /* a failure that one node could keep to itself lasts at most so many waits on another */
    FLAPPING_GAP_MS = 13000,  /* a check that has passed for this long has recovered */
    FLAPPING_HOLD_MS = 15000, /* longer, because the nodes measure different gaps */
};

/* All zero before the first failure. */
struct flapping {
    int64_t brief;      /* failures in a row that another node may have kept to itself */
    int64_t hidden;     /* those of them that this node could */
    int64_t changed_ms; /* of the verdict */
    int64_t wait_ms;    /* the usual one for the last failure */
};

/* Call this when a check begins to fail.  Returns how long the owner waits, instead of the usual time. */
static inline int64_t flapping_fails(struct flapping *flapping, int64_t usual_ms, int64_t now_ms)
{
    if (now_ms >= flapping->changed_ms + FLAPPING_GAP_MS)
        flapping->brief = flapping->hidden = 0;
    flapping->changed_ms = now_ms;
    flapping->wait_ms = usual_ms;
    return flapping->hidden >= FLAPPING_TIMES ? 0 : usual_ms;
}

/* Call this when a check passes again.  Returns how long a backup waits, instead of the usual time. */
static inline int64_t flapping_passes(struct flapping *flapping, int64_t usual_ms, int64_t now_ms)
{
    int64_t lasted_ms = now_ms - flapping->changed_ms;

    flapping->changed_ms = now_ms;
    flapping->brief++;
    flapping->hidden += lasted_ms < flapping->wait_ms;
    if (lasted_ms >= FLAPPING_SPREAD * flapping->wait_ms)
        flapping->brief = flapping->hidden = 0;
    return flapping->brief >= FLAPPING_TIMES && usual_ms < FLAPPING_HOLD_MS ? FLAPPING_HOLD_MS : usual_ms;
}

#endif
