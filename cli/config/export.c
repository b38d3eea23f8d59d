/* export.c - see export.h. */
#include "cli/config/export.h"

#include <string.h>

#include "cli/crm/edit.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "lib/buf.h"
#include "lib/xml.h"
#include "proto/alert.h"

#define SCHEMA "pacemaker-3.9"

struct export
{
    const struct export_listener *listener;
    xmlNode *configuration;
    bool plain;
};

static void tell(const struct export *export, const xmlNode *object, const char *text)
{
    export->listener->tell(export->listener->context, hf_xml_get_or(object, "id", ""), text);
}

static bool is(const char *value, const char *word)
{
    return value != NULL && strcmp(value, word) == 0;
}

/* --- options --- */

/* Renames a cluster option of Pacemaker 3 to its name in 2.1.5. */
static void rename_option(xmlNode *pair)
{
    static const char *const names[][2] = {{"fencing-enabled", "stonith-enabled"},
                                           {"fencing-action", "stonith-action"},
                                           {"fencing-timeout", "stonith-timeout"},
                                           {"fencing-max-attempts", "stonith-max-attempts"},
                                           {"fencing-watchdog-timeout", "stonith-watchdog-timeout"},
                                           {"fencing-reaction", "fence-reaction"},
                                           {"stop-removed-resources", "stop-orphan-resources"},
                                           {"cancel-removed-actions", "stop-orphan-actions"}};
    const char *name = hf_xml_get(pair, "name");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (is(name, names[i][0])) {
            hf_xml_set(pair, "name", names[i][1]);
            return;
        }
    if (is(name, "no-quorum-policy") && is(hf_xml_get(pair, "value"), "fence"))
        hf_xml_set(pair, "value", "suicide");
}

static void export_options(const struct export *export)
{
    CIB_EACH_PAIR (pair, hf_xml_child(export->configuration, "crm_config"), CIB_PROPERTIES)
        rename_option(pair.element);
}

/* Removes requires=lease, gated and check from resources and resource defaults. */
static void forget_lease(const struct export *export, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent)
        forget_lease(export, child);
    if (!hf_xml_is(parent, "meta_attributes"))
        return;
    CIB_EACH_IN_SET (pair, parent) {
        if (is(pair.name, "gated"))
            tell(export, parent->parent, "gated is omitted: Pacemaker has no service gate");
        else if (is(pair.name, "check"))
            tell(export, parent->parent, "check is omitted: Pacemaker has only the agent's monitor");
        else if (is(pair.name, "requires") && is(pair.value, "lease"))
            tell(export, parent->parent,
                 "requires=lease is omitted: Pacemaker has no leases, and needs fencing instead");
        else
            continue;
        hf_xml_remove(pair.element);
    }
}

/* --- addresses --- */

static void add_parameter(xmlNode *set, const char *name, const char *value)
{
    if (value != NULL && *value != '\0')
        cib_pair_add(set, name, value);
}

static void add_address(xmlNode *group, const char *id, const char *address, const xmlNode *vip)
{
    xmlNode *primitive = hf_xml_add(group, "primitive"), *set, *monitor;
    const char *slash = strchr(address, '/');
    HF_CLEANUP(hf_freep) char *ip = hf_strndup(address, strcspn(address, "/"));

    hf_xml_set(primitive, "id", id);
    hf_xml_set(primitive, "class", "ocf");
    hf_xml_set(primitive, "provider", "heartbeat");
    hf_xml_set(primitive, "type", "IPaddr2");
    set = hf_xml_add(primitive, "instance_attributes");
    hf_xml_setf(set, "id", "%s-instance_attributes", id);
    add_parameter(set, "ip", ip);
    add_parameter(set, "cidr_netmask", slash != NULL ? slash + 1 : cib_parameter(vip, "cidr_netmask"));
    add_parameter(set, "nic", cib_parameter(vip, "nic"));
    monitor = hf_xml_add(hf_xml_add(primitive, "operations"), "op");
    hf_xml_setf(monitor, "id", "%s-monitor-10s", id);
    hf_xml_set(monitor, "name", "monitor");
    hf_xml_set(monitor, "interval", "10s");
    hf_xml_set(monitor, "timeout", "20s");
}

/* Reports the VIP parameters that are lost in IPaddr2. */
static void tell_address(const struct export *export, const xmlNode *vip)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf lost = {0};

    CIB_EACH_PAIR (pair, vip, CIB_PARAMETERS) {
        const char *name = pair.name;

        if (!is(name, "ip") && !is(name, "cidr_netmask") && !is(name, "nic"))
            hf_buf_printf(&lost, "%s%s", lost.length == 0 ? ", without " : " ", name);
    }

    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("exported as IPaddr2%s: only fencing keeps it on one node", hf_buf_text(&lost));

    tell(export, vip, text);
}

/* Removes the meta attributes that apply only to clones. */
static void forget_clone_options(xmlNode *group)
{
    static const char *const names[] = {
        "promotable", "promoted-max",    "promoted-node-max", "clone-max", "clone-node-max",  "clone-min",
        "master-max", "master-node-max", "interleave",        "notify",    "globally-unique", "ordered"};

    for (xmlNode *set = hf_xml_child(group, "meta_attributes"), *next; set != NULL; set = next) {
        next = hf_xml_next(set, "meta_attributes");
        for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
            while (cib_pair_in(set, names[i]) != NULL)
                cib_pair_set(set, names[i], NULL);
        if (hf_xml_child(set, NULL) == NULL)
            hf_xml_remove(set);
    }
}

/* The VIP's clone becomes a group with the same id. Its first address keeps the VIP's id. */
static void replace_vip(xmlNode *clone)
{
    xmlNode *vip = hf_xml_child(clone, "primitive");
    const char *id = hf_xml_get_or(vip, "id", "vip"), *ip = cib_parameter(vip, "ip");
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(ip == NULL ? "" : ip);
    char *rest = copy, *address;
    unsigned number = 0;

    xmlNodeSetName(clone, (const xmlChar *)"group");
    forget_clone_options(clone);
    while ((address = strsep(&rest, " ,\t\n")) != NULL) {
        HF_CLEANUP(hf_freep) char *own = number == 0 ? hf_strdup(id) : hf_asprintf("%s-%u", id, number + 1);

        if (*address == '\0')
            continue;
        add_address(clone, own, address, vip);
        number++;
    }
    hf_xml_remove(vip);
}

/* --- roles of resources that are no longer promotable --- */

static void forget_role(xmlNode *element, const char *role, const char *action)
{
    const char *value = hf_xml_get(element, action);

    hf_xml_set(element, role, NULL);
    if (is(value, "demote"))
        hf_xml_set(element, action, "stop");
    else if (is(value, "promote"))
        hf_xml_set(element, action, "start");
}

static bool is_backup(const char *role)
{
    return is(role, "Unpromoted") || is(role, "Slave");
}

/* Adapts a constraint to the new group. Returns false if it refers to the unpromoted role, which a group does
 * not have. */
static bool refer_to(xmlNode *constraint, const char *id)
{
    static const char *const names[][3] = {{"rsc", "rsc-role", "action"},
                                           {"with-rsc", "with-rsc-role", "action"},
                                           {"first", "first-role", "first-action"},
                                           {"then", "then-role", "then-action"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        if (!is(hf_xml_get(constraint, names[i][0]), id))
            continue;
        if (is_backup(hf_xml_get(constraint, names[i][1])))
            return false;
        forget_role(constraint, names[i][1], names[i][2]);
        if (!hf_xml_is(constraint, "rsc_location"))
            continue;
        if (is_backup(hf_xml_get(constraint, "role")))
            return false;
        hf_xml_set(constraint, "role", NULL);
        HF_XML_EACH (rule, constraint, "rule")
            hf_xml_set(rule, "role", NULL);
    }
    HF_XML_EACH (set, constraint, "resource_set")
        if (hf_xml_child_by_id(set, "resource_ref", id) != NULL) {
            if (is_backup(hf_xml_get(set, "role")))
                return false;
            forget_role(set, "role", "action");
        }
    return true;
}

static void export_roles(const struct export *export, const char *id)
{
    xmlNode *constraints = hf_xml_child(export->configuration, "constraints");

    for (xmlNode *one = hf_xml_child(constraints, NULL), *after; one != NULL; one = after) {
        after = hf_xml_next(one, NULL);
        if (refer_to(one, id))
            continue;
        tell(export, one, "omitted, because it refers to the VIP's standby instances");
        hf_xml_remove(one);
    }
}

/* --- agents --- */

static bool is_ours(const xmlNode *agent, const char *type)
{
    return is(hf_xml_get(agent, "provider"), "holdfast") &&
           (type == NULL || is(hf_xml_get(agent, "type"), type));
}

static void replace_with_unit(const struct export *export, xmlNode *agent)
{
    hf_xml_set(agent, "class", "systemd");
    hf_xml_set(agent, "provider", NULL);
    while (hf_xml_child(agent, "instance_attributes") != NULL)
        hf_xml_remove(hf_xml_child(agent, "instance_attributes"));
    tell(export, agent, "exported as a systemd unit, without parameters");
}

static void tell_agent(const struct export *export, const xmlNode *agent)
{
    const char *type = hf_xml_get_or(agent, "type", "");
    bool replaceable = is(type, "VIP") || is(type, "haproxy") || is(type, "nginx");
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("Pacemaker cannot run ocf:holdfast:%s%s%s", type,
                             is(type, "VIP") ? "" : " without Holdfast's package",
                             replaceable && !export->plain ? "\nhint: use --plain to convert it" : "");

    tell(export, agent, text);
}

static void export_agents(const struct export *export, xmlNode *parent)
{
    HF_XML_EACH_ANY (element, parent) {
        xmlNode *member = hf_xml_child(element, "primitive");
        bool clone = hf_xml_is(element, "clone") || hf_xml_is(element, "master");

        if (export->plain && clone && is_ours(member, "VIP") && cib_parameter(member, "ip")) {
            tell_address(export, member);
            replace_vip(element);
            export_roles(export, hf_xml_get_or(element, "id", ""));
        } else if (export->plain && (is_ours(element, "haproxy") || is_ours(element, "nginx"))) {
            replace_with_unit(export, element);
        } else if (is_ours(element, NULL)) {
            tell_agent(export, element);
        } else {
            export_agents(export, element);
        }
    }
}

/* The alert path `smtp' is built into Holdfast, so Pacemaker cannot run it. */
static void export_alerts(const struct export *export)
{
    xmlNode *alerts = hf_xml_child(export->configuration, "alerts");

    for (xmlNode *alert = hf_xml_child(alerts, "alert"), *after; alert != NULL; alert = after) {
        after = hf_xml_next(alert, "alert");
        if (!alert_is_builtin(hf_xml_get_or(alert, "path", "")))
            continue;
        tell(export, alert,
             export->plain ? "omitted, because Pacemaker has no built-in mail or webhook alerts"
                           : "Pacemaker has no built-in mail or webhook alerts");
        if (export->plain)
            hf_xml_remove(alert);
    }
}

void export_cib(xmlNode *root, bool plain, const struct export_listener *listener)
{
    const struct export export = {
        .listener = listener, .configuration = hf_xml_ensure(root, "configuration"), .plain = plain};
    xmlNode *resources = hf_xml_child(export.configuration, "resources");

    while (hf_xml_child(root, "status") != NULL)
        hf_xml_remove(hf_xml_child(root, "status"));
    hf_xml_add(root, "status");
    hf_xml_set(root, "validate-with", SCHEMA);
    export_options(&export);
    forget_lease(&export, export.configuration);
    export_agents(&export, resources);
    export_alerts(&export);
}
