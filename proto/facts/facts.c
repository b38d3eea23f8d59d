/* facts.c - see facts.h. */
#include "proto/facts/facts.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/utf8.h"

static const char *const keywords[] = {
#define X(symbol, keyword, key_fields) keyword,
    FACT_KINDS(X)
#undef X
};

const char *facts_attribute(enum fact_source source)
{
    static const char *const names[FACTS_SOURCE_COUNT] = {
        [FACTS_GUARD] = FACTS_ATTRIBUTE "guard",     [FACTS_RUNNER] = FACTS_ATTRIBUTE "runner",
        [FACTS_DAEMONS] = FACTS_ATTRIBUTE "daemons", [FACTS_PATHS] = FACTS_ATTRIBUTE "paths",
        [FACTS_LINKS] = FACTS_ATTRIBUTE "links",     [FACTS_BACKENDS] = FACTS_ATTRIBUTE "backends",
        [FACTS_SERVERS] = FACTS_ATTRIBUTE "servers", [FACTS_MACHINE] = FACTS_ATTRIBUTE "machine",
        [FACTS_PROXIES] = FACTS_ATTRIBUTE "proxies", [FACTS_DATABASES] = FACTS_ATTRIBUTE "databases",
    };

    return names[source];
}

const char *facts_proxy_agent(const char *type)
{
    if (strcmp(type, "haproxy") == 0 || strcmp(type, "haproxy.service") == 0)
        return "haproxy";
    return strcmp(type, "nginx") == 0 || strcmp(type, "nginx.service") == 0 ? "nginx" : NULL;
}

void fact_write(struct hf_buf *text, enum fact_kind kind, const char *const *fields, size_t count)
{
    size_t start = text->length;

    while (count > 1 && *fields[count - 1] == '\0')
        count--;
    hf_buf_puts(text, keywords[kind]);
    for (size_t i = 0; i < count; i++) {
        size_t length = strnlen(fields[i], FACT_FIELD_LIMIT);

        hf_buf_putc(text, '\t');
        hf_buf_add(text, fields[i], length);
        for (char *c = text->data + text->length - length; *c != '\0'; c++)
            if ((unsigned char)*c < ' ')
                *c = ' ';
    }
    hf_utf8_clean(text->data + start, HF_CHARS_LINE);
    text->length = start + strlen(text->data + start);
    hf_buf_putc(text, '\n');
}

const char *fact_format_number(char text[24], int64_t number)
{
    snprintf(text, 24, "%" PRId64, number);
    return text;
}

static void facts_append(struct facts *facts, enum fact_kind kind, char *fields)
{
    struct fact fact = {.kind = kind, .storage = fields};

    for (size_t i = 0; i < FACT_FIELDS; i++)
        fact.field[i] = fields == NULL ? "" : strsep(&fields, "\t");
    hf_grow(&facts->item, &facts->capacity, facts->count + 1, sizeof(*facts->item));
    facts->item[facts->count++] = fact;
}

void facts_parse(struct facts *facts, const char *text)
{
    while (text != NULL && *text != '\0') {
        size_t line = strcspn(text, "\n"), word = strcspn(text, "\t\n");

        for (size_t kind = 0; word < line && kind < HF_ARRAY_LENGTH(keywords); kind++)
            if (strncmp(keywords[kind], text, word) == 0 && keywords[kind][word] == '\0')
                facts_append(facts, (enum fact_kind)kind, hf_strndup(text + word + 1, line - word - 1));
        text += line + (text[line] == '\n');
    }
}

void facts_clear(struct facts *facts)
{
    for (size_t i = 0; i < facts->count; i++)
        free(facts->item[i].storage);
    free(facts->item);
    *facts = (struct facts){0};
}

const struct fact *facts_next(const struct facts *facts, enum fact_kind kind, const struct fact *after)
{
    for (size_t i = after == NULL ? 0 : (size_t)(after - facts->item) + 1; i < facts->count; i++)
        if (facts->item[i].kind == kind)
            return &facts->item[i];
    return NULL;
}

const struct fact *facts_find(const struct facts *facts, enum fact_kind kind, const char *first,
                              const char *second)
{
    FACTS_EACH (fact, facts, kind)
        if ((first == NULL || fact_is(fact, 0, first)) && (second == NULL || fact_is(fact, 1, second)))
            return fact;
    return NULL;
}

bool fact_is(const struct fact *fact, size_t field, const char *value)
{
    return strcmp(fact->field[field], value) == 0;
}

int64_t fact_number(const struct fact *fact, size_t field)
{
    char *end;
    long long number = strtoll(fact->field[field], &end, 10);

    return *end == '\0' && number > 0 ? number : 0;
}

bool fact_means_useless_proxy(const struct fact *refusal)
{
    return fact_is(refusal, 3, "useless") && !fact_is(refusal, 4, "stray") &&
           !fact_is(refusal, 4, "unloaded");
}

bool facts_proxy_is_useless(const char *text, const char *resource)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};

    facts_parse(&facts, text);
    FACTS_EACH (fact, &facts, FACT_PROXY_REFUSED)
        if (fact_is(fact, 2, resource) && fact_means_useless_proxy(fact))
            return true;
    return false;
}

const char *fact_hinders(const struct fact *fact, const char **lacking)
{
    if (fact->kind == FACT_BOOT && fact_is(fact, 1, "masked") && *fact->field[2] != '\0') {
        *lacking = fact->field[0];
        return fact->field[2];
    }
    *lacking = fact->field[1];
    return fact->kind == FACT_AGENT_MISSING || fact->kind == FACT_PROGRAM_MISSING ? fact->field[0] : NULL;
}

bool facts_service_cannot_start(const char *text, const char *resource)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};

    if (text == NULL || strstr(text, resource) == NULL)
        return false;
    facts_parse(&facts, text);
    for (size_t i = 0; i < facts.count; i++) {
        const char *lacking, *hindered = fact_hinders(&facts.item[i], &lacking);

        if (hindered != NULL && strcmp(hindered, resource) == 0)
            return true;
    }
    return false;
}

bool facts_proxy_cannot_start(const char *text, const char *resource)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};

    facts_parse(&facts, text);
    FACTS_EACH (fact, &facts, FACT_PROXY_REFUSED)
        if (fact_is(fact, 2, resource) && !fact_is(fact, 3, "useless"))
            return true;
    return facts_find(&facts, FACT_PROGRAM_MISSING, resource, NULL) != NULL;
}
