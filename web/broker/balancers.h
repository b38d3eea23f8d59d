/* balancers.h - queries holdfast-checkd and HAProxy for their servers. These calls block and need root. */
#ifndef WEB_BALANCERS_H
#define WEB_BALANCERS_H

#include "web/core/directory.h"

/* Return the services (services.h) of this machine or of all nodes. The caller frees the result. */
json_t *balancers_here(void);
json_t *balancers_everywhere(void);

/* Calls tell with a source's state after each change and at least once a second, until tell returns false. */
void balancers_follow(enum source source, bool (*tell)(const json_t *news));

#endif
