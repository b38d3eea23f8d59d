/* directory.h - the endpoints of each service, which are the servers that clients should use.
 *
 * The input is timestamped reports from the health checkers. A listing changes only when its servers change.
 * A checker that reaches no server, or stops reporting, is probably cut off itself. The other nodes' reports
 * are then used. Without those, the listing keeps its servers and is marked as "old". */
#ifndef WEB_DIRECTORY_H
#define WEB_DIRECTORY_H

#include <stdint.h>

#include "web/core/json.h"

enum source { SOURCE_IPVS, SOURCE_HAPROXY, SOURCE_NODES, SOURCE_CONFIGURATION, SOURCES };

enum {
    SOURCE_SILENT_MS = 3000,  /* a checker is ignored after this long without a report */
    LEFT_TOGETHER_MS = 10000, /* servers lost within this time count as one failure */
};

struct directory;

struct directory *directory_new(void);
void directory_free(struct directory *directory);

/* Processes a source's report. news is borrowed, and {} means no change. Checkers report {"services":
 * services.h}. The configuration reports {"resources": {ID of a balancer: true}, "zones": {NAME: NETWORKS}}.
 * Returns whether a listing may have changed. */
bool directory_hear(struct directory *directory, enum source source, json_t *news, int64_t now);
/* Call about once a second. Returns whether a listing may have changed. */
bool directory_tick(struct directory *directory, int64_t now);
/* Whether reports from other nodes are needed in addition to the local checkers. */
bool directory_needs_nodes(const struct directory *directory);
/* Whether a balancer has not reported yet, so that an unknown name may still be a service. */
bool directory_is_partial(const struct directory *directory);

/* Looks up NAME or NAME.RESOURCE, ignoring case. Returns {"service", "old", "endpoints": [{"address", "port",
 * "weight", "zone"}]}, or NULL for an unknown service. "endpoints" is absent until a server has been seen.
 * The result is borrowed, and stays the same object until its content changes. */
json_t *directory_find(const struct directory *directory, const char *name);
/* Returns an array of the service names. The caller frees the result. */
json_t *directory_names(const struct directory *directory);

#endif
