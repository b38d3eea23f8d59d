/* excerpt.h - the part of a CIB that concerns one resource, so that a command need not read all of a large
 * one. */
#ifndef HF_CIB_EXCERPT_H
#define HF_CIB_EXCERPT_H

#include "daemon/cib/document.h"

/* Returns a <cib> without the resources that no chain of constraints connects with this one, and without
 * their constraints and history.  Templates and fence devices stay.  Returns NULL if the resource does not
 * exist, if too much would remain, or if a pattern, tag or reference blurs the boundary.  The caller frees
 * the result. */
char *cib_excerpt(const struct cib_document *document, const char *resource);

#endif
