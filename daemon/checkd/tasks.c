/* tasks.c - see tasks.h. */
#include "daemon/checkd/tasks.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/checkd/account.h"
#include "lib/buf.h"
#include "lib/child.h"
#include "lib/log.h"

enum { TIMEOUT_MS = 60 * 1000, RUNNING_MOST = 32, WAITING_MOST = 1000, WORDS_MOST = 200 };

struct task {
    struct tasks *tasks;
    char *name, *path, **argv, **environment, *input, *user;
    bool unprivileged, running, late;
    tasks_ended *ended;
    void *context;
    struct hf_child child;
    qb_loop_timer_handle timer;
};

struct tasks {
    qb_loop_t *loop;
    struct task **at; /* oldest first */
    size_t count, capacity, running;
};

static char **copy_list(char *const *list)
{
    size_t count = 0;
    char **copy;

    while (list != NULL && list[count] != NULL)
        count++;
    if (list == NULL)
        return NULL;
    copy = hf_calloc(count + 1, sizeof(*copy));
    for (size_t i = 0; i < count; i++)
        copy[i] = hf_strdup(list[i]);
    return copy;
}

static void free_list(char **list)
{
    for (size_t i = 0; list != NULL && list[i] != NULL; i++)
        free(list[i]);
    free(list);
}

static void free_task(struct task *task)
{
    if (task->running) {
        qb_loop_poll_del(task->tasks->loop, task->child.pidfd);
        qb_loop_timer_del(task->tasks->loop, task->timer);
        close(task->child.pidfd);
        close(task->child.output);
        close(task->child.errors);
    }
    free(task->name);
    free(task->path);
    free(task->input);
    free(task->user);
    free_list(task->argv);
    free_list(task->environment);
    free(task);
}

/* --- finishing a task --- */

/* Returns the task's last line of error output, or a description of how it ended. */
static char *words_of(const struct task *task, int status)
{
    char bytes[4096];
    ssize_t got = read(task->child.errors, bytes, sizeof(bytes) - 1);
    char *line, *rest = bytes, *last = NULL;

    bytes[got > 0 ? got : 0] = '\0';
    while ((line = strsep(&rest, "\n")) != NULL)
        if (*line != '\0')
            last = line;
    if (task->late)
        return hf_asprintf("did not finish within %d s", TIMEOUT_MS / 1000);
    if (last != NULL)
        return hf_asprintf("%.*s", WORDS_MOST, last);
    return WIFEXITED(status) ? hf_asprintf("exit status %d", WEXITSTATUS(status))
                             : hf_asprintf("killed by signal %d", WTERMSIG(status));
}

static void finish(struct task *task, const char *reason)
{
    struct tasks *tasks = task->tasks;
    size_t place = 0;

    while (tasks->at[place] != task)
        place++;
    tasks->count--;
    memmove(&tasks->at[place], &tasks->at[place + 1], (tasks->count - place) * sizeof(struct task *));
    if (task->ended != NULL)
        task->ended(task->context, reason);
    else if (reason != NULL)
        hf_warn("%s: a notify or quorum command failed: %s", task->name, reason);
    free_task(task);
}

static void start_all(struct tasks *tasks);

static int32_t on_end(int32_t fd, int32_t events, void *context)
{
    struct task *task = context;
    struct tasks *tasks = task->tasks;
    HF_CLEANUP(hf_freep) char *reason = NULL;
    int status;

    if (!hf_child_reap(&task->child, &status))
        return 0;
    if (!WIFEXITED(status) || WEXITSTATUS(status) != 0)
        reason = words_of(task, status);
    tasks->running--;
    finish(task, reason);
    start_all(tasks);
    return 0;
}

static void on_late(void *context)
{
    struct task *task = context;

    task->late = true;
    hf_child_signal(&task->child, SIGKILL);
}

/* --- starting a task --- */

static void start(struct task *task)
{
    struct hf_child_user user;
    struct hf_error *unknown = account_find(task->user, &user);
    const struct hf_child_spec spec = {.path = task->path,
                                       .argv = task->argv,
                                       .environment = task->environment,
                                       .input = task->input,
                                       .user = task->unprivileged && getuid() == 0 ? &user : NULL};
    struct tasks *tasks = task->tasks;
    int error;

    if (unknown != NULL) {
        finish(task, hf_error_text(unknown));
        hf_error_free(unknown);
        return;
    }
    error = hf_child_start(&spec, &task->child);
    if (error != 0) {
        finish(task, strerror(error));
        return;
    }
    task->running = true;
    tasks->running++;
    qb_loop_poll_add(tasks->loop, QB_LOOP_LOW, task->child.pidfd, POLLIN, task, on_end);
    qb_loop_timer_add(tasks->loop, QB_LOOP_LOW, TIMEOUT_MS * 1000000ULL, task, on_late, &task->timer);
}

static bool is_first_of_its_name(const struct task *task)
{
    size_t place = 0;

    while (strcmp(task->tasks->at[place]->name, task->name) != 0)
        place++;
    return task->tasks->at[place] == task;
}

/* Returns the first task that may start, or NULL. */
static struct task *next_ready(const struct tasks *tasks)
{
    for (size_t i = 0; i < tasks->count && tasks->running < RUNNING_MOST; i++)
        if (!tasks->at[i]->running && is_first_of_its_name(tasks->at[i]))
            return tasks->at[i];
    return NULL;
}

static void start_all(struct tasks *tasks)
{
    struct task *task;

    while ((task = next_ready(tasks)) != NULL)
        start(task);
}

void tasks_add(struct tasks *tasks, const struct task_spec *spec)
{
    struct task *task;

    if (tasks->count == WAITING_MOST) {
        hf_warn("%s: skipped a command because %d commands are already waiting", spec->name, WAITING_MOST);
        return;
    }
    task = hf_calloc(1, sizeof(*task));
    *task = (struct task){.tasks = tasks,
                          .name = hf_strdup(spec->name),
                          .path = hf_strdup(spec->path),
                          .argv = copy_list(spec->argv),
                          .environment = copy_list(spec->environment),
                          .input = hf_strdup(spec->input),
                          .user = hf_strdup(spec->user),
                          .unprivileged = spec->unprivileged,
                          .ended = spec->ended,
                          .context = spec->context};
    hf_grow(&tasks->at, &tasks->capacity, tasks->count + 1, sizeof(struct task *));
    tasks->at[tasks->count++] = task;
    start_all(tasks);
}

bool tasks_are_running(const struct tasks *tasks)
{
    return tasks->count > 0;
}

struct tasks *tasks_new(qb_loop_t *loop)
{
    struct tasks *tasks = hf_calloc(1, sizeof(*tasks));

    tasks->loop = loop;
    return tasks;
}

void tasks_free(struct tasks *tasks)
{
    if (tasks == NULL)
        return;
    for (size_t i = 0; i < tasks->count; i++)
        free_task(tasks->at[i]);
    free(tasks->at);
    free(tasks);
}
