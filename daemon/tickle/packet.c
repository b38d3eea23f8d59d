/* packet.c - see packet.h. */
#include "daemon/tickle/packet.h"

#include "lib/wire.h"

enum {
    IPV4_BYTES = 20,
    TCP_BYTES = 20,
    TCP_CHECKSUM_AT = 16,
    PROTOCOL_TCP = 6,
    HOP_LIMIT = 64,
    DONT_FRAGMENT = 0x4000,
    FLAG_SYN = 0x02,
    FLAG_ACK = 0x10,
    WINDOW = 1024,
};

static void put_ipv4_header(const struct tickle_connection *connection, struct hf_buf *packet)
{
    hf_put_u16(packet, 0x4500); /* version, header length and type of service */
    hf_put_u16(packet, IPV4_BYTES + TCP_BYTES);
    hf_put_u16(packet, 0); /* identification */
    hf_put_u16(packet, DONT_FRAGMENT);
    hf_put_u8(packet, HOP_LIMIT);
    hf_put_u8(packet, PROTOCOL_TCP);
    hf_put_u16(packet, 0); /* checksum */
    hf_buf_add(packet, &connection->vip.bytes[12], 4);
    hf_buf_add(packet, &connection->client.bytes[12], 4);
}

static void put_ipv6_header(const struct tickle_connection *connection, struct hf_buf *packet)
{
    hf_put_u32(packet, 0x60000000); /* version, traffic class and flow label */
    hf_put_u16(packet, TCP_BYTES);
    hf_put_u8(packet, PROTOCOL_TCP);
    hf_put_u8(packet, HOP_LIMIT);
    hf_buf_add(packet, connection->vip.bytes, 16);
    hf_buf_add(packet, connection->client.bytes, 16);
}

/* A client answers a SYN-ACK like a plain ACK (RFC 5961, 4.2), but Linux's connection tracking treats the two
 * differently.
 *
 * A plain ACK may be dropped by the client's firewall, because it is outside the window.  On this node, it
 * creates an entry in the wrong direction.  That entry exempts the answer from NAT, although the server
 * behind the NAT may still have the connection.  It also makes a new connection from the same port invalid
 * for some seconds.
 *
 * One round still uses a plain ACK, for firewalls that drop an unexpected SYN-ACK or an answer without an
 * entry, and for clients that limit their answers to SYNs. */
static bool needs_syn(const struct tickle_connection *connection, unsigned round)
{
    return (connection->flags & TICKLE_TRANSLATED) != 0 || round != 1;
}

/* Each round uses another sequence number, in case one happens to be inside the client's window. */
static void put_tcp_header(const struct tickle_connection *connection, unsigned round, struct hf_buf *packet)
{
    hf_put_u16(packet, connection->vip_port);
    hf_put_u16(packet, connection->client_port);
    hf_put_u32(packet, (uint32_t)round << 30);
    hf_put_u32(packet, 0); /* acknowledgment number */
    hf_put_u8(packet, TCP_BYTES / 4 << 4);
    hf_put_u8(packet, needs_syn(connection, round) ? FLAG_SYN | FLAG_ACK : FLAG_ACK);
    hf_put_u16(packet, WINDOW);
    hf_put_u32(packet, 0); /* checksum and urgent pointer */
}

void tickle_packet_build(const struct tickle_connection *connection, unsigned round, struct hf_buf *packet)
{
    bool ipv4 = guard_address_is_ipv4(&connection->vip);
    uint32_t sum = PROTOCOL_TCP + TCP_BYTES;
    uint8_t *tcp;

    (ipv4 ? put_ipv4_header : put_ipv6_header)(connection, packet);
    put_tcp_header(connection, round, packet);
    tcp = (uint8_t *)packet->data + packet->length - TCP_BYTES;
    /* Both IP headers end with the two addresses, which the checksum also covers. */
    for (const uint8_t *at = tcp - (ipv4 ? 8 : 32); at < tcp + TCP_BYTES; at += 2)
        sum += (uint32_t)(at[0] << 8 | at[1]);
    while (sum > 0xffff)
        sum = (sum & 0xffff) + (sum >> 16);
    tcp[TCP_CHECKSUM_AT] = (uint8_t)(~sum >> 8);
    tcp[TCP_CHECKSUM_AT + 1] = (uint8_t)~sum;
}
