/* cluster.h - whole machines in the simulated world, as stories see them; doc/internals/simulation.md.
 *
 * Each node runs the real node, guard, lock server and agent runner.  Agents outlive their daemon and die
 * with their machine.  What must always be true (judge.h) is checked as things happen.  One cluster at a
 * time. */
#ifndef SIM_CLUSTER_H
#define SIM_CLUSTER_H

#include "tests/sim/excuses.h"
#include "tests/sim/world.h"

struct cluster;

/* The password of fence devices in these stories: it must not be in messages that order fencing. */
#define SIM_SECRET "not-for-the-wire"
/* The parameter by which an agent finds its service. */
#define SIM_PARAMETER "colour"

/* `first' stops after `then'. */
struct cluster_order {
    const char *first, *then;
};

struct cluster_options {
    unsigned nodes;
    uint64_t seed;
    const char *configuration;    /* text of a <change> that is made once the cluster is up; or NULL */
    const char *const *resources; /* ids that may be active on one machine only, NULL at the end */
    bool always;                  /* ... which is judged at every moment */
    bool unfenced;                /* ... within the limits of excuses.h, which need the next three: */
    enum excuse unexcused;        /* a limit that is not tolerated */
    const struct cluster_order *orders; /* with NULLs at the end */
    const char *scarce_clone;     /* the resource whose clone-max is below the number of nodes */
    const char *const *vips;      /* ids of VIPs, NULL at the end; or NULL: none */
    bool vips_may_overlap;        /* where quorum is the right to them */
    bool locks;         /* guard.conf names the nodes as lock servers, and an arbiter if they are even */
    bool old_servers;   /* ... which keep no copy of the configuration */
    bool arranges;      /* it leaves that to the nodes; with neither it asks for quorum as the right */
    bool first_release; /* ... whose guards cannot do that before cluster_upgrade() */
    bool last_is_late;  /* the last node has no daemon for its first hour */
    bool majority;      /* corosync needs most machines; else any with locks, or half with the witness */
    uint32_t lease_ms, drain_ms; /* of guard.conf; 0: 300 ms, and none */
    uint32_t max_hold_ms;        /* of the lock servers; 0: their default */
    uint32_t watchdog_ms;        /* 0: there is none */
    unsigned no_watchdog;        /* the node, from 1, on which it cannot be opened; 0: none */
    struct {
        unsigned node; /* from 1; 0: none */
        uint32_t ms;
    } slow_watchdog;             /* a driver that accepts no shorter timeout */
    int64_t token_ms;            /* see world_token() */
    int64_t plan_ms;             /* how long each run of the scheduler takes; 0: as it happens */
    bool transfers;              /* migrate_to, not migrate_from, makes a service run on the target */
    bool corosync_answers;       /* a corosync that delivers nothing still answers pings */
    bool print;                  /* what the machines log */
};

/* The power switch behind all fence devices: how it behaves, and what it was asked. */
struct sim_switch {
    int64_t acts_ms, tells_ms; /* on top of the usual, before it switches and after */
    world_set cut_off;         /* machines that do not reach it */
    const char *silent;        /* an agent with this in its input never ends; or NULL */
    unsigned orders, logins;   /* agents that were to fence, to monitor */
    unsigned ended;            /* agents whose result was not wanted any more */
};

struct cluster *cluster_new(const struct cluster_options *options);
void cluster_free(struct cluster *cluster);
struct world *cluster_world(struct cluster *cluster);
struct sim_switch *cluster_switch(struct cluster *cluster);

/* --- verbs; world.h has those that are not here --- */

void cluster_power_on(struct cluster *cluster, unsigned node);
void cluster_power_off(struct cluster *cluster, unsigned node);
/* The daemon dies and is started again after ms; its agents go on. */
void cluster_crash(struct cluster *cluster, unsigned node, int64_t ms);
/* So does the agent runner, which forgets what it did; what it started runs on. */
void cluster_kill(struct cluster *cluster, unsigned node, int64_t ms);
/* The runner alone dies, and is there again at once. */
void cluster_runner(struct cluster *cluster, unsigned node);
/* The runner alone dies and stays dead, or is started again. */
void cluster_stop_runner(struct cluster *cluster, unsigned node, bool stopped);
/* Fence agents fail from now on, or not any more. */
void cluster_break_fencing(struct cluster *cluster, bool broken);
/* The scheduler of the node loses its copy of the CIB. */
void cluster_spoil_planner(struct cluster *cluster, unsigned node);
/* As world_cut() and world_heal(), for all traffic.  The arbiter stays with cluster_decider(). */
void cluster_cut(struct cluster *cluster, const unsigned *side);
void cluster_heal(struct cluster *cluster);
/* The arbiter, or without locks the witness, is on the side of this node from now on. */
void cluster_favour(struct cluster *cluster, unsigned node);
/* SIGSTOP to its guard, or SIGCONT. */
void cluster_stop_guard(struct cluster *cluster, unsigned node, bool stopped);
/* Its guard is today's from now on. */
void cluster_upgrade(struct cluster *cluster, unsigned node);
/* A machine that is off loses all that it has of lock servers. */
void cluster_forget_servers(struct cluster *cluster, unsigned node);
/* What a client of the node would ask; the reply's status as enum hf_error_kind once it came, within ms. */
enum hf_error_kind cluster_request(struct cluster *cluster, unsigned node, const char *request, int64_t ms);
/* The last reply that a client got, whole. */
const char *cluster_reply(const struct cluster *cluster);
/* The interface of node's VIPs. */
void cluster_link(struct cluster *cluster, unsigned node, bool up);
/* The carrier of node's eth1.  That network carries no adverts. */
void cluster_carrier(struct cluster *cluster, unsigned node, bool up);
/* The service ends by itself; its next monitor says so. */
void cluster_break(struct cluster *cluster, unsigned node, const char *resource);
/* Its monitors fail, though it runs, until it is stopped or demoted. */
void cluster_sicken(struct cluster *cluster, unsigned node, const char *resource);
/* From now on this operation of the resource takes so long; 0: as usual.  One at a time. */
void cluster_slow(struct cluster *cluster, unsigned node, const char *resource, const char *operation,
                  int64_t ms);
void cluster_failures(struct cluster *cluster, unsigned start_percent, unsigned stop_percent);
/* What the node asks about this lock does not reach the servers, so that its lease runs out.  One at a time.
 */
void cluster_bar(struct cluster *cluster, unsigned node, const char *lock, bool barred);
void cluster_elapse(struct cluster *cluster, int64_t ms);
/* Until nothing is left to do anywhere, at most ms; false if it did not come to that. */
bool cluster_settle(struct cluster *cluster, int64_t ms);

/* --- for those who watch --- */

bool cluster_is_settled(const struct cluster *cluster);
/* The number of the machine on which the resource is active, or that answers for the VIP; -1 for none, -2 for
 * several.  An instance that its service gate silences does not count. */
int cluster_where(const struct cluster *cluster, const char *resource);
/* The same of its promoted instance. */
int cluster_promoted(const struct cluster *cluster, const char *resource);
/* The SIM_PARAMETER that the resource was started with on node, "" for none; NULL: it was not, or was
 * stopped. */
const char *cluster_runs_with(const struct cluster *cluster, unsigned node, const char *resource);
/* Whether its guard goes by leases. */
bool cluster_has_leases(const struct cluster *cluster, unsigned node);
/* How many operations of this name agents were asked for so far; "hurry": how often to look at once. */
unsigned cluster_count(const struct cluster *cluster, const char *operation);
/* How often alerts were told with this text, "n1: ..." for those of a node. */
unsigned cluster_alerts(const struct cluster *cluster, const char *text);
/* How many transitions coordinators began so far. */
unsigned cluster_transitions(const struct cluster *cluster);
/* How many daemons ended because they were told to. */
unsigned cluster_exits(const struct cluster *cluster);
/* Whose guard owns this lock; -1: nobody's. */
int cluster_holder(const struct cluster *cluster, const char *name);
/* The owner of the lock `cluster', or else the witness. */
unsigned cluster_decider(const struct cluster *cluster);
/* How often a watchdog reset a machine. */
unsigned cluster_resets(const struct cluster *cluster);
/* What the last fence agent that does something to a machine read on its standard input; "" if none ran. */
const char *cluster_shot(const struct cluster *cluster);
/* How often an agent switched the machine off. */
unsigned cluster_shots(const struct cluster *cluster, unsigned node);
/* When it ran, ms. */
int64_t cluster_shot_at(const struct cluster *cluster);
/* The CIB as a node that is on has it; NULL if it is off. */
const xmlNode *cluster_cib(const struct cluster *cluster, unsigned node);
/* The last configuration that the node kept because the others went on without it, a snapshot; "" for none.
 */
const char *cluster_given_up(const struct cluster *cluster, unsigned node);
/* What should not have happened, one line each; "" if nothing. */
const char *cluster_wrong(const struct cluster *cluster);

#endif
