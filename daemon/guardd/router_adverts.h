/* router_adverts.h - packets out and in: adverts to the group or to each peer; what is heard from other
 * masters, and from somebody else's virtual router with our VRID. */
#ifndef GUARDD_VIP_ADVERTS_H
#define GUARDD_VIP_ADVERTS_H

#include "daemon/guardd/routers-private.h"

/* priority 0: it resigns.  What cannot be sent is logged once. */
void router_send_advert(struct routers *routers, struct router_half *half, uint8_t priority, int64_t now);

/* Notes what others do wrong, or what went wrong once; logged when it is new. */
void router_warn(struct routers *routers, struct router *router, const char *text, int64_t now);

#endif
