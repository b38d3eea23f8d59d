/* watcher.h - reports when units become active or inactive.  It sleeps until systemd sends a signal. */
#ifndef HF_GATE_UNITS_WATCHER_H
#define HF_GATE_UNITS_WATCHER_H

#include <stdbool.h>

#include "daemon/gate/units/list.h"

/* Prints the lines of proto/systemd/watch.h, and returns when standard output has no reader any more.
 * Calls reloaded after each reload of systemd, until it returns false.  It may be NULL. */
void watcher_run(const struct unit_list *units, bool (*reloaded)(const struct unit_list *units));

#endif
