/* units.h - the systemd units that this machine needs in its role as a node or an arbiter. */
#ifndef HF_SETUP_UNITS_H
#define HF_SETUP_UNITS_H

#include "lib/buf.h"
#include "lib/error.h"

enum units_action { UNITS_START, UNITS_STOP, UNITS_RESTART, UNITS_ENABLE, UNITS_DISABLE };

/* Applies the action, and appends the names of the affected units to `names', which may be NULL.
 *
 * On a node, UNITS_STOP and UNITS_DISABLE spare the guard and the lock server, because the other nodes may
 * need this machine's vote. Stopping waits until the resources have moved. */
struct hf_error *units_apply(enum units_action action, struct hf_buf *names) HF_MUST_CHECK;

#endif
