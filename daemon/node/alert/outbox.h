/* outbox.h - queues notices for the recipients of built-in alerts, and retries failed deliveries.
 *
 * Pure. Each recipient has its own queue. It therefore gets its notices in order, and a failure neither
 * delays nor repeats the delivery to another recipient. */
#ifndef HF_NODE_ALERT_OUTBOX_H
#define HF_NODE_ALERT_OUTBOX_H

#include <stdbool.h>
#include <stdint.h>

#include "daemon/node/alert/notice.h"

enum {
    OUTBOX_FIRST_PAUSE_MS = 2000,
    OUTBOX_LONGEST_PAUSE_MS = 60000,
    OUTBOX_FAILING_ATTEMPTS = 5, /* this many failures in a row are a finding */
    OUTBOX_KEEP_MS = 3600000,    /* an older notice is dropped if a later one is waiting */
    OUTBOX_WAITING = 64,         /* notices for one recipient */
};

enum outbox_result { OUTBOX_SENT, OUTBOX_AGAIN, OUTBOX_REFUSED };

struct outbox_queue {
    struct outbox_queue *next;
    char *alert, *recipient;
    struct {
        struct notice *notice;
        int64_t added;
    } waiting[OUTBOX_WAITING];
    size_t count;
    uint64_t ticket; /* of the running delivery of the first notice, or 0 */
    int64_t due;
    unsigned failures;
    char *problem; /* why deliveries keep failing, or NULL */
};

/* A zeroed structure is empty. */
struct outbox {
    struct outbox_queue *queues;
    uint64_t tickets;
};

/* Takes a reference to the notice. */
void outbox_add(struct outbox *box, const char *alert, const char *recipient, struct notice *notice,
                int64_t now);
/* Returns a queue whose first notice must be delivered now, with a new ticket, or NULL. */
struct outbox_queue *outbox_due(struct outbox *box, int64_t now);
int64_t outbox_deadline(const struct outbox *box);
/* Both return NULL if there is no such queue. */
struct outbox_queue *outbox_find(const struct outbox *box, const char *alert, const char *recipient);
struct outbox_queue *outbox_by_ticket(const struct outbox *box, uint64_t ticket);
void outbox_result(struct outbox_queue *queue, enum outbox_result result, const char *reason, int64_t now);
/* Forgets the failures, and makes the next attempt due at once. */
void outbox_reset(struct outbox_queue *queue);
bool outbox_holds(const struct outbox *box, enum notice_kind kind);
void outbox_remove(struct outbox *box, struct outbox_queue *queue);
void outbox_clear(struct outbox *box);

#endif
