/* id_set.h - a set of resource ids that is given as text, with the ids separated by spaces. */
#ifndef HF_NODE_BASE_ID_SET_H
#define HF_NODE_BASE_ID_SET_H

#include <libxml/hash.h>
#include <stdbool.h>

/* A zeroed struct is the empty set. */
struct id_set {
    char *text;
    xmlHashTable *ids;
    bool has_all; /* the text is HISTORY_PARKED_ALL */
};

/* Returns whether the text has changed.  NULL is the empty set. */
bool id_set_assign(struct id_set *set, const char *text);
const char *id_set_text(const struct id_set *set);
/* An instance of a clone counts under the id of its primitive. */
bool id_set_has(const struct id_set *set, const char *resource);
bool id_set_includes(const struct id_set *set, const struct id_set *other);
void id_set_add_all(struct id_set *set, const struct id_set *other);
/* Removes the ids that the other set lacks. */
void id_set_intersect(struct id_set *set, const struct id_set *other);
void id_set_clear(struct id_set *set);

#endif
