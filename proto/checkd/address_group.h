/* address_group.h - groups of addresses and ports that make up one service:
 *
 *     192.0.2.10:80,443   192.0.2.10-12:8000-8100/udp   [2001:db8::10]:80,443
 *
 * nftables gives all packets of a group the same mark, so the kernel treats the group as one service.
 * Persistence and draining then apply across all its addresses and ports. */
#ifndef HF_PROTO_CHECKD_ADDRESS_GROUP_H
#define HF_PROTO_CHECKD_ADDRESS_GROUP_H

#include <stddef.h>

#include "proto/checkd/endpoint.h"

struct address_range {
    struct endpoint first, last; /* inclusive ranges of addresses and ports; port 0: all */
    uint16_t protocol;           /* IPPROTO_TCP, _UDP, _SCTP */
};

/* Empty when zero-initialised.  Free it with address_group_free(). */
struct address_group {
    struct address_range *at;
    size_t count, capacity;
};

/* Parses a word and adds its ranges.  HF_USAGE names the invalid part. */
struct hf_error *address_group_add(struct address_group *ranges, const char *word) HF_MUST_CHECK;
/* Whether there is one address with either one port or all ports.  Such a service needs no mark. */
bool address_group_is_simple(const struct address_group *ranges);
/* The mark of a group: the same on all nodes, in whatever order it was written. */
uint32_t address_group_mark(const struct address_group *ranges);
/* Formats a group in statement syntax.  The caller frees. */
char *address_group_text(const struct address_group *ranges);
void address_group_free(struct address_group *ranges);

#endif
