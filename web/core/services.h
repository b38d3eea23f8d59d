/* services.h - IPVS services and HAProxy backends in one shape, an array of
 *
 *     {"name": "web", "resource": "web", "kind": "ipvs" or "haproxy", "servers": [
 *         {"name": as commands take it, "address": "10.0.0.21", "port": 80, "weight": 1, "connections": 0,
 * "rate": 0, "state": "up", "down", "checking", "draining" or "maintenance", "reason": "", "backup": true or
 * missing}]} */
#ifndef WEB_SERVICES_H
#define WEB_SERVICES_H

#include <libxml/tree.h>

#include "web/core/json.h"

/* Adds those of holdfast-checkd's reply to <status/>. */
void services_add_ipvs(json_t *services, const xmlNode *reply);
/* Adds the backends in what the HAProxy of a resource answers to `show stat'. */
void services_add_haproxy(json_t *services, const char *resource, const char *stat);

/* Adds another node's: of a service that both have, the states are of the node that sees more servers, and
 * the clients are added up. */
void services_merge(json_t *services, const json_t *others);
/* Takes away what changes with each client. */
void services_drop_load(json_t *services);

/* "NAME.RESOURCE": no other service has it.  The caller's. */
char *service_full_name(const json_t *service);
/* Whether a server is to get new clients, and how many of a service are. */
bool server_is_healthy(const json_t *server);
size_t service_count_healthy(const json_t *service);

#endif
