/* tasks.h - runs programs in the background in response to events.
 *
 * Tasks with the same name run one at a time, in the order in which they were added.  Others run in parallel.
 * A task that times out is killed together with its children. */
#ifndef HF_CHECKD_TASKS_H
#define HF_CHECKD_TASKS_H

#include <qb/qbloop.h>
#include <stdbool.h>

#include "lib/error.h"

struct tasks;

/* reason is NULL on success.  Otherwise it is the last line of error output, or says how the task ended. */
typedef void tasks_ended(void *context, const char *reason);

struct task_spec {
    const char *name;         /* tasks with the same name run one at a time */
    const char *path;         /* of the program */
    char *const *argv;        /* copied */
    char *const *environment; /* copied; NULL: this program's */
    const char *input;        /* standard input, or NULL */
    bool unprivileged;        /* as nobody, if this program is root */
    const char *user;         /* unprivileged: USER[:GROUP] in place of nobody; may be NULL */
    tasks_ended *ended;       /* may be NULL: a failure is logged then */
    void *context;
};

struct tasks *tasks_new(qb_loop_t *loop);
/* Running tasks continue, but their callbacks are not called.  Accepts NULL. */
void tasks_free(struct tasks *tasks);
void tasks_add(struct tasks *tasks, const struct task_spec *spec);
bool tasks_are_running(const struct tasks *tasks);

#endif
