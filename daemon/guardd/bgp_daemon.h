/* bgp_daemon.h - asks the node's BIRD or FRR about its sessions and routes, through its control socket. */
#ifndef GUARDD_BGP_DAEMON_H
#define GUARDD_BGP_DAEMON_H

#include "daemon/guard/bgp_replies.h"

struct bgp_daemon;

/* Connects, and reads the state of the sessions.  The result is never NULL, even if no daemon runs. */
struct bgp_daemon *bgp_daemon_open(void);
void bgp_daemon_close(struct bgp_daemon *daemon);

/* BGP_READY if there is a session for each address family of the VIP, or else the reason. */
enum bgp_condition bgp_daemon_readiness(const struct bgp_daemon *daemon, const struct vip_config *vip);
/* Whether the owner's routes are exported.  Without an answer, the result is BGP_READY. */
enum bgp_condition bgp_daemon_export(struct bgp_daemon *daemon, const struct vip_config *vip, uint64_t token);

#endif
