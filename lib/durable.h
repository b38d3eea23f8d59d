/* durable.h - atomic and durable replacement of files. */
#ifndef HOLDFAST_LIB_DURABLE_H
#define HOLDFAST_LIB_DURABLE_H

#include <stddef.h>
#include <sys/types.h>

/* Replaces the file atomically, even across a power cut.  A group of -1 keeps a new file's default.  Returns
 * 0 or errno.  After an error the old file remains, unless only the final directory sync failed. */
int hf_replace_file(const char *path, const void *bytes, size_t length, mode_t mode, gid_t group);

/* Syncs the directory that contains path, which makes changes to its entries durable.  Returns 0 or errno. */
int hf_sync_folder_of(const char *path);

#endif
