/* sentence.h - builds a crm statement word by word. */
#ifndef HF_CLI_CONFIG_SENTENCE_H
#define HF_CLI_CONFIG_SENTENCE_H

#include "cli/crm/edit.h"
#include "cli/crm/parse.h"

/* Initialize with zeros. */
struct sentence {
    char **word;
    size_t count, capacity;
};

/* Appends one literal word, which may contain spaces. */
void sentence_say(struct sentence *sentence, const char *word);
void sentence_say_all(struct sentence *sentence, const char *const *words, size_t count);
/* Parses the sentence, appends the result to statements, and empties the sentence. */
struct hf_error *sentence_end(struct sentence *sentence, struct crm_statements *statements) HF_MUST_CHECK;
/* Parses the words as one statement, and applies it to the edit. */
struct hf_error *sentence_apply(struct crm_edit *edit, const char *const *words, size_t count,
                                enum crm_mode mode) HF_MUST_CHECK;

#endif
