/* protocol.c - see protocol.h. */
#include "daemon/checkd/check/protocol.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct protocol *const protocols[] = {
    [CHECK_TCP] = &plain_protocol,   [CHECK_HTTP] = &http_protocol,   [CHECK_SMTP] = &smtp_protocol,
    [CHECK_DNS] = &dns_protocol,     [CHECK_UDP] = &plain_protocol,   [CHECK_PING] = &ping_protocol,
    [CHECK_AGENT] = &agent_protocol, [CHECK_MYSQL] = &mysql_protocol, [CHECK_POSTGRES] = &postgres_protocol,
    [CHECK_REDIS] = &redis_protocol,
};

enum { MYSQL_PORT = 3306 };

static bool only_connects(const struct check *check)
{
    return check->kind == CHECK_TCP && check->send == NULL && check->expect == NULL && check->match == NULL &&
           check->no_match == NULL;
}

/* MySQL and MariaDB block a host after max_connect_errors unfinished handshakes, so even a plain TCP check of
 * their port finishes the handshake. */
static bool owes_handshake(const struct check *check, const struct endpoint *at)
{
    return only_connects(check) && at->port == MYSQL_PORT && !check->tls && !check->reset;
}

bool protocol_is_needed(const struct check *check, const struct endpoint *at)
{
    return !only_connects(check) || owes_handshake(check, at);
}

void protocol_begin(struct protocol_state *dialogue, const struct check *check, const struct endpoint *at,
                    uint16_t number, const struct protocol_secrets *secrets)
{
    bool optional = owes_handshake(check, at);

    *dialogue = (struct protocol_state){.protocol = protocols[optional ? CHECK_MYSQL : check->kind],
                                        .check = check,
                                        .at = *at,
                                        .number = number,
                                        .secrets = secrets != NULL ? *secrets : (struct protocol_secrets){0},
                                        .optional = optional,
                                        .awaits = "no answer"};
    dialogue->protocol->begin(dialogue);
}

bool protocol_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    if (!dialogue->judged)
        dialogue->protocol->take(dialogue, bytes, length);
    return dialogue->judged;
}

void protocol_clear(struct protocol_state *dialogue)
{
    if (dialogue->protocol->clear != NULL)
        dialogue->protocol->clear(dialogue);
    hf_buf_free(&dialogue->out);
    hf_buf_free(&dialogue->after_tls);
    hf_buf_free(&dialogue->in);
    free(HF_STEAL(dialogue->reason));
}

void protocol_good(struct protocol_state *dialogue)
{
    dialogue->judged = true;
}

void protocol_bad(struct protocol_state *dialogue, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    dialogue->reason = hf_vasprintf(format, arguments);
    va_end(arguments);
    dialogue->judged = true;
}

char *protocol_line(struct protocol_state *dialogue)
{
    char *line = dialogue->in.data == NULL ? NULL : dialogue->in.data + dialogue->seen;
    char *end = line == NULL ? NULL : memchr(line, '\n', dialogue->in.length - dialogue->seen);

    if (end == NULL)
        return NULL;
    dialogue->seen = (size_t)(end + 1 - dialogue->in.data);
    *end = '\0';
    if (end > line && end[-1] == '\r')
        end[-1] = '\0';
    return line;
}

/* --- matching the answer --- */

static char *bytes_of(const char *text, size_t *length)
{
    char *bytes = hf_strdup(text), *out = bytes;

    for (; *text != '\0'; text++) {
        char digits[] = {text[0], text[0] == '%' ? text[1] : '\0',
                         text[0] == '%' && text[1] != '\0' ? text[2] : '\0', '\0'};

        if (digits[2] != '\0') {
            *out++ = (char)strtol(digits + 1, NULL, 16);
            text += 2;
        } else {
            *out++ = *text;
        }
    }
    *length = (size_t)(out - bytes);
    return bytes;
}

static bool has_expected(struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;
    bool plain = check->kind == CHECK_TCP || check->kind == CHECK_UDP;
    size_t length = strlen(check->expect), from;
    HF_CLEANUP(hf_freep) char *bytes = plain ? bytes_of(check->expect, &length) : hf_strdup(check->expect);
    bool found;

    /* A match may begin near the end of the part that was already searched. */
    from = dialogue->seen > length ? dialogue->seen - length : 0;
    found = memmem(hf_buf_text(&dialogue->in) + from, dialogue->in.length - from, bytes, length) != NULL;
    if (!found)
        dialogue->seen = dialogue->in.length;
    return found;
}

void protocol_judge(struct protocol_state *dialogue, size_t body, bool whole)
{
    const struct check *check = dialogue->check;
    const char *text = hf_buf_text(&dialogue->in) + body;
    size_t length = dialogue->in.length - body;
    enum pattern_result match = PATTERN_FOUND, no_match = PATTERN_ABSENT;

    whole = whole || dialogue->in.length >= PROTOCOL_KEEPS;
    if (check->expect != NULL && !has_expected(dialogue)) {
        if (whole)
            protocol_bad(dialogue, "the answer does not contain '%s'", check->expect);
        return;
    }
    if (!whole && (check->match != NULL || check->no_match != NULL))
        return;
    if (check->match != NULL)
        match = pattern_search(check->match, text, length);
    if (check->no_match != NULL)
        no_match = pattern_search(check->no_match, text, length);
    if (match == PATTERN_TOO_MUCH || no_match == PATTERN_TOO_MUCH)
        protocol_bad(dialogue, "it would take too long to compare the answer with '%s'",
                     pattern_text(match == PATTERN_TOO_MUCH ? check->match : check->no_match));
    else if (match == PATTERN_ABSENT)
        protocol_bad(dialogue, "the answer does not match '%s'", pattern_text(check->match));
    else if (no_match == PATTERN_FOUND)
        protocol_bad(dialogue, "the answer matches '%s'", pattern_text(check->no_match));
    else
        protocol_good(dialogue);
}

/* --- plain send and expect --- */

static void plain_begin(struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;
    bool waits = check->expect != NULL || check->match != NULL || check->no_match != NULL;
    size_t length;

    if (check->send != NULL) {
        HF_CLEANUP(hf_freep) char *bytes = bytes_of(check->send, &length);

        hf_buf_add(&dialogue->out, bytes, length);
    }
    if (check->kind == CHECK_UDP)
        dialogue->patient = !waits;
    else if (!waits)
        protocol_good(dialogue);
}

static void plain_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    hf_buf_add(&dialogue->in, bytes, length);
    dialogue->awaits = "no matching answer";
    protocol_judge(dialogue, 0, length == 0 || dialogue->check->kind == CHECK_UDP);
}

const struct protocol plain_protocol = {plain_begin, plain_take, NULL};
