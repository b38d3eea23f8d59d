/* rejoin.h - compares the local copy with the primary's, and makes it a standby if that loses nothing. */
#ifndef HF_AGENTS_POSTGRES_REJOIN_H
#define HF_AGENTS_POSTGRES_REJOIN_H

#include "agents/postgres/cluster.h"
#include "agents/postgres/copy.h"
#include "agents/postgres/peer.h"

/* The node must be the one that the cluster has promoted. */
struct hf_error *rejoin_primary(const struct cluster *cluster, struct copy *copy,
                                const struct instance_node *node) HF_MUST_CHECK;
/* Whether the last primary still runs on the timeline of this proven standby, and has all of its WAL.  It
 * needs no witness. */
bool rejoin_finds_same_primary(const struct cluster *cluster, const struct copy *copy, struct peer *primary);

#endif
