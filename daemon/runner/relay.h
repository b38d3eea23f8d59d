/* relay.h - logs a service's output after its agent has exited.
 *
 * A service may inherit the agent's output pipe.  Without a reader, it would die of SIGPIPE or block on a
 * full pipe.  A separate process, which outlives the runner, therefore copies the output to the log. */
#ifndef HF_RUNNER_RELAY_H
#define HF_RUNNER_RELAY_H

#include <stdbool.h>

#include "daemon/operation/operation.h"

/* Whether a drained pipe still has a writer. */
bool runner_relay_wanted(int fd);
/* Logs the lines that come through the pipe, until its last writer has closed it, without the call's secrets.
 * The descriptor stays the caller's. */
void runner_relay(const struct operation *call, int fd);

#endif
