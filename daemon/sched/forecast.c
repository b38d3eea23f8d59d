/* forecast.c - see forecast.h.
 *
 * timed_wait.c knows how long each resource is held on a lost node.  A resource also cannot start elsewhere
 * before the resources that it depends on, so it inherits the longest of their waits. */
#include "daemon/sched/forecast.h"

#include "daemon/sched/model.h"

struct walk {
    struct run *run;
    const struct node *node;
    xmlHashTable *stranded; /* if set, only these instances cause a wait, and it has no end */
};

static int64_t longer(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static int64_t wait_for(const struct walk *walk, struct resource *rsc);

/* The longest wait among the primitives of rsc that run on the node. */
static int64_t wait_for_members(const struct walk *walk, struct resource *rsc)
{
    int64_t ms = SCHED_NO_WAIT;

    if (rsc->kind == KIND_PRIMITIVE)
        return sc_nodes_have(&rsc->active, walk->node) ? wait_for(walk, rsc) : ms;
    for (int i = 0; i < rsc->children.n; i++)
        ms = longer(ms, wait_for_members(walk, rsc->children.at[i]));
    return ms;
}

static bool is_mandatory_start(const struct ordering *order)
{
    return order->first_rsc != NULL && (order->then_task == TASK_START || order->then_task == TASK_PROMOTE) &&
           (order->flags & (AR_UNRUNNABLE_FIRST_BLOCKS | AR_ASYMMETRIC)) != 0;
}

/* The longest wait among the resources that rsc itself names or follows, ignoring its group or clone. */
static int64_t wait_for_prerequisites(const struct walk *walk, const struct resource *rsc)
{
    int64_t ms = SCHED_NO_WAIT;

    for (int i = 0; i < rsc->orderings.n; i++) {
        const struct ordering *order = &walk->run->orderings.at[rsc->orderings.at[i]];

        if (is_mandatory_start(order))
            ms = longer(ms, wait_for_members(walk, order->first_rsc));
    }
    for (int i = 0; i < rsc->this_with.n; i++)
        if (rsc->this_with.at[i]->score >= SC_INFINITY && (rsc->this_with.at[i]->flags & COLOC_EXPLICIT))
            ms = longer(ms, wait_for_members(walk, rsc->this_with.at[i]->primary));
    return ms;
}

static int64_t own_wait(const struct walk *walk, struct resource *rsc)
{
    if (walk->stranded == NULL)
        return sc_takeover_stop_ms(walk->run, walk->node, rsc);
    return xmlHashLookup(walk->stranded, BAD_CAST rsc->id) != NULL ? SCHED_NO_END : SCHED_NO_WAIT;
}

/* A group starts only when all its members have stopped. */
static int64_t wait_for_group(const struct walk *walk, const struct resource *rsc)
{
    const struct resource *group = rsc->parent;
    int64_t ms = SCHED_NO_WAIT;

    for (int i = 0; group != NULL && group->kind == KIND_GROUP && i < group->children.n; i++) {
        if (i > 0 && group->children.at[i] == rsc)
            ms = longer(ms, wait_for_members(walk, group->children.at[i - 1]));
        if (rsc == group->children.at[0] && sc_nodes_have(&group->children.at[i]->active, walk->node))
            ms = longer(ms, own_wait(walk, group->children.at[i]));
    }
    return ms;
}

static int64_t wait_for(const struct walk *walk, struct resource *rsc)
{
    struct forecast *known = walk->stranded != NULL ? &rsc->stranding : &rsc->forecast;
    int64_t ms;

    if (known->on == walk->node)
        return known->ms;
    ms = own_wait(walk, rsc);
    *known = (struct forecast){walk->node, ms}; /* breaks cycles */
    ms = longer(ms, wait_for_group(walk, rsc));
    for (const struct resource *at = rsc; at != NULL; at = at->parent)
        ms = longer(ms, wait_for_prerequisites(walk, at));
    known->ms = ms;
    return ms;
}

static int64_t wait_for_instance(struct sched_output *output, const struct status_resource *instance,
                                 xmlHashTable *stranded)
{
    struct resource *rsc = (struct resource *)instance->source;

    if (rsc->active.n == 0)
        return SCHED_NO_WAIT;
    return wait_for(&(struct walk){&output->run, rsc->active.at[0], stranded}, rsc);
}

int64_t sched_forecast_stop_ms(struct sched_output *output, const struct status_resource *instance)
{
    return wait_for_instance(output, instance, NULL);
}

void sched_forecast_strand(xmlHashTable *stranded, const struct status_resource *instance)
{
    xmlHashAddEntry(stranded, BAD_CAST((const struct resource *)instance->source)->id, stranded);
}

bool sched_forecast_is_stranded(struct sched_output *output, const struct status_resource *instance,
                                xmlHashTable *stranded)
{
    return wait_for_instance(output, instance, stranded) == SCHED_NO_END;
}
