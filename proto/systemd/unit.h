/* unit.h - the names of systemd units, and what Holdfast's programs agree on about them.  Pure. */
#ifndef HF_PROTO_SYSTEMD_UNIT_H
#define HF_PROTO_SYSTEMD_UNIT_H

#include <stdbool.h>

/* UNIT_RUNTIME_DIRECTORY/UNIT.d/UNIT_DROP_IN exists while the cluster runs the unit on this node. */
#define UNIT_RUNTIME_DIRECTORY "/run/systemd/system"
#define UNIT_DROP_IN "50-holdfast.conf"

/* holdfastd sets this parameter for the stop of a unit that the cluster did not start.  The agent runner
 * passes it to holdfast-systemd as the variable. */
#define UNIT_STRAY_PARAM "CRM_meta_stray"
#define UNIT_STRAY_VARIABLE "HOLDFAST_STRAY"
/* For a stop that must not be late, the time in ms after which the unit's processes are killed. */
#define UNIT_KILL_PARAM "CRM_meta_kill_after"
#define UNIT_KILL_VARIABLE "HOLDFAST_KILL_AFTER_MS"
/* The timeout of a recurring monitor, a start or a stop, in ms. */
#define UNIT_TIMEOUT_VARIABLE "HOLDFAST_TIMEOUT_MS"

/* Appends .service unless the name has the suffix of a unit type.  The caller frees the result. */
char *unit_name(const char *agent);
/* Whether systemd accepts the characters of the name. */
bool unit_name_is_valid(const char *name);
bool unit_is_service(const char *unit);
bool unit_is_target(const char *unit);
/* Whether it is a socket, timer or path unit. */
bool unit_is_trigger(const char *unit);

#endif
