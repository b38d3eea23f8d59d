/* node.c - see node.h: joins the parts, hands them their events and collects their effects. */
#include "daemon/node/node.h"

#include <stdio.h>

#include "daemon/node/alert/alert.h"
#include "daemon/node/private.h"

enum { LEAVE_LIMIT_MS = 20 * 60 * 1000 /* Pacemaker's shutdown-escalation */ };

/* --- effects --- */

struct node_effect *node_effect_add(struct node *node, enum node_effect_type type)
{
    hf_grow(&node->effects, &node->effects_capacity, node->n_effects + 1, sizeof(*node->effects));

    struct node_effect *effect = &node->effects[node->n_effects++];

    *effect = (struct node_effect){.type = type};
    return effect;
}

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

void node_effect_take(struct node_effect *effect, struct hf_buf *buf)
{
    effect->length = buf->length;
    effect->bytes = hf_buf_take(buf);
}

void node_log(struct node *node, int level, const char *format, ...)
{
    struct node_effect *effect = node_effect_add(node, NODE_LOG);
    va_list arguments;

    va_start(arguments, format);
    effect->bytes = hf_vasprintf(format, arguments);
    va_end(arguments);
    effect->length = strlen(effect->bytes);
    effect->level = level;
}

static void send_bundle(struct node *node)
{
    if (node->bundle.length == 0)
        return;
    node_effect_take(node_effect_add(node, NODE_SEND), &node->bundle);
    node->bundle_at = node->now + cib_replica_pause(node->replica);
}

void node_send_bytes(struct node *node, struct hf_buf *bytes)
{
    send_bundle(node);
    node_effect_take(node_effect_add(node, NODE_SEND), bytes);
}

/* Each message wakes all members, and a coordinator has thousands of orders that concern one: these go together. */
void node_send(struct node *node, const struct node_message *message)
{
    struct hf_buf bytes = {0};

    node_message_encode(message, &bytes);
    if ((message->kind != NODE_MESSAGE_ACTION && message->kind != NODE_MESSAGE_PRIORITY) ||
        cib_replica_first_release(node->replica)) {
        node_send_bytes(node, &bytes);
        return;
    }
    if (node->bundle.length + bytes.length > CIB_MESSAGE_LIMIT)
        send_bundle(node);
    if (node->bundle.length == 0)
        node_message_encode(&(struct node_message){.kind = NODE_MESSAGE_BUNDLE, .bytes = ""}, &node->bundle);
    hf_put_u32(&node->bundle, message->to);
    hf_put_bytes(&node->bundle, bytes.data, bytes.length);
    hf_buf_free(&bytes);
}

void node_reply(struct node *node, uint64_t client, struct hf_error *error, const char *attributes,
                const char *payload)
{
    struct hf_buf reply = {0};

    bool done = error == NULL;

    hf_buf_printf(&reply, "<reply status=\"%s\"", hf_error_kind_name(hf_error_kind(error)));
    if (error != NULL) {
        hf_buf_puts(&reply, " message=\"");
        hf_buf_xml(&reply, hf_error_text(error));
        hf_buf_puts(&reply, "\"");
    }
    if (attributes != NULL)
        hf_buf_printf(&reply, " %s", attributes);
    if (payload != NULL)
        hf_buf_printf(&reply, ">%s</reply>", payload);
    else
        hf_buf_puts(&reply, "/>");
    hf_error_free(error);

    struct node_effect *effect = node_effect_add(node, NODE_REPLY);

    effect->client = client;
    node_effect_take(effect, &reply);
    measures_end(&node->measures, client, done, node->now);
}

/* --- names --- */

const char *node_id_text(uint32_t id, char text[12])
{
    size_t length = 1;

    /* Every step looks members up by this, and printf() would cost more than the search. */
    for (uint32_t rest = id / 10; rest > 0; rest /= 10)
        length++;
    for (text[length] = '\0'; length > 0; id /= 10)
        text[--length] = (char)('0' + id % 10);
    return text;
}

const char *node_name(struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id == id)
            return node->names[i].name;
    return "(unknown node)";
}

uint32_t node_id_by_name(const struct node *node, const char *name)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (strcmp(node->names[i].name, name) == 0)
            return node->names[i].id;
    return 0;
}

bool node_is_heard(const struct node *node, uint32_t id)
{
    for (int i = 0; i < node->machines; i++)
        if (node->heard[i] == id)
            return true;
    return node_is_member(node, id);
}

bool node_is_member(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (node->members[i].id == id)
            return true;
    return false;
}

const xmlNode *node_cib(const struct node *node)
{
    return cib_document_root(cib_replica_document(node->replica));
}

const char *node_property(const struct node *node, const char *name, const char *missing)
{
    const xmlNode *options =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "crm_config");

    HF_XML_EACH (set, options, "cluster_property_set") {
        HF_XML_EACH (pair, set, "nvpair")
            if (strcmp(hf_xml_get_or(pair, "name", ""), name) == 0)
                return hf_xml_get_or(pair, "value", missing);
    }
    return missing;
}

bool node_fencing_enabled(const struct node *node)
{
    bool enabled = true;

    hf_parse_bool(node_property(node, "stonith-enabled", NULL), &enabled);
    hf_parse_bool(node_property(node, "fencing-enabled", NULL), &enabled);
    return enabled;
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
    controller_names(node);
    executor_publish(node);
}

/* --- events --- */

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
    node->notice_ms = event->view.notice_ms;
    free(node->heard);
    node->heard = hf_memdup(event->view.heard, (size_t)event->view.machines * sizeof(*node->heard));
    node->machines = event->view.machines;
    node->corosync_quorate = event->view.quorate;
    node->lock_votes = event->view.lock_votes;
}

static void count_departures(struct node *node, const struct node_event *event)
{
    for (int i = 0; i < event->view.n_left; i++)
        for (size_t k = 0; k < node->n_names; k++)
            node->names[k].departures += node->names[k].id == event->view.left[i].id;
}

/* However few the members are, the lock servers' copy shows them what others acknowledged. */
static void describe_quorum(const struct node *node, struct cib_event *event)
{
    event->quorum = quorum_now(node, &event->term);
    event->spare = quorum_spare(node);
    copies_quorum(node, event);
    event->blind = quorum_is_blind(node) && !event->keeper;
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

    for (int i = 0; i < event->view.n_members; i++)
        members[i] = cib_member_make(event->view.members[i].id, event->view.members[i].pid);
    free(node->members);
    node->members = hf_memdup(event->view.members, (size_t)event->view.n_members * sizeof(*node->members));
    node->n_members = (size_t)event->view.n_members;
    node_keep_expelled(node, members, view.n_members);
    count_departures(node, event);
    node->accepts_loss = false;
    take_machines(node, event);
    node->fencing_configured = false;
    vip_quorum(node);
    controller_view(node, event);
    quorum_begin_view(node);
    quorum_note(node);
    describe_quorum(node, &view);
    node_replica_step(node, &view);
    quorum_view(node);
    servers_view(node);
    witness_view(node, event->view.n_left > 0);
    request_ask_again(node);
}

void node_quorum_changed(struct node *node)
{
    struct cib_event event = {.type = CIB_EVENT_QUORUM};

    quorum_note(node);
    describe_quorum(node, &event);
    node_replica_step(node, &event);
}

/* What a coordinator sent while it was cut off is delivered in the next view, however much later, before that
 * has a coordinator.  This one decides anew, but would not repeat a notification. */
static void take_action(struct node *node, cib_member sender, const struct operation *action)
{
    if (sender == cib_replica_dc(node->replica) || strcmp(action->task, "notify") == 0)
        executor_perform(node, action);
    else
        node_log(node, LOG_NOTICE, "%s of %s is not begun: %s ordered it before the members changed",
                 action->task, action->resource, node_name(node, cib_member_node(sender)));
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
            node_cleanup(node, message.text, message.refresh);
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
            givenup_heard(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_ASK:
            ask_heard(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_TOLD:
            ask_answered(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_WITNESS:
            witness_asked(node, event->message.from, &message);
            break;
        case NODE_MESSAGE_WITNESSED:
            witness_answered(node, event->message.from, &message);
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
        case NODE_MESSAGE_EXIT:
            node_farewell(node);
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

void node_farewell(struct node *node)
{
    struct hf_buf update = {0};
    char id[12];

    if (node->farewell)
        return;
    node->farewell = true;
    node_id_text(node->self, id);
    if (started_any(node)) {
        node_log(node, LOG_WARNING,
                 "leaving, and what is not managed here goes on running: no other node starts it until this one "
                 "is back, or somebody says that it is down (holdfast fence confirm %s)",
                 node_name(node, node->self));
        cib_status_set_attribute(&update, id, "maintenance", "true");
        cib_status_set_attribute(&update, id, NODE_LEFT_ALONE, "true");
    } else {
        node_log(node, LOG_NOTICE, "everything here is stopped: leaving");
        cib_status_set_node(&update, id, "crmd", "offline");
        cib_status_set_node(&update, id, "join", "down");
    }
    cib_status_set_node(&update, id, "expected", "down");
    cib_status_set_attribute(&update, id, "shutdown", NULL);
    node_status_update(node, &update, TICKET_OWN | OWN_FAREWELL);
}

static void begin_to_leave(struct node *node)
{
    struct hf_buf update = {0};
    HF_CLEANUP(hf_freep) char *when = hf_asprintf("%" PRId64, node->wall);
    char id[12];

    if (node->leaving) {
        node_log(node, LOG_WARNING,
                 "told to leave a second time: leaving at once, what runs here goes on unattended");
        node_effect_add(node, NODE_EXIT);
        return;
    }
    node->leaving = true;
    node->leave_by = node->now + LEAVE_LIMIT_MS;
    if (!cib_replica_in_sync(node->replica) || !node->executor.attached) {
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
    withheld_tick(node);
    fencing_tick(node);
    leases_settle(node);
    audit_tick(node);
    started_tick(node);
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
        take_machines(node, event);
        vip_quorum(node);
        controller_machines(node);
        quorum_view(node);
        if (node->lock.configured)
            quorum_say(node);
        node_quorum_changed(node);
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
        break;
    case NODE_VIPS:
        node->guard_missing = event->vips.missing;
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
        ask_tell(node, event->told.asker, event->told.ticket, event->told.text);
        break;
    case NODE_TROUBLE:
        troubles_take(node, event->trouble.name, event->trouble.text);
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
    servers_settle(node);
    copies_settle(node);
    givenup_settle(node);
    ask_settle(node);
    witness_settle(node);
    quorum_look(node);
    vip_run(node);
    fencing_settle(node);
    fence_tests_settle(node);
    troubles_publish(node);
    request_catch_up(node);
    controller_run(node);
    if (node->measures.lost_at != 0)
        measures_settled(&node->measures, node->is_dc, node_settled(node), node->now);
    if (node->now >= node->bundle_at)
        send_bundle(node);
    *count = node->n_effects;
    return node->effects;
}

int64_t node_deadline(const struct node *node)
{
    int64_t deadline = cib_replica_deadline(node->replica);
    int64_t others[] = {controller_deadline(node),
                        request_deadline(node),
                        fencing_deadline(node->fencing),
                        fence_tests_deadline(node),
                        leases_deadline(node),
                        vip_deadline(node),
                        withheld_deadline(node),
                        audit_deadline(node),
                        started_deadline(node),
                        copies_deadline(node),
                        servers_deadline(node),
                        givenup_deadline(node),
                        ask_deadline(node),
                        witness_deadline(node),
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
    executor_take_attributes(node, config->attributes);
    node->config.attributes = NULL;
    node->waiting_end = &node->waiting;
    node->troubles = troubles_new();
    node->copies = copies_new(config->copy_keys);
    node->servers = servers_new();
    node->givenup = givenup_new();
    node->config.copy_keys = NULL;
    node->replica = cib_replica_new(&options, saved);
    node->self = config->self;
    started_load(node, config->kept, config->n_kept);
    peers_load(node, config->kept, config->n_kept);
    node->config.kept = NULL;
    node->leases = leases_new();
    node->alerts = alerts_new();
    node->withheld = withheld_new();
    node->witness = witness_new();
    vip_init(node);
    vip_move_init(node);
    node->fence_tests = fence_tests_new();
    node->fencing = fencing_new(config->name, (uint64_t)config->self << 32 | config->pid);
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

bool node_coordinates(const struct node *node)
{
    return node->is_dc;
}

void node_free(struct node *node)
{
    if (node == NULL)
        return;
    effects_clear(node);
    free(node->effects);
    controller_free(node->controller);
    free(node->absences.away);
    hf_buf_free(&node->journal);
    hf_buf_free(&node->peers);
    hf_buf_free(&node->bundle);
    executor_free(node);
    metadata_free(node);
    started_free(node);
    vip_free(node);
    troubles_free(node->troubles);
    servers_free(node->servers);
    copies_free(node->copies);
    givenup_free(node->givenup);
    measures_free(&node->measures);
    alerts_free(node->alerts);
    withheld_free(node->withheld);
    witness_free(node->witness);
    vip_move_free(node);
    cib_replica_free(node->replica);
    for (size_t i = 0; i < node->n_names; i++)
        free(node->names[i].name);
    free(node->names);
    free(node->cluster);
    free(node->members);
    free(node->expelled);
    free(node->lost);
    free(node->heard);
    free(node->holders);
    request_free(node);
    ask_free(node);
    fencing_end(node);
    leases_free(node->leases);
    free((char *)node->config.name);
    free(node);
}
