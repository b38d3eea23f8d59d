/* cmd_cluster.c - `holdfast cluster`: the membership as the daemon of this machine sees it, its health, and
 * the services of this machine. */
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/shell/command.h"
#include "lib/clock.h"
#include "cli/simulate/outage.h"
#include "setup/machine.h"
#include "setup/units.h"
#include "status/render/status.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "lib/zone.h"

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

struct checks {
    struct hf_writer *writer;
    int bad;
};

static void write_check(struct checks *checks, bool good, const char *word, const char *what,
                        const char *detail)
{
    hf_write_object(checks->writer, NULL);
    hf_write_string(checks->writer, "check", NULL, what);
    hf_write_bool(checks->writer, "good", NULL, good);
    hf_write_string(checks->writer, "detail", NULL, detail);
    hf_write_end(checks->writer);
    hf_write_line(checks->writer, "%-4s %s%s%s", good ? "ok" : word, what, *detail != '\0' ? ": " : "",
                  detail);
}

static void check(struct checks *checks, bool good, const char *what, const char *detail)
{
    write_check(checks, good, "BAD", what, detail);
    checks->bad += !good;
}

/* What somebody may have chosen, and should know: no reason to wake them. */
static void advise(struct checks *checks, bool good, const char *what, const char *detail)
{
    write_check(checks, good, "note", what, detail);
}

static void check_members(struct checks *checks, const struct status_model *model)
{
    struct hf_buf away = {0};

    for (int i = 0; i < model->n_nodes; i++)
        if (!model->nodes[i].online || model->nodes[i].unclean)
            hf_buf_printf(&away, "%s%s is %s", away.length > 0 ? ", " : "", model->nodes[i].name,
                          model->nodes[i].state);
    check(checks, away.length == 0, "all nodes are online", hf_buf_text(&away));
    hf_buf_free(&away);
}

static void list_trouble(void *context, const char *node, const char *text)
{
    struct hf_buf *list = context;

    hf_buf_printf(list, "%s%s: %s", list->length > 0 ? "; " : "", node, text);
}

static void check_machines(struct checks *checks, const xmlDoc *cib)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf troubles = {0};

    status_each_trouble(cib, list_trouble, &troubles);
    check(checks, troubles.length == 0, "the nodes' machines are well", hf_buf_text(&troubles));
}

/* What somebody stopped, and what rather runs elsewhere, is as it was asked for. */
static bool is_ill(const struct sched_trouble *trouble)
{
    bool runs = strncmp(trouble->what, "not ", 4) == 0;

    return trouble->reason.rank != SCHED_RANK_WANTED &&
           (!runs || trouble->reason.rank == SCHED_RANK_FAILURE || trouble->reason.rank == SCHED_RANK_FENCING);
}

static void list_stopped(struct sched_output *output, struct hf_buf *list)
{
    int count = 0;
    struct sched_trouble *troubles = sched_troubles(output, &count);

    for (int i = 0; i < count; i++)
        if (is_ill(&troubles[i]))
            hf_buf_printf(list, "%s%s is %s%s%s%s%s%s", list->length > 0 ? "; " : "", troubles[i].resource,
                          troubles[i].what, troubles[i].reason.cause != NULL ? " (" : "",
                          troubles[i].reason.node != NULL ? troubles[i].reason.node : "",
                          troubles[i].reason.node != NULL ? ": " : "",
                          troubles[i].reason.cause != NULL ? troubles[i].reason.cause : "",
                          troubles[i].reason.cause != NULL ? ")" : "");
    free(troubles);
}

static void check_resources(struct checks *checks, struct sched_output *output)
{
    const struct status_model *model = sched_status(output);
    struct hf_buf failed = {0}, stopped = {0};

    for (int i = 0; i < model->n_failures; i++)
        hf_buf_printf(&failed, "%s%s of %s on %s", i > 0 ? ", " : "", model->failures[i].operation,
                      model->failures[i].resource, model->failures[i].node);
    check(checks, failed.length == 0, "no operation failed", hf_buf_text(&failed));
    list_stopped(output, &stopped);
    check(checks, stopped.length == 0, "everything that is to run does", hf_buf_text(&stopped));
    check(checks, !model->maintenance_mode, "the cluster is not in maintenance", "");
    advise(checks, model->fencing_enabled, "fencing is enabled",
           model->fencing_enabled ? "" : "it is not, so a lost node that is only cut off goes on for a while");
    hf_buf_free(&failed);
    hf_buf_free(&stopped);
}

static void check_warnings(struct checks *checks, const struct sched_output *output)
{
    int count;
    const char *const *warnings = sched_warnings(output, &count);
    struct hf_buf text = {0};

    for (int i = 0; i < count; i++)
        hf_buf_printf(&text, "%s%s", i > 0 ? "; " : "", warnings[i]);
    advise(checks, count == 0, "the scheduler doubts nothing", hf_buf_text(&text));
    hf_buf_free(&text);
}

static struct hf_error *run_health(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct checks checks = {.writer = session->writer};
    int64_t now = time(NULL);
    struct sched_input input = {.now = now, .utc_offset = hf_utc_offset(now), .show_scores = true};
    struct sched_output *output;
    struct hf_error *error = session_cib(session, &cib);

    if (error == NULL)
        error = sched_run(cib, &input, &output);
    if (error != NULL)
        return error;
    hf_write_list(session->writer, "checks");
    check(&checks, sched_status(output)->have_quorum, "the cluster has quorum", "");
    check_members(&checks, sched_status(output));
    check_machines(&checks, cib);
    check_resources(&checks, output);
    check_warnings(&checks, output);
    hf_write_end(session->writer);
    hf_write_bool(session->writer, "healthy", NULL, checks.bad == 0);
    session->verdict = checks.bad > 0;
    sched_output_free(output);
    return NULL;
}

/* --- this machine's services --- */

enum { START_MS = 60000 };

static struct hf_error *change_units(struct session *session, enum units_action action, const char *done)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    struct hf_error *error = units_apply(action, &names);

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

static struct hf_error *run_wait(struct session *session, int argc, char **argv)
{
    int64_t limit_ms = session->wait_ms >= 0 ? session->wait_ms : START_MS;

    if (argc > 1 && !parse_duration(argv[1], &limit_ms))
        return hf_error_new(HF_USAGE, "found '%s', expected a number of seconds", argv[1]);
    return wait_joined(session, limit_ms);
}

static struct hf_error *bring_up(struct session *session, enum units_action action, const char *done)
{
    struct hf_error *error = change_units(session, action, done);

    if (error != NULL || session->wait_ms < 0 || machine_is_arbiter())
        return error;
    error = wait_joined(session, session->wait_ms);
    return error != NULL ? error : session_settle(session, session->wait_ms);
}

static struct hf_error *run_start(struct session *session, int argc, char **argv)
{
    return bring_up(session, UNITS_START, "Started");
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
    return hf_error_wrap(error, "%s", node);
}

/* All members, this one last. */
static struct hf_error *stop_all(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    const xmlNode *node = hf_xml_child(xmlDocGetRootElement(reply), "node");
    const char *self = hf_xml_get_or(node, "name", "");

    if (error == NULL)
        hf_print_message("holdfast: warning: this takes the service down: all nodes stop their managed resources\n");
    HF_XML_EACH (member, node, "member")
        if (error == NULL && strcmp(hf_xml_get_or(member, "name", ""), self) != 0)
            error = shut_down(session, hf_xml_get_or(member, "name", ""));
    return error != NULL ? error : shut_down(session, self);
}

static struct hf_error *run_stop(struct session *session, int argc, char **argv)
{
    struct hf_error *error = NULL;

    if (argc == 2 && strcmp(argv[1], "--all") == 0)
        return stop_all(session);
    outage_warn(session, argc > 1 ? ABSENCE_RESOURCES : ABSENCE_VOTE, argv + 1, argc - 1);
    for (int i = 1; i < argc && error == NULL; i++)
        error = shut_down(session, argv[i]);
    return argc > 1 ? error : change_units(session, UNITS_STOP, "Stopped");
}

static struct hf_error *run_restart(struct session *session, int argc, char **argv)
{
    outage_warn(session, ABSENCE_VOTE, NULL, 0);
    return bring_up(session, UNITS_RESTART, "Restarted");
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
        !(session->interactive && ask_yes(session, "go on without what other nodes changed while this one was away?")))
        return hf_error_new(HF_REFUSED, "what other nodes changed while this one was away would be lost: start one of "
                                        "them, or add --force if none will come back");
    return session_call(session, "<accept-loss/>", SESSION_CALL_MS, &reply);
}

static const struct command commands[] = {
    {"status", "", "Print the members, the quorum state and the coordinator", "", run_status, 0, 0,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"settle", "", "Wait until the cluster has no actions left", "--wait=60", run_settle, 0, 0,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"health", "", "Check quorum, nodes, resources and fencing; exit with status 1 if there is a problem", "",
     run_health, 0, 0, 0, COMPLETE_NOTHING},
    {"accept-loss", "",
     "Discard the configuration changes that only a permanently lost node had, and continue", "",
     run_accept_loss, 0, 0, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"start", "", "Start the cluster services on this machine; --wait waits until it has joined and settled",
     "--wait", run_start, 0, 0, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"stop", "[--all|NODE...]",
     "Stop the cluster services on this machine, or move resources off nodes and stop their daemons", "node2",
     run_stop, 0, -1, COMMAND_CLUSTER, COMPLETE_NODES},
    {"restart", "", "Restart the cluster services on this machine", "", run_restart, 0, 0, COMMAND_CLUSTER,
     COMPLETE_NOTHING},
    {"enable", "", "Start the cluster services on this machine at boot", "", run_enable, 0, 0,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"disable", "", "Do not start the cluster services on this machine at boot", "", run_disable, 0, 0,
     COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"wait_for_startup", "[SECONDS]", "Wait until this machine's daemon has joined the cluster", "30",
     run_wait, 0, 1, COMMAND_CLUSTER, COMPLETE_NOTHING},
};

const struct command_area area_cluster = {
    "cluster", "Cluster membership and health, and this machine's cluster services", commands,
    HF_ARRAY_LENGTH(commands), NULL};
