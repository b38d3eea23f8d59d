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

struct exchange {
    const struct exchange_hooks *hooks;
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

static void queue(struct exchange *exchange, const struct request *request)
{
    append(hf_memdup(request, sizeof(*request)), &exchange->queue_end);
}

/* Puts a request at the front of the queue, so that no change comes between the dumps of one table. */
static void queue_first(struct exchange *exchange, const struct request *request)
{
    struct request *first = hf_memdup(request, sizeof(*request));

    first->next = exchange->queue;
    if (exchange->queue == NULL)
        exchange->queue_end = &first->next;
    exchange->queue = first;
}

void exchange_change(struct exchange *exchange, enum table_change change, const struct table_service *service,
                     const struct table_server *server)
{
    struct request request = {.change = change, .service = *service, .with_server = server != NULL};

    request.service.servers = NULL;
    request.service.count = request.service.capacity = 0;
    if (server != NULL)
        request.server = *server;
    queue(exchange, &request);
}

void exchange_read(struct exchange *exchange)
{
    if (exchange->reading)
        return;
    exchange->reading = true;
    exchange->interruptions = 0;
    queue(exchange, &(struct request){.dump = true});
}

bool exchange_is_idle(const struct exchange *exchange)
{
    return exchange->queue == NULL && exchange->sent == NULL;
}

/* Sends one dump, or changes until TOGETHER of them are unanswered. */
void exchange_send(struct exchange *exchange, int64_t now, struct hf_buf *out)
{
    while (exchange->queue != NULL && exchange->sent_count < TOGETHER &&
           (exchange->sent_count == 0 || (!exchange->queue->dump && !exchange->sent->dump))) {
        struct request *request = take_first(&exchange->queue, &exchange->queue_end);

        request->sequence = ++exchange->sequence;
        if (request->dump)
            message_ask(out, exchange->family, request->sequence,
                        request->with_server ? &request->service : NULL);
        else
            message_change(out, exchange->family, request->sequence, request->change, &request->service,
                           request->with_server ? &request->server : NULL);
        append(request, &exchange->sent_end);
        exchange->sent_count++;
        exchange->sent_at = now;
    }
}

int64_t exchange_deadline(const struct exchange *exchange)
{
    return exchange->sent == NULL ? INT64_MAX : exchange->sent_at + ANSWER_MS;
}

/* --- answers --- */

/* Adds the queued changes, which the kernel has not seen yet, to a table that was just read. */
static void apply_queued(const struct exchange *exchange, struct table *table)
{
    for (const struct request *request = exchange->queue; request != NULL; request = request->next)
        if (!request->dump)
            table_apply(table, request->change, &request->service, &request->server);
}

/* After a dump, requests the servers of the next service or delivers the complete table. */
static void read_on(struct exchange *exchange)
{
    struct table table;

    if (exchange->interrupted) {
        exchange->interrupted = false;
        exchange->asked = 0;
        table_clear(&exchange->table);
        exchange->interruptions++;
        queue_first(exchange, &(struct request){.dump = true});
        return;
    }
    if (exchange->asked < exchange->table.count) {
        struct request request = {.dump = true, .with_server = true};

        request.service.key = exchange->table.services[exchange->asked++].key;
        queue_first(exchange, &request);
        return;
    }
    table = exchange->table;
    exchange->table = (struct table){0};
    exchange->asked = 0;
    exchange->reading = false;
    apply_queued(exchange, &table);
    exchange->hooks->read(exchange->context, &table);
}

static void answered(struct exchange *exchange, int error)
{
    struct request *request = take_first(&exchange->sent, &exchange->sent_end);

    exchange->sent_count--;
    if (request->dump && error != 0)
        exchange_lose(exchange, exchange->family, strerror(error));
    else if (request->dump)
        read_on(exchange); /* a service that was removed meanwhile has no servers */
    else
        exchange->hooks->changed(exchange->context, request->change, &request->service,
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

static void take_message(struct exchange *exchange, const struct nlmsghdr *message)
{
    const struct request *request = exchange->sent;

    if (request == NULL || message->nlmsg_seq != request->sequence)
        return; /* a late answer to an abandoned request */
    /* The table changed during the dump.  After a few retries, an inconsistent dump is accepted. */
    if ((message->nlmsg_flags & NLM_F_DUMP_INTR) != 0 && exchange->interruptions < READ_AGAIN_MOST)
        exchange->interrupted = true;
    if (message->nlmsg_type == NLMSG_ERROR || message->nlmsg_type == NLMSG_DONE)
        answered(exchange, error_in(message));
    else if (request->dump && request->with_server)
        message_take_server(message, &exchange->table.services[exchange->asked - 1]);
    else if (request->dump)
        message_take_service(message, &exchange->table);
}

void exchange_take(struct exchange *exchange, const void *bytes, size_t length)
{
    int left = (int)length;

    for (struct nlmsghdr *at = (struct nlmsghdr *)bytes; nlmsg_ok(at, left); at = nlmsg_next(at, &left))
        take_message(exchange, at);
}

/* --- losses --- */

static void forget_all(struct exchange *exchange)
{
    while (exchange->sent != NULL)
        free(take_first(&exchange->sent, &exchange->sent_end));
    while (exchange->queue != NULL)
        free(take_first(&exchange->queue, &exchange->queue_end));
    exchange->sent_count = exchange->asked = 0;
    exchange->reading = exchange->interrupted = false;
    table_clear(&exchange->table);
}

void exchange_lose(struct exchange *exchange, uint16_t family, const char *why)
{
    forget_all(exchange);
    exchange->family = family;
    exchange->hooks->lost(exchange->context, why);
}

struct exchange *exchange_new(uint16_t family, const struct exchange_hooks *hooks, void *context)
{
    struct exchange *exchange = hf_calloc(1, sizeof(*exchange));

    *exchange = (struct exchange){.hooks = hooks, .context = context, .family = family};
    exchange->queue_end = &exchange->queue;
    exchange->sent_end = &exchange->sent;
    return exchange;
}

void exchange_free(struct exchange *exchange)
{
    if (exchange == NULL)
        return;
    forget_all(exchange);
    free(exchange);
}
