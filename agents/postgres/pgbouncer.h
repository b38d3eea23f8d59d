/* pgbouncer.h - holds back the clients of PgBouncer while the primary changes. */
#ifndef HF_AGENTS_POSTGRES_PGBOUNCER_H
#define HF_AGENTS_POSTGRES_PGBOUNCER_H

#include "agents/postgres/instance.h"

/* Pauses every PgBouncer in the parameter, and prints a line.  It resumes them when the reader of standard
 * output has closed it or has died, or after a minute. */
struct hf_error *pgbouncer_hold(const struct instance *pg) HF_MUST_CHECK;

#endif
