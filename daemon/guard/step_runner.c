/* step_runner.c - see step_runner.h. */
#include "daemon/guard/step_runner.h"

#include <stdio.h>
#include <string.h>

#include "daemon/guard/hooks.h"
#include "daemon/guard/hooks_view.h"

#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum process_state { PROCESS_NONE, PROCESS_RUNNING, PROCESS_TIMED_OUT, PROCESS_CANCELLED };

/* A VIP for which a step is requested, or still has a process. */
struct task {
    struct step_job job; /* begins with the key */
    int64_t kill_at;
    enum process_state process;
    bool outdated; /* the process belongs to an earlier request, or to an earlier command */
    /* The guard's request. */
    uint64_t ticket, token;
    int64_t deadline;
    enum step_kind kind;
    /* The step as configured. */
    bool is_agent;
    uint32_t timeout_ms, interval_ms;
    struct step_set set;
    /* Progress. */
    int64_t due;   /* of the next run */
    int64_t pause; /* after the next monitor */
    bool monitors_next;
    bool verified;                          /* the last monitor succeeded */
    char start_failure[GUARD_TEXT_MAX + 1]; /* of the start before this monitor, or "" */
    bool has_result;
    struct guard_step_result result;
};

struct step_runner {
    struct sorted tasks;
    struct hooks_view view;
    void (*read)(void *context, const char *id, struct step_set *set);
    void *context;
    int64_t heard_at;
    unsigned announces; /* processes */
    bool in_round;      /* requests have arrived, but not yet their GUARD_SYNCED */
    bool retiring;
};

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* --- tasks --- */

static struct task *task_at(const struct step_runner *runner, size_t place)
{
    return place < runner->tasks.count ? runner->tasks.items[place] : NULL;
}

static void task_remove(struct step_runner *runner, struct task *task)
{
    sorted_remove(&runner->tasks, task);
    step_set_clear(&task->set);
    free(task->job.value);
    free(task->job.addresses);
    free(task);
}

static void task_withdraw(struct task *task)
{
    task->ticket = 0;
    task->due = NEVER;
    task->outdated = true;
    task->has_result = false;
}

/* Without a command there is no result either.  The guard is about to learn of the change, or times out. */
static void task_begin(struct task *task)
{
    const char *value = task->set.values[task->kind];
    struct step step;

    task->outdated = true;
    task->has_result = task->monitors_next = task->verified = false;
    task->pause = STEP_PAUSE_FIRST_MS * MS;
    task->due = value == NULL ? NEVER : 0;
    if (value == NULL)
        return;
    hf_error_free(step_parse(task->kind, value, &step));
    task->timeout_ms = step.timeout_ms;
    task->interval_ms = step.interval_ms;
    task->is_agent = step.command == NULL;
}

struct step_runner *step_runner_new(void (*read)(void *context, const char *id, struct step_set *set),
                                    void *context)
{
    const struct step_runner runner = {.read = read, .context = context};

    return hf_memdup(&runner, sizeof(runner));
}

void step_runner_free(struct step_runner *runner)
{
    if (runner == NULL)
        return;
    for (struct task *task; (task = task_at(runner, 0)) != NULL;)
        task_remove(runner, task);
    sorted_free(&runner->tasks);
    hooks_view_clear(&runner->view);
    free(runner);
}

/* --- requests --- */

static void take_request(struct step_runner *runner, const struct guard_steps *request)
{
    struct task *task = sorted_find(&runner->tasks, request->id);

    if (task != NULL && task->ticket != request->ticket)
        task_withdraw(task);
    if (request->ticket == 0 || (task != NULL && task->ticket != 0))
        return;
    if (task == NULL) {
        task = hf_calloc(1, sizeof(*task));
        guard_copy(task->job.id, sizeof(task->job.id), request->id);
        sorted_reserve(&runner->tasks, 1);
        sorted_insert(&runner->tasks, task);
    }
    task->ticket = request->ticket;
    task->token = request->token;
    task->kind = request->phase == STEP_PHASE_PREPARING ? STEP_PREPARE : STEP_ANNOUNCE;
    task->deadline = request->deadline;
    step_set_clear(&task->set);
    runner->read(runner->context, request->id, &task->set);
    task_begin(task);
}

void step_runner_hear(struct step_runner *runner, const struct guard_frame *frame, int64_t now)
{
    runner->heard_at = now;
    hooks_view_take(&runner->view, frame);
    if (frame->type == GUARD_STEPS) {
        runner->in_round = true;
        take_request(runner, &frame->steps);
    } else if (frame->type == GUARD_SYNCED) {
        runner->in_round = false;
    } else if (frame->type == GUARD_VIP_STATE && frame->vip_state.gone) {
        struct task *task = sorted_find(&runner->tasks, frame->vip_state.id);

        if (task != NULL)
            task_withdraw(task);
    }
}

void step_runner_lose_guard(struct step_runner *runner)
{
    struct task *task;

    hooks_view_clear(&runner->view);
    for (size_t i = 0; (task = task_at(runner, i)) != NULL; i++)
        task_withdraw(task);
}

/* A prepare step that has begun is left to end.  The change applies to the next takeover. */
void step_runner_reread(struct step_runner *runner, const char *id)
{
    struct task *task = sorted_find(&runner->tasks, id);
    HF_CLEANUP(step_set_clear) struct step_set before = {0};
    const char *was, *is;

    if (task == NULL || task->ticket == 0 || task->kind != STEP_ANNOUNCE)
        return;
    before = task->set;
    task->set = (struct step_set){0};
    runner->read(runner->context, id, &task->set);
    was = before.values[STEP_ANNOUNCE];
    is = task->set.values[STEP_ANNOUNCE];
    if (was == NULL || is == NULL || strcmp(was, is) != 0)
        task_begin(task);
}

void step_runner_retire(struct step_runner *runner)
{
    runner->retiring = true;
}

/* --- results --- */

static void task_report(struct task *task, const char *failure)
{
    task->has_result = true;
    task->result = (struct guard_step_result){.ticket = task->ticket, .succeeded = failure == NULL};
    guard_copy(task->result.id, sizeof(task->result.id), task->job.id);
    guard_copy(task->result.reason, sizeof(task->result.reason), failure == NULL ? "" : failure);
}

static void prepare_ended(struct task *task, const char *failure)
{
    task->monitors_next = failure == NULL && task->is_agent && !task->job.monitors;
    task->due = task->monitors_next ? 0 : NEVER;
    if (!task->monitors_next)
        task_report(task, failure);
}

/* Only a monitor tells where traffic goes.  A start may fail although the route is right, and may succeed and
 * then be overwritten by a former owner's late call.  Such a call is likeliest just after a change, so the
 * pauses begin short. */
static void announce_ended(struct task *task, const char *failure, int64_t now)
{
    bool was_verified = task->verified;

    task->due = now;
    if (!task->job.monitors) {
        guard_copy(task->start_failure, sizeof(task->start_failure), failure == NULL ? "" : failure);
        task->monitors_next = true;
        if (failure != NULL)
            task_report(task, failure);
        return;
    }
    task->monitors_next = task->verified = failure == NULL;
    if (task->verified != was_verified)
        task->pause = STEP_PAUSE_FIRST_MS * MS;
    if (was_verified && failure != NULL)
        return; /* the repair comes first, and is reported only if it fails */
    task->pause = earlier(task->pause, task->interval_ms * MS);
    task->due = now + task->pause;
    task->pause *= 2;
    if (!was_verified)
        task_report(task, failure != NULL && task->start_failure[0] != '\0' ? task->start_failure : failure);
}

void step_runner_ended(struct step_runner *runner, struct step_job *job, const char *failure, int64_t now)
{
    struct task *task = sorted_find(&runner->tasks, job->id);
    enum process_state process = task->process;
    char timeout[GUARD_TEXT_MAX + 1];

    runner->announces -= job->kind == STEP_ANNOUNCE;
    task->process = PROCESS_NONE;
    if (task->outdated || process == PROCESS_CANCELLED)
        return; /* if the same request is still valid, the run is due again */
    if (process == PROCESS_TIMED_OUT) {
        snprintf(timeout, sizeof(timeout), "%s timed out after %g s", job->monitors ? "monitor" : "start",
                 task->timeout_ms / 1000.0);
        failure = timeout;
    }
    if (job->kind == STEP_PREPARE)
        prepare_ended(task, failure);
    else
        announce_ended(task, failure, now);
}

/* --- processes --- */

/* A guard that hangs withdraws no request, so the end of the lease is watched here. */
static int64_t task_valid_until(const struct step_runner *runner, const struct task *task)
{
    if (task->ticket == 0 || (runner->retiring && task->kind == STEP_ANNOUNCE))
        return 0;
    return task->token != 0 ? hooks_view_of(&runner->view, task->job.id).lease_until
                            : runner->heard_at + HOOKS_SILENCE_MS * MS;
}

static bool task_may_start(const struct step_runner *runner, const struct task *task, int64_t now)
{
    if (task->process != PROCESS_NONE || runner->in_round || now >= task_valid_until(runner, task))
        return false;
    return task->kind == STEP_PREPARE ? now < task->deadline : runner->announces < STEP_ANNOUNCES_MAX;
}

static void task_start(struct step_runner *runner, struct task *task, int64_t now)
{
    struct step_job *job = &task->job;

    task->process = PROCESS_RUNNING;
    task->outdated = false;
    task->kill_at = task->kind == STEP_PREPARE ? task->deadline : now + task->timeout_ms * MS;
    runner->announces += task->kind == STEP_ANNOUNCE;
    job->kind = task->kind;
    job->monitors = task->monitors_next;
    job->token = task->token;
    job->timeout_ms = (uint32_t)((task->kill_at - now + MS - 1) / MS);
    free(job->value);
    free(job->addresses);
    job->value = hf_strdup(task->set.values[task->kind]);
    job->addresses = hf_strdup(task->set.addresses != NULL ? task->set.addresses : "");
}

/* Reports a result, or kills a process. */
static bool task_attend(const struct step_runner *runner, struct task *task, int64_t now,
                        struct step_effect *effect)
{
    bool unwanted;

    if (task->has_result) {
        task->has_result = false;
        *effect = (struct step_effect){.action = STEP_DO_REPORT, .result = task->result};
        return true;
    }
    if (task->process != PROCESS_RUNNING)
        return false;
    unwanted = task->outdated || now >= task_valid_until(runner, task);
    if (!unwanted && now < task->kill_at)
        return false;
    task->process = unwanted ? PROCESS_CANCELLED : PROCESS_TIMED_OUT;
    *effect = (struct step_effect){.action = STEP_DO_KILL, .job = &task->job, .timed_out = !unwanted};
    return true;
}

bool step_runner_next(struct step_runner *runner, int64_t now, struct step_effect *effect)
{
    struct task *first = NULL;

    for (size_t i = runner->tasks.count; i-- > 0;) {
        struct task *task = task_at(runner, i);

        if (task_attend(runner, task, now, effect))
            return true;
        if (task->ticket == 0 && task->process == PROCESS_NONE)
            task_remove(runner, task);
        else if (task->due <= (first == NULL ? now : first->due) && task_may_start(runner, task, now))
            first = task;
    }
    if (first == NULL)
        return false;
    task_start(runner, first, now);
    *effect = (struct step_effect){.action = STEP_DO_START, .job = &first->job};
    return true;
}

int64_t step_runner_deadline(const struct step_runner *runner, int64_t now)
{
    int64_t deadline = NEVER;
    const struct task *task;

    for (size_t i = 0; (task = task_at(runner, i)) != NULL; i++) {
        if (task->has_result || (task->process == PROCESS_RUNNING && task->outdated))
            return now;
        if (task->process == PROCESS_RUNNING)
            deadline = earlier(deadline, earlier(task->kill_at, task_valid_until(runner, task)));
        else if (task_may_start(runner, task, now))
            deadline = earlier(deadline, task->due);
    }
    return deadline;
}

bool step_runner_is_busy(const struct step_runner *runner, const char *id)
{
    const struct task *task;

    for (size_t i = 0; (task = task_at(runner, i)) != NULL; i++)
        if (task->process != PROCESS_NONE && (id == NULL || strcmp(task->job.id, id) == 0))
            return true;
    return false;
}
