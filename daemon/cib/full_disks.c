/* full_disks.c - decides whose acknowledgements an entry needs while some members' disks are full.
 *
 * The other members suffice if they are a quorum by themselves.  Otherwise the keeper, which is the copy on
 * the lock servers, stands in for the full disks.  The DC writes that copy, and says in its ACKs how far it
 * reaches.  A later view that lacks a node reads the copy, but a view of all nodes need not.  One member's
 * disk must therefore have each entry too.
 *
 * All of this follows from ACKs, which are ordered, so all members decide alike. */
#include <inttypes.h>

#include "daemon/cib/release.h"
#include "daemon/cib/replica-private.h"

static size_t count_full(const struct cib_replica *replica)
{
    size_t count = 0;

    for (size_t i = 0; i < replica->n_peers; i++)
        count += replica->peers[i].full;
    return count;
}

static bool keeper_could_help(const struct cib_replica *replica)
{
    return count_full(replica) > replica->spare && count_full(replica) < replica->n_peers;
}

static uint64_t least_acked(const struct cib_replica *replica, bool with_full)
{
    uint64_t least = UINT64_MAX;

    for (size_t i = 0; i < replica->n_peers; i++)
        if (replica->peers[i].acked < least && (with_full || !replica->peers[i].full))
            least = replica->peers[i].acked;
    return least;
}

uint64_t cib_disks_everywhere(const struct cib_replica *replica)
{
    uint64_t all = least_acked(replica, true), others = least_acked(replica, false);
    uint64_t with_keeper = replica->kept < others ? replica->kept : others;

    if (count_full(replica) <= replica->spare)
        return others;
    return keeper_could_help(replica) && with_keeper > all ? with_keeper : all;
}

const struct peer *cib_disks_blocker(const struct cib_replica *replica)
{
    if (count_full(replica) <= replica->spare || (keeper_could_help(replica) && replica->kept != 0))
        return NULL;
    for (size_t i = 0; i < replica->n_peers; i++)
        if (replica->peers[i].full)
            return &replica->peers[i];
    return NULL;
}

struct hf_error *cib_disks_refusal(const struct cib_replica *replica)
{
    const struct peer *full = cib_disks_blocker(replica);

    if (full == NULL)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "the disk of node %" PRIu32 " is full: the configuration cannot be changed\n"
                        "hint: free some space on the machines that 'holdfast status' names",
                        cib_member_node(full->member));
}

/* --- the DC's part --- */

/* Older members refuse an ACK that reports on the keeper. */
bool cib_replica_wants_keeper(const struct cib_replica *replica)
{
    if (cib_dc(replica) != replica->self || !keeper_could_help(replica))
        return false;
    for (size_t i = 0; i < replica->n_peers; i++)
        if (!cib_release_is_at_least(&replica->peers[i].hello, "0.4.0"))
            return false;
    return true;
}

void cib_keeper_sent(struct cib_replica *replica, uint64_t ticket)
{
    struct keeper_progress *progress = &replica->progress;

    progress->latest = (struct unwritten){.index = replica->index, .ticket = ticket};
    if (progress->awaited.ticket == 0)
        progress->awaited = progress->latest;
}

void cib_keeper_stored(struct cib_replica *replica, uint64_t ticket)
{
    struct keeper_progress *progress = &replica->progress;

    if (ticket == 0) {
        progress->stored = 0;
    } else if (ticket >= progress->latest.ticket) {
        progress->stored = progress->latest.index;
        progress->awaited.ticket = 0;
    } else if (ticket >= progress->awaited.ticket) {
        progress->stored = progress->awaited.index;
        progress->awaited = progress->latest;
    }
}

uint64_t cib_keeper_reach(const struct cib_replica *replica)
{
    const struct keeper_progress *progress = &replica->progress;

    if (progress->stored == 0 || !cib_replica_wants_keeper(replica))
        return 0;
    return progress->stored >= progress->last_change ? replica->index : progress->stored;
}
