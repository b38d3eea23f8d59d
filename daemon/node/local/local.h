/* local.h - this node's resources: runs their operations, and publishes their state in the CIB. */
#ifndef HF_NODE_LOCAL_LOCAL_H
#define HF_NODE_LOCAL_LOCAL_H

#include "daemon/node/base/base.h"

/* A client's change of a transient attribute. */
struct hidden_attr_request {
    const char *name, *value; /* a NULL value removes the attribute */
    int64_t dampening_ms;
    bool is_private;
};

/* --- local.c --- */

void local_init(struct node *node, const struct node_config *config);
void local_free(struct node *node);

/* --- audit.c --- */

/* Schedules an early comparison, because an update may have been lost. */
void audit_doubt(struct node *node);
void audit_tick(struct node *node);
int64_t audit_deadline(const struct node *node);

/* --- cleanup.c --- */

/* Clears the local failures of a resource and its members, or of all resources for "".  With refresh, clears
 * the whole history. */
void node_cleanup(struct node *node, const char *resource, bool refresh, bool confirms_stop);
/* Runs the local monitors of a resource and its members now. */
void node_hurry(struct node *node, const char *resource);
/* If a monitor has failed, runs those of the earlier members of its group now. */
void node_hurry_group(struct node *node, const struct operation_result *result);

/* --- observations.c --- */

/* Replaces the facts of one source. */
void observations_take(struct node *node, enum fact_source source, const char *text, bool is_urgent);
void observations_settle(struct node *node);
int64_t observations_deadline(const struct node *node);

/* --- executor.c --- */

void executor_result(struct node *node, const struct operation_result *result);
void executor_attached(struct node *node);
void executor_detached(struct node *node);
/* Publishes this node's whole status as soon as possible, unless it is published already. */
void executor_publish(struct node *node);
void executor_publish_again(struct node *node);
/* The group has applied this node's whole status. */
void executor_state_delivered(struct node *node);
/* The CIB may no longer contain this node's status. */
void executor_state_lost(struct node *node);
bool executor_is_published(const struct node *node);
/* Whether the agent runner is connected. */
bool executor_is_attached(const struct node *node);
/* Discards the saved attributes when the node leaves. */
void executor_forget_attributes(struct node *node);
/* The status has changed. */
void executor_status_applied(struct node *node);
/* Handles NODE_RUNNER_HISTORY. */
void executor_history(struct node *node, const struct operation_result *entries, size_t count);
void executor_perform(struct node *node, const struct operation *action);

/* --- hidden_attributes.c --- */

/* Whether the scheduler ignores an attribute of this name. */
bool hidden_attr_is(const char *name);
/* Appends the status changes for the request, if any. */
void hidden_attr_put(const struct node *node, const char *id, const struct hidden_attr_request *request,
                     struct hf_buf *update);
/* The status changed.  A length of 0 means that it was replaced. */
void hidden_attr_applied(struct node *node, const void *update, size_t length);
void hidden_attr_tick(struct node *node);
int64_t hidden_attr_deadline(const struct node *node);

/* --- late_attributes.c --- */

/* Whether this node has yet to publish its state, or that state is under way. */
bool late_attributes_are_possible(const struct node *node);
/* Call with each update that is applied meanwhile, unless it is about this node's membership. */
void late_attributes_note(struct node *node, const struct hf_buf *update);

/* --- leases.c --- */

/* Acquires and releases locks, and starts or stops the resources that depend on them. */
void leases_settle(struct node *node);
void leases_locks(struct node *node, const struct node_own_lock *locks, size_t count);
int64_t leases_deadline(const struct node *node);

/* --- deferred.c --- */

void deferred_settle(struct node *node);
int64_t deferred_deadline(const struct node *node);

/* --- own_lease.c --- */

/* Whether the cluster has lock servers and relies on quorum instead of fencing. */
bool own_lease_is_configured(const struct node *node);
/* Whether all members run a version that has node leases and parking. */
bool own_lease_is_supported(const struct node *node);
/* Whether the members use node leases, which requires both of the above. */
bool own_lease_applies(const struct node *node);
/* The members of a new view are known. */
void own_lease_members_known(struct node *node);
/* Handles NODE_LEASE_NEWS. */
void own_lease_news(struct node *node, const struct node_event *event);
/* Handles NODE_MESSAGE_TERMS. */
void own_lease_terms(struct node *node, const struct node_message *message);
/* The set of running or parked resources may have changed. */
void own_lease_stir(struct node *node);
/* The answer to OWN_LEASE. */
void own_lease_published(struct node *node, bool acknowledged);
/* Whether the node has left the group because its lease has lapsed. */
bool own_lease_is_stopping(const struct node *node);
/* Whether this node has a node lease, but neither a VIP nor an exclusive resource, even a parked one. */
bool own_lease_is_unused(const struct node *node);
/* After a lapse, lets the stop of a systemd unit kill it before another node can start it. */
void own_lease_limit_stop(const struct node *node, struct operation *call);
/* The time that the node lease allows for a stop or demotion that no transition has ordered, or 0 for any. */
uint32_t own_lease_timeout_ms(const struct node *node, const char *resource, const char *task);
/* In each step, before starts are admitted. */
void own_lease_settle(struct node *node);
/* At the end of each step.  is_idle: the node is stopping, and as its own coordinator it has nothing left to
 * do. */
void own_lease_finish_step(struct node *node, bool is_idle);
int64_t own_lease_deadline(const struct node *node);

/* --- parking.c --- */

/* The value of a node's parking record, or NULL. */
const char *parking_record_of(const struct node *node, uint32_t id);
/* Returns the <change> that sets the record, or removes it if ids is NULL. */
struct cib_pair_place;
char *parking_change(const struct cib_pair_place *place, const char *ids);
/* Sends the change that sets the record, or removes it for "".  Returns false if there is nothing to send. */
bool parking_write_record(struct node *node, uint32_t id, const char *ids, uint64_t client);
/* The answer to OWN_PARKING. */
void parking_written(struct node *node, bool acknowledged);
/* In each step, before and after own_lease_settle(). */
void parking_read(struct node *node);
void parking_settle(struct node *node);
/* Whether a daemon that is about to exit should first wait for its record, or for the release of its lease.
 */
bool parking_delays_farewell(struct node *node);
int64_t parking_deadline(const struct node *node);

/* --- standby.c --- */

/* Whether a takeover on standby would be faster than one after corosync's timeouts. */
bool standby_is_useful(const struct node *node);
void standby_ordered(struct node *node, const struct node_message *message);
/* Drops all orders, because they may be out of date. */
void standby_cancel(struct node *node);
void standby_pulse_delivered(struct node *node, uint64_t pulse);
/* At the end of each step. */
void standby_settle(struct node *node);
int64_t standby_deadline(const struct node *node);

/* --- start_records.c --- */

/* Whether a probe for such a resource is outstanding. */
bool started_searching(const struct node *node);
/* Whether op probes a resource that is no longer configured. */
bool started_is_orphan_probe(const struct node *node, const struct operation *op);
/* Tells the scheduler when those searches have ended. */
void forgotten_settle(struct node *node);
/* Whether a resource still runs here that other nodes would start. */
bool started_any(const struct node *node);
/* Schedules a search for the resources that a configuration change removed. */
void started_configured(struct node *node);
void started_tick(struct node *node);
int64_t started_deadline(const struct node *node);
/* Probes the resources whose stop has failed. */
void failed_stops_tick(struct node *node);
int64_t failed_stops_deadline(const struct node *node);
void abandoned_tick(struct node *node);
int64_t abandoned_deadline(const struct node *node);

/* --- outlook.c --- */

/* Whether a VIP's services are down here, and the node serves no other VIP and runs nothing else.  A failure
 * counts only if it is from `since' (epoch seconds) or later. */
bool outlook_serves_nobody(const struct node *node, int64_t since);
/* Whether the other of two members could serve everything, and has a VIP that this node could not serve. */
bool outlook_is_outdone(const struct node *node);

/* --- units.c --- */

/* Handles NODE_UNIT. */
void units_changed(struct node *node, const char *resource, bool active, bool is_starting);
/* At the end of each step. */
void units_settle(struct node *node);
/* Whether a daemon that is about to exit should first wait for the stop of a stray. */
bool units_delay_farewell(const struct node *node);
int64_t units_deadline(const struct node *node);

/* --- checks.c --- */

void checks_take(struct node *node, const struct check_report *report);

/* --- conditions.c --- */

void conditions_take_proxy(struct node *node, const struct node_proxy *look);
/* After each step. */
void conditions_settle(struct node *node);
int64_t conditions_deadline(const struct node *node);

/* --- vip.c --- */

/* Whether this is the agent of VIPs; provider may be NULL. */
bool vip_is(const char *class, const char *provider, const char *type);
/* Whether this <lrm_rsc_op> shows the VIP as promoted. */
bool vip_op_is_promoted(const xmlNode *op);
/* Handles NODE_VIPS. */
void vip_guard_news(struct node *node, const struct node_event *event);
/* This node has taken over the state of the group, with any placements of an earlier daemon. */
void vip_placement_replaced(struct node *node);
/* The monitor of the VIP replaces its watcher. */
void vip_unwatched(struct node *node, const char *resource);
void vip_hint(struct node *node, const char *name, bool fenced);
/* Whether the history of an online node shows the VIP as promoted. */
bool vip_is_promoted_somewhere(const struct node *node, const char *resource);
/* Handles the priority that the coordinator assigned to a VIP. */
void vip_priority(struct node *node, const struct node_message *message);
/* The configuration or this node's status was changed. */
void vip_applied(struct node *node, bool configuration);
/* Does what is due; called at the end of every step. */
void vip_run(struct node *node);
/* Whether the guard here has it and says that it is MASTER. */
bool vip_is_promoted(const struct node *node, const char *resource);
/* Whether a colocation makes another resource follow the VIP, which must be configured. */
bool vip_has_follower(const struct node *node, const char *resource);
/* Iterates over the VIPs that some node owns, according to the guard.  *at begins at 0; NULL is the end. */
const char *vip_next_owned(const struct node *node, size_t *at);
/* The same for all VIPs that the guard has, including one that is between two owners. */
const char *vip_next_started(const struct node *node, size_t *at);
int64_t vip_deadline(const struct node *node);

/* --- watchdog.c --- */

/* Handles NODE_WATCHDOG_NEWS. */
void watchdog_news(struct node *node, const struct node_watchdog *news);
/* Publishes a changed claim at the end of each step. */
void watchdog_settle(struct node *node);

/* --- witness.c --- */

void witness_view(struct node *node, bool shrunk);
void witness_asked(struct node *node, uint32_t from, const struct node_message *message);
void witness_answered(struct node *node, uint32_t from, const struct node_message *message);
/* At the end of each step. */
void witness_settle(struct node *node);
int64_t witness_deadline(const struct node *node);

#endif
