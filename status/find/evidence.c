/* evidence.c - see evidence.h. */
#include "status/find/evidence.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/operation/operation.h"
#include "daemon/sched/history.h"
#include "lib/alloc.h"
#include "proto/attributes.h"
#include "proto/guard/client.h"

enum { RECENT_S = 10 * 60 };

bool evidence_is_unreachable(const struct status_report *report, const struct status_node *node)
{
    const char *ids = hf_xml_get_or(report->input.node, "unreachable", "");

    for (size_t length; *ids != '\0'; ids += length + strspn(ids + length, " ")) {
        length = strcspn(ids, " ");
        if (strncmp(ids, node->id, length) == 0 && node->id[length] == '\0')
            return true;
    }
    return false;
}

bool evidence_is_in_minority(const struct status_report *report)
{
    return hf_xml_get(report->input.node, "minority") != NULL;
}

bool evidence_daemons_are_stalled(const struct status_report *report)
{
    const xmlNode *node = report->input.node;

    return hf_xml_get(node, "stalled") != NULL && hf_xml_get(node, "stale") == NULL &&
           hf_xml_get(node, "corosync-hung") == NULL && !evidence_is_in_minority(report);
}

bool evidence_daemon_is_gone(const struct status_report *report, const struct status_node *node)
{
    const xmlNode *state = cib_node_state(report->root, node->name);
    const char *lost = cib_transient(state, HISTORY_LOST);

    if (!node->online)
        return lost != NULL && strstr(lost, HISTORY_LOST_HEARD) != NULL && !evidence_is_joining(report, node);
    if (cib_transient(state, HISTORY_LEFT_ALONE) != NULL)
        return true;
    /* While corosync delivers nothing, a node that is missing from the group may be well. */
    if (hf_xml_get(report->input.node, "stale") != NULL)
        return false;
    /* The CIB keeps a node online for a while, in case its daemon is only restarting. */
    return node->type == STATUS_NODE_CLUSTER && hf_xml_child(report->input.node, "member") != NULL &&
           hf_xml_child_by_id(report->input.node, "member", node->id) == NULL &&
           !evidence_is_unreachable(report, node);
}

bool evidence_daemon_is_silent(const struct status_report *report, const struct status_node *node)
{
    return hf_xml_get(hf_xml_child_by_id(report->input.node, "member", node->id), "silent") != NULL;
}

bool evidence_is_stale(const struct status_report *report, const struct status_node *node)
{
    return !node->online || evidence_is_unreachable(report, node) || evidence_daemon_is_gone(report, node) ||
           evidence_daemon_is_silent(report, node);
}

bool evidence_is_joining(const struct status_report *report, const struct status_node *node)
{
    return node->pending ||
           (!node->online && hf_xml_child_by_id(report->input.node, "member", node->id) != NULL);
}

const char *evidence_lock_holder(const struct status_report *report, const char *lock)
{
    const struct guard_status *guard = report->input.guard;
    const char *self = report->input.local_node;
    size_t up = 0;

    /* What a guard said before it hung is out of date. */
    if (guard == NULL || (self != NULL && findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING,
                                                        "holdfast-guard", self)))
        return NULL;
    for (size_t i = 0; i < guard->server_count; i++)
        up += guard->servers[i].up;
    for (size_t i = 0; up * 2 > guard->server_count && i < guard->lock_count; i++) {
        const char *holder = guard->locks[i].holder;

        if (strcmp(guard->locks[i].want.lock, lock) == 0 && *holder != '\0' &&
            (self == NULL || strcmp(holder, self) != 0))
            return holder;
    }
    return NULL;
}

/* Returns the node whose guard holds the VIP's lock although the CIB has no current news from it, or NULL. */
static const char *unreported_owner(const struct status_report *report, const struct status_vip *vip)
{
    const struct guard_status *guard = report->input.guard;

    for (size_t i = 0; guard != NULL && i < guard->vip_count; i++)
        if (strcmp(guard->vips[i].id, vip->id) == 0)
            return evidence_lock_holder(report, guard->vips[i].lock);
    return NULL;
}

const struct status_node *evidence_unreported_owner(const struct status_report *report,
                                                    const struct status_vip *vip)
{
    return vip->owner == NULL ? status_report_node(report, unreported_owner(report, vip))
                              : evidence_unmonitored_owner(report, vip);
}

const struct status_node *evidence_unmonitored_owner(const struct status_report *report,
                                                     const struct status_vip *vip)
{
    const struct status_node *owner =
        status_report_node(report, vip->owner != NULL ? vip->owner->node : unreported_owner(report, vip));

    return owner != NULL && (!owner->online || evidence_daemon_is_gone(report, owner)) ? owner : NULL;
}

/* The history is lost when all daemons stop, but the parking record is not. */
static bool was_left_on(const struct status_report *report, const struct sched_service *service,
                        const char *node)
{
    const xmlNode *history = history_resource(cib_node_state(report->root, node), service->primitive);

    if (history != NULL)
        return history_shows_serving(history, service->is_promotable);
    return service->lost_on != NULL && strcmp(service->lost_on, node) == 0 &&
           cib_own_value(cib_node(report->root, node), CIB_ATTRIBUTES, HISTORY_PARKED) != NULL;
}

/* A node that stops its resources for lack of quorum gives up its VIPs at once.  A resource's own lock proves
 * less, because the node keeps that lock while a stop hangs or after it has failed. */
const struct status_node *evidence_unmonitored_host(const struct status_report *report,
                                                    const struct sched_service *service)
{
    for (size_t i = 0; i < report->vips.count; i++) {
        const struct status_node *owner = evidence_unmonitored_owner(report, &report->vips.item[i]);

        if (owner != NULL && !owner->online && !owner->unclean && was_left_on(report, service, owner->name))
            return owner;
    }
    return NULL;
}

const struct status_node *evidence_departed_owner(const struct status_report *report,
                                                  const struct status_vip *vip)
{
    for (int i = 0; vip->n_nodes == 0 && i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];
        const xmlNode *state = cib_node_state(report->root, node->name);

        if (!node->online && strcmp(hf_xml_get_or(state, "expected", ""), "down") == 0 &&
            history_shows_serving(history_resource(state, vip->id), true))
            return node;
    }
    return NULL;
}

bool evidence_quorum_is_elsewhere(const struct status_report *report)
{
    return findings_find(&report->findings, FINDING_QUORUM_ELSEWHERE, NULL, NULL) != NULL;
}

bool evidence_is_retried(const struct status_report *report, const char *service)
{
    HF_XML_EACH (state, hf_xml_child(report->root, "status"), "node_state") {
        CIB_EACH_TRANSIENT (pair, state, NODE_TROUBLE_ATTRIBUTE NODE_RETRY_TROUBLE) {
            const char *retried = sched_service_of(report->plan, pair.suffix);

            if (retried != NULL && strcmp(retried, service) == 0)
                return true;
        }
    }
    return false;
}

bool evidence_was_cleared(const struct status_report *report, const char *service)
{
    HF_XML_EACH (state, hf_xml_child(report->root, "status"), "node_state") {
        CIB_EACH_TRANSIENT (pair, state, HISTORY_CLEARED) {
            const char *cleared = sched_service_of(report->plan, pair.suffix);
            int64_t when;

            if (cleared != NULL && strcmp(cleared, service) == 0 && hf_parse_int64(pair.value, &when) &&
                when > report->input.now - HISTORY_CLEARED_S)
                return true;
        }
    }
    return false;
}

bool evidence_is_recent(const struct status_report *report, int64_t time)
{
    return time > report->input.now - RECENT_S;
}

static enum finding_code cause_of(const struct findings *findings, const struct sched_reason *reason)
{
    static const struct {
        enum sched_cause kind;
        enum finding_code code;
    } causes[] = {
        {SCHED_CAUSE_NO_QUORUM, FINDING_NO_QUORUM},
        {SCHED_CAUSE_NO_DEVICE, FINDING_NO_FENCE_DEVICE},
        {SCHED_CAUSE_UNSUPPORTED, FINDING_UNSUPPORTED_FEATURE},
        {SCHED_CAUSE_FENCING, FINDING_NODE_UNCLEAN},
        {SCHED_CAUSE_TAKEOVER, FINDING_NODE_OFFLINE},
        {SCHED_CAUSE_NODE_ABSENT, FINDING_DAEMON_NOT_RUNNING},
        {SCHED_CAUSE_NODE_OFFLINE, FINDING_NODE_OFFLINE},
        {SCHED_CAUSE_NODE_STANDBY, FINDING_NODE_STANDBY},
        {SCHED_CAUSE_NODE_MAINTENANCE, FINDING_NODE_MAINTENANCE},
        {SCHED_CAUSE_VIP_FAULT, FINDING_VIP_FAULT},
        {SCHED_CAUSE_FAILED, FINDING_RESOURCE_STOPPED},
        {SCHED_CAUSE_FAILED, FINDING_INSTANCE_STOPPED},
    };

    /* A resource's own failure is the root cause. */
    if (reason->kind == SCHED_CAUSE_FAILED && reason->rank != SCHED_RANK_FOLLOWS && reason->on == NULL)
        return FINDING_NONE;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(causes); i++)
        if (causes[i].kind == reason->kind &&
            findings_find(
                findings, causes[i].code,
                reason->kind == SCHED_CAUSE_FAILED && reason->rank != SCHED_RANK_FOLLOWS ? reason->on : NULL,
                NULL) != NULL)
            return causes[i].code;
    return FINDING_NONE;
}

void evidence_explain(const struct findings *findings, struct finding *finding,
                      const struct sched_reason *reason)
{
    bool other_node =
        reason->node != NULL && (finding->node == NULL || strcmp(finding->node, reason->node) != 0);

    if (reason->rank != SCHED_RANK_FENCING) /* those reasons say what the cluster is waiting for */
        finding->effect_length = strlen(finding->message);
    if (reason->cause != NULL && other_node)
        finding_append(finding, ": on %s, %s", reason->node, reason->cause);
    else if (reason->cause != NULL)
        finding_append(finding, ": %s", reason->cause);
    if (reason->remedy != NULL && reason->kind == SCHED_CAUSE_FAILED && !reason->remedy_corrects)
        finding_set_remedy(finding, "after fixing the cause, run '%s'", reason->remedy);
    else if (reason->remedy != NULL && !reason->remedy_deletes)
        finding_set_remedy(finding, "%s", reason->remedy);
    else
        finding_set_remedy(finding, "holdfast explain %s", finding->subject);
    finding->cause = cause_of(findings, reason);
}
