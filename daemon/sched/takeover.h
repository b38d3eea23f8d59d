/* takeover.h - what takeover.c shares with the two kinds of hold, lease_holds.c and timed_wait.c. */
#ifndef HF_SCHED_TAKEOVER_H
#define HF_SCHED_TAKEOVER_H

#include "daemon/sched/model.h"

/* A walk over the primitives that may be running on a node. */
struct visit {
    struct run *run;
    struct node *node;
    /* promoted says that the resource is promotable, and may be promoted there. */
    void (*each)(const struct visit *visit, struct resource *rsc, bool promoted);
    void *context;
    bool is_for_lease;   /* no-quorum-policy=ignore exempts no resource */
    bool is_for_parking; /* implies is_for_lease */
};

/* Whether the resource is exclusive for the purpose of this walk. */
bool sc_visit_is_about(const struct visit *visit, const struct resource *rsc, bool promoted);

/* Visits the resources that may be running according to the node's history. */
void sc_visit_history(const struct visit *visit);
/* Visits the resources whose probes are pending on the node. */
void sc_visit_probes(const struct visit *visit);
/* Visits the resources that the node has started, and whose history was erased for a new probe. */
void sc_visit_unprobed(const struct visit *visit);
/* Visits all resources in the list, whatever the node's history says. */
void sc_visit_configured(const struct visit *visit, const struct resources *list);

/* Whether a node without quorum must stop the resource.  That includes one that was deleted, because nothing
 * says any more that it may run twice. */
bool sc_must_stop(const struct run *run, const struct resource *rsc, bool promoted);
/* Whether an online node has what the lost one may have had, so that there is no takeover to delay. */
bool sc_is_taken_over(struct run *run, const struct node *node, const struct resource *rsc, bool promoted);
/* The same, except that a failed instance on a member does not replace one that the visited node keeps
 * running. Its recovery would start the resource a second time. */
bool sc_is_replaced(const struct visit *visit, const struct resource *rsc, bool promoted, bool is_kept);
/* Whether the resource is behind a verified gate there.  Its successor waits for the lock instead. */
bool sc_is_silenced(struct run *run, const struct node *node, const struct resource *rsc);
/* Whether a list in the format of HISTORY_PARKED, or NULL, includes the id. */
bool sc_is_listed(const char *list, const char *id);
/* Holds the resource on the node for ms, which may be SCHED_NO_END. */
void sc_keep_on(struct run *run, struct node *node, struct resource *rsc, bool promoted, int64_t ms,
                enum hold_reason reason);

/* Whether the node's history shows a resource as running that is no longer configured. */
bool sc_may_run_deleted_resource(struct run *run, struct node *node);
/* Whether the node's parking record would hold the resource after a loss of that node. */
bool sc_is_parked_on(const struct run *run, const struct node *node, const struct resource *rsc);
void sc_hold_for_lease(struct run *run, struct node *node);
void sc_hold_for_time(struct run *run, struct node *node);

#endif
