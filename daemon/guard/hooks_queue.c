/* hooks_queue.c - see hooks_queue.h. */
#include "daemon/guard/hooks_queue.h"

#define MS INT64_C(1000000)

struct hook_job *hook_queue_add(struct hook_queue *queue, const struct hook_job *job, const char *value)
{
    struct hook_job *copy = hf_memdup(job, sizeof(*job)), **link = &queue->first;

    copy->queue = queue;
    copy->value = hf_strdup(value);
    hf_error_free(hook_parse("", copy->value, &copy->hook));
    while (*link != NULL)
        link = &(*link)->next;
    *link = copy;
    queue->count++;
    return copy;
}

/* previous: the job before it in the queue, or NULL. */
static int64_t due(const struct hook_job *previous, const struct hook_job *job)
{
    if (job->step == HOOK_RUNNING)
        return job->step_at + job->hook.timeout_ms * MS;
    if (job->step == HOOK_TERMINATED)
        return job->step_at + HOOK_KILL_MS * MS;
    if (job->step == HOOK_KILLED)
        return INT64_MAX;
    if (previous == NULL)
        return 0;
    if (job->first || previous->step == HOOK_WAITING)
        return INT64_MAX;
    return previous->step_at + HOOK_HEAD_START_MS * MS;
}

struct hook_job *hook_queue_advance(struct hook_queue *queue, int64_t now)
{
    for (struct hook_job *previous = NULL, *job = queue->first; job != NULL; previous = job, job = job->next)
        if (due(previous, job) <= now) {
            job->step++;
            job->step_at = now;
            return job;
        }
    return NULL;
}

int64_t hook_queue_deadline(const struct hook_queue *queue)
{
    int64_t deadline = INT64_MAX;

    for (struct hook_job *previous = NULL, *job = queue->first; job != NULL; previous = job, job = job->next)
        if (due(previous, job) < deadline)
            deadline = due(previous, job);
    return deadline;
}

struct hook_job *hook_queue_waiting(const struct hook_queue *queue)
{
    struct hook_job *job = queue->first;

    while (job != NULL && job->step != HOOK_WAITING)
        job = job->next;
    return job;
}

void hook_job_end(struct hook_job *job)
{
    struct hook_job **link = &job->queue->first;

    while (*link != job)
        link = &(*link)->next;
    *link = job->next;
    job->queue->count--;
    free(job->value);
    free(job);
}
