/* recovery.h - decides when to clear failures that keep a resource from running.
 *
 * Pure.  The cause of a failure often disappears without the cluster being told: a file is corrected, a port
 * becomes free, a package is installed.  A resource that only old failures block is therefore retried, first
 * soon and then at intervals of a quarter of its downtime.  A configuration change may be the fix, so it
 * triggers a retry at once.  No other resource is moved to make room for an attempt.
 *
 * A service that follows a VIP is retried where the VIP is, because an attempt on another node would move the
 * VIP and restart its other services.  Another node gets an attempt if it has not had one during this outage,
 * and at longer intervals if nothing else works behind the VIP.  The other nodes keep their failures after a
 * recovery, because nothing shows that they have been repaired too.
 *
 * A resource that runs elsewhere stays there.  Only a node that reported being unable to run it at all is
 * probed again, at long intervals. */
#ifndef HF_NODE_COORDINATOR_RECOVERY_H
#define HF_NODE_COORDINATOR_RECOVERY_H

#include <stdint.h>

#include "daemon/sched/sched.h"

struct recovery;

/* The failures to clear now. */
struct recovery_due {
    const char *resource;
    const char *node; /* NULL: on all */
};

struct recovery *recovery_new(void);
/* NULL is fine. */
void recovery_free(struct recovery *recovery);
/* Reports the failures that block resources in a new plan.  now is monotonic ms, and wall is epoch
 * seconds. */
void recovery_planned(struct recovery *recovery, const struct sched_barred *barred, int count, int64_t now,
                      int64_t wall);
/* The cluster has nothing to do.  After a new failure, routine retries wait briefly, so that clients that
 * waited for the cluster to settle can read the failure before it is cleared. */
void recovery_idle(struct recovery *recovery, int64_t now);
/* Gets the next failure to clear.  Call repeatedly until it returns false. */
bool recovery_next(struct recovery *recovery, int64_t now, struct recovery_due *due);
/* The same for the retries that need not wait until other resources have settled. */
bool recovery_next_urgent(struct recovery *recovery, int64_t now, struct recovery_due *due);
/* Whether a resource has been retried, and no plan reports its failures any more. */
bool recovery_any_recovered(const struct recovery *recovery);
/* Returns such a resource once, or NULL.  Call it only when the cluster is idle, so that the retry has ended.
 */
const char *recovery_next_recovered(struct recovery *recovery);
/* The configuration changed. */
void recovery_changed(struct recovery *recovery, int64_t now);
/* Whether an attempt is in progress.  Running resources must not move during that time. */
bool recovery_trying(const struct recovery *recovery);
/* All that the last plan asked for was done.  True if that ends an attempt: others may move now. */
bool recovery_tried(struct recovery *recovery);
/* When the next retry is due, in monotonic ms; INT64_MAX for never. */
int64_t recovery_deadline(const struct recovery *recovery);
/* The same for the failures that keep a VIP on a sick node. */
int64_t recovery_urgent_deadline(const struct recovery *recovery);

#endif
