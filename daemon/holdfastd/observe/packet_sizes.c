/* packet_sizes.c - see packet_sizes.h. */
#include "daemon/holdfastd/observe/packet_sizes.h"

#include <netdb.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/random.h"

/* Random loss would have to hit every large ping, and spare every small one. */
enum { PINGS = 8, WAIT_MS = 500, SMALL = 64, LARGEST = 65535 };

struct pinger {
    int fd;
    bool is_v6;
    uint16_t id;
    unsigned char *packet;
};

/* An echo message has the same layout in both families.  The kernel computes the checksum only for IPv6. */
static void pinger_send(const struct pinger *pinger, size_t size, bool is_large)
{
    struct icmphdr head = {.type = pinger->is_v6 ? ICMP6_ECHO_REQUEST : ICMP_ECHO,
                           .un.echo = {.id = pinger->id, .sequence = is_large}};
    uint32_t sum = (uint32_t)htons((uint16_t)(head.type << 8)) + head.un.echo.id + head.un.echo.sequence;

    sum = (sum & 0xffff) + (sum >> 16);
    head.checksum = (uint16_t) ~(sum + (sum >> 16));
    memset(pinger->packet, 0, size);
    memcpy(pinger->packet, &head, sizeof(head));
    send(pinger->fd, pinger->packet, size, MSG_DONTWAIT);
}

/* Counts the small replies and the large ones. */
static void pinger_receive(const struct pinger *pinger, int replies[2])
{
    ssize_t got = recv(pinger->fd, pinger->packet, LARGEST, MSG_DONTWAIT);
    size_t offset = pinger->is_v6 ? 0 : (size_t)(pinger->packet[0] & 0x0f) * 4;
    struct icmphdr head;

    if (got < (ssize_t)(offset + sizeof(head)))
        return;
    memcpy(&head, pinger->packet + offset, sizeof(head));
    if (head.type == (pinger->is_v6 ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY) && head.un.echo.id == pinger->id)
        replies[head.un.echo.sequence != 0]++;
}

static int pinger_mtu(const struct pinger *pinger)
{
    int mtu = 0;
    socklen_t length = sizeof(mtu);

    getsockopt(pinger->fd, pinger->is_v6 ? IPPROTO_IPV6 : IPPROTO_IP, pinger->is_v6 ? IPV6_MTU : IP_MTU, &mtu,
               &length);
    return mtu < LARGEST ? mtu : LARGEST;
}

static int pinger_compare(const struct pinger *pinger)
{
    int64_t until = hf_monotonic_ms() + WAIT_MS, left;
    int mtu = pinger_mtu(pinger), header = pinger->is_v6 ? 40 : 20, replies[2] = {0};

    if (mtu < header + SMALL)
        return 0;
    for (int i = 0; i < PINGS; i++) {
        pinger_send(pinger, (size_t)(mtu - header), true);
        pinger_send(pinger, SMALL, false);
    }
    while (replies[1] == 0 && (left = until - hf_monotonic_ms()) > 0)
        if (poll(&(struct pollfd){.fd = pinger->fd, .events = POLLIN}, 1, (int)left) > 0)
            pinger_receive(pinger, replies);
    return replies[0] == PINGS && replies[1] == 0 ? mtu : 0;
}

int packet_sizes_find_lost(const char *address)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_RAW, .ai_flags = AI_NUMERICHOST};
    HF_CLEANUP(hf_freep) unsigned char *packet = hf_calloc(1, LARGEST);
    struct pinger pinger = {.packet = packet};
    struct addrinfo *peer;
    int lost = 0;

    if (getaddrinfo(address, NULL, &hints, &peer) != 0)
        return 0;
    hf_random(&pinger.id, sizeof(pinger.id));
    pinger.is_v6 = peer->ai_family == AF_INET6;
    pinger.fd =
        socket(peer->ai_family, SOCK_RAW | SOCK_CLOEXEC, pinger.is_v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
    if (pinger.fd >= 0 && connect(pinger.fd, peer->ai_addr, peer->ai_addrlen) == 0)
        lost = pinger_compare(&pinger);
    if (pinger.fd >= 0)
        close(pinger.fd);
    freeaddrinfo(peer);
    return lost;
}
