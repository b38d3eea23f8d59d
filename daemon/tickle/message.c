/* message.c - see message.h. */
#include "daemon/tickle/message.h"

enum { HEADER_BYTES = 1 + 16 + 4, TRAILER_BYTES = 2 + 2 + 1 /* the ports and the flags */ };

/* A client's IPv4 address is sent without the prefix that maps it into IPv6. */
static size_t client_bytes(const struct gate_address *vip)
{
    return guard_address_is_ipv4(vip) ? 4 : 16;
}

/* Returns a message that has room for this many more bytes. */
static struct hf_buf *outbox_reserve(struct tickle_outbox *outbox, size_t bytes)
{
    if (outbox->first == outbox->end ||
        outbox->messages[outbox->end - 1].length + bytes > TICKLE_MESSAGE_MAX) {
        hf_grow(&outbox->messages, &outbox->capacity, outbox->end + 1, sizeof(*outbox->messages));
        outbox->messages[outbox->end++] = (struct hf_buf){0};
    }
    outbox->total += bytes;
    return &outbox->messages[outbox->end - 1];
}

static struct hf_buf *section_begin(struct tickle_outbox *outbox, enum tickle_section_type type,
                                    const struct gate_address *vip, size_t length)
{
    struct hf_buf *message = outbox_reserve(outbox, HEADER_BYTES + length);

    hf_put_u8(message, (uint8_t)type);
    hf_buf_add(message, vip->bytes, sizeof(vip->bytes));
    hf_put_u32(message, (uint32_t)length);
    return message;
}

void tickle_outbox_put(struct tickle_outbox *outbox, enum tickle_section_type type,
                       const struct gate_address *vip)
{
    section_begin(outbox, type, vip, 0);
}

void tickle_outbox_put_connections(struct tickle_outbox *outbox, enum tickle_section_type type,
                                   const struct tickle_set *connections)
{
    for (size_t done = 0; done < connections->count;) {
        const struct gate_address *vip = &connections->items[done].vip;
        size_t size = client_bytes(vip), most = (TICKLE_MESSAGE_MAX - HEADER_BYTES) / (size + TRAILER_BYTES);
        size_t count = connections->count - done < most ? connections->count - done : most;
        struct hf_buf *message = section_begin(outbox, type, vip, count * (size + TRAILER_BYTES));

        for (; count > 0; count--) {
            const struct tickle_connection *connection = &connections->items[done++];

            hf_buf_add(message, connection->client.bytes + sizeof(connection->client) - size, size);
            hf_put_u16(message, connection->client_port);
            hf_put_u16(message, connection->vip_port);
            hf_put_u8(message, (uint8_t)connection->flags);
        }
    }
}

const struct hf_buf *tickle_outbox_peek(const struct tickle_outbox *outbox)
{
    return outbox->first < outbox->end ? &outbox->messages[outbox->first] : NULL;
}

void tickle_outbox_pop(struct tickle_outbox *outbox)
{
    hf_buf_free(&outbox->messages[outbox->first++]);
    if (outbox->first == outbox->end)
        outbox->first = outbox->end = 0;
}

void tickle_outbox_free(struct tickle_outbox *outbox)
{
    while (tickle_outbox_peek(outbox) != NULL)
        tickle_outbox_pop(outbox);
    free(HF_STEAL(outbox->messages));
    outbox->capacity = 0;
}

/* Overwrites the last `size' bytes of the address. */
static void address_read(struct hf_reader *reader, size_t size, struct gate_address *address)
{
    for (size_t i = sizeof(address->bytes) - size; i < sizeof(address->bytes); i++)
        address->bytes[i] = hf_get_u8(reader);
}

static bool connections_read(struct hf_reader body, uint32_t node, struct tickle_section *section)
{
    struct tickle_connection connection = {.vip = section->vip, .client = section->vip, .node = node};

    while (body.left > 0) {
        address_read(&body, client_bytes(&section->vip), &connection.client);
        connection.client_port = hf_get_u16(&body);
        connection.vip_port = hf_get_u16(&body);
        connection.flags = hf_get_u8(&body);
        if (body.failed || !tickle_connection_is_valid(&connection))
            return false;
        tickle_set_append(&section->connections, &connection);
    }
    tickle_set_sort(&section->connections);
    return true;
}

bool tickle_section_read(struct hf_reader *reader, uint32_t node, struct tickle_section *section)
{
    const void *body;
    size_t length;

    if (reader->failed || reader->left == 0)
        return false;
    section->connections.count = 0;
    section->type = hf_get_u8(reader);
    address_read(reader, sizeof(section->vip), &section->vip);
    body = hf_get_bytes(reader, &length);
    if (!reader->failed && (section->type == TICKLE_ADD || section->type == TICKLE_REMOVE))
        reader->failed = !connections_read(hf_reader(body, length), node, section);
    return !reader->failed;
}
