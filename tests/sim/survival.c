/* survival.c - tests the verdict "healthy" by killing a machine, a daemon or a lock server.
 *
 * Each trial runs in a forked copy of the simulation.  Several failures can thus be tried from the same
 * state, and the run continues as if none had happened. */
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/sim/judge.h"
#include "tests/sim/verdicts.h"

enum {
    LOOK_MS = 500,
    WATCH_MS = 16000, /* exceeds the time for which the cluster tolerates a missing daemon */
    SERVED_FOR_MS = 3000,
    RECOVER_MS = 90000,
    FAULTLESS_EVERY = 4, /* seeds; a cluster without active faults is nearly always in the same state */
};

static const enum fault_kind survival_failures[] = {
    FAULT_POWER,       FAULT_ISOLATE,    FAULT_KILL_SERVER, /* any machine */
    FAULT_KILL_DAEMON, FAULT_KILL_GUARD, FAULT_KILL_RUNNER, FAULT_COROSYNC, FAULT_STOP_COROSYNC};
enum { ARBITER_FAILURES = 3 };

/* No node can know about these faults before it needs the broken part. */
static bool survival_is_latent(const struct fault *fault)
{
    return fault->kind == FAULT_BAD_STARTS || fault->kind == FAULT_BAD_STOPS ||
           fault->kind == FAULT_BAD_FENCE || fault->kind == FAULT_STUCK_GATES ||
           fault->kind == FAULT_FULL_DISK;
}

/* A node with a hung corosync may keep a resource's lock for longer than the start timeout.  The start on
 * the next node then fails, as holdfastd(8) says, and these settings forbid another attempt. */
static bool survival_is_waived(const struct plan *plan, enum fault_kind kind)
{
    int64_t on_fail = plan->setting[SETTING_ON_START_FAIL];

    return kind == FAULT_STOP_COROSYNC && (plan->load[LOAD_LEASED] || plan->load[LOAD_GATED]) &&
           (on_fail == ON_FAIL_BLOCK || on_fail == ON_FAIL_STOP);
}

/* Keeps the plan's active faults for the whole trial, and drops the others. */
static void survival_freeze(struct plan *plan, int64_t now)
{
    size_t kept = 0;

    for (size_t i = 0; i < plan->count && kept < PLAN_FAULTS_MAX - 1; i++) {
        if (!fault_is_active(&plan->faults[i], now) || survival_is_latent(&plan->faults[i]))
            continue;
        plan->faults[kept] = plan->faults[i];
        plan->faults[kept++].lasts = INT32_MAX;
    }
    plan->count = kept;
}

/* The plan's last fault is the trial's.  A killed program stays dead, unless its machine is reset. */
static bool survival_run(struct cluster *cluster, struct plan *plan)
{
    struct fault *failure = &plan->faults[plan->count - 1];
    bool of_program = failure->kind != FAULT_POWER && failure->kind != FAULT_ISOLATE;
    int64_t served_ms = 0;

    for (int64_t ms = 0; ms < RECOVER_MS && cluster->rule == NULL; ms += LOOK_MS) {
        if (ms >= WATCH_MS && served_ms >= SERVED_FOR_MS)
            return true;
        if (of_program && !cluster->machines[failure->on - 1].kernel.runs)
            failure->lasts = 0;
        faults_apply(cluster, plan);
        cluster_elapse(cluster, LOOK_MS);
        served_ms = served_outage(cluster, plan) == NULL ? served_ms + LOOK_MS : 0;
    }
    return false;
}

static bool survival_fork(struct cluster *cluster, struct plan *plan, bool print)
{
    siginfo_t end = {0};
    pid_t child;

    fflush(stdout);
    child = fork();
    if (child == 0) {
        bool survived;

        cluster->options.print = print;
        survived = survival_run(cluster, plan);
        fflush(stdout);
        _exit(!survived);
    }
    /* waitpid() is one of the calls that system.c simulates. */
    if (child < 0 || waitid(P_PID, (id_t)child, &end, WEXITED) != 0)
        abort();
    return end.si_code == CLD_EXITED && end.si_status == 0;
}

static void survival_try(struct cluster *cluster, struct plan *plan, enum fault_kind kind, unsigned victim,
                         const char *claimant)
{
    if (survival_is_waived(plan, kind))
        return;
    plan->faults[plan->count++] = (struct fault){
        .at = world_now(cluster->world), .lasts = INT32_MAX, .kind = kind, .on = victim + 1, .other = 1};
    if (!survival_fork(cluster, plan, false)) {
        if (cluster->options.print)
            survival_fork(cluster, plan, true);
        judge_fail(cluster, "a healthy cluster survives a failure",
                   "%s says healthy, but the service does not survive fault=%s on %s", claimant,
                   fault_name(kind), cluster->machines[victim].name);
    }
    plan->count--;
}

unsigned survival_check(struct cluster *cluster, const struct plan *plan, const char *claimant)
{
    uint64_t random = (uint64_t)(plan->seed + world_now(cluster->world));
    size_t kinds = HF_ARRAY_LENGTH(survival_failures);
    size_t all = (size_t)plan->nodes * kinds + (cluster->n_machines > plan->nodes ? ARBITER_FAILURES : 0);
    size_t next = sim_random(&random, all), wanted = plan->all_trials ? all : 1;
    struct plan frozen = *plan;
    unsigned tried = 0;

    survival_freeze(&frozen, world_now(cluster->world));
    if (frozen.count == 0 && !plan->all_trials && plan->seed % FAULTLESS_EVERY != 0)
        return 0;
    for (; tried < wanted && cluster->rule == NULL; tried++, next = (next + 1) % all)
        survival_try(cluster, &frozen, survival_failures[next % kinds], (unsigned)(next / kinds), claimant);
    return tried;
}
