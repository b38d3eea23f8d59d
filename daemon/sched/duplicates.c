/* duplicates.c - lets one instance keep running when the history shows a resource on several nodes.
 *
 * By default, all instances are stopped.  That is a needless outage in the cases here, unless the
 * administrator has chosen a policy with multiple-active. */
#include "daemon/sched/takeover.h"

/* After a short pause, the old owner of a gated resource stops its silent instance by itself.  The successor
 * has the lock. */
static void duplicates_keep_successor(struct run *run, struct resource *rsc)
{
    rsc->multiply = MULTI_UNEXPECTED;
    sc_ban_role(run, SC_LOCK_LOST, rsc, rsc->stopping_on, false);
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
        if (rsc->stopping_on != NULL && sc_is_gated(rsc))
            duplicates_keep_successor(run, rsc);
        else if (run->input->probes_first && sc_is_unit(rsc) &&
                 (rsc->flags & (RSC_MANAGED | RSC_FAILED)) == RSC_MANAGED)
            duplicates_keep_unit(run, rsc);
    }
}
