/* network_address.c - adds and removes VIPs without side effects (network.h).
 *
 * The machine must keep using its own addresses as sources, and its other addresses must stay in place.
 *
 * An IPv6 VIP has a preferred lifetime of 0, so it is not a source while another address exists.
 *
 * IPv4 uses the first suitable address of an interface.  A VIP is therefore placed after the machine's own
 * addresses, and added again if one of those appears later.  It gets a low-priority route to its subnet only
 * if no other address of the interface provides one.  promote_secondaries is set, because removing a subnet's
 * primary address would otherwise remove the rest.
 *
 * In both families, a VIP that is the only address in its network is the source for that network alone.
 *
 * The guard marks its addresses, so that it and its successor can tell them from the machine's own.  The mark
 * is IFA_PROTO.  Kernels before 5.18 ignore that attribute, so an IPv4 address also gets the metric
 * ROUTE_METRIC until the kernel has been seen to report IFA_PROTO.  The metric has no other effect, because
 * the address has no prefix route.
 *
 * An address that is exported by BGP has the metric of its route instead, because FRR exports the address and
 * not the route.  FRR does not notice if that metric changes, so the address is then added again. */
#include <errno.h>
#include <linux/if_link.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/guardd/network-private.h"

enum {
    ROUTE_METRIC = 100000, /* for routes to the VIPs' subnets; any other route wins */
    ROUTE_METRIC6 = 255,   /* IPv6: before the kernel's route to the network, which names no source */
    LOOPBACK = 1,          /* the index of lo in every network namespace */
    ADDRESS_PROTOCOL = 11, /* IFA_PROTO, which older kernel headers lack */
};

/* --- existing addresses --- */

void network_forget_held(struct network *network)
{
    free(network->held);
    network->held = NULL;
    network->held_count = network->held_capacity = 0;
}

static void add_held(struct network *network, const struct held_address *held)
{
    hf_grow(&network->held, &network->held_capacity, network->held_count + 1, sizeof(*network->held));
    network->held[network->held_count++] = *held;
}

static void take_address(struct network *network, const struct nlmsghdr *message, void *context)
{
    const struct ifaddrmsg *fixed = NLMSG_DATA(message);
    struct held_address held = {
        .ifindex = (int)fixed->ifa_index, .prefix = fixed->ifa_prefixlen, .flags = fixed->ifa_flags};
    int length = (int)IFA_PAYLOAD(message);
    const struct rtattr *local = NULL;

    for (const struct rtattr *at = IFA_RTA(fixed); RTA_OK(at, length); at = RTA_NEXT(at, length)) {
        if (at->rta_type == IFA_LOCAL || (at->rta_type == IFA_ADDRESS && local == NULL)) {
            local = at;
        } else if (at->rta_type == IFA_FLAGS) {
            memcpy(&held.flags, RTA_DATA(at), sizeof(held.flags));
        } else if (at->rta_type == IFA_RT_PRIORITY) {
            memcpy(&held.metric, RTA_DATA(at), sizeof(held.metric));
        } else if (at->rta_type == ADDRESS_PROTOCOL) {
            held.ours = *(const uint8_t *)RTA_DATA(at) == PROTOCOL_GUARD;
            network->has_address_protocol = true;
        }
    }
    if (held.metric == ROUTE_METRIC && (held.flags & IFA_F_NOPREFIXROUTE))
        held.ours = true;
    if (!network->has_address_protocol && (held.flags & IFA_F_NODAD) && (held.flags & IFA_F_DEPRECATED))
        held.ours = true;
    if (local == NULL)
        return;
    held.address = network_get_address(local);
    add_held(network, &held);
}

/* Loads all addresses of this machine.  Addresses that cannot be read count as absent. */
static void ask_held(struct network *network)
{
    const struct ifaddrmsg fixed = {.ifa_family = AF_UNSPEC};
    struct network_request request = network_request(RTM_GETADDR, NLM_F_DUMP, &fixed, sizeof(fixed));

    if (network->held != NULL)
        return;
    network->asked_addresses = true;
    hf_grow(&network->held, &network->held_capacity, 1, sizeof(*network->held));
    network_query(network, &request, take_address, NULL);
}

static bool is_address(const struct held_address *held, int ifindex, const struct gate_address *address,
                       uint8_t prefix)
{
    return held->ifindex == ifindex && held->prefix == prefix &&
           memcmp(&held->address, address, sizeof(*address)) == 0;
}

static struct held_address *find_held(const struct network *network, int ifindex,
                                      const struct gate_address *address, uint8_t prefix)
{
    for (size_t i = 0; i < network->held_count; i++)
        if (is_address(&network->held[i], ifindex, address, prefix))
            return &network->held[i];
    return NULL;
}

/* One of this machine's own IPv4 addresses on an interface. */
static bool is_own(const struct held_address *held, int ifindex)
{
    return held->ifindex == ifindex && !held->ours && guard_address_is_ipv4(&held->address);
}

/* --- requests --- */

static int change_address(struct network *network, uint16_t type, int flags, int ifindex,
                          const struct gate_address *address, uint8_t prefix, uint32_t metric)
{
    bool ipv4 = guard_address_is_ipv4(address);
    /* Newer versions of FRR derive no route from an address with IFA_F_NOPREFIXROUTE. */
    const uint32_t address_flags = !ipv4 ? IFA_F_NODAD : metric == BGP_METRIC_NONE ? IFA_F_NOPREFIXROUTE : 0;
    const struct ifa_cacheinfo never_preferred = {.ifa_valid = UINT32_MAX};
    const uint8_t protocol = PROTOCOL_GUARD;
    const struct ifaddrmsg fixed = {.ifa_family = ipv4 ? AF_INET : AF_INET6,
                                    .ifa_prefixlen = prefix,
                                    .ifa_index = (uint32_t)ifindex,
                                    .ifa_scope = RT_SCOPE_UNIVERSE};
    struct network_request request = network_request(type, flags, &fixed, sizeof(fixed));

    network_put_address(&request, IFA_LOCAL, address);
    network_put_address(&request, IFA_ADDRESS, address);
    if (type == RTM_NEWADDR) {
        network_put(&request, IFA_FLAGS, &address_flags, sizeof(address_flags));
        network_put(&request, ADDRESS_PROTOCOL, &protocol, sizeof(protocol));
        if (metric != BGP_METRIC_NONE)
            network_put_number(&request, IFA_RT_PRIORITY, metric);
        else if (ipv4 && !network->has_address_protocol)
            network_put_number(&request, IFA_RT_PRIORITY, ROUTE_METRIC);
        if (!ipv4)
            network_put(&request, IFA_CACHEINFO, &never_preferred, sizeof(never_preferred));
    }
    return network_ask(network, &request);
}

/* This and remove_address() update the cache themselves, because it is reloaded only after the next event. */
static int add_address(struct network *network, int ifindex, const struct gate_address *address,
                       uint8_t prefix, uint32_t metric)
{
    int result;

    /* A kernel that has IFA_PROTO shows it on ::1. */
    if (!network->asked_addresses)
        ask_held(network);
    result =
        change_address(network, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, ifindex, address, prefix, metric);
    if (result == 0 && network->held != NULL)
        add_held(network, &(struct held_address){.ifindex = ifindex,
                                                 .address = *address,
                                                 .prefix = prefix,
                                                 .flags = IFA_F_NOPREFIXROUTE | IFA_F_DEPRECATED,
                                                 .metric = metric,
                                                 .ours = true});
    return result;
}

static int remove_address(struct network *network, int ifindex, const struct gate_address *address,
                          uint8_t prefix)
{
    int result = change_address(network, RTM_DELADDR, 0, ifindex, address, prefix, BGP_METRIC_NONE);
    struct held_address *held = find_held(network, ifindex, address, prefix);

    if (result == 0)
        network_forget(network, ifindex);
    if (result == 0 && held != NULL)
        memmove(held, held + 1, (size_t)(network->held + --network->held_count - held) * sizeof(*held));
    return result;
}

/* --- the route to the VIP's network --- */

/* Whether one of the machine's own addresses leads to all of the VIP's network.  IPv6 takes its source from
 * any interface. */
static bool is_covered(const struct network *network, int ifindex, const struct gate_address *address,
                       uint8_t prefix)
{
    bool ipv4 = guard_address_is_ipv4(address);

    for (size_t i = 0; i < network->held_count; i++) {
        const struct held_address *held = &network->held[i];
        bool routed =
            !ipv4 || (held->ifindex == ifindex && !(held->flags & (IFA_F_SECONDARY | IFA_F_NOPREFIXROUTE)));

        if (!held->ours && routed && held->prefix <= prefix &&
            guard_address_in(address, &held->address, held->prefix))
            return true;
    }
    return false;
}

/* The first address of an interface in a network: a VIP with that prefix, or one of the machine's own. */
static const struct held_address *find_in(const struct network *network, int ifindex,
                                          const struct gate_address *address, uint8_t prefix, bool vip)
{
    for (size_t i = 0; i < network->held_count; i++) {
        const struct held_address *held = &network->held[i];

        if (held->ifindex == ifindex && held->ours == vip && (!vip || held->prefix == prefix) &&
            guard_address_in(&held->address, address, prefix))
            return held;
    }
    return NULL;
}

/* Adds the route (again) with this source, or removes it if that is NULL. */
static void change_route(struct network *network, int ifindex, const struct gate_address *address,
                         uint8_t prefix, const struct held_address *source)
{
    bool ipv4 = guard_address_is_ipv4(address);
    const struct rtmsg fixed = {.rtm_family = ipv4 ? AF_INET : AF_INET6,
                                .rtm_dst_len = prefix,
                                .rtm_protocol = PROTOCOL_GUARD,
                                .rtm_scope = RT_SCOPE_LINK,
                                .rtm_type = RTN_UNICAST};
    struct network_request request =
        network_request(source != NULL ? RTM_NEWROUTE : RTM_DELROUTE,
                        source != NULL ? NLM_F_CREATE | NLM_F_REPLACE : 0, &fixed, sizeof(fixed));
    struct gate_address to = *address;

    for (int bit = prefix + (ipv4 ? 96 : 0); bit < 128; bit++)
        to.bytes[bit / 8] &= ~(0x80 >> bit % 8);
    network_put_address(&request, RTA_DST, &to);
    network_put_number(&request, RTA_TABLE, network_table_of(network, ifindex));
    network_put_number(&request, RTA_OIF, (uint32_t)ifindex);
    network_put_number(&request, RTA_PRIORITY, ipv4 ? ROUTE_METRIC : ROUTE_METRIC6);
    if (source != NULL)
        network_put_address(&request, RTA_PREFSRC, &source->address);
    network_ask(network, &request); /* on failure, replies to that subnet use the default route */
}

/* Called after a VIP came or went.  The route exists while a VIP needs it.  Its source is an address in the
 * network, because the hosts there may have no route to any other. */
static void see_to_route(struct network *network, int ifindex, const struct gate_address *address,
                         uint8_t prefix)
{
    bool ipv4 = guard_address_is_ipv4(address);
    const struct gate_address link_local = {.bytes = {0xfe, 0x80}};
    const struct held_address *vip, *own;

    if (prefix == (ipv4 ? 32 : 128) || ifindex == LOOPBACK || guard_address_in(address, &link_local, 10))
        return;
    ask_held(network);
    vip = find_in(network, ifindex, address, prefix, true);
    own = find_in(network, ifindex, address, prefix, false);
    if (vip == NULL || is_covered(network, ifindex, address, prefix))
        change_route(network, ifindex, address, prefix, NULL);
    else
        change_route(network, ifindex, address, prefix, own != NULL ? own : vip);
}

/* --- IPv4 --- */

/* Whether the kernel might use a VIP as the source of the machine's own traffic: the VIP precedes one of the
 * machine's addresses, or another program added it with a prefix route. */
static bool may_be_source(const struct network *network, const struct held_address *vip)
{
    if (!(vip->flags & IFA_F_NOPREFIXROUTE))
        return true;
    if (vip->flags & IFA_F_SECONDARY)
        return false;
    for (const struct held_address *held = vip + 1; held < network->held + network->held_count; held++)
        if (is_own(held, vip->ifindex) &&
            (!(held->flags & IFA_F_SECONDARY) ||
             (held->prefix == vip->prefix && guard_address_in(&held->address, &vip->address, vip->prefix))))
            return true;
    return false;
}

/* --- adding and removing --- */

/* Corrects an existing address.  Another program may have added it, it may have failed duplicate address
 * detection, or it may precede a newer address of the machine. */
static int settle_address(struct network *network, int ifindex, const struct gate_address *address,
                          uint8_t prefix, uint32_t metric)
{
    struct held_address *held;
    bool stale;

    ask_held(network);
    held = find_held(network, ifindex, address, prefix);
    if (held == NULL)
        return 0;
    stale = guard_address_is_ipv4(address) ? metric == BGP_METRIC_NONE && may_be_source(network, held)
                                           : (held->flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE)) != 0;
    if (stale || (metric != BGP_METRIC_NONE && metric != BGP_METRIC_INHERITED && metric != held->metric)) {
        remove_address(network, ifindex, address, prefix);
        return add_address(network, ifindex, address, prefix, metric);
    }
    held->ours = true;
    if (!guard_address_is_ipv4(address) && !(held->flags & IFA_F_DEPRECATED))
        return change_address(network, RTM_NEWADDR, NLM_F_REPLACE, ifindex, address, prefix, metric);
    return 0;
}

struct hf_error *network_assign(struct network *network, int ifindex, const struct gate_address *address,
                                uint8_t prefix, uint32_t metric, bool *added)
{
    bool ipv4 = guard_address_is_ipv4(address);
    int result;

    if (prefix != (ipv4 ? 32 : 128))
        metric = BGP_METRIC_NONE; /* it would apply to the whole network */
    result = add_address(network, ifindex, address, prefix, metric);
    *added = result == 0;
    if (result == EEXIST)
        result = settle_address(network, ifindex, address, prefix, metric);
    if (result == 0)
        see_to_route(network, ifindex, address, prefix);
    if (result == 0)
        return NULL;
    if (result == EACCES && !ipv4)
        return hf_error_new(HF_FAILED, "IPv6 is disabled on the interface (net.ipv6.conf.*.disable_ipv6)");
    return hf_error_errno(result, "cannot add the VIP to interface %d", ifindex);
}

struct hf_error *network_unassign(struct network *network, int ifindex, const struct gate_address *address,
                                  uint8_t prefix)
{
    int result;

    /* With the last IPv6 address the kernel removes the first route to its network, which must be its own. */
    if (!guard_address_is_ipv4(address))
        change_route(network, ifindex, address, prefix, NULL);
    result = remove_address(network, ifindex, address, prefix);
    see_to_route(network, ifindex, address, prefix);
    if (result == 0 || result == EADDRNOTAVAIL || result == ENODEV)
        return NULL;
    return hf_error_errno(result, "cannot remove the VIP from interface %d", ifindex);
}

int network_foreign_prefix(struct network *network, int ifindex, const struct gate_address *address)
{
    ask_held(network);
    for (const struct held_address *held = network->held; held < network->held + network->held_count; held++)
        if (!held->ours && is_address(held, ifindex, address, held->prefix))
            return held->prefix;
    return -1;
}
