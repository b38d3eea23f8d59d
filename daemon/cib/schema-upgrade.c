/* schema-upgrade.c - see schema-upgrade.h.  The rules match Pacemaker's upgrades from schemas 1.3 and
 * 2.10. */
#include "daemon/cib/schema-upgrade.h"

#include <stdarg.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "lib/xml.h"

#define TODAY "pacemaker-3.9"

/* A renamed nvpair, with its new section and name.  A pair without a new name is obsolete. */
struct moved {
    const char *name, *section, *now;
    const char *only;  /* applies only to these '|'-separated values; precedes the general entry */
    const char *value; /* the new value; NULL: unchanged */
    bool ambiguous;    /* the old name is still valid, so upgrade it only in an old schema */
};

static const struct moved options[] = {
    {.name = "cluster-infrastructure",
     .only = "heartbeat|openais|classic openais|classic openais (with plugin)|cman",
     .ambiguous = true},
    {.name = "cluster_recheck_interval", .now = "cluster-recheck-interval"},
    {.name = "dc_deadtime", .now = "dc-deadtime"},
    {.name = "default-action-timeout", .section = "op_defaults", .now = "timeout"},
    {.name = "default_action_timeout", .section = "op_defaults", .now = "timeout"},
    {.name = "default-migration-threshold"},
    {.name = "default_migration_threshold"},
    {.name = "default-resource-stickiness", .section = "rsc_defaults", .now = "resource-stickiness"},
    {.name = "default_resource_stickiness", .section = "rsc_defaults", .now = "resource-stickiness"},
    {"default-resource-failure-stickiness", "rsc_defaults", "migration-threshold", "-INFINITY", "1", false},
    {.name = "default-resource-failure-stickiness"},
    {"default_resource_failure_stickiness", "rsc_defaults", "migration-threshold", "-INFINITY", "1", false},
    {.name = "default_resource_failure_stickiness"},
    {.name = "election_timeout", .now = "election-timeout"},
    {.name = "expected-quorum-votes"},
    {.name = "is-managed-default", .section = "rsc_defaults", .now = "is-managed"},
    {.name = "is_managed_default", .section = "rsc_defaults", .now = "is-managed"},
    {.name = "no_quorum_policy", .now = "no-quorum-policy"},
    {.name = "notification-agent"},
    {.name = "notification-recipient"},
    {.name = "remove_after_stop", .now = "remove-after-stop"},
    {.name = "shutdown_escalation", .now = "shutdown-escalation"},
    {.name = "startup_fencing", .now = "startup-fencing"},
    {.name = "stonith_action", .now = "stonith-action"},
    {.name = "stonith_enabled", .now = "stonith-enabled"},
    {.name = "stop_orphan_actions", .now = "stop-orphan-actions"},
    {.name = "stop_orphan_resources", .now = "stop-orphan-resources"},
    {.name = "symmetric_cluster", .now = "symmetric-cluster"},
    {.name = "transition_idle_timeout", .now = "cluster-delay"},
    {.name = NULL},
};

static const struct moved parameters[] = {
    {.name = "pcmk_arg_map", .ambiguous = true}, /* see upgrade_argument_map() for an exception */
    {.name = "pcmk_list_cmd", .now = "pcmk_list_action", .ambiguous = true},
    {.name = "pcmk_monitor_cmd", .now = "pcmk_monitor_action", .ambiguous = true},
    {.name = "pcmk_off_cmd", .now = "pcmk_off_action", .ambiguous = true},
    {.name = "pcmk_on_cmd", .now = "pcmk_on_action", .ambiguous = true},
    {.name = "pcmk_reboot_cmd", .now = "pcmk_reboot_action", .ambiguous = true},
    {.name = "pcmk_status_cmd", .now = "pcmk_status_action", .ambiguous = true},
    {.name = NULL},
};

/* A resource that used the experimental isolation feature would now run outside its container, so stop it. */
static const struct moved metas[] = {
    {.name = "isolation", .now = "target-role", .value = "Stopped"},
    {.name = "isolation-host", .now = "target-role", .value = "Stopped"},
    {.name = "isolation-instance", .now = "target-role", .value = "Stopped"},
    {.name = "isolation-wrapper", .now = "target-role", .value = "Stopped"},
    {"resource-failure-stickiness", NULL, "migration-threshold", "-INFINITY", "1", true},
    {.name = "resource-failure-stickiness", .ambiguous = true},
    {"resource_failure_stickiness", NULL, "migration-threshold", "-INFINITY", "1", true},
    {.name = "resource_failure_stickiness", .ambiguous = true},
    {.name = NULL},
};

/* Operation options that old schemas allowed among the operation's parameters. */
static const char *const op_options[] = {
    "interval-origin", "start-delay", "enabled", "on-fail", "record-pending", "role", "timeout",
};

struct upgrade {
    xmlNode *configuration;
    bool old;   /* old schema: ambiguous names have their old meaning */
    bool typed; /* typed by a user, who separates an operation's options from its parameters */
    struct hf_buf *said;
    bool changed;
    unsigned copies; /* sets copied so far: makes their ids unique */
};

static void note(struct upgrade *upgrade, const char *format, ...) HF_PRINTF(2, 3);

static void note(struct upgrade *upgrade, const char *format, ...)
{
    va_list arguments;

    upgrade->changed = true;
    if (upgrade->said == NULL)
        return;
    va_start(arguments, format);
    HF_CLEANUP(hf_freep) char *line = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_buf_printf(upgrade->said, "%s\n", line);
}

static bool is_text(const char *one, const char *other)
{
    return one != NULL && other != NULL && strcmp(one, other) == 0;
}

static bool is_listed(const char *list, const char *value)
{
    size_t length = strlen(value);

    for (; *list != '\0'; list += strcspn(list, "|"), list += *list == '|')
        if (strcspn(list, "|") == length && strncmp(list, value, length) == 0)
            return true;
    return false;
}

static const struct moved *find_moved(const struct upgrade *upgrade, const struct moved *table,
                                      const xmlNode *pair)
{
    const char *name = hf_xml_get_or(pair, "name", ""), *value = hf_xml_get_or(pair, "value", "");

    for (; table->name != NULL; table++)
        if (strcmp(table->name, name) == 0 && (table->only == NULL || is_listed(table->only, value)))
            return table->ambiguous && !upgrade->old ? NULL : table;
    return NULL;
}

/* --- sets of pairs --- */

static bool has_rule(const xmlNode *set)
{
    return hf_xml_child(set, "rule") != NULL;
}

/* Whether a set without a rule has the pair already. */
static bool has_pair(const xmlNode *parent, const char *block, const char *name)
{
    HF_XML_EACH (set, parent, block)
        if (!has_rule(set) && cib_pair_in(set, name) != NULL)
            return true;
    return false;
}

static void rename_ids(struct upgrade *upgrade, xmlNode *element)
{
    if (hf_xml_get(element, "id") != NULL)
        hf_xml_setf(element, "id", "_2TO3_%u_%s", upgrade->copies, hf_xml_get(element, "id"));
    HF_XML_EACH_ANY (child, element)
        rename_ids(upgrade, child);
}

/* Returns the set under parent that receives pairs from the set `from`.  If `from` has a rule, this is a new
 * set with the same rule.  Otherwise it is the first set without a rule, created if necessary. */
static xmlNode *set_for(struct upgrade *upgrade, xmlNode *parent, const xmlNode *from)
{
    xmlNode *set;

    if (from != NULL && has_rule(from)) {
        set = hf_xml_add(parent, "meta_attributes");
        upgrade->copies++;
        if (!upgrade->typed)
            hf_xml_setf(set, "id", "_2TO3_%u_%s", upgrade->copies, hf_xml_get_or(from, "id", "rule"));
        hf_xml_set(set, "score", hf_xml_get(from, "score"));
        rename_ids(upgrade, xmlAddChild(set, xmlDocCopyNode(hf_xml_child(from, "rule"), parent->doc, 1)));
        return set;
    }
    HF_XML_EACH (each, parent, "meta_attributes")
        if (!has_rule(each) && hf_xml_get(each, "id-ref") == NULL)
            return each;
    set = hf_xml_add(parent, "meta_attributes");
    if (!upgrade->typed) /* typed input gets its ids later */
        hf_xml_setf(set, "id", "_2TO3_%s-meta", hf_xml_get_or(parent, "id", (const char *)parent->name));
    return set;
}

static bool is_ours(const char *id)
{
    return strncmp(id, "_2TO3_", 6) == 0;
}

/* Adds a meta attribute to parent, unless it is already set. */
static void add_pair(struct upgrade *upgrade, xmlNode *parent, const xmlNode *from, const char *name,
                     const char *value)
{
    xmlNode *set, *pair;

    if ((from == NULL || !has_rule(from)) && has_pair(parent, "meta_attributes", name))
        return;
    set = set_for(upgrade, parent, from);
    pair = hf_xml_add(set, "nvpair");
    if (!upgrade->typed) {
        const char *id = hf_xml_get_or(set, "id", "set");

        hf_xml_setf(pair, "id", "%s%s-%s", is_ours(id) ? "" : "_2TO3_", id, name);
    }
    hf_xml_set(pair, "name", name);
    hf_xml_set(pair, "value", value);
}

static void drop_pair(struct upgrade *upgrade, xmlNode *pair, const char *what)
{
    note(upgrade, "%s '%s' is obsolete and is left out", what, hf_xml_get_or(pair, "name", ""));
    hf_xml_remove(pair);
}

/* Only a pcmk_arg_map of the form "port:NAME" has a modern equivalent. */
static bool upgrade_argument_map(struct upgrade *upgrade, xmlNode *pair)
{
    const char *value = hf_xml_get_or(pair, "value", "");

    if (!is_text(hf_xml_get(pair, "name"), "pcmk_arg_map") || strncmp(value, "port:", 5) != 0 ||
        strchr(value, ',') != NULL)
        return false;
    note(upgrade, "parameter 'pcmk_arg_map' is now 'pcmk_host_argument'");
    HF_CLEANUP(hf_freep) char *argument = hf_strdup(value + 5);
    hf_xml_set(pair, "name", "pcmk_host_argument");
    hf_xml_set(pair, "value", argument);
    return true;
}

/* Two old names in one set may map to the same new name. */
static bool is_said_twice(const xmlNode *pair, const char *name)
{
    HF_XML_EACH (other, pair->parent, "nvpair")
        if (other != pair && is_text(hf_xml_get(other, "name"), name))
            return true;
    return false;
}

static void upgrade_pair(struct upgrade *upgrade, xmlNode *pair, const struct moved *moved, const char *what)
{
    const char *value = moved->value != NULL ? moved->value : hf_xml_get_or(pair, "value", "");

    if (upgrade_argument_map(upgrade, pair))
        return;
    if (moved->now == NULL) {
        drop_pair(upgrade, pair, what);
        return;
    }
    note(upgrade, "%s '%s' is now '%s'%s%s%s%s", what, moved->name, moved->now,
         moved->value != NULL ? " with the value " : "", moved->value != NULL ? moved->value : "",
         moved->section != NULL ? " in " : "", moved->section != NULL ? moved->section : "");
    if (moved->section != NULL)
        add_pair(upgrade, hf_xml_ensure(upgrade->configuration, moved->section), pair->parent, moved->now,
                 value);
    if (moved->section != NULL || is_said_twice(pair, moved->now)) {
        hf_xml_remove(pair);
        return;
    }
    hf_xml_set(pair, "name", moved->now);
    if (moved->value != NULL)
        hf_xml_set(pair, "value", moved->value);
}

static void upgrade_set(struct upgrade *upgrade, xmlNode *set, const struct moved *table, const char *what)
{
    xmlNode *next = NULL;

    for (xmlNode *pair = hf_xml_child(set, "nvpair"); pair != NULL; pair = next) {
        const struct moved *moved = find_moved(upgrade, table, pair);

        next = hf_xml_next(pair, "nvpair");
        if (moved != NULL)
            upgrade_pair(upgrade, pair, moved, what);
    }
}

/* --- operations --- */

static bool is_op_option(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(op_options); i++)
        if (is_text(name, op_options[i]))
            return true;
    return false;
}

/* Moves "requires" from a start or promote operation to the resource.  It is dropped from other
 * operations. */
static void move_requires(struct upgrade *upgrade, xmlNode *resource, const xmlNode *op, const xmlNode *from,
                          const char *value)
{
    const char *name = hf_xml_get_or(op, "name", "");

    if (strcmp(name, "start") == 0 || strcmp(name, "promote") == 0) {
        note(upgrade, "%s %s: 'requires' of operation %s is now a meta attribute of the resource",
             (const char *)resource->name, hf_xml_get_or(resource, "id", ""), name);
        add_pair(upgrade, resource, from, "requires", value);
    } else {
        note(upgrade, "%s %s: 'requires' of operation %s is obsolete and is left out",
             (const char *)resource->name, hf_xml_get_or(resource, "id", ""), name);
    }
}

static void upgrade_op_set(struct upgrade *upgrade, xmlNode *resource, xmlNode *op, xmlNode *set)
{
    bool own = hf_xml_is(set, "instance_attributes");
    xmlNode *next = NULL;

    for (xmlNode *pair = hf_xml_child(set, "nvpair"); pair != NULL; pair = next) {
        const char *name = hf_xml_get(pair, "name"), *value = hf_xml_get(pair, "value");

        next = hf_xml_next(pair, "nvpair");
        if (is_text(name, "requires") && (!own || upgrade->old))
            move_requires(upgrade, resource, op, set, value);
        else if (own && upgrade->old && !upgrade->typed && is_op_option(name)) {
            note(upgrade, "%s %s: '%s' of operation %s is now an operation option, not a parameter",
                 (const char *)resource->name, hf_xml_get_or(resource, "id", ""), name,
                 hf_xml_get_or(op, "name", ""));
            add_pair(upgrade, op, set, name, value);
        } else
            continue;
        hf_xml_remove(pair);
    }
    if (upgrade->typed && set->children == NULL && hf_xml_get(set, "id") == NULL)
        hf_xml_remove(set); /* the set held only the moved pairs */
}

static void upgrade_operations(struct upgrade *upgrade, xmlNode *resource)
{
    static const char *const blocks[] = {"meta_attributes", "instance_attributes"};
    xmlNode *operations = hf_xml_child(resource, "operations");

    /* The last operation wins, and an operation's attributes override its sets. */
    for (xmlNode *op = operations == NULL ? NULL : operations->last; op != NULL; op = op->prev) {
        if (!hf_xml_is(op, "op") || hf_xml_get(op, "requires") == NULL)
            continue;
        move_requires(upgrade, resource, op, NULL, hf_xml_get(op, "requires"));
        hf_xml_set(op, "requires", NULL);
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(blocks); i++)
        for (xmlNode *op = operations == NULL ? NULL : operations->last; op != NULL; op = op->prev) {
            xmlNode *before = NULL;

            for (xmlNode *set = op->last; set != NULL; set = before) {
                before = set->prev;
                if (hf_xml_is(set, blocks[i]))
                    upgrade_op_set(upgrade, resource, op, set);
            }
        }
}

/* --- resources, nodes, constraints --- */

static bool holds_resources(const xmlNode *element)
{
    return hf_xml_is(element, "group") || hf_xml_is(element, "clone") || hf_xml_is(element, "master") ||
           hf_xml_is(element, "bundle");
}

static void upgrade_resource(struct upgrade *upgrade, xmlNode *resource)
{
    HF_XML_EACH (set, resource, "instance_attributes")
        upgrade_set(upgrade, set, parameters, "parameter");
    HF_XML_EACH (set, resource, "meta_attributes")
        upgrade_set(upgrade, set, metas, "meta attribute");
    upgrade_operations(upgrade, resource);
}

static void upgrade_resources(struct upgrade *upgrade, xmlNode *parent)
{
    HF_XML_EACH_ANY (resource, parent) {
        if (holds_resources(resource))
            upgrade_resources(upgrade, resource);
        if (hf_xml_is(resource, "primitive") || hf_xml_is(resource, "template"))
            upgrade_resource(upgrade, resource);
    }
}

static void upgrade_nodes(struct upgrade *upgrade)
{
    HF_XML_EACH (node, hf_xml_child(upgrade->configuration, "nodes"), "node") {
        if (!is_text(hf_xml_get(node, "type"), "normal"))
            continue;
        note(upgrade, "node %s: type 'normal' is now 'member'", hf_xml_get_or(node, "uname", ""));
        hf_xml_set(node, "type", "member");
    }
}

static void upgrade_constraints(struct upgrade *upgrade)
{
    static const char *const never[] = {"score-attribute", "score-attribute-mangle"};

    HF_XML_EACH (constraint, hf_xml_child(upgrade->configuration, "constraints"), "rsc_colocation")
        for (size_t i = 0; i < HF_ARRAY_LENGTH(never); i++) {
            if (hf_xml_get(constraint, never[i]) == NULL)
                continue;
            note(upgrade, "rsc_colocation %s: %s never had an effect and is left out",
                 hf_xml_get_or(constraint, "id", ""), never[i]);
            hf_xml_set(constraint, never[i], NULL);
        }
}

/* --- access rights --- */

static void rename_attribute(xmlNode *element, const char *old, const char *now)
{
    HF_CLEANUP(hf_freep) char *value = hf_strdup(hf_xml_get(element, old));

    hf_xml_set(element, old, NULL);
    hf_xml_set(element, now, value);
}

/* <read>, <write> and <deny> name the kind; today that is an attribute. */
static void upgrade_permission(struct upgrade *upgrade, xmlNode *permission)
{
    const char *attribute = hf_xml_get(permission, "attribute"), *xpath = hf_xml_get(permission, "xpath");
    const char *reference = hf_xml_get(permission, "ref");

    upgrade->changed = true;
    hf_xml_set(permission, "kind", (const char *)permission->name);
    xmlNodeSetName(permission, (const xmlChar *)"acl_permission");
    if (reference != NULL && attribute != NULL && strpbrk(reference, "'\"") == NULL &&
        !is_text(hf_xml_get(permission, "kind"), "deny")) {
        /* Pacemaker drops the attribute, which would widen the permission. */
        hf_xml_setf(permission, "xpath", "//*[@id='%s'][@%s]", reference, attribute);
        hf_xml_set(permission, "ref", NULL);
        hf_xml_set(permission, "tag", NULL);
        hf_xml_set(permission, "attribute", NULL);
    } else if (reference != NULL) {
        rename_attribute(permission, "ref", "reference");
        hf_xml_set(permission, "tag", NULL);
        hf_xml_set(permission, "attribute", NULL);
    } else if (hf_xml_get(permission, "tag") != NULL) {
        rename_attribute(permission, "tag", "object-type");
    } else if (attribute != NULL && xpath != NULL) {
        HF_CLEANUP(hf_freep) char *both = hf_asprintf("%s[@%s]", xpath, attribute);

        hf_xml_set(permission, "xpath", both);
        hf_xml_set(permission, "attribute", NULL);
    }
}

static void upgrade_permissions(struct upgrade *upgrade, xmlNode *role)
{
    HF_XML_EACH_ANY (child, role)
        if (hf_xml_is(child, "read") || hf_xml_is(child, "write") || hf_xml_is(child, "deny"))
            upgrade_permission(upgrade, child);
}

/* An acl_user had either roles or its own permissions.  The latter become a new role. */
static void upgrade_user(struct upgrade *upgrade, xmlNode *user)
{
    const char *id = hf_xml_get_or(user, "id", "");
    xmlNode *role = NULL, *next = NULL;

    note(upgrade, "acl_user %s is now an acl_target", id);
    xmlNodeSetName(user, (const xmlChar *)"acl_target");
    for (xmlNode *child = hf_xml_child(user, NULL); child != NULL; child = next) {
        next = hf_xml_next(child, NULL);
        if (hf_xml_is(child, "role_ref")) {
            xmlNodeSetName(child, (const xmlChar *)"role");
            continue;
        }
        if (role == NULL) {
            role = xmlNewDocNode(user->doc, NULL, (const xmlChar *)"acl_role", NULL);
            hf_xml_setf(role, "id", "auto-%s", id);
            xmlAddNextSibling(user, role);
        }
        xmlUnlinkNode(child);
        xmlAddChild(role, child);
    }
    if (role == NULL)
        return;
    hf_xml_setf(hf_xml_add(user, "role"), "id", "auto-%s", id);
    upgrade_permissions(upgrade, role);
}

static void upgrade_acls(struct upgrade *upgrade)
{
    HF_XML_EACH_ANY (child, hf_xml_child(upgrade->configuration, "acls")) {
        if (hf_xml_is(child, "acl_user"))
            upgrade_user(upgrade, child);
        else if (hf_xml_is(child, "acl_role"))
            upgrade_permissions(upgrade, child);
    }
}

/* --- references --- */

static const xmlNode *find_set(const xmlNode *below, const char *name, const char *id)
{
    HF_XML_EACH_ANY (child, below) {
        const xmlNode *found;

        if (hf_xml_is(child, name) && is_text(hf_xml_get(child, "id"), id))
            return child;
        found = find_set(child, name, id);
        if (found != NULL)
            return found;
    }
    return NULL;
}

static bool is_old_pair(const struct upgrade *upgrade, const xmlNode *pair)
{
    return find_moved(upgrade, options, pair) != NULL || find_moved(upgrade, parameters, pair) != NULL ||
           find_moved(upgrade, metas, pair) != NULL || is_text(hf_xml_get(pair, "name"), "requires") ||
           is_op_option(hf_xml_get(pair, "name"));
}

static bool has_old_name(const struct upgrade *upgrade, const xmlNode *set)
{
    HF_XML_EACH (pair, set, "nvpair")
        if (is_old_pair(upgrade, pair))
            return true;
    return false;
}

/* Replaces a reference with a copy of its target. */
static void copy_here(struct upgrade *upgrade, xmlNode *element, const xmlNode *original)
{
    static const char *const copied[] = {"id", "name", "value", "score"};

    hf_xml_set(element, "id-ref", NULL);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(copied); i++)
        if (hf_xml_get(element, copied[i]) == NULL)
            hf_xml_set(element, copied[i], hf_xml_get(original, copied[i]));
    xmlAddChildList(element, xmlDocCopyNodeList(element->doc, original->children));
    upgrade->copies++;
    rename_ids(upgrade, element);
}

/* The meaning of a name depends on its section.  References to sets or pairs with old names are therefore
 * replaced with copies before the upgrade. */
static void unfold(struct upgrade *upgrade, xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        const char *id = hf_xml_get(child, "id-ref");
        bool pair = hf_xml_is(child, "nvpair");
        const xmlNode *original =
            id == NULL || (!pair && strstr((const char *)child->name, "_attributes") == NULL)
                ? NULL
                : find_set(upgrade->configuration, (const char *)child->name, id);

        if (original != NULL && (pair ? is_old_pair(upgrade, original) : has_old_name(upgrade, original)))
            copy_here(upgrade, child, original);
        unfold(upgrade, child);
    }
}

/* --- entry points --- */

bool cib_schema_is_old(const char *schema)
{
    return schema != NULL &&
           (strncmp(schema, "pacemaker-1.", 12) == 0 || strncmp(schema, "pacemaker-2.", 12) == 0);
}

bool cib_schema_upgrade_configuration(xmlNode *configuration, bool old, struct hf_buf *said)
{
    struct upgrade upgrade = {.configuration = configuration, .old = old, .said = said};

    if (old)
        unfold(&upgrade, configuration);
    HF_XML_EACH (set, hf_xml_child(configuration, "crm_config"), "cluster_property_set")
        upgrade_set(&upgrade, set, options, "cluster option");
    upgrade_nodes(&upgrade);
    upgrade_resources(&upgrade, hf_xml_child(configuration, "resources"));
    upgrade_constraints(&upgrade);
    upgrade_acls(&upgrade);
    return upgrade.changed;
}

void cib_schema_upgrade_typed(xmlNode *resource, struct hf_buf *said)
{
    struct upgrade upgrade = {.old = true, .typed = true, .said = said};

    upgrade_resource(&upgrade, resource);
}

bool cib_schema_upgrade(xmlNode *root, struct hf_buf *said)
{
    xmlNode *configuration = hf_xml_is(root, "configuration") ? root : hf_xml_child(root, "configuration");
    bool old = cib_schema_is_old(hf_xml_get(root, "validate-with")), changed;

    if (configuration == NULL)
        return false;
    changed = cib_schema_upgrade_configuration(configuration, old, said);
    if (old)
        hf_xml_set(root, "validate-with", TODAY);
    return changed || old;
}

const char *cib_schema_old_option(const char *name)
{
    for (const struct moved *moved = options; moved->name != NULL; moved++)
        if (!moved->ambiguous && strcmp(moved->name, name) == 0)
            return moved->now != NULL ? moved->now : "";
    return NULL;
}
