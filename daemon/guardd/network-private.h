/* network-private.h - internal declarations of the modules behind network.h.
 *
 *   network.c          interfaces, announcements and rtnetlink requests
 *   network_link.c     interface settings and macvlans
 *   network_route.c    routes and rules of VIPs
 *   network_address.c  adding and removing addresses
 *   network_cache.c    cached interface state, and the events that invalidate it
 *   network_carrier.c  lost carriers that the kernel has not reported yet */
#ifndef GUARDD_NETWORK_PRIVATE_H
#define GUARDD_NETWORK_PRIVATE_H

#include <linux/rtnetlink.h>

#include "proto/guard/protocol.h"
#include "daemon/guardd/network.h"

enum {
    PROTOCOL_GUARD = 72
}; /* IFA_PROTO of our addresses, and rtm_protocol of the routes to their networks */

enum { PROTOCOL_VIP = 18 }; /* RTPROT_KEEPALIVED, of virtual_routes and virtual_rules */

/* A routing rule as the kernel had it when it was last asked. */
struct held_rule {
    struct vip_rule rule;
    uint8_t protocol;
    bool foreign; /* it has attributes that a VIP's rule cannot have */
};

/* An address as the kernel had it when it was last asked. */
struct held_address {
    int ifindex;
    struct gate_address address;
    uint8_t prefix; /* at most 32 for IPv4 */
    uint32_t flags; /* IFA_F_... */
    uint32_t metric;
    bool ours; /* a VIP that the guard put there */
};

struct network {
    int events;  /* rtnetlink, groups of links and filters */
    int request; /* rtnetlink */
    int packet;  /* raw frames out */
    uint32_t sequence;
    struct held_address *held; /* cached until the kernel reports a change; NULL: not loaded */
    size_t held_count, held_capacity;
    bool asked_addresses;      /* at least once */
    bool has_address_protocol; /* the kernel has reported IFA_PROTO */
    struct cached_interface *cached;
    struct ifaddrs *listing; /* NULL: not loaded */
    bool listing_is_current; /* no interface has changed since */
    uint64_t last_version;
    struct network_changes changes;
    struct held_rule *rules;
    size_t rule_count, rule_capacity;
    bool rules_listed;
    int table_ifindex; /* the interface whose VRF was asked for last; 0 after a change */
    uint32_t table;
    int *lost; /* interfaces that network_set_carrier_lost() has named */
    size_t lost_count, lost_capacity;
};

/* A netlink request, built from front to back. */
struct network_request {
    struct nlmsghdr header;
    char bytes[512];
};

struct network_request network_request(uint16_t type, int flags, const void *fixed, size_t length);
void network_put(struct network_request *request, unsigned short type, const void *data, size_t length);
void network_put_number(struct network_request *request, unsigned short type, uint32_t number);
void network_put_address(struct network_request *request, unsigned short type,
                         const struct gate_address *address);
/* 0 or errno, as the kernel acknowledges it. */
int network_ask(struct network *network, struct network_request *request);

/* Sends a question, and passes each message of the answer to reader.  Returns 0 or errno. */
typedef void network_reader(struct network *network, const struct nlmsghdr *message, void *context);
int network_query(struct network *network, struct network_request *request, network_reader *reader,
                  void *context);
/* The attributes between these two calls are nested in one of this type. */
uint32_t network_begin_nest(struct network_request *request, unsigned short type);
void network_end_nest(struct network_request *request, uint32_t start);
struct gate_address network_get_address(const struct rtattr *attribute);

/* The routing table for the networks of an interface: that of its VRF, or the main one. */
uint32_t network_table_of(struct network *network, int ifindex);
bool network_ask_ipv6_forwarding(struct network *network, int ifindex);

bool network_is_carrier_lost(const struct network *network, int ifindex);

void network_forget_held(struct network *network);
void network_forget_rules(struct network *network);
/* A router has thousands of events about routes.  The filter passes only the deletion of one of the guard's
 * routes, and a replacement by an administrator or a network manager. */
bool network_filter_events(int fd);

#endif
