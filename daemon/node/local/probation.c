/* probation.c - see probation.h. */
#include "daemon/node/local/probation.h"

#include <string.h>

enum {
    GRACE_MS = 3000, /* a start is late after this time, plus SLOWNESS times its usual duration */
    SLOWNESS = 3,
    STOP_GRACE_MS = 2000, /* a restart by hand gets this in addition */
    HUNG_GRACE_MS = 700,  /* or only this, if clients were already waiting */
    RESTART_MS = 75000,   /* more than the wait for another node's turn */
    DOUBLINGS = 4,
    BRIEF_MS = 10000, /* an instance that fails so soon has hardly worked */
    SUSPECT_MS = 120000,
};

/* --- events --- */

static void probation_begin(struct probation *probation, enum probation_phase phase,
                            enum probation_cause cause, int64_t now)
{
    probation->phase = phase;
    probation->cause = cause;
    probation->began_at = now;
}

void probation_inherit(struct probation *probation, int64_t now)
{
    probation_begin(probation, PROBATION_ABSENT, CAUSE_INHERITED, now);
}

void probation_start(struct probation *probation, enum probation_origin origin, int64_t now)
{
    enum probation_cause cause = origin == ORIGIN_HEALTHY_NODE  ? CAUSE_MOVE
                                 : origin == ORIGIN_FAILED_NODE ? CAUSE_ESCAPE
                                 : origin == ORIGIN_ELSEWHERE   ? CAUSE_ARRIVAL
                                                                : CAUSE_START;

    if (origin == ORIGIN_HEALTHY_NODE)
        probation->suspect_until = 0;
    if (origin == ORIGIN_HERE &&
        (probation_setback(probation) == SETBACK_NONE || probation->outage.has_lost_proven))
        cause = CAUSE_RESTART;
    probation->outage.has_crashed &= origin == ORIGIN_HERE;
    if (probation->outage.has_crashed)
        cause = CAUSE_CRASH;
    probation->outage.owes_move &= origin == ORIGIN_HERE;
    probation_begin(probation, PROBATION_STARTING, probation->outage.owes_move ? CAUSE_NO_REFUGE : cause,
                    now);
}

void probation_stop(struct probation *probation)
{
    probation->cause = CAUSE_UNKNOWN;
    if (probation->phase == PROBATION_STARTING || probation->phase == PROBATION_AWAY)
        probation->phase = PROBATION_ABSENT;
}

void probation_runs(struct probation *probation, int64_t since)
{
    if (probation->phase != PROBATION_ABSENT && probation->phase != PROBATION_STARTING &&
        probation->phase != PROBATION_AWAY)
        return;
    probation->phase = PROBATION_NEW;
    probation->outage.has_crashed = probation->outage.has_lost_proven = false;
    probation->runs_since = since;
}

void probation_ended(struct probation *probation, bool is_unexpected, int64_t now)
{
    if (probation->cause == CAUSE_INHERITED)
        probation->cause = CAUSE_UNKNOWN;
    if (probation->phase == PROBATION_PROVEN && is_unexpected)
        probation_begin(probation, PROBATION_AWAY, CAUSE_BY_HAND, now);
    else if (probation->phase != PROBATION_AWAY)
        probation->phase = probation->cause != CAUSE_UNKNOWN ? PROBATION_STARTING : PROBATION_ABSENT;
}

void probation_had_hung(struct probation *probation, int64_t now)
{
    if (probation->phase == PROBATION_AWAY && probation->outage.hung_at == 0)
        probation->outage.hung_at = now;
}

bool probation_is_stuck(const struct probation *probation)
{
    return probation->phase == PROBATION_AWAY && probation->outage.hung_at != 0;
}

void probation_crashes(struct probation *probation)
{
    probation->outage.has_crashed =
        probation->phase == PROBATION_PROVEN || probation->phase == PROBATION_AWAY;
}

void probation_new_check(struct probation *probation, bool was_serving, int64_t now)
{
    bool owes_move = probation->cause == CAUSE_NO_REFUGE;

    probation_begin(probation, was_serving ? PROBATION_UNTESTED : PROBATION_ABSENT,
                    owes_move ? CAUSE_NO_REFUGE : CAUSE_UNKNOWN, now);
    probation->runs_since = now;
    probation->outage.since = 0;
}

void probation_passes(struct probation *probation)
{
    probation->phase = PROBATION_PROVEN;
    probation->cause = CAUSE_UNKNOWN;
    memset(&probation->outage, 0, sizeof(probation->outage));
}

void probation_fails(struct probation *probation, int64_t now)
{
    if (probation->phase != PROBATION_PROVEN || probation->outage.since != 0)
        return;
    probation->outage.since = now;
    probation->outage.has_lost_proven = true;
}

void probation_former_check(struct probation *probation, bool fails, int64_t now)
{
    if (!fails) {
        probation_passes(probation);
        probation->phase = PROBATION_UNTESTED;
    } else if (probation->phase == PROBATION_UNTESTED) {
        probation->phase = PROBATION_PROVEN;
        probation_fails(probation, now);
    }
}

enum probation_setback probation_setback(const struct probation *probation)
{
    if (probation->outage.moves > 0)
        return SETBACK_GIVEN_UP;
    return probation->outage.since != 0 ? SETBACK_FAILED : SETBACK_NONE;
}

int64_t probation_start_age(const struct probation *probation, int64_t now)
{
    if (probation->cause == CAUSE_UNKNOWN || probation->cause == CAUSE_BY_HAND ||
        probation->cause == CAUSE_INHERITED)
        return PROBATION_UNTIMED;
    return probation->phase == PROBATION_NEW ? now - probation->runs_since : 0;
}

int64_t probation_age_at_pass(const struct probation *probation, int64_t now)
{
    return probation->cause == CAUSE_BY_HAND && probation->phase == PROBATION_NEW
               ? now - probation->runs_since
               : probation_start_age(probation, now);
}

/* --- remedies --- */

static int64_t probation_usual_limit(const struct circumstances *seen)
{
    return seen->usual_ms != PROBATION_UNTIMED ? GRACE_MS + SLOWNESS * seen->usual_ms
                                               : seen->start_timeout_ms;
}

bool probation_is_overdue(const struct probation *probation, const struct circumstances *seen, int64_t now)
{
    return probation->phase == PROBATION_NEW && seen->is_check_proven &&
           now >= probation->runs_since + probation_usual_limit(seen);
}

/* If each node fails another service of the VIP, an early return would only exchange the outages.  An
 * instance that does not listen yet may only be slow, which is better than a node where the service has just
 * failed. */
static bool probation_may_return(const struct probation *probation, const struct circumstances *seen)
{
    bool has_come = probation->cause == CAUSE_ARRIVAL || probation->cause == CAUSE_MOVE ||
                    (probation->cause == CAUSE_ESCAPE && !seen->is_refused);

    return has_come && seen->has_untried_node && !seen->has_neighbours;
}

int64_t probation_late_at(const struct probation *probation, const struct circumstances *seen)
{
    int64_t allowed_ms = probation_usual_limit(seen);

    if ((probation->cause == CAUSE_MOVE && seen->is_origin_healthy) || probation->cause == CAUSE_INHERITED ||
        probation_may_return(probation, seen))
        return probation->runs_since + allowed_ms;
    if (probation->cause == CAUSE_CRASH && !seen->has_threshold && !seen->is_move_futile)
        return probation->runs_since + allowed_ms;
    if (probation->cause == CAUSE_NO_REFUGE && !seen->is_move_futile)
        return probation->runs_since + GRACE_MS;
    /* A new release may need longer until it listens or is ready, but one that ignores its clients hangs. */
    if (probation->cause == CAUSE_RESTART && seen->is_silent && !seen->is_move_futile)
        return seen->verdict_at + allowed_ms;
    if (probation_is_stuck(probation))
        return probation->outage.hung_at + HUNG_GRACE_MS;
    if (probation->cause == CAUSE_BY_HAND)
        return probation->began_at + STOP_GRACE_MS +
               (allowed_ms < seen->start_timeout_ms ? allowed_ms : seen->start_timeout_ms);
    return INT64_MAX;
}

static bool probation_is_due_for_restart(const struct probation *probation, const struct circumstances *seen,
                                         int64_t now)
{
    return (seen->is_check_proven || seen->is_silent) &&
           now >= probation->runs_since + ((int64_t)RESTART_MS << probation->outage.restarts);
}

/* A proxy's wrong answers usually come from its servers.  It will serve again when they do, unless a restart
 * has failed in the meantime.  Its VIP leaves without a restart.  The same is likely for any clone that fails
 * on all nodes, once a restart has helped only for a moment. */
static enum remedy probation_remedy_proven(const struct probation *probation,
                                           const struct circumstances *seen, int64_t now)
{
    bool is_upstream =
        seen->is_proxy || (seen->is_shared && probation->outage.since < probation->runs_since + BRIEF_MS);

    if (is_upstream && !seen->is_silent && now < probation->outage.since + RESTART_MS)
        return REMEDY_NONE;
    return seen->refuge != REFUGE_NONE && !seen->has_threshold ? REMEDY_MOVE : REMEDY_RESTART;
}

/* If each node fails another service of the VIP, they must not take turns for ever. */
static enum remedy probation_remedy_new(const struct probation *probation, const struct circumstances *seen,
                                        int64_t now)
{
    bool has_refuge =
        seen->refuge == REFUGE_UNTRIED || (seen->refuge == REFUGE_RETRY && seen->is_check_proven);

    if (now < probation->runs_since + seen->start_timeout_ms)
        return REMEDY_NONE;
    if (has_refuge && (!seen->has_neighbours || now >= probation->outage.stays_until))
        return REMEDY_MOVE;
    return (seen->is_silent && !probation->outage.has_been_silent) ||
                   probation_is_due_for_restart(probation, seen, now)
               ? REMEDY_RESTART
               : REMEDY_NONE;
}

/* An instance was serving until it crashed or was restarted by hand, so failures on other nodes belong to an
 * earlier outage. */
static bool probation_may_leave_early(const struct probation *probation, const struct circumstances *seen)
{
    return seen->refuge == REFUGE_UNTRIED || probation_may_return(probation, seen) ||
           (seen->refuge != REFUGE_NONE &&
            (probation->cause == CAUSE_BY_HAND || probation->cause == CAUSE_CRASH));
}

enum remedy probation_remedy(const struct probation *probation, const struct circumstances *seen, int64_t now)
{
    if (seen->cannot_start)
        return REMEDY_NONE;
    if (probation_may_leave_early(probation, seen) && now >= probation_late_at(probation, seen))
        return REMEDY_MOVE;
    if (probation->phase == PROBATION_PROVEN)
        return probation_remedy_proven(probation, seen, now);
    return probation->phase == PROBATION_NEW ? probation_remedy_new(probation, seen, now) : REMEDY_NONE;
}

static bool probation_was_brief(const struct probation *probation, int64_t now)
{
    return probation->phase == PROBATION_PROVEN && now < probation->runs_since + BRIEF_MS;
}

/* If each new instance works for a moment, the nodes must not take turns for ever. */
bool probation_leaves_untried(const struct probation *probation, int64_t now)
{
    return probation->phase == PROBATION_PROVEN &&
           !(probation_was_brief(probation, now) && now < probation->suspect_until);
}

void probation_remedied(struct probation *probation, const struct circumstances *seen, enum remedy remedy,
                        int64_t now)
{
    if (probation->phase == PROBATION_PROVEN) {
        probation->outage.owes_move |= !seen->has_threshold;
        probation->suspect_until = probation_was_brief(probation, now) ? now + SUSPECT_MS : 0;
    }
    if (probation->phase != PROBATION_NEW)
        return;
    if (probation_is_due_for_restart(probation, seen, now) && probation->outage.restarts < DOUBLINGS)
        probation->outage.restarts++;
    probation->outage.has_been_silent |= seen->is_silent;
    if (remedy != REMEDY_MOVE)
        return;
    probation->outage.stays_until = now + ((int64_t)RESTART_MS << probation->outage.moves);
    if (probation->outage.moves < DOUBLINGS)
        probation->outage.moves++;
}
