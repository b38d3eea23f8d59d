/* index.h - finds the blocks of a keepalived.conf in constant time, so that many instances take linear time.
 */
#ifndef HF_CLI_IMPORT_INDEX_H
#define HF_CLI_IMPORT_INDEX_H

#include "cli/import/item.h"

/* Call this once the items below the root have their keywords.  It also numbers them.  The index is freed
 * with import_index_free(). */
void import_index_build(struct import_item *root);
void import_index_free(struct import_item *root);

/* The first block with this keyword, which next_alike links to the others; or NULL. */
struct import_item *import_index_first(const struct import_item *root, const char *keyword);
/* The first block with this keyword and name, which next_namesake links to the others; or NULL. */
struct import_item *import_index_named(const struct import_item *root, const char *keyword, const char *name);

/* Records that the item is the first with this key, unless there is one already.  Returns the first.  With a
 * NULL item, only looks it up. */
struct import_item *import_index_claim(const struct import_item *root, const char *kind, const char *key,
                                       struct import_item *item);

#endif
