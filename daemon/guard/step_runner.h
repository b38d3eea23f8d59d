/* step_runner.h - decides when holdfast-hookd runs the prepare and announce steps of VIPs.  Pure; times are
 * CLOCK_BOOTTIME, ns.
 *
 * A step runs only while the guard requests it and the lease lasts.  Each VIP has at most one process.  After
 * any events, the shell carries out what step_runner_next() returns, until that is false. */
#ifndef GUARD_STEP_RUNNER_H
#define GUARD_STEP_RUNNER_H

#include "proto/guard/protocol.h"
#include "proto/guard/step_options.h"

enum {
    STEP_PAUSE_FIRST_MS = 250, /* the pause between two announce runs doubles from this up to the interval */
    STEP_ANNOUNCES_MAX = 64,   /* announce processes at one time; further ones wait */
};

struct step_runner;

/* One run of a step.  It is valid from STEP_DO_START until step_runner_ended(). */
struct step_job {
    char id[GUARD_NAME_MAX + 1];
    enum step_kind kind;
    bool monitors; /* the action is monitor, not start */
    uint64_t token;
    uint32_t timeout_ms;
    char *value;     /* step_parse() accepts it */
    char *addresses; /* the VIP's parameter ip */
    void *process;   /* the shell's */
};

struct step_effect {
    enum { STEP_DO_START, STEP_DO_KILL, STEP_DO_REPORT } action;
    struct step_job *job;            /* START, KILL */
    bool timed_out;                  /* KILL; otherwise the step is no longer wanted */
    struct guard_step_result result; /* REPORT: for the guard */
};

/* read() adds the steps of a VIP to an empty set. */
struct step_runner *step_runner_new(void (*read)(void *context, const char *id, struct step_set *set),
                                    void *context);
/* Accepts NULL. */
void step_runner_free(struct step_runner *runner);

/* A frame from the guard, for a client with GUARD_HEARS_STEPS and GUARD_HEARS_ROUNDS. */
void step_runner_hear(struct step_runner *runner, const struct guard_frame *frame, int64_t now);
/* The connection to the guard has ended, and with it all requests. */
void step_runner_lose_guard(struct step_runner *runner);
/* The steps of this VIP may have changed. */
void step_runner_reread(struct step_runner *runner, const char *id);
/* Ends the announce steps for good, because the daemon is about to exit. */
void step_runner_retire(struct step_runner *runner);

bool step_runner_next(struct step_runner *runner, int64_t now, struct step_effect *effect);
/* The job's process has ended, or could not be started.  failure is NULL if it succeeded. */
void step_runner_ended(struct step_runner *runner, struct step_job *job, const char *failure, int64_t now);
/* When step_runner_next() has the next effect; INT64_MAX for never. */
int64_t step_runner_deadline(const struct step_runner *runner, int64_t now);
/* Whether a process runs for this VIP, or for any VIP if id is NULL. */
bool step_runner_is_busy(const struct step_runner *runner, const char *id);

#endif
