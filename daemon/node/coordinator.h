/* coordinator.h - what the parts of the coordinator share; controller.c joins them. */
#ifndef HF_NODE_COORDINATOR_H
#define HF_NODE_COORDINATOR_H

#include "daemon/node/private.h"

/* A member that the coordinator has to hear of before it answers a waiter. */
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

/* All that a node remembers because it coordinates.  It is made, empty, when the node begins to, and freed
 * when it stops, which it does with every change of the members. */
struct controller {
    /* When the scheduler runs */
    bool wanted;               /* it must */
    char *why;                 /* what the pending or current run is for */
    int64_t not_before;        /* ms: after a fencing that failed, unless something else happens */
    int64_t last_run;          /* ms */
    int64_t recheck_at;        /* epoch seconds, 0: none */
    int64_t recheck_by;        /* ms: the same, should the clock be set back */
    struct recovery *recovery; /* what failed, and when it is tried again */

    /* Its run */
    bool planning; /* it runs, for node->transition */
    bool outdated; /* something happened since that began */
    int discarded; /* plans in a row that were outdated */
    char *warned;  /* its warnings that were logged last */

    /* The plan in hand: planning_drop() empties these */
    struct sched_output *plan;
    struct transition *walk; /* NULL once it has ended, or was left behind */
    int64_t stale_since;     /* ms: the walk is given up, and waits for what is under way; 0: it is not */
    bool acted;              /* it did something: what it failed in may be tried again */
    bool gave_up;            /* a fencing of it failed so often that this is no reason to run again */
    bool held;               /* actions wait for an operation that is not one of this transition */
    bool drained;            /* end_lock() has had its answer */
    bool *handed;            /* for each action: an agent of another VIP was given it; may be NULL */
    struct adopted *adopted;
    size_t n_adopted, adopted_capacity;

    /* Within one event */
    int depth;  /* of steps of the walk within each other */
    bool over;  /* a step said that the walk has ended */
    bool check; /* what was adopted may have ended without a result */

    /* Members */
    int64_t join_by;   /* ms: until then they may be late with their state; 0: none is */
    uint32_t *joiners; /* of whom the status may have what their former daemon said */
    size_t n_joiners;
    int64_t joiners_by;  /* ms: they are waited for until then */
    bool marking;        /* lost ones are being marked: not applied yet */
    bool nodes_written;  /* <nodes> has them all, or is about to */
    int64_t nodes_retry; /* ms: after that was refused */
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
/* The earlier of deadline and at, if that is still to come. */
int64_t controller_earliest(int64_t deadline, int64_t at, int64_t now);

/* --- members.c --- */

/* Whether the node left in good order. */
bool members_left_well(const struct node *node, uint32_t id);
/* Brings the status of nodes that are not members in line with what the group sees. */
void members_mark_lost(struct node *node);
/* Who gets the CIB only now writes its state anew, which members_renewed() hears of. */
void members_note_joiners(struct node *node);
void members_renewed(struct node *node, const char *id);
/* Whether all members have put their state into the CIB. */
bool members_published(const struct node *node);
/* Members get some time to do that; then the others go on without knowing. */
void members_watch_joining(struct node *node);
/* Whether nothing may be decided yet. */
bool members_awaited(const struct node *node);

/* --- lost.c --- */

/* From when a machine is missed here until it must know that it has no quorum. */
int64_t lost_reaction_ms(const struct node *node);
/* Its machine is not heard, from now on. */
void lost_note(struct node *node, uint32_t id);
void lost_forget(struct node *node, uint32_t id);
/* Says in the CIB that something may run there still, unless fencing or guard.conf's `drain' sees to that. */
void lost_mark(struct node *node, uint32_t id, const xmlNode *state, struct hf_buf *update);
/* The same of configured nodes of which no member knows anything: all daemons began anew. */
void lost_mark_unknown(struct node *node, struct hf_buf *update);
/* For how long each has been lost. */
void lost_tell(struct node *node, struct sched_input *input);
/* Says in the CIB of which lost nodes nothing runs any more. */
void lost_planned(struct node *node, const struct sched_output *plan);
/* Whether something is not started yet because it may run on one of them. */
bool lost_awaited(const struct node *node);
/* Whether this node_state is of a machine that is heard, and of which nobody knows what it runs. */
bool lost_is_unattended(const xmlNode *state);

/* --- configured.c --- */

/* Whether a node is not configured that must be. */
bool configured_lacks_nodes(const struct node *node);
void configured_write_nodes(struct node *node);

/* --- dispatch.c --- */

void dispatch_action(struct node *node, const struct graph_action *action);

/* --- handover.c --- */

/* Adds to the call of an action what its agent has to know if it is the demotion of a VIP. */
void handover_complete(struct node *node, const struct graph_action *action, struct operation *call);

/* --- planning.c --- */

void planning_run(struct node *node);
/* Forgets the plan and its transition. */
void planning_drop(struct controller *controller);
/* Has failures forgotten that stand against what should run, when that is due (recovery.h). */
void planning_forget_failures(struct node *node);

/* --- underway.c --- */

/* Finds in the new transition, before its first step, what is still under way of earlier ones. */
void underway_take_over(struct node *node);
void underway_forget(struct controller *controller);
/* Whether the operation with this key is an action of the present transition that is under way. */
bool underway_action(const struct node *node, const char *key, int *action);
/* A node has written its history anew: what is not pending there any more has no result that would come. */
void underway_check(struct node *node);
/* Whether the CIB says of all that is under way that it is: then the next plan can do without its end. */
bool underway_is_known(const struct node *node);

/* --- settle.c --- */

void settle_answer(struct node *node);
/* Nothing is under way or to be decided; something may wait for its time (lost.c). */
bool controller_idle(const struct node *node);

#endif
