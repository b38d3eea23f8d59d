/* vip_orders.c - the orders that this node gives its guard directly: a VIP's priority, and when to release
 * it. */
#include "daemon/cib/colocated.h"
#include "daemon/node/local/vip_list.h"

enum { RELEASE_MS = 500 }; /* for the agent to demote a VIP, before the guard is told directly */

void vip_order_priority(struct node *node, const struct vip *vip)
{
    struct node_effect *effect;

    if ((vip->priority < 0 && !vip->abstains) || !vip->there ||
        (vip->awaits_start && vip->priority > 0 && !vip->abstains))
        return;
    effect = node_effect_add(node, NODE_VIP_PRIORITY);
    effect->resource = hf_strdup(vip->resource);
    effect->level = vip->abstains ? 0 : vip->priority;
    effect->interval_ms = (uint32_t)vip->rank;
    effect->ticket = vip->flags | (vip->bids_last ? VIP_BIDS_LAST : 0);
}

void vip_priority(struct node *node, const struct node_message *message)
{
    struct vip *vip = vip_ensure(node, message->text);
    int rank = message->status % NODE_RANK_FLAGS;
    unsigned flags = (unsigned)(message->status / NODE_RANK_FLAGS) & UINT8_MAX & ~(unsigned)VIP_RELEASE;

    if (vip->priority == message->rc && vip->rank == rank && vip->flags == flags)
        return;
    vip->priority = message->rc;
    vip->rank = rank;
    vip->flags = flags;
    vip_order_priority(node, vip);
}

/* A node may leave in maintenance without stopping a deleted VIP.  Its guard must not take the address over
 * when the owner releases it, because a new VIP may have that address under another lock. */
void vip_abstain_if_deleted(struct node *node, struct vip *vip)
{
    bool abstains = vip->there && !vip->promoted &&
                    cib_document_find(cib_replica_document(node->replica), vip->resource) == NULL &&
                    started_with(node, vip->resource) != NULL;

    if (abstains == vip->abstains || !cib_replica_in_sync(node->replica))
        return;
    vip->abstains = abstains;
    vip_order_priority(node, vip);
}

/* A guard without a lock has no lease whose end would show that it hangs, so a promotion tests it.  A
 * demotion gets more time with many VIPs, because the agents queue up, and name the successors. */
void vip_note_action(struct node *node, const struct operation *action)
{
    struct vip *vip = vip_find(node, action->resource);

    if (vip != NULL && !vip->promoted && strcmp(action->task, "promote") == 0)
        node_effect_add(node, NODE_TEST_GUARD);
    if (vip != NULL && vip->promoted && vip->release_at == 0 && strcmp(action->task, "demote") == 0)
        vip->release_at = node->now + RELEASE_MS + (int64_t)node->local->vips->n * LOOKED_AT_PER_MS;
}

void vip_leave(struct node *node, const char *resource)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(node_cib(node));

    for (size_t i = 0; i < node->local->vips->n; i++) {
        struct vip *vip = &node->local->vips->list[i];

        if (vip->promoted && !(vip->flags & VIP_UNRIVALLED) && colocated_with(sets, resource, vip->resource))
            vip->release_at = node->now;
    }
}

/* The agent only passes the order on, so a runner that hangs or cannot start processes must not keep the VIP
 * here. */
void vip_release_if_overdue(struct node *node, struct vip *vip)
{
    if (vip->release_at == 0 || vip->release_at > node->now)
        return;
    vip->release_at = 0;
    node_log(node, LOG_NOTICE, "%s should have left this node by now; asking the guard directly",
             vip->resource);
    vip->flags |= VIP_RELEASE;
    vip_order_priority(node, vip);
    vip->flags &= ~(unsigned)VIP_RELEASE;
    vip_order_priority(node, vip);
}

/* The guard of such a node still bids, although late, and its proxy may well work. */
static bool is_any_daemon_missing(const struct node *node)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (node_is_heard(node, node->names[i].id) && !node_is_member(node, node->names[i].id) &&
            !node_left_cleanly(node, node->names[i].id))
            return true;
    return false;
}

/* The coordinator knows no better node, so it promotes the VIP here although the proxy is down. */
void vip_order_last_bids(struct node *node)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    struct vips *vips = node->local->vips;
    bool has_rival = vips->n > 0 && is_any_daemon_missing(node);

    if (!has_rival && !vips->has_last_bids)
        return;
    vips->has_last_bids = has_rival;
    for (struct vip *vip = vips->list; vip < vips->list + vips->n; vip++) {
        bool bids_last = has_rival && conditions_lack_proxy(node, &sets, vip->resource);

        if (bids_last == vip->bids_last)
            continue;
        vip->bids_last = bids_last;
        vip_order_priority(node, vip);
    }
}
