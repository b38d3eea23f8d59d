/* delayed_moves.c - keeps the services of a VIP running while its move has to wait for a start.
 *
 * A VIP is demoted after the services that follow it have stopped, and a service stops only after its start
 * has ended.  The other services would be down for all that time, so their stops wait too.  The end of the
 * start brings a new plan, in which they all stop together. */
#include "daemon/sched/model.h"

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

static void delayed_hold_stops(struct run *run, const struct actions *inputs, struct action *late)
{
    struct actions needed = {0};

    run->visit++;
    delayed_collect(run, late, &needed);
    for (int i = 0; i < inputs->n; i++) {
        struct action *stop = inputs->at[i];

        if (stop->visit != run->visit && delayed_is_due(stop, TASK_STOP, late->node) &&
            delayed_is_serving(stop->rsc))
            sc_order_actions(run, late, stop, AR_ORDERED);
    }
}

static bool delayed_is_late(const struct action *action)
{
    return delayed_is_due(action, TASK_STOP, action->node) && (action->rsc->flags & RSC_START_PENDING);
}

static struct action *delayed_first_late(const struct actions *actions)
{
    for (int i = 0; i < actions->n; i++)
        if (delayed_is_late(actions->at[i]))
            return actions->at[i];
    return NULL;
}

void sc_order_delayed_moves(struct run *run)
{
    if (!run->input->under_way || !run->quorate || delayed_first_late(&run->actions) == NULL)
        return;
    for (int i = 0; i < run->actions.n; i++) {
        struct action *demotion = run->actions.at[i], *late;
        struct actions inputs = {0};

        if (!delayed_is_due(demotion, TASK_DEMOTE, demotion->node) || !sc_is_vip(demotion->rsc))
            continue;
        run->visit++;
        delayed_collect(run, demotion, &inputs);
        late = delayed_first_late(&inputs);
        if (late != NULL && late->node == demotion->node)
            delayed_hold_stops(run, &inputs, late);
    }
}
