/* explain_state.c - explains decisions caused by the state of the resource or the cluster: target role,
 * maintenance, quorum, tickets and clone limits. */
#include "proto/attributes.h"
#include "daemon/sched/explain.h"
#include "daemon/sched/services.h"
#include "daemon/sched/history.h"

#include "daemon/cib/query.h"
#include "daemon/cib/support.h"

const struct resource *sc_meta_owner(struct run *run, const struct resource *rsc, const char *name)
{
    for (const struct resource *at = rsc; at != NULL; at = at->parent)
        HF_XML_EACH (set, at->xml, CIB_META)
            if (cib_pair_in(sc_deref(run, set), name) != NULL)
                return at;
    return rsc;
}

/* Blames a meta attribute, and names the resource, group or clone on which it is set. */
static void blame_meta(struct run *run, const struct resource *rsc, const char *name, const char *state,
                       struct sched_reason *reason)
{
    static const char *const nouns[] = {[KIND_PRIMITIVE] = "resource",
                                        [KIND_GROUP] = "group",
                                        [KIND_CLONE] = "clone",
                                        [KIND_BUNDLE] = "bundle"};
    const struct resource *owner = sc_meta_owner(run, rsc, name);

    reason->root_resource = owner->xml_id;
    reason->cause = hf_arena_printf(run->arena, "%s %s is %s", nouns[owner->kind], owner->xml_id, state);
}

/* --- left alone --- */

static bool on_maintenance_node(const struct resource *rsc, const struct node **node)
{
    for (int i = 0; i < rsc->active.n; i++)
        if (rsc->active.at[i]->maintenance) {
            *node = rsc->active.at[i];
            return true;
        }
    return false;
}

/* Describes the failure that blocks the resource. */
static void blocked_words(struct run *run, const struct resource *rsc, struct sched_reason *reason)
{
    reason->root_resource = rsc->xml_id;
    reason->kind = SCHED_CAUSE_BLOCKED;
    reason->cause = "a failure blocks the resource until it is cleaned up";
    reason->remedy = hf_arena_printf(run->arena, "holdfast resource cleanup %s", sc_top(rsc)->xml_id);
    if (rsc->children.n == 0 && rsc->active.n > 1 && rsc->multiply == MULTI_BLOCK)
        reason->cause = "the resource is blocked because it runs on several nodes (multiple-active=block)";
    for (int i = 0; rsc->children.n == 0 && i < run->by_name.n; i++) {
        const char *how = sc_failure_text(run, rsc, run->by_name.at[i]);
        if (how == NULL || (rsc->active.n > 0 && !sc_nodes_have(&rsc->active, run->by_name.at[i])))
            continue;
        reason->node = run->by_name.at[i]->name;
        reason->cause = hf_arena_printf(run->arena, "%s; the resource is blocked%s", how,
                                        sc_on_fail_words(run, rsc, run->by_name.at[i]));
        sc_failure_remedy(run, rsc, run->by_name.at[i], reason);
    }
}

/* Why the resource is unmanaged.  The causes are tried from the most general to the most specific. */
static struct sched_reason unmanaged(struct run *run, const struct resource *rsc)
{
    struct sched_reason reason = {
        .resource = rsc->id, .rank = SCHED_RANK_LEFT, .kind = SCHED_CAUSE_UNMANAGED};
    const char *managed = sc_attr(&rsc->meta, "is-managed"), *alone = sc_attr(&rsc->meta, "maintenance");
    const struct node *node = NULL;
    bool value;

    if (rsc->unsupported != NULL) {
        reason.kind = SCHED_CAUSE_UNSUPPORTED;
        reason.root_resource = (sc_is_bundled(rsc) ? sc_bundle_of(rsc) : rsc)->xml_id;
        reason.cause = rsc->unsupported->problem;
    } else if (run->maintenance_mode) {
        reason.cause = "the cluster is in maintenance (maintenance-mode)";
        reason.remedy = "holdfast configure property maintenance-mode=false";
    } else if (hf_parse_bool(alone, &value) && value) {
        blame_meta(run, rsc, "maintenance", "in maintenance, so it is not started, stopped or monitored",
                   &reason);
        reason.remedy =
            hf_arena_printf(run->arena, "holdfast resource maintenance %s off", reason.root_resource);
    } else if (hf_parse_bool(managed, &value) && !value) {
        blame_meta(run, rsc, "is-managed", "not managed (is-managed=false), so it is only monitored",
                   &reason);
        reason.remedy = hf_arena_printf(run->arena, "holdfast resource manage %s", reason.root_resource);
    } else if (sc_held_words(run, rsc, &reason)) {
        reason.resource = rsc->id;
    } else if (rsc->flags & RSC_BLOCKED) {
        blocked_words(run, rsc, &reason);
    } else if (sc_lacks_device(run, rsc)) {
        reason.kind = SCHED_CAUSE_NO_DEVICE;
        reason.cause = "fencing is enabled (stonith-enabled) but there is no fence device";
        reason.remedy = sched_remedy_without_device(&run->model);
    } else if (on_maintenance_node(rsc, &node) && sc_left_words(run, node, &reason)) {
        reason.node = reason.root_node = node->name;
    } else if (on_maintenance_node(rsc, &node)) {
        reason.cause = hf_arena_printf(run->arena, "node %s is in maintenance", node->name);
        reason.root_node = node->name;
        reason.kind = SCHED_CAUSE_NODE_MAINTENANCE;
        reason.remedy = hf_arena_printf(run->arena, "holdfast node ready %s", node->name);
    } else if (rsc->children.n == 0) {
        blame_meta(run, rsc, "is-managed", "not managed", &reason);
        reason.remedy = hf_arena_printf(run->arena, "holdfast resource manage %s", rsc->xml_id);
    }
    return reason;
}

/* A node that was lost while fencing was enabled has no node lease, and its watchdog may not reset it. */
const char *sched_remedy_without_device(const struct status_model *model)
{
    for (int i = 0; i < model->n_nodes; i++)
        if (model->nodes[i].unclean)
            return "configure a fence device, or power off each UNCLEAN node that may be running resources "
                   "and then "
                   "run 'holdfast configure property stonith-enabled=false'";
    return "holdfast configure property stonith-enabled=false  # or configure a fence device";
}

/* Of rsc and its members, the one that may run longest on a lost node, or NULL. */
static const struct resource *held_longest(const struct resource *rsc)
{
    const struct resource *longest = rsc->held_by == NULL ? NULL : rsc;

    for (int i = 0; i < rsc->children.n; i++) {
        const struct resource *child = held_longest(rsc->children.at[i]);
        if (child != NULL && (longest == NULL || child->held_ms > longest->held_ms))
            longest = child;
    }
    return longest;
}

/* Describes the lost node that holds a resource without a time limit. */
static const char *why_it_stays(const struct resource *held)
{
    if (held->held_by->maintenance)
        return "is in maintenance and unreachable";
    return "left the cluster while the resource was parked there (maintenance, unmanaged, blocked, "
           "started by hand or no-quorum-policy=freeze)";
}

/* There is no countdown, because a node that is still running keeps renewing its lease. */
static const char *lease_words(struct run *run, const struct resource *held)
{
    const struct node *node = held->held_by;
    /* After a restart of the other nodes, nothing is known about it. */
    bool lacks_watchdog = hf_xml_get(node->state, NODE_WATCHDOG) == NULL && !node->lost.unknown;
    int64_t hold_ms = 0;

    hf_parse_int64(hf_xml_get(node->state, NODE_LEASE_HOLD), &hold_ms);
    return hf_arena_printf(
        run->arena,
        "%s may run on %s, which is unreachable and still holds its node lease (it may be renewing it); "
        "the takeover waits until the "
        "node has stopped its resources and releases the lease, or until the lease expires%s; a fence "
        "device%s would shorten future takeovers",
        sc_printable_id(held), node->name,
        hold_ms > 0 ? hf_arena_printf(run->arena,
                                      ", about %lld s after its last renewal, or later if the node has "
                                      "begun to start a resource since it was last seen",
                                      (long long)((hold_ms + 999) / 1000))
                    : "",
        lacks_watchdog ? ", a watchdog or a shorter stop timeout" : "");
}

static const char *timed_words(struct run *run, const struct resource *held)
{
    const struct node *node = held->held_by;

    /* The lock may outlast the timed wait, or end it early if a claim is on the coordinator's disk. */
    if (sc_attr(&node->attrs, HISTORY_LEASE_AWAITED) != NULL)
        return hf_arena_printf(
            run->arena,
            "%s may run on %s, which is unreachable and not fenced; the takeover waits until its "
            "node lease expires, and possibly for the remaining %lld s of the timed wait",
            sc_printable_id(held), node->name, (long long)((held->held_ms + 999) / 1000));
    return hf_arena_printf(run->arena,
                           "%s may run on %s for another %lld s, because the node is unreachable and not "
                           "fenced; a fence device or a "
                           "shorter stop timeout would shorten future takeovers",
                           sc_printable_id(held), node->name, (long long)((held->held_ms + 999) / 1000));
}

bool sc_held_words(struct run *run, const struct resource *rsc, struct sched_reason *reason)
{
    const struct resource *held = held_longest(rsc);
    const char *what, *where;

    if (held == NULL)
        return false;
    what = sc_printable_id(held);
    where = held->held_by->name;
    reason->rank = SCHED_RANK_FENCING;
    reason->kind = SCHED_CAUSE_NODE_ABSENT;
    reason->node = where;
    if (held->held_by->lost.joining) {
        reason->cause = hf_arena_printf(run->arena,
                                        "%s may run on %s, which has not reported what it runs; without "
                                        "fencing, the takeover waits until the node reports or is off",
                                        what, where);
        reason->remedy = hf_arena_printf(run->arena, "ssh root@%s holdfast check", where);
        return true;
    }
    if (held->held_by->lost.heard || !held->held_by->lost.is) {
        reason->cause =
            hf_arena_printf(run->arena,
                            "%s may run on %s, whose daemon (holdfastd) is not running; without fencing, the "
                            "takeover waits until the daemon is back or the node is off",
                            what, where);
        reason->remedy = hf_arena_printf(run->arena, "ssh root@%s systemctl start holdfastd", where);
        return true;
    }
    if (held->held_ms == SCHED_NO_END) {
        reason->cause = hf_arena_printf(run->arena,
                                        "%s may run on %s, which %s; the "
                                        "takeover waits until the node is back or confirmed to be down",
                                        what, where, why_it_stays(held));
    } else if (held->held_for == HELD_BY_LEASE) {
        reason->kind = SCHED_CAUSE_TAKEOVER;
        reason->cause = lease_words(run, held);
    } else {
        reason->kind = SCHED_CAUSE_TAKEOVER;
        reason->cause = timed_words(run, held);
    }
    reason->remedy = sc_confirm_remedy(run, held->held_by);
    return true;
}

/* The node that holds the lock for which the pending operation on `node' waits, or NULL. */
static const char *lock_holder(struct run *run, const struct resource *rsc, const struct node *node)
{
    const struct history *history = sc_instance_history(run, node, rsc);
    const struct past_op *last = sc_last_change(history);
    const char *key, *value;

    if (!node->online || last == NULL || !sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        return NULL;
    key = sc_op_says(last, OP_TRANSITION);
    value = sc_attr(&node->attrs, hf_arena_printf(run->arena, HISTORY_LOCK_AWAITED "%s", history->id));
    return key != NULL && value != NULL && sc_prefix(value, key) && value[strlen(key)] == ' '
               ? value + strlen(key) + 1
               : NULL;
}

bool sc_lock_words(struct run *run, const struct resource *rsc, struct sched_reason *reason)
{
    for (int i = 0; rsc->kind == KIND_PRIMITIVE && i < rsc->active.n; i++) {
        const char *holder = lock_holder(run, rsc, rsc->active.at[i]);

        if (holder == NULL)
            continue;
        *reason = (struct sched_reason){.resource = rsc->id,
                                        .node = rsc->active.at[i]->name,
                                        .rank = SCHED_RANK_FENCING,
                                        .kind = SCHED_CAUSE_TAKEOVER,
                                        .root_node = holder};
        reason->cause =
            hf_arena_printf(run->arena,
                            "the %s waits for the lock of %s, which %s still holds; the lock is free when %s "
                            "has %s the resource, or "
                            "one lease after its last renewal",
                            sc_top(rsc)->flags & RSC_PROMOTABLE ? "promotion" : "start", rsc->xml_id, holder,
                            holder, sc_top(rsc)->flags & RSC_PROMOTABLE ? "demoted" : "stopped");
        reason->remedy = hf_arena_printf(run->arena, "ssh root@%s holdfast status", holder);
        return true;
    }
    return false;
}

/* --- quorum and tickets --- */

/* A clause that names the unreachable nodes, or "". */
static const char *missing_nodes(struct run *run)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    int n = 0;

    for (int i = 0; i < run->by_name.n; i++)
        if (!run->by_name.at[i]->online && !run->by_name.at[i]->remote)
            hf_buf_printf(&names, "%s%s", n++ > 0 ? ", " : "", run->by_name.at[i]->name);
    return n == 0 ? ""
                  : hf_arena_printf(run->arena, "; %s %s unreachable", hf_buf_text(&names),
                                    n == 1 ? "is" : "are");
}

static void explain_quorum(struct run *run, const struct resource *rsc, struct reasons *list)
{
    struct sched_reason reason = {
        .resource = rsc->id, .score = -SC_INFINITY, .rank = SCHED_RANK_QUORUM, .kind = SCHED_CAUSE_NO_QUORUM};
    const char *policy = "stop", *effect = "";

    switch (run->no_quorum_policy) {
    case QUORUM_FREEZE:
        reason.score = 0;
        policy = "freeze";
        effect = ", so no resource is started or moved";
        break;
    case QUORUM_DEMOTE:
        policy = "demote";
        effect = ", so resources are demoted or stopped";
        break;
    case QUORUM_FENCE:
        policy = "suicide";
        effect = ", so its nodes are fenced";
        break;
    case QUORUM_IGNORE:
        return;
    default:
        break;
    }
    reason.cause = hf_arena_printf(run->arena, "this partition has no quorum (no-quorum-policy=%s)%s%s",
                                   policy, effect, missing_nodes(run));
    if (!run->quorate)
        sc_add_reason(list, reason);
}

static void explain_tickets(struct run *run, const struct resource *rsc, struct reasons *list)
{
    for (int i = 0; i < rsc->tickets.n; i++) {
        const struct ticket_constraint *constraint = rsc->tickets.at[i];
        const struct ticket *ticket = constraint->ticket;
        if (ticket->granted && !ticket->standby)
            continue;
        struct sched_reason reason = {.resource = rsc->id,
                                      .score = -SC_INFINITY,
                                      .id = constraint->id,
                                      .rank = SCHED_RANK_TICKET,
                                      .kind = SCHED_CAUSE_TICKET};
        reason.cause = hf_arena_printf(run->arena, "ticket %s is %s at this site (constraint %s)", ticket->id,
                                       ticket->granted ? "in standby" : "not granted", constraint->id);
        reason.remedy = hf_arena_printf(run->arena, "holdfast site ticket %s %s",
                                        ticket->granted ? "activate" : "grant", ticket->id);
        sc_add_reason(list, reason);
    }
}

/* --- target roles --- */

static void explain_role(struct run *run, const struct resource *rsc, struct reasons *list)
{
    enum role role = sc_role_parse(sc_attr(&rsc->meta, "target-role"));
    struct sched_reason reason = {
        .resource = rsc->id, .score = -SC_INFINITY, .rank = SCHED_RANK_WANTED, .kind = SCHED_CAUSE_DISABLED};

    if (rsc->active.n > 0 && (rsc->flags & RSC_BLOCKED))
        reason.rank = SCHED_RANK_SCORE; /* the failure that blocks it matters more */
    if (role == ROLE_STOPPED) {
        blame_meta(run, rsc, "target-role", "set to be stopped (target-role=Stopped)", &reason);
        reason.remedy = hf_arena_printf(run->arena, "holdfast resource start %s", reason.root_resource);
        sc_add_reason(list, reason);
    } else if (role == ROLE_UNPROMOTED && (sc_top(rsc)->flags & RSC_PROMOTABLE)) {
        reason.score = 0;
        blame_meta(run, rsc, "target-role", "set to stay unpromoted (target-role=Unpromoted)", &reason);
        reason.remedy = hf_arena_printf(run->arena, "holdfast resource promote %s", reason.root_resource);
        sc_add_reason(list, reason);
    }
}

/* The maintenance or absence of one instance's node says nothing about the clone on another node. */
static bool concerns_other_instance(const struct resource *rsc, const struct sched_reason *reason,
                                    const char *node)
{
    bool is_about_node =
        reason->kind == SCHED_CAUSE_NODE_MAINTENANCE || reason->kind == SCHED_CAUSE_NODE_ABSENT;

    return node != NULL && is_about_node && reason->root_node != NULL && !sc_eq(reason->root_node, node) &&
           sc_top(rsc)->kind == KIND_CLONE && !(sc_top(rsc)->flags & RSC_PROMOTABLE);
}

void sc_explain_state(struct run *run, const struct resource *rsc, const char *node, struct reasons *list)
{
    struct sched_reason reason = unmanaged(run, rsc);

    if (run->stop_all) {
        sc_add_reason(
            list, (struct sched_reason){.resource = rsc->id,
                                        .score = -SC_INFINITY,
                                        .kind = SCHED_CAUSE_DISABLED,
                                        .cause = "all resources are set to be stopped (stop-all-resources)",
                                        .remedy = "holdfast configure property stop-all-resources=false"});
    }
    explain_role(run, rsc, list);
    if (reason.cause != NULL && (!(rsc->flags & RSC_MANAGED) || (rsc->flags & RSC_BLOCKED)) &&
        !concerns_other_instance(rsc, &reason, node))
        sc_add_reason(list, reason);
    if (sc_lock_words(run, rsc, &reason))
        sc_add_reason(list, reason);
    explain_quorum(run, rsc, list);
    explain_tickets(run, rsc, list);
    for (int i = 0; i < rsc->children.n; i++)
        sc_explain_state(run, rsc->children.at[i], node, list);
}

/* --- limits --- */

static int running_instances(const struct resource *clone)
{
    int n = 0;

    for (int i = 0; i < clone->children.n; i++)
        n += sc_will_run(clone->children.at[i], false);
    return n;
}

/* Explains that clone-max, which may be 0, has been reached.  More instances may be unsafe, so they are not
 * suggested. */
static void explain_clone(struct run *run, const struct resource *clone, struct reasons *list)
{
    int nodes = 0;

    for (int i = 0; i < run->by_name.n; i++)
        nodes += !run->by_name.at[i]->remote;
    if (clone->clone->max >= nodes || running_instances(clone) < clone->clone->max)
        return;
    struct sched_reason reason = {.resource = clone->id,
                                  .score = clone->clone->max == 0 ? -SC_INFINITY : 0,
                                  .rank = SCHED_RANK_RULE,
                                  .kind = SCHED_CAUSE_CLONE_MAX};
    reason.cause = hf_arena_printf(
        run->arena, "the maximum number of instances is already running (clone-max=%d)", clone->clone->max);
    if (clone->clone->max == 0)
        reason.remedy =
            hf_arena_printf(run->arena, "holdfast resource meta %s set clone-max 1", clone->xml_id);
    sc_add_reason(list, reason);
}

/* Constraints can restrict a resource to some nodes without mentioning the others. */
static void explain_choice(struct run *run, const struct resource *rsc, const char *node,
                           struct reasons *list)
{
    for (int i = 0; i < run->by_name.n; i++) {
        const struct node *there = run->by_name.at[i];
        const struct placement *placement = sc_placement(&rsc->allowed, there);
        struct sched_reason reason = {
            .resource = rsc->id, .node = there->name, .score = -SC_INFINITY, .rank = SCHED_RANK_RULE};
        if (!sc_is_asked(node, there) || placement != NULL || there->remote)
            continue;
        if (rsc->flags & RSC_EXCLUSIVE_PROBES) {
            reason.cause =
                "a location constraint restricts the resource to other nodes (resource-discovery=exclusive)";
        } else if (!run->symmetric) {
            reason.cause = "no location constraint allows this node (symmetric-cluster=false)";
        } else {
            continue;
        }
        reason.remedy = hf_arena_printf(run->arena, "holdfast configure location %s-on-%s %s 0: %s",
                                        sc_top(rsc)->xml_id, there->name, sc_top(rsc)->xml_id, there->name);
        sc_add_reason(list, reason);
    }
}

void sc_explain_limits(struct run *run, const struct resource *rsc, const char *node, struct reasons *list)
{
    if (rsc->kind == KIND_CLONE)
        explain_clone(run, rsc, list);
    if (rsc->children.n == 0 && rsc->kind == KIND_PRIMITIVE)
        explain_choice(run, rsc, node, list);
    for (int i = 0; i < rsc->children.n; i++)
        sc_explain_limits(run, rsc->children.at[i], node, list);
}
