/* rejoin.h - compares the local copy with the primary's, and makes it a standby if that loses nothing. */
#ifndef HF_AGENTS_POSTGRES_REJOIN_H
#define HF_AGENTS_POSTGRES_REJOIN_H

#include "agents/postgres/cluster.h"
#include "agents/postgres/copy.h"

/* The node must be the one that the cluster has promoted. */
struct hf_error *rejoin_primary(const struct cluster *cluster, struct copy *copy,
                                const struct instance_node *node) HF_MUST_CHECK;
/* Lets a proven standby stream from a node that cannot testify, if that is the primary of the standby's own
 * timeline. */
bool rejoin_resume(const struct cluster *cluster, struct copy *copy, const struct instance_node *node);

#endif
