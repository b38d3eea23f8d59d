/* balancers.h - asking holdfast-checkd and the HAProxies about their servers.  Blocks, and needs root. */
#ifndef WEB_BALANCERS_H
#define WEB_BALANCERS_H

#include "web/core/directory.h"

/* The services (services.h) of this machine, and of all nodes; the caller's. */
json_t *balancers_here(void);
json_t *balancers_everywhere(void);

/* Tells what a source of the directory says, at once when that changes and at least each second, until tell
 * returns false. */
void balancers_follow(enum source source, bool (*tell)(const json_t *news));

#endif
