/* services.h - tells whether each resource serves now, and whether it would survive the loss of its node.
 *
 * A service is a clone, a primitive outside any clone, or a bundle's container. The health verdict is based
 * on this view. */
#ifndef HF_SCHED_SERVICES_H
#define HF_SCHED_SERVICES_H

#include <stdbool.h>

#include "daemon/sched/sched.h"

struct sched_service {
    const char *id;
    const char *top;       /* its group, or else the same as id */
    const char *primitive; /* a clone's first primitive, or else the same as id */
    bool is_clone, is_promotable, is_fence_device;
    bool is_conntrackd; /* like a fence device, it matters only for a failover */
    bool is_critical;   /* the meta attribute */
    bool is_disabled;   /* target-role or stop-all-resources tells it not to serve */
    /* An online node where it has started, has not failed, and is promoted if it is promotable; or NULL. */
    const char *node;
    bool was_left_serving; /* it is held for an absent node whose last report shows it serving */
    const char *lost_on;   /* a node that is out of reach and may still serve it, or NULL */
    bool may_be_promoted;  /* an instance has failed to stop, and may not have been demoted */
    bool is_coming;        /* a start or promotion is planned or in progress */
    const char *coming_to; /* a node where that happens, or NULL */
    bool is_unprobed;      /* a node has yet to report whether it runs, as after a cleanup */
    bool awaits_probe;     /* it is unprobed and not managed */
    bool is_refreshed;     /* it is a clone, and an instance that had not failed is being probed again */
    /* Each reason has a cause only if its condition holds. */
    struct sched_reason failed;     /* an instance has failed and has not been recovered yet */
    struct sched_reason locked;     /* its start or promotion waits for a lock that root_node holds */
    struct sched_reason barred;     /* earlier failures keep it off an online node */
    struct sched_reason unmanaged;  /* it runs, but would not be recovered */
    struct sched_reason no_restart; /* it runs, but a new start would wait for the absent root_node */
    struct sched_reason no_spare;   /* other nodes are usable, but none of them could take over */
    struct sched_reason pinned;     /* a ban, standby or maintenance keeps it off every other online node */
    /* It is an address, and the resource that it is colocated with (`on`) does not run on its node. */
    struct sched_reason alone;
    /* For an address: the managed resource (on) that has yet to follow it from another node. */
    struct sched_reason trailing;
};

/* Needs input->show_scores. The array belongs to the output. */
const struct sched_service *sched_services(struct sched_output *output, int *count);
/* The id of the service that contains this resource or instance, or NULL. */
const char *sched_service_of(const struct sched_output *output, const char *resource);
/* Whether fencing is enabled although nothing can fence. */
bool sched_lacks_fence_device(const struct sched_output *output);
/* The hint for that case.  The text is static. */
const char *sched_remedy_without_device(const struct status_model *model);

#endif
