/* vip_probe.c - see vip_probe.h. */
#include "daemon/holdfastd/observe/vip_probe.h"

#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/holdfastd/observe/proxy_ports.h"
#include "lib/alloc.h"
#include "proto/facts/facts.h"

enum { CONNECT_MS = 500 };

/* An IPv6 wildcard may accept IPv4 too. If it does not, its port only adds one more refusal. */
static bool listens_on(const struct proxy_port *port, const struct sockaddr *vip)
{
    static const struct proxy_port wildcard;

    if (memcmp(port->address.words, wildcard.address.words, sizeof(wildcard.address.words)) == 0)
        return port->family == vip->sa_family || port->family == AF_INET6;
    if (port->family != vip->sa_family)
        return false;
    if (port->family == AF_INET)
        return port->address.v4.s_addr == ((const struct sockaddr_in *)vip)->sin_addr.s_addr;
    return IN6_ARE_ADDR_EQUAL(&port->address.v6, &((const struct sockaddr_in6 *)vip)->sin6_addr);
}

static bool refuses(const struct addrinfo *vip, uint16_t port)
{
    const struct timeval limit = {.tv_usec = CONNECT_MS * 1000L};
    int fd = socket(vip->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool refused;

    if (fd < 0)
        return false;
    if (vip->ai_family == AF_INET)
        ((struct sockaddr_in *)vip->ai_addr)->sin_port = htons(port);
    else
        ((struct sockaddr_in6 *)vip->ai_addr)->sin6_port = htons(port);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
    refused = connect(fd, vip->ai_addr, vip->ai_addrlen) != 0 && errno == ECONNREFUSED;
    close(fd);
    return refused;
}

/* Returns the first port if there are ports and all of them are refused, and 0 otherwise. */
static uint16_t refused_port(const struct addrinfo *vip, const struct proxy_ports *ports)
{
    uint16_t first = 0;

    for (const struct proxy_port *port = ports->item; port < ports->item + ports->count; port++) {
        if (!listens_on(port, vip->ai_addr))
            continue;
        if (!refuses(vip, port->port))
            return 0;
        first = first == 0 ? port->port : first;
    }
    return first;
}

static void probe_vip(const char *id, const char *address, const struct proxy_ports *ports,
                      struct hf_buf *facts)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICHOST};
    struct addrinfo *vip;
    uint16_t port;

    if (getaddrinfo(address, NULL, &hints, &vip) != 0)
        return;
    port = refused_port(vip, ports);
    freeaddrinfo(vip);
    if (port != 0)
        FACT_WRITE(facts, FACT_VIP_REFUSES, id, FACT_NUMBER(port));
}

void vip_probe_run(const char *targets, struct hf_buf *facts)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(targets);
    struct proxy_ports ports;
    char *rest = copy;

    proxy_ports_find(&ports);
    for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *id = strsep(&line, " ");

        if (line != NULL)
            probe_vip(id, line, &ports, facts);
    }
}
