/* cgroup.h - the cgroups of gated resources.  A path is relative to the mount point, as in /proc/PID/cgroup.
 */
#ifndef HF_GATE_CGROUP_H
#define HF_GATE_CGROUP_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/error.h"

#define CGROUP_MOUNT "/sys/fs/cgroup"
/* An empty cgroup in a slice whose gate is attached.  It disappears together with the gate. */
#define CGROUP_BOUND_MARK "bound"

/* Returns an error unless the machine uses cgroup v2 only. */
struct hf_error *cgroup_check(void) HF_MUST_CHECK;

/* The caller frees these results.  The cgroup of a process is NULL if the process has exited. */
char *cgroup_of_process(pid_t pid);
/* An agent's resource gets a child of the agent runner's cgroup, and a unit gets a slice. */
char *cgroup_for_resource(const char *resource, bool is_unit);

bool cgroup_contains(const char *path, const char *descendant);
/* Whether the cgroup or a descendant has a process. */
bool cgroup_is_populated(const char *path);
struct hf_error *cgroup_create(const char *path) HF_MUST_CHECK;
/* Returns a descriptor, or -1. */
int cgroup_open(const char *path);
/* Like cgroup_open(), and waits until no other process is changing the cgroup's gate. */
int cgroup_open_locked(const char *path);
/* Does nothing if processes remain. */
void cgroup_remove(const char *path);
/* Like fork(), but the child begins its life in the cgroup. */
pid_t cgroup_fork(int cgroup);

#endif
