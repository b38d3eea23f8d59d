/* stuck_vips.h - warns if a VIP may stay on a node whose proxy is sick, for a wrong or missing constraint. */
#ifndef HF_CLI_CONFIG_STUCK_VIPS_H
#define HF_CLI_CONFIG_STUCK_VIPS_H

#include <libxml/tree.h>

/* Visits a warning for each such case in the configuration `after', unless it deserved one in `before'
 * too.  before may be NULL. */
void stuck_vips_each_warning(const xmlNode *before, const xmlNode *after,
                             void (*visit)(void *context, const char *message), void *context);

#endif
