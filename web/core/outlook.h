/* outlook.h - short predictions of how an action or a failure would affect the services. */
#ifndef WEB_OUTLOOK_H
#define WEB_OUTLOOK_H

#include "web/core/json.h"

/* Compares the placement in `status' with that in `simulate -S'. Returns an array of {"level": "bad" or "ok",
 * "text"}. The caller frees the result. */
json_t *outlook_compare(const json_t *status, const json_t *simulated);

/* Like outlook_compare(), for the failure of a node. It also counts nodes and lock servers, because the
 * scheduler assumes quorum. */
json_t *outlook_of_death(const json_t *status, const json_t *simulated, const char *node);

#endif
