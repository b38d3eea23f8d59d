/* settings.h - reads guard.conf, and keeps a mistake in it from ending a node lease.
 *
 * A guard that does not come back after a restart stops its node's resources, or has the machine reset.  Each
 * guard therefore leaves a copy of its file in /run, on which the next one can fall back. */
#ifndef HF_GUARDD_SETTINGS_H
#define HF_GUARDD_SETTINGS_H

#include "proto/conf/guard_conf.h"

/* Reads the file.  If it is this machine's own, its node name and its keys are checked too. */
struct hf_error *settings_check(const char *path, struct guard_config *config) HF_MUST_CHECK;
/* The same, for a guard that starts.  If the check fails while the previous guard's node lease lasts, config
 * gets that guard's settings, and *ignored gets the error. */
struct hf_error *settings_load(const char *path, struct guard_config *config,
                               struct hf_error **ignored) HF_MUST_CHECK;

#endif
