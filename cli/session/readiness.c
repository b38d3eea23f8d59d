/* readiness.c - see readiness.h. */
#include "cli/session/readiness.h"

#include <string.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"
#include "lib/alloc.h"
#include "lib/xml.h"
#include "proto/attributes.h"

static const xmlNode *status_of(const xmlDoc *cib)
{
    return cib != NULL ? hf_xml_child(xmlDocGetRootElement(cib), "status") : NULL;
}

static enum condition_state condition_on(const xmlNode *state, const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", resource);

    return condition_parse(cib_transient(state, name)).state;
}

static bool is_unready_on(const xmlNode *state, const char *resource)
{
    return strcmp(hf_xml_get_or(state, "crmd", ""), "online") == 0 &&
           history_shown_state(history_last(history_resource(state, resource))) == OPERATION_RUNNING &&
           condition_on(state, resource) != CONDITION_UP;
}

static bool has_check(const xmlNode *resource)
{
    const char *check = hf_xml_is(resource, "primitive") ? cib_meta(resource, NODE_CHECK_META) : NULL;

    return check != NULL && *check != '\0';
}

static bool is_on(const char *value)
{
    bool on = false;

    return hf_parse_bool(value, &on) && on;
}

/* A node publishes no result of a check during a maintenance. */
static bool is_in_maintenance(const xmlNode *state, const xmlNode *primitive)
{
    const xmlNode *root = xmlDocGetRootElement(state->doc);

    return is_on(cib_property(root, "maintenance-mode")) || is_on(cib_meta(primitive, "maintenance")) ||
           is_on(cib_transient(state, "maintenance")) ||
           is_on(cib_node_attribute(cib_node(root, hf_xml_get_or(state, "uname", "")), "maintenance"));
}

/* Whether the instance was already failing the same check. */
static bool was_unready(const xmlDoc *before, const char *node, const xmlNode *primitive)
{
    const char *resource = hf_xml_get_or(primitive, "id", "");
    const xmlNode *old = before != NULL ? resource_in(before, resource) : NULL;

    if (old == NULL || !has_check(old) ||
        strcmp(cib_meta(old, NODE_CHECK_META), cib_meta(primitive, NODE_CHECK_META)) != 0)
        return false;
    HF_XML_EACH (state, status_of(before), "node_state")
        if (strcmp(hf_xml_get_or(state, "uname", ""), node) == 0)
            return is_unready_on(state, resource);
    return false;
}

static struct unready find_instance(const xmlDoc *before, const xmlDoc *cib, const xmlNode *primitive)
{
    const char *resource = hf_xml_get_or(primitive, "id", "");

    HF_XML_EACH (state, status_of(cib), "node_state") {
        const char *node = hf_xml_get_or(state, "uname", "");

        if (is_unready_on(state, resource) && !is_in_maintenance(state, primitive) &&
            !was_unready(before, node, primitive))
            return (struct unready){resource, node, condition_on(state, resource) != CONDITION_UNKNOWN};
    }
    return (struct unready){0};
}

/* A clone is left out, because its VIP goes only where it has passed. */
static struct unready find_among(const xmlDoc *before, const xmlDoc *cib, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        struct unready found = {0};

        if (hf_xml_is(child, "group"))
            found = find_among(before, cib, child);
        else if (has_check(child))
            found = find_instance(before, cib, child);
        if (found.resource != NULL)
            return found;
    }
    return (struct unready){0};
}

struct unready readiness_find(const xmlDoc *before, const xmlDoc *cib)
{
    if (cib == NULL)
        return (struct unready){0};
    return find_among(before, cib, cib_section(xmlDocGetRootElement(cib), "resources"));
}
