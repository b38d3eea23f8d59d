/* netlink.c - see netlink.h. */
#include "lib/netlink.h"

#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

enum { REPLY_BYTES = 32768 /* the most that the kernel puts into one part of a dump */ };

static int netlink_read(int fd, const struct netlink_request *request)
{
    for (;;) {
        _Alignas(struct nlmsghdr) char reply[REPLY_BYTES];
        ssize_t left = recv(fd, reply, sizeof(reply), 0);

        if (left < 0 && errno != EINTR)
            return errno;
        for (struct nlmsghdr *part = (void *)reply; NLMSG_OK(part, left); part = NLMSG_NEXT(part, left)) {
            if (part->nlmsg_type == NLMSG_DONE || part->nlmsg_type == NLMSG_ERROR)
                return -*(const int *)NLMSG_DATA(part);
            if (request->on_reply != NULL)
                request->on_reply(request->context,
                                  (struct netlink_bytes){NLMSG_DATA(part), NLMSG_PAYLOAD(part, 0)});
        }
    }
}

int netlink_call(const struct netlink_request *request)
{
    struct nlmsghdr header = {.nlmsg_len = (uint32_t)NLMSG_LENGTH(request->length),
                              .nlmsg_type = request->type,
                              .nlmsg_flags = NLM_F_REQUEST | request->flags};
    const struct iovec parts[] = {{&header, sizeof(header)}, {(void *)request->body, request->length}};
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, request->protocol), number;

    if (fd < 0)
        return errno;
    number = writev(fd, parts, HF_ARRAY_LENGTH(parts)) < 0 ? errno : netlink_read(fd, request);
    close(fd);
    return number;
}

struct netlink_bytes netlink_skip(struct netlink_bytes payload, size_t header_length)
{
    if (payload.length < header_length)
        return (struct netlink_bytes){0};
    return (struct netlink_bytes){payload.bytes + header_length, payload.length - header_length};
}

struct netlink_bytes netlink_find(struct netlink_bytes attributes, unsigned type)
{
    while (attributes.length >= NLA_HDRLEN) {
        const struct nlattr *header = (const void *)attributes.bytes;

        if (header->nla_len < NLA_HDRLEN || header->nla_len > attributes.length)
            break;
        if ((header->nla_type & NLA_TYPE_MASK) == type)
            return netlink_skip((struct netlink_bytes){attributes.bytes, header->nla_len}, NLA_HDRLEN);
        attributes = netlink_skip(attributes, NLA_ALIGN(header->nla_len));
    }
    return (struct netlink_bytes){0};
}

void netlink_put(struct hf_buf *attributes, unsigned type, const void *bytes, size_t length)
{
    const struct nlattr header = {.nla_len = (uint16_t)(NLA_HDRLEN + length), .nla_type = (uint16_t)type};

    hf_buf_add(attributes, &header, sizeof(header));
    hf_buf_add(attributes, bytes, length);
    hf_buf_add(attributes, "\0\0\0", NLA_ALIGN(length) - length);
}
