/* probe.h - runs health checks: connections, requests and scripts.
 *
 * This is the shell of schedule.h.  Thousands of probes may run at once.  Each reports one result unless it
 * is cancelled. */
#ifndef HF_CHECKD_CHECK_PROBE_H
#define HF_CHECKD_CHECK_PROBE_H

#include <time.h>

#include "daemon/checkd/check/schedule.h"
#include "daemon/checkd/check/socket.h"

struct prober;

enum probe_outcome {
    PROBE_GOOD,
    PROBE_BAD,
    PROBE_REFUSED,    /* bad, because nothing listens on the port */
    PROBE_SILENT,     /* bad, without any response: a timeout, or no route to the server */
    PROBE_IMPOSSIBLE, /* a local problem, such as a lack of descriptors, memory or ports */
};

/* The outcome of a probe whose connection has failed. */
static inline enum probe_outcome probe_outcome_of(enum check_socket_result failure)
{
    return failure == CHECK_SOCKET_IMPOSSIBLE ? PROBE_IMPOSSIBLE
           : failure == CHECK_SOCKET_REFUSED  ? PROBE_REFUSED
           : failure == WIRE_UNREACHABLE      ? PROBE_SILENT
                                              : PROBE_BAD;
}

/* reason is NULL on success, and weight is as in schedule_result().  The job's probe has ended, so a new one
 * may be started. */
typedef void probe_result(void *context, struct check_job *job, enum probe_outcome outcome,
                          const char *reason, int weight);

struct prober *prober_new(probe_result *result, void *context);
/* Cancels all probes.  Accepts NULL. */
void prober_free(struct prober *prober);

/* Readable when prober_turn() has something to do. */
int prober_fd(const struct prober *prober);
/* Makes prober_fd() readable at the given time (CLOCK_MONOTONIC, ms; INT64_MAX: never). */
void prober_wake(struct prober *prober, int64_t at);
/* Processes events and reports results.  Waits at most wait_ms for the first event. */
void prober_turn(struct prober *prober, int wait_ms);

/* Starts a probe.  The result may be reported before this function returns. */
void probe_begin(struct prober *prober, struct check_job *job);
/* Ends a probe that has timed out.  Its result is reported now or in a later turn. */
void probe_expire(struct prober *prober, struct check_job *job);
/* Begins the schedule's jobs that are due, and ends those that have timed out. */
void prober_run_due(struct prober *prober, struct schedule *checks, int64_t now);
/* Cancels the job's probe, if it has one, without reporting a result. */
void probe_cancel(struct prober *prober, struct check_job *job);

#endif
