/* job.h - the server's side of a job of the broker (broker.h). */
#ifndef WEB_JOB_H
#define WEB_JOB_H

#include <qb/qbloop.h>

#include "web/core/json.h"

struct job;

/* Receives a borrowed line from the broker. If last is set, the job has ended and is freed. For an
 * interrupted job, line is an error answer. */
typedef void job_listener(void *context, json_t *line, bool last);

/* Takes ownership of request. Every job except `follow' yields one line. Returns NULL if the broker cannot
 * accept a job now. */
struct job *job_start(qb_loop_t *loop, json_t *request, job_listener *listener, void *context);
/* Ends the job without further calls to its listener. Must not be called from the listener. Accepts NULL. */
void job_cancel(struct job *job);

#endif
