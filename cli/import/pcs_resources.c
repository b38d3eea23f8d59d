/* pcs_resources.c - `pcs resource' and `pcs stonith'. */
#include <string.h>

#include "cli/crm/print.h"
#include "cli/import/replay.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

#define KEYWORDS "op|meta|clone|promotable|master|group"
#define META "meta_attributes"

/* --- operations --- */

/* A NULL role matches any role. */
static xmlNode *find_operation(const xmlNode *primitive, const char *name, const char *role)
{
    HF_XML_EACH (op, hf_xml_child(primitive, "operations"), "op")
        if (strcmp(hf_xml_get_or(op, "name", ""), name) == 0 &&
            (role == NULL || strcmp(hf_xml_get_or(op, "role", ""), role) == 0))
            return op;
    return NULL;
}

static xmlNode *new_operation(xmlNode *primitive, const char *name)
{
    xmlNode *op = hf_xml_add(hf_xml_ensure(primitive, "operations"), "op");

    hf_xml_set(op, "name", name);
    hf_xml_set(op, "interval", strcmp(name, "monitor") == 0 ? "60s" : "0s");
    return op;
}

static void add_parameter(xmlNode *op, const char *name, const char *value)
{
    cib_pair_add(hf_xml_ensure(op, CIB_PARAMETERS), name, value);
}

/* Reads any number of NAME [NAME=VALUE]... If replaces is set, each replaces an operation with the same name
 * and role. */
static void take_operations(struct replay *replay, xmlNode *primitive, bool replaces)
{
    while (replay->left > 0 && !replay_is(*replay->words, KEYWORDS)) {
        const char *action = replay_next(replay);
        xmlNode *op = new_operation(primitive, action), *old;

        for (const char *name, *value; replay_pair(replay, &name, &value);)
            if (replay_is(name, "interval|timeout|role|on-fail|enabled|start-delay|interval-origin|record-"
                                "pending|description"))
                hf_xml_set(op, name, value);
            else if (strcmp(name, "id") != 0)
                add_parameter(op, name, value);
        old = find_operation(primitive, action, hf_xml_get_or(op, "role", ""));
        if (replaces && old != op)
            crm_edit_remove(&replay->edit, old);
    }
}

static bool has_monitor_each(const xmlNode *primitive, long seconds)
{
    HF_XML_EACH (op, hf_xml_child(primitive, "operations"), "op")
        if (strtol(hf_xml_get_or(op, "interval", ""), NULL, 10) == seconds)
            return true;
    return false;
}

/* The monitors of a resource need distinct intervals, but some agents' meta-data repeats an interval. */
static void copy_action(xmlNode *primitive, const xmlNode *action)
{
    const char *name = hf_xml_get_or(action, "name", "");
    char *unit;
    long interval = strtol(hf_xml_get_or(action, "interval", "60s"), &unit, 10);
    xmlNode *op;

    while (interval < INT32_MAX && has_monitor_each(primitive, interval))
        interval++;
    op = new_operation(primitive, name);
    hf_xml_set(op, "timeout", hf_xml_get(action, "timeout"));
    hf_xml_set(op, "role", hf_xml_get(action, "role"));
    if (strcmp(name, "monitor") == 0)
        hf_xml_setf(op, "interval", "%ld%s", interval, unit);
}

/* Unlike crm, pcs gives a resource the operations that its agent advises, and a monitor in any case. */
static void add_usual_operations(struct replay *replay, xmlNode *primitive, const xmlNode *metadata)
{
    static const char *const of_units[] = {"monitor", "start", "stop"};
    const char *wanted =
        replay_option(replay, "--no-default-ops") != NULL
            ? "monitor"
            : "monitor|start|stop|promote|demote|notify|reload|reload-agent|migrate_to|migrate_from";
    HF_CLEANUP(hf_xml_node_freep) xmlNode *given = xmlCopyNode(primitive, 1);
    bool is_unit = replay_is(hf_xml_get_or(primitive, "class", ""), "systemd|service");

    HF_XML_EACH (action, hf_xml_child(metadata, "actions"), "action") {
        const char *name = hf_xml_get_or(action, "name", "");

        if (replay_is(name, wanted) && find_operation(given, name, NULL) == NULL &&
            strcmp(hf_xml_get_or(action, "depth", "0"), "0") == 0)
            copy_action(primitive, action);
    }
    for (size_t i = 0; is_unit && i < HF_ARRAY_LENGTH(of_units); i++)
        if (replay_is(of_units[i], wanted) && find_operation(primitive, of_units[i], NULL) == NULL)
            hf_xml_set(new_operation(primitive, of_units[i]), "timeout", "100s");
    if (find_operation(primitive, "monitor", NULL) == NULL)
        new_operation(primitive, "monitor");
}

static struct hf_error *take_resource(struct replay *replay, const char *kinds, xmlNode **resource)
{
    struct hf_error *error = replay_object(replay, resource);

    if (error != NULL || replay_is((const char *)(*resource)->name, kinds))
        return error;
    return hf_error_new(HF_REFUSED, "'%s' is a %s, expected %s", replay->item->id,
                        (const char *)(*resource)->name, kinds);
}

static struct hf_error *add_operation(struct replay *replay, const char *detail)
{
    xmlNode *primitive;
    struct hf_error *error = take_resource(replay, "primitive", &primitive);

    if (error == NULL)
        take_operations(replay, primitive, !replay_is(*replay->words, "monitor"));
    return error;
}

/* Whether the operation matches all remaining NAME=VALUE arguments. */
static bool has_properties(struct replay command, const xmlNode *op)
{
    for (const char *name, *value; replay_pair(&command, &name, &value);) {
        const char *own = hf_xml_get_or(op, name, cib_own_value(op, CIB_PARAMETERS, name));

        if (own == NULL || strcmp(own, value) != 0)
            return false;
    }
    return true;
}

/* RESOURCE NAME [NAME=VALUE]... */
static struct hf_error *remove_operation(struct replay *replay, const char *detail)
{
    xmlNode *primitive, *next;
    struct hf_error *error = take_resource(replay, "primitive", &primitive);
    const char *name = replay_next(replay);

    if (error != NULL)
        return error;
    for (xmlNode *op = find_operation(primitive, name, NULL); op != NULL; op = next) {
        next = hf_xml_next(op, "op");
        if (strcmp(hf_xml_get_or(op, "name", ""), name) == 0 && has_properties(*replay, op))
            crm_edit_remove(&replay->edit, op);
    }
    replay->left = 0;
    return NULL;
}

/* --- groups and clones --- */

/* Removes a primitive from its group, and deletes the group if it is then empty. */
static struct hf_error *leave_group(struct replay *replay, xmlNode *member)
{
    xmlNode *group = member->parent;
    char *id = hf_arena_strdup(replay->import->arena, hf_xml_get_or(group, "id", ""));

    if (!hf_xml_is(group, "group"))
        return NULL;
    xmlUnlinkNode(member);
    xmlAddChild(hf_xml_ensure(replay->edit.configuration, "resources"), member);
    replay->edit.force = true;
    return hf_xml_child(group, "primitive") != NULL ? NULL : crm_edit_delete(&replay->edit, &id, 1);
}

/* *after is the member to insert after, or NULL. If set, it advances to the new member. */
static struct hf_error *join_group(struct replay *replay, const char *id, xmlNode *member, const char **after)
{
    const char *beside = *after != NULL ? *after : replay_option(replay, "--before|before");
    xmlNode *group = crm_edit_find(&replay->edit, id),
            *place = beside == NULL ? NULL : hf_xml_child_by_id(group, "primitive", beside);
    struct hf_error *error;

    if ((beside != NULL && place == NULL) || place == member ||
        (group != NULL && !hf_xml_is(group, "group")) || hf_xml_is(member->parent, "clone"))
        return hf_error_new(HF_REFUSED, "the script has not created a group '%s' with that position for '%s'",
                            id, hf_xml_get(member, "id"));
    error = member->parent == group ? NULL : leave_group(replay, member);
    if (error != NULL || group == NULL)
        return error != NULL ? error
                             : replay_state(replay, CRM_CREATE, "group %s %s", replay_quote(replay, id),
                                            replay_quote(replay, hf_xml_get(member, "id")));
    xmlUnlinkNode(member);
    if (place == NULL) {
        xmlAddChild(group, member);
    } else if (*after == NULL) {
        xmlAddPrevSibling(place, member);
    } else {
        xmlAddNextSibling(place, member);
        *after = hf_xml_get(member, "id");
    }
    return NULL;
}

static struct hf_error *add_to_group(struct replay *replay, const char *detail)
{
    const char *id = replay_next(replay), *after = replay_option(replay, "--after");
    struct hf_error *error = NULL;

    for (xmlNode *member;
         error == NULL && replay->left > 0 && (error = take_resource(replay, "primitive", &member)) == NULL;)
        error = join_group(replay, id, member, &after);
    replay->item->id = id;
    return error;
}

/* GROUP [MEMBER]... */
static struct hf_error *ungroup(struct replay *replay, const char *detail)
{
    struct hf_error *error = NULL;

    if (replay->left == 1)
        return replay_delete(replay, "");
    replay_next(replay);
    for (xmlNode *member;
         error == NULL && replay->left > 0 && (error = take_resource(replay, "primitive", &member)) == NULL;)
        error = leave_group(replay, member);
    return error;
}

/* [ID] [meta] [NAME=VALUE]...; kind: clone, promotable, or the master of pcs 0.9. */
static struct hf_error *put_in_clone(struct replay *replay, const char *kind, const char *id,
                                     const char *resource)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf meta = {0};

    if (id == NULL && replay->left > 0 && strchr(*replay->words, '=') == NULL &&
        !replay_is(*replay->words, KEYWORDS))
        id = replay_next(replay);
    if (id == NULL)
        id = hf_arena_printf(replay->import->arena, "%s-%s", resource,
                             replay_is(kind, "master") ? "master" : "clone");
    do
        replay_put_pairs(replay, "", &meta);
    while (replay_take(replay, "meta"));

    struct hf_error *error =
        replay_state(replay, CRM_CREATE, "%s %s %s meta%s", replay_is(kind, "clone") ? "clone" : "ms",
                     replay_quote(replay, id), replay_quote(replay, resource), hf_buf_text(&meta));

    if (error == NULL)
        replay_move_constraints(replay, resource, id);
    return error;
}

/* RESOURCE [ID]; a master has [ID] RESOURCE. */
static struct hf_error *make_clone(struct replay *replay, const char *kind)
{
    bool named = replay_is(kind, "master") && replay->left > 1 && strchr(replay->words[1], '=') == NULL &&
                 !replay_is(replay->words[1], "meta");
    const char *id = named ? replay_next(replay) : NULL;

    return put_in_clone(replay, kind, id, replay_next(replay));
}

static struct hf_error *unclone(struct replay *replay, const char *detail)
{
    xmlNode *resource;
    struct hf_error *error = replay_object(replay, &resource);
    char *id;

    while (error == NULL && resource != NULL && !hf_xml_is(resource, "clone"))
        resource = crm_is_resource(resource) ? resource->parent : NULL;
    if (error != NULL || resource == NULL)
        return error != NULL ? error : hf_error_new(HF_REFUSED, "'%s' is not in a clone", replay->item->id);
    id = hf_arena_strdup(replay->import->arena, hf_xml_get_or(resource, "id", ""));
    replay->edit.force = true;
    return crm_edit_delete(&replay->edit, &id, 1);
}

/* --- primitives --- */

/* Returns the agent's meta-data if it is installed. A bare name is searched in the known providers. */
static xmlDoc *find_agent(struct replay *replay, const char **agent)
{
    static const char *const providers[] = {"heartbeat", "pacemaker", "linbit", "holdfast"};
    const struct import_host *host = replay->import->input->host;

    if (host->metadata == NULL || strchr(*agent, '/') != NULL)
        return NULL;
    if (strchr(*agent, ':') != NULL)
        return strncmp(*agent, "ocf:", 4) == 0 ? host->metadata(host->context, *agent) : NULL;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(providers); i++) {
        const char *whole = hf_arena_printf(replay->import->arena, "ocf:%s:%s", providers[i], *agent);
        xmlDoc *metadata = host->metadata(host->context, whole);

        if (metadata != NULL) {
            *agent = whole;
            return metadata;
        }
    }
    return NULL;
}

/* [NAME=VALUE]... [op ...] [meta NAME=VALUE...] [clone ...] */
static struct hf_error *take_body(struct replay *replay, xmlNode *resource, bool replaces)
{
    bool is_primitive = hf_xml_is(resource, "primitive");
    struct hf_error *error = NULL;

    replay_set_pairs(replay, resource, is_primitive ? "instance_attributes" : META);
    while (error == NULL) {
        if (is_primitive && replay_take(replay, "op"))
            take_operations(replay, resource, replaces);
        else if (replay_take(replay, "meta"))
            replay_set_pairs(replay, resource, META);
        else if (replay_is(*replay->words, "clone|promotable|master"))
            error = put_in_clone(replay, replay_next(replay), NULL, hf_xml_get(resource, "id"));
        else
            break;
    }
    return error;
}

/* Applies the group and --disabled options of `create' to a new primitive. */
static struct hf_error *contain(struct replay *replay, xmlNode *primitive)
{
    const char *group = replay_take(replay, "group") ? replay_next(replay) : replay_option(replay, "--group");
    const char *after = replay_option(replay, "--after|after");

    if (replay_take(replay, "before|after"))
        replay_next(replay);
    if (replay_option(replay, "--disabled") != NULL)
        crm_edit_set_attribute(&replay->edit,
                               hf_xml_is(primitive->parent, "clone") ? primitive->parent : primitive, META,
                               "target-role", "Stopped");
    return group == NULL ? NULL : join_group(replay, group, primitive, &after);
}

struct hf_error *pcs_create(struct replay *replay, const char *class)
{
    const char *id = replay_next(replay), *agent = replay_next(replay);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *metadata = *class == '\0' ? find_agent(replay, &agent) : NULL;
    struct hf_error *error = replay_state(replay, CRM_CREATE, "primitive %s %s%s", replay_quote(replay, id),
                                          class, replay_quote(replay, agent));
    xmlNode *primitive = crm_edit_find(&replay->edit, id);

    if (error != NULL || primitive == NULL)
        return error;
    if (metadata == NULL && strcmp(hf_xml_get_or(primitive, "class", ""), "ocf") == 0)
        import_look(
            replay->import, replay->item,
            "the agent %s is not installed here, so the default operations that pcs would add are missing",
            agent);
    error = take_body(replay, primitive, false);
    add_usual_operations(replay, primitive, xmlDocGetRootElement(metadata));
    return error != NULL ? error : contain(replay, primitive);
}

/* If set is "", all arguments of `create' are accepted. */
static struct hf_error *update(struct replay *replay, const char *set)
{
    xmlNode *resource;
    struct hf_error *error = take_resource(replay, "primitive|group|clone", &resource);

    if (error != NULL || *set == '\0')
        return error != NULL ? error : take_body(replay, resource, true);
    replay_set_pairs(replay, resource, set);
    return NULL;
}

/* Unlike crm, pcs deletes a container's members with it. */
static struct hf_error *delete_whole(struct replay *replay, const char *detail)
{
    struct hf_error *error = NULL;

    replay->edit.force = true;
    for (xmlNode *inner; error == NULL && (inner = crm_edit_find(&replay->edit, *replay->words)) != NULL;) {
        char *id;

        if (hf_xml_child(inner, "group") != NULL)
            inner = hf_xml_child(inner, "group");
        if (hf_xml_child(inner, "primitive") != NULL)
            inner = hf_xml_child(inner, "primitive");
        id = hf_arena_strdup(replay->import->arena, hf_xml_get_or(inner, "id", ""));
        error = crm_edit_delete(&replay->edit, &id, 1);
        if (crm_edit_find(&replay->edit, *replay->words) == NULL)
            replay_next(replay);
    }
    return error != NULL ? error : replay_delete(replay, "");
}

static const struct replay_command commands[] = {
    {"update", update, ""},
    {"meta", update, META},
    {"utilization", update, "utilization"},
    {"delete|remove", delete_whole, ""},
    {"op add", add_operation, ""},
    {"op delete|remove", remove_operation, ""},
    {"group add", add_to_group, ""},
    {"group delete|remove", ungroup, ""},
    {"ungroup", ungroup, ""},
    {"clone", make_clone, "clone"},
    {"promotable", make_clone, "promotable"},
    {"master", make_clone, "master"},
    {"unclone", unclone, ""},
    {"enable", pcs_manage, "enable"},
    {"disable|safe-disable", pcs_manage, "disable"},
    {"manage", pcs_manage, "manage"},
    {"unmanage", pcs_manage, "unmanage"},
    {"move-with-constraint", replay_move, "prefer"},
    {"ban", replay_move, "ban"},
    {"clear", replay_clear, ""},
    {"move|relocate", NULL, "it acts on the running cluster; hint: use 'holdfast resource move'"},
    {"cleanup|refresh|restart|failcount|debug-start|debug-stop|debug-promote|debug-demote|debug-monitor|"
     "fence|confirm",
     NULL, REPLAY_PASSES},
    {"standards|providers|agents|history|relations", NULL, REPLAY_LOOKS},
    {"group|level |list|config|verify", NULL, REPLAY_LOOKS},
    {NULL, NULL, NULL},
};

struct hf_error *pcs_resource(struct replay *replay, const char *detail)
{
    return replay_run(replay, commands);
}
