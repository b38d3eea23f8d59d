/* steps.c - findings about the prepare and announce steps of VIPs. */
#include "status/observed/private.h"

static void find_running(const struct observed *observed, const char *node, const struct fact *fact,
                         const char *vip)
{
    if (fact_is(fact, 1, "prepare"))
        findings_add(observed->findings, FINDING_STEP_RUNNING, SEVERITY_INFO, fact->field[0], node,
                     "%s: the prepare step is running on %s", vip, node);
    else
        findings_add(observed->findings, FINDING_STEP_RUNNING, SEVERITY_INFO, fact->field[0], node,
                     "%s: the announce step is directing traffic to %s", vip, node);
}

/* Neither failure counts as an outage.  Traffic may well arrive although a provider's API cannot be asked. */
static void find_failed(const struct observed *observed, const char *node, const struct fact *fact,
                        const char *vip)
{
    const char *id = fact->field[0], *reason = fact->field[3];
    struct finding *finding;

    if (fact_is(fact, 1, "prepare"))
        finding = findings_add(observed->findings, FINDING_PREPARE_FAILED, SEVERITY_DEGRADED, id, node,
                               "%s: the prepare step failed on %s: %s", vip, node, reason);
    else if (fact_is(fact, 2, "lapsed"))
        finding = findings_add(observed->findings, FINDING_ANNOUNCE_FAILED, SEVERITY_DEGRADED, id, node,
                               "%s: the announce step can no longer confirm that traffic reaches %s: %s", vip,
                               node, reason);
    else
        finding =
            findings_add(observed->findings, FINDING_ANNOUNCE_FAILED, SEVERITY_DEGRADED, id, node,
                         "%s: the announce step has not succeeded on %s, so clients may not reach it: %s",
                         vip, node, reason);
    finding_set_remedy(finding, "see 'journalctl -t holdfast-hookd' on %s", node);
}

void observed_find_steps(const struct observed *observed)
{
    EACH_MACHINE (machine, observed)
        FACTS_EACH (fact, &machine->facts, FACT_STEP) {
            const struct status_vip *vip =
                observed->report == NULL ? NULL : status_vips_find(&observed->report->vips, fact->field[0]);

            if (vip == NULL)
                continue;
            if (fact_is(fact, 2, "running"))
                find_running(observed, machine->name, fact, vip->name);
            else
                find_failed(observed, machine->name, fact, vip->name);
        }
}
