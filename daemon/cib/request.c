/* request.c - the local clients' requests: out to the group, back in agreed order, answered.  See replica.h.
 *
 * A request is queued until it may be sent, flies until it is delivered, and waits until everybody has it.
 * What flies when an exchange begins is queued again under its old sequence number: whoever had it delivered
 * before knows it by that.  An answer is never a guess: success, a refusal, or "the outcome is unknown". */
#include <inttypes.h>
#include <string.h>

#include "daemon/cib/replica-private.h"

enum {
    CHANGE_LIMIT = 9 << 20, /* bytes of one <change> */
    RING_MS = 8000,         /* corosync's own token and consensus timeouts together, for three nodes */
    FRAGMENT = 48 * 1024,
    ROOM = CIB_MESSAGE_LIMIT - CIB_MESSAGE_HEAD,
};

/* --- lists --- */

static size_t list_length(const struct request_list *list)
{
    return list->count - list->head;
}

static struct request *list_first(struct request_list *list)
{
    return list->head < list->count ? &list->list[list->head] : NULL;
}

static void list_push(struct request_list *list, struct request *request)
{
    if (list->head == list->count) {
        list->head = list->count = 0;
    } else if (list->head > 64 && list->head > list->count / 2) {
        memmove(list->list, list->list + list->head, list_length(list) * sizeof(*list->list));
        list->count -= list->head;
        list->head = 0;
    }
    hf_grow(&list->list, &list->capacity, list->count + 1, sizeof(*list->list));
    list->list[list->count++] = *request;
    *request = (struct request){0};
}

static struct request list_shift(struct request_list *list)
{
    return list->list[list->head++];
}

static void list_free(struct request_list *list)
{
    for (size_t i = list->head; i < list->count; i++)
        hf_buf_free(&list->list[i].body);
    free(list->list);
    *list = (struct request_list){0};
}

void cib_request_free_all(struct cib_replica *replica)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(replica->queued); i++) {
        list_free(&replica->queued[i]);
        list_free(&replica->flying[i]);
    }
    list_free(&replica->waiting);
}

bool cib_request_sent(const struct cib_replica *replica)
{
    size_t count = 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(replica->queued); i++)
        count += list_length(&replica->queued[i]) + list_length(&replica->flying[i]);
    return count == 0;
}

bool cib_replica_status_is_applied(const struct cib_replica *replica)
{
    return list_length(&replica->queued[CIB_REQUEST_STATUS]) == 0 &&
           list_length(&replica->flying[CIB_REQUEST_STATUS]) == 0;
}

bool cib_request_idle(const struct cib_replica *replica)
{
    return list_length(&replica->waiting) == 0 && cib_request_sent(replica);
}

/* --- answers --- */

static struct hf_error *unknown(const char *why)
{
    return hf_error_new(HF_TIMED_OUT, "%s: the outcome is unknown", why);
}

void cib_request_answer(struct cib_replica *replica, struct request *request, struct hf_error *error)
{
    struct cib_update *update;

    hf_buf_free(&request->body);
    if (request->client == 0) {
        hf_error_free(error);
        return;
    }
    if (error != NULL && request->in_doubt && hf_error_kind(error) != HF_TIMED_OUT) {
        hf_error_free(error);
        error = unknown("the cluster membership changed during the request");
    }
    update = cib_tell(replica, CIB_UPDATE_ANSWER);
    update->client = request->client;
    update->error = error;
    update->version = request->version;
    update->configuration = request->kind == CIB_REQUEST_CHANGE;
    request->client = 0;
}

void cib_request_wait(struct cib_replica *replica, struct request *request)
{
    hf_buf_free(&request->body);
    list_push(&replica->waiting, request);
}

/* Takes out of waiting what verdict() has an answer for. */
typedef bool verdict(const struct cib_replica *replica, const struct request *request, const void *context,
                     struct hf_error **error);

static void judge(struct cib_replica *replica, struct request_list *list, verdict *decide,
                  const void *context)
{
    size_t kept = list->head;

    for (size_t i = list->head; i < list->count; i++) {
        struct hf_error *error = NULL;

        if (decide(replica, &list->list[i], context, &error))
            cib_request_answer(replica, &list->list[i], error);
        else if (kept++ != i)
            list->list[kept - 1] = list->list[i];
    }
    list->count = kept;
}

static bool everybody_has(const struct cib_replica *replica, const struct request *request,
                          const void *context, struct hf_error **error)
{
    bool may = request->kind == CIB_REQUEST_STATUS || (replica->quorate && replica->open) ||
               (replica->broken & CIB_BROKEN_MINORITY) != 0;

    return may && request->index <= *(const uint64_t *)context;
}

void cib_request_settle(struct cib_replica *replica)
{
    uint64_t all;

    if (replica->phase != PHASE_ACTIVE || !replica->synced || list_length(&replica->waiting) == 0)
        return;
    all = cib_disks_everywhere(replica);
    judge(replica, &replica->waiting, everybody_has, &all);
}

struct loss {
    const char *why;
    bool changes_only;
};

static bool is_lost(const struct cib_replica *replica, const struct request *request, const void *context,
                    struct hf_error **error)
{
    const struct loss *loss = context;

    if (loss->changes_only && request->kind != CIB_REQUEST_CHANGE)
        return false;
    if (request->client != 0)
        *error = unknown(loss->why);
    return true;
}

void cib_request_lost(struct cib_replica *replica, const char *why, bool changes_only)
{
    struct loss loss = {why, changes_only};

    judge(replica, &replica->waiting, is_lost, &loss);
}

/* --- coming in --- */

static struct hf_error *check_change(const struct cib_replica *replica, size_t length)
{
    bool no = replica->local_quorum == CIB_QUORUM_NO ||
              (replica->phase == PHASE_ACTIVE && replica->agreed && !replica->quorate);

    if (length > CHANGE_LIMIT)
        return hf_error_new(HF_REFUSED, "the request is too large (%zu bytes; at most %d are allowed)",
                            length, CHANGE_LIMIT);
    if (no && (replica->broken & CIB_BROKEN_MINORITY) == 0)
        return hf_error_new(HF_NO_QUORUM,
                            "this partition has no quorum: the configuration cannot be changed");
    return replica->phase == PHASE_ACTIVE ? cib_disks_refusal(replica) : NULL;
}

void cib_request_submit(struct cib_replica *replica, const struct cib_event *event)
{
    struct request request = {.client = event->client, .lasting = event->lasting, .submitted = replica->now};
    struct hf_error *error = NULL;

    request.kind = event->type == CIB_EVENT_CHANGE ? CIB_REQUEST_CHANGE : CIB_REQUEST_STATUS;
    if (replica->expelled)
        error = hf_error_new(HF_FAILED, "this node was expelled from the group");
    else if (request.kind == CIB_REQUEST_CHANGE)
        error = check_change(replica, event->length);
    else if (event->length > CHANGE_LIMIT)
        error = hf_error_new(HF_REFUSED, "the status update is too large (%zu bytes; at most %d are allowed)",
                             event->length, CHANGE_LIMIT);
    if (error != NULL) {
        cib_request_answer(replica, &request, error);
        return;
    }
    if (request.kind == CIB_REQUEST_CHANGE) {
        struct cib_request_change change = {.time = event->time,
                                            .origin = (char *)event->origin,
                                            .user = (char *)event->user,
                                            .text = event->bytes,
                                            .length = event->length};

        cib_put_change(&request.body, &change);
    } else {
        hf_buf_add(&request.body, event->bytes, event->length);
        if (list_length(&replica->queued[CIB_REQUEST_STATUS]) == 0 ||
            replica->now + event->defer_ms < replica->deferred_until)
            replica->deferred_until = replica->now + event->defer_ms;
    }
    list_push(&replica->queued[request.kind], &request);
}

/* --- going out --- */

static bool may_send(const struct cib_replica *replica, enum cib_request_kind kind)
{
    if (kind == CIB_REQUEST_STATUS || (replica->broken & CIB_BROKEN_MINORITY) != 0)
        return true;
    return replica->open && replica->local_quorum != CIB_QUORUM_NO && cib_disks_blocker(replica) == NULL;
}

static bool is_large(const struct request *request)
{
    return request->body.length + CIB_REQUEST_HEAD > ROOM;
}

static void number(struct cib_replica *replica, struct request *request)
{
    if (request->sequence == 0)
        request->sequence = ++replica->next_sequence;
}

/* The next part of a large request; true when it was the last. */
static bool send_fragment(struct cib_replica *replica, struct request *request)
{
    size_t left = request->body.length - request->sent;
    struct cib_message message = {.type = CIB_FRAGMENT, .tag = replica->tag, .kind = request->kind};

    number(replica, request);
    message.sequence = request->sequence;
    message.total = (uint32_t)request->body.length;
    message.offset = (uint32_t)request->sent;
    message.bytes = request->body.data + request->sent;
    message.length = left < FRAGMENT ? left : FRAGMENT;
    cib_multicast(replica, &message);
    request->sent += message.length;
    return request->sent == request->body.length;
}

/* Adds what fits of one kind to a batch. */
static void fill_batch(struct cib_replica *replica, struct hf_buf *batch, enum cib_request_kind kind)
{
    struct request_list *queue = &replica->queued[kind];

    while (list_first(queue) != NULL && !is_large(list_first(queue))) {
        struct request *first = list_first(queue);
        struct cib_request request = {.kind = kind};
        struct request moved;

        if (batch->length + CIB_REQUEST_HEAD + first->body.length > CIB_MESSAGE_LIMIT)
            return;
        number(replica, first);
        request.sequence = first->sequence;
        request.body = first->body.data;
        request.length = first->body.length;
        cib_put_request(batch, &request);
        moved = list_shift(queue);
        list_push(&replica->flying[kind], &moved);
    }
}

static bool send_batch(struct cib_replica *replica)
{
    struct cib_message message = {.type = CIB_BATCH, .tag = replica->tag};
    struct hf_buf batch = {0};

    cib_put_message(&batch, &message);
    for (int kind = CIB_REQUEST_STATUS; kind >= CIB_REQUEST_CHANGE; kind--)
        if (may_send(replica, kind))
            fill_batch(replica, &batch, kind);
    if (batch.length == CIB_MESSAGE_HEAD) {
        hf_buf_free(&batch);
        return false;
    }
    cib_tell(replica, CIB_UPDATE_MULTICAST)->bytes = batch;
    return true;
}

static bool send_one(struct cib_replica *replica)
{
    for (int kind = CIB_REQUEST_STATUS; kind >= CIB_REQUEST_CHANGE; kind--) {
        struct request *first = list_first(&replica->queued[kind]);

        if (first == NULL || !may_send(replica, kind) || !is_large(first))
            continue;
        if (send_fragment(replica, first)) {
            struct request moved = list_shift(&replica->queued[kind]);

            list_push(&replica->flying[kind], &moved);
        }
        return true;
    }
    if (list_length(&replica->queued[CIB_REQUEST_STATUS]) + list_length(&replica->queued[CIB_REQUEST_CHANGE]) == 0)
        return false;
    return send_batch(replica);
}

void cib_request_send(struct cib_replica *replica)
{
    if (replica->now >= replica->deferred_until || list_length(&replica->queued[CIB_REQUEST_CHANGE]) > 0)
        replica->deferred_until = 0;
    if (replica->phase != PHASE_ACTIVE || !replica->synced || replica->deferred_until != 0)
        return;
    while (replica->window < SEND_WINDOW && send_one(replica))
        replica->window++;
}

bool cib_request_landed(struct cib_replica *replica, enum cib_request_kind kind, uint64_t sequence,
                        struct request *request)
{
    struct request *first = list_first(&replica->flying[kind]);

    if (first == NULL || first->sequence != sequence)
        return false;
    *request = list_shift(&replica->flying[kind]);
    return true;
}

void cib_request_again(struct cib_replica *replica, struct request *request)
{
    request->sequence = 0;
    request->sent = 0;
    list_push(&replica->queued[request->kind], request);
}

void cib_request_doubt(struct cib_replica *replica)
{
    struct request_list *flying = &replica->flying[CIB_REQUEST_CHANGE];

    for (size_t i = flying->head; i < flying->count; i++)
        flying->list[i].in_doubt = true;
}

void cib_request_recall(struct cib_replica *replica)
{
    cib_request_doubt(replica);
    replica->window = replica->before_ack = 0;
    replica->deferred_until = 0;
    for (size_t kind = 1; kind < HF_ARRAY_LENGTH(replica->queued); kind++) {
        struct request_list queue = replica->queued[kind];

        replica->queued[kind] = replica->flying[kind];
        replica->flying[kind] = (struct request_list){0};
        while (list_length(&queue) > 0) {
            struct request moved = list_shift(&queue);

            list_push(&replica->queued[kind], &moved);
        }
        free(queue.list);
        for (size_t i = replica->queued[kind].head; i < replica->queued[kind].count; i++)
            replica->queued[kind].list[i].sent = 0;
    }
}

/* --- time --- */

/* A change that is made as a machine dies outlasts the next ring, unless it is known not to be taken. */
static int64_t patience(const struct cib_replica *replica, const struct request *request)
{
    bool hopeless = (replica->agreed && (!replica->quorate || replica->blind)) || cib_disks_blocker(replica) != NULL;

    return replica->ack_limit + (request->kind == CIB_REQUEST_CHANGE && !hopeless ? RING_MS : 0);
}

static int64_t late_at(const struct cib_replica *replica, const struct request *request)
{
    return request->submitted + patience(replica, request);
}

static bool is_late(const struct cib_replica *replica, const struct request *request)
{
    return !request->lasting && replica->now >= late_at(replica, request);
}

/* Not sent in time: nothing was tried, unless it flew before. */
static bool is_stale(const struct cib_replica *replica, const struct request *request, const void *context,
                     struct hf_error **error)
{
    const struct peer *full = cib_disks_blocker(replica);

    if (request->client == 0 || !is_late(replica, request))
        return false; /* the node's own status: as soon as it can be */
    if (request->sequence != 0)
        *error = unknown("the cluster membership changed during the request");
    else if (full != NULL)
        *error = hf_error_new(HF_REFUSED, "the disk of node %" PRIu32 " is full: nothing was changed",
                              cib_member_node(full->member));
    else
        *error =
            hf_error_new(HF_FAILED, "the cluster was not ready within %" PRId64 " ms: nothing was changed",
                         patience(replica, request));
    return true;
}

static bool joiner_on_its_way(const struct cib_replica *replica)
{
    for (size_t i = 0; i < replica->n_peers; i++)
        if (!replica->peers[i].in_sync && replica->peers[i].reported == 0)
            return true;
    return false;
}

/* When nobody waits any longer for a change that was delivered: once a member that owes an answer is silent.
 * Who speaks is only busy, and has as long as it is not expelled for that (watch.c). */
enum { BUSY_LIMITS = 10 };

static int64_t overdue_at(const struct cib_replica *replica, const struct request *request)
{
    int64_t soonest = request->submitted + replica->ack_limit;
    int64_t at = request->submitted + BUSY_LIMITS * replica->ack_limit;

    if (cib_disks_blocker(replica) != NULL)
        return soonest;
    for (size_t i = 0; i < replica->n_peers; i++) {
        const struct peer *peer = &replica->peers[i];
        int64_t silent = peer->spoke + replica->ack_limit;

        if (peer->since != 0 && silent < at)
            at = silent;
    }
    return at > soonest ? at : soonest;
}

static bool is_overdue(const struct cib_replica *replica, const struct request *request, const void *context,
                       struct hf_error **error)
{
    if (request->lasting || replica->now < overdue_at(replica, request) || joiner_on_its_way(replica))
        return false;
    if (request->client != 0)
        *error = unknown("not every node confirmed the request in time");
    return true;
}

void cib_request_tick(struct cib_replica *replica)
{
    for (size_t kind = 1; kind < HF_ARRAY_LENGTH(replica->queued); kind++) {
        struct request_list *flying = &replica->flying[kind];

        judge(replica, &replica->queued[kind], is_stale, NULL);
        for (size_t i = flying->head; i < flying->count; i++)
            if (flying->list[i].client != 0 && is_late(replica, &flying->list[i])) {
                struct request copy = flying->list[i];

                /* It stays until it lands; only nobody waits for it any more. */
                flying->list[i].client = 0;
                copy.body = (struct hf_buf){0};
                cib_request_answer(replica, &copy, unknown("corosync did not deliver the request in time"));
            }
    }
    judge(replica, &replica->waiting, is_overdue, NULL);
}

static int64_t earliest(const struct cib_replica *replica, const struct request_list *list,
                        int64_t (*due_at)(const struct cib_replica *, const struct request *),
                        int64_t deadline)
{
    for (size_t i = list->head; i < list->count; i++) {
        if (list->list[i].client == 0 || list->list[i].lasting)
            continue;

        int64_t due = due_at(replica, &list->list[i]);

        return due < deadline ? due : deadline;
    }
    return deadline;
}

int64_t cib_request_deadline(const struct cib_replica *replica)
{
    int64_t deadline = replica->deferred_until > replica->now ? replica->deferred_until : INT64_MAX;

    for (size_t kind = 1; kind < HF_ARRAY_LENGTH(replica->queued); kind++) {
        deadline = earliest(replica, &replica->queued[kind], late_at, deadline);
        deadline = earliest(replica, &replica->flying[kind], late_at, deadline);
    }
    return joiner_on_its_way(replica) ? deadline : earliest(replica, &replica->waiting, overdue_at, deadline);
}
