/* proxy_stops.c - keeps a working proxy running until the VIP that follows it has left its node.
 *
 * A colocation alone orders nothing.  When a node goes to standby or shuts down, its proxy would stop at
 * once, and refuse clients for as long as the VIP waits for its other services to stop. */
#include "daemon/sched/model.h"

static bool proxy_stops_will_run(const struct action *action)
{
    return action != NULL && action->node != NULL &&
           (action->flags & (ACT_RUNNABLE | ACT_OPTIONAL | ACT_PSEUDO)) == ACT_RUNNABLE;
}

static void proxy_stops_delay(struct run *run, const struct resource *proxy, struct action *demotion)
{
    struct action *stop =
        proxy->kind == KIND_PRIMITIVE ? sc_first_action(proxy, TASK_STOP, demotion->node) : NULL;

    for (int i = 0; i < proxy->children.n; i++)
        proxy_stops_delay(run, proxy->children.at[i], demotion);
    if (proxy_stops_will_run(stop) && !(proxy->flags & RSC_FAILED))
        sc_order_unless_later(run, &(struct actions){.at = &demotion, .n = 1}, stop);
}

static void proxy_stops_follow(struct run *run, struct resource *clone, struct action *demotion)
{
    struct colocations list = sc_this_with(run, clone);

    for (int i = 0; i < list.n; i++)
        if (sc_is_with_cloned_proxy(list.at[i]))
            proxy_stops_delay(run, list.at[i]->primary, demotion);
}

/* A node without quorum must stop everything in time, so nothing waits there. */
void sc_order_proxy_stops(struct run *run)
{
    for (int i = 0; run->quorate && i < run->resources.n; i++) {
        struct resource *clone = run->resources.at[i];

        for (int k = 0; clone->kind == KIND_CLONE && k < clone->children.n; k++) {
            const struct resource *instance = clone->children.at[k];
            struct action *demotion =
                sc_is_vip(instance) ? sc_first_action(instance, TASK_DEMOTE, NULL) : NULL;

            if (proxy_stops_will_run(demotion))
                proxy_stops_follow(run, clone, demotion);
        }
    }
}
