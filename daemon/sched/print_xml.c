/* print_xml.c - the cluster's state as XML, in the elements of crm_mon and crm_simulate. */
#include <stdio.h>

#include "daemon/sched/model.h"
#include "lib/secret.h"
#include "lib/xml.h"

static void set_bool(xmlNode *element, const char *name, bool value)
{
    hf_xml_set(element, name, value ? "true" : "false");
}

static void set_masked(xmlNode *element, const char *name, const char *text)
{
    HF_CLEANUP(hf_freep) char *masked = text != NULL ? hf_secret_masked(text) : NULL;

    hf_xml_set(element, name, masked);
}

static void xml_node(xmlNode *parent, const struct status_node *node)
{
    xmlNode *xml = hf_xml_add(parent, "node");

    hf_xml_set(xml, "name", node->name);
    hf_xml_set(xml, "id", node->id);
    set_bool(xml, "online", node->online);
    set_bool(xml, "standby", node->standby);
    set_bool(xml, "standby_onfail", node->standby_onfail);
    set_bool(xml, "maintenance", node->maintenance);
    set_bool(xml, "pending", node->pending);
    set_bool(xml, "unclean", node->unclean);
    hf_xml_set(xml, "health", node->health > 0 ? "green" : node->health < 0 ? "red" : "yellow");
    if (node->feature_set != NULL)
        hf_xml_set(xml, "feature_set", *node->feature_set == '\0' ? "<3.15.1" : node->feature_set);
    set_bool(xml, "shutdown", node->shutdown);
    set_bool(xml, "expected_up", node->expected_up);
    set_bool(xml, "is_dc", node->is_dc);
    hf_xml_setf(xml, "resources_running", "%d", node->n_resources);
    hf_xml_set(xml, "type", node->type == STATUS_NODE_CLUSTER ? "member" : "remote");
    if (node->type == STATUS_NODE_GUEST)
        hf_xml_set(xml, "id_as_resource", node->launcher);
}

static const struct status_node *find_node(const struct status_model *model, const char *name)
{
    for (int i = 0; i < model->n_nodes; i++)
        if (strcmp(model->nodes[i].name, name) == 0)
            return &model->nodes[i];
    return NULL;
}

static void xml_resource(xmlNode *parent, const struct status_model *model,
                         const struct status_resource *rsc);

static void xml_primitive(xmlNode *parent, const struct status_model *model,
                          const struct status_resource *rsc)
{
    xmlNode *xml = hf_xml_add(parent, "resource");

    hf_xml_set(xml, "id", rsc->id);
    hf_xml_set(xml, "resource_agent", rsc->agent);
    hf_xml_set(xml, "role", rsc->state);
    hf_xml_set(xml, "target_role", rsc->target_role);
    set_bool(xml, "active", rsc->active);
    set_bool(xml, "orphaned", rsc->removed);
    set_bool(xml, "blocked", rsc->blocked);
    hf_xml_set(xml, "maintenance", rsc->maintenance ? "true" : NULL);
    set_bool(xml, "managed", rsc->managed);
    set_bool(xml, "failed", rsc->failed);
    set_bool(xml, "failure_ignored", rsc->failure_ignored);
    hf_xml_setf(xml, "nodes_running_on", "%d", rsc->n_nodes);
    if (rsc->pending != NULL && strcmp(rsc->pending, "monitor") == 0)
        hf_xml_set(xml, "pending", "Monitoring");
    hf_xml_set(xml, "locked_to", rsc->locked_to);
    set_masked(xml, "description", rsc->description);
    for (int i = 0; i < rsc->n_nodes; i++) {
        const struct status_node *node = find_node(model, rsc->nodes[i]);
        xmlNode *where = hf_xml_add(xml, "node");
        hf_xml_set(where, "name", rsc->nodes[i]);
        hf_xml_set(where, "id", node == NULL ? rsc->nodes[i] : node->id);
        set_bool(where, "cached", node != NULL && node->online);
    }
}

static void xml_collective(xmlNode *xml, const struct status_resource *rsc)
{
    hf_xml_set(xml, "id", rsc->id);
    if (rsc->kind == STATUS_GROUP)
        hf_xml_setf(xml, "number_resources", "%d", rsc->n_children);
    if (rsc->kind == STATUS_CLONE)
        set_bool(xml, "multi_state", rsc->promotable);
    if (rsc->kind != STATUS_GROUP)
        set_bool(xml, "unique", rsc->unique);
    hf_xml_set(xml, "maintenance", rsc->maintenance ? "true" : NULL);
    set_bool(xml, "managed", rsc->managed);
    if (rsc->kind != STATUS_BUNDLE)
        set_bool(xml, "disabled", rsc->disabled);
    if (rsc->kind != STATUS_GROUP)
        set_bool(xml, "failed", rsc->failed);
    if (rsc->kind == STATUS_CLONE) {
        set_bool(xml, "failure_ignored", rsc->failure_ignored);
        hf_xml_set(xml, "target_role", rsc->target_role);
    }
    set_masked(xml, "description", rsc->description);
}

/* The agent of a replica's container says what the containers are: "ocf:heartbeat:docker". */
static const char *container_kind(const struct status_resource *bundle)
{
    for (int i = 0; bundle->n_children > 0 && i < bundle->children[0].n_children; i++) {
        const char *agent = bundle->children[0].children[i].agent;
        const char *type = agent == NULL ? NULL : strrchr(agent, ':');
        if (type != NULL && (strcmp(type, ":docker") == 0 || strcmp(type, ":podman") == 0))
            return type + 1;
    }
    return "unknown";
}

static void xml_bundle(xmlNode *parent, const struct status_model *model, const struct status_resource *rsc)
{
    xmlNode *xml = hf_xml_add(parent, "bundle");

    xml_collective(xml, rsc);
    hf_xml_set(xml, "type", container_kind(rsc));
    hf_xml_set(xml, "image", rsc->image);
    for (int i = 0; i < rsc->n_children; i++) {
        xmlNode *replica = hf_xml_add(xml, "replica");
        hf_xml_setf(replica, "id", "%d", i);
        for (int part = 0; part < rsc->children[i].n_children; part++)
            xml_resource(replica, model, &rsc->children[i].children[part]);
    }
}

static void xml_resource(xmlNode *parent, const struct status_model *model, const struct status_resource *rsc)
{
    if (rsc->kind == STATUS_BUNDLE) {
        xml_bundle(parent, model, rsc);
        return;
    }
    if (rsc->kind == STATUS_PRIMITIVE) {
        xml_primitive(parent, model, rsc);
        return;
    }
    xmlNode *xml = hf_xml_add(parent, rsc->kind == STATUS_GROUP ? "group" : "clone");
    xml_collective(xml, rsc);
    for (int i = 0; i < rsc->n_children; i++)
        xml_resource(xml, model, &rsc->children[i]);
}

static void xml_attributes(xmlNode *parent, struct sched_output *output)
{
    const struct status_model *model = sched_status(output);
    xmlNode *list = NULL;

    for (int i = 0; i < model->n_nodes; i++) {
        int n;
        const struct sched_attribute *at = sched_attributes(output, model->nodes[i].name, &n);
        if (n == 0)
            continue;
        list = list != NULL ? list : hf_xml_add(parent, "node_attributes");
        xmlNode *node = hf_xml_add(list, "node");
        hf_xml_set(node, "name", model->nodes[i].name);
        for (int a = 0; a < n; a++) {
            xmlNode *attribute = hf_xml_add(node, "attribute");
            hf_xml_set(attribute, "name", at[a].name);
            set_masked(attribute, "value", at[a].value);
            if (at[a].is_ping)
                hf_xml_setf(attribute, "expected", "%d", at[a].expected);
        }
    }
}

/* Uses the format of ctime(), or ISO 8601 with a time zone. */
static void time_text(const struct sched_output *output, int64_t when, bool zone, char text[64])
{
    static const char days[][4] = {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
    static const char months[][4] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                     "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    int offset = output->run.input->utc_offset, minutes = (offset < 0 ? -offset : offset) / 60;
    struct calendar c;

    sc_calendar(when, offset, &c);
    if (!zone)
        snprintf(text, 64, "%s %s %2d %02d:%02d:%02d %lld", days[c.weekday - 1], months[c.month - 1], c.day,
                 c.hour, c.minute, c.second, (long long)c.year);
    else if (offset == 0)
        snprintf(text, 64, "%lld-%02d-%02d %02d:%02d:%02dZ", (long long)c.year, c.month, c.day, c.hour,
                 c.minute, c.second);
    else
        snprintf(text, 64, "%lld-%02d-%02d %02d:%02d:%02d %c%02d%02d", (long long)c.year, c.month, c.day,
                 c.hour, c.minute, c.second, offset < 0 ? '-' : '+', minutes / 60, minutes % 60);
}

static void xml_failcounts(xmlNode *parent, struct sched_output *output)
{
    const struct status_model *model = sched_status(output);
    xmlNode *list = NULL;

    for (int i = 0; i < model->n_nodes && list == NULL; i++)
        if (model->nodes[i].online)
            list = hf_xml_add(parent, "node_history");
    for (int i = 0; i < model->n_nodes; i++) {
        int n;
        const struct sched_failcount *at = sched_failcounts(output, model->nodes[i].name, &n);
        if (n == 0)
            continue;
        xmlNode *node = hf_xml_add(list, "node");
        hf_xml_set(node, "name", model->nodes[i].name);
        for (int f = 0; f < n; f++) {
            xmlNode *history = hf_xml_add(node, "resource_history");
            char last[64];
            hf_xml_set(history, "id", at[f].resource);
            set_bool(history, "orphan", false);
            hf_xml_setf(history, "migration-threshold", "%d", at[f].threshold);
            hf_xml_setf(history, "fail-count", "%d", at[f].count);
            time_text(output, at[f].last, false, last);
            if (at[f].last > 0)
                hf_xml_set(history, "last-failure", last);
        }
    }
}

static void xml_failures(xmlNode *parent, const struct sched_output *output)
{
    const struct status_model *model = sched_status(output);
    xmlNode *list = model->n_failures > 0 ? hf_xml_add(parent, "failures") : NULL;

    for (int i = 0; i < model->n_failures; i++) {
        const struct status_failure *failure = &model->failures[i];
        xmlNode *xml = hf_xml_add(list, "failure");
        char when[64];
        hf_xml_set(xml, failure->key_is_id ? "id" : "op_key", failure->key);
        hf_xml_set(xml, "node", failure->node);
        hf_xml_set(xml, "exitstatus", failure->rc_text);
        set_masked(xml, "exitreason", failure->reasonless ? "none" : failure->exit_reason);
        hf_xml_setf(xml, "exitcode", "%d", failure->rc);
        hf_xml_setf(xml, "call", "%d", failure->call_id);
        hf_xml_set(xml, "status", failure->status == 0 ? "Done" : failure->status_text);
        if (failure->last_change <= 0)
            continue;
        time_text(output, failure->last_change, true, when);
        hf_xml_set(xml, "last-rc-change", when);
        hf_xml_setf(xml, "queued", "%lld", (long long)failure->queue_ms);
        hf_xml_setf(xml, "exec", "%lld", (long long)failure->exec_ms);
        hf_xml_setf(xml, "interval", "%lld", (long long)failure->interval_ms);
        hf_xml_set(xml, "task", failure->operation);
    }
}

/* --- each resource's operation history, in call order --- */

/* A pending operation has the call id -1, which sorts last when unsigned. */
static unsigned long call_of(const xmlNode *op)
{
    return (unsigned long)strtol(hf_xml_get_or(op, "call-id", "-1"), NULL, 10);
}

/* Omits notifications, and probes that found nothing. */
static bool is_worth_telling(const xmlNode *op)
{
    const char *task = hf_xml_get_or(op, "operation", "");
    bool once = strcmp(hf_xml_get_or(op, "interval", "0"), "0") == 0;

    if (strcmp(task, "notify") == 0)
        return false;
    return strcmp(task, "monitor") != 0 || !once || strcmp(hf_xml_get_or(op, "rc-code", ""), "7") != 0;
}

/* The operation after this one (NULL: the first), or NULL. */
static const xmlNode *next_operation(const xmlNode *history, const xmlNode *done)
{
    const xmlNode *next = NULL;

    HF_XML_EACH (op, history, "lrm_rsc_op")
        if (is_worth_telling(op) && (done == NULL || call_of(op) > call_of(done)) &&
            (next == NULL || call_of(op) < call_of(next)))
            next = op;
    return next;
}

static void xml_operation(const struct sched_output *output, xmlNode *parent, const xmlNode *op)
{
    xmlNode *xml = hf_xml_add(parent, "operation_history");
    const char *task = hf_xml_get_or(op, "operation", ""), *interval = hf_xml_get_or(op, "interval", "0");
    int64_t rc = 0, when = 0;
    char text[64];

    hf_parse_int64(hf_xml_get(op, "rc-code"), &rc);
    hf_xml_set(xml, "call", hf_xml_get_or(op, "call-id", "-1"));
    hf_xml_set(xml, "task", strcmp(task, "monitor") == 0 && strcmp(interval, "0") == 0 ? "probe" : task);
    hf_xml_setf(xml, "rc", "%lld", (long long)rc);
    hf_xml_set(xml, "rc_text", sc_rc_text((int)rc));
    if (strcmp(interval, "0") != 0)
        hf_xml_setf(xml, "interval", "%sms", interval);
    if (!hf_parse_int64(hf_xml_get(op, "last-rc-change"), &when) || when <= 0)
        return;
    time_text(output, when, false, text);
    hf_xml_set(xml, "last-rc-change", text);
    hf_xml_setf(xml, "exec-time", "%sms", hf_xml_get_or(op, "exec-time", "0"));
    hf_xml_setf(xml, "queue-time", "%sms", hf_xml_get_or(op, "queue-time", "0"));
}

static void xml_history(struct sched_output *output, xmlNode *node, const xmlNode *history)
{
    const char *id = hf_xml_get_or(history, "id", "");
    struct resource *rsc = sc_names_get(&output->run.rsc_by_id, id);
    const xmlNode *op = next_operation(history, NULL);
    int n;
    const struct sched_failcount *failures = sched_failcounts(output, hf_xml_get_or(node, "name", ""), &n);

    if (rsc == NULL)
        rsc = sc_names_get(&output->run.rsc_by_history, id);
    if (op == NULL)
        return;

    xmlNode *xml = hf_xml_add(node, "resource_history");

    hf_xml_set(xml, "id", id);
    set_bool(xml, "orphan", rsc == NULL);
    if (rsc != NULL)
        hf_xml_setf(xml, "migration-threshold", "%d", rsc->ban_after_failures);
    for (int i = 0; rsc != NULL && i < n; i++) {
        if (strcmp(failures[i].resource, id) != 0)
            continue;
        char last[64];
        hf_xml_setf(xml, "fail-count", "%d", failures[i].count);
        time_text(output, failures[i].last, false, last);
        if (failures[i].last > 0)
            hf_xml_set(xml, "last-failure", last);
    }
    for (; op != NULL; op = next_operation(history, op))
        xml_operation(output, xml, op);
}

static void xml_histories(xmlNode *parent, struct sched_output *output)
{
    const struct status_model *model = sched_status(output);
    xmlNode *list = hf_xml_add(parent, "node_history");

    for (int i = 0; i < model->n_nodes; i++) {
        const struct node *node = sc_node_find(&output->run, model->nodes[i].name);
        if (node == NULL || !node->online || node->state == NULL)
            continue;
        xmlNode *xml = hf_xml_add(list, "node");
        hf_xml_set(xml, "name", model->nodes[i].name);
        HF_XML_EACH (history, hf_xml_child(hf_xml_child(node->state, "lrm"), "lrm_resources"), "lrm_resource")
            xml_history(output, xml, history);
        if (xml->children == NULL)
            hf_xml_remove(xml);
    }
}

/* --- entry point --- */

void sched_print_xml(struct sched_output *output, unsigned flags, xmlNode *parent)
{
    const struct status_model *model = sched_status(output);
    xmlNode *list = hf_xml_add(parent, "nodes");

    for (int i = 0; i < model->n_nodes; i++)
        xml_node(list, &model->nodes[i]);
    list = hf_xml_add(parent, "resources");
    for (int i = 0; i < model->n_resources; i++)
        if (!model->resources[i].removed || model->resources[i].active)
            xml_resource(list, model, &model->resources[i]);
    if (flags & STATUS_SHOW_ATTRIBUTES)
        xml_attributes(parent, output);
    if (flags & STATUS_SHOW_OPERATIONS)
        xml_histories(parent, output);
    else if (flags & STATUS_SHOW_FAILCOUNTS)
        xml_failcounts(parent, output);
    if (flags & STATUS_SHOW_FAILED)
        xml_failures(parent, output);
}
