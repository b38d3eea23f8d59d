/* cmd_cluster.c - `holdfast cluster`: the membership as the daemon of this machine sees it, its health, and
 * the services of this machine. */
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/commands/cmd_serve_alone.h"
#include "cli/commands/departure.h"
#include "cli/commands/failed_stops.h"
#include "cli/commands/unmanaged.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "lib/clock.h"
#include "cli/simulate/outage.h"
#include "daemon/cib/query.h"
#include "setup/arbiter_health.h"
#include "setup/machine.h"
#include "setup/units.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "cli/session/snapshot.h"
#include "status/render/health.h"

static bool is_true(const xmlNode *element, const char *attribute)
{
    bool value = false;

    hf_parse_bool(hf_xml_get(element, attribute), &value);
    return value;
}

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    struct hf_writer *writer = session->writer;
    const xmlNode *node;

    if (error != NULL)
        return error;
    node = hf_xml_child(xmlDocGetRootElement(reply), "node");
    if (node == NULL)
        return hf_error_new(HF_FAILED, "holdfastd's answer has no <node>");
    hf_write_string(writer, "node", "Node", hf_xml_get(node, "name"));
    hf_write_string(writer, "id", "Id", hf_xml_get(node, "id"));
    hf_write_string(writer, "version", "Version", hf_xml_get(node, "version"));
    hf_write_string(writer, "dc", "Coordinator", hf_xml_get(node, "dc"));
    hf_write_bool(writer, "quorate", "Quorate", is_true(node, "quorate"));
    hf_write_bool(writer, "joined", "Joined", is_true(node, "joined"));
    hf_write_bool(writer, "settled", "Settled", is_true(node, "settled"));
    hf_write_string(writer, "transition", "Transition", hf_xml_get_or(node, "transition", "-"));
    hf_write_list(writer, "members");
    HF_XML_EACH (member, node, "member") {
        hf_write_object(writer, NULL);
        hf_write_string(writer, "id", NULL, hf_xml_get(member, "id"));
        hf_write_string(writer, "name", NULL, hf_xml_get(member, "name"));
        hf_write_string(writer, "uptime-order", NULL, hf_xml_get(member, "uptime-order"));
        hf_write_end(writer);
        hf_write_line(writer, "Member: %s (%s)", hf_xml_get_or(member, "name", "?"),
                      hf_xml_get_or(member, "id", "?"));
    }
    hf_write_end(writer);
    return NULL;
}

static struct hf_error *run_settle(struct session *session, int argc, char **argv)
{
    return session_settle(session, session->wait_ms >= 0 ? session->wait_ms : 120000);
}

/* --- health --- */

static struct hf_error *run_health(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    struct hf_error *error = snapshot_take(session, &snapshot);

    if (snapshot_arbiter_instead(session, &error, ARBITER_VIEW_CHECK) || error != NULL)
        return error;
    health_write(session->writer, snapshot.report);
    session->verdict = snapshot.report->verdict != VERDICT_HEALTHY;
    return NULL;
}

/* --- this machine's services --- */

enum { QUORUM_MS = 15000, START_MS = 60000 };

static struct hf_error *change_units(struct session *session, enum units_action action, const char *done)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    pid_t watcher = action == UNITS_STOP || action == UNITS_RESTART ? failed_stops_watch(session) : -1;
    struct hf_error *error = units_apply(action, &names);

    failed_stops_end(watcher);
    if (error == NULL && action == UNITS_STOP)
        error = unmanaged_check_stopped();
    if (error == NULL)
        hf_write_line(session->writer, "%s %s.", done, hf_buf_text(&names));
    return error;
}

/* Asks until the daemon answers that it is in sync with the others; HF_TIMED_OUT with the last answer. */
static struct hf_error *wait_joined(struct session *session, int64_t limit_ms)
{
    for (int64_t waited = 0;; waited += 200) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply),
                        *late;

        if (error == NULL && is_true(hf_xml_child(xmlDocGetRootElement(reply), "node"), "joined"))
            return NULL;
        if (waited < limit_ms) {
            hf_error_free(error);
            hf_sleep_ms(200);
            continue;
        }
        late =
            hf_error_new(HF_TIMED_OUT, "the node has not joined: %s",
                         error != NULL ? hf_error_text(error) : "its daemon is not in sync with the others");
        hf_error_free(error);
        return late;
    }
}

/* A node is alone until corosync has found the others.  The first node of a cluster may stay without quorum. */
static void wait_briefly_for_quorum(struct session *session, int64_t limit_ms)
{
    for (int64_t waited = 0; waited == 0 || (waited < QUORUM_MS && waited < limit_ms); waited += 200) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);

        if (error != NULL || is_true(hf_xml_child(xmlDocGetRootElement(reply), "node"), "quorate"))
            return;
        hf_sleep_ms(200);
    }
    hf_print_message("holdfast: warning: this node has no quorum yet\n");
}

static struct hf_error *wait_started(struct session *session, int64_t limit_ms)
{
    int64_t deadline = hf_monotonic_ms() + limit_ms;
    struct hf_error *error = wait_joined(session, limit_ms);

    if (error == NULL)
        wait_briefly_for_quorum(session, deadline - hf_monotonic_ms());
    return error;
}

static struct hf_error *run_wait(struct session *session, int argc, char **argv)
{
    int64_t limit_ms = session->wait_ms >= 0 ? session->wait_ms : START_MS;

    if (argc > 1 && !parse_duration(argv[1], &limit_ms))
        return hf_error_new(HF_USAGE, "found '%s', expected a number of seconds", argv[1]);
    return wait_started(session, limit_ms);
}

static struct hf_error *bring_up(struct session *session, enum units_action action, const char *done)
{
    struct hf_error *error = change_units(session, action, done);

    if (error != NULL || session->wait_ms < 0 || machine_is_arbiter())
        return error;
    error = wait_started(session, session->wait_ms);
    return error != NULL ? error : session_settle(session, session->wait_ms);
}

static bool is_leaving(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);

    return error == NULL && is_true(hf_xml_child(xmlDocGetRootElement(reply), "node"), "leaving");
}

/* A failed stop can delay a shutdown for as long as systemd waits. */
static struct hf_error *await_shutdown(struct session *session)
{
    for (int64_t end = hf_monotonic_ms() + session->wait_ms; is_leaving(session); hf_sleep_ms(200))
        if (hf_monotonic_ms() >= end)
            return hf_error_new(HF_TIMED_OUT, "Holdfast is still shutting down on this node, and was not started again\n"
                                              "hint: 'holdfast status' shows what has not stopped");
    return NULL;
}

/* A daemon that is shutting down still counts as active, so systemd would have nothing to start. */
static struct hf_error *run_start(struct session *session, int argc, char **argv)
{
    bool was_leaving = !machine_is_arbiter() && is_leaving(session);
    struct hf_error *error = was_leaving && session->wait_ms > 0 ? await_shutdown(session) : NULL;

    return error != NULL ? error : bring_up(session, was_leaving ? UNITS_RESTART : UNITS_START, "Started");
}

static struct hf_error *shut_down(struct session *session, const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_buf request = {0};
    struct hf_error *error;

    hf_buf_puts(&request, "<shutdown node=\"");
    hf_buf_xml(&request, node);
    hf_buf_puts(&request, "\"/>");
    error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    hf_buf_free(&request);
    return result_add(session, hf_error_wrap(error, "%s", node), "Requested the shutdown of Holdfast on %s.",
                      node);
}

static void warn_of_full_stop(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib);
    bool maintenance = false;

    if (error == NULL)
        hf_parse_bool(cib_property(xmlDocGetRootElement(cib), "maintenance-mode"), &maintenance);
    hf_print_message("holdfast: warning: %s\n",
                     maintenance ? "the cluster is in maintenance, so its resources keep running unmonitored"
                                 : "this takes the service down: all nodes stop their managed resources");
}

/* All members, this one last. */
static struct hf_error *stop_all(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    const xmlNode *node = hf_xml_child(xmlDocGetRootElement(reply), "node");
    const char *self = hf_xml_get_or(node, "name", "");

    if (error == NULL)
        warn_of_full_stop(session);
    if (error == NULL)
        error = command_confirm(session, "Stop the whole cluster?");
    HF_XML_EACH (member, node, "member")
        if (error == NULL && strcmp(hf_xml_get_or(member, "name", ""), self) != 0)
            error = shut_down(session, hf_xml_get_or(member, "name", ""));
    if (error == NULL)
        error = shut_down(session, self);
    return error != NULL ? error : departure_await(session, node, NULL, 0);
}

static struct hf_error *stop_nodes(struct session *session, int count, char **names)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    const xmlNode *node = hf_xml_child(xmlDocGetRootElement(reply), "node");

    for (int i = 0; i < count && error == NULL; i++)
        error = shut_down(session, names[i]);
    return error != NULL ? error : departure_await(session, node, names, count);
}

/* A misspelled name must be found before the first node is stopped. */
static struct hf_error *check_nodes(struct session *session, int count, char **names)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    for (int i = 0; i < count && error == NULL; i++)
        if (cib_node(xmlDocGetRootElement(cib), names[i]) == NULL)
            error = hf_error_new(HF_REFUSED, "node '%s' does not exist", names[i]);
    return error;
}

static struct hf_error *run_stop(struct session *session, int argc, char **argv)
{
    struct hf_error *error = NULL;

    if (argc == 2 && strcmp(argv[1], "--all") == 0)
        return stop_all(session);
    for (int i = 1; i < argc; i++)
        if (strcmp(argv[i], "--all") == 0)
            return hf_error_new(HF_USAGE, "--all cannot be combined with node names");
    error = argc > 2 ? check_nodes(session, argc - 1, argv + 1) : NULL;
    if (error == NULL)
        error = outage_confirm(session, argc > 1 ? ABSENCE_RESOURCES : ABSENCE_VOTE, argv + 1, argc - 1);
    if (error == NULL && argc == 1 && machine_is_arbiter() && arbiter_health_warn_of_stop())
        error = command_confirm(session, "Stop the arbiter?");
    if (error == NULL && argc > 1)
        error = stop_nodes(session, argc - 1, argv + 1);
    if (argc > 1 || error != NULL)
        return error;
    unmanaged_warn_of_stop(session);
    return change_units(session, UNITS_STOP, "Stopped");
}

static struct hf_error *run_restart(struct session *session, int argc, char **argv)
{
    struct hf_error *error = outage_confirm(session, ABSENCE_VOTE, NULL, 0);

    return error != NULL ? error : bring_up(session, UNITS_RESTART, "Restarted");
}

static struct hf_error *run_enable(struct session *session, int argc, char **argv)
{
    return change_units(session, UNITS_ENABLE, "Enabled");
}

static struct hf_error *run_disable(struct session *session, int argc, char **argv)
{
    return change_units(session, UNITS_DISABLE, "Disabled");
}

static struct hf_error *run_accept_loss(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    if (!session->force &&
        !(session->interactive &&
          ask_yes(session,
                  "Permanently discard the changes that other nodes made while this node was down?")))
        return hf_error_new(
            HF_REFUSED,
            "changes that other nodes made while this node was down would be lost, and so would the record of "
            "resources that were left running there, which could then run twice\n"
            "hint: start one of those nodes; if they are off for good, --force discards the changes permanently");
    return result_add(session, session_call(session, "<accept-loss/>", SESSION_CALL_MS, &reply),
                      "The cluster continues with this node's configuration.");
}

static const struct command commands[] = {
    {"status", "", "Print the members, the quorum state and the coordinator", "", run_status, NULL,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"settle", "", "Wait until the cluster has no actions left", "--wait=60", run_settle, NULL,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"health", "", "Print the health verdict and all findings; exit with status 1 unless healthy", "",
     run_health, NULL, 0, COMPLETE_NOTHING},
    {"accept-loss", "",
     "Discard the configuration changes that only a permanently lost node had, and continue", "",
     run_accept_loss, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"serve-alone", "[--cancel]",
     "Serve without the machines that were destroyed. Warning: causes split-brain if they still run", "--cancel",
     run_serve_alone, NULL, COMMAND_CLUSTER | COMMAND_WHOLE, COMPLETE_NOTHING},
    {"start", "", "Start the cluster services on this machine; --wait waits until it has joined and settled",
     "--wait", run_start, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"stop", "[--all|NODE...]",
     "Stop the cluster services on this machine, or move resources off nodes and stop their daemons", "node2",
     run_stop, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"restart", "", "Restart the cluster services on this machine", "", run_restart, NULL, COMMAND_CLUSTER,
     COMPLETE_NOTHING},
    {"enable", "", "Start the cluster services on this machine at boot", "", run_enable, NULL,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"disable", "", "Do not start the cluster services on this machine at boot", "", run_disable, NULL,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"wait_for_startup", "[SECONDS]", "Wait until this machine's daemon has started; warn if it gets no quorum", "30",
     run_wait, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
};

const struct command_area area_cluster = {
    "cluster", "Cluster membership and health, and this machine's cluster services", commands,
    HF_ARRAY_LENGTH(commands), NULL};
