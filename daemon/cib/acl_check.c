/* acl_check.c - whether a user may make a change, judged by comparing the CIB before and after it; see acl.h.
 */
#include <string.h>

#include "daemon/cib/acl-private.h"
#include "daemon/cib/acl_path.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "lib/xml_attributes.h"

struct check {
    const struct cib_acl *acl;
    xmlHashTable *before, *after; /* acl_index() */
    const xmlNode *acls;          /* after the change */
    struct hf_error *error;       /* the first refusal */
};

static void refuse_hidden(struct check *check, const char *verb)
{
    if (check->error == NULL)
        check->error = hf_error_new(
            HF_REFUSED, "user %s may not make this change: it would %s an element that the user may not see",
            check->acl->user, verb);
}

/* The message names the element, so the user must be able to read it or must have supplied it. */
static void refuse(struct check *check, const char *verb, const xmlNode *element, const char *reason)
{
    const char *id = hf_xml_get(element, "id");
    HF_CLEANUP(hf_freep) char *attribute = id == NULL ? hf_strdup("") : hf_asprintf(" id=\"%s\"", id);

    if (check->error == NULL)
        check->error = hf_error_new(HF_REFUSED, "user %s may not %s <%s%s>: %s", check->acl->user, verb,
                                    element->name, attribute, reason);
}

static void refuse_existing(struct check *check, const char *verb, const xmlNode *element)
{
    if ((acl_rights(element) & READ) == 0)
        refuse_hidden(check, verb);
    else
        refuse(check, verb, element, "no write permission");
}

static bool has_rule(const struct cib_acl *acl, unsigned kind)
{
    for (size_t i = 0; i < acl->count; i++)
        if (acl->permissions[i].kind == kind)
            return true;
    return false;
}

/* --- containers --- */

static bool is_set(const xmlNode *element)
{
    static const char *const sets[] = {"cluster_property_set", "instance_attributes", "meta_attributes",
                                       "utilization"};

    return acl_is_among((const char *)element->name, sets, HF_ARRAY_LENGTH(sets));
}

/* Whether the element has content, and no meaning apart from it.  The content then decides the permission. */
static bool is_container(const xmlNode *element)
{
    static const char *const others[] = {"operations", "rsc_defaults",     "op_defaults",          "tags",
                                         "alerts",     "fencing-topology", "transient_attributes", "tickets"};

    HF_XML_EACH_ATTRIBUTE (attribute, element)
        if (strcmp(attribute.name, "id") != 0)
            return false;
    return hf_xml_child(element, NULL) != NULL &&
           (is_set(element) || acl_is_among((const char *)element->name, others, HF_ARRAY_LENGTH(others)));
}

/* --- indirect changes of a value --- */

/* Whether a rule singles out a pair of the set as not writable.  A name of NULL matches every pair. */
static bool protects(const xmlNode *set, const char *name)
{
    HF_XML_EACH (pair, set, "nvpair")
        if ((acl_rights(pair) & WRITE) == 0 && ((acl_marks(pair) | acl_marks(set)) & (READ | DENY)) != 0 &&
            (name == NULL || strcmp(hf_xml_get_or(pair, "name", ""), name) == 0))
            return true;
    return false;
}

/* The score and the rule of a set decide whether its pairs apply. */
static void check_condition(struct check *check, const char *verb, const xmlNode *element)
{
    if (cib_is_pair(element))
        return;
    for (const xmlNode *set = element; set->type == XML_ELEMENT_NODE; set = set->parent)
        if (is_set(set) && protects(set, NULL))
            refuse(check, verb, element, "it affects a protected value");
}

/* A second pair can override one of the same name.  An id-ref can bring in any name. */
static void check_override(struct check *check, const char *verb, const xmlNode *element)
{
    const xmlNode *set = cib_is_pair(element) ? element->parent : element;

    if (!is_set(set) || (set == element && hf_xml_get(set, "id-ref") == NULL))
        return;
    HF_XML_EACH (other, set->parent, (const char *)set->name)
        if (protects(other, hf_xml_get(element, "name")))
            refuse(check, verb, element, "it could override a protected value");
}

static bool reads_through(const struct check *check, const xmlNode *element, int references)
{
    const xmlNode *source = acl_source(check->after, element);

    HF_XML_EACH_ANY (child, element)
        if (!reads_through(check, child, references))
            return false;
    return (acl_rights(element) & READ) != 0 &&
           (source == NULL || (references > 0 && reads_through(check, source, references - 1)));
}

/* For an element that is new or has new attributes. */
static void check_effects(struct check *check, const char *verb, const xmlNode *element)
{
    enum { REFERENCES_MAX = 2 }; /* from a template to a set, and from there to a pair */
    const xmlNode *source = acl_source(check->after, element);

    check_condition(check, verb, element);
    check_override(check, verb, element);
    if (source != NULL && !reads_through(check, source, REFERENCES_MAX))
        refuse_hidden(check, "use");
}

/* --- the comparison --- */

static void check_new(struct check *check, const xmlNode *element)
{
    if ((acl_rights(element) & WRITE) == 0 && !is_container(element))
        refuse(check, "create", element, "no write permission");
    HF_XML_EACH_ANY (child, element)
        check_new(check, child);
    if (check->error == NULL)
        check_effects(check, "create", element);
}

static void check_gone(struct check *check, const xmlNode *element)
{
    if ((acl_rights(element) & WRITE) == 0 && (!is_container(element) || (acl_marks(element) & DENY) != 0))
        refuse_existing(check, "remove", element);
    HF_XML_EACH_ANY (child, element)
        check_gone(check, child);
    check_condition(check, "remove", element);
}

/* The values of the ids are not compared. */
static bool same_attributes(const xmlNode *a, const xmlNode *b)
{
    HF_XML_EACH_ATTRIBUTE (attribute, a) {
        const char *other = hf_xml_get(b, attribute.name);

        if (other == NULL || (strcmp(attribute.name, "id") != 0 && strcmp(other, attribute.value) != 0))
            return false;
    }
    return hf_xml_count_attributes(a) == hf_xml_count_attributes(b);
}

/* A rename must not leave any role's rule with the old id.  parent is the element's parent after the change.
 */
static void check_rename(struct check *check, const xmlNode *gone, const xmlNode *parent)
{
    const char *id = hf_xml_get(gone, "id");
    bool named = false;

    if (acl_find(check->before, gone, "id") != gone || acl_find(check->after, gone, "id") != NULL)
        return;
    HF_XML_EACH (role, check->acls, "acl_role")
        HF_XML_EACH (rule, role, "acl_permission")
            named |= cib_acl_path_names(hf_xml_get_or(rule, "xpath", ""), id);
    if (!named)
        return;
    HF_XML_EACH (other, parent, (const char *)gone->name)
        if (acl_find(check->before, other, "id") == NULL && same_attributes(gone, other))
            refuse(check, "rename", gone, "an ACL rule refers to it");
}

/* The first element from here on that has the same name and id, and no counterpart yet. */
static xmlNode *find_from(xmlNode *from, const xmlNode *element)
{
    for (xmlNode *each = from; each != NULL; each = hf_xml_next(each, NULL))
        if ((acl_marks(each) & MATCHED) == 0 && xmlStrEqual(each->name, element->name) &&
            strcmp(hf_xml_get_or(each, "id", ""), hf_xml_get_or(element, "id", "")) == 0)
            return each;
    return NULL;
}

static void check_kept(struct check *check, const xmlNode *before, const xmlNode *after, bool reordered)
{
    unsigned old_rights = acl_rights(before), new_rights = acl_rights(after);
    bool changed = !same_attributes(before, after);

    if ((reordered || changed) && (old_rights & new_rights & WRITE) == 0)
        refuse_existing(check, "change", before);
    if (changed)
        check_effects(check, "change", after);
    /* A rule can depend on values that the user may write. */
    if ((new_rights & ~old_rights) != 0 && check->error == NULL)
        check->error = hf_error_new(
            HF_REFUSED, "user %s may not make this change: it would extend this user's permissions",
            check->acl->user);
}

/* An element that changes its place among those that stay is changed itself: order matters in a group. */
static void check_order(struct check *check, const xmlNode *before, xmlNode *const *kept)
{
    HF_XML_EACH_ANY (child, before)
        if ((acl_marks(child) & MATCHED) != 0 && child != *kept++ && (acl_rights(child) & WRITE) == 0)
            refuse_existing(check, "move", child);
}

static void compare(struct check *check, const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(hf_freep)
    xmlNode **kept = hf_calloc(xmlChildElementCount((xmlNode *)after) + 1, sizeof(xmlNode *));
    xmlNode *expected = hf_xml_child(before, NULL);
    size_t count = 0;
    bool reordered = false;

    HF_XML_EACH_ANY (child, after) {
        xmlNode *was = find_from(expected, child);

        if (was == NULL) {
            was = find_from(hf_xml_child(before, NULL), child);
            reordered |= was != NULL;
        } else {
            expected = hf_xml_next(was, NULL);
        }
        if (was == NULL) {
            check_new(check, child);
            continue;
        }
        acl_mark(was, MATCHED);
        kept[count++] = was;
        compare(check, was, child);
    }
    HF_XML_EACH_ANY (child, before) {
        if ((acl_marks(child) & MATCHED) != 0)
            continue;
        check_gone(check, child);
        check_rename(check, child, after);
    }
    /* The attributes of <cib> are the cluster's own. */
    if (before->parent->type == XML_ELEMENT_NODE)
        check_kept(check, before, after, reordered);
    check_order(check, before, kept);
}

/* --- changes that would lift all restrictions --- */

static char *tokens_of(const xmlNode *cib)
{
    const xmlNode *properties = hf_xml_child(hf_xml_child(cib, "configuration"), "crm_config");
    const xmlNode *set = hf_xml_child_by_id(properties, "cluster_property_set", CIB_ACL_TOKENS);

    return set == NULL ? hf_strdup("") : hf_xml_text(set, false);
}

static struct hf_error *check_tokens(const struct cib_acl *acl, const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(hf_freep) char *old_tokens = tokens_of(before), *new_tokens = tokens_of(after);

    if (strcmp(old_tokens, new_tokens) == 0 || (!has_rule(acl, DENY) && acl_all_have(before, WRITE)))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "user %s may not change web tokens, because ACLs do not restrict a token\n"
                        "hint: run the command as root",
                        acl->user);
}

struct hf_error *cib_acl_check(const struct cib_acl *acl, const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *old_copy = acl_marked_copy(acl, before);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *new_copy = acl_marked_copy(acl, after);
    const xmlNode *old_root = xmlDocGetRootElement(old_copy), *new_root = xmlDocGetRootElement(new_copy);
    HF_CLEANUP(acl_index_freep)
    xmlHashTable *old_index = acl_index(old_root), *new_index = acl_index(new_root);
    struct check check = {acl, old_index, new_index,
                          hf_xml_child(hf_xml_child(after, "configuration"), "acls"), NULL};

    compare(&check, old_root, new_root);
    if (check.error != NULL)
        return check.error;
    /* Even a change without an effect creates a revision, which displaces an older one. */
    if (!has_rule(acl, WRITE))
        return hf_error_new(HF_REFUSED, "user %s may not change anything", acl->user);
    if (!cib_acl_concerns(after, acl->user) && (acl_rights(acl_switch(old_root)) & WRITE) == 0)
        return hf_error_new(HF_REFUSED, "user %s may not change enable-acl", acl->user);
    return check_tokens(acl, old_root, new_root);
}

/* --- the operations of a request --- */

/* Sections need no permission here: their presence reveals nothing. */
static bool hides_something(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        if (hides_something(child))
            return true;
    return (acl_rights(element) & READ) == 0 && !is_container(element) &&
           !hf_xml_is(element, "configuration") && !hf_xml_is(element->parent, "configuration");
}

/* A new id would let later operations address the element under a name that cannot be checked here. */
static bool affects_content(const xmlNode *operation)
{
    HF_XML_EACH (attribute, operation, "attr")
        if (strcmp(hf_xml_get_or(attribute, "name", ""), "id") == 0)
            return true;
    return !hf_xml_is(operation, "set");
}

struct hf_error *cib_acl_check_targets(const struct cib_acl *acl, const struct cib_document *document,
                                       const xmlNode *change)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = acl_marked_copy(acl, cib_document_root(document));
    HF_CLEANUP(acl_index_freep) xmlHashTable *index = acl_index(xmlDocGetRootElement(copy));
    struct check check = {.acl = acl};

    HF_XML_EACH_ANY (operation, change) {
        const char *id =
            hf_xml_get(hf_xml_is(operation, "replace") ? hf_xml_child(operation, NULL) : operation, "id");
        const xmlNode *target = id == NULL ? NULL : acl_find(index, cib_document_find(document, id), "id");

        if (hf_xml_is(operation, "load"))
            target = hf_xml_child(xmlDocGetRootElement(copy), "configuration");
        if (target != NULL &&
            (affects_content(operation) ? hides_something(target) : acl_rights(target) == 0))
            refuse_hidden(&check, hf_xml_is(operation, "delete") ? "remove" : "change");
    }
    return check.error;
}
