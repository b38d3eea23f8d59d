/* probe.c - see probe.h.
 *
 * The sockets have their own epoll set, which the main loop sees as one descriptor.  There may be thousands
 * of plain TCP checks, so these only open a connection, wait for it and close it.
 * This process never reads from a server: a check that must read continues in the sandbox (sandbox.h). */
#include "daemon/checkd/check/probe.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "daemon/checkd/check/protocol.h"
#include "daemon/checkd/check/file_check.h"
#include "daemon/checkd/service/files.h"
#include "daemon/checkd/check/sandbox.h"
#include "daemon/checkd/check/script.h"
#include "daemon/checkd/check/socket.h"
#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "proto/phrases.h"

enum { AT_ONCE = 256, ROUNDS_MOST = 64 };

enum stage { STAGE_CONNECT, STAGE_SANDBOX, STAGE_SCRIPT, STAGE_DYING /* a killed script */, STAGE_DONE };

struct prober {
    int epoll, timer;
    probe_result *result;
    void *context;
    struct sandbox *sandbox;
    struct probe *probes; /* all running probes */
    struct epoll_event events[AT_ONCE];
    int event_count; /* number of events being dispatched */
};

struct probe {
    struct probe *next, **at;
    struct check_job *job; /* NULL in STAGE_DYING */
    enum stage stage;
    struct check_socket sock;
    struct script *script;
    char *password; /* of a login, or NULL */
    uint32_t id;    /* of its request to the sandbox */
    int64_t began;  /* ms; only set if it needs the sandbox */
};

/* --- creation and cleanup --- */

static void forget_events(struct prober *prober, const struct probe *probe)
{
    for (int i = 0; i < prober->event_count; i++)
        if (prober->events[i].data.ptr == probe)
            prober->events[i].data.ptr = NULL;
}

static void drop(struct prober *prober, struct probe *probe)
{
    forget_events(prober, probe);
    *probe->at = probe->next;
    if (probe->next != NULL)
        probe->next->at = probe->at;
    if (probe->stage == STAGE_SANDBOX)
        sandbox_forget(prober->sandbox, probe->id);
    check_socket_close(&probe->sock); /* this also removes it from the epoll set */
    script_free(probe->script);
    free(probe->password);
    free(probe);
}

/* A killed script may take a while to exit, so it is reaped later. */
static void end(struct prober *prober, struct probe *probe)
{
    probe->job->probe = NULL;
    probe->job = NULL;
    if (probe->stage == STAGE_SCRIPT) {
        script_kill(probe->script);
        probe->stage = STAGE_DYING;
    } else {
        drop(prober, probe);
    }
}

/* A reason quotes a server or a command, which may repeat the check's secrets and may send any bytes. */
static void clean_reason(const struct check *check, char *reason)
{
    hf_secret_erase_parameter(reason, "password", check->password);
    hf_secret_erase_parameter(reason, "header", check->headers);
    hf_secret_erase_parameter(reason, "send", check->send);
    hf_secret_erase_parameter(reason, "argument", check->argument);
    hf_utf8_clean(reason, HF_CHARS_LINE);
}

/* Ends the probe and reports its result.  Frees why, which may be NULL. */
static void tell(struct prober *prober, struct probe *probe, enum probe_outcome outcome, char *why,
                 int weight)
{
    struct check_job *job = probe->job;
    HF_CLEANUP(hf_freep) char *reason = why;

    end(prober, probe);
    if (reason != NULL)
        clean_reason(job->check, reason);
    prober->result(prober->context, job, outcome, reason, weight);
}

/* Reports a local failure, and frees error. */
static void tell_impossible(struct prober *prober, struct probe *probe, struct hf_error *error)
{
    tell(prober, probe, PROBE_IMPOSSIBLE, hf_strdup(hf_error_text(error)), -1);
    hf_error_free(error);
}

static bool watch(struct prober *prober, struct probe *probe, int fd, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = probe};

    if (epoll_ctl(prober->epoll, EPOLL_CTL_ADD, fd, &event) == 0)
        return true;
    tell(prober, probe, PROBE_IMPOSSIBLE, hf_strdup(strerror(errno)), -1);
    return false;
}

/* --- connections --- */

static bool needs_sandbox(const struct check_job *job)
{
    return job->check->tls || protocol_is_needed(job->check, &job->at);
}

static void on_sandbox(void *context, void *owner, enum probe_outcome outcome, const char *reason, int weight)
{
    struct probe *probe = owner;

    probe->stage = STAGE_DONE;
    tell(context, probe, outcome, hf_strdup(reason), weight);
}

static void hand_over(struct prober *prober, struct probe *probe)
{
    const struct check *check = probe->job->check;
    int64_t left = probe->began + check->timeout_ms - hf_monotonic_ms();
    struct session_request request = {.timeout_ms = check->timeout_ms,
                                      .left_ms = left > 0 ? (uint32_t)left : 0,
                                      .is_raw = probe->sock.is_raw,
                                      .at = probe->job->at};
    struct hf_descriptors fds = {0};
    struct hf_error *error = check_tls_open_files(check, &fds);

    if (error == NULL) {
        fds.at[fds.count++] = probe->sock.fd;
        probe->sock.fd = -1;
        error = sandbox_ask(prober->sandbox, probe, &request, check, probe->password, &fds);
    }
    if (error != NULL) {
        tell_impossible(prober, probe, error);
        return;
    }
    probe->stage = STAGE_SANDBOX;
    probe->id = request.id;
}

/* Takes ownership of why. */
static void go_on(struct prober *prober, struct probe *probe, enum check_socket_result result, char *why)
{
    if (check_socket_has_failed(result))
        tell(prober, probe, probe_outcome_of(result), why, -1);
    else if (result != CHECK_SOCKET_DONE)
        watch(prober, probe, probe->sock.fd, EPOLLOUT);
    else if (needs_sandbox(probe->job))
        hand_over(prober, probe);
    else
        tell(prober, probe, PROBE_GOOD, NULL, -1);
}

static void on_socket(struct prober *prober, struct probe *probe, uint32_t events)
{
    char *why = NULL;
    enum check_socket_result result = (events & (EPOLLERR | EPOLLHUP)) != 0
                                          ? check_socket_connected(&probe->sock, &why)
                                          : CHECK_SOCKET_DONE;

    if (result == CHECK_SOCKET_DONE && probe->job->check->proxy != 0)
        result = check_socket_announce(&probe->sock, probe->job->check->proxy, &why);
    /* Closing does not remove a socket from the set while another process has it. */
    if (result == CHECK_SOCKET_DONE && needs_sandbox(probe->job))
        epoll_ctl(prober->epoll, EPOLL_CTL_DEL, probe->sock.fd, NULL);
    go_on(prober, probe, result, why);
}

static void begin_connection(struct prober *prober, struct probe *probe)
{
    struct hf_error *error = files_password(probe->job->check, &probe->password);
    char *why = NULL;
    enum check_socket_result result;

    if (error == NULL && needs_sandbox(probe->job)) {
        error = sandbox_start(prober->sandbox); /* before connections can use up the descriptors */
        probe->began = hf_monotonic_ms();
    }
    if (error != NULL) {
        tell_impossible(prober, probe, error);
        return;
    }
    result = check_socket_open(&probe->sock, probe->job->check, &probe->job->at, &probe->job->via, &why);
    go_on(prober, probe, result, why);
}

/* --- scripts and files --- */

static void on_script(struct prober *prober, struct probe *probe)
{
    char *reason;
    int weight;

    if (!script_turn(probe->script))
        return;
    if (probe->stage == STAGE_DYING) {
        drop(prober, probe);
        return;
    }
    probe->stage = STAGE_DONE; /* the script has exited, so end() must not kill it */
    reason = script_verdict(probe->script, &weight);
    tell(prober, probe, reason == NULL ? PROBE_GOOD : PROBE_BAD, reason, weight);
}

static void begin_script(struct prober *prober, struct probe *probe)
{
    struct hf_error *error = script_begin(probe->job->check, &probe->job->at, &probe->script);
    int fds[3];

    if (error != NULL) {
        tell_impossible(prober, probe, error);
        return;
    }
    probe->stage = STAGE_SCRIPT;
    script_fds(probe->script, fds);
    for (int i = 0; i < 3; i++)
        if (!watch(prober, probe, fds[i], EPOLLIN))
            return;
}

static void read_file(struct prober *prober, struct probe *probe)
{
    const struct check *check = probe->job->check;
    int fd = open(check->argument, O_RDONLY | O_NONBLOCK | O_CLOEXEC), error = errno, weight;
    char text[128] = "", *reason;
    bool missing = fd < 0 && (error == ENOENT || error == ENOTDIR);

    if (fd >= 0) {
        (void)!read(fd, text, sizeof(text) - 1);
        close(fd);
    } else if (!missing) {
        tell(prober, probe, PROBE_IMPOSSIBLE, hf_asprintf("%s: %s", check->argument, strerror(error)), -1);
        return;
    }
    reason = file_check_judge(check, missing ? NULL : text, &weight);
    tell(prober, probe, reason == NULL ? PROBE_GOOD : PROBE_BAD, reason, weight);
}

/* --- the loop --- */

static void on_event(struct prober *prober, const struct epoll_event *event)
{
    struct probe *probe = event->data.ptr;
    uint64_t times;

    if (event->data.ptr == prober)
        (void)!read(prober->timer, &times, sizeof(times));
    else if (event->data.ptr == prober->sandbox)
        sandbox_turn(prober->sandbox);
    else if (probe != NULL && probe->script != NULL)
        on_script(prober, probe);
    else if (probe != NULL)
        on_socket(prober, probe, event->events);
}

/* Processes all pending events before any check can time out, because the daemon itself may have been
 * delayed. */
void prober_turn(struct prober *prober, int wait_ms)
{
    int count = AT_ONCE;

    for (int round = 0; round < ROUNDS_MOST && count == AT_ONCE; round++) {
        count = prober->event_count =
            epoll_wait(prober->epoll, prober->events, AT_ONCE, round == 0 ? wait_ms : 0);
        for (int i = 0; i < count; i++)
            on_event(prober, &prober->events[i]);
    }
    prober->event_count = 0;
}

int prober_fd(const struct prober *prober)
{
    return prober->epoll;
}

void prober_wake(struct prober *prober, int64_t at)
{
    struct itimerspec when = {0};

    if (at < INT64_MAX)
        when.it_value = (struct timespec){at / 1000, at % 1000 * 1000000 + 1};
    timerfd_settime(prober->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

void probe_begin(struct prober *prober, struct check_job *job)
{
    struct probe *probe = hf_calloc(1, sizeof(*probe));

    *probe = (struct probe){.next = prober->probes, .at = &prober->probes, .job = job, .sock.fd = -1};
    if (probe->next != NULL)
        probe->next->at = &probe->next;
    prober->probes = probe;
    job->probe = probe;
    if (check_runs_command(job->check))
        begin_script(prober, probe);
    else if (job->check->kind == CHECK_FILE)
        read_file(prober, probe);
    else
        begin_connection(prober, probe);
}

void probe_expire(struct prober *prober, struct check_job *job)
{
    struct probe *probe = job->probe;
    const char *what = probe->stage == STAGE_SCRIPT ? "did not finish" : "no connection";

    if (probe->stage != STAGE_SANDBOX) /* which reports its own timeouts */
        tell(prober, probe, PROBE_SILENT,
             hf_asprintf("%s" WORDS_CHECK_TIMEOUT "%u ms", what, job->check->timeout_ms), -1);
}

void probe_cancel(struct prober *prober, struct check_job *job)
{
    if (job->probe != NULL)
        end(prober, job->probe);
}

struct prober *prober_new(probe_result *result, void *context)
{
    struct prober *prober = hf_calloc(1, sizeof(*prober));
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = prober};

    prober->result = result;
    prober->context = context;
    prober->epoll = epoll_create1(EPOLL_CLOEXEC);
    prober->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    if (prober->epoll < 0 || prober->timer < 0 ||
        epoll_ctl(prober->epoll, EPOLL_CTL_ADD, prober->timer, &event) != 0)
        abort();
    prober->sandbox = sandbox_new(prober->epoll, on_sandbox, prober);
    return prober;
}

void prober_free(struct prober *prober)
{
    if (prober == NULL)
        return;
    for (struct probe *probe = prober->probes, *next; probe != NULL; probe = next) {
        next = probe->next;
        if (probe->job != NULL)
            probe->job->probe = NULL;
        drop(prober, probe);
    }
    sandbox_free(prober->sandbox);
    close(prober->timer);
    close(prober->epoll);
    free(prober);
}

void prober_run_due(struct prober *prober, struct schedule *checks, int64_t now)
{
    for (struct check_job *job; (job = schedule_next(checks, now)) != NULL;) {
        if (job->probe != NULL)
            probe_expire(prober, job);
        else
            probe_begin(prober, job);
    }
}
