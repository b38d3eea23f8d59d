/* main.c - holdfast-gate: runs one action of a gated resource, and keeps its gate in step with the action.
 *
 *   holdfast-gate STEP KIND RESOURCE TOKEN PROGRAM ARGUMENT...
 *
 * The agent runner executes this program in place of the agent (proto/runner/gate.h).  It answers as an OCF
 * agent does, with an exit code and an exit reason. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/gate/cgroup.h"
#include "daemon/gate/inspection.h"
#include "daemon/gate/programs.h"
#include "daemon/gate/record.h"
#include "daemon/gate/unsent.h"
#include "lib/buf.h"
#include "lib/clock.h"
#include "proto/conf/guard_conf.h"
#include "proto/guard/gate_map.h"
#include "proto/runner/gate.h"
#include "proto/systemd/unit.h"

enum {
    LISTEN_WAIT_MS = 2000, /* a service may open its sockets after its start action has returned */
    SETTLE_MS = 500,       /* a packet socket may follow the first IP socket */
    LISTEN_POLL_MS = 20,
    RECHECK_MS = 200,     /* how often to ask systemd meanwhile whether the unit has failed */
    FLUSH_MAX_MS = 5000,  /* how long a stop waits for data that the service has written */
    FLUSH_IDLE_MS = 1000, /* the same, if no peer accepts any of it */
    FLUSH_POLL_MS = 50,
};

struct launch {
    const char *resource;
    bool is_unit;
    uint64_t token;
    char **command;
    const char *pins;
    struct record record;
};

static int answer(int code, const char *reason)
{
    fprintf(stderr, "\nocf-exit-reason:%s\n", reason);
    return code;
}

static int refuse(int code, struct hf_error *error)
{
    HF_CLEANUP(hf_freep)
    char *reason = hf_asprintf("%s; hint: see holdfast-helpers(8)", hf_error_text(error));

    hf_error_free(error);
    return answer(code, reason);
}

/* --- running the action --- */

/* On a timeout, the runner signals the whole process group.  This process ends when the agent does. */
static int await(pid_t agent)
{
    int status;

    signal(SIGTERM, SIG_IGN);
    if (waitpid(agent, &status, 0) < 0)
        return refuse(RUNNER_OCF_ERROR, hf_error_errno(errno, "cannot wait for the agent"));
    if (WIFSIGNALED(status)) {
        signal(WTERMSIG(status), SIG_DFL);
        raise(WTERMSIG(status));
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : RUNNER_OCF_ERROR;
}

/* cgroup is -1 to run the action outside the gate. */
static int run_in(const struct launch *launch, int cgroup)
{
    pid_t agent = cgroup < 0 ? fork() : cgroup_fork(cgroup);

    if (agent < 0)
        return refuse(RUNNER_OCF_ERROR, hf_error_errno(errno, "cannot start the agent"));
    if (agent > 0)
        return await(agent);
    execv(launch->command[0], launch->command);
    fprintf(stderr, "ocf-exit-reason:%s: %s\n", launch->command[0], strerror(errno));
    _exit(RUNNER_OCF_NOT_INSTALLED);
}

static void export_token(const struct launch *launch)
{
    uint64_t bound = launch->record.token;
    uint64_t current = bound == 0 ? 0 : programs_current_token(launch->pins, launch->resource, bound);
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("%" PRIu64, current);

    if (current != 0)
        setenv(GATE_TOKEN_VARIABLE, text, 1);
}

/* Any action of an agent may start a daemon, so it runs in the cgroup.  A unit's processes are started by
 * systemd. */
static int run(const struct launch *launch)
{
    int cgroup = launch->is_unit || launch->record.cgroup == NULL ? -1 : cgroup_open(launch->record.cgroup);
    int code;

    /* Daemons then remain children of this process, so it finds those that left the cgroup. */
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    export_token(launch);
    code = run_in(launch, cgroup);
    if (cgroup >= 0)
        close(cgroup);
    return code;
}

/* Adds what the processes show now to the record.  A leak is remembered until the resource stops, because a
 * process that has left the cgroup can start others that cannot be traced. */
static struct inspection observe(struct launch *launch)
{
    struct record *record = &launch->record;
    struct inspection found = inspect(record->cgroup);
    bool is_news =
        (found.has_sockets && !record->had_sockets) || (found.leak != NULL && record->leak == NULL);

    record->had_sockets = record->had_sockets || found.has_sockets;
    if (record->leak == NULL)
        record->leak = HF_STEAL(found.leak);
    free(HF_STEAL(found.leak));
    if (is_news) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = record_save(launch->resource, record);

        if (error != NULL)
            record_remove(launch->resource); /* the resource then counts as running outside a gate */
    }
    return found;
}

static int run_and_observe(struct launch *launch)
{
    int code = run(launch);

    if (launch->record.cgroup != NULL)
        observe(launch);
    return code;
}

/* --- changing the gate --- */

/* Binds the gate to the lease with this token, or to none if it is 0. */
static struct hf_error *install(struct launch *launch, uint64_t token)
{
    struct record *record = &launch->record;
    struct hf_error *error = cgroup_check();
    int cgroup;

    if (error != NULL)
        return error;
    if (record->cgroup == NULL)
        record->cgroup = cgroup_for_resource(launch->resource, launch->is_unit);
    record->token = token;
    record->bound_at = hf_boottime_ms();
    error = record_save(launch->resource, record);
    if (error == NULL)
        error = cgroup_create(record->cgroup);
    if (error != NULL)
        return error;
    cgroup = cgroup_open_locked(record->cgroup);
    error = programs_attach(launch->pins, cgroup, launch->resource, token);
    if (error == NULL && launch->is_unit)
        mkdirat(cgroup, CGROUP_BOUND_MARK, 0755); /* without it, the standing gate looks for itself */
    close(cgroup);
    return error;
}

static int install_and_run(struct launch *launch, uint64_t token)
{
    struct hf_error *error = install(launch, token);

    return error != NULL ? refuse(RUNNER_OCF_NOT_INSTALLED, error) : run_and_observe(launch);
}

static int bind_and_run(struct launch *launch)
{
    if (programs_current_token(launch->pins, launch->resource, launch->token) == 0)
        return answer(RUNNER_OCF_ERROR, "the kernel has no lease for the resource; hint: check that "
                                        "'holdfast-guard --status' shows a gate in the kernel");
    return install_and_run(launch, launch->token);
}

static int demote(struct launch *launch)
{
    int code = run_and_observe(launch);
    struct hf_error *error = NULL;

    if (code == RUNNER_OCF_OK && launch->record.cgroup != NULL)
        error = install(launch, 0);
    return error != NULL ? refuse(RUNNER_OCF_ERROR, error) : code;
}

/* The programs are not detached.  They outlive the cgroup for as long as any of its sockets exists. */
static void dismantle(struct launch *launch)
{
    if (launch->record.cgroup != NULL && !launch->is_unit)
        cgroup_remove(launch->record.cgroup);
    record_remove(launch->resource);
    record_clear(&launch->record);
}

static int64_t timeout_ms(const struct launch *launch)
{
    const char *text = getenv(launch->is_unit ? UNIT_TIMEOUT_VARIABLE : "OCF_RESKEY_CRM_meta_timeout");

    return text == NULL ? 0 : strtoll(text, NULL, 10);
}

/* The lock is released after the stop, and the gate then drops what the kernel has yet to send.  The wait
 * takes at most half of what is left of the timeout. */
static void flush(const struct launch *launch, const struct unsent_cgroups *cgroups, int64_t times_out_at)
{
    int64_t now = hf_monotonic_ms(), spare_ms = (times_out_at - now) / 2, progress_at = now;
    int64_t until = now + (spare_ms < FLUSH_MAX_MS ? spare_ms : FLUSH_MAX_MS);

    for (uint64_t before = UINT64_MAX; now < until && now < progress_at + FLUSH_IDLE_MS;
         now = hf_monotonic_ms()) {
        bool is_open = launch->record.token != 0 &&
                       programs_current_token(launch->pins, launch->resource, launch->record.token) != 0;
        uint64_t bytes = is_open ? unsent_count_bytes(cgroups) : 0;

        if (bytes == 0)
            return;
        if (bytes < before)
            progress_at = now;
        before = bytes;
        hf_sleep_ms(FLUSH_POLL_MS);
    }
}

/* The stop runs outside the gate, because it may need the network after the lease has ended. */
static int stop(struct launch *launch)
{
    HF_CLEANUP(unsent_cgroups_clear)
    struct unsent_cgroups cgroups = unsent_find_cgroups(launch->record.cgroup);
    int64_t times_out_at = hf_monotonic_ms() + timeout_ms(launch);
    int code = run_in(launch, -1);

    if (code != RUNNER_OCF_OK)
        return code;
    flush(launch, &cgroups, times_out_at);
    dismantle(launch);
    return code;
}

/* --- checking the gate --- */

static bool is_attached(const char *path)
{
    int cgroup = cgroup_open(path);
    bool attached = cgroup >= 0 && programs_are_attached(cgroup);

    if (cgroup >= 0)
        close(cgroup);
    return attached;
}

/* Whether the unit runs behind its standing gate (units/standing.h), which admits no client. */
static bool is_shut_in(const struct launch *launch)
{
    HF_CLEANUP(hf_freep) char *slice = NULL;

    if (!launch->is_unit || launch->record.cgroup != NULL)
        return false;
    slice = cgroup_for_resource(launch->resource, true);
    return is_attached(slice) && cgroup_is_populated(slice);
}

/* A unit that is shut in has served no client yet, so it may begin to do so under this node's lease. */
static struct hf_error *admit(struct launch *launch)
{
    if (launch->token == 0 || !is_shut_in(launch) ||
        programs_current_token(launch->pins, launch->resource, launch->token) == 0)
        return NULL;
    return install(launch, launch->token);
}

static bool is_interrupted(const struct launch *launch)
{
    return launch->record.token != 0 &&
           programs_current_token(launch->pins, launch->resource, launch->record.token) == 0;
}

/* The gate opens first, because the probe waits for a unit that may need the network to finish its start.  A
 * node that cannot gate the resource must say so before a failover depends on it. */
static int probe(struct launch *launch)
{
    struct hf_error *error = admit(launch);
    int code;

    if (error != NULL) {
        dismantle(launch);
        return refuse(RUNNER_OCF_ERROR, error);
    }
    code = run(launch);
    /* During a maintenance, no monitor follows that would tell the node to stop it. */
    if ((code == RUNNER_OCF_OK || code == RUNNER_OCF_RUNNING_PROMOTED) && is_interrupted(launch))
        return answer(code, GATE_INTERRUPTED);
    if (code != RUNNER_OCF_NOT_RUNNING)
        return code;
    dismantle(launch);
    error = cgroup_check();
    if (error == NULL)
        error = programs_try();
    return error != NULL ? refuse(RUNNER_OCF_NOT_INSTALLED, error) : code;
}

/* A unit that someone restarts stays in its slice, but has no process for a moment.  *in_slice is set if the
 * unit is known to run there or to return there.  Returns the exit code. */
static int run_monitor(struct launch *launch, bool *in_slice)
{
    HF_CLEANUP(hf_freep) char *slice = gate_slice(launch->resource);
    int code = RUNNER_OCF_OK;

    if (!launch->is_unit || launch->record.cgroup == NULL)
        return run(launch);
    setenv(GATE_SLICE_VARIABLE, slice, 1);
    /* A restart may begin just after systemd has answered. */
    for (int attempt = 0; attempt < 2 && code == RUNNER_OCF_OK && !*in_slice; attempt++) {
        code = run(launch);
        *in_slice = code == GATE_UNIT_RESTARTING || cgroup_is_populated(launch->record.cgroup);
    }
    return code == GATE_UNIT_RESTARTING ? RUNNER_OCF_OK : code;
}

/* Waits briefly for the first socket of a new instance.  Returns whether that is still worth waiting for. */
static bool awaits_first_socket(struct launch *launch)
{
    const struct record *record = &launch->record;
    int64_t until = hf_boottime_ms() + RECHECK_MS;

    while (record->token != 0 && !record->had_sockets && record->leak == NULL &&
           hf_boottime_ms() < record->bound_at + LISTEN_WAIT_MS && observe(launch).has_processes) {
        if (hf_boottime_ms() >= until)
            return true;
        hf_sleep_ms(LISTEN_POLL_MS);
    }
    return false;
}

/* Returns why the gate does not cover the running instance, or NULL if it does. */
static const char *find_objection(struct launch *launch, bool in_slice)
{
    const struct record *record = &launch->record;
    struct inspection found;

    if (record->token == 0 || !is_attached(record->cgroup))
        return "it was started outside the gate; hint: restart it with 'holdfast resource restart'";
    found = observe(launch);
    while (record->leak == NULL && found.has_processes &&
           hf_boottime_ms() < record->bound_at + (record->had_sockets ? SETTLE_MS : LISTEN_WAIT_MS)) {
        hf_sleep_ms(LISTEN_POLL_MS);
        found = observe(launch);
    }
    if (record->leak != NULL)
        return record->leak;
    if (!found.has_processes && !in_slice)
        return "none of its processes is in the gate's cgroup; hint: restart the resource, or remove "
               "gated=true";
    if (!record->had_sockets)
        return "none of its processes has a network socket yet; hint: if this lasts, see the service's log; "
               "remove gated=true only if it never uses the network";
    return NULL;
}

static int answer_interrupted(bool is_promoted)
{
    return answer(is_promoted ? RUNNER_OCF_FAILED_PROMOTED : RUNNER_OCF_ERROR,
                  "its lease was interrupted, so the service gate cut it off (" GATE_INTERRUPTED ")");
}

/* A unit that was stopped by hand would return to its slice, whose gate no lease would open again. */
static struct hf_error *open_slice(const struct launch *launch)
{
    int cgroup =
        launch->is_unit && launch->record.cgroup != NULL ? cgroup_open_locked(launch->record.cgroup) : -1;
    struct hf_error *error;

    if (cgroup < 0)
        return NULL;
    unlinkat(cgroup, CGROUP_BOUND_MARK, AT_REMOVEDIR);
    error = programs_detach(cgroup);
    close(cgroup);
    return error;
}

/* The gate stays for as long as the instance runs, so it can still close. */
static int monitor_remnant(struct launch *launch)
{
    int code = run_and_observe(launch);
    bool is_promoted = code == RUNNER_OCF_RUNNING_PROMOTED || code == RUNNER_OCF_DEGRADED_PROMOTED;
    struct hf_error *error;

    if ((is_promoted || code == RUNNER_OCF_OK || code == RUNNER_OCF_DEGRADED) && is_interrupted(launch))
        return answer_interrupted(is_promoted);
    if (code != RUNNER_OCF_NOT_RUNNING)
        return code;
    error = open_slice(launch);
    if (error != NULL)
        return refuse(RUNNER_OCF_ERROR, error);
    dismantle(launch);
    return code;
}

/* serving is the agent's exit code for the role that needs the lease. */
static int monitor(struct launch *launch, int serving)
{
    bool promotable = serving == RUNNER_OCF_RUNNING_PROMOTED;
    int degraded = promotable ? RUNNER_OCF_DEGRADED_PROMOTED : RUNNER_OCF_DEGRADED;
    bool in_slice = false;
    int code = run_monitor(launch, &in_slice);
    HF_CLEANUP(hf_freep) char *reason = NULL;
    const char *objection;

    /* A process that the unit has left behind would hide its failure. */
    while (launch->is_unit && code == serving && awaits_first_socket(launch)) {
        in_slice = false;
        code = run_monitor(launch, &in_slice);
    }
    if (code != serving && code != degraded) {
        if (launch->record.cgroup != NULL)
            observe(launch);
        return code;
    }
    if (is_interrupted(launch))
        return answer_interrupted(promotable);
    if (is_shut_in(launch))
        return answer(RUNNER_OCF_ERROR,
                      "the cluster did not start it, so the service gate drops its packets");
    objection = find_objection(launch, in_slice);
    if (objection == NULL)
        return code == serving ? answer(code, GATE_VERIFIED) : code;
    /* The inspection can take seconds, in which the service may have exited. */
    if (launch->record.cgroup != NULL && !cgroup_is_populated(launch->record.cgroup)) {
        in_slice = false;
        code = run_monitor(launch, &in_slice);
        if (code != serving && code != degraded)
            return code;
    }
    reason = hf_asprintf("the resource is not gated, because %s", objection);
    return answer(degraded, reason);
}

/* An agent's start succeeds if the service is already running.  A new binding would then let an instance
 * whose lease was interrupted back onto the network, and a replica's binding would free a promoted instance
 * from its lease. */
static bool would_free_old_instance(const struct launch *launch, enum gate_step step)
{
    const struct record *record = &launch->record;
    struct inspection found;

    if (record->token == 0 || (step != GATE_START && step != GATE_PROMOTE && step != GATE_START_REPLICA))
        return false;
    if (step != GATE_START_REPLICA &&
        programs_current_token(launch->pins, launch->resource, record->token) != 0)
        return false;
    found = inspect(record->cgroup);
    free(found.leak);
    return found.has_processes;
}

static int perform(struct launch *launch, enum gate_step step)
{
    if (would_free_old_instance(launch, step))
        return answer(RUNNER_OCF_ERROR,
                      "an earlier instance is still running in the service gate, and must be stopped first");
    switch (step) {
    case GATE_START:
        record_clear(&launch->record);
        return bind_and_run(launch);
    case GATE_START_REPLICA:
        record_clear(&launch->record);
        return install_and_run(launch, 0);
    case GATE_START_OUTSIDE:
        dismantle(launch);
        return run(launch);
    case GATE_PROMOTE:
        return bind_and_run(launch);
    case GATE_DEMOTE:
        return demote(launch);
    case GATE_STOP:
        return stop(launch);
    case GATE_PROBE:
        return probe(launch);
    case GATE_MONITOR:
        return monitor(launch, RUNNER_OCF_OK);
    case GATE_MONITOR_PROMOTABLE:
        return monitor(launch, RUNNER_OCF_RUNNING_PROMOTED);
    case GATE_MONITOR_REMNANT:
        return monitor_remnant(launch);
    case GATE_ENTER:
    case GATE_NONE:
        break;
    }
    return run_and_observe(launch);
}

int main(int argc, char **argv)
{
    enum gate_step step = argc > GATE_ARGUMENTS + 1 ? gate_step_parse(argv[1]) : GATE_NONE;
    struct guard_config guard;
    struct launch launch;
    int code;

    if (step == GATE_NONE) {
        fprintf(stderr, "usage: holdfast-gate STEP unit|agent RESOURCE TOKEN PROGRAM ARGUMENT...\n");
        return RUNNER_OCF_INVALID_PARAM;
    }
    guard_config_init(&guard);
    hf_error_free(guard_config_read(GUARD_CONFIG, &guard)); /* the guard reports a broken file */
    launch = (struct launch){.is_unit = strcmp(argv[2], "unit") == 0,
                             .resource = argv[3],
                             .token = strtoull(argv[4], NULL, 10),
                             .command = argv + GATE_ARGUMENTS + 1,
                             .pins = guard.pins != NULL ? guard.pins : GATE_PINS,
                             .record = record_load(argv[3])};
    code = perform(&launch, step);
    record_clear(&launch.record);
    guard_config_free(&guard);
    return code;
}
