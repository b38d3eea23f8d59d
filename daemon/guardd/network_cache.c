/* network_cache.c - caches interface state until the kernel reports a change (network.h).
 *
 * A query needs rtnl, a single mutex for all network namespaces, which others may hold for longer than a
 * lease. */
#include "daemon/guardd/network-private.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <linux/filter.h>
#include <linux/netconf.h>
#include <net/if.h>
#include <netpacket/packet.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>

enum { READS_AT_ONCE = 1000 };

struct cached_interface {
    struct cached_interface *next;
    char name[IF_NAMESIZE]; /* an interface may have several */
    int ifindex;
    uint64_t version;
    bool forwarding_known, forwards_ipv6;
    bool listed; /* its addresses are known */
    struct gate_address *addresses;
    size_t count, capacity;
};

/* --- changes --- */

void network_forget(struct network *network, int ifindex)
{
    for (struct cached_interface **link = &network->cached, *cached; (cached = *link) != NULL;) {
        if (ifindex > 0 && cached->ifindex != ifindex) {
            link = &cached->next;
            continue;
        }
        *link = cached->next;
        free(cached->addresses);
        free(cached);
    }
    network->listing_is_current = false;
}

bool network_filter_events(int fd)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_type)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, htons(RTM_NEWROUTE), 4, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, htons(RTM_DELROUTE), 0, 8),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, NLMSG_LENGTH(offsetof(struct rtmsg, rtm_protocol))),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PROTOCOL_GUARD, 6, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PROTOCOL_VIP, 5, 6),
        /* A new route. */
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_flags)),
        BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, htons(NLM_F_REPLACE), 0, 4),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, NLMSG_LENGTH(offsetof(struct rtmsg, rtm_protocol))),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_DHCP, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, RTPROT_STATIC, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    const struct sock_fprog program = {.len = HF_ARRAY_LENGTH(code), .filter = code};

    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) == 0;
}

/* NETCONFA_IFINDEX is the first attribute. */
static int netconf_ifindex(const struct nlmsghdr *event)
{
    const struct rtattr *first = (const void *)((const char *)event + NLMSG_SPACE(sizeof(struct netconfmsg)));

    return first->rta_type == NETCONFA_IFINDEX ? *(const int32_t *)RTA_DATA(first) : 0;
}

/* The interface that an event is about; not positive if it may be any. */
static int event_ifindex(const struct nlmsghdr *event)
{
    switch (event->nlmsg_type) {
    case RTM_NEWLINK:
    case RTM_DELLINK:
        return ((const struct ifinfomsg *)NLMSG_DATA(event))->ifi_index;
    case RTM_NEWADDR:
    case RTM_DELADDR:
        return (int)((const struct ifaddrmsg *)NLMSG_DATA(event))->ifa_index;
    case RTM_NEWNETCONF:
    case RTM_DELNETCONF:
        return netconf_ifindex(event);
    case RTM_NEWQDISC:
    case RTM_DELQDISC:
    case RTM_NEWTCLASS:
    case RTM_DELTCLASS:
    case RTM_NEWTFILTER:
    case RTM_DELTFILTER:
    case RTM_NEWCHAIN:
    case RTM_DELCHAIN:
        return ((const struct tcmsg *)NLMSG_DATA(event))->tcm_ifindex;
    default:
        return 0;
    }
}

/* Routes and rules say nothing about interfaces, except that the route to a VIP's network may be gone. */
static void take_event(struct network *network, const struct nlmsghdr *event)
{
    const struct rtmsg *route = NLMSG_DATA(event);
    uint16_t type = event->nlmsg_type;

    if (type == RTM_NEWRULE || type == RTM_DELRULE) {
        network_forget_rules(network);
        network->changes.routing++;
    } else if (type == RTM_NEWROUTE || (type == RTM_DELROUTE && route->rtm_protocol == PROTOCOL_VIP)) {
        network->changes.ipv6_replaced += type == RTM_NEWROUTE && route->rtm_family == AF_INET6;
        network->changes.routing++;
    } else {
        network->changes.links += type == RTM_NEWLINK || type == RTM_DELLINK;
        network->changes.addresses_removed += type == RTM_DELADDR;
        network_forget(network, event_ifindex(event));
    }
}

struct network_changes network_changes(const struct network *network)
{
    return network->changes;
}

void network_drain(struct network *network)
{
    char bytes[16384] __attribute__((aligned(8)));

    network_forget_held(network);
    network->table_ifindex = 0;
    network->changes.any++;
    for (int i = 0; i < READS_AT_ONCE; i++) {
        ssize_t length = recv(network->events, bytes, sizeof(bytes), MSG_DONTWAIT);

        if (length < 0 && errno != ENOBUFS)
            return;
        for (const struct nlmsghdr *event = (const void *)bytes; NLMSG_OK(event, length);
             event = NLMSG_NEXT(event, length))
            take_event(network, event);
        if (length != 0) { /* events were lost, or cut short */
            network_forget(network, 0);
            network_forget_rules(network);
            network->changes.routing++;
            network->changes.links++;
        }
    }
}

/* --- queries --- */

static struct cached_interface *cache_interface(struct network *network, const char *name, int ifindex)
{
    struct cached_interface *cached;

    for (cached = network->cached; cached != NULL; cached = cached->next)
        if (cached->ifindex == ifindex && strcmp(cached->name, name) == 0)
            return cached;
    cached = hf_calloc(1, sizeof(*cached));
    *cached = (struct cached_interface){
        .next = network->cached, .ifindex = ifindex, .version = ++network->last_version};
    memccpy(cached->name, name, '\0', sizeof(cached->name) - 1);
    network->cached = cached;
    return cached;
}

/* If getifaddrs() fails, as it does without a free descriptor, the last listing is better than none. */
static const struct ifaddrs *cache_listing(struct network *network)
{
    struct ifaddrs *fresh;

    if (network->listing_is_current || getifaddrs(&fresh) != 0)
        return network->listing;
    if (network->listing != NULL)
        freeifaddrs(network->listing);
    network->listing = fresh;
    network->listing_is_current = true;
    return fresh;
}

static void cache_address(struct cached_interface *cached, const struct sockaddr *from)
{
    struct gate_address address = {.bytes = {[10] = 0xff, [11] = 0xff}};

    if (from->sa_family == AF_INET)
        memcpy(&address.bytes[12], &((const struct sockaddr_in *)from)->sin_addr, 4);
    else if (from->sa_family == AF_INET6)
        memcpy(address.bytes, &((const struct sockaddr_in6 *)from)->sin6_addr, 16);
    else
        return;
    hf_grow(&cached->addresses, &cached->capacity, cached->count + 1, sizeof(address));
    cached->addresses[cached->count++] = address;
}

uint64_t network_version(struct network *network, const char *name, int ifindex)
{
    return cache_interface(network, name, ifindex)->version;
}

bool network_forwards_ipv6(struct network *network, const struct network_interface *interface)
{
    struct cached_interface *cached = cache_interface(network, interface->name, interface->ifindex);

    if (!cached->forwarding_known)
        cached->forwards_ipv6 = network_ask_ipv6_forwarding(network, interface->ifindex);
    cached->forwarding_known = true;
    return cached->forwards_ipv6;
}

size_t network_addresses(struct network *network, const char *name, int ifindex,
                         const struct gate_address **addresses)
{
    struct cached_interface *cached = cache_interface(network, name, ifindex);

    if (!cached->listed) {
        cached->count = 0;
        for (const struct ifaddrs *one = cache_listing(network); one != NULL; one = one->ifa_next)
            if (one->ifa_addr != NULL && strcmp(one->ifa_name, name) == 0)
                cache_address(cached, one->ifa_addr);
        cached->listed = network->listing_is_current;
    }
    *addresses = cached->addresses;
    return cached->count;
}

bool network_is_own_mac(struct network *network, const uint8_t mac[6])
{
    for (const struct ifaddrs *one = cache_listing(network); one != NULL; one = one->ifa_next) {
        const struct sockaddr_ll *link = (const void *)one->ifa_addr;

        if (link != NULL && link->sll_family == AF_PACKET && memcmp(link->sll_addr, mac, 6) == 0)
            return true;
    }
    return false;
}
