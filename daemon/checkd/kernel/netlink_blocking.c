/* netlink_blocking.c - see netlink_blocking.h. */
#include "daemon/checkd/kernel/netlink_blocking.h"

#include <errno.h>
#include <linux/ip_vs.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>
#include <netlink/netlink.h>
#include <stdlib.h>
#include <string.h>

enum { ANSWER_MOST = 32 * 1024 };

struct hf_error *netlink_blocking_open(struct netlink_blocking *netlink)
{
    int family;

    *netlink = (struct netlink_blocking){.socket = nl_socket_alloc()};
    if (netlink->socket == NULL)
        abort();
    family = genl_connect(netlink->socket);
    if (family == 0)
        family = genl_ctrl_resolve(netlink->socket, IPVS_GENL_NAME);
    if (family < 0) {
        netlink_blocking_close(netlink);
        return hf_error_new(HF_REFUSED,
                            "this kernel has no IPVS (%s)\n"
                            "hint: load the ip_vs module",
                            nl_geterror(family));
    }
    netlink->family = (uint16_t)family;
    return NULL;
}

void netlink_blocking_close(struct netlink_blocking *netlink)
{
    if (netlink->socket != NULL)
        nl_socket_free(netlink->socket);
    *netlink = (struct netlink_blocking){0};
}

int netlink_blocking_say(struct netlink_blocking *netlink, struct hf_buf *message,
                         void (*take)(void *context, const struct nlmsghdr *answer), void *context)
{
    char bytes[ANSWER_MOST] __attribute__((aligned(NLMSG_ALIGNTO)));
    struct iovec out = {message->data, message->length}, in = {bytes, sizeof(bytes)};
    struct msghdr header = {.msg_iov = &out, .msg_iovlen = 1};
    int fd = nl_socket_get_fd(netlink->socket), error;
    ssize_t got = sendmsg(fd, &header, 0);

    hf_buf_reset(message);
    for (netlink->sequence++; got >= 0;) {
        header = (struct msghdr){.msg_iov = &in, .msg_iovlen = 1};
        got = recvmsg(fd, &header, 0);

        int left = (int)got;

        for (struct nlmsghdr *at = (struct nlmsghdr *)bytes; got > 0 && nlmsg_ok(at, left);
             at = nlmsg_next(at, &left)) {
            if (at->nlmsg_type == NLMSG_ERROR || at->nlmsg_type == NLMSG_DONE) {
                memcpy(&error, nlmsg_data(at), sizeof(error));
                return error < 0 ? -error : 0;
            }
            if (take != NULL)
                take(context, at);
        }
    }
    return errno;
}
