/* provisional.c - disturbs no healthy resource while a node finds out again what it is running.
 *
 * After a restart of the runner or a refresh, a node's resources have no history and count as stopped.  A
 * plan that rests on this may stop, move or demote any other resource.  The node names the resources that it
 * has started (HISTORY_STARTED_HERE), and such actions wait for their probes.  A probe that finds its
 * resource running aborts the plan.
 *
 * A probe may hang, so the recovery of a failed resource, a requested stop, the move of a VIP off a sick node
 * and a move after a VIP wait only for the resources that would have to stop first. */
#include "daemon/sched/history.h"
#include "daemon/sched/model.h"

static bool provisional_awaits(const struct action *action)
{
    return action->task == TASK_MONITOR && action->interval_ms == 0 && action->rsc != NULL &&
           action->node != NULL && (action->flags & (ACT_RUNNABLE | ACT_OPTIONAL)) == ACT_RUNNABLE &&
           sc_was_started_on(action->rsc, action->node);
}

static bool provisional_is_departure(const struct action *action)
{
    return action->rsc != NULL && action->node != NULL && !(action->flags & (ACT_PSEUDO | ACT_OPTIONAL)) &&
           (action->task == TASK_STOP || action->task == TASK_DEMOTE || action->task == TASK_MIGRATE_TO);
}

/* Whether a VIP is known to be promoted on another node or unpromoted on this one, and is to stay so.  A node
 * without its daemon does not record that it has lost a VIP. */
static bool provisional_stays_elsewhere(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (provisional_stays_elsewhere(rsc->children.at[i], node))
            return true;
    return rsc->children.n == 0 && sc_is_vip(rsc) && rsc->active.n == 1 && rsc->next_role == rsc->orig_role &&
           sc_attr(&rsc->active.at[0]->attrs, HISTORY_LEFT_ALONE) == NULL &&
           rsc->orig_role == (rsc->active.at[0] == node ? ROLE_UNPROMOTED : ROLE_PROMOTED);
}

/* The guards have moved the VIP, whatever the probes will find. */
static bool provisional_has_lost_vip(const struct resource *rsc, const struct node *node)
{
    for (const struct resource *owner = rsc; owner != NULL; owner = owner->parent)
        for (int i = 0; i < owner->this_with.n; i++) {
            const struct colocation *with = owner->this_with.at[i];

            if (with->score >= SC_INFINITY && with->primary_role == ROLE_PROMOTED &&
                with->attribute == NULL && provisional_stays_elsewhere(with->primary, node))
                return true;
        }
    return false;
}

static bool provisional_is_certain(const struct run *run, const struct action *departure)
{
    return (departure->rsc->flags & (RSC_FAILED | RSC_REMOVED)) || sc_is_disabled(departure->rsc) ||
           departure->rsc->leaves_sick_node || !sc_available(run, departure->node, NULL, false) ||
           provisional_has_lost_vip(departure->rsc, departure->node);
}

static void provisional_exempt(struct run *run, struct action *action)
{
    if (action->visit == run->visit)
        return;
    action->visit = run->visit;
    for (struct edge *edge = action->before.first; edge != NULL; edge = edge->next)
        if (edge->flags != AR_NONE)
            provisional_exempt(run, edge->action);
}

static void provisional_await_probes(struct run *run, const struct resource *rsc, struct action *departure)
{
    for (int i = 0; i < rsc->children.n; i++)
        provisional_await_probes(run, rsc->children.at[i], departure);
    for (struct action *probe = rsc->actions_of[TASK_MONITOR]; probe != NULL; probe = probe->next_of_key)
        if (probe->node == departure->node && provisional_awaits(probe))
            sc_order_actions(run, probe, departure, AR_ORDERED);
}

/* The plan has no stop for a dependent resource that it takes for stopped. */
static void provisional_await_dependents(struct run *run, struct action *departure)
{
    const struct resource *parent = departure->rsc->parent;

    /* The members of a cloned group may be probed under another instance's name. */
    if (parent != NULL && parent->kind == KIND_GROUP && parent->parent != NULL)
        provisional_await_probes(run, parent->parent, departure);
    for (const struct resource *at = departure->rsc; at != NULL; at = at->parent)
        for (int i = 0; i < at->orderings.n; i++) {
            const struct ordering *order = &run->orderings.at[at->orderings.at[i]];

            if (order->then_task == departure->task && order->first_rsc != NULL &&
                sc_top(order->first_rsc) != sc_top(at))
                provisional_await_probes(run, order->first_rsc, departure);
        }
}

/* Returns a pseudo action that follows all those probes, which saves edges; or NULL if there are none. */
static struct action *provisional_barrier(struct run *run)
{
    struct action *barrier = NULL;

    for (int i = 0; i < run->actions.n; i++) {
        if (!provisional_awaits(run->actions.at[i]))
            continue;
        barrier = sc_pseudo_global(run, "probes_done");
        barrier->flags &= ~(unsigned)ACT_OPTIONAL;
        sc_order_actions(run, run->actions.at[i], barrier, AR_ORDERED);
    }
    return barrier;
}

void sc_order_provisional(struct run *run)
{
    struct action *barrier = run->input->probes_first && run->quorate ? provisional_barrier(run) : NULL;

    if (barrier == NULL)
        return;
    run->visit++;
    provisional_exempt(run, barrier); /* a probe may itself wait for a stop (removed.c) */
    for (int i = 0; i < run->actions.n; i++)
        if (provisional_is_departure(run->actions.at[i]) && run->actions.at[i]->visit != run->visit)
            provisional_await_dependents(run, run->actions.at[i]);
    for (int i = 0; i < run->actions.n; i++)
        if (provisional_is_departure(run->actions.at[i]) && provisional_is_certain(run, run->actions.at[i]))
            provisional_exempt(run, run->actions.at[i]);
    for (int i = 0; i < run->actions.n; i++)
        if (provisional_is_departure(run->actions.at[i]) && run->actions.at[i]->visit != run->visit)
            sc_order_actions(run, barrier, run->actions.at[i], AR_ORDERED);
}
