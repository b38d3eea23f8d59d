/* question.h - asks the person at the terminal. */
#ifndef HF_CLI_SESSION_QUESTION_H
#define HF_CLI_SESSION_QUESTION_H

#include "cli/session/session.h"

/* In a terminal: asks, true for yes.  Elsewhere: false, without asking. */
bool ask_yes(struct session *session, const char *question);
/* Asks before a destructive step, and returns HF_REFUSED unless the answer is yes. Does not ask without a
 * terminal, or with --force or --dry-run. */
struct hf_error *command_confirm(struct session *session, const char *format, ...)
    HF_PRINTF(2, 3) HF_MUST_CHECK;

#endif
