/* addresses.c - see addresses.h. */
#include "daemon/checkd/kernel/addresses.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netlink/msg.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/alloc.h"

enum { MESSAGE_MOST = 32 * 1024 };

struct list {
    struct address *at;
    size_t count, capacity;
};

struct addresses {
    qb_loop_t *loop;
    void (*changed)(void *context);
    void *context;
    int fd;
    struct list known, reading;
    uint32_t port;     /* our netlink port, to tell replies from notifications */
    bool reads, again; /* again: an address changed during the dump */
};

static void read_all(struct addresses *addresses)
{
    struct {
        struct nlmsghdr header;
        struct ifaddrmsg of;
    } request = {{sizeof(request), RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP, 0, 0}, {0}};

    addresses->again = addresses->reads;
    if (addresses->reads)
        return;
    addresses->reading.count = 0;
    addresses->reads = send(addresses->fd, &request, sizeof(request), 0) == (ssize_t)sizeof(request);
}

static void take_address(struct list *list, const struct nlmsghdr *message)
{
    struct nlattr *a[IFA_MAX + 1];
    const struct ifaddrmsg *of = nlmsg_data(message);
    struct address address = {.prefix = of->ifa_prefixlen, .interface = (int)of->ifa_index};
    const struct nlattr *bytes;

    if (message->nlmsg_type != RTM_NEWADDR ||
        nlmsg_parse((struct nlmsghdr *)message, sizeof(*of), a, IFA_MAX, NULL) < 0)
        return;
    /* On a point-to-point link, IFA_ADDRESS is the peer's address. */
    bytes = a[IFA_LOCAL] != NULL ? a[IFA_LOCAL] : a[IFA_ADDRESS];
    if (bytes == NULL || (of->ifa_family != AF_INET && of->ifa_family != AF_INET6))
        return;
    address.at.family = of->ifa_family;
    nla_memcpy(address.at.address, bytes, of->ifa_family == AF_INET6 ? 16 : 4);
    hf_grow(&list->at, &list->capacity, list->count + 1, sizeof(*list->at));
    list->at[list->count++] = address;
}

static void finish(struct addresses *addresses)
{
    struct list old = addresses->known;

    addresses->reads = false;
    addresses->known = addresses->reading;
    addresses->reading = old;
    if (addresses->again)
        read_all(addresses);
    addresses->changed(addresses->context);
}

static int32_t on_readable(int32_t fd, int32_t events, void *context)
{
    struct addresses *addresses = context;
    char bytes[MESSAGE_MOST] __attribute__((aligned(NLMSG_ALIGNTO)));
    ssize_t got = recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT);
    int left = (int)got;
    bool news = got < 0 && errno == ENOBUFS; /* messages were lost, possibly the end of a dump */

    if (news)
        addresses->reads = false;
    for (struct nlmsghdr *at = (struct nlmsghdr *)bytes; got > 0 && nlmsg_ok(at, left);
         at = nlmsg_next(at, &left)) {
        if (at->nlmsg_pid != addresses->port)
            news = true;
        else if (at->nlmsg_type == NLMSG_DONE || at->nlmsg_type == NLMSG_ERROR)
            finish(addresses);
        else
            take_address(&addresses->reading, at);
    }
    if (news)
        read_all(addresses);
    return 0;
}

struct hf_error *addresses_new(qb_loop_t *loop, void (*changed)(void *context), void *context,
                               struct addresses **result)
{
    struct sockaddr_nl at = {.nl_family = AF_NETLINK, .nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
    socklen_t length = sizeof(at);
    struct addresses *addresses;

    if (fd < 0 || bind(fd, (struct sockaddr *)&at, sizeof(at)) != 0 ||
        getsockname(fd, (struct sockaddr *)&at, &length) != 0) {
        struct hf_error *error = hf_error_errno(errno, "cannot watch the addresses of this machine");

        if (fd >= 0)
            close(fd);
        return error;
    }
    addresses = hf_calloc(1, sizeof(*addresses));
    *addresses =
        (struct addresses){.loop = loop, .changed = changed, .context = context, .fd = fd, .port = at.nl_pid};
    qb_loop_poll_add(loop, QB_LOOP_HIGH, fd, POLLIN, addresses, on_readable);
    read_all(addresses);
    *result = addresses;
    return NULL;
}

void addresses_free(struct addresses *addresses)
{
    if (addresses == NULL)
        return;
    qb_loop_poll_del(addresses->loop, addresses->fd);
    close(addresses->fd);
    free(addresses->known.at);
    free(addresses->reading.at);
    free(addresses);
}

const struct address *addresses_list(const struct addresses *addresses, size_t *count)
{
    *count = addresses->known.count;
    return addresses->known.at;
}
