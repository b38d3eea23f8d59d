/* rig.h - a test rig that feeds events to a guard and records its updates as text.
 *
 * The lock server and the competing node use the real lock table and lease holder.  The rig fails any test in
 * which a lock is released or a VIP resigns before its gates are shut, or in which a step uses the heap. */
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
    uint32_t metric;                        /* of the last GUARD_DO_OPEN */
    int64_t service_until;                  /* of the last GUARD_DO_SERVICE_GATE */
    struct guard_frame told[UINT8_MAX + 1]; /* the last of each type */
    bool poor_before_state;                 /* what FITNESS had said when the last VIP_STATE was sent */
    struct orders saved;
    size_t reservations; /* how often guard_reserve() has allocated */

    struct guard_updates updates;
    struct table *table;
    struct lease *rival;
    struct rig_frame *wire;
    size_t wire_count, wire_capacity;
};

/* Creates a rig with a lock server.  Adjust the settings, then call rig_start(). */
struct rig *rig_new(void);
void rig_free(struct rig *rig);
/* Starts a guard.  A running guard is killed first. */
void rig_start(struct rig *rig);

/* Processes an event and its immediate consequences.  The rig fills in the time and the network. */
void rig_step(struct rig *rig, struct guard_event event);
void rig_elapse(struct rig *rig, int64_t ns);
/* Makes node2 bid for a lock or give it up. */
void rig_rival(struct rig *rig, const char *lock, bool wants);

#endif
