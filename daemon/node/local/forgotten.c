/* forgotten.c - handles history that this node has lost, or can no longer trust.
 *
 * The node names the resources that it has started whenever it loses history, as with a restart of the runner
 * or a refresh.  The scheduler probes these resources even if probes are turned off, and disturbs nothing
 * until it has the results (daemon/sched/provisional.c). */
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

static void forgotten_free_entry(void *last_call, const xmlChar *resource)
{
    free(last_call);
}

void forgotten_order(struct node *node, const char *resource)
{
    struct executor *executor = &node->local->executor;

    if (executor->forgotten == NULL)
        executor->forgotten = xmlHashCreate(0);
    xmlHashUpdateEntry(executor->forgotten, BAD_CAST resource,
                       hf_memdup(&executor->calls, sizeof(executor->calls)), forgotten_free_entry);
    node_effect_add(node, NODE_FORGET)->resource = hf_strdup(resource);
}

bool forgotten_has_cancelled(const struct node *node, const struct operation *op)
{
    const uint64_t *last_call = xmlHashLookup(node->local->executor.forgotten, BAD_CAST op->resource);

    return last_call != NULL && op->interval_ms > 0 && op->call_id != 0 && op->call_id <= *last_call;
}

void forgotten_clear(struct executor *executor)
{
    xmlHashFree(HF_STEAL(executor->forgotten), forgotten_free_entry);
}

static void forgotten_announce_search(struct node *node, bool is_searching, struct hf_buf *update)
{
    char id[12];

    if (is_searching || node->local->is_search_announced ||
        cib_transient(node_cib_state(node, node->self), HISTORY_SEARCHING) != NULL)
        cib_status_set_attribute(update, node_id_text(node->self, id), HISTORY_SEARCHING,
                                 is_searching ? "true" : NULL);
    node->local->is_search_announced = is_searching;
}

void forgotten_settle(struct node *node)
{
    struct hf_buf update = {0};

    if (!node->local->is_search_announced || !executor_is_published(node) || started_searching(node))
        return;
    forgotten_announce_search(node, false, &update);
    node_status_update(node, &update, 0);
}

void forgotten_publish(struct node *node, struct hf_buf *update)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    char id[12];

    node_id_text(node->self, id);
    forgotten_announce_search(node, started_has_orphans(node), update);
    started_list(node, &list, HISTORY_STARTED_BYTES_MAX);
    if (list.length > 0)
        cib_status_set_attribute(update, id, HISTORY_STARTED_HERE,
                                 list.length > HISTORY_STARTED_BYTES_MAX ? HISTORY_PARKED_ALL
                                                                         : hf_buf_text(&list));
    else if (cib_document_attribute(cib_replica_document(node->replica), id, HISTORY_STARTED_HERE) != NULL)
        cib_status_set_attribute(update, id, HISTORY_STARTED_HERE, NULL);
}

/* --- after an absence --- */

static bool forgotten_was_absent(const struct node *node)
{
    const xmlNode *state = node_cib_state(node, node->self);

    return strcmp(hf_xml_get_or(state, "join", ""), "member") != 0 ||
           cib_transient(state, NODE_LEFT_ALONE) != NULL;
}

static bool forgotten_is_configured(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));

    return cib_document_find(cib_replica_document(node->replica), id) != NULL;
}

/* An instance that no monitor watches may have been given another role, and has no promotion score.  A node
 * that is alone keeps such a history, because it may have to demote the instance at once.  The history of
 * a deleted resource stays too, because nothing else makes its replacement wait. */
static bool forgotten_is_doubtful(const struct node *node, const struct operation_result *entry)
{
    const struct operation *op = &entry->op;

    if (op->interval_ms > 0 || entry->status != RUNNER_DONE || leases_is_followed(node, op))
        return false;
    if (started_with(node, op->resource) != NULL)
        return op->promotable && node->n_members > 1 && forgotten_is_configured(node, op->resource);
    return operation_shown_state(op->task, entry->rc) == OPERATION_STOPPED;
}

/* A probe that has found the resource running stays in the history as if it had failed.  A failed stop
 * matters only while it is also the last stop. */
static bool forgotten_must_keep(const struct operation_result *entry)
{
    const struct operation *op = &entry->op;

    if (entry->history == RUNNER_FAILURE && strcmp(op->task, "stop") == 0)
        return false;
    if (op->interval_ms > 0 || entry->status != RUNNER_DONE ||
        strncmp(op->task, "migrate_", strlen("migrate_")) == 0)
        return true;
    return operation_result_failed(entry) &&
           !(strcmp(op->task, "monitor") == 0 &&
             (entry->rc == RUNNER_OCF_OK || entry->rc == RUNNER_OCF_RUNNING_PROMOTED));
}

/* A maintenance may have ended meanwhile, and the probes that follow it have missed this node. */
void forgotten_drop_doubtful(struct node *node, const struct operation_result *entries, size_t count,
                             xmlHashTable *omitted)
{
    xmlHashTable *kept;

    if (!forgotten_was_absent(node))
        return;
    kept = xmlHashCreate(0);
    for (const struct operation_result *entry = entries; entry < entries + count; entry++)
        if (forgotten_must_keep(entry))
            xmlHashAddEntry(kept, BAD_CAST entry->op.resource, kept);
    for (const struct operation_result *entry = entries; entry < entries + count; entry++) {
        const char *resource = entry->op.resource;

        if (forgotten_is_doubtful(node, entry) && xmlHashLookup(kept, BAD_CAST resource) == NULL &&
            xmlHashAddEntry(omitted, BAD_CAST resource, omitted) == 0)
            forgotten_order(node, resource);
    }
    xmlHashFree(kept, NULL);
}
