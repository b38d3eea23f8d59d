/* address_group.c - see address_group.h. */
#include "proto/checkd/address_group.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/fnv.h"
#include "lib/ini.h"

enum { REACHES_MOST = 1000 };

/* Groups use a range of marks that other software is unlikely to use. */
#define MARK_BASE 0x40000000U
#define MARK_BITS 0x3fffffffU

static const struct {
    const char *name;
    uint16_t number;
} protocols[] = {{"tcp", IPPROTO_TCP}, {"udp", IPPROTO_UDP}, {"sctp", IPPROTO_SCTP}};

/* Parses and removes a suffix such as "/udp". */
static struct hf_error *take_protocol(char *word, uint16_t *protocol)
{
    char *slash = strchr(word, '/');

    *protocol = IPPROTO_TCP;
    if (slash == NULL)
        return NULL;
    *slash++ = '\0';
    for (size_t i = 0; i < HF_ARRAY_LENGTH(protocols); i++) {
        *protocol = protocols[i].number;
        if (strcmp(protocols[i].name, slash) == 0)
            return NULL;
    }
    return hf_error_new(HF_USAGE, "protocol '%s', expected tcp, udp or sctp", slash);
}

/* Removes ":PORTS" and any brackets around the address.  Returns PORTS, or NULL if there are none. */
static char *cut_ports(char **word)
{
    char *end = **word == '[' ? strchr(*word, ']') : strchr(*word, ':');

    if (**word == '[' && end != NULL) {
        (*word)++;
        *end++ = '\0';
    }
    if (end == NULL || *end != ':' || (*word != end && strchr(end + 1, ':') != NULL))
        return NULL; /* several colons mean a bare IPv6 address */
    *end = '\0';
    return end + 1;
}

/* "192.0.2.10", "192.0.2.10-192.0.2.20", "192.0.2.10-20". */
static struct hf_error *take_addresses(char *text, struct reach *reach)
{
    char *last = strchr(text, '-');
    struct hf_error *error;

    if (last != NULL)
        *last++ = '\0';
    error = endpoint_parse(text, &reach->first);
    reach->last = reach->first;
    if (error != NULL || last == NULL)
        return error;

    const char *dot = strrchr(text, reach->first.family == AF_INET6 ? ':' : '.');
    bool whole = strpbrk(last, ".:") != NULL;
    HF_CLEANUP(hf_freep)
    char *full = whole ? hf_strdup(last) : hf_asprintf("%.*s%s", (int)(dot + 1 - text), text, last);

    error = endpoint_parse(full, &reach->last);
    if (error == NULL &&
        (reach->last.family != reach->first.family || reach->last.port != 0 ||
         memcmp(reach->first.address, reach->last.address, sizeof(reach->first.address)) > 0))
        error = hf_error_new(HF_USAGE, "addresses '%s-%s', expected a first and a last one", text, last);
    return error;
}

static struct hf_error *take_ports(char *text, struct reach *reach)
{
    char *last = strchr(text, '-');
    uint32_t from, to;

    if (last != NULL)
        *last++ = '\0';
    if (!hf_ini_number(text, false, 1, 65535, &from) ||
        !hf_ini_number(last == NULL ? text : last, false, from, 65535, &to))
        return hf_error_new(HF_USAGE, "the port is '%s%s%s', expected 1 to 65535, or two of them: 8000-8100",
                            text, last == NULL ? "" : "-", last == NULL ? "" : last);
    reach->first.port = (uint16_t)from;
    reach->last.port = (uint16_t)to;
    return NULL;
}

static struct hf_error *add(struct reaches *reaches, const struct reach *reach)
{
    if (reaches->count == REACHES_MOST)
        return hf_error_new(HF_REFUSED, "more than %d addresses and ports", REACHES_MOST);
    if (reaches->count > 0 && reaches->at[0].first.family != reach->first.family)
        return hf_error_new(HF_USAGE, "addresses of IPv4 and IPv6, expected a service for each");
    hf_grow(&reaches->at, &reaches->capacity, reaches->count + 1, sizeof(*reaches->at));
    reaches->at[reaches->count++] = *reach;
    return NULL;
}

struct hf_error *reaches_add(struct reaches *reaches, const char *word)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(word);
    char *address = copy, *ports, *port;
    struct reach reach = {0};
    struct hf_error *error = take_protocol(copy, &reach.protocol);

    if (error != NULL)
        return error;
    ports = cut_ports(&address);
    error = take_addresses(address, &reach);
    if (error == NULL && ports == NULL)
        error = add(reaches, &reach);
    while (error == NULL && (port = strsep(&ports, ",")) != NULL) {
        error = take_ports(port, &reach);
        if (error == NULL)
            error = add(reaches, &reach);
    }
    return hf_error_wrap(error, "'%s'", word);
}

bool reaches_are_simple(const struct reaches *reaches)
{
    return reaches->count == 1 && endpoint_equal(&reaches->at[0].first, &reaches->at[0].last);
}

static int by_bytes(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct reach));
}

uint32_t reaches_mark(const struct reaches *reaches)
{
    size_t length = reaches->count * sizeof(*reaches->at);
    HF_CLEANUP(hf_freep) unsigned char *bytes = hf_memdup(reaches->at, length);

    qsort(bytes, reaches->count, sizeof(*reaches->at), by_bytes);
    return MARK_BASE | (hf_fnv32(HF_FNV32_START, bytes, length) & MARK_BITS);
}

char *reaches_text(const struct reaches *reaches)
{
    struct hf_buf text = {0};

    for (size_t i = 0; i < reaches->count; i++) {
        const struct reach *reach = &reaches->at[i];
        struct endpoint first = reach->first, last = reach->last;
        char from[ENDPOINT_TEXT], to[ENDPOINT_TEXT];
        bool one = memcmp(first.address, last.address, sizeof(first.address)) == 0;

        first.port = last.port = 0;
        endpoint_text(&first, from);
        endpoint_text(&last, to);
        hf_buf_printf(&text, first.family == AF_INET6 && reach->first.port != 0 ? "%s[%s%s%s]" : "%s%s%s%s",
                      i == 0 ? "" : " also ", from, one ? "" : "-", one ? "" : to);
        if (reach->first.port != 0)
            hf_buf_printf(&text, ":%u", reach->first.port);
        if (reach->last.port != reach->first.port)
            hf_buf_printf(&text, "-%u", reach->last.port);
        if (reach->protocol != IPPROTO_TCP)
            hf_buf_puts(&text, reach->protocol == IPPROTO_UDP ? "/udp" : "/sctp");
    }
    return hf_buf_take(&text);
}

void reaches_free(struct reaches *reaches)
{
    free(reaches->at);
    *reaches = (struct reaches){0};
}
