/* scores.c - see scores.h. */
#include "cli/postgres/scores.h"

#include <fnmatch.h>
#include <string.h>

#include "cli/crm/edit.h"
#include "daemon/cib/databases.h"
#include "proto/database.h"

static const char *former_value(const xmlNode *before, const xmlNode *node, const char *name)
{
    return name == NULL ? NULL : cib_node_attribute(cib_node(before, hf_xml_get_or(node, "uname", "")), name);
}

static bool has_attribute(const xmlNode *configuration, const char *name)
{
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node")
        if (cib_node_attribute(node, name) != NULL)
            return true;
    return false;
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

static bool is_orphaned_floor(const xmlNode *configuration, const char *name)
{
    CIB_EACH_DATABASE (primitive, configuration) {
        HF_CLEANUP(hf_freep) char *floor = hf_asprintf(DATABASE_FLOOR, hf_xml_get_or(primitive, "id", ""));

        if (strcmp(name, floor) == 0)
            return false;
    }
    return fnmatch(DATABASE_ANY_FLOOR, name, 0) == 0;
}

static bool may_have_had_other_id(const xmlNode *before, const xmlNode *after)
{
    HF_XML_EACH (node, hf_xml_child(before, "nodes"), "node")
        HF_XML_EACH (set, node, CIB_ATTRIBUTES)
            HF_XML_EACH (pair, set, "nvpair")
                if (is_orphaned_floor(after, hf_xml_get_or(pair, "name", "")))
                    return true;
    return false;
}

/* Returns the id under which the agent has last stored the attributes of an added database, or NULL if that
 * is unknown. */
static const char *find_former_id(const xmlNode *before, const xmlNode *after, const xmlNode *added)
{
    const char *pgdata = cib_parameter(added, "pgdata");

    CIB_EACH_DATABASE (primitive, before) {
        const char *id = hf_xml_get_or(primitive, "id", ""), *its = cib_parameter(primitive, "pgdata");
        HF_CLEANUP(hf_freep) char *floor = hf_asprintf(DATABASE_FLOOR, id);

        /* Version 0.3.0 stores no floor, and its records do not survive a rename. */
        if (cib_database(after, id) == NULL && pgdata != NULL && its != NULL && strcmp(its, pgdata) == 0)
            return has_attribute(before, floor) ? id : NULL;
    }
    return may_have_had_other_id(before, after) ? NULL : hf_xml_get(added, "id");
}

/* Without any attributes, the database counts as new, so all nodes must answer before a promotion. */
static void copy_attributes(const xmlNode *before, const char *from, xmlNode *after, const char *to,
                            bool keeps_grant)
{
    HF_CLEANUP(hf_freep)
    char *score = hf_asprintf(DATABASE_SCORE, to), *floor = hf_asprintf(DATABASE_FLOOR, to);
    HF_CLEANUP(hf_freep)
    char *old_score = from != NULL ? hf_asprintf(DATABASE_SCORE, from) : NULL,
         *old_floor = from != NULL ? hf_asprintf(DATABASE_FLOOR, from) : NULL;
    struct crm_edit edit;

    crm_edit_begin(&edit, after);
    HF_XML_EACH (node, hf_xml_child(after, "nodes"), "node") {
        const char *value = former_value(before, node, old_score);

        if (!keeps_grant && value != NULL && strcmp(value, DATABASE_ELIGIBLE) == 0)
            value = DATABASE_INELIGIBLE;
        crm_edit_set_attribute(&edit, node, CIB_ATTRIBUTES, score, value);
        crm_edit_set_attribute(&edit, node, CIB_ATTRIBUTES, floor, former_value(before, node, old_floor));
    }
    crm_edit_end(&edit);
}

void postgres_keep_scores(const xmlNode *before, xmlNode *after, bool replaces)
{
    CIB_EACH_DATABASE (primitive, after) {
        const char *id = hf_xml_get_or(primitive, "id", "");
        HF_CLEANUP(hf_freep) char *floor = hf_asprintf(DATABASE_FLOOR, id);
        bool is_added = cib_database(before, id) == NULL;
        const char *former = is_added ? find_former_id(before, after, primitive) : id;

        if (replaces || changes_attribute(before, after, floor) ||
            (is_added && has_attribute(before, floor)) || (former != NULL && strcmp(former, id) != 0))
            copy_attributes(before, former, after, id, !is_added);
    }
}
