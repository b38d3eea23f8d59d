/* primary.h - the promoted role. */
#ifndef HF_AGENTS_POSTGRES_PRIMARY_H
#define HF_AGENTS_POSTGRES_PRIMARY_H

#include "agents/postgres/instance.h"

/* token identifies the lease.  The cluster may be unable to store anything at this moment, so a promotion
 * writes nothing there. */
struct hf_error *primary_promote(const struct instance *pg, const char *token) HF_MUST_CHECK;
/* PostgreSQL cannot turn a primary into a standby, so the server stays down until it is promoted again or has
 * rejoined. */
struct hf_error *primary_demote(const struct instance *pg) HF_MUST_CHECK;
/* An error means that the primary has failed. */
struct hf_error *primary_monitor(const struct instance *pg, bool is_probe) HF_MUST_CHECK;
/* The background job of a primary. */
void primary_work(const struct instance *pg);

#endif
