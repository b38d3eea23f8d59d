/* stuck.h - remembers the processes of a killed operation, which may be stuck in the kernel.
 *
 * An umount that waits for its disk survives SIGKILL.  The mount point is gone by then, so the agent reports
 * that the file system has stopped, although it still writes when the disk returns.  The notes are files, so
 * they outlast the runner. */
#ifndef HF_RUNNER_STUCK_H
#define HF_RUNNER_STUCK_H

#include <sys/types.h>

/* Records a process group that has just been sent SIGKILL, if its task changes the resource's state. */
void runner_stuck_note(const char *resource, const char *task, pid_t group);
/* Returns a reason with a hint if a process of the resource's recorded groups has not exited, or NULL.
 * The caller frees the result. */
char *runner_stuck_find(const char *resource);

#endif
