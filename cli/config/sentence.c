/* sentence.c - see sentence.h. */
#include "cli/config/sentence.h"

#include <stdlib.h>

#include "lib/alloc.h"

void sentence_say(struct sentence *sentence, const char *word)
{
    hf_grow(&sentence->word, &sentence->capacity, sentence->count + 1, sizeof(*sentence->word));
    sentence->word[sentence->count++] = hf_strdup(word);
}

void sentence_say_all(struct sentence *sentence, const char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        sentence_say(sentence, words[i]);
}

struct hf_error *sentence_end(struct sentence *sentence, struct crm_statements *statements)
{
    struct crm_words words = {0};
    struct crm_statement statement = {0};
    struct hf_error *error;

    crm_words_from_arguments(&words, (int)sentence->count, sentence->word);
    error = crm_parse_words(&words, &statement);
    crm_words_free(&words);
    for (size_t i = 0; i < sentence->count; i++)
        free(sentence->word[i]);
    free(sentence->word);
    *sentence = (struct sentence){0};
    if (error != NULL)
        return error;
    hf_grow(&statements->statement, &statements->capacity, statements->count + 1,
            sizeof(*statements->statement));
    statements->statement[statements->count++] = statement;
    return NULL;
}

struct hf_error *sentence_apply(struct crm_edit *edit, const char *const *words, size_t count,
                                enum crm_mode mode)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    struct sentence sentence = {0};
    struct hf_error *error;

    sentence_say_all(&sentence, words, count);
    error = sentence_end(&sentence, &statements);
    return error != NULL ? error : crm_edit_apply(edit, &statements.statement[0], mode);
}
