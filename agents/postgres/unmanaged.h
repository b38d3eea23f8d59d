/* unmanaged.h - keeps the evidence true while no monitor runs, as in maintenance mode.
 *
 * This never starts or stops a server, and never releases a commit. */
#ifndef HF_AGENTS_POSTGRES_UNMANAGED_H
#define HF_AGENTS_POSTGRES_UNMANAGED_H

#include "agents/postgres/cluster.h"

/* Does nothing while the agent is being run. */
void unmanaged_tend(const struct cluster *cluster);

#endif
