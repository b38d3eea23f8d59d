/* node.c - see node.h: joins the parts, hands them their events and collects their effects. */
#include "daemon/node/node.h"

#include <stdio.h>

#include "daemon/node/alert/alert.h"
#include "daemon/node/private.h"

enum { LEAVE_LIMIT_MS = 20 * 60 * 1000 /* Pacemaker's shutdown-escalation */ };

static void effects_clear(struct node *node)
{
    for (size_t i = 0; i < node->n_effects; i++) {
        struct node_effect *effect = &node->effects[i];

        free(effect->bytes);
        free(effect->resource);
        operation_free(effect->call);
        planner_job_free(effect->job);
        alert_call_free(effect->alert);
    }
    node->n_effects = 0;
}

static void take_names(struct node *node, const struct node_event *event)
{
    struct known_node *names = hf_calloc((size_t)event->names.count, sizeof(*names));

    for (int i = 0; i < event->names.count; i++)
        names[i] = (struct known_node){event->names.names[i].id, hf_strdup(event->names.names[i].name), 0};
    for (size_t i = 0; i < node->n_names; i++)
        free(node->names[i].name);
    free(node->names);
    node->names = names;
    node->n_names = (size_t)event->names.count;
    free(node->cluster);
    node->cluster = hf_strdup(event->names.cluster);
    if (node->n_members == 0) { /* the first view is awaited like any other delivery */
        node->notice_ms = event->names.notice_ms;
        silence_broken(node);
    }
    controller_names(node);
    executor_publish(node);
}

/* Two views of one ring differ in their members' processes, so the ring's number alone does not name a
 * view. All members see the same members at the same place in the order, hence compute the same name. */
static uint64_t view_name(const struct node_event *event)
{
    uint64_t name = UINT64_C(14695981039346656037);

    for (int i = 0; i < event->view.n_members; i++) {
        uint64_t sum = cib_member_make(event->view.members[i].id, event->view.members[i].pid);

        sum ^= sum >> 31;
        name += sum * UINT64_C(0x9e3779b97f4a7c15);
    }
    return event->view.ring << 32 | (uint32_t)(name ^ name >> 32);
}

static void take_machines(struct node *node, const struct node_event *event)
{
    if (node->notice_ms != event->view.notice_ms && executor_is_published(node))
        executor_publish_again(node);
    node->notice_ms = event->view.notice_ms;
    free(node->heard);
    node->heard = hf_memdup(event->view.heard, (size_t)event->view.machines * sizeof(*node->heard));
    node->machines = event->view.machines;
    if (event->view.quorate && !node->corosync_quorate && !event->view.lock_votes)
        drain_majority_gained(node);
    node->corosync_quorate = event->view.quorate;
    node->lock_votes = event->view.lock_votes;
}

static void count_departures(struct node *node, const struct node_event *event)
{
    for (int i = 0; i < event->view.n_left; i++)
        for (size_t k = 0; k < node->n_names; k++)
            node->names[k].departures += node->names[k].id == event->view.left[i].id;
}

static void take_view(struct node *node, const struct node_event *event)
{
    HF_CLEANUP(hf_freep) cib_member *members = hf_calloc((size_t)event->view.n_members, sizeof(*members));
    struct cib_event view = {
        .type = CIB_EVENT_VIEW,
        .members = members,
        .n_members = (size_t)event->view.n_members,
        .ring = view_name(event),
    };
    /* A node that leaves the group gets a view without departures. */
    bool has_shrunk = event->view.n_left > 0 || view.n_members < node->n_members;

    node->view = view.ring;
    for (int i = 0; i < event->view.n_members; i++)
        members[i] = cib_member_make(event->view.members[i].id, event->view.members[i].pid);
    free(node->members);
    node->members = hf_memdup(event->view.members, (size_t)event->view.n_members * sizeof(*node->members));
    node->n_members = (size_t)event->view.n_members;
    node_keep_expelled(node, members, view.n_members);
    count_departures(node, event);
    quorum_end_accepted_loss(node);
    take_machines(node, event);
    fencing_reconfigure(node);
    vip_quorum(node);
    controller_view(node, event);
    quorum_begin_view(node);
    quorum_note(node);
    quorum_describe(node, &view);
    node_replica_step(node, &view);
    quorum_view(node);
    servers_view(node);
    witness_view(node, has_shrunk);
    standby_cancel(node);
    request_ask_again(node);
}

static void take_quorum(struct node *node, const struct node_event *event)
{
    bool was_frozen = quorum_is_frozen(node);

    take_machines(node, event);
    vip_quorum(node);
    controller_machines(node);
    quorum_view(node);
    if (quorum_own_lock(node)->configured)
        quorum_say(node);
    quorum_changed(node);
    if (was_frozen != quorum_is_frozen(node))
        controller_want(node, "the reachable machines changed");
}

/* What a coordinator sent while it was cut off is delivered in the next view, however much later, before that
 * has a coordinator.  This one decides anew, but would not repeat a notification. */
static void take_action(struct node *node, cib_member sender, const struct operation *action)
{
    if (sender == cib_replica_dc(node->replica) || strcmp(action->task, "notify") == 0)
        executor_perform(node, action);
    else
        node_log(node, LOG_NOTICE, "%s of %s was not started: %s requested it before a membership change",
                 action->task, action->resource, node_name(node, cib_member_node(sender)));
}

/* Announces that this node leaves.  Its managed resources have stopped. */
static void node_farewell(struct node *node)
{
    struct hf_buf update = {0};
    char id[12];

    if (node->farewell || units_delay_farewell(node) || parking_delays_farewell(node))
        return;
    node->farewell = true;
    node_id_text(node->self, id);
    if (started_any(node)) {
        node_log(node, LOG_WARNING,
                 "leaving with unmanaged resources still running; no other node starts them until this node "
                 "returns or is confirmed down (holdfast fence confirm %s; confirming a running node can corrupt "
                 "data)",
                 node_name(node, node->self));
        cib_status_set_attribute(&update, id, "maintenance", "true");
        cib_status_set_attribute(&update, id, NODE_LEFT_ALONE, "true");
    } else {
        node_log(node, LOG_NOTICE, "everything here is stopped: leaving");
        node_record(node, (struct event_record){.kind = RECORD_LEFT});
        cib_status_set_node(&update, id, "crmd", "offline");
        cib_status_set_node(&update, id, "join", "down");
    }
    cib_status_set_node(&update, id, "expected", "down");
    cib_status_set_attribute(&update, id, "shutdown", NULL);
    node_status_update(node, &update, TICKET_OWN | OWN_FAREWELL);
}

static void take_message(struct node *node, const struct node_event *event)
{
    struct node_message message;
    struct hf_error *error = node_message_decode(event->message.bytes, event->message.length, &message);

    if (error != NULL) {
        node_log(node, LOG_WARNING, "%s: %s", node_name(node, event->message.from), hf_error_text(error));
        hf_error_free(error);
        return;
    }
    if (message.kind == NODE_MESSAGE_REPLICA) {
        struct cib_event delivered = {
            .type = CIB_EVENT_MESSAGE,
            .sender = cib_member_make(event->message.from, event->message.pid),
            .bytes = message.bytes,
            .length = message.length,
        };

        node_replica_step(node, &delivered);
        return;
    }
    if (message.kind == NODE_MESSAGE_SETTLE)
        request_note_settle(node, event->message.from, message.ticket);
    if (message.to == 0 || message.to == node->self) {
        switch (message.kind) {
        case NODE_MESSAGE_ACTION:
            take_action(node, cib_member_make(event->message.from, event->message.pid), &message.action);
            break;
        case NODE_MESSAGE_CLEANUP:
            node_cleanup(node, message.text, message.refresh, message.confirms_stop);
            break;
        case NODE_MESSAGE_HURRY:
            node_hurry(node, message.text);
            break;
        case NODE_MESSAGE_SETTLED:
            request_answered(node, &message);
            break;
        case NODE_MESSAGE_FENCE:
            fencing_ordered(node, cib_member_make(event->message.from, event->message.pid), &message);
            break;
        case NODE_MESSAGE_FENCED:
            fencing_remote_result(node, &message);
            break;
        case NODE_MESSAGE_LOCK:
            quorum_heard(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_BOOT:
            quorum_boot_heard(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_KEY:
            copies_key(node, message.text);
            break;
        case NODE_MESSAGE_SERVERS:
            servers_heard(node, &message);
            break;
        case NODE_MESSAGE_PAST:
            discarded_heard(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_ASK:
            inquiries_heard(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_TOLD:
            inquiries_answered(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_WITNESS:
            witness_asked(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_WITNESSED:
            witness_answered(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_STANDBY:
            if (cib_member_make(event->message.from, event->message.pid) == cib_replica_dc(node->replica))
                standby_ordered(node, &message);
            break;
        case NODE_MESSAGE_STAND_DOWN:
            standby_cancel(node);
            break;
        case NODE_MESSAGE_PULSE:
            if (event->message.pid == node->config.pid)
                standby_pulse_delivered(node, message.ticket);
            break;
        case NODE_MESSAGE_DRAINED:
            quorum_drained(node);
            break;
        case NODE_MESSAGE_PRIORITY:
            vip_priority(node, &message);
            break;
        case NODE_MESSAGE_HINT:
            vip_hint(node, message.text, true);
            break;
        case NODE_MESSAGE_CONFIRM:
            controller_confirm(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_MOVE:
            vip_move_asked(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_SHOOT:
            controller_shoot(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_TERMS:
            if (cib_member_make(event->message.from, event->message.pid) == cib_replica_dc(node->replica))
                own_lease_terms(node, &message);
            break;
        case NODE_MESSAGE_EXIT:
            node->dismissed = true;
            break;
        case NODE_MESSAGE_DONE:
            controller_done(node, &message);
            break;
        case NODE_MESSAGE_SETTLE:
            controller_settle(node, event->message.from, message.ticket);
            break;
        case NODE_MESSAGE_CAUGHT_UP:
            controller_caught_up(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_REPLICA:
        case NODE_MESSAGE_BUNDLE:
            break;
        }
    }
    node_message_clear(&message);
}

static void take_messages(struct node *node, const struct node_event *event)
{
    struct node_event one = *event;
    struct hf_reader in;

    if (!node_message_is_bundle(event->message.bytes, event->message.length, &in)) {
        take_message(node, event);
        return;
    }
    while (in.left > 0 && !in.failed) {
        uint32_t to = hf_get_u32(&in);

        one.message.bytes = hf_get_bytes(&in, &one.message.length);
        if (!in.failed && (to == 0 || to == node->self))
            take_message(node, &one);
    }
}

static void begin_to_leave(struct node *node)
{
    struct hf_buf update = {0};
    HF_CLEANUP(hf_freep) char *when = hf_asprintf("%" PRId64, node->wall);
    char id[12];

    if (node->leaving) {
        node_log(node, LOG_WARNING,
                 "second shutdown request: leaving at once; running resources are no longer monitored");
        node_effect_add(node, NODE_EXIT);
        return;
    }
    node->leaving = true;
    node->leave_by = node->now + LEAVE_LIMIT_MS;
    if (!cib_replica_in_sync(node->replica) || !executor_is_attached(node)) {
        node_effect_add(node, NODE_EXIT);
        return;
    }
    node_log(node, LOG_NOTICE, "leaving: resources are moved or stopped first");
    cib_status_set_attribute(&update, node_id_text(node->self, id), "shutdown", when);
    node_status_update(node, &update, 0);
}

static void tick(struct node *node)
{
    struct cib_event event = {.type = CIB_EVENT_TICK};

    if (cib_replica_deadline(node->replica) <= node->now)
        node_replica_step(node, &event);
    request_tick(node);
    hidden_attr_tick(node);
    fencing_tick(node);
    leases_settle(node);
    audit_tick(node);
    started_tick(node);
    failed_stops_tick(node);
    abandoned_tick(node);
    if (node->leaving && node->leave_by <= node->now) {
        node_log(node, LOG_ERR, "leaving: not everything could be stopped in time");
        node->leave_by = INT64_MAX;
        node_effect_add(node, NODE_EXIT)->level = 1;
    }
}

static void stored(struct node *node, const struct node_event *event)
{
    struct cib_event failed = {
        .type = CIB_EVENT_PERSIST_FAILED,
        .ticket = event->stored.ticket,
        .text = event->stored.failure,
    };

    if (event->stored.failure == NULL) {
        copies_stored(node, event->stored.ticket, event->stored.low);
        return;
    }
    node_log(node, LOG_CRIT, "the CIB cannot be written to disk: %s", event->stored.failure);
    node_replica_step(node, &failed);
}

static void take_request(struct node *node, const struct node_event *event)
{
    const struct cib_acl_user user = {event->request.user, event->request.groups, event->request.n_groups};

    node->asker = event->request.user;
    node->asker_acl = cib_acl_new(node_cib(node), &user);
    request_handle(node, event->request.client, event->request.text, event->request.length);
    cib_acl_free(HF_STEAL(node->asker_acl));
    node->asker = NULL;
}

static void dispatch(struct node *node, const struct node_event *event)
{
    switch (event->type) {
    case NODE_VIEW:
        take_view(node, event);
        break;
    case NODE_QUORUM:
        take_quorum(node, event);
        break;
    case NODE_PINGED:
        silence_pinged(node);
        break;
    case NODE_NAMES:
        take_names(node, event);
        break;
    case NODE_MESSAGE:
        take_messages(node, event);
        break;
    case NODE_REQUEST:
        take_request(node, event);
        break;
    case NODE_STORED:
        stored(node, event);
        break;
    case NODE_RUNNER_LOST:
        executor_detached(node);
        break;
    case NODE_RUNNER_THERE:
        executor_attached(node);
        break;
    case NODE_RUNNER_HISTORY:
        executor_history(node, event->history.entries, event->history.count);
        break;
    case NODE_RESULT:
        executor_result(node, event->result);
        break;
    case NODE_LOCK:
        quorum_lock(node, event->lock);
        break;
    case NODE_OWN_LOCKS:
        copies_servers(node, event->own_locks.servers_at);
        quorum_locks(node, event->own_locks.list, event->own_locks.count);
        leases_locks(node, event->own_locks.list, event->own_locks.count);
        absent_locks(node, event->own_locks.list, event->own_locks.count);
        vip_calls_locks(node, event->own_locks.list, event->own_locks.count);
        break;
    case NODE_LEASE_NEWS:
        own_lease_news(node, event);
        break;
    case NODE_WATCHDOG_NEWS:
        watchdog_news(node, event->watchdog);
        break;
    case NODE_VIPS:
        quorum_guard_missing(node, event->vips.missing);
        vip_guard_news(node, event);
        break;
    case NODE_FENCED:
        fencing_result(node, event->fenced);
        break;
    case NODE_PLANNED:
        controller_planned(node, event->planned);
        break;
    case NODE_SERVERS:
        servers_look(node, event->servers);
        break;
    case NODE_COPY:
        copies_heard(node, event->copy);
        break;
    case NODE_TOLD:
        inquiries_tell(node, event->told.asker, event->told.ticket, event->told.text);
        break;
    case NODE_TROUBLE:
        problems_take(node, event->trouble.name, event->trouble.text);
        break;
    case NODE_REPORTED:
    case NODE_ALERTED:
        break; /* see alerts_settle() */
    case NODE_FACTS:
        observations_take(node, event->facts.source, event->facts.text, event->facts.is_urgent);
        break;
    case NODE_UNIT:
        units_changed(node, event->unit.resource, event->unit.active, event->unit.is_starting);
        break;
    case NODE_PROXY:
        conditions_take_proxy(node, event->proxy);
        break;
    case NODE_CHECKED:
        checks_take(node, event->checked);
        break;
    case NODE_UNWATCHED:
        vip_unwatched(node, event->unwatched);
        break;
    case NODE_SHUTDOWN:
        begin_to_leave(node);
        break;
    case NODE_TICK:
        tick(node);
        break;
    }
}

const struct node_effect *node_step(struct node *node, const struct node_event *event, size_t *count)
{
    effects_clear(node);
    node->now = event->now;
    node->wall = event->wall;
    node->utc_offset = event->utc_offset;
    dispatch(node, event);
    if (event->type == NODE_MESSAGE)
        silence_broken(node);
    else if (event->type == NODE_VIEW || event->type == NODE_QUORUM)
        silence_ring(node);
    servers_settle(node);
    serve_alone_settle(node);
    blank_settle(node);
    copies_settle(node);
    discarded_settle(node);
    inquiries_settle(node);
    units_settle(node);
    conditions_settle(node);
    parking_read(node);
    own_lease_settle(node);
    parking_settle(node);
    if (node->dismissed)
        node_farewell(node);
    witness_settle(node);
    deferred_settle(node);
    quorum_look(node);
    vip_quorum_settle(node);
    vip_run(node);
    standby_settle(node);
    forgotten_settle(node);
    watchdog_settle(node);
    fencing_settle(node);
    fence_tests_settle(node);
    if (executor_is_published(node))
        problems_publish(node);
    observations_settle(node);
    request_catch_up(node);
    absent_settle(node);
    controller_run(node);
    pace_settle(node, own_lease_is_supported(node));
    own_lease_finish_step(node, own_lease_is_stopping(node) && controller_has_no_work(node));
    alerts_settle(node, event);
    if (node->measures.lost_at != 0)
        measures_settled(&node->measures, node->is_dc, node_settled(node), node->now);
    if (node->now >= node->bundle_at)
        node_send_bundle(node);
    silence_settle(node);
    yield_if_failed(node, controller_has_no_work(node), outlook_serves_nobody);
    yield_settle(node, own_lease_is_supported(node), own_lease_is_unused, outlook_is_outdone);
    *count = node->n_effects;
    return node->effects;
}

int64_t node_deadline(const struct node *node)
{
    int64_t deadline = cib_replica_deadline(node->replica);
    int64_t others[] = {controller_deadline(node),
                        request_deadline(node),
                        fencing_next_tick(node),
                        fence_tests_deadline(node),
                        leases_deadline(node),
                        vip_deadline(node),
                        hidden_attr_deadline(node),
                        audit_deadline(node),
                        started_deadline(node),
                        failed_stops_deadline(node),
                        abandoned_deadline(node),
                        copies_deadline(node),
                        servers_deadline(node),
                        serve_alone_deadline(node),
                        silence_deadline(node),
                        yield_deadline(node),
                        discarded_deadline(node),
                        inquiries_deadline(node),
                        alerts_deadline(node),
                        witness_deadline(node),
                        deferred_deadline(node),
                        own_lease_deadline(node),
                        parking_deadline(node),
                        absent_deadline(node),
                        standby_deadline(node),
                        observations_deadline(node),
                        units_deadline(node),
                        conditions_deadline(node),
                        node->bundle.length > 0 ? node->bundle_at : INT64_MAX,
                        node->leaving ? node->leave_by : INT64_MAX};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
        if (others[i] < deadline)
            deadline = others[i];
    return deadline;
}

struct node *node_new(const struct node_config *config, struct cib_saved *saved)
{
    struct node *node = hf_calloc(1, sizeof(*node));
    struct cib_replica_options options = {.self = cib_member_make(config->self, config->pid),
                                          .node_name = config->name};

    node->config = *config;
    node->config.name = hf_strdup(config->name);
    node->config.attributes = NULL;
    node->waiting_end = &node->waiting;
    node->problems = problems_new();
    node->config.copy_keys = NULL;
    node->replica = cib_replica_new(&options, saved);
    node_read_properties(node);
    node->on_update = replication_update;
    node->self = config->self;
    quorum_init(node, config);
    local_init(node, config);
    coordinator_init(node, config);
    request_init(node);
    node->config.kept = NULL;
    node->alerts = alerts_new(config);
    return node;
}

const struct cib_replica *node_replica(const struct node *node)
{
    return node->replica;
}

void node_lease_extended(struct node *node, int64_t left_ms)
{
    hf_histogram_add(&node->measures.margin, left_ms);
}

void node_free(struct node *node)
{
    if (node == NULL)
        return;
    effects_clear(node);
    free(node->effects);
    coordinator_free(node);
    local_free(node);
    quorum_free(node);
    hf_buf_free(&node->bundle);
    problems_free(node->problems);
    measures_free(&node->measures);
    alerts_free(node->alerts);
    cib_replica_free(node->replica);
    for (size_t i = 0; i < node->n_names; i++)
        free(node->names[i].name);
    free(node->names);
    free(node->cluster);
    free(node->members);
    free(node->expelled);
    free(node->heard);
    request_free(node);
    inquiries_free(node);
    free((char *)node->config.name);
    free(node);
}
