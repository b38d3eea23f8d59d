/* reason.h - extracts the cause of an agent's failure from its output.
 *
 * Pure.  Most exit reasons are generic ("reported a configuration error").  Agents log or print the details,
 * such as the file and line, or the port that is in use. */
#ifndef HF_RUNNER_REASON_H
#define HF_RUNNER_REASON_H

#include "proto/runner/protocol.h"

/* Whether the exit code is a failure that needs a reason. */
bool runner_reason_wanted(int rc);
/* Returns the exit reason (may be ""), followed by the first different error in the log, which has the format
 * of ocf-shellfuncs.  If there is neither, returns the last line of printed.  Secret parameters of the call
 * are masked in the added text.  The caller frees the result. */
char *runner_reason_full(const char *reason, const char *log, const char *printed,
                         const struct operation *call);
/* An agent may print a password that it was given.  Overwrites the call's secrets in text, which may be NULL.
 */
void runner_erase_secrets(const struct operation *call, char *text);

#endif
