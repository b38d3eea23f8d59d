/* key.h - identifies virtual services, and the servers that drain and maintenance orders refer to. */
#ifndef HF_PROTO_CHECKD_KEY_H
#define HF_PROTO_CHECKD_KEY_H

#include "proto/checkd/address_group.h"
#include "proto/checkd/words.h"

/* The identity of a service.  Keys are compared with memcmp(). */
struct service_key {
    struct endpoint at; /* with a mark, only the family is set */
    uint32_t mark;      /* 0: none */
    uint16_t protocol;  /* IPPROTO_TCP, _UDP, _SCTP; 0 with a mark */
    uint16_t unused;    /* 0 */
};

int service_key_compare(const struct service_key *a, const struct service_key *b);
/* Formats a key as in a statement: "10.0.0.10:80", "10.0.0.10:53/udp", "mark 7" or "mark 7 ipv6".  The caller
 * frees. */
char *service_name(const struct service_key *key);
/* Parses the format of service_name() or a group (address_group.h).  Fails with HF_USAGE. */
struct hf_error *service_key_parse(const char *text, struct service_key *key) HF_MUST_CHECK;
/* Returns the kernel's key for a group, which must not be empty. */
struct service_key service_key_of(const struct address_group *ranges);
/* Parses the start of a statement: an address, a group or `mark NUMBER'.  For a mark, ranges stays empty and
 * `ipv6' may follow. */
struct hf_error *service_key_take(struct words *words, struct address_group *ranges,
                                  struct service_key *key) HF_MUST_CHECK;
struct hf_error *service_key_take_ipv6(struct service_key *key) HF_MUST_CHECK;

/* An administrator's orders that keep new clients from a server, in order of increasing precedence. */
enum order { ORDER_DRAIN, ORDER_MAINTENANCE, ORDERS };

/* The end time of an order that never expires. */
#define ORDER_STANDS INT64_MAX

/* Parses "10.0.0.21" or "10.0.0.21:80@2026-07-01T12:00:00Z" into a server and an end time in seconds since
 * 1970.  Fails with HF_USAGE. */
struct hf_error *order_parse(const char *text, struct endpoint *at, int64_t *until) HF_MUST_CHECK;

#endif
