/* order_cycles.c - finds an order constraint that makes resources wait for each other.
 *
 * Such a constraint does no harm while they run, and blocks them at their first restart or move.  It is only
 * reported, because nobody can tell which of the orders is the wrong one. */
#include "daemon/sched/model.h"

/* Walks back from the first action of an ordering, through everything that must be done before it. */
struct walk {
    struct run *run;
    const struct ordering *ordering;
    int mark;
};

static bool is_upward(enum task task)
{
    return task == TASK_START || task == TASK_PROMOTE;
}

static bool walk_from_end(const struct walk *walk, struct resource *rsc, enum task task);

static struct resource *previous_member(const struct resource *rsc)
{
    const struct resource *group = rsc->parent;

    for (int i = 1;
         group != NULL && group->kind == KIND_GROUP && group->group_ordered && i < group->children.n; i++)
        if (group->children.at[i] == rsc)
            return group->children.at[i - 1];
    return NULL;
}

static bool walk_from_beginning(const struct walk *walk, struct resource *rsc, enum task task)
{
    int *mark = &rsc->cycle_marks.begun[task == TASK_PROMOTE];
    struct resource *previous;

    if (rsc == walk->ordering->then_rsc && task == walk->ordering->then_task)
        return true;
    if (*mark == walk->mark)
        return false;
    *mark = walk->mark;
    for (int i = 0; i < rsc->orderings.n; i++) {
        const struct ordering *before = &walk->run->orderings.at[rsc->orderings.at[i]];

        if (before->then_task == task && before->first_rsc != NULL && is_upward(before->first_task) &&
            walk_from_end(walk, before->first_rsc, before->first_task))
            return true;
    }
    previous = previous_member(rsc);
    return (previous != NULL && walk_from_end(walk, previous, task)) ||
           (rsc->parent != NULL && walk_from_beginning(walk, rsc->parent, task)) ||
           (task == TASK_PROMOTE && walk_from_end(walk, rsc, TASK_START));
}

static bool walk_from_end(const struct walk *walk, struct resource *rsc, enum task task)
{
    int *mark = &rsc->cycle_marks.ended[task == TASK_PROMOTE];

    if (*mark == walk->mark)
        return false;
    *mark = walk->mark;
    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        if (walk_from_end(walk, rsc->children.at[i], task))
            return true;
    return walk_from_beginning(walk, rsc, task);
}

/* A chain in which each order follows the previous one needs no walk, so it takes linear time. */
void sc_find_order_cycle(struct run *run, const char *id, int from)
{
    for (int i = from; run->order_cycle == NULL && i < run->orderings.n; i++) {
        const struct ordering *ordering = &run->orderings.at[i];

        if (ordering->first_rsc == NULL || ordering->then_rsc == NULL || !is_upward(ordering->first_task) ||
            !is_upward(ordering->then_task) || ordering->first_rsc == ordering->then_rsc)
            continue;
        sc_top(ordering->first_rsc)->cycle_marks.precedes_any = true;
        if (!sc_top(ordering->then_rsc)->cycle_marks.precedes_any ||
            !walk_from_end(&(struct walk){run, ordering, i + 1}, ordering->first_rsc, ordering->first_task))
            continue;
        run->order_cycle =
            hf_arena_printf(run->arena,
                            "constraint %s contradicts another order or a group: %s and %s would "
                            "wait for each other at their next start",
                            id, ordering->first_rsc->id, ordering->then_rsc->id);
        sc_warn(run, "%s", run->order_cycle);
    }
}

const char *sched_order_cycle(const struct sched_output *output)
{
    return output->run.order_cycle;
}
