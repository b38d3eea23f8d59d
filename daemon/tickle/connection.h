/* connection.h - TCP connections to VIPs, and sorted sets of them.  Pure. */
#ifndef HF_TICKLE_CONNECTION_H
#define HF_TICKLE_CONNECTION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/guard/address.h"

/* The most connections that a node lists, for all its VIPs together. */
enum { TICKLE_CONNECTIONS_MAX = 100000 };

enum tickle_flag {
    TICKLE_TRANSLATED = 1, /* destination NAT forwards it, for example to a container */
    TICKLE_BALANCED = 2,   /* IPVS forwards it */
};

/* The structure has no padding, because sets compare it with memcmp(). */
struct tickle_connection {
    struct gate_address vip, client;
    uint16_t vip_port, client_port; /* in host byte order */
    uint32_t node;                  /* the corosync id of the node that listed it; 0 for this node */
    uint32_t flags;                 /* enum tickle_flag */
};

/* The interface indexes that packets from a VIP need; 0 for none. */
struct tickle_interface {
    int index, vrf;
};

/* Zero-initialised is empty.  A set is sorted by VIP first. */
struct tickle_set {
    struct tickle_connection *items;
    size_t count, capacity;
};

/* Whether both ends have a port, and the client is a unicast address of the VIP's family. */
bool tickle_connection_is_valid(const struct tickle_connection *connection);

/* The set is not sorted until tickle_set_sort() has been called. */
void tickle_set_append(struct tickle_set *set, const struct tickle_connection *connection);
/* Also removes duplicates. */
void tickle_set_sort(struct tickle_set *set);

/* The following functions require sorted sets, and keep them sorted. */
bool tickle_set_contains(const struct tickle_set *set, const struct tickle_connection *connection);
void tickle_set_add(struct tickle_set *set, const struct tickle_set *more);
void tickle_set_subtract(struct tickle_set *set, const struct tickle_set *fewer);
void tickle_set_remove_node(struct tickle_set *set, uint32_t node);
/* Returns the connections to one VIP.  The result borrows from the set, and must not be changed or freed. */
struct tickle_set tickle_set_slice(const struct tickle_set *set, const struct gate_address *vip);

/* Leaves the set empty. */
void tickle_set_free(struct tickle_set *set);

#endif
