/* maintenance.h - finds the history that the end of a maintenance makes unreliable.
 *
 * While the cluster leaves a resource or a node alone, an administrator may start the resource anywhere.  The
 * record that it is stopped on a node then proves nothing, and the node must be probed again. */
#ifndef HF_SCHED_MAINTENANCE_H
#define HF_SCHED_MAINTENANCE_H

#include "daemon/sched/sched.h"

/* started is the node's new HISTORY_STARTED_HERE value, or NULL if that stays as it is. */
typedef void sched_history_handler(void *context, const char *node_id, const char *resource,
                                   const char *started);

/* Lists the resources and nodes that the plan leaves alone.  earlier is the result for the previous plan, or
 * NULL.  The caller frees the text. */
char *sched_left_alone(struct sched_output *plan, const char *earlier);
/* Calls the handler for each history that must be dropped, because something in earlier is not in present,
 * because a node is leaving during a maintenance, or because a renamed resource was probed before its old
 * name had stopped. */
void sched_each_outdated_history(struct sched_output *plan, const char *earlier, const char *present,
                                 sched_history_handler *handler, void *context);

#endif
