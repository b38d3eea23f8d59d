/* cmd_serve_alone.c - see cmd_serve_alone.h. */
#include "cli/commands/cmd_serve_alone.h"

#include <stdbool.h>
#include <string.h>

#include "cli/session/result.h"
#include "cli/session/snapshot.h"
#include "lib/clock.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/guard/client.h"
#include "status/observed/observed.h"

#define WARNING "if they are still running, two nodes will serve at once (split-brain) and can corrupt data"

enum { CHANGE_MS = 30000, POLL_MS = 200 };

static struct hf_error *request(struct session *session, const char *action)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("<serve-alone action=\"%s\"/>", action);

    return session_call(session, text, SESSION_CALL_MS, &reply);
}

/* Waits until the node has quorum, or until it has stopped serving alone. */
static struct hf_error *await_change(struct session *session, bool begins)
{
    for (int64_t end = hf_monotonic_ms() + CHANGE_MS; hf_monotonic_ms() < end; hf_sleep_ms(POLL_MS)) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
        const xmlNode *node = hf_xml_child(xmlDocGetRootElement(reply), "node");

        if (error != NULL || (begins ? strcmp(hf_xml_get_or(node, "quorate", ""), "true") == 0
                                     : hf_xml_get(node, "alone") == NULL))
            return error;
    }
    return hf_error_new(HF_TIMED_OUT, "this node %s\nhint: see 'holdfast status'",
                        begins ? "still has no quorum" : "is still serving alone");
}

static struct hf_error *check_guard(const struct status_input *input)
{
    if (input->guard == NULL)
        return hf_error_new(HF_REFUSED, "cannot query holdfast-guard\n"
                                        "hint: run this command as root, while holdfast-guard is running");
    if (!input->guard->alone_known)
        return hf_error_new(HF_REFUSED, "the running holdfast-guard is too old to serve alone\n"
                                        "hint: run 'systemctl restart holdfast-guard'");
    return NULL;
}

static bool is_member(const struct status_report *report, const char *name)
{
    HF_XML_EACH (member, report->input.node, "member")
        if (strcmp(hf_xml_get_or(member, "name", ""), name) == 0)
            return true;
    return false;
}

/* Lists the machines that the administrator declares to be off.  Fails if one of them is evidently on. */
static struct hf_error *list_missing(const struct status_report *report, struct hf_buf *list)
{
    const struct guard_status *guard = report->input.guard;

    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];

        if (node->type == STATUS_NODE_CLUSTER && !is_member(report, node->name))
            hf_buf_printf(list, "%snode %s", list->length > 0 ? ", " : "", node->name);
    }
    for (size_t i = 0; i < guard->server_count; i++) {
        const struct guard_server *server = &guard->servers[i];
        HF_CLEANUP(hf_freep) char *node = observed_lock_node(report, server->name);
        bool is_listed = node != NULL && !is_member(report, node);

        if (server->up && is_listed)
            return hf_error_new(HF_REFUSED,
                                "%s is still running: its lock server answers\n"
                                "hint: run 'holdfast check' on that node, or power it off",
                                node);
        if (!server->up && !is_listed)
            hf_buf_printf(list, "%slock server %s", list->length > 0 ? ", " : "", server->name);
    }
    return NULL;
}

static struct hf_error *confirm(struct session *session, const char *missing)
{
    if (*missing == '\0') /* Lock servers that have lost their records answer, but grant nothing. */
        missing = "any former nodes and lock servers";
    if (!session->interactive && !session->force)
        return hf_error_new(HF_REFUSED,
                            "these machines must be off: %s\n"
                            "hint: " WARNING "\n"
                            "hint: after you have checked that they are off, repeat the command with --force",
                            missing);
    hf_print_message("holdfast: warning: these machines must be off: %s\n"
                     "holdfast: warning: " WARNING "\n"
                     "holdfast: warning: configuration changes that only they have are discarded\n",
                     missing);
    return command_confirm(session, "Have you checked that they are off?");
}

static struct hf_error *begin(struct session *session, const struct status_report *report)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf missing = {0};
    struct hf_error *error = request(session, "check");

    if (error == NULL)
        error = check_guard(&report->input);
    if (error != NULL)
        return error;
    if (report->input.guard->alone.active)
        return result_add(session, NULL, "%s is already serving alone.", report->input.local_node);
    error = list_missing(report, &missing);
    if (error == NULL)
        error = confirm(session, hf_buf_text(&missing));
    if (error == NULL)
        error = request(session, "begin");
    if (error == NULL)
        error = await_change(session, true);
    if (error == NULL && session->wait_ms >= 0)
        error = session_settle(session, session->wait_ms);
    return result_add(session, error,
                      "%s now serves alone, until a majority is back or this machine reboots.",
                      report->input.local_node);
}

static struct hf_error *cancel(struct session *session, const struct status_report *report)
{
    const struct finding *alone = findings_find(&report->findings, FINDING_SERVING_ALONE, NULL, NULL);
    const char *self = report->input.local_node;
    struct hf_error *error = check_guard(&report->input);

    if (error != NULL)
        return error;
    if (!report->input.guard->alone.active && alone != NULL && strcmp(alone->node, self) != 0)
        return hf_error_new(HF_REFUSED, "the node that serves alone is %s\nhint: run this command there",
                            alone->node);
    if (!report->input.guard->alone.active)
        return result_add(session, NULL, "%s is not serving alone.", self);
    error = command_confirm(session, "Without a majority, %s will stop its resources. Continue?", self);
    if (error == NULL)
        error = request(session, "cancel");
    if (error == NULL)
        error = await_change(session, false);
    return result_add(session, error, "%s no longer serves alone.", self);
}

struct hf_error *run_serve_alone(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    struct hf_error *error = snapshot_take(session, &snapshot);

    if (error != NULL)
        return error;
    return argc > 1 ? cancel(session, snapshot.report) : begin(session, snapshot.report);
}
