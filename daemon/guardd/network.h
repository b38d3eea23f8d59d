/* network.h - the guard's operations on interfaces, addresses and routes, through rtnetlink.
 *
 * Every change waits for the kernel's rtnl mutex.  Queries are cached, and wait only after a change. */
#ifndef GUARDD_NETWORK_H
#define GUARDD_NETWORK_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/guard/bgp.h"
#include "proto/guard/gate_map.h"
#include "proto/guard/vip.h"
#include "lib/error.h"

struct network;

struct network_interface {
    char name[GUARD_INTERFACE_MAX + 1];
    int ifindex;
    unsigned link_type; /* ARPHRD_... */
    bool up;
    bool carrier;
    uint8_t mac[6]; /* of ARPHRD_ETHER */
};

/* Opens the netlink and packet sockets, or returns HF_FAILED.  The caller frees *network. */
struct hf_error *network_new(struct network **network) HF_MUST_CHECK;
/* Leaves addresses, routes, rules and interfaces as they are. NULL is fine. */
void network_free(struct network *network);

/* Readable when an interface, its addresses, qdiscs or filters, a rule or one of the guard's routes changed.
 */
int network_fd(const struct network *network);
/* Reads all pending events. */
void network_drain(struct network *network);
/* Invalidates the cache for this interface, or for all interfaces if ifindex is not positive. */
void network_forget(struct network *network, int ifindex);
/* A number that changes whenever the interface's cache is invalidated; never 0. */
uint64_t network_version(struct network *network, const char *name, int ifindex);

/* False if there is no interface of this name. */
bool network_find(struct network *network, const char *name, struct network_interface *interface);

/* Returns a socket for network_ask_carrier_lost(), or -1. */
int network_open_requests(void);
/* Whether the interface, or one that it is stacked on, has no carrier right now.  This waits for rtnl and
 * uses no shared state, so it can run in a thread.  An error counts as false. */
bool network_ask_carrier_lost(int netlink, int ifindex);
/* While an interface is marked, network_find() reports no carrier.  Both return whether a mark has changed. */
bool network_set_carrier_lost(struct network *network, int ifindex, bool lost);
bool network_forget_lost_carriers(struct network *network);

bool network_forwards_ipv6(struct network *network, const struct network_interface *interface);

/* Whether IPv4 packets that come in by the interface are forwarded.  Setting it returns 0 or errno. */
bool network_forwards_ipv4(struct network *network, int ifindex);
int network_set_ipv4_forwarding(struct network *network, int ifindex, bool on);

/* Whether an interface of this machine has it. */
bool network_is_own_mac(struct network *network, const uint8_t mac[6]);

/* How many addresses an interface has.  *addresses is borrowed until the next call of anything here. */
size_t network_addresses(struct network *network, const char *name, int ifindex,
                         const struct gate_address **addresses);

/* Sets promote_secondaries, so that removing an IPv4 address does not remove the others in its subnet. */
void network_keep_neighbours(struct network *network, int ifindex);
/* Adds an address after the machine's own, or keeps an existing one.  Duplicate address detection is skipped,
 * because the lock has already decided ownership.  metric is that of proto/guard/bgp.h. */
struct hf_error *network_assign(struct network *network, int ifindex, const struct gate_address *address,
                                uint8_t prefix, uint32_t metric, bool *added) HF_MUST_CHECK;
/* Removes the address.  A missing address is not an error. */
struct hf_error *network_unassign(struct network *network, int ifindex, const struct gate_address *address,
                                  uint8_t prefix) HF_MUST_CHECK;
/* The prefix length with which another program has added the address to the interface, or -1. */
int network_foreign_prefix(struct network *network, int ifindex, const struct gate_address *address);
/* Announces the address with gratuitous ARP (request and reply, RFC 5227 3) or an unsolicited neighbour
 * advertisement (RFC 4861 7.2.6).  Does nothing on non-Ethernet interfaces. */
struct hf_error *network_announce(struct network *network, const struct network_interface *interface,
                                  const struct gate_address *address) HF_MUST_CHECK;

/* Counters of the events that network_drain() has read. */
struct network_changes {
    uint64_t any;
    uint64_t links;   /* about the state or existence of any interface */
    uint64_t routing; /* about rules or the routes of VIPs */
    uint64_t ipv6_replaced, addresses_removed;
};
struct network_changes network_changes(const struct network *network);

/* Where a route is in the kernel.  0 means any interface, and a metric that is not known yet. */
struct network_placement {
    int ifindex;
    uint32_t metric;
};

/* The functions for routes and rules return 0 or errno.  Adding returns EEXIST for one that is there, and
 * never replaces another.  Deleting one that is not there is no error, and never hits the machine's own. */
int network_route_add(struct network *network, const struct vip_route *route,
                      struct network_placement *place);
int network_route_delete(struct network *network, const struct vip_route *route,
                         struct network_placement place);
uint32_t network_route_table(const struct vip_route *route);
/* Add or remove the route in BGP_TABLE that the routing daemon exports.  Adding keeps any route with another
 * metric. */
struct hf_error *network_export(struct network *network, const struct gate_address *address,
                                uint32_t metric) HF_MUST_CHECK;
struct hf_error *network_unexport(struct network *network, const struct gate_address *address) HF_MUST_CHECK;
/* Fills in the priority if the rule has none. */
int network_rule_add(struct network *network, struct vip_rule *rule);
int network_rule_delete(struct network *network, const struct vip_rule *rule);
/* Adds the guard's mark to an unmarked rule from version 0.2.0 or earlier. */
void network_rule_adopt(struct network *network, const struct vip_rule *rule);
/* Compares everything but the priority. */
bool network_rule_same(const struct vip_rule *a, const struct vip_rule *b);

/* Makes a macvlan interface with this virtual MAC address, or takes an existing one over, and sets it up.
 * The parent's ARP settings are changed until its last such interface is removed. */
struct hf_error *network_macvlan_add(struct network *network, const struct network_interface *parent,
                                     const char *name, const uint8_t mac[6]) HF_MUST_CHECK;
struct hf_error *network_macvlan_remove(struct network *network, const char *name) HF_MUST_CHECK;

#endif
