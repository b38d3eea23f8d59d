/* scope.c - finds elements by scope or XPath; see scope.h. */
#include "cli/pacemaker/scope.h"

#include <libxml/xpath.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"

bool scope_match(xmlDoc *document, const char *path, struct scope_matches *matches)
{
    xmlXPathContext *context = xmlXPathNewContext(document);
    xmlXPathObject *found = xmlXPathEvalExpression((const xmlChar *)path, context);
    bool valid = found != NULL;
    int count = valid && found->nodesetval != NULL ? found->nodesetval->nodeNr : 0;

    *matches = (struct scope_matches){.at = hf_calloc((size_t)count + 1, sizeof(*matches->at))};
    for (int i = 0; i < count; i++) {
        xmlNode *node = found->nodesetval->nodeTab[i];

        if (node->type == XML_DOCUMENT_NODE)
            node = xmlDocGetRootElement(document);
        else if (node->type == XML_ATTRIBUTE_NODE)
            node = node->parent;
        if (node->type == XML_ELEMENT_NODE &&
            (matches->count == 0 || matches->at[matches->count - 1] != node))
            matches->at[matches->count++] = node;
    }
    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
    return valid;
}

void scope_matches_free(struct scope_matches *matches)
{
    free(matches->at);
}

bool scope_is_section(const char *name)
{
    static const char *const names[] = {"crm_config", "rsc_defaults",    "op_defaults", "nodes",
                                        "resources",  "constraints",     "tags",        "acls",
                                        "alerts",     "fencing-topology"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (strcmp(names[i], name) == 0)
            return true;
    return false;
}

xmlNode *scope_find(const xmlNode *cib, const char *scope)
{
    if (scope == NULL || strcmp(scope, "all") == 0 || strcmp(scope, "cib") == 0)
        return (xmlNode *)cib;
    return scope_is_section(scope) ? cib_section(cib, scope) : hf_xml_child(cib, scope);
}
