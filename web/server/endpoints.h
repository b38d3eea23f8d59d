/* endpoints.h - /endpoints/SERVICE: keeps the directory true, and answers those who wait when their service
 * changes. */
#ifndef WEB_ENDPOINTS_H
#define WEB_ENDPOINTS_H

#include "web/core/directory.h"
#include "web/server/http.h"

struct endpoints;

struct endpoints *endpoints_new(qb_loop_t *loop, struct directory *directory);
/* Once a second. */
void endpoints_tick(struct endpoints *endpoints, int64_t now);
/* service: "" for the list of them. */
void endpoints_serve(struct endpoints *endpoints, struct request *request, const char *service);

#endif
