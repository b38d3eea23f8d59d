/* rekey.h - replaces the corosync key and the lock key while the cluster keeps serving.
 *
 * All servers accept the new lock key before any node uses it, and accept the old one until all nodes have
 * switched. An interrupted change starts again with fresh keys. An arbiter receives its new key through
 * `holdfast join'. */
#ifndef SETUP_REKEY_H
#define SETUP_REKEY_H

#include "lib/error.h"

/* Returns the text of a new lock key file. The caller frees the result. */
char *rekey_make(const char *cluster);
/* Returns the old key file with the new key added. The caller frees the result. */
char *rekey_add(const char *old, const char *new);
/* Switches all nodes to the new lock key and a new corosync key. Arbiters must already accept the lock
 * key. */
struct hf_error *rekey_nodes(const char *new) HF_MUST_CHECK;
/* Each node runs these for rekey_nodes(), with the request on standard input. */
struct hf_error *rekey_take_corosync(void) HF_MUST_CHECK;
struct hf_error *rekey_take_lock(void) HF_MUST_CHECK;

#endif
