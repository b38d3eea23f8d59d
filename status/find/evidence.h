/* evidence.h - questions about a report that several finders ask. */
#ifndef HF_STATUS_FIND_EVIDENCE_H
#define HF_STATUS_FIND_EVIDENCE_H

#include <stdbool.h>

#include "status/report.h"

/* Whether the node's machine is reachable while its holdfastd is not running. */
bool evidence_daemon_is_gone(const struct status_report *report, const struct status_node *node);
/* Whether the local corosync cannot reach the node, even if the CIB does not say so yet. */
bool evidence_is_unreachable(const struct status_report *report, const struct status_node *node);
/* Whether the local corosync has no quorum, even if the CIB does not say so yet. */
bool evidence_is_in_minority(const struct status_report *report);
/* Whether the members fail to agree on a coordinator, although corosync delivers their messages. */
bool evidence_daemons_are_stalled(const struct status_report *report);
/* Whether the node's holdfastd is still a member of the group, but has stopped sending messages. */
bool evidence_daemon_is_silent(const struct status_report *report, const struct status_node *node);
/* Whether the node cannot update its reports in the CIB, for any reason. */
bool evidence_is_stale(const struct status_report *report, const struct status_node *node);
/* Whether the node's holdfastd runs, but has not reported its resources yet. */
bool evidence_is_joining(const struct status_report *report, const struct status_node *node);
/* The other node that holds the lock according to a majority of the lock servers, or NULL. */
const char *evidence_lock_holder(const struct status_report *report, const char *lock);
/* The node that has the VIP although it is offline or runs no holdfastd, or NULL. */
const struct status_node *evidence_unmonitored_owner(const struct status_report *report,
                                                     const struct status_vip *vip);
/* The same, or a node that has the VIP's lock and has not said so, as when its holdfastd has begun to hang.
 */
const struct status_node *evidence_unreported_owner(const struct status_report *report,
                                                    const struct status_vip *vip);
/* An offline node that still holds a VIP's lock, and whose last report shows the service serving; or NULL. */
const struct status_node *evidence_unmonitored_host(const struct status_report *report,
                                                    const struct sched_service *service);
/* A node that has left while it owned the VIP, if no guard can tell whether it still does; or NULL. */
const struct status_node *evidence_departed_owner(const struct status_report *report,
                                                  const struct status_vip *vip);
/* Whether this node has no quorum because another node has it, so that the CIB here is incomplete. */
bool evidence_quorum_is_elsewhere(const struct status_report *report);
/* Whether the coordinator has cleared the service's failures in order to try it again. */
bool evidence_is_retried(const struct status_report *report, const char *service);
/* Whether a cleanup has just erased the service's failure, and the service has not served since. */
bool evidence_was_cleared(const struct status_report *report, const char *service);
/* Whether the time, in epoch seconds, is recent enough for a failure to say something about the present. */
bool evidence_is_recent(const struct status_report *report, int64_t time);
/* Appends the scheduler's reason to the finding's message, and sets its remedy and its cause. */
void evidence_explain(const struct findings *findings, struct finding *finding,
                      const struct sched_reason *reason);

#endif
