/* witness.c - without fencing, holds a start back until the other nodes would allow for it.
 *
 * A start that needs the node lease waits until the lease admits it (own_lease.c).  That is all if the node
 * claims the lease.  Otherwise the other nodes use the timed wait, for the resources that the status shows on
 * a lost node (lost_machines.c).  A start or promotion is therefore first recorded as pending.  Its agent
 * runs once enough members have confirmed the record that every majority includes one of them.
 *
 * A node with a watchdog asks only after the guard has armed it, so the answers also confirm the node's claim
 * to a watchdog (watchdog.c).  This applies with fencing by watchdog too.
 *
 * Messages are totally ordered, so an answer confirms all earlier questions from any member.  Each member has
 * at most one question and one answer in flight, however many resources start. */
#include "daemon/node/local/private.h"

enum {
    WATCHDOG_LIMIT_MS = 5000, /* allows for a restart of the guard */
    LEASE_LIMIT_MS = 10000,   /* and for slow disks on the lock servers */
    RETRY_GAP_MS = 2000,      /* a coordinator repeats a refused order sooner than this */
};

struct question_id {
    uint32_t asker;
    uint64_t ticket;
};

struct witness {
    struct operation *held; /* in the order of their records */
    size_t n_held, held_capacity;
    size_t n_recorded; /* how many of held are in the local status */
    size_t n_asked;    /* how many of held the open question covers */

    uint32_t questions;        /* so far; the last is the open one */
    struct question_id *since; /* the open question, once delivered, and all later ones */
    size_t n_since, since_capacity;
    uint32_t *confirmed; /* members */
    size_t n_confirmed, confirmed_capacity;
    int64_t overdue_at; /* ms; 0: not counting */
    bool overdue;
    int64_t armed_by; /* ms: the held actions fail then; 0: they do not wait for the guard */
    int64_t first_refusal, last_refusal; /* ms: of a series of orders that the node lease did not admit */

    struct question_id owed; /* the last question of another member; asker 0: it is answered */
    bool answering;
};

static void witness_close_question(struct witness *witness)
{
    witness->n_asked = witness->n_since = witness->n_confirmed = 0;
    witness->overdue_at = 0;
    witness->overdue = false;
}

/* --- holding and dropping --- */

static void witness_refuse(struct node *node, const struct operation *action)
{
    node_log(node, LOG_NOTICE, "%s of %s was not started: the other nodes may not know of it", action->task,
             action->resource);
    executor_done(node, action->transition_key, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED,
                  "the other nodes may not know of it");
}

static void witness_clear(struct witness *witness)
{
    for (size_t i = 0; i < witness->n_held; i++)
        operation_clear(&witness->held[i]);
    witness->n_held = witness->n_recorded = 0;
    witness->armed_by = 0;
    witness_close_question(witness);
}

/* Republishes this node's state without the pending records, which makes the coordinator plan again. */
static void witness_drop(struct node *node)
{
    struct witness *witness = node->local->witness;

    if (witness->n_held == 0)
        return;
    for (size_t i = 0; i < witness->n_held; i++)
        witness_refuse(node, &witness->held[i]);
    witness_clear(witness);
    executor_publish_again(node);
}

/* The failure makes the coordinator choose another node. */
static void witness_fail(struct node *node, const char *reason)
{
    struct witness *witness = node->local->witness;

    for (size_t i = 0; i < witness->n_held; i++)
        executor_fail(node, &witness->held[i], reason);
    witness_clear(witness);
}

static bool witness_is_needed(const struct node *node, struct operation action)
{
    if (own_lease_is_needed_by(node, action))
        return true;
    if (own_lease_governs(node))
        return false;
    if (action.no_record || strcmp(action.class, "stonith") == 0 ||
        vip_is(action.class, action.provider, action.type) || cib_replica_first_release(node->replica))
        return false;
    if (watchdog_delays(node, &action))
        return true;
    leases_classify(&action);
    return !action.everywhere && !node_fencing_enabled(node) &&
           (strcmp(action.task, action.promotable ? "promote" : "start") == 0 ||
            operation_is_reservation(&action));
}

bool witness_holds_any(const struct node *node)
{
    return node->local->witness->n_held > 0;
}

static bool witness_needs_lease(const struct operation *action)
{
    return operation_param(action, NODE_LEASE_TOKEN_PARAM) != NULL;
}

bool witness_awaits_lease(const struct node *node)
{
    for (size_t i = 0; i < node->local->witness->n_held; i++)
        if (witness_needs_lease(&node->local->witness->held[i]))
            return true;
    return false;
}

bool witness_holds(const struct node *node, const char *resource)
{
    for (size_t i = 0; i < node->local->witness->n_held; i++)
        if (strcmp(node->local->witness->held[i].resource, resource) == 0)
            return true;
    return false;
}

bool witness_take(struct node *node, const struct operation *action)
{
    struct witness *witness = node->local->witness;

    if (action->interval_ms > 0 || strcmp(action->task, "notify") == 0)
        return false;
    if (witness_holds(node, action->resource)) /* an order does not overtake an earlier one */
        witness_drop(node);
    if (!witness_is_needed(node, *action))
        return false;
    hf_grow(&witness->held, &witness->held_capacity, witness->n_held + 1, sizeof(*witness->held));
    operation_copy(&witness->held[witness->n_held++], action);
    if (own_lease_is_needed_by(node, *action)) {
        const char *token = operation_param(action, NODE_TOKEN_IN_ORDER);

        operation_add_param(&witness->held[witness->n_held - 1], NODE_LEASE_TOKEN_PARAM,
                            token == NULL ? "" : token);
    }
    executor_announce(node, action);
    return true;
}

void witness_view(struct node *node, bool shrunk)
{
    struct witness *witness = node->local->witness;

    witness_close_question(witness);
    witness->answering = false;
    if (shrunk)
        witness_drop(node);
}

/* --- asking --- */

static uint64_t witness_ticket(const struct node *node)
{
    return (uint64_t)node->config.pid << 32 | node->local->witness->questions;
}

static void witness_ask(struct node *node)
{
    node->local->witness->questions++;
    node->local->witness->n_since = 0;
    node_send(node, &(struct node_message){.kind = NODE_MESSAGE_WITNESS, .ticket = witness_ticket(node)});
}

static bool witness_is_recorded(const struct node *node, const struct operation *action)
{
    HF_XML_EACH (op, executor_history_of(node, action->resource), "lrm_rsc_op")
        if (strcmp(hf_xml_get_or(op, "transition-key", ""), action->transition_key) == 0)
            return true;
    return action->no_record;
}

void witness_asked(struct node *node, uint32_t from, const struct node_message *message)
{
    struct witness *witness = node->local->witness;
    struct question_id question = {from, message->ticket};
    bool is_open = witness->n_asked > 0 && from == node->self && message->ticket == witness_ticket(node);

    if (from != node->self)
        witness->owed = question;
    if (is_open)
        witness->overdue_at = node->now + node->notice_ms;
    if (is_open || witness->n_since > 0) {
        hf_grow(&witness->since, &witness->since_capacity, witness->n_since + 1, sizeof(*witness->since));
        witness->since[witness->n_since++] = question;
    }
}

static void witness_confirm(struct witness *witness, uint32_t member)
{
    for (size_t i = 0; i < witness->n_confirmed; i++)
        if (witness->confirmed[i] == member)
            return;
    hf_grow(&witness->confirmed, &witness->confirmed_capacity, witness->n_confirmed + 1,
            sizeof(*witness->confirmed));
    witness->confirmed[witness->n_confirmed++] = member;
}

void witness_answered(struct node *node, uint32_t from, const struct node_message *message)
{
    struct witness *witness = node->local->witness;

    if (from == node->self) {
        witness->answering = false;
        return;
    }
    for (size_t i = 0; i < witness->n_since; i++)
        if (witness->since[i].asker == (uint32_t)message->rc && witness->since[i].ticket == message->ticket)
            witness_confirm(witness, from);
}

/* A hung daemon never answers.  But if a repeated question is delivered in the same view after corosync's
 * failure detection time, the record has reached that daemon's machine. */
static bool witness_is_confirmed(const struct node *node)
{
    const struct witness *witness = node->local->witness;

    return witness->n_since > 0 &&
           (witness->overdue || 1 + witness->n_confirmed + quorum_spare(node) >= node->n_members);
}

static void witness_release(struct node *node)
{
    struct witness *witness = node->local->witness;
    size_t count = witness->n_asked;

    for (size_t i = 0; i < count; i++) {
        executor_begin(node, &witness->held[i]);
        operation_clear(&witness->held[i]);
    }
    witness->n_held -= count;
    witness->n_recorded -= count;
    memmove(witness->held, witness->held + count, witness->n_held * sizeof(*witness->held));
    witness_close_question(witness);
}

static void witness_await_guard(struct node *node, int64_t limit_ms, const char *reason)
{
    struct witness *witness = node->local->witness;

    witness_close_question(witness);
    if (witness->armed_by == 0)
        witness->armed_by = node->now + limit_ms;
    if (witness->armed_by <= node->now)
        witness_fail(node, reason);
}

static enum admission witness_admission(const struct node *node)
{
    const struct witness *witness = node->local->witness;
    enum admission worst = ADMISSION_GRANTED;

    for (size_t i = 0; i < witness->n_held; i++) {
        enum admission one = witness_needs_lease(&witness->held[i])
                                 ? own_lease_admission(node, &witness->held[i])
                                 : ADMISSION_GRANTED;

        worst = one > worst ? one : worst;
    }
    return worst;
}

/* An outdated order is followed by a valid one.  A coordinator that does not use the node lease, however,
 * would repeat its order for ever. */
static void witness_limit_refusals(struct node *node)
{
    struct witness *witness = node->local->witness;

    if (witness->last_refusal == 0 || node->now - witness->last_refusal > RETRY_GAP_MS)
        witness->first_refusal = node->now;
    witness->last_refusal = node->now;
    if (node->now - witness->first_refusal >= LEASE_LIMIT_MS)
        witness_fail(node,
                     "it was not run, because the coordinator keeps ordering it without a valid node lease; "
                     "hint: run 'holdfast check' on the coordinator");
}

static void witness_advance(struct node *node)
{
    struct witness *witness = node->local->witness;
    const struct executor *executor = &node->local->executor;
    enum admission admission = witness_admission(node);

    while (witness->n_recorded < witness->n_held &&
           witness_is_recorded(node, &witness->held[witness->n_recorded]))
        witness->n_recorded++;
    if (admission == ADMISSION_REFUSED)
        witness_limit_refusals(node);
    if (!executor->attached || !executor->published || !executor->known ||
        (witness->n_recorded < witness->n_held && cib_replica_spoke(node->replica)) ||
        admission == ADMISSION_REFUSED)
        witness_drop(node);
    if (witness->n_held > 0 && admission == ADMISSION_WAITS) {
        witness_await_guard(node, LEASE_LIMIT_MS,
                            "it was not run, because this node did not get its node lease");
        return;
    }
    if (witness->n_held > 0 && !watchdog_is_ready(node)) {
        witness_await_guard(node, WATCHDOG_LIMIT_MS,
                            "it was not run, because holdfast-guard did not arm the watchdog");
        return;
    }
    witness->armed_by = 0;
    if (own_lease_is_claimed(node)) {
        witness->n_asked = witness->n_recorded;
        witness_release(node);
        return;
    }
    if (witness_is_confirmed(node))
        witness_release(node);
    if (witness->n_asked == 0 && witness->n_recorded > 0) {
        witness->n_asked = witness->n_recorded;
        witness_ask(node);
    } else if (witness_deadline(node) <= node->now) {
        witness->overdue = true;
        witness->overdue_at = 0;
        witness_ask(node);
    }
}

void witness_settle(struct node *node)
{
    struct witness *witness = node->local->witness;

    if (witness->n_held > 0)
        witness_advance(node);
    if (witness->owed.asker == 0 || witness->answering || !cib_replica_in_sync(node->replica))
        return;
    node_send(node, &(struct node_message){.kind = NODE_MESSAGE_WITNESSED,
                                           .rc = (int32_t)witness->owed.asker,
                                           .ticket = witness->owed.ticket});
    witness->owed.asker = 0;
    witness->answering = true;
}

int64_t witness_deadline(const struct node *node)
{
    const struct witness *witness = node->local->witness;

    if (witness->armed_by != 0)
        return witness->armed_by;
    return witness->overdue_at == 0 ? INT64_MAX : witness->overdue_at;
}

struct witness *witness_new(void)
{
    return hf_calloc(1, sizeof(struct witness));
}

void witness_free(struct witness *witness)
{
    witness_clear(witness);
    free(witness->held);
    free(witness->since);
    free(witness->confirmed);
    free(witness);
}
