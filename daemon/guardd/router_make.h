/* router_make.h - a router comes, is changed and goes: its VRID, its halves with their configuration, a gate
 * for each of its addresses. */
#ifndef GUARDD_VIP_MAKE_H
#define GUARDD_VIP_MAKE_H

#include "daemon/guardd/routers-private.h"

/* Why there can be no such router, the caller's, or NULL: then it is there, as BACKUP or as MASTER with a set
 * that serves already.  take_up: it was there in an earlier life of this guard. */
char *router_add(struct routers *routers, const struct vip_config *order, bool take_up, int64_t now);
/* Whether a router stays with its lock and its group under another order. */
bool router_keeps_set(const struct router *router, const struct vip_config *order);
/* Another order for one that is there: it goes on as it was told, or (refused) as it was.  One that serves
 * has to keep its set.  Returns why not, the caller's, or NULL; router may be freed. */
char *router_change(struct routers *routers, struct router *router, const struct vip_config *order,
                    int64_t now);
/* Ends and frees a router that serves no longer, and its set with the last one. */
void router_end(struct routers *routers, struct router *router, int64_t now);
/* Another router of this guard with the same VRID where it matters; borrowed, or NULL. */
const struct router *router_vrid_taken(const struct routers *routers, const struct vip_config *order,
                                       uint8_t vrid);

#endif
