/* acl.c - see acl.h.
 *
 * Permissions are evaluated on a copy of the CIB.  Each element's _private field points into `marks`, and the
 * offset holds the element's permission bits. */
#include "daemon/cib/acl.h"

#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>
#include <string.h>

#include "lib/secret.h"
#include "lib/xml.h"
#include "lib/xml_compat.h"

enum { READ = 1, WRITE = 2, DENY = 4, MATCHED = 8 /* has a counterpart in the other tree */ };

/* Limits an expensive XPath expression, so that it cannot block the daemon. */
#define XPATH_STEPS 200000000UL

struct permission {
    unsigned kind;
    char *xpath;
};

struct cib_acl {
    char *user;
    struct permission *permissions;
    size_t count, capacity;
};

/* --- reading <acls> --- */

static bool enabled(const xmlNode *configuration)
{
    bool value = false;

    HF_XML_EACH (set, hf_xml_child(configuration, "crm_config"), "cluster_property_set")
        HF_XML_EACH (pair, set, "nvpair")
            if (strcmp(hf_xml_get_or(pair, "name", ""), "enable-acl") == 0) {
                hf_parse_bool(hf_xml_get(pair, "value"), &value);
                return value;
            }
    return false;
}

bool cib_acl_concerns(const xmlNode *cib, const char *user)
{
    return user != NULL && strcmp(user, "root") != 0 && strcmp(user, "hacluster") != 0 &&
           enabled(hf_xml_child(cib, "configuration"));
}

/* XPath strings have no escapes.  A value with both kinds of quotes matches nothing, but no id has both. */
char *cib_acl_path(const char *attribute, const char *value)
{
    const char *quote = strchr(value, '\'') == NULL ? "'" : "\"";

    return hf_asprintf("//*[@%s=%s%s%s]", attribute, quote, value, quote);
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

struct cib_acl *cib_acl_new(const xmlNode *cib, const struct cib_acl_user *user)
{
    const xmlNode *acls = hf_xml_child(hf_xml_child(cib, "configuration"), "acls");
    struct cib_acl *acl;

    if (!cib_acl_concerns(cib, user->name))
        return NULL;
    acl = hf_calloc(1, sizeof(*acl));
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

static char marks[READ + WRITE + DENY + MATCHED + 1];

static unsigned said(const xmlNode *element)
{
    return element->_private == NULL ? 0 : (unsigned)((char *)element->_private - marks);
}

static void say(xmlNode *element, unsigned kind)
{
    element->_private = &marks[said(element) | kind];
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

static void be_silent(void *context, hf_xml_error *error)
{
}

/* Returns NULL if the expression is invalid or too expensive.  The caller frees the result. */
static xmlXPathObject *evaluate(xmlDoc *document, const char *xpath)
{
    xmlXPathContext *context = xmlXPathNewContext(document);
    xmlXPathObject *found;

    context->error = be_silent;
#if LIBXML_VERSION >= 20911
    context->opLimit = XPATH_STEPS;
#endif
    found = xmlXPathEvalExpression((const xmlChar *)xpath, context);
    xmlXPathFreeContext(context);
    if (found != NULL && found->type == XPATH_NODESET)
        return found;
    xmlXPathFreeObject(found);
    return NULL;
}

static bool mark(xmlDoc *document, const struct permission *permission)
{
    xmlXPathObject *found = evaluate(document, permission->xpath);

    for (int i = 0; found != NULL && found->nodesetval != NULL && i < found->nodesetval->nodeNr; i++) {
        xmlNode *element = element_of(found->nodesetval->nodeTab[i]);

        if (element != NULL)
            say(element, permission->kind);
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
static xmlDoc *marked_copy(const struct cib_acl *acl, const xmlNode *cib)
{
    xmlDoc *copy = xmlNewDoc((const xmlChar *)"1.0");
    bool closed = false;

    xmlDocSetRootElement(copy, xmlDocCopyNode((xmlNode *)cib, copy, 1));
    for (size_t i = 0; i < acl->count; i++)
        closed |= !mark(copy, &acl->permissions[i]) && acl->permissions[i].kind == DENY;
    if (closed)
        prohibit_all(xmlDocGetRootElement(copy));
    return copy;
}

/* An element's effective permissions, given those of its parent. */
static unsigned permitted(const xmlNode *element, unsigned inherited)
{
    unsigned own = said(element);

    if ((own & DENY) != 0)
        return 0;
    if ((own & WRITE) != 0)
        return READ | WRITE;
    return (own & READ) != 0 ? READ : inherited;
}

/* --- reading --- */

static bool is_among(const char *name, const char *const *names, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (strcmp(name, names[i]) == 0)
            return true;
    return false;
}

static void keep_attributes(xmlNode *element, const char *const *names, size_t count)
{
    for (xmlAttr *attribute = element->properties, *next; attribute != NULL; attribute = next) {
        next = attribute->next;
        if (!is_among((const char *)attribute->name, names, count))
            xmlRemoveProp(attribute);
    }
}

/* Every program expects these elements, and their presence reveals nothing. */
static bool is_frame(const xmlNode *element)
{
    static const char *const frame[] = {"cib",   "configuration", "status",     "crm_config",
                                        "nodes", "resources",     "constraints"};
    int depth = 0;

    for (const xmlNode *parent = element->parent; parent != NULL && parent->type == XML_ELEMENT_NODE;
         parent = parent->parent)
        depth++;
    return depth <= 2 && is_among((const char *)element->name, frame, HF_ARRAY_LENGTH(frame));
}

/* The content that was removed from the user's view. */
struct hidden {
    bool any;
    char **values; /* of nvpairs */
    size_t count, capacity;
};

static void note_value(struct hidden *hidden, const xmlNode *element)
{
    const char *value = hf_xml_is(element, "nvpair") ? hf_xml_get(element, "value") : NULL;

    if (value == NULL)
        return;
    hf_grow(&hidden->values, &hidden->capacity, hidden->count + 1, sizeof(*hidden->values));
    hidden->values[hidden->count++] = hf_strdup(value);
}

static void hidden_clear(struct hidden *hidden)
{
    for (size_t i = 0; i < hidden->count; i++)
        free(hidden->values[i]);
    free(hidden->values);
}

/* Removes unreadable content.  Returns false if the element itself can be removed. */
static bool purge(xmlNode *element, unsigned inherited, struct hidden *hidden)
{
    static const char *const names[] = {"id"};
    static const char *const versions[] = {"admin_epoch", "epoch", "num_updates", "validate-with",
                                           "crm_feature_set"};
    unsigned rights = permitted(element, inherited);
    bool visible = (rights & READ) != 0 || is_frame(element);

    for (xmlNode *child = element->children, *next; child != NULL; child = next) {
        next = child->next;
        if (child->type != XML_ELEMENT_NODE)
            continue;
        if (purge(child, rights, hidden))
            visible = true;
        else
            hf_xml_remove(child);
    }
    if ((rights & READ) == 0) {
        if (!is_frame(element))
            hidden->any = true;
        note_value(hidden, element);
        if (hf_xml_is(element, "cib"))
            keep_attributes(element, versions, HF_ARRAY_LENGTH(versions));
        else
            keep_attributes(element, names, HF_ARRAY_LENGTH(names));
    }
    return visible;
}

/* A user could guess a hidden parameter from its digest. */
static void remove_digests(xmlNode *element)
{
    if (hf_xml_is(element, "lrm_rsc_op") && hf_xml_get(element, "op-digest") != NULL) {
        hf_xml_set(element, "op-digest", HF_SECRET_DIGEST);
        hf_xml_set(element, "op-restart-digest", NULL);
        hf_xml_set(element, "op-secure-digest", NULL);
    }
    HF_XML_EACH_ANY (child, element)
        remove_digests(child);
}

/* A failed agent may have printed hidden values in its exit reason. */
static void remove_from_reasons(xmlNode *element, const struct hidden *hidden)
{
    const char *reason = hf_xml_is(element, "lrm_rsc_op") ? hf_xml_get(element, "exit-reason") : NULL;

    if (reason != NULL && *reason != '\0') {
        HF_CLEANUP(hf_freep) char *text = hf_strdup(reason);

        for (size_t i = 0; i < hidden->count; i++)
            hf_secret_erase(text, hidden->values[i]);
        hf_xml_set(element, "exit-reason", text);
    }
    HF_XML_EACH_ANY (child, element)
        remove_from_reasons(child, hidden);
}

/* The command line of the last change may contain hidden values. */
static void remove_origin(xmlNode *cib)
{
    hf_xml_set(cib, "update-client", NULL);
}

xmlDoc *cib_acl_visible(const struct cib_acl *acl, const xmlNode *cib, bool *whole)
{
    xmlDoc *copy = marked_copy(acl, cib);
    xmlNode *root = xmlDocGetRootElement(copy);
    struct hidden configuration = {.any = false}, status = {.any = false};
    unsigned rights = permitted(root, 0);

    HF_XML_EACH (section, root, "configuration")
        purge(section, rights, &configuration);
    HF_XML_EACH (section, root, "status")
        purge(section, rights, &status);
    purge(root, 0, &status);
    if (configuration.any) {
        remove_digests(root);
        remove_from_reasons(root, &configuration);
        remove_origin(root);
    }
    if (whole != NULL)
        *whole = !configuration.any;
    hidden_clear(&configuration);
    hidden_clear(&status);
    return copy;
}

/* --- writing --- */

/* The permissions of the element, or else of its nearest ancestor that has any. */
static unsigned rights_of(const xmlNode *element)
{
    for (; element != NULL && element->type == XML_ELEMENT_NODE; element = element->parent)
        if ((said(element) & (READ | WRITE | DENY)) != 0)
            return permitted(element, 0);
    return 0;
}

bool cib_acl_may_write(const struct cib_acl *acl, const xmlNode *cib, const char *xpath)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = marked_copy(acl, cib);
    xmlXPathObject *found = evaluate(copy, xpath);
    int count = found == NULL || found->nodesetval == NULL ? 0 : found->nodesetval->nodeNr;
    bool may = count > 0;

    for (int i = 0; i < count; i++)
        may &= (rights_of(element_of(found->nodesetval->nodeTab[i])) & WRITE) != 0;
    xmlXPathFreeObject(found);
    return may;
}

struct check {
    const struct cib_acl *acl;
    struct hf_error *error;
};

/* Whether the element is a mere container, with no attribute other than its id. */
static bool is_scaffold(const xmlNode *element)
{
    for (const xmlNode *parent = element; parent != NULL; parent = parent->parent)
        if (hf_xml_is(parent, "acls"))
            return false;
    for (const xmlAttr *attribute = element->properties; attribute != NULL; attribute = attribute->next)
        if (strcmp((const char *)attribute->name, "id") != 0)
            return false;
    return true;
}

/* known: the user can read the element or supplied it, so the error may name it. */
static void refuse(struct check *check, const char *what, const xmlNode *element, bool known)
{
    const char *id = hf_xml_get(element, "id");

    if (check->error != NULL)
        return;
    if (!known)
        check->error =
            hf_error_new(HF_REFUSED, "user %s may not do that: it would %s what this user may not see",
                         check->acl->user, what);
    else
        check->error = hf_error_new(HF_REFUSED,
                                    "user %s may not %s <%s%s%s%s>, expected a role that permits to write it",
                                    check->acl->user, what, element->name, id != NULL ? " id=\"" : "",
                                    id != NULL ? id : "", id != NULL ? "\"" : "");
}

static void check_new(struct check *check, const xmlNode *element, unsigned inherited)
{
    unsigned rights = permitted(element, inherited);

    if ((rights & WRITE) == 0 && !is_scaffold(element))
        refuse(check, "create", element, true);
    HF_XML_EACH_ANY (child, element)
        check_new(check, child, rights);
}

static void check_gone(struct check *check, const xmlNode *element, unsigned inherited)
{
    unsigned rights = permitted(element, inherited);

    if ((rights & WRITE) != 0)
        return;
    if (!is_scaffold(element))
        refuse(check, "remove", element, (rights & READ) != 0);
    HF_XML_EACH_ANY (child, element)
        check_gone(check, child, rights);
}

static bool same_attributes(const xmlNode *a, const xmlNode *b)
{
    size_t count = 0;

    for (const xmlAttr *attribute = a->properties; attribute != NULL; attribute = attribute->next, count++) {
        const char *name = (const char *)attribute->name, *other = hf_xml_get(b, name);

        if (other == NULL || strcmp(other, hf_xml_get_or(a, name, "")) != 0)
            return false;
    }
    for (const xmlAttr *attribute = b->properties; attribute != NULL; attribute = attribute->next)
        count--;
    return count == 0;
}

static bool is_same_thing(const xmlNode *a, const xmlNode *b)
{
    return xmlStrEqual(a->name, b->name) &&
           strcmp(hf_xml_get_or(a, "id", ""), hf_xml_get_or(b, "id", "")) == 0;
}

/* Finds the next unmatched sibling with the same name and id as element. */
static xmlNode *find_from(xmlNode *from, const xmlNode *element)
{
    for (xmlNode *each = from; each != NULL; each = hf_xml_next(each, NULL))
        if ((said(each) & MATCHED) == 0 && is_same_thing(each, element))
            return each;
    return NULL;
}

static void compare(struct check *check, const xmlNode *before, const xmlNode *after,
                    unsigned before_inherited, unsigned after_inherited)
{
    unsigned old = permitted(before, before_inherited), new = permitted(after, after_inherited);
    xmlNode *expected = hf_xml_child(before, NULL);
    bool moved = false;

    HF_XML_EACH_ANY (child, after) {
        xmlNode *was = find_from(expected, child);

        if (was == NULL) {
            was = find_from(hf_xml_child(before, NULL), child);
            moved |= was != NULL;
        } else {
            expected = hf_xml_next(was, NULL);
        }
        if (was == NULL) {
            check_new(check, child, new);
            continue;
        }
        say(was, MATCHED);
        compare(check, was, child, old, new);
    }
    HF_XML_EACH_ANY (child, before)
        if ((said(child) & MATCHED) == 0)
            check_gone(check, child, old);
    if ((moved || !same_attributes(before, after)) && (old & new &WRITE) == 0)
        refuse(check, "change", before, (old & READ) != 0);
}

struct hf_error *cib_acl_check(const struct cib_acl *acl, const xmlNode *before, const xmlNode *after)
{
    static const char *const sections[] = {"configuration", "status"};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *old = marked_copy(acl, before);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *new = marked_copy(acl, after);
    const xmlNode *old_root = xmlDocGetRootElement(old), *new_root = xmlDocGetRootElement(new);
    struct check check = {.acl = acl};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(sections); i++) {
        const xmlNode *was = hf_xml_child(old_root, sections[i]), *is = hf_xml_child(new_root, sections[i]);

        if (was != NULL && is != NULL)
            compare(&check, was, is, permitted(old_root, 0), permitted(new_root, 0));
        else if (is != NULL)
            check_new(&check, is, permitted(new_root, 0));
        else if (was != NULL)
            check_gone(&check, was, permitted(old_root, 0));
    }
    return check.error;
}
