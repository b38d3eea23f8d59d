/* pending_gains.c - makes dependent resources wait for a start or promotion that an earlier transition began.
 *
 * A constraint on a group or clone refers to its pseudo action "running" or "promoted".  A resource whose
 * agent is still at work counts as started, so that pseudo action is optional and stays out of the graph. The
 * dependent resources are therefore ordered after the pending operation itself. */
#include "daemon/sched/model.h"

static bool gains_has_pending_start(const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (gains_has_pending_start(rsc->children.at[i]))
            return true;
    return (rsc->flags & RSC_START_PENDING) != 0;
}

static bool gains_has_ready_instance(const struct resource *clone)
{
    for (int i = 0; i < clone->children.n; i++)
        if (sc_role(clone->children.at[i], true) > ROLE_STOPPED &&
            !gains_has_pending_start(clone->children.at[i]))
            return true;
    return false;
}

/* A clone that is slow to start on one node must not delay a recovery on the others. */
static void gains_order_on_node(struct run *run, struct action *pending, const struct resource *rsc,
                                enum task task)
{
    struct action *then = rsc->kind == KIND_PRIMITIVE ? sc_first_action(rsc, task, pending->node) : NULL;

    for (int i = 0; i < rsc->children.n; i++)
        gains_order_on_node(run, pending, rsc->children.at[i], task);
    if (then != NULL)
        sc_order_actions(run, pending, then, AR_ORDERED);
}

static void gains_order_after(struct run *run, struct action *pending, struct resource *whole)
{
    struct action *begin = sc_first_action(whole, pending->task, NULL);
    const struct action *end = begin == NULL ? NULL : sc_completed_form(run, begin);
    bool is_local =
        whole->kind == KIND_CLONE && pending->task == TASK_START && gains_has_ready_instance(whole);

    for (const struct edge *edge = end == NULL ? NULL : end->after.first; edge != NULL; edge = edge->next) {
        struct action *then = edge->action;

        if (then->rsc == NULL || sc_top(then->rsc) == sc_top(whole) ||
            (then->task != TASK_START && then->task != TASK_PROMOTE))
            continue;
        if (is_local)
            gains_order_on_node(run, pending, then->rsc, then->task);
        else
            sc_order_actions(run, pending, then, AR_ORDERED);
    }
}

static bool gains_is_pending(const struct action *action)
{
    const struct resource *rsc = action->rsc;

    if (rsc == NULL || action->node == NULL || !(action->flags & ACT_OPTIONAL) || !(rsc->flags & RSC_MANAGED))
        return false;
    return (action->task == TASK_START && (rsc->flags & RSC_START_PENDING)) ||
           (action->task == TASK_PROMOTE && rsc->under_way == TASK_PROMOTE);
}

void sc_order_pending_gains(struct run *run)
{
    for (int i = 0; run->input->under_way && i < run->actions.n; i++) {
        struct action *action = run->actions.at[i];

        if (!gains_is_pending(action))
            continue;
        for (struct resource *whole = action->rsc->parent; whole != NULL; whole = whole->parent)
            gains_order_after(run, action, whole);
    }
}
