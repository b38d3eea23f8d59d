/* delays.c - advice on the lease, from recorded pauses and round trips. Only `holdfast check' asks for these
 * facts. */
#include <inttypes.h>

#include "proto/delays.h"
#include "status/observed/private.h"

enum { FIELD_KIND, FIELD_LEASE, FIELD_EXCESSIVE, FIELD_LONGEST, FIELD_COVERABLE, FIELD_ADVISED };

/* All nodes have one lease, so it must suit the worst of them.  An outage may explain a wait for the lock
 * servers, so the advice for a pause does not include those waits. */
static int64_t delays_advised_lease(const struct observed *observed, bool only_pauses)
{
    int64_t lease_ms = 0;

    EACH_MACHINE (machine, observed) {
        FACTS_EACH (fact, &machine->facts, FACT_DELAYS)
            if (fact_number(fact, FIELD_ADVISED) > lease_ms &&
                (!only_pauses || fact_is(fact, FIELD_KIND, delay_kind_name(DELAY_PAUSE))))
                lease_ms = fact_number(fact, FIELD_ADVISED);
    }
    return lease_ms;
}

static void delays_add_advice(struct finding *finding, const struct fact *fact, int64_t cluster_lease_ms)
{
    int64_t excessive = fact_number(fact, FIELD_EXCESSIVE), coverable = fact_number(fact, FIELD_COVERABLE);
    bool paused = finding->code == FINDING_NODE_PAUSES, in_seconds = cluster_lease_ms % 1000 == 0;
    HF_CLEANUP(hf_freep) char *command = NULL;

    if (coverable == 0 && paused) {
        finding_set_remedy(
            finding,
            "find out whether the machine or only holdfast-guard was stopped; before you suspend, "
            "snapshot or migrate %s, run 'holdfast --wait node standby %s'",
            finding->node, finding->node);
        return;
    }
    if (coverable == 0) {
        finding_set_remedy(finding,
                           "if no outage or partition explains this, check the network and the lock servers");
        return;
    }
    finding_append(finding, "; a lease of %s would have covered ",
                   DELAY_TEXT(fact_number(fact, FIELD_ADVISED)));
    if (coverable < excessive)
        finding_append(finding, "%" PRId64 " of them", coverable);
    else
        finding_append(finding, "%s", excessive == 1 ? "it" : "all of them");
    if (cluster_lease_ms > fact_number(fact, FIELD_ADVISED))
        finding_append(finding, ", but other delays in the cluster need %s", DELAY_TEXT(cluster_lease_ms));
    command = hf_asprintf("holdfast lease %" PRId64 "%s",
                          in_seconds ? cluster_lease_ms / 1000 : cluster_lease_ms, in_seconds ? "s" : "ms");
    if (paused)
        finding_set_remedy(finding, "%s", command);
    else
        finding_set_remedy(finding, "if no outage or partition explains this, run '%s'", command);
}

static void delays_add_finding(const struct observed *observed, const char *node, const struct fact *fact)
{
    bool paused = fact_is(fact, FIELD_KIND, delay_kind_name(DELAY_PAUSE));
    int64_t times = fact_number(fact, FIELD_EXCESSIVE);
    HF_CLEANUP(hf_freep)
    char *often = times == 1 ? hf_strdup("once") : hf_asprintf("%" PRId64 " times", times);
    struct finding *finding;

    if (!paused && !fact_is(fact, FIELD_KIND, delay_kind_name(DELAY_ROUND_TRIP)))
        return;
    finding = findings_add(observed->findings, paused ? FINDING_NODE_PAUSES : FINDING_LOCK_SERVERS_SLOW,
                           SEVERITY_INFO, node, node,
                           "in the last %d days, %s %s %s for longer than the lease of %s allows (%s%s)",
                           DELAYS_DAYS, node, paused ? "or its guard paused" : "waited for the lock servers",
                           often, DELAY_TEXT(fact_number(fact, FIELD_LEASE)), times == 1 ? "" : "up to ",
                           DELAY_TEXT(fact_number(fact, FIELD_LONGEST)));
    delays_add_advice(finding, fact, delays_advised_lease(observed, paused));
}

void observed_find_delays(const struct observed *observed)
{
    EACH_MACHINE (machine, observed) {
        FACTS_EACH (fact, &machine->facts, FACT_DELAYS)
            delays_add_finding(observed, machine->name, fact);
    }
}
