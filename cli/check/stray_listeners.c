/* stray_listeners.c - see stray_listeners.h. */
#include "cli/check/stray_listeners.h"

#include <ifaddrs.h>
#include <libxml/hash.h>
#include <netdb.h>
#include <string.h>

#include "cli/config/addresses.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"

#define SEPARATORS " ,"
#define MAPPED "::ffff:" /* an IPv4 address follows */

static bool is_local(const struct ifaddrs *list, const char *listener)
{
    for (const struct ifaddrs *each = list; each != NULL; each = each->ifa_next) {
        char text[NI_MAXHOST];

        if (each->ifa_addr == NULL ||
            getnameinfo(each->ifa_addr,
                        each->ifa_addr->sa_family == AF_INET ? sizeof(struct sockaddr_in)
                                                             : sizeof(struct sockaddr_in6),
                        text, sizeof(text), NULL, 0, NI_NUMERICHOST) != 0)
            continue;
        text[strcspn(text, "%")] = '\0';
        if (cib_binds_address(listener, text))
            return true;
    }
    return false;
}

static bool is_of_resource(const struct addresses *addresses, const char *listener)
{
    const char *word = cib_listener_skip_prefix(listener), *host = word + (*word == '[');
    HF_CLEANUP(hf_freep) char *address = hf_strndup(host, (size_t)(strrchr(listener, ':') - host));
    bool is_mapped = strncasecmp(address, MAPPED, strlen(MAPPED)) == 0 && strchr(address, '.') != NULL;

    address[strcspn(address, "]")] = '\0';
    return addresses_owner(addresses, address + (is_mapped ? strlen(MAPPED) : 0), NULL) != NULL;
}

char *stray_listener_find(const char *listeners, const xmlNode *cib)
{
    HF_CLEANUP(addresses_freep) struct addresses *addresses = addresses_new(cib_section(cib, "resources"));
    HF_CLEANUP(hf_freep) char *first = hf_strdup(listeners), *second = hf_strdup(listeners);
    struct ifaddrs *interfaces;
    xmlHashTable *served; /* by ":PORT" */
    char *found = NULL;

    if (getifaddrs(&interfaces) != 0)
        return NULL;
    served = xmlHashCreate(0);
    for (char *rest = first, *word; (word = strsep(&rest, SEPARATORS)) != NULL;)
        if (strchr(word, ':') != NULL && (!cib_listener_is_specific(word) ||
                                          is_of_resource(addresses, word) || is_local(interfaces, word)))
            xmlHashAddEntry(served, (const xmlChar *)strrchr(word, ':'), served);
    for (char *rest = second, *word; found == NULL && (word = strsep(&rest, SEPARATORS)) != NULL;)
        if (strchr(word, ':') != NULL && xmlHashLookup(served, (const xmlChar *)strrchr(word, ':')) == NULL)
            found = hf_strdup(word);
    xmlHashFree(served, NULL);
    freeifaddrs(interfaces);
    return found;
}
