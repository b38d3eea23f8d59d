/* userdata.h - packs the members of an operation that the agent runner stores as opaque bytes.
 *
 * The runner outlives the daemon, and may be of an older version.  Each call therefore carries everything
 * that the next daemon needs to record its result, or to stop a resource that has lost its lock: the
 * transition key, the digests, a migration's source and target, the lock flags, and a locked resource's
 * parameters. */
#ifndef HF_NODE_LOCAL_USERDATA_H
#define HF_NODE_LOCAL_USERDATA_H

#include "daemon/operation/operation.h"

/* Whether this parameter is preserved for a resource with a lock. */
bool userdata_keeps(const char *name);
/* Fills the userdata of an operation that owns its texts. */
void userdata_pack(struct operation *op);
/* Restores the members and frees the userdata.  Invalid userdata leaves the members empty. */
void userdata_unpack(struct operation *op);

#endif
