/* definition.c - see definition.h.
 *
 * One table lists each keyword, the kinds of check that accept it, and its type of value.  The table drives
 * the parsing, printing and freeing of checks. */
#include "daemon/checkd/check/definition.h"

#include <ctype.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/check/dns.h"
#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/ini.h"
#include "lib/quote.h"
#include "lib/xml.h"

enum { INTERVAL_MS = 2000, TIMEOUT_MS = 1000, RETRY_MS = 500 };

/* --- which words are for which checks --- */

#define OF(kind) (1U << (kind))
#define ALL (~0U)
#define COMMANDS (OF(CHECK_SCRIPT) | OF(CHECK_COMMAND))
#define SQL (OF(CHECK_MYSQL) | OF(CHECK_POSTGRES))
#define DATABASES (SQL | OF(CHECK_REDIS))
#define STREAMS (OF(CHECK_TCP) | OF(CHECK_HTTP) | OF(CHECK_SMTP) | DATABASES)
#define PORTS (STREAMS | OF(CHECK_DNS) | OF(CHECK_UDP))
#define NETWORK (PORTS | OF(CHECK_PING))
#define PLAIN (OF(CHECK_TCP) | OF(CHECK_UDP))
#define ANSWERS (PLAIN | OF(CHECK_HTTP) | OF(CHECK_DNS))

enum value {
    VALUE_TIME,
    VALUE_NUMBER,
    VALUE_FLAG,  /* the keyword takes no value */
    VALUE_TEXT,  /* any text */
    VALUE_NAME,  /* no spaces or control characters */
    VALUE_BYTES, /* %XX stands for one byte */
    VALUE_PATTERN,
    VALUE_ADDRESS,
    VALUE_OTHER, /* take() reads it */
};

struct field {
    const char *name;
    unsigned kinds;
    enum value value;
    size_t offset;
    uint32_t least, most;
    const char *expected;
    struct hf_error *(*take)(struct check *check, struct words *words);
};

static struct hf_error *take_port(struct check *check, struct words *words);
static struct hf_error *take_at(struct check *check, struct words *words);
static struct hf_error *take_status(struct check *check, struct words *words);
static struct hf_error *take_header(struct check *check, struct words *words);
static struct hf_error *take_digest(struct check *check, struct words *words);
static struct hf_error *take_interface(struct check *check, struct words *words);
static struct hf_error *take_type(struct check *check, struct words *words);
static struct hf_error *take_file(struct check *check, struct words *words);
static struct hf_error *take_agent(struct check *check, struct words *words);
static struct hf_error *take_via(struct check *check, struct words *words);
static struct hf_error *take_proxy(struct check *check, struct words *words);
static struct hf_error *take_factor(struct check *check, struct words *words);
static struct hf_error *take_role(struct check *check, struct words *words);
static struct hf_error *take_password(struct check *check, struct words *words);

#define IN(member) offsetof(struct check, member)

static const struct field fields[] = {
    {"every", ALL, VALUE_TIME, IN(interval_ms), 100, 0, NULL, NULL},
    {"timeout", ALL, VALUE_TIME, IN(timeout_ms), 10, 0, NULL, NULL},
    {"retries", ALL, VALUE_NUMBER, IN(retries), 0, 1000, NULL, NULL},
    {"retry-after", ALL, VALUE_TIME, IN(retry_ms), 10, 0, NULL, NULL},
    {"rise", ALL, VALUE_NUMBER, IN(rise), 1, 1000, NULL, NULL},
    {"fall", ALL, VALUE_NUMBER, IN(fall), 1, 1000, NULL, NULL},
    {"at", NETWORK | COMMANDS, VALUE_OTHER, IN(at), 0, 0, NULL, take_at},
    {"port", PORTS | COMMANDS, VALUE_OTHER, 0, 0, 0, NULL, take_port},
    {"from", NETWORK, VALUE_ADDRESS, IN(from), 0, 0, "an address of this machine", NULL},
    {"interface", NETWORK, VALUE_NAME, IN(interface), 0, 0, "the name of an interface", take_interface},
    {"fwmark", NETWORK, VALUE_NUMBER, IN(mark), 1, UINT32_MAX, NULL, NULL},
    {"via", PORTS, VALUE_OTHER, IN(via), 0, 0, NULL, take_via},
    {"reset", STREAMS, VALUE_FLAG, IN(reset), 0, 0, NULL, NULL},
    {"proxy", STREAMS, VALUE_OTHER, IN(proxy), 0, 0, NULL, take_proxy},
    {"tls", STREAMS, VALUE_FLAG, IN(tls), 0, 0, NULL, NULL},
    {"sni", STREAMS, VALUE_NAME, IN(sni), 0, 0, "the name in the certificate", NULL},
    {"ca", STREAMS, VALUE_TEXT, IN(ca), 0, 0, "a file of certificates, or system", NULL},
    {"certificate", STREAMS, VALUE_TEXT, IN(certificate), 0, 0, "a file", NULL},
    {"key", STREAMS, VALUE_TEXT, IN(key), 0, 0, "a file", NULL},
    {"method", OF(CHECK_HTTP), VALUE_NAME, IN(method), 0, 0, "a method such as HEAD", NULL},
    {"host", OF(CHECK_HTTP), VALUE_NAME, IN(host), 0, 0, "a host name", NULL},
    {"header", OF(CHECK_HTTP), VALUE_OTHER, IN(headers), 0, 0, NULL, take_header},
    {"status", OF(CHECK_HTTP), VALUE_OTHER, IN(statuses), 0, 0, NULL, take_status},
    {"digest", OF(CHECK_HTTP), VALUE_NAME, IN(digest), 0, 0, "an MD5 or SHA digest", take_digest},
    {"send", PLAIN, VALUE_BYTES, IN(send), 0, 0, "a text", NULL},
    {"expect", ANSWERS, VALUE_TEXT, IN(expect), 0, 0, "a text", NULL},
    {"match", ANSWERS, VALUE_PATTERN, IN(match), 0, 0, "a regular expression", NULL},
    {"no-match", ANSWERS, VALUE_PATTERN, IN(no_match), 0, 0, "a regular expression", NULL},
    {"helo", OF(CHECK_SMTP), VALUE_NAME, IN(helo), 0, 0, "the name of this machine", NULL},
    {"type", OF(CHECK_DNS), VALUE_NAME, IN(type), 0, 0, "a type such as A", take_type},
    {"exists", OF(CHECK_FILE), VALUE_OTHER, IN(file), 0, 0, NULL, take_file},
    {"missing", OF(CHECK_FILE), VALUE_OTHER, IN(file), 0, 0, NULL, take_file},
    {"nonzero", OF(CHECK_FILE), VALUE_OTHER, IN(file), 0, 0, NULL, take_file},
    {"add-weight", OF(CHECK_FILE), VALUE_OTHER, IN(factor), 0, 0, NULL, take_factor},
    {"user", COMMANDS | DATABASES, VALUE_NAME, IN(user), 0, 0, "a user name", NULL},
    {"dynamic", OF(CHECK_SCRIPT), VALUE_FLAG, IN(dynamic), 0, 0, NULL, NULL},
    {"password", DATABASES, VALUE_TEXT, IN(password), 0, 0, "a password", take_password},
    {"password-file", DATABASES, VALUE_TEXT, IN(password_file), 0, 0, "a file", take_password},
    {"database", SQL, VALUE_TEXT, IN(database), 0, 0, "the name of a database", NULL},
    {"primary", DATABASES, VALUE_OTHER, IN(role), 0, 0, NULL, take_role},
    {"replica", DATABASES, VALUE_OTHER, IN(role), 0, 0, NULL, take_role},
    {"agent", NETWORK | OF(CHECK_NONE) | COMMANDS, VALUE_OTHER, IN(agent), 0, 0, NULL, take_agent},
};

static const struct {
    const char *name, *argument;
    enum check_kind kind;
    bool tls;
} kinds[] = {
    {"tcp", NULL, CHECK_TCP, false},
    {"http", "a path such as /health", CHECK_HTTP, false},
    {"https", "a path such as /health", CHECK_HTTP, true},
    {"smtp", NULL, CHECK_SMTP, false},
    {"dns", "a name such as example.com", CHECK_DNS, false},
    {"udp", NULL, CHECK_UDP, false},
    {"ping", NULL, CHECK_PING, false},
    {"icmp", NULL, CHECK_PING, false},
    {"file", "a path", CHECK_FILE, false},
    {"script", "a command", CHECK_SCRIPT, false},
    {"command", "a command", CHECK_COMMAND, false},
    {"mysql", NULL, CHECK_MYSQL, false},
    {"mariadb", NULL, CHECK_MYSQL, false},
    {"postgres", NULL, CHECK_POSTGRES, false},
    {"postgresql", NULL, CHECK_POSTGRES, false},
    {"pgsql", NULL, CHECK_POSTGRES, false},
    {"redis", NULL, CHECK_REDIS, false},
    {"none", NULL, CHECK_NONE, false},
};

static const char *kind_name(enum check_kind kind)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++)
        if (kinds[i].kind == kind)
            return kinds[i].name;
    return "agent";
}

/* --- creation and cleanup --- */

static void set_statuses(struct check *check, uint32_t least, uint32_t most)
{
    for (uint32_t i = least - CHECK_STATUS_FIRST; i <= most - CHECK_STATUS_FIRST; i++)
        check->statuses[i / 8] |= (uint8_t)(1U << i % 8);
}

struct check *check_new(enum check_kind kind)
{
    struct check *check = hf_calloc(1, sizeof(*check));

    *check = (struct check){.holders = 1,
                            .kind = kind,
                            .interval_ms = INTERVAL_MS,
                            .timeout_ms = TIMEOUT_MS,
                            .retry_ms = RETRY_MS,
                            .retries = 1,
                            .rise = 1,
                            .fall = 1};
    if (kind == CHECK_HTTP)
        set_statuses(check, 200, 399);
    return check;
}

struct check *check_hold(struct check *check)
{
    check->holders++;
    return check;
}

void check_release(struct check *check)
{
    if (check == NULL || --check->holders > 0)
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(fields); i++) {
        void *at = (char *)check + fields[i].offset;

        if (fields[i].value == VALUE_PATTERN)
            pattern_free(*(struct pattern **)at);
        else if (fields[i].value == VALUE_TEXT || fields[i].value == VALUE_NAME ||
                 fields[i].value == VALUE_BYTES)
            free(*(char **)at);
    }
    free(check->headers);
    free(check->argument);
    check_release(check->agent);
    free(check);
}

/* --- values --- */

static bool is_name(const char *text)
{
    for (; *text != '\0'; text++)
        if ((unsigned char)*text <= ' ' || *text == 0x7f)
            return false;
    return true;
}

/* Every % must be followed by two hexadecimal digits, as in "PING%0d%0a". */
static bool is_bytes(const char *text)
{
    for (; *text != '\0'; text++)
        if (*text == '%' && (!isxdigit((unsigned char)text[1]) || !isxdigit((unsigned char)text[2])))
            return false;
    return true;
}

static struct hf_error *take_text(struct words *words, const struct field *field, char **to)
{
    char *text;
    struct hf_error *error = words_argument(words, field->expected, &text);

    if (error != NULL)
        return error;
    if (field->value == VALUE_NAME && (*text == '\0' || !is_name(text)))
        return hf_error_new(HF_USAGE, "invalid %s '%s', expected %s, without spaces", words->word, text,
                            field->expected);
    if (field->value == VALUE_BYTES && !is_bytes(text))
        return hf_error_new(
            HF_USAGE, "invalid %s '%s', expected two hexadecimal digits after %% (%%25 is a percent sign)",
            words->word, text);
    free(*to);
    *to = hf_strdup(text);
    return NULL;
}

static struct hf_error *take_pattern(struct words *words, const struct field *field, struct pattern **to)
{
    char *text;
    struct hf_error *error = words_argument(words, field->expected, &text);

    if (error != NULL)
        return error;
    pattern_free(HF_STEAL(*to));
    return pattern_new(text, to);
}

static struct hf_error *take_address(struct words *words, const struct field *field, struct endpoint *to)
{
    char *text;
    struct hf_error *error = words_argument(words, field->expected, &text);

    return error != NULL ? error : hf_error_wrap(endpoint_parse(text, to), "%s", words->word);
}

static struct hf_error *take_at(struct check *check, struct words *words)
{
    uint16_t port = check->at.port;
    char *text;
    struct hf_error *error = words_argument(words, "an address", &text);

    if (error != NULL || (error = endpoint_parse(text, &check->at)) != NULL)
        return hf_error_wrap(error, "%s", words->word);
    if (check->at.port == 0)
        check->at.port = port;
    return NULL;
}

static struct hf_error *take_port(struct check *check, struct words *words)
{
    uint32_t port = 0;
    struct hf_error *error = words_number(words, 1, 65535, &port);

    check->at.port = (uint16_t)port;
    return error;
}

static struct hf_error *take_interface(struct check *check, struct words *words)
{
    return strlen(check->interface) < IFNAMSIZ
               ? NULL
               : hf_error_new(HF_USAGE, "invalid interface '%s', expected at most %d characters",
                              check->interface, IFNAMSIZ - 1);
}

/* "200", "200-299", "200 301-302"; commas are fine, too. */
static struct hf_error *take_status(struct check *check, struct words *words)
{
    static const char expected[] = "one or more codes such as 200 or 301-302";
    char *text, *rest, *word;
    struct hf_error *error = words_argument(words, expected, &text);

    if (error != NULL)
        return error;

    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    bool any = false;

    memset(check->statuses, 0, sizeof(check->statuses));
    for (rest = copy; (word = strsep(&rest, " ,\t\n")) != NULL;) {
        char *most = strchr(word, '-');
        uint32_t from, to;

        if (*word == '\0')
            continue;
        if (most != NULL)
            *most++ = '\0';
        if (!hf_ini_number(word, false, CHECK_STATUS_FIRST, 599, &from) ||
            !hf_ini_number(most == NULL ? word : most, false, from, 599, &to))
            return hf_error_new(HF_USAGE, "invalid status '%s', expected %s", text, expected);
        set_statuses(check, from, to);
        any = true;
    }
    return any ? NULL : hf_error_new(HF_USAGE, "invalid status '%s', expected %s", text, expected);
}

static struct hf_error *take_header(struct check *check, struct words *words)
{
    static const char expected[] = "a line such as \"Accept: text/html\"";
    char *text, *colon, *old = check->headers;
    struct hf_error *error = words_argument(words, expected, &text);

    if (error != NULL)
        return error;
    colon = strchr(text, ':');
    if (colon == NULL || colon == text || strpbrk(text, "\r\n") != NULL ||
        strcspn(text, " \t") < (size_t)(colon - text))
        return hf_error_new(HF_USAGE, "invalid header '%s', expected %s", text, expected);
    check->headers = hf_asprintf("%s%s\r\n", old == NULL ? "" : old, text);
    free(old);
    return NULL;
}

static struct hf_error *take_digest(struct check *check, struct words *words)
{
    size_t length = strlen(check->digest);

    if (check->digest[strspn(check->digest, "0123456789abcdefABCDEF")] != '\0' ||
        (length != 32 && length != 40 && length != 64 && length != 128))
        return hf_error_new(HF_USAGE,
                            "invalid digest '%s', expected 32, 40, 64 or 128 hexadecimal digits (MD5, SHA-1, "
                            "SHA-256, SHA-512)",
                            check->digest);
    return NULL;
}

static struct hf_error *take_type(struct check *check, struct words *words)
{
    return dns_type(check->type) >= 0
               ? NULL
               : hf_error_new(HF_USAGE,
                              "invalid type '%s', expected a record type such as A, AAAA, MX or SOA",
                              check->type);
}

static struct hf_error *take_file(struct check *check, struct words *words)
{
    check->file = strcmp(words->word, "exists") == 0    ? FILE_EXISTS
                  : strcmp(words->word, "missing") == 0 ? FILE_MISSING
                                                        : FILE_NONZERO;
    return NULL;
}

static struct hf_error *take_factor(struct check *check, struct words *words)
{
    char *text;
    int64_t factor;
    struct hf_error *error = words_argument(words, "a factor such as 1 or -10", &text);

    if (error != NULL)
        return error;
    if (!hf_parse_int64(text, &factor) || factor == 0 || factor < -INT32_MAX || factor > INT32_MAX)
        return hf_error_new(
            HF_USAGE, "invalid add-weight '%s', expected a factor other than 0, such as 1 or -10", text);
    check->file = FILE_WEIGHT;
    check->factor = (int32_t)factor;
    return NULL;
}

static struct hf_error *take_proxy(struct check *check, struct words *words)
{
    char *version;
    struct hf_error *error = words_argument(words, "v1 or v2", &version);

    if (error != NULL)
        return error;
    check->proxy = strcasecmp(version, "v1") == 0 ? 1 : strcasecmp(version, "v2") == 0 ? 2 : 0;
    return check->proxy != 0 ? NULL
                             : hf_error_new(HF_USAGE, "invalid proxy '%s', expected v1 or v2", version);
}

static struct hf_error *take_role(struct check *check, struct words *words)
{
    enum database_role role = strcmp(words->word, "primary") == 0 ? ROLE_PRIMARY : ROLE_REPLICA;

    if (check->role != ROLE_ANY && check->role != role)
        return hf_error_new(HF_USAGE, "a check cannot have both 'primary' and 'replica'");
    check->role = role;
    return NULL;
}

static struct hf_error *take_password(struct check *check, struct words *words)
{
    if (check->password != NULL && check->password_file != NULL)
        return hf_error_new(HF_USAGE, "a check cannot have both 'password' and 'password-file'");
    if (check->password_file != NULL && *check->password_file != '/')
        return hf_error_new(HF_USAGE, "password-file '%s' is not an absolute path", check->password_file);
    return NULL;
}

static struct hf_error *take_agent(struct check *check, struct words *words)
{
    uint32_t port = 0;
    struct hf_error *error = words_number(words, 1, 65535, &port);

    check_release(check->agent);
    check->agent = check_new(CHECK_AGENT);
    check->agent->at.port = (uint16_t)port;
    return error;
}

static struct hf_error *take_via(struct check *check, struct words *words)
{
    char *what;
    struct hf_error *error = words_argument(words, "service", &what);

    check->via = true;
    if (error != NULL || strcmp(what, "service") == 0)
        return error;
    return hf_error_new(HF_USAGE, "invalid via '%s', expected service", what);
}

/* The agent check inherits the timing and the network settings of the main check. */
static void follow(struct check *agent, const struct check *check)
{
    uint16_t port = agent->at.port;

    agent->interval_ms = check->interval_ms;
    agent->timeout_ms = check->timeout_ms;
    agent->at = check->at;
    agent->at.port = port;
    agent->from = check->from;
    agent->mark = check->mark;
    free(agent->interface);
    agent->interface = hf_strdup(check->interface);
}

/* --- words --- */

static const struct field *field_of(const char *word)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(fields); i++)
        if (strcmp(fields[i].name, word) == 0)
            return &fields[i];
    return NULL;
}

bool check_has_word(const char *word)
{
    return field_of(word) != NULL;
}

static bool is_database_alias(size_t i)
{
    return (OF(kinds[i].kind) & DATABASES) != 0 && kind_name(kinds[i].kind) != kinds[i].name;
}

static struct hf_error *wrong_kind(const struct check *check, const struct field *field)
{
    struct hf_buf names = {0};
    struct hf_error *error;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++)
        if ((field->kinds & OF(kinds[i].kind)) != 0 && !is_database_alias(i))
            hf_buf_printf(&names, "%s%s", names.length == 0 ? "" : ", ", kinds[i].name);
    error = hf_error_new(HF_USAGE, "'%s' does not apply to %s checks, only to %s", field->name,
                         kind_name(check->kind), hf_buf_text(&names));
    hf_buf_free(&names);
    return error;
}

struct hf_error *check_take_word(struct check *check, struct words *words)
{
    const struct field *field = field_of(words->word);
    void *to = (char *)check + field->offset;
    struct hf_error *error = NULL;

    if ((field->kinds & OF(check->kind)) == 0)
        return wrong_kind(check, field);
    switch (field->value) {
    case VALUE_TIME:
        error = words_duration(words, field->least, to);
        break;
    case VALUE_NUMBER:
        error = words_number(words, field->least, field->most, to);
        break;
    case VALUE_FLAG:
        *(bool *)to = true;
        break;
    case VALUE_TEXT:
    case VALUE_NAME:
    case VALUE_BYTES:
        error = take_text(words, field, to);
        break;
    case VALUE_PATTERN:
        error = take_pattern(words, field, to);
        break;
    case VALUE_ADDRESS:
        error = take_address(words, field, to);
        break;
    case VALUE_OTHER:
        break;
    }
    if (error == NULL && field->take != NULL)
        error = field->take(check, words);
    check->tls |= check->sni != NULL || check->ca != NULL || check->certificate != NULL;
    if (check->agent != NULL)
        follow(check->agent, check);
    return error;
}

struct hf_error *check_parse(struct words *words, struct check **check)
{
    static const char expected[] =
        "tcp, http, https, smtp, dns, udp, ping, mysql, postgres, redis, file, command, script or none";
    char *name, *value = NULL;
    struct hf_error *error = words_argument(words, expected, &name);

    *check = NULL;
    if (error != NULL)
        return error;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        if (strcasecmp(kinds[i].name, name) != 0)
            continue;
        if (kinds[i].argument != NULL && (error = words_argument(words, kinds[i].argument, &value)) != NULL)
            return error;
        *check = check_new(kinds[i].kind);
        (*check)->argument = hf_strdup(value);
        (*check)->tls = kinds[i].tls;
        return NULL;
    }
    return hf_error_new(HF_USAGE, "unknown check '%s', expected %s", name, expected);
}

/* --- properties and printing --- */

bool check_needs_port(const struct check *check)
{
    return check->at.port == 0 && (OF(check->kind) & PORTS) != 0;
}

bool check_runs_command(const struct check *check)
{
    return (OF(check->kind) & COMMANDS) != 0;
}

bool check_negotiates_tls(const struct check *check)
{
    return check->tls && (OF(check->kind) & SQL) != 0;
}

bool check_status_is_good(const struct check *check, int status)
{
    int i = status - CHECK_STATUS_FIRST;

    return i >= 0 && i < CHECK_STATUS_COUNT && (check->statuses[i / 8] & 1U << i % 8) != 0;
}

char *check_statuses(const struct check *check)
{
    struct hf_buf text = {0};

    for (int from = CHECK_STATUS_FIRST; from < CHECK_STATUS_FIRST + CHECK_STATUS_COUNT; from++) {
        int to = from;

        if (!check_status_is_good(check, from))
            continue;
        while (check_status_is_good(check, to + 1))
            to++;
        hf_buf_printf(&text, "%s%d", text.length == 0 ? "" : " ", from);
        if (to > from)
            hf_buf_printf(&text, "-%d", to);
        from = to;
    }
    return hf_buf_take(&text);
}

/* Appends a word, quoted and escaped. */
static void put_word(struct hf_buf *text, const char *word)
{
    hf_buf_putc(text, ' ');
    hf_buf_quoted(text, word);
}

static void put_endpoint(struct hf_buf *text, const char *word, const struct endpoint *endpoint)
{
    char address[ENDPOINT_TEXT];

    if (endpoint->family != 0) {
        endpoint_text(endpoint, address);
        hf_buf_printf(text, " %s %s", word, address);
    } else if (endpoint->port != 0) {
        hf_buf_printf(text, " port %u", endpoint->port);
    }
}

static void put_headers(struct hf_buf *text, const char *headers)
{
    for (const char *end; headers != NULL && (end = strstr(headers, "\r\n")) != NULL; headers = end + 2) {
        HF_CLEANUP(hf_freep) char *line = hf_strndup(headers, (size_t)(end - headers));

        hf_buf_puts(text, " header");
        put_word(text, line);
    }
}

/* Avoids printf for speed, because a reload prints the checks of all services. */
static void put_number(struct hf_buf *text, const char *name, uint32_t number)
{
    hf_buf_putc(text, ' ');
    hf_buf_puts(text, name);
    hf_buf_putc(text, ' ');
    hf_buf_number(text, number);
}

static void put_field(struct hf_buf *text, const struct check *check, const struct field *field)
{
    const void *at = (const char *)check + field->offset;
    const char *word = NULL;

    switch (field->value) {
    case VALUE_TIME:
        put_number(text, field->name, *(const uint32_t *)at);
        hf_buf_puts(text, "ms");
        break;
    case VALUE_NUMBER:
        if (*(const uint32_t *)at >= field->least)
            put_number(text, field->name, *(const uint32_t *)at);
        break;
    case VALUE_FLAG:
        if (*(const bool *)at)
            hf_buf_printf(text, " %s", field->name);
        break;
    case VALUE_TEXT:
    case VALUE_NAME:
    case VALUE_BYTES:
        word = *(char *const *)at;
        break;
    case VALUE_PATTERN:
        word = *(struct pattern *const *)at == NULL ? NULL : pattern_text(*(struct pattern *const *)at);
        break;
    case VALUE_ADDRESS:
        put_endpoint(text, field->name, at);
        break;
    case VALUE_OTHER:
        break;
    }
    if (word != NULL) {
        hf_buf_printf(text, " %s", field->name);
        put_word(text, word);
    }
}

char *check_text(const struct check *check)
{
    struct hf_buf text = {0};

    hf_buf_puts(&text, kind_name(check->kind));
    if (check->argument != NULL)
        put_word(&text, check->argument);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(fields); i++)
        put_field(&text, check, &fields[i]);
    put_endpoint(&text, "at", &check->at);
    put_headers(&text, check->headers);
    if (check->kind == CHECK_HTTP) {
        HF_CLEANUP(hf_freep) char *statuses = check_statuses(check);

        hf_buf_puts(&text, " status");
        put_word(&text, statuses);
    }
    if (check->file == FILE_WEIGHT)
        hf_buf_printf(&text, " add-weight %d", check->factor);
    else if (check->file != FILE_ZERO)
        hf_buf_puts(&text, check->file == FILE_EXISTS    ? " exists"
                           : check->file == FILE_MISSING ? " missing"
                                                         : " nonzero");
    if (check->role != ROLE_ANY)
        hf_buf_puts(&text, check->role == ROLE_PRIMARY ? " primary" : " replica");
    if (check->proxy != 0)
        hf_buf_printf(&text, " proxy v%d", check->proxy);
    if (check->via)
        hf_buf_puts(&text, " via service");
    if (check->agent != NULL)
        hf_buf_printf(&text, " agent %u", check->agent->at.port);
    return hf_buf_take(&text);
}
