/* services.h - a common JSON format for IPVS services and HAProxy backends. It is an array of:
 *
 *   {"name": "web", "resource": "web", "kind": "ipvs" or "haproxy", "servers": [
 *       {"name": as used in commands, "address": "10.0.0.21", "port": 80,
 *        "weight": 1, "connections": 0, "rate": 0,
 *        "state": "up", "down", "checking", "draining" or "maintenance",
 *        "reason": "", "silent": whether its check got no response (IPVS only),
 *        "backup": true or missing}]} */
#ifndef WEB_SERVICES_H
#define WEB_SERVICES_H

#include <libxml/tree.h>

#include "web/core/json.h"

/* Adds the services in holdfast-checkd's reply to <status/>. */
void services_add_ipvs(json_t *services, const xmlNode *reply);
/* Adds the backends in HAProxy's reply to `show stat'. */
void services_add_haproxy(json_t *services, const char *resource, const char *stat);

/* Merges another node's services. For a service that both have, the states come from the node that sees more
 * servers, and the load figures are combined. */
void services_merge(json_t *services, const json_t *others);
/* Removes the load figures, which change with every client. */
void services_drop_load(json_t *services);

/* Returns the unique name "NAME.RESOURCE". The caller frees the result. */
char *service_full_name(const json_t *service);
/* A server is healthy if it should receive new clients. */
bool server_is_healthy(const json_t *server);
size_t service_count_healthy(const json_t *service);

#endif
