/* replay.h - how far the local standby has received and replayed the WAL. */
#ifndef HF_AGENTS_POSTGRES_REPLAY_H
#define HF_AGENTS_POSTGRES_REPLAY_H

#include "agents/postgres/copy.h"
#include "agents/postgres/sql.h"

struct replay {
    const struct instance_node *upstream; /* the node that it is streaming from, or NULL */
    bool has_own_name;
    const char *heard_at; /* the time of the last message from that node */
    uint64_t received, replayed;
    uint64_t available; /* how far that node had written at that time */
    bool is_paused;
    bool is_restricted; /* it has a recovery target or a delay */
};

/* Returns false if the server does not answer or is no standby. */
bool replay_read(struct sql *sql, struct replay *replay);
/* Whether a setting keeps the standby from replaying everything until the agent restarts it. */
bool replay_needs_restart(struct sql *sql, const struct replay *replay);
/* Succeeds when the standby has replayed all WAL that it has.  It starts or restarts the server if that is
 * necessary.  HF_REFUSED means that some of that WAL is missing or damaged. */
struct hf_error *replay_finish(struct sql *sql, struct copy *copy) HF_MUST_CHECK;

#endif
