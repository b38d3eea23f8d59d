/* networks.h - tells the guard and holdfast-copy which corosync links each node has.
 *
 * They use the links as additional paths to the lock servers (proto/conf/server_paths.h).  Each node
 * derives this file from its own corosync, so the list of lock servers that the nodes share does not change.
 */
#ifndef HF_NETWORKS_H
#define HF_NETWORKS_H

#include "daemon/holdfastd/corosync.h"

struct networks;

struct networks *networks_start(qb_loop_t *loop);
/* Takes the configured nodes, and writes the file a moment later. */
void networks_set(struct networks *networks, const struct corosync_node *nodes, int count);
/* The file stays for the guard.  NULL is fine. */
void networks_stop(struct networks *networks);

#endif
