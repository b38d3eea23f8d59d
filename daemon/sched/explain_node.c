/* explain_node.c - explains decisions caused by a node's state: offline, unclean, standby or unhealthy. */
#include "daemon/cib/query.h"
#include "daemon/sched/explain.h"
#include "daemon/sched/history.h"
#include "proto/guard/track.h"
#include "proto/phrases.h"

#define VIP_ATTRIBUTE "holdfast-vip-"
#define VIP_FAULT " fault="

/* --- health --- */

static const char *ill_attribute(const struct node *node)
{
    for (int i = 0; i < node->attrs.n; i++)
        if (sc_prefix(node->attrs.at[i].name, "#health") && node->attrs.at[i].value != NULL &&
            !sc_ieq(node->attrs.at[i].value, "green"))
            return node->attrs.at[i].name;
    return NULL;
}

static bool is_transient(const struct node *node, const char *name)
{
    return cib_transient(node->state, name) != NULL;
}

static void health_words(struct run *run, const struct node *node, struct sched_reason *reason)
{
    const char *name = ill_attribute(node);

    reason->kind = SCHED_CAUSE_NODE_UNHEALTHY;
    reason->score = run->score_red;
    reason->cause = hf_arena_printf(run->arena, "the node's health is red (%s, node-health-strategy=%s)",
                                    name == NULL ? "" : name, sc_option(run, "node-health-strategy"));
    if (name != NULL)
        reason->remedy =
            hf_arena_printf(run->arena, "holdfast node %s %s delete '%s'",
                            is_transient(node, name) ? "status-attr" : "attribute", node->name, name);
}

/* --- one node --- */

bool sc_left_words(struct run *run, const struct node *node, struct sched_reason *reason)
{
    if (!sc_true(sc_attr(&node->attrs, HISTORY_LEFT_ALONE)))
        return false;
    reason->kind = SCHED_CAUSE_NODE_ABSENT;
    if (sc_eq(hf_xml_get(node->state, "expected"), "down")) {
        reason->cause = "the node left without stopping its resources, so no other node may start them";
        reason->remedy =
            hf_arena_printf(run->arena,
                            "ssh root@%s holdfast cluster start # Only if that machine is powered off, "
                            "run 'holdfast fence confirm %s' instead.",
                            node->name, node->name);
    } else {
        reason->cause = "the node's daemon (holdfastd) is not running, so nothing is started, stopped or "
                        "monitored there";
        reason->remedy = hf_arena_printf(run->arena, "ssh root@%s systemctl start holdfastd", node->name);
    }
    return true;
}

/* What failed there with on-fail=standby. */
static void standby_words(struct run *run, const struct node *node, struct sched_reason *reason)
{
    reason->cause = "the node is in standby because an operation failed (on-fail=standby)";
    reason->remedy = "holdfast resource cleanup";
    for (int i = 0; i < run->model.n_failures; i++) {
        const struct status_failure *failure = &run->model.failures[i];
        const struct resource *rsc = sc_names_get(&run->rsc_by_id, failure->resource);
        const char *how =
            sc_eq(failure->node, node->name) && rsc != NULL ? sc_failure_text(run, rsc, node) : NULL;
        if (how == NULL)
            continue;
        reason->cause = hf_arena_printf(
            run->arena, "the node is in standby because an operation of %s failed (on-fail=standby): %s",
            rsc->xml_id, how);
        reason->remedy = hf_arena_printf(run->arena, "holdfast resource cleanup %s", sc_top(rsc)->xml_id);
    }
}

static struct sched_reason node_reason(struct run *run, const struct node *node)
{
    struct sched_reason reason = {.node = node->name, .score = -SC_INFINITY, .rank = SCHED_RANK_NODE};

    if (node->unclean) {
        reason.rank = SCHED_RANK_FENCING;
        sc_fencing_words(run, node, &reason);
    } else if (sc_left_words(run, node, &reason)) {
        reason.rank = SCHED_RANK_AWAY;
    } else if (node->pending) { /* it counts as in standby, too */
        reason.rank = SCHED_RANK_AWAY;
        reason.kind = SCHED_CAUSE_NODE_JOINING;
        reason.cause = "the node is joining";
    } else if (!node->online) {
        reason.rank = SCHED_RANK_AWAY;
        reason.kind = SCHED_CAUSE_NODE_OFFLINE;
        reason.cause = "the node is offline";
    } else if (node->standby_onfail) {
        reason.kind = SCHED_CAUSE_NODE_STANDBY;
        standby_words(run, node, &reason);
    } else if (node->standby && !sc_true(sc_attr(&node->attrs, "standby"))) {
        reason.kind = SCHED_CAUSE_NODE_STANDBY;
        reason.cause = "the node is in standby while another node serves alone";
    } else if (node->standby) {
        reason.kind = SCHED_CAUSE_NODE_STANDBY;
        reason.cause = "the node is in standby";
        reason.remedy = hf_arena_printf(run->arena, "holdfast node online %s", node->name);
    } else if (node->maintenance) {
        reason.kind = SCHED_CAUSE_NODE_MAINTENANCE;
        reason.cause = "the node is in maintenance";
        reason.remedy = hf_arena_printf(run->arena, "holdfast node ready %s", node->name);
    } else if (node->shutdown) {
        reason.rank = SCHED_RANK_AWAY;
        reason.kind = SCHED_CAUSE_NODE_SHUTDOWN;
        reason.cause = "the node is shutting down";
    } else if (sc_node_health(run, node) < 0) {
        health_words(run, node, &reason);
    }
    return reason;
}

/* --- addresses --- */

/* The reason why the node's guard cannot serve the VIP, or NULL. */
static const char *vip_fault(struct run *run, const struct resource *rsc, const struct node *node)
{
    const char *unfit = sc_attr(&node->attrs, hf_arena_printf(run->arena, HISTORY_UNFIT "%s", rsc->xml_id));
    const char *said = sc_attr(&node->attrs, hf_arena_printf(run->arena, VIP_ATTRIBUTE "%s", rsc->xml_id));
    const char *fault = said == NULL ? NULL : strstr(said, VIP_FAULT);

    if (unfit != NULL)
        return hf_arena_printf(run->arena, "%s:%s",
                               sc_prefix(unfit, HISTORY_UNFIT_NO) ? "the guard cannot serve the VIP"
                                                                  : "the VIP has a fault",
                               unfit + strcspn(unfit, " "));
    return fault == NULL || fault[strlen(VIP_FAULT)] == '\0' ? NULL : fault + strlen(VIP_FAULT);
}

/* The guard knows a tracked command or check only by its number. */
static const char *vip_fault_words(struct run *run, const struct resource *rsc, const char *fault)
{
    HF_CLEANUP(hf_freep)
    char *words = track_explain_fault(fault, cib_parameter(rsc->xml, "track_script"),
                                      cib_parameter(rsc->xml, "track_check"));

    return hf_arena_strdup(run->arena, words);
}

/* The remedy for the guard's fault, or NULL. */
static const char *vip_remedy(struct run *run, const struct resource *rsc, const struct node *node,
                              const char *fault)
{
    struct phrase_match phrase = phrase_decode(PHRASE_IN_VIP_FAULT, fault);
    const char *interface = hf_arena_strndup(run->arena, phrase.subject, phrase.subject_length);

    switch (phrase.code) {
    case PHRASE_NO_INTERFACE:
        return hf_arena_printf(run->arena,
                               "holdfast resource param %s set nic VALUE # unless the address is mistyped",
                               rsc->xml_id);
    case PHRASE_ADDRESS_IN_USE:
        return hf_arena_printf(run->arena, "holdfast resource param %s set ip VALUE", rsc->xml_id);
    case PHRASE_NO_SOURCE:
        return hf_arena_printf(run->arena, "ssh root@%s ip address add VALUE dev %s", node->name, interface);
    case PHRASE_BGP_NO_DAEMON:
        return hf_arena_printf(run->arena, "restart BIRD or FRR on %s", node->name);
    case PHRASE_BGP_NO_SESSION:
        return hf_arena_printf(
            run->arena, "run 'birdc show protocols' or \"vtysh -c 'show bgp summary'\" on %s", node->name);
    case PHRASE_INTERFACE_DOWN:
        return hf_arena_printf(run->arena, "ssh root@%s ip link set %s up", node->name, interface);
    default:
        return NULL;
    }
}

static void explain_vip(struct run *run, const struct resource *rsc, struct node *node, struct reasons *list)
{
    const char *fault = rsc->children.n > 0 ? NULL : vip_fault(run, rsc, node);
    struct sched_reason reason = {.resource = rsc->id,
                                  .node = node->name,
                                  .score = -SC_INFINITY,
                                  .rank = SCHED_RANK_FAILURE,
                                  .kind = SCHED_CAUSE_VIP_FAULT,
                                  .root_resource = rsc->xml_id,
                                  .cause = fault == NULL ? NULL : vip_fault_words(run, rsc, fault),
                                  .remedy = fault == NULL ? NULL : vip_remedy(run, rsc, node, fault)};

    if (fault != NULL && node->online)
        sc_add_reason(list, reason);
    for (int i = 0; i < rsc->children.n; i++)
        explain_vip(run, rsc->children.at[i], node, list);
}

void sc_explain_nodes(struct run *run, const struct resource *rsc, const char *node, struct reasons *list)
{
    for (int i = 0; i < run->by_name.n; i++) {
        struct node *there = run->by_name.at[i];
        struct sched_reason reason = node_reason(run, there);
        reason.resource = rsc->id;
        if (!sc_is_asked(node, there))
            continue;
        if (reason.rank == SCHED_RANK_FENCING && sc_will_run(rsc, false))
            reason.rank = SCHED_RANK_AWAY;
        if (reason.cause != NULL)
            sc_add_reason(list, reason);
        explain_vip(run, rsc, there, list);
    }
}
