/* coordinator.h - what the parts of the coordinator share; controller.c joins them. */
#ifndef HF_NODE_COORDINATOR_COORDINATOR_H
#define HF_NODE_COORDINATOR_COORDINATOR_H

#include "daemon/node/private.h"

/* A member that must catch up before the coordinator answers a waiter. */
struct awaited {
    uint32_t member;
    struct waiter waiter;
};

/* An operation of an earlier transition that is an action of the present one, too. */
struct adopted {
    char *key; /* of the earlier one */
    int action;
};

/* A request for the fencing machine that waits for the end of a struct foreign_run. */
struct held_request {
    uint64_t request;
    char *target;
    enum fence_action action;
    int64_t delay_ms;
};

/* A VIP that a node lost by itself, and that another may be about to take. */
struct moving {
    int64_t until;
    char *resource;
};

/* What the coordinator has told a node of a VIP. */
struct told {
    uint32_t node;
    char *resource;
    int priority, rank;
};

/* The coordinator's state.  It is created when a node starts coordinating, and freed when the node stops.
 * Every membership change ends the coordination. */
struct controller {
    /* When the scheduler runs */
    bool wanted;               /* a run is needed */
    char *why;                 /* what the pending or current run is for */
    int64_t not_before;        /* ms: retry time after failed fencing, unless something else happens */
    int64_t last_run;          /* ms */
    int64_t recheck_at;        /* epoch seconds, 0: none */
    int64_t recheck_by;        /* ms: the same deadline, in case the wall clock is set back */
    struct recovery *recovery; /* what failed, and when it is tried again */

    /* The current scheduler run */
    bool planning; /* it runs, for node->transition */
    bool outdated; /* its input has changed since it began */
    int discarded; /* plans in a row that were outdated */
    char *warned;  /* its warnings that were logged last */

    /* The current plan; planning_drop() resets these */
    struct sched_output *plan;
    struct transition *walk; /* NULL once it has ended or was abandoned */
    int64_t stale_since;     /* ms: aborted, and waiting for running actions since then; 0: not aborted */
    bool acted;              /* it dispatched an action, so its failures may be retried */
    bool gave_up;            /* fencing failed too often to trigger another run */
    bool held;               /* actions wait for an operation that is not one of this transition */
    bool drained;            /* end_lock() is finished with this plan */
    bool *handed;            /* per action: delegated to another VIP's agent; may be NULL */
    struct adopted *adopted;
    size_t n_adopted, adopted_capacity;

    /* Within one event */
    int depth;  /* nesting depth of the walk's steps */
    bool over;  /* a step said that the walk has ended */
    bool check; /* an adopted operation may have ended without a result */

    /* Members */
    int64_t join_by;   /* ms: deadline for members to publish their state; 0: all have */
    uint32_t *joiners; /* members whose status may stem from their previous daemon */
    size_t n_joiners;
    int64_t joiners_by;  /* ms: they are waited for until then */
    bool marking;        /* an update that marks lost nodes is not applied yet */
    bool nodes_written;  /* <nodes> has them all, or is about to */
    int64_t nodes_retry; /* ms: retry time after a refused write of <nodes> */
    struct held_request *fencings;
    size_t n_fencings, fencings_capacity;

    /* Clients that wait until the cluster has settled */
    struct waiter *waiters;
    size_t n_waiters, waiters_capacity;
    struct awaited *awaited;
    size_t n_awaited, awaited_capacity;

    /* VIPs */
    struct moving *moving;
    size_t n_moving, moving_capacity;
    struct told *told;
    size_t n_told, told_capacity;
};

/* --- controller.c --- */

/* Steps the transition and does what it says. */
void controller_walk(struct node *node, const struct transition_event *event);
/* Returns the earlier of deadline and at, ignoring at unless it is in the future. */
int64_t controller_earliest(int64_t deadline, int64_t at, int64_t now);

/* --- members.c --- */

/* Whether the node left cleanly. */
bool members_left_well(const struct node *node, uint32_t id);
/* Brings the status of nodes that are not members in line with what the group sees. */
void members_mark_lost(struct node *node);
/* Notes the members that are not yet in sync.  Each republishes its state, which triggers
 * members_renewed(). */
void members_note_joiners(struct node *node);
void members_renewed(struct node *node, const char *id);
/* Whether all members have put their state into the CIB. */
bool members_published(const struct node *node);
/* Limits the wait for members to publish their state. */
void members_watch_joining(struct node *node);
/* Whether nothing may be decided yet. */
bool members_awaited(const struct node *node);

/* --- lost_machines.c --- */

/* The time from losing a machine here until that machine must know that it has no quorum. */
int64_t lost_reaction_ms(const struct node *node);
/* Records that the node's machine has just become unreachable. */
void lost_note(struct node *node, uint32_t id);
void lost_forget(struct node *node, uint32_t id);
/* Records in the CIB that the node may still run resources, unless fencing or guard.conf's `drain' covers
 * that. */
void lost_mark(struct node *node, uint32_t id, const xmlNode *state, struct hf_buf *update);
/* Does the same for configured nodes that no member knows about, because all daemons have restarted. */
void lost_mark_unknown(struct node *node, struct hf_buf *update);
/* Tells the scheduler how long each node has been lost. */
void lost_tell(struct node *node, struct sched_input *input);
/* Records in the CIB which lost nodes can no longer be running anything. */
void lost_planned(struct node *node, const struct sched_output *plan);
/* Whether a start is waiting because the resource may still run on a lost node. */
bool lost_awaited(const struct node *node);
/* Whether the node's machine is reachable, but no member knows what it runs. */
bool lost_is_unattended(const xmlNode *state);

/* --- node_list.c --- */

/* Whether <nodes> lacks a required node. */
bool configured_lacks_nodes(const struct node *node);
void configured_write_nodes(struct node *node);

/* --- dispatch.c --- */

void dispatch_action(struct node *node, const struct graph_action *action);

/* --- handover.c --- */

/* If the action demotes a VIP, adds the handover parameters to its call. */
void handover_complete(struct node *node, const struct graph_action *action, struct operation *call);

/* --- planning.c --- */

void planning_run(struct node *node);
/* Forgets the plan and its transition. */
void planning_drop(struct controller *controller);
/* Clears the failures that block resources and are due for a retry (recovery.h). */
void planning_forget_failures(struct node *node);

/* --- pending_ops.c --- */

/* Matches the running operations of earlier transitions with the new one.  Call before its first step. */
void underway_take_over(struct node *node);
void underway_forget(struct controller *controller);
/* Whether the operation with this key is an action of the present transition that is under way. */
bool underway_action(const struct node *node, const char *key, int *action);
/* After a node republished its history, fails the adopted operations that are no longer pending there. */
void underway_check(struct node *node);
/* Whether the CIB lists all running actions as pending, so that the next plan need not wait for them. */
bool underway_is_known(const struct node *node);

/* --- settle.c --- */

void settle_answer(struct node *node);
/* Nothing is running or undecided, although a start may still be waiting for a lost node (lost_machines.c). */
bool controller_idle(const struct node *node);

#endif
