/* troubles.h - what is wrong in a cluster, by `holdfast --json status' and its services (services.h). */
#ifndef WEB_TROUBLES_H
#define WEB_TROUBLES_H

#include "web/core/json.h"

/* An array of {"level": "bad" or "warn", "what", "why", "remedy": a command or ""}, the bad ones first; the
 * caller's. */
json_t *troubles_find(const json_t *status, const json_t *services);

#endif
