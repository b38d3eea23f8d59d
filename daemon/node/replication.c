/* replication.c - passes each update from the CIB's replica to the parts of the node that it concerns. */
#include "daemon/cib/query.h"
#include "daemon/node/alert/alert.h"
#include "daemon/node/private.h"

/* The others need not wait for the lock: nothing runs here any more. */
static void leave(struct node *node, bool acknowledged)
{
    node->excused = acknowledged && cib_replica_quorate(node->replica) && node->n_members == node->n_names;
    quorum_leave(node);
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
        else if (update->client == (TICKET_OWN | OWN_LEASE))
            own_lease_published(node, update->error == NULL);
        else if (update->client == (TICKET_OWN | OWN_PARKING))
            parking_written(node, update->error == NULL && !quorum_is_blind(node));
        else if (update->client == (TICKET_OWN | OWN_FENCED))
            controller_fence_recorded(node);
        else if (update->client == (TICKET_OWN | OWN_STATE) && update->error == NULL)
            executor_state_delivered(node);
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
        update->error =
            hf_error_new(HF_TIMED_OUT, "most nodes left before acknowledging the change: the outcome "
                                       "is unknown");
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
    bool left_alone = seen->kind == CIB_STATUS_ATTRIBUTE && strcmp(seen->name, NODE_LEFT_ALONE) == 0;

    if ((seen->kind == CIB_STATUS_NODE || left_alone) && strcmp(seen->node_id, mention->id) == 0)
        mention->found = true;
}

/* Whether the update publishes this node's state, or marks the node as absent. */
static bool mentions_self(const struct node *node, const struct hf_buf *bytes)
{
    char id[12];
    struct mention mention = {.id = node_id_text(node->self, id)};

    cib_status_update_each(bytes->data, bytes->length, look_for_mention, &mention);
    return mention.found;
}

/* The coordinator marks all lost nodes in one update.  A node that returns before the update is delivered is
 * marked wrongly, and must republish its state.  The same holds for the mark of a node without a daemon. */
static void contradict(struct node *node, const struct hf_buf *bytes)
{
    char id[12];
    const xmlNode *state;

    if (!executor_is_published(node) || node->farewell)
        return;
    state = cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));
    if (state == NULL ||
        (strcmp(hf_xml_get_or(state, "join", ""), "member") == 0 &&
         cib_document_attribute(cib_replica_document(node->replica), id, NODE_LEFT_ALONE) == NULL))
        return;
    if (!mentions_self(node, bytes))
        return;
    node_log(node, LOG_NOTICE, "this node is wrongly marked as lost; publishing its status again");
    executor_publish_again(node);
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
        fencing_reconfigure(node);
        fence_tests_configured(node);
        started_configured(node);
        leases_settle(node);
        own_lease_stir(node);
        standby_cancel(node);
        controller_want(node, "the configuration changed");
    }
    if (update->configuration || update->status)
        vip_applied(node, update->configuration);
    if (update->status && update->bytes.length > 0)
        controller_status_applied(node, update->bytes.data, update->bytes.length);
    if (update->status) {
        hidden_attr_applied(node, update->bytes.data, update->bytes.length);
        if (late_attributes_are_possible(node) && update->bytes.length > 0 &&
            !mentions_self(node, &update->bytes))
            late_attributes_note(node, &update->bytes);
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
    node_record(node, (struct event_record){.kind = node->n_members > 1 ? RECORD_JOINED : RECORD_ALONE});
    show_coordinator(node);
    if (update->replaced) {
        controller_replaced(node);
        vip_placement_replaced(node);
        lost_forget_all(node); /* the source of this state may have reached the lost nodes until now */
    }
    discarded_replaced(node, update);
    alerts_in_sync(node);
    standby_cancel(node);
    executor_state_lost(node);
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
    if (member != 0)
        own_lease_members_known(node);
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
    node_record(node, (struct event_record){.kind = quorate ? RECORD_QUORUM : RECORD_NO_QUORUM});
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

static void expelled(struct node *node, cib_member member, const char *why)
{
    uint32_t id = cib_member_node(member);

    if (member == cib_member_make(node->self, node->config.pid)) {
        node_log(node, LOG_CRIT, "%s: starting again", why);
        node_effect_add(node, NODE_EXIT)->level = 1;
        return;
    }
    node_expel(node, member);
    /* A corosync without memory can miss the end of a daemon, and then lists it beside its successor. */
    if (node_is_member(node, id)) {
        node_log(node, LOG_WARNING, "corosync still lists an earlier holdfastd of %s, which is ignored",
                 node_name(node, id));
    } else {
        node_log(node, LOG_ERR, "%s was expelled from the group", node_name(node, id));
        controller_expelled(node, id);
    }
    quorum_changed(node);
}

void replication_update(struct node *node, struct cib_update *update)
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
        executor_state_lost(node);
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
        if (node->n_members > 1) /* a node that has been cut off joins nobody */
            node_record(node, (struct event_record){.kind = RECORD_JOINED, .node = who});
        discarded_member(node);
        executor_publish(node); /* results that arrived during the membership change */
        break;
    case CIB_UPDATE_UNRESPONSIVE:
        unresponsive(node, update);
        break;
    case CIB_UPDATE_DIVERGED:
        node_log(node, LOG_CRIT, "%s is out of sync and is reloading the cluster's state: %s", who,
                 update->text);
        break;
    case CIB_UPDATE_EXPELLED:
        expelled(node, update->member, update->text);
        break;
    case CIB_UPDATE_PROTOCOL:
        node_log(node, LOG_WARNING, "%s sent an invalid message: %s", who, update->text);
        break;
    }
}
