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

struct conversations {
    int epoll, channel;
    struct secure *secure;
    LIST_HEAD(, conversation) list;
    uint16_t number;   /* of the latest dialogue */
    int64_t expire_at; /* when the list is searched for timeouts next */
};

struct conversation {
    LIST_ENTRY(conversation) link;
    struct conversations *all;
    struct conversation_request request;
    struct check *check;
    int64_t deadline;
    struct wire wire;
    uint32_t watched; /* epoll events; 0: the socket is not in the set */
    SSL *ssl;         /* until the handshake starts */
    bool in_handshake;
    struct dialogue dialogue; /* its protocol is NULL until it starts */
    char *password, *nonce;
};

/* --- ending --- */

static void conversation_reply(const struct conversations *all, uint32_t id, enum probe_outcome outcome,
                               const char *reason, bool agent_spoke)
{
    struct conversation_reply reply = {.id = id, .outcome = (uint8_t)outcome, .agent_spoke = agent_spoke};
    size_t length;

    snprintf(reply.reason, sizeof(reply.reason), "%s", reason != NULL ? reason : "");
    length = offsetof(struct conversation_reply, reason) + strlen(reply.reason) + 1;
    TEMP_FAILURE_RETRY(send(all->channel, &reply, length, MSG_NOSIGNAL));
}

void conversation_refuse(const struct conversations *all, uint32_t id, const char *reason)
{
    conversation_reply(all, id, PROBE_IMPOSSIBLE, reason, false);
}

static void conversation_free(struct conversation *talk)
{
    LIST_REMOVE(talk, link);
    /* A MySQL server that hangs would later find each closed connection in its queue, and count it as an
     * unfinished handshake.  It does not count connections that were reset. */
    if (talk->dialogue.protocol == &mysql_protocol && !talk->dialogue.judged)
        wire_abort(&talk->wire);
    /* Closing would not remove the socket from the set while the daemon still has its descriptor. */
    if (talk->watched != 0)
        epoll_ctl(talk->all->epoll, EPOLL_CTL_DEL, talk->wire.fd, NULL);
    wire_close(&talk->wire);
    SSL_free(talk->ssl);
    if (talk->dialogue.protocol != NULL)
        dialogue_clear(&talk->dialogue);
    check_release(talk->check);
    free(talk->password);
    free(talk->nonce);
    free(talk);
}

static void conversation_end(struct conversation *talk, enum probe_outcome outcome, const char *reason)
{
    if ((outcome == PROBE_BAD || outcome == PROBE_SILENT) && talk->dialogue.optional)
        outcome = PROBE_GOOD;
    conversation_reply(talk->all, talk->request.id, outcome, reason,
                       talk->check->kind == CHECK_AGENT && talk->dialogue.judged);
    conversation_free(talk);
}

/* Unread input is discarded first, or the server would see its connection reset. */
static void conversation_end_with_verdict(struct conversation *talk)
{
    if (talk->wire.ssl == NULL)
        (void)!recv(talk->wire.fd, NULL, UNREAD_MAX, MSG_TRUNC | MSG_DONTWAIT);
    conversation_end(talk, talk->dialogue.reason == NULL ? PROBE_GOOD : PROBE_BAD, talk->dialogue.reason);
}

static void conversation_time_out(struct conversation *talk)
{
    const char *what = talk->in_handshake ? "no TLS handshake" : talk->dialogue.awaits;
    HF_CLEANUP(hf_freep)
    char *reason = hf_asprintf("%s" WORDS_CHECK_TIMEOUT "%u ms", what, talk->request.timeout_ms);

    conversation_end(talk, talk->dialogue.patient ? PROBE_GOOD : PROBE_SILENT, reason);
}

/* --- talking --- */

static void conversation_wait(struct conversation *talk, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = talk};
    int operation = talk->watched == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;

    if (events == talk->watched || epoll_ctl(talk->all->epoll, operation, talk->wire.fd, &event) == 0)
        talk->watched = events;
    else
        conversation_end(talk, PROBE_IMPOSSIBLE, strerror(errno));
}

/* Takes *why.  False if the conversation now waits or has ended. */
static bool conversation_proceed(struct conversation *talk, enum wire_result result, char **why)
{
    if (result == WIRE_DONE)
        return true;
    if (result == WIRE_BAD || result == WIRE_UNREACHABLE || result == WIRE_IMPOSSIBLE)
        conversation_end(talk, probe_outcome_of(result), *why);
    else
        conversation_wait(talk, result == WIRE_WAITS_TO_READ ? EPOLLIN : EPOLLIN | EPOLLOUT);
    free(HF_STEAL(*why));
    return false;
}

/* Sends the dialogue's output.  False if the conversation now waits or has ended. */
static bool conversation_send(struct conversation *talk)
{
    struct hf_buf *out = &talk->dialogue.out;
    char *why = NULL;

    while (out->length > 0) {
        size_t length = out->length;

        if (!conversation_proceed(talk, wire_send(&talk->wire, out->data, &length, &why), &why))
            return false;
        memmove(out->data, out->data + length, out->length - length);
        out->length -= length;
    }
    if (talk->dialogue.judged) {
        conversation_end_with_verdict(talk);
    } else if (talk->dialogue.after_tls.length > 0) {
        talk->in_handshake = true;
        conversation_wait(talk, EPOLLOUT);
    } else {
        return true;
    }
    return false;
}

static void conversation_receive(struct conversation *talk)
{
    char bytes[READ_AT_ONCE], *why = NULL;
    bool more = true;
    size_t length;

    while (more) {
        if (!conversation_proceed(talk, wire_read(&talk->wire, bytes, sizeof(bytes), &length, &more, &why),
                                  &why))
            return;
        dialogue_take(&talk->dialogue, bytes, length);
        if (!conversation_send(talk))
            return;
    }
}

/* Starts the dialogue, or resumes one that has negotiated TLS. */
static void conversation_speak(struct conversation *talk)
{
    struct dialogue *dialogue = &talk->dialogue;

    talk->in_handshake = false;
    if (!dialogue_is_needed(talk->check, &talk->request.at)) {
        conversation_end(talk, PROBE_GOOD, NULL);
        return;
    }
    if (dialogue->protocol == NULL) {
        dialogue_begin(dialogue, talk->check, &talk->request.at, ++talk->all->number,
                       &(struct dialogue_secrets){talk->password, talk->nonce});
    } else {
        hf_buf_add(&dialogue->out, dialogue->after_tls.data, dialogue->after_tls.length);
        hf_buf_reset(&dialogue->after_tls);
    }
    if (conversation_send(talk))
        conversation_wait(talk, EPOLLIN);
}

static void conversation_handshake(struct conversation *talk)
{
    char *why = NULL;

    talk->in_handshake = true;
    if (talk->wire.ssl == NULL)
        talk->wire.ssl = HF_STEAL(talk->ssl);
    if (conversation_proceed(talk, wire_secure(&talk->wire, &why), &why))
        conversation_speak(talk);
}

void conversation_step(struct conversation *talk, uint32_t events)
{
    if (talk->in_handshake)
        conversation_handshake(talk);
    else if ((events & EPOLLOUT) == 0 || conversation_send(talk))
        conversation_receive(talk);
}

static char *conversation_nonce(void)
{
    uint64_t bits[2];

    hf_random(bits, sizeof(bits));
    return hf_asprintf("%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
}

void conversation_begin(struct conversations *all, const struct conversation_request *request,
                        struct check *check, const char *password, struct hf_descriptors *fds)
{
    struct conversation *talk = hf_calloc(1, sizeof(*talk));
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    *talk = (struct conversation){.all = all,
                                  .request = *request,
                                  .check = check_hold(check),
                                  .wire = {.fd = fds->at[--fds->count], .is_raw = request->is_raw != 0},
                                  .password = hf_strdup(password),
                                  .nonce = password != NULL ? conversation_nonce() : NULL};
    LIST_INSERT_HEAD(&all->list, talk, link);
    if (check->tls)
        error = secure_connect(all->secure, check, fds, &request->at, talk->wire.fd, &talk->ssl);
    /* The time that the request has waited for this process does not count against the server. */
    talk->deadline = hf_monotonic_ms() + request->left_ms;
    if (talk->deadline < all->expire_at)
        all->expire_at = talk->deadline;
    if (error != NULL)
        conversation_end(talk, PROBE_IMPOSSIBLE, hf_error_text(error));
    else if (check->tls && !check_negotiates_tls(check))
        conversation_handshake(talk);
    else
        conversation_speak(talk);
}

/* --- all conversations --- */

int conversations_wait_ms(const struct conversations *all, int64_t now)
{
    int64_t left = all->expire_at - now;

    return left < 0 ? 0 : left < INT_MAX ? (int)left : INT_MAX;
}

void conversations_expire(struct conversations *all, int64_t now)
{
    int64_t earliest = INT64_MAX;

    if (now < all->expire_at)
        return;
    for (struct conversation *talk = LIST_FIRST(&all->list), *next; talk != NULL; talk = next) {
        next = LIST_NEXT(talk, link);
        if (talk->deadline <= now)
            conversation_time_out(talk);
        else if (talk->deadline < earliest)
            earliest = talk->deadline;
    }
    all->expire_at = earliest > now + EXPIRE_PAUSE_MS ? earliest : now + EXPIRE_PAUSE_MS;
}

struct conversations *conversations_new(int epoll, int channel)
{
    struct conversations *all = hf_calloc(1, sizeof(*all));

    *all = (struct conversations){
        .epoll = epoll, .channel = channel, .secure = secure_new(), .expire_at = INT64_MAX};
    return all;
}

void conversations_free(struct conversations *all)
{
    for (struct conversation *talk = LIST_FIRST(&all->list), *next; talk != NULL; talk = next) {
        next = LIST_NEXT(talk, link);
        conversation_free(talk);
    }
    secure_free(all->secure);
    free(all);
}
