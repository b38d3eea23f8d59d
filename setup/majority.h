/* majority.h - checks that the nodes keep their locks if a command takes a lock server away.
 *
 * A server that is listed, and even one that answers, may grant nothing.  Each node therefore asks
 * its own guard, and counts only answers that have arrived since the request. */
#ifndef SETUP_MAJORITY_H
#define SETUP_MAJORITY_H

#include "lib/error.h"

/* Returns HF_REFUSED if a node depends on the lock server at this address, which may be NULL. */
struct hf_error *majority_check(const char *conf, const char *address) HF_MUST_CHECK;
/* Like majority_check(), for a node's lock server. */
struct hf_error *majority_check_node(const char *conf, const char *node) HF_MUST_CHECK;
/* Runs on each node, with the address on standard input. */
struct hf_error *majority_answer(void) HF_MUST_CHECK;

#endif
