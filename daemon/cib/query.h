/* query.h - reads parameters, meta attributes, cluster properties and node attributes from a CIB.
 *
 * The CIB stores all of these as name/value pairs in sets. The element that contains the sets is their owner.
 * Lookups resolve id-refs and choose between sets as the scheduler does: cib-bootstrap-options comes first,
 * then the highest score, then the later set. A set with a rule is skipped unless the caller supplies an
 * evaluator. pairs.h has the functions that write.
 *
 * Every element argument may be NULL. Results are borrowed from the tree, and NULL means "not set". */
#ifndef HF_CIB_QUERY_H
#define HF_CIB_QUERY_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/xml.h"

/* The kinds of sets. */
#define CIB_PARAMETERS "instance_attributes"
#define CIB_ATTRIBUTES "instance_attributes" /* of a node */
#define CIB_META "meta_attributes"
#define CIB_UTILIZATION "utilization"
#define CIB_PROPERTIES "cluster_property_set"

/* --- elements; `cib` is <cib>, <configuration> or any element inside them --- */

/* A child of <configuration>, such as "resources". */
xmlNode *cib_section(const xmlNode *cib, const char *name);
/* The <node> and the <node_state> of the node with this name. */
xmlNode *cib_node(const xmlNode *cib, const char *name);
xmlNode *cib_node_state(const xmlNode *cib, const char *name);
xmlNode *cib_template(const xmlNode *primitive);
/* Whether the element is a primitive, group, clone or bundle. */
bool cib_is_resource(const xmlNode *element);

/* --- one value --- */

const char *cib_property(const xmlNode *cib, const char *name);
/* Looks at the resource and its template, then at the enclosing group and clone. */
const char *cib_parameter(const xmlNode *resource, const char *name);
/* Like cib_parameter(), and falls back to the resource defaults. */
const char *cib_meta(const xmlNode *resource, const char *name);
/* A setting such as on-fail of the primitive's first operation with this name, from the primitive, its
 * template or the operation defaults.  Every rule is assumed to apply. */
const char *cib_operation_meta(const xmlNode *primitive, const char *operation, const char *name);
/* A permanent attribute of a <node>. */
const char *cib_node_attribute(const xmlNode *node, const char *name);
/* A transient attribute of a <node_state>. */
const char *cib_transient(const xmlNode *state, const char *name);
/* Whether the resource is a promotable clone. False for the clone's members. */
bool cib_is_promotable(const xmlNode *resource);

/* Decides whether a set with a rule applies. */
struct cib_rules {
    bool (*applies)(void *context, const xmlNode *set);
    void *context;
};

/* A value of the owner or its template, without inheritance. `rules` may be NULL. */
const char *cib_value(const xmlNode *owner, const char *kind, const char *name,
                      const struct cib_rules *rules);
/* For commands that edit the owner: ignores the template, and returns "#default" literally. */
const char *cib_own_value(const xmlNode *owner, const char *kind, const char *name);
/* For callers that cannot evaluate rules: cib_value(), or else a value that depends on a rule. */
const char *cib_any_value(const xmlNode *owner, const char *kind, const char *name);

/* --- all values in effect --- */

struct cib_named_value {
    const char *name, *value;
};

struct cib_values {
    struct cib_named_value *at;
    size_t count, capacity;
};

/* Adds the cib_value() of each name that the list does not have yet, in order of precedence. */
void cib_values_add(struct cib_values *values, const xmlNode *owner, const char *kind,
                    const struct cib_rules *rules);
const char *cib_values_get(const struct cib_values *values, const char *name);
void cib_values_free(struct cib_values *values);

/* --- all pairs, in document order, including those that are overridden or depend on a rule --- */

struct cib_pair {
    const char *name, *value; /* never NULL */
    const char *suffix;       /* the part of the name after the prefix */
    xmlNode *element;         /* the loop's body may remove it */

    /* The remaining members belong to the iterator. */
    const xmlNode *set, *source;
    xmlNode *next;
    const char *kind, *prefix;
    size_t prefix_length;
};

#define CIB_EACH_PAIR(pair, owner, kind)                                                                     \
    for (struct cib_pair pair = cib_pairs((owner), (kind), ""); cib_pair_next(&(pair));)
/* A set that is an id-ref counts as empty, so a pass over all sets visits each pair once. */
#define CIB_EACH_IN_SET(pair, set) for (struct cib_pair pair = cib_pairs_in(set); cib_pair_next(&(pair));)
/* The transient attributes of a <node_state> whose names start with the prefix, which may be "". */
#define CIB_EACH_TRANSIENT(pair, state, prefix)                                                              \
    for (struct cib_pair pair =                                                                              \
             cib_pairs(hf_xml_child((state), "transient_attributes"), CIB_ATTRIBUTES, (prefix));             \
         cib_pair_next(&(pair));)

struct cib_pair cib_pairs(const xmlNode *owner, const char *kind, const char *prefix);
struct cib_pair cib_pairs_in(const xmlNode *set);
bool cib_pair_next(struct cib_pair *pair);

/* --- pairs as elements; these functions do not follow id-refs --- */

bool cib_is_pair(const xmlNode *element);
/* The first pair with this name in the set. A NULL name matches every pair. */
xmlNode *cib_pair_in(const xmlNode *set, const char *name);
/* The pair that takes precedence among the owner's sets without a rule. An edit should change this one. */
xmlNode *cib_own_pair(const xmlNode *owner, const char *kind, const char *name);

#endif
