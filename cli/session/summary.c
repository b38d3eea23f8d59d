/* summary.c - see summary.h.  Each configuration is flattened into objects and their settings, which are
 * then compared by key. */
#include "cli/session/summary.h"

#include <libxml/hash.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "cli/crm/edit.h"
#include "cli/crm/ids.h"
#include "cli/crm/print.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "daemon/sched/history.h"
#include "lib/secret.h"
#include "lib/xml.h"

enum { MAX_LISTED = 8, MAX_SETTINGS = 20, MAX_VALUE = 60 };

/* An object, or one of its settings. */
struct item {
    struct item *next;
    struct item *owner; /* a setting's object; NULL for objects, cluster options and defaults */
    const xmlNode *element;
    char *key;
    struct hf_buf content; /* differs if the item has changed */
    bool repeated;         /* the setting occurs in several sets, so it has no single value */
};

struct inventory {
    struct item *first, **end;
    xmlHashTable *by_key;
};

/* --- names --- */

static const char *noun_of(const xmlNode *element)
{
    static const struct {
        const char *element, *noun;
    } nouns[] = {{"primitive", "resource"},
                 {"master", "clone"},
                 {"rsc_location", "constraint"},
                 {"rsc_colocation", "constraint"},
                 {"rsc_order", "constraint"},
                 {"rsc_ticket", "constraint"},
                 {"fencing-level", "fencing level"},
                 {"acl_role", "role"},
                 {"acl_target", "ACL user"},
                 {"acl_group", "ACL group"},
                 {"crm_config", "cluster option"},
                 {"rsc_defaults", "resource default"},
                 {"op_defaults", "operation default"},
                 {CIB_META, "meta attribute"}};

    if (hf_xml_is(element, CIB_PARAMETERS))
        return hf_xml_is(element->parent, "node") ? "attribute" : "parameter";
    for (size_t i = 0; i < HF_ARRAY_LENGTH(nouns); i++)
        if (hf_xml_is(element, nouns[i].element))
            return nouns[i].noun;
    return (const char *)element->name;
}

static const char *name_of(const xmlNode *object)
{
    return hf_xml_get_or(object, "uname", hf_xml_get_or(object, "id", "?"));
}

static bool is_printable(const char *value)
{
    return value != NULL && strlen(value) <= MAX_VALUE && strpbrk(value, " \t\r\n") == NULL &&
           strstr(value, "://") == NULL;
}

/* --- the inventory --- */

static bool is_set(const xmlNode *element)
{
    return hf_xml_is(element, CIB_PARAMETERS) || hf_xml_is(element, CIB_META) ||
           hf_xml_is(element, "utilization") || hf_xml_is(element, "cluster_property_set");
}

static bool is_setting(const struct item *item)
{
    return is_set(item->element->parent);
}

static struct item *find(const struct inventory *inventory, const char *key)
{
    return xmlHashLookup(inventory->by_key, (const xmlChar *)key);
}

static struct item *add(struct inventory *inventory, const xmlNode *element, const char *key)
{
    struct item *item = hf_calloc(1, sizeof(*item));

    item->element = element;
    item->key = hf_strdup(key);
    xmlHashAddEntry(inventory->by_key, (const xmlChar *)key, item);
    *inventory->end = item;
    inventory->end = &item->next;
    return item;
}

static void put_xml(struct hf_buf *content, const xmlNode *element)
{
    HF_CLEANUP(hf_freep) char *text = element != NULL ? hf_xml_text(element, false) : NULL;

    hf_buf_puts(content, text != NULL ? text : "");
}

static void add_settings(struct inventory *inventory, const xmlNode *set, struct item *owner)
{
    CIB_EACH_IN_SET (pair, set) {
        HF_CLEANUP(hf_freep) char *key = NULL;
        struct item *item;

        if (strncmp(pair.name, HISTORY_NOTE, strlen(HISTORY_NOTE)) == 0)
            continue;
        key = hf_asprintf("%s/%s/%s", owner != NULL ? owner->key : noun_of(set->parent), noun_of(set),
                          pair.name);
        item = find(inventory, key);
        if (item == NULL)
            item = add(inventory, pair.element, key);
        else
            item->repeated = true;
        item->owner = owner;
        hf_buf_printf(&item->content, "%s\n", pair.value);
        put_xml(&item->content, hf_xml_child(set, "rule"));
    }
}

static void add_object(struct inventory *inventory, const xmlNode *object)
{
    HF_CLEANUP(hf_freep) char *key = hf_asprintf("%s %s", noun_of(object), name_of(object));
    struct item *item = add(inventory, object, key);

    for (const xmlAttr *attribute = object->properties; attribute != NULL; attribute = attribute->next)
        hf_buf_printf(&item->content, "%s=%s\n", (const char *)attribute->name,
                      hf_xml_get_or(object, (const char *)attribute->name, ""));
    HF_XML_EACH_ANY (child, object) {
        if (crm_is_resource(child)) {
            hf_buf_printf(&item->content, "%s\n", name_of(child));
            add_object(inventory, child);
        } else if (is_set(child) && !hf_xml_is(object, "alert")) {
            add_settings(inventory, child, item);
        } else {
            put_xml(&item->content, child);
        }
    }
}

static bool is_unchanged(const xmlNode *child, const xmlNode *twin)
{
    return !is_set(child) && crm_same(child, twin, true, NULL);
}

/* Leaves out the objects at the beginning and the end of a section that are the same in the other
 * configuration, which are nearly all of a large one. */
static void add_section(struct inventory *inventory, xmlNode *section, xmlNode *other)
{
    xmlNode *first = xmlFirstElementChild(section), *other_first = xmlFirstElementChild(other);
    xmlNode *last = xmlLastElementChild(section), *other_last = xmlLastElementChild(other);

    while (first != last && other_first != other_last && is_unchanged(first, other_first)) {
        first = xmlNextElementSibling(first);
        other_first = xmlNextElementSibling(other_first);
    }
    while (first != last && other_first != other_last && is_unchanged(last, other_last)) {
        last = xmlPreviousElementSibling(last);
        other_last = xmlPreviousElementSibling(other_last);
    }
    for (xmlNode *child = first; child != NULL; child = child == last ? NULL : xmlNextElementSibling(child)) {
        if (is_set(child))
            add_settings(inventory, child, NULL);
        else
            add_object(inventory, child);
    }
}

static void inventory_fill(struct inventory *inventory, const xmlNode *configuration, const xmlNode *other)
{
    *inventory = (struct inventory){.end = &inventory->first, .by_key = xmlHashCreate(0)};
    HF_XML_EACH_ANY (section, configuration)
        add_section(inventory, section, hf_xml_child(other, (const char *)section->name));
}

static void inventory_clear(struct inventory *inventory)
{
    for (struct item *item = inventory->first, *next; item != NULL; item = next) {
        next = item->next;
        hf_buf_free(&item->content);
        free(item->key);
        free(item);
    }
    xmlHashFree(inventory->by_key, NULL);
}

/* --- objects --- */

typedef bool item_test(const struct item *item, const struct inventory *other);

static bool is_absent(const struct item *item, const struct inventory *other)
{
    return find(other, item->key) == NULL;
}

static bool is_changed(const struct item *item, const struct inventory *other)
{
    const struct item *twin = find(other, item->key);

    return twin != NULL && strcmp(hf_buf_text(&item->content), hf_buf_text(&twin->content)) != 0;
}

static void write_objects(const char *verb, const struct inventory *inventory, item_test *test,
                          const struct inventory *other, struct hf_buf *out)
{
    const struct item *listed[MAX_LISTED];
    size_t count = 0;

    for (const struct item *item = inventory->first; item != NULL; item = item->next)
        if (!is_setting(item) && test(item, other) && count++ < MAX_LISTED)
            listed[count - 1] = item;
    for (size_t i = 0; i < count && i < MAX_LISTED; i++) {
        const char *address = cib_parameter(listed[i]->element, "ip");

        hf_buf_printf(out, "%s %s", i == 0 ? verb : i + 1 == count ? " and" : ",", listed[i]->key);
        if (is_printable(address))
            hf_buf_printf(out, " (%s)", address);
    }
    if (count > MAX_LISTED)
        hf_buf_printf(out, " and %zu more", count - MAX_LISTED);
    if (count > 0)
        hf_buf_puts(out, ".\n");
}

/* --- settings --- */

/* Returns the beginning of a sentence for the settings that everyday commands change, or NULL. */
static const char *action_of(const char *noun, const char *name, const char *value)
{
    static const struct {
        const char *noun, *name, *value, *action;
    } actions[] = {
        {"cluster option", "stonith-enabled", "false", "Disabled fencing"},
        {"cluster option", "fencing-enabled", "false", "Disabled fencing"},
        {"cluster option", "stonith-enabled", "true", "Enabled fencing"},
        {"cluster option", "fencing-enabled", "true", "Enabled fencing"},
        {"cluster option", "maintenance-mode", "true", "Turned on maintenance mode for the cluster"},
        {"cluster option", "maintenance-mode", "false", "Turned off maintenance mode for the cluster"},
        {"meta attribute", "target-role", "Started", "Requested the start of"},
        {"meta attribute", "target-role", "Stopped", "Requested the stop of"},
        {"meta attribute", "target-role", "Promoted", "Allowed the promotion of"},
        {"meta attribute", "target-role", "Unpromoted", "Requested the demotion of"},
        {"meta attribute", "is-managed", "true", "Resumed managing"},
        {"meta attribute", "is-managed", "false", "Stopped managing"},
        {"meta attribute", "maintenance", "true", "Turned on maintenance mode for"},
        {"meta attribute", "maintenance", "false", "Turned off maintenance mode for"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(actions); i++)
        if (strcmp(noun, actions[i].noun) == 0 && strcmp(name, actions[i].name) == 0 &&
            strcmp(value, actions[i].value) == 0)
            return actions[i].action;
    return NULL;
}

static void write_setting(const struct item *item, bool removed, struct hf_buf *out)
{
    const xmlNode *set = item->element->parent;
    const char *noun = noun_of(item->owner != NULL ? set : set->parent);
    const char *owner = item->owner != NULL ? item->owner->key : "";
    const char *name = hf_xml_get_or(item->element, "name", "?"), *value = hf_xml_get(item->element, "value");
    bool shown = !removed && !item->repeated && is_printable(value) && !hf_secret_name(name);
    bool conditional = !removed && hf_xml_child(set, "rule") != NULL;
    const char *action = shown && !conditional ? action_of(noun, name, value) : NULL;

    if (action != NULL) {
        hf_buf_printf(out, "%s%s%s (%s=%s).\n", action, *owner != '\0' ? " " : "", owner, name, value);
        return;
    }
    hf_buf_printf(out, "%s %s ", removed ? "Removed" : "Set", noun);
    if (shown)
        hf_buf_printf(out, "%s=%s", name, value);
    else
        hf_buf_printf(out, "'%s'", name);
    if (*owner != '\0')
        hf_buf_printf(out, " %s %s", removed ? "from" : "on", owner);
    hf_buf_puts(out, conditional ? ", subject to a rule.\n" : ".\n");
}

static bool is_parking_record(const struct item *item)
{
    return is_setting(item) && strcmp(hf_xml_get_or(item->element, "name", ""), HISTORY_PARKED) == 0;
}

static bool touches_parking_record(const struct inventory *inventory, const struct inventory *other)
{
    for (const struct item *item = inventory->first; item != NULL; item = item->next)
        if (is_parking_record(item) && (is_absent(item, other) || is_changed(item, other)))
            return true;
    return false;
}

/* The settings of a created or deleted object are not listed.  Cluster options are always listed. */
static void write_settings(const struct inventory *inventory, const struct inventory *other, bool removed,
                           struct hf_buf *out)
{
    size_t count = 0;

    for (const struct item *item = inventory->first; item != NULL; item = item->next) {
        if (!is_setting(item) || (item->owner != NULL && is_absent(item->owner, other)))
            continue;
        if (is_parking_record(item))
            continue; /* holdfastd keeps it as it is */
        if (!is_absent(item, other) && (removed || !is_changed(item, other)))
            continue;
        if (item->owner == NULL || count++ < MAX_SETTINGS)
            write_setting(item, removed, out);
    }
    if (count > MAX_SETTINGS)
        hf_buf_printf(out, "%s %zu more.\n", removed ? "Removed" : "Set", count - MAX_SETTINGS);
}

void summary_write(const xmlNode *before, const xmlNode *after, struct hf_buf *out)
{
    struct inventory old, new;
    size_t length = out->length;

    inventory_fill(&old, before, after);
    inventory_fill(&new, after, before);
    write_objects("Created", &new, is_absent, &old, out);
    write_objects("Deleted", &old, is_absent, &new, out);
    write_objects("Changed", &new, is_changed, &old, out);
    write_settings(&new, &old, false, out);
    write_settings(&old, &new, true, out);
    if (touches_parking_record(&old, &new) || touches_parking_record(&new, &old))
        hf_buf_puts(out, "A running cluster ignores changes to the attribute " HISTORY_PARKED ".\n");
    if (out->length == length)
        hf_buf_puts(out, "Changed the configuration.\n");
    inventory_clear(&old);
    inventory_clear(&new);
}
