/* addresses.h - the addresses that the guard protects, as the kernel has them: their gates, the gate's
 * programs on their interfaces, and the addresses themselves.  Does what the updates of daemon/guard/guard.h
 * say, and puts back what others take away.  Times are CLOCK_BOOTTIME, ns. */
#ifndef GUARDD_ADDRESSES_H
#define GUARDD_ADDRESSES_H

#include "daemon/guard/guard.h"
#include "daemon/guardd/errands.h"
#include "daemon/guardd/gate.h"
#include "daemon/guardd/network.h"

struct addresses;

/* `protected' or `fault' of one has changed. */
typedef void addresses_handler(void *context, const struct guard_address *address);

/* gate, network and errands outlive it. */
struct addresses *addresses_new(struct gate *gate, struct network *network, struct errands *errands,
                                addresses_handler *handler, void *context);
/* Leaves gates and addresses as they are.  NULL is fine. */
void addresses_free(struct addresses *addresses);

/* First its entry in the gate, then the gate on its interface and on outer, by which clients reach it, too:
 * the parent of a macvlan, or the interface for adverts.  inherited: it may be on its interface already. */
void addresses_protect(struct addresses *addresses, const struct guard_address *address, const char *outer,
                       bool inherited);

/* These are for addresses that are protected. */
void addresses_unprotect(struct addresses *addresses, const struct gate_address *key);
/* An error if the gate did not open. */
struct hf_error *addresses_open(struct addresses *addresses, const struct gate_address *key, int64_t until,
                                int64_t now) HF_MUST_CHECK;
/* An error unless it is certain that nothing answers for it any more. */
struct hf_error *addresses_shut(struct addresses *addresses, const struct gate_address *key) HF_MUST_CHECK;
void addresses_announce(struct addresses *addresses, const struct gate_address *key, unsigned times,
                        int64_t now);

/* The name of the interface that it is on; NULL if it is not protected.  Borrowed. */
const char *addresses_interface(const struct addresses *addresses, const struct gate_address *key);
/* Whether it is protected on this interface. */
bool addresses_is_on(const struct addresses *addresses, const struct gate_address *key, int ifindex);

/* Mends what is not as ordered; an error if a gate stays so.  Waits for rtnl only where something has
 * changed. */
struct hf_error *addresses_check(struct addresses *addresses, int64_t now) HF_MUST_CHECK;
/* More than GUARD_ADDRESSES_FEW follow their gates in slices, between which leases are renewed: whether some
 * have yet to. */
bool addresses_have_backlog(const struct addresses *addresses);
/* Those that a route needs go on their interfaces now. */
void addresses_hurry_for(struct addresses *addresses, const struct vip_route *route, int64_t now);
/* The next slice, and announcements of an address that was put back: when that is due, and doing it. */
int64_t addresses_deadline(const struct addresses *addresses);
void addresses_tick(struct addresses *addresses, int64_t now);
/* Logs the addresses that an earlier guard armed, and that no order names. */
void addresses_log_stale(const struct addresses *addresses);

#endif
