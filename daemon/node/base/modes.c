/* modes.c - see modes.h. */
#include "daemon/node/base/modes.h"

#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/sched/dates.h"
#include "proto/attributes.h"

struct setting {
    const char *kind, *name;
    bool value;
};

static bool modes_says(const char *text, bool expected)
{
    bool value;

    return hf_parse_bool(text, &value) && value == expected;
}

static bool modes_may_hold(const struct node *node, const xmlNode *condition)
{
    bool needs_one = strcasecmp(hf_xml_get_or(condition, "boolean-op", "and"), "or") == 0;

    if (hf_xml_is(condition, "date_expression"))
        return sched_date_state(condition, node->wall, node->utc_offset) == SCHED_DATE_CURRENT;
    HF_XML_EACH_ANY (child, condition)
        if (modes_may_hold(node, child) == needs_one)
            return needs_one;
    return !needs_one || hf_xml_child(condition, NULL) == NULL;
}

static bool modes_rule_sets(const struct node *node, const xmlNode *owner, struct setting setting)
{
    CIB_EACH_PAIR (pair, owner, setting.kind) {
        const xmlNode *rule;

        if (strcmp(pair.name, setting.name) != 0 || !modes_says(pair.value, setting.value))
            continue;
        rule = hf_xml_child(pair.element->parent, "rule");
        if (rule != NULL && modes_may_hold(node, rule))
            return true;
    }
    return false;
}

static bool modes_is_on(const struct node *node, const xmlNode *owner, const char *kind, const char *name)
{
    return modes_says(cib_value(owner, kind, name, NULL), true) ||
           modes_rule_sets(node, owner, (struct setting){kind, name, true});
}

static bool modes_node_has(const struct node *node, uint32_t id, const char *name)
{
    return modes_says(cib_transient(node_cib_state(node, id), name), true) ||
           modes_is_on(node, cib_node(node_cib(node), node_name(node, id)), CIB_ATTRIBUTES, name);
}

static bool modes_resource_has(const struct node *node, const xmlNode *primitive, const char *name,
                               bool value)
{
    const struct setting setting = {CIB_META, name, value};

    for (const xmlNode *owner = primitive; !hf_xml_is(owner, "resources"); owner = owner->parent)
        if (modes_rule_sets(node, owner, setting))
            return true;
    return modes_says(cib_meta(primitive, name), value) ||
           modes_rule_sets(node, cib_template(primitive), setting) ||
           modes_rule_sets(node, cib_section(primitive, "rsc_defaults"), setting);
}

bool modes_in_standby(const struct node *node, uint32_t id)
{
    return modes_node_has(node, id, "standby");
}

bool modes_in_maintenance(const struct node *node, uint32_t id)
{
    return modes_node_has(node, id, "maintenance");
}

bool modes_is_all_unmanaged(const struct node *node)
{
    return modes_is_on(node, cib_section(node_cib(node), "crm_config"), CIB_PROPERTIES, "maintenance-mode") ||
           modes_in_maintenance(node, node->self);
}

bool modes_is_unmonitored(const struct node *node, const xmlNode *primitive)
{
    return modes_resource_has(node, primitive, "maintenance", true) || modes_is_all_unmanaged(node);
}

bool modes_is_unmanaged(const struct node *node, const xmlNode *primitive)
{
    return modes_resource_has(node, primitive, "is-managed", false) || modes_is_unmonitored(node, primitive);
}

bool modes_is_disabled(const struct node *node, const char *resource)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);
    const char *role = primitive != NULL ? cib_meta(primitive, "target-role") : "Stopped";

    return role != NULL && strcasecmp(role, "Stopped") == 0;
}

bool modes_is_to_stay_stopped(const struct node *node, const char *resource)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);
    bool is_restarting = false;

    if (primitive != NULL && cib_meta(primitive, NODE_CHECK_META) != NULL)
        hf_parse_bool(cib_own_value(primitive, CIB_META, NODE_RESTARTING_META), &is_restarting);
    return !is_restarting && modes_is_disabled(node, resource);
}

size_t modes_count_expired_locations(const struct node *node)
{
    size_t count = 0;

    HF_XML_EACH (location, cib_section(node_cib(node), "constraints"), "rsc_location")
        HF_XML_EACH (rule, location, "rule")
            count += !modes_may_hold(node, rule);
    return count;
}
