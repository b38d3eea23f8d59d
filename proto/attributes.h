/* attributes.h - the names under which holdfastd publishes a node's state in the CIB's status section. */
#ifndef HF_PROTO_ATTRIBUTES_H
#define HF_PROTO_ATTRIBUTES_H

/* The prefix of a transient attribute with a VIP's state; the resource id follows. The value consists of
 * NAME=VALUE words. The last one is fault=, which extends to the end. */
#define NODE_VIP_ATTRIBUTE "holdfast-vip-"
/* The prefix of a transient attribute that describes a problem of the machine in a sentence. */
#define NODE_TROUBLE_ATTRIBUTE "holdfast-trouble-"
/* The name of the coordinator's problem with fencing a node; that node's name follows. */
#define NODE_FENCE_TROUBLE "fencing-"
/* The name of the coordinator's note that it has cleared a resource's failures to try it again; the resource
 * id follows. */
#define NODE_RETRY_TROUBLE "retry-"
/* The name of the problem of a unit that runs although the cluster did not start it; the resource id follows.
 */
#define NODE_STRAY_TROUBLE "stray-"
/* The same for a unit that someone starts again each time the node has stopped it. */
#define NODE_RETURNING_TROUBLE "returning-"
/* The name of the problem of a unit or proxy that the cluster has started, but that is not active; the
 * resource id follows. */
#define NODE_INACTIVE_TROUBLE "inactive-"
/* The same for a resource that does not pass its check, and runs on no other node. */
#define NODE_UNSERVED_TROUBLE "unserved-"
/* Likewise for an HAProxy whose frontends for a VIP all accept no clients. */
#define NODE_PAUSED_TROUBLE "paused-"
/* The same if only some of them do not. */
#define NODE_FRONTEND_TROUBLE "frontend-"
/* The same if another process listens on its port. */
#define NODE_RIVAL_TROUBLE "rival-"
/* The same if it does not answer on its stats socket, but may still serve. */
#define NODE_BUSY_TROUBLE "busy-"
/* The same if a proxy's master process is stopped, while its workers may still serve. */
#define NODE_MASTER_TROUBLE "master-"
/* The same for any other problem with a resource's check. */
#define NODE_CHECK_TROUBLE "check-"
/* The same for a proxy or a checked resource that has not answered since holdfastd started. */
#define NODE_UNSEEN_TROUBLE "unseen-"
/* The same for a gated resource that counts as stopped because its gate is closed. */
#define NODE_UNSTOPPED_TROUBLE "unstopped-"
/* The name of the problem of a path that drops large packets.  It is also an attribute of the answer to the
 * query "node", because the node may be unable to publish it. */
#define NODE_LARGE_PACKETS_TROUBLE "large-packets"
/* The name of the problem of a node that serves alone. */
#define NODE_ALONE_TROUBLE "alone"
/* An attribute of <node_state>: the watchdog resets the machine after this many ms without quorum.  0 means
 * that the node has a watchdog, which is not armed for its resources. */
#define NODE_WATCHDOG "watchdog-ms"
/* An attribute of <node_state>: the token and consensus timeouts of the node's running corosync, in ms. */
#define NODE_NOTICE "notice-ms"
/* An attribute of <node_state>: the view of the group in which the node has reported this state. */
#define NODE_VIEW_NAME "view"
/* An attribute of <node_state>: the token of the node lease, or 0 while the node has none.  It is missing if
 * the node does not use a node lease. */
#define NODE_LEASE_TOKEN "node-lease-token"
/* An attribute of <node_state>: the node claims that its exclusive resources end before its lock does.  The
 * lock servers hold the lock for this many ms. */
#define NODE_LEASE_HOLD "node-lease-ms"
/* An attribute of <node_state>: the node understands standby orders for gated resources. */
#define NODE_STANDS_BY "stands-by"

/* The meta attribute that holds the protocol check of a resource. */
#define NODE_CHECK_META "check"
/* The meta attribute by which `resource restart' says that clients are waiting for the stop that it has
 * ordered. */
#define NODE_RESTARTING_META "restarting"

/* The lock whose holder's partition has quorum. */
#define NODE_CLUSTER_LOCK "cluster"

#endif
