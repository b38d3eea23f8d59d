/* forwarding.h - the interfaces of a gateway, which forward packets only while a VIP's gate is open.
 *
 * The kernel compares the VIP's deadline with the clock for each forwarded packet, so a renewal costs nothing
 * extra and a frozen guard changes nothing.  The gate's map also records whether the guard has enabled IPv4
 * forwarding on the interface, so that any later guard can restore the setting. */
#ifndef GUARDD_FORWARDING_H
#define GUARDD_FORWARDING_H

#include "daemon/guardd/gate.h"
#include "daemon/guardd/network.h"

/* Ties the interface's forwarding to the gate of vip, and then enables it for IPv4 if enable is true. */
struct hf_error *forwarding_govern(struct gate *gate, struct network *network, int ifindex,
                                   const struct gate_address *vip, bool enable) HF_MUST_CHECK;
/* Restores the interface's earlier setting, and then unties it.  The interface may be gone. */
void forwarding_release(struct gate *gate, struct network *network, int ifindex);
void forwarding_release_all(struct gate *gate, struct network *network);

#endif
