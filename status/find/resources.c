/* resources.c - findings about resources and VIPs that do not serve. */
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/operation/operation.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"
#include "proto/attributes.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"
#include "status/protection.h"
#include "status/timing.h"

enum { VIP_STALLED_S = 3, SLOW_OPERATION_S = 5, RECOVERY_S = 60 };

/* An unfinished operation that has to end before a service can serve. */
struct prerequisite {
    const char *service, *node;
    const char *noun, *participle;
    bool is_gain; /* a start or a promotion */
    bool is_slow, is_deleted;
};

struct prerequisites {
    struct prerequisite *item;
    size_t count, capacity;
};

/* The scheduler's explanation of why the service does not serve, or NULL. */
static const struct sched_trouble *trouble_of(const struct status_report *report, const char *id)
{
    for (int i = 0; i < report->n_troubles; i++) {
        const struct sched_trouble *trouble = &report->troubles[i];

        if (trouble->kind != SCHED_TROUBLE_NOT_PREFERRED && trouble->kind != SCHED_TROUBLE_NO_INSTANCE &&
            strcmp(trouble->resource, id) == 0)
            return trouble;
    }
    return NULL;
}

static bool is_later(const xmlNode *element, const char *attribute, int64_t time)
{
    int64_t value;

    return hf_parse_int64(hf_xml_get(element, attribute), &value) && value > time;
}

/* A stop, a demotion or the loss of a node long after a failure is not part of the recovery from that
 * failure. A restart in place, or a later start or promotion that succeeded, has ended the recovery. */
static bool is_superseded(const struct status_report *report, const struct sched_service *service,
                          const struct status_failure *failure)
{
    const xmlNode *history = history_resource(cib_node_state(report->root, failure->node), failure->resource);

    if (strcmp(hf_xml_get_or(history_last(history), "operation", ""), "stop") == 0 &&
        history_shows_restart(history))
        return true;
    HF_XML_EACH (state, hf_xml_child(report->root, "status"), "node_state") {
        const xmlNode *last = history_last(history_resource(state, failure->resource));
        const char *task = hf_xml_get_or(last, "operation", "");
        int64_t ended = failure->last_change + failure->exec_ms / 1000;

        if (is_later(state, HISTORY_LOST_AT, failure->last_change + RECOVERY_S) ||
            ((strcmp(task, "stop") == 0 || strcmp(task, "demote") == 0) &&
             is_later(last, "last-rc-change", ended + RECOVERY_S)) ||
            (history_shown_state(last) == (service->is_clone ? OPERATION_PROMOTED : OPERATION_RUNNING) &&
             is_later(last, "last-rc-change", ended)))
            return true;
    }
    return false;
}

static bool has_failed_recently(const struct status_report *report, const struct sched_service *service)
{
    for (int i = 0; i < report->model->n_failures; i++) {
        const struct status_failure *failure = &report->model->failures[i];
        const char *id = sched_service_of(report->plan, failure->resource);

        if (id != NULL && strcmp(id, service->id) == 0 && evidence_is_recent(report, failure->last_change) &&
            !is_superseded(report, service, failure))
            return true;
    }
    return false;
}

/* A resource cannot be planned while it depends on a clone whose agent has not set a promotion score yet. */
static bool awaits_promotion(const struct status_report *report, const struct sched_reason *reason)
{
    if (reason->rank != SCHED_RANK_FOLLOWS || reason->kind != SCHED_CAUSE_OTHER)
        return false;
    for (int i = 0; i < report->n_services; i++)
        if (report->services[i].is_promotable && report->services[i].node == NULL &&
            report->services[i].is_coming)
            return true;
    return false;
}

/* The kernel blocks a VIP as soon as its guard stops renewing the lease. */
static bool has_guard(const struct status_report *report, const char *node)
{
    return findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfast-guard", node) == NULL;
}

/* For a VIP, the guards know better than the operation history. */
static bool is_served(const struct status_report *report, const struct sched_service *service,
                      const struct status_vip *vip)
{
    if (vip == NULL || vip->n_nodes == 0)
        return service->node != NULL && (vip == NULL || has_guard(report, service->node));
    if (vip->owner != NULL)
        return true;
    /* With lock=none, a sound backup means that a router outside the cluster is the master. */
    for (int i = 0; i < vip->n_nodes && !vip->is_anycast; i++)
        if (vip->nodes[i].online && !vip->nodes[i].guard_down && strcmp(vip->nodes[i].right, "none") == 0 &&
            strcmp(vip->nodes[i].state, "BACKUP") == 0 && vip->nodes[i].priority > 0)
            return true;
    return evidence_unmonitored_owner(report, vip) != NULL;
}

/* A failed resource may run until it has been stopped, unless its agent has reported that it is stopped or
 * did not start. */
static bool may_have_survived(const struct status_report *report, const struct sched_service *service)
{
    for (int i = 0; service->failed.node != NULL && i < report->model->n_failures; i++) {
        const struct status_failure *failure = &report->model->failures[i];
        const char *id = sched_service_of(report->plan, failure->resource);

        if (id != NULL && strcmp(id, service->id) == 0 && strcmp(failure->node, service->failed.node) == 0 &&
            (failure->status != RUNNER_DONE || strcmp(failure->operation, "start") != 0) &&
            failure->rc != RUNNER_OCF_NOT_RUNNING)
            return true;
    }
    return false;
}

/* The service's operation that has not finished on the node, or NULL. */
static const xmlNode *pending_operation(const struct status_report *report,
                                        const struct sched_service *service, const char *node)
{
    const xmlNode *last =
        history_last(history_resource(cib_node_state(report->root, node), service->primitive));

    return strcmp(hf_xml_get_or(last, "op-status", ""), "-1") == 0 ? last : NULL;
}

static bool is_stopping(const struct status_report *report, const struct sched_service *service)
{
    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];
        const xmlNode *op = node->online ? pending_operation(report, service, node->name) : NULL;

        if (strcmp(hf_xml_get_or(op, "operation", ""), "stop") == 0)
            return true;
    }
    return false;
}

static const char *outage_words(const struct status_report *report, const struct sched_service *service)
{
    const struct sched_trouble *trouble = trouble_of(report, service->id);

    if (service->may_be_promoted)
        return "has failed, and may still be promoted";
    if ((trouble != NULL && trouble->kind == SCHED_TROUBLE_BLOCKED) ||
        (!service->is_promotable && may_have_survived(report, service)) ||
        (service->failed.node != NULL &&
         findings_find(&report->findings, FINDING_NODE_UNCLEAN, NULL, service->failed.node) != NULL))
        return "has failed, and may still be running";
    if (status_stray_node(report->root, service->primitive) != NULL)
        return "is not running under the cluster's control";
    if (!report->model->have_quorum && is_stopping(report, service))
        return "is being stopped in this partition";
    if (!report->model->have_quorum) /* the other nodes may be running it */
        return service->is_promotable ? "is not promoted in this partition"
                                      : "is not running in this partition";
    return service->is_promotable ? "is not promoted on any node" : "is not running";
}

static enum finding_severity outage_severity(const struct sched_service *service)
{
    return service->is_fence_device || service->is_conntrackd ? SEVERITY_DEGRADED : SEVERITY_DOWN;
}

/* The other nodes are then probably well. */
static bool lacks_corosync(const struct status_report *report)
{
    return !report->model->have_quorum && report->input.local_node != NULL &&
           findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "corosync",
                         report->input.local_node) != NULL;
}

static struct finding *add_outage(const struct status_report *report, struct findings *findings,
                                  const struct sched_service *service, const struct status_vip *vip,
                                  const struct sched_reason *reason)
{
    /* Without the ticket, another site is expected to serve. */
    enum finding_severity severity =
        reason->kind == SCHED_CAUSE_TICKET ? SEVERITY_DEGRADED : outage_severity(service);
    struct finding *finding;

    if (vip != NULL && lacks_corosync(report))
        return findings_add(findings, FINDING_VIP_NOT_SERVED, severity, vip->id, NULL,
                            "%s is not served by this node", vip->name);
    if (vip == NULL)
        return findings_add(findings, FINDING_RESOURCE_STOPPED, severity, service->id, NULL, "%s %s",
                            service->id, outage_words(report, service));
    finding = add_vip_outage(findings, vip, severity);
    if (!report->model->have_quorum) /* the other nodes may be serving it */
        finding_append(finding, " in this partition");
    return finding;
}

/* The guards serve a VIP during a maintenance too, so the maintenance does not explain its outage. */
static bool is_for_lack_of_quorum(const struct status_report *report, const struct status_vip *vip,
                                  const struct sched_reason *reason)
{
    bool is_left_alone =
        reason->kind == SCHED_CAUSE_UNMANAGED || reason->kind == SCHED_CAUSE_NODE_MAINTENANCE;

    return !report->model->have_quorum &&
           (reason->kind == SCHED_CAUSE_NO_QUORUM || (vip != NULL && is_left_alone));
}

/* A node that has only lost its holdfastd keeps running the resources that it has reported. */
static bool serves_unmonitored(const struct status_report *report, const struct sched_trouble *trouble)
{
    for (int i = 0; i < report->n_services; i++) {
        const struct sched_service *service = &report->services[i];

        if (strcmp(service->top, trouble->resource) == 0 && service->node == NULL && !service->is_disabled &&
            !service->was_left_serving)
            return false;
    }
    return trouble->reason.kind == SCHED_CAUSE_NODE_ABSENT &&
           findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfastd", trouble->node) != NULL;
}

static void find_waiting(const struct status_report *report, const struct sched_trouble *trouble,
                         const struct sched_service *service, struct findings *findings)
{
    bool may_serve =
        serves_unmonitored(report, trouble) || evidence_unmonitored_host(report, service) != NULL;
    struct finding *finding = findings_add(
        findings, FINDING_RESOURCE_WAITING,
        may_serve || service->is_fence_device ? SEVERITY_DEGRADED : SEVERITY_DOWN, trouble->resource,
        trouble->node, "%s is waiting for %s %s", trouble->resource,
        trouble->kind == SCHED_TROUBLE_AWAITS_FENCING ? "fencing of" : "takeover from", trouble->node);

    evidence_explain(findings, finding, &trouble->reason);
    if (trouble->reason.kind == SCHED_CAUSE_TAKEOVER)
        finding_set_remedy(finding,
                           "wait, or power off %s and run 'holdfast fence confirm %s'; "
                           "confirming a running node can corrupt data",
                           trouble->node, trouble->node);
}

static void find_locked_out(const struct status_report *report, const struct sched_service *service,
                            struct findings *findings)
{
    const char *holder = service->locked.root_node;
    bool may_serve = evidence_unmonitored_host(report, service) != NULL;

    evidence_explain(findings,
                     findings_add(findings, FINDING_RESOURCE_WAITING,
                                  may_serve ? SEVERITY_DEGRADED : SEVERITY_DOWN, service->id, holder,
                                  "%s is waiting for takeover from %s", service->id, holder),
                     &service->locked);
}

static bool is_waiting(const struct sched_trouble *trouble)
{
    return trouble != NULL &&
           (trouble->kind == SCHED_TROUBLE_AWAITS_FENCING || trouble->kind == SCHED_TROUBLE_AWAITS_TAKEOVER ||
            trouble->kind == SCHED_TROUBLE_UNMONITORED);
}

static struct sched_reason outage_reason(const struct status_report *report,
                                         const struct sched_service *service,
                                         const struct sched_trouble *trouble)
{
    /* An old failure does not delay a planned start. */
    if (service->is_coming && service->failed.cause == NULL && !has_failed_recently(report, service) &&
        (trouble == NULL || trouble->reason.kind == SCHED_CAUSE_FAILED))
        return (struct sched_reason){0};
    if (trouble != NULL && trouble->reason.cause != NULL)
        return trouble->reason;
    return service->failed.cause != NULL ? service->failed : service->barred;
}

/* The coordinator times this wait with its own clock, so only its mark tells when the wait is over. */
static bool awaits_lost_node(const struct status_report *report)
{
    for (int i = 0; i < report->model->n_nodes && !report->model->fencing_enabled; i++) {
        const struct status_node *node = &report->model->nodes[i];
        const char *mark = cib_transient(cib_node_state(report->root, node->name), HISTORY_LOST);

        if (!node->online && mark != NULL && strcmp(mark, HISTORY_LOST_OVER) != 0 &&
            sched_holds(report->plan, node->name) == SCHED_HOLD_NONE)
            return true;
    }
    return false;
}

/* The coordinator plans nothing until every member has reported what it runs. */
static bool awaits_joining_node(const struct status_report *report)
{
    for (int i = 0; i < report->model->n_nodes; i++)
        if (evidence_is_joining(report, &report->model->nodes[i]))
            return true;
    return false;
}

static bool may_lack_lock_majority(const struct status_report *report)
{
    size_t unreachable = 0;

    for (size_t i = 0; i < report->findings.count; i++)
        unreachable += report->findings.item[i].code == FINDING_LOCK_SERVER_UNREACHABLE;
    return unreachable > 1;
}

static bool cannot_store_copy(const struct status_report *report)
{
    for (size_t i = 0; i < report->problems.count; i++)
        if (report->problems.item[i].code == FINDING_CONFIGURATION_NOT_COPIED)
            return true;
    return false;
}

static bool is_service(const struct status_report *report, const char *id)
{
    for (int i = 0; id != NULL && i < report->n_services; i++)
        if (strcmp(report->services[i].id, id) == 0)
            return true;
    return false;
}

static void note_prerequisite(const struct status_report *report, const char *node, const xmlNode *history,
                              struct prerequisites *list)
{
    static const struct {
        const char *task, *noun, *participle;
        bool is_gain;
    } kinds[] = {{"monitor", "probe", "probed", false},
                 {"stop", "stop", "stopped", false},
                 {"demote", "demotion", "demoted", false},
                 {"start", "start", "started", true},
                 {"promote", "promotion", "promoted", true}};
    const xmlNode *last = history_last(history);
    const char *id = hf_xml_get_or(history, "id", ""), *service;
    int64_t since;

    if (strcmp(hf_xml_get_or(last, "op-status", ""), "-1") != 0)
        return;
    service = sched_service_of(report->plan, id);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        if (strcmp(hf_xml_get_or(last, "operation", ""), kinds[i].task) != 0)
            continue;
        hf_grow(&list->item, &list->capacity, list->count + 1, sizeof(*list->item));
        list->item[list->count++] =
            (struct prerequisite){.service = service != NULL ? service : id,
                                  .is_deleted = !is_service(report, service),
                                  .node = node,
                                  .noun = kinds[i].noun,
                                  .participle = kinds[i].participle,
                                  .is_gain = kinds[i].is_gain,
                                  .is_slow = hf_parse_int64(hf_xml_get(last, "last-rc-change"), &since) &&
                                             since < report->input.now - SLOW_OPERATION_S};
    }
}

static struct prerequisites read_prerequisites(const struct status_report *report)
{
    struct prerequisites list = {0};

    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];
        const xmlNode *lrm =
            node->online ? hf_xml_child(cib_node_state(report->root, node->name), "lrm") : NULL;

        HF_XML_EACH (history, hf_xml_child(lrm, "lrm_resources"), "lrm_resource")
            note_prerequisite(report, node->name, history, &list);
    }
    return list;
}

/* Prefers a slow operation.  A NULL service stands for any service. */
static const struct prerequisite *prerequisite_of(const struct prerequisites *list, const char *service)
{
    const struct prerequisite *found = NULL;

    for (size_t i = 0; i < list->count; i++)
        if ((service == NULL || strcmp(list->item[i].service, service) == 0) &&
            (found == NULL || (list->item[i].is_slow && !found->is_slow)))
            found = &list->item[i];
    return found;
}

static bool is_stalled(const struct status_report *report, const struct sched_service *service)
{
    int64_t since;

    return service->coming_to != NULL &&
           hf_parse_int64(
               hf_xml_get(pending_operation(report, service, service->coming_to), "last-rc-change"),
               &since) &&
           report->input.now - since > VIP_STALLED_S;
}

/* A start needs the result of the stop on the previous node. A promotion waits for the starts of all
 * instances.  With fencing, the coordinator orders nothing until a missing daemon is back or counts as
 * failed. */
static bool awaits_daemon(const struct status_report *report, const struct sched_service *service)
{
    if (report->model->fencing_enabled && service->coming_to != NULL &&
        pending_operation(report, service, service->coming_to) == NULL &&
        findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfastd", NULL) != NULL)
        return true;
    for (int i = 0; i < report->model->n_nodes; i++) {
        const char *node = report->model->nodes[i].name;

        if (findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, NULL, node) != NULL &&
            pending_operation(report, service, node) != NULL)
            return true;
    }
    return findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, NULL,
                         service->is_promotable ? NULL : service->coming_to) != NULL;
}

/* An operation on a VIP takes milliseconds, unless the guard cannot get the lock. */
static bool is_stalled_vip(const struct status_report *report, const struct sched_service *service)
{
    return status_vips_find(&report->vips, service->primitive) != NULL && is_stalled(report, service);
}

/* The drain time delays all starts after the loss of a node, and the start of a resource that has its own
 * lock. */
static bool may_await_drain(const struct status_report *report, const struct sched_service *service)
{
    if (service->coming_to == NULL ||
        !status_timing_read(cib_node_state(report->root, service->coming_to)).drains)
        return false;
    return findings_find(&report->findings, FINDING_NODE_OFFLINE, NULL, NULL) != NULL ||
           is_stalled(report, service);
}

/* Tells why a planned start is not an ordinary transition, or returns NULL if it is one. */
static const char *start_obstacle(const struct status_report *report, const struct sched_service *service)
{
    if (findings_find(&report->findings, FINDING_TOO_FEW_DAEMONS, NULL, NULL) != NULL)
        return "too few nodes run holdfastd";
    if (cannot_store_copy(report))
        return "nothing starts until the lock servers have stored the configuration";
    if (awaits_lost_node(report))
        return "it cannot start until a lost node has had time to stop it";
    if (awaits_daemon(report, service))
        return "its start waits for a daemon that is not running";
    if (!service->is_refreshed &&
        (service->failed.cause != NULL || evidence_is_retried(report, service->id) ||
         has_failed_recently(report, service)))
        return "it failed, and the cluster is starting it again";
    if (findings_find(&report->findings, FINDING_NODE_UNCLEAN, NULL, NULL) != NULL)
        return "its start waits until a failed node is fenced";
    if (awaits_joining_node(report))
        return "its start waits for a node that is joining";
    if (is_stalled_vip(report, service))
        return findings_find(&report->findings, FINDING_STEP_RUNNING, NULL, service->coming_to) != NULL
                   ? "its new owner is still running a prepare step"
                   : "its new owner is still waiting for the lock";
    if (may_await_drain(report, service))
        return "its start may have to wait for the drain time in guard.conf";
    if (may_lack_lock_majority(report))
        return "it is starting, but several lock servers are unreachable";
    if (findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfast-runner", NULL) != NULL)
        return "its start may have to wait for a node whose agent runner does not respond";
    return NULL;
}

/* Returns an offline node whose guard still holds a VIP, and so keeps a planned start from beginning. */
static const struct status_node *offline_vip_owner(const struct status_report *report,
                                                   const struct sched_service *service)
{
    if (service->coming_to == NULL || pending_operation(report, service, service->coming_to) != NULL)
        return NULL;
    for (size_t i = 0; i < report->vips.count; i++) {
        const struct status_node *owner = evidence_unmonitored_owner(report, &report->vips.item[i]);

        if (owner != NULL && !owner->online)
            return owner;
    }
    return NULL;
}

static void find_left_with_vip(const struct sched_service *service, const struct status_node *owner,
                               enum finding_severity severity, struct findings *findings)
{
    struct finding *finding =
        findings_add(findings, FINDING_RESOURCE_WAITING, severity, service->id, owner->name,
                     "%s is waiting for takeover from %s, which is offline but still holds a VIP and may be "
                     "serving it",
                     service->id, owner->name);

    finding_set_remedy(finding, "run 'holdfast status' on %s", owner->name);
    finding->cause = FINDING_NODE_OFFLINE;
}

static void find_departed_vip(const struct status_vip *vip, const struct status_node *owner,
                              struct findings *findings)
{
    struct finding *finding =
        findings_add(findings, FINDING_VIP_NOT_SERVED, SEVERITY_DOWN, vip->id, NULL,
                     "%s is on no online node: %s has left the cluster with it, and may still be serving it",
                     vip->name, owner->name);

    finding_set_remedy(finding, "run 'holdfast cluster start' on %s", owner->name);
}

/* A VIP that no guard knows may be the new name of a deleted one, which the cluster leaves alone or
 * cannot stop without a daemon. */
static const struct status_resource *kept_predecessor(const struct status_report *report,
                                                      const struct status_vip *vip)
{
    const struct status_model *model = report->model;

    for (int i = 0; vip != NULL && vip->n_nodes == 0 && i < model->n_resources; i++) {
        const struct status_resource *old = &model->resources[i];

        if (!old->removed || old->n_nodes == 0 || old->failed || old->agent == NULL ||
            strcmp(old->agent, "ocf:holdfast:VIP") != 0)
            continue;
        if (!old->managed ||
            (findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfastd", NULL) != NULL &&
             status_vip_may_linger(report->arena, report->root, model, old->id)))
            return old;
    }
    return NULL;
}

static void find_renamed_vip(const struct status_vip *vip, const struct status_resource *old,
                             struct findings *findings)
{
    finding_set_remedy(
        findings_add(findings, FINDING_RESOURCE_WAITING, SEVERITY_DEGRADED, vip->id, NULL,
                     "%s has not started, because the deleted VIP %s %s and may still be serving %s", vip->id,
                     old->id, old->managed ? "has not been stopped" : "is not managed", vip->name),
        "%smake sure that holdfastd runs on every node", old->managed ? "" : "end the maintenance, and ");
}

/* Reports a planned start that only operations can delay.  A short delay is an ordinary transition:
 * during a probe the service may well be running, for example after a restart of the agent runner. */
static void find_starting(const struct status_report *report, const struct sched_service *service,
                          const struct status_vip *vip, const struct prerequisites *prerequisites,
                          struct findings *findings)
{
    const struct prerequisite *own = prerequisite_of(prerequisites, service->id), *slow = own;
    struct finding *finding;

    if (own == NULL &&
        (service->coming_to == NULL || pending_operation(report, service, service->coming_to) == NULL))
        slow = prerequisite_of(prerequisites, NULL);
    if (slow == NULL || !slow->is_slow) {
        const char *awaited = own != NULL            ? (own->is_gain ? NULL : own->participle)
                              : service->is_unprobed ? "probed"
                                                     : NULL;

        findings_add(findings, FINDING_RESOURCE_STARTING, SEVERITY_INFO, service->id, NULL, "%s is %s%s",
                     service->id, awaited != NULL ? "being " : "", awaited != NULL ? awaited : "starting");
        return;
    }
    if (own != NULL && vip == NULL) {
        finding =
            findings_add(findings, FINDING_RESOURCE_STOPPED, outage_severity(service), service->id, own->node,
                         "%s is still being %s on %s", service->id, own->participle, own->node);
        finding->effect_length = strlen(finding->message);
        if (!own->is_gain)
            finding_append(finding, ": it cannot start until the %s has finished", own->noun);
    } else {
        finding = add_outage(report, findings, service, vip, &(struct sched_reason){0});
        finding->effect_length = strlen(finding->message);
        finding_append(finding, ": its start may have to wait for the slow %s of %s on %s", slow->noun,
                       slow->service, slow->node);
    }
    finding_set_remedy(finding, "wait for the %s to finish or time out, or check %s on %s", slow->noun,
                       slow->service, slow->node);
}

/* A refresh erases the history of a resource that keeps running. */
static bool is_briefly_unknown(const struct status_report *report, const struct sched_service *service,
                               const struct prerequisites *prerequisites)
{
    const struct prerequisite *own = prerequisite_of(prerequisites, service->id);

    return service->awaits_probe && report->model->have_quorum && !sched_lacks_fence_device(report->plan) &&
           (own == NULL || !own->is_slow) && start_obstacle(report, service) == NULL;
}

/* Without its history, a failed resource would look like one that is new or was refreshed. */
static bool is_recovering(const struct status_report *report, const struct sched_service *service)
{
    return (service->is_coming || service->awaits_probe) && !service->is_refreshed &&
           start_obstacle(report, service) == NULL && evidence_was_cleared(report, service->id);
}

static void find_recovering(const struct sched_service *service, const struct status_vip *vip,
                            struct findings *findings)
{
    struct finding *finding = vip != NULL
                                  ? add_vip_outage(findings, vip, outage_severity(service))
                                  : findings_add(findings, FINDING_RESOURCE_STOPPED, outage_severity(service),
                                                 service->id, NULL, "%s is not known to %s", service->id,
                                                 service->is_promotable ? "be promoted" : "run");

    finding->effect_length = strlen(finding->message);
    finding_append(finding, ": it had failed, and the cluster is trying it again");
    finding_set_remedy(finding, "run 'holdfast status --watch' to see the result");
}

static void find_left_behind(const char *id, const char *state, const char *node, struct findings *findings)
{
    finding_set_remedy(findings_add(findings, FINDING_RESOURCE_WAITING, SEVERITY_DEGRADED, id, node,
                                    "%s %s but may still be running on %s, which is out of reach", id, state,
                                    node),
                       "bring %s back, or power it off and run 'holdfast fence confirm %s'", node, node);
}

static const char *disabled_words(const struct status_report *report, const struct sched_service *service)
{
    if (service->may_be_promoted)
        return "meant to be demoted, but may still be promoted";
    if (service->is_promotable)
        return "not promoted";
    if (status_stray_node(report->root, service->primitive) != NULL)
        return "meant to stop, but was started outside the cluster";
    return may_have_survived(report, service) ? "meant to stop, but may still be running" : "stopped";
}

static void find_outage(const struct status_report *report, const struct sched_service *service,
                        const struct status_vip *vip, const struct prerequisites *prerequisites,
                        struct findings *findings)
{
    const struct sched_trouble *own = trouble_of(report, service->id),
                               *top = trouble_of(report, service->top);
    struct sched_reason reason = outage_reason(report, service, own);
    struct finding *finding;

    if ((service->is_disabled || reason.kind == SCHED_CAUSE_DISABLED) && service->lost_on != NULL) {
        find_left_behind(service->id, "is meant to stop", service->lost_on, findings);
    } else if (service->is_disabled || reason.kind == SCHED_CAUSE_DISABLED) {
        finding = findings_add(findings, FINDING_RESOURCE_DISABLED, SEVERITY_INFO, service->id, NULL,
                               "%s is %s", service->id, disabled_words(report, service));
        evidence_explain(findings, finding, &reason);
    } else if (kept_predecessor(report, vip) != NULL) {
        find_renamed_vip(vip, kept_predecessor(report, vip), findings);
    } else if (vip != NULL && evidence_departed_owner(report, vip) != NULL) {
        find_departed_vip(vip, evidence_departed_owner(report, vip), findings);
    } else if (vip == NULL && is_waiting(top)) {
        find_waiting(report, top, service, findings);
    } else if (service->locked.cause != NULL) {
        find_locked_out(report, service, findings);
    } else if (vip == NULL && evidence_unmonitored_host(report, service) != NULL) {
        find_left_with_vip(service, evidence_unmonitored_host(report, service), SEVERITY_DEGRADED, findings);
    } else if (vip == NULL && offline_vip_owner(report, service) != NULL) {
        find_left_with_vip(service, offline_vip_owner(report, service), SEVERITY_DOWN, findings);
    } else if (is_recovering(report, service)) {
        find_recovering(service, vip, findings);
    } else if ((vip == NULL || vip->n_nodes == 0) && is_briefly_unknown(report, service, prerequisites)) {
        findings_add(findings, FINDING_RESOURCE_STARTING, SEVERITY_INFO, service->id, NULL,
                     "%s is being probed", service->id);
    } else if ((service->is_coming || awaits_promotion(report, &reason)) &&
               start_obstacle(report, service) == NULL) {
        find_starting(report, service, vip, prerequisites, findings);
    } else {
        if (reason.cause == NULL && service->is_coming)
            reason.cause = start_obstacle(report, service);
        else if (reason.cause == NULL && vip != NULL)
            reason.cause = service->is_promotable || vip->is_anycast ? "no reachable node owns the address"
                                                                     : "the VIP is not in a promotable clone";
        finding = add_outage(report, findings, service, vip, &reason);
        if (is_for_lack_of_quorum(report, vip, &reason))
            finding->cause = FINDING_NO_QUORUM;
        else
            evidence_explain(findings, finding, &reason);
    }
}

/* The history shows a resource as active until its stop or demotion has finished. */
static void find_moving(const struct sched_service *service, const struct prerequisites *prerequisites,
                        struct findings *findings)
{
    const struct prerequisite *own = service->is_coming ? prerequisite_of(prerequisites, service->id) : NULL;

    if (own != NULL && !own->is_gain && service->node != NULL && strcmp(own->node, service->node) == 0)
        findings_add(findings, FINDING_RESOURCE_STARTING, SEVERITY_INFO, service->id, NULL,
                     "%s is being %s on %s", service->id, own->participle, own->node);
}

static void find_blocked(const struct status_report *report, struct findings *findings)
{
    for (int i = 0; i < report->n_troubles; i++) {
        const struct sched_trouble *trouble = &report->troubles[i];

        if (trouble->kind == SCHED_TROUBLE_BLOCKED &&
            findings_find(findings, FINDING_RESOURCE_STOPPED, trouble->resource, NULL) == NULL)
            evidence_explain(findings,
                             findings_add(findings, FINDING_RESOURCE_BLOCKED, SEVERITY_DEGRADED,
                                          trouble->resource, trouble->node, "%s is blocked on %s",
                                          trouble->resource, trouble->node),
                             &trouble->reason);
    }
}

/* The scheduler's troubles cover only configured resources. */
static void find_orphans(const struct status_resource *list, int count, struct findings *findings)
{
    for (const struct status_resource *orphan = list; orphan < list + count; orphan++) {
        find_orphans(orphan->children, orphan->n_children, findings);
        if (orphan->kind != STATUS_PRIMITIVE || !orphan->removed || orphan->n_nodes == 0 || orphan->waiting ||
            !orphan->blocked)
            continue;
        finding_set_remedy(findings_add(findings, FINDING_RESOURCE_BLOCKED, SEVERITY_DEGRADED, orphan->id,
                                        orphan->nodes[0],
                                        "%s is no longer configured but may still be running on %s, which "
                                        "can keep other resources from failing over",
                                        orphan->id, orphan->nodes[0]),
                           "stop it by hand on %s, then run 'holdfast resource cleanup'; if its agent is "
                           "missing, reinstall the agent, or run 'holdfast --force resource cleanup %s' "
                           "only when you are sure that it has stopped",
                           orphan->nodes[0], orphan->id);
    }
}

/* The scheduler does not hold a deleted resource for a lost node, so only the parking record shows it. */
static void find_parked_orphans(const struct status_report *report, struct findings *findings)
{
    const struct status_model *model = report->model;

    for (const struct status_node *node = model->nodes; node < model->nodes + model->n_nodes; node++) {
        HF_CLEANUP(hf_freep)
        char *ids = node->online ? NULL : status_parked_but_deleted(report->root, model, node);

        for (char *rest = ids; rest != NULL;)
            find_left_behind(strsep(&rest, " "), "is no longer configured", node->name, findings);
    }
}

static void find_slow_deletions(const struct prerequisites *list, struct findings *findings)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct prerequisite *one = &list->item[i];

        if (one->is_deleted && one->is_slow)
            finding_set_remedy(findings_add(findings, FINDING_RESOURCE_BLOCKED, SEVERITY_DEGRADED,
                                            one->service, one->node,
                                            "%s is no longer configured, but is still being %s on %s",
                                            one->service, one->participle, one->node),
                               "wait for the %s to finish or time out", one->noun);
    }
}

void find_resource_problems(const struct status_report *report, struct findings *findings)
{
    struct prerequisites prerequisites;

    if (evidence_quorum_is_elsewhere(report))
        return;
    prerequisites = read_prerequisites(report);
    for (int i = 0; i < report->n_services; i++) {
        const struct sched_service *service = &report->services[i];
        const struct status_vip *vip = status_vips_find(&report->vips, service->primitive);

        if (!is_served(report, service, vip))
            find_outage(report, service, vip, &prerequisites, findings);
        else
            find_moving(service, &prerequisites, findings);
    }
    find_slow_deletions(&prerequisites, findings);
    free(prerequisites.item);
    find_blocked(report, findings);
    find_orphans(report->model->resources, report->model->n_resources, findings);
    find_parked_orphans(report, findings);
}
