/* maintenance.c - names a maintenance, or an unmanaged resource, as the reason why an outage lasts. */
#include <string.h>

#include "status/find/evidence.h"
#include "status/find/finders.h"

static const char *node_of(const struct finding *finding)
{
    return finding->node != NULL ? finding->node : finding->nodes;
}

/* A backend follows the slash in a subject. */
static bool is_about(const struct finding *finding, const struct status_resource *resource)
{
    size_t length = strcspn(finding->subject, "/");

    return resource->node != NULL && strcmp(node_of(finding), resource->node) == 0 &&
           strncmp(finding->subject, resource->id, length) == 0 && resource->id[length] == '\0';
}

/* The scheduler treats a node without its daemon like one in maintenance. */
static const char *cause_of(const struct status_report *report, const struct status_resource *resource)
{
    const struct status_node *node = status_report_node(report, resource->node);

    if (node != NULL && evidence_daemon_is_gone(report, node))
        return "holdfastd is not running there";
    return resource->maintenance ? "it is in maintenance" : "it is not managed";
}

static void blame(const struct status_report *report, const struct status_resource *list, int count,
                  struct finding *finding)
{
    for (const struct status_resource *resource = list; resource < list + count; resource++) {
        blame(report, resource->children, resource->n_children, finding);
        if (resource->kind == STATUS_PRIMITIVE && !resource->managed && !resource->blocked &&
            !resource->failed && is_about(finding, resource))
            finding_append(finding, "; the cluster leaves %s alone, because %s", resource->id,
                           cause_of(report, resource));
    }
}

void find_unattended_outages(const struct status_report *report, struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (findings->item[i].severity == SEVERITY_DOWN && node_of(&findings->item[i]) != NULL &&
            findings->item[i].code != FINDING_VIP_NOT_SERVED)
            blame(report, report->model->resources, report->model->n_resources, &findings->item[i]);
}
