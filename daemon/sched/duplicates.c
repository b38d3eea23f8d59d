/* duplicates.c - lets one instance keep running when the history shows a resource on several nodes.
 *
 * By default, all instances are stopped.  That is a needless outage in the two cases here, unless the
 * administrator has chosen a policy with multiple-active. */
#include "daemon/sched/takeover.h"

/* After a short pause, the old owner of a gated resource stops its silent instance by itself.  The successor
 * has the lock. */
static void duplicates_keep_successor(struct run *run, struct resource *rsc)
{
    rsc->multiply = MULTI_UNEXPECTED;
    sc_ban_role(run, SC_LOCK_LOST, rsc, rsc->stopping_on, false);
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
        if (rsc->active.n < 2 || sc_attr(&rsc->meta, "multiple-active") != NULL)
            continue;
        if (rsc->stopping_on != NULL && sc_is_gated(rsc))
            duplicates_keep_successor(run, rsc);
        else if (run->input->probes_first && sc_is_unit(rsc) &&
                 (rsc->flags & (RSC_MANAGED | RSC_FAILED)) == RSC_MANAGED)
            duplicates_keep_unit(run, rsc);
    }
}
