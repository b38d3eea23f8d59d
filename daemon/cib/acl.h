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

#include "daemon/cib/document.h"
#include "lib/error.h"

/* The property set that holds the web tokens.  Changing it requires write permission for the whole CIB. */
#define CIB_ACL_TOKENS "holdfast-web-tokens"

/* A query on behalf of another user is shorter than this, so the shell need not parse large requests. */
enum { CIB_ACL_QUERY_MAX = 512 };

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
/* The same for the <cib> of an old revision, under the rules in cib.  An element stays hidden if it is hidden
 * now under another path, or if it was denied then and no longer exists. */
xmlDoc *cib_acl_visible_revision(const struct cib_acl_user *user, const xmlNode *cib, const xmlNode *old);
/* The <restrictions> element of doc/internals/control.md, which lists the hidden parameters.  The caller
 * frees it. */
xmlNode *cib_acl_restrictions(const struct cib_acl *acl, const xmlNode *cib);
/* A copy of an error about cib, with the ids of hidden elements masked. */
struct hf_error *cib_acl_conceal(const struct cib_acl *acl, const xmlNode *cib,
                                 const struct hf_error *error) HF_MUST_CHECK;

/* HF_REFUSED if an operation of the <change> overwrites something hidden.  Call this before trying the
 * change, whose outcome would tell the user whether a guessed value was right. */
struct hf_error *cib_acl_check_targets(const struct cib_acl *acl, const struct cib_document *document,
                                       const xmlNode *change) HF_MUST_CHECK;
/* Checks that the user may change the <cib> before into after.  HF_REFUSED names the forbidden change. */
struct hf_error *cib_acl_check(const struct cib_acl *acl, const xmlNode *before,
                               const xmlNode *after) HF_MUST_CHECK;
/* Whether the user may write everything that xpath finds in cib; false if it finds nothing. */
bool cib_acl_may_write(const struct cib_acl *acl, const xmlNode *cib, const char *xpath);

#endif
