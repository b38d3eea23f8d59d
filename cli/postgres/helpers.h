/* helpers.h - puts questions to holdfast-postgres (proto/database.h). */
#ifndef HF_CLI_POSTGRES_HELPERS_H
#define HF_CLI_POSTGRES_HELPERS_H

#include "cli/session/session.h"
#include "proto/database.h"

/* Asks the helper on a node.  The text, which may be NULL, is appended to the question in hexadecimal.  A
 * missing answer is HF_TIMED_OUT.  The caller frees *answer; answer may be NULL. */
struct hf_error *helpers_ask(struct session *session, const char *node, const char *id, const char *question,
                             const char *text, char **answer) HF_MUST_CHECK;
/* The same for this machine's helper, which may then take as long as it needs. */
struct hf_error *helpers_ask_local(const char *id, const char *question, const char *text,
                                   char **answer) HF_MUST_CHECK;
/* Whether the answer has this value. */
bool helpers_say(const char *answer, const char *key, const char *value);

#endif
