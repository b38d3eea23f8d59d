/* cmd_resource.c - `holdfast resource`: what operators do with resources day by day. */
#include <string.h>
#include <unistd.h>

#include "cli/commands/safety_net.h"
#include "cli/commands/restart_check.h"
#include "cli/commands/unmanaged.h"
#include "cli/config/agents.h"
#include "cli/session/snapshot.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/config/check_addresses.h"
#include "cli/config/haproxies.h"
#include "cli/config/hosts.h"
#include "cli/config/options.h"
#include "cli/crm/print.h"
#include "cli/config/resources.h"
#include "cli/config/statements.h"
#include "daemon/cib/query.h"
#include "status/render/status.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/attributes.h"

/* --- meta attributes of one or more resources --- */

struct meta_edit {
    char **ids;
    int count;
    const char *name, *value;
    bool shallow; /* members keep their own target-role */
};

/* A member's own value, or that of its template, would take precedence over its container's. */
static void override_members(struct crm_edit *edit, const xmlNode *container, const char *name, const char *value)
{
    HF_XML_EACH_ANY (member, container) {
        const char *own = cib_value(member, CIB_META, name, NULL);

        if (!crm_is_resource(member))
            continue;
        if (own != NULL && strcasecmp(own, value) != 0) {
            crm_edit_set_attribute(edit, member, CIB_META, name, NULL);
            if (cib_value(member, CIB_META, name, NULL) != NULL)
                crm_edit_set_attribute(edit, member, CIB_META, name, value);
        }
        override_members(edit, member, name, value);
    }
}

/* A member that was put into maintenance on its own stays there when its container leaves it. */
static bool covers_members(const struct meta_edit *wanted)
{
    if (strcmp(wanted->name, "maintenance") == 0)
        return strcmp(wanted->value, "true") == 0;
    if (strcmp(wanted->name, "is-managed") == 0)
        return strcmp(wanted->value, "false") == 0;
    return !wanted->shallow && strcmp(wanted->name, "target-role") == 0;
}

static void set_on_resource(struct crm_edit *edit, xmlNode *resource, const struct meta_edit *wanted)
{
    crm_edit_set_attribute(edit, resource, CIB_META, wanted->name, wanted->value);
    if (covers_members(wanted))
        override_members(edit, resource, wanted->name, wanted->value);
}

static struct hf_error *meta_editor(struct crm_edit *edit, void *context)
{
    const struct meta_edit *wanted = context;

    for (int i = 0; i < wanted->count; i++) {
        xmlNode *found = crm_edit_find(edit, wanted->ids[i]);
        bool any = false;

        if (found != NULL && crm_is_resource(found)) {
            set_on_resource(edit, found, wanted);
            continue;
        }
        /* A tag stands for the resources that it names. */
        HF_XML_EACH (reference, hf_xml_is(found, "tag") ? found : NULL, "obj_ref") {
            xmlNode *tagged = resource_find(edit, hf_xml_get_or(reference, "id", ""));

            if (tagged != NULL)
                set_on_resource(edit, tagged, wanted);
            any = any || tagged != NULL;
        }
        if (!any)
            return resource_missing(edit, wanted->ids[i]);
    }
    return NULL;
}

static struct hf_error *set_meta(struct session *session, char **ids, int count, const char *name,
                                 const char *value)
{
    struct meta_edit wanted = {.ids = ids, .count = count, .name = name, .value = value};
    struct session_edit edit = {
        .editor = meta_editor, .context = &wanted, .is_request = true, .ids = ids,
        .n_ids = strcmp(name, "target-role") == 0 ? count : 0};

    return session_change(session, &edit, NULL);
}

static struct hf_error *run_start(struct session *session, int argc, char **argv)
{
    unmanaged_warn_of_request(session, argv + 1, argc - 1, UNMANAGED_START);
    return set_meta(session, argv + 1, argc - 1, "target-role", "Started");
}

static struct hf_error *run_stop(struct session *session, int argc, char **argv)
{
    unmanaged_warn_of_request(session, argv + 1, argc - 1, UNMANAGED_STOP);
    return set_meta(session, argv + 1, argc - 1, "target-role", "Stopped");
}

static struct hf_error *run_manage(struct session *session, int argc, char **argv)
{
    return set_meta(session, argv + 1, argc - 1, "is-managed", "true");
}

static struct hf_error *run_unmanage(struct session *session, int argc, char **argv)
{
    return set_meta(session, argv + 1, argc - 1, "is-managed", "false");
}

struct hf_error *change_maintenance(struct session *session, char *id, bool on)
{
    return set_meta(session, &id, 1, "maintenance", on ? "true" : "false");
}

static struct hf_error *run_maintenance(struct session *session, int argc, char **argv)
{
    bool on = true;

    if (argc > 2 && !hf_parse_bool(argv[2], &on))
        return hf_error_new(HF_USAGE, "found '%s', expected on or off", argv[2]);
    return change_maintenance(session, argv[1], on);
}

/* --- promote, demote --- */

static struct hf_error *role_editor(struct crm_edit *edit, void *context)
{
    const struct meta_edit *wanted = context;
    xmlNode *resource = resource_find(edit, wanted->ids[0]);

    if (resource == NULL)
        return resource_missing(edit, wanted->ids[0]);
    for (; resource != NULL && crm_is_resource(resource); resource = resource->parent)
        if (cib_is_promotable(resource)) {
            set_on_resource(edit, resource, wanted);
            return NULL;
        }
    return hf_error_new(HF_REFUSED, "'%s' is not a promotable clone (meta promotable=true)", wanted->ids[0]);
}

static struct hf_error *set_role(struct session *session, char **argv, const char *role)
{
    struct meta_edit wanted = {.ids = argv + 1, .count = 1, .name = "target-role", .value = role};
    struct session_edit edit = {.editor = role_editor, .context = &wanted};

    return session_change(session, &edit, NULL);
}

static struct hf_error *run_promote(struct session *session, int argc, char **argv)
{
    return set_role(session, argv, "Promoted");
}

static struct hf_error *run_demote(struct session *session, int argc, char **argv)
{
    return set_role(session, argv, "Unpromoted");
}

/* --- restart --- */

static const char *role_of(const xmlNode *resource)
{
    const char *role = cib_own_value(resource, CIB_META, "target-role");

    return role != NULL ? role : "";
}

/* The node does not wait for the stop of a hung service, if it knows that a start follows.  Only a check shows a hang.
 * A restore needs the mark too, but access rules may allow other users nothing but the target role. */
static struct hf_error *restart_editor(struct crm_edit *edit, void *context)
{
    const struct meta_edit *wanted = context;
    xmlNode *resource = resource_find(edit, wanted->ids[0]);
    bool stops = wanted->value != NULL && strcmp(wanted->value, "Stopped") == 0;

    if (resource != NULL && (stops ? geteuid() == 0 || cib_meta(resource, NODE_CHECK_META) != NULL
                                   : cib_own_value(resource, CIB_META, NODE_RESTARTING_META) != NULL))
        crm_edit_set_attribute(edit, resource, CIB_META, NODE_RESTARTING_META, stops ? "true" : NULL);
    return meta_editor(edit, context);
}

/* A restart must not start the members that were stopped on purpose. */
static struct hf_error *set_own_role(struct session *session, char **id, const char *role, bool *changed)
{
    struct meta_edit wanted = {.ids = id, .count = 1, .name = "target-role", .value = role, .shallow = true};
    struct session_edit edit = {.editor = restart_editor, .context = &wanted};

    return session_change(session, &edit, changed);
}

struct former_role {
    char **id;
    const char *role;
};

static struct hf_error *restore_role(struct session *session, void *context)
{
    const struct former_role *former = context;

    return set_own_role(session, former->id, former->role, NULL);
}

/* Stops, waits, and puts back what was said before. */
static struct hf_error *restart_one(struct session *session, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *before = NULL;
    struct hf_error *error = session_configuration(session, &cib), *back;
    int64_t wait_ms = session->wait_ms >= 0 ? session->wait_ms : 120000;
    struct safety_net net;
    struct crm_edit look;
    xmlNode *resource;
    bool changed;

    if (error != NULL)
        return error;
    crm_edit_begin(&look, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
    resource = resource_find(&look, argv[1]);
    if (resource == NULL)
        error = resource_missing(&look, argv[1]);
    else
        before = hf_strdup(cib_own_value(resource, CIB_META, "target-role"));
    for (; error == NULL && resource != NULL && crm_is_resource(resource); resource = resource->parent)
        if (strcasecmp(role_of(resource), "Stopped") == 0)
            error = hf_error_new(HF_REFUSED,
                                 "'%s' is stopped (target-role=Stopped)\n"
                                 "hint: run 'holdfast resource start %s'",
                                 argv[1], hf_xml_get_or(resource, "id", ""));
    crm_edit_end(&look);
    if (error == NULL)
        error = unmanaged_check_restart(session, argv[1]);
    if (error == NULL)
        error = restart_check(session, argv[1]);
    if (error != NULL)
        return error;
    session->wait_ms = wait_ms;
    net = safety_net_spread(session, restore_role, &(struct former_role){argv + 1, before});
    error = set_own_role(session, argv + 1, "Stopped", &changed);
    if (!changed && hf_error_kind(error) == HF_NO_QUORUM) {
        safety_net_remove(net);
        return error;
    }
    back = set_own_role(session, argv + 1, before, NULL);
    if (hf_error_kind(back) == HF_FAILED || hf_error_kind(back) == HF_TIMED_OUT || hf_error_kind(back) == HF_NO_QUORUM)
        safety_net_use(net); /* holdfastd may have been restarting, or cut off for a moment */
    else
        safety_net_remove(net);
    if (hf_error_kind(back) == HF_NO_QUORUM) {
        hf_error_free(error);
        hf_error_free(back);
        return hf_error_new(HF_NO_QUORUM,
                            "this node lost quorum during the restart of '%s', which may stay stopped\n"
                            "hint: run 'holdfast resource start %s' on a node that has quorum",
                            argv[1], argv[1]);
    }
    if (error == NULL)
        return hf_error_wrap(back, "'%s' was stopped, but %s", argv[1],
                             hf_error_kind(back) == HF_TIMED_OUT ? "its start is not confirmed" : "did not start cleanly");
    hf_error_free(back);
    return hf_error_wrap(error, "'%s' %s", argv[1],
                         hf_error_kind(error) == HF_TIMED_OUT ? "was not seen to stop, so it may not have been restarted"
                                                              : "did not stop, so the restart was cancelled");
}

/* A misspelled name must be found before the first resource is restarted. */
static struct hf_error *check_resources(struct session *session, int count, char **ids)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);
    struct crm_edit look;

    if (error != NULL)
        return error;
    crm_edit_begin(&look, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
    for (int i = 0; i < count && error == NULL; i++)
        if (resource_find(&look, ids[i]) == NULL)
            error = resource_missing(&look, ids[i]);
    crm_edit_end(&look);
    return error;
}

static void free_nodes(char **nodes, int count)
{
    for (int i = 0; i < count; i++)
        free(nodes[i]);
    free(nodes);
}

/* Returns NULL unless the resource is known to run on exactly one node.  The caller frees the result. */
static char *only_node_of(struct session *session, const char *id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_fresh(session, &cib);
    char **nodes = NULL, *node;
    int count = 0;

    if (error == NULL)
        error = status_locate(cib, id, false, &nodes, &count);
    node = count == 1 ? hf_strdup(nodes[0]) : NULL;
    free_nodes(nodes, count);
    return node;
}

/* A gated service whose stop hangs is started on another node, and the restart succeeds. */
static void warn_of_move(struct session *session, const char *id, const char *former)
{
    HF_CLEANUP(hf_freep) char *node = former != NULL ? only_node_of(session, id) : NULL;

    if (node != NULL && strcmp(node, former) != 0)
        hf_print_message("holdfast: warning: %s has moved from %s to %s during the restart\n"
                         "hint: 'holdfast status' shows whether it has failed on %s\n",
                         id, former, node, former);
}

static struct hf_error *run_restart(struct session *session, int argc, char **argv)
{
    struct hf_error *error = argc > 2 ? check_resources(session, argc - 1, argv + 1) : NULL;

    for (int i = 1; i < argc && error == NULL; i++) {
        HF_CLEANUP(hf_freep) char *former = only_node_of(session, argv[i]);

        error = restart_one(session, argv + i - 1);
        if (error != NULL)
            break;
        hf_write_line(session->writer, "Restarted %s.", argv[i]);
        warn_of_move(session, argv[i], former);
    }
    if (error == NULL)
        result_forget(session); /* target-role is back at its old value */
    return error;
}

/* --- param, meta, utilization --- */

static struct hf_error *show_attribute(struct session *session, const char *id, const char *set,
                                       const char *name)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);
    struct crm_edit look;
    const xmlNode *resource;
    const char *value;

    if (error != NULL)
        return error;
    crm_edit_begin(&look, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
    hf_writer_show_secrets(session->writer);
    resource = resource_find(&look, id);
    if (resource == NULL) {
        error = resource_missing(&look, id);
    } else if (name == NULL) {
        hf_write_answer(session->writer);
        CIB_EACH_PAIR (pair, resource, set) {
            hf_write_string(session->writer, pair.name, NULL, pair.value);
            hf_write_line(session->writer, "%s=%s", pair.name, pair.value);
        }
    } else if ((value = cib_own_value(resource, set, name)) == NULL) {
        error = hf_error_new(HF_REFUSED, "'%s' has no setting '%s'", id, name);
    } else {
        hf_write_string(session->writer, "value", NULL, value);
        hf_write_raw(session->writer, value);
        hf_write_raw(session->writer, "\n");
    }
    crm_edit_end(&look);
    return error;
}

/* Whether one of our own agents takes a value beside the parameters that the resource has: others may mean
 * this machine when they refuse. */
static struct hf_error *check_value(const struct agent_name *name, const xmlNode *resource,
                                    const char *parameter, const char *value)
{
    enum { PAIRS_MOST = 100, CONFIGURED_WRONGLY = 6 };
    char *pairs[PAIRS_MOST];
    size_t count = 0;
    struct program_result result;
    struct hf_error *error;

    if (strcmp(name->class, "ocf") != 0 || name->provider == NULL || strcmp(name->provider, "holdfast") != 0)
        return NULL;
    pairs[count++] = hf_asprintf("%s=%s", parameter, value);
    CIB_EACH_PAIR (pair, resource, CIB_PARAMETERS)
        if (count < PAIRS_MOST && strcmp(pair.name, parameter) != 0)
            pairs[count++] = hf_asprintf("%s=%s", pair.name, pair.value);
    error = agent_call(name, "validate-all", hf_xml_get_or(resource, "id", ""), pairs, count, &result);
    hf_error_free(error);
    error = NULL;
    if (result.code == CONFIGURED_WRONGLY) {
        HF_CLEANUP(hf_freep)
        char *reason = agent_exit_reason(hf_buf_text(&result.errors), "the agent rejects this value");

        error = hf_error_new(HF_REFUSED, "%s", reason);
    }
    program_result_free(&result);
    while (count > 0)
        free(pairs[--count]);
    return error;
}

/* Whether the agent knows this parameter, and takes the value, as far as it can be asked on this machine. */
static struct hf_error *check_parameter(struct crm_edit *look, const char *id, const char *parameter,
                                        const char *value)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *metadata = NULL;
    struct hf_error *error = NULL;
    const xmlNode *owner, *resource;

    owner = resource = crm_edit_find(look, id);
    if (owner != NULL && hf_xml_get(owner, "template") != NULL)
        owner = crm_edit_find(look, hf_xml_get(owner, "template"));
    if (owner != NULL && hf_xml_get(owner, "class") != NULL) {
        struct agent_name name = {.class = hf_xml_get(owner, "class"),
                                  .provider = hf_xml_get(owner, "provider"),
                                  .type = hf_xml_get(owner, "type")};

        hf_error_free(agent_metadata(&name, &metadata));
        if (metadata != NULL)
            error = agent_check_known(xmlDocGetRootElement(metadata), &name, parameter);
        if (error == NULL && metadata != NULL && resource == owner)
            error = check_value(&name, resource, parameter, value);
        if (error == NULL && resource_is_vip(resource))
            error = statements_check_step(parameter, value);
    }
    return error;
}

/* The value with addresses in place of names, the caller's; NULL if it has none. */
static struct hf_error *find_address(struct session *session, const xmlNode *resource, char **argv,
                                     char **address)
{
    struct hf_error *error;

    if (resource == NULL)
        return NULL; /* what is wrong with it is said by who changes it */
    error = hosts_value(hf_xml_get_or(resource, "provider", ""), hf_xml_get_or(resource, "type", ""), argv[3], argv[4],
                        address);
    if (error == NULL || !session->force)
        return error;
    hf_error_free(error);
    return NULL;
}

struct parameter_edit {
    struct session *session;
    char **argv; /* param RESOURCE set NAME VALUE */
};

/* The checks run inside the edit, so that the configuration is read only once. */
static struct hf_error *parameter_editor(struct crm_edit *edit, void *context)
{
    const struct parameter_edit *wanted = context;
    char **argv = wanted->argv;
    HF_CLEANUP(hf_freep) char *address = NULL;
    struct hf_error *error = find_address(wanted->session, crm_edit_find(edit, argv[1]), argv, &address);
    struct attribute_edit set = {
        .id = argv[1], .set = CIB_PARAMETERS, .name = argv[3], .value = address != NULL ? address : argv[4]};

    if (error == NULL && !wanted->session->force)
        error = check_parameter(edit, set.id, set.name, set.value);
    if (error == NULL && strcmp(set.name, "ip") == 0) {
        haproxies_follow_vip(edit, set.id, set.value);
        check_addresses_follow_vip(edit, set.id, set.value);
    }
    return error != NULL ? hf_error_wrap(error, "refused (--force overrides)") : attribute_editor(edit, &set);
}

/* meta|utilization RESOURCE set NAME VALUE */
static struct hf_error *check_attribute(char **argv)
{
    struct hf_error *error;

    if (strcmp(argv[0], "meta") != 0)
        return option_check_utilization(argv[3], argv[4]);
    error = option_check(OPTION_META, argv[3], argv[4]);
    if (error == NULL)
        option_tell_name(OPTION_META, argv[3]);
    return error;
}

static struct hf_error *run_attribute(struct session *session, int argc, char **argv)
{
    const char *set = strcmp(argv[0], "param") == 0  ? "instance_attributes"
                      : strcmp(argv[0], "meta") == 0 ? "meta_attributes"
                                                     : "utilization";

    if (argc == 2 || (argc <= 4 && strcmp(argv[2], "show") == 0))
        return show_attribute(session, argv[1], set, argc == 4 ? argv[3] : NULL);
    if (argc == 5 && strcmp(argv[2], "set") == 0 && strcmp(argv[0], "param") == 0) {
        struct session_edit edit = {
            .editor = parameter_editor, .context = &(struct parameter_edit){session, argv}, .about = argv[1]};

        return session_change(session, &edit, NULL);
    }
    if (argc == 5 && strcmp(argv[2], "set") == 0) {
        struct hf_error *error = session->force ? NULL : check_attribute(argv);

        return error != NULL ? hf_error_wrap(error, "refused (--force overrides)")
                             : change_attribute(session, argv[1], false, set, argv[3], argv[4]);
    }
    return remove_attribute(session, argv[1], false, set, argv[3]);
}

/* --- locate, status, list --- */

static void write_nodes(struct session *session, const char *name, char **nodes, int count)
{
    hf_write_list(session->writer, name);
    for (int i = 0; i < count; i++)
        hf_write_string(session->writer, NULL, NULL, nodes[i]);
    hf_write_end(session->writer);
}

/* A node without holdfastd may still have the address.  Sets *nodes to that node, if there is one. */
static void locate_absent_owner(struct session *session, const xmlNode *resource, char ***nodes, int *count)
{
    char *owner = snapshot_absent_owner(session, resource);

    if (owner == NULL)
        return;
    *nodes = hf_realloc(*nodes, 1, sizeof(**nodes));
    (*nodes)[(*count)++] = owner;
}

/* A VIP runs on every node; where it is promoted, there is the address. */
static struct hf_error *locate(struct session *session, const xmlDoc *cib, const char *id)
{
    const xmlNode *resource = resource_in(cib, id);
    bool promotable = resource_promotable(resource) != NULL, vip = resource_is_vip(resource);
    const char *stray = status_stray_node(xmlDocGetRootElement(cib), id);
    const char *scope = status_limited_nowhere(xmlDocGetRootElement(cib));
    char **nodes = NULL, **promoted = NULL;
    int count = 0, n_promoted = 0;
    struct hf_error *error = status_locate(cib, id, false, &nodes, &count);

    if (error == NULL && promotable)
        error = status_locate(cib, id, true, &promoted, &n_promoted);
    if (error != NULL) {
        free_nodes(nodes, count);
        return error;
    }
    if (vip && promotable && n_promoted == 0)
        locate_absent_owner(session, resource, &promoted, &n_promoted);
    if (!vip && resource != NULL)
        unmanaged_warn_of_location(cib, resource);
    hf_write_string(session->writer, "resource", NULL, id);
    write_nodes(session, "nodes", nodes, count);
    if (promotable)
        write_nodes(session, "promoted", promoted, n_promoted);
    for (int i = 0; i < (vip ? n_promoted : count); i++)
        hf_write_line(session->writer, "%s", vip ? promoted[i] : nodes[i]);
    if (vip && n_promoted == 0 && count > 0 && unmanaged_awaits_probe(cib, resource))
        hf_write_line(session->writer, "'%s' is being probed, and may be promoted.", id);
    else if (vip && n_promoted == 0 && count > 0)
        hf_write_line(session->writer, "'%s' is promoted %s.", id,
                      scope != NULL ? scope : "nowhere: no node has the address");
    if (count == 0 && n_promoted == 0 && stray == NULL && unmanaged_awaits_probe(cib, resource))
        hf_write_line(session->writer, "'%s' is being probed, and may be running.", id);
    else if (count == 0 && n_promoted == 0)
        hf_write_line(session->writer, "'%s' runs %s.", id,
                      stray != NULL   ? "nowhere under the cluster's control"
                      : scope != NULL ? scope
                                      : "nowhere");
    if (stray != NULL && count == 0)
        hf_print_message("holdfast: warning: %s was started on %s, but not by the cluster\n", id, stray);
    free_nodes(nodes, count);
    free_nodes(promoted, n_promoted);
    return NULL;
}

static struct hf_error *run_locate(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL || argc == 2)
        return error != NULL ? error : locate(session, cib, argv[1]);
    hf_write_list(session->writer, "resources");
    for (int i = 1; i < argc && error == NULL; i++) {
        hf_write_object(session->writer, NULL);
        hf_write_line(session->writer, "%s:", argv[i]);
        error = locate(session, cib, argv[i]);
        hf_write_end(session->writer);
    }
    hf_write_end(session->writer);
    return error;
}

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error == NULL && status_is_partial(xmlDocGetRootElement(cib)))
        hf_print_message("holdfast: warning: this node has no quorum, so it shows only its own partition\n");
    if (error != NULL || argc <= 2)
        return error != NULL ? error
                             : status_write_resources(session->writer, cib, argc > 1 ? argv[1] : NULL);
    hf_write_list(session->writer, "status");
    for (int i = 1; i < argc && error == NULL; i++) {
        hf_write_object(session->writer, NULL);
        error = status_write_resources(session->writer, cib, argv[i]);
        hf_write_end(session->writer);
    }
    hf_write_end(session->writer);
    return error;
}

static void list_resources(struct hf_writer *writer, const xmlNode *parent, int depth)
{
    HF_XML_EACH_ANY (resource, parent) {
        const char *provider = hf_xml_get(resource, "provider");

        if (!crm_is_resource(resource))
            continue;
        hf_write_object(writer, NULL);
        hf_write_string(writer, "id", NULL, hf_xml_get(resource, "id"));
        hf_write_string(writer, "kind", NULL, (const char *)resource->name);
        if (hf_xml_is(resource, "primitive") && hf_xml_get(resource, "template") == NULL)
            hf_write_line(writer, "%*s%s (%s:%s%s%s)", depth * 2, "", hf_xml_get_or(resource, "id", ""),
                          hf_xml_get_or(resource, "class", ""), provider != NULL ? provider : "",
                          provider != NULL ? ":" : "", hf_xml_get_or(resource, "type", ""));
        else
            hf_write_line(writer, "%*s%s (%s)", depth * 2, "", hf_xml_get_or(resource, "id", ""),
                          (const char *)resource->name);
        hf_write_list(writer, "members");
        list_resources(writer, resource, depth + 1);
        hf_write_end(writer);
        hf_write_end(writer);
    }
}

static struct hf_error *run_list(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    hf_write_list(session->writer, "resources");
    list_resources(session->writer,
                   hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "resources"), 0);
    hf_write_end(session->writer);
    return NULL;
}

static const struct command commands[] = {
    {"start", "RESOURCE...", "Start resources", "web", run_start, NULL, COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"stop", "RESOURCE...", "Stop resources and keep them stopped", "web", run_stop, NULL, COMMAND_DRY_RUN,
     COMPLETE_RESOURCES},
    {"restart", "RESOURCE...", "Stop and start each resource; all instances of a clone stop together", "web",
     run_restart, NULL, COMMAND_CLUSTER, COMPLETE_RESOURCES},
    {"promote", "RESOURCE", "Allow a promotable clone to be promoted", "pgsql-clone", run_promote, NULL,
     COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"demote", "RESOURCE", "Keep a promotable clone unpromoted", "pgsql-clone", run_demote, NULL,
     COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"move", "RESOURCE [NODE] [LIFETIME|--for TIME] [--reason TEXT]",
     "Move a resource to a node, or off its current node; the move is undone if it fails to start",
     "web node2 --for 1h", run_move, "RESOURCE [NODE] [LIFETIME] [force] [--for TIME] [--reason TEXT]",
     COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"ban", "RESOURCE [NODE] [LIFETIME|--for TIME] [--reason TEXT]", "Keep a resource away from a node",
     "web node1 --for 2h --reason 'slow disk'", run_ban,
     "RESOURCE [NODE] [LIFETIME] [force] [--for TIME] [--reason TEXT]", COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"clear", "RESOURCE", "Undo move and ban", "web", run_unmove, NULL, COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"unban", "RESOURCE", "An older name for clear", "web", run_unmove, NULL, COMMAND_ALIAS | COMMAND_DRY_RUN,
     COMPLETE_RESOURCES},
    {"migrate", "RESOURCE [NODE] [LIFETIME]", "An older name for move", "web node2", run_move,
     "RESOURCE [NODE] [LIFETIME] [force] [--for TIME] [--reason TEXT]", COMMAND_ALIAS | COMMAND_DRY_RUN,
     COMPLETE_RESOURCES},
    {"unmove", "RESOURCE", "An older name for clear", "web", run_unmove, NULL,
     COMMAND_ALIAS | COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"unmigrate", "RESOURCE", "An older name for clear", "web", run_unmove, NULL,
     COMMAND_ALIAS | COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"cleanup", "[RESOURCE [NODE]]", "Clear the recorded failures, and check the resource's state again",
     "web", run_cleanup, "[RESOURCE [NODE] [force]]", COMMAND_CLUSTER, COMPLETE_RESOURCES},
    {"refresh", "[RESOURCE [NODE]]",
     "Clear the whole operation history, and check the resource's state again", "web node1", run_cleanup,
     "[RESOURCE [NODE] [force]]", COMMAND_CLUSTER, COMPLETE_RESOURCES},
    {"reload", "RESOURCE", "Make HAProxy or nginx reload its files and certificates now, on every node",
     "haproxy", run_load_files, NULL, COMMAND_CLUSTER, COMPLETE_RESOURCES},
    {"manage", "RESOURCE...", "Allow the cluster to start and stop resources", "web", run_manage, NULL,
     COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"unmanage", "RESOURCE...", "Keep monitoring resources, but do not start or stop them", "web",
     run_unmanage, NULL, COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"maintenance", "RESOURCE [on|off]",
     "Turn maintenance mode on or off; while on, the resource is not started, stopped or monitored", "web on",
     run_maintenance, "RESOURCE [BOOLEAN]", COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"locate", "RESOURCE...", "Print the nodes on which resources are running", "web", run_locate, NULL, 0,
     COMPLETE_RESOURCES},
    {"status", "[RESOURCE...]", "Print the state of resources", "web", run_status, NULL, 0,
     COMPLETE_RESOURCES},
    {"show", "[RESOURCE...]", "An older name for status", "web", run_status, NULL, COMMAND_ALIAS,
     COMPLETE_RESOURCES},
    {"list", "", "List the configured resources", "", run_list, NULL, 0, COMPLETE_NOTHING},
    {"param", "RESOURCE [show [NAME] | set NAME VALUE | delete NAME]",
     "Show, set or delete a resource's parameters", "web show", run_attribute, NULL, COMMAND_DRY_RUN,
     COMPLETE_RESOURCES},
    {"meta", "RESOURCE [show [NAME] | set NAME VALUE | delete NAME]",
     "Show, set or delete a resource's meta attributes", "web set migration-threshold 3", run_attribute, NULL,
     COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"utilization", "RESOURCE [show [NAME] | set NAME VALUE | delete NAME]",
     "Show, set or delete the capacities that a resource needs", "db set memory 4096", run_attribute, NULL,
     COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"failcount", "RESOURCE [show|delete [NODE] | set NODE COUNT]",
     "Show, reset or set a resource's failure count", "web show node1", run_failcount, NULL, 0,
     COMPLETE_RESOURCES},
    {"constraints", "RESOURCE", "Print the constraints on a resource", "web", run_constraints, NULL, 0,
     COMPLETE_RESOURCES},
    {"operations", "[RESOURCE [NODE]]", "Print the operations that ran on each node, with their results",
     "web node1", run_operations, NULL, 0, COMPLETE_RESOURCES},
    {"scores", "[RESOURCE]", "Print each resource's score on each node", "web", run_scores, NULL, 0,
     COMPLETE_RESOURCES},
    {"trace", "RESOURCE [OPERATION [INTERVAL]]", "Make a resource's agent write a trace of its operations",
     "web start", run_trace, NULL, COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"untrace", "RESOURCE [OPERATION [INTERVAL]]", "Stop tracing a resource's operations", "web start",
     run_trace, NULL, COMMAND_DRY_RUN, COMPLETE_RESOURCES},
};

const struct command_area area_resource = {"resource", "Start, stop, move and inspect resources", commands,
                                           HF_ARRAY_LENGTH(commands), NULL};
