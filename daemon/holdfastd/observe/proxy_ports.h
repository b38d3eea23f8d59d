/* proxy_ports.h - finds the TCP ports on which this machine's HAProxy and nginx processes listen. */
#ifndef HF_HOLDFASTD_OBSERVE_PROXY_PORTS_H
#define HF_HOLDFASTD_OBSERVE_PROXY_PORTS_H

#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>

enum { PROXY_PORTS_MAX = 64 };

struct proxy_port {
    int family;
    union {
        struct in_addr v4;
        struct in6_addr v6;
        uint32_t words[4];
    } address; /* all zeros for a wildcard */
    uint16_t port;
};

struct proxy_ports {
    struct proxy_port item[PROXY_PORTS_MAX];
    size_t count;
};

/* Reads all of /proc, so it is too slow to call in normal operation. */
void proxy_ports_find(struct proxy_ports *ports);

#endif
