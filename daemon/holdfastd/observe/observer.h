/* observer.h - watches this machine, and gives the node its facts as NODE_FACTS events.
 *
 * Once a second, the observer polls what costs only a few system calls. Calls that may block run in a thread.
 * Everything else is the job of holdfast-facts, which runs after a change and every few minutes. */
#ifndef HF_HOLDFASTD_OBSERVE_OBSERVER_H
#define HF_HOLDFASTD_OBSERVE_OBSERVER_H

#include <qb/qbloop.h>

#include "daemon/holdfastd/corosync.h"
#include "daemon/holdfastd/tickle.h"
#include "daemon/node/node.h"

struct observer;

struct observer *observer_start(qb_loop_t *loop, const struct node *node, const struct corosync *corosync,
                                const struct tickle_process *tickle,
                                void (*step)(void *context, struct node_event *event), void *context);
/* Sets the nodes of corosync's configuration. */
void observer_set_nodes(struct observer *observer, const struct corosync_node *nodes, int count);
/* Sets the VIPs to probe, in the format of vip_probe.h, or NULL for none. */
void observer_set_vips(struct observer *observer, const char *targets);
/* Examines the machine and its proxies again, so that the status agrees with a check that has just done so.
 */
void observer_refresh(struct observer *observer);
/* Accepts NULL. */
void observer_stop(struct observer *observer);

#endif
