/* result.h - the sentences with which a command reports what it changed.
 *
 * The session describes every configuration change itself (summary.h).  A command adds a sentence for any
 * other change, or replaces the description with a more specific one. */
#ifndef HF_CLI_SESSION_RESULT_H
#define HF_CLI_SESSION_RESULT_H

#include "cli/session/session.h"

/* Adds a sentence if error is NULL.  Returns error. */
struct hf_error *result_add(struct session *session, struct hf_error *error, const char *format, ...)
    HF_PRINTF(3, 4) HF_MUST_CHECK;
/* Replaces all sentences if error is NULL and something was changed.  Returns error. */
struct hf_error *result_replace(struct session *session, struct hf_error *error, const char *format, ...)
    HF_PRINTF(3, 4) HF_MUST_CHECK;
/* Removes all sentences, because the command has undone its changes. */
void result_forget(struct session *session);
/* Writes text like session_write_text(), and adds a sentence that names what was saved. */
struct hf_error *result_save(struct session *session, const char *what, const char *path,
                             const char *text) HF_MUST_CHECK;
/* Prints the sentences and clears them.  They go to standard error if standard output may carry data, as in a
 * batch of commands.  Nothing is printed with --json. */
void result_print(struct session *session, bool succeeded);

#endif
