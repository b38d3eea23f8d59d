/* join.h - both sides of `holdfast join': the joining machine and the listening node.
 *
 * The joiner sends its name and addresses, receives its files and confirms that it has installed them. The
 * nodes then add it to the cluster. The joiner starts its services and confirms again. If a step fails, both
 * sides roll back. */
#ifndef SETUP_JOIN_H
#define SETUP_JOIN_H

#include "setup/token.h"

#define JOIN_KEYS HF_SYSCONFDIR "/holdfast/" /* the directory of the keys that guard.conf names */

/* Adapts a new node's files to its machine before the daemons start.  Returns a note for the user or NULL.
 * The caller frees the result. */
typedef char *join_adapter(void);

/* Joins with a token, saying on standard output what was done.  adapt may be NULL. */
struct hf_error *join_cluster(const struct setup_token *token, join_adapter *adapt) HF_MUST_CHECK;
/* Serves join requests while any token is unused and unexpired. */
struct hf_error *join_listen(void) HF_MUST_CHECK;

#endif
