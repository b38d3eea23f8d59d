/* batching.h - decides how long an operation's result may wait for further ones.
 *
 * Every message wakes all members and keeps corosync's token circulating for a while, which costs more than a
 * cheap agent.  Once many agents run on a node, their results therefore wait until half of them have ended.
 * The other half keeps the node busy until the coordinator's next orders arrive. */
#ifndef HF_NODE_BATCHING_H
#define HF_NODE_BATCHING_H

#include "daemon/operation/operation.h"

struct batching {
    uint64_t *running; /* the calls that have had no result yet */
    size_t n_running, capacity;
    bool busy;
    size_t n_deferred; /* results in the current batch */
};

void batching_began(struct batching *batching, uint64_t call_id);
/* The call may have ended before, as a recurring operation has. */
void batching_ended(struct batching *batching, uint64_t call_id);
/* Returns how long the result may wait, in milliseconds.  0 also sends the results that are waiting. */
int64_t batching_delay(struct batching *batching, const struct operation_result *result);
/* Forgets all calls, and frees the memory. */
void batching_clear(struct batching *batching);

#endif
