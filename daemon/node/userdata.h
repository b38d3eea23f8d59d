/* userdata.h - the members of an operation that the agent runner keeps for the node without reading them.
 *
 * The runner outlives the daemon, and may be older than it.  All that the next daemon needs to record a
 * result, or to stop a resource whose lock is lost, travels with the call as bytes: the transition key, the
 * digests, the ends of a migration, how the resource stands to a lock and, if it has one, its parameters. */
#ifndef HF_NODE_USERDATA_H
#define HF_NODE_USERDATA_H

#include "daemon/operation/operation.h"

/* Whether the parameter of this name comes back from a resource with a lock. */
bool userdata_keeps(const char *name);
/* Fills the userdata of an operation that owns its texts. */
void userdata_pack(struct operation *op);
/* The reverse, which uses the bytes up.  Bytes that are no daemon's leave those members empty. */
void userdata_unpack(struct operation *op);

#endif
