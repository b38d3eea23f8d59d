/* scope.h - finds the elements that cibadmin's --scope and --xpath select. This module is pure. */
#ifndef HF_CLI_PACEMAKER_SCOPE_H
#define HF_CLI_PACEMAKER_SCOPE_H

#include <stddef.h>

#include "lib/xml.h"

/* Distinct elements in document order. They belong to the document. */
struct scope_matches {
    xmlNode **at;
    size_t count;
};

/* A matching attribute selects its element. Returns false, and selects nothing, if the path is invalid. */
bool scope_match(xmlDoc *document, const char *path, struct scope_matches *matches);
void scope_matches_free(struct scope_matches *matches);

/* Whether a child of <configuration> can have this name. */
bool scope_is_section(const char *name);
/* Returns NULL if the CIB has no such part. A NULL scope selects the whole CIB. */
xmlNode *scope_find(const xmlNode *cib, const char *scope);

#endif
