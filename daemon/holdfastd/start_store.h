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

struct start_store;

/* Hands a call to the agent runner. */
typedef void start_store_send(void *context, const struct operation *call);

/* Loads the file.  Unreadable records are logged and dropped. */
struct start_store *start_store_open(qb_loop_t *loop, const char *directory, start_store_send *send,
                                     void *context);
/* Writes pending changes and drops the waiting calls, whose agents have not started.  NULL is fine. */
void start_store_close(struct start_store *kept);
/* The list that node_config wants, valid until start_store_put(). */
const struct node_kept *start_store_list(const struct start_store *kept, size_t *count);

/* Copies bytes.  NULL deletes the resource's record. */
void start_store_put(struct start_store *kept, const char *resource, const void *bytes, size_t length);
/* Sends the call.  A call that starts something waits until its resource's record is on disk. */
void start_store_run(struct start_store *kept, const struct operation *call);
/* Sends the waiting calls of resource (NULL: of all), so that another order cannot overtake them. */
void start_store_hurry(struct start_store *kept, const char *resource);

#endif
