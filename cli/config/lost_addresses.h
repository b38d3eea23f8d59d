/* lost_addresses.h - warns about a service that still listens on the address of a deleted or renumbered VIP.
 */
#ifndef HF_CLI_CONFIG_LOST_ADDRESSES_H
#define HF_CLI_CONFIG_LOST_ADDRESSES_H

#include <libxml/tree.h>

/* Looks at IPVS services, and at this machine's copy of each proxy's main file.  before and after are
 * <configuration> elements. */
void lost_addresses_each_warning(const xmlNode *before, const xmlNode *after,
                                 void (*visit)(void *context, const char *message), void *context);

#endif
