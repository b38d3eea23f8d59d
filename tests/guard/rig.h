/* rig.h - a guard on the bench: events go in, and its updates are written down as words.
 *
 * Its lock server is the real table, and the other node that bids there the real lease holder.  Whatever a
 * test does, the rig fails it if a lock is released or a VIP resigns before its gates are shut, or if a step
 * touches the heap. */
#ifndef TESTS_GUARD_RIG_H
#define TESTS_GUARD_RIG_H

#include "arbiter/table.h"
#include "daemon/guard/guard.h"

#define MS INT64_C(1000000)
#define SECOND (1000 * MS)

enum { RIG_LEASE_MS = 300 };

struct rig {
    int64_t now;
    struct guard_settings settings;
    struct guard *guard;

    /* The machine, for tests to change. */
    struct guard_interface eth[2]; /* eth0 and eth1 */
    bool cut;                      /* from the lock server */
    unsigned failing;              /* 1 << enum guard_action */

    /* What the guard did. */
    struct hf_buf done;
    struct guard_address gates[GATE_VIPS_MAX];
    size_t gate_count;
    unsigned counts[GUARD_DO_LOG + 1];
    struct guard_frame told[UINT8_MAX + 1]; /* the last of each type */
    struct orders saved;
    size_t reservations; /* how often guard_reserve() has allocated */

    struct guard_updates updates;
    struct table *table;
    struct lease *rival;
    struct rig_frame *wire;
    size_t wire_count, wire_capacity;
};

/* With a lock server; change the settings, then rig_start(). */
struct rig *rig_new(void);
void rig_free(struct rig *rig);
/* Starts a guard, in place of one that is killed. */
void rig_start(struct rig *rig);

/* An event and all that follows from it at once; time and network are filled in. */
void rig_step(struct rig *rig, struct guard_event event);
void rig_elapse(struct rig *rig, int64_t ns);
/* node2 takes part in a lock, or gives it up. */
void rig_rival(struct rig *rig, const char *lock, bool wants);

#endif
