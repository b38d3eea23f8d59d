/* unmonitored.c - findings about VIPs whose owner has no working holdfastd.
 *
 * The guard keeps such a VIP, so that the loss of a daemon does not stop the service. No monitor result
 * arrives from that node, however, so the coordinator connects to the VIP as a client would. */
#include "status/find/evidence.h"
#include "status/find/finders.h"
#include "status/observed/observed.h"
#include "status/observed/private.h"

enum { PROBED_MAX = 8 }; /* A probe that gets no answer blocks the observer for half a second. */

static bool has_proxy_among(const struct observed *observed, const xmlNode *vip,
                            const struct status_resource *resources, int count)
{
    for (const struct status_resource *each = resources; each < resources + count; each++) {
        const char *type = each->agent != NULL ? strrchr(each->agent, ':') : NULL;

        if (type != NULL && facts_proxy_agent(type + 1) != NULL &&
            observed_are_colocated(observed->cib, vip, observed_resource(observed, each->id)))
            return true;
        if (has_proxy_among(observed, vip, each->children, each->n_children))
            return true;
    }
    return false;
}

char *observed_vips_to_probe(const struct status_report *report)
{
    const struct observed observed = {.report = report, .cib = report->root};
    struct hf_buf targets = {0};
    unsigned count = 0;

    for (size_t i = 0; report->model->have_quorum && i < report->vips.count && count < PROBED_MAX; i++) {
        const struct status_vip *vip = &report->vips.item[i];

        if (evidence_unmonitored_owner(report, vip) == NULL ||
            !has_proxy_among(&observed, observed_resource(&observed, vip->id), report->model->resources,
                             report->model->n_resources))
            continue;
        hf_buf_printf(&targets, "%s %s\n", vip->id, vip->name);
        count++;
    }
    return count > 0 ? hf_buf_take(&targets) : NULL;
}

static void add_refusal(const struct observed *observed, const struct fact *fact)
{
    const struct status_vip *vip = status_vips_find(&observed->report->vips, fact->field[0]);
    const struct status_node *owner = vip != NULL ? evidence_unmonitored_owner(observed->report, vip) : NULL;
    struct finding *finding;

    if (owner == NULL || findings_find(observed->findings, FINDING_VIP_NOT_SERVED, vip->id, NULL) != NULL)
        return;
    finding = add_vip_outage(observed->findings, vip, SEVERITY_DOWN);
    finding_append(finding, ": %s still has the address, but refuses connections to port %s", owner->name,
                   fact->field[1]);
    finding_set_remedy(finding, "run 'systemctl restart corosync holdfastd' on %s, or power it off",
                       owner->name);
}

void observed_find_unmonitored(const struct observed *observed)
{
    EACH_MACHINE (machine, observed)
        FACTS_EACH (fact, &machine->facts, FACT_VIP_REFUSES)
            if (observed->report != NULL)
                add_refusal(observed, fact);
}
