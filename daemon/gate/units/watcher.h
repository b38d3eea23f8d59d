/* watcher.h - reports when units become active or inactive.  It sleeps until systemd sends a signal. */
#ifndef HF_GATE_UNITS_WATCHER_H
#define HF_GATE_UNITS_WATCHER_H

#include "daemon/gate/units/list.h"

/* Prints the lines of proto/systemd/watch.h, and returns when standard output has no reader any more. */
void watcher_run(const struct unit_list *units);

#endif
