/* idle_vips.h - warns about a VIP that the cluster would start, but never promote. */
#ifndef HF_CLI_CONFIG_IDLE_VIPS_H
#define HF_CLI_CONFIG_IDLE_VIPS_H

#include <libxml/tree.h>

/* Visits a warning for each such VIP in a group or clone of the configuration `after', unless `before' has it
 * too.  A VIP outside any group or clone is usually about to be cloned.  before may be NULL. */
void idle_vips_each_warning(const xmlNode *before, const xmlNode *after,
                            void (*visit)(void *context, const char *message), void *context);

#endif
