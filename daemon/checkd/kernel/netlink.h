/* netlink.h - the generic netlink socket and the timer that drive request_queue.h.
 *
 * Never blocks.  The requests of one loop iteration are sent together, and an error is reported with the
 * change that caused it.  If answers are lost or the module is reloaded, the socket is reopened and the
 * lost() hook is called. */
#ifndef HF_CHECKD_KERNEL_NETLINK_H
#define HF_CHECKD_KERNEL_NETLINK_H

#include <qb/qbloop.h>

#include "daemon/checkd/kernel/request_queue.h"

struct netlink;

/* HF_REFUSED: this kernel has no IPVS, and the module cannot be loaded. */
struct hf_error *netlink_open(qb_loop_t *loop, const struct request_queue_hooks *hooks, void *context,
                              struct netlink **kernel) HF_MUST_CHECK;
/* Accepts NULL. */
void netlink_close(struct netlink *kernel);

void netlink_change(struct netlink *kernel, enum table_change change, const struct table_service *service,
                    const struct table_server *server);
/* Requests the whole table.  The result includes the changes queued so far. */
void netlink_read(struct netlink *kernel);
/* Nothing is queued or unanswered. */
bool netlink_idle(const struct netlink *kernel);

#endif
