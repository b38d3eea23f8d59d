/* network_carrier.c - carriers that are lost, although the kernel's linkwatch has not reported it yet
 * (network.h). */
#include "daemon/guardd/network-private.h"

#include <linux/if.h>
#include <linux/if_link.h>
#include <string.h>
#include <sys/socket.h>

enum { STACK_MAX = 4 }; /* such as a macvlan on two VLAN tags on a network card */

/* --- asking the kernel --- */

static const struct rtattr *attribute_find(const struct rtattr *attribute, size_t length, unsigned short type)
{
    for (int left = (int)length; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left))
        if ((attribute->rta_type & NLA_TYPE_MASK) == type)
            return attribute;
    return NULL;
}

/* Returns the interface from which this one inherits its carrier, or 0. */
static int link_lower(const struct nlmsghdr *message)
{
    static const char *const stacked[] = {"vlan", "macvlan", "macvtap", "ipvlan"};
    const struct rtattr *all = IFLA_RTA(NLMSG_DATA(message));
    const struct rtattr *lower = attribute_find(all, IFLA_PAYLOAD(message), IFLA_LINK);
    const struct rtattr *info = attribute_find(all, IFLA_PAYLOAD(message), IFLA_LINKINFO);
    const struct rtattr *kind =
        info == NULL ? NULL : attribute_find(RTA_DATA(info), RTA_PAYLOAD(info), IFLA_INFO_KIND);

    if (lower == NULL || kind == NULL ||
        attribute_find(all, IFLA_PAYLOAD(message), IFLA_LINK_NETNSID) != NULL)
        return 0;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(stacked); i++)
        if (strcmp(RTA_DATA(kind), stacked[i]) == 0)
            return *(const int32_t *)RTA_DATA(lower);
    return 0;
}

/* The kernel answers before send() returns.  Unlike IFF_RUNNING, IFF_LOWER_UP does not wait for linkwatch. */
bool network_ask_carrier_lost(int netlink, int ifindex)
{
    char bytes[8192] __attribute__((aligned(8)));
    const struct nlmsghdr *message = (const void *)bytes;
    const struct ifinfomsg *link = NLMSG_DATA(message);

    for (int depth = 0; depth < STACK_MAX && ifindex > 0; depth++) {
        const struct ifinfomsg question = {.ifi_index = ifindex};
        struct network_request request = network_request(RTM_GETLINK, 0, &question, sizeof(question));
        ssize_t length;

        request.header.nlmsg_flags &= (uint16_t)~NLM_F_ACK;
        network_put_number(&request, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
        if (send(netlink, &request, request.header.nlmsg_len, 0) < 0)
            return false;
        length = recv(netlink, bytes, sizeof(bytes), MSG_DONTWAIT);
        if (length < (ssize_t)NLMSG_LENGTH(sizeof(*link)) || message->nlmsg_len > (size_t)length ||
            message->nlmsg_type != RTM_NEWLINK || link->ifi_index != ifindex)
            return false;
        if (!(link->ifi_flags & IFF_LOWER_UP))
            return true;
        ifindex = link_lower(message);
    }
    return false;
}

/* --- remembering the answers --- */

static size_t lost_index(const struct network *network, int ifindex)
{
    size_t i = 0;

    while (i < network->lost_count && network->lost[i] != ifindex)
        i++;
    return i;
}

bool network_is_carrier_lost(const struct network *network, int ifindex)
{
    return lost_index(network, ifindex) < network->lost_count;
}

bool network_set_carrier_lost(struct network *network, int ifindex, bool lost)
{
    size_t index = lost_index(network, ifindex);

    if (lost == (index < network->lost_count))
        return false;
    if (lost) {
        hf_grow(&network->lost, &network->lost_capacity, network->lost_count + 1, sizeof(*network->lost));
        network->lost[network->lost_count++] = ifindex;
    } else {
        network->lost[index] = network->lost[--network->lost_count];
    }
    return true;
}

bool network_forget_lost_carriers(struct network *network)
{
    bool any = network->lost_count > 0;

    network->lost_count = 0;
    return any;
}
