/* redundancy.c - findings about resources that run, but incompletely or without a node to fail over to. */
#include <string.h>

#include "daemon/operation/operation.h"
#include "lib/error_hint.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"

enum { FLAPPING_FAILURES = 3, FAILCOUNT_INFINITY = 1000000 };

static void find_misplaced(const struct status_report *report, const struct sched_trouble *trouble,
                           struct findings *findings)
{
    const struct sched_reason *reason = &trouble->reason;
    const struct status_node *node = status_report_node(report, trouble->node);
    const struct status_database *database = status_databases_find(&report->databases, trouble->resource);
    struct finding *finding;

    /* The node has a finding of its own. */
    if (node == NULL || !node->online || node->standby || reason->rank == SCHED_RANK_NODE ||
        reason->rank == SCHED_RANK_AWAY || reason->rank == SCHED_RANK_QUORUM)
        return;
    if (database != NULL && status_database_node(database, node->name) == NULL)
        return;
    if (trouble->kind == SCHED_TROUBLE_NO_INSTANCE)
        finding = findings_add(findings, FINDING_INSTANCE_STOPPED,
                               reason->kind == SCHED_CAUSE_FAILED ? SEVERITY_DEGRADED : SEVERITY_INFO,
                               trouble->resource, trouble->node, "%s is not running on %s", trouble->resource,
                               trouble->node);
    else if (trouble->kind == SCHED_TROUBLE_NOT_PREFERRED)
        finding = findings_add(findings, FINDING_NOT_ON_PREFERRED_NODE, SEVERITY_INFO, trouble->resource,
                               trouble->node, "%s is not on its preferred node %s", trouble->resource,
                               trouble->node);
    else
        return;
    evidence_explain(findings, finding, reason);
}

static void find_failed_instance(const struct status_report *report, const struct sched_service *service,
                                 struct findings *findings)
{
    const struct sched_reason *reason = service->failed.cause != NULL ? &service->failed : &service->barred;
    enum finding_code code = service->is_clone ? FINDING_INSTANCE_STOPPED : FINDING_RESOURCE_BARRED;
    /* A failed instance of a clone is normally restarted on its node. */
    const char *state = service->is_clone && reason == &service->failed ? "has failed" : "cannot run";

    if (reason->cause != NULL) {
        evidence_explain(findings,
                         findings_add(findings, code, SEVERITY_DEGRADED, service->id, reason->node,
                                      "%s %s on %s", service->id, state, reason->node),
                         reason);
    } else if (service->coming_to != NULL && evidence_is_retried(report, service->id)) {
        finding_set_remedy(findings_add(findings, code, SEVERITY_DEGRADED, service->id, service->coming_to,
                                        "%s failed on %s, and the cluster is starting it again", service->id,
                                        service->coming_to),
                           "holdfast history story");
    }
}

static void find_no_spare(const struct sched_service *service, const char *subject, const char *name,
                          struct findings *findings)
{
    const struct sched_reason *reason = &service->no_spare;
    struct finding *finding;

    /* Any node can use a fence device, wherever it is monitored. */
    if (reason->cause == NULL || service->is_fence_device || reason->kind == SCHED_CAUSE_NO_DEVICE ||
        reason->kind == SCHED_CAUSE_UNMANAGED)
        return;
    if (reason->kind == SCHED_CAUSE_FAILED &&
        (findings_find(findings, FINDING_INSTANCE_STOPPED, service->id, NULL) != NULL ||
         findings_find(findings, FINDING_RESOURCE_BARRED, service->id, NULL) != NULL))
        return;
    finding =
        findings_add(findings, FINDING_NO_FAILOVER, service->is_critical ? SEVERITY_DEGRADED : SEVERITY_INFO,
                     subject, NULL, "%s %s no node to fail over to", name,
                     reason->kind == SCHED_CAUSE_FAILED ? "may have" : "has"); /* a failure is retried */
    if (reason->on != NULL)
        finding_append(finding, ", because it needs %s", reason->on);
    evidence_explain(findings, finding, reason);
}

/* A resource normally follows its address in a moment, but needs the daemons of its node for that. */
static bool find_stuck_follower(const struct sched_service *service, const struct status_vip *vip,
                                const char *subject, const char *name, struct findings *findings)
{
    const char *node = service->trailing.node;
    const struct status_vip_node *former;
    struct finding *finding;
    bool lacks_daemon;

    if (node == NULL)
        return false;
    former = status_vip_on(vip, node);
    lacks_daemon = findings_find(findings, FINDING_DAEMON_NOT_RUNNING, "holdfastd", node) != NULL ||
                   findings_find(findings, FINDING_DAEMON_NOT_RUNNING, "holdfast-runner", node) != NULL;
    if (!lacks_daemon && (former == NULL || !former->is_deposed))
        return false;
    finding = findings_add(findings, FINDING_VIP_WITHOUT_SERVICE, SEVERITY_DOWN, subject, service->node,
                           "%s is on %s, where %s is not running: its stop on %s waits for a daemon", name,
                           service->node, service->trailing.on, node);
    finding->cause = lacks_daemon ? FINDING_DAEMON_NOT_RUNNING : FINDING_NONE;
    finding_set_remedy(finding, "run 'holdfast check' on %s", node);
    return true;
}

static void find_for_service(const struct status_report *report, const struct sched_service *service,
                             struct findings *findings)
{
    const struct status_vip *vip = status_vips_find(&report->vips, service->primitive);
    const char *subject = vip != NULL ? vip->id : service->id, *name = vip != NULL ? vip->name : service->id;

    find_failed_instance(report, service, findings);
    if (vip != NULL && findings_find(findings, FINDING_VIP_NOT_SERVED, vip->id, NULL) != NULL)
        return;
    if (service->alone.cause == NULL && find_stuck_follower(service, vip, subject, name, findings))
        return;
    if (service->alone.cause != NULL)
        evidence_explain(
            findings,
            findings_add(findings, FINDING_VIP_WITHOUT_SERVICE, SEVERITY_DOWN, subject, service->node,
                         "%s is on %s, where %s is not %s", name, service->node, service->alone.on,
                         status_databases_find(&report->databases, service->alone.on) != NULL ? "promoted"
                                                                                              : "running"),
            service->unmanaged.cause != NULL && service->alone.kind == SCHED_CAUSE_OTHER ? &service->unmanaged
                                                                                         : &service->alone);
    else if (service->unmanaged.cause != NULL)
        evidence_explain(
            findings,
            findings_add(findings, FINDING_RESOURCE_UNMANAGED,
                         service->is_critical ? SEVERITY_DEGRADED : SEVERITY_INFO, service->id, NULL,
                         "%s would not be %s", service->id,
                         status_vip_has_backup(vip)
                             ? "restarted, although its address still fails over if its node is lost"
                             : "recovered after a failure"),
            &service->unmanaged);
    else if (service->no_restart.cause != NULL)
        evidence_explain(findings,
                         findings_add(findings, FINDING_NO_FAILOVER,
                                      service->is_critical ? SEVERITY_DEGRADED : SEVERITY_INFO, subject, NULL,
                                      "%s would not be restarted after a failure", name),
                         &service->no_restart);
    else
        find_no_spare(service, subject, name, findings);
}

/* The cluster resolves this by itself, unless the resource is unmanaged or blocked. */
static void find_duplicates(const struct status_resource *list, int count, struct findings *findings)
{
    for (const struct status_resource *resource = list; resource < list + count; resource++) {
        struct finding *finding;

        if (resource->kind == STATUS_GROUP)
            find_duplicates(resource->children, resource->n_children, findings);
        if (resource->kind != STATUS_PRIMITIVE || resource->n_nodes < 2 || resource->managed ||
            resource->removed || resource->waiting)
            continue;
        if (resource->awaits_arrival && !resource->blocked) {
            finding_set_remedy(findings_add(findings, FINDING_RESOURCE_STOPPED, SEVERITY_DOWN, resource->id,
                                            NULL,
                                            "%s is not known to run, because it became unmanaged during its "
                                            "live migration between %s and %s",
                                            resource->id, resource->nodes[0], resource->nodes[1]),
                               "end the maintenance, or run 'holdfast resource manage %s'", resource->id);
            continue;
        }
        if (resource->blocked) {
            finding_set_remedy(
                findings_add(findings, FINDING_RESOURCE_DUPLICATED, SEVERITY_DEGRADED, resource->id, NULL,
                             "%s may be running on both %s and %s (split-brain), and is blocked",
                             resource->id, resource->nodes[0], resource->nodes[1]),
                "stop one instance by hand, then run 'holdfast resource cleanup %s'", resource->id);
            continue;
        }
        if (resource->pending != NULL && strcmp(resource->pending, "stop") == 0) {
            findings_add(findings, FINDING_RESOURCE_DUPLICATED, SEVERITY_DEGRADED, resource->id, NULL,
                         "%s is active on both %s and %s, and one instance is being stopped", resource->id,
                         resource->nodes[0], resource->nodes[1]);
            continue;
        }
        finding =
            findings_add(findings, FINDING_RESOURCE_DUPLICATED, SEVERITY_DEGRADED, resource->id, NULL,
                         "%s was last seen active on both %s and %s, and the cluster stops neither instance "
                         "because it is not managed, or a node is in maintenance or has left",
                         resource->id, resource->nodes[0], resource->nodes[1]);
        if (resource->unmonitored)
            finding_set_remedy(finding, "run 'holdfast cluster start' on the node that has left; until then, "
                                        "neither instance is restarted if it fails");
        else
            finding_set_remedy(
                finding,
                "if it really runs twice, stop one instance by hand; then run 'holdfast resource refresh %s'",
                resource->id);
    }
}

static int recent_failcount(const struct status_report *report, const struct status_failure *failure,
                            const struct sched_failcount *list, int count)
{
    for (int i = 0; i < count; i++)
        if (strcmp(list[i].resource, failure->resource) == 0 && evidence_is_recent(report, list[i].last))
            return list[i].count;
    return 0;
}

/* A failure that the cluster has recovered from affects the verdict only while it keeps recurring. */
static void find_past_failure(const struct status_report *report, const struct status_failure *failure,
                              int count, struct findings *findings)
{
    bool is_warning = failure->rc == RUNNER_OCF_DEGRADED || failure->rc == RUNNER_OCF_DEGRADED_PROMOTED;
    bool flapping = count >= FLAPPING_FAILURES && count < FAILCOUNT_INFINITY;
    /* A VIP warns only while it refuses its new parameters, and its next start would fail. */
    bool is_outdated = is_warning && status_vips_find(&report->vips, failure->resource) != NULL;
    bool has_reason = failure->exit_reason != NULL && *failure->exit_reason != '\0';
    const char *reason = has_reason                     ? failure->exit_reason
                         : failure->status > 0          ? failure->status_text
                         : failure->rc == RUNNER_OCF_OK ? "it was running, but not in the expected role"
                                                        : failure->rc_text;
    struct finding *finding =
        findings_add(findings, flapping ? FINDING_RESOURCE_FLAPPING : FINDING_OPERATION_FAILED,
                     flapping || is_outdated ? SEVERITY_DEGRADED : SEVERITY_INFO, failure->resource,
                     failure->node, "%s: %s %s on %s: %.*s", failure->resource, failure->operation,
                     is_warning ? "warned" : "failed", failure->node, hf_length_before_hint(reason), reason);

    if (flapping)
        finding_append(finding, " (%d %sfailures)", count, is_warning ? "earlier " : "");
    if (is_outdated)
        finding_set_remedy(finding, "correct the parameters with 'holdfast configure edit %s'",
                           failure->resource);
    else if (hf_hint_of(reason) != NULL)
        finding_set_remedy(finding, "%s, then run 'holdfast resource cleanup %s'", hf_hint_of(reason),
                           failure->resource);
    else
        finding_set_remedy(finding, "after fixing the cause, run 'holdfast resource cleanup %s'",
                           failure->resource);
}

/* sched_failcounts() examines every resource, so it is called only once for each node. */
static void find_past_failures(const struct status_report *report, struct findings *findings)
{
    const struct status_model *model = report->model;
    struct node_failcounts {
        const struct sched_failcount *list;
        int count;
        bool known;
    };
    HF_CLEANUP(hf_freep)
    struct node_failcounts *cache = hf_calloc((size_t)model->n_nodes + 1, sizeof(*cache));

    for (int i = 0; i < model->n_failures; i++) {
        const struct status_failure *failure = &model->failures[i];
        const struct status_node *node = status_report_node(report, failure->node);
        struct node_failcounts *own = &cache[node != NULL ? node - model->nodes : model->n_nodes];

        if (!own->known || node == NULL)
            own->list = sched_failcounts(report->plan, failure->node, &own->count);
        own->known = true;
        find_past_failure(report, failure, recent_failcount(report, failure, own->list, own->count),
                          findings);
    }
}

/* A guard keeps serving a VIP whose agent has failed. */
static void find_failed_owner(const struct status_report *report, const struct sched_service *service,
                              struct findings *findings)
{
    const struct status_vip *vip = status_vips_find(&report->vips, service->primitive);

    if (vip != NULL && service->failed.cause != NULL &&
        findings_find(findings, FINDING_VIP_NOT_SERVED, vip->id, NULL) == NULL)
        find_failed_instance(report, service, findings);
}

void find_redundancy_problems(const struct status_report *report, struct findings *findings)
{
    if (evidence_quorum_is_elsewhere(report))
        return;
    if (sched_order_cycle(report->plan) != NULL)
        finding_set_remedy(findings_add(findings, FINDING_NO_FAILOVER, SEVERITY_DEGRADED, "", NULL, "%s",
                                        sched_order_cycle(report->plan)),
                           "delete one of the orders; 'holdfast configure show' lists them");
    for (int i = 0; i < report->n_troubles; i++)
        find_misplaced(report, &report->troubles[i], findings);
    for (int i = 0; i < report->n_services; i++)
        if (report->services[i].node != NULL) {
            find_for_service(report, &report->services[i], findings);
            find_pins(report, &report->services[i], findings);
        } else {
            find_failed_owner(report, &report->services[i], findings);
        }
    find_duplicates(report->model->resources, report->model->n_resources, findings);
    find_past_failures(report, findings);
}
