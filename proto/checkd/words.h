/* words.h - splits a statement into words and parses their values.
 *
 * Words are separated by whitespace.  Double quotes protect whitespace, and \ escapes the next character.
 * Errors are HF_USAGE, and name the current keyword and the value that was expected after it. */
#ifndef HF_PROTO_CHECKD_WORDS_H
#define HF_PROTO_CHECKD_WORDS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/error.h"

struct words {
    char *text; /* the remaining text, which is split in place */
    char *word; /* the current keyword, whose value the functions below read */
    bool open;  /* the last word has an unterminated quote */
};

/* Returns the next word, or NULL at the end.  Does not change the current keyword. */
char *words_next(struct words *words);
/* Like words_next(), but in lower case.  For WORD=VALUE, returns WORD and leaves VALUE as the next word. */
char *words_keyword(struct words *words);
/* Skips the next word if it equals word. */
void words_optional(struct words *words, const char *word);

struct hf_error *words_argument(struct words *words, const char *expected, char **value) HF_MUST_CHECK;
struct hf_error *words_number(struct words *words, uint32_t least, uint32_t most,
                              uint32_t *value) HF_MUST_CHECK;
/* A number without a unit means seconds. */
struct hf_error *words_duration(struct words *words, uint32_t least, uint32_t *ms) HF_MUST_CHECK;

#endif
