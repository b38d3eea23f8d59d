/* plan.h - the definition of a random run: the kind of cluster and the schedule of faults.
 *
 * A plan can be printed as text and read back.  doc/simulation.md has an example. */
#ifndef SIM_PLAN_H
#define SIM_PLAN_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/error.h"

/* Each fault's name and description.  @ stands for its machine, & for the other machine, and # for its
 * size. */
#define FAULT_KINDS(X)                                                                                       \
    X(FAULT_CUT, "cut", "the cable between @ and & is cut")                                                  \
    X(FAULT_MUTE, "mute", "nothing gets from @ to &")                                                        \
    X(FAULT_ISOLATE, "isolate", "all cables of @ are cut")                                                   \
    X(FAULT_RING, "ring", "corosync alone does not get through to @")                                        \
    X(FAULT_COROSYNC, "corosync", "corosync is dead on @")                                                   \
    X(FAULT_STOP_COROSYNC, "stop-corosync", "corosync hangs on @")                                           \
    X(FAULT_LAG_OUT, "lag-out", "what @ says of locks takes up to # ms")                                     \
    X(FAULT_LAG_IN, "lag-in", "what @ hears of locks takes up to # ms")                                      \
    X(FAULT_GARBLE, "garble", "frames of @ are lost, repeated, and up to # ms late")                         \
    X(FAULT_LINK, "link", "the interface of the VIPs is down on @")                                          \
    X(FAULT_POWER, "power", "@ is off")                                                                      \
    X(FAULT_KILL_DAEMON, "kill-daemon", "holdfastd is dead on @")                                            \
    X(FAULT_STOP_DAEMON, "stop-daemon", "holdfastd hangs on @")                                              \
    X(FAULT_KILL_GUARD, "kill-guard", "the guard is dead on @")                                              \
    X(FAULT_STOP_GUARD, "stop-guard", "the guard hangs on @")                                                \
    X(FAULT_KILL_RUNNER, "kill-runner", "the agent runner is dead on @")                                     \
    X(FAULT_KILL_SERVER, "kill-server", "the lock server is dead on @")                                      \
    X(FAULT_STOP_SERVER, "stop-server", "the lock server hangs on @")                                        \
    X(FAULT_SLOW_DISK, "slow-disk", "a write on @ takes up to # ms")                                         \
    X(FAULT_FULL_DISK, "full-disk", "the disk of @ is full")                                                 \
    X(FAULT_LOST_DISK, "lost-disk", "the lock server on @ loses its disk, if the others have theirs")        \
    X(FAULT_STUCK_GATES, "stuck-gates", "the kernel of @ neither opens nor shuts a gate")                    \
    X(FAULT_DRIFT, "drift", "the clock of @ gains # ppm")                                                    \
    X(FAULT_SET_CLOCK, "set-clock", "the wall clock of @ is # s off")                                        \
    X(FAULT_SLOW_AGENTS, "slow-agents", "agents on @ take up to # ms")                                       \
    X(FAULT_BAD_STARTS, "bad-starts", "# % of the starts on @ fail")                                         \
    X(FAULT_BAD_STOPS, "bad-stops", "# % of the stops on @ fail")                                            \
    X(FAULT_LIES, "lies", "# % of the starts and monitors on @ lie")                                         \
    X(FAULT_CRASH, "crash", "the services on @ crash")                                                       \
    X(FAULT_BAD_FENCE, "bad-fence", "the fence device does not answer")                                      \
    X(FAULT_WRITE, "write", "a client of @ changes the configuration")                                       \
    X(FAULT_STANDBY, "standby", "an operator on & has @ in standby")                                         \
    X(FAULT_MAINTENANCE, "maintenance", "an operator on & has @ in maintenance")                             \
    X(FAULT_LEAVE, "leave", "an operator has stopped holdfastd on @")                                        \
    X(FAULT_CARRIER, "carrier", "the outer interface of the sync group has no carrier on @")                 \
    X(FAULT_BAN, "ban", "an operator on & has banned the services from @, with bans=1")                      \
    X(FAULT_LEAK, "leak", "gated resources that start on @ leave their cgroup")                              \
    X(FAULT_KILL_HOOKD, "kill-hookd", "holdfast-hookd is dead on @")                                         \
    X(FAULT_STOP_HOOKD, "stop-hookd", "holdfast-hookd hangs on @")                                           \
    X(FAULT_SLOW_STEPS, "slow-steps", "steps on @, and their results, take up to # ms")                      \
    X(FAULT_BAD_PREPARES, "bad-prepares", "# % of the prepare steps on @ fail")                              \
    X(FAULT_API_DOWN, "api-down", "the provider's API refuses the calls of @")                               \
    X(FAULT_API_LAG, "api-lag", "the provider applies the calls of @ up to # ms late")

enum fault_kind {
#define FAULT_ENUM(kind, name, meaning) kind,
    FAULT_KINDS(FAULT_ENUM)
#undef FAULT_ENUM
        FAULTS
};

/* Members are of one type, for the table that reads and prints them. */
struct fault {
    int64_t at, lasts; /* ms */
    int64_t kind;
    int64_t on, other; /* machines, from 1; the arbiter comes after the nodes */
    int64_t size;
};

enum plan_right { RIGHT_SERVERS, RIGHT_ARRANGED, RIGHT_QUORUM };
enum plan_protection { PROTECTION_FENCE, PROTECTION_WATCHDOG, PROTECTION_NONE };
/* What a plan may configure.  Each is 0 or 1. */
enum plan_load {
    LOAD_VIP,
    LOAD_VIP_PAIR,
    LOAD_PLAIN,
    LOAD_LEASED,
    LOAD_GROUP,
    LOAD_PROMOTABLE,
    LOAD_GATED,
    LOAD_GATED_PROMOTABLE,
    LOAD_BANS,
    LOAD_ALERT,
    LOAD_STEPS,
    LOAD_RELEASE, /* on-failure=release */
    LOADS
};

enum {
    PLAN_FAULTS_MAX = 160,
    PLAN_BEGIN_MS = 10000, /* no faults before this time, while the cluster is set up */
    PLAN_END_MS = 60000,
    PLAN_TIMEOUT_MS = 5000, /* of starts, stops, promotions and demotions */
};

struct plan {
    int64_t seed; /* determines everything that the plan does not specify */
    int64_t nodes, right, protection, lease_ms, token_ms;
    int64_t load[LOADS];
    int64_t all_trials; /* 1: a healthy cluster is tested with every failure instead of a random one */
    struct fault faults[PLAN_FAULTS_MAX];
    size_t count;
};

const char *fault_name(enum fault_kind kind);
/* The faults from FAULT_KILL_HOOKD to FAULT_API_LAG. */
bool fault_is_of_steps(const struct fault *fault);
bool fault_is_active(const struct fault *fault, int64_t now);

void plan_print(const struct plan *plan, FILE *to);
void plan_print_fault(const struct plan *plan, const struct fault *fault, FILE *to);
/* Whether the plan matches words, which have the syntax of its first line. */
bool plan_is(const struct plan *plan, const char *words);
struct hf_error *plan_read(const char *path, struct plan *plan) HF_MUST_CHECK;

#endif
