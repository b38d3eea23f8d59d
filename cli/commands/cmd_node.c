/* cmd_node.c - `holdfast node`: taking nodes out of use and back, and their attributes. */
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/commands/unmanaged.h"
#include "cli/session/outcome.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/simulate/outage.h"
#include "cli/config/options.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "status/render/status.h"
#include "cli/config/until.h"
#include "lib/xml.h"

/* The node named in argv[at], or this machine if it is none; the caller's. */
static char *node_argument(struct session *session, int argc, char **argv, int at)
{
    return argc > at ? hf_strdup(argv[at]) : session_node_name(session);
}

/* A transient attribute, which lasts until the node restarts; value NULL removes it. */
static struct hf_error *set_transient(struct session *session, const char *node, const char *name,
                                      const char *value)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *before = NULL;
    struct hf_buf request = {0};
    struct hf_error *error;

    if (session->wait_ms >= 0)
        hf_error_free(session_fresh(session, &before));
    hf_buf_puts(&request, "<attribute node=\"");
    hf_buf_xml(&request, node);
    hf_buf_puts(&request, "\" name=\"");
    hf_buf_xml(&request, name);
    if (value != NULL) {
        hf_buf_puts(&request, "\" value=\"");
        hf_buf_xml(&request, value);
    }
    hf_buf_puts(&request, "\" lifetime=\"reboot\"/>");
    error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    hf_buf_free(&request);
    if (value != NULL)
        error =
            result_add(session, error, "Set attribute '%s' on node %s until the node restarts.", name, node);
    else
        error = result_add(session, error, "Removed transient attribute '%s' from node %s.", name, node);
    if (error == NULL && session->wait_ms >= 0)
        error = session_settle(session, session->wait_ms);
    return error == NULL && before != NULL ? outcome_check(session, before, NULL) : error;
}

struct mode_edit {
    const char *node, *mode;
    const struct until *until; /* NULL: the mode ends */
};

static struct hf_error *mode_editor(struct crm_edit *edit, void *context)
{
    const struct mode_edit *wanted = context;

    return until_set_mode(edit, wanted->node, wanted->mode, wanted->until);
}

/* until NULL ends the mode. */
static struct hf_error *change_mode(struct session *session, const char *node, const char *mode,
                                    const struct until *until)
{
    struct mode_edit wanted = {node, mode, until};
    struct session_edit edit = {.editor = mode_editor, .context = &wanted, .is_request = true};

    return session_change(session, &edit, NULL);
}

static struct hf_error *set_mode_until(struct session *session, int argc, char **argv, const char *name,
                                       const struct until *until)
{
    bool lifetime_alone = argc == 2 && (strcmp(argv[1], "reboot") == 0 || strcmp(argv[1], "forever") == 0);
    HF_CLEANUP(hf_freep) char *node = node_argument(session, lifetime_alone ? 1 : argc, argv, 1);
    const char *lifetime = lifetime_alone ? argv[1] : argc > 2 ? argv[2] : "forever";
    struct hf_error *error = strcmp(name, "standby") == 0 ? outage_confirm(session, ABSENCE_RESOURCES, &node, 1) : NULL;

    if (error != NULL)
        return error;
    if (strcmp(name, "standby") == 0)
        unmanaged_warn_of_standby(session, node);
    if (strcmp(lifetime, "forever") == 0)
        return result_replace(session, change_mode(session, node, name, until),
                              "Node %s is now in %s mode%s%s.", node, name,
                              until->end[0] != '\0' ? " until " : "", until->end);
    if (until->note != NULL)
        return hf_error_new(HF_USAGE, "'reboot' cannot be combined with --for or --reason");
    return result_replace(session, set_transient(session, node, name, "on"),
                          "Node %s is now in %s mode until it restarts.", node, name);
}

static struct hf_error *set_mode(struct session *session, int argc, char **argv, const char *name)
{
    struct until until;
    struct hf_error *error = until_take(&argc, argv, time(NULL), &until);

    if (error == NULL)
        error = set_mode_until(session, argc, argv, name, &until);
    until_clear(&until);
    return error;
}

static struct hf_error *run_standby(struct session *session, int argc, char **argv)
{
    return set_mode(session, argc, argv, "standby");
}

static struct hf_error *run_maintenance(struct session *session, int argc, char **argv)
{
    return set_mode(session, argc, argv, "maintenance");
}

/* Whether the status section has this transient attribute for the node. */
static bool has_transient(const xmlDoc *cib, const char *node, const char *name)
{
    return cib_transient(cib_node_state(xmlDocGetRootElement(cib), node), name) != NULL;
}

/* Ends a mode, whether it was to last for ever or until the restart. */
static struct hf_error *end_mode(struct session *session, int argc, char **argv, const char *name)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *node = node_argument(session, argc, argv, 1);
    struct hf_error *error = change_mode(session, node, name, NULL);

    if (error == NULL && session->file == NULL)
        error = session_cib(session, &cib);
    if (error == NULL && cib != NULL && has_transient(cib, node, name))
        error = set_transient(session, node, name, NULL);
    return result_replace(session, error, "Node %s is no longer in %s mode.", node, name);
}

static struct hf_error *run_online(struct session *session, int argc, char **argv)
{
    return end_mode(session, argc, argv, "standby");
}

static struct hf_error *run_ready(struct session *session, int argc, char **argv)
{
    return end_mode(session, argc, argv, "maintenance");
}

/* --- attributes --- */

static struct hf_error *show_attribute(struct session *session, const char *name, const char *set,
                                       const char *attribute)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);
    const xmlNode *node;
    bool found = false;

    if (error != NULL)
        return error;
    node = cib_node(xmlDocGetRootElement(cib), name);
    if (node == NULL)
        return hf_error_new(HF_REFUSED, "node '%s' does not exist", name);
    hf_writer_show_secrets(session->writer);
    hf_write_answer(session->writer);
    CIB_EACH_PAIR (pair, node, set) {
        if (attribute != NULL && strcmp(attribute, pair.name) != 0)
            continue;
        found = true;
        hf_write_string(session->writer, pair.name, NULL, pair.value);
        hf_write_line(session->writer, "%s=%s", pair.name, pair.value);
    }
    if (attribute != NULL && !found)
        return hf_error_new(HF_REFUSED, "node '%s' has no attribute '%s'", name, attribute);
    return NULL;
}

/* What a node forgets when it restarts. */
static struct hf_error *show_transient(struct session *session, const char *node, const char *name)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);
    bool found = false;

    if (error != NULL)
        return error;
    if (cib_node(xmlDocGetRootElement(cib), node) == NULL)
        return hf_error_new(HF_REFUSED, "node '%s' does not exist", node);
    hf_writer_show_secrets(session->writer);
    hf_write_answer(session->writer);
    CIB_EACH_TRANSIENT (pair, cib_node_state(xmlDocGetRootElement(cib), node), "") {
        const char *own = pair.name;

        if (name != NULL && strcmp(name, own) != 0)
            continue;
        found = true;
        hf_write_string(session->writer, own, NULL, pair.value);
        hf_write_line(session->writer, "%s=%s", own, pair.value);
    }
    return name == NULL || found ? NULL
                                 : hf_error_new(HF_REFUSED, "node '%s' has no attribute '%s'", node, name);
}

static struct hf_error *run_status_attribute(struct session *session, int argc, char **argv)
{
    if (argc == 2 || (argc <= 4 && strcmp(argv[2], "show") == 0))
        return show_transient(session, argv[1], argc == 4 ? argv[3] : NULL);
    if (argc == 5 && strcmp(argv[2], "set") == 0)
        return set_transient(session, argv[1], argv[3], argv[4]);
    return set_transient(session, argv[1], argv[3], NULL);
}

static struct hf_error *run_attribute(struct session *session, int argc, char **argv)
{
    const char *set = strcmp(argv[0], "utilization") == 0 ? "utilization" : "instance_attributes";

    if (argc == 2 || (argc <= 4 && strcmp(argv[2], "show") == 0))
        return show_attribute(session, argv[1], set, argc == 4 ? argv[3] : NULL);
    if (argc > 3 && strcmp(argv[3], HISTORY_PARKED) == 0 && argv[0][0] == 'a' && session->file == NULL)
        return hf_error_new(HF_REFUSED,
                            "only holdfastd can change the attribute " HISTORY_PARKED "\n"
                            "hint: if %s is lost, power it off and run 'holdfast fence confirm %s'",
                            argv[1], argv[1]);
    if (argc == 6 && strcmp(argv[2], "set") == 0 && strcmp(argv[5], "reboot") == 0 && argv[0][0] == 'a')
        return set_transient(session, argv[1], argv[3], argv[4]);
    if (argc == 5 && strcmp(argv[2], "set") == 0) {
        struct hf_error *error =
            argv[0][0] == 'u' && !session->force ? option_check_utilization(argv[3], argv[4]) : NULL;

        return error != NULL ? hf_error_wrap(error, "refused (--force overrides)")
                             : change_attribute(session, argv[1], true, set, argv[3], argv[4]);
    }
    return remove_attribute(session, argv[1], true, set, argv[3]);
}

/* --- show, list --- */

static struct hf_error *run_show(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    return error != NULL ? error : status_write_nodes(session->writer, cib, argc > 1 ? argv[1] : NULL);
}

static struct hf_error *run_list(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);

    if (error != NULL)
        return error;
    hf_write_list(session->writer, "nodes");
    HF_XML_EACH (node, hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "nodes"),
                 "node") {
        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "name", NULL, hf_xml_get(node, "uname"));
        hf_write_string(session->writer, "id", NULL, hf_xml_get(node, "id"));
        hf_write_string(session->writer, "type", NULL, hf_xml_get_or(node, "type", "member"));
        hf_write_end(session->writer);
        hf_write_line(session->writer, "%s", hf_xml_get_or(node, "uname", ""));
    }
    hf_write_end(session->writer);
    return NULL;
}

/* The address or name by which a node is reached: a remote node's resource says a server, others have their
 * name. */
static const char *server_of(const xmlNode *configuration, const char *name)
{
    struct crm_edit look;
    const xmlNode *resource;
    const char *server = NULL;

    crm_edit_begin(&look, (xmlNode *)configuration);
    resource = crm_edit_find(&look, name);
    if (resource != NULL && hf_xml_is(resource, "primitive"))
        server = cib_parameter(resource, "server");
    crm_edit_end(&look);
    return server != NULL ? server : name;
}

static struct hf_error *run_server(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement(cib), "configuration");

    for (int i = 1; i < argc && error == NULL; i++)
        if (cib_node(xmlDocGetRootElement(cib), argv[i]) == NULL)
            error = hf_error_new(HF_REFUSED, "node '%s' does not exist", argv[i]);
    if (error != NULL)
        return error;
    hf_write_list(session->writer, "servers");
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node") {
        const char *name = hf_xml_get_or(node, "uname", "");
        bool meant = argc == 1;

        for (int i = 1; i < argc; i++)
            meant = meant || strcmp(argv[i], name) == 0;
        if (!meant)
            continue;
        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "node", NULL, name);
        hf_write_string(session->writer, "server", NULL, server_of(configuration, name));
        hf_write_end(session->writer);
        hf_write_line(session->writer, "%s", server_of(configuration, name));
    }
    hf_write_end(session->writer);
    return NULL;
}

/* --- shutdown, delete --- */

static struct hf_error *run_shutdown(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_buf request = {0};
    struct hf_error *error = outage_confirm(session, ABSENCE_RESOURCES, argv + 1, argc - 1);

    if (error != NULL)
        return error;
    hf_buf_puts(&request, "<shutdown");
    if (argc > 1) {
        hf_buf_puts(&request, " node=\"");
        hf_buf_xml(&request, argv[1]);
        hf_buf_putc(&request, '"');
    }
    hf_buf_puts(&request, "/>");
    error = session_call(session, hf_buf_text(&request),
                         session->wait_ms > SESSION_CALL_MS ? session->wait_ms : SESSION_CALL_MS, &reply);
    hf_buf_free(&request);
    return result_add(session, error, "Requested the shutdown of Holdfast on %s.",
                      argc > 1 ? argv[1] : "this node");
}

struct node_edit {
    char *name;
    bool force;
};

static struct hf_error *delete_editor(struct crm_edit *edit, void *context)
{
    const struct node_edit *wanted = context;
    xmlNode *found = crm_edit_find(edit, wanted->name);

    if (!hf_xml_is(found, "node"))
        return hf_error_new(HF_REFUSED, "node '%s' does not exist", wanted->name);
    edit->force = wanted->force;
    return crm_edit_delete(edit, &(char *){wanted->name}, 1);
}

static struct hf_error *run_delete(struct session *session, int argc, char **argv)
{
    struct node_edit wanted = {.name = argv[1], .force = session->force};
    struct session_edit edit = {.editor = delete_editor, .context = &wanted};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session->file == NULL ? session_cib(session, &cib) : NULL;
    const xmlNode *state = cib != NULL ? cib_node_state(xmlDocGetRootElement(cib), argv[1]) : NULL;

    if (error == NULL && cib_transient(state, HISTORY_LEFT_ALONE) != NULL)
        error = hf_error_new(HF_REFUSED,
                             "node '%s' has no holdfastd, but may still be running resources\n"
                             "hint: start holdfastd there, or power it off and run 'holdfast fence confirm %s'",
                             argv[1], argv[1]);
    else if (error == NULL && strcmp(hf_xml_get_or(state, "in_ccm", ""), "true") == 0)
        error = hf_error_new(HF_REFUSED,
                             "node '%s' is still a cluster member\n"
                             "hint: run 'holdfast leave' on that node, or 'holdfast leave %s' here if it is lost",
                             argv[1], argv[1]);
    if (error == NULL && cib != NULL)
        error = command_confirm(session, "Delete node %s and its attributes from the configuration?", argv[1]);
    return error != NULL ? error : session_change(session, &edit, NULL);
}

static const struct command commands[] = {
    {"standby", "[NODE] [reboot|forever|--for TIME] [--reason TEXT]", "Move all resources off a node",
     "node1 --for 2h --reason 'kernel update'", run_standby, NULL, COMMAND_DRY_RUN, COMPLETE_NODES},
    {"online", "[NODE]", "End standby, so that a node can run resources again", "node1", run_online, NULL,
     COMMAND_DRY_RUN, COMPLETE_NODES},
    {"maintenance", "[NODE] [reboot|forever|--for TIME] [--reason TEXT]",
     "Put a node in maintenance mode: its resources are not started, stopped or monitored",
     "node1 --for 30min", run_maintenance, NULL, COMMAND_DRY_RUN, COMPLETE_NODES},
    {"ready", "[NODE]", "End a node's maintenance mode", "node1", run_ready, NULL, COMMAND_DRY_RUN,
     COMPLETE_NODES},
    {"show", "[NODE]", "Print the state of nodes", "node1", run_show, NULL, 0, COMPLETE_NODES},
    {"status", "[NODE]", "An older name for show", "node1", run_show, NULL, COMMAND_ALIAS, COMPLETE_NODES},
    {"server", "[NODE...]", "Print the name or address at which each node is reached", "node1", run_server,
     NULL, 0, COMPLETE_NODES},
    {"list", "", "List the configured nodes", "", run_list, NULL, 0, COMPLETE_NOTHING},
    {"attribute", "NODE [show [NAME] | set NAME VALUE [reboot] | delete NAME]",
     "Show, set or delete a node's attributes", "node1 set rack 2", run_attribute, NULL, COMMAND_DRY_RUN,
     COMPLETE_NODES},
    {"status-attr", "NODE [show [NAME] | set NAME VALUE | delete NAME]",
     "Show, set or delete transient attributes, which are lost when the node restarts", "node1 show",
     run_status_attribute, NULL, 0, COMPLETE_NODES},
    {"utilization", "NODE [show [NAME] | set NAME VALUE | delete NAME]",
     "Show, set or delete a node's capacities", "node1 set memory 16384", run_attribute, NULL,
     COMMAND_DRY_RUN, COMPLETE_NODES},
    {"shutdown", "[NODE]", "Move all resources off a node, and stop its daemon", "node2", run_shutdown, NULL,
     COMMAND_CLUSTER, COMPLETE_NODES},
    {"fence", "NODE [reboot|off|on]", "Fence a node immediately, even if it is healthy", "node2 reboot",
     run_fence, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"clearstate", "NODE",
     "Declare that an unreachable node is off. Warning: if it is still running, data can be corrupted",
     "node2", run_confirm, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"delete", "NODE", "Delete a node from the configuration after it has left the cluster permanently",
     "node2", run_delete, NULL, COMMAND_DRY_RUN, COMPLETE_NODES},
};

const struct command_area area_node = {
    "node", "Standby, maintenance mode and attributes of nodes", commands, HF_ARRAY_LENGTH(commands), NULL};
