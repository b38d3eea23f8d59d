/* failed_stops.h - warns about failed stops while a command waits for this node to shut down. */
#ifndef HF_CLI_FAILED_STOPS_H
#define HF_CLI_FAILED_STOPS_H

#include <sys/types.h>

#include "cli/session/session.h"

/* Starts a process that writes each failed stop on this node to standard error.  Returns -1 if it cannot. */
pid_t failed_stops_watch(const struct session *session);
/* Ends that process.  Accepts -1. */
void failed_stops_end(pid_t watcher);

#endif
