/* watchdog.c - see watchdog.h. */
#include "setup/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/ini.h"
#include "proto/delays.h"
#include "proto/facts/facts.h"
#include "proto/guard/report.h"
#include "proto/guard/watchdog_sysfs.h"
#include "setup/files.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/watchdog_devices.h"
#include "setup/watchdog_release.h"

#define RESULT_FILE HF_RUNDIR "/watchdog.result"

enum { GUARD_MS = 2000, RESTART_MS = 10000, POLL_MS = 50, LEAST_SILENCE_MS = 1000 };

/* --- the present state --- */

struct watchdog_state {
    struct guard_config config;
    struct guard_status guard; /* zero if it does not answer */
    char *device;              /* the one that the guard has open, or else the configured one, or NULL */
    char *mark;                /* see watchdog_sysfs.h */
};

static void watchdog_state_clear(struct watchdog_state *state)
{
    guard_config_free(&state->config);
    guard_status_clear(&state->guard);
    free(state->device);
    free(state->mark);
}

static struct hf_error *watchdog_state_read(struct watchdog_state *state)
{
    struct hf_error *error = machine_guard(&state->config);

    if (error != NULL)
        return error;
    error = guard_ask(state->config.socket, GUARD_MS, &state->guard);
    if (error == NULL)
        state->device = watchdog_held_by((pid_t)state->guard.pid);
    if (state->device == NULL)
        state->device = hf_strdup(state->config.watchdog);
    state->mark = hf_asprintf("%s" WATCHDOG_MARK_SUFFIX, state->config.orders);
    return error;
}

static bool watchdog_is_armed(const struct watchdog_state *state)
{
    return state->guard.watchdog.mode == GUARD_WATCHDOG_FED ||
           state->guard.watchdog.mode == GUARD_WATCHDOG_STARVED;
}

static bool watchdog_guard_is_outdated(const struct watchdog_state *state)
{
    if (state->config.watchdog != NULL && watchdog_is_armed(state) &&
        !watchdog_is_same(state->config.watchdog, state->device))
        return true;
    return (state->config.watchdog == NULL) != (state->guard.watchdog.mode == GUARD_WATCHDOG_OFF);
}

static struct hf_error *watchdog_check_locks(const struct watchdog_state *state)
{
    if (state->guard.server_count > 0)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "a watchdog needs lock servers, and this node uses none\n"
                        "hint: add a third node, or an arbiter with 'holdfast setup --arbiter HOST'");
}

static struct hf_error *watchdog_check_fed(const struct watchdog_state *state)
{
    if (state->guard.watchdog.mode != GUARD_WATCHDOG_STARVED)
        return NULL;
    return hf_error_new(HF_FAILED, "this node is about to be reset: %s", state->guard.watchdog.reason);
}

/* An idle guard does not try its device, so it would not know that the device is missing. */
static struct hf_error *watchdog_find_problem(const struct watchdog_state *state)
{
    struct hf_error *error;

    if (watchdog_guard_is_outdated(state))
        return hf_error_new(HF_FAILED,
                            GUARD_CONF " does not match the watchdog that the guard uses\n"
                                       "hint: run 'holdfast watchdog on' or 'holdfast watchdog off'");
    if (state->device == NULL || watchdog_is_armed(state)) {
        error = state->device != NULL ? watchdog_check_reset(state->device) : NULL;
        return error != NULL ? error : watchdog_check_fed(state);
    }
    error = watchdog_check_device(state->device, (pid_t)state->guard.pid);
    if (error == NULL && state->guard.watchdog.mode == GUARD_WATCHDOG_MISSING)
        error = hf_error_new(HF_FAILED, "%s", state->guard.watchdog.reason);
    return error != NULL ? error : watchdog_check_locks(state);
}

/* failure is the result of a request, or NULL. */
static void watchdog_print_state(const struct hf_error *failure)
{
    HF_CLEANUP(watchdog_state_clear) struct watchdog_state state = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = watchdog_state_read(&state);
    HF_CLEANUP(hf_freep) char *driver = state.device != NULL ? watchdog_driver(state.device) : NULL;
    HF_CLEANUP(hf_freep) char *problem = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    bool is_known = error == NULL;

    if (is_known)
        error = watchdog_find_problem(&state);
    problem = hf_hints_inline(hf_error_text(failure != NULL ? failure : error), '\n');
    FACT_WRITE(&text, FACT_WATCHDOG_STATE,
               is_known ? guard_watchdog_mode_name(state.guard.watchdog.mode) : "",
               state.device != NULL ? state.device : "", driver != NULL ? driver : "",
               is_known && state.device != NULL ? FACT_NUMBER(state.guard.watchdog.timeout_ms) : "", problem);
    fputs(hf_buf_text(&text), stdout);
}

int watchdog_answer_state(void)
{
    watchdog_print_state(NULL);
    return 0;
}

/* --- the files --- */

static struct hf_error *watchdog_write_softdog_file(const char *device)
{
    static const char text[] =
        "# While this file exists, holdfast-softdog.service loads softdog at boot.\n"
        "# 'holdfast watchdog on' creates it, and 'holdfast watchdog off' removes it.\n";

    if (device != NULL && watchdog_is_softdog(device))
        return files_write(WATCHDOG_SOFTDOG_FILE, text, strlen(text), 0644);
    if (unlink(WATCHDOG_SOFTDOG_FILE) != 0 && errno != ENOENT)
        return hf_error_errno(errno, "cannot remove " WATCHDOG_SOFTDOG_FILE);
    return NULL;
}

/* A NULL device removes the watchdog. */
static struct hf_error *watchdog_write_files(const char *device, uint32_t timeout_ms)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_CONF), *timed = NULL, *changed = NULL;
    HF_CLEANUP(hf_freep) char *timeout = hf_asprintf("%" PRIu32 "s", timeout_ms / 1000);
    HF_CLEANUP(guard_config_free) struct guard_config config = {0};
    struct hf_error *error;
    struct stat status;

    guard_config_init(&config);
    if (text == NULL || stat(GUARD_CONF, &status) != 0)
        return hf_error_new(HF_FAILED, "cannot read " GUARD_CONF);
    timed = plan_guard_set(text, "watchdog-timeout", device != NULL ? timeout : NULL);
    changed = plan_guard_set(timed, "watchdog", device);
    error = guard_config_take(changed, GUARD_CONF, NULL, &config);
    if (error == NULL && device != NULL && config.watchdog == NULL)
        error = hf_error_new(HF_FAILED, "cannot find the line [guard] in " GUARD_CONF);
    if (error == NULL && strcmp(changed, text) != 0)
        error = files_write(GUARD_CONF, changed, strlen(changed), status.st_mode & 07777);
    return error != NULL ? error : watchdog_write_softdog_file(device);
}

static uint32_t watchdog_whole_seconds(uint32_t ms)
{
    return (ms + 999) / 1000 * 1000;
}

/* An explicit drain time must include the watchdog's timeout and the time to notice a silent holdfastd. */
static struct hf_error *watchdog_check_drain(const struct guard_config *config, uint32_t timeout_ms)
{
    uint32_t needed_ms =
        timeout_ms + (config->lease_ms > LEAST_SILENCE_MS ? config->lease_ms : LEAST_SILENCE_MS);

    if (!config->drains || config->drain_ms >= needed_ms)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "drain is %s in " GUARD_CONF ", but must be at least %s with this watchdog\n"
                        "hint: raise or remove drain on all nodes first",
                        DELAY_TEXT(config->drain_ms), DELAY_TEXT(needed_ms));
}

char *watchdog_adapt(void)
{
    HF_CLEANUP(guard_config_free) struct guard_config config = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = machine_guard(&config);
    HF_CLEANUP(hf_freep) char *device = NULL;
    struct watchdog_choice choice = {.timeout_ms = watchdog_whole_seconds(config.watchdog_ms)};

    if (error != NULL || config.watchdog == NULL)
        return NULL;
    error = watchdog_choose(WATCHDOG_ANY, 0, &choice);
    device = choice.path;
    if (error == NULL)
        error = watchdog_check_drain(&config, choice.timeout_ms);
    if (error == NULL)
        error = watchdog_write_files(device, choice.timeout_ms);
    if (error == NULL)
        return hf_asprintf("Its watchdog is %s, with a timeout of %s.", device,
                           DELAY_TEXT(choice.timeout_ms));
    hf_error_free(watchdog_write_files(NULL, 0));
    return hf_asprintf("WARNING  This node has no watchdog, unlike the node that admitted it: %s\n"
                       "hint: after fixing the cause, run 'holdfast watchdog on %s'",
                       hf_error_text(error), config.node);
}

/* --- on and off --- */

/* The guard's unit would start holdfast-softdog.service itself, but only after the old guard has stopped.
 * That would lengthen the time without a guard. */
static struct hf_error *watchdog_restart_guard(void)
{
    if (access(WATCHDOG_SOFTDOG_FILE, F_OK) == 0)
        hf_error_free(machine_run("systemctl", "start", "holdfast-softdog", NULL));
    return machine_run("systemctl", "restart", "holdfast-guard", NULL);
}

/* Keeps the next guard from taking over a device that guard.conf does not name. */
static void watchdog_remove_note(const struct watchdog_state *state)
{
    HF_CLEANUP(hf_freep) char *note = hf_asprintf("%s" WATCHDOG_NOTE_SUFFIX, state->config.orders);

    unlink(note);
}

/* A new guard does not feed the watchdog until it has renewed the node lease.  One that has missed its device
 * takes a moment to try it again. */
static struct hf_error *watchdog_await_guard(const char *socket, bool has_watchdog)
{
    int64_t end = hf_monotonic_ms() + RESTART_MS;

    for (;;) {
        struct guard_status status = {0};
        struct hf_error *error = guard_ask(socket, GUARD_MS, &status);
        bool is_waiting =
            status.watchdog.mode != GUARD_WATCHDOG_IDLE && status.watchdog.mode != GUARD_WATCHDOG_FED;
        bool is_ready = error == NULL && !(has_watchdog && is_waiting);

        guard_status_clear(&status);
        if (is_ready || hf_monotonic_ms() >= end)
            return error;
        hf_error_free(error);
        hf_sleep_ms(POLL_MS);
    }
}

static struct hf_error *watchdog_check_restart(const struct watchdog_state *state)
{
    struct hf_error *error;

    if (!machine_has_systemd())
        return hf_error_new(HF_REFUSED, "this node does not run systemd\n"
                                        "hint: change its guard.conf by hand; see doc/watchdog.md");
    error = machine_run("holdfast-guard", "--check", NULL);
    return error != NULL ? error : watchdog_check_fed(state);
}

/* A node keeps a device that works, unless the request names another one. */
static struct hf_error *watchdog_keep_or_choose(const struct watchdog_state *state, const char *wanted,
                                                struct watchdog_choice *choice)
{
    pid_t guard = (pid_t)state->guard.pid;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *fault = state->device != NULL ? watchdog_check_device(state->device, guard) : NULL;
    bool works =
        state->device != NULL && fault == NULL && state->guard.watchdog.mode != GUARD_WATCHDOG_MISSING;

    if (works && (strcmp(wanted, WATCHDOG_ANY) == 0 || watchdog_is_same(wanted, state->device) ||
                  (strcmp(wanted, WATCHDOG_SOFTDOG) == 0 && watchdog_is_softdog(state->device)))) {
        choice->path = hf_strdup(state->device);
        return NULL;
    }
    if (works || watchdog_is_armed(state))
        return hf_error_new(HF_REFUSED,
                            "this node already uses %s\n"
                            "hint: run 'holdfast watchdog off %s' first",
                            state->device != NULL ? state->device : "another device", state->config.node);
    return watchdog_choose(wanted, guard, choice);
}

static struct hf_error *watchdog_turn_on(const struct watchdog_state *state, const char *wanted,
                                         uint32_t timeout_ms)
{
    struct watchdog_choice choice = {
        .timeout_ms = watchdog_whole_seconds(timeout_ms != 0 ? timeout_ms : state->config.watchdog_ms)};
    HF_CLEANUP(hf_freep) char *device = NULL;
    struct hf_error *error = watchdog_check_kernel();

    if (error == NULL)
        error = watchdog_check_locks(state);
    if (error == NULL)
        error = watchdog_check_restart(state);
    if (error == NULL)
        error = watchdog_keep_or_choose(state, wanted, &choice);
    device = choice.path;
    if (error == NULL)
        error = watchdog_check_drain(&state->config, choice.timeout_ms);
    if (error == NULL)
        error = watchdog_write_files(device, choice.timeout_ms);
    if (error != NULL)
        return error;
    if (state->config.watchdog != NULL && watchdog_is_same(state->config.watchdog, device) &&
        !watchdog_guard_is_outdated(state) && state->guard.watchdog.timeout_ms == choice.timeout_ms)
        return watchdog_await_guard(state->config.socket, true);
    if (state->guard.watchdog.mode == GUARD_WATCHDOG_MISSING)
        watchdog_remove_note(state);
    error = watchdog_restart_guard();
    return error != NULL ? error : watchdog_await_guard(state->config.socket, true);
}

/* Gives the device back to a guard, because nothing else would feed it.  Takes ownership of cause. */
static struct hf_error *watchdog_undo_off(const struct watchdog_state *state, struct hf_error *cause)
{
    struct hf_error *error =
        watchdog_write_files(state->device, watchdog_whole_seconds(state->config.watchdog_ms));

    if (error == NULL)
        error = watchdog_restart_guard();
    if (error == NULL)
        error = watchdog_await_guard(state->config.socket, true);
    if (error == NULL)
        return hf_error_wrap(cause, "the watchdog stays on");
    hf_error_free(cause);
    return hf_error_wrap(error, "the watchdog is still armed, and may reset this node");
}

/* The guard may have armed the device after state was read.  A device that another program has open is that
 * program's business. */
static bool watchdog_is_left_armed(const struct watchdog_state *state)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *unavailable = NULL;

    if (state->device == NULL)
        return false;
    if (watchdog_is_armed(state))
        return true;
    if (!watchdog_may_be_armed(state->device, state->mark))
        return false;
    unavailable = watchdog_check_device(state->device, 0);
    return unavailable == NULL;
}

static struct hf_error *watchdog_turn_off(const struct watchdog_state *state)
{
    struct watchdog_release release;
    struct hf_error *error;

    if (state->device == NULL && !watchdog_guard_is_outdated(state))
        return watchdog_write_files(NULL, 0);
    error = watchdog_check_restart(state);
    if (error == NULL)
        error = watchdog_release_prepare(&release, watchdog_is_armed(state) ? state->device : NULL,
                                         state->guard.watchdog.timeout_ms);
    if (error == NULL)
        error = watchdog_write_files(NULL, 0);
    if (error != NULL)
        return error;
    watchdog_remove_note(state);
    error = watchdog_restart_guard();
    if (error == NULL && watchdog_is_left_armed(state))
        error = watchdog_release_finish(&release, state->device);
    if (error != NULL)
        return state->device != NULL ? watchdog_undo_off(state, error) : error;
    unlink(state->mark);
    return watchdog_await_guard(state->config.socket, false);
}

/* --- the request --- */

struct watchdog_request {
    const char *id;      /* the same in a repetition of the request */
    const char *device;  /* NULL turns the watchdog off */
    uint32_t timeout_ms; /* 0 keeps the configured timeout */
    uint32_t default_ms; /* the least timeout of a new watchdog, if timeout_ms is 0 */
    char *nodes;         /* separated by spaces; NULL for all */
};

static bool watchdog_parse(char *text, struct watchdog_request *request)
{
    const char *id = strsep(&text, " "), *verb = text != NULL ? strsep(&text, " ") : "";
    bool on = strcmp(verb, "on") == 0;
    const char *timeout = on ? strsep(&text, " ") : "0";
    const char *least = on ? strsep(&text, " ") : "0";

    request->device = on ? strsep(&text, " ") : NULL;
    request->id = id;
    request->nodes = text;
    return (on ? request->device != NULL : strcmp(verb, "off") == 0) &&
           hf_ini_number(timeout, false, 0, GUARD_WATCHDOG_MAX_MS, &request->timeout_ms) &&
           hf_ini_number(least, false, 0, GUARD_WATCHDOG_MAX_MS, &request->default_ms);
}

static struct hf_error *watchdog_is_addressed(char *nodes, bool *addressed)
{
    HF_CLEANUP(hf_freep) char *self = NULL;
    struct hf_error *error = nodes != NULL ? members_own_name(&self) : NULL;

    *addressed = nodes == NULL;
    for (const char *name; error == NULL && (name = strsep(&nodes, " ")) != NULL;)
        *addressed = *addressed || strcmp(name, self) == 0;
    return error;
}

/* The lock is held until the process ends.  A repeated request thus waits for the first one. */
static struct hf_error *watchdog_await_turn(void)
{
    int fd = open(HF_RUNDIR "/watchdog.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    return fd >= 0 && flock(fd, LOCK_EX) == 0
               ? NULL
               : hf_error_errno(errno, "cannot lock " HF_RUNDIR "/watchdog.lock");
}

static struct hf_error *watchdog_change(const struct watchdog_request *request)
{
    HF_CLEANUP(watchdog_state_clear) struct watchdog_state state = {0};
    struct hf_error *error = watchdog_state_read(&state);
    uint32_t timeout_ms = request->timeout_ms;

    if (error != NULL)
        return error;
    if (state.config.watchdog == NULL && state.config.watchdog_ms < request->default_ms)
        timeout_ms = request->default_ms;
    return request->device != NULL ? watchdog_turn_on(&state, request->device, timeout_ms)
                                   : watchdog_turn_off(&state);
}

/* RESULT_FILE has the id of the last request, a space, and the text of its error, if any. */
static struct hf_error *watchdog_change_once(const struct watchdog_request *request)
{
    HF_CLEANUP(hf_freep) char *last = files_read(RESULT_FILE), *result = NULL;
    char *failure = last;
    struct hf_error *error;

    if (last != NULL && strcmp(strsep(&failure, " "), request->id) == 0)
        return failure == NULL || *failure == '\0' ? NULL : hf_error_new(HF_FAILED, "%s", failure);
    error = watchdog_change(request);
    result = hf_asprintf("%s %s", request->id, hf_error_text(error));
    hf_error_free(files_write(RESULT_FILE, result, strlen(result), 0600));
    return error;
}

static struct hf_error *watchdog_obey(char *text)
{
    struct watchdog_request request;
    struct hf_error *error;
    bool addressed;

    if (!watchdog_parse(text, &request))
        return hf_error_new(HF_USAGE, "the request to change the watchdog is malformed");
    error = watchdog_is_addressed(request.nodes, &addressed);
    if (error != NULL || !addressed)
        return error;
    error = watchdog_await_turn();
    return error != NULL ? error : watchdog_change_once(&request);
}

/* holdfastd kills the process group of a slow answer.  The work has a session of its own, because an
 * interruption could leave the device unfed. */
int watchdog_answer_order(void)
{
    HF_CLEANUP(hf_freep) char *text = members_question();
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    pid_t worker = fork();

    if (worker > 0)
        return waitpid(worker, NULL, 0) == worker ? 0 : HF_FAILED;
    error =
        worker == 0 && setsid() >= 0 ? watchdog_obey(text) : hf_error_errno(errno, "cannot start a process");
    watchdog_print_state(error);
    return 0;
}
