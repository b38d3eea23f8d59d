/* early_moves.c - delays the moves that a probe may yet show to be needless.
 *
 * A resource without a history counts as stopped.  Its node then looks empty, and its stickiness holds
 * nothing there, so the plan may move healthy resources.  After a restart of the runner or a cleanup, the
 * probe finds the resource running, which aborts that plan.  The moves must not have begun by then.
 *
 * A resource that has to leave its node does not wait, because an unrelated probe may hang. */
#include "daemon/sched/model.h"

static bool is_unprobed(const struct action *action)
{
    return action->task == TASK_MONITOR && action->interval_ms == 0 && action->rsc != NULL &&
           action->rsc->active.n == 0 && (action->flags & (ACT_RUNNABLE | ACT_OPTIONAL)) == ACT_RUNNABLE;
}

static bool has_unprobed(const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (has_unprobed(rsc->children.at[i]))
            return true;
    for (const struct action *at = rsc->actions_of[TASK_MONITOR]; at != NULL; at = at->next_of_key)
        if (is_unprobed(at))
            return true;
    return false;
}

static bool avoids_unprobed(const struct resource *rsc)
{
    for (; rsc != NULL; rsc = rsc->parent)
        for (int i = 0; i < rsc->this_with.n; i++)
            if (rsc->this_with.at[i]->score < 0 && has_unprobed(rsc->this_with.at[i]->primary))
                return true;
    return false;
}

static bool leaves_healthy(const struct run *run, const struct resource *rsc)
{
    return rsc->kind == KIND_PRIMITIVE && rsc->active.n == 1 && rsc->assigned != rsc->active.at[0] &&
           !(rsc->flags & (RSC_FAILED | RSC_REMOVED)) && sc_available(run, rsc->active.at[0], NULL, false);
}

static bool moves_by_preference(const struct resource *rsc)
{
    const struct placement *from = sc_placement(&rsc->allowed, rsc->active.at[0]);
    const struct placement *to = rsc->assigned == NULL ? NULL : sc_placement(&rsc->allowed, rsc->assigned);

    return from != NULL && to != NULL && from->score >= 0 && to->score < SC_INFINITY;
}

static bool is_departure(const struct action *action)
{
    return action->task == TASK_STOP || action->task == TASK_STOPPED || action->task == TASK_DEMOTE ||
           action->task == TASK_DEMOTED || action->task == TASK_MIGRATE_TO;
}

/* Order constraints put the stops of other resources before this one. */
static void collect_action(struct run *run, struct action *action, struct actions *found)
{
    if (action->visit == run->visit || !is_departure(action) || action->rsc == NULL ||
        (action->flags & ACT_OPTIONAL) || (action->rsc->flags & RSC_FAILED))
        return;
    action->visit = run->visit;
    if (!(action->flags & ACT_PSEUDO))
        SC_PUSH(run, found, action);
    for (struct edge *edge = action->before.first; edge != NULL; edge = edge->next)
        if (edge->flags != AR_NONE)
            collect_action(run, edge->action, found);
}

/* The resources that are colocated with this one leave with it. */
static void collect_resource(struct run *run, struct resource *rsc, struct names *seen, struct actions *found)
{
    if (sc_names_get(seen, rsc->id) != NULL)
        return;
    sc_names_put(run, seen, rsc->id, rsc, false);
    for (int i = 0; i < rsc->children.n; i++)
        collect_resource(run, rsc->children.at[i], seen, found);
    if (!leaves_healthy(run, rsc))
        return;
    for (struct action *action = rsc->actions; action != NULL; action = action->next_of_rsc)
        collect_action(run, action, found);
    for (const struct resource *primary = rsc; primary != NULL; primary = primary->parent)
        for (int i = 0; i < primary->with_this.n; i++)
            collect_resource(run, primary->with_this.at[i]->dependent, seen, found);
}

static void collect_moves(struct run *run, const struct resources *list, struct names *seen,
                          struct actions *found)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        collect_moves(run, &rsc->children, seen, found);
        if (leaves_healthy(run, rsc) && (moves_by_preference(rsc) || avoids_unprobed(rsc)))
            collect_resource(run, rsc, seen, found);
    }
}

/* A probe that itself follows such a move is left out, as after a rename (removed.c).  One pseudo action
 * stands between the probes and the moves, to save edges. */
void sc_delay_early_moves(struct run *run)
{
    struct actions moves = {0};
    struct names seen = {0};
    struct action *probed = NULL;

    if (!run->input->probes_first || !run->quorate)
        return;
    run->visit++;
    collect_moves(run, &run->resources, &seen, &moves);
    run->visit++;
    for (int i = 0; i < moves.n; i++)
        sc_visit_successors(run, moves.at[i]);
    for (int i = 0; moves.n > 0 && i < run->actions.n; i++) {
        struct action *probe = run->actions.at[i];

        if (!is_unprobed(probe) || probe->visit == run->visit)
            continue;
        probed = sc_pseudo_global(run, "probes_done");
        probed->flags &= ~(unsigned)ACT_OPTIONAL;
        sc_order_actions(run, probe, probed, AR_ORDERED);
    }
    for (int i = 0; probed != NULL && i < moves.n; i++)
        sc_order_actions(run, probed, moves.at[i], AR_ORDERED);
}
