/* unit_phase.h - tells a unit that someone is restarting from one that has stopped. */
#ifndef HF_RUNNER_UNIT_PHASE_H
#define HF_RUNNER_UNIT_PHASE_H

#include "proto/systemd/bus.h"

enum unit_phase {
    UNIT_ACTIVE,
    UNIT_RESTARTING, /* systemd has a job that will start it */
    UNIT_UPGRADING,  /* it has stopped cleanly while a package manager is at work */
    UNIT_STOPPING,   /* it has crashed or is being stopped, and will stay down */
    UNIT_OTHER,      /* or systemd did not answer */
};

enum unit_phase unit_phase(sd_bus *bus, const char *unit);
/* Whether systemd is cleaning up after a service that has failed in its start or just after it. */
bool unit_has_failed_to_start(sd_bus *bus, const char *unit);
/* Whether the service's own process and its commands have ended, and systemd has waited this long for other
 * processes, which it will kill in the end. */
bool unit_awaits_orphans(sd_bus *bus, const char *unit, int64_t for_ms);
/* Whether a process that should have ended has outlived its service.  That happens with SendSIGKILL=no or
 * KillMode=none, or if it hangs in the kernel. */
bool unit_is_abandoned(sd_bus *bus, const char *unit);
/* Whether a failed unit is a service without a process of its own, and has failed in its stop.  Such a unit
 * controls something that runs elsewhere, such as a container, and that may still be running. */
bool unit_stop_command_failed(sd_bus *bus, const char *unit);
bool unit_has_start_job(sd_bus *bus, const char *unit);
bool unit_has_stop_job(sd_bus *bus, const char *unit);
/* Whether it has a job that begins with a stop, as a restart does. */
bool unit_is_to_go_down(sd_bus *bus, const char *unit);

#endif
