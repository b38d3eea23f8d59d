/* colocated.h - tells which resources are configured to run on the same node.
 *
 * Colocations count if their score is positive.  They are followed in both directions and transitively,
 * through groups, clones, bundles, resource sets, tags and templates. */
#ifndef HF_CIB_COLOCATED_H
#define HF_CIB_COLOCATED_H

#include <stdbool.h>

#include <libxml/tree.h>

struct colocated;

/* cib is any element of the CIB.  The result borrows from that tree. */
struct colocated *colocated_new(const xmlNode *cib);
void colocated_freep(struct colocated **sets);

/* False if either resource does not exist.  An id may have the suffix of a clone instance, such as ":1". */
bool colocated_with(struct colocated *sets, const char *one, const char *other);

#endif
