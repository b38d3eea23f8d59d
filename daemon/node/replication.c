/* replication.c - the node's side of the CIB's replica: steps it, and turns its updates into effects. */
#include "daemon/node/alert/alert.h"
#include "daemon/node/private.h"

/* The others need not wait for the lock: nothing runs here any more. */
static void leave(struct node *node, bool acknowledged)
{
    node->excused = acknowledged && cib_replica_quorate(node->replica) && node->n_members == node->n_names;
    if (node->lock_wanted)
        node_effect_add(node, NODE_UNWANT_LOCK)->resource = hf_strdup(NODE_CLUSTER_LOCK);
    node->lock_wanted = false;
    executor_forget_attributes(node);
    node_effect_add(node, NODE_EXIT);
}

static void answer(struct node *node, struct cib_update *update)
{
    char version[CIB_VERSION_TEXT];
    HF_CLEANUP(hf_freep) char *attribute = NULL;

    if ((update->client & TICKET_OWN) != 0) {
        if (update->client == (TICKET_OWN | OWN_FAREWELL))
            leave(node, update->error == NULL);
        else if (update->client == (TICKET_OWN | OWN_NODES) && update->error != NULL)
            controller_nodes_refused(node);
        else if (update->client == (TICKET_OWN | OWN_MARK))
            controller_marked(node);
        else if (update->client == (TICKET_OWN | OWN_STATE) && update->error == NULL)
            node->executor.known = true;
        else if (update->client == (TICKET_OWN | OWN_STATE))
            audit_doubt(node);
        return;
    }
    if ((update->client & TICKET_RESULT) != 0) {
        /* The runner need not resend the result, because the audit compares its history with the CIB. */
        if (update->error != NULL)
            audit_doubt(node);
        node_effect_add(node, NODE_ACK)->ticket = update->client & ~TICKET_RESULT;
        return;
    }
    if (update->error == NULL && update->configuration && quorum_is_blind(node))
        update->error = hf_error_new(HF_TIMED_OUT, "most nodes left while this was on its way, and may go on "
                                                   "without it: the outcome is unknown");
    if (update->error == NULL)
        attribute = hf_asprintf("version=\"%s\"", cib_version_text(update->version, version));
    node_reply(node, update->client, HF_STEAL(update->error), attribute, NULL);
}

struct mention {
    const char *id;
    bool found;
};

static void look_for_mention(void *context, const struct cib_status_seen *seen)
{
    struct mention *mention = context;

    if (seen->kind == CIB_STATUS_NODE && strcmp(seen->node_id, mention->id) == 0)
        mention->found = true;
}

/* The coordinator marks all lost nodes in one update.  A node that returns before the update is delivered is
 * marked wrongly, and must republish its state. */
static void contradict(struct node *node, const struct hf_buf *bytes)
{
    char id[12];
    struct mention mention = {.id = node_id_text(node->self, id)};
    const xmlNode *state;

    if (!node->executor.published || node->farewell)
        return;
    state = cib_document_node_state(cib_replica_document(node->replica), id);
    if (state == NULL || strcmp(hf_xml_get_or(state, "join", ""), "member") == 0)
        return;
    cib_status_update_each(bytes->data, bytes->length, look_for_mention, &mention);
    if (!mention.found)
        return;
    node_log(node, LOG_NOTICE, "the status calls this node lost, which it is not: publishing it again");
    node->executor.published = false;
    executor_publish(node);
}

static void applied(struct node *node, const struct cib_update *update)
{
    controller_applied(node, update);
    if (update->status && cib_status_is_results(update->bytes.data, update->bytes.length, "VIP")) {
        /* Fast path: nearly all updates are results, and each member receives those of all nodes. */
        alerts_results(node, update);
        controller_status_applied(node, update->bytes.data, update->bytes.length);
        return;
    }
    alerts_applied(node, update);
    if (update->configuration) {
        node->fencing_configured = false;
        fence_tests_configured(node);
        started_configured(node);
        controller_want(node, "the configuration changed");
    }
    if (update->configuration || update->status)
        vip_applied(node, update->configuration);
    if (update->status && update->bytes.length > 0)
        controller_status_applied(node, update->bytes.data, update->bytes.length);
    if (update->status) {
        withheld_applied(node, update->bytes.data, update->bytes.length);
        executor_status_applied(node);
        peers_status_applied(node);
        contradict(node, &update->bytes);
    }
}

/* The coordinator's id is not replicated state, but tools expect it in <cib>. */
static void show_coordinator(struct node *node)
{
    cib_member dc = cib_replica_dc(node->replica);
    char id[12];

    cib_replica_set_root(node->replica, "dc-uuid", dc == 0 ? NULL : node_id_text(cib_member_node(dc), id));
}

static void in_sync(struct node *node, struct cib_update *update)
{
    node_log(node, LOG_NOTICE, "in sync with the group%s",
             update->replaced ? ": took over another member's state" : "");
    show_coordinator(node);
    if (update->replaced) {
        controller_replaced(node);
        node->n_lost = 0; /* the source of this state may have reached the lost nodes until now */
    }
    givenup_replaced(node, update);
    alerts_in_sync(node);
    node->executor.published = node->executor.known = false;
    executor_publish(node);
    controller_want(node, "the members are in sync");
}

static void coordinator(struct node *node, cib_member member)
{
    bool is_dc = member != 0 && cib_member_node(member) == node->self;

    if (member != 0 && member != node->dc)
        node_log(node, LOG_NOTICE, "%s coordinates", node_name(node, cib_member_node(member)));
    if (member != 0)
        node->dc = member;
    if (member == 0)
        copies_close(node);
    show_coordinator(node);
    if (is_dc != node->is_dc) {
        node->is_dc = is_dc;
        controller_activate(node);
    }
    request_ask_again(node);
}

/* Every view agrees on quorum again.  Only a change is reported. */
static void quorum_agreed(struct node *node, bool quorate)
{
    int said = quorate ? 1 : -1;

    quorum_note(node);
    if (node->quorum_said == said)
        return;
    node->quorum_said = said;
    node_log(node, LOG_NOTICE, "this partition has %squorum", quorate ? "" : "no ");
    controller_want(node, quorate ? "quorum was gained" : "quorum was lost");
}

static void unresponsive(struct node *node, const struct cib_update *update)
{
    struct cib_event expel = {.type = CIB_EVENT_EXPEL, .member = update->member};

    const char *name = node_name(node, cib_member_node(update->member));

    if (!update->act) {
        node_log(node, LOG_WARNING, "%s does not acknowledge changes in time", name);
        return;
    }
    node_log(node, LOG_ERR, "%s does not acknowledge changes and counts as failed", name);
    node_replica_step(node, &expel);
}

static bool is_expelled(const struct node *node, cib_member member)
{
    for (size_t i = 0; i < node->n_expelled; i++)
        if (node->expelled[i] == member)
            return true;
    return false;
}

static void drop_expelled(struct node *node)
{
    size_t kept = 0;

    for (size_t i = 0; i < node->n_members; i++)
        if (!is_expelled(node, cib_member_make(node->members[i].id, node->members[i].pid)))
            node->members[kept++] = node->members[i];
    node->n_members = kept;
}

/* A member that was cut off before learning of its expulsion returns as an ordinary member. */
void node_keep_expelled(struct node *node, const cib_member *members, size_t count)
{
    size_t kept = 0;

    for (size_t i = 0; i < node->n_expelled; i++)
        for (size_t k = 0; k < count; k++)
            if (members[k] == node->expelled[i]) {
                node->expelled[kept++] = members[k];
                break;
            }
    node->n_expelled = kept;
    drop_expelled(node);
}

static void expelled(struct node *node, cib_member member)
{
    uint32_t id = cib_member_node(member);

    if (id == node->self) {
        node_log(node, LOG_CRIT, "this node was expelled for not answering in time: starting again");
        node_effect_add(node, NODE_EXIT)->level = 1;
        return;
    }
    node_log(node, LOG_ERR, "%s was expelled from the group", node_name(node, id));
    hf_grow(&node->expelled, &node->expelled_capacity, node->n_expelled + 1, sizeof(*node->expelled));
    node->expelled[node->n_expelled++] = member;
    drop_expelled(node);
    controller_expelled(node, id);
    node_quorum_changed(node);
}

static void perform_update(struct node *node, struct cib_update *update)
{
    struct hf_buf head = {0};
    const char *who = node_name(node, cib_member_node(update->member));

    switch (update->type) {
    case CIB_UPDATE_MULTICAST:
        node_message_replica_head(&head);
        hf_buf_add(&head, update->bytes.data, update->bytes.length);
        node_send_bytes(node, &head);
        break;
    case CIB_UPDATE_PERSIST: {
        struct node_effect *effect = node_effect_add(node, NODE_STORE);

        effect->ticket = update->ticket;
        effect->snapshot = update->snapshot;
        node_effect_take(effect, &update->bytes);
        copies_persist(node, effect);
        break;
    }
    case CIB_UPDATE_ANSWER:
        answer(node, update);
        break;
    case CIB_UPDATE_APPLIED:
        applied(node, update);
        break;
    case CIB_UPDATE_IN_SYNC:
        in_sync(node, update);
        break;
    case CIB_UPDATE_OUT_OF_SYNC:
        node->executor.published = node->executor.known = false;
        node->is_dc = false;
        controller_activate(node);
        break;
    case CIB_UPDATE_DC:
        coordinator(node, update->member);
        break;
    case CIB_UPDATE_QUORUM:
        quorum_agreed(node, update->quorate);
        break;
    case CIB_UPDATE_MEMBER:
        node_log(node, LOG_INFO, "%s is in sync", who);
        givenup_member(node);
        executor_publish(node); /* results that arrived during the membership change */
        break;
    case CIB_UPDATE_UNRESPONSIVE:
        unresponsive(node, update);
        break;
    case CIB_UPDATE_DIVERGED:
        node_log(node, LOG_CRIT, "%s has a state that is not the group's and takes it over: %s", who,
                 update->text);
        break;
    case CIB_UPDATE_EXPELLED:
        expelled(node, update->member);
        break;
    case CIB_UPDATE_PROTOCOL:
        node_log(node, LOG_WARNING, "%s sent what cannot be understood: %s", who, update->text);
        break;
    }
}

static void replica_step_now(struct node *node, struct cib_event *event)
{
    struct cib_updates updates = {0};

    event->now = node->now;
    cib_replica_step(node->replica, event, &updates);
    for (size_t i = 0; i < updates.count; i++)
        perform_update(node, &updates.list[i]);
    cib_updates_free(&updates);
}

static void replica_step_later(struct node *node, const struct cib_event *event)
{
    struct pending_event *pending = hf_calloc(1, sizeof(*pending) + event->length);

    pending->event = *event;
    if (event->length > 0)
        memcpy(pending->bytes, event->bytes, event->length);
    pending->event.bytes = pending->bytes;
    *node->waiting_end = pending;
    node->waiting_end = &pending->next;
}

/* Steps the replica.  Events that its updates cause are queued, so that they do not overtake later
 * updates. */
void node_replica_step(struct node *node, struct cib_event *event)
{
    struct pending_event *pending;

    if (node->stepping) {
        replica_step_later(node, event);
        return;
    }
    node->stepping = true;
    replica_step_now(node, event);
    while ((pending = node->waiting) != NULL) {
        node->waiting = pending->next;
        if (node->waiting == NULL)
            node->waiting_end = &node->waiting;
        replica_step_now(node, &pending->event);
        free(pending);
    }
    node->stepping = false;
}

void node_status_update(struct node *node, struct hf_buf *update, uint64_t client)
{
    struct cib_event event = {
        .type = CIB_EVENT_STATUS,
        .bytes = update->data,
        .length = update->length,
        .client = client,
        .lasting = (client & (TICKET_OWN | TICKET_RESULT)) != 0,
    };

    if (update->length > 0)
        node_replica_step(node, &event);
    hf_buf_free(update);
}

void node_change(struct node *node, uint64_t client, const char *change, size_t length, const char *origin)
{
    struct cib_event event = {
        .type = CIB_EVENT_CHANGE,
        .bytes = change,
        .length = length,
        .client = client,
        .origin = origin,
        .user = node->asker == NULL ? "root" : node->asker,
        .time = node->wall,
    };

    measures_begin(&node->measures, client, node->now);
    node_replica_step(node, &event);
}
