/* reads.h - notices reads of data files that do not finish.
 *
 * The agent's own queries are answered from memory, so they succeed while clients wait for such a read. */
#ifndef HF_AGENTS_POSTGRES_READS_H
#define HF_AGENTS_POSTGRES_READS_H

#include "agents/postgres/sql.h"

/* Whether one and the same read has been pending at every call for several seconds. */
bool reads_are_stuck(struct sql *sql);

#endif
