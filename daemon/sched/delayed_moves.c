/* delayed_moves.c - keeps the services of a VIP running while its move has to wait.
 *
 * A VIP is demoted after the services that follow it have stopped.  One of those stops may have to wait for a
 * probe, or for a start that is under way.  The other services would be down for all that time, so their
 * stops wait too. */
#include "daemon/sched/takeover.h"

enum { LATE_MAX = 32 }; /* each stop gets an edge from each of these actions */

static bool delayed_is_due(const struct action *action, enum task task, const struct node *node)
{
    return action->task == task && action->rsc != NULL && action->node == node &&
           (action->flags & (ACT_RUNNABLE | ACT_OPTIONAL | ACT_PSEUDO)) == ACT_RUNNABLE;
}

/* Lists the action and those that it waits for, unless the present visit has seen them. */
static void delayed_collect(struct run *run, struct action *action, struct actions *found)
{
    if (action->visit == run->visit)
        return;
    action->visit = run->visit;
    SC_PUSH(run, found, action);
    for (struct edge *edge = action->before.first; edge != NULL; edge = edge->next)
        if (edge->flags != AR_NONE && !(edge->action->flags & ACT_OPTIONAL))
            delayed_collect(run, edge->action, found);
}

static bool delayed_is_serving(const struct resource *rsc)
{
    return !(rsc->flags & (RSC_FAILED | RSC_REMOVED | RSC_START_PENDING)) && rsc->assigned != NULL;
}

static bool delayed_is_busy(struct run *run, const struct resource *rsc, const struct node *node)
{
    const struct past_op *last = sc_last_change(sc_instance_history(run, node, rsc));

    return last != NULL && sc_eq(sc_op_says(last, OP_STATUS), "-1") && last->task != TASK_STOP &&
           last->task != TASK_DEMOTE;
}

/* Whether the action can take longer than the stop timeouts suggest. */
static bool delayed_is_late(struct run *run, const struct action *action)
{
    if (action->node == NULL || !delayed_is_due(action, action->task, action->node))
        return false;
    if (action->task == TASK_MONITOR)
        return action->interval_ms == 0;
    return (action->task == TASK_STOP || action->task == TASK_DEMOTE) && !sc_is_vip(action->rsc) &&
           delayed_is_busy(run, action->rsc, action->node);
}

static void delayed_hold_stops(struct run *run, struct action *demotion)
{
    struct actions inputs = {0}, late = {0}, needed = {0};

    run->visit++;
    delayed_collect(run, demotion, &inputs);
    run->visit++;
    for (int i = 0; i < inputs.n && late.n < LATE_MAX; i++) {
        if (!delayed_is_late(run, inputs.at[i]))
            continue;
        SC_PUSH(run, &late, inputs.at[i]);
        delayed_collect(run, inputs.at[i], &needed);
    }
    for (int i = 0; i < inputs.n; i++) {
        struct action *stop = inputs.at[i];

        if (stop->visit == run->visit || !delayed_is_due(stop, TASK_STOP, demotion->node) ||
            !delayed_is_serving(stop->rsc))
            continue;
        for (int k = 0; k < late.n; k++)
            sc_order_actions(run, late.at[k], stop, AR_ORDERED);
    }
}

void sc_order_delayed_moves(struct run *run)
{
    for (int i = 0; run->input->under_way && run->quorate && i < run->actions.n; i++) {
        struct action *action = run->actions.at[i];

        if (delayed_is_due(action, TASK_DEMOTE, action->node) && sc_is_vip(action->rsc))
            delayed_hold_stops(run, action);
    }
}
