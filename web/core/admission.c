/* admission.c - see admission.h. */
#include "web/core/admission.h"

#include <string.h>

#include "proto/conf/web_conf.h"

bool admission_knows_host(const char *host, const char *names)
{
    bool bracket = *host == '[';
    size_t length = strcspn(host + bracket, bracket ? "]" : ":");
    HF_CLEANUP(hf_freep) char *name = hf_strndup(host + bracket, length);
    struct in6_addr address;

    if (web_address_parse(name, &address))
        return true;
    if (length > 0 && name[length - 1] == '.')
        length--;
    for (; *names != '\0'; names += strspn(names, " ")) {
        size_t own = strcspn(names, " ");

        if (own == length && length > 0 && strncasecmp(names, name, length) == 0)
            return true;
        names += own;
    }
    return false;
}

bool admission_is_foreign(const char *host, const char *origin, const char *fetch_site)
{
    const char *authority = origin == NULL ? NULL : strstr(origin, "://");

    if (fetch_site != NULL && strcmp(fetch_site, "same-origin") != 0 && strcmp(fetch_site, "none") != 0)
        return true;
    return origin != NULL && (authority == NULL || strcasecmp(authority + strlen("://"), host) != 0);
}

bool admission_may_log_in(struct logins *logins, const struct in6_addr *from, int64_t now)
{
    size_t length = IN6_IS_ADDR_V4MAPPED(from) ? 16 : 8; /* one IPv6 host can use a whole /64 */
    uint32_t hash = 0;
    int64_t *empty_at;

    for (size_t i = 0; i < length; i++)
        hash = hash * 257 + from->s6_addr[i];
    empty_at = &logins->empty_at[hash % LOGIN_BUCKETS];
    if (*empty_at < now)
        *empty_at = now;
    if (*empty_at - now > (int64_t)(LOGINS_AT_ONCE - 1) * LOGIN_EVERY_MS)
        return false;
    *empty_at += LOGIN_EVERY_MS;
    return true;
}
