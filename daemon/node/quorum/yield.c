/* yield.c - offers the lock `cluster' to a node that has more use for it.
 *
 * Of two nodes, the side that holds the lock continues.  If that side is idle, the other one stops its
 * resources for nothing, and they stay down if they cannot run elsewhere.  An idle node therefore releases
 * the lock when corosync has been silent for a while, and bids again a moment later.  If the other node
 * works, it has the lock by then.  If it is dead, this node has the lock back when corosync reports the loss.
 *
 * So does a node that works, but could not serve a VIP that the other one has (local/outlook.c).
 *
 * A node that has won and then goes to standby makes the same offer, as does one whose services are all down.
 *
 * A node whose corosync delivers nothing can start nothing, and would keep a working partition from quorum.
 * It repeats the offer whenever it gets the lock.  It still bids in between, because only a bidder learns who
 * holds the lock (silence.c).
 *
 * Only availability depends on this.  The node leases or the timed wait protect the resources whichever side
 * continues. */
#include "daemon/node/quorum/private.h"

#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "proto/attributes.h"

enum {
    BID_MS = 250,            /* for the other node to learn that the lock is free, and to bid */
    RETRIED_S = 15,          /* a survivor retries a service within this time, if it ever does */
    FAILED_OFFER_MS = 60000, /* between the offers of a failed node, since the other one may be no better */
};

/* This is shortly after corosync has lost its token, and well before the next view. */
static int64_t yield_time(const struct node *node)
{
    int64_t expected = node->quorum->silence.since + silence_relaxed_ms(node);

    return (expected > node->now ? expected : node->now) + node->notice_ms / 16;
}

/* The junior member delays its bid by a fraction of the lease. */
static int64_t yield_duration_ms(const struct node *node)
{
    return BID_MS + node->quorum->lock.lease_ms / 8;
}

/* A lock server may get the last renewal late, and the release not at all. */
static int64_t yield_end(const struct node *node)
{
    int64_t expired = node->now + 2 * (int64_t)node->quorum->lock.lease_ms + BID_MS;
    int64_t next_view = node->quorum->silence.since + node->notice_ms - BID_MS;

    return expired < next_view ? expired : next_view;
}

/* With more nodes, corosync's majority decides.  Without this node's claim, the other one could start
 * nothing before the timed wait has ended. */
static bool yield_is_useful(const struct node *node)
{
    return node->n_names == 2 && node->n_members == 2 && node->quorum->lock.owned &&
           serve_alone_member(node) == 0 &&
           hf_xml_get(node_cib_state(node, node->self), NODE_LEASE_HOLD) != NULL;
}

bool yield_is_under_way(const struct node *node)
{
    return node->quorum->yield.state == YIELD_RELEASED || node->quorum->yield.stale_due != 0;
}

static void yield_release(struct node *node, const char *state, int64_t until)
{
    int64_t least = node->now + yield_duration_ms(node);

    node_log(node, LOG_NOTICE,
             "offering the lock 'cluster' to the other node: it is unreachable, and this node is %s", state);
    node->quorum->yield.state = YIELD_RELEASED;
    node->quorum->yield.due = until > least ? until : least;
    node->quorum->yield.least_due = least;
    quorum_view(node);
}

static bool yield_is_cut_off(struct node *node)
{
    return node->n_names == 2 && node->machines == 1 && serve_alone_member(node) == 0 &&
           !node_left_cleanly(node, node->names[node->names[0].id == node->self].id);
}

/* A survivor that has an old failure is about to retry the service, and needs quorum for that.  A node that
 * has just gained quorum does not know what it can serve until it has started everything. */
void yield_if_failed(struct node *node, bool has_no_work, bool (*has_failed)(const struct node *, int64_t))
{
    struct yield *yield = &node->quorum->yield;

    yield->has_had_turn =
        cib_replica_quorate(node->replica) && (yield->has_had_turn || has_no_work || !yield_is_cut_off(node));
    if (!yield_is_cut_off(node)) {
        yield->alone_since = yield->failed_after = 0;
        return;
    }
    if (yield->alone_since == 0)
        yield->alone_since = node->wall;
    if (node->now < yield->failed_after || !node->quorum->lock.owned || yield->state == YIELD_RELEASED ||
        !yield->has_had_turn || node_fencing_enabled(node) ||
        !has_failed(node, node->wall < yield->alone_since + RETRIED_S ? yield->alone_since : 0))
        return;
    yield->failed_after = node->now + FAILED_OFFER_MS;
    yield_release(node, "sick", 0);
}

/* The delay lets the command that has set the standby finish. */
static void yield_in_standby(struct node *node, bool (*is_idle)(const struct node *))
{
    struct yield *yield = &node->quorum->yield;

    if (!yield_is_cut_off(node) || !modes_in_standby(node, node->self) || !is_idle(node)) {
        yield->standby_due = 0;
    } else if (yield->standby_due == 0) {
        yield->standby_due = node->now + node->notice_ms;
    } else if (yield->standby_due <= node->now) {
        yield->standby_due = INT64_MAX;
        if (node->quorum->lock.owned)
            yield_release(node, "in standby", 0);
    }
}

/* Of two nodes, either may form a partition with quorum.  One that serves therefore keeps the lock from a
 * peer that loses packets, unless a failed renewal shows that its own network is at fault, or the silence
 * lasts. */
static bool yield_serves_despite_silence(const struct node *node, bool (*is_idle)(const struct node *))
{
    return serve_alone_member(node) != 0 || node->quorum->lock.alone != NODE_NOT_ALONE ||
           (node->n_names <= 2 && !is_idle(node) && !silence_is_long(node) &&
            node->quorum->lock_lost_at < node->quorum->silence.since);
}

/* An older member would take the lock and keep it, even if it is the one that corosync excludes. */
static void yield_while_stale(struct node *node, bool members_support, bool (*is_idle)(const struct node *))
{
    struct yield *yield = &node->quorum->yield;

    if (yield->stale_due != 0 && (yield->stale_due <= node->now || !silence_is_stale(node))) {
        yield->stale_due = 0;
        quorum_bid_again(node);
    } else if (members_support && node->quorum->lock.owned && node->quorum->lock_wanted &&
               silence_is_stale(node) && !yield_serves_despite_silence(node, is_idle)) {
        node_log(node, LOG_WARNING, "offering the lock 'cluster' to other nodes: corosync delivers nothing");
        yield->stale_due = node->now + yield_duration_ms(node) + node->notice_ms / 4;
        quorum_view(node);
    }
}

void yield_settle(struct node *node, bool members_support, bool (*is_idle)(const struct node *),
                  bool (*is_outdone)(const struct node *))
{
    struct yield *yield = &node->quorum->yield;

    yield_in_standby(node, is_idle);
    yield_while_stale(node, members_support, is_idle);
    if (yield->state == YIELD_RELEASED) {
        if (yield->silent_since != node->quorum->silence.since)
            yield->due = yield->least_due;
        if (yield->due <= node->now) {
            yield->state = YIELD_DONE;
            quorum_view(node);
        }
    } else if (node->quorum->silence.state != SILENCE_AWAITING) {
        yield->state = YIELD_NONE;
    } else if (yield->state == YIELD_NONE || yield->silent_since != node->quorum->silence.since) {
        yield->state = YIELD_WAITING;
        yield->silent_since = node->quorum->silence.since;
        yield->due = yield_time(node);
    } else if (yield->state == YIELD_WAITING && yield->due <= node->now) {
        yield->state = YIELD_DONE;
        if (yield_is_useful(node) && is_idle(node))
            yield_release(node, "idle", yield_end(node));
        else if (yield_is_useful(node) && is_outdone(node))
            yield_release(node, "sick", yield_end(node));
    }
}

int64_t yield_deadline(const struct node *node)
{
    const struct yield *yield = &node->quorum->yield;
    int64_t due = yield->state == YIELD_WAITING || yield->state == YIELD_RELEASED ? yield->due : INT64_MAX;

    if (yield->stale_due != 0 && yield->stale_due < due)
        due = yield->stale_due;
    return yield->standby_due != 0 && yield->standby_due < due ? yield->standby_due : due;
}
