/* port_responder.h - answers a load balancer's health checks on a VIP's probe port.
 *
 * It accepts TCP connections on all local addresses, and answers any request with the HTTP status 200.
 * It never looks at what it receives.  A thread without real-time priority does the work, so that a
 * flood of connections cannot delay a lease. */
#ifndef GUARDD_PORT_RESPONDER_H
#define GUARDD_PORT_RESPONDER_H

#include <stdint.h>

struct port_responder;

/* Returns 0 or errno. */
int port_responder_start(uint16_t port, struct port_responder **responder);
/* Closes the port immediately, and does not wait for the thread.  NULL is fine. */
void port_responder_stop(struct port_responder *responder);

#endif
