/* shared_units.h - warns about a systemd unit or a disk that several resources name. */
#ifndef HF_CLI_CONFIG_SHARED_UNITS_H
#define HF_CLI_CONFIG_SHARED_UNITS_H

#include <libxml/tree.h>

/* Visits a warning for each unit or disk that is shared in the configuration `after', but not in `before',
 * which may be NULL. */
void shared_units_each_warning(const xmlNode *before, const xmlNode *after,
                               void (*visit)(void *context, const char *message), void *context);

#endif
