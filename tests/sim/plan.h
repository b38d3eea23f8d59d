/* plan.h - the definition of a random run: the kind of cluster and the schedule of faults.
 *
 * A plan can be printed as text and read back.  doc/internals/simulation.md has an example. */
#ifndef SIM_PLAN_H
#define SIM_PLAN_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/error.h"

/* Each fault's name and description.  @ stands for its machine, & for the other machine, # for its size,
 * $ for the set of machines whose bits the size has, and * for its resource. */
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
    X(FAULT_API_LAG, "api-lag", "the provider applies the calls of @ up to # ms late")                       \
    X(FAULT_SPLIT, "split", "$ cannot reach the other machines")                                             \
    X(FAULT_STOP_RUNNER, "stop-runner", "the agent runner hangs on @")                                       \
    X(FAULT_NO_WATCHDOG, "no-watchdog", "the watchdog of @ cannot be opened")                                \
    X(FAULT_SLOW_STARTS, "slow-starts", "starts and promotions on @ take # % of their time")                 \
    X(FAULT_SLOW_STOPS, "slow-stops", "stops and demotions on @ take # % of their time")                     \
    X(FAULT_SLOW_PROBES, "slow-probes", "probes on @ take # % of their time")                                \
    X(FAULT_SLOW_RELOADS, "slow-reloads", "reloads on @ take # % of their time")                             \
    X(FAULT_SLOW_NOTIFY, "slow-notify", "notifications on @ take # % of their time")                         \
    X(FAULT_SLOW_MIGRATION, "slow-migration", "live migrations on @ take # % of their time")                 \
    X(FAULT_SICKEN, "sicken", "the services on @ fail their monitors, but keep running")                     \
    X(FAULT_REFRESH, "refresh", "an operator on & refreshes the resources of @")                             \
    X(FAULT_CLEANUP, "cleanup", "an operator on & cleans up the failures of @")                              \
    X(FAULT_CONFIRM, "confirm", "an operator on & confirms that @ is off, if it is")                         \
    X(FAULT_SET_LEASE, "set-lease", "an operator changes the lease to # ms")                                 \
    X(FAULT_BOOT_MAINTENANCE, "boot-maintenance", "an operator on & has @ in maintenance until it reboots")  \
    X(FAULT_MAINTENANCE_MODE, "maintenance-mode", "an operator on @ has the cluster in maintenance")         \
    X(FAULT_FREEZE, "freeze", "an operator on @ has set no-quorum-policy=freeze")                            \
    X(FAULT_UNMANAGE, "unmanage", "an operator on @ has unmanaged *")                                        \
    X(FAULT_SET_PARAMETER, "set-parameter", "an operator on @ has changed a parameter of *")                 \
    X(FAULT_SET_TIMEOUT, "set-timeout", "an operator on @ has cut the stop timeout of * to # %")             \
    X(FAULT_DELETE, "delete", "an operator on @ has deleted *")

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
    int64_t resource; /* enum plan_load */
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
    LOAD_APP,     /* a primitive that is ordered after `plain' or `leased', preferably on another node */
    LOAD_SOLO,    /* a clone with clone-max=1 */
    LOAD_COPIES,  /* a clone that runs on all nodes */
    LOADS
};

/* Each setting is 0 by default, and any of them can be reset to 0 without making the others invalid. */
enum plan_setting {
    SETTING_WATCHDOG_FENCING, /* stonith-watchdog-timeout in ms, if there is a fence device or a watchdog */
    SETTING_NO_WATCHDOG,      /* the node whose watchdog cannot be opened */
    SETTING_SLOW_WATCHDOG,    /* the node whose watchdog has a longer timeout than guard.conf asks for */
    SETTING_DRAIN,            /* 1: guard.conf has a drain time that is long enough */
    SETTING_POLICY,           /* enum plan_policy */
    SETTING_ON_FAIL,          /* enum plan_on_fail, of monitors */
    SETTING_ON_START_FAIL,
    SETTING_STOP_BLOCKS, /* 1: stops have on-fail=block */
    SETTING_TIMEOUT,     /* of op_defaults; this and the following timeouts are in ms */
    SETTING_START_TIMEOUT,
    SETTING_STOP_TIMEOUT,
    SETTING_PROBE_TIMEOUT,
    SETTING_APP_TIMEOUT, /* of the stop of `app' */
    SETTING_COLOCATED,   /* 1: `app' runs on the same node as the resource that it needs */
    SETTING_NOTIFY,      /* 1: clones other than VIPs get notifications */
    SETTING_MIGRATE,     /* 1: `plain' and `leased' migrate live; 2: `plain' does so like a virtual machine */
    SETTING_RELOAD,      /* 1: agents other than the VIP's can reload */
    SETTINGS
};
enum plan_policy { POLICY_STOP, POLICY_FREEZE, POLICY_DEMOTE };
enum plan_on_fail {
    ON_FAIL_RESTART,
    ON_FAIL_BLOCK,
    ON_FAIL_STOP,
    ON_FAIL_STANDBY,
    ON_FAIL_FENCE,
    ON_FAIL_IGNORE,
    ON_FAIL_DEMOTE
};
extern const char *const plan_policies[], *const plan_on_fails[];

enum {
    PLAN_FAULTS_MAX = 160,
    PLAN_BEGIN_MS = 10000, /* no faults before this time, while the cluster is set up */
    PLAN_END_MS = 60000,
    PLAN_TIMEOUT_MS = 5000, /* of operations other than monitors, unless a setting changes it */
};

struct plan {
    int64_t seed; /* determines everything that the plan does not specify */
    int64_t nodes, right, protection, lease_ms, token_ms;
    int64_t load[LOADS], setting[SETTINGS];
    int64_t all_trials; /* 1: a healthy cluster is tested with every failure instead of a random one */
    int64_t unexcused;  /* an enum excuse that the judge does not accept */
    struct fault faults[PLAN_FAULTS_MAX];
    size_t count;
};

const char *fault_name(enum fault_kind kind);
/* The faults from FAULT_KILL_HOOKD to FAULT_API_LAG. */
bool fault_is_of_steps(const struct fault *fault);
/* The faults from FAULT_MAINTENANCE_MODE on, which change the configuration while they last. */
bool fault_is_edit(const struct fault *fault);
bool fault_has_resource(const struct fault *fault);
bool fault_is_active(const struct fault *fault, int64_t now);

/* The timeout that applies, given SETTING_TIMEOUT, _START_TIMEOUT, _STOP_TIMEOUT or _APP_TIMEOUT. */
int64_t plan_timeout_ms(const struct plan *plan, enum plan_setting setting);
/* Whether stonith-enabled is true. */
bool plan_has_fencing(const struct plan *plan);
bool plan_has_watchdog(const struct plan *plan);

void plan_print(const struct plan *plan, FILE *to);
void plan_print_fault(const struct plan *plan, const struct fault *fault, FILE *to);
/* Whether the plan matches words, which have the syntax of its first line. */
bool plan_is(const struct plan *plan, const char *words);
struct hf_error *plan_read(const char *path, struct plan *plan) HF_MUST_CHECK;

#endif
