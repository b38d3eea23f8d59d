/* verdicts.c - see verdicts.h. */
#include "tests/sim/verdicts.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"
#include "status/find/evidence.h"
#include "status/report.h"
#include "tests/sim/judge.h"

enum {
    STABLE_MS = 8000, /* exceeds the longest monitor interval; corosync's timeout is added */
    CONFIRM_MS = 1500,
    PARTIAL_ROUNDS = 3, /* corosync takes so many timeouts to resolve a partial partition */
    AGAIN_MS = 12000,   /* between comparisons; an alert is due by the second one */
};

/* --- reality --- */

static uint64_t verdicts_state(const struct cluster *cluster)
{
    uint64_t state = 0;

    for (unsigned i = 0; i < cluster->options.nodes; i++) {
        const struct machine *machine = &cluster->machines[i];

        state = state * 31 + world_place(cluster->world, i)->life;
        state = state * 31 + (machine->daemon == NULL ? 0 : daemon_ring(machine));
        for (const struct service *service = machine->services; service != NULL; service = service->next)
            state = (state * 31 + service->state) * 31 + sim_gate_passes(machine, service);
        for (unsigned vip = 0; vip < SIM_VIPS; vip++)
            state = state * 31 + owners_answers(machine, vip);
    }
    return state * 31 + (uint64_t)cluster_holder(cluster, NODE_CLUSTER_LOCK);
}

/* A cluster with one of these faults is never stable, because the fault strikes at random. */
static bool verdicts_is_erratic(const struct fault *fault)
{
    return fault->kind == FAULT_LAG_IN || fault->kind == FAULT_LAG_OUT || fault->kind == FAULT_GARBLE ||
           fault->kind == FAULT_LIES || fault->kind == FAULT_SLOW_AGENTS || fault->kind == FAULT_SLOW_DISK ||
           fault_is_of_steps(fault) ||
           (fault->kind >= FAULT_SLOW_STARTS && fault->kind <= FAULT_SLOW_MIGRATION);
}

/* A slow operation may outlast the fault that made it slow. */
static bool verdicts_is_busy(const struct cluster *cluster)
{
    for (const struct machine *machine = cluster->machines;
         machine < cluster->machines + cluster->options.nodes; machine++)
        for (const struct service *service = machine->services; service != NULL; service = service->next)
            if (service->evidence.busy_since != 0 && machine->runner != NULL &&
                !machine->runner_process.stopped)
                return true;
    return false;
}

static int64_t verdicts_stable_ms(struct verdict_judge *judge, const struct cluster *cluster,
                                  const struct plan *plan)
{
    int64_t now = world_now(cluster->world);
    uint64_t state = verdicts_state(cluster);
    bool changed =
        state != judge->state || faults_next(plan, judge->changed_at) <= now || verdicts_is_busy(cluster);

    for (size_t i = 0; i < plan->count; i++)
        changed |= fault_is_active(&plan->faults[i], now) && verdicts_is_erratic(&plan->faults[i]);
    if (changed) {
        judge->state = state;
        judge->changed_at = now;
        judge->next_ms = STABLE_MS;
        judge->suspicious = false;
    }
    return now - judge->changed_at -
           world_notice_ms(cluster->world) * (cluster->is_split && plan->nodes > 2 ? PARTIAL_ROUNDS : 1);
}

static bool verdicts_answers(const struct machine *machine)
{
    return machine->daemon != NULL && !world_place(machine->cluster->world, machine->number)->stopped;
}

/* --- what a node cannot know --- */

/* Whether the reporting node gets no news about the machine's resources, and a second fault may have changed
 * them.  With no-quorum-policy=freeze, one fault is enough, because the machine may keep its resources. */
static bool verdicts_is_unobserved(const struct machine *machine, const struct plan *plan,
                                   const struct status_report *report)
{
    const struct status_node *node = status_report_node(report, machine->name);
    unsigned faults = machine->cluster->resets + (plan->setting[SETTING_POLICY] == POLICY_FREEZE);

    for (size_t i = 0; i < plan->count; i++)
        faults += plan->faults[i].at <= world_now(machine->cluster->world);
    return faults > 1 &&
           (node == NULL || !node->online || node->maintenance || report->model->maintenance_mode ||
            !verdicts_answers(machine) || machine->runner == NULL || machine->runner_process.stopped);
}

static bool verdicts_is_assumed_on(const struct status_report *report, const char *id, const char *node)
{
    const struct status_vip *vip = status_vips_find(&report->vips, id);

    if (vip != NULL && evidence_unmonitored_owner(report, vip) != NULL)
        return strcmp(evidence_unmonitored_owner(report, vip)->name, node) == 0;
    if (vip != NULL)
        return vip->owner != NULL && strcmp(vip->owner->node, node) == 0;
    for (int i = 0; i < report->n_services; i++)
        if (strcmp(report->services[i].primitive, id) == 0 && report->services[i].node != NULL)
            return strcmp(report->services[i].node, node) == 0;
    return findings_find(&report->findings, FINDING_RESOURCE_WAITING, NULL, node) != NULL;
}

static bool verdicts_outage_is_hidden(const struct cluster *cluster, const struct plan *plan,
                                      const struct status_report *report, const char *unserved)
{
    if (findings_find(&report->findings, FINDING_QUORUM_ELSEWHERE, NULL, NULL) != NULL)
        return cluster_holder(cluster, NODE_CLUSTER_LOCK) >= 0;
    for (const struct machine *machine = cluster->machines; machine < cluster->machines + plan->nodes;
         machine++)
        if (verdicts_is_unobserved(machine, plan, report) &&
            verdicts_is_assumed_on(report, unserved, machine->name))
            return true;
    return false;
}

static bool verdicts_hosts_any(const struct machine *machine, const char *const *ids)
{
    while (*ids != NULL && cluster_where(machine->cluster, *ids) != (int)machine->number)
        ids++;
    return *ids != NULL;
}

/* Whether a service runs although its monitor has failed, and the cluster has not stopped it. */
static bool verdicts_any_is_suspect(const struct machine *machine, const struct plan *plan)
{
    bool is_kept =
        plan->setting[SETTING_ON_FAIL] == ON_FAIL_BLOCK || plan->setting[SETTING_ON_FAIL] == ON_FAIL_FENCE;

    for (const struct service *service = machine->services; service != NULL; service = service->next)
        if (service->state != SERVICE_STOPPED &&
            (service->sick || (service->evidence.failed_at != 0 && is_kept)))
            return true;
    return false;
}

/* Whether a service runs that the member has not probed since it lost its history. */
static bool verdicts_any_is_unprobed(const struct machine *machine, const struct status_report *report)
{
    const struct status_node *node = status_report_node(report, machine->name);
    const xmlNode *state = cib_node_state(report->root, machine->name);

    for (const struct service *service = machine->services; service != NULL; service = service->next)
        if (service->state != SERVICE_STOPPED && node != NULL && node->online &&
            history_resource(state, service->id) == NULL)
            return true;
    return false;
}

/* Only the agent knows whether migrate_to alone has brought the service to the target. */
static bool verdicts_any_is_half_migrated(const struct status_model *model)
{
    for (int i = 0; i < model->n_resources; i++)
        if (model->resources[i].awaits_arrival && !model->resources[i].managed)
            return true;
    return false;
}

/* Whether a service still runs on the source of a migration that has failed, and no stop has followed. */
static bool verdicts_any_failed_to_migrate(const struct machine *machine, const struct status_report *report)
{
    const xmlNode *state = cib_node_state(report->root, machine->name);

    for (const struct service *service = machine->services; service != NULL; service = service->next) {
        const xmlNode *history = history_resource(state, service->id);
        HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s_migrate_to_0", service->id);
        const xmlNode *migration = hf_xml_child_by_id(history, "lrm_rsc_op", id);
        int64_t rc = 0, call = 0, last_call = 0;

        hf_parse_int64(hf_xml_get(migration, "rc-code"), &rc);
        hf_parse_int64(hf_xml_get(migration, "call-id"), &call);
        hf_parse_int64(hf_xml_get(history_last(history), "call-id"), &last_call);
        if (service->state != SERVICE_STOPPED && rc == RUNNER_OCF_ERROR && call > last_call)
            return true;
    }
    return false;
}

/* After a failed stop, nobody knows whether the resource still serves. */
static bool verdicts_service_is_hidden(const struct cluster *cluster, const struct plan *plan,
                                       const struct status_report *report)
{
    for (const struct machine *machine = cluster->machines; machine < cluster->machines + plan->nodes;
         machine++)
        if (verdicts_is_unobserved(machine, plan, report) &&
            (verdicts_hosts_any(machine, load_vips) || verdicts_hosts_any(machine, load_exclusive) ||
             cluster_promoted(cluster, "database") == (int)machine->number ||
             cluster_promoted(cluster, "gated-database") == (int)machine->number))
            return true;
    for (unsigned i = 0; i < plan->nodes; i++)
        if (verdicts_any_is_suspect(&cluster->machines[i], plan) ||
            verdicts_any_failed_to_migrate(&cluster->machines[i], report) ||
            verdicts_any_is_unprobed(&cluster->machines[i], report))
            return true;
    return cluster->failed_stops > 0 || verdicts_any_is_half_migrated(report->model);
}

/* --- the rules --- */

static void verdicts_fail(struct machine *machine, const struct status_report *report, const char *rule,
                          const char *unserved)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf codes = {0};

    for (size_t i = 0; i < report->findings.count; i++) {
        hf_buf_printf(&codes, " %s", finding_code_name(report->findings.item[i].code));
        machine_log(machine, "finding: %s", report->findings.item[i].message);
    }
    judge_fail(machine->cluster, rule, "%s is %s, and %s says %s:%s",
               unserved == NULL ? "everything" : unserved, unserved == NULL ? "served" : "not served",
               machine->name, verdict_name(report->verdict), hf_buf_text(&codes));
}

/* Returns the rule that the report breaks, or NULL. */
static const char *verdicts_broken_rule(const struct cluster *cluster, const struct plan *plan,
                                        const struct status_report *report)
{
    const char *unserved = served_outage(cluster, plan);

    if (unserved == NULL)
        return report->verdict == VERDICT_DOWN && report->model->have_quorum &&
                       findings_find(&report->findings, FINDING_NO_QUORUM, NULL, NULL) == NULL &&
                       !verdicts_service_is_hidden(cluster, plan, report)
                   ? "no false outage"
                   : NULL;
    if (report->verdict == VERDICT_DOWN ||
        (report->verdict == VERDICT_DEGRADED && verdicts_outage_is_hidden(cluster, plan, report, unserved)))
        return NULL;
    return "an outage is reported";
}

/* A node that cannot see the outage may say "down" because of another resource that it cannot see either. */
static bool verdicts_is_informed(const struct cluster *cluster, const struct plan *plan,
                                 const struct status_report *report)
{
    const char *unserved = served_outage(cluster, plan);

    return unserved == NULL || !verdicts_outage_is_hidden(cluster, plan, report, unserved);
}

/* Sets says[verdict] to an informed node that gives that verdict, preferably one with quorum.  Returns false
 * if any verdict is wrong. */
static bool verdicts_compare(struct verdict_judge *judge, struct cluster *cluster, const struct plan *plan,
                             const char **says)
{
    for (struct machine *machine = cluster->machines; machine < cluster->machines + plan->nodes; machine++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
        const char *rule;

        if (!verdicts_answers(machine))
            continue;
        report = daemon_status(machine, &reply);
        rule = verdicts_broken_rule(cluster, plan, report);
        if (rule != NULL && judge->suspicious)
            verdicts_fail(machine, report, rule, served_outage(cluster, plan));
        if (rule != NULL)
            return false;
        if (verdicts_is_informed(cluster, plan, report) &&
            (says[report->verdict] == NULL || report->model->have_quorum))
            says[report->verdict] = machine->name;
        judge->counts.verdicts[report->verdict]++;
    }
    return true;
}

static void verdicts_skip_alerts(struct verdict_judge *judge, const struct hf_buf *alerted)
{
    const char *text = hf_buf_text(alerted);

    for (const char *end; (end = strchr(text + judge->alert_offset, '\n')) != NULL && end[1] != '\0';)
        judge->alert_offset = (size_t)(end + 1 - text);
}

/* Returns the node's latest alert followed by all later ones, or "". */
static const char *verdicts_last_alert(const struct cluster *cluster, const char *name)
{
    HF_CLEANUP(hf_freep) char *start = hf_asprintf("%s: [", name);
    const char *last = "";

    for (const char *at = hf_buf_text(&cluster->alerted); (at = strstr(at, start)) != NULL; at++)
        last = at;
    return last;
}

static bool verdicts_alert_says(const char *alert, const char *text)
{
    return memmem(alert, strcspn(alert, "\n"), text, strlen(text)) != NULL;
}

/* A node that is cut off has said so once, and cannot know when the other nodes stop serving. */
static bool verdicts_last_said_down(const struct cluster *cluster, const char *name)
{
    return verdicts_alert_says(verdicts_last_alert(cluster, name), "DOWN: there is no quorum");
}

/* A partition may report an outage that an unreachable node still averts.  It has nothing to add when that
 * node stops serving, even if the other partition has sent an alert in between. */
static bool verdicts_was_foretold(const struct cluster *cluster, const char *unserved, const char *witness)
{
    HF_CLEANUP(hf_freep) char *outage = hf_asprintf("DOWN: %s is not served", unserved);
    const char *last = "";
    unsigned own = 0;

    while (strcmp(cluster->machines[own].name, witness) != 0)
        own++;
    for (unsigned i = 0; i < cluster->options.nodes; i++) {
        const char *alert = verdicts_last_alert(cluster, cluster->machines[i].name);

        if (*alert != '\0' && (*last == '\0' || alert > last) && world_share_ring(cluster->world, own, i))
            last = alert;
    }
    return verdicts_alert_says(last, outage);
}

static void verdicts_check_alert(struct verdict_judge *judge, struct cluster *cluster, const char *unserved,
                                 const char *witness)
{
    judge->counts.alerts++;
    if (strstr(hf_buf_text(&cluster->alerted) + judge->alert_offset, "DOWN") == NULL &&
        !verdicts_was_foretold(cluster, unserved, witness) && !verdicts_last_said_down(cluster, witness))
        judge_fail(cluster, "an outage causes an alert", "%s is not served, and no alert has said so",
                   unserved);
}

/* The judge cannot tell whether a service that is not running is missed.  A deletion may have been refused,
 * or never taken back, and on-fail=ignore tells the cluster to regard a failed service as running. */
static bool verdicts_are_void(const struct plan *plan, int64_t now)
{
    for (size_t i = 0; i < plan->count; i++)
        if (plan->faults[i].kind == FAULT_DELETE && plan->faults[i].at <= now)
            return true;
    return plan->setting[SETTING_ON_FAIL] == ON_FAIL_IGNORE;
}

void verdicts_look(struct verdict_judge *judge, struct cluster *cluster, const struct plan *plan)
{
    const char *unserved = served_outage(cluster, plan), *says[VERDICT_DOWN + 1] = {0};
    int64_t stable_ms = verdicts_stable_ms(judge, cluster, plan);
    bool first = judge->next_ms == STABLE_MS;

    if (unserved == NULL)
        verdicts_skip_alerts(judge, &cluster->alerted);
    if (stable_ms < judge->next_ms || cluster->rule != NULL ||
        verdicts_are_void(plan, world_now(cluster->world)))
        return;
    /* A timer may just have begun a transition, so a wrong verdict counts only if it lasts. */
    judge->suspicious = !verdicts_compare(judge, cluster, plan, says);
    judge->next_ms = stable_ms + (judge->suspicious ? CONFIRM_MS : AGAIN_MS);
    if (judge->suspicious)
        return;
    if (stable_ms >= STABLE_MS + AGAIN_MS && unserved != NULL && says[VERDICT_DOWN] != NULL &&
        plan->load[LOAD_ALERT])
        verdicts_check_alert(judge, cluster, unserved, says[VERDICT_DOWN]);
    if (first && unserved == NULL && says[VERDICT_HEALTHY] != NULL)
        judge->counts.trials += survival_check(cluster, plan, says[VERDICT_HEALTHY]);
}
