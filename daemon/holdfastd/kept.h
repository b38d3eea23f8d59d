/* kept.h - what this node must still know after a power cut, and nobody else may read: with which parameters
 * the resources here were started, and which other nodes may run some (NODE_KEEP).
 *
 * Shell.  One file of the state directory, for root alone, written whole by a thread.  An agent that is
 * started leaves things on the machine that only its parameters can undo, so its call waits here until the
 * disk has them; a disk that does not answer holds it up for two seconds, and nothing else. */
#ifndef HF_HOLDFASTD_KEPT_H
#define HF_HOLDFASTD_KEPT_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct kept;

/* Hands a call to the agent runner. */
typedef void kept_send(void *context, const struct operation *call);

/* Reads what is there; what cannot be read is logged, and lost. */
struct kept *kept_open(qb_loop_t *loop, const char *directory, kept_send *send, void *context);
/* Writes what is to be written.  Calls that wait are not made: their agents have not begun.  NULL is fine. */
void kept_close(struct kept *kept);
/* The list that node_config wants, valid until kept_put(). */
const struct node_kept *kept_list(const struct kept *kept, size_t *count);

/* bytes are copied; NULL: the resource's are to go. */
void kept_put(struct kept *kept, const char *resource, const void *bytes, size_t length);
/* Sends the call; that of an agent which starts something, once all is on disk that kept_put() was told of
 * its resource. */
void kept_run(struct kept *kept, const struct operation *call);
/* Something else is about to be ordered for resource (NULL: for any): what waits goes first. */
void kept_hurry(struct kept *kept, const char *resource);

#endif
