/* unit_unload.h - makes systemd forget the drop-in of a stopped unit, without delaying any stop.
 *
 * systemd unloads most stopped units by itself.  It keeps one that has failed, or that another unit refers
 * to. A transient service then reloads systemd once, when no unit has been stopped for a while.
 *
 * root is systemd's directory for runtime units. */
#ifndef HF_RUNNER_UNIT_UNLOAD_H
#define HF_RUNNER_UNIT_UNLOAD_H

#include "proto/systemd/bus.h"

/* The service runs holdfast-systemd with this argument. */
#define UNIT_UNLOAD_ARGUMENT "--reload-when-idle"

/* Follows every stop.  had_drop_in is whether the stop has removed one. */
void unit_unload_later(sd_bus *bus, const char *root, const char *unit, bool had_drop_in);
/* The work of the service.  Returns its exit code. */
int unit_unload_when_idle(const char *root);

#endif
