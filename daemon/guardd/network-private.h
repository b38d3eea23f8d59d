/* network-private.h - what the parts of network.h share; nobody else includes it.
 *
 * network.c          interfaces, routes, rules, announcements; requests to rtnetlink
 * network_address.c  addresses on and off
 * network_cache.c    what is known of interfaces, and the events that outdate it */
#ifndef GUARDD_NETWORK_PRIVATE_H
#define GUARDD_NETWORK_PRIVATE_H

#include <linux/rtnetlink.h>

#include "daemon/guardd/network.h"

enum {
    PROTOCOL_GUARD = 72
}; /* IFA_PROTO of our addresses, and rtm_protocol of the routes to their networks */

/* An address as the kernel had it when it was last asked. */
struct held_address {
    int ifindex;
    struct gate_address address;
    uint8_t prefix; /* of the IPv4 address itself, where it is one */
    uint32_t flags; /* IFA_F_... */
    bool ours;      /* a VIP that the guard put there */
};

struct network {
    int events;  /* rtnetlink, groups of links and filters */
    int request; /* rtnetlink */
    int packet;  /* raw frames out */
    uint32_t sequence;
    struct held_address *held; /* until the kernel says that something changed; NULL: not asked */
    size_t held_count, held_capacity;
    bool asked_addresses;      /* at least once */
    bool has_address_protocol; /* the kernel has reported IFA_PROTO */
    struct cached_interface *cached;
    struct ifaddrs *listing; /* until any interface changes; NULL: not asked */
    uint64_t last_version;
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

void network_forget_held(struct network *network);
/* Of the events about routes, of which a router has thousands, only that one of the guard's went gets
 * through. */
bool network_filter_events(int fd);

#endif
