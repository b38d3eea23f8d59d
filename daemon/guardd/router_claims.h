/* router_claims.h - machines that are none of the cluster's and answer for a router's address.
 *
 * They are asked for when a router comes, and until another node is heard as MASTER: an address that is taken
 * is not taken by us.  Who takes over from a master does not ask first, and loses no time; while a router
 * serves it asks now and then, and says so. */
#ifndef GUARDD_VIP_CLAIMS_H
#define GUARDD_VIP_CLAIMS_H

#include "daemon/guardd/routers-private.h"

/* Asks anew, if it is time to. */
void router_ask_claims(struct routers *routers, struct router *router, int64_t now);
/* Whether somebody has the address of one that does not serve; then text says who. */
bool router_is_claimed(const struct routers *routers, const struct router *router, int64_t now,
                       char text[GUARD_TEXT_MAX + 1]);

#endif
