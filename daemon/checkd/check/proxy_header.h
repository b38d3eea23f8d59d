/* proxy_header.h - the header of HAProxy's PROXY protocol, for servers that accept no connection without it.
 * Pure.
 */
#ifndef HF_CHECKD_CHECK_PROXY_HEADER_H
#define HF_CHECKD_CHECK_PROXY_HEADER_H

#include "proto/checkd/endpoint.h"
#include "lib/buf.h"

/* Appends the header of version 1 or 2 for a TCP connection.  Both endpoints have the same family. */
void proxy_header(struct hf_buf *out, int version, const struct endpoint *from, const struct endpoint *to);

#endif
