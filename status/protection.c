/* protection.c - see protection.h. */
#include "status/protection.h"

#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/sched/history.h"
#include "fence/test.h"
#include "lib/xml.h"
#include "proto/attributes.h"
#include "proto/phrases.h"

static unsigned configured_means(const struct status_model *model, const struct fence_config *config,
                                 const struct status_node *node, const xmlNode *state)
{
    unsigned watchdog =
        strcmp(hf_xml_get_or(state, NODE_WATCHDOG, "0"), "0") != 0 ? PROTECTED_BY_WATCHDOG : 0;

    if (!model->fencing_enabled)
        return strcmp(model->no_quorum_policy, "ignore") != 0 ? watchdog : 0;
    if (config->watchdog_timeout_ms == 0)
        watchdog = 0;
    for (size_t i = 0; i < config->n_devices; i++)
        if (fence_config_tries(config, config->devices[i], node->host != NULL ? node->host : node->name))
            return PROTECTED_BY_DEVICE | watchdog;
    return watchdog;
}

/* Returns the means that the last fence test has not ruled out. */
static unsigned working_means(const struct status_problems *problems, const char *node)
{
    for (size_t i = 0; i < problems->count; i++) {
        const struct status_problem *problem = &problems->item[i];

        if (problem->code != FINDING_FENCE_TEST_FAILED || strcmp(problem->node, node) != 0)
            continue;
        if (phrase_decode(PHRASE_IN_FENCE_TEST, problem->text).code == PHRASE_UNFENCEABLE)
            return 0;
        if (phrase_decode(PHRASE_IN_FENCE_TEST, problem->text).code == PHRASE_WATCHDOG_ONLY)
            return PROTECTED_BY_WATCHDOG;
    }
    return PROTECTED_BY_DEVICE | PROTECTED_BY_WATCHDOG;
}

bool status_is_unreported(const xmlNode *cib, const struct status_node *node)
{
    const xmlNode *state = cib_node_state(cib, node->name);

    return !node->online && hf_xml_child(state, "lrm") == NULL && hf_xml_get(state, NODE_WATCHDOG) == NULL;
}

/* Fencing by watchdog assumes that such a node is equipped like the others (daemon/node/quorum/selffence.c).
 */
static const struct status_node *example_for(const xmlNode *cib, const struct status_model *model,
                                             const struct status_node *node)
{
    for (int i = 0; model->fencing_enabled && status_is_unreported(cib, node) && i < model->n_nodes; i++)
        if (model->nodes[i].online)
            return &model->nodes[i];
    return node;
}

struct status_protection status_protection_read(const xmlNode *cib, const struct status_model *model,
                                                const struct status_problems *problems)
{
    struct fence_config *config = fence_config_read(hf_xml_child(cib, "configuration"), NULL, NULL, NULL);
    struct status_protection protection = {hf_calloc((size_t)model->n_nodes + 1, sizeof(unsigned)),
                                           (size_t)model->n_nodes, config->watchdog_timeout_ms};

    for (int i = 0; i < model->n_nodes; i++) {
        const struct status_node *node = &model->nodes[i];
        const xmlNode *state =
            hf_xml_child_by_id(hf_xml_child(cib, "status"), "node_state", example_for(cib, model, node)->id);

        protection.of_node[i] =
            configured_means(model, config, node, state) & working_means(problems, node->name);
    }
    fence_config_free(config);
    return protection;
}

bool status_relies_on_gate(const xmlNode *primitive)
{
    const char *needs = cib_meta(primitive, "requires");
    bool gated = false;

    hf_parse_bool(cib_meta(primitive, "gated"), &gated);
    return gated && needs != NULL && strcasecmp(needs, "lease") == 0 &&
           shared_storage_of(primitive, hf_xml_get_or(primitive, "id", "")) == NULL;
}

static bool needs_fencing(const xmlNode *primitive)
{
    const xmlNode *template = cib_template(primitive), *agent = template != NULL ? template : primitive;
    const char *needs = cib_meta(primitive, "requires");

    if (strcmp(hf_xml_get_or(agent, "class", ""), "stonith") == 0 ||
        (strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0 &&
         strcmp(hf_xml_get_or(agent, "type", ""), "VIP") == 0))
        return false;
    return needs == NULL || (strcmp(needs, "quorum") != 0 && strcmp(needs, "nothing") != 0);
}

bool status_is_exclusive(const xmlNode *primitive)
{
    return needs_fencing(primitive) && !status_relies_on_gate(primitive);
}

static bool ignores_failure(const xmlNode *primitive, const char *operation)
{
    const char *policy = cib_operation_meta(primitive, operation, "on-fail");

    return policy != NULL && strcasecmp(policy, "ignore") == 0;
}

bool status_ignores_failed_stop(const xmlNode *primitive)
{
    const xmlNode *top = primitive;

    while (cib_is_resource(top->parent))
        top = top->parent;
    return ignores_failure(primitive, "stop") ||
           (cib_is_promotable(top) && ignores_failure(primitive, "demote"));
}

/* The records name a clone's primitive, without the number of an instance. */
static bool record_names(const char *record, const char *id)
{
    size_t id_length = strcspn(id, ":");

    if (record != NULL && strcmp(record, HISTORY_PARKED_ALL) == 0)
        return true;
    for (const char *word = record; word != NULL && *word != '\0'; word += strspn(word, " ")) {
        size_t length = strcspn(word, " ");

        if (length == id_length && strncmp(word, id, length) == 0)
            return true;
        word += length;
    }
    return false;
}

static bool is_configured(const struct status_resource *list, int count, const char *id)
{
    for (int i = 0; i < count; i++)
        if (!list[i].removed &&
            (record_names(id, list[i].id) || is_configured(list[i].children, list[i].n_children, id)))
            return true;
    return false;
}

char *status_parked_but_deleted(const xmlNode *cib, const struct status_model *model,
                                const struct status_node *node)
{
    HF_CLEANUP(hf_freep)
    char *record = hf_strdup(cib_node_attribute(cib_node(cib, node->name), HISTORY_PARKED));
    struct hf_buf ids = {0};

    for (char *rest = record; rest != NULL && *rest != '\0';) {
        const char *id = strsep(&rest, " ");

        if (strcmp(id, HISTORY_PARKED_ALL) != 0 && !is_configured(model->resources, model->n_resources, id))
            hf_buf_printf(&ids, "%s%s", ids.length > 0 ? " " : "", id);
    }
    return ids.length > 0 ? hf_buf_take(&ids) : NULL;
}

/* A parked resource that was renamed may now have any id (daemon/sched/lease_holds.c). */
static bool record_is_outdated(const xmlNode *cib, const struct status_model *model,
                               const struct status_node *node)
{
    HF_CLEANUP(hf_freep) char *ids = status_parked_but_deleted(cib, model, node);

    return ids != NULL;
}

bool status_is_parked(const xmlNode *cib, const struct status_model *model,
                      const struct status_resource *resource, const struct status_node *node)
{
    const xmlNode *state = cib_node_state(cib, node->name);
    const char *record = cib_node_attribute(cib_node(cib, node->name), HISTORY_PARKED);

    if (record_names(record, resource->id) || (resource->waiting && record_is_outdated(cib, model, node)) ||
        record_names(cib_transient(state, HISTORY_PARKED_AT_LOSS), resource->id))
        return true;
    if (model->fencing_enabled || strcmp(model->no_quorum_policy, "ignore") == 0)
        return false;
    /* A node that does not use the node lease keeps the same resources, but writes no record. */
    if (!node->online || resource->waiting)
        return record_names(cib_transient(state, HISTORY_LOST_STOPS), resource->id);
    /* The other nodes go by the record, and cannot learn of a stop that fails without quorum. */
    if (hf_xml_get(state, NODE_LEASE_HOLD) != NULL || (resource->blocked && !model->have_quorum))
        return false;
    if (node->unmonitored)
        return model->maintenance_mode || strcmp(model->no_quorum_policy, "freeze") == 0;
    /* A resource with requires=lease is stopped when its lock is lost. */
    return !resource->managed || resource->blocked || node->maintenance ||
           (strcmp(model->no_quorum_policy, "freeze") == 0 &&
            (resource->required == NULL || strcasecmp(resource->required, "lease") != 0));
}
