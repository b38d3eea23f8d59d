/* proxy_watch.h - looks at the local HAProxy and nginx processes twice a second, and reports each change as
 * NODE_PROXY.
 *
 * It has a thread of its own, because a VIP's failover must not wait behind the observer's other calls. */
#ifndef HF_HOLDFASTD_OBSERVE_PROXY_WATCH_H
#define HF_HOLDFASTD_OBSERVE_PROXY_WATCH_H

#include <qb/qbloop.h>

#include "daemon/holdfastd/observe/backend_facts.h"
#include "daemon/node/node.h"

struct proxy_watch;

struct proxy_watch *proxy_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                    void *context);
/* Call this when the configuration has changed.  Every proxy is then reported again.  If none is needed, the
 * watch ends with the last proxy that is running. */
void proxy_watch_configure(struct proxy_watch *watch, bool is_needed);
/* The latest states of HAProxy's servers. */
const struct backend_facts *proxy_watch_facts(const struct proxy_watch *watch);
void proxy_watch_free(struct proxy_watch *watch);

#endif
