/* schedule.h - schedules health checks and turns their results into verdicts.
 *
 * Pure: takes the time and results, and returns the jobs to run.  Identical checks run once, however many
 * services use them.  Checks are due at absolute times that are spread over their interval, so a late answer
 * does not shift the schedule.  These times are rounded up, so that several checks share a wake-up. */
#ifndef HF_CHECKD_CHECK_SCHEDULE_H
#define HF_CHECKD_CHECK_SCHEDULE_H

#include <stdbool.h>
#include <stdint.h>

#include "daemon/checkd/check/agent.h"
#include "daemon/checkd/check/definition.h"
#include "daemon/checkd/check/via_service.h"
#include "lib/heap.h"

enum verdict { VERDICT_NONE, VERDICT_GOOD, VERDICT_BAD };

/* One check of one server.  Callers may read it, except for the private members that begin with `its_'. */
struct check_job {
    struct check *check;
    struct endpoint at;
    struct via_service via;
    enum verdict verdict;
    int weight;       /* set by a script, or -1; for a file with add-weight, the signed amount to add */
    bool silent;      /* the last check got no response at all */
    char *reason;     /* why the last check failed; cleared when the server is good */
    int64_t since;    /* when the verdict last changed, ms */
    int64_t answered; /* time of the last answer, ms; 0: none yet */
    uint32_t took_ms; /* duration of the last check */
    void *probe;      /* belongs to the shell; set while the check is running */

    struct check_job *agent; /* the accompanying agent job, or NULL; its reason is its last report */
    struct agent_state said; /* agent jobs only: the reported state */

    struct check_way *its_way;
    char *its_key;
    int64_t its_planned, its_begin;
    uint32_t its_failures, its_successes, its_falls;
    struct hf_heap_entry its_due;
    void **its_users;
    size_t its_user_count, its_user_capacity;
};

struct schedule;

/* drop() is called when a running job loses its last user, before the job is freed. */
struct schedule *schedule_new(void (*drop)(void *context, struct check_job *job), void *context);
/* All jobs must have been released. */
void schedule_free(struct schedule *checks);

/* Finds or creates the job that checks server, and adds user to it.  A job is freed with its last user. */
struct check_job *schedule_hold(struct schedule *checks, struct check *check, const struct endpoint *server,
                                void *user, int64_t now);
/* Like schedule_hold(), but the check goes through the helper service if there is one. */
struct check_job *schedule_hold_through(struct schedule *checks, struct check *check,
                                        const struct endpoint *server, const struct via_service *via,
                                        void *user, int64_t now);
void schedule_release(struct schedule *checks, struct check_job *job, void *user);
/* The users of a check, borrowed. */
void *const *check_users(const struct check_job *job, size_t *count);

/* Returns the next job that is due, or NULL.  If its probe is not NULL, the job has timed out and the caller
 * must report the result. */
struct check_job *schedule_next(struct schedule *checks, int64_t now);
/* When schedule_next() must be called again; INT64_MAX for never. */
int64_t schedule_deadline(const struct schedule *checks);

/* Records a result.  reason is NULL on success, and weight is as in struct check_job.  For an agent, weight
 * is 0 if reason is its report, and -1 if it was silent.  Returns true if the job's users see a change. */
bool schedule_result(struct schedule *checks, struct check_job *job, const char *reason, int weight,
                     int64_t now);
/* After a result, has the next run begin at this time at the latest. */
void schedule_hurry(struct schedule *checks, struct check_job *job, int64_t time);
/* Reschedules a check that could not run because of a local problem.  The server keeps its verdict. */
void schedule_postpone(struct schedule *checks, struct check_job *job, const char *reason, int64_t now);

#endif
