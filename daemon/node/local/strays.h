/* strays.h - decides what happens to a stray: a unit that runs on a node where the cluster did not start it.
 */
#ifndef HF_NODE_LOCAL_STRAYS_H
#define HF_NODE_LOCAL_STRAYS_H

#include "daemon/node/base/base.h"

enum stray_verdict {
    STRAY_LEAVE,  /* the administrator is in control of the resource */
    STRAY_SECOND, /* another node runs the resource, so this instance must stop */
    STRAY_STOP,   /* it is the only instance, but the cluster cannot keep it */
    STRAY_PROBE,  /* the scheduler decides, as it does for any resource that a probe finds */
};

/* Whether the resource's agent is a systemd unit. */
bool stray_is_unit(const xmlNode *primitive);
bool stray_is_gated(const xmlNode *primitive);
/* The agent's attribute "class" or "type". */
const char *stray_agent(const xmlNode *primitive, const char *attribute);
/* Whether the resource is no clone, every other member has it stopped, and no absent node may be running it.
 */
bool stray_is_sole(const struct node *node, const xmlNode *primitive);
enum stray_verdict stray_judge(const struct node *node, const xmlNode *primitive);
/* Stops the unit on this node.  Only the result is recorded, because a pending stop counts as active. */
void stray_stop(struct node *node, const xmlNode *primitive);
bool stray_is_stop(const struct operation *op);
/* Stops a unit that a probe has found running, if it is a second instance.  Returns whether it does. */
bool stray_found_by_probe(struct node *node, const char *resource);
/* Returns the set of second instances in the runner's history, which is ordered by call.  The node found them
 * before it knew of the owner.  Their history is not published, so that they are probed again. */
xmlHashTable *stray_find_in_history(struct node *node, const struct operation_result *entries, size_t count);

#endif
