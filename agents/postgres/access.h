/* access.h - the replication role, its password and its lines in pg_hba.conf, if the parameter
 * replication_user is set.
 *
 * The primary's password file is authoritative.  A standby asks for it through the cluster whenever it cannot
 * connect, and the primary then repairs the role and pg_hba.conf. */
#ifndef HF_AGENTS_POSTGRES_ACCESS_H
#define HF_AGENTS_POSTGRES_ACCESS_H

#include "agents/postgres/sql.h"
#include "lib/buf.h"

bool access_is_managed(const struct instance *pg);
/* Whether pg_hba.conf lacks the role, and the agent cannot add it. */
bool access_is_obstructed(struct sql *sql);
const char *access_password_file(const struct instance *pg);
/* Lets the other nodes connect to the local primary. */
struct hf_error *access_grant(struct sql *sql) HF_MUST_CHECK;

struct hf_error *access_fetch_password(const struct instance *pg,
                                       const struct instance_node *primary) HF_MUST_CHECK;
/* Installs the primary's configuration files if they are outside the data directory.  The old ones are kept.
 */
struct hf_error *access_fetch_configuration(const struct instance *pg,
                                            const struct instance_node *primary) HF_MUST_CHECK;

/* The primary's helper answers those two requests with these. */
struct hf_error *access_send_password(const struct instance *pg, struct hf_buf *answer) HF_MUST_CHECK;
void access_send_configuration(const struct instance *pg, struct hf_buf *answer);

#endif
