/* drill_ping.c - see drill_ping.h. */
#include "daemon/guardd/drill_ping.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <sched.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/clock.h"
#include "proto/guard/address.h"

enum { READS_AT_ONCE = 256, ECHO_SIZE = 8, ECHO_ID_AT = 4 };

union endpoint {
    struct sockaddr any;
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
};

struct pinger {
    int fd;
    bool ipv4;
    union endpoint to;
    uint8_t request[ECHO_SIZE];
};

/* The kernel fills in the checksum for IPv6. */
static struct pinger pinger_for(const struct gate_address *address)
{
    const uint16_t id = (uint16_t)(getpid() & 0x3fff);
    const uint16_t checksum = (uint16_t)(0xffff - (ICMP_ECHO << 8) - id);
    struct pinger pinger = {.ipv4 = guard_address_is_ipv4(address),
                            .request = {ICMP_ECHO, 0, checksum >> 8, checksum & 0xff, id >> 8, id & 0xff}};

    if (pinger.ipv4) {
        pinger.to.ipv4.sin_family = AF_INET;
        memcpy(&pinger.to.ipv4.sin_addr, &address->bytes[12], sizeof(pinger.to.ipv4.sin_addr));
    } else {
        pinger.to.ipv6.sin6_family = AF_INET6;
        memcpy(&pinger.to.ipv6.sin6_addr, address->bytes, sizeof(address->bytes));
        pinger.request[0] = ICMP6_ECHO_REQUEST;
    }
    pinger.fd = socket(pinger.to.any.sa_family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC,
                       pinger.ipv4 ? IPPROTO_ICMP : IPPROTO_ICMPV6);
    return pinger;
}

/* Returns false if no packet is waiting.  An IPv4 packet comes with its header. */
static bool pinger_receive(const struct pinger *pinger, int64_t silence_ms, struct drill_meter *meter)
{
    uint8_t packet[128] = {0};
    ssize_t length = recv(pinger->fd, packet, sizeof(packet), 0);
    const uint8_t *echo = packet + (pinger->ipv4 ? (packet[0] & 0xf) * 4 : 0);

    if (length >= echo - packet + ECHO_SIZE &&
        echo[0] == (pinger->ipv4 ? ICMP_ECHOREPLY : ICMP6_ECHO_REPLY) &&
        memcmp(echo + ECHO_ID_AT, pinger->request + ECHO_ID_AT, ECHO_SIZE - ECHO_ID_AT) == 0)
        drill_meter_echoed(meter, silence_ms * 1000, hf_boottime_ns() / 1000);
    return length >= 0;
}

/* The kernel uses a local address as the source for packets to that address. */
static bool pinger_is_local(const struct pinger *pinger)
{
    union endpoint self = {0}, to = pinger->to;
    socklen_t size = sizeof(self);
    int fd = socket(to.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool known = fd >= 0 && connect(fd, &to.any, sizeof(to)) == 0 && getsockname(fd, &self.any, &size) == 0;

    if (fd >= 0)
        close(fd);
    return known && (pinger->ipv4 ? self.ipv4.sin_addr.s_addr == to.ipv4.sin_addr.s_addr
                                  : IN6_ARE_ADDR_EQUAL(&self.ipv6.sin6_addr, &to.ipv6.sin6_addr));
}

struct hf_error *drill_ping(const struct gate_address *address, int64_t limit_ms, int64_t silence_ms,
                            struct drill_meter *meter)
{
    const struct pinger pinger = pinger_for(address);
    int64_t end = hf_monotonic_ms() + limit_ms;

    if (pinger.fd < 0)
        return hf_error_errno(errno, "cannot send pings");
    sched_setscheduler(0, SCHED_RR, &(struct sched_param){.sched_priority = 1});
    while (meter->successor_at == 0 && hf_monotonic_ms() < end) {
        /* A ping that has no route during the failover counts as unanswered. */
        sendto(pinger.fd, pinger.request, sizeof(pinger.request), 0, &pinger.to.any, sizeof(pinger.to));
        drill_meter_probed(meter, hf_boottime_ns() / 1000);
        hf_sleep_ms(1);
        for (int i = 0; i < READS_AT_ONCE && meter->successor_at == 0; i++)
            if (!pinger_receive(&pinger, silence_ms, meter))
                break;
    }
    meter->successor_is_observer = pinger_is_local(&pinger);
    close(pinger.fd);
    return NULL;
}
