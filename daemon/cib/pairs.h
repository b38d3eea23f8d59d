/* pairs.h - sets and removes name/value pairs, either in a tree or through a <change> request.
 *
 * query.h defines the terms and has the functions that read. */
#ifndef HF_CIB_PAIRS_H
#define HF_CIB_PAIRS_H

#include "daemon/cib/query.h"
#include "lib/buf.h"
#include "lib/xml.h"

/* Appends a pair and returns it. Its id is SET-NAME; it gets no id if the set has none. */
xmlNode *cib_pair_add(xmlNode *set, const char *name, const char *value);
/* Changes or adds a pair. A NULL value removes it. */
void cib_pair_set(xmlNode *set, const char *name, const char *value);
/* Appends the XML text of a new pair for the set with this id. */
void cib_pair_print(struct hf_buf *text, const char *set_id, const char *name, const char *value);

/* Where a pair of the configuration is, or will be created. */
struct cib_pair_place {
    const xmlNode *owner; /* NULL if it does not exist yet */
    const char *owner_id;
    const char *kind;
    const char *set;     /* the id of the only set to consider, or NULL */
    const char *new_set; /* the id to use if a set must be created */
    const char *id;      /* the id that the pair has or will get, or NULL */
    const char *name;
};

/* Prefers cib_own_pair(), and falls back to a pair that depends on a rule. */
xmlNode *cib_pair_find(const struct cib_pair_place *place);
/* The id of the set that would receive a new pair. */
const char *cib_pair_target_set(const struct cib_pair_place *place);
/* Returns the <change> that sets the pair, or removes it if value is NULL. Returns NULL if there is nothing
 * to remove. The caller frees the text. */
char *cib_pair_change(const struct cib_pair_place *place, const char *value, const char *origin);

#endif
