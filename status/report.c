/* report.c - see report.h. */
#include "status/report.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/xml.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"
#include "daemon/cib/query.h"

/* A finder may refer to the findings of those before it. */
static void (*const finders[])(const struct status_report *, struct findings *) = {
    find_node_problems,
    find_failed_deliveries,
    find_unsupported_features,
    find_observed_problems,
    /* The remaining finders name earlier findings as their causes. */
    find_quorum_problems,
    find_fencing_problems,
    find_vip_problems,
    find_gateway_problems,
    find_resource_problems,
    find_redundancy_problems,
    find_unattended_outages,
    find_ungated_services,
    find_losses,
    find_database_problems,
    find_observed_causes,
};

/* What this node lacks says nothing about the clients of the partition that has quorum. */
static void limit_to_own_view(struct status_report *report)
{
    if (!evidence_quorum_is_elsewhere(report))
        return;
    for (size_t i = 0; i < report->findings.count; i++)
        if (report->findings.item[i].severity == SEVERITY_DOWN)
            report->findings.item[i].severity = SEVERITY_DEGRADED;
}

static void read_state(struct status_report *report)
{
    const xmlNode *root = xmlDocGetRootElement(report->input.cib);
    const char *name = cib_property(root, "cluster-name");

    report->root = root;
    report->cluster = name != NULL && *name != '\0' ? name : NULL;
    report->services = sched_services(report->plan, &report->n_services);
    for (int i = 0; i < report->model->n_nodes; i++)
        report->n_online += report->model->nodes[i].online && !report->model->nodes[i].unclean &&
                            !evidence_is_unreachable(report, &report->model->nodes[i]);
    report->has_quorum = report->model->have_quorum && !evidence_is_in_minority(report) &&
                         !evidence_daemons_are_stalled(report);
    report->vips = status_vips_read(report->arena, root, report->model);
    report->databases = status_databases_read(report);
    report->problems = status_problems_read(root);
    report->protection = status_protection_read(root, report->model, &report->problems);
    report->fencing = hf_xml_child(hf_xml_child(root, "status"), "fence-history");
}

struct hf_error *status_report_build(const struct status_input *input, struct status_report **result)
{
    struct sched_input request = {.now = input->now,
                                  .utc_offset = input->utc_offset,
                                  .show_scores = true,
                                  .probes_first = true,
                                  .unreachable = hf_xml_get(input->node, "unreachable")};
    struct sched_output *plan;
    struct hf_error *error = sched_run(input->cib, &request, &plan);
    struct status_report *report;

    *result = NULL;
    if (error != NULL)
        return error;
    report = hf_calloc(1, sizeof(*report));
    report->input = *input;
    if (input->local_node == NULL)
        report->input.local_node = hf_xml_get(input->node, "name");
    report->arena = hf_arena_new();
    report->plan = plan;
    report->model = sched_status(plan);
    report->troubles = sched_troubles(plan, &report->n_troubles);
    read_state(report);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(finders); i++)
        finders[i](report, &report->findings);
    limit_to_own_view(report);
    findings_sort(&report->findings);
    status_databases_conclude(report);
    report->verdict = findings_verdict(&report->findings);
    *result = report;
    return NULL;
}

void status_report_free(struct status_report *report)
{
    if (report == NULL)
        return;
    findings_clear(&report->findings);
    free(report->troubles);
    free(report->vips.item);
    status_databases_clear(&report->databases);
    free(report->problems.item);
    free(report->protection.of_node);
    hf_arena_free(report->arena);
    sched_output_free(report->plan);
    free(report);
}

void status_report_freep(struct status_report **report)
{
    status_report_free(*report);
    *report = NULL;
}

const struct status_node *status_report_node(const struct status_report *report, const char *name)
{
    for (int i = 0; name != NULL && i < report->model->n_nodes; i++)
        if (strcmp(report->model->nodes[i].name, name) == 0)
            return &report->model->nodes[i];
    return NULL;
}

const struct sched_service *status_report_service(const struct status_report *report, const char *id)
{
    for (int i = 0; i < report->n_services; i++)
        if (strcmp(report->services[i].id, id) == 0)
            return &report->services[i];
    return NULL;
}
