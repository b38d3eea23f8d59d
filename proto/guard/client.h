/* client.h - holdfastd's half of the guard's socket, on a qb_loop.
 *
 * The client connects, and connects again when the connection is lost.  It remembers what was ordered and
 * what the guard last said.  The first time it reaches a guard it adopts the orders that it finds (holdfastd
 * was restarted: what it does not want it takes back by guard_client_unwant());
 * after that its own list is what holds, whatever a restarted guard remembers.
 * VIPs are none of it: agents order them (agent_client.h), the guard keeps them, and here is only news of them,
 * and what the scheduler says of their priorities.
 *
 * Ownership is told with its end: where the guard has fallen silent, lost() is called when the lease runs out
 * (checked against CLOCK_BOOTTIME here), not when somebody says so. */
#ifndef HF_PROTO_GUARD_CLIENT_H
#define HF_PROTO_GUARD_CLIENT_H

#include <qb/qbloop.h>

#include "proto/guard/protocol.h"

struct guard_client;

/* What the guard last said; also what report.h prints. */
struct guard_status {
    bool attached; /* false: the rest is as it was when the guard was last heard */
    uint32_t pid;
    struct guard_lock *locks;
    size_t lock_count;
    struct guard_address *addresses;
    size_t address_count;
    struct vip_state *vips; /* what agents ordered */
    size_t vip_count;
    struct guard_steps *steps; /* of the VIPs that have run a step */
    size_t steps_count;
    struct guard_server servers[GUARD_SERVERS_MAX];
    size_t server_count;
    struct guard_path *paths; /* of servers that have several, as they were when the client attached */
    size_t path_count;
    uint8_t link_faults[GUARD_SERVERS_MAX]; /* enum lock_fault for each server; only notices are current */
    struct guard_gate gate;
    struct guard_watchdog watchdog;
    struct guard_clock clock;
    struct guard_right right;
    struct guard_alone alone;
    struct guard_lease lease; /* zero if the guard is older than version 0.3.0 */
    struct node_lease node_lease;
    bool node_lease_known; /* a guard before version 0.4.0 has no node lease */
    bool alone_known; /* a guard before version 0.3.0 cannot serve alone */
    uint8_t boot[FRAME_BOOT_BYTES];
    bool boot_known;  /* a guard of the first release does not say it */
    bool right_known; /* a guard of the first release says nothing of it */
};

/* NULL if the guard has reported no steps for this VIP. */
struct guard_steps *guard_status_steps(const struct guard_status *status, const char *id);

/* In each of these any function here except guard_client_free() may be called.  Each may be NULL. */
struct guard_client_hooks {
    /* A guard was reached and all it knows is in guard_client_status(). same: orders of this client were
     * known before; false the first time, when its orders were adopted. */
    void (*attached)(void *context, bool same);
    /* The connection was lost; it is being made again.  What is owned stays so until its lease runs out. */
    void (*detached)(void *context, const char *why);
    /* Also when the token of an owned lock rises, without lost() before: the guard was restarted and took the
     * lock up again within its lease. */
    void (*owned)(void *context, const char *lock, uint64_t token);
    void (*lost)(void *context, const char *lock, uint64_t token);
    /* Anything in guard_client_status() changed, except the times of leases that were extended. */
    void (*changed)(void *context);
    /* A lease was extended when left_ns of it were left; NULL: nobody wants to know. */
    void (*extended)(void *context, const char *lock, int64_t left_ns);
    /* The node lease has changed or was extended.  Without this hook, the guard does not report it. */
    void (*node_lease)(void *context);
    /* The guard could not follow an order. */
    void (*refused)(void *context, const char *text);
    /* The guard has measured these since its last report, and keeps no copy. */
    void (*delays)(void *context, const struct guard_delays *delays);
};

struct guard_client_settings {
    const char *socket; /* NULL: GUARD_SOCKET */
    bool observer;      /* only reads */
    bool only_vips;     /* for an observer: only the status of addresses and VIPs is kept up to date */
};

/* Begins to connect; hooks is a const table that must outlive the client. */
struct guard_client *guard_client_new(qb_loop_t *loop, const struct guard_client_settings *settings,
                                      const struct guard_client_hooks *hooks, void *context);
/* The guard keeps its orders. NULL is fine. */
void guard_client_free(struct guard_client *client);

/* Orders.  They are kept here and reach the guard now or once it is there.  HF_REFUSED, with nothing
 * changed, if a name or number breaks a limit of protocol.h. */
struct hf_error *guard_client_want(struct guard_client *client, const struct guard_want *want) HF_MUST_CHECK;
/* Takes an order back; one that was never given is fine.  A lock is not owned from this call on, without
 * lost(); wanted again, it is owned once the guard has got it anew. */
void guard_client_unwant(struct guard_client *client, const char *lock);
/* The heartbeat; to be said about three times in alive->limit_ms. */
void guard_client_alive(struct guard_client *client, const struct guard_alive *alive);

/* What the scheduler's scores say of a VIP here; of one that is not there yet, too.  HF_REFUSED if a name
 * or number breaks a limit of protocol.h. */
struct hf_error *guard_client_priority(struct guard_client *client,
                                       const struct vip_priority *priority) HF_MUST_CHECK;
/* Whether this node is quorate; needed where no lock servers are configured, harmless where they are. */
void guard_client_quorum(struct guard_client *client, const struct guard_quorum *quorum);
/* A node left (fenced: and is certainly off): its VIPs may be free.  Not kept. */
void guard_client_hint(struct guard_client *client, const char *node, bool fenced);
/* Begins or ends serving alone.  Said once, if the guard is there and can do it: only the guard keeps this state. */
void guard_client_serve_alone(struct guard_client *client, bool active, uint64_t term);
/* Said once, if the guard is there and can do it.  The serial number in its reports shows whether it has heard. */
void guard_client_node_lease(struct guard_client *client, const struct node_lease_order *order);
/* This boot of a node was fenced.  Said once, if the guard is there and can do it: else its locks run out. */
void guard_client_revoke(struct guard_client *client, const char *node, const uint8_t boot[FRAME_BOOT_BYTES]);

/* Borrowed, valid until the loop runs again. */
const struct guard_status *guard_client_status(const struct guard_client *client);
/* Whether this node owns a lock now, and its token (may be NULL). */
bool guard_client_owns(const struct guard_client *client, const char *lock, uint64_t *token);
/* Watches whether the guard reads what has been sent to it.  If it neither does that nor speaks within a second, it is
 * silent until it does. */
void guard_client_watch_reading(struct guard_client *client);
/* Whether the guard is hung or dead: a lease has run out without any word from it, or it does not read. */
bool guard_client_is_silent(const struct guard_client *client);
/* The highest number of guard_lock.losses heard: what guard_alive.obeyed has to reach. */
uint64_t guard_client_losses(const struct guard_client *client);

#endif
