/* unit_parts.h - the units that systemd stops together with a unit, directly or through others.
 *
 * Unless they are ordered after it, the unit's own stop job ends while they are still running. */
#ifndef HF_RUNNER_UNIT_PARTS_H
#define HF_RUNNER_UNIT_PARTS_H

#include "proto/systemd/bus.h"

/* Whether one of them has not finished its stop. */
bool unit_parts_are_stopping(sd_bus *bus, const char *unit);
/* Sends SIGKILL to all processes of those that have not. */
void unit_parts_kill(sd_bus *bus, const char *unit);

#endif
