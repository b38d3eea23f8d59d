/* admission.h - which requests are turned away before anybody looks at what they want. */
#ifndef WEB_ADMISSION_H
#define WEB_ADMISSION_H

#include <netinet/in.h>
#include <stdbool.h>

/* Whether a Host header is an address or one of names (with blanks between).  Another site's name that leads
 * here is how its scripts would come to read this one's answers (DNS rebinding). */
bool admission_knows_host(const char *host, const char *names);

/* Whether a browser says that another site has made it send this: by the headers Origin and Sec-Fetch-Site,
 * either may be NULL. */
bool admission_is_foreign(const char *host, const char *origin, const char *fetch_site);

enum { LOGINS_AT_ONCE = 10, LOGIN_EVERY_MS = 6000, LOGIN_BUCKETS = 1024 };

/* Attempts to log in, by address: a leaky bucket for each.  Zeroed is empty. */
struct logins {
    int64_t empty_at[LOGIN_BUCKETS];
};

/* Counts an attempt; false if there were too many. */
bool admission_may_log_in(struct logins *logins, const struct in6_addr *from, int64_t now);

#endif
