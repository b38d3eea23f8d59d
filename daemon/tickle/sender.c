/* sender.c - see sender.h. */
#include "daemon/tickle/sender.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/netlink.h"
#include "daemon/tickle/packet.h"

/* Packets for clients that are gone wait for ARP, and must not use up the buffer of the others. */
enum { SEND_BUFFER = 8 * 1024 * 1024 };

/* A socket with IPPROTO_RAW receives nothing.  Returns 0 or an errno value. */
static int sender_open_socket(int family, int *fd)
{
    const int size = SEND_BUFFER;

    *fd = socket(family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_RAW);
    if (*fd < 0)
        return errno == EAFNOSUPPORT ? 0 : errno;
    if (setsockopt(*fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size)) != 0)
        setsockopt(*fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
    return 0;
}

struct hf_error *sender_open(struct sender *sender)
{
    int number;

    *sender = (struct sender){.ipv4 = -1, .ipv6 = -1};
    number = sender_open_socket(AF_INET, &sender->ipv4);
    if (number == 0)
        number = sender_open_socket(AF_INET6, &sender->ipv6);
    return number == 0 ? NULL : hf_error_errno(number, "cannot open a raw socket");
}

/* The kernel does not take the source address for its route lookup from the packet.  Routing rules that
 * select the VIP need it as a control message. */
static int sender_transmit(const struct sender *sender, struct sockaddr *to, socklen_t to_length,
                           void *source, size_t source_length)
{
    bool ipv4 = to->sa_family == AF_INET;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct in6_pktinfo))] = {0};
    struct iovec part = {sender->packet.data, sender->packet.length};
    const struct msghdr message = {.msg_name = to,
                                   .msg_namelen = to_length,
                                   .msg_iov = &part,
                                   .msg_iovlen = 1,
                                   .msg_control = control,
                                   .msg_controllen = CMSG_SPACE(source_length)};
    struct cmsghdr *header = (void *)control;

    header->cmsg_level = ipv4 ? IPPROTO_IP : IPPROTO_IPV6;
    header->cmsg_type = ipv4 ? IP_PKTINFO : IPV6_PKTINFO;
    header->cmsg_len = CMSG_LEN(source_length);
    memcpy(CMSG_DATA(header), source, source_length);
    return sendmsg(ipv4 ? sender->ipv4 : sender->ipv6, &message, 0) < 0 ? errno : 0;
}

static int sender_send_ipv4(const struct sender *sender, const struct tickle_connection *connection,
                            const struct tickle_interface *interface)
{
    struct sockaddr_in to = {.sin_family = AF_INET};
    struct in_pktinfo source = {.ipi_ifindex = interface->vrf};

    memcpy(&to.sin_addr, &connection->client.bytes[12], sizeof(to.sin_addr));
    memcpy(&source.ipi_spec_dst, &connection->vip.bytes[12], sizeof(source.ipi_spec_dst));
    return sender_transmit(sender, (struct sockaddr *)&to, sizeof(to), &source, sizeof(source));
}

static int sender_send_ipv6(const struct sender *sender, const struct tickle_connection *connection,
                            const struct tickle_interface *interface)
{
    struct sockaddr_in6 to = {.sin6_family = AF_INET6};
    struct in6_pktinfo source = {.ipi6_ifindex = (unsigned)interface->vrf};

    memcpy(&to.sin6_addr, connection->client.bytes, sizeof(to.sin6_addr));
    memcpy(&source.ipi6_addr, connection->vip.bytes, sizeof(source.ipi6_addr));
    if (IN6_IS_ADDR_LINKLOCAL(&to.sin6_addr) || IN6_IS_ADDR_LINKLOCAL(&source.ipi6_addr))
        source.ipi6_ifindex = (unsigned)interface->index;
    return sender_transmit(sender, (struct sockaddr *)&to, sizeof(to), &source, sizeof(source));
}

int sender_send(struct sender *sender, const struct tickle_connection *connection, unsigned round,
                const struct tickle_interface *interface)
{
    hf_buf_reset(&sender->packet);
    tickle_packet_build(connection, round, &sender->packet);
    return guard_address_is_ipv4(&connection->vip) ? sender_send_ipv4(sender, connection, interface)
                                                   : sender_send_ipv6(sender, connection, interface);
}

static void sender_take_link(void *context, struct netlink_bytes payload)
{
    struct tickle_interface *interface = context;
    struct netlink_bytes link = netlink_skip(payload, sizeof(struct ifinfomsg));
    struct netlink_bytes master = netlink_find(link, IFLA_MASTER);
    struct netlink_bytes kind = netlink_find(netlink_find(link, IFLA_LINKINFO), IFLA_INFO_SLAVE_KIND);

    if (master.length == sizeof(interface->vrf) && kind.length == sizeof("vrf") &&
        memcmp(kind.bytes, "vrf", kind.length) == 0)
        memcpy(&interface->vrf, master.bytes, master.length);
}

struct tickle_interface sender_find_interface(const char *name)
{
    struct tickle_interface interface = {.index = (int)if_nametoindex(name)};
    const struct ifinfomsg body = {.ifi_index = interface.index};

    netlink_call(&(struct netlink_request){NETLINK_ROUTE, RTM_GETLINK, NLM_F_ACK, &body, sizeof(body),
                                           sender_take_link, &interface});
    return interface;
}

static void sender_take_route(void *is_local, struct netlink_bytes payload)
{
    const struct rtmsg *route = (const void *)payload.bytes;

    *(bool *)is_local = payload.length >= sizeof(*route) && route->rtm_type == RTN_LOCAL;
}

bool sender_is_ready(const struct gate_address *vip, const struct tickle_interface *interface)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0};
    bool is_local = false;

    if (guard_address_is_ipv4(vip))
        return true;
    hf_buf_add(&body, &(struct rtmsg){.rtm_family = AF_INET6, .rtm_dst_len = 128}, sizeof(struct rtmsg));
    netlink_put(&body, RTA_DST, vip->bytes, sizeof(vip->bytes));
    if (interface->vrf != 0)
        netlink_put(&body, RTA_OIF, &interface->vrf, sizeof(interface->vrf));
    netlink_call(&(struct netlink_request){NETLINK_ROUTE, RTM_GETROUTE, NLM_F_ACK, body.data, body.length,
                                           sender_take_route, &is_local});
    return is_local;
}

void sender_close(struct sender *sender)
{
    if (sender->ipv4 >= 0)
        close(sender->ipv4);
    if (sender->ipv6 >= 0)
        close(sender->ipv6);
    hf_buf_free(&sender->packet);
}
