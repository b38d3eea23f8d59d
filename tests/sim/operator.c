/* operator.c - the operator of a random run: the requests behind the faults, and the repairs after them.
 *
 * The operator does not wait for answers while the faults last, so a request may be refused or lost. */
#include <inttypes.h>
#include <string.h>

#include "lib/xml.h"
#include "tests/sim/machine.h"
#include "tests/sim/run.h"

enum {
    ANSWER_MS = 500,
    PATIENCE_MS = 20000, /* before the operator clears failures */
};

static char *operator_attribute(const struct fault *fault, const char *name, bool on, const char *lifetime)
{
    return hf_asprintf("<attribute node='n%" PRId64 "' name='%s' value='%s' lifetime='%s'/>", fault->on, name,
                       on ? "on" : "off", lifetime);
}

/* Returns NULL if no request is needed.  The caller frees. */
static char *operator_request(const struct machine *desk, const struct plan *plan, const struct fault *fault,
                              bool begins)
{
    const xmlNode *cib = cluster_cib(desk->cluster, desk->number);

    if (fault_is_edit(fault))
        return load_edited(plan, cib, world_now(desk->cluster->world));
    switch (fault->kind) {
    case FAULT_STANDBY:
    case FAULT_MAINTENANCE:
    case FAULT_BAN:
        return operator_attribute(fault, fault_name(fault->kind), begins, "forever");
    case FAULT_BOOT_MAINTENANCE:
        return operator_attribute(fault, "maintenance", begins, "reboot");
    case FAULT_REFRESH:
    case FAULT_CLEANUP:
        return !begins ? NULL
                       : hf_asprintf("<cleanup node='n%" PRId64 "'%s/>", fault->on,
                                     fault->kind == FAULT_REFRESH ? " refresh='true'" : "");
    default:
        return NULL;
    }
}

/* A confirmation must still be true when it arrives.  The operator therefore gives none that a hung program
 * would hold up, and leaves the machine off for a while. */
static void operator_confirm(struct machine *desk, struct machine *target)
{
    struct cluster *cluster = desk->cluster;
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<confirm-off node='%s'/>", target->name);

    if (target->kernel.runs)
        return;
    for (unsigned i = 0; i < cluster->options.nodes; i++)
        if (world_place(cluster->world, i)->stopped || world_corosync_hangs(cluster->world, i))
            return;
    target->halted_at = target->confirmed_at = cluster->events->now;
    daemon_request(desk, ++cluster->requests, request);
}

void operator_act(struct cluster *cluster, const struct plan *plan, const struct fault *fault, bool begins)
{
    struct machine *desk = &cluster->machines[(fault_is_edit(fault) ? fault->on : fault->other) - 1];
    HF_CLEANUP(hf_freep) char *request = operator_request(desk, plan, fault, begins);

    if (fault_is_edit(fault) || fault->kind == FAULT_MAINTENANCE || fault->kind == FAULT_BOOT_MAINTENANCE)
        cluster->edited_at = cluster->events->now;
    if (request != NULL)
        daemon_request(desk, ++cluster->requests, request);
    else if (fault->kind == FAULT_CONFIRM && begins)
        operator_confirm(desk, &cluster->machines[fault->on - 1]);
    else if (fault->kind == FAULT_SET_LEASE && begins)
        sim_lease_change(cluster, (uint32_t)fault->size);
}

/* --- repairs --- */

static bool operator_must_clear(int64_t on_fail)
{
    return on_fail != ON_FAIL_RESTART && on_fail != ON_FAIL_DEMOTE;
}

/* name is a part of the attribute that counts an operation's failures. */
static bool operator_sees_failure(const struct cluster *cluster, const char *name)
{
    HF_CLEANUP(hf_freep) char *status = hf_xml_text(hf_xml_child(cluster_cib(cluster, 0), "status"), false);

    return strstr(status, name) != NULL;
}

/* With on-fail=ignore, only a new probe makes the cluster notice a service that has ended. */
static const char *operator_cleanup(const struct cluster *cluster, const struct plan *plan)
{
    if (served_missing(cluster, plan) != NULL && plan->setting[SETTING_ON_FAIL] == ON_FAIL_IGNORE)
        return "<cleanup refresh='true'/>";
    if (cluster->failed_stops > 0)
        return "<cleanup/>";
    /* The service may still run on a node that cannot be fenced.  A demotion inherits the monitor's on-fail.
     */
    if (plan->setting[SETTING_ON_FAIL] == ON_FAIL_FENCE &&
        (operator_sees_failure(cluster, "#monitor_") || operator_sees_failure(cluster, "#demote_")))
        return "<cleanup/>";
    /* A stop also fails if it times out in a runner that hangs. */
    return served_missing(cluster, plan) != NULL &&
                   (operator_sees_failure(cluster, "#stop_0\"") ||
                    operator_must_clear(plan->setting[SETTING_ON_FAIL]) ||
                    operator_must_clear(plan->setting[SETTING_ON_START_FAIL]))
               ? "<cleanup/>"
               : NULL;
}

/* A node without quorum would accept a transient attribute, and lose it when it rejoins.  A daemon that has
 * hung learns of the partition only while it answers, so the operator looks again afterwards. */
static bool operator_sees_all(const struct cluster *cluster)
{
    return cluster->machines[0].daemon != NULL && daemon_knows_all(cluster->machines);
}

void operator_repair(struct cluster *cluster, const struct plan *plan, struct repairs *repairs)
{
    int64_t since = world_now(cluster->world) - PLAN_END_MS;
    const char *cleanup;

    if (!operator_sees_all(cluster))
        return;
    for (; repairs->taken_back < plan->count; repairs->taken_back++) {
        HF_CLEANUP(hf_freep)
        char *request = operator_request(cluster->machines, plan, &plan->faults[repairs->taken_back], false);

        if (request != NULL &&
            (cluster_request(cluster, 0, request, ANSWER_MS) != HF_OK || !operator_sees_all(cluster)))
            break;
    }
    if (since < PATIENCE_MS || (cluster->failed_stops == 0 && since < repairs->cleaned_at + PATIENCE_MS))
        return;
    cleanup = operator_cleanup(cluster, plan);
    if (cleanup != NULL && cluster_request(cluster, 0, cleanup, ANSWER_MS) == HF_OK) {
        cluster->failed_stops = 0;
        repairs->cleaned_at = since;
    }
}
