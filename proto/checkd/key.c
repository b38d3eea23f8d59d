/* key.c - see key.h. */
#include "proto/checkd/key.h"

#include <string.h>
#include <time.h>

#include "lib/alloc.h"

int service_key_compare(const struct service_key *a, const struct service_key *b)
{
    return memcmp(a, b, sizeof(*a));
}

char *service_name(const struct service_key *key)
{
    char text[ENDPOINT_TEXT];
    const char *protocol = key->protocol == IPPROTO_UDP    ? "/udp"
                           : key->protocol == IPPROTO_SCTP ? "/sctp"
                                                           : "";

    if (key->mark != 0)
        return hf_asprintf("mark %u%s", key->mark, key->at.family == AF_INET6 ? " ipv6" : "");
    endpoint_text(&key->at, text);
    return hf_asprintf("%s%s", text, protocol);
}

struct hf_error *service_key_take_ipv6(struct service_key *key)
{
    if (key->mark == 0)
        return hf_error_new(HF_USAGE, "'ipv6' must follow 'mark NUMBER'");
    key->at.family = AF_INET6;
    return NULL;
}

struct service_key service_key_of(const struct address_group *ranges)
{
    const struct address_range *first = &ranges->at[0];

    if (address_group_is_simple(ranges))
        return (struct service_key){.at = first->first, .protocol = first->protocol};
    return (struct service_key){.at.family = first->first.family, .mark = address_group_mark(ranges)};
}

struct hf_error *service_key_take(struct words *words, struct address_group *ranges, struct service_key *key)
{
    struct hf_error *error;

    if (words->word == NULL)
        return hf_error_new(
            HF_USAGE, "the statement is empty, expected an address such as 10.0.0.10:80, or 'mark NUMBER'");
    if (strcmp(words->word, "mark") == 0) {
        key->at.family = AF_INET;
        return words_number(words, 1, UINT32_MAX, &key->mark);
    }
    error = address_group_add(ranges, words->word);
    if (error == NULL)
        *key = service_key_of(ranges);
    return error;
}

struct hf_error *service_key_parse(const char *text, struct service_key *key)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    struct words words = {.text = copy};
    struct address_group ranges = {0};
    struct hf_error *error;

    *key = (struct service_key){0};
    words.word = words_next(&words);
    error = service_key_take(&words, &ranges, key);
    address_group_free(&ranges);
    words.word = error == NULL ? words_next(&words) : NULL;
    if (words.word == NULL)
        return error;
    return strcmp(words.word, "ipv6") == 0
               ? service_key_take_ipv6(key)
               : hf_error_new(HF_USAGE, "unexpected '%s' after the address of the service", words.word);
}

struct hf_error *order_parse(const char *text, struct endpoint *at, int64_t *until)
{
    const char *mark = strchr(text, '@');
    HF_CLEANUP(hf_freep) char *address = mark == NULL ? hf_strdup(text) : hf_strndup(text, mark - text);
    struct tm time = {0};
    const char *end;

    *until = ORDER_STANDS;
    if (mark != NULL) {
        end = strptime(mark + 1, "%Y-%m-%dT%H:%M:%SZ", &time);
        if (end == NULL || *end != '\0')
            return hf_error_new(HF_USAGE,
                                "'%s': invalid time '%s', expected a time such as 2026-07-01T12:00:00Z", text,
                                mark + 1);
        *until = timegm(&time);
    }
    return endpoint_parse(address, at);
}
