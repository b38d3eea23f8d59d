/* moves.h - the constraints that `resource move` and `resource ban` leave behind. */
#ifndef HF_CLI_CONFIG_MOVES_H
#define HF_CLI_CONFIG_MOVES_H

#include <libxml/tree.h>

#include "lib/writer.h"

/* The score with which a move sends a VIP or its service away.  Unlike a ban, it leaves the node eligible. */
#define MOVE_LAST_CHOICE "-999999"

/* Whether the constraint is a move or ban of this resource, or of any resource if it is NULL. */
bool move_is_one(const xmlNode *constraint, const char *resource);
bool move_is_last_choice(const xmlNode *constraint);
/* Returns a description such as "is to be on n2 until 2026-12-24T10:00:00Z". The caller frees the result. */
char *move_words(const xmlNode *constraint);
/* Writes one status line for each move, or the JSON list "moves". */
void moves_write(struct hf_writer *writer, const xmlDoc *cib);

#endif
