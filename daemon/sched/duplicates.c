/* duplicates.c - lets one instance keep running when the history shows a resource on several nodes.
 *
 * By default, all instances are stopped.  That is a needless outage in the cases here, unless the
 * administrator has chosen a policy with multiple-active. */
#include <stdlib.h>

#include "daemon/sched/takeover.h"

enum { SUCCESSION_S = 5 }; /* more than the clocks of two nodes should differ */

/* After a short pause, the old owner of a gated resource stops its silent instance by itself.  The successor
 * has the lock. */
static void duplicates_keep_successor(struct run *run, struct resource *rsc, struct node *former)
{
    rsc->multiply = MULTI_UNEXPECTED;
    sc_ban_role(run, SC_LOCK_LOST, rsc, former, false);
}

static int64_t duplicates_started_at(struct run *run, const struct resource *rsc, const struct node *node)
{
    const struct past_op *last = sc_last_change(sc_instance_history(run, node, rsc));

    return last != NULL && last->task == TASK_START ? sc_xml_long(last->xml, "last-rc-change", 0) : 0;
}

/* A daemon that returns reports its old instance just before it stops it.  The later start has taken the
 * lock. */
static struct node *duplicates_former_owner(struct run *run, const struct resource *rsc)
{
    int64_t first, second;

    if (rsc->stopping_on != NULL || rsc->active.n != 2 || rsc->parent != NULL)
        return rsc->stopping_on;
    first = duplicates_started_at(run, rsc, rsc->active.at[0]);
    second = duplicates_started_at(run, rsc, rsc->active.at[1]);
    if (first == 0 || second == 0 || llabs(first - second) < SUCCESSION_S || !rsc->active.at[0]->online ||
        !rsc->active.at[1]->online)
        return NULL;
    return rsc->active.at[first < second ? 0 : 1];
}

/* An instance counts as promoted until its demotion has ended, so it could win against its successor. */
static void duplicates_keep_promoted_successor(struct run *run, struct resource *clone)
{
    struct node *former = NULL;
    bool has_successor = false;

    for (int i = 0; i < clone->children.n; i++) {
        struct resource *instance = clone->children.at[i];

        if (instance->children.n > 0 || instance->active.n != 1 || !sc_is_gated(instance))
            continue;
        if (instance->under_way == TASK_DEMOTE)
            former = instance->active.at[0];
        else if (instance->orig_role == ROLE_PROMOTED)
            has_successor = true;
    }
    if (former != NULL && has_successor)
        sc_ban_role(run, SC_LOCK_LOST, clone, former, true);
}

/* A node normally stops a second instance of a unit without recording it.  It cannot do so while the owner
 * is being probed too, as after a refresh or a maintenance.  The outcome must not depend on that race. */
static void duplicates_keep_unit(struct run *run, struct resource *rsc)
{
    for (int i = 0; i < rsc->active.n; i++)
        if (!rsc->active.at[i]->online || rsc->active.at[i]->unclean)
            return;
    rsc->multiply = MULTI_UNEXPECTED;
    for (int i = 0; i < rsc->active.n; i++) {
        struct node *node = rsc->active.at[i];

        if (node != rsc->stopping_on && sc_placement(&rsc->allowed, node) != NULL &&
            sc_was_started_on(rsc, node))
            sc_score_node(run, rsc, node, rsc->stickiness > 0 ? rsc->stickiness : 1, SC_NOTE_STICKINESS);
    }
}

void sc_resolve_duplicates(struct run *run, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        if (rsc->kind == KIND_GROUP)
            sc_resolve_duplicates(run, &rsc->children);
        else if (rsc->kind == KIND_CLONE && (rsc->flags & RSC_PROMOTABLE))
            duplicates_keep_promoted_successor(run, rsc);
        if (rsc->active.n < 2 || sc_attr(&rsc->meta, "multiple-active") != NULL)
            continue;
        if (sc_is_gated(rsc) && duplicates_former_owner(run, rsc) != NULL)
            duplicates_keep_successor(run, rsc, duplicates_former_owner(run, rsc));
        else if (run->input->probes_first && sc_is_unit(rsc) &&
                 (rsc->flags & (RSC_MANAGED | RSC_FAILED)) == RSC_MANAGED)
            duplicates_keep_unit(run, rsc);
    }
}
