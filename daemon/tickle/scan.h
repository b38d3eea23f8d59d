/* scan.h - asks the kernel for the TCP connections to this node's VIPs.
 *
 * A connection ends in a local socket, or is forwarded by destination NAT or by IPVS. */
#ifndef HF_TICKLE_SCAN_H
#define HF_TICKLE_SCAN_H

#include "daemon/tickle/lists.h"
#include "lib/error.h"

/* Why a successful scan is incomplete. */
struct scan_gaps {
    bool truncated; /* there are more than TICKLE_CONNECTIONS_MAX connections */
    int nat_error;  /* an errno value if the kernel's table of tracked connections cannot be read */
};

enum { SCAN_COUNTERS = 3 };

/* Lets a scan skip the local sockets while nothing has changed.  Zero it whenever `lists' wants other
 * addresses. */
struct scan_memory {
    uint64_t counters[SCAN_COUNTERS];
    unsigned empty_listings; /* in a row, with these counters */
};

/* Fills the empty set with the connections that `lists' wants, and sorts it.  Needs CAP_NET_ADMIN. */
struct hf_error *scan_connections(const struct lists *lists, struct scan_memory *memory,
                                  struct tickle_set *found, struct scan_gaps *gaps) HF_MUST_CHECK;
/* Whether the kernel tracks any connection.  Asking through netlink would load the kernel's modules. */
bool scan_tracking_is_used(void);

#endif
