/* session.c - see session.h. */
#include "daemon/checkd/check/session.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <unistd.h>

#include "daemon/checkd/check/protocol.h"
#include "daemon/checkd/check/socket.h"
#include "lib/clock.h"
#include "lib/random.h"
#include "proto/phrases.h"

enum { READ_AT_ONCE = 16 * 1024, UNREAD_MAX = 64 * 1024, EXPIRE_PAUSE_MS = 5 };

struct sessions {
    int epoll, channel;
    struct check_tls *secure;
    LIST_HEAD(, session) list;
    uint16_t number;   /* of the latest dialogue */
    int64_t expire_at; /* when the list is searched for timeouts next */
};

struct session {
    LIST_ENTRY(session) link;
    struct sessions *all;
    struct session_request request;
    struct check *check;
    int64_t deadline;
    struct check_socket sock;
    uint32_t watched; /* epoll events; 0: the socket is not in the set */
    SSL *ssl;         /* until the handshake starts */
    bool in_handshake;
    struct protocol_state dialogue; /* its protocol is NULL until it starts */
    char *password, *nonce;
};

/* --- ending --- */

static void session_reply(const struct sessions *all, uint32_t id, enum probe_outcome outcome,
                          const char *reason, bool agent_spoke)
{
    struct session_reply reply = {.id = id, .outcome = (uint8_t)outcome, .agent_spoke = agent_spoke};
    size_t length;

    snprintf(reply.reason, sizeof(reply.reason), "%s", reason != NULL ? reason : "");
    length = offsetof(struct session_reply, reason) + strlen(reply.reason) + 1;
    TEMP_FAILURE_RETRY(send(all->channel, &reply, length, MSG_NOSIGNAL));
}

void session_refuse(const struct sessions *all, uint32_t id, const char *reason)
{
    session_reply(all, id, PROBE_IMPOSSIBLE, reason, false);
}

static void session_free(struct session *session)
{
    LIST_REMOVE(session, link);
    /* A MySQL server that hangs would later find each closed connection in its queue, and count it as an
     * unfinished handshake.  It does not count connections that were reset. */
    if (session->dialogue.protocol == &mysql_protocol && !session->dialogue.judged)
        check_socket_abort(&session->sock);
    /* Closing would not remove the socket from the set while the daemon still has its descriptor. */
    if (session->watched != 0)
        epoll_ctl(session->all->epoll, EPOLL_CTL_DEL, session->sock.fd, NULL);
    check_socket_close(&session->sock);
    SSL_free(session->ssl);
    if (session->dialogue.protocol != NULL)
        protocol_clear(&session->dialogue);
    check_release(session->check);
    free(session->password);
    free(session->nonce);
    free(session);
}

static void session_end(struct session *session, enum probe_outcome outcome, const char *reason)
{
    if (outcome != PROBE_IMPOSSIBLE && session->dialogue.optional)
        outcome = PROBE_GOOD;
    session_reply(session->all, session->request.id, outcome, reason,
                  session->check->kind == CHECK_AGENT && session->dialogue.judged);
    session_free(session);
}

/* Unread input is discarded first, or the server would see its connection reset. */
static void session_end_with_verdict(struct session *session)
{
    if (session->sock.ssl == NULL)
        (void)!recv(session->sock.fd, NULL, UNREAD_MAX, MSG_TRUNC | MSG_DONTWAIT);
    session_end(session, session->dialogue.reason == NULL ? PROBE_GOOD : PROBE_BAD, session->dialogue.reason);
}

static void session_time_out(struct session *session)
{
    const char *what = session->in_handshake ? "no TLS handshake" : session->dialogue.awaits;
    HF_CLEANUP(hf_freep)
    char *reason = hf_asprintf("%s" WORDS_CHECK_TIMEOUT "%u ms", what, session->request.timeout_ms);

    session_end(session, session->dialogue.patient ? PROBE_GOOD : PROBE_SILENT, reason);
}

/* --- talking --- */

static void session_wait(struct session *session, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = session};
    int operation = session->watched == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;

    if (events == session->watched ||
        epoll_ctl(session->all->epoll, operation, session->sock.fd, &event) == 0)
        session->watched = events;
    else
        session_end(session, PROBE_IMPOSSIBLE, strerror(errno));
}

/* Takes *why.  False if the session now waits or has ended. */
static bool session_proceed(struct session *session, enum check_socket_result result, char **why)
{
    if (result == CHECK_SOCKET_DONE)
        return true;
    if (check_socket_has_failed(result))
        session_end(session, probe_outcome_of(result), *why);
    else
        session_wait(session, result == CHECK_SOCKET_WAITS_TO_READ ? EPOLLIN : EPOLLIN | EPOLLOUT);
    free(HF_STEAL(*why));
    return false;
}

/* Sends the dialogue's output.  False if the session now waits or has ended. */
static bool session_send(struct session *session)
{
    struct hf_buf *out = &session->dialogue.out;
    char *why = NULL;

    while (out->length > 0) {
        size_t length = out->length;

        if (!session_proceed(session, check_socket_send(&session->sock, out->data, &length, &why), &why))
            return false;
        memmove(out->data, out->data + length, out->length - length);
        out->length -= length;
    }
    if (session->dialogue.judged) {
        session_end_with_verdict(session);
    } else if (session->dialogue.after_tls.length > 0) {
        session->in_handshake = true;
        session_wait(session, EPOLLOUT);
    } else {
        return true;
    }
    return false;
}

static void session_receive(struct session *session)
{
    char bytes[READ_AT_ONCE], *why = NULL;
    bool more = true;
    size_t length;

    while (more) {
        if (!session_proceed(
                session, check_socket_read(&session->sock, bytes, sizeof(bytes), &length, &more, &why), &why))
            return;
        protocol_take(&session->dialogue, bytes, length);
        if (!session_send(session))
            return;
    }
}

/* Starts the dialogue, or resumes one that has negotiated TLS. */
static void session_speak(struct session *session)
{
    struct protocol_state *dialogue = &session->dialogue;

    session->in_handshake = false;
    if (!protocol_is_needed(session->check, &session->request.at)) {
        session_end(session, PROBE_GOOD, NULL);
        return;
    }
    if (dialogue->protocol == NULL) {
        protocol_begin(dialogue, session->check, &session->request.at, ++session->all->number,
                       &(struct protocol_secrets){session->password, session->nonce});
    } else {
        hf_buf_add(&dialogue->out, dialogue->after_tls.data, dialogue->after_tls.length);
        hf_buf_reset(&dialogue->after_tls);
    }
    if (session_send(session))
        session_wait(session, EPOLLIN);
}

static void session_handshake(struct session *session)
{
    char *why = NULL;

    session->in_handshake = true;
    if (session->sock.ssl == NULL)
        session->sock.ssl = HF_STEAL(session->ssl);
    if (session_proceed(session, check_socket_secure(&session->sock, &why), &why))
        session_speak(session);
}

void session_step(struct session *session, uint32_t events)
{
    if (session->in_handshake)
        session_handshake(session);
    else if ((events & EPOLLOUT) == 0 || session_send(session))
        session_receive(session);
}

static char *session_nonce(void)
{
    uint64_t bits[2];

    hf_random(bits, sizeof(bits));
    return hf_asprintf("%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
}

void session_begin(struct sessions *all, const struct session_request *request, struct check *check,
                   const char *password, struct hf_descriptors *fds)
{
    struct session *session = hf_calloc(1, sizeof(*session));
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    *session = (struct session){.all = all,
                                .request = *request,
                                .check = check_hold(check),
                                .sock = {.fd = fds->at[--fds->count], .is_raw = request->is_raw != 0},
                                .password = hf_strdup(password),
                                .nonce = password != NULL ? session_nonce() : NULL};
    LIST_INSERT_HEAD(&all->list, session, link);
    if (check->tls)
        error = check_tls_connect(all->secure, check, fds, &request->at, session->sock.fd, &session->ssl);
    /* The time that the request has waited for this process does not count against the server. */
    session->deadline = hf_monotonic_ms() + request->left_ms;
    if (session->deadline < all->expire_at)
        all->expire_at = session->deadline;
    if (error != NULL)
        session_end(session, PROBE_IMPOSSIBLE, hf_error_text(error));
    else if (check->tls && !check_negotiates_tls(check))
        session_handshake(session);
    else
        session_speak(session);
}

/* --- all sessions --- */

int sessions_wait_ms(const struct sessions *all, int64_t now)
{
    int64_t left = all->expire_at - now;

    return left < 0 ? 0 : left < INT_MAX ? (int)left : INT_MAX;
}

void sessions_expire(struct sessions *all, int64_t now)
{
    int64_t earliest = INT64_MAX;

    if (now < all->expire_at)
        return;
    for (struct session *session = LIST_FIRST(&all->list), *next; session != NULL; session = next) {
        next = LIST_NEXT(session, link);
        if (session->deadline <= now)
            session_time_out(session);
        else if (session->deadline < earliest)
            earliest = session->deadline;
    }
    all->expire_at = earliest > now + EXPIRE_PAUSE_MS ? earliest : now + EXPIRE_PAUSE_MS;
}

struct sessions *sessions_new(int epoll, int channel)
{
    struct sessions *all = hf_calloc(1, sizeof(*all));

    *all = (struct sessions){
        .epoll = epoll, .channel = channel, .secure = check_tls_new(), .expire_at = INT64_MAX};
    return all;
}

void sessions_free(struct sessions *all)
{
    for (struct session *session = LIST_FIRST(&all->list), *next; session != NULL; session = next) {
        next = LIST_NEXT(session, link);
        session_free(session);
    }
    check_tls_free(all->secure);
    free(all);
}
