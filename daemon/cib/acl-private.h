/* acl-private.h - what acl.c, acl_view.c and acl_check.c share: copies of the CIB that carry marks. */
#ifndef CIB_ACL_PRIVATE_H
#define CIB_ACL_PRIVATE_H

#include <libxml/hash.h>

#include "daemon/cib/acl.h"

enum {
    READ = 1,
    WRITE = 2,
    DENY = 4,
    MATCHED = 8,     /* has a counterpart in the other tree */
    WAS_DENIED = 16, /* by a rule of an old revision */
};

struct permission {
    unsigned kind;
    char *xpath;
};

struct cib_acl {
    char *user;
    struct permission *permissions;
    size_t count, capacity;
};

/* The enable-acl pair that is in effect, or NULL. */
const xmlNode *acl_switch(const xmlNode *cib);
/* The user's rules, whether or not ACLs are enabled. */
struct cib_acl *acl_read(const xmlNode *cib, const struct cib_acl_user *user);

/* A copy in which each element is marked with the kinds of the rules that select it. */
xmlDoc *acl_marked_copy(const struct cib_acl *acl, const xmlNode *cib);
/* Adds the marks of one rule.  Returns false if the rule cannot be evaluated. */
bool acl_apply(xmlDoc *document, const struct permission *permission);
unsigned acl_marks(const xmlNode *element);
void acl_mark(xmlNode *element, unsigned kind);

/* The rights (READ, WRITE) for a marked element, given those for its parent. */
unsigned acl_permitted(const xmlNode *element, unsigned inherited);
unsigned acl_rights(const xmlNode *element);
/* Whether the user has the right for the element and for everything inside it. */
bool acl_all_have(const xmlNode *element, unsigned right);

bool acl_is_among(const char *name, const char *const *names, size_t count);
/* The elements of the configuration, by id and element name. */
xmlHashTable *acl_index(const xmlNode *cib);
void acl_index_freep(xmlHashTable **index);
/* The element that has the same name as like, and whose id is in that attribute of like; or NULL. */
const xmlNode *acl_find(xmlHashTable *index, const xmlNode *like, const char *attribute);
/* The element that supplies this one's content through id-ref or template, or NULL. */
const xmlNode *acl_source(xmlHashTable *index, const xmlNode *element);

#endif
