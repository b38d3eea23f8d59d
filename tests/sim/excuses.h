/* excuses.h - the limits of a cluster without fencing, which the judge tolerates.
 *
 * Each excuse is a limit that the manual lists for the node lease or for the timed wait.  It applies
 * only to the old owner, the resource concerned and the present partition.  No excuse applies with fencing,
 * or to a node with lock servers and a watchdog. */
#ifndef SIM_EXCUSES_H
#define SIM_EXCUSES_H

#include "tests/sim/world.h"

/* If several apply, the first one is counted. */
#define EXCUSE_KINDS(X)                                                                                      \
    X(EXCUSE_NO_DAEMON, "no-daemon") /* holdfastd is dead or hung */                                         \
    X(EXCUSE_NO_RUNNER, "no-runner") /* so is holdfast-runner */                                             \
    X(EXCUSE_FAILED_STOP, "failed-stop")                                                                     \
    X(EXCUSE_NO_FIRST_VIEW, "no-first-view") /* holdfastd has restarted without corosync */                  \
    X(EXCUSE_CLONE_MAX, "clone-max")                                                                         \
    X(EXCUSE_RELOAD, "reload") /* the stop waits for this, or for one of the next four */                    \
    X(EXCUSE_NOTIFICATION, "notification")                                                                   \
    X(EXCUSE_MIGRATION, "migration")                                                                         \
    X(EXCUSE_PROBE, "probe")                                                                                 \
    X(EXCUSE_REMOTE_STOP, "remote-stop")                                                                     \
    X(EXCUSE_UNPROBED, "unprobed")     /* the node is lost after a refresh, or with a new runner */          \
    X(EXCUSE_FORGOTTEN, "forgotten")   /* holdfastd has restarted on all remaining nodes */                  \
    X(EXCUSE_NEVER_SEEN, "never-seen") /* the same, and the node is reachable without its daemon */

enum excuse {
    EXCUSE_NONE,
#define EXCUSE_ENUM(kind, name) kind,
    EXCUSE_KINDS(EXCUSE_ENUM)
#undef EXCUSE_ENUM
        EXCUSES
};

/* With NULL at the end. */
extern const char *const excuse_names[];

struct cluster;
struct machine;
struct service;

/* The following two are evidence for excuses.c.  All times are true times, and 0 means never. */
struct service_evidence {
    int64_t excused_since;        /* the partition in which it lost its lease for lack of a daemon, or 0 */
    int64_t hindered_at[EXCUSES]; /* when this cause last applied */
    int64_t busy_since;           /* an agent is running; recurring monitors do not count */
    int64_t due_at;               /* the end of that agent's configured timeout */
    int work;                     /* enum agent_work of that agent */
    int64_t starting_at;          /* when a slow start or promotion was last in progress */
    int64_t probe_began_at;
    int64_t failed_at; /* an operation has failed since the last stop */
    bool is_unprobed;
};

struct machine_evidence {
    struct {
        int64_t began_at, seen_at;
        bool lasts;
    } partitions[WORLD_NODES], /* the latest one between this node and each other */
        runner_hang;           /* the latest one */
    int64_t renewed_at;        /* a majority of the lock servers extended its node lease */
    int64_t unwatched_at;      /* it had no watchdog or no lock servers */
    int64_t daemon_began_at, daemon_seen_at;
    int64_t daemon_ran_at; /* when it was last seen to work */
    unsigned daemon_life, runner_life;
    bool began_without_corosync;
    world_set met; /* the nodes whose present daemon has been in a ring with this node's latest one */
};

/* Collects evidence.  Call this at short intervals, and before and after each change of the faults. */
void excuses_look(struct cluster *cluster);
/* The runner has been told to forget the resource. */
void excuses_forget(struct machine *machine, const char *resource);
void excuses_agent_begins(struct machine *machine, struct service *service, int work, int64_t allowed);
void excuses_agent_ends(struct machine *machine, struct service *service, bool failed);

/* Whether the starter may start or promote a service that the owner still has.  Counts the excuse. */
bool excuses_apply(struct machine *owner, const struct service *service, const struct machine *starter,
                   bool promotes);

#endif
