/* strays.c - see strays.h.
 *
 * The node stops a second instance by itself, and the scheduler never sees it.  With two active instances,
 * the scheduler would stop both, because it cannot tell which one it has started. */
#include "daemon/node/local/strays.h"

#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "lib/duration.h"
#include "proto/runner/gate.h"
#include "proto/systemd/unit.h"

enum { STOP_AT_LEAST_MS = 100000 };           /* systemd kills a unit after 90 s by default */
enum { KEY_ACTION = 1, KEY_TRANSITION = -1 }; /* no other operation has this transition key */

static bool stray_is(const char *text, bool expected)
{
    bool value;

    return hf_parse_bool(text, &value) && value == expected;
}

static bool stray_meta_is(const xmlNode *primitive, const char *name, const char *expected)
{
    const char *value = cib_meta(primitive, name);

    return value != NULL && strcasecmp(value, expected) == 0;
}

const char *stray_agent(const xmlNode *primitive, const char *attribute)
{
    const xmlNode *template = cib_template(primitive);

    return hf_xml_get_or(template != NULL ? template : primitive, attribute, "");
}

bool stray_is_unit(const xmlNode *primitive)
{
    const char *class = stray_agent(primitive, "class");

    return (strcmp(class, "systemd") == 0 || strcmp(class, "service") == 0) &&
           unit_name_is_valid(stray_agent(primitive, "type"));
}

bool stray_is_gated(const xmlNode *primitive)
{
    return stray_is(cib_meta(primitive, "gated"), true) && stray_meta_is(primitive, "requires", "lease");
}

/* --- the other nodes --- */

/* Returns a member that runs the resource or is changing its state, or 0.  *started says whether the cluster
 * started it there, as opposed to a probe having found it.  An instance that is being stopped may be either.
 */
static uint32_t stray_owner(const struct node *node, const char *resource, bool *started)
{
    for (size_t i = 0; i < node->n_members; i++) {
        char id[12];
        const xmlNode *last = history_last(cib_document_history(
            cib_replica_document(node->replica), node_id_text(node->members[i].id, id), resource));
        const char *task = hf_xml_get_or(last, "operation", "");
        int64_t rc = RUNNER_OCF_ERROR;

        if (node->members[i].id == node->self || last == NULL)
            continue;
        hf_parse_int64(hf_xml_get(last, "rc-code"), &rc);
        *started = strcmp(task, "monitor") != 0 && (strcmp(task, "stop") != 0 || rc != RUNNER_OCF_PENDING);
        if (strcmp(task, "stop") == 0 ? rc != RUNNER_OCF_OK
                                      : rc == RUNNER_OCF_OK || (*started && rc == RUNNER_OCF_PENDING))
            return node->members[i].id;
    }
    return 0;
}

static bool stray_is_cloned(const xmlNode *primitive)
{
    return hf_xml_is(primitive->parent, "clone") || hf_xml_is(primitive->parent->parent, "clone");
}

/* Whether the cluster waits for this node's lease, for an operator or for the timed wait. */
static bool stray_awaits_absent(const struct node *node, uint32_t number)
{
    const xmlNode *state = node_cib_state(node, number);
    const char *lost = cib_transient(state, HISTORY_LOST);

    return !node_is_member(node, number) &&
           (parking_record_of(node, number) != NULL || cib_transient(state, HISTORY_LEASE_AWAITED) != NULL ||
            (lost != NULL && strcmp(lost, HISTORY_LOST_OVER) != 0));
}

static bool stray_may_run_on_absent(const struct node *node, const xmlNode *primitive)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (stray_awaits_absent(node, node->names[i].id) ||
            cib_transient(node_cib_state(node, node->names[i].id), HISTORY_LEFT_ALONE) != NULL)
            return !stray_meta_is(primitive, "requires", "nothing") &&
                   !stray_meta_is(primitive, "requires", "quorum");
    return false;
}

static bool stray_is_stopped_on(const struct node *node, uint32_t number, const char *resource)
{
    const xmlNode *state = node_cib_state(node, number);
    const xmlNode *last = history_last(history_resource(state, resource));

    if (stray_awaits_absent(node, number))
        return false;
    if (!node_is_member(node, number) && last == NULL)
        return true;
    return history_shown_state(last) == OPERATION_STOPPED;
}

bool stray_is_sole(const struct node *node, const xmlNode *primitive)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id != node->self &&
            !stray_is_stopped_on(node, node->names[i].id, hf_xml_get_or(primitive, "id", "")))
            return false;
    return cib_replica_quorate(node->replica) && !stray_is_cloned(primitive);
}

enum stray_verdict stray_judge(const struct node *node, const xmlNode *primitive)
{
    bool started;
    uint32_t owner = stray_owner(node, hf_xml_get_or(primitive, "id", ""), &started);

    if (modes_is_unmanaged(node, primitive))
        return STRAY_LEAVE;
    if (stray_is_cloned(primitive))
        return STRAY_PROBE;
    /* The owner may be in another partition. */
    if (owner == 0 && !cib_replica_quorate(node->replica) && own_lease_applies(node) &&
        !stray_meta_is(primitive, "requires", "nothing"))
        return STRAY_SECOND;
    if (owner == 0 && stray_may_run_on_absent(node, primitive))
        return STRAY_SECOND;
    if (owner == 0)
        return stray_is_gated(primitive) || stray_meta_is(primitive, "target-role", "stopped") ? STRAY_STOP
                                                                                               : STRAY_PROBE;
    if (modes_in_maintenance(node, owner))
        return STRAY_LEAVE;
    if (cib_meta(primitive, "multiple-active") != NULL && !stray_is_gated(primitive) &&
        !stray_meta_is(primitive, "multiple-active", "stop_unexpected"))
        return STRAY_PROBE;
    return STRAY_SECOND;
}

/* --- stopping --- */

static uint32_t stray_stop_timeout(const xmlNode *primitive)
{
    const char *timeout = cib_value(cib_section(primitive, "op_defaults"), CIB_META, "timeout", NULL);
    int64_t ms = 0;

    HF_XML_EACH (op, hf_xml_child(primitive, "operations"), "op")
        if (strcmp(hf_xml_get_or(op, "name", ""), "stop") == 0)
            timeout = hf_xml_get_or(op, "timeout", timeout);
    hf_duration_ms(timeout, HF_BARE_SECONDS, &ms);
    return ms < STOP_AT_LEAST_MS ? STOP_AT_LEAST_MS : ms > UINT32_MAX ? UINT32_MAX : (uint32_t)ms;
}

/* A former owner that rejoins must give way, because its successor's start may be waiting for the lock. */
static void stray_log_stop(struct node *node, const struct operation *stop)
{
    const struct operation *start = started_with(node, stop->resource);

    node_log(node, LOG_WARNING,
             abandoned_has(node, stop->resource) || (start != NULL && this_boot_has(node, start->call_id))
                 ? "%s: the unit %s still runs on this node, but another node is taking over; stopping it"
                 : "%s: the unit %s was started on this node, but not by the cluster; stopping it",
             stop->resource, stop->type);
}

void stray_stop(struct node *node, const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep)
    char *key = node_key_make(KEY_ACTION, KEY_TRANSITION, RUNNER_OCF_OK, node->config.uuid);
    HF_CLEANUP(operation_clear) struct operation stop = {0};

    operation_copy(&stop, &(struct operation){.resource = hf_xml_get_or(primitive, "id", ""),
                                              .task = "stop",
                                              .class = stray_agent(primitive, "class"),
                                              .provider = "",
                                              .type = stray_agent(primitive, "type"),
                                              .timeout_ms = stray_stop_timeout(primitive),
                                              .target_rc = RUNNER_OCF_OK,
                                              .transition_key = key});
    operation_add_param(&stop, UNIT_STRAY_PARAM, "true");
    if (stray_meta_is(primitive, "requires", "lease"))
        operation_add_param(&stop, "CRM_meta_requires", "lease");
    if (stray_is_gated(primitive))
        operation_add_param(&stop, GATE_PARAM, "true");
    stray_log_stop(node, &stop);
    node_record(node, (struct event_record){.kind = RECORD_DETAIL});
    executor_run(node, &stop);
    units_stopping(node, stop.resource, true);
}

bool stray_is_stop(const struct operation *op)
{
    struct node_key key;

    return strcmp(op->task, "stop") == 0 && node_key_parse(op->transition_key, &key) &&
           key.action == KEY_ACTION && key.transition == KEY_TRANSITION;
}

/* A start record on this node may date from before a reboot.  It still outweighs another node's probe, or a
 * refresh could stop the owner's instance in favour of a stray. */
bool stray_found_by_probe(struct node *node, const char *resource)
{
    const xmlNode *primitive = units_primitive(node, resource);
    bool started;

    if (primitive == NULL || stray_judge(node, primitive) != STRAY_SECOND ||
        stray_owner(node, resource, &started) == 0 || (!started && started_with(node, resource) != NULL))
        return false;
    stray_stop(node, primitive);
    return true;
}

/* --- rejoining --- */

/* Whether this last operation leaves a unit active that the cluster has not started here, or is stopping. */
static bool stray_is_doubtful(const struct operation_result *last)
{
    bool is_probe = strcmp(last->op.task, "monitor") == 0;

    if (last->status == RUNNER_PENDING)
        return is_probe || strcmp(last->op.task, "stop") == 0;
    return is_probe && last->status == RUNNER_DONE &&
           (last->rc == RUNNER_OCF_OK || last->rc == RUNNER_OCF_DEGRADED);
}

/* The owner's history has only a probe after a refresh or a maintenance.  That is enough if this node is
 * already stopping an instance that it has only found. */
static bool stray_has_owner_elsewhere(struct node *node, const char *resource, bool is_giving_way)
{
    const xmlNode *primitive = units_primitive(node, resource);
    bool started = false;

    return primitive != NULL && stray_judge(node, primitive) == STRAY_SECOND &&
           stray_owner(node, resource, &started) != 0 && (started || is_giving_way);
}

xmlHashTable *stray_find_in_history(struct node *node, const struct operation_result *entries, size_t count)
{
    xmlHashTable *found = xmlHashCreate(0), *started = xmlHashCreate(0);

    for (const struct operation_result *entry = entries; entry < entries + count; entry++) {
        bool is_giving_way;

        if (entry->op.interval_ms > 0)
            continue;
        if (strcmp(entry->op.task, "start") == 0)
            xmlHashAddEntry(started, BAD_CAST entry->op.resource, started);
        is_giving_way = strcmp(entry->op.task, "stop") == 0 &&
                        xmlHashLookup(started, BAD_CAST entry->op.resource) == NULL;
        if (stray_is_doubtful(entry) && stray_has_owner_elsewhere(node, entry->op.resource, is_giving_way))
            xmlHashAddEntry(found, BAD_CAST entry->op.resource, found);
        else
            xmlHashRemoveEntry(found, BAD_CAST entry->op.resource, NULL);
    }
    xmlHashFree(started, NULL);
    return found;
}
