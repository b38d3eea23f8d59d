/* batch.h - collects the events that a built-in alert has selected, so that a burst becomes one notice.
 *
 * Pure. Every member collects, and the one that is the sender when a batch is due sends it. Events therefore
 * survive the loss of the coordinator. */
#ifndef HF_NODE_ALERT_BATCH_H
#define HF_NODE_ALERT_BATCH_H

#include "daemon/node/alert/alert.h"
#include "daemon/node/alert/notice.h"

enum {
    BATCH_QUIET_MS = 3000,    /* a batch is due after this time without an event, */
    BATCH_COLLECT_MS = 15000, /* or this long after its first event */
    BATCH_REPEAT_MS = 3600000 /* a persistent failure is reported again after this time */
};

struct batch {
    struct batch *next;
    char *alert;
    struct notice_events events;
    int64_t began, due;
};

/* A zeroed structure is empty. */
struct batches {
    struct batch *list;
    struct batch_failure *failures;
    size_t n_failures, failures_capacity;
};

void batches_add(struct batches *batches, const char *alert, const struct alert_event *event, int64_t now,
                 int64_t local_time);
int64_t batches_deadline(const struct batches *batches);
/* Removes and returns a batch that is due, or returns NULL. */
struct batch *batches_take(struct batches *batches, int64_t now);
void batch_free(struct batch *batch);
void batches_clear(struct batches *batches);

#endif
