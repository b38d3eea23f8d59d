/* words.c - see words.h. */
#include "proto/checkd/words.h"

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/duration.h"
#include "lib/ini.h"

enum { LONGEST_MS = 24 * 60 * 60 * 1000 };

char *words_next(struct words *words)
{
    char *in = words->text + strspn(words->text, " \t\r\n"), *out = in, *word = in;
    bool quoted = false;

    if (*in == '\0')
        return NULL;
    for (; *in != '\0' && (quoted || strchr(" \t\r\n", *in) == NULL); in++) {
        if (*in == '"')
            quoted = !quoted;
        else if (*in == '\\' && in[1] != '\0' && strchr("\"\\ \t", in[1]) != NULL)
            *out++ = *++in;
        else
            *out++ = *in;
    }
    words->open = quoted;
    words->text = *in == '\0' ? in : in + 1;
    *out = '\0';
    return word;
}

char *words_keyword(struct words *words)
{
    char *begin = words->text + strspn(words->text, " \t\r\n"), *at = begin;

    for (; isalnum((unsigned char)*at) || *at == '-'; at++)
        *at = (char)tolower((unsigned char)*at);
    if (at > begin && *at == '=' && strchr(" \t\r\n", at[1]) == NULL)
        *at = ' ';
    return words_next(words);
}

void words_optional(struct words *words, const char *word)
{
    const char *next = words->text + strspn(words->text, " \t\r\n");

    if (strcspn(next, " \t\r\n") == strlen(word) && strncasecmp(next, word, strlen(word)) == 0)
        words_next(words);
}

struct hf_error *words_argument(struct words *words, const char *expected, char **value)
{
    *value = words_next(words);
    return *value != NULL ? NULL
                          : hf_error_new(HF_USAGE, "'%s' must be followed by %s", words->word, expected);
}

struct hf_error *words_number(struct words *words, uint32_t least, uint32_t most, uint32_t *value)
{
    char *text;
    struct hf_error *error = words_argument(words, "a number", &text);

    if (error != NULL || hf_ini_number(text, false, least, most, value))
        return error;
    return hf_error_new(HF_USAGE, "invalid %s '%s', expected a number from %u to %u", words->word, text,
                        least, most);
}

struct hf_error *words_duration(struct words *words, uint32_t least, uint32_t *ms)
{
    char *text;
    struct hf_error *error = words_argument(words, "a time such as 2s or 500ms", &text);

    if (error != NULL)
        return error;

    int64_t value;

    if (hf_duration_ms(text, HF_BARE_SECONDS, &value) && value >= least && value <= LONGEST_MS) {
        *ms = (uint32_t)value;
        return NULL;
    }
    return hf_error_new(HF_USAGE, "invalid %s '%s', expected a time such as 2s or 500ms, at least %u ms",
                        words->word, text, least);
}
