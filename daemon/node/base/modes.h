/* modes.h - tells whether a node is in standby or in maintenance, and whether a resource is unmanaged.
 *
 * A node needs the answers without a run of the scheduler.  It evaluates the dates of a rule, and assumes
 * that the rule's other conditions hold. */
#ifndef HF_NODE_BASE_MODES_H
#define HF_NODE_BASE_MODES_H

#include "daemon/node/base/base.h"

bool modes_in_standby(const struct node *node, uint32_t id);
bool modes_in_maintenance(const struct node *node, uint32_t id);
/* Whether the cluster or this node is in maintenance. */
bool modes_is_all_unmanaged(const struct node *node);
/* Whether the resource, this node or the cluster is in maintenance, so that no monitor runs. */
bool modes_is_unmonitored(const struct node *node, const xmlNode *primitive);
/* Whether the resource is unmanaged or in maintenance on this node. */
bool modes_is_unmanaged(const struct node *node, const xmlNode *primitive);
/* Whether the resource has the target-role Stopped, or has been deleted. */
bool modes_is_disabled(const struct node *node, const char *resource);
/* Likewise, but not during a `resource restart'. */
bool modes_is_to_stay_stopped(const struct node *node, const char *resource);
/* Counts the location rules that do not hold at this time, such as a ban that has ended. */
size_t modes_count_expired_locations(const struct node *node);

#endif
