/* fencing.c - findings about fencing that is impossible or has failed. */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"
#include "status/failover.h"
#include "status/find/finders.h"

static void find_failed_attempt(const struct status_report *report, const xmlNode *event,
                                struct findings *findings)
{
    const struct status_node *node = status_report_node(report, hf_xml_get(event, "target"));
    bool failed = strcmp(hf_xml_get_or(event, "state", ""), "failed") == 0;
    const char *reason =
        failed ? hf_xml_get_or(event, "reason", "unknown error") : hf_xml_get(event, "last-reason");

    if (node == NULL || reason == NULL || !status_fencing_is_open(event) ||
        history_fencing_is_outdated(cib_node_state(report->root, node->name), event))
        return;
    /* Once the node is back, the periodic fence test tells whether the device works. */
    finding_set_remedy(findings_add(findings, FINDING_FENCING_FAILED,
                                    node->unclean ? SEVERITY_DEGRADED : SEVERITY_INFO, node->name, node->name,
                                    "fencing of %s failed: %s", node->name, reason),
                       "holdfast fence test");
}

static void find_unused_device(const struct status_report *report, struct findings *findings)
{
    for (int i = 0; i < report->n_services && !report->model->fencing_enabled; i++)
        if (report->services[i].is_fence_device)
            finding_set_remedy(findings_add(findings, FINDING_FENCING_DISABLED, SEVERITY_DEGRADED, "", NULL,
                                            "a fence device is configured, but fencing is disabled"),
                               "holdfast configure property stonith-enabled=true");
}

/* Unmanaged and blocked resources have findings of their own. */
static void find_frozen_among(const struct status_report *report, const struct failover_context *failovers,
                              const struct status_resource *resources, int count, struct findings *findings)
{
    for (const struct status_resource *resource = resources; resource < resources + count; resource++) {
        const struct status_node *node = resource->agent != NULL && resource->n_nodes == 1
                                             ? status_report_node(report, resource->nodes[0])
                                             : NULL;

        find_frozen_among(report, failovers, resource->children, resource->n_children, findings);
        if (node == NULL || !node->online || node->maintenance || !resource->managed || resource->blocked ||
            findings_find(findings, FINDING_NO_FAILOVER, node->name, node->name) != NULL ||
            failover_estimate(failovers, resource, node).wait != FAILOVER_OPERATOR)
            continue;
        finding_set_remedy(
            findings_add(findings, FINDING_NO_FAILOVER, SEVERITY_DEGRADED, node->name, node->name,
                         "%s would not fail over from %s, because no-quorum-policy=freeze needs fencing",
                         resource->id, node->name),
            "holdfast configure property no-quorum-policy=stop  # or configure fencing");
    }
}

static void find_frozen(const struct status_report *report, struct findings *findings)
{
    const struct status_model *model = report->model;
    struct failover_context *failovers;

    if (model->fencing_enabled || !model->have_quorum || strcmp(model->no_quorum_policy, "freeze") != 0)
        return;
    failovers = failover_context_new(report);
    find_frozen_among(report, failovers, model->resources, model->n_resources, findings);
    failover_context_free(failovers);
}

void find_fencing_problems(const struct status_report *report, struct findings *findings)
{
    find_unused_device(report, findings);
    find_frozen(report, findings);
    if (report->n_services > 0 && sched_lacks_fence_device(report->plan))
        finding_set_remedy(
            findings_add(findings, FINDING_NO_FENCE_DEVICE, SEVERITY_DEGRADED, "", NULL,
                         "fencing is enabled without a fence device, so no resource is started or recovered"),
            "%s", sched_remedy_without_device(report->model));
    for (size_t i = 0; i < report->protection.count; i++) {
        const char *name = report->model->nodes[i].name;

        if (report->model->fencing_enabled && !sched_lacks_fence_device(report->plan) &&
            report->protection.count > 1 && report->model->nodes[i].type == STATUS_NODE_CLUSTER &&
            report->protection.of_node[i] == 0 &&
            findings_find(findings, FINDING_FENCE_TEST_FAILED, name, NULL) == NULL)
            finding_set_remedy(
                findings_add(findings, FINDING_NO_FENCE_DEVICE, SEVERITY_DEGRADED, name, name,
                             "no fence device can fence %s, so its resources would not be recovered", name),
                "configure a fence device for %s", name);
    }
    /* The newest attempt comes first, so that it is the one that is kept. */
    for (const xmlNode *event = report->fencing != NULL ? report->fencing->last : NULL; event != NULL;
         event = event->prev)
        if (hf_xml_is(event, "fence-event"))
            find_failed_attempt(report, event, findings);
}
