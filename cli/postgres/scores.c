/* scores.c - see scores.h. */
#include "cli/postgres/scores.h"

#include <string.h>

#include "cli/crm/edit.h"
#include "daemon/cib/databases.h"
#include "proto/database.h"

static const char *former_value(const xmlNode *before, const xmlNode *node, const char *name)
{
    return cib_node_attribute(cib_node(before, hf_xml_get_or(node, "uname", "")), name);
}

static bool changes_attribute(const xmlNode *before, const xmlNode *after, const char *name)
{
    HF_XML_EACH (node, hf_xml_child(after, "nodes"), "node") {
        const char *old = former_value(before, node, name), *new = cib_node_attribute(node, name);

        if (old == NULL || new == NULL ? old != new : strcmp(old, new) != 0)
            return true;
    }
    return false;
}

void postgres_keep_scores(const xmlNode *before, xmlNode *after, bool replaces)
{
    CIB_EACH_DATABASE (primitive, after) {
        const char *id = hf_xml_get_or(primitive, "id", "");
        HF_CLEANUP(hf_freep)
        char *score = hf_asprintf(DATABASE_SCORE, id), *floor = hf_asprintf(DATABASE_FLOOR, id);
        struct crm_edit edit;

        if (!replaces && !changes_attribute(before, after, floor))
            continue;
        crm_edit_begin(&edit, after);
        HF_XML_EACH (node, hf_xml_child(after, "nodes"), "node") {
            crm_edit_set_attribute(&edit, node, CIB_ATTRIBUTES, score, former_value(before, node, score));
            crm_edit_set_attribute(&edit, node, CIB_ATTRIBUTES, floor, former_value(before, node, floor));
        }
        crm_edit_end(&edit);
    }
}
