/* request_queue.h - queues requests to the kernel's IPVS and matches the answers.
 *
 * Pure: takes the kernel's messages, errors and the time, and returns the bytes to send.  Changes are sent in
 * batches, and answers are matched by sequence number.  A table is delivered only when it is complete, and
 * includes the changes that were queued while it was read. */
#ifndef HF_CHECKD_KERNEL_REQUEST_QUEUE_H
#define HF_CHECKD_KERNEL_REQUEST_QUEUE_H

#include "daemon/checkd/kernel/table.h"
#include "lib/buf.h"

struct exchange_hooks {
    /* The kernel has answered a change.  error is 0 or an errno value. */
    void (*changed)(void *context, enum table_change change, const struct table_service *service,
                    const struct table_server *server, int error);
    /* Delivers the requested table.  The callee must keep or clear it. */
    void (*read)(void *context, struct table *table);
    /* All pending requests were abandoned, so the state of the kernel's table is unknown. */
    void (*lost)(void *context, const char *why);
};

struct exchange;

/* family is the generic netlink family id of IPVS. */
struct exchange *exchange_new(uint16_t family, const struct exchange_hooks *hooks, void *context);
/* Accepts NULL. */
void exchange_free(struct exchange *exchange);

void exchange_change(struct exchange *exchange, enum table_change change, const struct table_service *service,
                     const struct table_server *server);
/* Asks for the whole table. */
void exchange_read(struct exchange *exchange);
/* Nothing is queued or unanswered. */
bool exchange_is_idle(const struct exchange *exchange);

/* Appends the messages to send now, or nothing if answers must arrive first.  now is in ms. */
void exchange_send(struct exchange *exchange, int64_t now, struct hf_buf *out);
/* Processes one datagram from the kernel.  bytes must be aligned for netlink. */
void exchange_take(struct exchange *exchange, const void *bytes, size_t length);
/* Abandons all requests after answers were lost or sending failed.  family is the new family id of IPVS. */
void exchange_lose(struct exchange *exchange, uint16_t family, const char *why);
/* When to call exchange_lose() if answers are still missing; INT64_MAX if none are awaited. */
int64_t exchange_deadline(const struct exchange *exchange);

#endif
