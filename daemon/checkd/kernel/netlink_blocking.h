/* netlink_blocking.h - synchronous requests to the kernel's IPVS, which answers before the send returns.
 *
 * Use this for infrequent requests, and request_queue.h for the table. */
#ifndef HF_CHECKD_KERNEL_NETLINK_BLOCKING_H
#define HF_CHECKD_KERNEL_NETLINK_BLOCKING_H

#include "daemon/checkd/kernel/message.h"

struct nl_sock;

/* family and sequence are for the next message. */
struct netlink_blocking {
    struct nl_sock *socket;
    uint16_t family;
    uint32_t sequence;
};

/* HF_REFUSED: this kernel has no IPVS. */
struct hf_error *netlink_blocking_open(struct netlink_blocking *netlink) HF_MUST_CHECK;
/* Suitable for HF_CLEANUP.  Accepts a socket that was not opened. */
void netlink_blocking_close(struct netlink_blocking *netlink);
/* Sends message and empties it.  take() receives the answers, and may be NULL.  Returns 0 or an errno
 * value. */
int netlink_blocking_say(struct netlink_blocking *netlink, struct hf_buf *message,
                         void (*take)(void *context, const struct nlmsghdr *answer), void *context);

#endif
