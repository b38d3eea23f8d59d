/* follow.h - configures and starts the local server as a standby.
 *
 * A standby that reconnects to a primary whose data was rolled back overwrites its own WAL, which may be the
 * only copy.  It is therefore detached whenever it has lost its connection, until its WAL has been compared
 * again. */
#ifndef HF_AGENTS_POSTGRES_FOLLOW_H
#define HF_AGENTS_POSTGRES_FOLLOW_H

#include "agents/postgres/copy.h"
#include "agents/postgres/peer.h"

/* Writes a standby's settings.  A NULL primary detaches it. */
struct hf_error *follow_configure(const struct instance *pg,
                                  const struct instance_node *primary) HF_MUST_CHECK;
/* Starts a proven standby without a primary, so that it receives nothing before its WAL has been compared. */
struct hf_error *follow_nobody(const struct instance *pg, struct copy *copy) HF_MUST_CHECK;
/* Makes a copy that has not diverged stream from the primary. */
struct hf_error *follow_primary(const struct instance *pg, struct copy *copy,
                                const struct peer *primary) HF_MUST_CHECK;
/* Makes such a copy restore the WAL that the primary has removed.  The result says why it does not stream
 * yet. */
struct hf_error *follow_archive(const struct instance *pg, struct copy *copy,
                                const struct peer *primary) HF_MUST_CHECK;
/* Restarts a standby, unless its configuration is invalid. */
struct hf_error *follow_restart(const struct instance *pg, struct copy *copy) HF_MUST_CHECK;

#endif
