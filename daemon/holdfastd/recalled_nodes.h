/* recalled_nodes.h - what a restarted daemon knows about the nodes if corosync does not answer.
 *
 * Resources that an earlier daemon has started must stop when the node lease lapses, so this daemon cannot
 * wait for corosync to tell it which node it is. */
#ifndef HOLDFASTD_RECALLED_NODES_H
#define HOLDFASTD_RECALLED_NODES_H

#include "daemon/holdfastd/corosync.h"
#include "lib/xml.h"

/* This node's id, or 0 unless an earlier daemon has left a node lease behind. */
uint32_t recalled_self(void);
/* Returns the number of nodes in the stored CIB.  They have no addresses. */
int recalled_nodes(const xmlNode *cib, struct corosync_node nodes[COROSYNC_NODES_MAX]);

#endif
