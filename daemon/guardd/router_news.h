/* router_news.h - what is reported of routers: news when something changed, everything when asked
 * (routers_describe()). */
#ifndef GUARDD_VIP_NEWS_H
#define GUARDD_VIP_NEWS_H

#include "daemon/guardd/routers-private.h"

/* Tells clients about every router that changed since it was told of last. */
void routers_tell_news(struct routers *routers, int64_t now);

#endif
