/* known_hosts.h - the addresses that the names of lock servers last had, so that a node can boot without DNS.
 *
 * holdfastd keeps them in a file with lines "NAME ADDRESS", and in a copy under /run that everyone can read.
 */
#ifndef HF_PROTO_CONF_KNOWN_HOSTS_H
#define HF_PROTO_CONF_KNOWN_HOSTS_H

#include <stdbool.h>

#include "lib/error.h"

#define KNOWN_HOSTS HF_STATEDIR "/known-hosts"
#define KNOWN_HOSTS_COPY HF_RUNDIR "/known-hosts"

/* Returns the text of the copy or the file, or "".  The caller frees it. */
char *known_hosts_read(void);
/* Returns the name's address in that text, or NULL.  The caller frees it. */
char *known_hosts_find(const char *text, const char *name);
/* For "NAME[:PORT]", returns "ADDRESS:PORT" if the text has the name, and otherwise NULL.  The caller frees
 * it. */
char *known_hosts_apply(const char *text, const char *server);

/* Whether the host is a name, and not an IP address. */
bool host_is_name(const char *host);
/* Asks the name service for the first address of a name, and gives up after limit_ms.  The caller frees
 * *address. */
struct hf_error *host_look_up(const char *name, int limit_ms, char **address) HF_MUST_CHECK;
/* Returns "ADDRESS:PORT", with brackets for IPv6.  The caller frees it. */
char *host_with_port(const char *address, const char *port);

#endif
