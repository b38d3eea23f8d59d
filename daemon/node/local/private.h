/* private.h - the state and functions that only the files in local/ use. */
#ifndef HF_NODE_LOCAL_PRIVATE_H
#define HF_NODE_LOCAL_PRIVATE_H

#include <libxml/hash.h>

#include "daemon/node/base/id_set.h"
#include "daemon/node/local/agents.h"
#include "daemon/node/local/batching.h"
#include "daemon/node/local/local.h"
#include "daemon/node/local/probation.h"
#include "daemon/node/quorum/quorum.h"
#include "daemon/sched/condition.h"

struct executor {
    bool attached;        /* to the agent runner */
    bool listing;         /* the runner's history was requested; results wait in late until it arrives */
    bool published;       /* this node's status was sent in the present view */
    bool known;           /* that status was delivered; earlier actions were decided without it */
    struct agents agents; /* their meta-data */
    uint64_t calls;       /* the last call id */
    struct batching batching;
    struct operation_result *late;
    size_t n_late, late_capacity;
    struct operation_result *unlisted; /* calls that reach the runner after the request for its history */
    size_t n_unlisted, unlisted_capacity;
    struct operation *cancelling; /* recurring operations, with the key of the cancelling action */
    size_t n_cancelling, cancelling_capacity;
    struct cib_digest attributes_digest;
    char *kept;               /* this node's last <transient_attributes> as a member, or NULL */
    struct hf_buf overtaken;  /* status changes that the state under way will undo */
    xmlHashTable *gate_marks; /* the resources that have HISTORY_GATED; NULL before the first state */
    xmlHashTable
        *forgotten; /* by resource: the last call id when the runner was told to forget it; or NULL */
};

/* The schedule for comparing the runner's history with this node's part of the CIB. */
struct audit {
    int64_t at;     /* ms; 0: the daemon has just started */
    int64_t last;   /* ms: the last comparison */
    uint64_t calls; /* the last call id at that time */
    bool asked;     /* the audit requested the next history */
    bool differed;  /* the last comparison found a difference, which counts if the next finds it too */
    uint64_t call;  /* the call that differed */
};

/* The latest boot in which a resource was started or found (this_boot.c). */
struct this_boot {
    struct node_boot boot;
    uint64_t first_call;
};

/* Actions that have arrived while the agent runner was missing (deferred.c). */
struct deferred {
    int64_t runner_lost_at, due; /* ms */
    char **keys;                 /* their transition keys */
    size_t count, capacity;
};

struct local {
    struct executor executor;
    struct audit audit;
    struct started *started; /* how each resource was started */
    xmlHashTable *started_by_name;
    struct this_boot this_boot;
    struct looking *looking;  /* running probes */
    int64_t search_at;        /* ms: the next search for resources that are no longer configured; 0: none */
    bool is_search_announced; /* with HISTORY_SEARCHING */
    struct failed_stop *failed_stops;
    struct abandoned *abandoned;
    int64_t abandoned_look_at; /* ms */
    struct reload *reloads;    /* waiting for their agents' meta-data */
    struct leases *leases;
    struct vips *vips;
    struct placements *placements;
    struct hidden_attrs *hidden;
    struct watchdog_claim *watchdog;
    struct own_lease *lease;
    struct deferred deferred;
    struct parking *parking;
    struct witness *witness;
    struct standby *standby;
    struct observations *observations;
    struct units *units;
    struct checks *checks;
    struct conditions *conditions;
};

struct observations *observations_new(void);
void observations_free(struct observations *observations);

/* How to treat the result of a VIP's operation. */
enum vip_verdict {
    VIP_RECORD,    /* an ordinary result */
    VIP_OUTDATED,  /* it monitored a role that has since changed */
    VIP_WAIT,      /* held until the guard reports, or until a timeout */
    VIP_LOST_RACE, /* a promotion failed because another node has the VIP, or this one cannot serve it */
};

/* --- audit.c --- */

/* Whether the runner's history shows that this node's status must be published again. */
bool audit_differs(struct node *node, const struct operation_result *entries, size_t count);

/* --- check_proofs.c --- */

/* `check' is the text of the resource's check. */
bool proofs_exist(const struct node *node, const char *resource, const char *check);
/* The longest time that any node needs from a start to the first pass, or PROBATION_UNTIMED. */
int64_t proofs_longest(const struct node *node, const char *resource, const char *check);
/* Whether the resource has passed on another node, and that node is a better place for its VIP.  It may
 * be in standby. */
bool proofs_has_healthy_node(const struct node *node, const char *resource, const char *check,
                             enum probation_setback here);
/* For a start that is about to begin.  stopped_here is in epoch seconds, or 0. */
enum probation_origin proofs_origin(const struct node *node, const char *resource, const char *check,
                                    int64_t stopped_here, enum probation_setback here);
void proofs_add(struct node *node, const char *resource, const char *check, int64_t ready_ms);
void proofs_withdraw(struct node *node, const char *resource);
/* Call this for a check that has passed on some node.  Earlier ones may no longer fit the service. */
void proofs_forget_others(struct node *node, const char *resource, const char *check);

/* --- checks.c --- */

struct colocated;
struct checks *checks_new(void);
void checks_free(struct checks *checks);
/* After a change of the configuration, call the first for each primitive, and then the second.  The first
 * returns whether the primitive has a check. */
bool checks_configure(struct node *node, const xmlNode *primitive);
void checks_drop_unconfigured(struct node *node);
/* Acts on the verdict of the resource's check, if it has one.  `published' is the resource's state in the
 * CIB. */
enum condition_state checks_look(struct node *node, const char *resource, enum condition_state published);
/* Call this whenever the status may have changed. */
void checks_watch_others(const struct node *node);
bool checks_follows_restart_by_hand(const struct node *node, const char *resource);
void checks_note_cleanup(const struct node *node, const char *resource, bool erases_failure);
void checks_note_call(struct node *node, const struct operation *call);
void checks_note_failure(const struct node *node, const char *resource);
/* Call this after checks_look(). */
void checks_write_list(struct node *node);

enum check_failure { FAILURE_NONE, FAILURE_ANSWER, FAILURE_SILENCE, FAILURE_RESTART };

/* What has been recorded as the failure of the resource's last instance. */
enum check_failure checks_failure(const struct node *node, const char *resource);
/* Whether the running instance has passed its check, and now fails it. */
bool checks_fails(const struct node *node, const char *resource);
/* Whether such an instance has ignored the last request of its check, even if that has no verdict yet. */
bool checks_is_unanswered(const struct node *node, const char *resource);
/* Whether the last instance has never passed a check that is known to be right. */
bool checks_awaits_first_pass(const struct node *node, const char *resource);
/* Whether the check runs, but has had no verdict since this daemon started. */
bool checks_awaits_answer(const struct node *node, const char *resource);
/* Counts the services that have stopped passing their checks, and that a restart has not helped.  Clones are
 * left out. */
size_t checks_count_hopeless(const struct node *node);
/* Whether such a service or clone is colocated with the VIP. */
bool checks_fail_vip(const struct node *node, struct colocated *sets, const char *vip);
/* When checks_look() is due. */
int64_t checks_deadline(const struct node *node);

/* --- conditions.c --- */

struct conditions *conditions_new(void);
void conditions_free(struct conditions *conditions);
/* Has the conditions and checks examined at the end of this step. */
void conditions_stir(struct node *node);
/* Call this for each operation that is sent to the runner. */
void conditions_note_call(struct node *node, const struct operation *call);
/* Whether a hang has been recorded as the failure of the proxy. */
bool conditions_is_hung(const struct node *node, const char *proxy);
/* Whether a stop belongs to the restart of a proxy that a VIP on this node follows, or replaces any VIP's
 * proxy. */
bool conditions_keeps_clients_waiting(const struct node *node, const char *stopped);
/* Whether a clone that is colocated with the VIP is down here, or has no working server at all. */
bool conditions_fail_vip(const struct node *node, struct colocated *sets, const char *vip);
/* Whether a proxy that the VIP follows is down or stopped here.  *sets is made when it is first needed. */
bool conditions_lack_proxy(const struct node *node, struct colocated **sets, const char *vip);
/* A recurring monitor has failed. */
void conditions_note_failure(struct node *node, const char *resource);
/* Whether the resource has been started here, and has not been told to stop. */
bool conditions_is_running(const struct node *node, const char *resource);
/* Whether no instance runs here, and no start is under way.  A start that was ordered can end without a
 * result, because it has waited for its lock in vain or has died with the runner. */
bool conditions_is_at_rest(const struct node *node, const char *resource);
/* Whether its history here has been erased, and no probe has reported yet. */
bool conditions_awaits_probe(const struct node *node, const char *resource);
/* Whether the resource has the agent ocf:holdfast:haproxy or nginx. */
bool conditions_is_proxy(const struct node *node, const char *resource);
/* Whether the proxy is known not to hang, so that its servers must be the cause if it does not answer a
 * check. */
bool conditions_is_alive(const struct node *node, const char *proxy);
/* Whether the proxy has lacked fewer points than these since the cluster last stopped it for good. */
bool conditions_has_been_better(const struct node *node, const char *proxy, int empty);

/* --- evictions.c --- */

/* Whether that member may run resources at all. */
bool evictions_is_eligible(const struct node *node, uint32_t member);
/* Whether the resource has failed there for good since this time, in epoch seconds.  With 0, even a failure
 * that no restart has followed counts. */
bool evictions_has_failed_on(const struct node *node, uint32_t member, const char *resource, int64_t since);
bool evictions_has_threshold(const struct node *node, const char *resource);
/* Whether its migration-threshold allows no restart in place. */
bool evictions_leaves_at_once(const struct node *node, const char *resource);
/* Whether the resource may move to a node whose failures are all older than the outage that began at this
 * time. */
bool evictions_has_untried_node(const struct node *node, const char *resource, int64_t outage_at);
/* Whether it may move to a node where it has not failed, or only after it had worked. */
bool evictions_has_node_without_failed_start(const struct node *node, const char *resource);
/* Counts what the other nodes report that can keep a VIP away from them, apart from failed resources. */
int evictions_count_obstacles(const struct node *node);
/* Whether anything else that belongs with the resource runs on this node, apart from its VIP. */
bool evictions_has_neighbour(const struct node *node, const char *resource);
/* Whether a resource that is not cloned has failed for good on some node during the present outage. */
bool evictions_has_just_left(const struct node *node, const char *resource);
bool evictions_is_cloned(const struct node *node, const char *resource);
/* Whether it is a service that moves with a VIP when it fails. */
bool evictions_is_movable(const struct node *node, const char *resource);
/* Whether the resource follows a VIP, and another node could run it.  Unless may_have_failed is true, a node
 * that it has had to leave does not count. */
bool evictions_may_move(const struct node *node, const char *resource, bool may_have_failed);
/* Records a failure of the resource's recurring monitor.  Returns false if it has none, or is not managed. */
bool evictions_fail_monitor(struct node *node, const char *resource, const char *reason, bool evicts);
/* Call this before a result is published. */
void evictions_note(struct node *node, const struct operation_result *result);
/* Whether a service that has never worked here should try another node again. */
bool evictions_may_roam(const struct node *node, const char *resource);
/* Publishes that the resource leaves without an attempt to restart it, so the node may still be able to run
 * it. */
void evictions_note_untried(struct node *node, const char *resource);
/* Counts a failed start, if another service of the resource's VIP has just had to leave this node. */
void evictions_follow_neighbour(struct node *node, const char *resource);
/* Gives the operation an infinite failcount on this node. */
void evictions_evict(struct node *node, const struct operation *op);

/* --- executor.c --- */

/* Whether the CIB has this node's state, and the node may act on it. */
bool executor_is_known(const struct node *node);
/* The resource's history on this node, or NULL. */
const xmlNode *executor_history_of(const struct node *node, const char *resource);
/* Whether an entry of the runner's history belongs in the CIB. */
bool executor_records(const struct operation_result *result);
/* Adds the lock's term to the promotion that was recorded last. */
void executor_record_term(struct node *node, const xmlNode *lrm_resource, const xmlNode *last, uint64_t term);
/* Records a role change that the guard made by itself, in scratch or (if NULL) in the CIB.  last is the
 * latest operation in lrm_resource. */
void executor_record_move(struct node *node, const xmlNode *lrm_resource, const xmlNode *last,
                          const char *task, xmlDoc *scratch);
/* Records a failure of a recurring monitor that its agent has not reported.  entry is the monitor's
 * <lrm_rsc_op>. */
void executor_record_failure(struct node *node, const struct operation *monitor, const xmlNode *entry,
                             const char *reason);
/* Records the resource's start again, as if its agent could not reload. */
void executor_record_start(struct node *node, const struct operation *op);
/* Tells the coordinator the result of an action that is not recorded in the CIB. */
void executor_done(struct node *node, const char *key, int rc, int status, const char *reason);
/* A result that vip_judge() kept until it could be judged. */
void executor_judged(struct node *node, const struct operation_result *result);
/* Asks the runner for its history, unless that is on its way. */
void executor_ask_history(struct node *node);
/* Takes ownership of the attributes that the previous daemon saved.  Accepts NULL. */
void executor_take_attributes(struct node *node, xmlDoc *attributes);
/* Keeps the node from restoring this transient attribute when it publishes its state. */
void executor_forget_attribute(struct node *node, const char *name);
/* Has the runner end a recurring operation. */
void executor_cancel(struct node *node, const struct operation *op);
/* Deletes the resource's history on this node. */
void executor_forget(struct node *node, const char *resource);
/* Records an action as pending in the CIB. */
void executor_announce(struct node *node, const struct operation *action);
/* Hands an action to the runner. */
void executor_run(struct node *node, const struct operation *action);
/* Ends an action that was not run with this exit code. */
void executor_answer(struct node *node, const struct operation *action, int rc);
/* Ends an action that was not run as failed, for this reason. */
void executor_fail(struct node *node, const struct operation *action, const char *reason);
/* Runs an action, or has it wait for its lock. */
void executor_begin(struct node *node, const struct operation *action);
void executor_free(struct node *node);

/* --- hidden_attributes.c --- */

struct hidden_attrs *hidden_attr_new(void);
void hidden_attr_free(struct hidden_attrs *hidden);

/* --- late_attributes.c --- */

/* Call when this node's state has been delivered. */
void late_attributes_repeat(struct node *node);

/* --- leases.c --- */

/* Sets the operation's lock requirements from its parameters. */
void leases_classify(struct operation *op);
void leases_result(struct node *node, const struct operation_result *result);
/* The runner's history, in the order of the calls, and its end. */
void leases_history(struct node *node, const struct operation_result *entry);
void leases_surveyed(struct node *node);
/* The runner got this call. */
void leases_ran(struct node *node, const struct operation *call);
/* Whether a promotion has been ordered here, and no demotion or stop has succeeded since. */
bool leases_is_promoted(const struct node *node, const char *resource);
/* Returns true if the action now waits for its lock, or has failed for lack of one. */
bool leases_take(struct node *node, const struct operation *action);
/* Whether a classified operation is the one that makes its resource exclusive: the start, or in a promotable
 * clone the promotion. */
bool leases_is_gain(const struct operation *op);
/* Whether an instance that was started here may be promoted. */
bool leases_may_be_promoted(const struct node *node, const char *resource);
/* Whether this daemon knows that the resource was started and has not stopped. */
bool leases_is_active(const struct node *node, const char *resource);
/* Whether an agent has shown that it is stopped, and no runner has been told to start it since. */
bool leases_is_inactive(const struct node *node, const char *resource);
/* Whether the operation stops an instance that may be promoted. */
bool leases_stops_promoted(const struct node *node, const struct operation *op);
/* Whether the runner got a later call that changes or probes the state of the resource. */
bool leases_is_followed(const struct node *node, const struct operation *op);
/* Whether the runner got a start or promotion of the resource after op. */
bool leases_gains_after(const struct node *node, const struct operation *op);
/* Whether an operation of this resource is announced, and waits for the lock. */
bool leases_waits(const struct node *node, const char *resource);
/* The token of a resource's lock, if it has one and this node owns it. */
bool leases_token(const struct node *node, const char *resource, uint64_t *token);
/* Begins or ends bidding for the lock of an action that this node may have to run later. */
void leases_reserve(struct node *node, const struct operation *action, bool reserved);
/* Bids for the resource's lock until then (ms), or until an operation that begins before then has ended.
 * Returns false while the lock is awaited. */
bool leases_claim(struct node *node, const char *resource, int64_t until);
/* Whether the start or promotion that needs the resource's lock has succeeded here. */
bool leases_is_serving(const struct node *node, const char *resource);
/* Whether this daemon knows the resource only from the history of the runner. */
bool leases_is_unobserved(const struct node *node, const char *resource);
/* Whether the runner's history has been seen, so that the functions below can answer. */
bool leases_are_surveyed(const struct node *node);
/* Counts the resources other than VIPs and fence devices that may be active.  Clones that may run on all
 * nodes count only if with_clones is true. */
size_t leases_count_active(const struct node *node, bool with_clones);
/* Ends the starts and promotions that wait for their locks, without counting a failure. */
void leases_refuse_waiting(struct node *node);
/* Stops or demotes the resource that this operation has started, without an order from the coordinator. */
void leases_run_at_once(struct node *node, const struct operation *start, const char *task);
/* Whether the resource is being stopped or demoted because it has lost its lock. */
bool leases_is_yielding(const struct node *node, const char *resource);
/* Whether this monitor was planned before the coordinator knew of that, and would take it for a failure. */
bool leases_has_outdated(const struct node *node, const struct operation *action);
/* Repeats the last stop of the resource in the same way. */
void leases_stop_again(struct node *node, const char *resource);
/* Counts a gated resource as stopped, which gives up its lock. */
void leases_abandon(struct node *node, const char *resource);
/* Whether a start or promotion waits for its lock. */
bool leases_any_waiting(const struct node *node);
/* Whether a resource is still active after the loss of its own lock. */
bool leases_any_overdue(const struct node *node);
struct leases *leases_new(void);
void leases_free(struct leases *leases);

/* --- metadata.c --- */

/* Whether this resource name in the runner stands for a meta-data request. */
bool metadata_is(const char *resource);
/* Requests the meta-data of the action's agent, if that is due. */
void metadata_ask(struct node *node, const struct operation *action);
/* Whether the operation's agent has yet to answer for the first time. */
bool metadata_awaited(struct node *node, const struct operation *op);
/* A new agent runner does not answer what its predecessor was asked. */
void metadata_forget_questions(struct node *node);
/* Reloads with the action that the agent supports. */
void metadata_reload(struct node *node, const struct operation *action);
/* Causes a restart when a reload was ordered but the agent does not support it. */
void metadata_restart(struct node *node, const struct operation *op);
void metadata_result(struct node *node, const struct operation_result *result);
void metadata_free(struct node *node);

/* --- deferred.c --- */

/* The connection to the agent runner was lost. */
void deferred_begin(struct node *node);
/* Returns false if the action must fail instead. */
bool deferred_take(struct node *node, const struct operation *action);
void deferred_clear(struct deferred *deferred);

/* --- own_lease.c --- */

/* Whether the guard has yet to confirm that the node is empty.  Until then, it or its successor renews the
 * lease. */
bool own_lease_awaits_release(const struct node *node);
enum admission { ADMISSION_GRANTED, ADMISSION_WAITS, ADMISSION_REFUSED };

/* Whether this node uses a node lease.  Its guard may be too old, or the servers' max-hold too short. */
bool own_lease_takes_part(const struct node *node);
/* Whether it does, and the coordinator has told it which resources are exclusive. */
bool own_lease_governs(const struct node *node);
/* Whether this node has a node lease, and all its exclusive resources could follow their VIPs to another
 * node. */
bool own_lease_can_hand_over(const struct node *node);
/* Whether all members know that this node's lock alone decides about a takeover. */
bool own_lease_is_claimed(const struct node *node);
/* Whether an exclusive resource that is not parked may be active. */
bool own_lease_runs_exclusive(const struct node *node);
/* Whether the lock and the watchdog cover all such resources. */
bool own_lease_protects_all(const struct node *node);
/* How long this node may take to stop its resources without quorum, because the others wait for its lock. */
int64_t own_lease_time_to_stop_ms(const struct node *node);
/* Whether the stop of a resource that is not parked has failed, and is not being repeated. */
bool own_lease_cannot_stop(const struct node *node);
/* For a new daemon: whether the guard holds a valid lease for the resources of an earlier one. */
bool own_lease_is_inherited(const struct node *node);
bool own_lease_is_needed_by(const struct node *node, struct operation action);
/* Whether an action that needs the lease may begin. */
enum admission own_lease_admission(const struct node *node, const struct operation *action);
bool own_lease_refuses_probe(const struct node *node, const struct operation *action);
bool own_lease_skips(const struct node *node, const struct operation *action);
/* Adds the token and the claim to a <node_state> that is about to be published. */
void own_lease_describe(struct node *node, xmlNode *state);
struct own_lease *own_lease_new(void);
void own_lease_free(struct own_lease *lease);

/* --- parking.c --- */

/* The resources that the node should park. */
void parking_wanted(struct node *node, const char *planned, const char *strays);
/* Whether the resource may stay without the lease. */
bool parking_has(const struct node *node, const char *resource);
struct parking *parking_new(void);
void parking_free(struct parking *parking);

/* --- standby.c --- */

/* The list in the CIB may be that of an earlier daemon. */
void standby_publish_again(struct standby *standby);
struct standby *standby_new(void);
void standby_free(struct standby *standby);

/* --- start_records.c --- */

/* Loads the records of the previous daemon. */
void started_load(struct node *node, const struct node_kept *kept, size_t count);
/* What the resource was started with; NULL: nothing is known. */
const struct operation *started_with(const struct node *node, const char *resource);
/* Whether the resource may be running here, and is neither being stopped nor being demoted. */
bool started_keeps_role(const struct node *node, const char *resource);
/* Returns the action with the parameters of its resource's start.  The strings are borrowed, and the caller
 * frees only the params array. */
struct operation started_dress(const struct node *node, const struct operation *action);
/* Notes an action that is about to run. */
void started_ran(struct node *node, const struct operation *action, uint64_t call_id);
/* Returns true if the result must not be published. */
bool started_result(struct node *node, const struct operation_result *result);
/* Whether the call is one of many running probes of resources that were not started here.  Recording these as
 * pending would double the traffic, so audit.c records only the slow ones. */
bool started_probes_in_bulk(const struct node *node, uint64_t call_id);
/* Whether the test is true for the start of any recorded resource. */
bool started_any_such(const struct node *node, bool (*test)(const struct node *node, struct operation start));
void started_each(struct node *node, void (*each)(struct node *node, const struct operation *start));
/* Turns a probe without an agent into a failure, if the resource may be running. */
void started_amend_probe(const struct node *node, struct operation_result *result);
/* Whether a probe of the resource is running. */
/* Probes a recorded resource without a trace in the CIB. */
void started_recheck(struct node *node, const char *resource);
/* Whether a stop or demotion is under way. */
bool started_is_ending(const struct node *node, const char *resource);
bool started_is_probed(const struct node *node, const char *resource);
/* Appends the recorded resources, separated by spaces, until the list is longer than limit. */
void started_list(const struct node *node, struct hf_buf *list, size_t limit);
void started_each_probe(struct node *node, void (*each)(struct node *node, const struct operation *probe));
/* Whether the scheduler ignores a recorded resource that is no longer configured, so that nothing will stop
 * it. */
bool started_is_ignored(const struct node *node, const char *resource);
/* Whether a resource that is no longer configured may still run here. */
bool started_has_orphans(const struct node *node);
/* Probes the started resources that are neither configured nor in the runner's history. */
void started_search(struct node *node, const struct operation_result *entries, size_t count);
/* The history of a resource was cleaned up. */
void started_forgotten(struct node *node, const char *resource);
/* Lets the next search drop the record of a deleted resource even if its agent is missing. */
void started_confirm_stopped(struct node *node, const char *resource);
void started_free(struct node *node);

/* --- proxy_health.c --- */

/* Whether this node knows that the proxy's next start would fail. */
bool proxy_health_cannot_start(const struct node *node, const char *proxy);

/* --- stop_limits.c --- */

/* Whether its stop kills the resource almost at once. */
bool stop_limits_is_hung(const struct node *node, const char *resource);
/* Adds them to a call that is about to be sent to the runner. */
void stop_limits_add(const struct node *node, struct operation *call);
/* For the stop of an instance that is known to hang. */
void stop_limits_kill_soon(struct operation *stop);

/* --- units.c --- */

/* Returns the resource's <primitive> if it is the only one that names its unit, and otherwise NULL. */
const xmlNode *units_primitive(struct node *node, const char *resource);
struct units *units_new(void);
void units_free(struct units *units);
/* Takes the result of each operation that is not recurring. */
void units_result(struct node *node, const struct operation_result *result);
/* Whether the resource is a unit that is inactive or starting. */
bool units_is_down(const struct node *node, const char *resource);
/* The stop of a stray has begun or ended. */
void units_stopping(struct node *node, const char *resource, bool is_stopping);
/* The ids of the ungated strays that are left running, separated by spaces; or NULL. */
const char *units_left_running(const struct node *node);
bool units_any_left_running(const struct node *node);
/* The lock came after the probe that found the resource, so that probe could not open its gate. */
void units_lock_acquired(struct node *node, const char *resource);

/* --- cleanup.c --- */

/* Whether any member's history shows that the resource serves. */
bool cleanup_finds_serving(const struct node *node, const char *resource);
/* Removes the marks HISTORY_CLEARED of a resource that serves again. */
void cleanup_note_result(struct node *node, const struct operation_result *result);

/* --- forgotten.c --- */

/* Has the runner forget a resource, which also ends its recurring operations. */
void forgotten_order(struct node *node, const char *resource);
/* Whether that has ended the operation.  Its result may have been on its way, and would show a monitor that
 * no longer runs. */
bool forgotten_has_cancelled(const struct node *node, const struct operation *op);
void forgotten_clear(struct executor *executor);
/* Call for each update that removes history. */
void forgotten_publish(struct node *node, struct hf_buf *update);
/* If this node returns from an absence, forgets the resources that are simply stopped according to the
 * runner's entries, so that they are probed again.  Adds their ids to omitted. */
void forgotten_drop_doubtful(struct node *node, const struct operation_result *entries, size_t count,
                             xmlHashTable *omitted);

/* --- gate_marks.c --- */

/* Call for each result that changes the history. */
void gate_marks_note(struct node *node, const struct operation_result *result, struct hf_buf *update);
/* Replaces all marks with those that the runner's entries justify. */
void gate_marks_publish(struct node *node, const struct operation_result *entries, size_t count,
                        struct hf_buf *update);

/* --- this_boot.c --- */

void this_boot_load(struct node *node, const struct node_kept *kept, size_t count);
/* Notes that the call of a new start record belongs to this boot. */
void this_boot_add(struct node *node, uint64_t call_id);
/* Whether the call of a start record is known to belong to this boot. */
bool this_boot_has(const struct node *node, uint64_t call_id);

/* --- vip.c --- */

/* Whether the call is a VIP's monitor that can only confirm what the guard reports. */
bool vip_is_backstop(const struct operation *call);
/* While the agent runner is missing: answers a promotion or monitor from what the guard has reported, or
 * returns false. */
bool vip_answer_for_agent(struct node *node, const struct operation *action);
/* While the guard hangs: answers the probe of a VIP that is not promoted here, or returns false. */
bool vip_answer_for_guard(struct node *node, const struct operation *action);
/* Whether the guard may yet take the VIP of such a promotion by itself. */
bool vip_may_arrive(struct node *node, const struct operation *action);
bool vip_any_promoted(const struct node *node);
/* Whether its interface or one of its tracked items is down here. */
bool vip_is_unfit(const struct node *node, const char *resource);
/* Whether it became unfit while it was served here, no later than this time, and still is. */
bool vip_has_failed_by(const struct node *node, const char *resource, int64_t time);
/* Adds the guard's own moves to a status that is being rebuilt. */
void vip_adopt_into(struct node *node, xmlDoc *scratch);
/* Whether publishing this node's status should wait for the guard. */
bool vip_guard_awaited(const struct node *node);
bool vip_guard_answers(const struct node *node);
/* An action is about to be handed to the agent runner, or cannot be. */
void vip_note_action(struct node *node, const struct operation *action);
/* Offers the VIPs that are colocated with this resource to the other nodes, without waiting for the
 * coordinator. */
void vip_leave(struct node *node, const char *resource);
/* An operation was recorded. */
void vip_recorded(struct node *node, const char *resource, uint64_t call_id);
/* The term that a promotion of the resource here had: its lock's, or without one this node's; 0 for none. */
uint64_t vip_term(const struct node *node, const struct operation_result *result);
/* again is true for a result that was held after VIP_WAIT. */
enum vip_verdict vip_judge(struct node *node, const struct operation_result *result, bool again);
/* Whether a monitor of the same name and interval was started since the one that gave this result. */
bool vip_monitors_anew(const struct node *node, const struct operation_result *result);
/* Whether an entry of the runner's history may be published. */
bool vip_judge_history(struct node *node, const struct operation_result *result);
/* Corrects a probe that has missed the promotion of a VIP. */
void vip_amend_probe(const struct node *node, struct operation_result *result);
/* This node's status is being rebuilt. */
void vip_publish_again(struct node *node);
/* Whether the daemon maintains this attribute itself, so that a saved value must not be restored. */
bool vip_is_own_attribute(const char *name);
void vip_init(struct node *node);
void vip_free(struct node *node);

/* --- vip_placement.c --- */

/* Whether a placement has timed out. */
bool vip_placement_due(struct node *node);
/* Removes the placements of VIPs that have left this node. */
void vip_placement_run(struct node *node);
/* Has the next run remove the VIP's placement on this node, if it has one. */
void vip_placement_end(struct node *node, const char *resource);
int64_t vip_placement_deadline(const struct node *node);
void vip_placement_init(struct node *node);
void vip_placement_free(struct node *node);

/* --- watchdog.c --- */

struct watchdog_claim *watchdog_claim_new(void);
/* Adds the claim to a <node_state> that is about to be published. */
void watchdog_describe(struct node *node, xmlNode *state);
/* Whether the other nodes could count on a reset of this node that would not happen. */
bool watchdog_needs_parking(const struct node *node);
/* Whether a start may begin: the watchdog is armed or known to be missing, and the CIB says so. */
bool watchdog_is_ready(const struct node *node);
/* Whether the action must wait for watchdog_is_ready(). */
bool watchdog_delays(const struct node *node, const struct operation *action);

/* --- witness.c --- */

bool witness_holds_any(const struct node *node);
/* Whether one of the held actions needs the node lease. */
bool witness_awaits_lease(const struct node *node);
bool witness_holds(const struct node *node, const char *resource);
/* True if the action must not begin yet: executor_begin() gets it later, or the coordinator a refusal. */
bool witness_take(struct node *node, const struct operation *action);
struct witness *witness_new(void);
void witness_free(struct witness *witness);

/* --- failed_stops.c --- */

/* Takes each result, and each entry of the runner's history in the order of the calls. */
void failed_stops_note(struct node *node, const struct operation_result *result);
/* Whether the last stop of the resource has failed. */
bool failed_stops_has(const struct node *node, const char *resource);
/* The probe that started_recheck() has run found the resource stopped. */
void failed_stops_found_nothing(struct node *node, const char *resource);
bool failed_stops_are_left_to_operator(const struct node *node, const char *resource);
void failed_stops_free(struct node *node);

/* --- abandoned.c --- */

void abandoned_note_action(struct node *node, const struct operation *action);
/* The instance that is being stopped had already ceased to answer its check. */
void abandoned_note_hang(struct node *node, const char *resource);
void abandoned_note_own_stop(struct node *node, const struct operation *stop);
/* Answers the probe of an abandoned instance.  Returns false for any other action. */
bool abandoned_take_probe(struct node *node, const struct operation *action);
void abandoned_note_result(struct node *node, const struct operation_result *result);
/* Turns the stop of an abandoned instance into a success. */
void abandoned_amend(const struct node *node, struct operation_result *result);
/* Whether the instance counts as stopped, although it may still run behind its gate. */
bool abandoned_has(const struct node *node, const char *resource);
bool abandoned_is_recording(const struct node *node, const char *resource);
void abandoned_free(struct node *node);

/* --- observations.c --- */

bool observations_runner_hangs(const struct node *node);

#endif
