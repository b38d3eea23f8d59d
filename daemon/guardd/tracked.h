/* tracked.h - access to what a VIP's watcher tracks: commands, files and processes. */
#ifndef GUARDD_TRACKED_H
#define GUARDD_TRACKED_H

#include "proto/guard/track.h"
#include "lib/child.h"

/* Starts the entry's command as its user.  The caller reads and closes the child's descriptors. */
struct hf_error *tracked_start(const struct track_entry *entry, struct hf_child *child) HF_MUST_CHECK;
/* Fails if the command's program or user does not exist on this machine. */
struct hf_error *tracked_check(const struct track_entry *entry) HF_MUST_CHECK;

enum tracked_content { TRACKED_NUMBER, TRACKED_EMPTY, TRACKED_OUT_OF_RANGE };

/* A missing file, and text that does not begin with a number, count as 0. */
enum tracked_content tracked_read_file(const struct track_entry *entry, int64_t *number);
/* Writes the initial number, if the entry asks for it.  starting: the VIP is starting, not reloading. */
struct hf_error *tracked_prepare_file(const struct track_entry *entry, bool starting) HF_MUST_CHECK;

/* Returns the number of matching processes.  *first is one of them, or 0. */
int32_t tracked_count_processes(const struct track_entry *entry, pid_t *first);

#endif
