/* service_gate.c - the finding about a running resource that has gated=true but is not treated as gated. */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"
#include "lib/error_hint.h"
#include "proto/facts/facts.h"
#include "proto/runner/protocol.h"
#include "status/find/finders.h"

/* Returns the exit reason of the instance's degraded monitor, or NULL. */
static const char *monitor_objection(const struct status_model *model, const struct status_resource *resource)
{
    for (int i = 0; i < model->n_failures; i++) {
        const struct status_failure *failure = &model->failures[i];

        if ((failure->rc == RUNNER_OCF_DEGRADED || failure->rc == RUNNER_OCF_DEGRADED_PROMOTED) &&
            strcmp(failure->resource, resource->id) == 0 && strcmp(failure->node, resource->node) == 0 &&
            *failure->exit_reason != '\0')
            return failure->exit_reason;
    }
    return NULL;
}

static bool has_gate_support(const struct status_report *report, const char *node)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};

    facts_parse(&facts, cib_transient(cib_node_state(report->root, node), facts_attribute(FACTS_GUARD)));
    return facts_next(&facts, FACT_SERVICE_GATE, NULL) != NULL;
}

static void explain_unverified(const struct status_report *report, const struct status_resource *resource,
                               const char *id, struct finding *finding)
{
    const char *objection = monitor_objection(report->model, resource);

    if (objection != NULL) {
        finding_append(finding, "its monitor objects: %.*s", hf_length_before_hint(objection), objection);
        if (hf_hint_of(objection) != NULL)
            finding_set_remedy(finding, "%s", hf_hint_of(objection));
        else
            finding_set_remedy(finding, "after fixing the cause, run 'holdfast resource cleanup %s'", id);
    } else if (!has_gate_support(report, resource->node)) {
        finding_append(finding, "that node runs an older version");
        finding_set_remedy(finding, "upgrade %s, then run 'holdfast resource restart %s'", resource->node,
                           id);
    } else {
        finding_append(finding, "it was started or last probed without the gate");
        finding_set_remedy(finding, "holdfast resource restart %s", id);
    }
}

static void explain(const struct status_report *report, const struct status_resource *resource,
                    struct finding *finding)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource->id, strcspn(resource->id, ":"));
    bool promoted = resource->role == STATUS_PROMOTED;

    if (resource->gate == STATUS_GATE_NO_LEASE) {
        finding_append(finding, "it does not have requires=lease");
        finding_set_remedy(
            finding, "holdfast resource meta %s set requires lease && holdfast resource restart %s", id, id);
    } else if (resource->gate == STATUS_GATE_UNMONITORED) {
        finding_append(finding, "it has no recurring monitor%s to verify the gate",
                       promoted ? " of the promoted role" : "");
        finding_set_remedy(finding, "holdfast configure monitor %s%s", id, promoted ? ":Promoted 4s" : " 5s");
    } else if (resource->gate == STATUS_GATE_STORAGE) {
        finding_append(
            finding, "the gate does not protect its shared storage %s",
            hf_xml_get_or(shared_storage_of(cib_section(report->root, "resources"), id), "id", ""));
        finding_set_remedy(finding, "give every node a fence device, or run 'holdfast watchdog on'");
    } else {
        explain_unverified(report, resource, id, finding);
    }
}

/* A service that has not passed its check yet may not have opened its sockets either. */
static bool is_warming_up(const struct status_report *report, const struct status_resource *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", resource->id);
    const char *condition = cib_transient(cib_node_state(report->root, resource->node), name);

    return resource->gate == STATUS_GATE_UNVERIFIED && condition != NULL &&
           condition_parse(condition).state != CONDITION_UP;
}

static bool is_ungated(const struct status_report *report, const struct status_resource *resource)
{
    const struct status_node *node;

    if (resource->gate == STATUS_GATE_NONE || resource->gate == STATUS_GATE_PENDING ||
        resource->gate == STATUS_GATE_VERIFIED)
        return false;
    /* A failed or unreachable instance has findings of its own. */
    node = status_report_node(report, resource->node);
    return node != NULL && node->online && !resource->failed && resource->pending == NULL &&
           !is_warming_up(report, resource);
}

static void find_in(const struct status_report *report, const struct status_resource *resources, int count,
                    struct findings *findings)
{
    for (const struct status_resource *resource = resources; resource < resources + count; resource++) {
        if (resource->n_children > 0)
            find_in(report, resource->children, resource->n_children, findings);
        if (!is_ungated(report, resource))
            continue;

        /* The gate adds nothing that the cluster depends on if a lost node is fenced or reset anyway. */
        unsigned means =
            report->protection.of_node[status_report_node(report, resource->node) - report->model->nodes];
        bool is_covered =
            means != 0 && (report->model->fencing_enabled || resource->gate == STATUS_GATE_STORAGE);
        struct finding *finding = findings_add(
            findings, FINDING_NOT_GATED, is_covered ? SEVERITY_INFO : SEVERITY_DEGRADED, resource->id,
            resource->node, "%s on %s has gated=true, but ", resource->id, resource->node);

        explain(report, resource, finding);
    }
}

void find_ungated_services(const struct status_report *report, struct findings *findings)
{
    find_in(report, report->model->resources, report->model->n_resources, findings);
}
