/* start_store.h - private state that must survive a power cut (NODE_KEEP): the parameters with which local
 * resources were started, and which other nodes may be running resources.
 *
 * Shell.  A thread rewrites one root-only file in the state directory.  A start can only be undone with its
 * original parameters, so the call waits until they are on disk.  An unresponsive disk delays the call by two
 * seconds, and blocks nothing else. */
#ifndef HF_HOLDFASTD_START_STORE_H
#define HF_HOLDFASTD_START_STORE_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct kept;

/* Hands a call to the agent runner. */
typedef void kept_send(void *context, const struct operation *call);

/* Loads the file.  Unreadable records are logged and dropped. */
struct kept *kept_open(qb_loop_t *loop, const char *directory, kept_send *send, void *context);
/* Writes pending changes and drops the waiting calls, whose agents have not started.  NULL is fine. */
void kept_close(struct kept *kept);
/* The list that node_config wants, valid until kept_put(). */
const struct node_kept *kept_list(const struct kept *kept, size_t *count);

/* Copies bytes.  NULL deletes the resource's record. */
void kept_put(struct kept *kept, const char *resource, const void *bytes, size_t length);
/* Sends the call.  A call that starts something waits until its resource's record is on disk. */
void kept_run(struct kept *kept, const struct operation *call);
/* Sends the waiting calls of resource (NULL: of all), so that another order cannot overtake them. */
void kept_hurry(struct kept *kept, const char *resource);

#endif
