/* absent_locks.c - acquires the node lease of every node that has not reported in this view
 * (doc/node-lease.md).
 *
 * While this node owns the lock of an absent node, that node can run no exclusive resource unless it is
 * parked.  The coordinator therefore keeps such locks until their nodes are back.  A node whose lock it does
 * not own is marked in the CIB, and the scheduler holds back what may be running there
 * (daemon/sched/lease_holds.c).  The mark is only a record, so each start is checked against the locks again
 * when it is ordered. */
#include "daemon/node/coordinator/private.h"

#include <stdio.h>

#include "daemon/cib/query.h"

enum {
    ANSWER_MS = 300,  /* how long decisions wait for a lock that is not known to be held */
    REPORT_MS = 3000, /* for the members to report */
    TOKEN_MS = 1000,  /* for them to get their own leases */
    RETRY_MS = 2000,  /* after a refused change of a parking record */
};

static struct absent_node *absent_find(const struct node *node, uint32_t id)
{
    const struct absent_nodes *absent = &node->coordinator->absent;

    for (size_t i = 0; i < absent->count; i++)
        if (absent->list[i].id == id)
            return &absent->list[i];
    return NULL;
}

static struct absent_node *absent_get(struct node *node, uint32_t id)
{
    struct absent_nodes *absent = &node->coordinator->absent;

    if (absent_find(node, id) == NULL) {
        hf_grow(&absent->list, &absent->capacity, absent->count + 1, sizeof(*absent->list));
        absent->list[absent->count++] = (struct absent_node){.id = id};
    }
    return absent_find(node, id);
}

/* --- who is absent --- */

/* This includes no-quorum-policy=ignore, which a lost node may not have learned of. */
static bool absent_locks_matter(const struct node *node)
{
    return quorum_own_lock(node)->configured && !node_fencing_enabled(node);
}

static bool absent_is_deciding(const struct node *node)
{
    return node->controller != NULL && absent_locks_matter(node) && cib_replica_quorate(node->replica);
}

/* While the members use no node lease, only a node that was lost with a claim depends on its lock. */
static bool absent_needs_lock(const struct node *node, uint32_t id)
{
    const xmlNode *state = node_cib_state(node, id);

    if (!own_lease_applies(node))
        return absent_locks_matter(node) && !node_is_member(node, id) &&
               hf_xml_get(state, NODE_LEASE_HOLD) != NULL;
    return !node_is_member(node, id) ||
           strtoull(hf_xml_get_or(state, NODE_VIEW_NAME, ""), NULL, 10) != node->view;
}

static bool absent_is_ruled_out(const struct node *node, uint32_t id)
{
    const struct absent_node *absent = absent_find(node, id);

    return !absent_needs_lock(node, id) ||
           (absent != NULL && (absent->is_confirmed || absent->owned_until > node->now));
}

bool absent_lock_is_owned(const struct node *node, uint32_t id)
{
    const struct absent_node *absent = absent_find(node, id);

    return absent != NULL && absent->owned_until > node->now;
}

static const char *absent_mark_of(const struct node *node, uint32_t id)
{
    return cib_transient(node_cib_state(node, id), HISTORY_LEASE_AWAITED);
}

/* Members usually report within moments, and so do daemons that have restarted. */
static bool absent_is_expected(const struct node *node, uint32_t id)
{
    if (node_is_member(node, id))
        return node->now < node->controller->began_at + REPORT_MS;
    return members_expects(node, id);
}

/* --- the locks --- */

void absent_locks(struct node *node, const struct node_own_lock *locks, size_t count)
{
    const size_t prefix = strlen(NODE_LEASE_LOCK_PREFIX);
    struct absent_nodes *all = &node->coordinator->absent;

    for (size_t i = 0; i < all->count; i++) {
        all->list[i].owned_until = 0;
        all->list[i].is_taken = false;
    }
    for (size_t i = 0; i < count; i++) {
        struct absent_node *absent;

        if (strncmp(locks[i].name, NODE_LEASE_LOCK_PREFIX, prefix) != 0)
            continue;
        absent = absent_get(node, (uint32_t)strtoul(locks[i].name + prefix, NULL, 10));
        if (absent->asked_at == 0 && !absent->was_released)
            absent->asked_at = node->now; /* an earlier daemon has asked for it */
        absent->owned_until = absent->asked_at != 0 && locks[i].owned ? locks[i].until : 0;
        absent->is_taken = locks[i].holder[0] != '\0';
    }
}

static void absent_order_lock(struct node *node, struct absent_node *absent, bool wanted)
{
    struct node_effect *effect;

    if (wanted == (absent->asked_at != 0))
        return;
    effect = node_effect_add(node, wanted ? NODE_WANT_LOCK : NODE_UNWANT_LOCK);
    effect->resource = hf_asprintf(NODE_LEASE_LOCK_PREFIX "%" PRIu32, absent->id);
    effect->level = 1; /* nothing runs under it */
    absent->asked_at = wanted ? node->now : 0;
    absent->was_released = !wanted;
    absent->owned_until = 0;
    absent->is_taken = false;
}

static void absent_unpark(struct node *node, struct absent_node *absent)
{
    if (absent->unpark_at > node->now || !cib_replica_open(node->replica) ||
        parking_record_of(node, absent->id) == NULL)
        return;
    absent->unpark_at = node->now + RETRY_MS;
    parking_write_record(node, absent->id, "", TICKET_OWN | OWN_UNANSWERED);
}

/* A fence device may report success before corosync has noticed the loss. */
void absent_confirmed(struct node *node, uint32_t id)
{
    absent_get(node, id)->is_confirmed = true;
    if (node_fencing_enabled(node))
        absent_unpark(node, absent_get(node, id));
}

/* A node that is removed from corosync.conf keeps its mark until its lease has ended. */
static bool absent_is_tracked(const struct node *node, uint32_t id)
{
    return node_is_configured(node, id) || absent_mark_of(node, id) != NULL;
}

static void absent_track(struct node *node)
{
    const xmlNode *status = cib_document_status(cib_replica_document(node->replica));

    for (size_t i = 0; i < node->n_names; i++)
        absent_get(node, node->names[i].id);
    HF_XML_EACH (state, status, "node_state") {
        uint32_t id = (uint32_t)strtoul(hf_xml_get_or(state, "id", ""), NULL, 10);

        if (absent_is_tracked(node, id))
            absent_get(node, id);
    }
}

void absent_settle(struct node *node)
{
    struct absent_nodes *all = &node->coordinator->absent;
    bool is_deciding = absent_is_deciding(node);

    if (!is_deciding)
        all->deciding_since = 0;
    else if (all->deciding_since == 0)
        all->deciding_since = node->now;
    /* The locks are kept through a membership change, after which this node usually coordinates again. */
    if (!cib_replica_agreed(node->replica) || !cib_replica_in_sync(node->replica))
        return;
    if (is_deciding)
        absent_track(node);
    for (struct absent_node *absent = all->list; absent < all->list + all->count; absent++) {
        bool is_wanted = is_deciding && !node->farewell && absent->id != node->self &&
                         absent_is_tracked(node, absent->id) && absent_needs_lock(node, absent->id) &&
                         (absent->asked_at != 0 || !absent_is_expected(node, absent->id));

        absent_order_lock(node, absent, is_wanted);
        if (node->controller == NULL || !cib_replica_quorate(node->replica) ||
            node_is_heard(node, absent->id))
            absent->is_confirmed = false;
        if (absent->is_confirmed)
            absent_unpark(node, absent);
    }
}

/* --- the marks --- */

static bool absent_may_be_marked(const struct node *node, uint32_t id)
{
    const struct absent_node *absent = absent_find(node, id);

    return !absent_is_expected(node, id) &&
           (id == node->self || (absent != NULL && absent->asked_at != 0 &&
                                 (absent->is_taken || absent->asked_at + ANSWER_MS <= node->now)));
}

/* The time is only for people to read.  Corosync has needed notice_ms of the hold time to detect the loss. */
static void absent_word_mark(struct node *node, uint32_t id, char text[24])
{
    const char *mark = absent_mark_of(node, id);
    int64_t hold_ms = 0;

    hf_parse_int64(hf_xml_get(node_cib_state(node, id), NODE_LEASE_HOLD), &hold_ms);
    if (node_is_member(node, id))
        snprintf(text, 24, HISTORY_LOST_JOINING);
    else if (node_is_heard(node, id))
        snprintf(text, 24, HISTORY_LOST_HEARD);
    else if (mark != NULL && *mark >= '0' && *mark <= '9')
        snprintf(text, 24, "%s", mark);
    else
        snprintf(text, 24, "%" PRId64,
                 hold_ms == 0 ? 0 : node->wall + (hold_ms - node->notice_ms + 999) / 1000);
}

/* A copy in the status survives a rollback of the configuration. */
static void absent_copy_parked(struct node *node, uint32_t id, struct hf_buf *update)
{
    const char *record = parking_record_of(node, id);
    const struct absent_node *absent = absent_find(node, id);
    char text[12];

    if (record != NULL && !node_is_heard(node, id) && (absent == NULL || !absent->is_confirmed) &&
        cib_transient(node_cib_state(node, id), HISTORY_PARKED_AT_LOSS) == NULL)
        cib_status_set_attribute(update, node_id_text(id, text), HISTORY_PARKED_AT_LOSS, record);
}

static void absent_unmark_removed(const struct node *node, struct hf_buf *update)
{
    const struct absent_nodes *all = &node->coordinator->absent;
    char text[12];

    for (const struct absent_node *absent = all->list; absent < all->list + all->count; absent++)
        if (!node_is_configured(node, absent->id) && absent_mark_of(node, absent->id) != NULL &&
            absent_is_ruled_out(node, absent->id))
            cib_status_set_attribute(update, node_id_text(absent->id, text), HISTORY_LEASE_AWAITED, NULL);
}

void absent_mark(struct node *node, struct hf_buf *update)
{
    if (cib_replica_quorate(node->replica))
        absent_unmark_removed(node, update);
    for (size_t i = 0; cib_replica_quorate(node->replica) && i < node->n_names; i++) {
        uint32_t id = node->names[i].id;
        const char *mark = absent_mark_of(node, id);
        char id_text[12], text[24];

        node_id_text(id, id_text);
        if (own_lease_is_configured(node) && !node_is_member(node, id))
            absent_copy_parked(node, id, update);
        if (absent_is_ruled_out(node, id)) {
            if (mark != NULL)
                cib_status_set_attribute(update, id_text, HISTORY_LEASE_AWAITED, NULL);
        } else if (absent_may_be_marked(node, id)) {
            absent_word_mark(node, id, text);
            if (mark == NULL || strcmp(mark, text) != 0)
                cib_status_set_attribute(update, id_text, HISTORY_LEASE_AWAITED, text);
        }
    }
}

/* Whether each node is either ruled out now, or marked so that the plan allows for it. */
static bool absent_are_accounted_for(const struct node *node)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (!absent_is_ruled_out(node, node->names[i].id) && absent_mark_of(node, node->names[i].id) == NULL)
            return false;
    return true;
}

/* A plan that came too early would avoid the members without a lease, and move resources back a moment later.
 */
static bool absent_tokens_are_expected(const struct node *node)
{
    for (size_t i = 0; i < node->n_members && node->now < node->coordinator->absent.deciding_since + TOKEN_MS;
         i++)
        if (strcmp(hf_xml_get_or(node_cib_state(node, node->members[i].id), NODE_LEASE_TOKEN, ""), "0") == 0)
            return true;
    return false;
}

bool absent_are_awaited(const struct node *node)
{
    return absent_is_deciding(node) && (!absent_are_accounted_for(node) || absent_tokens_are_expected(node));
}

bool absent_authorize(struct node *node, uint32_t to, struct operation *action)
{
    const char *token = hf_xml_get(node_cib_state(node, to), NODE_LEASE_TOKEN);

    if (!absent_locks_matter(node) || vip_is(action->class, action->provider, action->type) ||
        (strcmp(action->task, "start") != 0 && strcmp(action->task, "promote") != 0 &&
         strcmp(action->task, "migrate_from") != 0 && !operation_is_reservation(action)))
        return true;
    if (cib_replica_quorate(node->replica) && !absent_are_accounted_for(node))
        return false;
    if (token != NULL && own_lease_applies(node) && cib_replica_quorate(node->replica))
        operation_add_param(action, NODE_TOKEN_IN_ORDER, token);
    return true;
}

static int64_t absent_sooner(const struct node *node, int64_t deadline, int64_t at)
{
    return at > node->now && at < deadline ? at : deadline;
}

int64_t absent_deadline(const struct node *node)
{
    const struct absent_nodes *all = &node->coordinator->absent;
    int64_t deadline = INT64_MAX;

    if (!absent_is_deciding(node))
        return deadline;
    deadline = absent_sooner(node, deadline, node->controller->began_at + REPORT_MS);
    deadline = absent_sooner(node, deadline, all->deciding_since + TOKEN_MS);
    for (const struct absent_node *absent = all->list; absent < all->list + all->count; absent++) {
        deadline = absent_sooner(node, deadline, absent->asked_at + ANSWER_MS);
        deadline = absent_sooner(node, deadline, absent->owned_until);
        deadline = absent_sooner(node, deadline, absent->unpark_at);
    }
    return deadline;
}
