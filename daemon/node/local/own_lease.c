/* own_lease.c - keeps this node's exclusive resources under its node lease (doc/node-lease.md).
 *
 * The guard holds the lock and feeds the watchdog.  This file tells it whether the node is occupied, and how
 * long the node needs to stop.  It publishes two things about the lease:
 *
 *     the token    A start order repeats it, so an order is void once the lock has been free.
 *     the claim    While the node makes it, its lock alone shows whether it may be running anything.
 *
 * A start relies on either only after all members have acknowledged it.  If the lease lapses while the node
 * is occupied, the node leaves the group, so that it can stop its resources without waiting for corosync. */
#include "daemon/node/local/private.h"

#include <stdio.h>

#include "daemon/cib/query.h"
#include "daemon/cib/release.h"
#include "lib/duration.h"
#include "proto/systemd/unit.h"

enum {
    NS_PER_MS = 1000000,
    RECONNECT_MS = 300,   /* after a pause, until the guard has reached the lock servers again */
    PLANNING_MS = 5000,   /* after a lapse, in addition to the stop timeouts */
    KILL_MS = 1000,       /* for a unit to end after SIGKILL */
    SECOND_LOOK_MS = 100, /* if this daemon was paused, a renewal may be waiting in its socket */
};

enum guard_support { GUARD_UNHEARD, GUARD_TOO_OLD, GUARD_SUPPORTS };

enum lapse { LAPSE_NONE, LAPSE_SUSPECTED, LAPSE_STOPPING, LAPSE_STUCK };

struct statement {
    bool takes_part;
    uint64_t token;   /* 0: the lease is not valid */
    uint32_t hold_ms; /* 0: no claim */
};

struct own_lease {
    bool members_support; /* in the last view whose members are known */
    enum guard_support guard;
    struct node_lease report;
    struct node_lease_order order; /* the last that was sent; node is 0 if there was none */

    bool has_terms, awaits_migration;
    bool has_new_plan; /* terms have arrived in this step */
    uint32_t stop_ms;
    struct id_set shared;
    struct id_set to_park;

    bool runs_exclusive, is_stale; /* is_stale: runs_exclusive must be computed again */

    uint64_t reported_view;
    struct statement current, sent, confirmed;
    bool is_sending;
    bool is_outdated; /* the CIB may have something other than sent */

    enum lapse lapse;
    int64_t lapse_due;     /* ms: the end of LAPSE_SUSPECTED or LAPSE_STOPPING */
    bool has_lone_plan;    /* this node has just made a plan alone, after a lapse */
    struct id_set overdue; /* the units that were stopped out of order during this lapse */
};

struct own_lease *own_lease_new(void)
{
    return hf_calloc(1, sizeof(struct own_lease));
}

void own_lease_free(struct own_lease *lease)
{
    id_set_clear(&lease->shared);
    id_set_clear(&lease->to_park);
    id_set_clear(&lease->overdue);
    free(lease);
}

/* --- whether there is a node lease --- */

void own_lease_members_known(struct node *node)
{
    char version[CIB_RELEASE_TEXT];
    size_t count;
    const cib_member *members = cib_replica_members(node->replica, &count);

    node->local->lease->members_support = true;
    for (size_t i = 0; i < count; i++)
        if (!cib_replica_member_release(node->replica, members[i], version) ||
            cib_release_mark(version) < cib_release_mark("0.4.0"))
            node->local->lease->members_support = false;
}

bool own_lease_is_configured(const struct node *node)
{
    return quorum_own_lock(node)->configured && !node_fencing_enabled(node) && !node->cached.ignores_quorum;
}

bool own_lease_is_supported(const struct node *node)
{
    return node->local->lease->members_support;
}

bool own_lease_applies(const struct node *node)
{
    return own_lease_is_supported(node) && own_lease_is_configured(node);
}

bool own_lease_takes_part(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;

    return own_lease_applies(node) && lease->guard != GUARD_TOO_OLD && !lease->report.is_impossible;
}

bool own_lease_governs(const struct node *node)
{
    return own_lease_takes_part(node) && node->local->lease->has_terms;
}

bool own_lease_is_claimed(const struct node *node)
{
    return node->local->lease->current.hold_ms != 0 && node->local->lease->confirmed.hold_ms != 0;
}

static bool own_lease_is_alone(const struct node *node)
{
    return node->n_members == 1 && !node->corosync_quorate;
}

/* --- inputs --- */

/* A new guard that has not found its predecessor's file does not know that the node is bound, or until when.
 */
static void own_lease_keep_binding(struct node_lease *report, const struct node_lease *previous)
{
    if (!previous->is_bound || report->is_bound || (report->order.node != 0 && !report->order.occupied))
        return;
    if (report->order.node == 0)
        report->order = previous->order;
    report->is_bound = true;
    report->is_sufficient = previous->is_sufficient;
    report->token = previous->token;
    report->valid_until = previous->valid_until;
    report->held_until = previous->held_until;
}

void own_lease_news(struct node *node, const struct node_event *event)
{
    struct own_lease *lease = node->local->lease;
    const struct node_lease previous = lease->report;

    lease->guard = event->node_lease.report == NULL ? GUARD_TOO_OLD : GUARD_SUPPORTS;
    lease->report = event->node_lease.report == NULL ? (struct node_lease){0} : *event->node_lease.report;
    if (lease->guard == GUARD_SUPPORTS)
        own_lease_keep_binding(&lease->report, &previous);
    if (event->node_lease.is_first)
        lease->order.node = 0; /* the last order may have been lost with the connection */
    if (lease->order.serial < lease->report.order.serial)
        lease->order.serial = lease->report.order.serial;
}

void own_lease_terms(struct node *node, const struct node_message *message)
{
    struct own_lease *lease = node->local->lease;

    lease->has_terms = lease->is_stale = true;
    lease->has_lone_plan = lease->lapse == LAPSE_STOPPING && own_lease_is_alone(node);
    lease->has_new_plan = true;
    lease->stop_ms = (uint32_t)message->ticket;
    lease->awaits_migration = message->rc != 0;
    id_set_assign(&lease->shared, message->text);
    if (!node->dismissed)
        id_set_assign(&lease->to_park, message->key);
}

void own_lease_stir(struct node *node)
{
    node->local->lease->is_stale = true;
}

/* --- whether the node is occupied --- */

static bool own_lease_is_exclusive(const struct node *node, const struct operation *op)
{
    return strcmp(op->class, "stonith") != 0 && !vip_is(op->class, op->provider, op->type) &&
           !id_set_has(&node->local->lease->shared, op->resource);
}

static bool own_lease_covers(const struct node *node, struct operation start)
{
    if (!own_lease_is_exclusive(node, &start) || parking_has(node, start.resource) ||
        started_is_ignored(node, start.resource))
        return false;
    leases_classify(&start);
    return !start.promotable || leases_may_be_promoted(node, start.resource);
}

bool own_lease_runs_exclusive(const struct node *node)
{
    struct own_lease *lease = node->local->lease;

    if (lease->is_stale)
        lease->runs_exclusive = started_any_such(node, own_lease_covers);
    lease->is_stale = false;
    return lease->runs_exclusive || lease->awaits_migration;
}

static bool own_lease_is_occupied(const struct node *node)
{
    return own_lease_runs_exclusive(node) || witness_awaits_lease(node) || leases_any_waiting(node);
}

bool own_lease_is_unused(const struct node *node)
{
    return own_lease_governs(node) && !own_lease_is_occupied(node) &&
           parking_record_of(node, node->self) == NULL && !vip_any_promoted(node);
}

static bool own_lease_is_tied(const struct node *node, struct operation start)
{
    return own_lease_covers(node, start) && !evictions_is_movable(node, start.resource);
}

bool own_lease_can_hand_over(const struct node *node)
{
    return own_lease_governs(node) && parking_record_of(node, node->self) == NULL &&
           !started_any_such(node, own_lease_is_tied);
}

/* --- the order to the guard --- */

/* Corosync tolerates a pause of its token timeout.  The consensus timeout is 1.2 times that. */
static uint32_t own_lease_pause_ms(const struct node *node)
{
    return (uint32_t)(node->notice_ms * 10 / 22) + RECONNECT_MS;
}

static bool own_lease_may_decide(const struct node *node)
{
    uint32_t term;

    return !node->farewell && (quorum_now(node, &term) == CIB_QUORUM_YES || quorum_grace(node) != INT64_MAX);
}

/* The guard keeps what an earlier daemon has told it, until this one knows better. */
static struct node_lease_order own_lease_next_order(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;
    struct node_lease_order order = lease->order.node != 0 ? lease->order : lease->report.order;
    const struct node_lock *lock = quorum_own_lock(node);

    if (!own_lease_takes_part(node)) {
        /* The claim must be withdrawn first. */
        if (node->local->executor.known && cib_replica_quorate(node->replica) && !lease->is_sending)
            order.wanted = order.occupied = false;
        return order;
    }
    order.node = node->self;
    order.wanted = own_lease_may_decide(node);
    order.pause_ms = own_lease_pause_ms(node);
    if (!lease->has_terms || !leases_are_surveyed(node))
        return order;
    order.occupied = own_lease_is_occupied(node);
    order.stop_ms = !order.occupied ? 0 : lock->drains ? lock->drain_ms : lease->stop_ms;
    return order;
}

static void own_lease_send_order(struct node *node)
{
    struct own_lease *lease = node->local->lease;
    const struct node_lease_order *last = &lease->order;
    struct node_lease_order order = own_lease_next_order(node);

    if (lease->guard != GUARD_SUPPORTS || order.node == 0 ||
        (order.node == last->node && order.wanted == last->wanted && order.occupied == last->occupied &&
         order.pause_ms == last->pause_ms && order.stop_ms == last->stop_ms))
        return;
    order.serial = last->serial + 1;
    lease->order = order;
    node_effect_add(node, NODE_ORDER_LEASE)->lease_order = order;
}

bool own_lease_awaits_release(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;

    return lease->report.is_bound && lease->order.node != 0 && !lease->order.occupied;
}

static bool own_lease_is_valid(const struct node *node)
{
    const struct node_lease *report = &node->local->lease->report;

    return report->token != 0 && node->now < report->valid_until / NS_PER_MS;
}

static bool own_lease_is_settled(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;

    return lease->order.node != 0 && lease->report.order.serial == lease->order.serial &&
           lease->report.is_settled && own_lease_is_valid(node);
}

bool own_lease_protects_all(const struct node *node)
{
    return !own_lease_takes_part(node) || !own_lease_runs_exclusive(node) ||
           (node->local->lease->order.occupied && own_lease_is_settled(node));
}

static bool own_lease_is_stuck(const struct node *node, struct operation start)
{
    return failed_stops_has(node, start.resource) && !started_is_ending(node, start.resource) &&
           own_lease_covers(node, start);
}

bool own_lease_cannot_stop(const struct node *node)
{
    return node->local->failed_stops != NULL && started_any_such(node, own_lease_is_stuck);
}

int64_t own_lease_time_to_stop_ms(const struct node *node)
{
    int64_t ms = (int64_t)node->local->lease->stop_ms;

    if (!own_lease_governs(node) || !own_lease_is_claimed(node) || !own_lease_is_valid(node))
        return 0;
    return ms < SELFFENCE_LEASED_STOP_MS ? ms : SELFFENCE_LEASED_STOP_MS;
}

bool own_lease_is_inherited(const struct node *node)
{
    const struct node_lease *report = &node->local->lease->report;

    return own_lease_is_configured(node) && report->is_bound && report->is_sufficient &&
           own_lease_is_valid(node);
}

/* --- the token and the claim --- */

static struct statement own_lease_statement(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;
    struct statement statement = {.takes_part = own_lease_takes_part(node),
                                  .hold_ms = lease->current.hold_ms};

    if (!statement.takes_part)
        return (struct statement){0};
    statement.token = own_lease_is_valid(node) ? lease->report.token : 0;
    if (lease->has_terms && leases_are_surveyed(node) && own_lease_is_settled(node))
        statement.hold_ms = lease->report.is_sufficient ? lease->report.hold_ms : 0;
    return statement;
}

static bool own_lease_agree(const struct statement *one, const struct statement *other)
{
    return one->takes_part == other->takes_part && one->token == other->token &&
           (one->hold_ms == 0) == (other->hold_ms == 0);
}

void own_lease_describe(struct node *node, xmlNode *state)
{
    struct own_lease *lease = node->local->lease;

    if (!quorum_own_lock(node)->configured)
        return;
    lease->reported_view = node->view;
    hf_xml_setf(state, NODE_VIEW_NAME, "%" PRIu64, node->view);
    lease->current = own_lease_statement(node);
    if (lease->current.takes_part)
        hf_xml_setf(state, NODE_LEASE_TOKEN, "%" PRIu64, lease->current.token);
    if (lease->current.hold_ms != 0)
        hf_xml_setf(state, NODE_LEASE_HOLD, "%" PRIu32, lease->current.hold_ms);
    if (!own_lease_agree(&lease->current, &lease->sent) || lease->current.hold_ms != lease->sent.hold_ms)
        lease->is_outdated = true;
}

/* Without the node lease, any view serves to show that this node has lock servers (quorum/pace.c). */
static bool own_lease_owes_view(const struct node *node)
{
    uint64_t reported = node->local->lease->reported_view;

    if (own_lease_applies(node))
        return reported != node->view;
    return reported == 0 && node->view != 0 && own_lease_is_supported(node) &&
           quorum_own_lock(node)->configured;
}

/* A member that stays in sync through a membership change does not publish its state again.  Its updates keep
 * their order, so this one shows that the CIB has all earlier ones. */
static void own_lease_report_view(struct node *node)
{
    struct own_lease *lease = node->local->lease;
    struct hf_buf update = {0};
    char id[12], text[24];

    if (!own_lease_owes_view(node) || !executor_is_published(node) || !node->local->executor.known ||
        cib_replica_dc(node->replica) == 0 || node->farewell)
        return;
    lease->reported_view = node->view;
    snprintf(text, sizeof(text), "%" PRIu64, node->view);
    cib_status_set_node(&update, node_id_text(node->self, id), NODE_VIEW_NAME, text);
    node_status_update(node, &update, TICKET_OWN | OWN_UNANSWERED);
}

/* A new token makes the coordinator plan again, so an unchanged one is not repeated. */
static void own_lease_publish(struct node *node)
{
    struct own_lease *lease = node->local->lease;
    const struct statement *current = &lease->current, *sent = &lease->sent;
    struct hf_buf update = {0};
    char id[12], text[24];

    lease->current = own_lease_statement(node);
    if (lease->is_sending || !executor_is_published(node) || node->farewell)
        return;
    node_id_text(node->self, id);
    snprintf(text, sizeof(text), "%" PRIu64, current->token);
    if (lease->is_outdated || current->takes_part != sent->takes_part || current->token != sent->token)
        cib_status_set_node(&update, id, NODE_LEASE_TOKEN, current->takes_part ? text : NULL);
    snprintf(text, sizeof(text), "%" PRIu32, current->hold_ms);
    if (lease->is_outdated || current->hold_ms != sent->hold_ms)
        cib_status_set_node(&update, id, NODE_LEASE_HOLD, current->hold_ms != 0 ? text : NULL);
    if (update.length == 0)
        return;
    lease->sent = *current;
    lease->is_sending = true;
    lease->is_outdated = false;
    node_status_update(node, &update, TICKET_OWN | OWN_LEASE);
}

void own_lease_published(struct node *node, bool acknowledged)
{
    struct own_lease *lease = node->local->lease;

    lease->is_sending = false;
    lease->is_outdated = lease->is_outdated || !acknowledged;
    lease->confirmed = acknowledged ? lease->sent : (struct statement){0};
}

/* --- starts --- */

bool own_lease_is_needed_by(const struct node *node, struct operation action)
{
    leases_classify(&action);
    return own_lease_takes_part(node) && (leases_is_gain(&action) || operation_is_reservation(&action)) &&
           own_lease_is_exclusive(node, &action);
}

enum admission own_lease_admission(const struct node *node, const struct operation *action)
{
    const struct own_lease *lease = node->local->lease;
    const char *token = operation_param(action, NODE_TOKEN_IN_ORDER);

    if (!own_lease_governs(node) || token == NULL || (strcmp(token, "0") != 0 && !own_lease_is_valid(node)))
        return ADMISSION_REFUSED;
    if (!own_lease_is_settled(node) || !lease->order.occupied ||
        !own_lease_agree(&lease->current, &lease->confirmed) ||
        !own_lease_agree(&lease->current, &lease->sent))
        return ADMISSION_WAITS;
    return strtoull(token, NULL, 10) == lease->current.token ? ADMISSION_GRANTED : ADMISSION_REFUSED;
}

/* --- a lapse --- */

static bool own_lease_has_lapsed(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;
    const struct node_lease_order *order = lease->order.node != 0 ? &lease->order : &lease->report.order;

    return lease->report.is_bound && !lease->report.is_impossible && order->occupied &&
           !own_lease_is_valid(node);
}

bool own_lease_is_stopping(const struct node *node)
{
    return node->local->lease->lapse == LAPSE_STOPPING;
}

static bool own_lease_is_unit(const struct operation *op)
{
    return strcmp(op->class, "systemd") == 0 || strcmp(op->class, "service") == 0;
}

/* The time after which no exclusive unit may be left running. */
static int64_t own_lease_kill_time(const struct own_lease *lease)
{
    return lease->lapse_due - PLANNING_MS - KILL_MS;
}

/* Without a configured timeout, the longest chain of stops is the limit. */
uint32_t own_lease_timeout_ms(const struct node *node, const char *resource, const char *task)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), id);
    const char *timeout =
        hf_xml_is(primitive, "primitive") ? cib_operation_meta(primitive, task, "timeout") : NULL;
    int64_t ms = node->local->lease->stop_ms, own_ms;

    if (!own_lease_governs(node) || ms == 0 || id_set_has(&node->local->lease->shared, resource))
        return 0;
    if (timeout != NULL && hf_duration_ms(timeout, HF_BARE_SECONDS, &own_ms) && own_ms > 0)
        ms = own_ms;
    return ms < INT32_MAX ? (uint32_t)ms : INT32_MAX;
}

/* systemd waits for 90 s by default, whereas the hold time allows only for the operation's timeout.  A stop
 * that is repeated after a crash of the runner has even less time.  A stop after the loss of the resource's
 * own lock begins before the node lease lapses. */
void own_lease_limit_stop(const struct node *node, struct operation *call)
{
    enum lapse lapse = node->local->lease->lapse;
    bool has_lapsed = lapse == LAPSE_STOPPING || lapse == LAPSE_STUCK;
    int64_t left_ms = own_lease_kill_time(node->local->lease) - node->now;
    uint32_t after_ms = call->timeout_ms > 2 * KILL_MS ? call->timeout_ms - KILL_MS : call->timeout_ms / 2;
    char text[12];

    if (strcmp(call->task, "stop") != 0 || !own_lease_is_unit(call) || !own_lease_is_exclusive(node, call))
        return;
    if (!has_lapsed && !(own_lease_governs(node) && leases_is_yielding(node, call->resource)))
        return;
    if (has_lapsed && left_ms < after_ms)
        after_ms = left_ms > 0 ? (uint32_t)left_ms : 0;
    snprintf(text, sizeof(text), "%" PRIu32, lapse == LAPSE_STUCK ? KILL_MS : after_ms);
    operation_add_param(call, UNIT_KILL_PARAM, text);
}

/* A probe that fails is followed by a stop, for which the hold time allows. */
bool own_lease_refuses_probe(const struct node *node, const struct operation *action)
{
    return own_lease_is_stopping(node) && strcmp(action->task, "monitor") == 0 && action->interval_ms == 0 &&
           !parking_has(node, action->resource) && !vip_is(action->class, action->provider, action->type);
}

/* A notification may be slow, or wait behind a monitor that hangs.  Only a stop or demotion ends that
 * monitor. */
bool own_lease_skips(const struct node *node, const struct operation *action)
{
    return own_lease_is_stopping(node) && strcmp(action->task, "notify") == 0;
}

/* The hold time allows only for stops, which would wait for the operation that is running. */
static void own_lease_interrupt(struct node *node, const struct operation *start)
{
    if (node->local->executor.attached && !parking_has(node, start->resource) &&
        !vip_is(start->class, start->provider, start->type))
        executor_cancel(node, &(struct operation){.resource = start->resource, .task = RUNNER_INTERRUPT});
}

/* Without quorum, the resource has to stop anyway, and the other nodes wait until it has. */
static void own_lease_abandon_start(struct node *node, const struct operation *start)
{
    const xmlNode *last = history_last(executor_history_of(node, start->resource));
    int64_t status = RUNNER_DONE;

    hf_parse_int64(hf_xml_get(last, "op-status"), &status);
    if (status == RUNNER_PENDING && strcmp(hf_xml_get_or(last, "operation", ""), "start") == 0 &&
        own_lease_covers(node, *start) && !id_set_has(&node->local->lease->to_park, start->resource))
        own_lease_interrupt(node, start);
}

/* The scheduler leaves a blocked resource alone, but it is too late to park one. */
static void own_lease_force_stop(struct node *node, const struct operation *start)
{
    if (!node->local->executor.attached || !own_lease_covers(node, *start))
        return;
    node_log(node, LOG_ERR, "%s is neither parked nor covered by the node lease: stopping it",
             start->resource);
    leases_run_at_once(node, start, "stop");
}

/* The plan has no stop for such a resource, and its other actions may take all the time that is left. */
static void own_lease_stop_unparked(struct node *node, const struct operation *start)
{
    if (id_set_has(&node->local->lease->to_park, start->resource) &&
        !started_is_ending(node, start->resource) && !failed_stops_has(node, start->resource))
        own_lease_force_stop(node, start);
}

/* If systemd does not answer, a stop hangs or fails, and the stops that are ordered after it never begin. */
static void own_lease_stop_overdue(struct node *node, const struct operation *start)
{
    struct own_lease *lease = node->local->lease;
    HF_CLEANUP(id_set_clear) struct id_set unit = {0};

    if (!node->local->executor.attached || !own_lease_is_unit(start) || !own_lease_covers(node, *start) ||
        started_is_ending(node, start->resource) || id_set_has(&lease->overdue, start->resource))
        return;
    id_set_assign(&unit, start->resource);
    id_set_add_all(&lease->overdue, &unit);
    node_log(node, LOG_ERR, "%s has not stopped in the time that the node lease allows: killing it",
             start->resource);
    leases_run_at_once(node, start, "stop");
}

/* A node that cannot stop everything, or not in time, rejoins, so that the administrator can see why. */
static void own_lease_follow_lapse(struct node *node, bool is_idle)
{
    struct own_lease *lease = node->local->lease;
    bool has_lapsed = own_lease_has_lapsed(node);

    if (lease->lapse == LAPSE_STOPPING &&
        (!has_lapsed || (own_lease_is_alone(node) && is_idle) || lease->lapse_due <= node->now)) {
        lease->lapse = LAPSE_STUCK;
        if (has_lapsed)
            started_each(node, own_lease_force_stop);
        node_effect_add(node, NODE_REJOIN_GROUP);
    }
    if (lease->lapse == LAPSE_STOPPING && lease->has_lone_plan)
        started_each(node, own_lease_stop_unparked);
    lease->has_lone_plan = false;
    if (lease->lapse == LAPSE_STOPPING && own_lease_kill_time(lease) <= node->now)
        started_each(node, own_lease_stop_overdue);
    if (!has_lapsed) {
        lease->lapse = LAPSE_NONE;
    } else if (lease->lapse == LAPSE_NONE) {
        lease->lapse = LAPSE_SUSPECTED;
        lease->lapse_due = node->now + SECOND_LOOK_MS;
    } else if (lease->lapse == LAPSE_SUSPECTED && lease->lapse_due <= node->now) {
        lease->lapse = LAPSE_STOPPING;
        id_set_assign(&lease->overdue, "");
        lease->lapse_due = lease->has_terms ? node->now + lease->stop_ms + PLANNING_MS : INT64_MAX;
        node_log(node, LOG_ERR,
                 "the node lease was not renewed in time: leaving the group to stop the resources");
        node_effect_add(node, NODE_LEAVE_GROUP)->level = 1;
        started_each(node, own_lease_interrupt);
        started_each_probe(node, own_lease_interrupt);
        leases_refuse_waiting(node);
    }
}

/* --- each step --- */

/* Whatever the last plan has assumed, nothing stops a resource once this daemon has left. */
static void own_lease_park_leftover(struct node *node, const struct operation *start)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(start->resource, strcspn(start->resource, ":"));
    HF_CLEANUP(id_set_clear) struct id_set leftover = {0};

    if (!own_lease_covers(node, *start))
        return;
    id_set_assign(&leftover, id);
    id_set_add_all(&node->local->lease->to_park, &leftover);
}

void own_lease_settle(struct node *node)
{
    struct own_lease *lease = node->local->lease;

    if (!own_lease_applies(node))
        lease->has_terms = lease->awaits_migration = false;
    if (node->dismissed && own_lease_governs(node))
        started_each(node, own_lease_park_leftover);
    if (own_lease_governs(node))
        parking_wanted(node, id_set_text(&lease->to_park), units_left_running(node));
    else
        parking_wanted(node, watchdog_needs_parking(node) ? HISTORY_PARKED_ALL : NULL, NULL);
    own_lease_report_view(node);
    own_lease_publish(node);
    own_lease_send_order(node);
    quorum_allow_pause(
        node, own_lease_is_claimed(node) && lease->lapse == LAPSE_NONE ? own_lease_pause_ms(node) : 0);
}

void own_lease_finish_step(struct node *node, bool is_idle)
{
    own_lease_settle(node);
    own_lease_follow_lapse(node, is_idle);
    if (node->local->lease->has_new_plan && own_lease_governs(node) && !cib_replica_quorate(node->replica) &&
        !own_lease_may_decide(node))
        started_each(node, own_lease_abandon_start);
    node->local->lease->has_new_plan = false;
}

int64_t own_lease_deadline(const struct node *node)
{
    const struct own_lease *lease = node->local->lease;
    int64_t deadline =
        lease->lapse == LAPSE_SUSPECTED || lease->lapse == LAPSE_STOPPING ? lease->lapse_due : INT64_MAX;

    if (lease->lapse == LAPSE_STOPPING && lease->has_terms && node->now < own_lease_kill_time(lease))
        deadline = own_lease_kill_time(lease);
    if (own_lease_is_valid(node) && lease->report.valid_until / NS_PER_MS < deadline)
        deadline = lease->report.valid_until / NS_PER_MS;
    if (lease->order.wanted && quorum_grace(node) < deadline)
        deadline = quorum_grace(node);
    return deadline;
}
