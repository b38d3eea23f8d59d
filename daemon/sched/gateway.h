/* gateway.h - whether a node has the connection table of a stateful gateway.
 *
 * The agent ocf:holdfast:conntrackd keeps a transient attribute on both nodes, named after the sync group.
 * The owner's value is "sent:STAMP".  The backup node's is "received:STAMP" once it has that owner's table.
 */
#ifndef HF_SCHED_GATEWAY_H
#define HF_SCHED_GATEWAY_H

#include <stdbool.h>

#define GATEWAY_TABLE_ATTRIBUTE "holdfast-table-"
/* The value of a backup node to which the owner does not send. */
#define GATEWAY_TABLE_UNREACHABLE "unreachable"

/* Either argument may be NULL. */
bool gateway_is_conntrackd(const char *provider, const char *type);
/* Compares the values of a backup node and of the owner.  Either is NULL if the attribute is not set. */
bool gateway_has_table(const char *backup, const char *owner);
/* Whether the node has the table of some owner, which counts while the gateway has no owner. */
bool gateway_had_table(const char *value);

#endif
