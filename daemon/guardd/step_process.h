/* step_process.h - the processes of prepare and announce steps: starts and kills them, and logs how they end.
 */
#ifndef GUARDD_STEP_PROCESS_H
#define GUARDD_STEP_PROCESS_H

#include "daemon/guard/step_runner.h"
#include "daemon/guardd/loop.h"

/* Calls step_runner_ended() when the process has ended, or at once if it cannot be started. */
void step_process_start(struct loop *loop, struct step_runner *runner, struct step_job *job);
void step_process_kill(const struct step_job *job, bool timed_out);
/* Kills the steps that an earlier daemon left running when it crashed. */
void step_process_kill_orphans(void);

#endif
