/* network_link.c - the settings of interfaces, and the macvlan interfaces for virtual MAC addresses
 * (network.h).
 *
 * Clients must learn the virtual MAC address for the VIP, and the real one for the machine's own addresses.
 * By default Linux answers ARP on every interface for every address, so both the macvlan and its parent get
 * arp_ignore=1.  Replies to clients leave by the parent, which would name the VIP in its ARP requests without
 * arp_announce=2.  For the same reason strict reverse path filtering would drop what comes in on the macvlan.
 * The kernel uses the greater of the interface's rp_filter and that of "all", so the macvlan gets 2 (loose)
 * and no other interface is affected. */
#include <errno.h>
#include <fcntl.h>
#include <linux/if_link.h>
#include <linux/ip.h>
#include <linux/netconf.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/guardd/network-private.h"

/* What the kernel says about an interface. */
struct link_facts {
    int ifindex, parent, master;
    uint32_t vrf_table; /* 0: it is in no VRF */
    uint32_t ipv4[IPV4_DEVCONF_MAX + 1];
    char alias[64];
};

struct setting {
    unsigned short name; /* IPV4_DEVCONF_... */
    uint32_t value;
};

/* A macvlan's alias keeps its parent's earlier settings, so that any later guard can restore them. */
#define ALIAS_PREFIX "holdfast: parent had arp_ignore="
#define ALIAS_MIDDLE " arp_announce="

/* --- reading --- */

/* Finds an attribute in a list of them, or returns NULL. */
static const struct rtattr *find(const struct rtattr *at, int length, unsigned short type)
{
    for (; RTA_OK(at, length); at = RTA_NEXT(at, length))
        if ((at->rta_type & NLA_TYPE_MASK) == type)
            return at;
    return NULL;
}

static const struct rtattr *inside(const struct rtattr *nest, unsigned short type)
{
    return nest == NULL ? NULL : find(RTA_DATA(nest), (int)RTA_PAYLOAD(nest), type);
}

static void copy_out(const struct rtattr *at, void *to, size_t size)
{
    if (at != NULL)
        memcpy(to, RTA_DATA(at), RTA_PAYLOAD(at) < size ? RTA_PAYLOAD(at) : size);
}

static void read_link(struct network *network, const struct nlmsghdr *message, void *context)
{
    const struct ifinfomsg *fixed = NLMSG_DATA(message);
    const struct rtattr *all = IFLA_RTA(fixed);
    int length = (int)IFLA_PAYLOAD(message);
    const struct rtattr *information = find(all, length, IFLA_LINKINFO);
    const struct rtattr *kind = inside(information, IFLA_INFO_SLAVE_KIND);
    struct link_facts *facts = context;

    *facts = (struct link_facts){.ifindex = fixed->ifi_index};
    copy_out(find(all, length, IFLA_LINK), &facts->parent, sizeof(facts->parent));
    copy_out(find(all, length, IFLA_MASTER), &facts->master, sizeof(facts->master));
    copy_out(find(all, length, IFLA_IFALIAS), facts->alias, sizeof(facts->alias) - 1);
    copy_out(inside(inside(find(all, length, IFLA_AF_SPEC), AF_INET), IFLA_INET_CONF), &facts->ipv4[1],
             sizeof(facts->ipv4) - sizeof(facts->ipv4[0]));
    if (kind != NULL && strcmp(RTA_DATA(kind), "vrf") == 0)
        copy_out(inside(inside(information, IFLA_INFO_SLAVE_DATA), IFLA_VRF_PORT_TABLE), &facts->vrf_table,
                 sizeof(facts->vrf_table));
}

/* All is 0 if there is no such interface. */
static struct link_facts ask_link(struct network *network, int ifindex)
{
    const struct ifinfomsg fixed = {.ifi_index = ifindex};
    struct network_request request = network_request(RTM_GETLINK, 0, &fixed, sizeof(fixed));
    struct link_facts facts = {0};

    network_query(network, &request, read_link, &facts);
    return facts;
}

uint32_t network_table_of(struct network *network, int ifindex)
{
    if (network->table_ifindex != ifindex) {
        network->table = ask_link(network, ifindex).vrf_table;
        network->table_ifindex = ifindex;
    }
    return network->table != 0 ? network->table : RT_TABLE_MAIN;
}

static void read_forwarding(struct network *network, const struct nlmsghdr *message, void *context)
{
    const char *attributes = (const char *)NLMSG_DATA(message) + NLMSG_ALIGN(sizeof(struct netconfmsg));
    int length = (int)NLMSG_PAYLOAD(message, sizeof(struct netconfmsg));

    copy_out(find((const void *)attributes, length, NETCONFA_FORWARDING), context, sizeof(int32_t));
}

bool network_ask_ipv6_forwarding(struct network *network, int ifindex)
{
    const struct netconfmsg fixed = {.ncm_family = AF_INET6};
    struct network_request request = network_request(RTM_GETNETCONF, 0, &fixed, sizeof(fixed));
    int32_t forwarding = 0;

    network_put_number(&request, NETCONFA_IFINDEX, (uint32_t)ifindex);
    network_query(network, &request, read_forwarding, &forwarding);
    return forwarding != 0;
}

/* --- settings --- */

/* Returns false where /proc/sys is read-only or the kernel lacks the family. */
static bool write_setting(const char *family, const char *interface, const char *name, bool on)
{
    char path[96];
    int fd;
    bool done;

    snprintf(path, sizeof(path), "/proc/sys/net/%s/conf/%s/%s", family, interface, name);
    fd = open(path, O_WRONLY | O_CLOEXEC);
    done = fd >= 0 && write(fd, on ? "1" : "0", 1) == 1;
    if (fd >= 0)
        close(fd);
    return done;
}

/* IPv6 settings cannot be changed by rtnetlink. */
static bool set_ipv6(const char *interface, const char *name, bool on)
{
    return write_setting("ipv6", interface, name, on);
}

static struct network_request link_request(int ifindex)
{
    const struct ifinfomsg fixed = {.ifi_index = ifindex};

    return network_request(RTM_SETLINK, 0, &fixed, sizeof(fixed));
}

/* Uses rtnetlink, because /proc/sys may be read-only for the guard. */
static int set_ipv4(struct network *network, int ifindex, const struct setting *settings, size_t count)
{
    struct network_request request = link_request(ifindex);
    uint32_t families = network_begin_nest(&request, IFLA_AF_SPEC);
    uint32_t family = network_begin_nest(&request, AF_INET);
    uint32_t list = network_begin_nest(&request, IFLA_INET_CONF);

    for (size_t i = 0; i < count; i++)
        network_put_number(&request, settings[i].name, settings[i].value);
    network_end_nest(&request, list);
    network_end_nest(&request, family);
    network_end_nest(&request, families);
    return network_ask(network, &request);
}

void network_keep_neighbours(struct network *network, int ifindex)
{
    set_ipv4(network, ifindex, &(struct setting){IPV4_DEVCONF_PROMOTE_SECONDARIES, 1}, 1);
}

bool network_forwards_ipv4(struct network *network, int ifindex)
{
    return ask_link(network, ifindex).ipv4[IPV4_DEVCONF_FORWARDING] != 0;
}

/* Unlike rtnetlink, /proc/sys also turns off large receive offload, whose packets cannot be forwarded. */
int network_set_ipv4_forwarding(struct network *network, int ifindex, bool on)
{
    char name[IF_NAMESIZE];

    if (if_indextoname((unsigned)ifindex, name) != NULL && write_setting("ipv4", name, "forwarding", on))
        return 0;
    return set_ipv4(network, ifindex, &(struct setting){IPV4_DEVCONF_FORWARDING, on}, 1);
}

static int set_arp(struct network *network, int ifindex, uint32_t ignore, uint32_t announce)
{
    const struct setting settings[] = {{IPV4_DEVCONF_ARP_IGNORE, ignore},
                                       {IPV4_DEVCONF_ARP_ANNOUNCE, announce}};

    return set_ipv4(network, ifindex, settings, HF_ARRAY_LENGTH(settings));
}

/* --- macvlan interfaces --- */

static bool has_our_alias(const struct link_facts *facts)
{
    return strncmp(facts->alias, ALIAS_PREFIX, strlen(ALIAS_PREFIX)) == 0;
}

static void read_sibling(struct network *network, const struct nlmsghdr *message, void *context)
{
    struct link_facts facts, *found = context;

    read_link(network, message, &facts);
    if (facts.parent == found->parent && has_our_alias(&facts))
        *found = facts;
}

/* Finds one of the guard's macvlans on a parent whose ARP settings it has changed; ifindex 0 if none. */
static struct link_facts find_sibling(struct network *network, int parent)
{
    const struct ifinfomsg fixed = {.ifi_family = AF_UNSPEC};
    struct network_request request = network_request(RTM_GETLINK, NLM_F_DUMP, &fixed, sizeof(fixed));
    uint32_t information = network_begin_nest(&request, IFLA_LINKINFO);
    struct link_facts found = {.parent = parent};

    network_put(&request, IFLA_INFO_KIND, "macvlan", sizeof("macvlan"));
    network_end_nest(&request, information);
    network_query(network, &request, read_sibling, &found);
    return found;
}

static int adjust_parent(struct network *network, const struct link_facts *parent, int macvlan)
{
    struct link_facts sibling = find_sibling(network, parent->ifindex);
    struct network_request request = link_request(macvlan);
    uint32_t ignore = parent->ipv4[IPV4_DEVCONF_ARP_IGNORE];
    int result;

    if (sibling.ifindex == 0)
        snprintf(sibling.alias, sizeof(sibling.alias), ALIAS_PREFIX "%u" ALIAS_MIDDLE "%u", ignore % 10,
                 parent->ipv4[IPV4_DEVCONF_ARP_ANNOUNCE] % 10);
    network_put(&request, IFLA_IFALIAS, sibling.alias, strlen(sibling.alias));
    result = network_ask(network, &request);
    /* The values 2 and 8 are stricter than 1. */
    return result != 0 ? result
                       : set_arp(network, parent->ifindex, ignore == 2 || ignore == 8 ? ignore : 1, 2);
}

static void restore_parent(struct network *network, const struct link_facts *removed)
{
    const char *ignore = removed->alias + strlen(ALIAS_PREFIX), *announce = ignore + 1 + strlen(ALIAS_MIDDLE);

    if (has_our_alias(removed) && find_sibling(network, removed->parent).ifindex == 0)
        set_arp(network, removed->parent, (uint32_t)(*ignore - '0'), (uint32_t)(*announce - '0'));
}

/* In private mode, multicast from the virtual MAC address would reach only the macvlan.  That has no address
 * on a backup node, so any rp_filter would drop the owner's adverts.  In VEPA mode the parent gets them.
 * parent is 0 to change the mode of an existing interface. */
static int make_macvlan(struct network *network, int parent, const char *name, const uint8_t mac[6])
{
    const struct ifinfomsg fixed = {.ifi_family = AF_UNSPEC};
    struct network_request request =
        network_request(RTM_NEWLINK, parent != 0 ? NLM_F_CREATE | NLM_F_EXCL : 0, &fixed, sizeof(fixed));
    uint32_t information, data;

    network_put(&request, IFLA_IFNAME, name, strlen(name) + 1);
    if (parent != 0) {
        network_put_number(&request, IFLA_LINK, (uint32_t)parent);
        network_put(&request, IFLA_ADDRESS, mac, 6);
    }
    information = network_begin_nest(&request, IFLA_LINKINFO);
    network_put(&request, IFLA_INFO_KIND, "macvlan", sizeof("macvlan"));
    data = network_begin_nest(&request, IFLA_INFO_DATA);
    network_put_number(&request, IFLA_MACVLAN_MODE, MACVLAN_MODE_VEPA);
    network_end_nest(&request, data);
    network_end_nest(&request, information);
    return network_ask(network, &request);
}

/* An address that the kernel derives from the virtual MAC address would be the same on all nodes, and its
 * duplicate address detection would draw the VIP's traffic to a backup node's switch port. */
static void configure_ipv6(struct network *network, int ifindex, const char *name, int parent, bool used)
{
    struct network_request request = link_request(ifindex);
    uint32_t families = network_begin_nest(&request, IFLA_AF_SPEC);
    uint32_t family = network_begin_nest(&request, AF_INET6);

    network_put(&request, IFLA_INET6_ADDR_GEN_MODE, &(uint8_t){IN6_ADDR_GEN_MODE_NONE}, 1);
    network_end_nest(&request, family);
    network_end_nest(&request, families);
    network_ask(network, &request);
    set_ipv6(name, "accept_ra", false);
    set_ipv6(name, "disable_ipv6", !used);
    if (used)
        set_ipv6(name, "forwarding", network_ask_ipv6_forwarding(network, parent));
}

static int configure_macvlan(struct network *network, const struct network_interface *parent,
                             const char *name, bool ipv4)
{
    const struct link_facts facts = ask_link(network, parent->ifindex);
    const struct setting settings[] = {{IPV4_DEVCONF_ARP_IGNORE, 1},
                                       {IPV4_DEVCONF_RP_FILTER, 2},
                                       {IPV4_DEVCONF_FORWARDING, facts.ipv4[IPV4_DEVCONF_FORWARDING]}};
    const struct ifinfomsg up = {
        .ifi_index = (int)if_nametoindex(name), .ifi_flags = IFF_UP, .ifi_change = IFF_UP};
    struct network_request request = network_request(RTM_SETLINK, 0, &up, sizeof(up));
    int result = set_ipv4(network, up.ifi_index, settings, HF_ARRAY_LENGTH(settings));

    configure_ipv6(network, up.ifi_index, name, parent->ifindex, !ipv4);
    if (result == 0 && ipv4)
        result = adjust_parent(network, &facts, up.ifi_index);
    if (result == 0 && facts.vrf_table != 0) {
        struct network_request join = link_request(up.ifi_index);

        network_put_number(&join, IFLA_MASTER, (uint32_t)facts.master);
        result = network_ask(network, &join);
    }
    return result != 0 ? result : network_ask(network, &request);
}

struct hf_error *network_macvlan_add(struct network *network, const struct network_interface *parent,
                                     const char *name, const uint8_t mac[6])
{
    int result = make_macvlan(network, parent->ifindex, name, mac);

    if (result == EEXIST)
        result = make_macvlan(network, 0, name, mac);
    if (result != 0)
        return hf_error_errno(result, "cannot create the macvlan interface %s", name);
    result = configure_macvlan(network, parent, name, mac[4] == 1); /* RFC 9568 7.3 */
    return result == 0 ? NULL : hf_error_errno(result, "cannot bring up the macvlan interface %s", name);
}

struct hf_error *network_macvlan_remove(struct network *network, const char *name)
{
    const struct ifinfomsg fixed = {.ifi_index = (int)if_nametoindex(name)};
    struct network_request request = network_request(RTM_DELLINK, 0, &fixed, sizeof(fixed));
    struct link_facts facts;
    int result;

    if (fixed.ifi_index == 0)
        return NULL;
    facts = ask_link(network, fixed.ifi_index);
    result = network_ask(network, &request);
    if (result != 0 && result != ENODEV)
        return hf_error_errno(result, "cannot remove the macvlan interface %s", name);
    restore_parent(network, &facts);
    return NULL;
}
