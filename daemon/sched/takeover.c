/* takeover.c - delays the takeover of a lost machine's resources when there is no fencing.
 *
 * The machine may only be cut off.  It needs time to notice that and to stop its resources.  Until then, each
 * resource counts as running there, and no other node starts it.  The stop time is the sum of the stop
 * timeouts of the resource and of those that must stop before it.  A watchdog's reset time limits it.
 *
 * There is no wait for resources that may run on several nodes, or for VIPs and gated resources, which the
 * kernel blocks when the lease ends.  A node in maintenance or without its daemon stops nothing, so it keeps
 * its resources. */
#include "daemon/sched/constraints.h"
#include "daemon/sched/history.h"

/* --- the machine --- */

/* How long the node has been lost, in ms.  Prefers the coordinator's measurement, which clock steps do not
 * affect. */
static int64_t lost_for(const struct run *run, const struct node *node, int64_t since)
{
    int64_t id = 0;

    for (int i = 0; i < run->input->n_lost; i++)
        if (hf_parse_int64(node->id, &id) && id == run->input->lost[i].node)
            return run->input->lost[i].ms;
    return run->now > since ? (run->now - since) * 1000 : 0;
}

void sc_unpack_lost(struct run *run, struct node *node)
{
    const char *text = sc_attr(&node->attrs, HISTORY_LOST), *end = text;
    int64_t since;

    if (text == NULL || run->fencing_enabled || !run->quorate || node->online || node->remote)
        return;
    since = sc_number(text, &end);
    if (since <= 0)
        return;
    node->lost.is = true;
    node->lost.notice_ms = sc_number(end, &end);
    node->lost.limit_ms = sc_number(end, &end);
    node->lost.unknown = strstr(end, HISTORY_LOST_UNKNOWN) != NULL;
    node->lost.heard = strstr(end, HISTORY_LOST_HEARD) != NULL;
    node->lost.joining = strstr(end, HISTORY_LOST_JOINING) != NULL;
    node->lost.for_ms = lost_for(run, node, since);
}

void sc_rehearse_loss(struct node *node)
{
    node->online = false;
    node->base.score = -SC_INFINITY;
    node->lost.is = true;
    node->lost.notice_ms = 1; /* any wait has only just begun */
}

/* --- what its history says --- */

const struct past_op *sc_last_change(const struct history *history)
{
    const struct past_op *last = NULL;

    for (int i = 0; history != NULL && i < history->n; i++)
        if (history->ops[i].interval_ms == 0 && !sc_eq(sc_op_says(&history->ops[i], OP_TASK), "notify"))
            last = &history->ops[i];
    return last;
}

/* Whether an instance may be promoted after this operation.  The history keeps only the last stop, so one
 * that failed or is pending may have followed a demotion that failed too. */
static bool leaves_promoted(const char *task, int64_t rc)
{
    if (sc_eq(task, "demote") || sc_eq(task, "stop"))
        return rc != OCF_OK;
    if (sc_eq(task, "monitor"))
        return rc != OCF_OK && rc != OCF_NOT_RUNNING && rc != OCF_NOT_INSTALLED;
    return sc_eq(task, "promote") || rc == OCF_PROMOTED;
}

/* Whether the resource runs there, or may; a failed operation leaves that open. */
static bool is_running(const struct history *history, bool *promoted)
{
    const struct past_op *last = sc_last_change(history);
    const char *task;
    int64_t rc = -1;

    if (last == NULL)
        return false;
    task = sc_op_says(last, OP_TASK);
    if (!sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        sc_long(sc_op_says(last, OP_RC), &rc);
    *promoted = leaves_promoted(task, rc);
    if (sc_eq(task, "stop") || sc_eq(task, "migrate_to"))
        return rc != OCF_OK;
    return rc != OCF_NOT_RUNNING && (!sc_eq(task, "monitor") || rc != OCF_NOT_INSTALLED);
}

/* A clone instance may be recorded under its primitive's id. */
const struct history *sc_instance_history(struct run *run, const struct node *node,
                                          const struct resource *rsc)
{
    const struct histories *all = sc_histories(run, node);
    const xmlNode *entry = sc_history_of(run, node, rsc->id);

    if (entry == NULL)
        entry = sc_history_of(run, node, rsc->xml_id);
    for (int i = 0; entry != NULL && i < all->n; i++)
        if (all->at[i].entry == entry)
            return &all->at[i];
    return NULL;
}

static bool may_run(struct run *run, const struct node *node, const struct resource *rsc, bool *promoted)
{
    const struct history *history = sc_instance_history(run, node, rsc);
    bool runs;

    *promoted = node->lost.unknown;
    runs = node->lost.unknown || (history != NULL && is_running(history, promoted));
    *promoted = *promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE);
    return runs;
}

/* --- how long it takes --- */

static int64_t timeout_of(struct run *run, struct resource *rsc, enum task task)
{
    int64_t ms = 0;

    sc_long(sc_attr(&sc_op_config(run, rsc, task, sc_task_name(task), 0)->meta, "timeout"), &ms);
    return ms;
}

/* A stop waits for the start or promotion that is under way. */
static int64_t busy_for(struct run *run, const struct node *node, struct resource *rsc)
{
    const struct past_op *last = sc_last_change(sc_instance_history(run, node, rsc));

    if (last == NULL || !sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        return 0;
    if (sc_eq(sc_op_says(last, OP_TASK), "start"))
        return timeout_of(run, rsc, TASK_START);
    return sc_eq(sc_op_says(last, OP_TASK), "promote") ? timeout_of(run, rsc, TASK_PROMOTE) : 0;
}

static bool is_end(enum task task)
{
    return task == TASK_STOP || task == TASK_DEMOTE;
}

static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* The time in ms to stop rsc on the node, including the resources that must stop before it. */
static int64_t ends_after(struct run *run, const struct node *node, struct resource *rsc)
{
    const struct resource *group =
        rsc->parent != NULL && rsc->parent->kind == KIND_GROUP ? rsc->parent : NULL;
    int64_t before = 0;
    bool promoted = false;

    if (rsc->ends_on == node)
        return rsc->ends_ms;
    rsc->ends_on = node;
    rsc->ends_ms = 0; /* breaks cycles in the orderings */
    for (const struct resource *at = rsc; at != NULL; at = at->parent)
        for (int i = 0; i < at->orderings.n; i++) {
            const struct ordering *order = &run->orderings.at[at->orderings.at[i]];
            if (order->first_rsc != NULL && is_end(order->then_task) && is_end(order->first_task))
                before = later(before, ends_after(run, node, order->first_rsc));
        }
    for (int i = 0; group != NULL && i + 1 < group->children.n; i++)
        if (group->children.at[i] == rsc)
            before = later(before, ends_after(run, node, group->children.at[i + 1]));
    for (int i = 0; i < rsc->children.n; i++)
        before = later(before, ends_after(run, node, rsc->children.at[i]));
    if (rsc->kind == KIND_PRIMITIVE && may_run(run, node, rsc, &promoted))
        before = later(before, busy_for(run, node, rsc)) + timeout_of(run, rsc, TASK_STOP) +
                 (promoted ? timeout_of(run, rsc, TASK_DEMOTE) : 0);
    rsc->ends_ms = before;
    return before;
}

/* --- each resource --- */

/* Whether the resource must not run on two nodes.  requires=quorum and requires=nothing waive this
 * guarantee. */
static bool is_exclusive(const struct resource *rsc, bool promoted)
{
    const char *required = sc_attr(&rsc->meta, "requires");

    if ((rsc->flags & (RSC_FENCE_DEVICE | RSC_REMOTE_CONNECTION | RSC_REMOVED)) ||
        !(rsc->flags & (RSC_NEEDS_QUORUM | RSC_NEEDS_FENCING)) || sc_ieq(required, "quorum") ||
        (sc_eq(rsc->provider, "holdfast") && sc_eq(rsc->type, "VIP")))
        return false;
    return !sc_is_anonymous_clone(sc_top(rsc)) || promoted;
}

static bool is_promoted_elsewhere(const struct resource *rsc)
{
    const struct resource *top = sc_top(rsc);

    for (int i = 0; i < top->children.n; i++)
        if (top->children.at[i]->active.n > 0 && top->children.at[i]->orig_role == ROLE_PROMOTED)
            return true;
    return false;
}

/* Keeps rsc on the node for ms, or until the node returns if ms is 0. */
static void hold(struct run *run, struct node *node, struct resource *rsc, bool promoted, int64_t ms)
{
    rsc->held_by = node;
    rsc->held_ms = ms;
    rsc->flags = (rsc->flags | RSC_BLOCKED) & ~(unsigned)RSC_MANAGED;
    rsc->orig_role = promoted ? ROLE_PROMOTED : ROLE_STARTED;
    sc_add_running(run, rsc, node, false);
    if (ms > 0)
        sc_recheck(run, run->now + sc_seconds(ms + 999));
}

/* promoted says that the resource may be promoted there, if it is promotable. */
static void look_at(struct run *run, struct node *node, struct resource *rsc, bool promoted)
{
    int64_t needed;

    if (rsc == NULL)
        return;
    promoted = promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE);
    if (!is_exclusive(rsc, promoted) || rsc->active.n > 0 || (promoted && is_promoted_elsewhere(rsc)))
        return;
    if (node->maintenance || node->lost.heard) {
        hold(run, node, rsc, promoted, 0); /* nobody stops anything there */
        return;
    }
    if (!node->lost.unknown && sc_gate_on(run, node, rsc) == STATUS_GATE_VERIFIED)
        return; /* the successor waits for the lock instead */
    needed = ends_after(run, node, rsc);
    if (node->lost.limit_ms > 0 && node->lost.limit_ms < needed)
        needed = node->lost.limit_ms;
    needed += node->lost.notice_ms;
    if (node->lost.for_ms < needed)
        hold(run, node, rsc, promoted, needed - node->lost.for_ms);
}

int64_t sc_takeover_stop_ms(struct run *run, const struct node *node, struct resource *rsc)
{
    if (!is_exclusive(rsc, rsc->orig_role == ROLE_PROMOTED) ||
        sc_gate_on(run, node, rsc) == STATUS_GATE_VERIFIED)
        return -1;
    return ends_after(run, node, rsc);
}

/* The node's history is unknown, so any configured resource may be running there. */
static void look_at_all(struct run *run, struct node *node, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        if (rsc->kind == KIND_CLONE && !(rsc->flags & RSC_UNIQUE) && rsc->children.n > 0) {
            look_at(run, node, sc_history_resource(run, node, rsc->children.at[0]->xml_id), true);
        } else if (rsc->kind == KIND_PRIMITIVE && !sc_is_disabled(rsc)) {
            look_at(run, node, rsc, false);
        } else if (rsc->kind != KIND_BUNDLE) {
            look_at_all(run, node, &rsc->children);
        }
    }
}

static void look_at_history(struct run *run, struct node *node)
{
    const struct histories *all = sc_histories(run, node);
    bool promoted = false;

    for (int i = 0; i < all->n; i++)
        if (all->at[i].id != NULL && is_running(&all->at[i], &promoted))
            look_at(run, node, sc_history_resource(run, node, all->at[i].id), promoted);
}

/* A node that is left alone also keeps the resources whose probes are pending there. */
static void look_at_probes(struct run *run, struct node *node)
{
    const struct histories *all = sc_histories(run, node);

    for (int i = 0; i < all->n; i++) {
        const struct past_op *last = sc_last_change(&all->at[i]);

        if (all->at[i].id == NULL || last == NULL || !sc_eq(sc_op_says(last, OP_TASK), "monitor") ||
            !sc_eq(sc_op_says(last, OP_STATUS), "-1"))
            continue;
        look_at(run, node, sc_history_resource(run, node, all->at[i].id), true);
    }
}

void sc_hold_lost(struct run *run)
{
    for (int i = 0; i < run->nodes.n; i++) {
        struct node *node = run->nodes.at[i];

        if (node->maintenance && sc_attr(&node->attrs, HISTORY_LEFT_ALONE) != NULL)
            look_at_probes(run, node);
        if (!node->lost.is)
            continue;
        if (!run->orders_known)
            sc_unpack_orders(run);
        if (node->lost.unknown)
            look_at_all(run, node, &run->resources);
        else
            look_at_history(run, node);
    }
}

enum sched_hold sched_holds(const struct sched_output *output, const char *node)
{
    const struct run *run = &output->run;
    const struct node *lost = sc_node_find(run, node);

    if (lost == NULL || !lost->lost.is || lost->running.n == 0)
        return SCHED_HOLD_NONE;
    return lost->maintenance || lost->lost.heard ? SCHED_HOLD_LEFT : SCHED_HOLD_AWAITED;
}
