/* lease_terms.h - what a plan means for each node's lease (doc/node-lease.md). */
#ifndef HF_SCHED_LEASE_TERMS_H
#define HF_SCHED_LEASE_TERMS_H

#include "daemon/sched/sched.h"

/* The lists have configured ids of primitives, separated by spaces. */
struct sched_lease_terms {
    int64_t stop_ms;       /* the longest chain of stop timeouts, before or after the transition */
    const char *parked;    /* the exclusive resources that the node would not stop without quorum, or
                              HISTORY_PARKED_ALL */
    const char *shared;    /* the resources that are not exclusive, except VIPs and fence devices */
    bool awaits_migration; /* a resource may arrive before the node gets any order for it */
};

/* Returns NULL unless the input had lease_terms and the node is online. */
const struct sched_lease_terms *sched_lease_terms(const struct sched_output *output, const char *node);

#endif
