/* item.h - a foreign configuration as a tree of its lines, and what became of each.
 *
 * An item is what one line says: its words, and what is in the braces behind them.  Whoever translates gives
 * each item its fate, so that at the end no word is without an answer. */
#ifndef HF_CLI_IMPORT_ITEM_H
#define HF_CLI_IMPORT_ITEM_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/arena.h"

enum import_fate {
    IMPORT_OPEN,     /* nobody has said yet */
    IMPORT_DONE,     /* it is in the new configuration: the note says as what */
    IMPORT_NEEDLESS, /* Holdfast does without: the note says why */
    IMPORT_MISSING,  /* there is nothing like it: the note says what to do instead */
    IMPORT_IGNORED,  /* the program that it was written for ignores it, too: the note says why */
};

struct import_word;

struct import_item {
    const char *file;
    int line;
    const char *text;         /* its part of the line as it stands there, for reports */
    const char *const *words; /* "" behind the last */
    size_t count;
    bool has_block, quoted; /* quoted: its first value was */
    struct import_item *parent, *first, *last, *next;
    const struct import_word *known; /* NULL: no word that could stand here, or a value */
    enum import_fate fate;
    const char *note;
    const char *id; /* of the resource that it becomes, or NULL */
    int number;     /* its place among all */
};

/* What is above all others; it has no words. */
struct import_item *import_item_root(struct hf_arena *arena);
/* The last one under parent from now on. */
struct import_item *import_item_add(struct hf_arena *arena, struct import_item *parent,
                                    const struct import_item *like);
/* Word number at, or "". */
const char *import_item_word(const struct import_item *item, size_t at);
/* The words from number at on, with blanks between them. */
const char *import_item_rest(struct hf_arena *arena, const struct import_item *item, size_t at);
/* A copy that can stand in a comment: '?' for bytes that are no text, blanks for line ends. */
const char *import_one_line(struct hf_arena *arena, const char *text);
/* The next one in the order of the file, NULL at the end; begin with the root. */
struct import_item *import_item_next(const struct import_item *item);

#endif
