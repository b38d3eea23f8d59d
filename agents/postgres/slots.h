/* slots.h - replication slots.
 *
 * Since version 17, a standby can keep copies of the logical slots that have the option `failover'.  For
 * that, it needs a physical slot on the primary.  The agent creates such slots only while they are needed,
 * and drops those that retain too much WAL. */
#ifndef HF_AGENTS_POSTGRES_SLOTS_H
#define HF_AGENTS_POSTGRES_SLOTS_H

#include "agents/postgres/sql.h"

/* Whether the server's version and wal_level allow logical slots to fail over. */
bool slots_can_fail_over(struct sql *sql);
/* On the primary, keeps logical consumers from getting ahead of the synchronous standby, which may be NULL.
 */
struct hf_error *slots_maintain(struct sql *sql, const struct instance_node *standby) HF_MUST_CHECK;
/* On a standby, begins or ends the copying of slots. */
struct hf_error *slots_synchronize(struct sql *local, struct sql *primary) HF_MUST_CHECK;
/* Lets a standby stream without a slot, which a new primary would not have. */
struct hf_error *slots_detach(const struct instance *pg) HF_MUST_CHECK;
/* Drops all slots of a stopped server that is becoming a standby.  Their consumers follow the primary. */
void slots_discard(const struct instance *pg);

#endif
