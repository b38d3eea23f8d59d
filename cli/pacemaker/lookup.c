/* lookup.c - finds the resources and nodes that a command line names; see lookup.h. */
#include "cli/pacemaker/lookup.h"

#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/sched/inspect.h"

bool lookup_is_resource(const xmlNode *element)
{
    static const char *const names[] = {"primitive", "group", "clone", "master", "bundle"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (hf_xml_is(element, names[i]))
            return true;
    return false;
}

bool lookup_is_clone(const xmlNode *element)
{
    return hf_xml_is(element, "clone") || hf_xml_is(element, "master");
}

bool lookup_names(const char *name, const char *id)
{
    size_t length = strlen(id);

    return strncmp(name, id, length) == 0 && (name[length] == '\0' || name[length] == ':');
}

static xmlNode *find_below(const xmlNode *parent, const char *id)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!lookup_is_resource(child))
            continue;

        xmlNode *found = lookup_names(id, hf_xml_get_or(child, "id", "")) ? child : find_below(child, id);

        if (found != NULL)
            return found;
    }
    return NULL;
}

xmlNode *lookup_resource(const xmlNode *cib, const char *id)
{
    return find_below(cib_section(cib, "resources"), id);
}

xmlNode *lookup_top(xmlNode *resource)
{
    while (lookup_is_resource(resource->parent))
        resource = resource->parent;
    return resource;
}

static bool is_tagged(const xmlNode *cib, const char *tag, const char *id)
{
    return hf_xml_child_by_id(hf_xml_child_by_id(cib_section(cib, "tags"), "tag", tag), "obj_ref", id) !=
           NULL;
}

bool filter_has_resource(const struct filter *filter, const char *id)
{
    const char *wanted = filter->resource;

    if (wanted == NULL || strcmp(wanted, "*") == 0 || lookup_names(id, wanted))
        return true;
    for (const xmlNode *at = lookup_resource(filter->cib, id); at != NULL && lookup_is_resource(at);
         at = at->parent) {
        const char *outer = hf_xml_get_or(at, "id", "");

        if (strcmp(outer, wanted) == 0 || is_tagged(filter->cib, wanted, outer))
            return true;
    }
    return false;
}

static bool accepts_resource(const void *context, const char *id)
{
    return filter_has_resource(context, id);
}

static bool accepts_node(const void *context, const struct status_node *node)
{
    const struct filter *filter = context;
    const char *wanted = filter->node;

    return wanted == NULL || strcmp(wanted, "*") == 0 || strcasecmp(wanted, node->name) == 0 ||
           is_tagged(filter->cib, wanted, node->id);
}

void filter_apply(const struct filter *filter, struct sched_output *output)
{
    if (filter->node != NULL || filter->resource != NULL)
        sched_restrict_status(output, &(struct sched_filter){accepts_node, accepts_resource, filter});
}
