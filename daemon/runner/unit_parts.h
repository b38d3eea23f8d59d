/* unit_parts.h - the units that must stop together with a unit, directly or through others.
 *
 * systemd stops most of them, but the unit's own stop job can end while they are still running.  It does not
 * stop the services that a socket, timer or path unit has triggered.
 *
 * root is systemd's directory for runtime units. */
#ifndef HF_RUNNER_UNIT_PARTS_H
#define HF_RUNNER_UNIT_PARTS_H

#include "proto/systemd/bus.h"
#include "proto/systemd/relations.h"

/* Whether a part has not finished its stop, or still needs one. */
bool unit_parts_remain(sd_bus *bus, const char *root, const char *unit);
/* Begins the stops that systemd omits.  Returns whether a part remains. */
bool unit_parts_stop(sd_bus *bus, const char *root, const char *unit);
/* Sends SIGKILL to all processes of the remaining parts. */
void unit_parts_kill(sd_bus *bus, const char *root, const char *unit);
/* Returns a running unit, followed by the names or patterns of the units that a stop would end with it.  The
 * set is empty if systemd did not answer. */
struct unit_set unit_parts_foresee(sd_bus *bus, const char *root, const char *unit);

#endif
