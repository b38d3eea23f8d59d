/* request_queue.h - queues requests to the kernel's IPVS and matches the answers.
 *
 * Pure: takes the kernel's messages, errors and the time, and returns the bytes to send.  Changes are sent in
 * batches, and answers are matched by sequence number.  A table is delivered only when it is complete, and
 * includes the changes that were queued while it was read. */
#ifndef HF_CHECKD_KERNEL_REQUEST_QUEUE_H
#define HF_CHECKD_KERNEL_REQUEST_QUEUE_H

#include "daemon/checkd/kernel/table.h"
#include "lib/buf.h"

struct request_queue_hooks {
    /* The kernel has answered a change.  error is 0 or an errno value. */
    void (*changed)(void *context, enum table_change change, const struct table_service *service,
                    const struct table_server *server, int error);
    /* Delivers the requested table.  The callee must keep or clear it. */
    void (*read)(void *context, struct table *table);
    /* All pending requests were abandoned, so the state of the kernel's table is unknown. */
    void (*lost)(void *context, const char *why);
};

struct request_queue;

/* family is the generic netlink family id of IPVS. */
struct request_queue *request_queue_new(uint16_t family, const struct request_queue_hooks *hooks,
                                        void *context);
/* Accepts NULL. */
void request_queue_free(struct request_queue *queue);

void request_queue_change(struct request_queue *queue, enum table_change change,
                          const struct table_service *service, const struct table_server *server);
/* Asks for the whole table. */
void request_queue_read(struct request_queue *queue);
/* Nothing is queued or unanswered. */
bool request_queue_is_idle(const struct request_queue *queue);

/* Appends the messages to send now, or nothing if answers must arrive first.  now is in ms. */
void request_queue_send(struct request_queue *queue, int64_t now, struct hf_buf *out);
/* Processes one datagram from the kernel.  bytes must be aligned for netlink. */
void request_queue_take(struct request_queue *queue, const void *bytes, size_t length);
/* Abandons all requests after answers were lost or sending failed.  family is the new family id of IPVS. */
void request_queue_lose(struct request_queue *queue, uint16_t family, const char *why);
/* When to call request_queue_lose() if answers are still missing; INT64_MAX if none are awaited. */
int64_t request_queue_deadline(const struct request_queue *queue);

#endif
