/* pace.c - decides how often the members of an idle group send a message.
 *
 * Each message keeps corosync's token circulating for a while, which is most of an idle node's work.  The
 * members send fewer if no takeover depends on how soon a node notices that it is cut off.  They cannot be
 * silent, because a hung holdfastd or corosync shows in no other way: the guard keeps renewing its locks.
 *
 * All members must agree on the pace, so it depends only on the CIB and the membership. */
#include "daemon/node/quorum/private.h"

#include "proto/attributes.h"

static bool pace_all_members_publish(const struct node *node, const char *attribute)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (hf_xml_get(node_cib_state(node, node->members[i].id), attribute) == NULL)
            return false;
    return true;
}

/* Only a node with lock servers publishes its view.  Without them, a VIP depends on the pace too. */
static bool pace_may_relax(const struct node *node)
{
    return pace_all_members_publish(node, NODE_LEASE_HOLD) ||
           (node_fencing_enabled(node) && pace_all_members_publish(node, NODE_VIEW_NAME) &&
            !selffence_is_relied_on(node));
}

void pace_settle(struct node *node, bool members_support)
{
    bool relaxed = members_support && pace_may_relax(node);

    if (relaxed != cib_replica_is_relaxed(node->replica))
        node_replica_step(node, &(struct cib_event){.type = CIB_EVENT_PACE, .relaxed = relaxed});
}
