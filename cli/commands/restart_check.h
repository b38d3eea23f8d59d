/* restart_check.h - keeps `resource restart' from stopping a resource that could not start again. */
#ifndef HF_CLI_COMMANDS_RESTART_CHECK_H
#define HF_CLI_COMMANDS_RESTART_CHECK_H

#include "cli/session/session.h"

/* Asks the nodes for fresh facts.  Fails if a running primitive of the resource could start on none of them,
 * unless the user agrees or has given --force. */
struct hf_error *restart_check(struct session *session, const char *id) HF_MUST_CHECK;

#endif
