/* endpoint.h - an IPv4 or IPv6 address with a port. */
#ifndef HF_PROTO_CHECKD_ENDPOINT_H
#define HF_PROTO_CHECKD_ENDPOINT_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/error.h"

enum { ENDPOINT_TEXT = INET6_ADDRSTRLEN + 8 }; /* "[2001:db8::1]:80" */

/* Endpoints are compared with memcmp(), so initialise them with = {0}. */
struct endpoint {
    uint8_t address[16]; /* network order; IPv4 uses the first four bytes */
    uint16_t family;     /* AF_INET, AF_INET6; 0 for none */
    uint16_t port;
};

/* "10.0.0.10:80", "[2001:db8::1]:80"; without a port if that is 0. */
void endpoint_text(const struct endpoint *endpoint, char text[ENDPOINT_TEXT]);
/* Parses the format of endpoint_text(), or fails with HF_USAGE.  A missing port is 0. */
struct hf_error *endpoint_parse(const char *text, struct endpoint *endpoint) HF_MUST_CHECK;
bool endpoint_equal(const struct endpoint *a, const struct endpoint *b);

#endif
