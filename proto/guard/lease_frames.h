/* lease_frames.h - the frames of the guard's socket that measure, change and test the lease, and those of the
 * node lease.
 *
 * doc/internals/guard.md specifies their encoding. */
#ifndef HF_PROTO_GUARD_LEASE_FRAMES_H
#define HF_PROTO_GUARD_LEASE_FRAMES_H

#include "lib/wire.h"
#include "proto/guard/vip.h"
#include "proto/node_lease.h"

struct guard_frame;

enum { GUARD_LEASE_MIN_MS = 100, GUARD_LEASE_MAX_MS = 60000 };
enum { GUARD_DELAYS_MAX = 64 };

/* Every node completes a step before any node begins the next. The numbers are part of the protocol. */
enum guard_lease_step {
    GUARD_LEASE_CHECK,   /* refused if the lease cannot be used */
    GUARD_LEASE_PREPARE, /* expect other nodes to use it */
    GUARD_LEASE_APPLY,   /* use it */
    GUARD_LEASE_CONFIRM, /* refused until the lock servers hold this node's locks with it */
    GUARD_LEASE_FINISH,  /* no node uses another lease any more */
};

struct guard_lease_order {
    enum guard_lease_step step;
    uint32_t lease_ms;
};

/* An order to let the lease of a VIP's lock expire. */
struct guard_drill {
    char vip[GUARD_NAME_MAX + 1];
    bool close_gate; /* stop answering immediately, like a machine without power */
};

struct guard_lease {
    uint32_t lease_ms;
    uint32_t longest_ms; /* the longest lease that another node may be using during a change */
};

/* How often delays of each length have occurred. */
struct guard_delays {
    uint8_t count;
    struct guard_delay {
        uint8_t kind; /* enum delay_kind of proto/delays.h */
        uint32_t ms, times;
    } items[GUARD_DELAYS_MAX];
};

/* For protocol.c. For a frame of another type, these return NULL, do nothing and return false. */
const char *lease_frame_fault(const struct guard_frame *frame);
void lease_frame_put(struct hf_buf *buf, const struct guard_frame *frame);
bool lease_frame_get(struct hf_reader *reader, struct guard_frame *frame);

#endif
