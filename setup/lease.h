/* lease.h - changes the lease on all nodes of a running cluster. doc/internals/protocol.md explains the
 * steps. */
#ifndef SETUP_LEASE_H
#define SETUP_LEASE_H

#include "lib/error.h"
#include "proto/guard/lease_frames.h"

/* Asks this node's guard for its lease. */
struct hf_error *lease_current(struct guard_lease *lease) HF_MUST_CHECK;
/* Returns when all nodes use the lease. After a failure, it tries to restore the previous one. */
struct hf_error *lease_change(uint32_t lease_ms) HF_MUST_CHECK;

/* Each node runs this for lease_change(), with the request "STEP MILLISECONDS" on standard input. */
struct hf_error *lease_take_step(void) HF_MUST_CHECK;

#endif
