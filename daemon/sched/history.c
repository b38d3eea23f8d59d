/* history.c - see history.h. */
#include "daemon/sched/history.h"

#include <string.h>

#include "daemon/cib/pairs.h"
#include "lib/xml.h"

static bool same(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

xmlNode *history_node_state(xmlNode *cib, const char *node_id, const char *node_name, bool remote)
{
    xmlNode *status = hf_xml_ensure(cib, "status");

    HF_XML_EACH (state, status, "node_state")
        if (same(hf_xml_get(state, "uname"), node_name))
            return state;
    HF_XML_EACH (state, status, "node_state")
        if (same(hf_xml_get(state, "id"), node_id)) {
            hf_xml_set(state, "uname", node_name);
            return state;
        }
    xmlNode *state = hf_xml_add(status, "node_state");
    hf_xml_set(state, "id", node_id != NULL ? node_id : node_name);
    hf_xml_set(state, "uname", node_name);
    if (remote)
        hf_xml_set(state, "remote_node", "true");
    return state;
}

const xmlNode *history_resource(const xmlNode *node_state, const char *resource)
{
    const xmlNode *list = hf_xml_child(hf_xml_child(node_state, "lrm"), "lrm_resources");

    return hf_xml_child_by_id(list, "lrm_resource", resource);
}

const xmlNode *history_last(const xmlNode *lrm_resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s_last_0", hf_xml_get_or(lrm_resource, "id", ""));

    return hf_xml_child_by_id(lrm_resource, "lrm_rsc_op", id);
}

enum operation_state history_shown_state(const xmlNode *op)
{
    int64_t rc;

    return hf_parse_int64(hf_xml_get(op, "rc-code"), &rc)
               ? operation_shown_state(hf_xml_get_or(op, "operation", ""), (int)rc)
               : OPERATION_UNKNOWN;
}

bool history_shows_restart(const xmlNode *lrm_resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s_last_failure_0", hf_xml_get_or(lrm_resource, "id", ""));
    const xmlNode *last = history_last(lrm_resource);
    bool is_start = strcmp(hf_xml_get_or(last, "operation", ""), "start") == 0 &&
                    history_shown_state(last) == OPERATION_RUNNING;
    int64_t failure, start;

    return hf_parse_int64(hf_xml_get(hf_xml_child_by_id(lrm_resource, "lrm_rsc_op", id), "call-id"), &failure) &&
           hf_parse_int64(hf_xml_get(last, is_start ? "call-id" : HISTORY_START_CALL), &start) && start > failure;
}

static bool reports_role(const xmlNode *op, bool promoted)
{
    return history_shown_state(op) == (promoted ? OPERATION_PROMOTED : OPERATION_RUNNING);
}

bool history_shows_serving(const xmlNode *lrm_resource, bool promoted)
{
    const xmlNode *last = history_last(lrm_resource);
    int64_t since = 0, call = 0;

    hf_parse_int64(hf_xml_get(last, "call-id"), &since);
    HF_XML_EACH (op, lrm_resource, "lrm_rsc_op")
        if (hf_parse_int64(hf_xml_get(op, "call-id"), &call) && call > since && !reports_role(op, promoted))
            return false;
    return reports_role(last, promoted);
}

bool history_fencing_is_outdated(const xmlNode *node_state, const xmlNode *event)
{
    int64_t lost, time;

    return hf_parse_int64(hf_xml_get(node_state, HISTORY_LOST_AT), &lost) &&
           hf_parse_int64(hf_xml_get(event, "time"), &time) && time < lost;
}

static xmlNode *resource_entry(xmlNode *state, const struct history_place *place, const struct operation *op)
{
    xmlNode *lrm = hf_xml_ensure(state, "lrm");
    xmlNode *list = hf_xml_ensure(lrm, "lrm_resources"), *entry = NULL;

    if (hf_xml_get(lrm, "id") == NULL)
        hf_xml_set(lrm, "id", hf_xml_get(state, "id"));
    if (place->alias != NULL)
        entry = hf_xml_child_by_id(list, "lrm_resource", place->alias);
    if (entry == NULL)
        entry = place->resources != NULL ? xmlHashLookup(place->resources, BAD_CAST op->resource)
                                         : hf_xml_child_by_id(list, "lrm_resource", op->resource);
    if (entry != NULL)
        return entry;
    entry = hf_xml_add(list, "lrm_resource");
    if (place->resources != NULL)
        xmlHashAddEntry(place->resources, BAD_CAST op->resource, entry);
    hf_xml_set(entry, "id", op->resource);
    hf_xml_set(entry, "class", op->class);
    hf_xml_set(entry, "provider", same(op->provider, "") ? NULL : op->provider);
    hf_xml_set(entry, "type", op->type);
    return entry;
}

static int next_call_id(const xmlNode *entry)
{
    int64_t highest = 0, value;

    HF_XML_EACH_ANY (op, entry)
        if (hf_parse_int64(hf_xml_get_or(op, "call-id", ""), &value) && value > highest)
            highest = value;
    return (int)highest + 1;
}

static bool is_migration(const char *task)
{
    return same(task, "migrate_to") || same(task, "migrate_from");
}

/* It runs, and may fail soon: no failure, but the agent says why. */
static bool is_degraded(const struct operation_result *result)
{
    return result->status == RUNNER_DONE &&
           (result->rc == RUNNER_OCF_DEGRADED || result->rc == RUNNER_OCF_DEGRADED_PROMOTED);
}

static void write_times(xmlNode *xml, const struct operation_result *result)
{
    bool changed = result->op.interval_ms > 0 && result->rc_change_time > 0;

    if (result->start_time <= 0 && result->rc_change_time <= 0)
        return;
    hf_xml_setf(xml, "last-rc-change", "%lld",
                (long long)(changed ? result->rc_change_time : result->start_time));
    hf_xml_setf(xml, "exec-time", "%u", result->exec_ms);
    hf_xml_setf(xml, "queue-time", "%u", result->queue_ms);
}

/* The key of an operation that a node runs by itself names action 0 of transition 0. */
static void write_timeout(xmlNode *xml, const struct operation_result *result)
{
    static const char own[] = "0:0:";
    const struct operation *op = &result->op;

    if (result->status == RUNNER_PENDING && op->timeout_ms > 0 && strcmp(op->task, "monitor") != 0 &&
        strncmp(op->transition_key, own, strlen(own)) != 0)
        hf_xml_setf(xml, HISTORY_TIMEOUT, "%u", op->timeout_ms);
    else
        hf_xml_set(xml, HISTORY_TIMEOUT, NULL);
}

static void write_digests(xmlNode *xml, const struct operation *op)
{
    hf_xml_set(xml, "op-digest", op->digests.all);
    hf_xml_set(xml, "op-force-restart", op->digests.restart_list);
    hf_xml_set(xml, "op-restart-digest", op->digests.restart);
    hf_xml_set(xml, "op-secure-params", op->digests.secure_list);
    hf_xml_set(xml, "op-secure-digest", op->digests.secure);
    hf_xml_set(xml, HISTORY_DIGESTS, op->digests.of_start ? HISTORY_START : NULL);
}

static void write_migration(xmlNode *xml, const struct operation *op)
{
    bool has_nodes = is_migration(op->task) || operation_is_reservation(op);

    hf_xml_set(xml, "migrate_source", has_nodes ? operation_param(op, "CRM_meta_migrate_source") : NULL);
    hf_xml_set(xml, "migrate_target", has_nodes ? operation_param(op, "CRM_meta_migrate_target") : NULL);
}

static void write_move(xmlNode *xml, const struct operation_result *result)
{
    hf_xml_set(xml, HISTORY_TERM, NULL);
    if (result->term > 0)
        hf_xml_setf(xml, HISTORY_TERM, "%llu", (unsigned long long)result->term);
    hf_xml_set(xml, HISTORY_MOVED, result->moved ? HISTORY_GUARD : NULL);
}

static xmlNode *write_op(xmlNode *resource, const char *id, const struct history_place *place,
                         const struct operation_result *result)
{
    const struct operation *op = &result->op;
    xmlNode *xml = hf_xml_child_by_id(resource, "lrm_rsc_op", id);

    if (xml == NULL)
        xml = hf_xml_add(resource, "lrm_rsc_op");
    hf_xml_set(xml, "id", id);
    hf_xml_set(xml, "operation_key", op->key);
    hf_xml_set(xml, "operation", op->task);
    hf_xml_set(xml, "crm_feature_set", place->feature_set);
    hf_xml_set(xml, "transition-key", op->transition_key);
    hf_xml_setf(xml, "transition-magic", "%d:%d;%s", result->status, result->rc, op->transition_key);
    hf_xml_set(xml, "exit-reason", result->reason);
    hf_xml_set(xml, "on_node", place->node_name);
    hf_xml_setf(xml, "call-id", "%d", (int)op->call_id);
    hf_xml_setf(xml, "rc-code", "%d", result->rc);
    hf_xml_setf(xml, "op-status", "%d", result->status);
    hf_xml_setf(xml, "interval", "%u", op->interval_ms);
    write_times(xml, result);
    write_timeout(xml, result);
    write_migration(xml, op);
    write_digests(xml, op);
    write_move(xml, result);
    hf_xml_set(xml, HISTORY_GATE, result->gated ? "verified" : NULL);
    hf_xml_set(xml, HISTORY_LEASED, op->leased && op->interval_ms == 0 ? "true" : NULL);
    hf_xml_set(xml, HISTORY_WAS_PROMOTED, operation_param(op, HISTORY_STOPS_PROMOTED));
    hf_xml_set(xml, HISTORY_START_CALL, operation_param(op, RUNNER_START_CALL_PARAM));
    return xml;
}

/* A reload is remembered as a start that brought the new parameters, or, failed, as a failed monitor.  The
 * entry of a promoted instance must keep saying so, or another instance would be promoted too. */
static const char *recorded_task(const struct operation_result *result)
{
    if (result->status == RUNNER_DONE && operation_param(&result->op, HISTORY_RELOADS_PROMOTED) != NULL)
        return "promote";
    if (same(result->op.task, "reload") || same(result->op.task, "reload-agent"))
        return result->status == RUNNER_DONE ? "start" : "monitor";
    return result->op.task;
}

xmlNode *history_record(xmlNode *cib, const struct history_place *place,
                        const struct operation_result *result)
{
    struct operation_result entry = *result;
    struct operation *op = &entry.op;
    xmlNode *state = history_node_state(cib, place->remote ? place->node_name : place->node_id,
                                        place->node_name, place->remote);
    xmlNode *resource = resource_entry(state, place, op);
    bool notifies = same(op->task, "notify") && op->key != NULL;
    bool is_failure = operation_result_failed(result) && !is_migration(op->task) && !notifies;
    HF_CLEANUP(hf_freep) char *key = NULL, *made_up = NULL, *last = NULL, *failure = NULL;

    op->task = recorded_task(result);
    op->key = key = hf_asprintf("%s_%s_%u", op->resource, op->task, op->interval_ms);
    if (op->call_id == 0)
        op->call_id = (uint64_t)next_call_id(resource);
    if (op->transition_key == NULL)
        op->transition_key = made_up =
            hf_asprintf("%d:-1:%d:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx", (int)op->call_id, op->target_rc);
    if (entry.reason == NULL || (!is_failure && !is_degraded(result)))
        entry.reason = "";
    if (notifies)
        return write_op(resource, result->op.key, place, &entry);
    if (is_migration(op->task) || (op->interval_ms > 0 && !is_failure))
        return write_op(resource, key, place, &entry);
    last = hf_asprintf("%s_last_0", op->resource);
    if (!is_failure)
        return write_op(resource, last, place, &entry);
    failure = hf_asprintf("%s_last_failure_0", op->resource);
    xmlNode *written = write_op(resource, failure, place, &entry);
    return op->interval_ms == 0 ? write_op(resource, last, place, &entry) : written;
}

void history_attribute(xmlNode *cib, const char *node_id, const char *node_name, const char *name,
                       const char *value)
{
    xmlNode *state = history_node_state(cib, node_id, node_name, false);
    xmlNode *transient = hf_xml_ensure(state, "transient_attributes");
    xmlNode *set = hf_xml_ensure(transient, "instance_attributes");
    const char *id = hf_xml_get_or(state, "id", "");

    if (hf_xml_get(transient, "id") == NULL)
        hf_xml_set(transient, "id", id);
    if (hf_xml_get(set, "id") == NULL)
        hf_xml_setf(set, "id", "status-%s", id);
    cib_pair_set(set, name, value);
}
