/* monitors.h - tells whether a resource is monitored while it serves. */
#ifndef HF_CIB_MONITORS_H
#define HF_CIB_MONITORS_H

#include <libxml/tree.h>
#include <stdbool.h>

/* Whether <operations>, which may be NULL, has an enabled recurring monitor for the promoted role, or else
 * for the started role.  An id-ref is not followed. */
bool cib_has_monitor(const xmlNode *operations, bool promoted);

#endif
