/* job.h - the background job of an instance.
 *
 * The actions of a resource run one at a time, so a slow monitor would delay a failover.  A monitor leaves
 * everything that can take long to the job, which is another run of the agent.  The job makes one attempt and
 * exits. */
#ifndef HF_AGENTS_POSTGRES_JOB_H
#define HF_AGENTS_POSTGRES_JOB_H

#include "agents/postgres/instance.h"

#define JOB_ACTION "rejoin"

enum job_purpose { JOB_CHORES, JOB_REJOIN, JOB_RESTART };

/* Does nothing if a job is running, except that chores give way to the other purposes.  A restart is
 * announced to the monitors. */
void job_start(const struct instance *pg, enum job_purpose purpose);
/* The job calls this before work that does not change the server's state, and that may hang, such as
 * archiving. */
void job_begin_chores(const struct instance *pg);
/* Whether a job is doing anything but chores. */
bool job_is_busy(const struct instance *pg);
bool job_is_restarting(const struct instance *pg);
/* Whether it is time for work that is repeated. */
bool job_is_due(const struct instance *pg);
/* Reports the result of a restart, and frees the error. */
void job_finish_restart(const struct instance *pg, struct hf_error *error);
/* Kills the job and the programs that it runs, except for the server. */
void job_end(const struct instance *pg);

#endif
