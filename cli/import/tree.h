/* tree.h - parses lines of words and braces into a tree. Like keepalived, it reports mistakes and
 * continues. */
#ifndef HF_CLI_IMPORT_TREE_H
#define HF_CLI_IMPORT_TREE_H

#include "cli/import/lines.h"

enum { IMPORT_NESTING_LIMIT = 32 /* blocks within blocks */ };

/* Whether a block with this name is valid only at the top level. */
typedef bool import_is_outer(const char *word);
/* Receives a warning about an item. */
typedef void import_doubt_function(void *context, const struct import_item *item, const char *text);

/* Adds the parsed lines to root. Returns HF_REFUSED if the nesting limit is exceeded. */
struct hf_error *import_tree_build(struct hf_arena *arena, const struct import_lines *lines,
                                   import_is_outer *is_outer, import_doubt_function *doubt, void *context,
                                   struct import_item *root) HF_MUST_CHECK;

#endif
