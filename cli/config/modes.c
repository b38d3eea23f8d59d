/* modes.c - see modes.h. */
#include "cli/config/modes.h"

#include <libxml/hash.h>
#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/print.h"
#include "status/until.h"

static bool modes_flag(const char *text, bool otherwise)
{
    hf_parse_bool(text, &otherwise);
    return otherwise;
}

static bool modes_cluster_is_in_maintenance(const xmlNode *configuration)
{
    return modes_flag(cib_property(configuration, "maintenance-mode"), false);
}

static bool modes_is_unmanaged(const xmlNode *primitive)
{
    return modes_flag(cib_meta(primitive, "maintenance"), false) ||
           !modes_flag(cib_meta(primitive, "is-managed"), true);
}

/* --- resources --- */

struct comparison {
    const xmlNode *other; /* a <configuration> */
    bool is_made;
    xmlHashTable *twins; /* its primitives; NULL until they are needed */
    /* Gets an unmanaged primitive, and the one with its id in the other configuration or NULL. */
    void (*visit)(const char *id, const xmlNode *twin, bool is_made);
};

static void modes_index(xmlHashTable *index, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            xmlHashAddEntry(index, BAD_CAST hf_xml_get_or(child, "id", ""), child);
        else if (cib_is_resource(child))
            modes_index(index, child);
    }
}

static void modes_walk(struct comparison *comparison, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        const char *id = hf_xml_get_or(child, "id", "");

        if (!hf_xml_is(child, "primitive")) {
            modes_walk(comparison, child);
        } else if (modes_is_unmanaged(child)) {
            if (comparison->twins == NULL) {
                comparison->twins = xmlHashCreate(0);
                modes_index(comparison->twins, cib_section(comparison->other, "resources"));
            }
            comparison->visit(id, xmlHashLookup(comparison->twins, BAD_CAST id), comparison->is_made);
        }
    }
}

static void modes_each_unmanaged(const xmlNode *configuration, struct comparison comparison)
{
    modes_walk(&comparison, cib_section(configuration, "resources"));
    xmlHashFree(comparison.twins, NULL);
}

static const char *modes_verb(bool is_on, bool is_made)
{
    if (is_made)
        return is_on ? "is now" : "is no longer";
    return is_on ? "would be" : "would no longer be";
}

static void modes_warn_if_deleted(const char *id, const xmlNode *twin, bool is_made)
{
    if (twin == NULL)
        hf_print_message(
            "holdfast: warning: %s was unmanaged or in maintenance, but that ends with its deletion: the "
            "cluster stops it on every node that is not in maintenance\n",
            id);
}

static void modes_warn_if_managed(const char *id, const xmlNode *twin, bool is_made)
{
    if (twin != NULL && !modes_is_unmanaged(twin))
        hf_print_message(
            "holdfast: warning: %s %s unmanaged or in maintenance\n"
            "hint: to keep the cluster from acting on it, run 'holdfast resource maintenance %s on'\n",
            id, modes_verb(false, is_made), id);
}

static void modes_warn_if_unmanaged(const char *id, const xmlNode *twin, bool is_made)
{
    if (twin != NULL && !modes_is_unmanaged(twin))
        hf_print_message("holdfast: warning: %s %s unmanaged or in maintenance, so it %s recovered\n", id,
                         modes_verb(true, is_made), is_made ? "is not" : "would not be");
}

static bool modes_stops_deleted(const xmlNode *configuration)
{
    const xmlNode *defaults = cib_section(configuration, "rsc_defaults");

    return !modes_cluster_is_in_maintenance(configuration) &&
           modes_flag(cib_property(configuration, "stop-removed-resources"),
                      modes_flag(cib_property(configuration, "stop-orphan-resources"), true)) &&
           !modes_flag(cib_value(defaults, CIB_META, "maintenance", NULL), false) &&
           modes_flag(cib_value(defaults, CIB_META, "is-managed", NULL), true);
}

static bool modes_is_stopped(const xmlNode *resource)
{
    const char *role = cib_meta(resource, "target-role");

    return role != NULL && strcasecmp(role, "Stopped") == 0;
}

/* The members of a deleted group or clone stay in the configuration, without its target role. */
static void modes_warn_of_released(const xmlNode *before, const xmlNode *after)
{
    xmlHashTable *old = xmlHashCreate(0);

    modes_index(old, cib_section(before, "resources"));
    HF_XML_EACH (primitive, cib_section(after, "resources"), "primitive") {
        const char *id = hf_xml_get_or(primitive, "id", "");
        const xmlNode *twin = xmlHashLookup(old, BAD_CAST id);

        if (twin != NULL && cib_is_resource(twin->parent) && modes_is_stopped(twin) &&
            !modes_is_stopped(primitive))
            hf_print_message(
                "holdfast: warning: %s was stopped as a member of %s, and now starts on its own\n"
                "hint: to stop it again, run 'holdfast resource stop %s'\n",
                id, hf_xml_get_or(twin->parent, "id", ""), id);
    }
    xmlHashFree(old, NULL);
}

void modes_warn_of_deletions(const xmlNode *before, const xmlNode *after)
{
    modes_warn_of_released(before, after);
    if (modes_stops_deleted(after))
        modes_each_unmanaged(before, (struct comparison){.other = after, .visit = modes_warn_if_deleted});
}

/* --- exclusive resources --- */

static bool modes_is_shared(const xmlNode *primitive)
{
    const char *required = cib_meta(primitive, "requires"), *most = cib_meta(primitive, "clone-max");

    if (required != NULL && (strcasecmp(required, "quorum") == 0 || strcasecmp(required, "nothing") == 0))
        return true;
    for (const xmlNode *parent = primitive->parent; cib_is_resource(parent); parent = parent->parent)
        if (!hf_xml_is(parent, "group"))
            return most == NULL || strcmp(most, "1") != 0;
    return false;
}

static const char *modes_search_exclusive(xmlHashTable *old, const xmlNode *parent)
{
    const char *found = NULL;

    HF_XML_EACH_ANY (child, parent) {
        const char *id = hf_xml_get_or(child, "id", "");
        const xmlNode *twin = hf_xml_is(child, "primitive") ? xmlHashLookup(old, BAD_CAST id) : NULL;

        if (twin != NULL && modes_is_shared(twin) && !modes_is_shared(child))
            return id;
        if (found == NULL && cib_is_resource(child))
            found = modes_search_exclusive(old, child);
    }
    return found;
}

const char *modes_find_newly_exclusive(const xmlNode *before, const xmlNode *after)
{
    xmlHashTable *old = xmlHashCreate(0);
    const char *found;

    modes_index(old, cib_section(before, "resources"));
    found = modes_search_exclusive(old, cib_section(after, "resources"));
    xmlHashFree(old, NULL);
    return found;
}

void modes_warn_of_absent_nodes(const xmlNode *cib, const char *id)
{
    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        if (strcmp(hf_xml_get_or(state, "crmd", ""), "offline") == 0 ||
            cib_transient(state, HISTORY_LEFT_ALONE) != NULL)
            hf_print_message(
                "holdfast: warning: %s may now run on only one node, but %s is offline and does not "
                "know that\n"
                "hint: if that node may still be running it, run 'holdfast resource stop %s'\n",
                id, hf_xml_get_or(state, "uname", ""), id);
}

/* --- nodes and the cluster --- */

static void modes_warn_of_node(const xmlNode *old, const xmlNode *new, const char *mode, const char *end,
                               int64_t now, bool is_made)
{
    const char *name = hf_xml_get_or(old, "uname", "");
    bool was_on = until_is_on(old, mode, now), is_on = until_is_on(new, mode, now);

    if (was_on != is_on)
        hf_print_message("holdfast: warning: node %s %s in %s\n"
                         "hint: to undo that, run 'holdfast node %s %s'\n",
                         name, modes_verb(is_on, is_made), mode, is_on ? end : mode, name);
}

void modes_warn_of_replacement(const xmlNode *before, const xmlNode *after, int64_t now, bool is_made)
{
    bool was_on = modes_cluster_is_in_maintenance(before);

    if (was_on != modes_cluster_is_in_maintenance(after))
        hf_print_message("holdfast: warning: the cluster %s in maintenance mode\n"
                         "hint: to undo that, run 'holdfast maintenance %s'\n",
                         modes_verb(!was_on, is_made), was_on ? "on" : "off");
    HF_XML_EACH (old, cib_section(before, "nodes"), "node") {
        const xmlNode *new = cib_node(after, hf_xml_get_or(old, "uname", ""));

        modes_warn_of_node(old, new, "standby", "online", now, is_made);
        modes_warn_of_node(old, new, "maintenance", "ready", now, is_made);
    }
    modes_each_unmanaged(
        before, (struct comparison){.other = after, .visit = modes_warn_if_managed, .is_made = is_made});
    modes_each_unmanaged(
        after, (struct comparison){.other = before, .visit = modes_warn_if_unmanaged, .is_made = is_made});
}
