/* mailbox.h - collects events into mails, and retries failed deliveries.
 *
 * Pure: the caller supplies the time, and gets the input for holdfast-mail.  Every member collects, and the
 * node that coordinates when a mail is due sends it.  Collected events therefore survive the loss of a
 * coordinator. */
#ifndef HF_NODE_ALERT_MAILBOX_H
#define HF_NODE_ALERT_MAILBOX_H

#include "daemon/node/alert/alert.h"

enum {
    MAILBOX_QUIET_MS = 3000,    /* a mail is due after this time without an event, */
    MAILBOX_COLLECT_MS = 15000, /* or this long after its first event */
    MAILBOX_LINES = 200,        /* per mail; further events are only counted */
    MAILBOX_WAITING = 64,       /* queued mails; the oldest is dropped */
    MAILBOX_KEEP_MS = 3600000,  /* how long delivery is retried */
};

struct mailbox;

struct mailbox *mailbox_new(void);
/* NULL is fine. */
void mailbox_free(struct mailbox *box);
/* Adds an event to its alert's mail.  A persistent failure is included once an hour.  when is the timestamp
 * to show, and cluster is the name for the subject. */
void mailbox_add(struct mailbox *box, const struct alert_call *call, const char *when, const char *cluster,
                 int64_t now);
/* When mailbox_due() must be called next, ms; INT64_MAX for never. */
int64_t mailbox_deadline(const struct mailbox *box);
/* Returns a due mail in holdfast-mail's input format and sets *number, or returns NULL.  The caller frees it.
 * Unless coordinates is set, new mails are dropped when due, because another member sends them. */
char *mailbox_due(struct mailbox *box, int64_t now, bool coordinates, uint64_t *number);
/* The id of the mail's alert; "" if there is no such mail. */
const char *mailbox_alert(const struct mailbox *box, uint64_t number);

enum mailbox_result { MAILBOX_SENT, MAILBOX_AGAIN, MAILBOX_REFUSED };

/* Records the result of a delivery.  Returns false if the mail is abandoned. */
bool mailbox_result(struct mailbox *box, uint64_t number, enum mailbox_result result, int64_t now);

#endif
