/* words.h - a statement cut into words, and what they stand for.
 *
 * Words are separated by blanks; "double quotes" keep blanks, and \ takes the next character as it is. Errors
 * are HF_USAGE: they name the word at hand, and what was expected behind it. */
#ifndef HF_IPVS_WORDS_H
#define HF_IPVS_WORDS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/error.h"

struct words {
    char *text; /* where the next word begins; it is cut up in place */
    char *word; /* the one at hand, that the functions below read for */
    bool open;  /* the last one has a quote that does not end */
};

/* The next word, cut out of the text; NULL at the end.  The one at hand stays. */
char *words_next(struct words *words);
/* The same where a word of the language is due: in small letters, and of WORD=VALUE the value comes next. */
char *words_keyword(struct words *words);
/* Passes over the next word if it is this one. */
void words_optional(struct words *words, const char *word);

struct hf_error *words_argument(struct words *words, const char *expected, char **value) HF_MUST_CHECK;
struct hf_error *words_number(struct words *words, uint32_t least, uint32_t most,
                              uint32_t *value) HF_MUST_CHECK;
/* Seconds, if it has no unit. */
struct hf_error *words_duration(struct words *words, uint32_t least, uint32_t *ms) HF_MUST_CHECK;

#endif
