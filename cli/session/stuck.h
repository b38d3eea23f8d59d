/* stuck.h - finds the parts of a change that a settled cluster has been unable to carry out. */
#ifndef HF_CLI_SESSION_STUCK_H
#define HF_CLI_SESSION_STUCK_H

#include "daemon/sched/sched.h"
#include "lib/buf.h"

/* Compares the scheduler's runs before and after a change, which both need show_scores.  Describes the first
 * of these problems that the change has caused, and returns whether there is one:
 *
 * - a deleted resource has failed to stop;
 * - a failure keeps a resource on a node that it must leave;
 * - a resource that served is down because of a failure, or because another one cannot stop. */
bool stuck_describe(struct sched_output *before, struct sched_output *now, struct hf_buf *text);

#endif
