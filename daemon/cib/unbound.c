/* unbound.c - see unbound.h. */
#include "daemon/cib/unbound.h"

#include <arpa/inet.h>
#include <libxml/hash.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "proto/haproxy/listeners.h"

#define SEPARATORS " \t\n,"

/* An IPv4 address is mapped into IPv6. */
static bool read_address(const char *text, size_t length, struct in6_addr *address)
{
    HF_CLEANUP(hf_freep)
    char *copy = hf_asprintf("%s%.*s", memchr(text, ':', length) != NULL ? "" : "::ffff:", (int)length, text);

    return inet_pton(AF_INET6, copy, address) == 1;
}

const char *cib_listener_skip_prefix(const char *listener)
{
    const char *at = strchr(listener, '@');

    return at != NULL ? at + 1 : listener + strspn(listener, "\"'");
}

static bool read_listener(const char *listener, struct in6_addr *address)
{
    const char *word = cib_listener_skip_prefix(listener), *port = strrchr(word, ':');
    size_t brackets = *word == '[' ? 2 : 0;

    return port != NULL && (size_t)(port - word) >= brackets &&
           read_address(word + brackets / 2, (size_t)(port - word) - brackets, address);
}

bool cib_binds_address(const char *listener, const char *address)
{
    struct in6_addr bound, wanted;

    return read_listener(listener, &bound) && read_address(address, strcspn(address, "/"), &wanted) &&
           IN6_ARE_ADDR_EQUAL(&bound, &wanted);
}

enum { IPV4_AT = 12 };

static bool is_loopback(const char *listener)
{
    struct in6_addr address;

    return read_listener(listener, &address) &&
           (IN6_IS_ADDR_V4MAPPED(&address) ? address.s6_addr[IPV4_AT] == IN_LOOPBACKNET
                                           : IN6_IS_ADDR_LOOPBACK(&address));
}

bool cib_listener_is_specific(const char *listener)
{
    struct in6_addr address;

    if (!read_listener(listener, &address))
        return false;
    if (IN6_IS_ADDR_V4MAPPED(&address))
        return address.s6_addr[IPV4_AT] != 0 && address.s6_addr[IPV4_AT] != IN_LOOPBACKNET;
    return !IN6_IS_ADDR_UNSPECIFIED(&address) && !IN6_IS_ADDR_LOOPBACK(&address);
}

static bool is_ipv4_wildcard(const char *listener)
{
    return strncmp(listener, "*:", 2) == 0 || strncmp(listener, "0.0.0.0:", strlen("0.0.0.0:")) == 0 ||
           strrchr(listener, ':') == listener;
}

static bool may_accept(const char *listener, const char *address)
{
    if (strncmp(listener, HAPROXY_ANY_IPV6, strlen(HAPROXY_ANY_IPV6)) == 0)
        return strchr(address, ':') != NULL;
    if (is_ipv4_wildcard(listener))
        return strchr(address, ':') == NULL;
    return cib_binds_address(listener, address) || !cib_listener_is_specific(listener);
}

/* Each is ":PORT" or ":FIRST-LAST". */
static bool ports_cover(const char *ports, const char *other)
{
    const char *last = strchr(ports, '-'), *other_last = strchr(other, '-');

    if (last == NULL)
        return strcmp(ports, other) == 0;
    return strtol(ports + 1, NULL, 10) <= strtol(other + 1, NULL, 10) &&
           strtol((other_last != NULL ? other_last : other) + 1, NULL, 10) <= strtol(last + 1, NULL, 10);
}

bool cib_listener_covers(const char *listener, const char *other)
{
    const char *port = strrchr(listener, ':'), *other_port = strrchr(other, ':');
    struct in6_addr address, other_address;

    if (port == NULL || other_port == NULL || !ports_cover(port, other_port))
        return strcmp(listener, other) == 0;
    if (is_ipv4_wildcard(listener))
        return is_ipv4_wildcard(other) || (read_listener(other, &address) && IN6_IS_ADDR_V4MAPPED(&address));
    if (!read_listener(listener, &address))
        return strcmp(listener, other) == 0;
    return IN6_IS_ADDR_UNSPECIFIED(&address) ||
           (read_listener(other, &other_address) && IN6_ARE_ADDR_EQUAL(&address, &other_address));
}

static bool may_serve(const char *listener, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(vip, "ip"));

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;)
        if (*word != '\0' && may_accept(listener, word))
            return true;
    return list == NULL;
}

static bool are_local(const char *listeners)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);
    bool has_any = false;

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;) {
        if (*word != '\0' && !is_loopback(word))
            return false;
        has_any = has_any || *word != '\0';
    }
    return has_any;
}

bool cib_listeners_miss(const char *listeners, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);
    bool has_any = false;

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;) {
        if (*word == '\0' || is_loopback(word))
            continue;
        if (may_serve(word, vip))
            return false;
        has_any = true;
    }
    return has_any;
}

bool cib_listeners_name(const char *listeners, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;)
        if (cib_listener_is_specific(word) && may_serve(word, vip))
            return true;
    return false;
}

bool cib_listeners_may_serve(const char *listeners, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;)
        if (*word != '\0' && may_serve(word, vip))
            return true;
    return *listeners == '\0';
}

enum cib_binding cib_binding_of(const xmlNode *vip, const struct haproxy_clients *clients)
{
    const char *listeners = hf_buf_text(&clients->listeners);

    if (*listeners != '\0' ? cib_listeners_miss(listeners, vip) : clients->left_out > 0)
        return BINDING_MISSED;
    return are_local(listeners) ? BINDING_INDIRECT : BINDING_SERVED;
}

bool cib_is_unbound(const xmlNode *vip, const xmlNode *proxy)
{
    return cib_parameter(proxy, "servers") != NULL && cib_listeners_miss(cib_parameter(proxy, "bind"), vip);
}

bool cib_binds_port(const xmlNode *proxy, const char *port)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(proxy, "bind"));

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;)
        if (strchr(word, ':') != NULL && strcmp(strrchr(word, ':') + 1, port) == 0)
            return cib_parameter(proxy, "servers") != NULL;
    return false;
}

/* --- the pairs --- */

static bool is_own(const xmlNode *primitive, const char *type)
{
    return strcmp(hf_xml_get_or(primitive, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(primitive, "type", ""), type) == 0;
}

xmlHashTable *cib_index_own_clones(const xmlNode *cib, const char *type)
{
    xmlHashTable *index = xmlHashCreate(0);

    HF_XML_EACH (clone, cib_section(cib, "resources"), "clone")
        if (is_own(hf_xml_child(clone, "primitive"), type))
            xmlHashAddEntry(index, (const xmlChar *)hf_xml_get_or(clone, "id", ""),
                            hf_xml_child(clone, "primitive"));
    return index;
}

void cib_each_followed_proxy(const xmlNode *cib, cib_proxy_visitor *visit, void *context)
{
    xmlHashTable *vips = cib_index_own_clones(cib, "VIP"), *proxies = cib_index_own_clones(cib, "haproxy");

    HF_XML_EACH (colocation, cib_section(cib, "constraints"), "rsc_colocation") {
        const xmlNode *vip = xmlHashLookup(vips, (const xmlChar *)hf_xml_get_or(colocation, "rsc", ""));
        const xmlNode *proxy =
            xmlHashLookup(proxies, (const xmlChar *)hf_xml_get_or(colocation, "with-rsc", ""));

        if (vip != NULL && proxy != NULL && *hf_xml_get_or(colocation, "score", "") != '-')
            visit(context, vip, proxy);
    }
    xmlHashFree(vips, NULL);
    xmlHashFree(proxies, NULL);
}

struct counting {
    const xmlNode *proxy;
    const struct haproxy_clients *clients;
    struct cib_coverage coverage;
};

static void count_vip(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    struct counting *counting = context;
    enum cib_binding binding;

    if (proxy != counting->proxy)
        return;
    binding = cib_binding_of(vip, counting->clients);
    counting->coverage.served += binding == BINDING_SERVED;
    counting->coverage.missed += binding == BINDING_MISSED;
}

struct cib_coverage cib_coverage_of(const xmlNode *proxy, const struct haproxy_clients *clients)
{
    struct counting counting = {proxy, clients, {0}};

    cib_each_followed_proxy(proxy, count_vip, &counting);
    return counting.coverage;
}
