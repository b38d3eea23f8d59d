/* private.h - the state and functions that only the files in quorum/ use. */
#ifndef HF_NODE_QUORUM_PRIVATE_H
#define HF_NODE_QUORUM_PRIVATE_H

#include "daemon/node/quorum/quorum.h"
#include "fence/request.h"

/* A member's latest report about the lock `cluster'. */
struct lock_holder {
    uint32_t id;
    bool configured, owned;
    enum node_alone alone;
    struct node_boot boot;
    uint8_t servers; /* enum node_servers_flag */
    uint64_t token;
};

/* The wait for corosync's next delivery (silence.c). */
struct silence {
    enum {
        SILENCE_NO_GROUP, /* between leaving the group and the next view */
        SILENCE_IDLE,     /* nothing was sent since the last delivery */
        SILENCE_AWAITING, /* a message was sent */
        SILENCE_OVERDUE,
    } state;
    int64_t since;    /* ms: the last delivery */
    int64_t sent_at;  /* ms: the first message since then */
    int64_t ring_due; /* ms: a new ring should have delivered it by then */
    int64_t due;      /* ms: the end of this state */
    enum { PING_NONE, PING_PLANNED, PING_SENT, PING_UNANSWERED } ping;
    int64_t ping_due; /* ms: the end of PING_PLANNED or PING_SENT */
};

/* The offer of the lock `cluster' during one silence (yield.c). */
struct yield {
    enum { YIELD_NONE, YIELD_WAITING, YIELD_RELEASED, YIELD_DONE } state;
    int64_t silent_since; /* ms: identifies the silence */
    int64_t due;          /* ms: the end of YIELD_WAITING or YIELD_RELEASED */
    int64_t least_due;    /* ms: the end of YIELD_RELEASED if the silence ends early */
    int64_t stale_due;    /* ms: the end of the offer of a node whose view is stale; 0: none */
    int64_t standby_due;  /* ms: the offer of a lone node in standby; 0: none, INT64_MAX: it was made */
    int64_t alone_since;  /* epoch seconds: when the other node was lost; 0: it is not */
    int64_t failed_after; /* ms: a lone node whose services have failed makes no offer before this time */
    bool has_had_turn;    /* it has finished its plans since it gained quorum */
};

/* Why a partition without quorum waits longer than usual before it stops its resources. */
enum quorum_delay {
    DELAY_NONE,
    DELAY_HOLDER_AWAY, /* the machine with the lock is reachable, but its daemon is not a member */
    DELAY_HOLDER_HUNG, /* the same, after an expulsion */
    DELAY_OWN_REPORT,  /* this node has the lock, and corosync has yet to deliver that news */
};

struct quorum {
    /* The lock `cluster' */
    struct node_lock lock; /* as the local guard sees it */
    struct lock_holder *holders;
    size_t n_holders, holders_capacity;
    bool lock_new;  /* the lock servers are new, and no node has held the lock yet */
    bool lock_used; /* a node has held the lock since this daemon started */
    bool lock_wanted;
    bool has_given_up; /* at any time since the start of this daemon */
    size_t lock_rank;
    int64_t pause_ms;           /* see quorum_allow_pause() */
    uint32_t decider;           /* the other node that holds the lock, according to the guard; 0: none */
    int64_t decider_since;      /* ms */
    int64_t majority_gained_at; /* ms, or 0; see drain_majority_gained() */
    int64_t lock_lost_at;       /* ms: when this node last failed to renew the lock */
    enum quorum_delay delay;

    bool was_quorate;       /* at the last quorum_note() */
    bool was_majority;      /* the members of the last view were */
    bool was_blind;         /* at the last quorum_look() */
    bool was_blank;         /* at the last blank_settle() */
    bool accepts_loss;      /* an operator ran accept-loss for the present members */
    int64_t quorum_left;    /* ms: since when quorum is lost or not yet agreed; 0: present, or never gained */
    int64_t takeover_at;    /* ms: a lost machine may still run its resources until then */
    int64_t lock_gained_at; /* ms: when this partition last got the lock; 0: never */
    bool others_decided;    /* see copies_others_decided() */

    /* The local guard */
    bool guard_missing; /* it has no configuration */
    int guard_said;     /* what was published about that: 1 no problem, -1 a problem, 0 nothing yet */
    bool quorum_given;  /* it was told that this node has quorum */
    bool must_reset;    /* this node was ordered to fence itself */

    struct {
        enum node_alone state; /* of the partition, at the end of the last step */
        uint32_t *absent;      /* nodes that were declared off, and are not yet recorded as such */
        size_t n_absent;
        int64_t ends_at; /* ms; 0: it is still needed */
    } alone;

    struct silence silence;
    struct yield yield;
    struct copies *copies;
    struct discarded *discarded;
    struct servers *servers;
};

/* --- quorum.c --- */

/* A member's latest report, or NULL. */
const struct lock_holder *quorum_holder(const struct node *node, uint32_t id);
/* Whether some member has lock servers, and the lock is needed to decide. */
bool quorum_needs_lock(const struct node *node);
/* Resumes the bid after an offer.  A node in a minority does so too, to learn who holds the lock. */
void quorum_bid_again(struct node *node);

/* --- blank.c --- */

/* Whether this node has no quorum because it knows nothing about the other one. */
bool blank_is_waiting(const struct node *node);

/* --- config_copy.c --- */

struct copies *copies_new(const char *keys);
void copies_free(struct copies *copies);
/* Withholds quorum from the event until the lock servers' copy has been read. */
void copies_quorum(const struct node *node, struct cib_event *event);
/* Closes the copy, and withdraws any problem with it. */
void copies_reset(struct node *node);
/* Whether the lock servers have this node's configuration, or are unable to store any. */
bool copies_are_stored(const struct node *node, uint32_t term);

/* --- silence.c --- */

/* Whether the local corosync hangs, so that this node has no use for the lock `cluster'. */
bool silence_is_hang(const struct node *node);
/* Whether corosync has delivered nothing for longer than the loss of a node would explain. */
bool silence_is_stale(const struct node *node);
/* Whether it has lasted longer than packet loss on another node explains. */
bool silence_is_long(const struct node *node);
/* How long after a delivery this node sends a message, at the latest. */
int64_t silence_relaxed_ms(const struct node *node);

/* --- yield.c --- */

bool yield_is_under_way(const struct node *node);

/* --- serve_alone.c --- */

/* The state of the member that serves alone. */
enum node_alone serve_alone_state(const struct node *node);
/* Convert to and from enum node_servers_flag. */
uint8_t serve_alone_to_flags(enum node_alone state);
enum node_alone serve_alone_from_flags(uint8_t flags);
/* Logs and publishes the state that the local guard reports, before it is stored. */
void serve_alone_report(struct node *node, enum node_alone state);

/* --- discarded_config.c --- */

struct discarded *discarded_new(void);
void discarded_free(struct discarded *discarded);

/* --- drain.c --- */

/* The longest time that corosync may take to report a membership change. */
int64_t drain_notice_ms(const struct node *node);
/* Starts the wait for the lock's previous holder. */
void drain_lock_gained(struct node *node);

/* --- lock_servers.c --- */

struct servers *servers_new(void);
void servers_free(struct servers *servers);
/* enum node_servers_flag. */
uint8_t servers_flags(const struct node *node);
/* Whether VIP ownership on this node has switched from quorum to leases. */
bool servers_are_taken(const struct node *node);
/* Whether guard.conf names an arbiter that this node does not use yet. */
bool servers_are_expected(const struct node *node);

#endif
