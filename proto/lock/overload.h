/* overload.h - how a lock server tells nodes and administrators that it is overloaded.
 *
 * Pure.  See "Overload" in doc/internals/protocol.md. */
#ifndef HF_PROTO_LOCK_OVERLOAD_H
#define HF_PROTO_LOCK_OVERLOAD_H

#include "proto/lock/frame.h"

struct tls_peer;

enum lock_overload {
    LOCK_OVERLOAD_NONE,
    LOCK_OVERLOAD_CPU,
    LOCK_OVERLOAD_CONNECTIONS,
    LOCK_OVERLOAD_END,
};

/* The word for the status in JSON and for metrics. */
const char *overload_name(enum lock_overload overload);
const char *overload_cause(enum lock_overload overload);
const char *overload_remedy(enum lock_overload overload);

/* The TLS record that turns a node away: a fatal access_denied alert. */
extern const uint8_t overload_alert[7];

/* Finds the cluster, node and key id that a TLS ClientHello claims.  Returns false if it claims none. */
bool overload_read_identity(const uint8_t *hello, size_t length, struct tls_peer *peer);

#endif
