/* lock_setup.h - sets up the nodes as each other's lock servers.
 *
 * A thin shell around daemon/node/quorum/lock_servers.c.  It reports with NODE_SERVERS whether the guard
 * would use such servers and whether all are reachable, and carries out NODE_TAKE_SERVERS and
 * NODE_SERVE_LOCKS.  A thread does the file and socket work (lockfiles.h). */
#ifndef HF_LOCK_SETUP_H
#define HF_LOCK_SETUP_H

#include "daemon/holdfastd/corosync.h"
#include "daemon/holdfastd/guard.h"
#include "daemon/node/node.h"

struct lock_setup;

/* guard: outlives it.  step gets NODE_SERVERS, and NODE_TROUBLE if the nodes cannot be lock servers. */
struct lock_setup *lock_setup_start(qb_loop_t *loop, struct guard_side *guard,
                                    void (*step)(void *context, struct node_event *event), void *context);
/* NULL is fine. */
void lock_setup_stop(struct lock_setup *arrange);
/* The configured nodes; notice_ms as corosync_notice_ms() has it. */
void lock_setup_nodes(struct lock_setup *arrange, const struct corosync_node *nodes, int count,
                      uint32_t notice_ms);
/* Call after a report from the guard.  NULL is fine. */
void lock_setup_guard(struct lock_setup *arrange);
/* Carries out NODE_TAKE_SERVERS and NODE_SERVE_LOCKS. */
void lock_setup_perform(struct lock_setup *arrange, const struct node_effect *effect);

#endif
