/* acl.c - see acl.h.
 *
 * Permissions are evaluated on a copy of the CIB.  Each element's _private field points into `marks`, and the
 * offset holds the element's permission bits. */
#include "daemon/cib/acl-private.h"

#include <string.h>

#include "daemon/cib/acl_path.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"

/* --- reading <acls> --- */

const xmlNode *acl_switch(const xmlNode *cib)
{
    HF_XML_EACH (set, hf_xml_child(hf_xml_child(cib, "configuration"), "crm_config"), CIB_PROPERTIES) {
        const xmlNode *pair = cib_pair_in(set, "enable-acl");

        if (pair != NULL)
            return pair;
    }
    return NULL;
}

static bool enabled(const xmlNode *cib)
{
    bool value = false;

    hf_parse_bool(hf_xml_get(acl_switch(cib), "value"), &value);
    return value;
}

bool cib_acl_concerns(const xmlNode *cib, const char *user)
{
    return user != NULL && strcmp(user, "root") != 0 && strcmp(user, "hacluster") != 0 && enabled(cib);
}

static void add_permission(struct cib_acl *acl, const xmlNode *element)
{
    const char *kind = hf_xml_get_or(element, "kind", ""), *xpath = hf_xml_get(element, "xpath"),
               *reference = hf_xml_get(element, "reference"),
               *type = hf_xml_get_or(element, "object-type", "*"),
               *attribute = hf_xml_get(element, "attribute");
    struct permission permission = {.kind = strcmp(kind, "read") == 0    ? READ
                                            : strcmp(kind, "write") == 0 ? WRITE
                                                                         : DENY};

    if (xpath != NULL)
        permission.xpath = hf_strdup(xpath);
    else if (reference != NULL)
        permission.xpath = cib_acl_path("id", reference);
    else if (attribute != NULL)
        permission.xpath = hf_asprintf("//%s[@%s]", type, attribute);
    else
        permission.xpath = hf_asprintf("//%s", type);
    hf_grow(&acl->permissions, &acl->capacity, acl->count + 1, sizeof(*acl->permissions));
    acl->permissions[acl->count++] = permission;
}

static bool is_meant(const xmlNode *holder, const struct cib_acl_user *user)
{
    const char *name = hf_xml_get_or(holder, "name", hf_xml_get_or(holder, "id", ""));

    if (hf_xml_is(holder, "acl_target"))
        return strcmp(name, user->name) == 0;
    if (!hf_xml_is(holder, "acl_group"))
        return false;
    for (size_t i = 0; i < user->n_groups; i++)
        if (strcmp(name, user->groups[i]) == 0)
            return true;
    return false;
}

struct cib_acl *acl_read(const xmlNode *cib, const struct cib_acl_user *user)
{
    const xmlNode *acls = hf_xml_child(hf_xml_child(cib, "configuration"), "acls");
    struct cib_acl *acl = hf_calloc(1, sizeof(*acl));

    acl->user = hf_strdup(user->name);
    HF_XML_EACH_ANY (holder, acls) {
        if (!is_meant(holder, user))
            continue;
        HF_XML_EACH (role, holder, "role")
            HF_XML_EACH (permission, hf_xml_child_by_id(acls, "acl_role", hf_xml_get_or(role, "id", "")),
                         "acl_permission")
                add_permission(acl, permission);
    }
    return acl;
}

struct cib_acl *cib_acl_new(const xmlNode *cib, const struct cib_acl_user *user)
{
    return cib_acl_concerns(cib, user->name) ? acl_read(cib, user) : NULL;
}

void cib_acl_free(struct cib_acl *acl)
{
    if (acl == NULL)
        return;
    for (size_t i = 0; i < acl->count; i++)
        free(acl->permissions[i].xpath);
    free(acl->permissions);
    free(acl->user);
    free(acl);
}

void cib_acl_freep(struct cib_acl **acl)
{
    cib_acl_free(*acl);
}

/* --- evaluating --- */

static char marks[READ + WRITE + DENY + MATCHED + WAS_DENIED + 1];

unsigned acl_marks(const xmlNode *element)
{
    return element->_private == NULL ? 0 : (unsigned)((char *)element->_private - marks);
}

void acl_mark(xmlNode *element, unsigned kind)
{
    element->_private = &marks[acl_marks(element) | kind];
}

/* A match on an attribute or on text applies to the whole enclosing element. */
static xmlNode *element_of(xmlNode *found)
{
    if (found->type == XML_DOCUMENT_NODE)
        return xmlDocGetRootElement((xmlDoc *)found);
    while (found != NULL && found->type != XML_ELEMENT_NODE)
        found = found->type == XML_NAMESPACE_DECL ? NULL : found->parent;
    return found;
}

bool acl_apply(xmlDoc *document, const struct permission *permission)
{
    xmlXPathObject *found = cib_acl_evaluate(document, permission->xpath);

    for (int i = 0; found != NULL && found->nodesetval != NULL && i < found->nodesetval->nodeNr; i++) {
        xmlNode *element = element_of(found->nodesetval->nodeTab[i]);

        if (element != NULL)
            acl_mark(element, permission->kind);
    }
    xmlXPathFreeObject(found);
    return found != NULL;
}

static void prohibit_all(xmlNode *element)
{
    element->_private = &marks[DENY];
    HF_XML_EACH_ANY (child, element)
        prohibit_all(child);
}

/* Returns a copy marked with the permissions.  A deny rule that cannot be evaluated denies everything. */
xmlDoc *acl_marked_copy(const struct cib_acl *acl, const xmlNode *cib)
{
    xmlDoc *copy = xmlNewDoc((const xmlChar *)"1.0");
    bool closed = false;

    xmlDocSetRootElement(copy, hf_xml_copy(cib, copy));
    for (size_t i = 0; i < acl->count; i++)
        closed |= !acl_apply(copy, &acl->permissions[i]) && acl->permissions[i].kind == DENY;
    if (closed)
        prohibit_all(xmlDocGetRootElement(copy));
    return copy;
}

/* An element's effective permissions, given those of its parent. */
unsigned acl_permitted(const xmlNode *element, unsigned inherited)
{
    unsigned own = acl_marks(element);

    if ((own & DENY) != 0)
        return 0;
    if ((own & WRITE) != 0)
        return READ | WRITE;
    return (own & READ) != 0 ? READ : inherited;
}

/* The permissions of the element, or else of its nearest ancestor that has any. */
unsigned acl_rights(const xmlNode *element)
{
    for (; element != NULL && element->type == XML_ELEMENT_NODE; element = element->parent)
        if ((acl_marks(element) & (READ | WRITE | DENY)) != 0)
            return acl_permitted(element, 0);
    return 0;
}

bool cib_acl_may_write(const struct cib_acl *acl, const xmlNode *cib, const char *xpath)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = acl_marked_copy(acl, cib);
    xmlXPathObject *found = cib_acl_evaluate(copy, xpath);
    int count = found == NULL || found->nodesetval == NULL ? 0 : found->nodesetval->nodeNr;
    bool may = count > 0;

    for (int i = 0; i < count; i++)
        may &= (acl_rights(element_of(found->nodesetval->nodeTab[i])) & WRITE) != 0;
    xmlXPathFreeObject(found);
    return may;
}

bool acl_all_have(const xmlNode *element, unsigned right)
{
    HF_XML_EACH_ANY (child, element)
        if (!acl_all_have(child, right))
            return false;
    return (acl_rights(element) & right) != 0;
}

/* --- finding elements --- */

bool acl_is_among(const char *name, const char *const *names, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (strcmp(name, names[i]) == 0)
            return true;
    return false;
}

static void index_below(xmlHashTable *index, const xmlNode *parent)
{
    static const char *const references[] = {"obj_ref", "resource_ref", "role"};

    HF_XML_EACH_ANY (element, parent) {
        const xmlChar *id = (const xmlChar *)hf_xml_get(element, "id");

        if (id != NULL && !acl_is_among((const char *)element->name, references, HF_ARRAY_LENGTH(references)))
            xmlHashAddEntry2(index, id, element->name, element);
        index_below(index, element);
    }
}

xmlHashTable *acl_index(const xmlNode *cib)
{
    xmlHashTable *index = xmlHashCreate(1024);

    index_below(index, hf_xml_child(cib, "configuration"));
    return index;
}

void acl_index_freep(xmlHashTable **index)
{
    xmlHashFree(*index, NULL);
}

const xmlNode *acl_find(xmlHashTable *index, const xmlNode *like, const char *attribute)
{
    const char *id = hf_xml_get(like, attribute);

    return id == NULL ? NULL : xmlHashLookup2(index, (const xmlChar *)id, like->name);
}

const xmlNode *acl_source(xmlHashTable *index, const xmlNode *element)
{
    const char *template = hf_xml_get(element, "template");

    return template != NULL ? xmlHashLookup2(index, (const xmlChar *)template, (const xmlChar *)"template")
                            : acl_find(index, element, "id-ref");
}
