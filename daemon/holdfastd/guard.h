/* guard.h - holdfastd's side of the guard: locks that the node wants, what is owned, the VIPs, the watchdog's
 * heartbeat.
 *
 * A thin shell around proto/guard/client.h: what the guard says becomes node events, what the node wants
 * becomes orders.  Where guard.conf names no lock servers there are no locks. */
#ifndef HF_HOLDFASTD_GUARD_H
#define HF_HOLDFASTD_GUARD_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct guard_side;

/* config: the guard's file, which need not be there.  step gets NODE_LOCK, NODE_OWN_LOCKS, NODE_VIPS and
 * NODE_WATCHDOG_NEWS events from guard_side_start() on: the first at once, so that nobody takes a node with lock
 * servers for one without. */
struct guard_side *guard_side_open(qb_loop_t *loop, const char *config,
                                   void (*step)(void *context, struct node_event *event), void *context);
/* extended gets what was left of a lease each time it was extended, ms. */
void guard_side_measure(struct guard_side *side, void (*extended)(void *context, int64_t left_ms));
/* measured gets the pauses and round trips that the guard reports. */
struct guard_delays;
void guard_side_report_delays(struct guard_side *side,
                              void (*measured)(void *context, const struct guard_delays *delays));
/* Once there is a node. */
void guard_side_start(struct guard_side *side);
/* Starts the guard's unit whenever the guard is absent.  systemd would delay that until holdfastd has stopped. */
void guard_side_keep_running(struct guard_side *side);
/* What the guard's file calls this node, and the cluster; NULL if there is none. */
const char *guard_side_node(const struct guard_side *side);
const char *guard_side_cluster(const struct guard_side *side);
/* What the guard has reported; NULL if there is no guard. */
const struct guard_status *guard_side_status(const struct guard_side *side);
/* The lock server beside the nodes, and the file with the key that it has; NULL if there is none. */
const char *guard_side_arbiter(const struct guard_side *side);
const char *guard_side_arbiter_key(const struct guard_side *side);

/* By what right the guard that runs lets an address be served. */
enum guard_side_right {
    GUARD_SIDE_OTHER, /* it is not there, is of an earlier release, or guard.conf says which right it is */
    GUARD_SIDE_TAKES, /* quorum, until there are lock servers */
    GUARD_SIDE_ARRANGED, /* leases of the lock servers that the nodes are (daemon/node/quorum/lock_servers.c) */
};
enum guard_side_right guard_side_right(const struct guard_side *side);
/* Whether guard.conf has lock servers of its own, or wants none. */
bool guard_side_has_own_right(const struct guard_side *side);
/* The file with the arranged servers is there: the guard is to use them. */
void guard_side_take_servers(struct guard_side *side);
/* NULL is fine, here and below. */
void guard_side_close(struct guard_side *side);

void guard_side_want(struct guard_side *side, const char *lock, uint32_t rank, bool standing_by);
void guard_side_node_lease(struct guard_side *side, const struct node_lease_order *order);
void guard_side_unwant(struct guard_side *side, const char *lock);
/* What node.h's effects NODE_VIP_PRIORITY, NODE_QUORATE and NODE_HINT say. */
void guard_side_priority(struct guard_side *side, const char *vip, unsigned priority, unsigned rank,
                         unsigned flags);
void guard_side_quorum(struct guard_side *side, bool quorate, uint32_t notice_ms);
void guard_side_hint(struct guard_side *side, const char *node, bool fenced);
/* And NODE_SERVE_ALONE. */
void guard_side_serve_alone(struct guard_side *side, bool active, uint64_t term);
/* And NODE_REVOKE. */
void guard_side_revoke(struct guard_side *side, const char *node, const struct node_boot *boot);
/* And NODE_TEST_GUARD. */
void guard_side_test(struct guard_side *side);
/* To be said after each step; what is new goes to the guard at once. */
void guard_side_duty(struct guard_side *side, struct node_duty duty);

#endif
