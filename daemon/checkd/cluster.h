/* cluster.h - reports node attributes and alert events from the load balancer to the cluster.
 *
 * To avoid blocking, the daemon runs itself as a child process (cluster_report()) that talks to holdfastd.
 * It retries until holdfastd has accepted everything. */
#ifndef HF_CHECKD_CLUSTER_H
#define HF_CHECKD_CLUSTER_H

#include <qb/qbloop.h>

#include "daemon/checkd/tasks.h"

struct cluster;

struct cluster *cluster_new(qb_loop_t *loop, struct tasks *tasks);
/* Accepts NULL. */
void cluster_free(struct cluster *cluster);

/* Sets an attribute of this node, or removes it if value is NULL.  An unchanged value is not sent again. */
void cluster_set(struct cluster *cluster, const char *name, const char *value, bool is_private);
/* Queues an alert event; see lib/balancer.h for the fields.  reason may be NULL. */
void cluster_tell(struct cluster *cluster, const char *resource, const char *what, const char *state,
                  bool good, const char *reason);

/* Sends all attributes again, because holdfastd may have restarted and lost them. */
void cluster_repeat(struct cluster *cluster);

/* Runs in the child process.  Sends each line of standard input to holdfastd as a request. */
struct hf_error *cluster_report(void) HF_MUST_CHECK;

#endif
