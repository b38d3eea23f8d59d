/* secret_scan.c - see secret_scan.h. */
#include "lib/secret_scan.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "lib/secret.h"

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

struct span {
    const char *start;
    size_t length;
};

/* A quotation mark.  Each level of nesting adds backslashes: ", then \", then \\\". */
struct quote {
    size_t backslashes;
    struct span mark; /* empty if there is no quotation mark */
};

struct scanner {
    const char *text, *at;
    struct span previous;  /* the last word */
    struct quote opening;  /* directly before the current word */
    const char *check_end; /* of a database check, in which a blank separates a keyword from its value */
    bool in_webhook;       /* the word "webhook" has occurred, so recipients are secret URLs */
    hf_secret_found *found;
    void *context;
};

/* --- names --- */

static bool is_one_of(struct span word, const char *const *list)
{
    for (; *list != NULL; list++)
        if (word.length == strlen(*list) && strncasecmp(word.start, *list, word.length) == 0)
            return true;
    return false;
}

static bool ends_with(struct span word, const char *const *list)
{
    for (; *list != NULL; list++) {
        size_t length = strlen(*list);

        if (word.length >= length && strncasecmp(word.start + word.length - length, *list, length) == 0)
            return true;
    }
    return false;
}

static bool contains(struct span word, const char *const *list)
{
    for (; *list != NULL; list++)
        for (size_t i = 0, length = strlen(*list); i + length <= word.length; i++)
            if (tolower((unsigned char)word.start[i]) == **list &&
                strncasecmp(word.start + i, *list, length) == 0)
                return true;
    return false;
}

static bool is_secret_name(struct span name)
{
    /* These say where a secret is, or what is known about it. */
    if (ends_with(name, WORDS("file", "script", "path", "dir", "timeout", "coefficient", "type", "length",
                              "name", "limit", "_url")))
        return false;
    if (contains(name, WORDS("passw", "passphrase", "secret", "credential", "token", "community")))
        return true;
    if (ends_with(name, WORDS("transition-key", "operation_key", "operation-key", "bypass", "proxy_pass",
                              "valkey")))
        return false;
    return ends_with(name, WORDS("key", "keys", "pass", "pwd", "authorization")) ||
           (name.length >= strlen("key_") && strncasecmp(name.start, "key_", strlen("key_")) == 0);
}

bool hf_secret_scan_name(const char *name, size_t length)
{
    for (; length > 0 && *name == '-'; length--)
        name++;
    return is_secret_name((struct span){name, length});
}

static bool is_name_character(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '-' || c == '.' || c == '#';
}

/* --- where a value ends --- */

static const char *skip_blanks(const char *at)
{
    while (*at == ' ' || *at == '\t')
        at++;
    return at;
}

static const char *line_end(const char *at)
{
    return at + strcspn(at, "\r\n");
}

static struct quote quote_at(const char *at)
{
    struct quote quote = {0};

    for (; *at == '\\'; at++)
        quote.backslashes++;
    quote.mark.start = at;
    if (*at == '"' || *at == '\'')
        quote.mark.length = 1;
    else if (*at == '&' && (strncmp(at, "&quot;", 6) == 0 || strncmp(at, "&apos;", 6) == 0))
        quote.mark.length = 6;
    return quote;
}

/* Steps over a quotation mark, a run of backslashes, or else one byte. */
static const char *after(struct quote quote)
{
    return quote.mark.start + (quote.backslashes + quote.mark.length > 0 ? quote.mark.length : 1);
}

/* A mark that a letter follows is an apostrophe within the value. */
static bool closes(struct quote quote, struct quote opening)
{
    return quote.mark.length == opening.mark.length &&
           memcmp(quote.mark.start, opening.mark.start, quote.mark.length) == 0 &&
           quote.backslashes % (2 * opening.backslashes + 2) == opening.backslashes &&
           !isalnum((unsigned char)*after(quote));
}

static const char *quoted_end(const char *at, struct quote opening, bool one_line)
{
    while (*at != '\0' && !(one_line && *at == '\n')) {
        struct quote quote = quote_at(at);

        if (closes(quote, opening))
            return quote.mark.start - opening.backslashes;
        at = after(quote);
    }
    return at;
}

/* An unquoted value ends at a blank, or where the string or the tag around it ends. */
static const char *unquoted_end(const char *at)
{
    while (*at != '\0' && !isspace((unsigned char)*at)) {
        struct quote quote = quote_at(at);
        const char *next = after(quote);

        if ((quote.mark.length > 0 || *at == '<' || *at == '>') &&
            strchr(" \t\r\n,:;.)]}/>\\\"'", *next) != NULL)
            break;
        at = next + (quote.backslashes > 0 && *next == ' ');
    }
    return at;
}

/* --- the forms --- */

static void report(struct scanner *scanner, const char *start, const char *end)
{
    if (end == start)
        return;
    scanner->found(scanner->context, start, (size_t)(end - start));
    scanner->at = end;
}

/* Corosync's token is a time, and a usage text or a hint has placeholders. */
static bool is_harmless(struct span name, struct span value)
{
    struct span capitals = {value.start, strspn(value.start, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")};
    size_t digits = strspn(value.start, "0123456789");

    if (digits > 0 && ends_with(name, WORDS("token")))
        return digits >= value.length;
    return is_one_of(capitals, WORDS("VALUE", "FILE", "TEXT")) &&
           capitals.length + strspn(value.start + capitals.length, "]),;.") >= value.length;
}

static void scan_value(struct scanner *scanner, struct span name, const char *start)
{
    struct quote quote = quote_at(start);
    const char *end;

    if (quote.mark.length > 0)
        start = after(quote);
    end = quote.mark.length > 0 ? quoted_end(start, quote, false) : unquoted_end(start);
    if (!is_harmless(name, (struct span){start, (size_t)(end - start)}))
        report(scanner, start, end);
}

/* "NAME: VALUE" is a setting in a file, but most messages also begin like this, with a resource's name. */
static bool is_setting(const struct scanner *scanner, struct span name)
{
    const char *line = name.start;

    while (line > scanner->text && (line[-1] == ' ' || line[-1] == '\t'))
        line--;
    return line > scanner->text ? line[-1] == '\n'
                                : ends_with(name, WORDS("password", "passwd", "passphrase"));
}

/* "set NAME VALUE" is a command, but "Clone Set: NAME [RESOURCE]" is a line of the status. */
static bool follows_set(const struct scanner *scanner)
{
    return scanner->previous.start != NULL && is_one_of(scanner->previous, WORDS("set")) &&
           scanner->previous.start[scanner->previous.length] != ':';
}

/* Returns where the value of the name begins, or NULL if no value follows. */
static const char *value_of(const struct scanner *scanner, struct span name)
{
    const char *end = name.start + name.length;
    bool quoted = scanner->opening.mark.length > 0 && *scanner->opening.mark.start != '\'' &&
                  closes(quote_at(end), scanner->opening);
    const char *next = skip_blanks(quoted ? after(quote_at(end)) : end);

    if (name.start < scanner->check_end && isspace((unsigned char)*end) && is_one_of(name, WORDS("password")))
        return end + strspn(end, " \t\r\n");
    if (*next == '=' || (*next == ':' && (quoted || is_setting(scanner, name))))
        return skip_blanks(next + 1);
    if (next == end || quoted || *next == '-')
        return NULL;
    return strncmp(name.start, "--", 2) == 0 || follows_set(scanner) ? next : NULL;
}

static bool is_secret_header(const struct scanner *scanner, struct span name)
{
    const char *end = name.start + name.length;
    bool has_colon = *skip_blanks(end) == ':';

    if (is_one_of(scanner->previous, WORDS("header", "--header", "-H")) ||
        (has_colon && strncasecmp(name.start, "X-", 2) == 0))
        return is_secret_name(name) || contains(name, WORDS("auth", "cookie", "session", "signature"));
    /* In a `send' string, the line break before the name is written %0a. */
    if (has_colon)
        return ends_with(name, WORDS("authorization", "cookie"));
    return is_one_of(scanner->previous, WORDS("send")) && is_one_of(name, WORDS("AUTH", "PASS"));
}

/* A header's value has blanks.  Without quotes, only the end of the line is known to be after it. */
static void scan_header(struct scanner *scanner)
{
    const char *start = scanner->at + strspn(scanner->at, ": \t");

    if (strncmp(start, HF_SECRET_MASK, strlen(HF_SECRET_MASK)) == 0)
        return;
    report(scanner, start,
           scanner->opening.mark.length > 0 ? quoted_end(start, scanner->opening, true) : line_end(start));
}

/* curl -u USER:PASSWORD */
static void scan_login(struct scanner *scanner)
{
    const char *start = scanner->at + 1;

    if (strncmp(start, "//", 2) != 0)
        report(scanner, start,
               scanner->opening.mark.length > 0 ? quoted_end(start, scanner->opening, true)
                                                : unquoted_end(start));
}

/* Returns where a database check that begins with this word ends, or NULL if none begins here. */
static const char *check_end(const struct scanner *scanner, struct span word)
{
    const char *at = scanner->at;

    if (!isspace((unsigned char)*at) ||
        (scanner->previous.start != NULL &&
         !is_one_of(scanner->previous, WORDS("check", "own-check", "track_check", "value"))) ||
        !is_one_of(word, WORDS("mysql", "mariadb", "postgres", "postgresql", "pgsql", "redis")))
        return NULL;
    if (scanner->opening.mark.length > 0)
        return quoted_end(at, scanner->opening, false);
    /* A message continues after a colon, and a statement continues on an indented line. */
    while (*at != '\0' && !(at[0] == ':' && at[1] == ' ') &&
           (*at != '\n' || word.start == scanner->text || isblank((unsigned char)at[1])))
        at++;
    return at;
}

void hf_secret_scan_url(const char *url, size_t length, hf_secret_found *found, void *context)
{
    const char *end = url + length, *scheme = memmem(url, length, "://", 3);
    const char *start = scheme == NULL ? url : scheme + 3, *path = start, *at;

    while (path < end && strchr("/?#", *path) == NULL)
        path++;
    /* A password with an unencoded slash makes it impossible to tell where the host is. */
    if (memchr(path, '@', (size_t)(end - path)) != NULL &&
        memchr(start, ':', (size_t)(path - start)) != NULL) {
        found(context, start, (size_t)(end - start));
        return;
    }
    at = memrchr(start, '@', (size_t)(path - start));
    if (at != NULL && at > start)
        found(context, start, (size_t)(at - start));
    if (end - path > 1)
        found(context, path + 1, (size_t)(end - path - 1));
}

static void scan_recipient(struct scanner *scanner, const char *url)
{
    scanner->at = unquoted_end(url);
    hf_secret_scan_url(url, (size_t)(scanner->at - url), scanner->found, scanner->context);
}

static void scan_word(struct scanner *scanner)
{
    struct span word = {scanner->at, 0};
    const char *value, *end;

    while (is_name_character(word.start[word.length]))
        word.length++;
    scanner->at += word.length;
    end = word.start >= scanner->check_end ? check_end(scanner, word) : NULL;
    value = value_of(scanner, word);
    if (end != NULL)
        scanner->check_end = end;
    else if (scanner->in_webhook && strncmp(scanner->at, "://", 3) == 0 &&
             is_one_of(scanner->previous, WORDS("to", "value", "webhook")))
        scan_recipient(scanner, word.start);
    else if (is_secret_header(scanner, word))
        scan_header(scanner);
    else if (value != NULL && hf_secret_scan_name(word.start, word.length))
        scan_value(scanner, word, value);
    else if (*scanner->at == ':' && is_one_of(scanner->previous, WORDS("-u", "--user", "--proxy-user")))
        scan_login(scanner);
    scanner->in_webhook |= is_one_of(word, WORDS("webhook"));
    scanner->previous = word;
}

static struct span attribute_of(const char *tag, const char *end, const char *name)
{
    size_t size = strlen(name);

    for (const char *at = tag; (at = memmem(at, (size_t)(end - at), name, size)) != NULL; at += size) {
        char quote = at[size];
        const char *value = at + size + 1, *stop;

        if (!isspace((unsigned char)at[-1]) || (quote != '"' && quote != '\'') || value >= end)
            continue;
        stop = memchr(value, quote, (size_t)(end - value));
        return (struct span){value, (size_t)((stop == NULL ? end : stop) - value)};
    }
    return (struct span){tag, 0};
}

/* <nvpair name="password" value="..."/>, in any order.  The scanner is after the '<'. */
static void scan_tag(struct scanner *scanner)
{
    const char *end = strchrnul(scanner->at, '<');
    struct span value = attribute_of(scanner->at, end, "value=");

    if (is_secret_name(attribute_of(scanner->at, end, "name=")))
        report(scanner, value.start, value.start + value.length);
}

/* SCHEME://USER:PASSWORD@HOST.  The scanner is after the first colon.  People often do not encode a '/' or
 * an '@' in the password. */
static void scan_url(struct scanner *scanner)
{
    const char *user = scanner->at + strlen("//"), *colon = user + strcspn(user, ":/[ \t\r\n\""), *end = NULL;
    size_t port = *colon == ':' ? strspn(colon + 1, "0123456789") : 0;

    if (*colon != ':' || (port > 0 && port <= strlen("65535") && colon[port + 1] == '/'))
        return;
    for (const char *at = colon; *at != '\0' && !isspace((unsigned char)*at); at++) {
        if (strncmp(at, "://", 3) == 0 || (end != NULL && strchr("/\"'", *at) != NULL))
            break;
        if (*at == '@')
            end = at;
    }
    if (end != NULL)
        report(scanner, colon + 1, end);
}

void hf_secret_scan(const char *previous, const char *text, hf_secret_found *found, void *context)
{
    struct scanner scanner = {
        .text = text, .at = text, .check_end = text, .found = found, .context = context};

    if (previous != NULL)
        scanner.previous = (struct span){previous, strlen(previous)};
    while (*scanner.at != '\0') {
        const char *at = scanner.at;

        if (is_name_character(*at)) {
            scan_word(&scanner);
            continue;
        }
        scanner.opening = quote_at(at);
        scanner.at = after(scanner.opening);
        if (*at == '<' && isalpha((unsigned char)at[1]))
            scan_tag(&scanner);
        else if (*at == ':' && at[1] == '/' && at[2] == '/')
            scan_url(&scanner);
    }
}
