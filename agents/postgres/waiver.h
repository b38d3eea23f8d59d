/* waiver.h - a standby's own promise not to use its grant.
 *
 * A full disk on the standby's node can keep the cluster from storing a withdrawal, just when that standby
 * has failed.  The promise is an empty file, which needs no space.  It lasts until the withdrawal is stored.
 */
#ifndef HF_AGENTS_POSTGRES_WAIVER_H
#define HF_AGENTS_POSTGRES_WAIVER_H

#include "agents/postgres/cluster.h"

/* Makes the promise on this node. */
struct hf_error *waiver_give(const struct instance *pg) HF_MUST_CHECK;
/* Asks a node for it.  Success means the same as for cluster_withdraw(). */
bool waiver_obtain(const struct instance *pg, const char *node);
bool waiver_exists(const struct instance *pg);
/* Removes the promise if the cluster no longer has the grant. */
void waiver_expire(const struct instance *pg);

#endif
