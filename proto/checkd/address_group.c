/* address_group.c - see address_group.h. */
#include "proto/checkd/address_group.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/fnv.h"
#include "lib/ini.h"

enum { ADDRESS_GROUP_MAX = 1000 };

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
    return hf_error_new(HF_USAGE, "invalid protocol '%s', expected tcp, udp or sctp", slash);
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
static struct hf_error *take_addresses(char *text, struct address_range *range)
{
    char *last = strchr(text, '-');
    struct hf_error *error;

    if (last != NULL)
        *last++ = '\0';
    error = endpoint_parse(text, &range->first);
    range->last = range->first;
    if (error != NULL || last == NULL)
        return error;

    const char *dot = strrchr(text, range->first.family == AF_INET6 ? ':' : '.');
    bool whole = strpbrk(last, ".:") != NULL;
    HF_CLEANUP(hf_freep)
    char *full = whole ? hf_strdup(last) : hf_asprintf("%.*s%s", (int)(dot + 1 - text), text, last);

    error = endpoint_parse(full, &range->last);
    if (error == NULL &&
        (range->last.family != range->first.family || range->last.port != 0 ||
         memcmp(range->first.address, range->last.address, sizeof(range->first.address)) > 0))
        error = hf_error_new(HF_USAGE, "invalid address range '%s-%s'", text, last);
    return error;
}

static struct hf_error *take_ports(char *text, struct address_range *range)
{
    char *last = strchr(text, '-');
    uint32_t from, to;

    if (last != NULL)
        *last++ = '\0';
    if (!hf_ini_number(text, false, 1, 65535, &from) ||
        !hf_ini_number(last == NULL ? text : last, false, from, 65535, &to))
        return hf_error_new(HF_USAGE,
                            "invalid port '%s%s%s', expected 1 to 65535, or a range such as 8000-8100", text,
                            last == NULL ? "" : "-", last == NULL ? "" : last);
    range->first.port = (uint16_t)from;
    range->last.port = (uint16_t)to;
    return NULL;
}

static struct hf_error *add(struct address_group *ranges, const struct address_range *range)
{
    if (ranges->count == ADDRESS_GROUP_MAX)
        return hf_error_new(HF_REFUSED, "more than %d addresses and ports", ADDRESS_GROUP_MAX);
    if (ranges->count > 0 && ranges->at[0].first.family != range->first.family)
        return hf_error_new(HF_USAGE, "a service cannot mix IPv4 and IPv6 addresses");
    hf_grow(&ranges->at, &ranges->capacity, ranges->count + 1, sizeof(*ranges->at));
    ranges->at[ranges->count++] = *range;
    return NULL;
}

struct hf_error *address_group_add(struct address_group *ranges, const char *word)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(word);
    char *address = copy, *ports, *port;
    struct address_range range = {0};
    struct hf_error *error = take_protocol(copy, &range.protocol);

    if (error != NULL)
        return error;
    ports = cut_ports(&address);
    error = take_addresses(address, &range);
    if (error == NULL && ports == NULL)
        error = add(ranges, &range);
    while (error == NULL && (port = strsep(&ports, ",")) != NULL) {
        error = take_ports(port, &range);
        if (error == NULL)
            error = add(ranges, &range);
    }
    return hf_error_wrap(error, "'%s'", word);
}

bool address_group_is_simple(const struct address_group *ranges)
{
    return ranges->count == 1 && endpoint_equal(&ranges->at[0].first, &ranges->at[0].last);
}

static int by_bytes(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct address_range));
}

uint32_t address_group_mark(const struct address_group *ranges)
{
    size_t length = ranges->count * sizeof(*ranges->at);
    HF_CLEANUP(hf_freep) unsigned char *bytes = hf_memdup(ranges->at, length);

    qsort(bytes, ranges->count, sizeof(*ranges->at), by_bytes);
    return MARK_BASE | (hf_fnv32(HF_FNV32_START, bytes, length) & MARK_BITS);
}

char *address_group_text(const struct address_group *ranges)
{
    struct hf_buf text = {0};

    for (size_t i = 0; i < ranges->count; i++) {
        const struct address_range *range = &ranges->at[i];
        struct endpoint first = range->first, last = range->last;
        char from[ENDPOINT_TEXT], to[ENDPOINT_TEXT];
        bool one = memcmp(first.address, last.address, sizeof(first.address)) == 0;

        first.port = last.port = 0;
        endpoint_text(&first, from);
        endpoint_text(&last, to);
        hf_buf_printf(&text, first.family == AF_INET6 && range->first.port != 0 ? "%s[%s%s%s]" : "%s%s%s%s",
                      i == 0 ? "" : " also ", from, one ? "" : "-", one ? "" : to);
        if (range->first.port != 0)
            hf_buf_printf(&text, ":%u", range->first.port);
        if (range->last.port != range->first.port)
            hf_buf_printf(&text, "-%u", range->last.port);
        if (range->protocol != IPPROTO_TCP)
            hf_buf_puts(&text, range->protocol == IPPROTO_UDP ? "/udp" : "/sctp");
    }
    return hf_buf_take(&text);
}

void address_group_free(struct address_group *ranges)
{
    free(ranges->at);
    *ranges = (struct address_group){0};
}
