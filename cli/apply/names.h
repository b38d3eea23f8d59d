/* names.h - chooses the ids of short forms that have no id=.
 *
 * On a new cluster, they are numbered in the order of the lines: vip, vip2 and so on.  A resource that exists
 * keeps its id, so that adding, removing or reordering lines renames nothing.  That yields to the files: if
 * they refer to a name that only the numbering would give, the numbering applies. */
#ifndef HF_CLI_APPLY_NAMES_H
#define HF_CLI_APPLY_NAMES_H

#include "cli/apply/short_form.h"

/* Adds the words of a statement that could refer to a numbered name. */
void names_note_references(crm_id_set *references, const struct crm_words *words);
/* Gives the forms the ids that they have in the <configuration> `current', and reserves those.  Warns if a
 * reference would mean another resource on a new cluster. */
void names_adopt(struct short_form *const *forms, size_t count, const xmlNode *current,
                 const crm_id_set *references, crm_id_set *reserved);

#endif
