/* query.c - reads name/value pairs from a CIB; see query.h. */
#include "daemon/cib/query.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { SCORE_INFINITY = 1000000 };

static bool has(const xmlNode *element, const char *attribute, const char *value)
{
    const char *actual = hf_xml_get(element, attribute);

    return actual != NULL && strcmp(actual, value) == 0;
}

/* --- elements --- */

/* Finds <configuration> or <status> from any element of the CIB. */
static const xmlNode *part_of(const xmlNode *element, const char *name)
{
    for (; element != NULL; element = element->parent) {
        if (hf_xml_is(element, name))
            return element;
        if (hf_xml_is(element, "cib"))
            return hf_xml_child(element, name);
    }
    return NULL;
}

xmlNode *cib_section(const xmlNode *cib, const char *name)
{
    return hf_xml_child(part_of(cib, "configuration"), name);
}

static xmlNode *child_by_uname(const xmlNode *parent, const char *element, const char *name)
{
    HF_XML_EACH (child, parent, element)
        if (has(child, "uname", name))
            return child;
    return NULL;
}

xmlNode *cib_node(const xmlNode *cib, const char *name)
{
    return child_by_uname(cib_section(cib, "nodes"), "node", name);
}

xmlNode *cib_node_state(const xmlNode *cib, const char *name)
{
    return child_by_uname(part_of(cib, "status"), "node_state", name);
}

xmlNode *cib_template(const xmlNode *primitive)
{
    const char *id = hf_xml_get(primitive, "template");

    return id == NULL ? NULL : hf_xml_child_by_id(cib_section(primitive, "resources"), "template", id);
}

/* Generated ids start with the id of their owner. A guided search enters only the sections and the elements
 * that match in this way, so it skips most of a large configuration. */
static const xmlNode *find_by_id(const xmlNode *parent, const char *name, const char *id, bool guided)
{
    HF_XML_EACH_ANY (child, parent) {
        const char *own = hf_xml_get_or(child, "id", "");
        const xmlNode *found;

        if (guided && strncmp(id, own, strlen(own)) != 0)
            continue;
        if (hf_xml_is(child, name) && strcmp(id, own) == 0)
            return child;
        found = find_by_id(child, name, id, guided);
        if (found != NULL)
            return found;
    }
    return NULL;
}

/* Returns the element itself or the target of its id-ref, or NULL if the target does not exist. */
static const xmlNode *resolve(const xmlNode *element)
{
    const char *id = hf_xml_get(element, "id-ref");
    const xmlNode *configuration, *found;

    if (id == NULL)
        return element;
    configuration = part_of(element, "configuration");
    found = find_by_id(configuration, (const char *)element->name, id, true);
    return found != NULL ? found : find_by_id(configuration, (const char *)element->name, id, false);
}

/* --- iteration --- */

struct cib_pair cib_pairs_in(const xmlNode *set)
{
    return (struct cib_pair){.set = set, .next = hf_xml_child(set, "nvpair"), .prefix = ""};
}

struct cib_pair cib_pairs(const xmlNode *owner, const char *kind, const char *prefix)
{
    const xmlNode *set = hf_xml_child(owner, kind);

    return (struct cib_pair){.set = set,
                             .next = hf_xml_child(resolve(set), "nvpair"),
                             .kind = kind,
                             .prefix = prefix,
                             .prefix_length = strlen(prefix)};
}

static bool advance(struct cib_pair *pair)
{
    while (pair->next == NULL) {
        if (pair->set == NULL || pair->kind == NULL)
            return false;
        pair->set = hf_xml_next(pair->set, pair->kind);
        pair->next = hf_xml_child(resolve(pair->set), "nvpair");
    }
    pair->element = pair->next;
    pair->next = hf_xml_next(pair->element, "nvpair");
    return true;
}

bool cib_pair_next(struct cib_pair *pair)
{
    while (advance(pair)) {
        pair->name = hf_xml_get(pair->element, "name");
        if (pair->name == NULL)
            pair->name = hf_xml_get(resolve(pair->element), "name");
        if (pair->name == NULL || strncmp(pair->name, pair->prefix, pair->prefix_length) != 0)
            continue;
        pair->suffix = pair->name + pair->prefix_length;
        pair->source = resolve(pair->element);
        pair->value = hf_xml_get_or(pair->source, "value", "");
        return true;
    }
    return false;
}

/* --- precedence --- */

static int64_t rank_of(const xmlNode *set)
{
    const char *score = hf_xml_get(set, "score");
    int64_t number = 0;

    if (hf_xml_is(set, CIB_PROPERTIES) && has(set, "id", "cib-bootstrap-options"))
        return INT64_MAX;
    if (score == NULL)
        return 0;
    if (strstr(score, "INFINITY") != NULL)
        return *score == '-' ? -SCORE_INFINITY : SCORE_INFINITY;
    number = strtoll(score, NULL, 10);
    return number > SCORE_INFINITY ? SCORE_INFINITY : number < -SCORE_INFINITY ? -SCORE_INFINITY : number;
}

/* Whether a set applies and takes precedence over an earlier one, which may be NULL. */
static bool overrides(const xmlNode *set, const xmlNode *earlier, const struct cib_rules *rules)
{
    if (earlier != NULL && (set == earlier || rank_of(set) < rank_of(earlier)))
        return false;
    return hf_xml_child(set, "rule") == NULL ||
           (rules != NULL && rules->applies != NULL && rules->applies(rules->context, set));
}

static bool has_value(const struct cib_pair *pair, bool literal)
{
    return hf_xml_get(pair->source, "value") != NULL && (literal || strcasecmp(pair->value, "#default") != 0);
}

struct lookup {
    const char *kind, *name;
    const struct cib_rules *rules;
    bool literal;       /* "#default" is a value */
    const char *value;  /* the best so far */
    const xmlNode *set; /* the set that has that value */
};

static void look_in(struct lookup *lookup, const xmlNode *owner)
{
    for (struct cib_pair pair = cib_pairs(owner, lookup->kind, lookup->name); cib_pair_next(&pair);) {
        if (*pair.suffix != '\0' || !has_value(&pair, lookup->literal))
            continue;
        if (overrides(pair.element->parent, lookup->set, lookup->rules)) {
            lookup->value = pair.value;
            lookup->set = pair.element->parent;
        }
    }
}

/* --- one value --- */

const char *cib_value(const xmlNode *owner, const char *kind, const char *name, const struct cib_rules *rules)
{
    struct lookup lookup = {.kind = kind, .name = name, .rules = rules};

    look_in(&lookup, cib_template(owner));
    look_in(&lookup, owner);
    return lookup.value;
}

const char *cib_own_value(const xmlNode *owner, const char *kind, const char *name)
{
    struct lookup lookup = {.kind = kind, .name = name, .literal = true};

    look_in(&lookup, owner);
    return lookup.value;
}

static bool always(void *context, const xmlNode *set)
{
    return true;
}

const char *cib_any_value(const xmlNode *owner, const char *kind, const char *name)
{
    const char *value = cib_value(owner, kind, name, NULL);

    return value != NULL ? value : cib_value(owner, kind, name, &(struct cib_rules){.applies = always});
}

const char *cib_property(const xmlNode *cib, const char *name)
{
    return cib_value(cib_section(cib, "crm_config"), CIB_PROPERTIES, name, NULL);
}

static const char *inherited(const xmlNode *resource, const char *kind, const char *name)
{
    const char *value = NULL;

    for (; value == NULL && resource != NULL && !hf_xml_is(resource, "resources");
         resource = resource->parent)
        value = cib_value(resource, kind, name, NULL);
    return value;
}

const char *cib_parameter(const xmlNode *resource, const char *name)
{
    return inherited(resource, CIB_PARAMETERS, name);
}

const char *cib_meta(const xmlNode *resource, const char *name)
{
    const char *value = inherited(resource, CIB_META, name);

    return value != NULL ? value : cib_value(cib_section(resource, "rsc_defaults"), CIB_META, name, NULL);
}

const char *cib_node_attribute(const xmlNode *node, const char *name)
{
    return cib_value(node, CIB_ATTRIBUTES, name, NULL);
}

/* The status section has no scores, rules or references, so the search ends at the first match. */
const char *cib_transient(const xmlNode *state, const char *name)
{
    CIB_EACH_TRANSIENT (pair, state, name)
        if (*pair.suffix == '\0')
            return pair.value;
    return NULL;
}

const char *cib_operation_meta(const xmlNode *primitive, const char *operation, const char *name)
{
    const xmlNode *owners[] = {primitive, cib_template(primitive)};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(owners); i++)
        HF_XML_EACH (op, hf_xml_child(owners[i], "operations"), "op") {
            const char *value = hf_xml_get_or(op, name, cib_any_value(op, CIB_META, name));

            if (value != NULL && strcmp(hf_xml_get_or(op, "name", ""), operation) == 0)
                return value;
        }
    return cib_any_value(cib_section(primitive, "op_defaults"), CIB_META, name);
}

bool cib_is_resource(const xmlNode *element)
{
    return hf_xml_is(element, "primitive") || hf_xml_is(element, "group") || hf_xml_is(element, "clone") ||
           hf_xml_is(element, "master") || hf_xml_is(element, "bundle");
}

bool cib_is_promotable(const xmlNode *resource)
{
    bool promotable = hf_xml_is(resource, "master");

    if (hf_xml_is(resource, "clone"))
        hf_parse_bool(cib_meta(resource, "promotable"), &promotable);
    return promotable;
}

/* --- all values in effect --- */

static void add_set(struct cib_values *values, const xmlNode *set)
{
    CIB_EACH_IN_SET (pair, set) {
        if (!has_value(&pair, false) || cib_values_get(values, pair.name) != NULL)
            continue;
        hf_grow(&values->at, &values->capacity, values->count + 1, sizeof(*values->at));
        values->at[values->count++] = (struct cib_named_value){pair.name, pair.value};
    }
}

void cib_values_add(struct cib_values *values, const xmlNode *owner, const char *kind,
                    const struct cib_rules *rules)
{
    const xmlNode *sources[] = {cib_template(owner), owner};
    HF_CLEANUP(hf_freep) const xmlNode **sets = NULL;
    size_t count = 0, capacity = 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(sources); i++)
        HF_XML_EACH (element, sources[i], kind) {
            const xmlNode *set = resolve(element);
            size_t at;

            if (set == NULL || !overrides(set, NULL, rules))
                continue;
            hf_grow(&sets, &capacity, count + 1, sizeof(xmlNode *));
            for (at = count++; at > 0 && rank_of(sets[at - 1]) <= rank_of(set); at--)
                sets[at] = sets[at - 1];
            sets[at] = set;
        }
    for (size_t i = 0; i < count; i++)
        add_set(values, sets[i]);
}

const char *cib_values_get(const struct cib_values *values, const char *name)
{
    for (size_t i = 0; i < values->count; i++)
        if (strcmp(values->at[i].name, name) == 0)
            return values->at[i].value;
    return NULL;
}

void cib_values_free(struct cib_values *values)
{
    free(values->at);
    *values = (struct cib_values){0};
}

/* --- pairs as elements --- */

bool cib_is_pair(const xmlNode *element)
{
    return hf_xml_is(element, "nvpair");
}

xmlNode *cib_pair_in(const xmlNode *set, const char *name)
{
    HF_XML_EACH (pair, set, "nvpair")
        if (name == NULL || has(pair, "name", name))
            return pair;
    return NULL;
}

xmlNode *cib_own_pair(const xmlNode *owner, const char *kind, const char *name)
{
    xmlNode *best = NULL;

    HF_XML_EACH (set, owner, kind) {
        xmlNode *pair = cib_pair_in(set, name);

        if (pair != NULL && overrides(set, best == NULL ? NULL : best->parent, NULL))
            best = pair;
    }
    return best;
}
