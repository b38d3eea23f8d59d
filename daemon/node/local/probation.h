/* probation.h - follows the instances of a resource that has a check, and chooses the remedy if it fails.
 *
 *     ABSENT --start--> STARTING --runs--> NEW --passes--> PROVEN --goes down by itself--> AWAY --runs--> NEW
 *
 * An instance that is stopped becomes ABSENT.  One that runs while its check is added or edited is UNTESTED.
 * A probe, as after a cleanup, changes nothing, because it is still the same instance.
 *
 * A PROVEN instance that fails moves at once, because a restart in place may not help.  A NEW one has its
 * start timeout to pass, or less if the cause of its start says that another node is a better bet.  If it
 * does not pass, the check may be wrong, or the service may lack something that no restart provides.  It is
 * then tried on each node once, and is left running on the last one unless it hangs.  If the check has ever
 * passed, the other nodes are tried again later, or else the instance is restarted.  Each restart allows it
 * more time, because it may be recovering.
 *
 * Times are milliseconds of the monotonic clock. */
#ifndef HF_NODE_PROBATION_H
#define HF_NODE_PROBATION_H

#include <stdbool.h>
#include <stdint.h>

enum { PROBATION_UNTIMED = -1 };

enum probation_phase {
    PROBATION_ABSENT,
    PROBATION_STARTING,
    PROBATION_NEW,
    PROBATION_UNTESTED,
    PROBATION_PROVEN,
    PROBATION_AWAY,
};

/* Why an instance that has yet to pass was started. */
enum probation_cause {
    CAUSE_UNKNOWN,
    CAUSE_START,     /* by the cluster, for none of the following reasons */
    CAUSE_RESTART,   /* it has not come from another node, and follows no instance that never passed */
    CAUSE_MOVE,      /* it has left a healthy node */
    CAUSE_ESCAPE,    /* it has left a node where it had just failed */
    CAUSE_ARRIVAL,   /* it has left another node, which had some other fault or has gone away */
    CAUSE_NO_REFUGE, /* its predecessor has failed, and would have moved if another node had been eligible */
    CAUSE_CRASH,     /* its predecessor has worked, and has exited by itself */
    CAUSE_BY_HAND,   /* someone has restarted the unit */
    CAUSE_INHERITED, /* before this daemon, so it has probably passed */
};

/* Where the previous instance has run. */
enum probation_origin { ORIGIN_HERE, ORIGIN_ELSEWHERE, ORIGIN_FAILED_NODE, ORIGIN_HEALTHY_NODE };

struct probation {
    enum probation_phase phase;
    enum probation_cause cause;
    int64_t began_at; /* when the start began, if it has a cause */
    int64_t runs_since;
    int64_t
        suspect_until; /* an instance has passed, and failed soon afterwards; a planned move here ends that */
    struct {           /* since the check last passed */
        int64_t since; /* when a PROVEN instance first failed, or 0 */
        int64_t hung_at; /* when an instance that someone is restarting was found to have hung before, or 0 */
        bool owes_move, has_crashed;
        bool has_lost_proven; /* the last instance has passed its check, and then failed it */
        bool has_been_silent; /* a NEW instance has not answered either, so the check may be what hangs */
        int restarts, moves;  /* of NEW instances */
        int64_t stays_until;  /* the next such move takes no working service along before then */
    } outage;
};

void probation_inherit(struct probation *probation, int64_t now);
void probation_start(struct probation *probation, enum probation_origin origin, int64_t now);
/* The instance may keep running, because a stop can be lost with the runner. */
void probation_stop(struct probation *probation);
/* The instance is known to have been running since that time. */
void probation_runs(struct probation *probation, int64_t since);
/* No instance runs.  is_unexpected: the cluster has not stopped it. */
void probation_ended(struct probation *probation, bool is_unexpected, int64_t now);
/* The instance had ceased to answer before it began to stop. */
void probation_had_hung(struct probation *probation, int64_t now);
/* Whether someone is restarting such an instance. */
bool probation_is_stuck(const struct probation *probation);
/* The monitor has failed, and not because of the check. */
void probation_crashes(struct probation *probation);
/* The check was added or edited. */
void probation_new_check(struct probation *probation, bool was_serving, int64_t now);
void probation_passes(struct probation *probation);
void probation_fails(struct probation *probation, int64_t now);
/* The check that preceded an edit has a verdict.  It counts as failing only if the new one fails too. */
void probation_former_check(struct probation *probation, bool fails, int64_t now);

/* What has happened on this node since the check last passed. */
enum probation_setback { SETBACK_NONE, SETBACK_FAILED, SETBACK_GIVEN_UP /* a new instance has moved away */ };

enum probation_setback probation_setback(const struct probation *probation);
/* How long an instance has been running, if the cluster has started it and it has yet to pass; or
 * PROBATION_UNTIMED. */
int64_t probation_start_age(const struct probation *probation, int64_t now);
/* Likewise, but also after a restart by hand, which is how a slower release is often installed. */
int64_t probation_age_at_pass(const struct probation *probation, int64_t now);

/* The best of the other nodes. */
enum refuge {
    REFUGE_NONE,
    REFUGE_FAILED,  /* the resource has failed there */
    REFUGE_RETRY,   /* likewise, but another attempt is due */
    REFUGE_UNTRIED, /* nothing speaks against it */
};

struct circumstances {
    enum refuge refuge;
    int64_t start_timeout_ms;
    int64_t usual_ms;       /* from a start to the first pass on the slowest node, or PROBATION_UNTIMED */
    int64_t verdict_at;     /* since when the check has had its present verdict */
    bool is_origin_healthy; /* the node that it has left */
    bool has_untried_node;  /* no new instance has failed on some other node, although an old one may have */
    bool is_check_proven;   /* on any node */
    bool is_silent;         /* the check gets no answer, and nothing else shows that the program is alive */
    bool is_refused;        /* nothing listens yet */
    bool is_move_futile;    /* the last attempt has led back here, and nothing has changed since */
    bool is_shared;         /* it is a clone whose check passes on none of the other nodes that run it */
    bool is_proxy, cannot_start;
    bool has_threshold;  /* migration-threshold */
    bool has_neighbours; /* other services of its VIP run here */
};

enum remedy { REMEDY_NONE, REMEDY_RESTART, REMEDY_MOVE };

/* Whether an instance would usually have passed by now. */
bool probation_is_overdue(const struct probation *probation, const struct circumstances *seen, int64_t now);
/* When an instance that has yet to pass is late enough to move to an untried node. */
int64_t probation_late_at(const struct probation *probation, const struct circumstances *seen);
/* For an instance that fails its check, or is AWAY.  The answer can change with time alone. */
enum remedy probation_remedy(const struct probation *probation, const struct circumstances *seen,
                             int64_t now);
/* Whether a move leaves the node without any reason to think that a restart would have failed. */
bool probation_leaves_untried(const struct probation *probation, int64_t now);
/* Call this once the remedy is under way. */
void probation_remedied(struct probation *probation, const struct circumstances *seen, enum remedy remedy,
                        int64_t now);

#endif
