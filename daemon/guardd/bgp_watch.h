/* bgp_watch.h - the BGP watcher: a background process that tells the guard whether the routing daemon can
 * export each VIP (proto/guard/bgp.h).  It also withdraws the routes of a guard that hangs.
 *
 * The guard cannot wait for the routing daemon, and its sandbox denies access to that daemon's socket.  A
 * node has one watcher for all VIPs.  The agent starts it, and each monitor action starts another if it has
 * died.
 *
 * socket is the guard's socket, or NULL for the usual one. */
#ifndef GUARDD_BGP_WATCH_H
#define GUARDD_BGP_WATCH_H

#include "lib/error.h"

/* Tells the guard the current condition of one VIP. */
struct hf_error *bgp_watch_report(const char *socket, const char *id) HF_MUST_CHECK;
/* Starts a watcher unless one is running. */
struct hf_error *bgp_watch_ensure(const char *socket) HF_MUST_CHECK;
/* Runs as the watcher until the guard has no such VIP left.  Returns at once if a watcher is running. */
struct hf_error *bgp_watch_run(const char *socket) HF_MUST_CHECK;

#endif
