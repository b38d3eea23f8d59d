/* leftovers.h - predicts what a stop of a unit would leave running.
 *
 * Each function returns a clause that can follow "because", or NULL.  The caller frees it. */
#ifndef HF_GATE_UNITS_LEFTOVERS_H
#define HF_GATE_UNITS_LEFTOVERS_H

#include "proto/systemd/bus.h"

/* Finds a service whose KillMode spares some of its processes. */
char *leftovers_find_processes(sd_bus *bus, const char *unit);
/* Finds the units that a target starts, but does not stop. */
char *leftovers_find_units(sd_bus *bus, const char *unit);

#endif
