/* colocated.c - see colocated.h.
 *
 * Each top-level resource starts as a set of its own, and each colocation merges the sets that it names. */
#include "daemon/cib/colocated.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "lib/alloc.h"

#define NO_SET SIZE_MAX

/* A name by which a constraint can refer to a top-level resource.  A template's id has one entry for each
 * primitive that uses the template. */
struct name {
    const char *id;
    size_t top;
};

struct colocated {
    const xmlNode *tags;
    struct name *names; /* sorted by id */
    size_t n_names, capacity;
    size_t *parent; /* a union-find forest, indexed by the position of a top-level resource */
};

static void add_name(struct colocated *sets, const char *id, size_t top)
{
    if (id == NULL)
        return;
    hf_grow(&sets->names, &sets->capacity, sets->n_names + 1, sizeof(*sets->names));
    sets->names[sets->n_names++] = (struct name){id, top};
}

static void add_names(struct colocated *sets, const xmlNode *element, size_t top)
{
    if (!cib_is_resource(element))
        return;
    add_name(sets, hf_xml_get(element, "id"), top);
    add_name(sets, hf_xml_get(element, "template"), top);
    HF_XML_EACH_ANY (child, element)
        add_names(sets, child, top);
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct name *)a)->id, ((const struct name *)b)->id);
}

static void sets_init(struct colocated *sets, const xmlNode *resources)
{
    size_t count = 0;

    sets->tags = cib_section(resources, "tags");
    HF_XML_EACH_ANY (resource, resources)
        add_names(sets, resource, count++);
    if (sets->names != NULL)
        qsort(sets->names, sets->n_names, sizeof(*sets->names), compare_names);
    sets->parent = hf_calloc(count + 1, sizeof(*sets->parent));
    for (size_t i = 0; i < count; i++)
        sets->parent[i] = i;
}

static size_t root_of(struct colocated *sets, size_t top)
{
    while (sets->parent[top] != top)
        top = sets->parent[top] = sets->parent[sets->parent[top]];
    return top;
}

/* The position of the first name that is not less than id. */
static size_t lower_bound(const struct colocated *sets, const char *id)
{
    size_t low = 0, high = sets->n_names;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (strcmp(sets->names[middle].id, id) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Merges the resources that have this name into a set, which may be NO_SET.  Returns the resulting set. */
static size_t merge_named(struct colocated *sets, size_t set, const char *id)
{
    for (size_t i = lower_bound(sets, id); i < sets->n_names && strcmp(sets->names[i].id, id) == 0; i++) {
        size_t root = root_of(sets, sets->names[i].top);

        if (set == NO_SET)
            set = root;
        sets->parent[root] = set;
    }
    return set;
}

/* Like merge_named(), for an id that may be NULL or belong to a tag. */
static size_t merge_reference(struct colocated *sets, size_t set, const char *id)
{
    if (id == NULL)
        return set;
    HF_XML_EACH (member, hf_xml_child_by_id(sets->tags, "tag", id), "obj_ref")
        set = merge_named(sets, set, hf_xml_get_or(member, "id", ""));
    return merge_named(sets, set, id);
}

/* A missing score counts as positive, because it may come from a node attribute. */
static bool is_positive(const char *score)
{
    int64_t number = 0;

    return score == NULL || (hf_parse_int64(score, &number) ? number > 0 : *score != '-');
}

/* The members of a resource set are colocated with each other or with the members of another set. */
static bool colocates_members(const xmlNode *colocation, const xmlNode *set)
{
    const char *score = hf_xml_get(colocation, "score");
    bool sequential = true;

    hf_parse_bool(hf_xml_get(set, "sequential"), &sequential);
    if (sequential && is_positive(hf_xml_get_or(set, "score", score)))
        return true;
    return is_positive(score) &&
           hf_xml_next(hf_xml_child(colocation, "resource_set"), "resource_set") != NULL;
}

static void merge_colocation(struct colocated *sets, const xmlNode *colocation)
{
    bool positive = is_positive(hf_xml_get(colocation, "score"));
    size_t set = NO_SET;

    if (positive) {
        set = merge_reference(sets, set, hf_xml_get(colocation, "rsc"));
        set = merge_reference(sets, set, hf_xml_get(colocation, "with-rsc"));
    }
    HF_XML_EACH (resource_set, colocation, "resource_set") {
        if (!colocates_members(colocation, resource_set))
            continue;
        if (!positive)
            set = NO_SET;
        HF_XML_EACH (member, resource_set, "resource_ref")
            set = merge_reference(sets, set, hf_xml_get(member, "id"));
    }
}

struct colocated *colocated_new(const xmlNode *cib)
{
    struct colocated *sets = hf_calloc(1, sizeof(*sets));

    sets_init(sets, cib_section(cib, "resources"));
    HF_XML_EACH (colocation, cib_section(cib, "constraints"), "rsc_colocation")
        merge_colocation(sets, colocation);
    return sets;
}

void colocated_freep(struct colocated **sets)
{
    if (*sets == NULL)
        return;
    free((*sets)->names);
    free((*sets)->parent);
    free(HF_STEAL(*sets));
}

static size_t set_of(struct colocated *sets, const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));
    size_t at = lower_bound(sets, id);

    if (at == sets->n_names || strcmp(sets->names[at].id, id) != 0)
        return NO_SET;
    return root_of(sets, sets->names[at].top);
}

bool colocated_with(struct colocated *sets, const char *one, const char *other)
{
    size_t set = set_of(sets, one);

    return set != NO_SET && set == set_of(sets, other);
}
