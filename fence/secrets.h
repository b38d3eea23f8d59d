/* secrets.h - parameters of a fence device that refer to a secret on this machine (doc/fencing.md).
 *
 * References are resolved at the last moment, in the agent's input, so the core never holds such a secret.
 * device.h says what a reference looks like. */
#ifndef FENCE_SECRETS_H
#define FENCE_SECRETS_H

#include "lib/buf.h"
#include "lib/error.h"

struct fence_input_text {
    struct hf_buf lines;   /* NAME=VALUE, as the agent is to read them */
    struct hf_buf secrets; /* values to erase from its output, each NUL-terminated */
};

/* Fills text, which is zeroed, from NAME=VALUE lines.  An error names the parameter and the file. */
struct hf_error *fence_secrets_resolve(const char *input, struct fence_input_text *text) HF_MUST_CHECK;
/* Returns the line that explains the agent's failure, without secrets.  Modifies errors, and points into
 * it. */
const char *fence_secrets_reason(const struct fence_input_text *text, struct hf_buf *errors);
/* Wipes and frees. */
void fence_secrets_clear(struct fence_input_text *text);

#endif
