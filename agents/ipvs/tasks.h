/* tasks.h - programs that are run because something happened, beside the daemon's loop.
 *
 * Those with the same name run one after the other, in the order in which things happened; the others beside
 * them.  What does not end in its time is ended, with all that it started. */
#ifndef HF_IPVS_TASKS_H
#define HF_IPVS_TASKS_H

#include <qb/qbloop.h>
#include <stdbool.h>

#include "lib/error.h"

struct tasks;

/* What a task came to: NULL, or what it said last, or how it ended. */
typedef void tasks_ended(void *context, const char *reason);

struct task_spec {
    const char *name;         /* what waits for each other */
    const char *path;         /* of the program */
    char *const *argv;        /* copied */
    char *const *environment; /* copied; NULL: this program's */
    const char *input;        /* what it reads; NULL: nothing */
    bool unprivileged;        /* as nobody, if this program is root */
    const char *user;         /* unprivileged: USER[:GROUP] in place of nobody; may be NULL */
    tasks_ended *ended;       /* may be NULL: a failure is logged then */
    void *context;
};

struct tasks *tasks_new(qb_loop_t *loop);
/* What runs goes on; nobody is told.  NULL is fine. */
void tasks_free(struct tasks *tasks);
void tasks_add(struct tasks *tasks, const struct task_spec *spec);
bool tasks_are_running(const struct tasks *tasks);

#endif
