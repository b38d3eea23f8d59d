/* audit.c - compares this node's history in the CIB with that of its agent runner.
 *
 * If a result were lost on its way to the CIB, the cluster would wait for it, or believe that a stopped
 * resource runs.  Each node therefore checks periodically, and sooner if an operation stays pending or an
 * update was refused.  If the same call differs twice in a row, the node republishes its whole history.  A
 * single difference may only be an update in transit. */
#include "daemon/node/local/private.h"

enum {
    LOOK_MS = 5000,    /* between checks for pending operations */
    ALWAYS_MS = 60000, /* the runner is asked after this time in any case */
    BUSY_CALLS = 50,   /* with more calls between checks, pending operations are normal */
    AGAIN_MS = 1000,   /* after a first difference */
};

#define NO_CALL UINT64_MAX

static const xmlNode *own_history(const struct node *node)
{
    char id[12];
    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));

    return hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources");
}

static int64_t number(const xmlNode *op, const char *name)
{
    int64_t value = 0;

    hf_parse_int64(hf_xml_get(op, name), &value);
    return value;
}

static uint64_t call_of(const xmlNode *op)
{
    return (uint64_t)number(op, "call-id");
}

static bool is_pending(const xmlNode *op)
{
    return number(op, "op-status") == RUNNER_PENDING;
}

static bool has_pending(const xmlNode *history)
{
    HF_XML_EACH (resource, history, "lrm_resource") {
        HF_XML_EACH (op, resource, "lrm_rsc_op")
            if (is_pending(op))
                return true;
    }
    return false;
}

/* --- what the runner has and the CIB does not --- */

static bool says_the_same(const xmlNode *op, const struct operation_result *entry)
{
    if (call_of(op) != entry->op.call_id)
        return false;
    return entry->status == RUNNER_PENDING ? is_pending(op)
                                           : !is_pending(op) && number(op, "rc-code") == entry->rc;
}

static bool is_last_failure(const xmlNode *op)
{
    static const char end[] = "_last_failure_0";
    const char *id = hf_xml_get_or(op, "id", "");
    size_t length = strlen(id);

    return length >= strlen(end) && strcmp(id + length - strlen(end), end) == 0;
}

/* Whether op occupies the entry's history slot.  One-time operations share one slot, and failures share
 * another. */
static bool is_in_its_place(const xmlNode *op, const struct operation_result *entry)
{
    bool failed = entry->status != RUNNER_DONE || entry->rc != entry->op.target_rc;

    return entry->op.interval_ms == 0 ? number(op, "interval") == 0
                                      : failed && entry->status != RUNNER_PENDING && is_last_failure(op);
}

static bool is_missing(const struct node *node, const struct operation_result *entry)
{
    const xmlNode *resource = executor_history_of(node, entry->op.resource);

    if (entry->history == RUNNER_FAILURE || vip_is(entry->op.class, entry->op.provider, entry->op.type))
        return false; /* a VIP's history also records the guard's moves */
    if (resource == NULL && entry->status == RUNNER_DONE && strcmp(entry->op.task, "start") != 0)
        return false; /* the coordinator may have dropped it, to have the resource probed */
    HF_XML_EACH (op, resource, "lrm_rsc_op")
        if (says_the_same(op, entry) ||
            (is_in_its_place(op, entry) && number(op, "call-id") > (int64_t)entry->op.call_id))
            return false;
    return true;
}

/* --- what the CIB has and the runner does not --- */

static bool is_under_way(const struct operation_result *entries, size_t count, const char *resource,
                         uint64_t call_id)
{
    for (size_t i = 0; i < count; i++)
        if (entries[i].op.call_id == call_id && entries[i].status == RUNNER_PENDING &&
            strcmp(entries[i].op.resource, resource) == 0)
            return true;
    return false;
}

static uint64_t waits_in_vain(const struct node *node, const xmlNode *history,
                              const struct operation_result *entries, size_t count)
{
    uint64_t oldest = NO_CALL;

    HF_XML_EACH (resource, history, "lrm_resource") {
        const char *id = hf_xml_get_or(resource, "id", "");

        HF_XML_EACH (op, resource, "lrm_rsc_op")
            if (is_pending(op) && call_of(op) < oldest && !leases_waits(node, id) &&
                !witness_holds(node, id) && !is_under_way(entries, count, id, call_of(op)))
                oldest = call_of(op);
    }
    return oldest;
}

/* The oldest call on which the CIB and the runner disagree. */
static uint64_t difference(const struct node *node, const struct operation_result *entries, size_t count)
{
    uint64_t oldest = waits_in_vain(node, own_history(node), entries, count);

    for (size_t i = 0; i < count; i++)
        if (entries[i].op.call_id < oldest && executor_records(&entries[i]) && is_missing(node, &entries[i]))
            oldest = entries[i].op.call_id;
    return oldest;
}

bool audit_differs(struct node *node, const struct operation_result *entries, size_t count)
{
    struct audit *audit = &node->local->audit;
    uint64_t before = audit->differed ? audit->call : NO_CALL;

    if (!audit->asked)
        return false;
    audit->asked = false;
    audit->last = node->now;
    audit->at = node->now + LOOK_MS;
    audit->call = difference(node, entries, count);
    audit->differed = audit->call != NO_CALL;
    if (!audit->differed)
        return false;
    if (before == NO_CALL)
        audit->at = node->now + AGAIN_MS;
    if (before != audit->call || !cib_replica_spoke(node->replica))
        return false;
    audit->differed = false;
    audit->at = node->now + LOOK_MS;
    node_log(node, LOG_WARNING,
             "this node's status in the CIB differs from the agent runner's; publishing it again");
    return true;
}

/* --- timing --- */

void audit_doubt(struct node *node)
{
    node->local->audit.differed = true;
    node->local->audit.call = NO_CALL;
    node->local->audit.at = node->now + AGAIN_MS;
}

void audit_tick(struct node *node)
{
    struct audit *audit = &node->local->audit;
    bool busy = node->local->executor.calls - audit->calls > BUSY_CALLS;

    if (audit->at > node->now)
        return;
    audit->calls = node->local->executor.calls;
    audit->at = node->now + LOOK_MS;
    if (!node->local->executor.published || !cib_replica_in_sync(node->replica) || node->farewell)
        return;
    if (!audit->differed && node->now - audit->last < ALWAYS_MS &&
        (busy || (!has_pending(own_history(node)) && !started_has_orphans(node))))
        return;
    audit->asked = true;
    executor_ask_history(node);
}

int64_t audit_deadline(const struct node *node)
{
    return node->local->audit.at;
}
