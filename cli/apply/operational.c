/* operational.c - see operational.h. */
#include "cli/apply/operational.h"

#include <fnmatch.h>
#include <stdbool.h>
#include <string.h>
#include <strings.h>

#include "cli/config/moves.h"
#include "cli/config/resources.h"
#include "cli/crm/print.h"
#include "daemon/cib/drbd.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/conf/web_settings.h"
#include "proto/files.h"

#define BOOTSTRAP "cib-bootstrap-options"

static const struct setting {
    const char *owner; /* an element, one of Holdfast's agents, or NULL for any resource */
    const char *kind, *pattern;
    bool describable; /* a value in the description takes precedence */
} settings[] = {
    {"node", CIB_ATTRIBUTES, "standby", false},
    {"node", CIB_ATTRIBUTES, "maintenance", false},
    {"node", CIB_ATTRIBUTES, HISTORY_NOTE "*", false},
    {"node", CIB_ATTRIBUTES, "master-*", false},                   /* promotion scores, as of pgsqlms */
    {"node", CIB_ATTRIBUTES, "*-data-status", false},              /* pgsql */
    {"node", CIB_ATTRIBUTES, "rmq-node-attr-last-known-*", false}, /* rabbitmq-cluster */
    {"crm_config", CIB_PROPERTIES, "maintenance-mode", false},
    {"crm_config", CIB_PROPERTIES, "cluster-infrastructure", false},
    {"crm_config", CIB_PROPERTIES, "cluster-name", false},
    {"crm_config", CIB_PROPERTIES, "dc-version", false},
    {"crm_config", CIB_PROPERTIES, FILES_PROPERTY, false},
    {"crm_config", CIB_PROPERTIES, "last-lrm-refresh", false},
    {"crm_config", CIB_PROPERTIES, "stop-all-resources", true},
    {NULL, CIB_META, "maintenance", false},
    {NULL, CIB_META, "target-role", true},
    {NULL, CIB_META, "is-managed", true},
    {"haproxy", CIB_PARAMETERS, "drained", false},
    {"haproxy", CIB_PARAMETERS, "weights", true},
    {"IPVS", CIB_PARAMETERS, "drained", false},
    {"IPVS", CIB_PARAMETERS, "maintenance", false},
};

static bool applies_to(const struct setting *setting, const xmlNode *owner)
{
    if (setting->owner == NULL)
        return crm_is_resource(owner);
    return hf_xml_is(owner, setting->owner) || resource_is_own(owner, setting->owner);
}

/* A value that depends on a rule, such as a weekly maintenance window, is configuration. */
static bool is_setting(const struct setting *setting, const xmlNode *owner, const struct cib_pair *pair)
{
    return fnmatch(setting->pattern, pair->name, 0) == 0 &&
           pair->element == cib_own_pair(owner, setting->kind, pair->name);
}

/* The agents mysql, mariadb and redis record the current primary in property sets of their own. */
static bool is_state_set(const char *id)
{
    return strcmp(id, WEB_TOKENS) == 0 || strcmp(id, "mysql_replication") == 0 ||
           strcmp(id, "redis_replication") == 0;
}

/* Whether the whole element is state: a move, DRBD's constraint, a node mode with an end time, a parking
 * record, or one of these property sets. */
static bool is_state(const xmlNode *element)
{
    const char *id = hf_xml_get_or(element, "id", "");

    if (hf_xml_is(element->parent, "node"))
        return fnmatch("cli-standby-*", id, 0) == 0 || fnmatch("cli-maintenance-*", id, 0) == 0 ||
               fnmatch(HISTORY_PARKED_SET "*", id, 0) == 0;
    if (hf_xml_is(element, "rsc_location") && fnmatch(DRBD_CONSTRAINT_PREFIX "*", id, 0) == 0)
        return true;
    return move_is_one(element, NULL) || (hf_xml_is(element, CIB_PROPERTIES) && is_state_set(id));
}

/* --- removing --- */

/* Unless `current' is NULL, warns about the elements that it does not have. */
static void remove_elements(xmlNode *parent, const struct crm_edit *current)
{
    for (xmlNode *child = hf_xml_child(parent, NULL), *next; child != NULL; child = next) {
        const char *id = hf_xml_get_or(child, "id", "");

        next = hf_xml_next(child, NULL);
        if (!is_state(child)) {
            remove_elements(child, current);
            continue;
        }
        if (current != NULL && crm_edit_find(current, id) == NULL)
            hf_print_message("holdfast: warning: ignoring %s, which is operational state\n", id);
        hf_xml_remove(child);
    }
}

static char *first_name(const struct setting *setting, const xmlNode *owner)
{
    CIB_EACH_PAIR (pair, owner, setting->kind)
        if (is_setting(setting, owner, &pair))
            return hf_strdup(pair.name);
    return NULL;
}

static void remove_settings(struct crm_edit *edit, xmlNode *owner)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++) {
        for (bool more = applies_to(&settings[i], owner); more;) {
            HF_CLEANUP(hf_freep) char *name = first_name(&settings[i], owner);

            more = name != NULL && crm_edit_set_attribute(edit, owner, settings[i].kind, name, NULL);
        }
    }
    HF_XML_EACH_ANY (child, owner)
        remove_settings(edit, child);
}

void operational_remove(xmlNode *configuration)
{
    struct crm_edit edit;

    remove_elements(configuration, NULL);
    crm_edit_begin(&edit, configuration);
    remove_settings(&edit, configuration);
    crm_edit_end(&edit);
}

/* --- keeping --- */

void operational_set_property(struct crm_edit *edit, const char *name, const char *value)
{
    xmlNode *section = hf_xml_ensure(edit->configuration, "crm_config");
    xmlNode *set = hf_xml_child_by_id(section, CIB_PROPERTIES, BOOTSTRAP);

    if (value != NULL && cib_own_pair(section, CIB_PROPERTIES, name) == NULL) {
        if (set == NULL) {
            set = hf_xml_add(section, CIB_PROPERTIES);
            hf_xml_set(set, "id", BOOTSTRAP);
        }
        cib_pair_add(set, name, value);
    } else {
        crm_edit_set_attribute(edit, section, CIB_PROPERTIES, name, value);
    }
}

static bool is_described(const struct setting *setting, const xmlNode *owner)
{
    return cib_own_value(owner, setting->kind, setting->pattern) != NULL ||
           (crm_is_resource(owner->parent) && is_described(setting, owner->parent));
}

static void keep_setting(struct crm_edit *edit, const struct setting *setting, const xmlNode *old,
                         xmlNode *owner)
{
    const char *described = cib_own_value(owner, setting->kind, setting->pattern);
    const char *actual = cib_own_value(old, setting->kind, setting->pattern);

    if (setting->describable && is_described(setting, owner))
        return;
    if (described != NULL && (actual == NULL || strcmp(described, actual) != 0)) {
        hf_print_message("holdfast: warning: ignoring %s=%s for %s, which is operational state\n",
                         setting->pattern, described,
                         hf_xml_get_or(owner, "uname", hf_xml_get_or(owner, "id", "the cluster")));
        crm_edit_set_attribute(edit, owner, setting->kind, setting->pattern, NULL);
    }
    CIB_EACH_PAIR (pair, old, setting->kind) {
        if (!is_setting(setting, old, &pair))
            continue;
        if (hf_xml_is(owner, "crm_config"))
            operational_set_property(edit, pair.name, pair.value);
        else
            crm_edit_set_attribute(edit, owner, setting->kind, pair.name, pair.value);
    }
}

static void append_copy(xmlNode *parent, xmlNode *element)
{
    xmlAddChild(parent, xmlDocCopyNode(element, parent->doc, 1));
}

static void keep_state(struct crm_edit *edit, const xmlNode *old, xmlNode *owner)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings) && old != NULL; i++)
        if (applies_to(&settings[i], old) && applies_to(&settings[i], owner))
            keep_setting(edit, &settings[i], old, owner);
    HF_XML_EACH_ANY (child, old) {
        const char *moved = hf_xml_get(child, "rsc");

        if (is_state(child) && (moved == NULL || resource_find(edit, moved) != NULL))
            append_copy(owner, child);
    }
}

/* Whether this value of a resource's setting keeps the cluster from starting or managing the resource. */
static bool holds_back(const char *name, const char *value)
{
    bool flag = false;

    if (strcmp(name, "target-role") == 0)
        return strcasecmp(value, "Stopped") == 0;
    return hf_parse_bool(value, &flag) && flag == (strcmp(name, "maintenance") == 0);
}

static bool is_within(const xmlNode *resource, const char *id)
{
    return crm_is_resource(resource) &&
           (strcmp(hf_xml_get_or(resource, "id", ""), id) == 0 || is_within(resource->parent, id));
}

/* A primitive that leaves a stopped group, or a clone in maintenance, takes that state with it. */
static void keep_inherited(struct crm_edit *edit, const struct setting *setting, const xmlNode *old,
                           xmlNode *primitive)
{
    const char *name = setting->pattern;

    if (setting->describable && is_described(setting, primitive))
        return;
    for (; old != NULL && crm_is_resource(old); old = old->parent) {
        const char *value = cib_own_value(old, CIB_META, name);

        if (value == NULL)
            continue;
        if (holds_back(name, value) && !is_within(primitive, hf_xml_get_or(old, "id", "")))
            crm_edit_set_attribute(edit, primitive, CIB_META, name, value);
        return;
    }
}

/* Members come first, while their containers still have only the described values. */
static void keep_resources(struct crm_edit *edit, const struct crm_edit *current, const xmlNode *parent)
{
    HF_XML_EACH_ANY (resource, parent) {
        if (!crm_is_resource(resource))
            continue;

        const xmlNode *old = resource_find(current, hf_xml_get_or(resource, "id", ""));

        keep_resources(edit, current, resource);
        keep_state(edit, old, resource);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(settings) && hf_xml_is(resource, "primitive"); i++)
            if (settings[i].owner == NULL)
                keep_inherited(edit, &settings[i], old, resource);
    }
}

void operational_keep(const xmlNode *current, xmlNode *target)
{
    struct crm_edit old, edit;

    crm_edit_begin(&old, (xmlNode *)current);
    remove_elements(target, &old);
    crm_edit_begin(&edit, target);
    keep_resources(&edit, &old, hf_xml_child(target, "resources"));
    keep_state(&edit, hf_xml_child(current, "crm_config"), hf_xml_ensure(target, "crm_config"));
    keep_state(&edit, hf_xml_child(current, "constraints"), hf_xml_ensure(target, "constraints"));
    HF_XML_EACH (node, hf_xml_child(current, "nodes"), "node") {
        xmlNode *described = cib_node(target, hf_xml_get_or(node, "uname", ""));

        if (described != NULL)
            keep_state(&edit, node, described);
        else
            append_copy(hf_xml_ensure(target, "nodes"), node);
    }
    crm_edit_end(&edit);
    crm_edit_end(&old);
}
