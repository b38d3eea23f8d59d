/* tracked_check.h - runs one entry of a VIP's track_check in `holdfast-checkd watch', for the VIP's watcher.
 */
#ifndef GUARDD_TRACKED_CHECK_H
#define GUARDD_TRACKED_CHECK_H

#include "lib/child.h"
#include "lib/error.h"
#include "proto/checkd/watch.h"

/* The caller reads and closes the child's descriptors. */
struct hf_error *tracked_check_start(const char *check, struct hf_child *child) HF_MUST_CHECK;
/* Reads what the child has printed, and closes *fd at its end.  Returns false if that is no complete report.
 * Otherwise *report is the last one, and points into text. */
bool tracked_check_read(int *fd, char *text, size_t size, struct check_report *report);

#endif
