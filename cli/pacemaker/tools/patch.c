/* patch.c - see patch.h. */
#include "cli/pacemaker/tools/patch.h"

#include <libxml/xpath.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/xml.h"

static bool same_text(const char *one, const char *other)
{
    return one == NULL || other == NULL ? one == other : strcmp(one, other) == 0;
}

/* Returns the index among the siblings with the same name and no id, which identifies an element without an
 * id. */
static int place_of_kind(const xmlNode *element)
{
    int place = 0;

    HF_XML_EACH (other, element->parent, (const char *)element->name) {
        if (other == element)
            break;
        place += hf_xml_get(other, "id") == NULL;
    }
    return place;
}

static bool is_same(const xmlNode *one, const xmlNode *other)
{
    const char *id = hf_xml_get(one, "id");

    return hf_xml_is(one, (const char *)other->name) && same_text(id, hf_xml_get(other, "id")) &&
           (id != NULL || place_of_kind(one) == place_of_kind(other));
}

static xmlNode *counterpart(const xmlNode *parent, const xmlNode *element)
{
    HF_XML_EACH (child, parent, (const char *)element->name)
        if (is_same(child, element))
            return child;
    return NULL;
}

static uint64_t number_of(const xmlNode *element, const char *name)
{
    int64_t number;

    return hf_parse_int64(hf_xml_get(element, name), &number) && number > 0 ? (uint64_t)number : 0;
}

struct cib_version patch_version(const xmlNode *element)
{
    return (struct cib_version){.admin_epoch = number_of(element, "admin_epoch"),
                                .epoch = number_of(element, "epoch")};
}

/* --- the difference --- */

static void put_path(struct hf_buf *path, const xmlNode *element)
{
    const char *id = hf_xml_get(element, "id");
    int place;

    if (element->parent != NULL && element->parent->type == XML_ELEMENT_NODE)
        put_path(path, element->parent);
    hf_buf_printf(path, "/%s", (const char *)element->name);
    if (id != NULL)
        hf_buf_printf(path, "[@id='%s']", id);
    else if (element->parent != NULL && element->parent->type == XML_ELEMENT_NODE &&
             (place = place_of_kind(element)) > 0)
        hf_buf_printf(path, "[%d]", place + 1);
}

static xmlNode *add_change(xmlNode *diff, const char *operation, const xmlNode *element)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf path = {0};
    xmlNode *change = hf_xml_add(diff, "change");

    put_path(&path, element);
    hf_xml_set(change, "operation", operation);
    hf_xml_set(change, "path", hf_buf_text(&path));
    return change;
}

static void add_attribute(xmlNode *list, const char *name, const char *value)
{
    xmlNode *attribute = hf_xml_add(list, "change-attr");

    hf_xml_set(attribute, "name", name);
    hf_xml_set(attribute, "operation", value == NULL ? "unset" : "set");
    hf_xml_set(attribute, "value", value);
}

static void compare_attributes(xmlNode *diff, const xmlNode *before, const xmlNode *after)
{
    xmlNode *change = add_change(diff, "modify", before), *list = hf_xml_add(change, "change-list"), *result;

    for (const xmlAttr *old = before->properties; old != NULL; old = old->next)
        if (hf_xml_get(after, (const char *)old->name) == NULL)
            add_attribute(list, (const char *)old->name, NULL);
    for (const xmlAttr *new = after->properties; new != NULL; new = new->next) {
        const char *name = (const char *)new->name, *value = hf_xml_get(after, name);

        if (!same_text(value, hf_xml_get(before, name)))
            add_attribute(list, name, value);
    }
    if (hf_xml_child(list, NULL) == NULL) {
        hf_xml_remove(change);
        return;
    }
    result = hf_xml_add(hf_xml_add(change, "change-result"), (const char *)after->name);
    for (const xmlAttr *new = after->properties; new != NULL; new = new->next)
        hf_xml_set(result, (const char *)new->name, hf_xml_get(after, (const char *)new->name));
}

/* Adds the creations and moves that put the remaining children into the new order, from first to last. */
static void compare_places(xmlNode *diff, const xmlNode *before, const xmlNode *after)
{
    xmlNode *order = xmlCopyNode((xmlNode *)before, 1), *at = NULL;
    int position = 0;

    for (xmlNode *child = hf_xml_child(order, NULL), *next; child != NULL; child = next) {
        next = hf_xml_next(child, NULL);
        if (counterpart(after, child) == NULL)
            hf_xml_remove(child);
    }
    at = hf_xml_child(order, NULL);
    HF_XML_EACH_ANY (child, after) {
        const xmlNode *old = counterpart(before, child);

        if (old == NULL) {
            xmlNode *change = add_change(diff, "create", before);

            hf_xml_setf(change, "position", "%d", position);
            xmlAddChild(change, xmlDocCopyNode(child, change->doc, 1));
        } else if (at != NULL && is_same(at, child)) {
            at = hf_xml_next(at, NULL);
        } else {
            xmlNode *moved = counterpart(order, child);

            hf_xml_setf(add_change(diff, "move", old), "position", "%d", position);
            hf_xml_remove(moved);
        }
        position++;
    }
    xmlFreeNode(order);
}

static void compare(xmlNode *diff, const xmlNode *before, const xmlNode *after)
{
    compare_attributes(diff, before, after);
    HF_XML_EACH_ANY (child, before) {
        const xmlNode *new = counterpart(after, child);

        if (new == NULL)
            add_change(diff, "delete", child);
        else
            compare(diff, child, new);
    }
    compare_places(diff, before, after);
}

static void add_version(xmlNode *parent, const char *name, const xmlNode *cib)
{
    static const char *const numbers[] = {"admin_epoch", "epoch", "num_updates"};
    xmlNode *version = hf_xml_add(parent, name);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(numbers); i++)
        hf_xml_set(version, numbers[i], hf_xml_get_or(cib, numbers[i], "0"));
}

xmlDoc *patch_between(const xmlNode *before, const xmlNode *after, bool versions)
{
    xmlDoc *document = xmlNewDoc((const xmlChar *)"1.0");
    xmlNode *diff = xmlNewDocNode(document, NULL, (const xmlChar *)"diff", NULL), *version;

    xmlDocSetRootElement(document, diff);
    hf_xml_set(diff, "format", "2");
    if (versions) {
        version = hf_xml_add(diff, "version");
        add_version(version, "source", before);
        add_version(version, "target", after);
    }
    compare(diff, before, after);
    if (hf_xml_child(diff, "change") != NULL)
        return document;
    xmlFreeDoc(document);
    return NULL;
}

/* --- applying a patch --- */

static xmlNode *find(xmlDoc *cib, const char *path)
{
    xmlXPathContext *context = xmlXPathNewContext(cib);
    xmlXPathObject *found = context == NULL ? NULL : xmlXPathEvalExpression((const xmlChar *)path, context);
    xmlNode *element = found != NULL && found->nodesetval != NULL && found->nodesetval->nodeNr > 0
                           ? found->nodesetval->nodeTab[0]
                           : NULL;

    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
    return element != NULL && element->type == XML_ELEMENT_NODE ? element : NULL;
}

/* Inserts an unlinked element at this position among parent's children. */
static void insert(xmlNode *parent, xmlNode *element, int64_t position)
{
    xmlNode *at = hf_xml_child(parent, NULL);

    for (int64_t i = 0; i < position && at != NULL; i++)
        at = hf_xml_next(at, NULL);
    if (at != NULL)
        xmlAddPrevSibling(at, element);
    else
        xmlAddChild(parent, element);
}

static void modify(xmlNode *element, const xmlNode *change)
{
    HF_XML_EACH (attribute, hf_xml_child(change, "change-list"), "change-attr") {
        const char *name = hf_xml_get(attribute, "name");
        bool set = strcmp(hf_xml_get_or(attribute, "operation", ""), "set") == 0;

        if (name != NULL)
            hf_xml_set(element, name, set ? hf_xml_get_or(attribute, "value", "") : NULL);
    }
}

/* The positions of creations and moves assume that all other changes are done, so there are two passes.
 * by_place selects the second. */
static struct hf_error *apply_change(xmlDoc *cib, const xmlNode *change, bool by_place)
{
    const char *operation = hf_xml_get_or(change, "operation", ""), *path = hf_xml_get_or(change, "path", "");
    bool creates = strcmp(operation, "create") == 0, moves = strcmp(operation, "move") == 0;
    xmlNode *element, *parent;
    int64_t position = INT64_MAX;

    if ((creates || moves) != by_place)
        return NULL;
    element = find(cib, path);
    if (element == NULL && strcmp(operation, "delete") == 0)
        return NULL;
    if (element == NULL)
        return hf_error_new(HF_REFUSED, "there is no %s to %s", path, operation);
    hf_parse_int64(hf_xml_get(change, "position"), &position);
    if (creates) {
        if (hf_xml_child(change, NULL) != NULL)
            insert(element, xmlDocCopyNode(hf_xml_child(change, NULL), cib, 1), position);
    } else if (moves) {
        parent = element->parent;
        xmlUnlinkNode(element);
        insert(parent, element, position);
    } else if (strcmp(operation, "modify") == 0) {
        modify(element, change);
    } else if (strcmp(operation, "delete") == 0 && element != xmlDocGetRootElement(cib)) {
        hf_xml_remove(element);
    } else {
        return hf_error_new(HF_REFUSED, "found operation '%s' on %s, expected create, modify, move or delete",
                            operation, path);
    }
    return NULL;
}

struct hf_error *patch_apply(xmlDoc *cib, const xmlNode *diff)
{
    struct hf_error *error = NULL;

    if (!hf_xml_is(diff, "diff") || strcmp(hf_xml_get_or(diff, "format", "1"), "2") != 0)
        return hf_error_new(HF_REFUSED, "found <%s>, expected <diff format=\"2\"> as crm_diff writes it",
                            (const char *)diff->name);
    HF_XML_EACH (change, diff, "change")
        if (error == NULL)
            error = apply_change(cib, change, false);
    HF_XML_EACH (change, diff, "change")
        if (error == NULL)
            error = apply_change(cib, change, true);
    return error;
}
