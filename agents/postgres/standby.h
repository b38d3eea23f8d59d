/* standby.h - the unpromoted role.  The instance is a standby, or is waiting to become one or to be promoted.
 */
#ifndef HF_AGENTS_POSTGRES_STANDBY_H
#define HF_AGENTS_POSTGRES_STANDBY_H

#include "agents/postgres/copy.h"
#include "agents/postgres/peer.h"

/* Only a proven standby's server starts here.  A primary's server starts at its promotion, so it never runs
 * without the lock. */
struct hf_error *standby_start(const struct instance *pg) HF_MUST_CHECK;
/* An error means that the server has failed. */
struct hf_error *standby_monitor(const struct instance *pg, bool is_probe) HF_MUST_CHECK;
/* The background job of an unpromoted instance. */
void standby_work(const struct instance *pg);

#endif
