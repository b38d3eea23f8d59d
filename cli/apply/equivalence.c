/* equivalence.c - see equivalence.h. */
#include "cli/apply/equivalence.h"

#include <stdlib.h>
#include <string.h>

#include "cli/crm/ids.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "proto/conf/web_settings.h"

struct child {
    xmlNode *element;
    char *key;
    size_t position;
};

static bool is_set(const xmlNode *element)
{
    return hf_xml_is(element, CIB_PARAMETERS) || hf_xml_is(element, CIB_META) ||
           hf_xml_is(element, CIB_UTILIZATION) || hf_xml_is(element, CIB_PROPERTIES);
}

/* Siblings may change places only if their keys differ. */
static char *key_of(const xmlNode *element, bool in_section)
{
    const char *name = (const char *)element->name, *id = hf_xml_get_or(element, "id", "");
    bool independent = in_section;

    if (cib_is_pair(element) || hf_xml_is(element, "op"))
        return hf_asprintf("%s %s %s", name, hf_xml_get_or(element, "name", ""),
                           hf_xml_get_or(element, "interval", ""));
    if (is_set(element))
        independent = strcmp(id, "cib-bootstrap-options") == 0 || strcmp(id, WEB_TOKENS) == 0 ||
                      strncmp(id, "cli-", 4) == 0;
    return hf_asprintf("%s %s", name, independent ? id : "");
}

static int by_position(const void *left, const void *right)
{
    const struct child *a = left, *b = right;

    return (a->position > b->position) - (a->position < b->position);
}

static int by_key(const void *left, const void *right)
{
    int order = strcmp(((const struct child *)left)->key, ((const struct child *)right)->key);

    return order != 0 ? order : by_position(left, right);
}

struct children {
    struct child *at;
    size_t count;
};

static void children_free(struct children *children)
{
    for (size_t i = 0; i < children->count; i++)
        free(children->at[i].key);
    free(children->at);
}

static bool is_empty(const xmlNode *element, const crm_id_set *significant)
{
    return (is_set(element) || hf_xml_is(element, "operations") ||
            hf_xml_is(element->parent, "configuration")) &&
           hf_xml_child(element, NULL) == NULL && hf_xml_get(element, "id-ref") == NULL &&
           !crm_id_set_has(significant, hf_xml_get_or(element, "id", ""));
}

/* Lists the children in the order of their keys.  Empty ones are omitted unless significant is NULL. */
static struct children children_of(const xmlNode *parent, const crm_id_set *significant)
{
    struct children children = {hf_calloc(xmlChildElementCount((xmlNode *)parent) + 1, sizeof(struct child)),
                                0};

    HF_XML_EACH_ANY (element, parent) {
        if (significant != NULL && is_empty(element, significant))
            continue;
        children.at[children.count] = (struct child){
            element, key_of(element, hf_xml_is(parent->parent, "configuration")), children.count};
        children.count++;
    }
    qsort(children.at, children.count, sizeof(*children.at), by_key);
    return children;
}

/* Each ipvs statement appends a word to its VIP's track_attribute, but the order of statements must not
 * count. */
static bool is_word_set(const xmlNode *element, const char *attribute)
{
    return strcmp(attribute, "value") == 0 &&
           strcmp(hf_xml_get_or(element, "name", ""), "track_attribute") == 0;
}

static bool has_words(const char *list, const char *words)
{
    HF_CLEANUP(hf_freep) char *padded = hf_asprintf(" %s ", list), *copy = hf_strdup(words);

    for (char *rest = copy, *word; (word = strsep(&rest, " ")) != NULL;) {
        HF_CLEANUP(hf_freep) char *wanted = hf_asprintf(" %s ", word);

        if (strstr(padded, wanted) == NULL)
            return false;
    }
    return true;
}

static bool has_attributes_of(const xmlNode *one, const xmlNode *other, const crm_id_set *significant)
{
    bool generated_id =
        crm_id_is_silent((const char *)other->name) || (is_set(other) && !hf_xml_is(other, CIB_PROPERTIES));

    for (const xmlAttr *attribute = other->properties; attribute != NULL; attribute = attribute->next) {
        const char *name = (const char *)attribute->name, *value = hf_xml_get_or(other, name, ""),
                   *own = hf_xml_get(one, name);

        if (generated_id && strcmp(name, "id") == 0 && !crm_id_set_has(significant, value))
            continue;
        if (own == NULL || (strcmp(own, value) != 0 && !(is_word_set(other, name) && has_words(own, value))))
            return false;
    }
    return true;
}

static bool equivalent(const xmlNode *one, const xmlNode *other, const crm_id_set *significant)
{
    if (!xmlStrEqual(one->name, other->name) || !has_attributes_of(one, other, significant) ||
        !has_attributes_of(other, one, significant))
        return false;

    HF_CLEANUP(children_free) struct children left = children_of(one, significant);
    HF_CLEANUP(children_free) struct children right = children_of(other, significant);
    bool same = left.count == right.count;

    for (size_t i = 0; same && i < left.count; i++)
        same = equivalent(left.at[i].element, right.at[i].element, significant);
    return same;
}

bool equivalence_holds(const xmlNode *one, const xmlNode *other)
{
    crm_id_set *significant = crm_id_set_new();
    bool same;

    crm_id_set_references(significant, one);
    same = equivalent(one, other, significant);
    crm_id_set_free(significant);
    return same;
}

/* Aligning stops at changed objects other than resources, nodes and sets, because the grammar fixes the order
 * of some of their parts. */
static bool has_free_order(const xmlNode *element)
{
    return hf_xml_is(element->parent, "configuration") || hf_xml_is(element, "clone") ||
           hf_xml_is(element, "group") || hf_xml_is(element, "primitive") || hf_xml_is(element, "node") ||
           (is_set(element) && hf_xml_child(element, "rule") == NULL);
}

static void align(const xmlNode *current, xmlNode *target, const crm_id_set *significant);

static void align_child(xmlNode *old, struct child *child, const crm_id_set *significant)
{
    /* Taking over another id could duplicate that of a sibling. */
    if (strcmp(hf_xml_get_or(old, "id", ""), hf_xml_get_or(child->element, "id", "")) != 0)
        return;
    if (equivalent(old, child->element, significant)) {
        xmlNode *copy = xmlDocCopyNode(old, child->element->doc, 1);

        xmlFreeNode(xmlReplaceNode(child->element, copy));
        child->element = copy;
    } else if (has_free_order(old)) {
        align(old, child->element, significant);
    }
}

static void align(const xmlNode *current, xmlNode *target, const crm_id_set *significant)
{
    HF_CLEANUP(children_free) struct children old = children_of(current, NULL);
    HF_CLEANUP(children_free) struct children now = children_of(target, NULL);
    size_t at = 0;

    for (size_t i = 0; i < now.count; i++) {
        while (at < old.count && strcmp(old.at[at].key, now.at[i].key) < 0)
            at++;
        if (at < old.count && strcmp(old.at[at].key, now.at[i].key) == 0) {
            align_child(old.at[at].element, &now.at[i], significant);
            now.at[i].position = old.at[at++].position;
        } else {
            now.at[i].position += old.count;
        }
    }
    qsort(now.at, now.count, sizeof(*now.at), by_position);
    for (size_t i = 0; i < now.count; i++) {
        xmlUnlinkNode(now.at[i].element);
        xmlAddChild(target, now.at[i].element);
    }
}

void equivalence_align(const xmlNode *current, xmlNode *target)
{
    crm_id_set *significant = crm_id_set_new();

    crm_id_set_references(significant, target);
    align(current, target, significant);
    crm_id_set_free(significant);
}
