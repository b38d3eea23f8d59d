/* members.c - the coordinator's view of the membership: marks lost members and waits for expected ones.
 *
 * An unreachable machine is lost immediately.  If only the daemon is gone, it usually returns soon, and its
 * resources keep running in the meantime. */
#include "daemon/node/coordinator/private.h"

#include "daemon/cib/query.h"

enum {
    AWAY_HOLD_MS = 3000,   /* how long decisions wait for a missing daemon on a reachable machine */
    AWAY_GRACE_MS = 10000, /* how long that daemon may be missing */
    JOIN_LIMIT_MS = 20000,
};

static void remember_away(struct node *node, uint32_t id)
{
    struct absences *absences = &node->coordinator->absences;

    for (size_t i = 0; i < absences->n_away; i++)
        if (absences->away[i].id == id)
            return;
    hf_grow(&absences->away, &absences->away_capacity, absences->n_away + 1, sizeof(*absences->away));
    absences->away[absences->n_away++] =
        (struct away){.id = id, .awaited = node->now + AWAY_HOLD_MS, .deadline = node->now + AWAY_GRACE_MS};
}

static void forget_away(struct node *node, uint32_t id)
{
    struct absences *absences = &node->coordinator->absences;

    for (size_t i = 0; i < absences->n_away; i++)
        if (absences->away[i].id == id)
            absences->away[i--] = absences->away[--absences->n_away];
}

static enum record_type departure_kind(const struct node *node, const struct node_member *left)
{
    if (node_left_cleanly(node, left->id))
        return RECORD_LEFT;
    return left->machine_lost ? RECORD_LOST : RECORD_CRASHED;
}

/* Every member records departures.  The new coordinator acts on them in members_mark_lost(). */
void controller_view(struct node *node, const struct node_event *event)
{
    for (int i = 0; i < event->view.n_left; i++) {
        const struct node_member *left = &event->view.left[i];

        if (node_is_member(node, left->id))
            continue; /* its restarted daemon has already joined */
        if (!node_left_cleanly(node, left->id))
            measures_lost(&node->measures, node->now);
        node_log(node, LOG_NOTICE, "%s left: %s", node_name(node, left->id),
                 left->machine_lost ? "its machine is unreachable" : "its daemon exited or disconnected");
        node_record(node, (struct event_record){.kind = departure_kind(node, left),
                                                .node = node_name(node, left->id)});
        if (left->machine_lost) {
            vip_hint(node, node_name(node, left->id), false);
            lost_note(node, left->id);
            drain_machine_lost(node, left->id);
        }
        if (left->machine_lost || node_left_cleanly(node, left->id))
            forget_away(node, left->id);
        else
            remember_away(node, left->id);
    }
    for (int i = 0; i < event->view.n_members; i++) {
        /* The group still lists an expelled daemon, whose resources keep running. */
        if (node_is_member(node, event->view.members[i].id))
            forget_away(node, event->view.members[i].id);
        lost_forget(node, event->view.members[i].id);
    }
    /* If a machine was up before this daemon started, only its own daemon knows what it runs. */
    for (int i = 0; !node->coordinator->absences.seen_view && i < event->view.machines; i++)
        if (!node_is_member(node, event->view.heard[i]))
            remember_away(node, event->view.heard[i]);
    if (!node->coordinator->absences.seen_view)
        node->coordinator->lost_tracked_since = node->now;
    node->coordinator->absences.seen_view = true;
}

/* Stops waiting for a missing daemon if its machine becomes unreachable too. */
void controller_machines(struct node *node)
{
    struct absences *absences = &node->coordinator->absences;

    for (size_t i = 0; i < absences->n_away; i++) {
        uint32_t id = absences->away[i].id;

        if (node_is_heard(node, id))
            continue;
        node_log(node, LOG_NOTICE, "%s: its machine is unreachable", node_name(node, id));
        node_record(node, (struct event_record){.kind = RECORD_LOST, .node = node_name(node, id)});
        vip_hint(node, node_name(node, id), false);
        lost_note(node, id);
        drain_machine_lost(node, id);
        absences->away[i--] = absences->away[--absences->n_away];
        controller_want(node, "a node became unreachable");
    }
}

void controller_expelled(struct node *node, uint32_t id)
{
    remember_away(node, id); /* its daemon may only be slow, and come back */
    controller_want(node, "a member was expelled");
}

static const struct away *find_away(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->coordinator->absences.n_away; i++)
        if (node->coordinator->absences.away[i].id == id)
            return &node->coordinator->absences.away[i];
    return NULL;
}

bool members_expects(const struct node *node, uint32_t id)
{
    const struct away *away = find_away(node, id);

    return away != NULL && away->awaited > node->now;
}

static bool is_silent(const struct node *node, uint32_t id)
{
    return node_is_late(node, id) || find_away(node, id) != NULL;
}

void members_tell_silent(struct node *node, struct sched_input *input)
{
    struct controller *controller = node->controller;
    size_t length = 0;

    controller->n_silent = 0;
    for (size_t i = 0; i < node->n_names && controller->n_silent < SCHED_LOST_MAX; i++) {
        uint32_t id = node->names[i].id;

        if (!is_silent(node, id))
            continue;
        controller->silent[controller->n_silent++] = id;
        length +=
            (size_t)snprintf(input->silent + length, sizeof(input->silent) - length, "%" PRIu32 " ", id);
    }
}

void members_watch_silent(struct node *node)
{
    struct controller *controller = node->controller;

    for (size_t i = 0; i < controller->n_silent; i++) {
        if (is_silent(node, controller->silent[i]))
            continue;
        controller->n_silent = 0;
        controller_want(node, "a member answers again");
    }
}

/* Earlier attempts to fence the node say nothing about the fencing that this loss requires. */
static void note_time_of_loss(struct node *node, const char *id, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *now = hf_asprintf("%" PRId64, node->wall);

    if (node_fencing_enabled(node))
        cib_status_set_node(update, id, HISTORY_LOST_AT, now);
}

static void mark_machine_lost(struct node *node, const xmlNode *state, uint32_t number, struct hf_buf *update)
{
    const char *id = hf_xml_get_or(state, "id", "");

    cib_status_set_node(update, id, "in_ccm", "false");
    cib_status_set_node(update, id, "crmd", "offline");
    cib_status_set_node(update, id, "join", "down");
    note_time_of_loss(node, id, update);
    lost_drop_attributes(node, id, update);
    lost_mark(node, number, state, update);
    node_log(node, LOG_NOTICE, "%s is marked as lost", hf_xml_get_or(state, "uname", id));
}

/* The machine is reachable, but its daemon did not return.  With fencing, the node counts as failed.  Without
 * fencing it is left alone, because starting its resources elsewhere would run them twice. */
static void give_up_on(struct node *node, const char *name, const char *id, struct hf_buf *update)
{
    if (node_fencing_enabled(node)) {
        node_log(node, LOG_ERR, "%s: its daemon did not come back: it will be fenced", name);
        cib_status_set_node(update, id, "crmd", "offline");
        cib_status_set_node(update, id, "join", "down");
        note_time_of_loss(node, id, update);
    } else {
        node_log(node, LOG_ERR,
                 "%s: its daemon did not come back; without fencing, its resources cannot be recovered until "
                 "holdfastd runs again, or the machine is off or reset",
                 name);
        cib_status_set_attribute(update, id, "maintenance", "true");
        cib_status_set_attribute(update, id, NODE_LEFT_ALONE, "true");
    }
}

/* Whether its history says that the resource runs. */
static bool is_running(const xmlNode *lrm_resource)
{
    enum operation_state state = history_shown_state(history_last(lrm_resource));

    return state == OPERATION_RUNNING || state == OPERATION_PROMOTED;
}

static bool runs_anything(const xmlNode *state)
{
    HF_XML_EACH (each, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
        const char *class = hf_xml_get_or(each, "class", "");

        if (strcmp(class, "stonith") != 0 &&
            !vip_is(class, hf_xml_get(each, "provider"), hf_xml_get_or(each, "type", "")) && is_running(each))
            return true;
    }
    return false;
}

static void leave_alone(const char *id, struct hf_buf *update)
{
    cib_status_set_node(update, id, "crmd", "online");
    cib_status_set_node(update, id, "join", "member");
    cib_status_set_attribute(update, id, "maintenance", "true");
    cib_status_set_attribute(update, id, NODE_LEFT_ALONE, "true");
}

/* Whether give_up_on() has counted on fencing, which has been disabled since. */
static bool awaits_fencing_in_vain(const struct node *node, const xmlNode *state, uint32_t number)
{
    return !node_fencing_enabled(node) && !node_left_cleanly(node, number) &&
           hf_xml_get(state, HISTORY_LOST_AT) != NULL &&
           strcmp(hf_xml_get_or(state, "join", ""), "down") == 0;
}

/* A node may leave cleanly while unmanaged resources keep running, as during an upgrade.  These must not
 * start elsewhere.  Version 0.1.0 does not record this itself (see node_farewell()). */
static bool left_something(struct node *node, const xmlNode *state, const char *id, struct hf_buf *update)
{
    const char *name = hf_xml_get_or(state, "uname", id);

    if (strcmp(hf_xml_get_or(state, "expected", ""), "down") != 0)
        return false;
    if (cib_transient(state, NODE_LEFT_ALONE) != NULL)
        return true;
    if (!runs_anything(state))
        return false;
    node_log(node, LOG_WARNING,
             "%s has left with unmanaged resources still running; no other node will start them", name);
    leave_alone(id, update);
    return true;
}

/* `cluster serve-alone' includes `fence confirm' for the missing nodes.  The update follows the
 * confirmations, and delays the next plan until they are in the CIB. */
static void confirm_absent(struct node *node, struct hf_buf *update)
{
    char text[12];

    for (uint32_t id; (id = serve_alone_take_absent(node)) != 0;) {
        node->coordinator->confirming = (struct waiter){.from = serve_alone_member(node)};
        fencing_confirm(node, node_name(node, id));
        cib_status_set_node(update, node_id_text(id, text), "uname", node_name(node, id));
    }
}

void members_mark_lost(struct node *node)
{
    const xmlNode *status = cib_document_status(cib_replica_document(node->replica));
    struct hf_buf update = {0};

    if (node->controller->marking)
        return;
    HF_XML_EACH (state, status, "node_state") {
        const char *id = hf_xml_get_or(state, "id", "");
        int64_t number;

        if (!hf_parse_int64(id, &number) || node_is_member(node, (uint32_t)number) ||
            strcmp(hf_xml_get_or(state, "in_ccm", "false"), "true") != 0)
            continue;

        struct away *away = (struct away *)find_away(node, (uint32_t)number);

        if (away == NULL && left_something(node, state, id, &update))
            continue;
        if (away == NULL) {
            mark_machine_lost(node, state, (uint32_t)number, &update);
        } else if (awaits_fencing_in_vain(node, state, (uint32_t)number)) {
            leave_alone(id, &update);
        } else if (away->deadline <= node->now && !away->given_up) {
            away->given_up = true;
            give_up_on(node, hf_xml_get_or(state, "uname", id), id, &update);
        } else if (away->given_up && cib_transient(state, NODE_LEFT_ALONE) != NULL) {
            stranded_release(node, state, &update);
        }
    }
    lost_mark_unknown(node, &update);
    lost_record(node, &update);
    if (update.length == 0)
        absent_mark(node, &update);
    if (update.length == 0 && cib_replica_quorate(node->replica))
        confirm_absent(node, &update);
    deletions_mark(node, &update);
    node_list_drop_former_states(node, &update);
    node->controller->marking = update.length > 0;
    node_status_update(node, &update, TICKET_OWN | OWN_MARK);
}

void controller_marked(struct node *node)
{
    if (node->controller != NULL)
        node->controller->marking = false;
}

/* What a member runs is known once it has put its state into the CIB. */
bool members_published(const struct node *node)
{
    for (size_t i = 0; i < node->n_members; i++) {
        char id[12];
        const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica),
                                                       node_id_text(node->members[i].id, id));

        if (strcmp(hf_xml_get_or(state, "join", ""), "member") != 0 ||
            strcmp(hf_xml_get_or(state, "crmd", ""), "online") != 0)
            return false;
    }
    return true;
}

void members_note_joiners(struct node *node)
{
    struct controller *controller = node->controller;

    controller->joiners = hf_calloc(node->n_members + 1, sizeof(*controller->joiners));
    controller->joiners_by = node->now + AWAY_HOLD_MS;
    for (size_t i = 0; i < node->n_members; i++)
        if (!cib_replica_member_in_sync(node->replica,
                                        cib_member_make(node->members[i].id, node->members[i].pid)))
            controller->joiners[controller->n_joiners++] = node->members[i].id;
}

void members_renewed(struct node *node, const char *id)
{
    struct controller *controller = node->controller;
    char text[12];

    for (size_t i = controller->n_joiners; i-- > 0;)
        if (strcmp(node_id_text(controller->joiners[i], text), id) == 0)
            controller->joiners[i] = controller->joiners[--controller->n_joiners];
}

/* After JOIN_LIMIT_MS, the coordinator proceeds without the missing states. */
void members_watch_joining(struct node *node)
{
    struct controller *controller = node->controller;

    if (members_published(node))
        controller->join_by = 0;
    else if (controller->join_by == 0)
        controller->join_by = node->now + JOIN_LIMIT_MS;
}

bool members_are_overdue(const struct node *node)
{
    return node->controller->join_by != 0 && node->controller->join_by <= node->now;
}

/* A partition without quorum stops its resources without waiting. */
static bool awaiting_takeover(const struct node *node)
{
    uint32_t term;

    return drain_is_awaited(node) && quorum_now(node, &term) == CIB_QUORUM_YES;
}

/* Nor does it wait to learn who has taken over a VIP. */
static bool awaiting_vip(const struct node *node)
{
    return vip_failover_until(node) > node->now &&
           (cib_replica_quorate(node->replica) || node->cached.ignores_quorum);
}

/* A daemon may have started a resource and died before reporting it.  With fencing, the wait is short: the
 * daemon either returns and reports, or its node is fenced. */
static bool awaiting_last_word(const struct node *node, const struct away *away)
{
    char id[12];
    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(away->id, id));

    return away->deadline > node->now && node_fencing_enabled(node) && cib_replica_quorate(node->replica) &&
           strcmp(hf_xml_get_or(state, "crmd", ""), "online") == 0 && !node_left_cleanly(node, away->id);
}

/* Whether nothing may be decided yet: the group has not agreed on quorum, a member's state is not known, a
 * daemon is expected back, a lost machine may still run what it ran, the lock is on its way to a member, or a
 * node is not configured that must be. */
bool members_awaited(const struct node *node)
{
    const struct controller *controller = node->controller;

    if (own_lease_is_stopping(node) &&
        !cib_replica_quorate(node->replica)) /* the hold time allows for no wait */
        return !cib_replica_agreed(node->replica) || controller->marking || controller->join_by > node->now;
    if (cib_replica_quorate(node->replica) &&
        node_list_is_incomplete(node)) /* without quorum nothing can be written */
        return true;
    if (controller->n_joiners > 0 && controller->joiners_by > node->now)
        return true;
    if (!cib_replica_agreed(node->replica) || controller->marking || controller->recording_fence ||
        controller->join_by > node->now || awaiting_takeover(node) || awaiting_vip(node) ||
        quorum_grace(node) != INT64_MAX || absent_are_awaited(node))
        return true;
    for (size_t i = 0; i < node->coordinator->absences.n_away; i++)
        if (node->coordinator->absences.away[i].awaited > node->now ||
            awaiting_last_word(node, &node->coordinator->absences.away[i]))
            return true;
    return false;
}
