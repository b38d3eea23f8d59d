/* modes.h - warns about changes that turn standby, maintenance, management or protection on or off as a side
 * effect.
 *
 * before and after are <configuration> elements.  The warnings go to standard error. */
#ifndef HF_CLI_CONFIG_MODES_H
#define HF_CLI_CONFIG_MODES_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

/* For a change that replaces the whole configuration.  now is in epoch seconds.  is_made is false
 * for a change that is only previewed or collected. */
void modes_warn_of_replacement(const xmlNode *before, const xmlNode *after, int64_t now, bool is_made);
/* The meta attributes that keep the cluster from starting or stopping a resource are deleted with it. */
void modes_warn_of_deletions(const xmlNode *before, const xmlNode *after);
/* The id of a primitive that could run on several nodes before the change but not after it, or NULL. */
const char *modes_find_newly_exclusive(const xmlNode *before, const xmlNode *after);
/* The lease of an absent node does not cover such a resource.  cib includes the status. */
void modes_warn_of_absent_nodes(const xmlNode *cib, const char *id);

#endif
