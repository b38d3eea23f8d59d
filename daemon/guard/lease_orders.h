/* lease_orders.h - the orders of `holdfast lease' and `holdfast drill'. Private to daemon/guard/. */
#ifndef GUARD_LEASE_ORDERS_H
#define GUARD_LEASE_ORDERS_H

#include "daemon/guard/guard.h"

/* Carries out GUARD_SET_LEASE or GUARD_DRILL, and answers it. */
void lease_orders_take(struct guard *guard, const struct guard_event *event);
/* Sends GUARD_LEASE to a client, or to all if client is NULL. */
void lease_orders_tell(struct guard *guard, const uint64_t *client);

#endif
