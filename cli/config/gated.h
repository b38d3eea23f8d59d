/* gated.h - checks the configuration of resources with gated=true (doc/service-gate.md).
 *
 * `before' and `after' are <configuration> elements.  A problem that `before' already has is not reported
 * again.  To check a whole configuration, pass NULL for `before'. */
#ifndef HF_CLI_CONFIG_GATED_H
#define HF_CLI_CONFIG_GATED_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/error.h"

/* HF_REFUSED if a gated resource has shared storage and the cluster does not fence.  The caller ignores the
 * error if gated_has_watchdogs() is true. */
struct hf_error *gated_refuse_storage(const xmlNode *before, const xmlNode *after) HF_MUST_CHECK;
/* Whether every node has a watchdog.  Nodes report that in the status of the current <cib>. */
bool gated_has_watchdogs(const xmlNode *configuration, const xmlNode *cib);
/* Both of the above, for a whole <cib>. */
struct hf_error *gated_verify(const xmlNode *cib) HF_MUST_CHECK;

/* Reports the resources on which gated=true has no effect.  A message ends with a hint. */
void gated_each_warning(const xmlNode *before, const xmlNode *after,
                        void (*visit)(void *context, const char *message), void *context);

#endif
