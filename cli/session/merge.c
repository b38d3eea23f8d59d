/* merge.c - see merge.h.
 *
 * One walk over the three trees.  Where an element is as it was in one of the two descendants, the other one
 * is right; otherwise its attributes and children are looked at one by one.  The walk sees one place at a
 * time, so resources that changed their place are settled before it, and references are checked after it. */
#include "cli/session/merge.h"

#include <string.h>

#include "cli/crm/edit.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

static bool same_text(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static bool same(const xmlNode *a, const xmlNode *b)
{
    return a == NULL || b == NULL ? a == b : crm_same(a, b, true, NULL);
}

/* What tells an element from its siblings of the same kind.  Tools differ in the ids that they give pairs. */
static const char *key_of(const xmlNode *element)
{
    const char *id = hf_xml_get_or(element, "id", "");

    return cib_is_pair(element) ? hf_xml_get_or(element, "name", id) : id;
}

static bool is_counterpart(const xmlNode *a, const xmlNode *b)
{
    return hf_xml_is(a, (const char *)b->name) && same_text(key_of(a), key_of(b));
}

#define ADVICE "your change was not applied\nhint: review the current configuration, then try again"

/* The object around an element, as a person calls it. */
static struct hf_error *conflict(const xmlNode *element)
{
    const xmlNode *named = element;

    while (named->parent != NULL && named->parent->parent != NULL &&
           !hf_xml_is(named->parent->parent, "configuration") && !hf_xml_is(named, "configuration"))
        named = named->parent;
    return hf_error_new(HF_CONFLICT, "somebody else changed %s%s%s in the meantime; " ADVICE,
                        (const char *)named->name, hf_xml_get(named, "id") != NULL ? " " : "",
                        hf_xml_get_or(named, "id", ""));
}

static void become(xmlNode *element, const xmlNode *other)
{
    xmlFreePropList(HF_STEAL(element->properties));
    element->properties = xmlCopyPropList(element, other->properties);
    xmlNodeSetContent(element, NULL);
    xmlAddChildList(element, xmlDocCopyNodeList(element->doc, other->children));
}

/* --- attributes --- */

static struct hf_error *merge_attribute(const xmlNode *before, const xmlNode *after, xmlNode *now,
                                        const char *name)
{
    const char *was = hf_xml_get(before, name), *wanted = hf_xml_get(after, name),
               *is = hf_xml_get(now, name);

    if (same_text(was, wanted) || same_text(wanted, is))
        return NULL;
    if (!same_text(was, is))
        return conflict(now);
    hf_xml_set(now, name, wanted);
    return NULL;
}

static struct hf_error *merge_attributes(const xmlNode *before, const xmlNode *after, xmlNode *now)
{
    struct hf_error *error = NULL;

    for (const xmlAttr *each = after->properties; each != NULL && error == NULL; each = each->next)
        error = merge_attribute(before, after, now, (const char *)each->name);
    for (const xmlAttr *each = before->properties; each != NULL && error == NULL; each = each->next)
        error = merge_attribute(before, after, now, (const char *)each->name);
    return error;
}

/* --- children --- */

/* The children of an element in one of the three trees. */
struct children {
    const xmlNode *parent;
    xmlHashTable *by_key;
    bool distinct; /* they can be told apart, and so be followed */
};

static struct children children_of(const xmlNode *parent)
{
    struct children children = {.parent = parent, .by_key = xmlHashCreate(0), .distinct = true};

    HF_XML_EACH_ANY (child, parent)
        if (xmlHashAddEntry2(children.by_key, (const xmlChar *)key_of(child), child->name, child) != 0)
            children.distinct = false;
    return children;
}

static void children_free(struct children *children)
{
    xmlHashFree(children->by_key, NULL);
}

/* The child that stands for an element of another tree, or NULL. */
static xmlNode *counterpart(const struct children *children, const xmlNode *element)
{
    return xmlHashLookup2(children->by_key, (const xmlChar *)key_of(element), element->name);
}

/* Whether the children that are in both stand in the same order. */
static bool same_order(const struct children *before, const struct children *after)
{
    const xmlNode *at = hf_xml_child(before->parent, NULL);

    HF_XML_EACH_ANY (child, after->parent) {
        const xmlNode *old = counterpart(before, child);

        if (old == NULL)
            continue;
        while (at != NULL && at != old)
            at = hf_xml_next(at, NULL);
        if (at == NULL)
            return false;
    }
    return true;
}

/* Whether no child was added, and none changed its place. */
static bool keeps_places(const struct children *before, const struct children *after)
{
    HF_XML_EACH_ANY (child, after->parent)
        if (counterpart(before, child) == NULL)
            return false;
    return same_order(before, after);
}

/* A new order is taken from one side if the other has placed nothing by the old one. */
static bool merge_order(const struct children *before, const struct children *after,
                        const struct children *now)
{
    if (hf_xml_is(now->parent, "configuration") || same_order(after, now))
        return true;
    if (same_order(before, after) && same_order(before, now))
        return !hf_xml_is(now->parent, "group"); /* both added the same, in different places */
    if (!same_order(before, now))
        return keeps_places(before, after);
    if (!keeps_places(before, now))
        return false;
    HF_XML_EACH_ANY (child, after->parent) {
        xmlNode *present = counterpart(now, child);

        if (present != NULL) {
            xmlUnlinkNode(present);
            xmlAddChild((xmlNode *)now->parent, present);
        }
    }
    return true;
}

/* Whether an element only holds others: it comes with the first of them, and may go with the last. */
static bool is_holder(const xmlNode *element)
{
    static const char *const holders[] = {"cluster_property_set", "instance_attributes", "meta_attributes",
                                          "utilization", "operations"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(holders); i++)
        if (hf_xml_is(element, holders[i]))
            return hf_xml_child(element, "rule") == NULL && hf_xml_get(element, "id-ref") == NULL;
    return hf_xml_is(element->parent, "configuration");
}

static xmlNode *empty_copy(const xmlNode *element, xmlDoc *document)
{
    enum { WITH_ATTRIBUTES = 2 };

    return xmlDocCopyNode((xmlNode *)element, document, WITH_ATTRIBUTES);
}

static struct hf_error *merge_element(const xmlNode *before, const xmlNode *after, xmlNode *now);

/* An element that both have made (before is NULL), or that was deleted here and changed there (after is). */
static struct hf_error *merge_holder(const xmlNode *before, const xmlNode *after, xmlNode *now)
{
    struct hf_error *error;
    xmlNode *empty;

    if (!is_holder(before != NULL ? before : after) || !is_holder(now))
        return conflict(now);
    empty = before != NULL ? empty_copy(before, NULL) : xmlNewNode(NULL, now->name);
    error = before != NULL ? merge_element(before, empty, now) : merge_element(empty, after, now);
    xmlFreeNode(empty);
    return error;
}

static struct hf_error *remove_children(const struct children *before, const struct children *after,
                                        struct children *now)
{
    struct hf_error *error = NULL;

    HF_XML_EACH_ANY (child, before->parent) {
        xmlNode *present = counterpart(now, child);

        if (error != NULL || counterpart(after, child) != NULL || present == NULL)
            continue;
        if (same(child, present)) {
            xmlHashRemoveEntry2(now->by_key, (const xmlChar *)key_of(child), child->name, NULL);
            hf_xml_remove(present);
        } else {
            error = merge_holder(child, NULL, present);
        }
    }
    return error;
}

/* Puts a new child behind previous (NULL: first), and behind what the other side has added there: that may
 * run already, and a group restarts what follows a new member. */
static xmlNode *add_child(const struct children *after, xmlNode *now, const xmlNode *previous, xmlNode *child)
{
    xmlNode *next = previous != NULL ? hf_xml_next(previous, NULL) : hf_xml_child(now, NULL);

    while (next != NULL && counterpart(after, next) == NULL)
        next = hf_xml_next(next, NULL);
    return next != NULL ? xmlAddPrevSibling(next, child) : xmlAddChild(now, child);
}

static struct hf_error *merge_children(const xmlNode *before, const xmlNode *after, xmlNode *now)
{
    HF_CLEANUP(children_free) struct children were = children_of(before);
    HF_CLEANUP(children_free) struct children wanted = children_of(after);
    HF_CLEANUP(children_free) struct children are = children_of(now);
    const xmlNode *previous = NULL;
    struct hf_error *error;

    if (!were.distinct || !wanted.distinct || !are.distinct || !merge_order(&were, &wanted, &are))
        return conflict(now);
    error = remove_children(&were, &wanted, &are);
    HF_XML_EACH_ANY (child, after) {
        const xmlNode *old = counterpart(&were, child);
        xmlNode *present = counterpart(&are, child);

        if (error != NULL)
            return error;
        if (present == NULL && old != NULL && !same(old, child)) { /* changed here, deleted there */
            if (!is_holder(old) || !is_holder(child))
                return conflict(child);
            present = add_child(&wanted, now, previous, empty_copy(old, now->doc));
        }
        if (present != NULL && old != NULL)
            error = merge_element(old, child, present);
        else if (present != NULL)
            error = same(child, present) ? NULL : merge_holder(NULL, child, present);
        else if (old == NULL)
            present = add_child(&wanted, now, previous, xmlDocCopyNode(child, now->doc, 1));
        previous = present != NULL ? present : previous;
    }
    return error;
}

static struct hf_error *merge_element(const xmlNode *before, const xmlNode *after, xmlNode *now)
{
    struct hf_error *error;

    if (same(before, after) || same(after, now))
        return NULL;
    if (same(before, now)) {
        become(now, after);
        return NULL;
    }
    error = merge_attributes(before, after, now);
    return error != NULL ? error : merge_children(before, after, now);
}

/* --- what is not in one place: ids, moves, references --- */

/* The three configurations, each with an index of its ids. */
struct trees {
    struct crm_edit before, after, now;
};

static struct trees trees_of(xmlNode *before, xmlNode *after, xmlNode *now)
{
    struct trees trees;

    crm_edit_begin(&trees.before, before);
    crm_edit_begin(&trees.after, after);
    crm_edit_begin(&trees.now, now);
    return trees;
}

static void trees_free(struct trees *trees)
{
    crm_edit_end(&trees->before);
    crm_edit_end(&trees->after);
    crm_edit_end(&trees->now);
}

/* What has element's id in a tree, wherever that is; or NULL. */
static xmlNode *namesake(const struct crm_edit *tree, const xmlNode *element)
{
    if (crm_id_is_elsewhere((const char *)element->name))
        return NULL;
    return xmlHashLookup(tree->index, (const xmlChar *)hf_xml_get_or(element, "id", ""));
}

static bool same_place(const xmlNode *a, const xmlNode *b)
{
    return is_counterpart(a, b) && is_counterpart(a->parent, b->parent);
}

/* Refuses an id below parent that both sides gave out, to different things. */
static struct hf_error *check_new_ids(const struct trees *trees, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        const xmlNode *rival = namesake(&trees->before, child) == NULL ? namesake(&trees->now, child) : NULL;
        struct hf_error *error =
            rival != NULL && !same_place(child, rival) ? conflict(rival) : check_new_ids(trees, child);

        if (error != NULL)
            return error;
    }
    return NULL;
}

/* A resource that went into a group or clone, or out of one, gets its merged content in all three trees: the
 * walk then only has to take it out here and put it in there. */
static struct hf_error *settle_move(xmlNode *before, xmlNode *after, xmlNode *now)
{
    bool here = after != NULL && !same_place(before, after), there = now != NULL && !same_place(before, now);
    struct hf_error *error;

    if (!here && !there)
        return NULL;
    if (after == NULL || now == NULL || (here && there && !same_place(after, now)))
        return conflict(before);
    if (!is_counterpart(before, after) || !is_counterpart(before, now))
        return NULL; /* no move: the id has gone to another kind of thing */
    error = merge_element(before, after, now);
    if (error == NULL) {
        become(before, now);
        become(after, now);
    }
    return error;
}

static struct hf_error *settle_moves(const struct trees *trees, xmlNode *parent, const char *kind)
{
    HF_XML_EACH_ANY (child, parent) {
        struct hf_error *error = hf_xml_is(child, kind) ? settle_move(child, namesake(&trees->after, child),
                                                                      namesake(&trees->now, child))
                                                        : settle_moves(trees, child, kind);

        if (error != NULL)
            return error;
    }
    return NULL;
}

struct reference_check {
    const struct trees *unmerged; /* for their ids only: the elements may be gone */
    struct hf_error *error;
};

static void check_absent(void *unused, void *context, const xmlChar *key)
{
    struct reference_check *check = context;
    const struct crm_edit *after = &check->unmerged->after, *now = &check->unmerged->now;
    const char *id = (const char *)key;

    if (check->error == NULL && !crm_id_set_has(after->absent, id) && !crm_id_set_has(now->absent, id))
        check->error = hf_error_new(HF_CONFLICT, "somebody else %s '%s' in the meantime; " ADVICE,
                                    crm_id_set_has(after->index, id) ? "deleted" : "referred to", id);
}

/* Refuses a reference of one side to what the other has deleted.  One that led nowhere before the merge is no
 * conflict: access rules may hide its end. */
static struct hf_error *check_references(const struct trees *unmerged, xmlNode *merged)
{
    struct reference_check check = {.unmerged = unmerged};
    struct crm_edit result;

    crm_edit_begin(&result, merged);
    xmlHashScan(result.absent, check_absent, &check);
    crm_edit_end(&result);
    return check.error;
}

/* Both sides changed something.  All three trees are written to. */
static struct hf_error *merge_both(xmlNode *before, xmlNode *after, xmlNode *now)
{
    static const char *const movable[] = {"primitive", "group"}; /* the inner one first */
    HF_CLEANUP(trees_free) struct trees unmerged = trees_of(before, after, now);
    struct hf_error *error = check_new_ids(&unmerged, after);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(movable) && error == NULL; i++) {
        HF_CLEANUP(trees_free) struct trees trees = trees_of(before, after, now);

        error = settle_moves(&trees, before, movable[i]);
    }
    if (error == NULL)
        error = merge_children(before, after, now);
    return error != NULL ? error : check_references(&unmerged, now);
}

struct hf_error *merge_configuration(const xmlNode *before, const xmlNode *after, xmlNode *now)
{
    xmlNode *old, *new;
    struct hf_error *error;

    if (same(before, now))
        return merge_children(before, after, now);
    old = xmlDocCopyNode((xmlNode *)before, now->doc, 1);
    new = xmlDocCopyNode((xmlNode *)after, now->doc, 1);
    error = merge_both(old, new, now);
    xmlFreeNode(old);
    xmlFreeNode(new);
    return error;
}
