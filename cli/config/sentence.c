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
