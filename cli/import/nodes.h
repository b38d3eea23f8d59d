/* nodes.h - node names in an imported configuration, and the new names that --map-node gives them.
 *
 * A map is "OLD=NEW[,OLD=NEW]...".  As in Pacemaker, old names are compared without regard to case. */
#ifndef HF_CLI_IMPORT_NODES_H
#define HF_CLI_IMPORT_NODES_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/arena.h"
#include "lib/error.h"

/* Receives something that a person has to check about an element. */
typedef void import_remark(void *context, const xmlNode *element, const char *text);
/* Returns the name that replaces a node's name, or NULL to keep it. */
typedef const char *node_visitor(void *context, const char *name);

/* HF_USAGE unless the map is well-formed and one to one. */
struct hf_error *node_map_check(const char *map) HF_MUST_CHECK;
/* Takes the first pair from *map; false at the end.  The names are the arena's. */
bool node_map_next(struct hf_arena *arena, const char **map, const char **from, const char **to);
/* The new name, or NULL if the map (which may be NULL) does not have this node. */
const char *node_map_find(struct hf_arena *arena, const char *map, const char *name);

/* Visits every place below root that refers to a node: constraints, rules, fencing levels and host lists. */
void nodes_visit(xmlNode *root, node_visitor *visit, void *context);
/* Renames the nodes and the references to them.  Reports the places that may need a change, too. */
void nodes_rename(xmlNode *root, const char *map, import_remark *remark, void *context);

#endif
