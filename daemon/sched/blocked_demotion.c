/* blocked_demotion.c - keeps an instance promoted while a blocked resource on its node needs that role.
 *
 * After a failed stop, the resource may still be running.  Pacemaker blocks only the clone's pseudo action,
 * and demotes the instance all the same, which takes a disk or an address away from under that resource. */
#include "daemon/sched/explain.h"

static const struct resource *blocked_on(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++) {
        const struct resource *found = blocked_on(rsc->children.at[i], node);

        if (found != NULL)
            return found;
    }
    return rsc->kind == KIND_PRIMITIVE && (rsc->flags & RSC_BLOCKED) && rsc->held_by == NULL &&
                   sc_nodes_have(&rsc->active, node)
               ? rsc
               : NULL;
}

/* A blocked resource that must stop before the clone is demoted, or NULL.  An address holds no data, so it
 * moves all the same if another resource needs it on the new node. */
static const struct resource *blocked_dependent(const struct run *run, const struct resource *clone,
                                                const struct node *node)
{
    const struct resource *found = NULL;

    for (int i = 0; i < clone->orderings.n; i++) {
        const struct ordering *order = &run->orderings.at[clone->orderings.at[i]];
        const struct resource *first = order->first_rsc;

        if (first == NULL || sc_top(first) == clone || order->first_task != TASK_STOP ||
            order->then_task != TASK_DEMOTE || !(order->flags & AR_THEN_IMPLIES_FIRST))
            continue;
        if (blocked_on(first, node) != NULL)
            found = blocked_on(first, node);
        else if (sc_is_vip(clone->children.at[0]) && !sc_is_disabled(first))
            return NULL;
    }
    return found;
}

static void blocked_forbid(struct run *run, struct action *action, const struct resource *dependent)
{
    if (action == NULL || (action->flags & (ACT_RUNNABLE | ACT_OPTIONAL)) != ACT_RUNNABLE)
        return;
    action->flags &= ~(unsigned)ACT_RUNNABLE;
    action->reason = hf_arena_printf(run->arena, "unrunnable %s stop", dependent->id);
}

/* The instance keeps its role, and needs the monitor for it.  An earlier transition may have cancelled that.
 */
static void blocked_keep_role(struct run *run, struct resource *instance, const struct resource *dependent)
{
    blocked_forbid(run, sc_first_action(instance, TASK_PROMOTE, NULL), dependent);
    for (struct action *action = instance->actions_of[TASK_MONITOR]; action != NULL;
         action = action->next_of_key)
        if (action->task == TASK_CANCEL)
            blocked_forbid(run, action, dependent);
    if (instance->kind == KIND_PRIMITIVE && instance->active.n == 1 && instance->active.at[0]->online &&
        (instance->flags & (RSC_MANAGED | RSC_FAILED)) == RSC_MANAGED &&
        instance->next_role != instance->orig_role)
        sc_resume_monitors(run, instance, instance->active.at[0]);
}

static void blocked_keep_promoted(struct run *run, const struct resource *clone,
                                  const struct resource *instance)
{
    struct action *demotion = sc_first_action(instance, TASK_DEMOTE, NULL);
    const struct resource *dependent;

    if (demotion == NULL || demotion->node == NULL || (demotion->flags & (ACT_PSEUDO | ACT_OPTIONAL)) ||
        (instance->flags & RSC_FAILED))
        return;
    dependent = blocked_dependent(run, clone, demotion->node);
    if (dependent == NULL)
        return;
    blocked_forbid(run, demotion, dependent);
    blocked_forbid(run, sc_first_action(instance, TASK_STOP, NULL), dependent);
    for (int i = 0; i < clone->children.n; i++)
        blocked_keep_role(run, clone->children.at[i], dependent);
}

/* A node without quorum gives up its roles in any case. */
void sc_block_demotions(struct run *run)
{
    for (int i = 0; run->input->probes_first && run->quorate && i < run->resources.n; i++) {
        const struct resource *clone = run->resources.at[i];

        for (int k = 0; clone->kind == KIND_CLONE && k < clone->children.n; k++)
            blocked_keep_promoted(run, clone, clone->children.at[k]);
    }
}

/* --- VIPs that move all the same --- */

static bool blocked_never_ends(struct run *run, struct action *action)
{
    if (action->visit == run->visit || action->rsc == NULL ||
        (action->task != TASK_STOP && action->task != TASK_STOPPED))
        return false;
    action->visit = run->visit;
    if (!(action->flags & ACT_RUNNABLE))
        return true;
    for (struct edge *input = action->before.first; input != NULL; input = input->next)
        if (sc_wants_input(action, input) && blocked_never_ends(run, input->action))
            return true;
    return false;
}

static bool blocked_is_down(struct run *run, const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (blocked_is_down(run, rsc->children.at[i], node))
            return true;
    if (rsc->children.n > 0)
        return false;
    return rsc->active.n > 0 ? (rsc->flags & RSC_FAILED) && sc_nodes_have(&rsc->active, node)
                             : sc_last_failure(run, rsc, node) != NULL;
}

/* A planned move becomes urgent if a proxy or service fails while it waits. */
static bool blocked_is_in_haste(struct run *run, struct resource *clone)
{
    for (int i = 0; i < clone->children.n; i++) {
        const struct resource *instance = clone->children.at[i];
        struct resources companions;

        if (instance->orig_role != ROLE_PROMOTED || instance->active.n == 0)
            continue;
        if (instance->is_in_haste)
            return true;
        if (instance->next_role == ROLE_PROMOTED || !sc_will_run(clone, true))
            continue;
        companions = sc_vip_companions(run, clone);
        for (int k = 0; k < companions.n; k++)
            if (sc_will_run(companions.at[k], false) &&
                blocked_is_down(run, companions.at[k], instance->active.at[0]))
                return true;
    }
    return false;
}

/* The stop of a failed resource is quick, unless it has to wait for a restart that is under way. */
static bool blocked_has_failed(const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (blocked_has_failed(rsc->children.at[i]))
            return true;
    return (rsc->flags & (RSC_FAILED | RSC_START_PENDING)) == RSC_FAILED;
}

static bool blocked_stops_working_service(const struct action *action)
{
    return (action->task == TASK_STOP || action->task == TASK_STOPPED) &&
           !blocked_has_failed(sc_top(action->rsc));
}

static void blocked_release_vip(struct run *run, struct resource *clone)
{
    struct action *demotion = sc_first_action(clone, TASK_DEMOTE, NULL);
    bool is_in_haste = blocked_is_in_haste(run, clone);

    if (demotion == NULL || (demotion->flags & (ACT_RUNNABLE | ACT_OPTIONAL)) != ACT_RUNNABLE)
        return;
    for (struct edge *input = demotion->before.first; input != NULL; input = input->next) {
        run->visit++;
        if (input->action->rsc != NULL && sc_top(input->action->rsc) != clone &&
            sc_wants_input(demotion, input) &&
            (blocked_never_ends(run, input->action) ||
             (is_in_haste && blocked_stops_working_service(input->action))))
            input->flags = AR_NONE;
    }
}

/* A resource that is not blocked itself may have to stay under one that is.  Its VIP would wait for it for
 * ever, although the VIP's other services have already stopped.
 *
 * A VIP that leaves a failed proxy or service does not wait for its working services either.  They take their
 * time to stop, as they do after a move by the guards, and start on the new owner afterwards. */
void sc_release_vips(struct run *run)
{
    for (int i = 0; run->input->probes_first && i < run->resources.n; i++) {
        struct resource *clone = run->resources.at[i];

        if (clone->kind == KIND_CLONE && clone->children.n > 0 && sc_is_vip(clone->children.at[0]))
            blocked_release_vip(run, clone);
    }
}

/* --- unmanaged resources --- */

static bool blocked_is_behind_unmanaged(struct run *run, struct action *action)
{
    if (action->visit == run->visit || action->rsc == NULL)
        return false;
    action->visit = run->visit;
    if (action->task == TASK_STOP && !(action->rsc->flags & RSC_MANAGED))
        return true;
    for (struct edge *input = action->before.first; input != NULL; input = input->next)
        if (sc_wants_input(action, input) && blocked_is_behind_unmanaged(run, input->action))
            return true;
    return false;
}

bool sc_waits_for_unmanaged(struct run *run, struct action *demotion)
{
    run->visit++;
    return run->input->probes_first && blocked_is_behind_unmanaged(run, demotion);
}
