/* proxy_stops.c - orders the stops of a proxy so that clients do not wait for them.
 *
 * A working proxy runs until the VIP that follows it has left its node.  A colocation alone orders nothing.
 * When a node goes to standby or shuts down, its proxy would stop at once, and refuse clients for as long as
 * the VIP waits for its other services to stop.
 *
 * A clone usually starts no instance before all of its stops have finished.  The stop of a proxy waits for
 * open connections, so it delays only a start on the same node. */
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

static bool proxy_stops_are_independent(const struct resource *clone)
{
    const struct resource *proxy = clone->children.n > 0 ? clone->children.at[0] : NULL;

    return proxy != NULL && sc_ieq(proxy->provider, "holdfast") &&
           (sc_eq(proxy->type, "haproxy") || sc_eq(proxy->type, "nginx")) && !clone->clone->ordered &&
           !(clone->flags & (RSC_PROMOTABLE | RSC_UNIQUE | RSC_NOTIFY));
}

bool sc_order_proxy_instances(struct run *run, struct resource *clone)
{
    if (!proxy_stops_are_independent(clone))
        return false;
    for (int i = 0; i < clone->children.n; i++)
        for (int k = 0; clone->children.at[i]->active.n > 0 && k < clone->children.n; k++)
            if (k != i)
                sc_order(run, clone->children.at[i], TASK_STOP, clone->children.at[k], TASK_START,
                         AR_IF_REQUIRED_ON_SAME_NODE);
    return true;
}

static bool proxy_stops_must_leave(const struct run *run, const struct resource *instance)
{
    const struct node *node = instance->active.n > 0 ? instance->active.at[0] : NULL;

    return node != NULL && (instance->flags & RSC_MANAGED) && !sc_available(run, node, NULL, false);
}

static int proxy_stops_compare(const void *a, const void *b, void *run)
{
    int difference = proxy_stops_must_leave(run, a) - proxy_stops_must_leave(run, b);

    return difference != 0 ? difference : sc_compare_instances(a, b, run);
}

void sc_put_leaving_proxies_last(struct run *run, struct resource *clone)
{
    if (proxy_stops_are_independent(clone))
        sc_sort(clone->children.at, clone->children.n, proxy_stops_compare, run);
}
