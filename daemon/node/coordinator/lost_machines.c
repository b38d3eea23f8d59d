/* lost_machines.c - tracks unreachable machines when there is no fencing.
 *
 * Each member times the loss with its own monotonic clock, so a new coordinator need not restart the wait.
 * The node's state in the CIB also records it, for `status'.  The scheduler decides which resources start
 * elsewhere, and when (daemon/sched/timed_wait.c). */
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"
#include "daemon/sched/history.h"

enum { EARLY_CONFIRMATION_MS = 10000 };

void lost_note(struct node *node, uint32_t id)
{
    lost_forget(node, id);
    hf_grow(&node->coordinator->lost, &node->coordinator->lost_capacity, node->coordinator->n_lost + 1,
            sizeof(*node->coordinator->lost));
    node->coordinator->lost[node->coordinator->n_lost++] =
        (struct lost_machine){.id = id, .since = node->now};
}

void lost_forget(struct node *node, uint32_t id)
{
    for (size_t i = node->coordinator->n_lost; i-- > 0;)
        if (node->coordinator->lost[i].id == id)
            node->coordinator->lost[i] = node->coordinator->lost[--node->coordinator->n_lost];
}

void lost_forget_all(struct node *node)
{
    node->coordinator->n_lost = 0;
    node->coordinator->lost_tracked_since = node->now;
}

static struct lost_machine *lost_find(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->coordinator->n_lost; i++)
        if (node->coordinator->lost[i].id == id)
            return &node->coordinator->lost[i];
    return NULL;
}

void lost_answer_query(struct node *node, uint64_t client)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (size_t i = 0; i < node->n_names; i++) {
        uint32_t id = node->names[i].id;
        const struct lost_machine *lost = lost_find(node, id);
        int64_t since = lost != NULL ? lost->since : node->coordinator->lost_tracked_since;

        if (node_is_member(node, id) || node_left_cleanly(node, id))
            continue;
        hf_buf_puts(&text, "<lost name=\"");
        hf_buf_xml(&text, node_name(node, id));
        if (!node_is_heard(node, id))
            hf_buf_printf(&text, "\" notices-in-ms=\"%" PRId64,
                          since + drain_reaction_ms(node, id) - node->now);
        hf_buf_puts(&text, "\"/>");
    }
    node_reply(node, client, NULL, NULL, hf_buf_text(&text));
}

/* A machine that was lost before this daemon started counts as lost from now. */
static int64_t lost_since(struct node *node, uint32_t id)
{
    const struct lost_machine *lost = lost_find(node, id);

    if (lost != NULL)
        return lost->since;
    lost_note(node, id);
    return node->now;
}

void lost_drop_attributes(struct node *node, const char *id, struct hf_buf *update)
{
    const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), id);

    /* These two stand in for history, which stays too. */
    CIB_EACH_TRANSIENT (pair, state, "")
        if (strcmp(pair.name, HISTORY_STARTED_HERE) != 0 &&
            strncmp(pair.name, HISTORY_GATED, strlen(HISTORY_GATED)) != 0)
            cib_status_set_attribute(update, id, pair.name, NULL);
}

/* The marks are removed by name, because an update that sets one may still be on its way. */
void lost_confirmed(struct node *node, const char *id, struct hf_buf *update)
{
    static const char *const marks[] = HISTORY_ABSENCE_MARKS;

    lost_drop_attributes(node, id, update);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(marks); i++)
        cib_status_set_attribute(update, id, marks[i], NULL);
    cib_status_set_node(update, id, "in_ccm", "false");
    cib_status_set_node(update, id, "crmd", "offline");
    cib_status_set_node(update, id, "join", "down");
    cib_status_set_node(update, id, "expected", "down");
    cib_status_remove_history(update, id, NULL, NULL);
}

void lost_note_confirmation(struct node *node, uint32_t id)
{
    struct coordinator *coordinator = node->coordinator;

    if (!cib_replica_quorate(node->replica) || copies_others_decided(node))
        coordinator->early_confirmation = (struct early_confirmation){id, node->now + EARLY_CONFIRMATION_MS};
}

/* A node that has just started learns only with the cluster's lock that another partition has held it.  That
 * news is older than a confirmation from a moment ago. */
static bool repeat_confirmation(struct node *node, uint32_t number, struct hf_buf *update)
{
    struct early_confirmation *early = &node->coordinator->early_confirmation;
    char id[12];

    if (early->id == number && (node_is_heard(node, number) || node->now > early->until))
        early->id = 0;
    if (early->id != number || !copies_others_decided(node))
        return false;
    cib_status_set_node(update, node_id_text(number, id), "uname", node_name(node, number));
    lost_confirmed(node, id, update);
    return true;
}

/* words is the text after the times (history.h). */
static void put_mark(struct node *node, uint32_t number, const char *words, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    char id[12];

    text =
        hf_asprintf("%" PRId64 " %" PRId64 " 0%s", node->wall - (node->now - lost_since(node, number)) / 1000,
                    drain_reaction_ms(node, number), words);
    cib_status_set_attribute(update, node_id_text(number, id), HISTORY_LOST, text);
    lost_find(node, number)->marked = words;
}

static void record_later(struct node *node, uint32_t number, struct sched_loss loss)
{
    lost_find(node, number)->is_unrecorded = true;
    lost_find(node, number)->loss = loss;
}

void lost_mark(struct node *node, uint32_t number, const xmlNode *state, struct hf_buf *update)
{
    if (node_fencing_enabled(node) || node_left_cleanly(node, number) ||
        (own_lease_is_configured(node) && hf_xml_get(state, NODE_LEASE_HOLD) != NULL)) /* its lock decides */
        return;
    put_mark(node, number, "", update);
    record_later(node, number, (struct sched_loss){0});
}

/* Whether a node may run resources, although the status says nothing about it. */
static bool may_run_unnoticed(struct node *node, uint32_t id)
{
    if (id == node->self)
        return started_any(node);
    /* With two nodes, only the other one can have held the lock. */
    return peers_has(node, id) || (copies_others_decided(node) && node->n_names == 2);
}

static void mark_unknown(struct node *node, uint32_t number, struct hf_buf *update)
{
    put_mark(node, number, " " HISTORY_LOST_UNKNOWN, update);
    record_later(node, number,
                 (struct sched_loss){.unknown = true, .was_down = !may_run_unnoticed(node, number)});
}

/* The other partition has held the lock in the meantime.  An earlier record that the machine had stopped,
 * left or been fenced is out of date, so it must be waited for or fenced again. */
static void mark_anew(struct node *node, uint32_t number, const xmlNode *state, struct hf_buf *update)
{
    if (cib_transient(state, NODE_LEFT_ALONE) != NULL)
        return;
    cib_status_set_node(update, hf_xml_get(state, "id"), "expected", "member");
    if (!node_fencing_enabled(node))
        mark_unknown(node, number, update);
}

static bool is_marked(const xmlNode *state, const char *word)
{
    const char *mark = cib_transient(state, HISTORY_LOST);

    return strcmp(hf_xml_get_or(state, "in_ccm", ""), "true") != 0 && mark != NULL &&
           strstr(mark, word) != NULL;
}

bool lost_is_unattended(const xmlNode *state)
{
    return is_marked(state, HISTORY_LOST_HEARD);
}

/* Whether the node has been in another partition that held the lock, so that its state is out of date. */
static bool is_outdated(const struct node *node, const xmlNode *state)
{
    return copies_others_decided(node) && strcmp(hf_xml_get_or(state, "in_ccm", ""), "true") != 0;
}

/* A member whose agent runner hangs writes attributes, but never reports its resources. */
static bool says_nothing(const xmlNode *state)
{
    return hf_xml_get(state, "expected") == NULL && cib_transient(state, HISTORY_LOST) == NULL;
}

/* A machine without a daemon stops nothing, however long the others wait.  If a member knows what runs there,
 * only that is left alone (members.c). */
static void mark_unattended(struct node *node, const struct known_node *peer, const xmlNode *state,
                            struct hf_buf *update)
{
    char id[12];

    if (node_fencing_enabled(node) || !may_run_unnoticed(node, peer->id))
        return;
    if (!says_nothing(state) && !is_outdated(node, state) &&
        (!is_marked(state, "") || is_marked(state, HISTORY_LOST_OVER) || lost_is_unattended(state)))
        return;
    node_log(node, LOG_NOTICE,
             "%s is reachable, but holdfastd is not running there; its resources will not be "
             "started elsewhere",
             peer->name);
    cib_status_set_node(update, node_id_text(peer->id, id), "uname", peer->name);
    cib_status_set_node(update, id, "join", "down"); /* a daemon that joins meanwhile contradicts this */
    put_mark(node, peer->id, " " HISTORY_LOST_UNKNOWN " " HISTORY_LOST_HEARD, update);
}

/* The status has lost the node's claim, but this node's disk has it.  A reachable node must also have stopped
 * cleanly, because it keeps its resources if its daemon has died. */
static bool is_claim_on_disk(const struct node *node, uint32_t id, const xmlNode *state)
{
    if (node_is_heard(node, id))
        return lost_is_unattended(state) && peers_parted_under_lease(node, id);
    return is_marked(state, HISTORY_LOST_UNKNOWN) && !lost_is_unattended(state) &&
           peers_claim_stands(node, id);
}

/* The free lock then shows that the node runs no exclusive resource, except what it has parked. */
static void end_by_lease(struct node *node, const struct known_node *peer, const xmlNode *state,
                         struct hf_buf *update)
{
    struct lost_machine *lost = lost_find(node, peer->id);

    if (!is_claim_on_disk(node, peer->id, state) || !own_lease_applies(node) ||
        !absent_lock_is_owned(node, peer->id))
        return;
    node_log(node, LOG_NOTICE, "%s has no node lease, so only resources that are parked there wait for it",
             peer->name);
    cib_status_set_attribute(update, hf_xml_get(state, "id"), HISTORY_LOST, HISTORY_LOST_OVER);
    cib_status_set_attribute(update, hf_xml_get(state, "id"), HISTORY_LOST_STOPS, NULL);
    if (lost != NULL)
        *lost = (struct lost_machine){.id = lost->id, .since = lost->since};
}

/* A node that is a member again no longer stops its resources, and its watchdog no longer resets it.  If it
 * cannot report its state, for example because its agent runner is dead, it keeps what it may be running. */
static void mark_joining(struct node *node, const struct known_node *peer, const xmlNode *state,
                         struct hf_buf *update)
{
    const char *expected = hf_xml_get(state, "expected");
    bool unknown = expected == NULL || is_marked(state, HISTORY_LOST_UNKNOWN);
    char id[12];

    if (node_fencing_enabled(node) || !members_are_overdue(node) ||
        strcmp(hf_xml_get_or(state, "in_ccm", ""), "true") == 0 || is_marked(state, HISTORY_LOST_OVER) ||
        is_marked(state, HISTORY_LOST_JOINING))
        return;
    if (unknown ? !may_run_unnoticed(node, peer->id) : strcmp(expected, "member") != 0)
        return;
    node_log(node, LOG_WARNING,
             "%s has not reported what it runs; its resources will not be started elsewhere", peer->name);
    cib_status_set_node(update, node_id_text(peer->id, id), "uname", peer->name);
    cib_status_set_node(update, id, "join", "down"); /* a node that reports meanwhile contradicts this */
    put_mark(node, peer->id,
             unknown ? " " HISTORY_LOST_UNKNOWN " " HISTORY_LOST_HEARD " " HISTORY_LOST_JOINING
                     : " " HISTORY_LOST_HEARD " " HISTORY_LOST_JOINING,
             update);
}

/* The coordinator of an earlier ring may have ended the wait for an earlier loss of the same machine.  Its
 * update can arrive after this node's mark. */
static void restore_mark(struct node *node, uint32_t number, const xmlNode *state, struct hf_buf *update)
{
    const struct lost_machine *lost = lost_find(node, number);

    if (lost != NULL && lost->marked != NULL && is_marked(state, HISTORY_LOST_OVER))
        put_mark(node, number, lost->marked, update);
}

/* Whether fencing was disabled while this lost node was still waiting to be fenced. */
static bool has_escaped_fencing(const struct node *node, const xmlNode *state)
{
    return !node_fencing_enabled(node) && strcmp(hf_xml_get_or(state, "in_ccm", ""), "false") == 0 &&
           strcmp(hf_xml_get_or(state, "expected", ""), "member") == 0 &&
           cib_transient(state, HISTORY_LOST) == NULL && hf_xml_get(state, NODE_LEASE_HOLD) == NULL;
}

void lost_mark_unknown(struct node *node, struct hf_buf *update)
{
    for (size_t i = 0; i < node->n_names; i++) {
        uint32_t number = node->names[i].id;
        const xmlNode *state;
        char id[12];

        state = cib_document_node_state(cib_replica_document(node->replica), node_id_text(number, id));
        if (repeat_confirmation(node, number, update))
            continue;
        restore_mark(node, number, state, update);
        if (node_is_member(node, number)) {
            mark_joining(node, &node->names[i], state, update);
            continue;
        }
        if (has_escaped_fencing(node, state))
            mark_unknown(node, number, update);
        if (node_is_heard(node, number))
            mark_unattended(node, &node->names[i], state, update);
        end_by_lease(node, &node->names[i], state, update);
        if (node_is_heard(node, number))
            continue;
        if (lost_is_unattended(state)) {
            lost_note(node, number);
            mark_unknown(node, number, update);
        }
        if (state != NULL && copies_others_decided(node))
            mark_anew(node, number, state, update);
        if (!says_nothing(state) || node_fencing_enabled(node))
            continue;
        cib_status_set_node(update, id, "uname", node->names[i].name);
        cib_status_set_node(update, id, "in_ccm", "false");
        cib_status_set_node(update, id, "crmd", "offline");
        cib_status_set_node(update, id, "join", "down");
        mark_unknown(node, number, update);
    }
    if (copies_others_decided(node))
        peers_status_applied(node);
    copies_clear_others_decided(node);
}

/* A node whose resources are unknown may run anything that the members do not, so they must report first. */
static bool is_record_due(const struct node *node, const struct lost_machine *lost)
{
    return lost->is_unrecorded &&
           (!lost->loss.unknown || (cib_replica_quorate(node->replica) && members_published(node)));
}

/* Returns NULL if the scheduler refuses the CIB, which the next plan reports. */
static struct sched_output *unpack_for_records(const struct node *node)
{
    const struct sched_input input = {.now = node->wall,
                                      .utc_offset = node->utc_offset,
                                      .executes = true,
                                      .status_only = true,
                                      .records_losses = true};
    struct sched_output *output = NULL;

    hf_error_free(sched_run(node_cib(node)->doc, &input, &output));
    return output;
}

/* The scheduler runs here and now, because the next change to the CIB may be one that the lost node has
 * missed. It only unpacks the CIB. */
void lost_record(struct node *node, struct hf_buf *update)
{
    struct sched_output *output = NULL;

    for (size_t i = 0; i < node->coordinator->n_lost; i++) {
        struct lost_machine *lost = &node->coordinator->lost[i];
        HF_CLEANUP(hf_freep) char *text = NULL;
        char id[12];

        if (!is_record_due(node, lost))
            continue;
        lost->is_unrecorded = false;
        lost->loss.node = node_name(node, lost->id);
        if (output == NULL)
            output = unpack_for_records(node);
        text = output != NULL ? sched_record_loss(output, &lost->loss) : NULL;
        if (text != NULL)
            cib_status_set_attribute(update, node_id_text(lost->id, id), HISTORY_LOST_STOPS, text);
    }
    sched_output_free(output);
}

/* Iterates over the lost nodes that may still run resources.  Pass NULL as state to get the first. */
static const xmlNode *next_lost(const struct node *node, const xmlNode *state, uint32_t *id)
{
    const xmlNode *status = cib_document_status(cib_replica_document(node->replica));

    for (state = state == NULL ? status->children : state->next; state != NULL; state = state->next) {
        const char *text = cib_transient(state, HISTORY_LOST);
        int64_t number;

        if (text == NULL || strcmp(text, HISTORY_LOST_OVER) == 0 ||
            !hf_parse_int64(hf_xml_get(state, "id"), &number) || node_is_member(node, (uint32_t)number))
            continue;
        *id = (uint32_t)number;
        return state;
    }
    return NULL;
}

void lost_tell(struct node *node, struct sched_input *input)
{
    uint32_t id;

    for (const xmlNode *at = NULL; (at = next_lost(node, at, &id)) != NULL;)
        if (input->n_lost < SCHED_LOST_MAX)
            input->lost[input->n_lost++] =
                (struct sched_lost){id, node->now - drain_counts_from(node, lost_since(node, id))};
}

void lost_planned(struct node *node, const struct sched_output *plan)
{
    struct hf_buf update = {0};
    uint32_t id;

    if (!sched_status(plan)->have_quorum)
        return;
    for (const xmlNode *at = NULL; (at = next_lost(node, at, &id)) != NULL;) {
        if (sched_holds(plan, hf_xml_get_or(at, "uname", "")) != SCHED_HOLD_NONE)
            continue;
        cib_status_set_attribute(&update, hf_xml_get(at, "id"), HISTORY_LOST, HISTORY_LOST_OVER);
        if (lost_find(node, id) != NULL)
            lost_find(node, id)->marked = NULL;
    }
    if (update.length > 0)
        node_status_update(node, &update, 0);
}

bool lost_awaited(const struct node *node)
{
    const struct sched_output *plan = node->controller->plan;

    for (size_t i = 0; plan != NULL && i < node->n_names; i++)
        if (!node_is_member(node, node->names[i].id) &&
            sched_holds(plan, node->names[i].name) == SCHED_HOLD_AWAITED)
            return true;
    return false;
}
