/* nodes.c - findings about the state of each node, and about the problems that its holdfastd reports. */
#include <string.h>

#include "lib/xml.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"
#include "status/observed/observed.h"

static struct finding *add(struct findings *findings, enum finding_code code, bool matters,
                           const struct status_node *node, const char *state)
{
    return findings_add(findings, code, matters ? SEVERITY_DEGRADED : SEVERITY_INFO, node->name, node->name,
                        "node %s %s", node->name, state);
}

static bool another_serves_alone(const struct status_report *report, const struct status_node *node)
{
    for (size_t i = 0; i < report->problems.count; i++)
        if (report->problems.item[i].code == FINDING_SERVING_ALONE)
            return strcmp(report->problems.item[i].node, node->name) != 0;
    return false;
}

/* Returns NULL if the node can take over resources. */
static struct finding *find_state(const struct status_report *report, const struct status_node *node,
                                  struct findings *findings)
{
    struct finding *found = NULL;

    if (node->unclean && report->n_services == 0 && !node->expected_up) {
        found = add(findings, FINDING_NODE_OFFLINE, true, node, "has not joined the cluster yet");
        finding_set_remedy(found, "if this lasts, run 'holdfast check' on %s", node->name);
    } else if (node->unclean) {
        found = add(findings, FINDING_NODE_UNCLEAN, true, node, "has failed and must be fenced");
        finding_set_remedy(found, "holdfast fence history %s", node->name);
    } else if (evidence_daemon_is_gone(report, node)) {
        found = findings_add(findings, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, "holdfastd", node->name,
                             "holdfastd is not running on %s, or its messages do not arrive", node->name);
        finding_set_remedy(
            found,
            "run 'holdfast cluster start' on %s; if holdfastd hangs there, run 'pkill -9 -x holdfastd'",
            node->name);
    } else if (evidence_daemon_is_silent(report, node)) {
        found = findings_add(findings, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, "holdfastd", node->name,
                             "holdfastd is not responding on %s", node->name);
        finding_set_remedy(found, "run 'systemctl restart holdfastd' on %s", node->name);
    } else if (node->pending) {
        found = add(findings, FINDING_NODE_JOINING, false, node, "is joining");
        finding_set_remedy(found, "if this lasts, run 'holdfast check' on %s", node->name);
    } else if (evidence_is_joining(report, node)) {
        found = add(findings, FINDING_NODE_OFFLINE, true, node, "has not finished joining");
        finding_set_remedy(found, "if this lasts, run 'holdfast check' on %s", node->name);
    } else if (node->online && node->shutdown) {
        found = add(findings, FINDING_NODE_OFFLINE, true, node, "is shutting down");
        finding_set_remedy(found, "to bring it back, run 'holdfast cluster start' on %s", node->name);
    } else if (!node->online || evidence_is_unreachable(report, node)) {
        found = add(findings, FINDING_NODE_OFFLINE, true, node, "is offline");
        finding_set_remedy(found,
                           node->online || node->expected_up
                               ? "turn %s on; if it is on, check its corosync and its network"
                               : "turn %s on; if it is on, run 'holdfast cluster start' there",
                           node->name);
    } else if (node->standby_onfail) {
        found = add(findings, FINDING_NODE_STANDBY, true, node, "is in standby because an operation failed");
        finding_set_remedy(found, "after fixing the cause, run 'holdfast resource cleanup'");
    } else if (node->maintenance) {
        found = add(findings, FINDING_NODE_MAINTENANCE, node->n_resources > 0, node, "is in maintenance");
        finding_set_remedy(found, "holdfast node ready %s", node->name);
    } else if (node->standby && another_serves_alone(report, node)) {
        found =
            add(findings, FINDING_NODE_STANDBY, false, node, "is in standby while another node serves alone");
        found->cause = FINDING_SERVING_ALONE;
        finding_set_remedy(found, "wait until a majority of the nodes and lock servers is back");
    } else if (node->standby) {
        found = add(findings, FINDING_NODE_STANDBY, false, node, "is in standby");
        finding_set_remedy(found, "holdfast node online %s", node->name);
    } else if (node->health < 0) {
        found = add(findings, FINDING_NODE_UNHEALTHY, true, node, "has a red health attribute");
        finding_set_remedy(found, "look for #health attributes in the output of 'crm_mon -1A'");
    }
    return found;
}

/* A NULL node stands for any node. */
static bool serves_anything(const struct status_report *report, const char *node)
{
    for (int i = 0; i < report->n_services; i++)
        if (report->services[i].node != NULL && !report->services[i].is_fence_device &&
            (node == NULL || strcmp(report->services[i].node, node) == 0))
            return true;
    return false;
}

static void find_states(const struct status_report *report, struct findings *findings)
{
    struct finding absence = {0}; /* a shallow copy, because the list may move */
    const char *last = NULL;
    int usable = 0;

    for (int i = 0; i < report->model->n_nodes; i++) {
        if (report->model->nodes[i].type != STATUS_NODE_CLUSTER)
            continue; /* unsupported.c reports it */

        const struct finding *found = find_state(report, &report->model->nodes[i], findings);

        if (found == NULL) {
            usable++;
            last = report->model->nodes[i].name;
        } else if (found->severity == SEVERITY_INFO) {
            absence = *found;
        }
    }
    if (usable == 1 && absence.code != FINDING_NONE && serves_anything(report, NULL)) {
        struct finding *finding =
            findings_add(findings, FINDING_NO_SPARE_NODE, SEVERITY_DEGRADED, "", NULL,
                         serves_anything(report, last) ? "no node can take over from %s: %s"
                                                       : "only %s can start resources: %s",
                         last, absence.message);

        finding->cause = absence.code;
        finding_set_remedy(finding, "%s", absence.remedy);
    }
}

static void find_mixed_versions(const struct status_report *report, struct findings *findings)
{
    const xmlNode *first = NULL;

    HF_XML_EACH (member, report->input.node, "member") {
        const char *version = hf_xml_get(member, "version");

        if (version != NULL && first == NULL)
            first = member;
        if (version == NULL || strcmp(version, hf_xml_get(first, "version")) == 0)
            continue;
        finding_set_remedy(findings_add(findings, FINDING_MIXED_VERSIONS, SEVERITY_INFO, "", NULL,
                                        "the nodes run different versions: %s on %s, %s on %s",
                                        hf_xml_get(first, "version"), hf_xml_get_or(first, "name", "?"),
                                        version, hf_xml_get_or(member, "name", "?")),
                           "upgrade the remaining nodes");
        return;
    }
}

/* Nobody is asked while a member runs version 0.1.0. */
static void find_unanswered(const struct status_report *report, struct findings *findings)
{
    const struct status_input *input = &report->input;

    HF_XML_EACH (member, input->node, "member")
        if (strcmp(hf_xml_get_or(member, "version", ""), "0.1.0") == 0)
            return;
    for (const struct status_fresh_facts *fresh = input->fresh;
         fresh != NULL && fresh < input->fresh + input->fresh_count; fresh++)
        if (fresh->text == NULL &&
            findings_find(findings, FINDING_DAEMON_NOT_RUNNING, "holdfastd", fresh->node) == NULL)
            finding_set_remedy(
                findings_add(findings, FINDING_OBSERVATION_FAILED, SEVERITY_DEGRADED, "holdfastd",
                             fresh->node, "the health of %s is not fully known: its holdfastd did not answer",
                             fresh->node),
                "run 'holdfast check' on %s", fresh->node);
}

/* Whether the resource is an instance of a clone that its VIP's clients do not reach. */
static bool is_spare(const struct status_report *report, const char *primitive, const char *node)
{
    for (int i = 0; i < report->n_services; i++)
        if (strcmp(report->services[i].primitive, primitive) == 0)
            return report->services[i].is_clone && !observed_has_its_address(report, primitive, node);
    return false;
}

void find_node_problems(const struct status_report *report, struct findings *findings)
{
    find_states(report, findings);
    find_unanswered(report, findings);
    for (size_t i = 0; i < report->problems.count; i++) {
        const struct status_problem *problem = &report->problems.item[i];
        bool fencing = problem->code == FINDING_FENCE_TEST_FAILED;
        bool is_outage = problem->code == FINDING_RESOURCE_STOPPED;
        struct finding *finding = findings_add(
            findings, problem->code,
            is_outage && !is_spare(report, problem->name, problem->node) ? SEVERITY_DOWN : SEVERITY_DEGRADED,
            problem->code == FINDING_NODE_PROBLEM || is_outage ? problem->name : problem->node, problem->node,
            "%s%s%s %.*s", problem->node, problem->when, fencing ? "" : ":", problem->message_length,
            problem->text);

        if (problem->hint != NULL)
            finding_set_remedy(finding, "%s", problem->hint);
        if (problem->code == FINDING_SERVING_ALONE)
            finding_set_remedy(finding,
                               "bring back or replace the missing machines, and never start them "
                               "where they cannot reach %s",
                               problem->node);
        if (fencing)
            finding_set_remedy(finding, "after fixing the cause, run 'holdfast fence test'");
    }
    if (report->model->maintenance_mode)
        finding_set_remedy(
            findings_add(findings, FINDING_CLUSTER_MAINTENANCE, SEVERITY_DEGRADED, "", NULL,
                         "the cluster is in maintenance: resources are not monitored or "
                         "recovered, but a configured VIP moves if its node or a tracked item fails, unless "
                         "the other node has rebooted meanwhile"),
            "holdfast configure property maintenance-mode=false");
    find_mixed_versions(report, findings);
}
