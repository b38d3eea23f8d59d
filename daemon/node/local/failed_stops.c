/* failed_stops.c - ends the block after a failed stop once the resource has stopped after all.
 *
 * A stop often times out just before the service exits.  Without fencing, the resource would then stay down
 * until an administrator cleaned it up.  The node therefore keeps probing it, without recording the results.
 * When a probe finds nothing, the node repeats the stop.  Only the success of that stop lifts the block,
 * because a probe does not show that the agent has undone everything.
 *
 * An agent that has crashed or could not be run has said nothing about the resource, so that stop is repeated
 * without a probe.
 *
 * The stop of a VIP fails only for lack of a guard, and the guard's answer to a probe is conclusive.  Such a
 * failure is therefore cleaned up when the guard is back.  So is the stop that has followed a failed probe,
 * because the node has started nothing that would have to be undone. */
#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

enum { SOONEST_MS = 2000, LATEST_MS = 30000, REPEAT_LATEST_MS = 600000 };

struct failed_stop {
    struct failed_stop *next;
    char *resource;
    int64_t since, due; /* ms */
    bool has_crashed;
};

static struct failed_stop **failed_stops_find(struct node *node, const char *resource)
{
    struct failed_stop **link = &node->local->failed_stops;

    while (*link != NULL && strcmp((*link)->resource, resource) != 0)
        link = &(*link)->next;
    return link;
}

static void failed_stops_remove(struct failed_stop **link)
{
    struct failed_stop *entry = *link;

    *link = entry->next;
    free(entry->resource);
    free(entry);
}

static int64_t failed_stops_due(const struct node *node, int64_t wait_ms, int64_t latest_ms)
{
    return node->now + (wait_ms < SOONEST_MS ? SOONEST_MS : wait_ms > latest_ms ? latest_ms : wait_ms);
}

/* A missing agent has its own search (start_records.c). */
static bool failed_stops_concerns(const struct operation_result *result)
{
    const struct operation *op = &result->op;

    return strcmp(op->task, "stop") == 0 && executor_records(result) && result->status != RUNNER_PENDING &&
           result->status != RUNNER_NOT_INSTALLED && result->rc != RUNNER_OCF_NOT_INSTALLED &&
           strcmp(op->class, "stonith") != 0;
}

void failed_stops_note(struct node *node, const struct operation_result *result)
{
    bool is_start = strcmp(result->op.task, "start") == 0; /* a cleanup can end a block without a stop */
    struct failed_stop **link;

    if (!is_start && !failed_stops_concerns(result))
        return;
    link = failed_stops_find(node, result->op.resource);
    if (is_start || !operation_result_failed(result)) {
        if (*link != NULL)
            failed_stops_remove(link);
        return;
    }
    if (*link == NULL) {
        *link = hf_calloc(1, sizeof(**link));
        **link = (struct failed_stop){.resource = hf_strdup(result->op.resource), .since = node->now};
    }
    (*link)->has_crashed = result->status == RUNNER_ERROR;
    /* A stop that keeps failing raises an alert each time, so the pause doubles. */
    (*link)->due = failed_stops_due(node, node->now - (*link)->since, REPEAT_LATEST_MS);
}

bool failed_stops_has(const struct node *node, const char *resource)
{
    const struct failed_stop *entry = node->local->failed_stops;

    while (entry != NULL && strcmp(entry->resource, resource) != 0)
        entry = entry->next;
    return entry != NULL;
}

/* --- whether the node may act --- */

/* An explicit on-fail=block asks for what Pacemaker does. */
bool failed_stops_are_left_to_operator(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), id);
    const char *on_fail;

    if (node_fencing_enabled(node))
        return true;
    if (!hf_xml_is(primitive, "primitive"))
        return modes_is_all_unmanaged(node);
    on_fail = cib_operation_meta(primitive, "stop", "on-fail");
    return modes_is_unmanaged(node, primitive) ||
           (on_fail != NULL && (strcasecmp(on_fail, "block") == 0 || strcasecmp(on_fail, "ignore") == 0));
}

static bool failed_stops_is_last(const struct node *node, const char *resource)
{
    const xmlNode *last = history_last(executor_history_of(node, resource));
    int64_t rc = RUNNER_OCF_OK;

    hf_parse_int64(hf_xml_get(last, "rc-code"), &rc);
    return strcmp(hf_xml_get_or(last, "operation", ""), "stop") == 0 && rc != RUNNER_OCF_OK;
}

static bool failed_stops_may_act(const struct node *node, const char *resource)
{
    return node->local->executor.attached && node->local->executor.known && !node->farewell &&
           !own_lease_is_stopping(node) && !started_is_ending(node, resource) &&
           failed_stops_is_last(node, resource) && !failed_stops_are_left_to_operator(node, resource);
}

/* --- probing and stopping --- */

static void failed_stops_look_again(struct node *node, struct failed_stop *entry)
{
    const struct operation *start = started_with(node, entry->resource);
    bool may_run = start != NULL && !vip_is(start->class, start->provider, start->type);

    if (may_run && entry->has_crashed) {
        entry->has_crashed = false;
        node_log(node, LOG_NOTICE, "repeating the stop of %s, which its agent did not complete",
                 entry->resource);
        leases_stop_again(node, entry->resource);
    } else if (may_run) {
        started_recheck(node, entry->resource);
    } else if (start == NULL || vip_guard_answers(node)) {
        node_cleanup(node, entry->resource, false, false);
    } else {
        entry->due = node->now + SOONEST_MS;
    }
}

void failed_stops_tick(struct node *node)
{
    for (struct failed_stop **link = &node->local->failed_stops, *entry; (entry = *link) != NULL;) {
        if (entry->due <= node->now && started_with(node, entry->resource) == NULL &&
            !failed_stops_is_last(node, entry->resource)) {
            failed_stops_remove(link);
            continue;
        }
        if (entry->due <= node->now) {
            entry->due = failed_stops_due(node, (node->now - entry->since) / 4, LATEST_MS);
            if (failed_stops_may_act(node, entry->resource) && !started_is_probed(node, entry->resource))
                failed_stops_look_again(node, entry);
        }
        link = &entry->next;
    }
}

void failed_stops_found_nothing(struct node *node, const char *resource)
{
    if (!failed_stops_may_act(node, resource) || started_with(node, resource) == NULL)
        return;
    node_log(node, LOG_NOTICE, "%s no longer runs on this node: repeating the stop that has failed",
             resource);
    leases_stop_again(node, resource);
}

int64_t failed_stops_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (const struct failed_stop *entry = node->local->failed_stops; entry != NULL; entry = entry->next)
        if (entry->due < deadline)
            deadline = entry->due;
    return deadline;
}

void failed_stops_free(struct node *node)
{
    while (node->local->failed_stops != NULL)
        failed_stops_remove(&node->local->failed_stops);
}
