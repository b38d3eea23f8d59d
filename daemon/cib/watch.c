/* watch.c - who has been silent for how long.  See replica.h and doc/internals/cib.md.
 *
 * A member owes its HELLO, its acknowledgements, and, when there is nothing to acknowledge, a repeated one
 * twice per limit.  Two things look like the silence of others and are not: that this process itself was
 * stopped (then it sees a deadline that is long past), and that the group delivers nothing at all (then it
 * does not hear itself either).  In both cases everybody gets a new term.
 *
 * A busy machine is not silence either.  Who speaks and only does not acknowledge has a slow disk or much to
 * do; and where most are silent at once, something is in the way of all.  Both are given much longer.
 *
 * At the relaxed pace, the repetitions are rarer while nothing happens.  A member returns to the usual interval
 * as soon as an acknowledgement or a repetition is missing, so the rules above apply unchanged from then on. */
#include "daemon/cib/release.h"
#include "daemon/cib/replica-private.h"

/* So many limits pass before a member is expelled. */
enum { PATIENCE = 2, PATIENCE_WITH_THE_BUSY = 10 };

/* All hear each one's repeated ACK: the limit grows with the members, as corosync's token does, so
 * that a member's work at rest does not.  The first release knows one limit. */
void cib_watch_scale(struct cib_replica *replica)
{
    size_t more = cib_replica_first_release(replica) ? 0 : (replica->n_peers - 1) / SMALL_GROUP;

    replica->ack_limit = replica->least_limit * (int64_t)(1 + more);
    replica->confirms_late = replica->n_peers > SMALL_GROUP;
    for (size_t i = 0; i < replica->n_peers; i++)
        if (!cib_release_is_at_least(&replica->peers[i].hello, "0.3.0"))
            replica->confirms_late = false; /* It waits for them. */
}

static int64_t ping_interval(const struct cib_replica *replica)
{
    return replica->ack_limit / 2;
}

static int64_t idle_interval(const struct cib_replica *replica)
{
    return replica->relaxed && ping_interval(replica) < CIB_RELAXED_MS ? CIB_RELAXED_MS : ping_interval(replica);
}

bool cib_replica_is_relaxed(const struct cib_replica *replica)
{
    return replica->relaxed;
}

/* The time that a peer has spent waiting at the relaxed pace must not count as silence afterwards. */
void cib_watch_pace(struct cib_replica *replica, bool relaxed)
{
    int64_t credit = idle_interval(replica) - ping_interval(replica);

    replica->relaxed = relaxed;
    for (struct peer *peer = replica->peers; !relaxed && peer < replica->peers + replica->n_peers; peer++)
        if (peer->member != replica->self)
            peer->spoke = peer->spoke + credit < replica->now ? peer->spoke + credit : replica->now;
}

/* Whether all members have acknowledged everything, and have joined this member's last ping. */
static bool is_at_rest(const struct cib_replica *replica)
{
    for (const struct peer *peer = replica->peers; peer < replica->peers + replica->n_peers; peer++)
        if (!peer->in_sync || peer->acked < replica->index ||
            peer->spoke + idle_interval(replica) / 2 < replica->said_at)
            return false;
    return true;
}

/* When a peer's next message is due, ms.  A peer that owes an acknowledgement is no longer at rest. */
static int64_t speaks_by(const struct cib_replica *replica, const struct peer *peer)
{
    int64_t usual = peer->spoke + ping_interval(replica), latest = peer->spoke + idle_interval(replica);

    if (peer->since == 0 || peer->since > latest)
        return latest;
    return peer->since > usual ? peer->since : usual;
}

static bool works(const struct cib_replica *replica)
{
    return replica->phase == PHASE_ACTIVE && replica->synced;
}

static bool owes(const struct cib_replica *replica, const struct peer *peer)
{
    if (peer->member == replica->self || cib_is_gone(replica, peer->member))
        return false;
    if (replica->phase == PHASE_EXCHANGE)
        return !peer->heard;
    return works(replica) && !peer->full && (!peer->in_sync || peer->acked < replica->index);
}

/* When a peer must be reported, ms; INT64_MAX: it is as it should be. */
static int64_t due(const struct cib_replica *replica, const struct peer *peer)
{
    int64_t term = replica->ack_limit * (peer->reported + 1), at = INT64_MAX;

    if (peer->since != 0)
        at = peer->since + term;
    if (works(replica) && peer->in_sync && peer->member != replica->self && speaks_by(replica, peer) + term < at)
        at = speaks_by(replica, peer) + term;
    return at;
}

int64_t cib_watch_deadline(const struct cib_replica *replica)
{
    int64_t deadline = cib_watch_ping_at(replica);

    for (size_t i = 0; i < replica->n_peers; i++)
        if (due(replica, &replica->peers[i]) < deadline)
            deadline = due(replica, &replica->peers[i]);
    return deadline;
}

/* A member that is halfway to its next ping joins another's.  The pings then come in one burst, and corosync's
 * token, which spins for a while after each message, rests in between. */
int64_t cib_watch_ping_at(const struct cib_replica *replica)
{
    int64_t interval = replica->relaxed && is_at_rest(replica) ? idle_interval(replica) : ping_interval(replica);
    int64_t at = replica->said_at + interval, halfway = at - interval / 2;

    if (!works(replica) || !replica->said_any || replica->ack_flying || replica->n_peers < 2)
        return INT64_MAX;
    for (const struct peer *peer = replica->peers; peer < replica->peers + replica->n_peers; peer++)
        if (peer->member != replica->self && peer->spoke >= halfway && peer->spoke < at)
            at = peer->spoke;
    return at;
}

void cib_watch_heard(struct cib_replica *replica, struct peer *peer)
{
    peer->spoke = replica->now;
    if (peer->since == 0)
        peer->reported = 0;
}

void cib_watch_update(struct cib_replica *replica)
{
    for (size_t i = 0; i < replica->n_peers; i++) {
        struct peer *peer = &replica->peers[i];

        if (!owes(replica, peer))
            peer->since = 0;
        else if (peer->since == 0)
            peer->since = replica->now;
    }
}

void cib_watch_stalled(struct cib_replica *replica, int64_t deadline)
{
    if (deadline == INT64_MAX || replica->now - deadline <= replica->ack_limit / 8)
        return;
    cib_watch_renew(replica);
}

void cib_watch_renew(struct cib_replica *replica)
{
    for (size_t i = 0; i < replica->n_peers; i++) {
        struct peer *peer = &replica->peers[i];

        peer->spoke = replica->now;
        if (peer->since != 0)
            peer->since = replica->now;
    }
}

/* What this process says comes back to it. */
static bool hears_itself(struct cib_replica *replica)
{
    const struct peer *self = cib_peer(replica, replica->self);

    if (self == NULL)
        return false;
    if (replica->phase == PHASE_EXCHANGE)
        return !replica->hello_flying;
    return replica->now - self->spoke < replica->ack_limit;
}

/* The one who expels a silent member: the first in seniority but that one; before there is a seniority, the
 * first who was heard. */
static cib_member avenger(const struct cib_replica *replica, cib_member silent)
{
    const struct peer *first = NULL;

    if (replica->phase == PHASE_ACTIVE)
        return replica->seniority.list[replica->seniority.list[0] == silent && replica->seniority.count > 1];
    for (size_t i = 0; i < replica->n_peers; i++) {
        const struct peer *peer = &replica->peers[i];

        if (peer->heard && (first == NULL || peer->heard_at < first->heard_at))
            first = peer;
    }
    return first == NULL ? 0 : first->member;
}

static bool most_are_silent(const struct cib_replica *replica)
{
    size_t silent = 0;

    for (size_t i = 0; i < replica->n_peers; i++)
        silent += replica->now >= due(replica, &replica->peers[i]) || replica->peers[i].reported > 0;
    return replica->n_peers > 2 && silent * 2 >= replica->n_peers;
}

/* For so many limits nothing at all was heard of it. */
static unsigned silence(const struct cib_replica *replica, const struct peer *peer)
{
    int64_t since = works(replica) && peer->in_sync ? speaks_by(replica, peer) : peer->since;

    return since == 0 || since > replica->now ? 0 : (unsigned)((replica->now - since) / replica->ack_limit);
}

bool cib_replica_member_is_silent(const struct cib_replica *replica, cib_member member)
{
    for (const struct peer *peer = replica->peers; peer < replica->peers + replica->n_peers; peer++)
        if (peer->member == member)
            return peer->reported > 0 && silence(replica, peer) >= PATIENCE;
    return false;
}

bool cib_replica_member_is_late(const struct cib_replica *replica, cib_member member, int64_t now)
{
    for (const struct peer *peer = replica->peers; peer < replica->peers + replica->n_peers; peer++)
        if (peer->member == member && member != replica->self)
            return works(replica) && peer->in_sync && now >= speaks_by(replica, peer) + replica->ack_limit / 4;
    return false;
}

/* When patience is at its end one acts, and from the next time on everybody, since the one who should is silent
 * too. */
static bool must_act(const struct cib_replica *replica, const struct peer *peer, bool most)
{
    unsigned silent = most ? 0 : silence(replica, peer);
    bool over = silent > PATIENCE || peer->reported > PATIENCE_WITH_THE_BUSY;

    return over || ((silent == PATIENCE || peer->reported == PATIENCE_WITH_THE_BUSY) &&
                    avenger(replica, peer->member) == replica->self);
}

void cib_watch_tick(struct cib_replica *replica)
{
    bool most = most_are_silent(replica), reported = false;

    for (size_t i = 0; i < replica->n_peers; i++) {
        struct peer *peer = &replica->peers[i];
        struct cib_update *update;

        if (replica->now < due(replica, peer))
            continue;
        if (!hears_itself(replica)) {
            cib_watch_renew(replica);
            return;
        }
        update = cib_tell(replica, CIB_UPDATE_UNRESPONSIVE);
        update->member = peer->member;
        peer->reported++;
        update->act = must_act(replica, peer, most);
        reported = true;
    }
    /* Nobody minds a second HELLO, and it shows whether the ring has stood still since the first. */
    if (reported && replica->phase == PHASE_EXCHANGE)
        cib_say_hello(replica);
}
