/* vip_calls.c - calls for a VIP whose owner has no holdfastd, once another node is ready to serve it.
 *
 * No message reaches that owner, so the call is a lock that its guard watches (daemon/guard/calls.c). */
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"

static bool vip_calls_have(const struct vip_calls *calls, const char *lock)
{
    for (size_t i = 0; i < calls->count; i++)
        if (strcmp(calls->locks[i], lock) == 0)
            return true;
    return false;
}

static void vip_calls_order(struct node *node, const char *lock, bool wanted)
{
    struct node_effect *effect = node_effect_add(node, wanted ? NODE_WANT_LOCK : NODE_UNWANT_LOCK);

    effect->resource = hf_strdup(lock);
    effect->level = 1; /* nothing runs under it */
}

static void vip_calls_replace(struct node *node, const struct vip_calls *next)
{
    struct vip_calls *calls = &node->coordinator->calls;

    for (size_t i = 0; i < calls->count; i++)
        if (!vip_calls_have(next, calls->locks[i]))
            vip_calls_order(node, calls->locks[i], false);
    for (size_t i = 0; i < next->count; i++)
        if (!vip_calls_have(calls, next->locks[i]))
            vip_calls_order(node, next->locks[i], true);
    *calls = *next;
}

static bool vip_calls_lacks_daemon(const struct node *node, const struct sched_promotion *instance)
{
    return cib_transient(cib_node_state(node_cib(node), instance->node), NODE_LEFT_ALONE) != NULL;
}

static bool vip_calls_has_taker(const struct node *node, const struct sched_promotion *list, int count,
                                const struct sched_promotion *owner)
{
    for (const struct sched_promotion *other = list; other < list + count; other++)
        if (strcmp(other->resource, owner->resource) == 0 && other->active && other->score >= 0 &&
            other->is_ready && !other->has_fault && !vip_calls_lacks_daemon(node, other))
            return true;
    return false;
}

/* A node without its daemon cannot report that it has taken a VIP. */
static bool vip_calls_may_own(const struct sched_promotion *list, int count,
                              const struct sched_promotion *instance)
{
    for (const struct sched_promotion *other = list; other < list + count && !instance->owns; other++)
        if (other->owns && strcmp(other->resource, instance->resource) == 0)
            return false;
    return true;
}

void vip_calls_planned(struct node *node, const struct sched_output *plan)
{
    int count;
    const struct sched_promotion *list = sched_promotions(plan, &count);
    struct vip_calls next = {0};

    for (const struct sched_promotion *own = list; own < list + count && next.count < VIP_CALLS_MAX; own++) {
        if (!vip_is(own->class_, own->provider, own->type) || !sched_status(plan)->have_quorum ||
            !vip_calls_lacks_daemon(node, own) || !vip_calls_may_own(list, count, own) ||
            !vip_calls_has_taker(node, list, count, own))
            continue;
        vip_call_lock(next.locks[next.count], own->resource);
        next.count += !vip_calls_have(&next, next.locks[next.count]);
    }
    if (quorum_own_lock(node)->configured)
        vip_calls_replace(node, &next);
}

/* A call ends with its coordinator's term, even if an earlier daemon has made it. */
void vip_calls_locks(struct node *node, const struct node_own_lock *locks, size_t count)
{
    if (node->controller == NULL)
        node->coordinator->calls.count = 0;
    for (size_t i = 0; i < count; i++)
        if (locks[i].owned && vip_is_call_lock(locks[i].name) &&
            !vip_calls_have(&node->coordinator->calls, locks[i].name))
            vip_calls_order(node, locks[i].name, false);
}
