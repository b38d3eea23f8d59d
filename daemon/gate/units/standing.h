/* standing.h - the standing gate, which silences a gated unit that the cluster has not started on this node.
 *
 * A drop-in puts the unit into its resource's slice, and makes it require a small service that closes the
 * slice's gate.  Both files are in /etc, so they also apply after a boot, before any daemon runs.  A start by
 * the cluster skips that service, and binds the gate to the lease. */
#ifndef HF_GATE_UNITS_STANDING_H
#define HF_GATE_UNITS_STANDING_H

#include "daemon/gate/units/list.h"
#include "lib/error.h"

/* Installs and removes standing gates until they match the list, and reloads systemd after a change. */
struct hf_error *standing_sync(const struct unit_list *units) HF_MUST_CHECK;
/* Closes the gate of the resource's slice, unless the cluster has bound it to a lease.  Restores a bound
 * gate that has been lost.  Fails if the unit is not in that slice. */
struct hf_error *standing_close(const char *resource, const char *unit) HF_MUST_CHECK;

#endif
