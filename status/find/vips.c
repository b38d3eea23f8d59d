/* vips.c - findings about the faults that guards report for VIPs. resources.c tells whether a VIP is served.
 */
#include <string.h>

#include "proto/phrases.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "proto/facts/facts.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"

struct finding *add_vip_outage(struct findings *findings, const struct status_vip *vip,
                               enum finding_severity severity)
{
    struct finding *finding = findings_add(findings, FINDING_VIP_NOT_SERVED, severity, vip->id, NULL,
                                           "%s is not served", vip->name);

    finding->brief_length = strlen(finding->message);
    return finding;
}

static bool has_sound_node(const struct status_vip *vip)
{
    for (int i = 0; i < vip->n_nodes; i++)
        if (vip->nodes[i].online && !vip->nodes[i].unfit)
            return true;
    return false;
}

static bool is_coming(const struct status_report *report, const struct status_vip *vip)
{
    for (int i = 0; i < report->n_services && !vip->is_anycast; i++)
        if (strcmp(report->services[i].primitive, vip->id) == 0 && !report->services[i].is_coming)
            return false;
    return true;
}

/* Failures, constraints or the faults of its sync group can keep a VIP off a node that has no fault. */
static bool can_escape(const struct status_report *report, const struct status_vip *vip)
{
    return is_coming(report, vip) && has_sound_node(vip);
}

/* It has no owner for a lease, which would otherwise look like a move. */
static bool is_offered_in_vain(const struct status_report *report, const struct status_vip *vip)
{
    return vip->owner == NULL && !vip->is_anycast && !has_sound_node(vip) && is_coming(report, vip);
}

static void set_fault_remedy(const struct status_report *report, struct finding *finding)
{
    int count = 0;
    HF_CLEANUP(hf_freep)
    struct sched_reason *reasons = sched_explain(report->plan, finding->subject, finding->node, &count);

    finding_set_remedy(finding, "holdfast explain %s", finding->subject);
    for (int i = 0; i < count; i++)
        if (reasons[i].kind == SCHED_CAUSE_VIP_FAULT && reasons[i].rank != SCHED_RANK_FOLLOWS &&
            reasons[i].remedy != NULL)
            finding_set_remedy(finding, "%s", reasons[i].remedy);
}

/* Adds the advice that the scheduler's remedy, which is always one command, cannot give. */
static void advise(const struct status_vip *vip, const struct status_vip_node *node, struct finding *finding)
{
    enum phrase_code code = phrase_decode(PHRASE_IN_VIP_FAULT, node->fault).code;

    if (code == PHRASE_ADDRESS_IN_USE)
        finding_append(finding,
                       "; if the network answers every ARP request, as in a cloud, run "
                       "'holdfast resource param %s set announce none'",
                       vip->id);
    else if (code == PHRASE_NEEDS_LOCK_SERVERS)
        finding_set_remedy(finding, "add an arbiter or a third node; see setup.md in the manual");
}

/* Returns whether the node's fault is about BGP. */
static bool find_bgp_fault(const struct status_report *report, const struct status_vip *vip,
                           const struct status_vip_node *node, struct findings *findings)
{
    enum phrase_code code = phrase_decode(PHRASE_IN_VIP_FAULT, node->fault).code;
    struct finding *finding;

    if (code == PHRASE_BGP_NO_DAEMON || code == PHRASE_BGP_NO_SESSION) {
        finding = findings_add(findings, FINDING_BGP_NO_SESSION,
                               has_sound_node(vip) ? SEVERITY_DEGRADED : SEVERITY_DOWN, vip->id, node->node,
                               "%s: node %s is not eligible: %s", vip->name, node->node, node->fault);
        set_fault_remedy(report, finding);
        return true;
    }
    if (code == PHRASE_BGP_NOT_EXPORTED && node->master)
        finding = findings_add(findings, FINDING_BGP_NOT_EXPORTED, SEVERITY_DOWN, vip->id, node->node,
                               "%s is unreachable: on its owner %s, %s", vip->name, node->node, node->fault);
    else if (code == PHRASE_BGP_WRONG_MED && node->master)
        finding = findings_add(findings, FINDING_BGP_WRONG_MED, SEVERITY_DEGRADED, vip->id, node->node,
                               "%s: a failover may have to wait for the BGP hold time: on %s, %s", vip->name,
                               node->node, node->fault);
    else
        return false;
    finding_set_remedy(finding, "use the configuration in /usr/share/holdfast/bgp for BIRD or FRR on %s",
                       node->node);
    return true;
}

/* Such an item may be down on every backup by design, as one that asks for the primary of a database is. */
static void find_lowered(const struct status_vip *vip, const struct status_vip_node *node,
                         struct findings *findings)
{
    if (*node->lowered == '\0' || node->unfit || node->guard_down)
        return;
    finding_set_remedy(findings_add(findings, FINDING_TRACKED_ITEM_DOWN,
                                    node == vip->owner ? SEVERITY_DEGRADED : SEVERITY_INFO, vip->id,
                                    node->node, "%s: %s %s has a lower score: %s" WORDS_TRACKED_DOWN,
                                    vip->name, node == vip->owner ? "its owner" : "node", node->node,
                                    node->lowered),
                       "holdfast explain %s", vip->id);
}

static void find_on_node(const struct status_report *report, const struct status_vip *vip,
                         const struct status_vip_node *node, struct findings *findings)
{
    /* An owner keeps the VIP despite a fault if no node is better, but something that clients need is
     * missing. */
    bool stuck = node == vip->owner ? !can_escape(report, vip) : is_offered_in_vain(report, vip);
    const struct status_node *silent = vip->owner == NULL ? evidence_unmonitored_owner(report, vip) : NULL;

    /* A node that has taken the VIP without its daemon has not reported its state since then. */
    if (silent != NULL && strcmp(silent->name, node->node) == 0)
        return;
    stuck = stuck && silent == NULL;
    find_lowered(vip, node, findings);
    if (!find_bgp_fault(report, vip, node, findings) && node->unfit)
        set_fault_remedy(report,
                         findings_add(findings, FINDING_VIP_FAULT, stuck ? SEVERITY_DOWN : SEVERITY_DEGRADED,
                                      vip->id, node->node, "%s: %s %s has a fault: %s", vip->name,
                                      vip->is_anycast      ? "node"
                                      : node == vip->owner ? "its owner"
                                                           : "backup node",
                                      node->node, node->fault_words));
    if (node->unfit && findings_find(findings, FINDING_PREPARE_FAILED, vip->id, node->node) != NULL)
        findings_find(findings, FINDING_VIP_FAULT, vip->id, node->node)->cause = FINDING_PREPARE_FAILED;
    if (findings_find(findings, FINDING_VIP_FAULT, vip->id, node->node) != NULL)
        advise(vip, node, findings_find(findings, FINDING_VIP_FAULT, vip->id, node->node));
    if (!node->contested && !node->unfit && node == vip->owner &&
        phrase_decode(PHRASE_IN_VIP_FAULT, node->fault).code == PHRASE_ADDRESS_IN_USE)
        finding_set_remedy(findings_add(findings, FINDING_VIP_CONTESTED, SEVERITY_DEGRADED, vip->id,
                                        node->node, "clients may not reach %s on %s: %s", vip->id, node->node,
                                        node->fault),
                           "remove the address from that machine");
    if (node->contested)
        finding_set_remedy(findings_add(findings, FINDING_VIP_CONTESTED, SEVERITY_DEGRADED, vip->id,
                                        node->node, "%s is also advertised by a router outside the cluster",
                                        vip->name),
                           "stop the other router, or give one of the two another VRID");
}

struct search {
    const struct status_report *report;
    struct findings *findings;
};

/* A proxy that refuses its changed parameters continues with the old ones. */
static bool owner_uses_parameters(const struct search *search, const struct status_vip *vip,
                                  const char *proxy)
{
    const xmlNode *state;

    if (vip == NULL || vip->owner == NULL)
        return false;
    state = cib_node_state(search->report->root, vip->owner->node);
    return !facts_proxy_cannot_start(cib_transient(state, facts_attribute(FACTS_PROXIES)), proxy);
}

static void find_unbound(void *context, const xmlNode *primitive, const xmlNode *proxy)
{
    const struct search *search = context;
    const char *id = hf_xml_get_or(proxy, "id", "");
    const struct status_vip *vip =
        cib_is_unbound(primitive, proxy)
            ? status_vips_find(&search->report->vips, hf_xml_get_or(primitive, "id", ""))
            : NULL;

    if (owner_uses_parameters(search, vip, id))
        finding_set_remedy(findings_add(search->findings, FINDING_VIP_WITHOUT_SERVICE, SEVERITY_DOWN, vip->id,
                                        vip->owner->node, "%s does not listen on %s, but on %s", id,
                                        vip->name, cib_parameter(proxy, "bind")),
                           "correct the parameter bind with 'holdfast configure edit %s'", id);
}

/* Without a certificate, port 443 is right for a proxy that passes TLS on. */
static void find_tls_on_plain_port(void *context, const xmlNode *primitive, const xmlNode *proxy)
{
    const struct search *search = context;
    const char *id = hf_xml_get_or(proxy, "id", "");
    const struct status_vip *vip =
        cib_parameter(proxy, "certificate") != NULL && cib_binds_port(proxy, "80") &&
                !cib_binds_port(proxy, "443")
            ? status_vips_find(&search->report->vips, hf_xml_get_or(primitive, "id", ""))
            : NULL;

    if (owner_uses_parameters(search, vip, id))
        finding_set_remedy(
            findings_add(search->findings, FINDING_VIP_WITHOUT_SERVICE, SEVERITY_DOWN, vip->id,
                         vip->owner->node, "browsers cannot use %s, because %s expects TLS on port 80",
                         vip->name, id),
            "change the port in the parameter bind to 443 with 'holdfast configure edit %s'", id);
}

void find_vip_problems(const struct status_report *report, struct findings *findings)
{
    for (size_t i = 0; i < report->vips.count; i++) {
        const struct status_vip *vip = &report->vips.item[i];

        for (int n = 0; n < vip->n_nodes; n++)
            if (vip->nodes[n].online)
                find_on_node(report, vip, &vip->nodes[n], findings);
        if (vip->is_anycast && vip->owner != NULL)
            findings_add(findings, FINDING_VIP_ANYCAST, SEVERITY_INFO, vip->id, NULL,
                         "%s is an anycast address, so it has no single owner", vip->name);
    }
    cib_each_followed_proxy(report->root, find_unbound, &(struct search){report, findings});
    cib_each_followed_proxy(report->root, find_tls_on_plain_port, &(struct search){report, findings});
}
