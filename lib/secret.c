/* secret.c - see secret.h. */
#include "lib/secret.h"

#include <string.h>
#include <strings.h>

#include "lib/secret_scan.h"

enum { ERASE_LEAST = 4, ERASE_NAMED_LEAST = 3 };

bool hf_secret_name(const char *name)
{
    return hf_secret_scan_name(name, strlen(name));
}

/* --- text --- */

struct masker {
    const char *copied; /* the text up to here is in out */
    struct hf_buf *out;
};

static void put_mask(void *context, const char *start, size_t length)
{
    struct masker *masker = context;

    hf_buf_add(masker->out, masker->copied, (size_t)(start - masker->copied));
    hf_buf_puts(masker->out, HF_SECRET_MASK);
    masker->copied = start + length;
}

static void put_masked(struct hf_buf *out, const char *previous, const char *text)
{
    struct masker masker = {text, out};

    hf_secret_scan(previous, text, put_mask, &masker);
    hf_buf_puts(out, masker.copied);
}

char *hf_secret_masked(const char *text)
{
    struct hf_buf out = {0};

    put_masked(&out, NULL, text);
    return hf_buf_take(&out);
}

char *hf_secret_masked_url(const char *url)
{
    struct hf_buf out = {0};
    struct masker masker = {url, &out};

    hf_secret_scan_url(url, strlen(url), put_mask, &masker);
    hf_buf_puts(&out, masker.copied);
    return hf_buf_take(&out);
}

bool hf_secret_occurs(const char *text)
{
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(text);

    return strcmp(masked, text) != 0;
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

/* A URL in an alert statement, even if it stands in the wrong place. */
static bool is_alert_url(int i, char *const *words)
{
    if (strncasecmp(words[i], "http", 4) != 0 || strstr(words[i], "://") == NULL)
        return false;
    for (int k = 0; k < i; k++)
        if (strcmp(words[k], "alert") == 0 || strcasecmp(words[k], "webhook") == 0)
            return true;
    return false;
}

/* The secret in words[i], or NULL. */
static char *secret_in(int i, char *const *words)
{
    char *equals = strchr(words[i], '=');

    if (equals != NULL && hf_secret_scan_name(words[i], (size_t)(equals - words[i])))
        return equals + 1;
    if (i > 0 && hf_secret_scan_name(words[i - 1], strlen(words[i - 1])) &&
        (strncmp(words[i - 1], "--", 2) == 0 || (i > 1 && strcmp(words[i - 2], "set") == 0)))
        return words[i];
    for (int k = 0; k < i - 1 && strcasecmp(words[i - 1], "password") == 0; k++)
        if (strcasecmp(words[k], "check") == 0 || strcasecmp(words[k], "own-check") == 0)
            return words[i];
    return is_join_token(i, words) ? strrchr(words[i], '/') + 1 : NULL;
}

void hf_secret_put_words(struct hf_buf *out, int count, char *const *words)
{
    for (int i = 0; i < count; i++) {
        const char *secret = secret_in(i, words);

        if (i > 0)
            hf_buf_putc(out, ' ');
        if (is_alert_url(i, words)) {
            HF_CLEANUP(hf_freep) char *url = hf_secret_masked_url(words[i]);

            hf_buf_puts(out, url);
            continue;
        }
        if (secret == NULL || *secret == '\0') {
            put_masked(out, i > 0 ? words[i - 1] : NULL, words[i]);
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

    if (words[i][0] == '<' || is_alert_url(i, words) || (i > 1 && strcmp(words[i - 2], "set") == 0))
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

struct argument {
    const char *copy;
    char *original;
};

static void overwrite(void *context, const char *start, size_t length)
{
    const struct argument *argument = context;

    memset(argument->original + (start - argument->copy), '*', length);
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
        hf_secret_scan(copy[i - 1], copy[i], overwrite, &(struct argument){copy[i], words[i]});
    }
    return copy;
}

/* --- known values --- */

static void erase(char *text, const char *value, size_t length, size_t least)
{
    const char *end = text + strlen(text);

    for (char *at = text; length >= least && (at = memmem(at, (size_t)(end - at), value, length)) != NULL;
         at += length)
        memset(at, '*', length);
}

void hf_secret_erase(char *text, const char *value)
{
    if (text != NULL && value != NULL)
        erase(text, value, strlen(value), ERASE_LEAST);
}

/* A server may repeat the token of "Bearer TOKEN" alone. */
static void erase_found(void *text, const char *start, size_t length)
{
    const char *blank = memchr(start, ' ', length);

    erase(text, start, length, ERASE_LEAST);
    if (blank != NULL)
        erase(text, blank + 1, length - (size_t)(blank + 1 - start), ERASE_LEAST);
}

void hf_secret_erase_parameter(char *text, const char *name, const char *value)
{
    if (text == NULL || *text == '\0' || value == NULL)
        return;
    if (hf_secret_name(name))
        erase(text, value, strlen(value), ERASE_NAMED_LEAST);
    else
        hf_secret_scan(name, value, erase_found, text);
}
