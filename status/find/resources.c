/* resources.c - findings about resources that do not run as configured. */
#include "status/find/finders.h"

void find_resource_problems(const struct status_report *report, struct findings *findings)
{
    for (int i = 0; i < report->model->n_resources; i++) {
        const struct status_resource *resource = &report->model->resources[i];

        if (!resource->active && !resource->partly_active && !resource->disabled && !resource->removed)
            findings_add(findings, FINDING_RESOURCE_STOPPED, SEVERITY_DOWN, resource->id, NULL,
                         "%s is stopped", resource->id);
    }
}
