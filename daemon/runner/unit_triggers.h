/* unit_triggers.h - stops the sockets, timers and path units that would start a stopped unit again. */
#ifndef HF_RUNNER_UNIT_TRIGGERS_H
#define HF_RUNNER_UNIT_TRIGGERS_H

#include "proto/systemd/bus.h"

/* Skips the triggers that the cluster runs here.  The unit's next start also starts the stopped ones.  root
 * is systemd's directory for runtime units. */
void unit_triggers_stop(sd_bus *bus, const char *root, const char *unit);

#endif
