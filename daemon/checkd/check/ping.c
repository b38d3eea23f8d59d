/* ping.c - the protocol of ping checks: one ICMP echo (RFC 792, RFC 4443). */
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <string.h>

#include "daemon/checkd/check/protocol.h"

enum { HEADER = 8 };

static const char payload[] = "holdfast";

static uint16_t checksum(const unsigned char *bytes, size_t length)
{
    uint32_t sum = 0;

    for (size_t i = 0; i < length; i++)
        sum += i % 2 == 0 ? (uint32_t)bytes[i] << 8 : bytes[i];
    while (sum > 0xffff)
        sum = (sum & 0xffff) + (sum >> 16);
    return (uint16_t)~sum;
}

/* The kernel computes the ICMPv6 checksum.  On a ping socket, it also replaces the identifier. */
static void ping_begin(struct protocol_state *dialogue)
{
    bool six = dialogue->at.family == AF_INET6;
    uint8_t high = (uint8_t)(dialogue->number >> 8), low = (uint8_t)dialogue->number;
    unsigned char packet[HEADER + sizeof(payload)] = {
        six ? ICMP6_ECHO_REQUEST : ICMP_ECHO, 0, 0, 0, high, low, high, low};
    uint16_t sum;

    memcpy(packet + HEADER, payload, sizeof(payload));
    sum = six ? 0 : checksum(packet, sizeof(packet));
    packet[2] = (uint8_t)(sum >> 8);
    packet[3] = (uint8_t)sum;
    hf_buf_add(&dialogue->out, packet, sizeof(packet));
}

static void ping_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    const unsigned char *packet = (const unsigned char *)bytes;
    bool six = dialogue->at.family == AF_INET6;

    if (length >= HEADER + sizeof(payload) && packet[0] == (six ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY) &&
        (packet[6] << 8 | packet[7]) == dialogue->number &&
        memcmp(packet + HEADER, payload, sizeof(payload)) == 0)
        protocol_good(dialogue);
}

const struct protocol ping_protocol = {ping_begin, ping_take, NULL};
