/* failover.h - estimates how long a resource would be down if its node lost power now. */
#ifndef HF_STATUS_FAILOVER_H
#define HF_STATUS_FAILOVER_H

#include "status/report.h"

/* What the cluster waits for before it starts or promotes the resource on another node. */
enum failover_wait {
    FAILOVER_LEASE,
    FAILOVER_ADVERTS,
    FAILOVER_DETECTION,
    FAILOVER_FENCING,
    FAILOVER_WATCHDOG,
    FAILOVER_DRAIN,
    FAILOVER_STOP_TIMEOUT,
    FAILOVER_OPERATOR, /* there is no automatic failover */
};

struct failover {
    enum failover_wait wait;
    int64_t ms;          /* excludes the start and the fence device's own time; 0 for FAILOVER_OPERATOR */
    const char *standby; /* the node that stands by to take over a gated resource, or NULL */
};

/* What the estimates need to know about the nodes.  It borrows the report. */
struct failover_context;

struct failover_context *failover_context_new(const struct status_report *report);
void failover_context_free(struct failover_context *context);

/* The resource is a primitive that runs on the node. */
struct failover failover_estimate(const struct failover_context *context,
                                  const struct status_resource *resource, const struct status_node *node);

#endif
