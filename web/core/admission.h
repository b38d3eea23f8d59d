/* admission.h - checks that reject a request before it is handled. */
#ifndef WEB_ADMISSION_H
#define WEB_ADMISSION_H

#include <netinet/in.h>
#include <stdbool.h>

/* Whether the Host header is an address or one of the space-separated names. Accepting other names would let
 * another site's scripts read the responses (DNS rebinding). */
bool admission_knows_host(const char *host, const char *names);

/* Whether the Origin and Sec-Fetch-Site headers indicate a cross-site request. Either may be NULL. */
bool admission_is_foreign(const char *host, const char *origin, const char *fetch_site);

enum { LOGINS_AT_ONCE = 10, LOGIN_EVERY_MS = 6000, LOGIN_BUCKETS = 1024 };

/* Limits login attempts with a leaky bucket per address. Initialize with zeros. */
struct logins {
    int64_t empty_at[LOGIN_BUCKETS];
};

/* Counts an attempt; false if there were too many. */
bool admission_may_log_in(struct logins *logins, const struct in6_addr *from, int64_t now);

#endif
