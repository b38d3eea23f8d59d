/* secret.c - see secret.h. */
#include "lib/secret.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

enum { ERASE_LEAST = 4, NAME_MAX_LENGTH = 128 };

/* --- names --- */

static bool ends_with(const char *text, const char *end)
{
    size_t length = strlen(text), tail = strlen(end);

    return length >= tail && strcasecmp(text + length - tail, end) == 0;
}

bool hf_secret_name(const char *name)
{
    static const char *const words[] = {"passw", "passphrase", "secret", "credential", "token", "community"};
    /* These suffixes name a secret's location or properties, not the secret itself. */
    static const char *const harmless[] = {"file", "script", "path", "dir",   "timeout", "coefficient",
                                           "type", "length", "name", "limit", "_url"};
    static const char *const keys[] = {"transition-key", "operation_key", "operation-key"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(harmless); i++)
        if (ends_with(name, harmless[i]))
            return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(keys); i++)
        if (strcasecmp(name, keys[i]) == 0)
            return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (strcasestr(name, words[i]) != NULL)
            return true;
    return ends_with(name, "key") || ends_with(name, "keys") || strcasestr(name, "key_") == name;
}

static bool is_name_character(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '-' || c == '.' || c == '#';
}

/* Like hf_secret_name() for a substring.  Ignores an option's leading dashes. */
static bool is_secret_piece(const char *start, size_t length)
{
    char name[NAME_MAX_LENGTH];

    while (length > 0 && *start == '-') {
        start++;
        length--;
    }
    if (length == 0 || length >= sizeof(name))
        return false;
    memcpy(name, start, length);
    name[length] = '\0';
    return hf_secret_name(name);
}

/* --- text --- */

/* The state of masking.  The text before `at' has been written to out. */
struct masker {
    const char *text, *at;
    const char *word; /* the last one that was read */
    size_t word_length;
    bool in_check; /* this line has a database check of the load balancer, whose values follow a blank */
    struct hf_buf out;
};

static void copy_to(struct masker *masker, const char *end)
{
    hf_buf_add(&masker->out, masker->at, (size_t)(end - masker->at));
    masker->at = end;
}

static const char *skip_blanks(const char *at)
{
    while (*at == ' ' || *at == '\t')
        at++;
    return at;
}

/* A numeric token, such as corosync's, is a time or a count and not a secret. */
static bool is_count(const char *name, size_t length, const char *value, size_t size)
{
    enum { TOKEN = 5 };

    if (length < TOKEN || strncasecmp(name + length - TOKEN, "token", TOKEN) != 0 || size == 0)
        return false;
    for (size_t i = 0; i < size; i++)
        if (!isdigit((unsigned char)value[i]))
            return false;
    return true;
}

/* Masks the value that begins at start: up to its closing quote, or the next blank. */
static void mask_value(struct masker *masker, const char *name, size_t length, const char *start)
{
    char quote = *start == '"' || *start == '\'' ? *start : '\0';
    const char *end = start += quote != '\0';

    while (*end != '\0' && (quote != '\0' ? *end != quote : strchr(" \t\r\n\"'<>", *end) == NULL))
        end += quote != '\0' && *end == '\\' && end[1] != '\0' ? 2 : 1;
    if (end == start || is_count(name, length, start, (size_t)(end - start)))
        return;
    copy_to(masker, start);
    hf_buf_puts(&masker->out, HF_SECRET_MASK);
    masker->at = end;
}

static bool is_word(const struct masker *masker, const char *word)
{
    return masker->word != NULL && masker->word_length == strlen(word) &&
           strncmp(masker->word, word, masker->word_length) == 0;
}

/* Returns the start of the value that follows the name, or NULL if no value follows. */
static const char *value_of(const struct masker *masker, const char *name, const char *end)
{
    bool quoted = *end == '"' && name > masker->text && name[-1] == '"';
    const char *next = skip_blanks(end + quoted);
    const char *line = name;

    if (*next == '=')
        return skip_blanks(next + 1);
    while (line > masker->text && (line[-1] == ' ' || line[-1] == '\t'))
        line--;
    if (*next == ':' && (quoted || line == masker->text || line[-1] == '\n'))
        return skip_blanks(next + 1);
    if (next > end && !quoted && *next != '-' && *next != '\n' && *next != '\0' &&
        (strncmp(name, "--", 2) == 0 || is_word(masker, "set") || masker->in_check))
        return next;
    return NULL;
}

/* In a tag: the value of an attribute, and its length; NULL if it has none. */
static const char *attribute_of(const char *tag, const char *end, const char *name, size_t *length)
{
    size_t size = strlen(name);

    for (const char *at = tag; (at = memmem(at, (size_t)(end - at), name, size)) != NULL; at += size) {
        char quote = at[size];
        const char *value = at + size + 1, *stop;

        if (!isspace((unsigned char)at[-1]) || (quote != '"' && quote != '\'') || value >= end)
            continue;
        stop = memchr(value, quote, (size_t)(end - value));
        *length = (size_t)((stop == NULL ? end : stop) - value);
        return value;
    }
    return NULL;
}

/* <nvpair name="password" value="..."/>, in any order. */
static void mask_tag(struct masker *masker)
{
    const char *end = strchr(masker->at, '>');
    size_t name_length, length;
    const char *name, *value;

    if (end == NULL)
        return;
    name = attribute_of(masker->at + 1, end, "name=", &name_length);
    value = attribute_of(masker->at + 1, end, "value=", &length);
    if (name != NULL && value != NULL && length > 0 && is_secret_piece(name, name_length)) {
        copy_to(masker, value);
        hf_buf_puts(&masker->out, HF_SECRET_MASK);
        masker->at = value + length;
        copy_to(masker, end);
    }
}

/* scheme://user:PASSWORD@host */
static void mask_url(struct masker *masker)
{
    const char *start = masker->at + 3, *end = start + strcspn(start, " \t\r\n/\"'<>"), *colon, *at;

    at = memrchr(start, '@', (size_t)(end - start));
    colon = at == NULL ? NULL : memchr(start, ':', (size_t)(at - start));
    if (colon == NULL)
        return;
    copy_to(masker, colon + 1);
    hf_buf_puts(&masker->out, HF_SECRET_MASK);
    masker->at = at;
}

/* A value in quotes inside another quoted value: check="mysql password=\"a b\"".  False if it is not one. */
static bool mask_nested_value(struct masker *masker, const char *start)
{
    const char *quote = *start == '&' ? "&quot;" : "\\\"", *end;

    if (strncmp(start, quote, strlen(quote)) != 0)
        return false;
    start += strlen(quote);
    for (end = start; *end != '\0' && *end != '\n'; end++)
        if (strncmp(end, quote, strlen(quote)) == 0 && end[-1] != '\\')
            break;
    copy_to(masker, start);
    hf_buf_puts(&masker->out, HF_SECRET_MASK);
    masker->at = end;
    return true;
}

static bool is_database(const struct masker *masker)
{
    static const char *const kinds[] = {"mysql", "mariadb", "postgres", "postgresql", "pgsql", "redis"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++)
        if (is_word(masker, kinds[i]))
            return true;
    return false;
}

static void read_word(struct masker *masker)
{
    const char *name = masker->at, *end = name, *value;
    bool kind_follows = masker->word == NULL || is_word(masker, "check") || is_word(masker, "own-check") ||
                        is_word(masker, "value");

    while (is_name_character(*end))
        end++;
    value = is_secret_piece(name, (size_t)(end - name)) ? value_of(masker, name, end) : NULL;
    copy_to(masker, end);
    masker->word = name;
    masker->word_length = (size_t)(end - name);
    masker->in_check |= kind_follows && *end == ' ' && is_database(masker);
    if (value != NULL && !mask_nested_value(masker, value))
        mask_value(masker, name, (size_t)(end - name), value);
}

char *hf_secret_masked(const char *text)
{
    struct masker masker = {.text = text, .at = text};

    while (*masker.at != '\0') {
        masker.in_check &= *masker.at != '\n';
        if (*masker.at == '<' && isalpha((unsigned char)masker.at[1]))
            mask_tag(&masker);
        else if (strncmp(masker.at, "://", 3) == 0)
            mask_url(&masker);
        if (is_name_character(*masker.at))
            read_word(&masker);
        else if (*masker.at != '\0')
            copy_to(&masker, masker.at + 1);
    }
    return hf_buf_take(&masker.out);
}

/* --- words of a command --- */

/* A join token ends in a slash and its secret.  Either the command or the role may be abbreviated or
 * mistyped. */
static bool is_join_token(int i, char *const *words)
{
    return strchr(words[i], '@') != NULL && strchr(words[i], '/') != NULL &&
           ((i > 0 && strcmp(words[i - 1], "join") == 0) || strcasestr(words[i], "node@") == words[i] ||
            strcasestr(words[i], "arbiter@") == words[i]);
}

/* The secret in words[i], or NULL. */
static char *secret_in(int i, char *const *words)
{
    char *equals = strchr(words[i], '=');

    if (equals != NULL && is_secret_piece(words[i], (size_t)(equals - words[i])))
        return equals + 1;
    if (i > 0 && is_secret_piece(words[i - 1], strlen(words[i - 1])) &&
        (strncmp(words[i - 1], "--", 2) == 0 || (i > 1 && strcmp(words[i - 2], "set") == 0)))
        return words[i];
    for (int k = 0; k < i - 1 && strcmp(words[i - 1], "password") == 0; k++)
        if (strcmp(words[k], "check") == 0 || strcmp(words[k], "own-check") == 0)
            return words[i];
    return is_join_token(i, words) ? strrchr(words[i], '/') + 1 : NULL;
}

void hf_secret_put_words(struct hf_buf *out, int count, char *const *words)
{
    for (int i = 0; i < count; i++) {
        const char *secret = secret_in(i, words);

        if (i > 0)
            hf_buf_putc(out, ' ');
        if (secret == NULL || *secret == '\0') {
            HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(words[i]);

            hf_buf_puts(out, masked);
            continue;
        }
        hf_buf_add(out, words[i], (size_t)(secret - words[i]));
        hf_buf_puts(out, HF_SECRET_MASK);
    }
}

/* Finds the value in an argument of a Holdfast or Pacemaker command: NAME=VALUE, set NAME VALUE, -v VALUE,
 * --update=VALUE or XML. */
static char *value_in(int i, char *const *words)
{
    static const char *const options[] = {
        "-v", "-U", "-X", "--update", "--attr-value", "--attribute-value", "--parameter-value", "--xml-text"};
    char *equals = strchr(words[i], '=');

    if (words[i][0] == '<' || (i > 1 && strcmp(words[i - 2], "set") == 0))
        return words[i];
    for (size_t k = 0; k < HF_ARRAY_LENGTH(options); k++) {
        size_t length = strlen(options[k]);

        if (i > 0 && strcmp(words[i - 1], options[k]) == 0)
            return words[i];
        if (strncmp(words[i], options[k], length) == 0 && words[i][length] != '\0' &&
            (options[k][1] != '-' || words[i][length] == '='))
            return words[i] + length + (options[k][1] == '-');
    }
    if (equals != NULL && words[i][0] != '-')
        return equals + 1;
    return secret_in(i, words);
}

char **hf_secret_take_words(int count, char **words)
{
    size_t pointers = ((size_t)count + 1) * sizeof(char *), length = 0;
    char **copy, *at;

    for (int i = 0; i < count; i++)
        length += strlen(words[i]) + 1;
    copy = hf_calloc(1, pointers + length);
    at = (char *)copy + pointers;
    for (int i = 0; i < count; i++) {
        copy[i] = at;
        at = stpcpy(at, words[i]) + 1;
    }
    for (int i = 1; i < count; i++) {
        char *value = value_in(i, copy);

        if (value != NULL)
            memset(words[i] + (value - copy[i]), '*', strlen(value));
    }
    return copy;
}

/* --- known values --- */

void hf_secret_erase(char *text, const char *value)
{
    size_t length = value == NULL ? 0 : strlen(value);

    if (text == NULL || length < ERASE_LEAST)
        return;
    for (char *at = text; (at = strstr(at, value)) != NULL; at += length)
        memset(at, '*', length);
}
