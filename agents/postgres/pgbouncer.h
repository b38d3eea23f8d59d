/* pgbouncer.h - holds back the clients of PgBouncer while the primary changes. */
#ifndef HF_AGENTS_POSTGRES_PGBOUNCER_H
#define HF_AGENTS_POSTGRES_PGBOUNCER_H

#include "agents/postgres/orders.h"

/* Pauses every PgBouncer in the parameter, and prints a line.  It resumes them when the reader of standard
 * output has closed it or has died, or after a minute. */
struct hf_error *pgbouncer_hold(const struct instance *pg) HF_MUST_CHECK;
/* The holder tells all nodes every few seconds whether it holds a pause.  The argument is "true" or "false".
 */
order_function pgbouncer_remember;
/* Ends a pause whose holder has fallen silent. */
void pgbouncer_resume_abandoned(const struct instance *pg);

#endif
