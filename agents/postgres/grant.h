/* grant.h - the primary's choice of a synchronous standby, and that standby's right to be promoted.
 *
 * The order of the steps is what makes them safe.  Commits wait for a standby before it gets the grant, and
 * the grant is withdrawn before they stop waiting. */
#ifndef HF_AGENTS_POSTGRES_GRANT_H
#define HF_AGENTS_POSTGRES_GRANT_H

#include "agents/postgres/cluster.h"
#include "agents/postgres/senders.h"

/* Makes the setting, the record, the scores and the floor agree with the standbys that are streaming. */
struct hf_error *grant_maintain(const struct cluster *cluster, struct copy *copy, struct sql *sql,
                                const struct senders *senders) HF_MUST_CHECK;
/* Releases waiting commits once the standby is gone, for a server that refuses the agent's connections. */
struct hf_error *grant_maintain_blindly(const struct cluster *cluster, struct copy *copy) HF_MUST_CHECK;
/* Ends the successor's right to be promoted.  Commits keep waiting for it. */
struct hf_error *grant_withdraw(const struct cluster *cluster, struct copy *copy) HF_MUST_CHECK;
/* Returns the standby that commits must wait for if there is no other choice, or NULL. */
const char *grant_awaited(const struct instance *pg, const struct copy *copy);
/* Makes commits wait for this standby, or for none if it is NULL. */
struct hf_error *grant_apply(struct sql *sql, const char *awaited) HF_MUST_CHECK;
/* Whether the one server that streams under a node's name is that node's proven copy.  `recent' is a record
 * that it has flushed. */
struct hf_error *grant_check_identity(const struct instance *pg, const struct instance_node *node,
                                      const struct sender *sender, struct mark recent) HF_MUST_CHECK;
/* Whether the verified WAL sender still runs, and the files make commits wait for it.  This needs no
 * connection. */
bool grant_seems_intact(const struct instance *pg, const struct copy *copy);

#endif
