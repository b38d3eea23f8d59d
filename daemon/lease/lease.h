/* lease.h - the holder's half of the lock protocol: any number of named locks on three (or five) servers.
 *
 * Pure: no clock, socket, randomness or allocation policy of its own.  Frames, time and wishes come in
 * through lease_step(); what the shell must do comes out, in order.  The guard is the shell, and
 * tests/locksim the other one.  The frames are proto/lock/frame.h's, the rules doc/internals/protocol.md's.
 *
 * A grant counts from when its request was sent, and for 0.9 of what the server holds: whatever the network
 * does to the answer, the holder lets go first.  The node owns a lock while grants of a majority of the
 * servers count; majority_until is the time until which they do.  The gate in the kernel is given that
 * time as an absolute deadline, so that it closes without this code being run.
 *
 * A lasting lock is owned for the drain time too, and its drain time can change while it is owned.  It is released
 * only on request, never after a loss or a failed bid.  The node lease is such a lock (daemon/guard/node_lease.c).
 *
 * A server that is configured twice has one vote: see "One vote for each server" in
 * doc/internals/protocol.md. */
#ifndef LEASE_LEASE_H
#define LEASE_LEASE_H

#include "proto/lock/frame.h"
#include "lib/buf.h"

struct lease;

enum { LEASE_SERVERS_MAX = 9 };

/* A drain of WANT: the configuration's. 0 is none: all that the lock covers closes with its gate. */
#define LEASE_DRAIN_DEFAULT UINT32_MAX

/* A rank of WANT: the node only learns who holds the lock, and does not bid. */
#define LEASE_RANK_WATCH UINT32_MAX

struct lease_config {
    unsigned servers;               /* an odd number, at most LEASE_SERVERS_MAX */
    uint32_t lease_ms;              /* L: what the servers hold */
    uint32_t drain_ms;              /* D: what they add for that which the gate does not cover */
    uint8_t boot[FRAME_BOOT_BYTES]; /* this boot of this node */
    const char *node;               /* its name, borrowed; NULL leaves tied bids to the random backoff */
    uint64_t seed;                  /* for the random backoff */
    size_t sum_from;                /* so many locks and more are renewed by their sum (AGAIN); 0: never */
    uint64_t floor;                 /* the highest term known from elsewhere; 0 if none */
    int64_t now;                    /* CLOCK_BOOTTIME, ns */
    /* Until when something may be open (or draining) that an earlier process of this boot opened: the
     * highest deadline in the gate plus drain, as the guard finds it at its start.  0 if that is not known:
     * then one lease + drain from now.  Until then nothing that the servers hold for us is given back. */
    int64_t open_until;
};

enum lease_input {
    LEASE_TICK,        /* lease_deadline() has come, or just so */
    LEASE_LINK_UP,     /* a new connection to a server stands */
    LEASE_LINK_DOWN,   /* it is gone */
    LEASE_FRAME,       /* a whole frame came from a server */
    LEASE_PING,        /* send a server a heartbeat now */
    LEASE_WANT,        /* take part in a lock: rank 0 bids first, the others a little later each */
    LEASE_UNWANT,      /* give the lock up, and take part no more */
    LEASE_HANDOVER,    /* give the lock to successor, and wait for the next turn */
    LEASE_URGE,        /* nobody seems to have it: a hold-down after a loss no longer counts */
    LEASE_GATE_CLOSED, /* after CLOSE_GATE with verify: everything this lock covers has stopped */
    LEASE_REVOKE,      /* a boot of another node was fenced: the servers that are reached now are told */
    LEASE_ALONE,       /* begin or end to own locks without a majority: "Serving alone" in
                          doc/internals/protocol.md */
    LEASE_RESIZE,      /* use another lease from now on: "Changing the lease" in doc/internals/protocol.md */
    LEASE_ABANDON,     /* for a drill: stop renewing an owned lock, and do not release it */
};

struct lease_event {
    enum lease_input type;
    int64_t now;           /* CLOCK_BOOTTIME, ns; never goes back */
    unsigned server;       /* LINK_UP, LINK_DOWN, FRAME, PING: 0 to servers - 1 */
    const uint8_t *bytes;  /* FRAME */
    size_t length;         /* FRAME */
    const char *lock;      /* WANT, UNWANT, HANDOVER, URGE, GATE_CLOSED, ABANDON */
    unsigned rank;         /* WANT; may be given again with another rank */
    uint32_t drain_ms;     /* WANT: this lock's drain, or LEASE_DRAIN_DEFAULT; a new one holds from the next
                            * bid on, since it is for a term that the servers know it */
    bool lasting;          /* WANT: see above; with LEASE_RANK_WATCH, it is not renewed either */
    bool is_chosen;        /* WANT: no other node should go first, even if this one has just given the lock up */
    const char *successor; /* HANDOVER: a node's name, or NULL for whoever comes */
    const char *node;      /* REVOKE */
    const uint8_t *boot;   /* REVOKE: FRAME_BOOT_BYTES */
    uint64_t floor;        /* ALONE: such locks have tokens above this; 0 ends it */
    uint32_t lease_ms;     /* RESIZE */
    bool close_gate;       /* ABANDON: close the gate as a power cut would, instead of letting it expire */
};

enum lease_action {
    LEASE_SEND,       /* bytes to server */
    LEASE_OPEN_GATE,  /* the lock's gate may be open until deadline: an absolute time, also if late */
    LEASE_CLOSE_GATE, /* now; with verify: say GATE_CLOSED when it is certain */
    LEASE_OWNED,      /* the lock is this node's until deadline (OPEN_GATE and LOST say how it goes on), with
                       * this fencing token; whoever acts on it late has to look at the clock first */
    LEASE_LOST,       /* it is no longer: its time passed, or it was handed over */
    LEASE_RECONNECT,  /* the server does not answer, or said goodbye: a new connection, please */
};

/* Why a lock was lost. */
enum lease_loss { LEASE_EXPIRED, LEASE_GIVEN_UP };

struct lease_update {
    enum lease_action action;
    unsigned server;      /* SEND, RECONNECT */
    size_t offset;        /* SEND: into lease_updates.bytes */
    size_t length;        /* SEND */
    const char *lock;     /* the others; valid until the next step */
    int64_t deadline;     /* OPEN_GATE, OWNED: CLOCK_BOOTTIME, ns */
    uint64_t token;       /* OWNED, OPEN_GATE: the fencing token, higher for every later owner */
    bool verify;          /* CLOSE_GATE */
    enum lease_loss loss; /* LOST */
};

/* Owned by the caller, zero-initialised; lease_step() appends, the caller performs and resets. */
struct lease_updates {
    struct lease_update *items;
    size_t count;
    size_t capacity;
    struct hf_buf bytes;
};

void lease_updates_reset(struct lease_updates *updates);
void lease_updates_free(struct lease_updates *updates);

struct lease *lease_new(const struct lease_config *config);
void lease_free(struct lease *lease);

/* Makes a lock known before it is wanted (NULL: none), and room in empty updates for any step.  Steps allocate
 * nothing as long as all locks came this way. */
void lease_reserve(struct lease *lease, const char *lock, struct lease_updates *updates);
void lease_step(struct lease *lease, const struct lease_event *event, struct lease_updates *updates);
/* When a TICK is due, CLOCK_BOOTTIME ns; INT64_MAX for never. */
int64_t lease_deadline(const struct lease *lease);

/* The highest term of any lock that this node has seen or asked for. */
uint64_t lease_top_term(const struct lease *lease);
/* Whether a majority of the servers is able to grant, and has granted every lock that this node owns. */
bool lease_has_majority(const struct lease *lease, int64_t now);

/* Whether a connected server may still hold one of this node's locks with an earlier lease. */
bool lease_is_resizing(const struct lease *lease);

/* --- for status --- */

/* Where a lock stands. */
#define LEASE_STATES(X)                                                                                      \
    X(LEASE_IDLE, "idle")       /* not wanted */                                                             \
    X(LEASE_WAITING, "waiting") /* another has it, or it is not time to bid yet */                           \
    X(LEASE_BIDDING, "bidding")                                                                              \
    X(LEASE_OWNING, "owning")                                                                                \
    X(LEASE_CLOSING, "closing") /* owning still, but the gate is being closed */

enum lease_state {
#define LEASE_STATE_ENUM(name, word) name,
    LEASE_STATES(LEASE_STATE_ENUM)
#undef LEASE_STATE_ENUM
};

const char *lease_state_name(enum lease_state state);

struct lease_lock_status {
    enum lease_state state;
    uint64_t token;         /* OWNING, CLOSING */
    int64_t majority_until; /* CLOCK_BOOTTIME, ns; OWNING, CLOSING */
    uint32_t drain_ms;      /* OWNING a lasting lock: what a majority has granted */
    int64_t not_before;     /* no bid before this: backoff or hold-down */
    bool taken;             /* a majority has said that another holds it */
    const char *holder;     /* who else holds it as far as the servers said; "" if nobody or unknown */
};

struct lease_server_status {
    bool up;            /* connected and welcomed */
    bool known;         /* it has its record of this cluster */
    int same_as;        /* another index that leads to the same server, or -1 */
    int64_t last_heard; /* CLOCK_BOOTTIME, ns; 0 for never */
    int64_t ready_at;   /* grants nothing before */
    uint32_t max_hold_ms; /* the longest lease and drain time that it accepts */
    enum frame_answer
        refusal; /* the last refusal that is not about who holds: NOT_READY, DISK, LIMIT; or 0 */
};

/* Takes the name of a lock whose status may have changed since it was taken last; NULL if there is none.  A
 * lease that only got longer, and of which OPEN_GATE has said so, is no change. */
const char *lease_take_changed(struct lease *lease);
/* False if the lock was never wanted. */
bool lease_lock_status(const struct lease *lease, const char *lock, struct lease_lock_status *status);
void lease_server_status(const struct lease *lease, unsigned server, struct lease_server_status *status);

#endif
