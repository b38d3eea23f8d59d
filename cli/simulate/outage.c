/* outage.c - see outage.h. */
#include "cli/simulate/outage.h"

#include <stdbool.h>
#include <string.h>
#include <time.h>

#include "cli/shell/command.h"
#include "cli/simulate/simulate_change.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "lib/zone.h"
#include "status/report.h"

#define SETTLE_MS "2000"

enum { NAMES_SHOWN = 5, QUERY_MS = 3000 };

static char *join_names(const char *const *names, int count)
{
    struct hf_buf text = {0};

    for (int i = 0; i < count && i < NAMES_SHOWN; i++)
        hf_buf_printf(&text, "%s%s", i > 0 ? ", " : "", names[i]);
    if (count > NAMES_SHOWN)
        hf_buf_printf(&text, " and %d more", count - NAMES_SHOWN);
    return hf_buf_take(&text);
}

/* One of two nodes keeps quorum through the lock, so only larger clusters count votes. */
static bool loses_quorum(const struct status_model *model, int leaving)
{
    int configured = 0, online = 0;

    for (int i = 0; i < model->n_nodes; i++) {
        configured += model->nodes[i].type == STATUS_NODE_CLUSTER;
        online += model->nodes[i].type == STATUS_NODE_CLUSTER && model->nodes[i].online;
    }
    return configured > 2 && 2 * (online - leaving) <= configured;
}

static bool is_listed(const char *const *ids, int count, const char *id)
{
    for (int i = 0; i < count; i++)
        if (strcmp(ids[i], id) == 0)
            return true;
    return false;
}

/* A running resource has no history after a restart of the runner, so the plan has no stop for it. */
static char *name_outages(const struct status_report *report, struct sched_output *plan)
{
    int count = 0, n_services = 0;
    const char *const *stopped = sched_outages(plan, &count);
    const struct sched_service *after = sched_services(plan, &n_services), *before = report->services;
    HF_CLEANUP(hf_freep) const char **ids = hf_calloc((size_t)count + (size_t)n_services + 1, sizeof(*ids));

    memcpy(ids, stopped, (size_t)count * sizeof(*ids));
    for (int i = 0; i < n_services && i < report->n_services; i++)
        if (before[i].is_coming && !after[i].is_coming && after[i].node == NULL &&
            !after[i].is_fence_device && strcmp(before[i].id, after[i].id) == 0 &&
            !is_listed(ids, count, after[i].top))
            ids[count++] = after[i].top;
    return count > 0 ? join_names(ids, count) : NULL;
}

static bool is_retried(struct sched_output *plan)
{
    int count = 0;
    const struct sched_barred *barred = sched_barred(plan, &count);

    for (int i = 0; i < count; i++)
        if (barred[i].idle)
            return true;
    return false;
}

static char *predict(const struct status_report *report, const struct simulate_changes *changes,
                     bool *has_retry)
{
    const struct status_input *state = &report->input;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = xmlCopyDoc((xmlDoc *)state->cib, 1);
    HF_CLEANUP(simulate_notes_free) struct simulate_notes notes = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = simulate_change(cib, changes, state->now, NULL, &notes);
    const struct sched_input input = {
        .now = state->now, .utc_offset = state->utc_offset, .show_scores = true, .probes_first = true};
    struct sched_output *plan = NULL;

    if (error == NULL)
        error = sched_run(cib, &input, &plan);
    if (error != NULL)
        return NULL;

    char *names = name_outages(report, plan);

    *has_retry = is_retried(plan);
    sched_output_free(plan);
    return names;
}

char *outage_stopped_by(const struct status_report *report, const struct simulate_changes *changes)
{
    return predict(report, changes, &(bool){false});
}

/* A problem on the remaining machines may stop the service although the scheduler finds a place for it.
 * Standby and stop also tend to precede a reboot, which removes this machine's lock server. */
static void warn_if_degraded(const struct status_report *report, const char *nodes)
{
    for (size_t i = 0; i < report->findings.count; i++) {
        const struct finding *finding = &report->findings.item[i];
        const char *where = finding->node != NULL ? finding->node : finding->nodes;
        bool elsewhere = where == NULL || strcmp(where, nodes) != 0;

        if (finding->severity != SEVERITY_DEGRADED || finding->cause != FINDING_NONE || !elsewhere)
            continue;
        hf_print_message(
            "holdfast: warning: the cluster is already degraded: %s\n"
            "hint: the service may go down without %s; see 'holdfast status' before a shutdown\n",
            finding->message, nodes);
        return;
    }
}

static bool warn(const struct status_report *report, enum node_absence absence, struct simulate_list nodes)
{
    const struct status_node *first = status_report_node(report, nodes.at[0]);

    /* A node without quorum cannot tell what the others are able to run. */
    if (!report->model->have_quorum || (nodes.n == 1 && (first == NULL || !first->online)))
        return false;

    bool no_quorum = absence == ABSENCE_VOTE && loses_quorum(report->model, nodes.n);
    const struct simulate_changes changes = {.node_standby = nodes, .quorum = no_quorum ? "false" : NULL};
    HF_CLEANUP(hf_freep) char *names = join_names(nodes.at, nodes.n);
    bool has_retry = false;
    HF_CLEANUP(hf_freep) char *stopped = predict(report, &changes, &has_retry);

    if (stopped == NULL)
        warn_if_degraded(report, names);
    else if (has_retry && !no_quorum)
        hf_print_message("holdfast: warning: this may take the service down: without %s, no node can run %s "
                         "unless a retry after an earlier failure succeeds\n"
                         "hint: 'holdfast status' shows the failure\n",
                         names, stopped);
    else
        hf_print_message("holdfast: warning: this takes the service down: without %s, %s %s\n"
                         "hint: 'holdfast status' shows why the other nodes cannot take over\n",
                         names, no_quorum ? "the cluster loses quorum and stops" : "no node can run",
                         stopped);
    return stopped != NULL;
}

/* Whether the cluster was busy, and has settled within a moment. */
static bool has_just_settled(struct session *session, const xmlNode *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (strcmp(hf_xml_get_or(node, "settled", ""), "true") == 0)
        return false;
    error = session_call(session, "<settle timeout=\"" SETTLE_MS "\"/>", QUERY_MS, &reply);
    return error == NULL;
}

static bool stops_anything(const struct status_report *report, struct simulate_list nodes)
{
    HF_CLEANUP(hf_freep)
    char *ids = outage_stopped_by(report, &(struct simulate_changes){.node_standby = nodes});

    return ids != NULL;
}

static bool look_and_warn(struct session *session, enum node_absence absence, struct simulate_list nodes,
                          bool may_wait)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *reply = NULL;
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct status_input input = {.now = time(NULL), .utc_offset = hf_utc_offset(time(NULL))};

    /* The short timeout keeps a hung daemon from delaying the command that stops it. */
    error = session_call(session, "<query what=\"node\"/>", QUERY_MS, &reply);
    if (error == NULL)
        error = session_cib(session, &cib);
    input.cib = cib;
    input.node = hf_xml_child(xmlDocGetRootElement(reply), "node");
    if (error == NULL)
        error = status_report_build(&input, &report);
    if (error != NULL)
        return false;

    const char *self = hf_xml_get_or(input.node, "name", "");

    if (nodes.n == 0)
        nodes = (struct simulate_list){&self, 1};
    /* An instance that is still starting has no promotion score yet, so it does not count as a successor. */
    if (may_wait && stops_anything(report, nodes) && has_just_settled(session, input.node))
        return look_and_warn(session, absence, nodes, false);
    return warn(report, absence, nodes);
}

bool outage_warn(struct session *session, enum node_absence absence, char *const *nodes, int count)
{
    return look_and_warn(session, absence, (struct simulate_list){(const char **)nodes, count}, true);
}

struct hf_error *outage_confirm(struct session *session, enum node_absence absence, char *const *nodes,
                                int count)
{
    return outage_warn(session, absence, nodes, count) ? command_confirm(session, "Take the service down?")
                                                       : NULL;
}
