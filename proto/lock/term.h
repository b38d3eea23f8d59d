/* term.h - the jump in a lock's term by which machines recognize that a node has served alone. */
#ifndef HF_PROTO_LOCK_TERM_H
#define HF_PROTO_LOCK_TERM_H

#include <stdbool.h>
#include <stdint.h>

/* Far more than the missing machines can have added, but a generation of the CIB has room for 4,000 jumps. */
enum { TERM_JUMP = 1000000 };

/* Both terms may have grown in the usual way since the jump. */
static inline bool term_has_jumped(uint64_t from, uint64_t to)
{
    return to > from && to - from > TERM_JUMP / 2;
}

#endif
