/* databases.c - see databases.h. */
#include "daemon/cib/databases.h"

#include <string.h>

static bool is_database(const xmlNode *element)
{
    const xmlNode *agent = hf_xml_get(element, "template") != NULL ? cib_template(element) : element;

    return hf_xml_is(element, "primitive") && strcmp(hf_xml_get_or(agent, "type", ""), "postgres") == 0 &&
           strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0;
}

/* Walks through the section in document order, and enters only clones and groups. */
static const xmlNode *next_element(const xmlNode *element)
{
    if ((hf_xml_is(element, "clone") || hf_xml_is(element, "group")) && hf_xml_child(element, NULL) != NULL)
        return hf_xml_child(element, NULL);
    while (hf_xml_next(element, NULL) == NULL && !hf_xml_is(element->parent, "resources"))
        element = element->parent;
    return hf_xml_next(element, NULL);
}

const xmlNode *cib_next_database(const xmlNode *cib, const xmlNode *after)
{
    const xmlNode *element =
        after != NULL ? next_element(after) : hf_xml_child(cib_section(cib, "resources"), NULL);

    while (element != NULL && !is_database(element))
        element = next_element(element);
    return element;
}

const xmlNode *cib_database(const xmlNode *cib, const char *id)
{
    CIB_EACH_DATABASE (primitive, cib)
        if (strcmp(hf_xml_get_or(primitive, "id", ""), id) == 0 ||
            strcmp(cib_database_clone(primitive), id) == 0)
            return primitive;
    return NULL;
}

const char *cib_database_clone(const xmlNode *primitive)
{
    while (cib_is_resource(primitive->parent))
        primitive = primitive->parent;
    return hf_xml_get_or(primitive, "id", "");
}

bool cib_database_has_node(const xmlNode *primitive, const char *node)
{
    for (const char *at = cib_parameter(primitive, "nodes"); at != NULL; at = strchr(at, ' ')) {
        at += strspn(at, " ");
        if (strcspn(at, " =") == strlen(node) && strncmp(at, node, strlen(node)) == 0)
            return true;
    }
    return false;
}
