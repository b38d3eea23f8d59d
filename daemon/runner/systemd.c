/* systemd.c - holdfast-systemd: a systemd unit as a resource (classes systemd and service).
 *
 *   holdfast-systemd ACTION UNIT
 *
 * The agent runner executes it like any agent, so a timeout, a kill and the exit reason work the same way;
 * the runner needs no libsystemd.  As in Pacemaker, a start puts a drop-in beside the unit, so that systemd
 * neither restarts the service by itself nor stops it at shutdown before the cluster did, and both start and
 * stop end only once the unit has settled. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include "daemon/runner/unit_journal.h"
#include "daemon/runner/unit_kill.h"
#include "daemon/runner/unit_notes.h"
#include "daemon/runner/unit_parts.h"
#include "daemon/runner/unit_phase.h"
#include "daemon/runner/unit_triggers.h"
#include "daemon/runner/unit_unload.h"
#include "lib/clock.h"
#include "proto/runner/gate.h"
#include "proto/runner/protocol.h"
#include "proto/systemd/bus.h"
#include "proto/systemd/relations.h"
#include "proto/systemd/reload.h"
#include "proto/systemd/unit.h"
#include "lib/alloc.h"

#define DROP_IN UNIT_DROP_IN
/* This link to the drop-in sorts after the override.conf of `systemctl edit', which may set Restart=. */
#define LAST_DROP_IN "zz-holdfast.conf"

enum { SLICE_STOP_MS = 1000, SLICE_POLL_MS = 5 };

/* Takes the place of an exit code if systemd did not answer, which says nothing about the unit. */
enum { ASK_AGAIN = -1 };
/* ... or if someone else has started the unit during its stop, which is then repeated. */
enum { OVERRULED = -2, STOPS_MAX = 10 };
enum { DEFAULT_TIMEOUT_MS = 20000, RETRY_MS = 200, SIGNAL_WAIT_US = 30 * 1000 * 1000 };
enum {
    STOP_POLL_MS = 50,
    KILL_ANSWER_MS = 200, /* for systemd to kill a unit, before that is done without it */
    ORPHANS_MS = 300,     /* for the processes that a failed start has left behind */
    ORPHANS_WATCH_MS = 20000,
};

static const char drop_in[] = "[Unit]\n"
                              "Description=Cluster Controlled %s\n"
                              "RefuseManualStop=no\n"
                              "Before=holdfast-resources.target\n";
/* For other kinds of units, systemd would log a warning about this section. */
static const char service_drop_in[] = "\n[Service]\nRestart=no\n";

static const char meta_data[] = "<?xml version=\"1.0\"?>\n"
                                "<resource-agent name=\"%s\" version=\"1.0\">\n"
                                "  <version>1.1</version>\n"
                                "  <longdesc lang=\"en\">The systemd unit %s.</longdesc>\n"
                                "  <shortdesc lang=\"en\">systemd unit %s</shortdesc>\n"
                                "  <parameters/>\n"
                                "  <actions>\n"
                                "    <action name=\"start\" timeout=\"100s\"/>\n"
                                "    <action name=\"stop\" timeout=\"100s\"/>\n"
                                "    <action name=\"status\" timeout=\"100s\"/>\n"
                                "    <action name=\"monitor\" timeout=\"100s\" interval=\"60s\"/>\n"
                                "    <action name=\"meta-data\" timeout=\"5s\"/>\n"
                                "  </actions>\n"
                                "</resource-agent>\n";

/* A job of systemd's that is waited for. */
struct job {
    char *path;
    char *result; /* NULL until it was removed */
    int64_t kill_at; /* ms: a stop kills the unit's processes then; 0: never */
    bool has_killed;
    bool kills_orphans;
    pid_t *killer; /* the process that kills them if systemd does not */
};

/* Says why and gives the code to exit with. */
static int complain(int code, const char *what, const char *why)
{
    fprintf(stderr, "ocf-exit-reason:%s: %s\n", what, why);
    return code;
}

static int complain_of_failure(sd_bus *bus, int code, const char *unit, const char *otherwise)
{
    HF_CLEANUP(hf_freep) char *why = unit_journal_explain(bus, unit, otherwise);

    return complain(code, unit, why);
}

/* Whether a call failed because systemd or D-Bus is restarting or overloaded. */
static bool is_unanswered(const sd_bus_error *error, int number)
{
    static const int numbers[] = {ECONNRESET, ECONNREFUSED, ENOTCONN, EPIPE, ETIMEDOUT, ENOBUFS, EAGAIN, EINTR};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(numbers); i++)
        if (number == -numbers[i])
            return true;
    return sd_bus_error_has_name(error, SD_BUS_ERROR_SERVICE_UNKNOWN) ||
           sd_bus_error_has_name(error, SD_BUS_ERROR_NAME_HAS_NO_OWNER) ||
           sd_bus_error_has_name(error, "org.freedesktop.DBus.Error.Spawn.ChildExited");
}

static int bus_failure(const char *what, const sd_bus_error *error, int number)
{
    const char *why =
        sd_bus_error_is_set(error) && error->message != NULL ? error->message : strerror(-number);

    if (is_unanswered(error, number))
        return ASK_AGAIN;
    if (sd_bus_error_has_name(error, "org.freedesktop.systemd1.NoSuchUnit") ||
        sd_bus_error_has_name(error, "org.freedesktop.systemd1.LoadFailed"))
        return complain(RUNNER_OCF_NOT_INSTALLED, what, why);
    if (sd_bus_error_has_name(error, SD_BUS_ERROR_ACCESS_DENIED) || number == -EACCES)
        return complain(RUNNER_OCF_INSUFFICIENT_PRIV, what, why);
    return complain(RUNNER_OCF_ERROR, what, why);
}

/* --- the drop-in --- */

static const char *unit_root(void)
{
    const char *root = getenv("HOLDFAST_SYSTEMD_RUN");

    return root == NULL ? UNIT_RUNTIME_DIRECTORY : root;
}

static int64_t timeout_ms(void)
{
    const char *text = getenv(UNIT_TIMEOUT_VARIABLE);
    int64_t ms = text == NULL ? 0 : strtoll(text, NULL, 10);

    return ms > 0 ? ms : DEFAULT_TIMEOUT_MS;
}

/* Returns 0 or ASK_AGAIN. */
static int reload(sd_bus *bus, int turn)
{
    sd_bus_error error = SD_BUS_ERROR_NULL;
    int number, code;

    reload_begins(turn);
    number = sd_bus_call_method(bus, MANAGER, "Reload", &error, NULL, "");
    reload_ends(turn, number >= 0);
    code = number < 0 && is_unanswered(&error, number) ? ASK_AGAIN : 0;

    /* Without it the drop-in counts later; the start itself does not depend on it. */
    if (number < 0 && code == 0)
        fprintf(stderr, "systemd did not reload: %s\n", error.message);
    sd_bus_error_free(&error);
    return code;
}

static char *drop_in_path(const char *unit, const char *name)
{
    return hf_asprintf("%s/%s.d/%s", unit_root(), unit, name);
}

static bool has_drop_in(const char *unit)
{
    HF_CLEANUP(hf_freep) char *last = drop_in_path(unit, LAST_DROP_IN);

    return access(last, F_OK) == 0;
}

static bool is_drop_in_loaded(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *last = drop_in_path(unit, LAST_DROP_IN);
    HF_CLEANUP(systemd_list_freep) char **drop_ins = systemd_get_list(bus, path, "DropInPaths");

    for (char **loaded = drop_ins; *loaded != NULL; loaded++)
        if (strcmp(*loaded, last) == 0)
            return true;
    return false;
}

/* systemd reads the drop-in when it loads the unit, and it keeps few stopped units loaded.  For a gated unit, this
 * checks whether that has happened.  It saves a reload, which can take longer than the rest of a failover.  Any other
 * start reloads, so that it also applies changes to the files of the unit's parts. */
static bool is_up_to_date(sd_bus *bus, const char *unit, const char *slice)
{
    if (slice == NULL || !is_drop_in_loaded(bus, unit) || relations_needs_reload(bus, unit))
        return false;

    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(hf_freep) char *actual = systemd_get_text(bus, path, SYSTEMD ".Service", "Slice");

    return actual != NULL && strcmp(actual, slice) == 0;
}

/* A reload waits up to patience_ms for the stops of other units.  Returns 0 or ASK_AGAIN. */
static int put_drop_in(sd_bus *bus, const char *unit, int64_t patience_ms)
{
    HF_CLEANUP(hf_freep) char *folder = drop_in_path(unit, "");
    HF_CLEANUP(hf_freep) char *path = drop_in_path(unit, DROP_IN), *last = drop_in_path(unit, LAST_DROP_IN);

    if (mkdir(folder, 0755) != 0 && errno != EEXIST) {
        fprintf(stderr, "%s: %s\n", folder, strerror(errno));
        return 0;
    }

    FILE *file = fopen(path, "w");
    const char *slice = getenv(GATE_SLICE_VARIABLE);

    if (file == NULL || fprintf(file, drop_in, unit) < 0 ||
        (strcmp(strrchr(unit, '.'), ".service") == 0 &&
         (fputs(service_drop_in, file) < 0 || (slice != NULL && fprintf(file, "Slice=%s\n", slice) < 0))))
        fprintf(stderr, "%s: %s\n", path, strerror(errno));
    if (file != NULL)
        fclose(file);
    chmod(path, 0644); /* systemd warns about a file that the agents' umask makes private */
    if (symlink(DROP_IN, last) != 0 && errno != EEXIST)
        fprintf(stderr, "%s: %s\n", last, strerror(errno));
    if (is_up_to_date(bus, unit, slice))
        return 0;

    int64_t written_at = hf_monotonic_ms();
    HF_CLEANUP(reload_unlockp) int turn = reload_take_turn(unit_root(), patience_ms);

    if (reload_has_followed(turn, written_at) || is_up_to_date(bus, unit, slice) || reload(bus, turn) == 0)
        return 0;
    unlink(last); /* The next attempt must not take the drop-in for loaded. */
    return ASK_AGAIN;
}

/* Returns whether there was one. */
static bool remove_drop_in(const char *unit)
{
    HF_CLEANUP(hf_freep) char *folder = drop_in_path(unit, "");
    HF_CLEANUP(hf_freep) char *path = drop_in_path(unit, DROP_IN), *last = drop_in_path(unit, LAST_DROP_IN);

    unlink(last);
    if (unlink(path) != 0)
        return false;
    if (rmdir(folder) != 0 && errno != ENOTEMPTY && errno != EEXIST)
        fprintf(stderr, "%s: %s\n", folder, strerror(errno));
    return true;
}

/* --- the unit's state --- */

/* A property of the unit in *state (the caller's). 0, ASK_AGAIN or an exit code. */
static int unit_state(sd_bus *bus, const char *unit, const char *property, char **state)
{
    sd_bus_error error = SD_BUS_ERROR_NULL;
    sd_bus_message *reply = NULL;
    const char *path;
    int code = 0;
    int number = sd_bus_call_method(bus, MANAGER, "LoadUnit", &error, &reply, "s", unit);

    if (number >= 0)
        number = sd_bus_message_read(reply, "o", &path);
    if (number >= 0)
        number = sd_bus_get_property_string(bus, "org.freedesktop.systemd1", path,
                                            "org.freedesktop.systemd1.Unit", property, &error, state);
    if (number < 0)
        code = bus_failure(unit, &error, number);
    sd_bus_message_unref(reply);
    sd_bus_error_free(&error);
    return code;
}

/* They have served no client, and systemd would wait for them for the whole of TimeoutStopSec=. */
static void kill_orphans_of_start(sd_bus *bus, const char *unit)
{
    if (!unit_has_failed_to_start(bus, unit) || !unit_awaits_orphans(bus, unit, ORPHANS_MS))
        return;
    fprintf(stderr, "killing the processes that the failed start of %s has left behind\n", unit);
    sd_bus_call_method(bus, MANAGER, "KillUnit", NULL, NULL, "ssi", unit, "all", SIGKILL);
}

/* Waits until the unit is neither on its way up nor down; the runner's timeout bounds it.  A unit that waits
 * for an automatic restart has failed.  It does not count as stopped, because systemd will start it again. */
static int settled_state(sd_bus *bus, const char *unit, bool kills_orphans, char **state)
{
    while (true) {
        HF_CLEANUP(hf_freep) char *detail = NULL;
        bool is_queued = unit_has_start_job(bus, unit); /* it is inactive until its dependencies have started */
        int code = unit_state(bus, unit, "ActiveState", state);

        is_queued = is_queued && code == 0 && (strcmp(*state, "inactive") == 0 || strcmp(*state, "failed") == 0);
        if (code != 0 || (!is_queued && strcmp(*state, "activating") != 0 && strcmp(*state, "deactivating") != 0))
            return code;
        free(HF_STEAL(*state));
        code = unit_state(bus, unit, "SubState", &detail);
        if (code != 0)
            return code;
        if (strcmp(detail, "auto-restart") == 0 || strcmp(detail, "auto-restart-queued") == 0)
            return complain(RUNNER_OCF_ERROR, unit, "it exited, and systemd is about to restart it");
        if (kills_orphans)
            kill_orphans_of_start(bus, unit);
        hf_sleep_ms(100);
    }
}

static bool is_active(const char *state)
{
    return strcmp(state, "active") == 0 || strcmp(state, "reloading") == 0 || strcmp(state, "refreshing") == 0;
}

static int probe(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *state = NULL;
    int code = settled_state(bus, unit, false, &state);

    if (code != 0)
        return code;
    if (is_active(state))
        return RUNNER_OCF_OK;
    if (unit_parts_remain(bus, unit_root(), unit))
        return complain(RUNNER_OCF_ERROR, unit, "it has stopped, but a unit that stops with it is still running");
    if (strcmp(state, "failed") == 0 && unit_stop_command_failed(bus, unit))
        return complain(RUNNER_OCF_ERROR, unit,
                        "its stop command failed; once the service has ended, run 'systemctl reset-failed'");
    return unit_is_abandoned(bus, unit)
               ? complain(RUNNER_OCF_ERROR, unit, "systemd has given up on it, but one of its processes is still running")
               : RUNNER_OCF_NOT_RUNNING;
}

/* Waits for half of the monitor's timeout, at most, while someone else restarts or upgrades the unit. */
static enum unit_phase await_restart(sd_bus *bus, const char *unit)
{
    int64_t until = hf_monotonic_ms() + timeout_ms() / 2;
    enum unit_phase phase = unit_phase(bus, unit);

    while ((phase == UNIT_RESTARTING || phase == UNIT_UPGRADING) && hf_monotonic_ms() < until) {
        hf_sleep_ms(100);
        phase = unit_phase(bus, unit);
    }
    return phase;
}

/* A unit that was already running when it became a resource gets its drop-in from the first monitor that does not
 * coincide with a stop. */
static int monitor(sd_bus *bus, const char *unit)
{
    enum unit_phase phase = has_drop_in(unit) ? await_restart(bus, unit) : UNIT_OTHER;

    if (phase == UNIT_RESTARTING && getenv(GATE_SLICE_VARIABLE) != NULL)
        return GATE_UNIT_RESTARTING;
    if (phase == UNIT_ACTIVE || phase == UNIT_RESTARTING)
        return RUNNER_OCF_OK;
    if (phase == UNIT_STOPPING)
        return complain(RUNNER_OCF_ERROR, unit, "it has exited or was stopped, and systemd is still cleaning up");

    int code = probe(bus, unit);

    if (code == RUNNER_OCF_NOT_RUNNING && has_drop_in(unit))
        return complain_of_failure(bus, code, unit, "it has exited or was stopped");
    if (code != RUNNER_OCF_OK || has_drop_in(unit) || reload_is_held_off(unit_root()))
        return code;
    return put_drop_in(bus, unit, 0);
}

/* --- jobs --- */

static int job_removed(sd_bus_message *message, void *data, sd_bus_error *error)
{
    struct job *job = data;
    const char *path, *unit, *result;
    uint32_t id;

    if (sd_bus_message_read(message, "uoss", &id, &path, &unit, &result) < 0)
        return 0;
    if (job->result == NULL && strcmp(job->path, path) == 0)
        job->result = hf_strdup(result);
    return 0;
}

static void kill_if_due(sd_bus *bus, const char *unit, struct job *job)
{
    if (job->kill_at == 0 || hf_monotonic_ms() < job->kill_at)
        return;
    job->kill_at = 0;
    job->has_killed = true;
    fprintf(stderr, "killing %s, because it hangs or another node is about to start it\n", unit);
    unit_parts_kill(bus, unit_root(), unit);
    if (sd_bus_call_method(bus, MANAGER, "KillUnit", NULL, NULL, "ssi", unit, "all", SIGKILL) >= 0)
        unit_kill_cancel(job->killer);
}

/* The drop-in of an earlier version names the daemons instead of the target. */
static bool waits_for_daemons(sd_bus *bus, const char *path)
{
    HF_CLEANUP(systemd_list_freep) char **later = systemd_get_list(bus, path, "Before");

    for (char **name = later; *name != NULL; name++)
        if ((strcmp(*name, "holdfast-resources.target") == 0 || strcmp(*name, "holdfastd.service") == 0 ||
             strcmp(*name, "holdfast-runner.service") == 0) &&
            unit_is_to_go_down(bus, *name))
            return true;
    return false;
}

/* At shutdown, the drop-in orders a stop after that of holdfastd, which in turn waits for the stop.  Only then does a
 * job that has not begun need a reload. */
static void unblock_stop(sd_bus *bus, const char *unit, struct job *job)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);

    while (true) {
        HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");

        while (sd_bus_process(bus, NULL) > 0)
            ;
        if (job->result != NULL || state == NULL || strcmp(state, "deactivating") == 0)
            return;
        if (waits_for_daemons(bus, path))
            break;
        kill_if_due(bus, unit, job);
        hf_sleep_ms(STOP_POLL_MS);
    }
    remove_drop_in(unit);

    HF_CLEANUP(reload_unlockp) int turn = reload_take_turn(unit_root(), 0);

    if (is_drop_in_loaded(bus, unit))
        reload(bus, turn);
}

static void await_job_or_kill(sd_bus *bus, const char *unit, struct job *job)
{
    int64_t now = hf_monotonic_ms(), look_at = now + RETRY_MS;
    int64_t watch_until = job->kills_orphans ? now + ORPHANS_WATCH_MS : 0;

    while ((job->kill_at != 0 || now < watch_until) && job->result == NULL) {
        int number = sd_bus_process(bus, NULL);

        if (number < 0 || (number == 0 && sd_bus_wait(bus, RETRY_MS * 1000 / 4) < 0))
            return;
        kill_if_due(bus, unit, job);
        now = hf_monotonic_ms();
        if (job->kills_orphans && now >= look_at && job->result == NULL) {
            kill_orphans_of_start(bus, unit);
            look_at = now + RETRY_MS;
        }
    }
}

/* Begins a job ("StartUnit", "StopUnit") and waits for its end.  0 if it was done, or an exit code. */
static int run_job(sd_bus *bus, const char *method, const char *unit, struct job *job)
{
    sd_bus_error error = SD_BUS_ERROR_NULL;
    sd_bus_message *reply = NULL;
    const char *path;
    const char *sender = sd_bus_is_bus_client(bus) > 0 ? "org.freedesktop.systemd1" : NULL;
    int number = sd_bus_match_signal(bus, NULL, sender, "/org/freedesktop/systemd1",
                                     "org.freedesktop.systemd1.Manager", "JobRemoved", job_removed, job);

    if (number >= 0)
        number = sd_bus_call_method(bus, MANAGER, "Subscribe", &error, NULL, "");
    if (number >= 0)
        number = sd_bus_call_method(bus, MANAGER, method, &error, &reply, "ss", unit, "replace");
    if (number >= 0)
        number = sd_bus_message_read(reply, "o", &path);
    if (number >= 0)
        job->path = hf_strdup(path);
    sd_bus_message_unref(reply);
    if (number >= 0 && strcmp(method, "StopUnit") == 0)
        unblock_stop(bus, unit, job);
    if (number >= 0)
        await_job_or_kill(bus, unit, job);
    /* Signals that came meanwhile are kept by the library until they are processed, here. */
    while (number >= 0 && job->result == NULL) {
        number = sd_bus_process(bus, NULL);
        /* Through D-Bus, the signal can be lost while the connection stays open. */
        if (number == 0 && (number = sd_bus_wait(bus, sender != NULL ? SIGNAL_WAIT_US : UINT64_MAX)) == 0 &&
            sender != NULL)
            number = -ETIMEDOUT;
    }

    int code = 0;

    /* What is not there is stopped. */
    if (number < 0 && strcmp(method, "StopUnit") == 0 &&
        sd_bus_error_has_name(&error, "org.freedesktop.systemd1.NoSuchUnit"))
        job->result = hf_strdup("done");
    else if (number < 0)
        code = bus_failure(unit, &error, number);
    if (code == 0 && strcmp(method, "StopUnit") == 0 && strcmp(job->result, "canceled") == 0)
        code = OVERRULED;
    if (code == 0 && strcmp(method, "StartUnit") == 0 && strcmp(job->result, "failed") == 0)
        code = complain_of_failure(bus, RUNNER_OCF_ERROR, unit, job->result);
    if (code == 0 && strcmp(job->result, "done") != 0)
        code = complain(RUNNER_OCF_ERROR, unit, job->result);
    sd_bus_error_free(&error);
    return code;
}

static int start(sd_bus *bus, const char *unit, struct job *job)
{
    int code = put_drop_in(bus, unit, timeout_ms() / 4);

    job->kills_orphans = true;
    if (code == 0)
        code = run_job(bus, "StartUnit", unit, job);
    if (code != 0)
        return code;

    HF_CLEANUP(hf_freep) char *state = NULL;

    code = settled_state(bus, unit, true, &state);
    if (code != 0)
        return code;
    return is_active(state) ? RUNNER_OCF_OK : complain_of_failure(bus, RUNNER_OCF_ERROR, unit, state);
}

/* The slice of a gated unit would otherwise stay until the next boot.  If systemd removed its cgroup only after this
 * stop has ended, it would take the gate of the next start with it. */
static void remove_slice(sd_bus *bus)
{
    const char *slice = getenv(GATE_SLICE_VARIABLE);

    if (slice == NULL || sd_bus_call_method(bus, MANAGER, "StopUnit", NULL, NULL, "ss", slice, "replace") < 0)
        return;
    for (int64_t until = hf_monotonic_ms() + SLICE_STOP_MS; hf_monotonic_ms() < until; hf_sleep_ms(SLICE_POLL_MS)) {
        HF_CLEANUP(hf_freep) char *path = systemd_unit_path(slice);
        HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");

        if (state == NULL || !is_active(state))
            return;
    }
}

static int stop_unit(sd_bus *bus, const char *unit, struct job *job)
{
    if (getenv(UNIT_STRAY_VARIABLE) != NULL)
        unit_triggers_stop(bus, unit_root(), unit);
    /* The drop-in overrides the refusal, but a unit that the cluster has not started lacks it. */
    if (relations_refuses_manual_stop(bus, unit) && put_drop_in(bus, unit, 0) == ASK_AGAIN)
        return ASK_AGAIN;
    job->kills_orphans = unit_has_failed_to_start(bus, unit); /* the stop itself may make a young unit fail */

    int code = run_job(bus, "StopUnit", unit, job);

    if (code != 0)
        return code;
    /* The runner's timeout bounds this. */
    while (unit_parts_stop(bus, unit_root(), unit) || unit_is_abandoned(bus, unit)) {
        if (job->has_killed) /* an unneeded part begins its stop only after the others have ended */
            unit_parts_kill(bus, unit_root(), unit);
        hf_sleep_ms(RETRY_MS);
        kill_if_due(bus, unit, job);
    }
    if (unit_has_start_job(bus, unit))
        return OVERRULED;
    remove_slice(bus);
    code = probe(bus, unit);
    return code == RUNNER_OCF_NOT_RUNNING ? RUNNER_OCF_OK : code == RUNNER_OCF_OK ? OVERRULED : code;
}

/* A reload can take seconds, so a stop does not wait for one, and starts none that could delay the next stop. */
static int stop(sd_bus *bus, const char *unit, struct job *job)
{
    int code = stop_unit(bus, unit, job);

    if (code == RUNNER_OCF_OK) {
        unit_kill_cancel(job->killer);
        unit_notes_forget(unit_root(), unit);
        unit_kill_forget(unit_root(), unit);
    }
    if (code != ASK_AGAIN && code != OVERRULED)
        unit_unload_later(bus, unit_root(), unit, remove_drop_in(unit));
    return code;
}

/* The cluster never stops a unit that a probe has found stopped, so the drop-in would stay. */
static int probe_and_release(sd_bus *bus, const char *unit)
{
    int code = probe(bus, unit);

    if (code == RUNNER_OCF_NOT_RUNNING && remove_drop_in(unit))
        unit_unload_later(bus, unit_root(), unit, true);
    return code;
}

static int attempt(const char *action, const char *unit, int64_t kill_at, pid_t *killer)
{
    sd_bus *bus = NULL;
    struct job job = {.kill_at = kill_at, .killer = killer};
    int number = systemd_connect(&bus);
    int code;

    /* The directory exists if systemd booted this machine. */
    if (number < 0 && number != -EACCES && access(unit_root(), F_OK) == 0)
        return ASK_AGAIN;
    if (number < 0)
        return complain(RUNNER_OCF_NOT_INSTALLED, "cannot connect to systemd on this machine",
                        strerror(-number));
    if (strcmp(action, "start") == 0)
        code = start(bus, unit, &job);
    else if (strcmp(action, "stop") == 0)
        code = stop(bus, unit, &job);
    else if (getenv("HOLDFAST_PROBE") != NULL)
        code = probe_and_release(bus, unit);
    else
        code = monitor(bus, unit);
    if (code == RUNNER_OCF_OK && strcmp(action, "stop") != 0) {
        unit_notes_take(bus, unit_root(), unit);
        unit_kill_prepare(bus, unit_root(), unit);
    }
    sd_bus_close(bus);
    sd_bus_unref(bus);
    free(job.path);
    free(job.result);
    return code;
}

/* Every action can be repeated safely.  The runner's timeout bounds the attempts. */
static int act(const char *action, const char *unit)
{
    const char *kill_after = getenv(UNIT_KILL_VARIABLE);
    int64_t kill_at = kill_after == NULL ? 0 : hf_monotonic_ms() + strtoll(kill_after, NULL, 10);
    pid_t killer = kill_at == 0 ? -1 : unit_kill_at(unit_root(), unit, kill_at + KILL_ANSWER_MS);
    HF_CLEANUP(reload_unlockp) int lock = strcmp(action, "stop") == 0 ? reload_hold_off(unit_root()) : -1;
    int code = attempt(action, unit, kill_at, &killer);

    if (code == ASK_AGAIN)
        fprintf(stderr, "systemd did not answer; retrying\n");
    for (int stops = 1; code == ASK_AGAIN || (code == OVERRULED && stops++ < STOPS_MAX);) {
        if (code == ASK_AGAIN)
            hf_sleep_ms(RETRY_MS);
        code = attempt(action, unit, kill_at, &killer);
    }
    unit_kill_cancel(&killer);
    if (kill_at != 0 && code != RUNNER_OCF_OK) /* the other node does not wait for a stop that has failed */
        unit_kill_now(unit_root(), unit);
    return code == OVERRULED ? complain(RUNNER_OCF_ERROR, unit, "is still active") : code;
}

int main(int argc, char **argv)
{
    static const char *const actions[] = {"start", "stop", "monitor", "status"};

    if (argc == 2 && strcmp(argv[1], UNIT_UNLOAD_ARGUMENT) == 0)
        return unit_unload_when_idle(unit_root());
    if (argc != 3) {
        fprintf(stderr, "usage: holdfast-systemd ACTION UNIT\n");
        return RUNNER_OCF_INVALID_PARAM;
    }

    HF_CLEANUP(hf_freep) char *unit = unit_name(argv[2]);

    if (strcmp(argv[1], "meta-data") == 0) {
        printf(meta_data, unit, unit, unit);
        return 0;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(actions); i++)
        if (strcmp(argv[1], actions[i]) == 0)
            return act(argv[1], unit);
    return complain(RUNNER_OCF_UNIMPLEMENTED, argv[1],
                    "a systemd unit supports only start, stop and monitor");
}
