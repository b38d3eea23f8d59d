/* vip_quorum.c - tells the guard whether corosync's quorum entitles this node to own VIPs. */
#include "daemon/node/quorum/private.h"

/* Two rights to one address are none: where others have leases, quorum is no right any more. */
static bool is_quorum_right(const struct node *node)
{
    bool leases = servers_are_taken(node) || (quorum_needs_lock(node) && !node->quorum->lock.configured);

    return node->corosync_quorate && !leases;
}

/* Members say with each view what they have, and before they agree on it (quorum_begin_view()). */
static bool have_all_spoken(const struct node *node)
{
    return cib_replica_in_sync(node->replica) && cib_replica_agreed(node->replica);
}

void vip_quorum(struct node *node)
{
    bool may = is_quorum_right(node);

    if (node->machines == 0 && !servers_are_taken(node))
        return; /* corosync is about to speak: until then the guard goes by what the last daemon said */
    if (may && !node->quorum->quorum_given && !have_all_spoken(node))
        return; /* a guard that has it keeps it meanwhile */
    node->quorum->quorum_given = may;
    node_effect_add(node, NODE_QUORATE)->level = may;
}

void vip_quorum_settle(struct node *node)
{
    if (!node->quorum->quorum_given && is_quorum_right(node))
        vip_quorum(node);
}
