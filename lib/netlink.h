/* netlink.h - synchronous requests to the kernel, and their attributes. */
#ifndef HF_LIB_NETLINK_H
#define HF_LIB_NETLINK_H

#include <stddef.h>
#include <stdint.h>

#include "lib/buf.h"

/* The payload of a message or an attribute. */
struct netlink_bytes {
    const char *bytes;
    size_t length;
};

struct netlink_request {
    int protocol;
    uint16_t type;
    uint16_t flags; /* NLM_F_DUMP, or NLM_F_ACK for any other request */
    const void *body;
    size_t length;
    void (*on_reply)(void *context, struct netlink_bytes payload); /* may be NULL */
    void *context;
};

/* Returns 0 or an errno value. */
int netlink_call(const struct netlink_request *request);

/* These return an empty payload if the part is missing. */
struct netlink_bytes netlink_skip(struct netlink_bytes payload, size_t header_length);
struct netlink_bytes netlink_find(struct netlink_bytes attributes, unsigned type);

void netlink_put(struct hf_buf *attributes, unsigned type, const void *bytes, size_t length);

#endif
