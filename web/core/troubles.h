/* troubles.h - finds a cluster's problems in `holdfast --json status' and its services (services.h). */
#ifndef WEB_TROUBLES_H
#define WEB_TROUBLES_H

#include "web/core/json.h"

/* Returns an array of {"level": "bad" or "warn", "what", "why", "remedy": a command or ""}, with the bad ones
 * first. The caller frees the result. */
json_t *troubles_find(const json_t *status, const json_t *services);

#endif
