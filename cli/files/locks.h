/* locks.h - the lock files of one node. The kernel releases a lock when its holder dies.
 *
 *   steps   held while a process changes the managed files
 *   push    held by a command for its whole push; contains the stamp that it is installing
 *   job-ID  held by a step that runs in the background; contains its result afterwards */
#ifndef HF_CLI_FILES_LOCKS_H
#define HF_CLI_FILES_LOCKS_H

#include <stdbool.h>

#include "cli/files/manifest.h"
#include "proto/files.h"

/* A command that shows no sign of life for this long counts as dead. */
enum { FILES_SILENCE_S = 90 };

/* Returns a descriptor, or -1 with errno. */
int file_lock_take(const char *name, bool wait);
/* Sets *lock to -1. Also for HF_CLEANUP. */
void file_lock_release(int *lock);
/* Replaces the contents. Returns false with errno. */
bool file_lock_write(int lock, const char *text);
/* Whether a command on this node holds the lock `push' and has touched it recently. */
bool file_lock_is_pushing(struct stamp *stamp);

#endif
