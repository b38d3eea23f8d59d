/* reason.h - why an agent failed, in its own words.
 *
 * Pure. Few agents say in their exit reason what the program behind them said ("reported a configuration
 * error"); they log that as an error (file and line, the port that is taken), or print it. */
#ifndef HF_RUNNER_REASON_H
#define HF_RUNNER_REASON_H

#include "daemon/runner/protocol.h"

/* Whether an exit code of an action is a failure whose reason somebody will look for. */
bool runner_reason_wanted(int rc);
/* The exit reason (may be ""), and behind it the first error of another wording that the agent logged, in the
 * form of ocf-shellfuncs; where it has neither, the last line that it printed as an error.  What is a secret
 * among the call's parameters is masked.  The caller frees. */
char *runner_reason_full(const char *reason, const char *log, const char *printed,
                         const struct operation *call);

#endif
