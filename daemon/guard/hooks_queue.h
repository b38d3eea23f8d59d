/* hooks_queue.h - the hooks of one VIP or sync group that run or wait.  Pure.
 *
 * The hooks of a transition wait until those of the previous one have ended.  Within a transition each hook
 * gets a head start on the next one: quick hooks finish in order, and a slow one delays no other. */
#ifndef GUARD_HOOKS_QUEUE_H
#define GUARD_HOOKS_QUEUE_H

#include "proto/guard/hooks_options.h"

enum { HOOK_HEAD_START_MS = 20, HOOK_KILL_MS = 2000 /* from SIGTERM to SIGKILL */ };

enum hook_step { HOOK_WAITING, HOOK_RUNNING, HOOK_TERMINATED, HOOK_KILLED };

struct hook_job {
    struct hook_job *next;
    struct hook_queue *queue;
    enum hook_scope scope;
    char subject[GUARD_NAME_MAX + 1]; /* the VIP or the group */
    enum hook_state before, state;
    bool generic; /* it is `notify', which gets arguments */
    bool first;   /* of its transition */
    unsigned priority;
    char *value;
    struct hook hook; /* of value */
    enum hook_step step;
    int64_t step_at;
    void *process; /* the shell's */
};

/* Zero-initialised is empty. */
struct hook_queue {
    struct hook_job *first;
    unsigned count;
};

/* Appends a copy of job for a value that hook_parse() accepts, and returns it. */
struct hook_job *hook_queue_add(struct hook_queue *queue, const struct hook_job *job, const char *value);
/* A job that has just moved to its next step, which the caller carries out; or NULL. */
struct hook_job *hook_queue_advance(struct hook_queue *queue, int64_t now);
/* When hook_queue_advance() has the next job; INT64_MAX for never. */
int64_t hook_queue_deadline(const struct hook_queue *queue);
/* The first job that has not been started, or NULL. */
struct hook_job *hook_queue_waiting(const struct hook_queue *queue);
/* Its process has ended, or could not be started.  Frees the job. */
void hook_job_end(struct hook_job *job);

#endif
