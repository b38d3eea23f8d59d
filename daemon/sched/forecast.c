/* forecast.c - see forecast.h.
 *
 * timed_wait.c knows how long each resource is held on a lost node.  A resource also cannot start elsewhere
 * before the resources that it depends on, so it inherits the longest of their waits. */
#include "daemon/sched/forecast.h"

#include "daemon/sched/model.h"

static int64_t longer(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static int64_t wait_for(struct run *run, const struct node *node, struct resource *rsc);

/* The longest wait among the primitives of rsc that run on the node. */
static int64_t wait_for_members(struct run *run, const struct node *node, struct resource *rsc)
{
    int64_t ms = SCHED_NO_WAIT;

    if (rsc->kind == KIND_PRIMITIVE)
        return sc_nodes_have(&rsc->active, node) ? wait_for(run, node, rsc) : ms;
    for (int i = 0; i < rsc->children.n; i++)
        ms = longer(ms, wait_for_members(run, node, rsc->children.at[i]));
    return ms;
}

static bool is_mandatory_start(const struct ordering *order)
{
    return order->first_rsc != NULL && (order->then_task == TASK_START || order->then_task == TASK_PROMOTE) &&
           (order->flags & (AR_UNRUNNABLE_FIRST_BLOCKS | AR_ASYMMETRIC)) != 0;
}

/* The longest wait among the resources that rsc itself names or follows, ignoring its group or clone. */
static int64_t wait_for_prerequisites(struct run *run, const struct node *node, const struct resource *rsc)
{
    const struct resource *parent = rsc->parent;
    int64_t ms = SCHED_NO_WAIT;

    for (int i = 0; i < rsc->orderings.n; i++) {
        const struct ordering *order = &run->orderings.at[rsc->orderings.at[i]];

        if (is_mandatory_start(order))
            ms = longer(ms, wait_for_members(run, node, order->first_rsc));
    }
    for (int i = 0; i < rsc->this_with.n; i++)
        if (rsc->this_with.at[i]->score >= SC_INFINITY && (rsc->this_with.at[i]->flags & COLOC_EXPLICIT))
            ms = longer(ms, wait_for_members(run, node, rsc->this_with.at[i]->primary));
    for (int i = 1; parent != NULL && parent->kind == KIND_GROUP && i < parent->children.n; i++)
        if (parent->children.at[i] == rsc)
            ms = longer(ms, wait_for_members(run, node, parent->children.at[i - 1]));
    return ms;
}

static int64_t wait_for(struct run *run, const struct node *node, struct resource *rsc)
{
    int64_t ms;

    if (rsc->forecast_on == node)
        return rsc->forecast_ms;
    ms = sc_takeover_stop_ms(run, node, rsc);
    rsc->forecast_on = node;
    rsc->forecast_ms = ms; /* breaks cycles */
    for (const struct resource *at = rsc; at != NULL; at = at->parent)
        ms = longer(ms, wait_for_prerequisites(run, node, at));
    rsc->forecast_ms = ms;
    return ms;
}

int64_t sched_forecast_stop_ms(struct sched_output *output, const struct status_resource *instance)
{
    struct resource *rsc = (struct resource *)instance->source;

    return rsc->active.n > 0 ? wait_for(&output->run, rsc->active.at[0], rsc) : SCHED_NO_WAIT;
}
