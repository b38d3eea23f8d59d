/* item.h - a foreign configuration as a tree of items.
 *
 * An item holds the words of one line and the block that follows them. The translators give each item a
 * "fate", so that the report accounts for every line. */
#ifndef HF_CLI_IMPORT_ITEM_H
#define HF_CLI_IMPORT_ITEM_H

#include <libxml/hash.h>
#include <stdbool.h>
#include <stddef.h>

#include "lib/arena.h"

enum import_fate {
    IMPORT_OPEN,     /* not decided yet */
    IMPORT_DONE,     /* translated; the note says into what */
    IMPORT_NEEDLESS, /* not needed in Holdfast; the note says why */
    IMPORT_MISSING,  /* unsupported; the note gives an alternative */
    IMPORT_IGNORED,  /* also ignored by the original program; the note says why */
};

struct import_word;

struct import_item {
    const char *file;
    int line;
    const char *text;         /* the original text, for reports */
    const char *const *words; /* terminated by "" */
    size_t count;
    bool has_block, quoted; /* quoted refers to the first value */
    struct import_item *parent, *first, *last, *next;
    xmlHashTable *index;                            /* only a root can have one (index.h) */
    struct import_item *next_alike, *next_namesake; /* in that index */
    const struct import_word *known;                /* NULL for a value, or a keyword that is invalid here */
    const char *tracked; /* of a vrrp_instance: the attributes of the services that it follows */
    enum import_fate fate;
    const char *note;
    const char *id; /* of the resource that it becomes, or NULL */
    int number;     /* its position in file order */
};

/* Creates the root item, which has no words. */
struct import_item *import_item_root(struct hf_arena *arena);
/* Appends a copy of `like' to parent's children. */
struct import_item *import_item_add(struct hf_arena *arena, struct import_item *parent,
                                    const struct import_item *like);
/* Returns the word at this index, or "". */
const char *import_item_word(const struct import_item *item, size_t at);
/* Joins the words with spaces, starting at index `at'. */
const char *import_item_rest(struct hf_arena *arena, const struct import_item *item, size_t at);
/* Returns a copy that is safe in a comment. Invalid bytes become '?', and newlines become spaces. */
const char *import_one_line(struct hf_arena *arena, const char *text);
/* Returns the next item in file order, or NULL at the end. Start with the root. */
struct import_item *import_item_next(const struct import_item *item);

#endif
