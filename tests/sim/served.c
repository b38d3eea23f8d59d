/* served.c - checks whether the resources of a random run are running. */
#include "tests/sim/machine.h"
#include "tests/sim/run.h"

static bool served_is_absent(int where, bool once)
{
    return once ? where < 0 : where == -1;
}

static const char *served_find_absent(const struct cluster *cluster, const struct plan *plan, bool once)
{
    static const struct {
        enum plan_load load;
        const char *id;
    } singles[] = {{LOAD_VIP, "vip"},      {LOAD_VIP_PAIR, "inner"}, {LOAD_VIP_PAIR, "outer"},
                   {LOAD_PLAIN, "plain"},  {LOAD_LEASED, "leased"},  {LOAD_GROUP, "first"},
                   {LOAD_GROUP, "second"}, {LOAD_GATED, "gated"},    {LOAD_APP, "app"},
                   {LOAD_SOLO, "solo"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(singles); i++)
        if (plan->load[singles[i].load] && served_is_absent(cluster_where(cluster, singles[i].id), once))
            return singles[i].id;
    if (plan->load[LOAD_PROMOTABLE] && served_is_absent(cluster_promoted(cluster, "database"), once))
        return "database";
    if (plan->load[LOAD_GATED_PROMOTABLE] &&
        served_is_absent(cluster_promoted(cluster, "gated-database"), once))
        return "gated-database";
    if (plan->load[LOAD_COPIES] && cluster_where(cluster, "copies") == -1)
        return "copies";
    return NULL;
}

const char *served_missing(const struct cluster *cluster, const struct plan *plan)
{
    for (unsigned i = 0; plan->load[LOAD_COPIES] && i < plan->nodes; i++) {
        const struct service *service = service_find(&cluster->machines[i], "copies");

        if (service == NULL || service->state == SERVICE_STOPPED)
            return "copies";
    }
    return served_find_absent(cluster, plan, true);
}

const char *served_outage(const struct cluster *cluster, const struct plan *plan)
{
    int outer = plan->load[LOAD_VIP_PAIR] ? cluster_where(cluster, "outer") : -1;

    /* An owner without a carrier keeps the VIP if no node is better, but no client reaches it. */
    if (outer >= 0 && cluster->machines[outer].no_carrier)
        return "outer";
    return served_find_absent(cluster, plan, false);
}
