/* unbound.h - finds the VIPs whose HAProxy is configured to listen only on other addresses. */
#ifndef HF_CIB_UNBOUND_H
#define HF_CIB_UNBOUND_H

#include <libxml/hash.h>
#include <libxml/tree.h>
#include <stdbool.h>

/* Indexes the primitives of one of Holdfast's agents by the ids of their clones.  The caller frees the table.
 */
xmlHashTable *cib_index_own_clones(const xmlNode *cib, const char *type);

/* vip and proxy are primitives. */
typedef void cib_proxy_visitor(void *context, const xmlNode *vip, const xmlNode *proxy);

/* Visits each VIP with the HAProxy that it follows.  cib is any element. */
void cib_each_followed_proxy(const xmlNode *cib, cib_proxy_visitor *visit, void *context);
/* Whether a list of HOST:PORT, which may be NULL, plainly has none of the VIP's addresses. */
bool cib_listeners_miss(const char *listeners, const xmlNode *vip);
/* The same for the parameter `bind' of a proxy whose configuration is generated. */
bool cib_is_unbound(const xmlNode *vip, const xmlNode *proxy);
/* Whether a client of the VIP may arrive at one of those, if only through another frontend. */
bool cib_listeners_may_serve(const char *listeners, const xmlNode *vip);
/* Whether one of those, which may be NULL, has an address of the VIP.  A wildcard does not count. */
bool cib_listeners_name(const char *listeners, const xmlNode *vip);
/* Whether a proxy with a generated configuration listens on this port, such as "80". */
bool cib_binds_port(const xmlNode *proxy, const char *port);
/* HAProxy allows quotes, and a family or protocol before HOST:PORT, as in ipv4@ and quic6@. */
const char *cib_listener_skip_prefix(const char *listener);
/* Whether HOST:PORT names one address.  Clients may also arrive by a wildcard, a name, a socket, or another
 * program on the same machine. */
bool cib_listener_is_specific(const char *listener);
/* Whether HOST:PORT receives the clients of another one, as a wildcard does. */
bool cib_listener_covers(const char *listener, const char *other);
/* Whether a word of `bind', HOST:PORT, has the address of a word of `ip', ADDRESS[/PREFIX]. */
bool cib_binds_address(const char *listener, const char *address);

enum cib_binding {
    BINDING_SERVED,
    BINDING_MISSED,
    BINDING_INDIRECT, /* it has only loopback addresses, which clients can reach only through another program
                       */
};

struct haproxy_clients;
enum cib_binding cib_binding_of(const xmlNode *vip, const struct haproxy_clients *clients);

/* Counts the VIPs that follow an HAProxy. */
struct cib_coverage {
    int served, missed;
};

struct cib_coverage cib_coverage_of(const xmlNode *proxy, const struct haproxy_clients *clients);

#endif
