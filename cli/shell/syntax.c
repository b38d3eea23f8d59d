/* syntax.c - see syntax.h.
 *
 * The syntax is read once from left to right. An array of flags records how many words the part read so far
 * can have consumed, so optional parts need no backtracking. */
#include "cli/shell/syntax.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "lib/buf.h"

/* The words that remain when the declared options are removed. */
struct operands {
    const char **word;
    size_t count;
    size_t first_literal;
    size_t matched; /* the most words that any reading of the syntax has consumed */
};

static bool begins(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Finds the first of these characters that is not inside brackets, or the end of the text. */
static const char *skip_to(const char *at, const char *stops)
{
    for (int depth = 0; *at != '\0' && (depth > 0 || strchr(stops, *at) == NULL); at++)
        depth += (*at == '[') - (*at == ']');
    return at;
}

/* --- options --- */

static bool looks_like_option(const char *word)
{
    return word[0] == '-' && (word[1] == '-' || isalpha((unsigned char)word[1]));
}

static bool value_follows(const char *after_name)
{
    return after_name[0] == ' ' && isalpha((unsigned char)after_name[1]);
}

/* Returns the syntax after the option's name, or NULL if the word is not a declared option. */
static const char *find_option(const char *syntax, const char *word)
{
    size_t length = strcspn(word, "=");

    for (const char *at = strstr(syntax, "--"); at != NULL; at = strstr(at + 2, "--"))
        if (strcspn(at, " []|") == length && strncmp(at, word, length) == 0)
            return at + length;
    return NULL;
}

/* Whether the option's value is written like the MAP in "[--map-node MAP...]". */
static bool may_repeat(const char *after_name)
{
    const char *end = skip_to(after_name + 1, " ]");

    return end - after_name > 4 && begins(end - 3, "...") && end[-4] != ',';
}

/* Whether an earlier word has the same name before its '=', if any. */
static bool occurs_before(char *const *words, int at)
{
    size_t length = strcspn(words[at], "=");

    for (int i = 0; i < at; i++)
        if (strcspn(words[i], "=") == length && strncmp(words[i], words[at], length) == 0)
            return true;
    return false;
}

struct hf_error *syntax_check_settings(int count, char *const *words)
{
    for (int i = 0; i < count; i++) {
        const char *equals = strchr(words[i], '=');

        for (int j = 0; equals != NULL && j < i; j++)
            if (strncmp(words[j], words[i], (size_t)(equals - words[i]) + 1) == 0)
                return hf_error_new(HF_USAGE, "'%.*s' is given twice; only one value is allowed",
                                    (int)(equals - words[i]), words[i]);
    }
    return NULL;
}

static struct hf_error *collect_operands(const char *syntax, int count, char *const *words, int literal,
                                         struct operands *operands)
{
    for (int i = 0; i < count; i++) {
        const char *word = words[i], *option = find_option(syntax, word), *equals = strchr(word, '=');

        if (option == NULL) {
            operands->word[operands->count++] = word;
            operands->first_literal += i < count - literal;
        } else if (equals != NULL && !value_follows(option) && !begins(option, "[=")) {
            return hf_error_new(HF_USAGE, "option '%.*s' takes no value", (int)(equals - word), word);
        } else if (value_follows(option) && !may_repeat(option) && occurs_before(words, i)) {
            return hf_error_new(HF_USAGE, "option '%.*s' is given twice", (int)strcspn(word, "="), word);
        } else if (equals == NULL && value_follows(option)) {
            i++;
            if (i == count || find_option(syntax, words[i]) != NULL)
                return hf_error_new(HF_USAGE, "option '%s' needs a value", word);
        }
    }
    return NULL;
}

/* --- other words --- */

static bool fits_pattern(const char *pattern, const char *word, bool literal)
{
    size_t fixed = strcspn(pattern, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");

    if (pattern[fixed] == '\0')
        return strcmp(pattern, word) == 0;
    if (islower((unsigned char)pattern[0]))
        return strncmp(pattern, word, fixed) == 0;
    if (literal || strcmp(pattern, "VALUE") == 0)
        return true;
    return strcmp(pattern, "WORD") == 0 ? !begins(word, "--") : !looks_like_option(word);
}

static bool fits_choice(const char *choice, const char *word, bool literal)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(choice);
    char *rest = copy;

    for (const char *pattern; (pattern = strsep(&rest, "|")) != NULL;)
        if (!begins(pattern, "--") && fits_pattern(pattern, word, literal))
            return true;
    return false;
}

/* Each match function advances reach[] over one part of the syntax, and returns the end of that part. */
static const char *match_choice(const char *at, struct operands *operands, bool *reach)
{
    const char *end = skip_to(at, " ]");
    bool repeats = end - at > 3 && begins(end - 3, "...") && end[-4] != ',';
    HF_CLEANUP(hf_freep) char *choice = hf_strndup(at, (size_t)(end - at) - (repeats ? 3 : 0));
    bool has_option = strstr(choice, "--") != NULL, consumed = false;

    for (size_t i = 0; i <= operands->count; i++) {
        bool starts = reach[i] || (repeats && consumed);

        reach[i] = consumed || (has_option && reach[i]);
        consumed = starts && i < operands->count &&
                   fits_choice(choice, operands->word[i], i >= operands->first_literal);
        if (consumed && i >= operands->matched)
            operands->matched = i + 1;
    }
    while (has_option && value_follows(end))
        end = skip_to(end + 1, " ]");
    return end;
}

/* The brackets in "[CLASS:]TYPE" are part of a single word. */
static bool is_group(const char *at)
{
    const char *end = *at == '[' ? skip_to(at + 1, "]") : "";

    return *end == ']' && strchr(" ]", end[1]) != NULL;
}

static const char *match_group(const char *at, bool optional, struct operands *operands, bool *reach)
{
    size_t size = operands->count + 1;
    HF_CLEANUP(hf_freep) bool *start = hf_calloc(size, sizeof(bool)), *branch = hf_calloc(size, sizeof(bool));

    memcpy(start, reach, size * sizeof(bool));
    if (!optional)
        memset(reach, 0, size * sizeof(bool));
    do {
        memcpy(branch, start, size * sizeof(bool));
        for (at += strspn(at, "| "); strchr("]|", *at) == NULL; at += strspn(at, " "))
            at = is_group(at) ? match_group(at + 1, true, operands, branch)
                              : match_choice(at, operands, branch);
        for (size_t i = 0; i < size; i++)
            reach[i] = reach[i] || branch[i];
    } while (*at == '|');
    return at + (*at == ']');
}

struct hf_error *syntax_check(const char *syntax, int count, char *const *words, int literal)
{
    HF_CLEANUP(hf_freep) const char **word = hf_calloc((size_t)count + 1, sizeof(*word));
    HF_CLEANUP(hf_freep) bool *reach = hf_calloc((size_t)count + 1, sizeof(*reach));
    struct operands operands = {.word = word};
    struct hf_error *error = collect_operands(syntax, count, words, literal, &operands);

    if (error != NULL)
        return error;
    reach[0] = true;
    match_group(syntax, false, &operands, reach);
    if (reach[operands.count])
        return NULL;

    const char *wrong = word[operands.matched];

    if (wrong == NULL)
        return hf_error_new(HF_USAGE, "an argument is missing");
    if (looks_like_option(wrong))
        return hf_error_new(HF_USAGE, "unknown option '%.*s'", (int)strcspn(wrong, "="), wrong);
    return hf_error_new(HF_USAGE, "unexpected argument '%s'", wrong);
}
