/* maintenance.c - names a maintenance, or an unmanaged resource, as the reason why an outage lasts. */
#include <string.h>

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

static void blame(const struct status_resource *list, int count, struct finding *finding)
{
    for (const struct status_resource *resource = list; resource < list + count; resource++) {
        blame(resource->children, resource->n_children, finding);
        if (resource->kind == STATUS_PRIMITIVE && !resource->managed && !resource->blocked &&
            !resource->failed && is_about(finding, resource))
            finding_append(finding, "; the cluster leaves %s alone, because it is %s", resource->id,
                           resource->maintenance ? "in maintenance" : "not managed");
    }
}

void find_unattended_outages(const struct status_report *report, struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (findings->item[i].severity == SEVERITY_DOWN && node_of(&findings->item[i]) != NULL &&
            findings->item[i].code != FINDING_VIP_NOT_SERVED)
            blame(report->model->resources, report->model->n_resources, &findings->item[i]);
}
