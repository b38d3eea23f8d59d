/* batch.c - see batch.h. */
#include "daemon/node/alert/batch.h"

#include <stdlib.h>
#include <string.h>

enum { FAILURES_MAX = 512 };

/* A resource failure that was already reported. */
struct batch_failure {
    char *alert, *resource, *text;
    int64_t at;
};

static void forget_failure(struct batches *batches, size_t i)
{
    struct batch_failure *failure = &batches->failures[i];

    free(failure->alert);
    free(failure->resource);
    free(failure->text);
    memmove(failure, failure + 1, (--batches->n_failures - i) * sizeof(*failure));
}

/* A resource that is being retried fails and is stopped repeatedly. Repeats are suppressed until it works. */
static bool is_repeat(struct batches *batches, const char *alert, const struct alert_event *event,
                      const char *text, int64_t now)
{
    bool works = !alert_event_is_bad(event) && strcmp(event->task, "stop") != 0;

    for (size_t i = batches->n_failures; i-- > 0;) {
        const struct batch_failure *known = &batches->failures[i];

        if (strcmp(known->alert, alert) != 0 || strcmp(known->resource, event->resource) != 0)
            continue;
        if (!works && strcmp(known->text, text) == 0 && now - known->at < BATCH_REPEAT_MS)
            return true;
        if (works || strcmp(known->text, text) == 0)
            forget_failure(batches, i);
    }
    if (works)
        return false;
    if (batches->n_failures == FAILURES_MAX)
        forget_failure(batches, 0);
    hf_grow(&batches->failures, &batches->failures_capacity, batches->n_failures + 1,
            sizeof(*batches->failures));
    batches->failures[batches->n_failures++] =
        (struct batch_failure){hf_strdup(alert), hf_strdup(event->resource), hf_strdup(text), now};
    return false;
}

void batches_add(struct batches *batches, const char *alert, const struct alert_event *event, int64_t now,
                 int64_t local_time)
{
    HF_CLEANUP(hf_freep) char *text = alert_event_text(event);
    struct batch *batch = batches->list;
    bool bad = alert_event_is_bad(event);

    if (event->kind == ALERT_RESOURCE &&
        ((!bad && strcmp(event->task, "monitor") == 0) || is_repeat(batches, alert, event, text, now)))
        return;
    while (batch != NULL && strcmp(batch->alert, alert) != 0)
        batch = batch->next;
    if (batch == NULL) {
        batch = hf_calloc(1, sizeof(*batch));
        *batch = (struct batch){.next = batches->list, .alert = hf_strdup(alert), .began = now};
        batches->list = batch;
    }
    batch->due = now + BATCH_QUIET_MS;
    if (batch->due > batch->began + BATCH_COLLECT_MS)
        batch->due = batch->began + BATCH_COLLECT_MS;
    notice_events_add(&batch->events, local_time, text, bad);
}

int64_t batches_deadline(const struct batches *batches)
{
    int64_t deadline = INT64_MAX;

    for (const struct batch *batch = batches->list; batch != NULL; batch = batch->next)
        if (batch->due < deadline)
            deadline = batch->due;
    return deadline;
}

struct batch *batches_take(struct batches *batches, int64_t now)
{
    for (struct batch **at = &batches->list; *at != NULL; at = &(*at)->next) {
        struct batch *batch = *at;

        if (batch->due <= now) {
            *at = batch->next;
            return batch;
        }
    }
    return NULL;
}

void batch_free(struct batch *batch)
{
    notice_events_clear(&batch->events);
    free(batch->alert);
    free(batch);
}

void batches_clear(struct batches *batches)
{
    for (struct batch *batch; (batch = batches_take(batches, INT64_MAX)) != NULL;)
        batch_free(batch);
    while (batches->n_failures > 0)
        forget_failure(batches, batches->n_failures - 1);
    free(batches->failures);
    *batches = (struct batches){0};
}
