/* hooks_process.h - the processes of hooks: starts and signals them, and logs how they end. */
#ifndef GUARDD_HOOKS_PROCESS_H
#define GUARDD_HOOKS_PROCESS_H

#include "daemon/guard/hooks_queue.h"
#include "daemon/guardd/loop.h"

#define HOOKS_SEARCH_PATH "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

enum { SHELL_CANNOT_EXECUTE = 126, SHELL_NOT_FOUND = 127 };

/* Carries out the step that hooks_next() has moved the job to.  The job is ended with its process. */
void hooks_process_step(struct loop *loop, struct hook_job *job);

#endif
