/* nameserver.h - the sockets around dns.h: UDP, and TCP for answers that are too long for it. */
#ifndef WEB_NAMESERVER_H
#define WEB_NAMESERVER_H

#include <qb/qbloop.h>

#include "web/core/dns.h"

struct nameserver;

/* Both sockets are bound, and do not block. */
struct nameserver *nameserver_new(qb_loop_t *loop, int udp, int tcp, const struct dns_zone *zone);

#endif
