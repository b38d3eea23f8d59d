/* network_address.c - puts VIPs on interfaces and takes them off (network.h), so that nothing but the VIP
 * changes: this machine speaks for itself by its own addresses, and those beside the VIP stay.
 *
 * IPv6: an address without a preferred lifetime is no source as long as there is another.
 *
 * IPv4 has no such thing.  There the first address of an interface that fits is the source, and the first of
 * a network takes the others with it when it goes, unless promote_secondaries is set.  So that is set; a VIP
 * goes behind this machine's own addresses, again when one of these comes later; and it brings no route to
 * its network, except where no other address of the interface does: then one that any other route there is
 * preferred to.
 *
 * The guard marks its addresses, so that it and its successor can tell them from the machine's own.  The mark
 * is IFA_PROTO.  Kernels before 5.18 ignore that attribute, so an IPv4 address also gets the metric
 * ROUTE_METRIC until the kernel has been seen to report IFA_PROTO.  The metric has no other effect, because
 * the address has no prefix route. */
#include <errno.h>
#include <linux/if_link.h>
#include <linux/ip.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/guardd/network-private.h"

enum {
    ROUTE_METRIC = 100000, /* of the routes to our addresses' networks: behind all others */
    ADDRESS_PROTOCOL = 11, /* IFA_PROTO, which older kernel headers lack */
};

/* --- what there is --- */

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

static void take_address(struct network *network, const struct nlmsghdr *message)
{
    const struct ifaddrmsg *fixed = NLMSG_DATA(message);
    struct held_address held = {
        .ifindex = (int)fixed->ifa_index, .prefix = fixed->ifa_prefixlen, .flags = fixed->ifa_flags};
    int length = (int)IFA_PAYLOAD(message);
    const struct rtattr *local = NULL;
    uint32_t metric = 0;

    for (const struct rtattr *at = IFA_RTA(fixed); RTA_OK(at, length); at = RTA_NEXT(at, length)) {
        if (at->rta_type == IFA_LOCAL || (at->rta_type == IFA_ADDRESS && local == NULL)) {
            local = at;
        } else if (at->rta_type == IFA_FLAGS) {
            memcpy(&held.flags, RTA_DATA(at), sizeof(held.flags));
        } else if (at->rta_type == IFA_RT_PRIORITY) {
            memcpy(&metric, RTA_DATA(at), sizeof(metric));
        } else if (at->rta_type == ADDRESS_PROTOCOL) {
            held.ours = *(const uint8_t *)RTA_DATA(at) == PROTOCOL_GUARD;
            network->has_address_protocol = true;
        }
    }
    if (metric == ROUTE_METRIC && (held.flags & IFA_F_NOPREFIXROUTE))
        held.ours = true;
    if (local == NULL)
        return;
    if (fixed->ifa_family == AF_INET) {
        held.address = (struct gate_address){.bytes = {[10] = 0xff, [11] = 0xff}};
        memcpy(&held.address.bytes[12], RTA_DATA(local), 4);
    } else {
        memcpy(held.address.bytes, RTA_DATA(local), 16);
    }
    add_held(network, &held);
}

/* False when the answer is at its end. */
static bool take_answer(struct network *network, const char *bytes, size_t length)
{
    for (const struct nlmsghdr *message = (const void *)bytes; NLMSG_OK(message, length);
         message = NLMSG_NEXT(message, length)) {
        if (message->nlmsg_seq != network->sequence)
            continue;
        if (message->nlmsg_type == NLMSG_DONE || message->nlmsg_type == NLMSG_ERROR)
            return false;
        if (message->nlmsg_type == RTM_NEWADDR)
            take_address(network, message);
    }
    return true;
}

/* All addresses of this machine.  What cannot be read is as if it were not there. */
static void ask_held(struct network *network)
{
    const struct ifaddrmsg fixed = {.ifa_family = AF_UNSPEC};
    struct network_request request = network_request(RTM_GETADDR, NLM_F_DUMP, &fixed, sizeof(fixed));
    char bytes[32768] __attribute__((aligned(8)));
    ssize_t length;

    if (network->held != NULL)
        return;
    network->asked_addresses = true;
    hf_grow(&network->held, &network->held_capacity, 1, sizeof(*network->held));
    request.header.nlmsg_flags &= (uint16_t)~NLM_F_ACK;
    request.header.nlmsg_seq = ++network->sequence;
    if (send(network->request, &request, request.header.nlmsg_len, 0) < 0)
        return;
    do
        length = recv(network->request, bytes, sizeof(bytes), 0);
    while ((length < 0 && errno == EINTR) || (length > 0 && take_answer(network, bytes, (size_t)length)));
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

/* Whether two IPv4 addresses have their first bits in common. */
static bool share(const struct gate_address *a, const struct gate_address *b, uint8_t prefix)
{
    uint32_t differ = 0;

    for (int i = 12; i < 16; i++)
        differ = differ << 8 | (uint32_t)(a->bytes[i] ^ b->bytes[i]);
    return prefix == 0 || differ >> (32 - prefix) == 0;
}

/* One of this machine's own IPv4 addresses on an interface. */
static bool is_own(const struct held_address *held, int ifindex)
{
    return held->ifindex == ifindex && !held->ours && guard_address_is_ipv4(&held->address);
}

/* --- requests --- */

static int change_address(struct network *network, uint16_t type, int flags, int ifindex,
                          const struct gate_address *address, uint8_t prefix)
{
    bool ipv4 = guard_address_is_ipv4(address);
    const uint32_t address_flags = ipv4 ? IFA_F_NOPREFIXROUTE : IFA_F_NODAD;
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
        if (ipv4 && !network->has_address_protocol)
            network_put_number(&request, IFA_RT_PRIORITY, ROUTE_METRIC);
        if (!ipv4)
            network_put(&request, IFA_CACHEINFO, &never_preferred, sizeof(never_preferred));
    }
    return network_ask(network, &request);
}

/* Both keep what is held as it is: the kernel says it again only with the next event. */
static int add_address(struct network *network, int ifindex, const struct gate_address *address,
                       uint8_t prefix)
{
    int result;

    /* A kernel that has IFA_PROTO shows it on ::1. */
    if (!network->asked_addresses)
        ask_held(network);
    result = change_address(network, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, ifindex, address, prefix);
    if (result == 0 && network->held != NULL)
        add_held(network, &(struct held_address){.ifindex = ifindex,
                                                 .address = *address,
                                                 .prefix = prefix,
                                                 .flags = IFA_F_NOPREFIXROUTE | IFA_F_DEPRECATED,
                                                 .ours = true});
    return result;
}

static int remove_address(struct network *network, int ifindex, const struct gate_address *address,
                          uint8_t prefix)
{
    int result = change_address(network, RTM_DELADDR, 0, ifindex, address, prefix);
    struct held_address *held = find_held(network, ifindex, address, prefix);

    if (result == 0)
        network_forget(network, ifindex);
    if (result == 0 && held != NULL)
        memmove(held, held + 1, (size_t)(network->held + --network->held_count - held) * sizeof(*held));
    return result;
}

/* The route to the VIP's network, added (again) or removed. */
static void change_route(struct network *network, bool add, int ifindex, const struct gate_address *address,
                         uint8_t prefix)
{
    const struct rtmsg fixed = {.rtm_family = AF_INET,
                                .rtm_dst_len = prefix,
                                .rtm_table = RT_TABLE_MAIN,
                                .rtm_protocol = PROTOCOL_GUARD,
                                .rtm_scope = RT_SCOPE_LINK,
                                .rtm_type = RTN_UNICAST};
    struct network_request request = network_request(
        add ? RTM_NEWROUTE : RTM_DELROUTE, add ? NLM_F_CREATE | NLM_F_REPLACE : 0, &fixed, sizeof(fixed));
    struct gate_address to = *address;

    for (int bit = prefix; bit < 32; bit++)
        to.bytes[12 + bit / 8] &= ~(0x80 >> bit % 8);
    network_put_address(&request, RTA_DST, &to);
    network_put_number(&request, RTA_OIF, (uint32_t)ifindex);
    network_put_number(&request, RTA_PRIORITY, ROUTE_METRIC);
    for (size_t i = 0; add && i < network->held_count; i++) {
        if (!is_own(&network->held[i], ifindex))
            continue;
        network_put_address(&request, RTA_PREFSRC, &network->held[i].address);
        break;
    }
    network_ask(network, &request); /* without it clients of that network are answered by the default route */
}

/* By rtnetlink: /proc/sys may be read-only for the guard. */
void network_keep_neighbours(struct network *network, int ifindex)
{
    const struct ifinfomsg fixed = {.ifi_family = AF_UNSPEC, .ifi_index = ifindex};
    struct network_request request = network_request(RTM_SETLINK, 0, &fixed, sizeof(fixed));
    const unsigned short nested[] = {IFLA_AF_SPEC, AF_INET, IFLA_INET_CONF};
    uint32_t starts[HF_ARRAY_LENGTH(nested)];

    for (size_t i = 0; i < HF_ARRAY_LENGTH(nested); i++) {
        starts[i] = NLMSG_ALIGN(request.header.nlmsg_len);
        network_put(&request, nested[i], NULL, 0);
    }
    network_put_number(&request, IPV4_DEVCONF_PROMOTE_SECONDARIES, 1);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(nested); i++)
        ((struct rtattr *)(void *)((char *)&request + starts[i]))->rta_len =
            (uint16_t)(request.header.nlmsg_len - starts[i]);
    network_ask(network, &request);
}

/* --- IPv4 --- */

/* Whether another address of the interface leads to all of the VIP's network. */
static bool is_covered(const struct network *network, int ifindex, const struct gate_address *address,
                       uint8_t prefix)
{
    for (size_t i = 0; i < network->held_count; i++) {
        const struct held_address *held = &network->held[i];

        if (is_own(held, ifindex) && !(held->flags & (IFA_F_SECONDARY | IFA_F_NOPREFIXROUTE)) &&
            held->prefix <= prefix && share(&held->address, address, held->prefix))
            return true;
    }
    return false;
}

/* Whether the kernel would take a VIP for this machine's own traffic: it is before one of its own addresses,
 * or was put there by somebody else, with a route that says so. */
static bool may_be_source(const struct network *network, const struct held_address *vip)
{
    if (!(vip->flags & IFA_F_NOPREFIXROUTE))
        return true;
    if (vip->flags & IFA_F_SECONDARY)
        return false;
    for (const struct held_address *held = vip + 1; held < network->held + network->held_count; held++)
        if (is_own(held, vip->ifindex) &&
            (!(held->flags & IFA_F_SECONDARY) ||
             (held->prefix == vip->prefix && share(&held->address, &vip->address, vip->prefix))))
            return true;
    return false;
}

/* The network of a VIP that is on the interface is reached. */
static void see_to_route(struct network *network, int ifindex, const struct gate_address *address,
                         uint8_t prefix)
{
    if (prefix == 32)
        return;
    ask_held(network);
    change_route(network, !is_covered(network, ifindex, address, prefix), ifindex, address, prefix);
}

/* After a VIP went: the route goes with the last one that needed it. */
static void drop_route(struct network *network, int ifindex, const struct gate_address *address,
                       uint8_t prefix)
{
    ask_held(network);
    for (size_t i = 0; i < network->held_count; i++) {
        const struct held_address *held = &network->held[i];

        if (held->ours && held->ifindex == ifindex && guard_address_is_ipv4(&held->address) &&
            held->prefix == prefix && share(&held->address, address, prefix))
            return;
    }
    change_route(network, false, ifindex, address, prefix);
}

/* --- on and off --- */

/* One that is there may be as somebody else put it, unusable (duplicate address detection found another), or
 * before an address that came later. */
static int settle_address(struct network *network, int ifindex, const struct gate_address *address,
                          uint8_t prefix)
{
    const struct held_address *held;
    bool anew;

    ask_held(network);
    held = find_held(network, ifindex, address, prefix);
    if (held == NULL)
        return 0;
    anew = guard_address_is_ipv4(address) ? may_be_source(network, held)
                                          : (held->flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE)) != 0;
    if (anew) {
        remove_address(network, ifindex, address, prefix);
        return add_address(network, ifindex, address, prefix);
    }
    if (!guard_address_is_ipv4(address) && !(held->flags & IFA_F_DEPRECATED))
        return change_address(network, RTM_NEWADDR, NLM_F_REPLACE, ifindex, address, prefix);
    return 0;
}

struct hf_error *network_assign(struct network *network, int ifindex, const struct gate_address *address,
                                uint8_t prefix, bool *added)
{
    bool ipv4 = guard_address_is_ipv4(address);
    int result;

    result = add_address(network, ifindex, address, prefix);
    *added = result == 0;
    if (result == EEXIST)
        result = settle_address(network, ifindex, address, prefix);
    if (result == 0 && ipv4)
        see_to_route(network, ifindex, address, prefix);
    if (result == 0)
        return NULL;
    if (result == EACCES && !ipv4)
        return hf_error_new(HF_FAILED, "IPv6 is switched off there (net.ipv6.conf.*.disable_ipv6)");
    return hf_error_errno(result, "cannot put the VIP on interface %d", ifindex);
}

struct hf_error *network_unassign(struct network *network, int ifindex, const struct gate_address *address,
                                  uint8_t prefix)
{
    int result = remove_address(network, ifindex, address, prefix);

    if (guard_address_is_ipv4(address) && prefix < 32)
        drop_route(network, ifindex, address, prefix);
    if (result == 0 || result == EADDRNOTAVAIL || result == ENODEV)
        return NULL;
    return hf_error_errno(result, "cannot take the VIP off interface %d", ifindex);
}
