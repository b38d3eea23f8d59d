/* local_address.c - see local_address.h. */
#include "lib/local_address.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <string.h>

bool hf_is_local_address(const char *address)
{
    struct ifaddrs *all = NULL;
    char text[INET6_ADDRSTRLEN];
    bool found = false;

    if (getifaddrs(&all) != 0)
        return false;
    for (const struct ifaddrs *at = all; at != NULL && !found; at = at->ifa_next) {
        socklen_t length = at->ifa_addr == NULL                  ? 0
                           : at->ifa_addr->sa_family == AF_INET  ? sizeof(struct sockaddr_in)
                           : at->ifa_addr->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6)
                                                                 : 0;

        found = length > 0 &&
                getnameinfo(at->ifa_addr, length, text, sizeof(text), NULL, 0, NI_NUMERICHOST) == 0 &&
                strcmp(text, address) == 0;
    }
    freeifaddrs(all);
    return found;
}
