/* acl_path.h - the XPath expressions of ACL rules.  Pure. */
#ifndef CIB_ACL_PATH_H
#define CIB_ACL_PATH_H

#include <libxml/xpath.h>
#include <stdbool.h>

/* An expression that selects all elements whose attribute has this value.  The caller frees it. */
char *cib_acl_path(const char *attribute, const char *value);
/* The selected nodes, which the caller frees.  NULL if the expression is invalid or takes too long. */
xmlXPathObject *cib_acl_evaluate(xmlDoc *document, const char *xpath);

/* Whether the expression compares an id or a reference with this id, as in [@id='db'] or [@rsc='db']. */
bool cib_acl_path_names(const char *xpath, const char *id);
/* The expression with another id in those comparisons.  The caller frees it. */
char *cib_acl_path_renamed(const char *xpath, const char *from, const char *to);

#endif
