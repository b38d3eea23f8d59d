/* scan.h - asks the kernel for the TCP connections to this node's VIPs. */
#ifndef HF_TICKLE_SCAN_H
#define HF_TICKLE_SCAN_H

#include "daemon/tickle/lists.h"
#include "lib/error.h"

/* Fills the empty set with the connections that `lists' wants, and sorts it.  It stops adding connections at
 * TICKLE_CONNECTIONS_MAX, and then sets *truncated. */
struct hf_error *scan_connections(const struct lists *lists, struct tickle_set *found,
                                  bool *truncated) HF_MUST_CHECK;

#endif
