/* outbox.c - see outbox.h. */
#include "daemon/node/alert/outbox.h"

#include <stdlib.h>
#include <string.h>

static void drop(struct outbox_queue *queue, size_t i)
{
    notice_release(queue->waiting[i].notice);
    queue->count--;
    memmove(&queue->waiting[i], &queue->waiting[i + 1], (queue->count - i) * sizeof(*queue->waiting));
}

struct outbox_queue *outbox_find(const struct outbox *box, const char *alert, const char *recipient)
{
    struct outbox_queue *queue = box->queues;

    while (queue != NULL && (strcmp(queue->alert, alert) != 0 || strcmp(queue->recipient, recipient) != 0))
        queue = queue->next;
    return queue;
}

struct outbox_queue *outbox_by_ticket(const struct outbox *box, uint64_t ticket)
{
    struct outbox_queue *queue = box->queues;

    while (queue != NULL && queue->ticket != ticket)
        queue = queue->next;
    return queue;
}

void outbox_add(struct outbox *box, const char *alert, const char *recipient, struct notice *notice,
                int64_t now)
{
    struct outbox_queue *queue = outbox_find(box, alert, recipient);

    if (queue == NULL) {
        queue = hf_calloc(1, sizeof(*queue));
        queue->alert = hf_strdup(alert);
        queue->recipient = hf_strdup(recipient);
        queue->next = box->queues;
        box->queues = queue;
    }
    if (queue->count > 0 && queue->waiting[queue->count - 1].notice == notice)
        return; /* the alert lists this recipient twice */
    if (queue->count == OUTBOX_WAITING)
        drop(queue, 1); /* the first one may be on its way */
    notice->references++;
    queue->waiting[queue->count].notice = notice;
    queue->waiting[queue->count++].added = now;
    queue->due = now; /* the change that is being reported may also have repaired the path */
}

static bool is_waiting(const struct outbox_queue *queue)
{
    return queue->count > 0 && queue->ticket == 0;
}

struct outbox_queue *outbox_due(struct outbox *box, int64_t now)
{
    for (struct outbox_queue *queue = box->queues; queue != NULL; queue = queue->next) {
        if (!is_waiting(queue) || queue->due > now)
            continue;
        while (queue->count > 1 && now - queue->waiting[0].added > OUTBOX_KEEP_MS)
            drop(queue, 0);
        queue->ticket = ++box->tickets;
        return queue;
    }
    return NULL;
}

int64_t outbox_deadline(const struct outbox *box)
{
    int64_t deadline = INT64_MAX;

    for (const struct outbox_queue *queue = box->queues; queue != NULL; queue = queue->next)
        if (is_waiting(queue) && queue->due < deadline)
            deadline = queue->due;
    return deadline;
}

void outbox_reset(struct outbox_queue *queue)
{
    free(HF_STEAL(queue->problem));
    queue->failures = 0;
    queue->due = 0;
}

static int64_t pause_after(unsigned failures)
{
    int64_t pause = OUTBOX_FIRST_PAUSE_MS;

    for (unsigned i = 1; i < failures && pause < OUTBOX_LONGEST_PAUSE_MS; i++)
        pause *= 2;
    return pause < OUTBOX_LONGEST_PAUSE_MS ? pause : OUTBOX_LONGEST_PAUSE_MS;
}

void outbox_result(struct outbox_queue *queue, enum outbox_result result, const char *reason, int64_t now)
{
    queue->ticket = 0;
    if (result == OUTBOX_AGAIN) {
        queue->due = now + pause_after(++queue->failures);
    } else {
        drop(queue, 0);
        outbox_reset(queue);
    }
    if (queue->problem == NULL && (result == OUTBOX_REFUSED || queue->failures >= OUTBOX_FAILING_ATTEMPTS))
        queue->problem = hf_strdup(reason);
}

bool outbox_holds(const struct outbox *box, enum notice_kind kind)
{
    for (const struct outbox_queue *queue = box->queues; queue != NULL; queue = queue->next)
        for (size_t i = 0; i < queue->count; i++)
            if (queue->waiting[i].notice->kind == kind)
                return true;
    return false;
}

void outbox_remove(struct outbox *box, struct outbox_queue *queue)
{
    struct outbox_queue **at = &box->queues;

    while (*at != queue)
        at = &(*at)->next;
    *at = queue->next;
    while (queue->count > 0)
        drop(queue, queue->count - 1);
    free(queue->alert);
    free(queue->recipient);
    free(queue->problem);
    free(queue);
}

void outbox_clear(struct outbox *box)
{
    while (box->queues != NULL)
        outbox_remove(box, box->queues);
}
