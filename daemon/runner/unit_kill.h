/* unit_kill.h - kills a unit and its parts through their cgroups, for when systemd does not answer.
 *
 * root is systemd's directory for runtime units. */
#ifndef HF_RUNNER_UNIT_KILL_H
#define HF_RUNNER_UNIT_KILL_H

#include <stdint.h>
#include <sys/types.h>

#include "proto/systemd/bus.h"

/* Notes the parts of a running unit, because only systemd knows them. */
void unit_kill_prepare(sd_bus *bus, const char *root, const char *unit);
void unit_kill_forget(const char *root, const char *unit);

void unit_kill_now(const char *root, const char *unit);
/* Starts a process that kills the unit at a time of hf_monotonic_ms(), even if the caller is blocked then.
 * Returns its id, or -1. */
pid_t unit_kill_at(const char *root, const char *unit, int64_t time);
/* Ends that process, if there is one. */
void unit_kill_cancel(pid_t *killer);

#endif
