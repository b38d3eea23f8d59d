/* service_map.h - the kernel's map of resource leases.
 *
 * The guard writes the map, and the programs of the service gate (daemon/gate/) read it for each packet.
 * This file is also compiled for BPF. */
#ifndef HF_PROTO_GUARD_SERVICE_MAP_H
#define HF_PROTO_GUARD_SERVICE_MAP_H

#include <linux/types.h>

/* The name includes the layout's version. */
#define SERVICE_MAP_PIN "services-1"
#define SERVICE_LOCK_PREFIX "rsc/"

enum { SERVICE_MAP_ENTRIES = 2048, SERVICE_LOCK_SIZE = 64 };

/* The key: the name of a lock, padded with zeros. */
struct service_lock {
    char name[SERVICE_LOCK_SIZE];
};

/* The value.  A lock that this node does not own has no entry, or a deadline in the past. */
struct service_lease {
    __u64 deadline; /* CLOCK_BOOTTIME, ns */
    __u64 token;
    __u64 since; /* the token with which the node's uninterrupted ownership began */
};

/* No other node can have owned the lock in between if the token is the same, or if the old lease has not
 * ended.  The second case occurs when the guard restarts.  old is all zeros if there was no entry. */
static inline struct service_lease service_lease_renew(struct service_lease old, __u64 deadline, __u64 token,
                                                       __u64 now)
{
    int uninterrupted = old.token == token || now < old.deadline;

    return (struct service_lease){deadline, token, uninterrupted ? old.since : token};
}

/* Whether an instance that was started or promoted with this token may use the network.  After an
 * interruption it may not, even if the node owns the lock again: another instance may have run meanwhile. */
static inline int service_lease_admits(const struct service_lease *lease, __u64 token, __u64 now)
{
    return now < lease->deadline && lease->since <= token;
}

#endif
