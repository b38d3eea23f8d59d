/* drain.c - how long a lost machine may take to stop its resources. */
#include "daemon/node/quorum/private.h"

enum { DECIDE_MS = 1000 }; /* time for a partition without quorum to begin stopping resources */

/* In a partial partition, corosync spends several rounds trying to keep all nodes.  The excluded node learns
 * the outcome long after the others. */
enum { PARTIAL_ROUNDS = 3 };

static int64_t drain_rounds(const struct node *node)
{
    return node->n_names > 2 ? PARTIAL_ROUNDS : 1;
}

int64_t drain_notice_ms(const struct node *node)
{
    return node->notice_ms * drain_rounds(node);
}

/* The other machine's timeouts may be longer, for example halfway through a change.  It then takes longer to
 * notice a partition, and its margins for a silent corosync add up to half of the difference (silence.c). */
static int64_t drain_lag_ms(const struct node *node, uint32_t id)
{
    int64_t notice_ms = 0, longer_by;

    hf_parse_int64(hf_xml_get(node_cib_state(node, id), NODE_NOTICE), &notice_ms);
    longer_by = notice_ms > node->notice_ms && notice_ms <= UINT32_MAX ? notice_ms - node->notice_ms : 0;
    return longer_by * drain_rounds(node) + longer_by / 2;
}

int64_t drain_reaction_ms(const struct node *node, uint32_t id)
{
    return drain_notice_ms(node) + drain_lag_ms(node, id) + 2 * (int64_t)node->quorum->lock.lease_ms +
           DECIDE_MS;
}

/* Without fencing, only waiting ensures that an unreachable machine has stopped.  By then it has noticed the
 * loss of the lock or quorum, and has either stopped its resources or been reset by its watchdog. */
static void wait_for_takeover(struct node *node, int64_t ms)
{
    if (node->quorum->takeover_at < node->now + ms)
        node->quorum->takeover_at = node->now + ms;
}

/* Whether a configured node is missing and did not leave cleanly.  The lock of a node with a claim includes
 * the drain time. */
static bool is_missing_any(const struct node *node)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (!node_is_member(node, node->names[i].id) && !node_left_cleanly(node, node->names[i].id) &&
            hf_xml_get(node_cib_state(node, node->names[i].id), NODE_LEASE_HOLD) == NULL)
            return true;
    return false;
}

/* The previous owner may have only just lost the lock, and may still be stopping its resources. */
void drain_lock_gained(struct node *node)
{
    node->quorum->lock_gained_at = node->now;
    if (is_missing_any(node))
        wait_for_takeover(node, node->quorum->lock.drain_ms);
}

/* A lost machine may have been in a majority until now, together with machines whose daemons cannot say so.
 */
void drain_majority_gained(struct node *node)
{
    if (node->n_names > 2)
        node->quorum->majority_gained_at = node->now;
}

/* A machine that kept the lock after it was lost had no reason to stop anything until it lost the lock too.
 * Of drain_reaction_ms(), only the time to notice and one lease have passed by then. */
int64_t drain_counts_from(const struct node *node, int64_t lost_at)
{
    int64_t from = node->quorum->lock_gained_at - drain_notice_ms(node) - node->quorum->lock.lease_ms;

    if (node->quorum->majority_gained_at > lost_at)
        lost_at = node->quorum->majority_gained_at;
    return node->quorum->lock_gained_at != 0 && from > lost_at ? from : lost_at;
}

void drain_machine_lost(struct node *node, uint32_t id)
{
    if (node->quorum->lock.configured && !node_left_cleanly(node, id))
        wait_for_takeover(node, (int64_t)node->quorum->lock.lease_ms + node->quorum->lock.drain_ms);
}

bool drain_is_awaited(const struct node *node)
{
    return node->quorum->takeover_at > node->now && !node_fencing_enabled(node) && is_missing_any(node);
}

int64_t drain_until(const struct node *node)
{
    return node->quorum->takeover_at;
}
