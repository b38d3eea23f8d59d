/* probe.c - see probe.h.
 *
 * The sockets have their own epoll set, which the main loop sees as one descriptor.  There may be thousands
 * of plain TCP checks, so these only open a connection, wait for it and close it. */
#include "agents/ipvs/probe.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "agents/ipvs/dialogue.h"
#include "agents/ipvs/file_check.h"
#include "agents/ipvs/files.h"
#include "agents/ipvs/script.h"
#include "agents/ipvs/wire.h"
#include "lib/alloc.h"
#include "lib/random.h"

enum { AT_ONCE = 256, ROUNDS_MOST = 64, READ_AT_ONCE = 16 * 1024, UNREAD_MOST = 64 * 1024 };

enum stage { STAGE_CONNECT, STAGE_TLS, STAGE_TALK, STAGE_SCRIPT, STAGE_DYING /* a script that was killed */ };

struct prober {
    int epoll, timer;
    probe_result *result;
    void *context;
    struct secure *secure;
    struct probe *probes; /* all running probes */
    uint16_t number;      /* the id of the latest dialogue */
    struct epoll_event events[AT_ONCE];
    int event_count; /* number of events being dispatched */
};

struct probe {
    struct probe *next, **at;
    struct check_job *job; /* NULL in STAGE_DYING */
    enum stage stage;
    struct wire wire;
    struct dialogue *dialogue; /* NULL if the check exchanges no data */
    struct script *script;
    char *password, *nonce; /* of a login; NULL: there is no password */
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
    /* A MySQL server that hangs would later find each closed connection in its queue, and count it as an
     * unfinished handshake.  It does not count connections that were reset. */
    if (probe->dialogue != NULL && probe->dialogue->protocol == &mysql_protocol && !probe->dialogue->judged)
        wire_abort(&probe->wire);
    wire_close(&probe->wire); /* this also removes it from the epoll set */
    script_free(probe->script);
    if (probe->dialogue != NULL)
        dialogue_clear(probe->dialogue);
    free(probe->dialogue);
    free(probe->password);
    free(probe->nonce);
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

/* Ends the probe and reports its result.  Frees why, which may be NULL. */
static void tell(struct prober *prober, struct probe *probe, enum probe_outcome outcome, char *why,
                 int weight)
{
    struct check_job *job = probe->job;
    HF_CLEANUP(hf_freep) char *reason = why;

    if (outcome == PROBE_BAD && probe->dialogue != NULL && probe->dialogue->optional) {
        outcome = PROBE_GOOD;
        free(HF_STEAL(reason));
    }
    end(prober, probe);
    prober->result(prober->context, job, outcome, reason, weight);
}

/* Reports a local failure, and frees error. */
static void tell_impossible(struct prober *prober, struct probe *probe, struct hf_error *error)
{
    tell(prober, probe, PROBE_IMPOSSIBLE, hf_strdup(hf_error_text(error)), -1);
    hf_error_free(error);
}

static bool watch(struct prober *prober, struct probe *probe, int fd, uint32_t events, int operation)
{
    struct epoll_event event = {.events = events, .data.ptr = probe};

    if (epoll_ctl(prober->epoll, operation, fd, &event) == 0)
        return true;
    tell(prober, probe, PROBE_IMPOSSIBLE, hf_strdup(strerror(errno)), -1);
    return false;
}

/* --- talking --- */

/* Handles the result of a wire function and takes ownership of *why.  Returns true if the call completed, and
 * false if the probe must wait or has ended. */
static bool go_on(struct prober *prober, struct probe *probe, enum wire_result result, char **why)
{
    if (result == WIRE_DONE)
        return true;
    if (result == WIRE_BAD || result == WIRE_IMPOSSIBLE)
        tell(prober, probe, result == WIRE_BAD ? PROBE_BAD : PROBE_IMPOSSIBLE, *why, -1);
    else
        watch(prober, probe, probe->wire.fd, result == WIRE_WAITS_TO_READ ? EPOLLIN : EPOLLIN | EPOLLOUT,
              EPOLL_CTL_MOD);
    return false;
}

/* Discards unread data before reporting the verdict.  Otherwise closing the socket would send a reset. */
static void tell_verdict(struct prober *prober, struct probe *probe)
{
    struct dialogue *dialogue = probe->dialogue;
    char *reason = HF_STEAL(dialogue->reason);
    bool is_agent = dialogue->check->kind == CHECK_AGENT;

    if (probe->wire.ssl == NULL)
        (void)!recv(probe->wire.fd, NULL, UNREAD_MOST, MSG_TRUNC | MSG_DONTWAIT);
    tell(prober, probe, reason == NULL ? PROBE_GOOD : PROBE_BAD, reason, is_agent ? 0 : -1);
}

/* Sends the dialogue's output.  Returns false if the probe must wait or has ended. */
static bool say(struct prober *prober, struct probe *probe)
{
    struct hf_buf *out = &probe->dialogue->out;
    char *why = NULL;

    while (out->length > 0) {
        size_t length = out->length;

        if (!go_on(prober, probe, wire_send(&probe->wire, out->data, &length, &why), &why))
            return false;
        memmove(out->data, out->data + length, out->length - length);
        out->length -= length;
    }
    if (probe->dialogue->judged) {
        tell_verdict(prober, probe);
    } else if (probe->dialogue->after_tls.length > 0) {
        probe->stage = STAGE_TLS;
        watch(prober, probe, probe->wire.fd, EPOLLOUT, EPOLL_CTL_MOD);
    } else {
        return true;
    }
    return false;
}

static void listen_to(struct prober *prober, struct probe *probe)
{
    char bytes[READ_AT_ONCE], *why = NULL;
    bool more = true;
    size_t length;

    while (more) {
        if (!go_on(prober, probe, wire_read(&probe->wire, bytes, sizeof(bytes), &length, &more, &why), &why))
            return;
        dialogue_take(probe->dialogue, bytes, length);
        if (!say(prober, probe))
            return;
    }
}

static void begin_talk(struct prober *prober, struct probe *probe)
{
    const struct check_job *job = probe->job;

    probe->stage = STAGE_TALK;
    if (!dialogue_is_needed(job->check, &job->at)) {
        tell(prober, probe, PROBE_GOOD, NULL, -1);
        return;
    }
    if (probe->dialogue == NULL) {
        probe->dialogue = hf_calloc(1, sizeof(*probe->dialogue));
        dialogue_begin(probe->dialogue, job->check, &job->at, ++prober->number,
                       &(struct dialogue_secrets){probe->password, probe->nonce});
    } else { /* the dialogue continues after starting TLS */
        hf_buf_add(&probe->dialogue->out, probe->dialogue->after_tls.data, probe->dialogue->after_tls.length);
        hf_buf_reset(&probe->dialogue->after_tls);
    }
    if (say(prober, probe))
        watch(prober, probe, probe->wire.fd, EPOLLIN, EPOLL_CTL_MOD);
}

static void on_socket(struct prober *prober, struct probe *probe, uint32_t events)
{
    const struct check_job *job = probe->job;
    char *why = NULL;

    if (probe->stage == STAGE_TALK) {
        if ((events & EPOLLOUT) == 0 || say(prober, probe))
            listen_to(prober, probe);
        return;
    }
    if (probe->stage == STAGE_CONNECT) {
        if ((events & (EPOLLERR | EPOLLHUP)) != 0 &&
            !go_on(prober, probe, wire_connected(&probe->wire, &why), &why))
            return;
        if (job->check->proxy != 0 &&
            !go_on(prober, probe, wire_announce(&probe->wire, job->check->proxy, &why), &why))
            return;
        probe->stage = STAGE_TLS;
    }
    if (!job->check->tls || (check_negotiates_tls(job->check) && probe->dialogue == NULL) ||
        go_on(prober, probe, wire_secure(&probe->wire, prober->secure, job->check, &job->at, &why), &why))
        begin_talk(prober, probe);
}

static char *new_nonce(void)
{
    uint64_t bits[2];

    hf_random(bits, sizeof(bits));
    return hf_asprintf("%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
}

static void begin_connection(struct prober *prober, struct probe *probe)
{
    struct hf_error *error = files_password(probe->job->check, &probe->password);
    char *why = NULL;
    enum wire_result result;

    if (error != NULL) {
        tell_impossible(prober, probe, error);
        return;
    }
    if (probe->password != NULL)
        probe->nonce = new_nonce();
    result = wire_open(&probe->wire, probe->job->check, &probe->job->at, &probe->job->detour, &why);
    if (result == WIRE_BAD || result == WIRE_IMPOSSIBLE)
        go_on(prober, probe, result, &why);
    else if (watch(prober, probe, probe->wire.fd, result == WIRE_DONE ? EPOLLIN : EPOLLOUT, EPOLL_CTL_ADD) &&
             result == WIRE_DONE)
        begin_talk(prober, probe);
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
    probe->stage = STAGE_TALK; /* the script has exited, so end() must not kill it */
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
        if (!watch(prober, probe, fds[i], EPOLLIN, EPOLL_CTL_ADD))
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

    *probe = (struct probe){.next = prober->probes, .at = &prober->probes, .job = job, .wire.fd = -1};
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
    const char *what = probe->stage == STAGE_SCRIPT ? "did not end"
                       : probe->stage == STAGE_TLS  ? "no TLS handshake"
                       : probe->dialogue != NULL    ? probe->dialogue->awaits
                                                    : "no connection";

    if (probe->dialogue != NULL && probe->dialogue->patient)
        tell(prober, probe, PROBE_GOOD, NULL, -1);
    else
        tell(prober, probe, PROBE_BAD, hf_asprintf("%s within %u ms", what, job->check->timeout_ms), -1);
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
    prober->secure = secure_new();
    prober->epoll = epoll_create1(EPOLL_CLOEXEC);
    prober->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    if (prober->epoll < 0 || prober->timer < 0 ||
        epoll_ctl(prober->epoll, EPOLL_CTL_ADD, prober->timer, &event) != 0)
        abort();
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
    close(prober->timer);
    close(prober->epoll);
    secure_free(prober->secure);
    free(prober);
}
