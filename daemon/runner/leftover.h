/* leftover.h - terminates agents that outlived a killed runner.
 *
 * The next runner does this first.  Otherwise a leftover start could restart a resource that has since been
 * stopped. */
#ifndef HF_RUNNER_LEFTOVER_H
#define HF_RUNNER_LEFTOVER_H

#include <sys/types.h>

#include "daemon/operation/operation.h"

/* Records the agent and its runner in the log's directory (agentlog.h).  The note is removed with the log. */
void runner_leftover_note(const char *log, pid_t agent, const struct operation *call);
/* Terminates the agents whose runner is gone, with SIGTERM and then SIGKILL, as after a timeout. */
void runner_leftover_end(void);

#endif
