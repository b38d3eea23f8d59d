/* expand.h - shell word expansion: quotes, variables, arrays and {1..3}.
 *
 * Nothing is executed. Values that need a running shell, such as $(hostname), are reported as unknown. */
#ifndef HF_CLI_IMPORT_EXPAND_H
#define HF_CLI_IMPORT_EXPAND_H

#include "cli/import/lines.h"

/* A list in the arena, terminated by "". */
struct expand_words {
    const char **word;
    size_t count, capacity;
};

struct expand_scope {
    struct hf_arena *arena;
    const struct import_host *host;     /* supplies variables that the script does not set */
    struct expand_variable **variables; /* buckets by the hash of the name, or NULL */
    struct expand_words arguments;      /* $1 and on */
    const char *unknown;                /* the first unresolved reference since the caller cleared this */
    size_t bytes;                       /* total expanded; above IMPORT_TEXT_LIMIT, variables are empty */
};

void expand_add(struct expand_scope *scope, struct expand_words *words, const char *word);
/* Joins the words with spaces, starting at index `from'. */
const char *expand_join(struct expand_scope *scope, const struct expand_words *words, size_t from);
/* Returns the length of the variable name at the start of text, or 0. */
size_t expand_name_length(const char *text);
/* Returns the length of a placeholder such as "<your address>" at the start of text, or 0. */
size_t expand_placeholder_length(const char *text);
/* If values is NULL, the variable becomes unknown. */
void expand_set(struct expand_scope *scope, const char *name, const struct expand_words *values);
/* Appends the expansion of the word at text. Returns its end, or NULL for an unterminated quote. whole
 * disables word splitting. */
const char *expand_word(struct expand_scope *scope, const char *text, bool whole, struct expand_words *words);
/* Expands a here-document. Unknown references, such as crm's $role, are kept. */
const char *expand_document(struct expand_scope *scope, const char *text);

#endif
