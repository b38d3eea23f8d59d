/* proxy_process.h - looks at the processes of a proxy that an agent of Holdfast has started. */
#ifndef HF_HOLDFASTD_OBSERVE_PROXY_PROCESS_H
#define HF_HOLDFASTD_OBSERVE_PROXY_PROCESS_H

#include "daemon/node/node.h"

/* Returns the process group in the agent's pid file, or 0. */
int proxy_process_group(const char *pid_file);
/* Returns PROXY_GONE or PROXY_RUNS.  With look_for_hang, returns PROXY_STUCK if the newest worker is neither
 * running nor waiting for clients. */
enum node_proxy_state proxy_process_state(int group, bool look_for_hang);
/* Returns whether a worker is neither running nor waiting for clients. */
bool proxy_process_is_stuck(long pid);
/* Returns whether a signal or a debugger has stopped the process. */
bool proxy_process_is_stopped(long pid);
/* Returns whether the master has workers, and each of them is running or waiting for clients. */
bool proxy_process_has_ready_workers(int group);
/* Visits the processes of the group until visit() returns false.  Returns whether it has seen all of them.
 * This takes time on a machine with many processes. */
bool proxy_process_each_member(int group, bool (*visit)(long pid, void *context), void *context);
/* Returns 0 if the process has no child. */
long proxy_process_newest_child(long pid);

#endif
