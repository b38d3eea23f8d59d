/* probe_frames.c - see probe_frames.h. */
#include "proto/guard/probe_frames.h"

#include <net/ethernet.h>
#include <string.h>

/* Offsets in a frame. */
enum {
    ETHERNET = 14,
    ARP_SENDER_MAC = ETHERNET + 8,
    ARP_SENDER = ETHERNET + 14,
    ARP_TARGET = ETHERNET + 24,
    ARP_END = ETHERNET + 28,
    IPV6_NEXT = ETHERNET + 6,
    ND_TYPE = ETHERNET + 40,
    ND_TARGET = ND_TYPE + 8,
    ND_END = ND_TARGET + 16,
};
enum { ICMPV6 = 58, SOLICITATION = 135, ADVERTISEMENT = 136 };

static size_t arp_probe(const struct gate_address *address, const uint8_t mac[6], uint8_t *frame)
{
    static const uint8_t head[] = {8, 6, 0, 1, 8, 0, 6, 4, 0, 1};

    memset(frame, 0xff, 6);
    memcpy(frame + 12, head, sizeof(head));
    memcpy(frame + ARP_SENDER_MAC, mac, 6);
    memcpy(frame + ARP_TARGET, &address->bytes[12], 4);
    return ARP_END;
}

/* RFC 1071, over the pseudo-header of RFC 8200 8.1, too. */
static uint16_t checksum(const uint8_t *frame)
{
    uint32_t sum = ICMPV6 + (ND_END - ND_TYPE);

    for (int i = ETHERNET + 8; i < ND_END; i += 2)
        sum += (uint32_t)(frame[i] << 8 | frame[i + 1]);
    while (sum >> 16 != 0)
        sum = (sum & 0xffff) + (sum >> 16);
    return (uint16_t)~sum;
}

static size_t nd_probe(const struct gate_address *address, uint8_t *frame)
{
    static const uint8_t type[] = {0x86, 0xdd, 0x60};
    static const uint8_t group[13] = {0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff};
    uint16_t sum;

    frame[0] = frame[1] = 0x33;
    frame[2] = 0xff;
    memcpy(frame + 3, &address->bytes[13], 3);
    memcpy(frame + 12, type, sizeof(type));
    frame[ETHERNET + 5] = ND_END - ND_TYPE;
    frame[IPV6_NEXT] = ICMPV6;
    frame[ETHERNET + 7] = 255;
    memcpy(frame + ETHERNET + 24, group, sizeof(group));
    memcpy(frame + ETHERNET + 37, &address->bytes[13], 3);
    frame[ND_TYPE] = SOLICITATION;
    memcpy(frame + ND_TARGET, address->bytes, 16);
    sum = checksum(frame);
    frame[ND_TYPE + 2] = (uint8_t)(sum >> 8);
    frame[ND_TYPE + 3] = (uint8_t)sum;
    return ND_END;
}

size_t probe_question(const struct gate_address *address, const uint8_t mac[6], uint8_t *frame)
{
    memset(frame, 0, PROBE_ANSWER_MAX);
    memcpy(frame + 6, mac, 6);
    return guard_address_is_ipv4(address) ? arp_probe(address, mac, frame) : nd_probe(address, frame);
}

bool probe_claim(const uint8_t *frame, size_t length, struct gate_address *address, uint8_t mac[6])
{
    uint16_t type = length < ETHERNET ? 0 : (uint16_t)(frame[12] << 8 | frame[13]);

    if (type == ETHERTYPE_ARP && length >= ARP_END) {
        *address = (struct gate_address){.bytes = {[10] = 0xff, [11] = 0xff}};
        memcpy(&address->bytes[12], frame + ARP_SENDER, 4);
        memcpy(mac, frame + ARP_SENDER_MAC, 6);
        return true;
    }
    if (type != ETHERTYPE_IPV6 || length < ND_END || frame[IPV6_NEXT] != ICMPV6 ||
        frame[ND_TYPE] != ADVERTISEMENT)
        return false;
    memcpy(address->bytes, frame + ND_TARGET, 16);
    memcpy(mac, frame + 6, 6);
    return true;
}
