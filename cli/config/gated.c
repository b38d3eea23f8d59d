/* gated.c - see gated.h. */
#include "cli/config/gated.h"

#include <string.h>
#include <strings.h>

#include "cli/config/resources.h"
#include "daemon/cib/monitors.h"
#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "proto/attributes.h"

struct primitives {
    const xmlNode **at;
    size_t count, capacity;
};

static void primitives_free(struct primitives *list)
{
    free(list->at);
}

static bool is_true(const char *text, bool missing)
{
    hf_parse_bool(text, &missing);
    return missing;
}

static bool is_word(const char *text, const char *word)
{
    return text != NULL && strcasecmp(text, word) == 0;
}

static const char *id_of(const xmlNode *element)
{
    return hf_xml_get_or(element, "id", "");
}

static bool is_fence_device(const xmlNode *primitive)
{
    return is_word(hf_xml_get(resource_agent(primitive), "class"), "stonith");
}

/* Fence devices and VIPs can inherit the attribute from a group or from the defaults, but it does not apply
 * to them. */
static bool is_gated(const xmlNode *primitive)
{
    return is_true(cib_meta(primitive, "gated"), false) && !is_fence_device(primitive) &&
           !resource_is_own(primitive, "VIP");
}

static void collect(const xmlNode *parent, bool (*matches)(const xmlNode *), struct primitives *list)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!hf_xml_is(child, "primitive")) {
            collect(child, matches, list);
        } else if (matches(child)) {
            hf_grow(&list->at, &list->capacity, list->count + 1, sizeof(xmlNode *));
            list->at[list->count++] = child;
        }
    }
}

static struct primitives find_all(const xmlNode *configuration, bool (*matches)(const xmlNode *))
{
    struct primitives list = {0};

    collect(cib_section(configuration, "resources"), matches, &list);
    return list;
}

static bool contains(const struct primitives *list, const xmlNode *primitive)
{
    for (size_t i = 0; i < list->count; i++)
        if (strcmp(id_of(list->at[i]), id_of(primitive)) == 0)
            return true;
    return false;
}

/* Returns the matching primitives of `after' that did not match before. */
static struct primitives find_new(const xmlNode *before, const xmlNode *after,
                                  bool (*matches)(const xmlNode *))
{
    struct primitives list = find_all(after, matches);
    HF_CLEANUP(primitives_free) struct primitives old = find_all(list.count > 0 ? before : NULL, matches);
    size_t kept = 0;

    for (size_t i = 0; i < list.count; i++)
        if (!contains(&old, list.at[i]))
            list.at[kept++] = list.at[i];
    list.count = kept;
    return list;
}

/* --- shared storage --- */

/* Looks up a cluster option by its name in Pacemaker 3, and then by its older name. */
static const char *fencing_option(const xmlNode *configuration, const char *name, const char *old_name)
{
    const char *value = cib_property(configuration, name);

    return value != NULL ? value : cib_property(configuration, old_name);
}

static bool fences(const xmlNode *configuration)
{
    HF_CLEANUP(primitives_free) struct primitives devices = find_all(configuration, is_fence_device);

    return is_true(fencing_option(configuration, "fencing-enabled", "stonith-enabled"), true) &&
           (devices.count > 0 || is_true(cib_property(configuration, "have-watchdog"), false));
}

static bool is_gated_with_storage(const xmlNode *primitive)
{
    return is_gated(primitive) && shared_storage_of(primitive, id_of(primitive)) != NULL;
}

struct hf_error *gated_refuse_storage(const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(primitives_free) struct primitives found = {0};

    if (fences(after))
        return NULL;
    found = find_new(fences(before) ? NULL : before, after, is_gated_with_storage);
    if (found.count == 0)
        return NULL;

    const char *id = id_of(found.at[0]);

    return hf_error_new(
        HF_REFUSED,
        "%s has gated=true and uses the shared storage %s, but the gate blocks only network traffic\n"
        "hint: configure fencing, run 'holdfast watchdog on', or set gated=false on %s",
        id, id_of(shared_storage_of(after, id)), id);
}

bool gated_has_watchdogs(const xmlNode *configuration, const xmlNode *cib)
{
    const xmlNode *nodes = cib_section(cib, "nodes");

    /* A file without a status cannot show a watchdog, so its author's word counts. */
    if (hf_xml_child(hf_xml_child(cib, "status"), "node_state") == NULL)
        return is_true(cib_property(configuration, "have-watchdog"), false);
    HF_XML_EACH (node, nodes, "node")
        if (hf_xml_get(cib_node_state(cib, hf_xml_get_or(node, "uname", "")), NODE_WATCHDOG) == NULL)
            return false;
    return hf_xml_child(nodes, "node") != NULL;
}

struct hf_error *gated_verify(const xmlNode *cib)
{
    const xmlNode *configuration = hf_xml_child(cib, "configuration");

    return gated_has_watchdogs(configuration, cib) ? NULL : gated_refuse_storage(NULL, configuration);
}

/* --- warnings --- */

static bool lacks_lease(const xmlNode *primitive)
{
    return is_gated(primitive) && !is_word(cib_meta(primitive, "requires"), "lease");
}

static const xmlNode *find_operations(const xmlNode *parent, const char *id)
{
    const xmlNode *found = hf_xml_child_by_id(parent, "operations", id);

    for (const xmlNode *child = hf_xml_child(parent, NULL); found == NULL && child != NULL;
         child = hf_xml_next(child, NULL))
        found = find_operations(child, id);
    return found;
}

static bool has_monitor(const xmlNode *owner, bool promoted)
{
    const xmlNode *operations = hf_xml_child(owner, "operations");
    const char *reference = hf_xml_get(operations, "id-ref");

    if (reference != NULL)
        operations = find_operations(cib_section(owner, "resources"), reference);
    return cib_has_monitor(operations, promoted);
}

static bool lacks_monitor(const xmlNode *primitive)
{
    bool promoted;

    if (!is_gated(primitive))
        return false;
    promoted = resource_promotable(primitive) != NULL;
    return !has_monitor(primitive, promoted) && !has_monitor(cib_template(primitive), promoted);
}

void gated_each_warning(const xmlNode *before, const xmlNode *after,
                        void (*visit)(void *context, const char *message), void *context)
{
    HF_CLEANUP(primitives_free) struct primitives unleased = find_new(before, after, lacks_lease);
    HF_CLEANUP(primitives_free) struct primitives unmonitored = find_new(before, after, lacks_monitor);

    for (size_t i = 0; i < unleased.count; i++) {
        const char *id = id_of(unleased.at[i]);
        HF_CLEANUP(hf_freep)
        char *message = hf_asprintf("%s: gated=true has no effect without requires=lease\n"
                                    "hint: run 'holdfast resource meta %s set requires lease'",
                                    id, id);

        visit(context, message);
    }
    for (size_t i = 0; i < unmonitored.count; i++) {
        const char *id = id_of(unmonitored.at[i]);
        bool promoted = resource_promotable(unmonitored.at[i]) != NULL;
        HF_CLEANUP(hf_freep)
        char *message =
            hf_asprintf("%s: gated=true does not shorten a failover without a recurring monitor%s, which "
                        "verifies the gate\n"
                        "hint: run 'holdfast configure monitor %s%s'",
                        id, promoted ? " of the promoted role" : "", id, promoted ? ":Promoted 4s" : " 5s");

        visit(context, message);
    }
}
