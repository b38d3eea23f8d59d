/* outlook.h - what would become of the services, in a few words each. */
#ifndef WEB_OUTLOOK_H
#define WEB_OUTLOOK_H

#include "web/core/json.h"

/* Where things run by `status' beside where they would by `simulate -S': an array of {"level": "bad" or "ok",
 * "text"}, the caller's. */
json_t *outlook_compare(const json_t *status, const json_t *simulated);

/* The same if this node dies.  The scheduler takes quorum for given; this counts nodes and lock servers, too.
 */
json_t *outlook_of_death(const json_t *status, const json_t *simulated, const char *node);

#endif
