/* report.c - see report.h. */
#include "status/report.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/xml.h"
#include "status/find/finders.h"

/* A finder may refer to the findings of those before it. */
static void (*const finders[])(const struct status_report *, struct findings *) = {
    find_node_problems,
    /* The remaining finders name earlier findings as their causes. */
    find_resource_problems,
};

static const char *cluster_name(const xmlDoc *cib)
{
    HF_XML_EACH (set, hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "crm_config"),
                 "cluster_property_set") {
        HF_XML_EACH (pair, set, "nvpair")
            if (strcmp(hf_xml_get_or(pair, "name", ""), "cluster-name") == 0)
                return hf_xml_get(pair, "value");
    }
    return NULL;
}

struct hf_error *status_report_build(const struct status_input *input, struct status_report **result)
{
    struct sched_input request = {.now = input->now, .utc_offset = input->utc_offset, .show_scores = true};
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
    report->cluster = cluster_name(input->cib);
    report->plan = plan;
    report->model = sched_status(plan);
    report->troubles = sched_troubles(plan, &report->n_troubles);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(finders); i++)
        finders[i](report, &report->findings);
    findings_sort(&report->findings);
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
