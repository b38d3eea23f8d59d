/* script.h - runs a script that checks a server.
 *
 * The script runs as the check's user, in its own process group, which is killed when the script exits.  Its
 * output is read continuously so that it never blocks, and the last line is kept. */
#ifndef HF_CHECKD_CHECK_SCRIPT_H
#define HF_CHECKD_CHECK_SCRIPT_H

#include "daemon/checkd/check/definition.h"

struct script;

/* Starts the command of a check.  An error is this machine's fault, not the server's. */
struct hf_error *script_begin(const struct check *check, const struct endpoint *at,
                              struct script **script) HF_MUST_CHECK;
/* Descriptors that are readable when script_turn() has something to do; -1: none (any more). */
void script_fds(const struct script *script, int fds[3]);
/* Reads the script's output.  Returns true once the script has exited. */
bool script_turn(struct script *script);
/* Returns NULL on success, otherwise the reason, which the caller frees.  *weight is the weight that the
 * script asks for, or -1. */
char *script_verdict(const struct script *script, int *weight);
/* Kills the script's process group.  script_turn() reports when the script has exited. */
void script_kill(struct script *script);
/* Accepts NULL. */
void script_free(struct script *script);

#endif
