/* queue.c - what the agent runner runs when; see queue.h.
 *
 * A job, an operation in the queue, is in one of four states:
 *
 *   SLEEPING --due--> WAITING --its turn--> RUNNING --ended--> SLEEPING (recurring) or gone
 *                                              |--late or cancelled--> STOPPING --ended--> the same
 *
 * Resources are in an array sorted by id, and those with a deadline in another, sorted by that.
 * A node may have thousands of resources, so their history and the parameters of idle jobs are kept encoded. */
#include "daemon/runner/queue.h"

#include <string.h>

#include "proto/node_lease.h"
#include "proto/systemd/unit.h"

enum { CREDIT_MAX_MS = 30000 };

enum job_state { SLEEPING, WAITING, RUNNING, STOPPING };

struct encoded {
    struct encoded *next;
    uint32_t length;
    char bytes[];
};

struct job {
    struct operation call;       /* has its parameters only while it runs */
    struct encoded *params;      /* at other times */
    struct operation *successor; /* came while this one ran: takes its place at the end; or NULL */
    enum job_state state;
    bool late, cancelled, silent; /* why it is STOPPING; silent: nobody wants to hear of it */
    bool interrupted;             /* it is late because the node has lost quorum or its lease */
    bool hurried;                 /* recurring, and it ran when it was to: once more, at once */
    bool backstop;                /* it has RUNNER_BACKSTOP_PARAM, and its last run found nothing wrong */
    int64_t due;                  /* SLEEPING: turn; RUNNING: timeout; STOPPING: SIGKILL */
    int64_t asked_at, started_at; /* ms */
    int64_t reloading_ms;         /* of the event that last set the timeout */
    int64_t credit_ms;            /* how much more of that time may be added to the timeout */
    int64_t wall_start;           /* s */
    uint64_t run;
    bool reported; /* the last_ values below are what the owner was told */
    int last_rc;
    enum runner_status last_status;
    char *last_reason;
    int64_t rc_change; /* s */
};

struct resource {
    char *id;
    struct job **jobs; /* in the order in which they were asked for or became due */
    size_t job_count;
    struct encoded *history; /* one RUNNER_HISTORY frame per operation and interval, the oldest first */
    struct encoded *failure; /* or NULL */
    int64_t due;                     /* its place in the agenda; INT64_MAX: it has none */
};

struct runner_queue {
    struct resource **resources; /* sorted by id */
    size_t resource_count, resource_capacity;
    struct resource **agenda; /* the next deadline last */
    size_t agenda_count, agenda_capacity;
    struct resource **busy; /* those of which an agent runs */
    size_t busy_count, busy_capacity;
    struct operation_result *outbox; /* by sequence */
    size_t outbox_count, outbox_capacity;
    uint64_t last_sequence, last_run;
    size_t backstop_count;
    bool shutdown;
    struct runner_todo *todo;
    size_t todo_count, todo_capacity;
};

/* --- making and freeing --- */

struct runner_queue *runner_queue_new(void)
{
    return hf_calloc(1, sizeof(struct runner_queue));
}

static struct encoded *encoded_new(const struct hf_buf *bytes)
{
    struct encoded *encoded = hf_calloc(1, offsetof(struct encoded, bytes) + bytes->length);

    encoded->length = (uint32_t)bytes->length;
    memcpy(encoded->bytes, bytes->data, bytes->length);
    return encoded;
}

/* Frees the whole list. */
static void encoded_clear(struct encoded **list)
{
    for (struct encoded *first; (first = *list) != NULL; free(first))
        *list = first->next;
}

static void job_set_call(struct job *job, const struct operation *call)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct operation bare = *call, before = job->call;

    operation_put_params(&bytes, call);
    free(job->params);
    job->params = encoded_new(&bytes);
    bare.n_params = 0;
    operation_copy(&job->call, &bare);
    operation_clear(&before);
}

static void job_free(struct job *job)
{
    operation_clear(&job->call);
    free(job->params);
    operation_free(job->successor);
    free(job->last_reason);
    free(job);
}

static void resource_free(struct resource *resource)
{
    for (size_t i = 0; i < resource->job_count; i++)
        job_free(resource->jobs[i]);
    free(resource->jobs);
    encoded_clear(&resource->history);
    encoded_clear(&resource->failure);
    free(resource->id);
    free(resource);
}

void runner_queue_free(struct runner_queue *queue)
{
    if (queue == NULL)
        return;
    for (size_t i = 0; i < queue->resource_count; i++)
        resource_free(queue->resources[i]);
    free(queue->resources);
    free(queue->agenda);
    free(queue->busy);
    for (size_t i = 0; i < queue->outbox_count; i++)
        operation_result_clear(&queue->outbox[i]);
    free(queue->outbox);
    free(queue->todo);
    free(queue);
}

/* --- the agenda --- */

static size_t agenda_index(const struct runner_queue *queue, const struct resource *resource)
{
    size_t low = 0, high = queue->agenda_count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;
        const struct resource *other = queue->agenda[middle];

        if (other->due != resource->due ? other->due > resource->due : strcmp(other->id, resource->id) > 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* After each change of the resource's jobs. */
static void agenda_update(struct runner_queue *queue, struct resource *resource)
{
    size_t index;

    if (resource->due != INT64_MAX) {
        index = agenda_index(queue, resource);
        memmove(queue->agenda + index, queue->agenda + index + 1,
                (--queue->agenda_count - index) * sizeof(*queue->agenda));
    }
    resource->due = INT64_MAX;
    for (size_t i = 0; i < resource->job_count; i++)
        if (resource->jobs[i]->state != WAITING && resource->jobs[i]->due < resource->due)
            resource->due = resource->jobs[i]->due;
    if (resource->due == INT64_MAX)
        return;
    hf_grow(&queue->agenda, &queue->agenda_capacity, queue->agenda_count + 1, sizeof(*queue->agenda));
    index = agenda_index(queue, resource);
    memmove(queue->agenda + index + 1, queue->agenda + index,
            (queue->agenda_count++ - index) * sizeof(*queue->agenda));
    queue->agenda[index] = resource;
}

/* --- finding --- */

/* The place of id in the sorted array; *found says whether it is there. */
static size_t resource_index(const struct runner_queue *queue, const char *id, bool *found)
{
    size_t low = 0, high = queue->resource_count;

    *found = false;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = strcmp(queue->resources[middle]->id, id);

        if (order == 0) {
            *found = true;
            return middle;
        }
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct resource *resource_find(const struct runner_queue *queue, const char *id)
{
    bool found;
    size_t index = resource_index(queue, id, &found);

    return found ? queue->resources[index] : NULL;
}

static struct resource *resource_ensure(struct runner_queue *queue, const char *id)
{
    bool found;
    size_t index = resource_index(queue, id, &found);

    if (found)
        return queue->resources[index];
    hf_grow(&queue->resources, &queue->resource_capacity, queue->resource_count + 1,
            sizeof(*queue->resources));
    memmove(queue->resources + index + 1, queue->resources + index,
            (queue->resource_count - index) * sizeof(*queue->resources));
    queue->resource_count++;
    queue->resources[index] = hf_calloc(1, sizeof(struct resource));
    queue->resources[index]->id = hf_strdup(id);
    queue->resources[index]->due = INT64_MAX;
    return queue->resources[index];
}

static void resource_drop_if_empty(struct runner_queue *queue, struct resource *resource)
{
    bool found;
    size_t index = resource_index(queue, resource->id, &found);

    if (resource->job_count > 0 || resource->history != NULL || resource->failure != NULL)
        return;
    queue->resource_count--;
    memmove(queue->resources + index, queue->resources + index + 1,
            (queue->resource_count - index) * sizeof(*queue->resources));
    resource_free(resource);
}

/* The latest operation of that name and interval that is not on its way out, or NULL. */
static struct job *job_find(const struct resource *resource, const struct operation *op)
{
    for (size_t i = resource->job_count; i-- > 0;) {
        struct job *job = resource->jobs[i];

        if (!job->cancelled && operation_same(&job->call, op))
            return job;
    }
    return NULL;
}

static bool job_active(const struct job *job)
{
    return job->state == RUNNING || job->state == STOPPING;
}

static void job_append(struct resource *resource, struct job *job)
{
    resource->jobs = hf_realloc(resource->jobs, resource->job_count + 1, sizeof(*resource->jobs));
    resource->jobs[resource->job_count++] = job;
}

static void job_unlink(struct resource *resource, struct job *job)
{
    size_t i = 0;

    while (resource->jobs[i] != job)
        i++;
    resource->job_count--;
    memmove(resource->jobs + i, resource->jobs + i + 1, (resource->job_count - i) * sizeof(*resource->jobs));
}

static void job_remove(struct runner_queue *queue, struct resource *resource, struct job *job)
{
    queue->backstop_count -= job->backstop;
    job_unlink(resource, job);
    job_free(job);
}

/* --- results --- */

static void todo_add(struct runner_queue *queue, enum runner_todo_type type, struct job *job)
{
    hf_grow(&queue->todo, &queue->todo_capacity, queue->todo_count + 1, sizeof(*queue->todo));
    queue->todo[queue->todo_count++] =
        (struct runner_todo){.type = type, .run = job->run, .call = type == RUNNER_START ? &job->call : NULL};
}

/* Makes room in a full outbox: the oldest result of a recurring operation of which there is a later one.
 * Nothing is dropped if each is the last word on something. */
static void outbox_squeeze(struct runner_queue *queue)
{
    for (size_t i = 0; i < queue->outbox_count; i++) {
        const struct operation_result *old = &queue->outbox[i];

        for (size_t j = i + 1; old->op.interval_ms > 0 && j < queue->outbox_count; j++) {
            const struct operation_result *newer = &queue->outbox[j];

            if (newer->op.call_id != old->op.call_id || !operation_same(&newer->op, &old->op))
                continue;
            operation_result_clear(&queue->outbox[i]);
            queue->outbox_count--;
            memmove(queue->outbox + i, queue->outbox + i + 1,
                    (queue->outbox_count - i) * sizeof(*queue->outbox));
            return;
        }
    }
}

/* Takes over *result. */
static void outbox_add(struct runner_queue *queue, struct operation_result *result)
{
    if (queue->outbox_count >= RUNNER_OUTBOX_MAX)
        outbox_squeeze(queue);
    hf_grow(&queue->outbox, &queue->outbox_capacity, queue->outbox_count + 1, sizeof(*queue->outbox));
    result->sequence = ++queue->last_sequence;
    queue->outbox[queue->outbox_count++] = *result;
    *result = (struct operation_result){0};
}

static void outbox_ack(struct runner_queue *queue, uint64_t sequence)
{
    size_t safe = 0;

    while (safe < queue->outbox_count && queue->outbox[safe].sequence <= sequence)
        operation_result_clear(&queue->outbox[safe++]);
    if (safe == 0)
        return; /* there may be no list yet */
    queue->outbox_count -= safe;
    memmove(queue->outbox, queue->outbox + safe, queue->outbox_count * sizeof(*queue->outbox));
}

const struct operation_result *runner_queue_outbox(const struct runner_queue *queue, uint64_t after)
{
    size_t low = 0, high = queue->outbox_count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (queue->outbox[middle].sequence <= after)
            low = middle + 1;
        else
            high = middle;
    }
    return low < queue->outbox_count ? &queue->outbox[low] : NULL;
}

/* A result for a call, without times and parameters. The caller's. */
static struct operation_result result_of(const struct operation *call, int rc, enum runner_status status,
                                         const char *reason)
{
    struct operation_result lent = operation_result_of(call, rc, status, 0), result;

    lent.op.n_params = 0;
    lent.reason = reason;
    operation_result_copy(&result, &lent);
    return result;
}

static void report_simply(struct runner_queue *queue, const struct operation *call, int64_t wall, int rc,
                          enum runner_status status, const char *reason)
{
    struct operation_result result = result_of(call, rc, status, reason);

    result.start_time = result.rc_change_time = wall;
    outbox_add(queue, &result);
}

/* --- history --- */

/* Returns NULL if the entry breaks the protocol's limits, since it could not be listed anyway. */
static struct encoded *history_encode(struct operation_result entry, enum runner_history kind)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    entry.sequence = 0;
    entry.history = kind;
    error = runner_encode(&(struct runner_frame){.type = RUNNER_HISTORY, .result = entry}, &bytes);
    return error == NULL ? encoded_new(&bytes) : NULL;
}

static struct runner_frame history_decode(const struct encoded *entry)
{
    struct runner_frame frame;

    if (runner_decode(entry->bytes, entry->length, &frame) != NULL)
        abort(); /* runner_encode() has accepted it */
    return frame;
}

static void history_drop(struct resource *resource, const struct operation *op)
{
    for (struct encoded **link = &resource->history, *entry; (entry = *link) != NULL; link = &entry->next) {
        HF_CLEANUP(runner_frame_clear) struct runner_frame frame = history_decode(entry);

        if (operation_same(&frame.result.op, op)) {
            *link = entry->next;
            free(entry);
            return;
        }
    }
}

/* Operations that say nothing about the resource's state leave no trace. */
static bool history_wants(const char *task)
{
    return strcmp(task, "notify") != 0 && strcmp(task, "meta-data") != 0 && strcmp(task, "validate-all") != 0;
}

static void history_note(struct resource *resource, const struct operation_result *result)
{
    struct operation_result entry = *result;
    struct encoded **end = &resource->history;

    if (!history_wants(result->op.task))
        return;
    history_drop(resource, &result->op);
    if (operation_result_failed(result)) {
        encoded_clear(&resource->failure);
        resource->failure = history_encode(entry, RUNNER_FAILURE);
    } else {
        entry.output = ""; /* What a healthy agent said is not worth the memory. */
    }
    while (*end != NULL)
        end = &(*end)->next;
    *end = history_encode(entry, RUNNER_LAST);
}

static void history_list(const struct encoded *entry,
                         void (*each)(void *context, const struct operation_result *entry), void *context)
{
    for (; entry != NULL; entry = entry->next) {
        HF_CLEANUP(runner_frame_clear) struct runner_frame frame = history_decode(entry);

        each(context, &frame.result);
    }
}

void runner_queue_history(const struct runner_queue *queue,
                          void (*each)(void *context, const struct operation_result *entry), void *context)
{
    for (size_t i = 0; i < queue->resource_count; i++) {
        const struct resource *resource = queue->resources[i];

        history_list(resource->history, each, context);
        history_list(resource->failure, each, context);
        for (size_t j = 0; j < resource->job_count; j++) {
            const struct job *job = resource->jobs[j];

            /* A recurring operation that has been heard of is in the history above. */
            if (job->cancelled || (job->call.interval_ms > 0 && job->reported))
                continue;

            struct operation_result entry = result_of(&job->call, RUNNER_OCF_PENDING, RUNNER_PENDING, "");

            entry.history = RUNNER_INFLIGHT;
            if (job_active(job))
                entry.start_time = entry.rc_change_time = job->wall_start;
            each(context, &entry);
            operation_result_clear(&entry);
        }
    }
}

/* --- steps --- */

static void begin_next(struct runner_queue *queue, struct resource *resource,
                       const struct runner_event *event)
{
    struct job *next = NULL;

    for (size_t i = 0; i < resource->job_count; i++) {
        struct job *job = resource->jobs[i];

        if (job_active(job))
            return;
        if (next == NULL && job->state == WAITING)
            next = job;
    }
    if (next == NULL)
        return;

    struct hf_reader params = hf_reader(next->params->bytes, next->params->length);

    operation_get_params(&params, &next->call);
    next->state = RUNNING;
    next->run = ++queue->last_run;
    next->started_at = event->now;
    next->wall_start = event->wall;
    next->due = next->call.timeout_ms == 0 ? INT64_MAX : event->now + next->call.timeout_ms;
    next->reloading_ms = event->reloading_ms;
    next->credit_ms =
        strcmp(next->call.class, "systemd") == 0 && operation_param(&next->call, UNIT_KILL_PARAM) == NULL ? CREDIT_MAX_MS : 0;
    hf_grow(&queue->busy, &queue->busy_capacity, queue->busy_count + 1, sizeof(*queue->busy));
    queue->busy[queue->busy_count++] = resource;
    todo_add(queue, RUNNER_START, next);
}

/* Ends a running operation: TERM now, KILL later. */
static void stop_running(struct runner_queue *queue, struct job *job, int64_t now)
{
    if (job->state == RUNNING) {
        todo_add(queue, RUNNER_TERM, job);
        job->state = STOPPING;
        job->due = now + RUNNER_GRACE_MS;
    }
}

/* Takes an operation away; what runs of it is ended first, and its result told (unless silent) then. */
static void cancel(struct runner_queue *queue, struct resource *resource, struct job *job, bool silent,
                   const struct runner_event *event)
{
    history_drop(resource, &job->call);
    job->cancelled = true;
    job->silent = silent;
    if (job_active(job)) {
        stop_running(queue, job, event->now);
        return;
    }
    if (!silent)
        report_simply(queue, &job->call, event->wall, RUNNER_OCF_OK, RUNNER_CANCELLED, "");
    job_remove(queue, resource, job);
}

static void cancel_recurring(struct runner_queue *queue, struct resource *resource, bool silent,
                             const struct runner_event *event)
{
    for (size_t i = resource->job_count; i-- > 0;) {
        struct job *job = resource->jobs[i];

        if (job->call.interval_ms > 0 && !job->cancelled)
            cancel(queue, resource, job, silent, event);
        else if (job->call.interval_ms > 0)
            job->silent = job->silent || silent;
    }
}

/* The same recurring operation again: the new call takes the old one's place and has its turn now. */
static void replace(struct resource *resource, struct job *job, const struct operation *call, int64_t now)
{
    if (job_active(job)) {
        operation_free(job->successor);
        job->successor = operation_dup(call);
        return;
    }
    job_set_call(job, call);
    job->reported = false;
    if (job->state == SLEEPING) {
        job_unlink(resource, job);
        job_append(resource, job);
        job->state = WAITING;
        job->asked_at = now;
    }
}

/* Whether a call changes the state that recurring operations watch. */
static bool changes_state(const struct operation *call)
{
    return call->interval_ms == 0 && strcmp(call->task, "monitor") != 0 && history_wants(call->task);
}

static void asked(struct runner_queue *queue, const struct runner_event *event)
{
    const struct operation *call = event->call;
    struct resource *resource = resource_ensure(queue, call->resource);

    if (changes_state(call))
        cancel_recurring(queue, resource, false, event);

    struct job *same = call->interval_ms == 0 ? NULL : job_find(resource, call);

    if (same != NULL) {
        replace(resource, same, call, event->now);
    } else if (resource->job_count >= RUNNER_OPERATIONS_MAX) {
        report_simply(queue, call, event->wall, RUNNER_OCF_ERROR, RUNNER_INVALID,
                      "256 operations of this resource are already waiting");
    } else {
        struct job *job = hf_calloc(1, sizeof(*job));

        job_set_call(job, call);
        job->state = call->start_delay_ms > 0 ? SLEEPING : WAITING;
        job->due = event->now + call->start_delay_ms;
        job->asked_at = event->now;
        job_append(resource, job);
    }
    begin_next(queue, resource, event);
    agenda_update(queue, resource);
}

static void interrupt(struct runner_queue *queue, struct resource *resource, int64_t now)
{
    for (size_t i = 0; i < resource->job_count; i++) {
        struct job *job = resource->jobs[i];

        job->credit_ms = 0; /* the other nodes count on the timeouts */
        if (job->call.interval_ms > 0 || strcmp(job->call.task, "stop") == 0 ||
            strcmp(job->call.task, "demote") == 0)
            continue;
        job->interrupted = true;
        if (!job_active(job)) {
            job->call.timeout_ms = 1; /* it fails in its turn, which keeps the results in order */
            continue;
        }
        todo_add(queue, RUNNER_KILL, job);
        job->late = true;
        job->state = STOPPING;
        job->due = now + RUNNER_GRACE_MS;
    }
    agenda_update(queue, resource);
}

static void unasked(struct runner_queue *queue, const struct runner_event *event)
{
    struct resource *resource = resource_find(queue, event->call->resource);
    struct job *job = resource == NULL ? NULL : job_find(resource, event->call);
    const struct operation nothing = runner_cancel_of(event->call);

    if (resource != NULL && strcmp(event->call->task, RUNNER_INTERRUPT) == 0)
        interrupt(queue, resource, event->now);
    if (job == NULL) {
        report_simply(queue, &nothing, event->wall, RUNNER_OCF_OK, RUNNER_CANCELLED, "");
    } else if (event->call->interval_ms == 0 && job_active(job)) {
        report_simply(queue, &nothing, event->wall, RUNNER_OCF_ERROR, RUNNER_INVALID,
                      "it is running, and only recurring operations are interrupted");
    } else {
        cancel(queue, resource, job, false, event);
        agenda_update(queue, resource);
        resource_drop_if_empty(queue, resource);
    }
}

static void forgotten(struct runner_queue *queue, const struct runner_event *event)
{
    struct resource *resource = resource_find(queue, event->resource);

    if (resource == NULL)
        return;
    cancel_recurring(queue, resource, true, event);
    encoded_clear(&resource->history);
    encoded_clear(&resource->failure);
    agenda_update(queue, resource);
    resource_drop_if_empty(queue, resource);
}

/* The result of the run that has just ended. */
static struct operation_result result_of_run(struct job *job, const struct runner_event *event)
{
    const struct operation *call = &job->call;
    const struct operation_result *end = &event->end;
    struct operation_result result;

    if (job->cancelled) {
        result = result_of(call, RUNNER_OCF_OK, RUNNER_CANCELLED, "");
    } else if (job->late && job->interrupted) {
        result = result_of(call, RUNNER_OCF_ERROR, RUNNER_TIMEOUT,
                           "it was interrupted, because the node had lost quorum, its lease or the race for a VIP; "
                           "hint: make sure that the node reaches the other nodes and the lock servers");
    } else if (job->late) {
        char *reason = hf_asprintf("%s of %s did not complete within %u ms%s%s", call->task, call->resource,
                                   call->timeout_ms, end->reason[0] == '\0' ? "" : ": ", end->reason);

        result = result_of(call, RUNNER_OCF_ERROR, RUNNER_TIMEOUT, reason);
        free(reason);
    } else {
        result = result_of(call, end->rc, end->status, end->reason);
    }
    operation_set(&result.output, end->output);
    if (job->rc_change == 0 || job->last_rc != result.rc)
        job->rc_change = event->wall;
    result.start_time = job->wall_start;
    result.rc_change_time = job->rc_change;
    result.exec_ms = (uint32_t)(event->now - job->started_at);
    result.queue_ms = (uint32_t)(job->started_at - job->asked_at);
    return result;
}

/* Whether the owner wants to hear of it; notes that it was told. */
static bool worth_reporting(struct job *job, const struct operation_result *result)
{
    bool news = !job->reported || job->last_rc != result->rc || job->last_status != result->status ||
                strcmp(job->last_reason, result->reason) != 0;

    job->reported = true;
    job->last_rc = result->rc;
    job->last_status = result->status;
    free(job->last_reason);
    job->last_reason = hf_strdup(result->reason);
    return news;
}

/* Many backstops share their turns, so that what they cost does not grow with their number. */
static int64_t backstop_delay(const struct runner_queue *queue, const struct job *job)
{
    enum { SHARE_MS = 10000 };
    uint64_t count = queue->backstop_count, scattered = job->run * UINT64_C(0x9e3779b97f4a7c15) >> 32;

    return !job->backstop || count <= RUNNER_BACKSTOPS_FEW ? 0 : (int64_t)(scattered % (count * SHARE_MS));
}

/* After a run: the next turn of a recurring operation, or its successor's, or its end. */
static void after_run(struct runner_queue *queue, struct resource *resource, struct job *job, int64_t now)
{
    bool again = job->call.interval_ms > 0 && !job->cancelled;

    if (!again) {
        job_remove(queue, resource, job);
        return;
    }
    job_unlink(resource, job);
    queue->backstop_count -= job->backstop;
    job->late = false;
    job->state = SLEEPING;
    job->backstop = operation_param(&job->call, RUNNER_BACKSTOP_PARAM) != NULL && job->last_status == RUNNER_DONE &&
                    job->last_rc == job->call.target_rc && (job->last_reason == NULL || *job->last_reason == '\0');
    queue->backstop_count += job->backstop;
    job->due = job->hurried ? now : now + job->call.interval_ms + backstop_delay(queue, job);
    job->hurried = false;
    operation_clear_params(&job->call);
    if (job->successor != NULL) {
        job_set_call(job, job->successor);
        operation_free(HF_STEAL(job->successor));
        job->reported = false;
        job->state = WAITING;
        job->asked_at = now;
    }
    job_append(resource, job);
}

static bool take_run(struct runner_queue *queue, uint64_t run, struct resource **resource, struct job **job)
{
    for (size_t i = 0; i < queue->busy_count; i++) {
        *resource = queue->busy[i];
        for (size_t j = 0; j < (*resource)->job_count; j++) {
            *job = (*resource)->jobs[j];
            if (!job_active(*job) || (*job)->run != run)
                continue;
            queue->busy[i] = queue->busy[--queue->busy_count];
            return true;
        }
    }
    return false;
}

static void ended(struct runner_queue *queue, const struct runner_event *event)
{
    struct resource *resource;
    struct job *job;

    if (!take_run(queue, event->run, &resource, &job))
        return;

    struct operation_result result = result_of_run(job, event);
    bool superseded = job->successor != NULL && !job->cancelled;

    if (!job->cancelled && !superseded)
        history_note(resource, &result);
    if (!job->silent && !superseded && worth_reporting(job, &result))
        outbox_add(queue, &result);
    operation_result_clear(&result);
    after_run(queue, resource, job, event->now);
    begin_next(queue, resource, event);
    agenda_update(queue, resource);
    resource_drop_if_empty(queue, resource);
}

/* systemd answers nobody while Holdfast reloads it, which must not count against the user's timeout. */
static void extend_timeout(struct job *job, const struct runner_event *event)
{
    int64_t lost = event->reloading_ms - job->reloading_ms;

    if (job->state != RUNNING || job->due > event->now || lost <= 0)
        return;
    lost = lost < job->credit_ms ? lost : job->credit_ms;
    job->due += lost;
    job->credit_ms -= lost;
    job->reloading_ms = event->reloading_ms;
}

static void tick_operation(struct runner_queue *queue, struct resource *resource, struct job *job,
                           const struct runner_event *event)
{
    int64_t now = event->now;

    extend_timeout(job, event);
    if (job->due > now)
        return;
    switch (job->state) {
    case SLEEPING:
        job_unlink(resource, job);
        job_append(resource, job);
        job->state = WAITING;
        job->asked_at = now;
        break;
    case RUNNING:
        job->late = true;
        stop_running(queue, job, now);
        break;
    case STOPPING:
        todo_add(queue, RUNNER_KILL, job);
        job->due = now + RUNNER_GRACE_MS;
        break;
    case WAITING:
        break;
    }
}

static void tick(struct runner_queue *queue, const struct runner_event *event)
{
    while (queue->agenda_count > 0 && runner_queue_deadline(queue) <= event->now) {
        struct resource *resource = queue->agenda[queue->agenda_count - 1];
        /* One that becomes due moves to the end of the array: look at as many as there are, once each. */
        size_t index = 0;

        for (size_t seen = resource->job_count; seen > 0; seen--) {
            struct job *job = resource->jobs[index];

            tick_operation(queue, resource, job, event);
            if (resource->jobs[index] == job)
                index++;
        }
        begin_next(queue, resource, event);
        agenda_update(queue, resource);
    }
}

/* What a monitor looks at has changed: all that have run before have a turn now, and what runs already may
 * have looked before the change. */
static void hurried(struct runner_queue *queue, const struct runner_event *event)
{
    struct resource *resource = resource_find(queue, event->resource);

    for (size_t i = 0; resource != NULL && i < resource->job_count; i++) {
        struct job *job = resource->jobs[i];

        if (job->call.interval_ms == 0)
            continue;
        job->hurried = job_active(job);
        if (job->state == SLEEPING && job->reported)
            job->due = event->now;
    }
    if (resource != NULL)
        agenda_update(queue, resource);
    tick(queue, event);
}

/* Whether an operation that does not recur is running, or waits for its turn. */
static bool has_work(const struct runner_queue *queue)
{
    for (size_t i = 0; i < queue->busy_count; i++)
        for (size_t j = 0; j < queue->busy[i]->job_count; j++)
            if (queue->busy[i]->jobs[j]->call.interval_ms == 0 && queue->busy[i]->jobs[j]->state != SLEEPING)
                return true;
    return false;
}

/* Ends the recurring and the delayed operations, which the daemon will order again from the next runner. */
static void wind_down(struct runner_queue *queue, const struct runner_event *event)
{
    for (size_t i = 0; i < queue->resource_count; i++) {
        struct resource *resource = queue->resources[i];

        for (size_t j = resource->job_count; j-- > 0;) {
            struct job *job = resource->jobs[j];

            if (job->call.interval_ms > 0) {
                if (!job->cancelled)
                    cancel(queue, resource, job, true, event);
            } else {
                report_simply(queue, &job->call, event->wall, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED,
                              "the agent runner is shutting down");
                job_remove(queue, resource, job);
            }
        }
        agenda_update(queue, resource);
    }
}

struct runner_update runner_queue_step(struct runner_queue *queue, const struct runner_event *event)
{
    queue->todo_count = 0;
    switch (event->type) {
    case RUNNER_ASKED:
        asked(queue, event);
        break;
    case RUNNER_UNASKED:
        unasked(queue, event);
        break;
    case RUNNER_FORGOTTEN:
        forgotten(queue, event);
        break;
    case RUNNER_HURRIED:
        hurried(queue, event);
        break;
    case RUNNER_ENDED:
        ended(queue, event);
        break;
    case RUNNER_TICK:
        tick(queue, event);
        break;
    case RUNNER_ACKED:
        outbox_ack(queue, event->sequence);
        break;
    case RUNNER_SHUTDOWN:
        queue->shutdown = true;
        break;
    }
    if (queue->shutdown && !has_work(queue))
        wind_down(queue, event);
    return (struct runner_update){.todo = queue->todo, .count = queue->todo_count};
}

int64_t runner_queue_deadline(const struct runner_queue *queue)
{
    return queue->agenda_count == 0 ? INT64_MAX : queue->agenda[queue->agenda_count - 1]->due;
}

bool runner_queue_idle(const struct runner_queue *queue)
{
    return queue->busy_count == 0;
}

bool runner_queue_is_overdue(const struct operation *call, int64_t now_ms)
{
    const char *limit = operation_param(call, NODE_LEASE_BEGIN_BY_PARAM);

    return limit != NULL && now_ms > strtoll(limit, NULL, 10);
}
