/* parameters.c - see parameters.h. */
#include "agents/ipvs/parameters.h"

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
