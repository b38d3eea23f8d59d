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

/* Each round uses another sequence number, in case one happens to be inside the client's window. */
static void put_tcp_header(const struct tickle_connection *connection, unsigned round, struct hf_buf *packet)
{
    hf_put_u16(packet, connection->vip_port);
    hf_put_u16(packet, connection->client_port);
    hf_put_u32(packet, (uint32_t)round << 30);
    hf_put_u32(packet, 0); /* acknowledgment number */
    hf_put_u8(packet, TCP_BYTES / 4 << 4);
    hf_put_u8(packet, FLAG_ACK);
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
