/* neighbours.c - see neighbours.h. */
#include "cli/config/neighbours.h"

#include <ifaddrs.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "lib/clock.h"
#include "proto/guard/probe_frames.h"

enum { ANSWER_MS = 200, IPV4_OFFSET = 12 };

static bool is_in_network(const struct ifaddrs *own, const struct gate_address *address)
{
    bool is_ipv4 = guard_address_is_ipv4(address);
    size_t start =
        is_ipv4 ? offsetof(struct sockaddr_in, sin_addr) : offsetof(struct sockaddr_in6, sin6_addr);
    size_t skipped = is_ipv4 ? IPV4_OFFSET : 0;

    if (own->ifa_addr == NULL || own->ifa_netmask == NULL ||
        own->ifa_addr->sa_family != (is_ipv4 ? AF_INET : AF_INET6))
        return false;
    for (size_t i = 0; skipped + i < sizeof(address->bytes); i++)
        if (((((const uint8_t *)own->ifa_addr)[start + i] ^ address->bytes[skipped + i]) &
             ((const uint8_t *)own->ifa_netmask)[start + i]) != 0)
            return false;
    return true;
}

/* Returns 0 if there is none. */
static int interface_for(const struct gate_address *address)
{
    struct ifaddrs *all = NULL;
    int index = 0;

    if (getifaddrs(&all) != 0)
        return 0;
    for (const struct ifaddrs *own = all; own != NULL && index == 0; own = own->ifa_next)
        if (is_in_network(own, address))
            index = (int)if_nametoindex(own->ifa_name);
    freeifaddrs(all);
    return index;
}

static bool await_claim(int fd, const struct gate_address *address, uint8_t mac[6])
{
    const int64_t deadline = hf_boottime_ms() + ANSWER_MS;
    struct pollfd wanted = {.fd = fd, .events = POLLIN};

    for (int64_t left; (left = deadline - hf_boottime_ms()) > 0 && poll(&wanted, 1, (int)left) > 0;) {
        uint8_t frame[PROBE_ANSWER_MAX];
        ssize_t length = recv(fd, frame, sizeof(frame), MSG_DONTWAIT);
        struct gate_address claimed;

        if (length > 0 && probe_claim(frame, (size_t)length, &claimed, mac) &&
            guard_address_equal(&claimed, address))
            return true;
    }
    return false;
}

static bool send_probe(int fd, const struct gate_address *address)
{
    struct sockaddr_ll at = {.sll_family = AF_PACKET,
                             .sll_protocol = htons(guard_address_is_ipv4(address) ? ETH_P_ARP : ETH_P_IPV6),
                             .sll_ifindex = interface_for(address)};
    socklen_t size = sizeof(at);
    uint8_t frame[PROBE_ANSWER_MAX];

    return at.sll_ifindex != 0 && bind(fd, (struct sockaddr *)&at, size) == 0 &&
           getsockname(fd, (struct sockaddr *)&at, &size) == 0 && at.sll_hatype == ARPHRD_ETHER &&
           send(fd, frame, probe_question(address, at.sll_addr, frame), 0) > 0;
}

bool neighbour_answers(const struct gate_address *address, uint8_t mac[6])
{
    int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
    bool answers = fd >= 0 && send_probe(fd, address) && await_claim(fd, address, mac);

    if (fd >= 0)
        close(fd);
    return answers;
}
