/* expand.h - the words of a shell script: quotes, variables, arrays and {1..3}.
 *
 * Nothing is run.  What only a running shell could know, such as $(hostname), is named as unknown. */
#ifndef HF_CLI_IMPORT_EXPAND_H
#define HF_CLI_IMPORT_EXPAND_H

#include "cli/import/lines.h"

/* In the arena, with "" behind the last. */
struct expand_words {
    const char **word;
    size_t count, capacity;
};

struct expand_scope {
    struct hf_arena *arena;
    const struct import_host *host;     /* its variables stand in for those that the script does not know */
    struct expand_variable **variables; /* buckets by the hash of the name, or NULL */
    struct expand_words arguments;      /* $1 and on */
    const char *unknown;                /* the first thing without a value since the caller cleared this */
    size_t bytes; /* of all values so far; above IMPORT_TEXT_LIMIT variables are empty */
};

void expand_add(struct expand_scope *scope, struct expand_words *words, const char *word);
/* The words from number from on, with blanks between them. */
const char *expand_join(struct expand_scope *scope, const struct expand_words *words, size_t from);
/* Of the variable's name that text begins with; 0 if there is none. */
size_t expand_name_length(const char *text);
/* Of the "<your address>" that text begins with, as guides write it; 0 if there is none. */
size_t expand_placeholder_length(const char *text);
/* values NULL: it is not known any more. */
void expand_set(struct expand_scope *scope, const char *name, const struct expand_words *values);
/* Adds what the word at text becomes, and returns its end; NULL if a quote has none.  whole: it is not split.
 */
const char *expand_word(struct expand_scope *scope, const char *text, bool whole, struct expand_words *words);
/* A here-document; what is unknown stays as it is, like crm's $role. */
const char *expand_document(struct expand_scope *scope, const char *text);

#endif
