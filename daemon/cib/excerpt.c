/* excerpt.c - see excerpt.h. */
#include "daemon/cib/excerpt.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "lib/xml_write.h"

enum { RESOURCES_MAX = 64, ROUNDS_MAX = 8 };

struct excerpt {
    const struct cib_document *document;
    const xmlNode *tops[RESOURCES_MAX]; /* children of <resources> */
    size_t count;
    bool is_unbounded;
};

/* An id may have the number of an instance. */
static const xmlNode *excerpt_top_of(const struct excerpt *excerpt, const char *id)
{
    HF_CLEANUP(hf_freep) char *base = hf_strndup(id, strcspn(id, ":"));
    const xmlNode *element = cib_document_find(excerpt->document, base);

    while (cib_is_resource(element) && cib_is_resource(element->parent))
        element = element->parent;
    return cib_is_resource(element) ? element : NULL;
}

static bool excerpt_has(const struct excerpt *excerpt, const xmlNode *top)
{
    for (size_t i = 0; i < excerpt->count; i++)
        if (excerpt->tops[i] == top)
            return true;
    return false;
}

static bool has_reference(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        if (hf_xml_get(child, "id-ref") != NULL || has_reference(child))
            return true;
    return false;
}

static void excerpt_add(struct excerpt *excerpt, const xmlNode *top)
{
    if (excerpt_has(excerpt, top))
        return;
    if (top == NULL || excerpt->count == RESOURCES_MAX || has_reference(top))
        excerpt->is_unbounded = true;
    else
        excerpt->tops[excerpt->count++] = top;
}

/* Returns whether the constraint names a resource of the excerpt.  With `adds', all that it names are added.
 */
static bool excerpt_follow(struct excerpt *excerpt, const xmlNode *element, bool adds)
{
    static const char *const attributes[] = {"rsc", "with-rsc", "first", "then", "id"};
    size_t count = HF_ARRAY_LENGTH(attributes) - !hf_xml_is(element, "resource_ref");
    bool touches = false;

    excerpt->is_unbounded |= hf_xml_get(element, "rsc-pattern") != NULL;
    for (size_t i = 0; i < count; i++) {
        const char *id = hf_xml_get(element, attributes[i]);
        const xmlNode *top = id != NULL ? excerpt_top_of(excerpt, id) : NULL;

        if (id != NULL && (adds || top == NULL))
            excerpt_add(excerpt, top);
        touches = touches || excerpt_has(excerpt, top);
    }
    HF_XML_EACH_ANY (child, element)
        if (hf_xml_is(child, "resource_set") || hf_xml_is(child, "resource_ref"))
            touches |= excerpt_follow(excerpt, child, adds);
    return touches;
}

static void excerpt_grow(struct excerpt *excerpt, const xmlNode *constraints)
{
    for (size_t rounds = 0, known = 0; known < excerpt->count && !excerpt->is_unbounded; rounds++) {
        known = excerpt->count;
        excerpt->is_unbounded = rounds == ROUNDS_MAX;
        HF_XML_EACH_ANY (constraint, constraints)
            if (excerpt_follow(excerpt, constraint, false))
                excerpt_follow(excerpt, constraint, true);
    }
}

static bool has_fence_device(const xmlNode *resource)
{
    const xmlNode *agent = cib_template(resource) != NULL ? cib_template(resource) : resource;

    if (hf_xml_is(resource, "primitive"))
        return strcmp(hf_xml_get_or(agent, "class", ""), "stonith") == 0;
    HF_XML_EACH_ANY (child, resource)
        if (cib_is_resource(child) && has_fence_device(child))
            return true;
    return false;
}

static bool excerpt_keeps(struct excerpt *excerpt, const xmlNode *element)
{
    if (hf_xml_is(element, "lrm_resource"))
        return excerpt_has(excerpt, excerpt_top_of(excerpt, hf_xml_get_or(element, "id", "")));
    if (hf_xml_is(element->parent, "constraints"))
        return excerpt_follow(excerpt, element, false);
    return !cib_is_resource(element) || excerpt_has(excerpt, element) || has_fence_device(element);
}

static bool is_abridged(const xmlNode *element)
{
    static const char *const names[] = {"cib",    "configuration", "resources", "constraints",
                                        "status", "node_state",    "lrm",       "lrm_resources"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (hf_xml_is(element, names[i]))
            return true;
    return false;
}

static void excerpt_write(struct excerpt *excerpt, const xmlNode *element, struct hf_buf *text)
{
    if (!is_abridged(element)) {
        hf_xml_write(text, element);
        return;
    }
    hf_xml_write_start_tag(text, element);
    HF_XML_EACH_ANY (child, element)
        if (excerpt_keeps(excerpt, child))
            excerpt_write(excerpt, child, text);
    hf_buf_printf(text, "</%s>", (const char *)element->name);
}

char *cib_excerpt(const struct cib_document *document, const char *resource)
{
    struct excerpt excerpt = {.document = document};
    struct hf_buf text = {0};

    excerpt_add(&excerpt, excerpt_top_of(&excerpt, resource));
    excerpt_grow(&excerpt, cib_section(cib_document_root(document), "constraints"));
    if (excerpt.is_unbounded)
        return NULL;
    excerpt_write(&excerpt, cib_document_root(document), &text);
    return hf_buf_take(&text);
}
