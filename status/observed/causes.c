/* causes.c - marks a resource's failures as the consequence of a fault that a node has observed. */
#include "status/find/finders.h"
#include "status/observed/private.h"

static bool is_root_cause(enum finding_code code)
{
    return code == FINDING_STARTED_BY_SYSTEMD || code == FINDING_AGENT_MISSING ||
           code == FINDING_PROGRAM_MISSING || code == FINDING_PROXY_CONFIG_REFUSED;
}

static bool is_resource_failure(enum finding_code code)
{
    return code == FINDING_RESOURCE_STOPPED || code == FINDING_INSTANCE_STOPPED ||
           code == FINDING_RESOURCE_BARRED || code == FINDING_RESOURCE_FLAPPING ||
           code == FINDING_OPERATION_FAILED;
}

void find_observed_causes(const struct status_report *report, struct findings *findings)
{
    const struct observed observed = {.cib = report->root};

    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *cause = &findings->item[i];
        const xmlNode *resource =
            is_root_cause(cause->code) ? observed_resource(&observed, cause->subject) : NULL;

        for (size_t k = 0; resource != NULL && k < findings->count; k++) {
            struct finding *effect = &findings->item[k];

            if (!is_resource_failure(effect->code) || !observed_is_within(resource, effect->subject) ||
                (effect->cause != FINDING_NONE && !is_resource_failure(effect->cause)) ||
                (effect->node != NULL && strcmp(effect->node, cause->node) != 0))
                continue;
            effect->cause = cause->code;
            /* An outage is listed before its less severe cause, so it must name the cause itself. */
            if (cause->code == FINDING_STARTED_BY_SYSTEMD && effect->severity > cause->severity)
                finding_append(effect, " (systemd has started its own proxy on %s)", cause->node);
        }
    }
}
