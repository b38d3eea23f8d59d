/* unusable.h - the fence devices that fence_config_read() leaves out because of an invalid agent name or
 * parameter.
 *
 * They are reported like unsupported features, so that users learn of them before a node has to be fenced. */
#ifndef FENCE_UNUSABLE_H
#define FENCE_UNUSABLE_H

#include "daemon/cib/support.h"

/* Pure; config.c implements it. Every set of parameters counts, whatever its rule says. */
void fence_each_unusable(const xmlNode *configuration, cib_unsupported_visitor *visit, void *context);

#endif
