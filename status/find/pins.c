/* pins.c - names the administrator's setting that keeps a VIP with a service that is down. */
#include <string.h>

#include "daemon/cib/colocated.h"
#include "status/find/finders.h"

static bool is_outage_of(struct colocated *sets, const struct finding *finding,
                         const struct sched_service *vip)
{
    const char *node = finding->node != NULL ? finding->node : finding->nodes;
    /* A backend follows the slash. */
    HF_CLEANUP(hf_freep) char *resource = hf_strndup(finding->subject, strcspn(finding->subject, "/"));

    return (node == NULL ? finding->code == FINDING_RESOURCE_STOPPED : strcmp(node, vip->node) == 0) &&
           (strcmp(resource, vip->primitive) == 0 || colocated_with(sets, resource, vip->primitive));
}

/* Returns a running service of the VIP that has to stay on its node, or NULL. */
static const struct sched_service *find_anchor(const struct status_report *report, struct colocated *sets,
                                               const struct sched_service *vip)
{
    for (int i = 0; i < report->n_services; i++) {
        const struct sched_service *other = &report->services[i];

        if (!other->is_clone && other->node != NULL && strcmp(other->node, vip->node) == 0 &&
            (other->pinned.cause != NULL || other->unmanaged.cause != NULL) &&
            colocated_with(sets, other->primitive, vip->primitive))
            return other;
    }
    return NULL;
}

/* Returns whether the stopped service is itself banned from a node other than the VIP's. */
static bool name_own_ban(const struct status_report *report, const struct sched_service *vip,
                         struct finding *outage)
{
    int count = 0;
    HF_CLEANUP(hf_freep)
    struct sched_reason *reasons = sched_explain(report->plan, outage->subject, NULL, &count);

    for (int i = 0; i < count; i++) {
        const struct sched_reason *reason = &reasons[i];
        bool is_ban = reason->rank == SCHED_RANK_MOVED ||
                      (reason->rank == SCHED_RANK_RULE && reason->kind == SCHED_CAUSE_CONSTRAINT);

        if (!is_ban || reason->on != NULL || reason->node == NULL || strcmp(reason->node, vip->node) == 0)
            continue;
        finding_append(outage, "; it cannot move to %s, because %s", reason->node, reason->cause);
        return true;
    }
    return false;
}

static void name_anchor(const struct sched_service *anchor, const char *name, struct finding *outage)
{
    if (anchor != NULL && anchor->pinned.cause != NULL)
        finding_append(outage, "; %s stays with %s, which cannot move to %s, because %s", name, anchor->id,
                       anchor->pinned.node, anchor->pinned.cause);
    else if (anchor != NULL)
        finding_append(outage, "; %s stays with %s, which is not managed", name, anchor->id);
}

void find_pins(const struct status_report *report, const struct sched_service *service,
               struct findings *findings)
{
    const struct status_vip *vip = status_vips_find(&report->vips, service->primitive);
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    for (size_t i = 0; vip != NULL && i < findings->count; i++) {
        struct finding *outage = &findings->item[i];

        if (outage->severity != SEVERITY_DOWN || outage->subject == NULL)
            continue;
        sets = sets != NULL ? sets : colocated_new(report->root);
        if (!is_outage_of(sets, outage, service))
            continue;
        if (service->pinned.cause != NULL)
            finding_append(outage, "; %s cannot move to %s, because %s", vip->name, service->pinned.node,
                           service->pinned.cause);
        else if (service->unmanaged.cause != NULL)
            finding_append(outage, "; %s does not move, because it is not managed", vip->name);
        else if (outage->code != FINDING_RESOURCE_STOPPED || outage->node != NULL ||
                 !name_own_ban(report, service, outage))
            name_anchor(find_anchor(report, sets, service), vip->name, outage);
    }
}
