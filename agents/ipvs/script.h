/* script.h - a script that checks a server.
 *
 * It runs as the check's user, in a process group of its own that ends with it.  What it says is read all the
 * time, so that it never waits for us, and the last line kept. */
#ifndef HF_IPVS_SCRIPT_H
#define HF_IPVS_SCRIPT_H

#include "agents/ipvs/check.h"

struct script;

/* Starts the command of a check.  An error is this machine's fault, not the server's. */
struct hf_error *script_begin(const struct check *check, const struct endpoint *at,
                              struct script **script) HF_MUST_CHECK;
/* Descriptors that are readable when script_turn() has something to do; -1: none (any more). */
void script_fds(const struct script *script, int fds[3]);
/* True once it has ended. */
bool script_turn(struct script *script);
/* What its end means: NULL is good, else the caller's text.  weight: that it wants, or -1. */
char *script_verdict(const struct script *script, int *weight);
/* Ends it and all that it started; script_turn() says when it is gone. */
void script_kill(struct script *script);
/* NULL is fine. */
void script_free(struct script *script);

#endif
