/* parameters.c - see parameters.h. */
#include "daemon/checkd/service/parameters.h"

#include <stdlib.h>
#include <string.h>

#include "lib/balancer.h"
#include "lib/buf.h"

static const char *const names[] = {
    [PARAMETER_SERVICE] = "service",         [PARAMETER_SCHEDULER] = "scheduler",
    [PARAMETER_METHOD] = "method",           [PARAMETER_OPTIONS] = "options",
    [PARAMETER_SERVERS] = "real_servers",    [PARAMETER_CHECK] = "check",
    [PARAMETER_SORRY] = "sorry_server",      [PARAMETER_DRAINED] = "drained",
    [PARAMETER_MAINTENANCE] = "maintenance",
};

const char *parameter_name(enum parameter parameter)
{
    return names[parameter];
}

static enum parameter parameter_of(enum phrase about, const char *word)
{
    static const char *const methods[] = {"nat", "fullnat", "dr", "tun", "ipip", "gue", "gre"};

    if (about == PHRASE_KEY)
        return PARAMETER_SERVICE;
    if (about == PHRASE_ORDER)
        return strcmp(word, "drained") == 0 ? PARAMETER_DRAINED : PARAMETER_MAINTENANCE;
    if (about != PHRASE_SERVICE)
        return about == PHRASE_SERVER ? PARAMETER_SERVERS : PARAMETER_CHECK;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(methods); i++)
        if (strcmp(word, methods[i]) == 0)
            return PARAMETER_METHOD;
    if (strcmp(word, "ipv6") == 0)
        return PARAMETER_SERVICE;
    if (strcmp(word, "sorry") == 0)
        return PARAMETER_SORRY;
    return service_is_scheduler(word) ? PARAMETER_SCHEDULER : PARAMETER_OPTIONS;
}

/* Also skips the blanks or the = after the word. */
static void skip_word(const char *word, const char **text, size_t *length)
{
    size_t skipped = strlen(word) + 1;

    skipped += strspn(*text + skipped, " \t\r\n");
    skipped = skipped < *length ? skipped : *length;
    *text += skipped;
    *length -= skipped;
}

static void take_phrase(void *context, enum phrase about, const char *word, const char *text, size_t length)
{
    static const char *const named[] = {"to", "check", "sorry", "drained", "maintenance"};
    struct hf_buf *values = context;
    enum parameter parameter = parameter_of(about, word);
    size_t blanks = strspn(text, " \t\r\n");

    text += blanks;
    length -= blanks;
    while (length > 0 && strchr(" \t\r\n", text[length - 1]) != NULL)
        length--;
    /* Drop a keyword that the parameter's name implies. */
    for (size_t i = 0; i < HF_ARRAY_LENGTH(named); i++)
        if (strcmp(word, named[i]) == 0)
            skip_word(word, &text, &length);
    if (values[parameter].length > 0)
        hf_buf_puts(&values[parameter], strcmp(word, "to") == 0 ? ", " : " ");
    hf_buf_add(&values[parameter], text, length);
}

struct hf_error *parameters_parse(const char *statement, char *values[PARAMETERS])
{
    struct hf_buf texts[PARAMETERS] = {0};
    struct service *service;
    struct hf_error *error = service_parse_phrases(statement, &service, take_phrase, texts);
    size_t size = 0;

    service_free(service);
    for (enum parameter i = 0; i < PARAMETERS; i++) {
        size += texts[i].length;
        values[i] = texts[i].data;
    }
    if (error == NULL && size > (size_t)HF_BALANCER_BYTES_MAX)
        error = hf_error_new(HF_USAGE, HF_BALANCER_TOO_LARGE, size, HF_BALANCER_BYTES_MAX);
    if (error != NULL)
        parameters_free(values);
    return error;
}

void parameters_free(char *values[PARAMETERS])
{
    for (enum parameter i = 0; i < PARAMETERS; i++)
        free(HF_STEAL(values[i]));
}

/* --- from parameters to a statement --- */

#define BLANKS " \t\r\n"

/* In the order of the statement.  Each item of a value becomes a line that begins with the keyword. */
static const struct part {
    enum parameter parameter;
    const char *keyword, *separators;
} parts[PARAMETERS] = {
    {PARAMETER_SERVICE, "", ""},
    {PARAMETER_SCHEDULER, "", ""},
    {PARAMETER_METHOD, "", ""},
    {PARAMETER_OPTIONS, "", ""},
    {PARAMETER_SORRY, "sorry ", ","},
    {PARAMETER_SERVERS, "to ", ","},
    {PARAMETER_CHECK, "check ", ""},
    {PARAMETER_DRAINED, "drained ", "," BLANKS},
    {PARAMETER_MAINTENANCE, "maintenance ", "," BLANKS},
};

struct composition {
    struct hf_buf text;
    size_t ends[PARAMETERS]; /* the offset in text after each of the parts */
    struct hf_error *error;
};

/* Quotes and backslashes protect separators. */
static size_t item_length(const char *item, const char *separators)
{
    bool quoted = false;
    size_t length = 0;

    for (; item[length] != '\0' && (quoted || strchr(separators, item[length]) == NULL); length++) {
        if (item[length] == '\\' && item[length + 1] != '\0')
            length++;
        else if (item[length] == '"')
            quoted = !quoted;
    }
    return length;
}

static void put_items(struct hf_buf *text, const struct part *part, const char *value)
{
    while (value != NULL && *(value += strspn(value, BLANKS)) != '\0') {
        size_t length = item_length(value, part->separators);

        if (length > 0) {
            hf_buf_puts(text, part->keyword);
            for (size_t i = 0; i < length; i++)
                hf_buf_putc(text, part->parameter == PARAMETER_SERVERS && value[i] == '\n' ? ' ' : value[i]);
            hf_buf_putc(text, '\n');
        }
        value += length + (value[length] != '\0');
    }
}

static bool may_contain(enum parameter parameter, enum phrase about, const char *word)
{
    static const struct {
        enum parameter parameter;
        const char *word;
    } details[] = {{PARAMETER_SERVICE, "also"},          {PARAMETER_SCHEDULER, "sh-port"},
                   {PARAMETER_SCHEDULER, "sh-fallback"}, {PARAMETER_SCHEDULER, "mh-port"},
                   {PARAMETER_SCHEDULER, "mh-fallback"}, {PARAMETER_METHOD, "checksum"},
                   {PARAMETER_METHOD, "remote-checksum"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(details); i++)
        if (details[i].parameter == parameter && strcmp(details[i].word, word) == 0)
            return true;
    return parameter == parameter_of(about, word) ||
           (parameter == PARAMETER_OPTIONS && about == PHRASE_SERVICE) ||
           (about == PHRASE_CHECK && (parameter == PARAMETER_OPTIONS || parameter == PARAMETER_SERVERS));
}

static void check_phrase(void *context, enum phrase about, const char *word, const char *text, size_t length)
{
    struct composition *composition = context;
    size_t offset = (size_t)(text - composition->text.data), i = 0;

    while (i + 1 < PARAMETERS && offset + strspn(text, BLANKS) >= composition->ends[i])
        i++;
    if (composition->error != NULL)
        return;
    if (!may_contain(parts[i].parameter, about, word))
        composition->error = hf_error_new(HF_USAGE, "parameter %s: '%s' belongs in the parameter %s",
                                          names[parts[i].parameter], word, names[parameter_of(about, word)]);
    else if (offset + length > composition->ends[i])
        composition->error = hf_error_new(HF_USAGE, "parameter %s: '%s' lacks a value or a closing quote",
                                          names[parts[i].parameter], word);
}

struct hf_error *parameters_statement(char *const values[PARAMETERS], char **statement)
{
    struct composition composition = {.error = NULL};
    struct service *service;
    struct hf_error *error;

    for (size_t i = 0; i < PARAMETERS; i++) {
        put_items(&composition.text, &parts[i], values[parts[i].parameter]);
        composition.ends[i] = composition.text.length;
    }
    error = service_parse_phrases(hf_buf_text(&composition.text), &service, check_phrase, &composition);
    service_free(service);
    if (composition.error != NULL) {
        hf_error_free(error);
        error = composition.error;
    }
    *statement = error == NULL ? hf_buf_take(&composition.text) : NULL;
    hf_buf_free(&composition.text);
    return error;
}
