/* network.c - see network.h. */
#include "daemon/guardd/network-private.h"

#include <errno.h>
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/vrrp/packet.h"

static int open_netlink(uint32_t groups, int flags)
{
    struct sockaddr_nl address = {.nl_family = AF_NETLINK, .nl_groups = groups};
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | flags, NETLINK_ROUTE);

    if (fd >= 0 && bind(fd, (struct sockaddr *)&address, sizeof(address)) != 0) {
        close(fd);
        fd = -1;
    }
    return fd;
}

int network_open_requests(void)
{
    return open_netlink(0, 0);
}

struct hf_error *network_new(struct network **result)
{
    struct network *network = hf_calloc(1, sizeof(*network));
    const struct timeval limit = {.tv_sec = 1};

    network->events = open_netlink(RTMGRP_LINK | RTMGRP_TC | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR |
                                       RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE | RTMGRP_IPV4_RULE |
                                       1U << (RTNLGRP_IPV6_RULE - 1) | 1U << (RTNLGRP_IPV6_NETCONF - 1),
                                   SOCK_NONBLOCK);
    network->request = network_open_requests();
    network->packet = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (network->events < 0 || network->request < 0 || network->packet < 0 ||
        !network_filter_events(network->events)) {
        struct hf_error *error = hf_error_errno(errno, "cannot query the kernel for network interfaces");

        network_free(network);
        return error;
    }
    setsockopt(network->request, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
    *result = network;
    return NULL;
}

void network_free(struct network *network)
{
    if (network == NULL)
        return;
    if (network->events >= 0)
        close(network->events);
    if (network->request >= 0)
        close(network->request);
    if (network->packet >= 0)
        close(network->packet);
    network_forget_held(network);
    network_forget(network, 0);
    if (network->listing != NULL)
        freeifaddrs(network->listing);
    free(network->rules);
    free(network->lost);
    free(network);
}

int network_fd(const struct network *network)
{
    return network->events;
}

bool network_find(struct network *network, const char *name, struct network_interface *interface)
{
    struct ifreq request = {0};

    memset(interface, 0, sizeof(*interface));
    memccpy(request.ifr_name, name, '\0', sizeof(request.ifr_name) - 1);
    if (ioctl(network->packet, SIOCGIFINDEX, &request) != 0)
        return false;
    interface->ifindex = request.ifr_ifindex;
    guard_copy(interface->name, sizeof(interface->name), name);
    if (ioctl(network->packet, SIOCGIFFLAGS, &request) != 0)
        return false;
    interface->up = (request.ifr_flags & IFF_UP) != 0;
    interface->carrier = (request.ifr_flags & IFF_RUNNING) != 0 && !network_is_carrier_lost(network, interface->ifindex);
    if (ioctl(network->packet, SIOCGIFHWADDR, &request) != 0)
        return false;
    interface->link_type = request.ifr_hwaddr.sa_family;
    memcpy(interface->mac, request.ifr_hwaddr.sa_data, sizeof(interface->mac));
    return true;
}

/* --- requests --- */

struct network_request network_request(uint16_t type, int flags, const void *fixed, size_t length)
{
    struct network_request request = {
        .header = {.nlmsg_len = (uint32_t)NLMSG_LENGTH(length),
                   .nlmsg_type = type,
                   .nlmsg_flags = (uint16_t)(NLM_F_REQUEST | NLM_F_ACK | flags)}};

    memcpy(request.bytes, fixed, length);
    return request;
}

void network_put(struct network_request *request, unsigned short type, const void *data, size_t length)
{
    struct rtattr *attribute = (void *)((char *)request + NLMSG_ALIGN(request->header.nlmsg_len));

    attribute->rta_type = type;
    attribute->rta_len = (unsigned short)RTA_LENGTH(length);
    if (length > 0)
        memcpy(RTA_DATA(attribute), data, length);
    request->header.nlmsg_len =
        NLMSG_ALIGN(request->header.nlmsg_len) + (uint32_t)RTA_ALIGN(attribute->rta_len);
}

void network_put_number(struct network_request *request, unsigned short type, uint32_t number)
{
    network_put(request, type, &number, sizeof(number));
}

void network_put_address(struct network_request *request, unsigned short type,
                         const struct gate_address *address)
{
    if (guard_address_is_ipv4(address))
        network_put(request, type, &address->bytes[12], 4);
    else
        network_put(request, type, address->bytes, 16);
}

uint32_t network_begin_nest(struct network_request *request, unsigned short type)
{
    uint32_t start = NLMSG_ALIGN(request->header.nlmsg_len);

    network_put(request, type, NULL, 0);
    return start;
}

void network_end_nest(struct network_request *request, uint32_t start)
{
    ((struct rtattr *)(void *)((char *)request + start))->rta_len =
        (uint16_t)(request->header.nlmsg_len - start);
}

struct gate_address network_get_address(const struct rtattr *attribute)
{
    struct gate_address address = {.bytes = {[10] = 0xff, [11] = 0xff}};

    if (RTA_PAYLOAD(attribute) == 4)
        memcpy(&address.bytes[12], RTA_DATA(attribute), 4);
    else
        memcpy(address.bytes, RTA_DATA(attribute), 16);
    return address;
}

int network_ask(struct network *network, struct network_request *request)
{
    char bytes[4096] __attribute__((aligned(8)));
    const struct nlmsghdr *answer = (const void *)bytes;

    request->header.nlmsg_seq = ++network->sequence;
    if (send(network->request, request, request->header.nlmsg_len, 0) < 0)
        return errno;
    for (int i = 0; i < 100; i++) {
        ssize_t length = recv(network->request, bytes, sizeof(bytes), 0);

        if (length < 0 && errno == EINTR)
            continue;
        if (length < 0)
            return errno == EAGAIN ? ETIMEDOUT : errno;
        if ((size_t)length < NLMSG_LENGTH(sizeof(struct nlmsgerr)) || answer->nlmsg_type != NLMSG_ERROR ||
            answer->nlmsg_seq != network->sequence)
            continue;
        return -((const struct nlmsgerr *)NLMSG_DATA(answer))->error;
    }
    return EIO;
}

/* Passes the messages of one datagram to the handler.  Returns -1 if more follow, else 0 or errno. */
static int take_answer(struct network *network, const char *bytes, size_t length, network_reader *reader,
                       void *context)
{
    for (const struct nlmsghdr *message = (const void *)bytes; NLMSG_OK(message, length);
         message = NLMSG_NEXT(message, length)) {
        if (message->nlmsg_seq != network->sequence)
            continue;
        if (message->nlmsg_type == NLMSG_DONE)
            return 0;
        if (message->nlmsg_type == NLMSG_ERROR)
            return -((const struct nlmsgerr *)NLMSG_DATA(message))->error;
        reader(network, message, context);
    }
    return -1;
}

int network_query(struct network *network, struct network_request *request, network_reader *reader,
                  void *context)
{
    char bytes[32768] __attribute__((aligned(8)));
    int result = -1;

    if (request->header.nlmsg_flags & NLM_F_DUMP)
        request->header.nlmsg_flags &= (uint16_t)~NLM_F_ACK;
    request->header.nlmsg_seq = ++network->sequence;
    if (send(network->request, request, request->header.nlmsg_len, 0) < 0)
        return errno;
    while (result < 0) {
        ssize_t length = recv(network->request, bytes, sizeof(bytes), 0);

        if (length > 0)
            result = take_answer(network, bytes, (size_t)length, reader, context);
        else if (length == 0 || errno != EINTR)
            result = length == 0 ? EIO : errno;
    }
    return result;
}

/* --- announcements --- */

static struct hf_error *send_frame(struct network *network, int ifindex, const uint8_t *frame, size_t length)
{
    struct sockaddr_ll to = {.sll_family = AF_PACKET, .sll_ifindex = ifindex, .sll_halen = 6};

    memcpy(to.sll_addr, frame, 6);
    if (sendto(network->packet, frame, length, 0, (struct sockaddr *)&to, sizeof(to)) >= 0)
        return NULL;
    return hf_error_errno(errno, "cannot announce the VIP on interface %d", ifindex);
}

struct hf_error *network_announce(struct network *network, const struct network_interface *interface,
                                  const struct gate_address *address)
{
    const struct vrrp_address told = guard_address_to_vrrp(address);
    uint8_t arp[VRRP_GARP_LENGTH], advertisement[VRRP_NA_LENGTH];
    struct hf_error *error = NULL;

    if (interface->link_type != ARPHRD_ETHER)
        return NULL;
    if (told.family == VRRP_IPV6) {
        vrrp_unsolicited_na(&told, interface->mac, network_forwards_ipv6(network, interface), advertisement);
        return send_frame(network, interface->ifindex, advertisement, sizeof(advertisement));
    }
    /* Some neighbours learn from a request only, some from a reply. */
    vrrp_garp(&told, interface->mac, VRRP_ARP_REQUEST, arp);
    error = send_frame(network, interface->ifindex, arp, sizeof(arp));
    if (error != NULL)
        return error;
    vrrp_garp(&told, interface->mac, VRRP_ARP_REPLY, arp);
    return send_frame(network, interface->ifindex, arp, sizeof(arp));
}
