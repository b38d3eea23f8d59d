/* hidden_mount.h - finds a file system that its agent takes for unmounted, although the kernel still uses it.
 *
 * The agent Filesystem and systemd read only their own mount table.  After `umount -l', or if a container has
 * inherited the mount, processes can keep writing to a disk that is not in that table.  sysfs lists a file
 * system for as long as anything uses it, and reading sysfs never waits for the disk. */
#ifndef HF_RUNNER_HIDDEN_MOUNT_H
#define HF_RUNNER_HIDDEN_MOUNT_H

#include "daemon/operation/operation.h"

/* Records the disk that the call's resource has mounted, if any.  The note is a file, so it outlasts the
 * runner. */
void runner_hidden_mount_note(const struct operation *call);
/* Returns a reason with a hint if the resource's disk is in use although its mount has gone, or NULL.
 * The caller frees the result. */
char *runner_hidden_mount_find(const struct operation *call);

#endif
