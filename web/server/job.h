/* job.h - the server's side of a job of the broker (broker.h). */
#ifndef WEB_JOB_H
#define WEB_JOB_H

#include <qb/qbloop.h>

#include "web/core/json.h"

struct job;

/* Gets a line of the broker's, borrowed.  last: the job is over, and freed; if it broke off, line is an
 * answer that says so. */
typedef void job_listener(void *context, json_t *line, bool last);

/* Takes request.  Each job but `follow' has one line.  NULL if the broker takes none now. */
struct job *job_start(qb_loop_t *loop, json_t *request, job_listener *listener, void *context);
/* Its listener hears no more; not to be called by that.  NULL is fine. */
void job_cancel(struct job *job);

#endif
