/* protection.h - tells what keeps a resource from running twice when its node hangs or is cut off. */
#ifndef HF_STATUS_PROTECTION_H
#define HF_STATUS_PROTECTION_H

#include <libxml/tree.h>

#include "daemon/sched/status.h"
#include "status/problems.h"

/* A protection is a set of these. */
enum {
    PROTECTED_BY_GATE = 1,
    PROTECTED_BY_LEASE = 2,
    PROTECTED_BY_DEVICE = 4,
    PROTECTED_BY_WATCHDOG = 8,
    PROTECTED_BY_SERVICE_GATE = 16,
    PROTECTED_BY_PARKING = 32, /* no other node starts the resource until an operator acts */
    N_PROTECTIONS = 64
};

struct status_protection {
    unsigned *of_node; /* what can stop each of the model's nodes; the caller frees it */
    size_t count;
    int64_t watchdog_timeout_ms; /* stonith-watchdog-timeout */
};

struct status_protection status_protection_read(const xmlNode *cib, const struct status_model *model,
                                                const struct status_problems *problems);
/* Whether the node has been offline ever since the other nodes started, so that they know nothing about it.
 */
bool status_is_unreported(const xmlNode *cib, const struct status_node *node);
/* Whether the primitive is configured to be protected by the service gate alone. */
bool status_relies_on_gate(const xmlNode *primitive);
/* Whether the primitive must not run on two nodes, and has no protection of its own. */
bool status_is_exclusive(const xmlNode *primitive);
/* Whether on-fail=ignore lets another node take over after the primitive has failed to stop or to be demoted.
 */
bool status_ignores_failed_stop(const xmlNode *primitive);
/* Whether the node would keep the resource running if it were cut off, so that no watchdog would end it. */
bool status_is_parked(const xmlNode *cib, const struct status_model *model,
                      const struct status_resource *resource, const struct status_node *node);
/* Returns the ids of the resources that the node has parked and that are no longer configured, separated by
 * spaces; or NULL.  The caller frees them. */
char *status_parked_but_deleted(const xmlNode *cib, const struct status_model *model,
                                const struct status_node *node);

#endif
