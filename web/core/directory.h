/* directory.h - the endpoints of each service: which servers a client is to use.
 *
 * What checkers say comes in with the time; a listing changes only when its servers do.  A checker that hears
 * nothing from any server, or has stopped speaking, is more likely cut off than right.  Then what other nodes
 * see counts, and failing that the listing keeps the servers that it had, marked as old. */
#ifndef WEB_DIRECTORY_H
#define WEB_DIRECTORY_H

#include <stdint.h>

#include "web/core/json.h"

enum source { SOURCE_IPVS, SOURCE_HAPROXY, SOURCE_NODES, SOURCE_CONFIGURATION, SOURCES };

enum {
    SOURCE_SILENT_MS = 3000,  /* a checker that has said nothing for so long counts no more */
    LEFT_TOGETHER_MS = 10000, /* servers that fell silent within this fell to one cause */
};

struct directory;

struct directory *directory_new(void);
void directory_free(struct directory *directory);

/* What a source says, borrowed; {} for "as before".  Checkers say {"services": services.h}, the configuration
 * {"resources": {ID of a balancer: true}, "zones": {NAME: NETWORKS}}.  Returns whether a listing may have
 * changed. */
bool directory_hear(struct directory *directory, enum source source, json_t *news, int64_t now);
/* About once a second; returns the same. */
bool directory_tick(struct directory *directory, int64_t now);
/* Whether this node's own checkers do not suffice. */
bool directory_needs_nodes(const struct directory *directory);
/* Whether a name that is not found may yet be a service's: a balancer has not been heard of. */
bool directory_is_partial(const struct directory *directory);

/* {"service", "old", "endpoints": [{"address", "port", "weight", "zone"}]}, without "endpoints" while none
 * was ever seen; NULL if there is no such service.  By NAME or NAME.RESOURCE, in any case.  Borrowed; the
 * same object for as long as it says the same. */
json_t *directory_find(const struct directory *directory, const char *name);
/* An array of the names; the caller's. */
json_t *directory_names(const struct directory *directory);

#endif
