/* gate_marks.c - keeps a monitor's verification of the service gate for as long as that instance exists.
 *
 * The history loses the monitor's result when the instance fails, is cleaned up or begins to stop.  If the
 * node were lost then, the takeover would wait as it does without a gate. */
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"
#include "lib/xml_table.h"

static bool gate_marks_is_unmanaged(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), id);

    return !hf_xml_is(primitive, "primitive") || modes_is_unmanaged(node, primitive);
}

/* Whether the verified instance has ended, has left the gate, or may be replaced without a monitor noticing.
 */
static bool gate_marks_is_voided_by(const struct node *node, const struct operation_result *result)
{
    const struct operation *op = &result->op;

    if (result->status == RUNNER_CANCELLED)
        return gate_marks_is_unmanaged(node, op->resource);
    if (leases_is_gain(op))
        return true;
    if (result->status != RUNNER_DONE)
        return false;
    if (strcmp(op->task, "stop") == 0 || strcmp(op->task, "demote") == 0)
        return result->rc == RUNNER_OCF_OK;
    if (strcmp(op->task, "monitor") != 0)
        return false;
    if (op->interval_ms == 0)
        return result->rc != (op->promotable ? RUNNER_OCF_RUNNING_PROMOTED : RUNNER_OCF_OK);
    return result->rc == RUNNER_OCF_OK || result->rc == RUNNER_OCF_RUNNING_PROMOTED ||
           result->rc == RUNNER_OCF_DEGRADED || result->rc == RUNNER_OCF_DEGRADED_PROMOTED;
}

static void gate_marks_set(struct node *node, const char *resource, const char *value, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_GATED "%s", resource);
    char id[12];

    cib_status_set_attribute(update, node_id_text(node->self, id), name, value);
}

/* A mark may still be on its way, so the CIB does not tell whether there is one to remove. */
void gate_marks_note(struct node *node, const struct operation_result *result, struct hf_buf *update)
{
    xmlHashTable *marked = node->local->executor.gate_marks;
    const char *resource = result->op.resource;

    if (result->gated && marked != NULL) {
        xmlHashAddEntry(marked, BAD_CAST resource, marked);
        gate_marks_set(node, resource, "true", update);
    } else if (xmlHashLookup(marked, BAD_CAST resource) != NULL && gate_marks_is_voided_by(node, result)) {
        xmlHashRemoveEntry(marked, BAD_CAST resource, NULL);
        gate_marks_set(node, resource, NULL, update);
    }
}

struct renewal {
    struct node *node;
    struct hf_buf *update;
};

static void gate_marks_renew(void *payload, void *data, const xmlChar *resource)
{
    const struct renewal *renewal = data;

    gate_marks_set(renewal->node, (const char *)resource, "true", renewal->update);
}

/* This daemon has seen every operation since it made a mark, even those that a new runner does not know. */
void gate_marks_publish(struct node *node, const struct operation_result *entries, size_t count,
                        struct hf_buf *update)
{
    struct executor *executor = &node->local->executor;

    if (executor->gate_marks == NULL)
        executor->gate_marks = xmlHashCreate(0);
    CIB_EACH_TRANSIENT (pair, node_cib_state(node, node->self), HISTORY_GATED)
        gate_marks_set(node, pair.name + strlen(HISTORY_GATED), NULL, update);
    hf_xml_table_scan(executor->gate_marks, gate_marks_renew, &(struct renewal){node, update});
    for (const struct operation_result *entry = entries; entry < entries + count; entry++)
        if (entry->gated && !leases_is_followed(node, &entry->op))
            gate_marks_note(node, entry, update);
    for (const struct operation_result *entry = entries; entry < entries + count; entry++)
        if (!entry->gated && entry->op.interval_ms > 0 && !leases_is_followed(node, &entry->op))
            gate_marks_note(node, entry, update);
}
