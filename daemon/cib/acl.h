/* acl.h - access control for the CIB, as configured in <acls>.
 *
 * Pure.  With enable-acl, users other than root and hacluster can read and write only what their roles
 * permit.  A permission applies to the elements that it names and to their descendants.  The permission on
 * the nearest element wins.  On the same element, deny overrides write, and write overrides read. */
#ifndef CIB_ACL_H
#define CIB_ACL_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>

#include "lib/error.h"

struct cib_acl;

struct cib_acl_user {
    const char *name;          /* NULL: root */
    const char *const *groups; /* names of system groups */
    size_t n_groups;
};

/* Whether ACLs apply to this user.  Groups are ignored. */
bool cib_acl_concerns(const xmlNode *cib, const char *user);
/* Returns the user's permissions, which the caller frees, or NULL if everything is permitted. */
struct cib_acl *cib_acl_new(const xmlNode *cib, const struct cib_acl_user *user);
/* NULL is fine. */
void cib_acl_free(struct cib_acl *acl);
void cib_acl_freep(struct cib_acl **acl);

/* Returns a copy of cib without unreadable content, and without digests that could reveal it.  Sets *whole
 * (may be NULL) if the entire configuration is readable. */
xmlDoc *cib_acl_visible(const struct cib_acl *acl, const xmlNode *cib, bool *whole);
/* Checks that the user may change the <cib> before into after.  HF_REFUSED names the forbidden change. */
struct hf_error *cib_acl_check(const struct cib_acl *acl, const xmlNode *before,
                               const xmlNode *after) HF_MUST_CHECK;
/* Whether the user may write everything that xpath finds in cib; false if it finds nothing. */
bool cib_acl_may_write(const struct cib_acl *acl, const xmlNode *cib, const char *xpath);
/* Returns the XPath of all elements whose attribute (id or uname) has this value.  The caller frees it. */
char *cib_acl_path(const char *attribute, const char *value);

#endif
