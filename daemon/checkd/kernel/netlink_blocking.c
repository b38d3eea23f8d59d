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

struct hf_error *talk_open(struct talk *talk)
{
    int family;

    *talk = (struct talk){.socket = nl_socket_alloc()};
    if (talk->socket == NULL)
        abort();
    family = genl_connect(talk->socket);
    if (family == 0)
        family = genl_ctrl_resolve(talk->socket, IPVS_GENL_NAME);
    if (family < 0) {
        talk_close(talk);
        return hf_error_new(HF_REFUSED, "this kernel has no IPVS (%s), expected module ip_vs",
                            nl_geterror(family));
    }
    talk->family = (uint16_t)family;
    return NULL;
}

void talk_close(struct talk *talk)
{
    if (talk->socket != NULL)
        nl_socket_free(talk->socket);
    *talk = (struct talk){0};
}

int talk_say(struct talk *talk, struct hf_buf *message,
             void (*take)(void *context, const struct nlmsghdr *answer), void *context)
{
    char bytes[ANSWER_MOST] __attribute__((aligned(NLMSG_ALIGNTO)));
    struct iovec out = {message->data, message->length}, in = {bytes, sizeof(bytes)};
    struct msghdr header = {.msg_iov = &out, .msg_iovlen = 1};
    int fd = nl_socket_get_fd(talk->socket), error;
    ssize_t got = sendmsg(fd, &header, 0);

    hf_buf_reset(message);
    for (talk->sequence++; got >= 0;) {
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
