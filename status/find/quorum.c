/* quorum.c - findings about quorum, and about how many more nodes the cluster can lose. */
#include <string.h>

#include "lib/xml.h"
#include "proto/attributes.h"
#include "proto/guard/client.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"

static void add_blank_node(const struct status_report *report, struct findings *findings)
{
    const char *self = hf_xml_get_or(report->input.node, "name", ""), *other = "NODE";

    for (int i = 0; i < report->model->n_nodes; i++)
        if (strcmp(report->model->nodes[i].name, self) != 0)
            other = report->model->nodes[i].name;
    finding_set_remedy(findings_add(findings, FINDING_NO_QUORUM, SEVERITY_DOWN, "", NULL,
                                    "no quorum: %s has no stored state, and cannot reach the other node, "
                                    "which may be running the resources",
                                    self),
                       "start the other node or repair the network; if it is lost for good, power it off and "
                       "run 'holdfast fence confirm %s'",
                       other);
}

/* Returns a lock server that grants no locks, provided that all of them are reachable. */
static const struct guard_server *refusing_server(const struct guard_status *guard)
{
    const struct guard_server *found = NULL;

    for (size_t i = 0; guard != NULL && i < guard->server_count; i++) {
        if (!guard->servers[i].up)
            return NULL;
        if (guard->servers[i].reason[0] != '\0')
            found = &guard->servers[i];
    }
    return found;
}

/* For a node that is missing only from this node's view. */
static void doubt_offline(struct finding *offline, const struct finding *cause)
{
    free(offline->message);
    offline->message = hf_asprintf("the state of node %s is unknown", offline->subject);
    offline->cause = cause->code;
    finding_set_remedy(offline, "%s", cause->remedy);
}

static void find_no_quorum(const struct status_report *report, struct findings *findings)
{
    const char *holder = evidence_lock_holder(report, NODE_CLUSTER_LOCK);
    const struct guard_server *refusing = refusing_server(report->input.guard);
    struct finding *finding;

    if (hf_xml_get(report->input.node, "blank") != NULL) {
        add_blank_node(report, findings);
        return;
    }
    if (holder != NULL) {
        finding =
            findings_add(findings, FINDING_QUORUM_ELSEWHERE, SEVERITY_DEGRADED, "", NULL,
                         "%s has no quorum, but %s holds the cluster lock",
                         report->input.local_node != NULL ? report->input.local_node : "this node", holder);
        finding_set_remedy(finding, "run 'holdfast status' on %s, and check the network between the nodes",
                           holder);
        for (struct finding *each = findings->item; each < finding; each++)
            if (each->code == FINDING_NODE_OFFLINE && strcmp(each->subject, holder) == 0)
                doubt_offline(each, finding);
        return;
    }
    finding = findings_add(findings, FINDING_NO_QUORUM,
                           strcmp(report->model->no_quorum_policy, "ignore") == 0 ? SEVERITY_DEGRADED
                                                                                  : SEVERITY_DOWN,
                           "", NULL, "no quorum");
    if (refusing != NULL)
        finding_set_remedy(finding, "see 'holdfast status locks'; all lock servers answer, but %s says: %s",
                           refusing->name, refusing->reason);
    else
        finding_set_remedy(
            finding,
            "start the missing nodes or lock servers, or repair the network to them; " REMEDY_SERVE_ALONE);
}

/* The node cannot publish this while its corosync hangs, so only its own reply says it. */
static void find_hung_corosync(const struct status_report *report, struct findings *findings)
{
    const char *self = hf_xml_get(report->input.node, "name");

    if (self != NULL && hf_xml_get(report->input.node, "corosync-hung") != NULL)
        finding_set_remedy(findings_add(findings, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, "corosync",
                                        self, "corosync is not responding on %s", self),
                           REMEDY_HUNG_COROSYNC);
}

static bool has_changed_hands(const struct status_report *report, const struct guard_lock *lock,
                              const char *owner)
{
    bool was_here = strcmp(owner, hf_xml_get_or(report->input.node, "name", "")) == 0;

    if (was_here != (lock->state == LEASE_OWNING))
        return true;
    return !was_here && lock->holder[0] != '\0' && strcmp(lock->holder, owner) != 0;
}

/* The guards move a VIP before corosync has noticed a failure, but cannot publish that until it has. */
static bool guard_contradicts_cib(const struct status_report *report)
{
    const struct guard_status *guard = report->input.guard;

    for (size_t i = 0; guard != NULL && i < guard->vip_count; i++) {
        const struct status_vip *vip = status_vips_find(&report->vips, guard->vips[i].id);

        for (size_t k = 0; vip != NULL && vip->owner != NULL && k < guard->lock_count; k++)
            if (strcmp(guard->locks[k].want.lock, guard->vips[i].lock) == 0 &&
                has_changed_hands(report, &guard->locks[k], vip->owner->node))
                return true;
    }
    return false;
}

static bool view_is_stale(const struct status_report *report)
{
    return hf_xml_get(report->input.node, "stale") != NULL ||
           strcmp(hf_xml_get_or(report->input.node, "delayed", ""), "long") == 0 ||
           (hf_xml_get(report->input.node, "delayed") != NULL && guard_contradicts_cib(report));
}

static void find_stale_view(const struct status_report *report, struct findings *findings)
{
    const char *self = hf_xml_get(report->input.node, "name");

    if (self != NULL && view_is_stale(report))
        finding_set_remedy(findings_add(findings, FINDING_LINK_DOWN, SEVERITY_DEGRADED, "corosync", self,
                                        "corosync delivers nothing on %s, so this status may be out of date",
                                        self),
                           "check the network between each pair of nodes with 'corosync-cfgtool -s'");
}

static void find_lost_packets(const struct status_report *report, struct findings *findings)
{
    const char *self = hf_xml_get(report->input.node, "name"), *hint;
    const char *text = hf_xml_get(report->input.node, NODE_LARGE_PACKETS_TROUBLE);

    if (self == NULL || text == NULL ||
        findings_find(findings, FINDING_LARGE_PACKETS_LOST, NULL, self) != NULL)
        return;
    hint = strstr(text, "; hint: ");
    if (hint != NULL)
        finding_set_remedy(findings_add(findings, FINDING_LARGE_PACKETS_LOST, SEVERITY_DEGRADED, self, self,
                                        "%s: %.*s", self, (int)(hint - text), text),
                           "%s", hint + strlen("; hint: "));
}

/* Without its own corosync, a node reaches nobody, however well the network and the other nodes are. */
static void blame_local_corosync(const struct status_report *report, struct findings *findings)
{
    const char *self = report->input.local_node;
    const struct finding *corosync =
        self == NULL ? NULL : findings_find(findings, FINDING_DAEMON_NOT_RUNNING, "corosync", self);
    struct finding *quorum = &findings->item[findings->count - 1];

    if (corosync == NULL)
        return;
    finding_append(quorum, " (%s)", corosync->message);
    finding_set_remedy(quorum, "%s", corosync->remedy);
    for (struct finding *each = findings->item; each < quorum; each++)
        if (each->code == FINDING_NODE_OFFLINE && strcmp(each->subject, self) != 0)
            doubt_offline(each, corosync);
}

/* The CIB still has the last quorum that the members agreed on. */
static void add_stalled_group(struct findings *findings)
{
    finding_set_remedy(
        findings_add(findings, FINDING_NO_QUORUM, SEVERITY_DOWN, "", NULL,
                     "no quorum: holdfastd does not respond on other nodes"),
        "run 'systemctl restart holdfastd' on the nodes where 'holdfast status' does not answer");
}

static bool lacks_lock_servers(const struct status_report *report)
{
    for (size_t i = 0; i < report->vips.count; i++)
        if (report->vips.item[i].owner != NULL && strcmp(report->vips.item[i].owner->right, "quorum") == 0)
            return true;
    return false;
}

void find_quorum_problems(const struct status_report *report, struct findings *findings)
{
    int members = 0, online = 0;

    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];

        members += node->type == STATUS_NODE_CLUSTER;
        online += node->type == STATUS_NODE_CLUSTER && (node->online || node->pending);
    }
    find_hung_corosync(report, findings);
    find_stale_view(report, findings);
    find_lost_packets(report, findings);
    if (!report->model->have_quorum || evidence_is_in_minority(report)) {
        find_no_quorum(report, findings);
        blame_local_corosync(report, findings);
    } else if (evidence_daemons_are_stalled(report)) {
        add_stalled_group(findings);
    } else if (members == 1) {
        finding_set_remedy(findings_add(findings, FINDING_SINGLE_NODE,
                                        report->n_services > 0 ? SEVERITY_DEGRADED : SEVERITY_INFO, "", NULL,
                                        "the cluster has only one node, so nothing can fail over"),
                           "add a node with 'holdfast join'");
    } else if (members == 2 && !report->model->fencing_enabled && lacks_lock_servers(report)) {
        finding_set_remedy(
            findings_add(
                findings, FINDING_NO_ARBITER, SEVERITY_DEGRADED, "", NULL,
                "the two nodes use neither an arbiter nor fencing, so a partition causes split-brain"),
            "add an arbiter, or let both nodes reach each other and the one that is configured; see setup.md "
            "in the manual");
    } else if (members > 2 && online == members / 2 + 1) {
        struct finding *finding = findings_add(
            findings, FINDING_NO_SPARE_VOTE, SEVERITY_DEGRADED, "", NULL,
            "only %d of %d nodes are online; quorum is lost if another one fails", online, members);

        if (findings_find(findings, FINDING_NODE_OFFLINE, NULL, NULL) != NULL)
            finding->cause = FINDING_NODE_OFFLINE;
        finding_set_remedy(finding, "start the missing nodes");
    }
}
