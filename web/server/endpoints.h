/* endpoints.h - /endpoints/SERVICE: keeps the directory up to date, and answers waiting clients when their
 * service changes. */
#ifndef WEB_ENDPOINTS_H
#define WEB_ENDPOINTS_H

#include "web/core/directory.h"
#include "web/server/http.h"

struct endpoints;

struct endpoints *endpoints_new(qb_loop_t *loop, struct directory *directory);
/* Call once a second. */
void endpoints_tick(struct endpoints *endpoints, int64_t now);
/* If service is "", lists all services. */
void endpoints_serve(struct endpoints *endpoints, struct request *request, const char *service);

#endif
