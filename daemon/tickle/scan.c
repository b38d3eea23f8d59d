/* scan.c - see scan.h. */
#include "daemon/tickle/scan.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { REPLY_BYTES = 32768 /* the most that the kernel puts into one part of a dump */ };

struct scan {
    const struct lists *lists;
    struct tickle_set *found;
    bool truncated;
};

typedef void scan_handler(struct scan *scan, const void *payload, size_t length);

static void scan_add(struct scan *scan, const struct tickle_connection *connection)
{
    if (!lists_want(scan->lists, &connection->vip) || !tickle_connection_is_valid(connection))
        return;
    if (scan->found->count < TICKLE_CONNECTIONS_MAX)
        tickle_set_append(scan->found, connection);
    else
        scan->truncated = true;
}

static struct gate_address scan_address(bool ipv4, const void *bytes)
{
    struct gate_address address = {.bytes = {[10] = 0xff, [11] = 0xff}};

    memcpy(address.bytes + (ipv4 ? 12 : 0), bytes, ipv4 ? 4 : 16);
    return address;
}

/* Returns 0 or an errno value. */
static int scan_read_dump(struct scan *scan, int fd, scan_handler *handler)
{
    for (;;) {
        _Alignas(struct nlmsghdr) char reply[REPLY_BYTES];
        ssize_t left = recv(fd, reply, sizeof(reply), 0);

        if (left < 0 && errno != EINTR)
            return errno;
        for (struct nlmsghdr *part = (void *)reply; NLMSG_OK(part, left); part = NLMSG_NEXT(part, left)) {
            if (part->nlmsg_type == NLMSG_DONE || part->nlmsg_type == NLMSG_ERROR)
                return -*(const int *)NLMSG_DATA(part);
            handler(scan, NLMSG_DATA(part), NLMSG_PAYLOAD(part, 0));
        }
    }
}

/* Returns 0 or an errno value. */
static int scan_dump(struct scan *scan, int protocol, const struct nlmsghdr *request, scan_handler *handler)
{
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol), number;

    if (fd < 0)
        return errno;
    number = send(fd, request, request->nlmsg_len, 0) < 0 ? errno : scan_read_dump(scan, fd, handler);
    close(fd);
    return number;
}

static void scan_take_socket(struct scan *scan, const void *payload, size_t length)
{
    const struct inet_diag_msg *socket = payload;

    if (length >= sizeof(*socket))
        scan_add(scan, &(struct tickle_connection){
                           .vip = scan_address(socket->idiag_family == AF_INET, socket->id.idiag_src),
                           .client = scan_address(socket->idiag_family == AF_INET, socket->id.idiag_dst),
                           .vip_port = ntohs(socket->id.idiag_sport),
                           .client_port = ntohs(socket->id.idiag_dport)});
}

/* Unlike SOCK_DIAG_BY_FAMILY, this request lists IPv4 and IPv6 in one pass over the kernel's hash table.  The
 * states are those in which the client may still be waiting for data. */
static int scan_sockets(struct scan *scan)
{
    const struct {
        struct nlmsghdr header;
        struct inet_diag_req body;
    } request = {.header = {.nlmsg_len = sizeof(request),
                            .nlmsg_type = TCPDIAG_GETSOCK,
                            .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
                 .body.idiag_states =
                     1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT | 1 << TCP_FIN_WAIT1 | 1 << TCP_LAST_ACK};

    return scan_dump(scan, NETLINK_SOCK_DIAG, &request.header, scan_take_socket);
}

struct hf_error *scan_connections(const struct lists *lists, struct tickle_set *found, bool *truncated)
{
    struct scan scan = {.lists = lists, .found = found};
    int number = scan_sockets(&scan);

    tickle_set_sort(found);
    *truncated = scan.truncated;
    return number == 0 ? NULL : hf_error_errno(number, "cannot list the TCP sockets");
}
