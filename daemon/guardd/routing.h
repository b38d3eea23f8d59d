/* routing.h - the routes and rules of VIPs, and which VIPs need each of them.
 *
 * A route or rule is in the kernel while at least one VIP needs it, and is restored when something else
 * removes it.  Times are CLOCK_BOOTTIME, ns. */
#ifndef GUARDD_ROUTING_H
#define GUARDD_ROUTING_H

#include "daemon/guard/guard.h"
#include "daemon/guardd/network.h"

struct routing;

/* Called at each check for a route or rule of this VIP that cannot be added.  It must not call routing_*().
 */
typedef void routing_handler(void *context, const char *vip, const char *text);

/* network outlives it.  handler may be NULL. */
struct routing *routing_new(struct network *network, routing_handler *handler, void *context);
/* Leaves routes and rules in the kernel.  NULL is fine. */
void routing_free(struct routing *routing);

/* Performs GUARD_DO_ROUTE or GUARD_DO_RULE.  A removal waits for routing_flush(), so that a VIP whose
 * parameters change keeps the routes that it still has. */
void routing_change(struct routing *routing, const struct guard_update *update, int64_t now);
void routing_flush(struct routing *routing);

/* Takes over what an earlier guard may have added for a VIP.  deadline is that of the VIP's gate, 0 if it was
 * shut.  The first check after the deadline removes what has not been added again by then. */
void routing_inherit(struct routing *routing, const struct vip_config *vip, int64_t deadline);

/* Restores what is missing.  It asks the kernel only after a change, or while something cannot be added. */
void routing_check(struct routing *routing, int64_t now);

#endif
