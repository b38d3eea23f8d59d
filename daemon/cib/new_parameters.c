/* new_parameters.c - see new_parameters.h. */
#include "daemon/cib/new_parameters.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "lib/alloc.h"

static const struct {
    const char *name;
    const char *harmless; /* the value that older versions implement, or "" */
} parameters[] = {
    {"announce", "arp"},  {"announce_step", ""}, {"forward", "false"},
    {"prepare_step", ""}, {"probe_port", ""},    {"track_check", ""},
};

static bool is_vip(const xmlNode *primitive)
{
    const xmlNode *agent = hf_xml_get(primitive, "class") != NULL ? primitive : cib_template(primitive);

    return strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(agent, "type", ""), "VIP") == 0;
}

/* A value counts even if it is overridden or depends on a rule. */
static const char *new_parameter_in(const xmlNode *owner)
{
    CIB_EACH_PAIR (pair, owner, CIB_PARAMETERS)
        for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++)
            if (strcmp(pair.name, parameters[i].name) == 0 && *pair.value != '\0' &&
                strcmp(pair.value, parameters[i].harmless) != 0)
                return parameters[i].name;
    return NULL;
}

static void visit_resource(const xmlNode *resource, const xmlNode *outermost,
                           cib_new_parameter_visitor *visit, void *context)
{
    const char *name;

    if (hf_xml_is(resource, "clone") || hf_xml_is(resource, "group"))
        HF_XML_EACH_ANY (child, resource)
            visit_resource(child, outermost, visit, context);
    if (!hf_xml_is(resource, "primitive") || !is_vip(resource))
        return;
    name = new_parameter_in(cib_template(resource));
    for (const xmlNode *owner = resource; name == NULL && owner != outermost->parent; owner = owner->parent)
        name = new_parameter_in(owner);
    if (name != NULL)
        visit(context, &(struct cib_new_parameter){resource, outermost, name});
}

void cib_each_new_parameter(const xmlNode *configuration, cib_new_parameter_visitor *visit, void *context)
{
    HF_XML_EACH_ANY (resource, hf_xml_child(configuration, "resources"))
        visit_resource(resource, resource, visit, context);
}

bool cib_ignores_new_parameters(const char *version)
{
    return strverscmp(version, CIB_NEW_PARAMETERS_VERSION) < 0;
}
