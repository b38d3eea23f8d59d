/* node_lease.h - the node lease as holdfastd, the guard and the agent runner share it.
 *
 * holdfastd sends the guard an order, and the guard reports the lease.  The guard also keeps its report in a
 * file, for its successor and for the agent runner.  doc/node-lease.md explains the design.  Times are
 * CLOCK_BOOTTIME, in ns. */
#ifndef HF_PROTO_NODE_LEASE_H
#define HF_PROTO_NODE_LEASE_H

#include "lib/wire.h"

#define NODE_LEASE_FILE HF_RUNDIR "/node-lease"
#define NODE_LEASE_LOCK_PREFIX "node/" /* the node's id follows */
/* The parameter of a call that may begin only while the lease is valid and has this token. */
#define NODE_LEASE_TOKEN_PARAM "CRM_meta_node_token"
/* The parameter of a call that relies on another node's lease, and so must begin before this time, in ms. */
#define NODE_LEASE_BEGIN_BY_PARAM "CRM_meta_begin_by"

enum { NODE_LEASE_FILE_MAX = 256 };

struct node_lease_order {
    uint32_t serial;   /* repeated in the reports */
    uint32_t node;     /* corosync's id; 0 in a report if there has been no order */
    bool wanted;       /* the node is in the deciding partition */
    bool occupied;     /* an exclusive resource that is not parked may be active, or is about to start */
    uint32_t pause_ms; /* how much longer the node lease is valid than the lease of other locks */
    uint32_t stop_ms;  /* how long the node needs to stop its exclusive resources */
};

struct node_lease {
    struct node_lease_order order; /* the last one */
    /* It stays the same for as long as the servers hold the lock for this node without a break.  0 if they do
     * not. */
    uint64_t token;
    int64_t valid_until; /* afterwards, the node must stop its exclusive resources */
    int64_t held_until;  /* no other node gets the lock before then */
    uint32_t hold_ms;    /* how long the servers hold the lock after a renewal */
    bool is_bound;       /* the node has held the lock while occupied, and may not release it yet */
    bool is_settled;     /* the servers and the watchdog have been brought in line with the order */
    bool is_sufficient;  /* the servers allow a hold time that covers the watchdog, or else stop_ms */
    bool is_impossible;  /* they do not even allow pause_ms, so the guard does not bid */
};

/* Whether a call with this value of NODE_LEASE_TOKEN_PARAM may begin now. */
bool node_lease_admits(const struct node_lease *lease, const char *token, int64_t now);

void node_lease_put_order(struct hf_buf *buf, const struct node_lease_order *order);
struct node_lease_order node_lease_get_order(struct hf_reader *reader);
void node_lease_put(struct hf_buf *buf, const struct node_lease *lease);
struct node_lease node_lease_get(struct hf_reader *reader);

/* Appends the contents of NODE_LEASE_FILE, which always have the same length. */
void node_lease_encode_file(const struct node_lease *lease, struct hf_buf *buf);
/* Returns a zeroed lease if the bytes are not such a file. */
struct node_lease node_lease_decode_file(const void *bytes, size_t length);
/* Reads NODE_LEASE_FILE.  Returns a zeroed lease if there is no usable file. */
struct node_lease node_lease_read(void);

#endif
