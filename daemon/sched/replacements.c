/* replacements.c - keeps a new resource from starting while a deleted one with the same agent still runs.
 *
 * One change can give a resource another id, other parameters and another node.  Nothing then shows that both
 * use the same disk, except that they have the same agent.  A rollback can bring back a resource that has run
 * before, so an exclusive resource waits unless it has run at the same time as the deleted one.
 *
 * A new VIP may likewise have the address of a deleted one.  The two have different locks, so only the order
 * keeps them from answering at the same time.  An address can also pass from a deleted VIP to a changed one,
 * or from a changed VIP to a new one. */
#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"

static bool has_same_agent(const struct resource *one, const struct resource *other)
{
    return sc_eq(one->type, other->type) && sc_eq(one->class_, other->class_) &&
           (one->provider == NULL ? other->provider == NULL : sc_eq(one->provider, other->provider));
}

static bool has_never_run(struct run *run, const struct resource *rsc)
{
    for (int i = 0; i < run->nodes.n; i++) {
        const struct past_op *last = sc_last_change(sc_instance_history(run, run->nodes.at[i], rsc));

        if (last != NULL && !sc_eq(sc_op_says(last, OP_TASK), "monitor"))
            return false;
    }
    return true;
}

static int64_t time_of(const struct past_op *op)
{
    return sc_xml_long(op->xml, "last-rc-change", 0);
}

/* A resource that was still running at the deleted one's last operation cannot be its replacement.  This
 * spares it the wait for a stop that has failed. */
static bool has_run_beside(struct run *run, const struct resource *rsc, const struct resource *old)
{
    const struct past_op *old_last = sc_last_change(sc_instance_history(run, old->active.at[0], old));

    for (int i = 0; i < run->nodes.n && old_last != NULL; i++) {
        const struct past_op *last = sc_last_change(sc_instance_history(run, run->nodes.at[i], rsc));
        const char *task = last != NULL ? sc_op_says(last, OP_TASK) : NULL;

        if (task != NULL && !sc_eq(task, "monitor") &&
            (!sc_eq(task, "stop") ||
             (sc_eq(sc_op_says(old_last, OP_TASK), "stop") && time_of(last) > time_of(old_last))))
            return true;
    }
    return false;
}

bool sc_may_be_replacement(struct run *run, const struct resource *rsc)
{
    return run->input->probes_first && rsc->active.n == 0 && !(rsc->flags & RSC_FENCE_DEVICE) &&
           !sc_is_vip(rsc) && has_never_run(run, rsc);
}

struct action *sc_first_start(const struct resource *rsc)
{
    if (rsc->kind != KIND_PRIMITIVE || rsc->active.n > 0 || rsc->assigned == NULL)
        return NULL;
    return sc_find_action(rsc, sc_key(TASK_START), rsc->assigned);
}

void sc_await_deleted(struct action *action, const char *reason)
{
    action->flags &= ~(unsigned)ACT_RUNNABLE;
    action->reason = reason;
    action->cause.kind = DUE_TO_DELETED;
}

static bool is_exclusive_in_any_role(const struct run *run, const struct resource *rsc)
{
    return sc_is_exclusive(run, rsc, (sc_top(rsc)->flags & RSC_PROMOTABLE) != 0);
}

/* What needs the clone's promotion restarts, because the deleted resource has been serving it. */
static void restart_after_demotion(struct run *run, const struct resource *old, const struct resource *clone)
{
    struct action *demotion = sc_first_action(old, TASK_DEMOTE, NULL);
    const struct action *promotion =
        clone->kind == KIND_CLONE ? sc_first_action(clone, TASK_PROMOTE, NULL) : NULL;

    if (demotion == NULL || promotion == NULL)
        return;
    for (const struct edge *edge = promotion->after.first; edge != NULL; edge = edge->next)
        if ((edge->flags & AR_FIRST_IMPLIES_THEN) && edge->action->rsc != NULL &&
            sc_top(edge->action->rsc) != clone)
            sc_order_actions(run, demotion, edge->action, AR_FIRST_IMPLIES_THEN);
}

/* A resource that may run on several nodes waits only for stops that will happen. */
static void order_after_stop(struct run *run, struct resource *old, struct action *start)
{
    struct actions stops = sc_find_actions(run, old, sc_key(TASK_STOP), NULL, false);
    const struct node *kept_on = old->active.at[0];
    bool is_blocked = (old->flags & RSC_BLOCKED) != 0;

    for (int i = 0; i < stops.n; i++)
        is_blocked = is_blocked || stops.at[i]->cause.kind == DUE_TO_DELETED;
    for (int i = 0; i < old->active.n; i++)
        if (old->active.at[i]->maintenance)
            kept_on = old->active.at[i];
    if ((is_blocked || kept_on->maintenance) && is_exclusive_in_any_role(run, start->rsc))
        sc_await_deleted(
            start,
            hf_arena_printf(run->arena,
                            "the deleted resource %s, which has the same agent and has not stopped on %s",
                            old->id, kept_on->name));
    for (int i = 0; i < stops.n; i++)
        sc_order_actions(run, stops.at[i], start, AR_ORDERED);
    if (has_never_run(run, start->rsc))
        restart_after_demotion(run, old, sc_top(start->rsc));
}

bool sc_is_any_node_searching(const struct run *run)
{
    for (int i = 0; i < run->nodes.n; i++) {
        const struct node *node = run->nodes.at[i];

        if (node->online && sc_attr(&node->attrs, HISTORY_SEARCHING) != NULL)
            return true;
    }
    return false;
}

/* A resource that was deleted during its probe counts as stopped, although it may be running. */
static bool is_being_probed(struct run *run, const struct resource *old)
{
    for (int i = 0; i < run->nodes.n; i++) {
        const struct past_op *last = sc_last_change(sc_instance_history(run, run->nodes.at[i], old));

        if (run->nodes.at[i]->online && last != NULL && last->task == TASK_MONITOR &&
            sc_eq(sc_op_says(last, OP_STATUS), "-1"))
            return true;
    }
    return false;
}

static void order_after_deleted(struct run *run, struct resource *old, struct action *start)
{
    if (old->active.n > 0 && has_run_beside(run, start->rsc, old))
        return;
    if (is_being_probed(run, old) && is_exclusive_in_any_role(run, start->rsc))
        sc_await_deleted(start, SC_BEING_SEARCHED);
    if (old->active.n > 0)
        order_after_stop(run, old, start);
}

static void order_new_resources(struct run *run, const struct resources *deleted,
                                const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        struct action *start = sc_first_start(rsc);

        order_new_resources(run, deleted, &rsc->children);
        if (start == NULL || !(sc_is_exclusive(run, rsc, false) || sc_may_be_replacement(run, rsc)))
            continue;
        if (sc_is_any_node_searching(run) && is_exclusive_in_any_role(run, rsc)) /* its agent is unknown */
            sc_await_deleted(start, SC_BEING_SEARCHED);
        for (int k = 0; k < deleted->n; k++)
            if (has_same_agent(rsc, deleted->at[k]))
                order_after_deleted(run, deleted->at[k], start);
    }
}

/* --- VIPs --- */

struct deleted_vips {
    struct actions stops;
    struct action *stopped;  /* follows all stops, to save edges */
    struct actions reloads;  /* of the VIPs that remain */
    struct action *reloaded; /* likewise */
    const char *obstacle;    /* names a VIP that a possible owner will not stop */
};

static bool is_deleted_vip_running(struct run *run, const struct history *history, bool *promoted)
{
    const struct resource *rsc = history->id != NULL ? sc_rsc_find(run, history->id) : NULL;

    return history->id != NULL && (rsc == NULL || (rsc->flags & RSC_REMOVED)) &&
           sc_eq(hf_xml_get(history->entry, "provider"), "holdfast") &&
           sc_eq(hf_xml_get(history->entry, "type"), "VIP") && sc_may_be_running(history, promoted);
}

/* A backup's daemon keeps its guard from taking over a deleted VIP.  One that hangs or is dead may have
 * missed the deletion. */
static bool may_take_vip(const struct node *node)
{
    return node->online && node->expected_up && sc_attr(&node->attrs, HISTORY_LEFT_ALONE) != NULL;
}

/* A node that was lost stops a deleted VIP for lack of quorum, unless it has parked it. */
static bool keeps_vip(const struct node *node, const char *id, const struct resource *rsc)
{
    if (node->online)
        return node->maintenance || (rsc != NULL && !(rsc->flags & RSC_MANAGED));
    return sc_eq(hf_xml_get(node->state, "expected"), "down") ||
           sc_is_listed(sc_attr(&node->attrs, HISTORY_PARKED), id);
}

static void find_deleted_vips(struct run *run, struct node *node, struct deleted_vips *found)
{
    const struct histories *all = node->state != NULL ? sc_histories(run, node) : NULL;

    for (int i = 0; all != NULL && i < all->n; i++) {
        const char *id = all->at[i].id;
        const struct resource *rsc;
        struct action *stop;
        bool promoted = false;

        if (!is_deleted_vip_running(run, &all->at[i], &promoted))
            continue;
        rsc = sc_rsc_find(run, id);
        stop = rsc != NULL ? sc_find_action(rsc, sc_key(TASK_STOP), node) : NULL;
        if (promoted ? keeps_vip(node, id, rsc) : may_take_vip(node))
            found->obstacle = hf_arena_printf(
                run->arena, "the deleted VIP %s, which may have the same address and has not stopped on %s",
                id, node->name);
        else if (stop != NULL && (promoted || (stop->flags & ACT_RUNNABLE)))
            SC_PUSH(run, &found->stops, stop);
    }
}

static struct action *follow_all(struct run *run, const struct actions *actions, const char *name)
{
    struct action *last = sc_pseudo_global(run, name);

    last->flags &= ~(unsigned)ACT_OPTIONAL;
    for (int i = 0; i < actions->n; i++)
        sc_order_actions(run, actions->at[i], last, AR_ORDERED);
    return last;
}

static struct action *all_stopped(struct run *run, struct deleted_vips *deleted)
{
    if (deleted->stopped == NULL)
        deleted->stopped = follow_all(run, &deleted->stops, "deleted_vips_stopped");
    return deleted->stopped;
}

static void order_changed_vips(struct run *run, struct deleted_vips *deleted, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        struct action *reload =
            (rsc->flags & RSC_RELOAD) && sc_is_vip(rsc) ? sc_first_action(rsc, TASK_RELOAD, NULL) : NULL;

        order_changed_vips(run, deleted, &rsc->children);
        if (reload != NULL && deleted->stops.n > 0)
            sc_order_actions(run, all_stopped(run, deleted), reload, AR_ORDERED);
        if (reload != NULL)
            SC_PUSH(run, &deleted->reloads, reload);
    }
}

static struct action *all_reloaded(struct run *run, struct deleted_vips *deleted)
{
    if (deleted->reloaded == NULL)
        deleted->reloaded = follow_all(run, &deleted->reloads, "changed_vips_reloaded");
    return deleted->reloaded;
}

static void order_new_vips(struct run *run, struct deleted_vips *deleted, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        struct action *start = sc_first_start(rsc);

        order_new_vips(run, deleted, &rsc->children);
        if (start == NULL || !sc_is_vip(rsc))
            continue;
        if (deleted->obstacle != NULL && has_never_run(run, rsc))
            sc_await_deleted(start, deleted->obstacle);
        else if (deleted->stops.n > 0)
            sc_order_actions(run, all_stopped(run, deleted), start, AR_ORDERED);
        if (deleted->reloads.n > 0 && has_never_run(run, rsc))
            sc_order_actions(run, all_reloaded(run, deleted), start, AR_ORDERED);
    }
}

static void order_replaced_vips(struct run *run)
{
    struct deleted_vips deleted = {.obstacle = sc_is_any_node_searching(run) ? SC_BEING_SEARCHED : NULL};

    for (int i = 0; i < run->nodes.n; i++)
        find_deleted_vips(run, run->nodes.at[i], &deleted);
    order_changed_vips(run, &deleted, &run->resources);
    if (deleted.obstacle != NULL || deleted.stops.n > 0 || deleted.reloads.n > 0)
        order_new_vips(run, &deleted, &run->resources);
}

void sc_order_replacements(struct run *run)
{
    struct resources deleted = {0};

    if (run->input->probes_first)
        order_replaced_vips(run);
    for (int i = 0; i < run->resources.n && run->input->probes_first; i++) {
        struct resource *rsc = run->resources.at[i];

        if ((rsc->flags & RSC_REMOVED) && rsc->kind == KIND_PRIMITIVE &&
            (rsc->active.n > 0 || is_being_probed(run, rsc)))
            SC_PUSH(run, &deleted, rsc);
    }
    if (deleted.n > 0 || sc_is_any_node_searching(run))
        order_new_resources(run, &deleted, &run->resources);
}
