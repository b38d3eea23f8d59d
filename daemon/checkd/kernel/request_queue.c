/* request_queue.c - see request_queue.h. */
#include "daemon/checkd/kernel/request_queue.h"

#include <errno.h>
#include <netlink/msg.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/kernel/message.h"
#include "lib/alloc.h"

enum {
    TOGETHER = 256,      /* changes that may be unanswered at once */
    ANSWER_MS = 5000,    /* a scheduler's module may have to be loaded */
    READ_AGAIN_MOST = 5, /* retries of a dump during which the table changed */
};

/* A request is either a change or one of the dumps that make up a table. */
struct request {
    struct request *next;
    bool dump;
    enum table_change change;
    struct table_service service; /* its servers are not used */
    struct table_server server;
    bool with_server;
    uint32_t sequence;
};

struct request_queue {
    const struct request_queue_hooks *hooks;
    void *context;
    uint16_t family;
    uint32_t sequence;
    struct request *queue, **queue_end; /* to be sent */
    struct request *sent, **sent_end;   /* in order of sequence number */
    size_t sent_count;
    int64_t sent_at;
    bool reading, interrupted;
    unsigned interruptions;
    size_t asked; /* number of services whose servers have been requested */
    struct table table;
};

/* --- requests --- */

static void append(struct request *request, struct request ***end)
{
    request->next = NULL;
    **end = request;
    *end = &request->next;
}

static struct request *take_first(struct request **first, struct request ***end)
{
    struct request *request = *first;

    *first = request->next;
    if (*first == NULL)
        *end = first;
    return request;
}

static void enqueue(struct request_queue *queue, const struct request *request)
{
    append(hf_memdup(request, sizeof(*request)), &queue->queue_end);
}

/* Puts a request at the front of the queue, so that no change comes between the dumps of one table. */
static void queue_first(struct request_queue *queue, const struct request *request)
{
    struct request *first = hf_memdup(request, sizeof(*request));

    first->next = queue->queue;
    if (queue->queue == NULL)
        queue->queue_end = &first->next;
    queue->queue = first;
}

void request_queue_change(struct request_queue *queue, enum table_change change,
                          const struct table_service *service, const struct table_server *server)
{
    struct request request = {.change = change, .service = *service, .with_server = server != NULL};

    request.service.servers = NULL;
    request.service.count = request.service.capacity = 0;
    if (server != NULL)
        request.server = *server;
    enqueue(queue, &request);
}

void request_queue_read(struct request_queue *queue)
{
    if (queue->reading)
        return;
    queue->reading = true;
    queue->interruptions = 0;
    enqueue(queue, &(struct request){.dump = true});
}

bool request_queue_is_idle(const struct request_queue *queue)
{
    return queue->queue == NULL && queue->sent == NULL;
}

/* Sends one dump, or changes until TOGETHER of them are unanswered. */
void request_queue_send(struct request_queue *queue, int64_t now, struct hf_buf *out)
{
    while (queue->queue != NULL && queue->sent_count < TOGETHER &&
           (queue->sent_count == 0 || (!queue->queue->dump && !queue->sent->dump))) {
        struct request *request = take_first(&queue->queue, &queue->queue_end);

        request->sequence = ++queue->sequence;
        if (request->dump)
            message_ask(out, queue->family, request->sequence,
                        request->with_server ? &request->service : NULL);
        else
            message_change(out, queue->family, request->sequence, request->change, &request->service,
                           request->with_server ? &request->server : NULL);
        append(request, &queue->sent_end);
        queue->sent_count++;
        queue->sent_at = now;
    }
}

int64_t request_queue_deadline(const struct request_queue *queue)
{
    return queue->sent == NULL ? INT64_MAX : queue->sent_at + ANSWER_MS;
}

/* --- answers --- */

/* Adds the queued changes, which the kernel has not seen yet, to a table that was just read. */
static void apply_queued(const struct request_queue *queue, struct table *table)
{
    for (const struct request *request = queue->queue; request != NULL; request = request->next)
        if (!request->dump)
            table_apply(table, request->change, &request->service, &request->server);
}

/* After a dump, requests the servers of the next service or delivers the complete table. */
static void read_on(struct request_queue *queue)
{
    struct table table;

    if (queue->interrupted) {
        queue->interrupted = false;
        queue->asked = 0;
        table_clear(&queue->table);
        queue->interruptions++;
        queue_first(queue, &(struct request){.dump = true});
        return;
    }
    if (queue->asked < queue->table.count) {
        struct request request = {.dump = true, .with_server = true};

        request.service.key = queue->table.services[queue->asked++].key;
        queue_first(queue, &request);
        return;
    }
    table = queue->table;
    queue->table = (struct table){0};
    queue->asked = 0;
    queue->reading = false;
    apply_queued(queue, &table);
    queue->hooks->read(queue->context, &table);
}

static void answered(struct request_queue *queue, int error)
{
    struct request *request = take_first(&queue->sent, &queue->sent_end);

    queue->sent_count--;
    if (request->dump && error != 0)
        request_queue_lose(queue, queue->family, strerror(error));
    else if (request->dump)
        read_on(queue); /* a service that was removed meanwhile has no servers */
    else
        queue->hooks->changed(queue->context, request->change, &request->service,
                              request->with_server ? &request->server : NULL, error);
    free(request);
}

/* The errno value in a message that ends an answer. */
static int error_in(const struct nlmsghdr *message)
{
    int error = 0;

    if (message->nlmsg_len >= NLMSG_LENGTH(sizeof(error)))
        memcpy(&error, nlmsg_data(message), sizeof(error));
    return error < 0 ? -error : 0;
}

static void take_message(struct request_queue *queue, const struct nlmsghdr *message)
{
    const struct request *request = queue->sent;

    if (request == NULL || message->nlmsg_seq != request->sequence)
        return; /* a late answer to an abandoned request */
    /* The table changed during the dump.  After a few retries, an inconsistent dump is accepted. */
    if ((message->nlmsg_flags & NLM_F_DUMP_INTR) != 0 && queue->interruptions < READ_AGAIN_MOST)
        queue->interrupted = true;
    if (message->nlmsg_type == NLMSG_ERROR || message->nlmsg_type == NLMSG_DONE)
        answered(queue, error_in(message));
    else if (request->dump && request->with_server)
        message_take_server(message, &queue->table.services[queue->asked - 1]);
    else if (request->dump)
        message_take_service(message, &queue->table);
}

void request_queue_take(struct request_queue *queue, const void *bytes, size_t length)
{
    int left = (int)length;

    for (struct nlmsghdr *at = (struct nlmsghdr *)bytes; nlmsg_ok(at, left); at = nlmsg_next(at, &left))
        take_message(queue, at);
}

/* --- losses --- */

static void forget_all(struct request_queue *queue)
{
    while (queue->sent != NULL)
        free(take_first(&queue->sent, &queue->sent_end));
    while (queue->queue != NULL)
        free(take_first(&queue->queue, &queue->queue_end));
    queue->sent_count = queue->asked = 0;
    queue->reading = queue->interrupted = false;
    table_clear(&queue->table);
}

void request_queue_lose(struct request_queue *queue, uint16_t family, const char *why)
{
    forget_all(queue);
    queue->family = family;
    queue->hooks->lost(queue->context, why);
}

struct request_queue *request_queue_new(uint16_t family, const struct request_queue_hooks *hooks,
                                        void *context)
{
    struct request_queue *queue = hf_calloc(1, sizeof(*queue));

    *queue = (struct request_queue){.hooks = hooks, .context = context, .family = family};
    queue->queue_end = &queue->queue;
    queue->sent_end = &queue->sent;
    return queue;
}

void request_queue_free(struct request_queue *queue)
{
    if (queue == NULL)
        return;
    forget_all(queue);
    free(queue);
}
