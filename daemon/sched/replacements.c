/* replacements.c - keeps a new resource from starting while a deleted one with the same agent still runs.
 *
 * One change can give a resource another id, other parameters and another node.  Nothing then shows that both
 * use the same disk, except that they have the same agent and that the new one has never run. */
#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"

static bool has_same_agent(const struct resource *one, const struct resource *other)
{
    return sc_eq(one->type, other->type) && sc_eq(one->class_, other->class_) &&
           (one->provider == NULL ? other->provider == NULL : sc_eq(one->provider, other->provider));
}

bool sc_may_be_replacement(struct run *run, const struct resource *rsc)
{
    if (!run->input->probes_first || rsc->active.n > 0 || !sc_is_exclusive(run, rsc, false))
        return false;
    for (int i = 0; i < run->nodes.n; i++) {
        const struct past_op *last = sc_last_change(sc_instance_history(run, run->nodes.at[i], rsc));

        if (last != NULL && !sc_eq(sc_op_says(last, OP_TASK), "monitor"))
            return false;
    }
    return true;
}

static void block_start(struct action *start, const char *reason)
{
    start->flags &= ~(unsigned)ACT_RUNNABLE;
    start->reason = reason;
    start->cause.kind = DUE_TO_DELETED;
}

static void order_after_stop(struct run *run, struct resource *old, struct action *start)
{
    struct actions stops = sc_find_actions(run, old, sc_key(TASK_STOP), NULL, false);

    if ((old->flags & RSC_BLOCKED) || old->active.at[0]->maintenance)
        block_start(start, hf_arena_printf(
                               run->arena,
                               "the deleted resource %s, which has the same agent and has not stopped on %s",
                               old->id, old->active.at[0]->name));
    for (int i = 0; i < stops.n; i++)
        sc_order_actions(run, stops.at[i], start, AR_ORDERED);
}

/* The agents of the resources that such a node is looking for are unknown. */
static bool is_any_node_searching(const struct run *run)
{
    for (int i = 0; i < run->nodes.n; i++) {
        const struct node *node = run->nodes.at[i];

        if (node->online && sc_attr(&node->attrs, HISTORY_SEARCHING) != NULL)
            return true;
    }
    return false;
}

static void order_new_resources(struct run *run, const struct resources *deleted,
                                const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        struct action *start = rsc->kind == KIND_PRIMITIVE && rsc->active.n == 0 && rsc->assigned != NULL
                                   ? sc_find_action(rsc, sc_key(TASK_START), rsc->assigned)
                                   : NULL;

        order_new_resources(run, deleted, &rsc->children);
        if (start == NULL || !sc_may_be_replacement(run, rsc))
            continue;
        if (is_any_node_searching(run))
            block_start(start, "a deleted resource that is being probed");
        for (int k = 0; k < deleted->n; k++)
            if (has_same_agent(rsc, deleted->at[k]))
                order_after_stop(run, deleted->at[k], start);
    }
}

void sc_order_replacements(struct run *run)
{
    struct resources deleted = {0};

    for (int i = 0; i < run->resources.n && run->input->probes_first; i++) {
        struct resource *rsc = run->resources.at[i];

        if ((rsc->flags & RSC_REMOVED) && rsc->kind == KIND_PRIMITIVE && rsc->active.n > 0)
            SC_PUSH(run, &deleted, rsc);
    }
    if (deleted.n > 0 || is_any_node_searching(run))
        order_new_resources(run, &deleted, &run->resources);
}
