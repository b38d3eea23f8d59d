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

struct reach {
    struct endpoint first, last; /* inclusive ranges of addresses and ports; port 0: all */
    uint16_t protocol;           /* IPPROTO_TCP, _UDP, _SCTP */
};

/* Empty when zero-initialised.  Free it with reaches_free(). */
struct reaches {
    struct reach *at;
    size_t count, capacity;
};

/* Parses a word and adds its ranges.  HF_USAGE names the invalid part. */
struct hf_error *reaches_add(struct reaches *reaches, const char *word) HF_MUST_CHECK;
/* Whether there is one address with either one port or all ports.  Such a service needs no mark. */
bool reaches_are_simple(const struct reaches *reaches);
/* The mark of a group: the same on all nodes, in whatever order it was written. */
uint32_t reaches_mark(const struct reaches *reaches);
/* Formats a group in statement syntax.  The caller frees. */
char *reaches_text(const struct reaches *reaches);
void reaches_free(struct reaches *reaches);

#endif
