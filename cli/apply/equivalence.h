/* equivalence.h - compares <configuration> elements by their meaning.
 *
 * The order of objects, values and operations does not count, nor do empty sets and generated ids that
 * nothing refers to.  The order of a group's members and of competing attribute sets does count. */
#ifndef HF_CLI_APPLY_EQUIVALENCE_H
#define HF_CLI_APPLY_EQUIVALENCE_H

#include <libxml/tree.h>
#include <stdbool.h>

bool equivalence_holds(const xmlNode *one, const xmlNode *other);
/* Makes target as similar to current as possible without changing its meaning. */
void equivalence_align(const xmlNode *current, xmlNode *target);

#endif
