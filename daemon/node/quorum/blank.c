/* blank.c - withholds quorum from one of two nodes that has lost its state, until it reaches the other.
 *
 * corosync considers both halves of such a cluster quorate, and only the lock breaks the tie.  A node with an
 * empty disk does not know that the cluster already uses lock servers (lock_servers.c).  If it had quorum, a
 * restore of the configuration would start everything a second time. */
#include "daemon/node/quorum/private.h"

static bool blank_may_have_rival(const struct node *node)
{
    if (node->n_names == 1 || node->n_names > 2)
        return false;
    for (size_t i = 0; i < node->n_names; i++) {
        uint32_t id = node->names[i].id;

        if (id != node->self && (node_is_heard(node, id) || node_left_cleanly(node, id)))
            return false;
    }
    return true;
}

bool blank_is_waiting(const struct node *node)
{
    return cib_replica_generation(node->replica) == 0 && servers_are_expected(node) &&
           !node->quorum->lock.configured && blank_may_have_rival(node);
}

void blank_settle(struct node *node)
{
    if (node->quorum->was_blank == blank_is_waiting(node))
        return;
    node->quorum->was_blank = !node->quorum->was_blank;
    quorum_changed(node);
}
