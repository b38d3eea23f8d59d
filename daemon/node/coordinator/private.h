/* private.h - the state and functions that only the files in coordinator/ use. */
#ifndef HF_NODE_COORDINATOR_PRIVATE_H
#define HF_NODE_COORDINATOR_PRIVATE_H

#include "daemon/node/coordinator/coordinator.h"
#include "daemon/node/coordinator/recovery.h"
#include "daemon/node/local/local.h"
#include "daemon/node/quorum/quorum.h"
#include "daemon/sched/sched.h"
#include "daemon/transition/transition.h"
#include "proto/guard/vip.h"

/* A running fencing operation of this coordinator, and its record in the CIB. */
struct fencing_record {
    uint64_t number; /* in the fencing machine */
    char *id;
    int64_t attempts;      /* including the earlier ones that failed in the same way */
    struct node_boot boot; /* of the target, as known before any device was used */
};

/* A fence agent that runs here on behalf of another coordinator. */
struct foreign_run {
    uint32_t requester;
    uint64_t ticket;
    char *target, *device;
    bool left, rejoined; /* what the target did since the agent started */
    enum fence_action action;
};

/* An operator who waits for the result of a fencing request. */
struct shooter {
    uint64_t request; /* in the fencing machine */
    struct waiter waiter;
};

/* A former member whose machine is still reachable. */
struct away {
    uint32_t id;
    int64_t awaited;  /* ms: decisions wait until then, because most daemons return soon */
    int64_t deadline; /* ms: the node counts as failed from then on */
    bool given_up;
};

struct absences {
    bool seen_view; /* since this daemon started */
    struct away *away;
    size_t n_away, away_capacity;
};

/* An unreachable machine. */
struct lost_machine {
    uint32_t id;
    int64_t since;          /* ms */
    const char *marked;     /* the words of this node's mark, until it ends the wait; or NULL */
    bool is_unrecorded;     /* this node has marked it, and has yet to record its stop time */
    struct sched_loss loss; /* for that record */
};

/* An operator has confirmed that a machine is off, before this node had quorum. */
struct early_confirmation {
    uint32_t id; /* or 0 */
    int64_t until;
};

/* What the last plan said about stopping resources (deletions.c). */
struct deletions {
    char *timeouts, *order; /* sched_stop_timeouts() and sched_stop_order(), or NULL */
    bool is_recorded;       /* the status has some of the entries */
    bool is_due;            /* the record may have to change */
};

/* Another node's lease, as this node bids for it (absent_locks.c).  Times are in ms. */
struct absent_node {
    uint32_t id;
    int64_t asked_at;    /* 0: the guard does not bid for it */
    bool was_released;   /* by this daemon */
    int64_t owned_until; /* 0: it is not owned */
    bool is_taken;       /* another node is known to hold it */
    bool is_confirmed;   /* the node was fenced or declared to be off */
    int64_t unpark_at;   /* the earliest next attempt to remove its parking record */
};

struct absent_nodes {
    struct absent_node *list;
    size_t count, capacity;
    int64_t deciding_since; /* ms; 0: this node does not coordinate a partition with quorum */
};

struct vip_calls {
    char locks[VIP_CALLS_MAX][GUARD_NAME_MAX + 1];
    size_t count;
};

/* The state that every member keeps, whether or not it coordinates. */
struct coordinator {
    int transition;        /* the last number; a daemon never uses one twice */
    bool mirrored;         /* the planner's copy is the CIB as it was when the journal began */
    struct hf_buf journal; /* the changes to the CIB since the last run (planner.h) */

    /* Missing nodes, so that a new coordinator need not restart the wait */
    struct absences absences;
    struct absent_nodes absent;
    struct vip_calls calls;
    struct lost_machine *lost;
    size_t n_lost, lost_capacity;
    int64_t lost_tracked_since; /* ms: a missing machine without an entry was lost before this time */
    struct early_confirmation early_confirmation;
    struct hf_buf peers;        /* the record of peers.c, as it is on disk */
    struct hf_buf leased_peers; /* its second record */
    struct hf_buf claims;       /* its third */

    /* Fencing */
    struct fencing *fencing;
    struct fence_tests *fence_tests;
    bool fencing_configured;  /* the fencing machine has the present configuration */
    bool fencing_ruled;       /* that configuration has rules, so it depends on time and attributes */
    int64_t reconfigured_at;  /* ms: the last change of the configuration or the membership */
    struct waiter confirming; /* the client whose confirmation is being handled */
    struct shooter *shooters;
    size_t n_shooters, shooters_capacity;
    uint64_t shots; /* the number of operators' requests so far */
    struct foreign_run *foreign;
    size_t n_foreign, foreign_capacity;
    struct fencing_record *records;
    size_t n_records, records_capacity;
};

/* A member that must catch up before the coordinator answers a waiter. */
struct awaited {
    uint32_t member;
    struct waiter waiter;
};

/* An operation of an earlier transition that is an action of the present one, too. */
struct adopted {
    char *key;      /* of the earlier one */
    char *resource; /* operations that a node began by itself share one key */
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

/* The last NODE_MESSAGE_TERMS to a member. */
struct told_terms {
    uint32_t node;
    struct hf_buf message;
};

/* The standby orders that follow the current plan (succession.c). */
struct succession {
    bool pending; /* not all members have been considered */
    size_t next_member;
    int64_t not_before;   /* ms */
    uint32_t *successors; /* the nodes that have orders */
    size_t n_successors, successors_capacity;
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
    int64_t rescore_by;        /* ms: when changed promotion scores abort the transition; 0 if none waits */
    int64_t recheck_by;        /* ms: the same deadline, in case the wall clock is set back */
    struct recovery *recovery; /* what failed, and when it is tried again */

    /* The current scheduler run */
    bool planning;        /* it runs, for node->coordinator->transition */
    bool outdated;        /* its input has changed since it began */
    int discarded;        /* plans in a row that were outdated */
    char *warned;         /* its warnings that were logged last */
    bool starts_may_fail; /* start-failure-is-fatal was false in the last plan */

    /* The current plan; planning_drop() resets these */
    struct sched_output *plan; /* NULL again once it has been carried out, unless it is still consulted */
    struct transition *walk;   /* NULL once it has ended or was abandoned */
    int64_t stale_since;       /* ms: aborted, and waiting for running actions since then; 0: not aborted */
    bool acted;                /* it dispatched an action, so its failures may be retried */
    bool progressed;           /* it dispatched something other than fencing */
    int stuck_total;           /* its predecessor's size, if that ended with actions left over; or 0 */
    bool gave_up;              /* fencing failed too often to trigger another run */
    bool held;                 /* actions wait for an operation that is not one of this transition */
    bool drained;              /* end_lock() is finished with this plan */
    bool awaits_daemon;        /* a node had no guard or runner when the latest plan was ordered */
    uint32_t silent[SCHED_LOST_MAX]; /* the nodes whose holdfastd did not answer then */
    size_t n_silent;
    bool awaits_takeover; /* a takeover waits for a lost node, or for the start of a proxy */
    bool *handed;         /* per action: delegated to another VIP's agent; may be NULL */
    struct adopted *adopted;
    size_t n_adopted, adopted_capacity;
    int *reserving; /* the migrate_to actions that wait for the reservation of their target */
    size_t n_reserving, reserving_capacity;

    /* Within one event */
    int depth;  /* nesting depth of the walk's steps */
    bool over;  /* a step said that the walk has ended */
    bool check; /* an adopted operation may have ended without a result */

    /* Members */
    int64_t began_at; /* ms */
    struct told_terms *terms;
    size_t n_terms;
    int64_t join_by;   /* ms: deadline for members to publish their state; 0: all have */
    uint32_t *joiners; /* members whose status may stem from their previous daemon */
    size_t n_joiners;
    int64_t joiners_by; /* ms: they are waited for until then */
    struct deletions deletions;
    char *left_alone;     /* sched_left_alone() of the last plan, or NULL */
    bool marking;         /* an update that marks lost nodes is not applied yet */
    bool recording_fence; /* nor is the result of fencing that the previous coordinator ordered */
    bool nodes_written;   /* <nodes> has them all, or is about to */
    int64_t nodes_retry;  /* ms: retry time after a refused write of <nodes> */
    /* What version_bans.c has examined last. */
    struct cib_digest bans_configuration;
    uint64_t bans_members;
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

    struct succession succession;
};

/* --- absent_locks.c --- */

/* The node was fenced, or an operator has confirmed that it is off. */
void absent_confirmed(struct node *node, uint32_t id);
/* Whether this node owns the lock of that node now. */
bool absent_lock_is_owned(const struct node *node, uint32_t id);
/* Appends the marks of the nodes whose leases are awaited, and removes the others. */
void absent_mark(struct node *node, struct hf_buf *update);
/* Whether a plan should wait for a lock or a mark. */
bool absent_are_awaited(const struct node *node);
/* Adds the target's token to an action that may need it.  Returns false if the plan relies on a lock that
 * this node has lost. */
bool absent_authorize(struct node *node, uint32_t to, struct operation *action);

/* --- controller.c --- */

/* NULL is fine. */
void controller_free(struct controller *controller);

/* --- dispatch.c --- */

void dispatch_action(struct node *node, const struct graph_action *action);
/* Like dispatch_action(), but does not reserve the target of a migration. */
void dispatch_order(struct node *node, const struct graph_action *action);
/* Handles the result of a fencing request.  failures counts consecutive failures, including this one.
 * retry_at is the earliest time for another attempt, or 0. */
void controller_fenced(struct node *node, uint64_t request, bool done, int failures, int64_t retry_at);

/* --- fence_tests.c --- */

struct fence_tests *fence_tests_new(void);
void fence_tests_free(struct fence_tests *tests);
/* Handles a request for a test from an operator on node from. */
void fence_tests_asked(struct node *node, uint32_t from, const struct node_message *message);
/* This node coordinates a new set of members. */
void fence_tests_take_over(struct node *node);
/* A fencing needs the devices. */
void fence_tests_yield(struct node *node);
/* False if the agent did not run for a test. */
bool fence_tests_result(struct node *node, const struct fence_event *result);

/* --- fencing.c --- */

/* Reads the fencing configuration from the local CIB.  problems may be NULL. */
struct fence_config *fencing_read_config(struct node *node, struct hf_buf *problems);
/* Gives the fencing machine the current configuration, members and permission to fence. */
void fencing_refresh(struct node *node);
void fencing_request(struct node *node, const struct graph_action *action, uint64_t request);
/* An operator wants target fenced; from waits for the verdict under ticket. */
void fencing_shoot(struct node *node, uint32_t from, const struct node_message *message);
/* An operator confirms that target is down.  The answer goes to the client in `confirming'. */
void fencing_confirm(struct node *node, const char *target);
/* Carries out FENCE_RUN or FENCE_FORGET, here or by a message. */
void fencing_order(struct node *node, const struct fence_update *update);
/* Closes the previous coordinator's unfinished operations. */
void fencing_take_over(struct node *node);
/* Frees the fencing state. */
void fencing_end(struct node *node);

/* --- handover.c --- */

/* If the action demotes a VIP, adds the handover parameters to its call. */
void handover_complete(struct node *node, const struct graph_action *action, struct operation *call);

/* --- reprobe.c --- */

/* Whether the plan must be discarded, because a maintenance has ended and resources are to be probed first.
 */
bool reprobe_outdates(struct node *node, struct sched_output *plan);

/* --- deletions.c --- */

/* Remembers the stop timeouts and the stop order of the plan that was just adopted. */
void deletions_planned(struct controller *controller);
/* Adds to the update what the next plan must know about the resources that were deleted since. */
void deletions_mark(struct node *node, struct hf_buf *update);
void deletions_free(struct deletions *deletions);

/* --- lease_terms.c --- */

/* Sends the terms that have changed.  Call for each new plan, before its first action. */
void lease_terms_distribute(struct node *node, const struct sched_output *plan);
void lease_terms_forget(struct controller *controller);
/* Repeats the member's terms with the next plan.  It keeps none while it does not use the node lease. */
void lease_terms_repeat(struct controller *controller, const char *id);

/* --- stranded.c --- */

/* state is that of a node that is left alone, because its daemon has died. */
void stranded_release(struct node *node, const xmlNode *state, struct hf_buf *update);

/* --- lost_machines.c --- */

/* Records that the node's machine has just become unreachable. */
void lost_note(struct node *node, uint32_t id);
void lost_forget(struct node *node, uint32_t id);
/* Appends to update the removal of a node's transient attributes. */
void lost_drop_attributes(struct node *node, const char *id, struct hf_buf *update);
/* The same for a node that is known to be off. */
void lost_confirmed(struct node *node, const char *id, struct hf_buf *update);
void lost_note_confirmation(struct node *node, uint32_t id);
/* Records in the CIB that the node may still run resources, unless fencing covers that. */
void lost_mark(struct node *node, uint32_t id, const xmlNode *state, struct hf_buf *update);
/* Whether the node's machine is reachable, but no member knows what it runs. */
bool lost_is_unattended(const xmlNode *state);
/* Does the same for configured nodes that no member knows about, because all daemons have restarted. */
void lost_mark_unknown(struct node *node, struct hf_buf *update);
/* Appends the stop times of the nodes that were marked.  Call before the marks are applied. */
void lost_record(struct node *node, struct hf_buf *update);
/* Tells the scheduler how long each node has been lost. */
void lost_tell(struct node *node, struct sched_input *input);
/* Records in the CIB which lost nodes can no longer be running anything. */
void lost_planned(struct node *node, const struct sched_output *plan);
/* Whether a start is waiting because the resource may still run on a lost node. */
bool lost_awaited(const struct node *node);

/* --- members.c --- */

/* Brings the status of nodes that are not members in line with what the group sees. */
void members_mark_lost(struct node *node);
/* Whether all members have put their state into the CIB. */
bool members_published(const struct node *node);
/* Notes the members that are not yet in sync.  Each republishes its state, which triggers
 * members_renewed(). */
void members_note_joiners(struct node *node);
void members_renewed(struct node *node, const char *id);
/* Limits the wait for members to publish their state. */
void members_watch_joining(struct node *node);
/* Whether that limit has passed. */
bool members_are_overdue(const struct node *node);
/* Whether decisions wait for the node's daemon to return. */
bool members_expects(const struct node *node, uint32_t id);
/* Tells a plan whose daemons do not answer, and asks for another plan when one of them does. */
void members_tell_silent(struct node *node, struct sched_input *input);
void members_watch_silent(struct node *node);
/* Whether nothing may be decided yet. */
bool members_awaited(const struct node *node);

/* --- node_list.c --- */

/* Whether <nodes> lacks a required node. */
bool node_list_is_incomplete(const struct node *node);
void node_list_write(struct node *node);
/* Appends the removal of each state whose node has been removed and has joined again under another id. */
void node_list_drop_former_states(const struct node *node, struct hf_buf *update);

/* --- version_bans.c --- */

/* Whether the members or the configuration have changed in a way that adds or removes a ban. */
bool version_bans_are_due(struct node *node);
/* Appends the operations of a <change> that do so. */
void version_bans_put(struct node *node, struct hf_buf *change);

/* --- peers.c --- */

void peers_load(struct node *node, const struct node_kept *kept, size_t count);
/* Whether the node may be running resources, according to this daemon and earlier ones. */
bool peers_has(const struct node *node, uint32_t id);
/* Whether the node had a claim to the node lease when it or this node left cleanly, and has not been seen
 * since. */
bool peers_parted_under_lease(const struct node *node, uint32_t id);
bool peers_claim_stands(const struct node *node, uint32_t id);

/* --- pending_ops.c --- */

/* Matches the running operations of earlier transitions with the new one.  Call before its first step. */
void pending_ops_take_over(struct node *node);
void pending_ops_forget(struct controller *controller);
/* Whether the operation with this key is an action of the present transition that is under way.  The resource
 * is NULL if it is not known. */
bool pending_ops_action(const struct node *node, const char *key, const char *resource, int *action);
/* Whether the CIB lists all running actions as pending, so that the next plan need not wait for them. */
bool pending_ops_is_known(const struct node *node);
/* After a node republished its history, fails the adopted operations that are no longer pending there. */
void pending_ops_check(struct node *node);

/* --- planning.c --- */

/* Forgets the plan and its transition. */
void planning_drop(struct controller *controller);
/* Frees a plan that is no longer needed. */
void planning_release(struct node *node);
void planning_catch_up(struct node *node);
/* Clears the failures that block resources and are due for a retry (recovery.h). */
void planning_forget_failures(struct node *node);
/* Clears only those failures that keep a service from a node which has not been tried in this outage. */
void planning_try_other_nodes(struct node *node);
void planning_run(struct node *node);

/* --- reservations.c --- */

/* If the action is a migrate_to, returns its migrate_from; otherwise NULL. */
const struct graph_action *reservation_target(const struct node *node, const struct graph_action *action);
/* If the action is a migrate_to, orders the reservation of its target and returns true. */
bool reservation_begin(struct node *node, const struct graph_action *action);
bool reservation_is_awaited(const struct node *node, const struct graph_action *action);
/* If the result belongs to a reservation, orders or fails its migrate_to and returns true. */
bool reservation_ended(struct node *node, const struct node_key *key, int rc, int status);

/* --- settle.c --- */

void settle_answer(struct node *node);
/* Nothing is running or undecided, although a start may still be waiting for a lost node (lost_machines.c).
 */
bool controller_idle(const struct node *node);

/* --- succession.c --- */

/* Withdraws the standby orders.  Call for each new plan, before its first action. */
void succession_planned(struct node *node);
void succession_run(struct node *node);
int64_t succession_deadline(const struct node *node);

/* --- vip_calls.c --- */

void vip_calls_planned(struct node *node, const struct sched_output *plan);

/* --- vip_failover.c --- */

/* The coordinator saw an operation of a resource. */
void vip_failover_seen(struct node *node, const char *resource, const xmlNode *op);
/* The time in ms until which the guards may be moving a VIP. */
int64_t vip_failover_until(const struct node *node);

/* --- vip_priority.c --- */

/* Sends the priorities that the plan has changed. */
void vip_distribute(struct node *node, const struct sched_output *plan);
/* The node has a new daemon or guard, which must be told again. */
void vip_priorities_repeat(struct controller *controller, const char *node_id);

/* --- walk.c --- */

bool controller_must_run_again(const struct controller *controller, enum transition_then then);
/* Steps the transition and does what it says. */
void controller_walk(struct node *node, const struct transition_event *event);

#endif
