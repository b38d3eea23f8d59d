/* alert_watch.c - detects alert events in the updates applied to the CIB (daemon/node/alert/alert.h).
 *
 * Every member applies the same updates, so each sees every event.  As in Pacemaker, agents run on all
 * members for node and fencing events, on the operation's node for resource events, and on one node (here the
 * coordinator) for attribute events.  A VIP move by the guards appears in the history like any operation.
 *
 * An update may repeat old information, because a joining daemon publishes its whole status.  A hash table
 * remembers the reported events.  At worst, a collision causes a duplicate alert. */
#include "daemon/cib/query.h"
#include "daemon/node/alert/alert.h"
#include "daemon/node/alert/private.h"
#include "daemon/node/local/local.h"
#include "daemon/sched/history.h"
#include "lib/balancer.h"
#include "lib/fnv.h"

enum { REMEMBERED = 4096 };

/* The attribute's name prefix in the status section. */
#define BALANCER_NEWS HISTORY_PRIVATE HF_BALANCER_NEWS

struct node_seen {
    char *id;
    bool member;
};

/* An attribute that outlives a restart of its node. */
struct lasting {
    char *node, *name, *value;
    bool still_there;
};

struct alert_watch {
    int64_t began; /* epoch seconds: older results are not reported */
    uint64_t told[REMEMBERED];
    struct node_seen *nodes;
    size_t n_nodes, nodes_capacity;
    struct lasting *lasting;
    size_t n_lasting, lasting_capacity;
    bool lasting_known;
};

/* --- suppressing duplicates --- */

static uint64_t hash_add(uint64_t hash, const char *text)
{
    return hf_fnv64_text(hf_fnv64_text(hash, text == NULL ? "\1" : text), "\xff");
}

static uint64_t hash_of(const char *const *words, size_t count)
{
    uint64_t hash = UINT64_C(14695981039346656037);

    for (size_t i = 0; i < count; i++)
        hash = hash_add(hash, words[i]);
    return hash;
}

/* Whether the subject's state differs from the last one reported. */
static bool is_news(struct alert_watch *watch, uint64_t subject, uint64_t state)
{
    uint64_t *told = &watch->told[subject % REMEMBERED], now = hash_add(subject, NULL) ^ state;
    bool news = *told != now;

    *told = now;
    return news;
}

/* --- reporting --- */

/* here: whether this node runs the agents for the event. */
static void tell(struct node *node, const struct alert_event *event, bool here)
{
    const struct alert_reader reader = delivery_reader(node);

    if (here)
        alert_calls(&reader, event);
    HF_XML_EACH (alert, reader.alerts, "alert")
        if (alert_collects(alert, event))
            batches_add(&node->alerts->batches, hf_xml_get_or(alert, "id", ""), event, node->now,
                        node->wall + node->utc_offset);
    delivery_forget_rules(node);
}

/* --- nodes --- */

static struct node_seen *find_seen(struct alert_watch *watch, const char *id)
{
    for (size_t i = 0; i < watch->n_nodes; i++)
        if (strcmp(watch->nodes[i].id, id) == 0)
            return &watch->nodes[i];
    hf_grow(&watch->nodes, &watch->nodes_capacity, watch->n_nodes + 1, sizeof(*watch->nodes));
    watch->nodes[watch->n_nodes] = (struct node_seen){.id = hf_strdup(id)};
    return &watch->nodes[watch->n_nodes++];
}

/* The name of a node whose id is in the CIB. */
static const char *name_of(const struct node *node, const char *id)
{
    const struct cib_document *document = cib_replica_document(node->replica);
    const xmlNode *state = cib_document_node_state(document, id);

    return hf_xml_get_or(state, "uname", id);
}

static void look_at_nodes(struct node *node)
{
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state") {
        bool member = strcmp(hf_xml_get_or(state, "crmd", ""), "online") == 0 &&
                      strcmp(hf_xml_get_or(state, "in_ccm", ""), "true") == 0;
        const char *id = hf_xml_get_or(state, "id", "");
        struct node_seen *seen = find_seen(node->alerts->watch, id);
        const struct alert_event event = {.kind = ALERT_NODE,
                                          .node = hf_xml_get_or(state, "uname", id),
                                          .node_id = id,
                                          .desc = member ? "member" : "lost"};

        if (seen->member == member)
            continue;
        seen->member = member;
        tell(node, &event, true);
    }
}

/* --- resources --- */

static int64_t number(const xmlNode *element, const char *name)
{
    int64_t value = 0;

    hf_parse_int64(hf_xml_get(element, name), &value);
    return value;
}

/* A resource that is restarted at once changes no finding, but its failure is still worth one alert an hour.
 */
static void note_failure(struct node *node, const struct alert_event *event)
{
    const char *subject[] = {"failure", event->resource, event->node};
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("%s failed on %s (%s)", event->resource, event->node,
                             alert_result_text(event->status, event->rc));

    verdicts_note(node, text,
                  is_news(node->alerts->watch, hash_of(subject, HF_ARRAY_LENGTH(subject)),
                          (uint64_t)(node->wall * 1000 / BATCH_REPEAT_MS)));
}

static void look_at_operation(struct node *node, const char *node_id, const char *resource, const xmlNode *op)
{
    const char *facts[] = {node_id,
                           resource,
                           hf_xml_get(op, "operation"),
                           hf_xml_get(op, "interval"),
                           hf_xml_get(op, "call-id"),
                           hf_xml_get(op, "rc-code"),
                           hf_xml_get(op, "op-status"),
                           hf_xml_get(op, "last-rc-change")};
    uint64_t result = hash_of(facts, HF_ARRAY_LENGTH(facts));
    struct node_key key = {.target_rc = 0};
    char self[12];
    struct alert_event event = {.kind = ALERT_RESOURCE,
                                .node = name_of(node, node_id),
                                .resource = resource,
                                .task = hf_xml_get_or(op, "operation", ""),
                                .rc = number(op, "rc-code"),
                                .status = number(op, "op-status"),
                                .interval_ms = number(op, "interval"),
                                .exec_time_ms = number(op, "exec-time")};

    if (event.status < 0 || number(op, "last-rc-change") < node->alerts->watch->began ||
        !is_news(node->alerts->watch, result, 0))
        return;
    if (node_key_parse(hf_xml_get_or(op, "transition-key", ""), &key))
        event.target_rc = key.target_rc;
    moves_operation(node, node_id, &event);
    if (node->alerts->wants_health && event.interval_ms > 0 && alert_event_is_bad(&event) &&
        event.rc != RUNNER_OCF_DEGRADED && event.rc != RUNNER_OCF_DEGRADED_PROMOTED)
        note_failure(node, &event);
    /* A probe that found what was expected is no event. */
    if (event.interval_ms == 0 && strcmp(event.task, "monitor") == 0 && event.status == 0 &&
        event.rc == event.target_rc)
        return;
    tell(node, &event, strcmp(node_id, node_id_text(node->self, self)) == 0);
}

/* A node has republished its history, which may include results from while its daemon was down. */
static void look_at_history(struct node *node, const char *node_id)
{
    const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), node_id);

    HF_XML_EACH (resource, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
        HF_XML_EACH (op, resource, "lrm_rsc_op")
            look_at_operation(node, node_id, hf_xml_get_or(resource, "id", ""), op);
}

/* --- fencing --- */

/* The description has Pacemaker's format, because alert agents parse it. */
static void look_at_fencing(struct node *node, const xmlNode *entry)
{
    const char *state = hf_xml_get_or(entry, "state", ""), *target = hf_xml_get_or(entry, "target", ""),
               *action = hf_xml_get_or(entry, "action", ""), *id = hf_xml_get_or(entry, "id", "");
    const char *facts[] = {"fencing", id, state, hf_xml_get(entry, "attempts"), hf_xml_get(entry, "time")};
    bool failed = strcmp(state, "failed") == 0;
    const char *reason = hf_xml_get_or(entry, "reason", "failed");
    HF_CLEANUP(hf_freep)
    char *desc = hf_asprintf("Operation %s of %s by %s for %s: %s (ref=%s)", action, target,
                             hf_xml_get_or(entry, "device", "<no-one>"), hf_xml_get_or(entry, "origin", "?"),
                             failed ? reason : "OK", id);
    const struct alert_event event = {
        .kind = ALERT_FENCING, .node = target, .task = action, .desc = desc, .rc = failed ? 1 : 0};

    if (strcmp(state, "pending") == 0 ||
        !is_news(node->alerts->watch, hash_of(facts, HF_ARRAY_LENGTH(facts)), 0))
        return;
    tell(node, &event, true);
    if (!failed) {
        HF_CLEANUP(hf_freep) char *text = hf_asprintf("%s was fenced (%s)", target, action);

        verdicts_note(node, text, true);
    }
}

/* --- attributes --- */

static void tell_attribute(struct node *node, const char *node_name, const char *node_id, const char *name,
                           const char *value)
{
    const struct alert_event event = {
        .kind = ALERT_ATTRIBUTE, .node = node_name, .node_id = node_id, .name = name, .value = value};

    tell(node, &event, node->is_dc);
}

/* --- real servers --- */

/* Handles one record (lib/balancer.h).  All directors see the same change, but it is reported only once. */
static void look_at_news(struct node *node, const char *node_id, const char *resource, char *record)
{
    const char *when = strsep(&record, "\t"), *what = strsep(&record, "\t"), *state = strsep(&record, "\t"),
               *good = strsep(&record, "\t");
    const char *subject[] = {"balancer", resource, what};
    HF_CLEANUP(hf_freep) char *desc = NULL;
    char self[12];
    int64_t time = 0;

    if (record == NULL || !hf_parse_int64(when, &time) || time < node->alerts->watch->began ||
        !is_news(node->alerts->watch, hash_of(subject, HF_ARRAY_LENGTH(subject)), hash_of(&state, 1)))
        return;
    desc = hf_asprintf(*record == '\0' ? "%s" : "%s (%s)", state, record);
    tell(node,
         &(struct alert_event){.kind = ALERT_RESOURCE,
                               .node = name_of(node, node_id),
                               .resource = resource,
                               .task = what,
                               .desc = desc,
                               .rc = strcmp(good, "1") == 0 ? 0 : 1},
         strcmp(node_id, node_id_text(node->self, self)) == 0);
}

static void look_at_balancer(struct node *node, const char *node_id, const char *resource, const char *news)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(news);
    char *rest = copy, *record;

    while ((record = strsep(&rest, "\n")) != NULL)
        look_at_news(node, node_id, resource, record);
}

/* --- transient and permanent attributes --- */

static void look_at_attribute(struct node *node, const char *node_id, const char *name)
{
    const char *value = cib_document_attribute(cib_replica_document(node->replica), node_id, name);
    const char *subject[] = {"attribute", node_id, name};

    if (strcmp(name, ALERT_REPORTED_ATTRIBUTE) == 0)
        verdicts_adopt(node, value);
    if (strncmp(name, NODE_VIP_ATTRIBUTE, strlen(NODE_VIP_ATTRIBUTE)) == 0)
        moves_vip(node, node_id, name + strlen(NODE_VIP_ATTRIBUTE));
    if (strncmp(name, BALANCER_NEWS, strlen(BALANCER_NEWS)) == 0 && value != NULL)
        look_at_balancer(node, node_id, name + strlen(BALANCER_NEWS), value);
    if (!hidden_attr_is(name) && strcmp(name, HISTORY_LOST) != 0 &&
        strncmp(name, NODE_VIP_ATTRIBUTE, strlen(NODE_VIP_ATTRIBUTE)) != 0 &&
        is_news(node->alerts->watch, hash_of(subject, HF_ARRAY_LENGTH(subject)), hash_of(&value, 1)))
        tell_attribute(node, name_of(node, node_id), node_id, name, value);
}

static void free_lasting(struct lasting *lasting)
{
    free(lasting->node);
    free(lasting->name);
    free(lasting->value);
}

static struct lasting *find_lasting(struct alert_watch *watch, const char *node_id, const char *name)
{
    for (size_t i = 0; i < watch->n_lasting; i++)
        if (strcmp(watch->lasting[i].node, node_id) == 0 && strcmp(watch->lasting[i].name, name) == 0)
            return &watch->lasting[i];
    return NULL;
}

static void note_lasting(struct node *node, const xmlNode *element, const char *name, const char *value)
{
    struct alert_watch *watch = node->alerts->watch;
    const char *id = hf_xml_get_or(element, "id", "");
    struct lasting *known = find_lasting(watch, id, name);

    if (known != NULL && strcmp(known->value, value) == 0) {
        known->still_there = true;
        return;
    }
    if (known == NULL) {
        hf_grow(&watch->lasting, &watch->lasting_capacity, watch->n_lasting + 1, sizeof(*watch->lasting));
        known = &watch->lasting[watch->n_lasting++];
        *known = (struct lasting){.node = hf_strdup(id), .name = hf_strdup(name)};
    }
    free(known->value);
    known->value = hf_strdup(value);
    known->still_there = true;
    if (watch->lasting_known)
        tell_attribute(node, hf_xml_get_or(element, "uname", id), id, name, value);
}

/* Permanent attributes are tracked only while an alert selects attribute events. */
static void look_at_configuration(struct node *node)
{
    struct alert_watch *watch = node->alerts->watch;
    const xmlNode *nodes =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "nodes");

    if (!alert_wanted(delivery_alerts(node), ALERT_ATTRIBUTE, NULL)) {
        watch->lasting_known = false;
        return;
    }
    for (size_t i = 0; i < watch->n_lasting; i++)
        watch->lasting[i].still_there = false;
    HF_XML_EACH (element, nodes, "node")
        CIB_EACH_PAIR (pair, element, CIB_ATTRIBUTES)
            note_lasting(node, element, pair.name, pair.value);
    for (size_t i = watch->n_lasting; i-- > 0;) {
        struct lasting gone = watch->lasting[i];

        if (gone.still_there)
            continue;
        watch->lasting[i] = watch->lasting[--watch->n_lasting];
        if (watch->lasting_known)
            tell_attribute(node, name_of(node, gone.node), gone.node, gone.name, NULL);
        free_lasting(&gone);
    }
    watch->lasting_known = true;
}

/* --- the interface --- */

static void look(void *context, const struct cib_status_seen *seen)
{
    struct node *node = context;

    switch (seen->kind) {
    case CIB_STATUS_NODE:
        node->alerts->publish = true; /* the update may have removed attributes */
        look_at_nodes(node);
        if (seen->name == NULL)
            look_at_history(node, seen->node_id);
        break;
    case CIB_STATUS_HISTORY:
        look_at_operation(node, seen->node_id, seen->resource, seen->entry);
        break;
    case CIB_STATUS_ATTRIBUTE:
        look_at_attribute(node, seen->node_id, seen->name);
        break;
    case CIB_STATUS_FENCING:
        if (seen->entry != NULL)
            look_at_fencing(node, seen->entry);
        break;
    case CIB_STATUS_HISTORY_REMOVED:
    case CIB_STATUS_TICKET:
        break;
    }
}

void watch_applied(struct node *node, const struct cib_update *update)
{
    if (update->configuration)
        look_at_configuration(node);
    if (update->status && update->bytes.length > 0)
        cib_status_update_each(update->bytes.data, update->bytes.length, look, node);
}

void watch_results(struct node *node, const struct cib_update *update)
{
    if (alert_wanted(delivery_alerts(node), ALERT_RESOURCE, NULL))
        watch_applied(node, update);
    else
        node->alerts->watch->began = node->wall;
}

void watch_in_sync(struct node *node)
{
    if (node->alerts->watch->began == 0)
        node->alerts->watch->began = node->wall;
    look_at_nodes(node);
    look_at_configuration(node);
}

struct alert_watch *watch_new(void)
{
    return hf_calloc(1, sizeof(struct alert_watch));
}

void watch_free(struct alert_watch *watch)
{
    for (size_t i = 0; i < watch->n_nodes; i++)
        free(watch->nodes[i].id);
    for (size_t i = 0; i < watch->n_lasting; i++)
        free_lasting(&watch->lasting[i]);
    free(watch->nodes);
    free(watch->lasting);
    free(watch);
}
