/* unknown_primary.c - keeps a resource running until the one that it is colocated with has been probed.
 *
 * A resource without a history counts as stopped, so the plan stops what must run beside it.  The probe
 * usually finds it running, which aborts that plan.  Without an order constraint, the stops would have begun
 * by then. */
#include "daemon/sched/model.h"

struct waiters {
    struct run *run;
    struct action *probe;
    struct names seen;
};

static void delay_dependents_of(struct waiters *waiters, const struct resource *primary);

static void delay_task(struct waiters *waiters, struct resource *rsc, enum task task)
{
    struct action *action = sc_find_action(rsc, sc_key(task), waiters->probe->node);

    if (action != NULL)
        sc_order_actions(waiters->run, waiters->probe, action, AR_ORDERED);
}

static void delay_resource(struct waiters *waiters, struct resource *rsc)
{
    if (sc_names_get(&waiters->seen, rsc->id) != NULL)
        return;
    sc_names_put(waiters->run, &waiters->seen, rsc->id, rsc, false);
    for (int i = 0; i < rsc->children.n; i++)
        delay_resource(waiters, rsc->children.at[i]);
    if (rsc->kind != KIND_PRIMITIVE || (rsc->flags & RSC_FAILED) ||
        !sc_nodes_have(&rsc->active, waiters->probe->node))
        return;
    delay_task(waiters, rsc, TASK_DEMOTE);
    delay_task(waiters, rsc, TASK_STOP);
    delay_dependents_of(waiters, rsc);
}

static void delay_dependents_of(struct waiters *waiters, const struct resource *primary)
{
    for (; primary != NULL; primary = primary->parent)
        for (int i = 0; i < primary->with_this.n; i++)
            if (primary->with_this.at[i]->score > 0)
                delay_resource(waiters, primary->with_this.at[i]->dependent);
}

/* A renamed resource restarts in any case, and its probe waits for those stops (removed.c). */
void sc_order_colocated_after_probe(struct run *run, struct action *probe)
{
    if (run->input->probes_first && run->quorate && probe->node != NULL && probe->node->running.n > 0 &&
        sc_predecessor_stops(run, probe->rsc, probe->node).n == 0)
        delay_dependents_of(&(struct waiters){.run = run, .probe = probe}, probe->rsc);
}
