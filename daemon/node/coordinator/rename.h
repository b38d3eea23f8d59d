/* rename.h - renames nodes whose name in corosync.conf differs from that in the CIB.
 *
 * A node is identified by its id, and corosync determines its name.  The new name replaces the old one in the
 * node's entry and in the configuration's references to it. */
#ifndef HF_NODE_COORDINATOR_RENAME_H
#define HF_NODE_COORDINATOR_RENAME_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>

#include "lib/buf.h"

struct known_node; /* an id and corosync's name (private.h) */

/* Whether any of these nodes needs renaming and its new name is free. */
bool rename_wanted(const xmlNode *configuration, const struct known_node *names, size_t count);
/* Appends the renaming operations of a <change>.  Calls told(context, old name, new name) for each node. */
void rename_change(const xmlNode *configuration, const struct known_node *names, size_t count,
                   struct hf_buf *change, void (*told)(void *context, const char *from, const char *to),
                   void *context);

#endif
