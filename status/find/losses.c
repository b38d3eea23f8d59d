/* losses.c - finds resources that the loss of one node would stop, by scheduling the cluster without it.
 *
 * redundancy.c judges from scores and colocations alone. That misses capacities and orderings, so the
 * configurations that depend on those get one more scheduler run for each node. */
#include <string.h>
#include <strings.h>

#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"
#include "status/find/finders.h"

enum { WORK_LIMIT = 2000 }; /* nodes times resources */

static bool needs_simulation(const struct status_report *report)
{
    const char *strategy = cib_property(report->root, "placement-strategy");

    if (strategy != NULL && strcasecmp(strategy, "default") != 0)
        return true;
    HF_XML_EACH (clone, cib_section(report->root, "resources"), "clone")
        if (cib_meta(clone, "clone-min") != NULL)
            return true;
    /* A critical resource may be ordered after one that is allowed to have no spare node. */
    for (int i = 0; i < report->n_services; i++)
        if (!report->services[i].is_critical && report->services[i].no_spare.cause != NULL)
            return true;
    return false;
}

static bool takes_resources(const struct status_node *node)
{
    return node->type == STATUS_NODE_CLUSTER && node->online && !node->unclean && !node->standby &&
           !node->maintenance && !node->shutdown;
}

static bool is_listed(const char *const *ids, int count, const char *id)
{
    for (int i = 0; i < count; i++)
        if (strcmp(ids[i], id) == 0)
            return true;
    return false;
}

/* Whether the resource or group is critical, and redundancy.c has found no fault with it. */
static bool seems_redundant(const struct status_report *report, const char *top)
{
    bool critical = false;

    for (int i = 0; i < report->n_services; i++) {
        const struct sched_service *service = &report->services[i];

        if (strcmp(service->top, top) != 0)
            continue;
        if (service->no_spare.cause != NULL)
            return false;
        critical = critical || (service->is_critical && service->node != NULL);
    }
    return critical;
}

/* Some agents give a replica its promotion score only after the primary is gone, which no run can foresee. */
static bool awaits_scores(const struct status_report *report, const char *const *stopped, int count)
{
    for (int i = 0; i < report->n_services; i++)
        if (report->services[i].is_promotable && report->services[i].no_spare.cause == NULL &&
            is_listed(stopped, count, report->services[i].top))
            return true;
    return false;
}

static void add_losses(const struct status_report *report, struct sched_output *plan, const char *node,
                       struct findings *findings)
{
    int count, n_anyway;
    const char *const *stopped = sched_outages(plan, &count);
    const char *const *anyway = sched_outages(report->plan, &n_anyway);

    if (awaits_scores(report, stopped, count))
        return;
    for (int i = 0; i < count; i++)
        if (seems_redundant(report, stopped[i]) && !is_listed(anyway, n_anyway, stopped[i]))
            finding_set_remedy(findings_add(findings, FINDING_NO_FAILOVER, SEVERITY_DEGRADED, stopped[i],
                                            NULL, "%s would stop if %s failed", stopped[i], node),
                               "holdfast simulate --node-standby %s", node);
}

static void try_without(const struct status_report *report, const char *name, struct findings *findings)
{
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *cib = hf_xml_copy_as_packed_document(xmlDocGetRootElement(report->input.cib));
    const struct sched_input input = {
        .now = report->input.now, .utc_offset = report->input.utc_offset, .probes_first = true};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    xmlNode *node = cib_node(xmlDocGetRootElement(cib), name), *set;
    struct sched_output *plan = NULL;

    if (node == NULL)
        return;
    set = hf_xml_child(node, CIB_PARAMETERS);
    if (set == NULL) {
        set = hf_xml_add(node, CIB_PARAMETERS);
        hf_xml_set(set, "id", "simulated-loss");
    }
    cib_pair_set(set, "standby", "on");
    error = sched_run(cib, &input, &plan);
    if (error != NULL)
        return;
    add_losses(report, plan, name, findings);
    sched_output_free(plan);
}

void find_losses(const struct status_report *report, struct findings *findings)
{
    const struct status_model *model = report->model;
    int usable = 0;

    for (int i = 0; i < model->n_nodes; i++)
        usable += takes_resources(&model->nodes[i]);
    if (!model->have_quorum || usable < 2 || (int64_t)usable * report->n_services > WORK_LIMIT ||
        !needs_simulation(report))
        return;
    for (int i = 0; i < model->n_nodes; i++)
        if (takes_resources(&model->nodes[i]))
            try_without(report, model->nodes[i].name, findings);
}
