/* lists.h - the core of holdfast-tickle: the lists of connections to each VIP address.  Pure.
 *
 * The owner of an address scans its connections periodically, and sends the changes to the other nodes.  A
 * node that becomes the owner tickles all connections that other nodes have listed for the address.  That
 * includes connections that are listed after the takeover, because the previous owner scans once more when it
 * loses the address.
 *
 * The shell reports events with the functions below.  It then sends the messages in `outbox' and the packets
 * in `queue', removes the connections in `stale', and scans when lists_scan_due() says so.  Times are in
 * milliseconds. */
#ifndef HF_TICKLE_LISTS_H
#define HF_TICKLE_LISTS_H

#include "daemon/tickle/message.h"
#include "daemon/tickle/queue.h"

enum {
    LISTS_SCAN_MS = 1000,     /* the shortest time between two periodic scans */
    LISTS_CPU_SHARE = 200,    /* scans use at most one part in this many of a processor */
    LISTS_BYTES_PER_MS = 100, /* the most that the scans' messages may add to corosync's average traffic */
    LISTS_RETAIN_MS = 10000,  /* a previous owner keeps its list this long, for a successor that joins late */
    LISTS_RECEIVED_MAX = 2 * TICKLE_CONNECTIONS_MAX,
};

/* An address of a VIP on this node. */
struct lists_address {
    struct gate_address address;
    bool owned;
    struct tickle_interface interface; /* only for the shell, and only read while the address is owned */
};

struct lists {
    struct tickle_outbox outbox;
    struct tickle_queue queue;
    struct tickle_set stale; /* local connections that another owner has replaced; see stale.h */
    uint64_t overflows;      /* how often connections from other nodes were dropped because of a limit */

    /* The remaining members are private. */
    struct lists_entry *entries; /* sorted by address */
    size_t count;
    size_t received; /* connections from other nodes, in all entries */
    bool has_peers;
    int64_t scan_at;
};

/* Replaces the addresses.  Sorts the array. */
void lists_set_addresses(struct lists *lists, struct lists_address *addresses, size_t count, int64_t now);
/* The membership of the process group has changed.  joined: it has a new member, which may be this node. */
void lists_set_members(struct lists *lists, bool has_peers, bool joined);
/* Takes a message from another node.  Returns false if it is malformed; the sections before the malformed one
 * have taken effect. */
bool lists_receive(struct lists *lists, uint32_t node, const void *bytes, size_t length, int64_t now);

/* Takes one connection out of `stale'.  Returns false if there is none. */
bool lists_next_stale(struct lists *lists, struct tickle_connection *connection);

/* When the shell must scan next; INT64_MAX for never. */
int64_t lists_scan_due(const struct lists *lists);
/* Whether a scan must report the connections to this address. */
bool lists_want(const struct lists *lists, const struct gate_address *address);
/* Takes the sorted result of a scan, which took cpu_us microseconds of processor time.  found is NULL if the
 * scan failed. */
void lists_scanned(struct lists *lists, const struct tickle_set *found, int64_t cpu_us, int64_t now);

/* Returns a borrowed pointer, or NULL if the address is unknown. */
const struct lists_address *lists_find(const struct lists *lists, const struct gate_address *address);
/* The numbers of connections that this node has listed as an owner, and has received as a backup. */
void lists_count(const struct lists *lists, size_t *listed, size_t *received);
void lists_free(struct lists *lists);

#endif
