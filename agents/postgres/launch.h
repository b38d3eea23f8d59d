/* launch.h - starts the local server in either role. */
#ifndef HF_AGENTS_POSTGRES_LAUNCH_H
#define HF_AGENTS_POSTGRES_LAUNCH_H

#include "agents/postgres/instance.h"

/* Starts the server and waits until it accepts connections.  A crash recovery may outlast any timeout, so
 * it continues after half of the action's time, and the monitor judges it. */
struct hf_error *launch_primary(const struct instance *pg) HF_MUST_CHECK;

/* Starts the server with options that make it replay all WAL of the timeline.  It waits for at most wait_ms,
 * because a standby may need WAL from the primary before it accepts connections. */
struct hf_error *launch_standby(const struct instance *pg, uint32_t timeline, int64_t wait_ms) HF_MUST_CHECK;
/* Whether the running standby can follow this timeline without a restart. */
bool launch_permits_timeline(const struct instance *pg, uint32_t timeline);

/* Returns the primary's limits, as they are in the control file, as an SQL list of (name, value). */
const char *launch_required_limits(const struct instance *pg);

/* Completes the crash recovery of a former primary without opening it to clients. */
struct hf_error *launch_recovery(const struct instance *pg) HF_MUST_CHECK;

#endif
