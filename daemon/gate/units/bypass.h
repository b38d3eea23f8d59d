/* bypass.h - finds out, before a unit is gated, whether some of its traffic would bypass the gate. */
#ifndef HF_GATE_UNITS_BYPASS_H
#define HF_GATE_UNITS_BYPASS_H

#include "proto/systemd/bus.h"

/* Examines the service's socket units, its parts, and its processes if it runs.  Returns a clause that can
 * follow "because", or NULL.  The caller frees it. */
char *bypass_find(sd_bus *bus, const char *unit);

#endif
