/* addresses.h - the kernel state of the protected addresses: gate entries, attached programs and the
 * addresses themselves.
 *
 * This module carries out the updates of daemon/guard/guard.h, and restores what other programs remove.
 * Times are CLOCK_BOOTTIME, in ns. */
#ifndef GUARDD_ADDRESSES_H
#define GUARDD_ADDRESSES_H

#include "daemon/guard/guard.h"
#include "daemon/guardd/blocking_calls.h"
#include "daemon/guardd/gate.h"
#include "daemon/guardd/network.h"

struct addresses;

/* Called when an address's `protected' or `fault' has changed. */
typedef void addresses_handler(void *context, const struct gate_address *key,
                               const struct guard_address *address);

/* gate, network, loop and errands outlive it. */
struct addresses *addresses_new(struct gate *gate, struct network *network, struct loop *loop,
                                struct blocking_calls *errands, addresses_handler *handler, void *context);
/* Leaves gates and addresses as they are.  NULL is fine. */
void addresses_free(struct addresses *addresses);

/* Creates the address's gate entry, then attaches the gate to its interface and to outer.  outer also carries
 * client traffic: it is a macvlan's parent, or the advert interface.  update is GUARD_DO_PROTECT. */
void addresses_protect(struct addresses *addresses, const struct guard_update *update, const char *outer);

/* The following functions require a protected address. */
/* Ties the forwarding on the address's interface to its gate, and likewise on parent, which differs for a
 * macvlan.  NULL ends that. */
void addresses_forward(struct addresses *addresses, const struct gate_address *key, const char *parent);
void addresses_unprotect(struct addresses *addresses, const struct gate_address *key);
/* Takes over the route that an earlier guard may have exported. */
void addresses_inherit_route(struct addresses *addresses, const struct gate_address *key);
/* An error if the gate did not open.  The address has a route with this metric for as long as it is assigned
 * (proto/guard/bgp.h). */
struct hf_error *addresses_open(struct addresses *addresses, const struct gate_address *key, int64_t until,
                                uint32_t metric, int64_t now) HF_MUST_CHECK;
/* Returns an error unless the address is certain not to answer any more. */
struct hf_error *addresses_shut(struct addresses *addresses, const struct gate_address *key) HF_MUST_CHECK;
void addresses_announce(struct addresses *addresses, const struct gate_address *key, unsigned times,
                        int64_t now);

/* The name of the address's interface (borrowed), or NULL if the address is not protected. */
const char *addresses_interface(const struct addresses *addresses, const struct gate_address *key);
/* The key of an address (borrowed), or NULL if it is not protected on this interface. */
const struct gate_address *addresses_key_on(const struct addresses *addresses,
                                            const struct gate_address *address, int ifindex);

/* Repairs deviations from the orders, and fails if a gate stays wrong.  Waits for rtnl only after a
 * change. */
struct hf_error *addresses_check(struct addresses *addresses, int64_t now) HF_MUST_CHECK;
/* More than GUARD_ADDRESSES_FEW addresses are added and removed in slices, so that leases can be renewed in
 * between.  Returns whether such work is pending, or an address waits for the gate on all interfaces. */
bool addresses_have_backlog(const struct addresses *addresses);
/* Whether this node serves any address. */
bool addresses_any_open(const struct addresses *addresses, int64_t now);
/* Immediately adds the pending addresses that a route needs. */
void addresses_hurry_for(struct addresses *addresses, const struct vip_route *route, int64_t now);
/* The timer for slices and for announcements of restored addresses. */
int64_t addresses_deadline(const struct addresses *addresses);
void addresses_tick(struct addresses *addresses, int64_t now);
/* Logs the addresses that an earlier guard armed, and that no order names. */
void addresses_log_stale(const struct addresses *addresses);

#endif
