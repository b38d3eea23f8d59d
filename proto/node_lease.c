/* node_lease.c - see node_lease.h. */
#include "proto/node_lease.h"

#include <stdlib.h>

#include "lib/file.h"

static const uint32_t file_magic = 0x48464e31; /* HFN1 */

bool node_lease_admits(const struct node_lease *lease, const char *token, int64_t now)
{
    return lease->token != 0 && lease->token == strtoull(token, NULL, 10) && now < lease->valid_until;
}

static bool node_lease_get_bool(struct hf_reader *reader)
{
    uint8_t byte = hf_get_u8(reader);

    reader->failed = reader->failed || byte > 1;
    return byte == 1;
}

void node_lease_put_order(struct hf_buf *buf, const struct node_lease_order *order)
{
    hf_put_u32(buf, order->serial);
    hf_put_u32(buf, order->node);
    hf_put_u8(buf, order->wanted);
    hf_put_u8(buf, order->occupied);
    hf_put_u32(buf, order->pause_ms);
    hf_put_u32(buf, order->stop_ms);
}

struct node_lease_order node_lease_get_order(struct hf_reader *reader)
{
    struct node_lease_order order = {.serial = hf_get_u32(reader)};

    order.node = hf_get_u32(reader);
    order.wanted = node_lease_get_bool(reader);
    order.occupied = node_lease_get_bool(reader);
    order.pause_ms = hf_get_u32(reader);
    order.stop_ms = hf_get_u32(reader);
    return order;
}

void node_lease_put(struct hf_buf *buf, const struct node_lease *lease)
{
    node_lease_put_order(buf, &lease->order);
    hf_put_u64(buf, lease->token);
    hf_put_u64(buf, (uint64_t)lease->valid_until);
    hf_put_u64(buf, (uint64_t)lease->held_until);
    hf_put_u32(buf, lease->hold_ms);
    hf_put_u8(buf, lease->is_bound);
    hf_put_u8(buf, lease->is_settled);
    hf_put_u8(buf, lease->is_sufficient);
    hf_put_u8(buf, lease->is_impossible);
}

struct node_lease node_lease_get(struct hf_reader *reader)
{
    struct node_lease lease = {.order = node_lease_get_order(reader)};

    lease.token = hf_get_u64(reader);
    lease.valid_until = (int64_t)hf_get_u64(reader);
    lease.held_until = (int64_t)hf_get_u64(reader);
    lease.hold_ms = hf_get_u32(reader);
    lease.is_bound = node_lease_get_bool(reader);
    lease.is_settled = node_lease_get_bool(reader);
    lease.is_sufficient = node_lease_get_bool(reader);
    lease.is_impossible = node_lease_get_bool(reader);
    return lease;
}

void node_lease_encode_file(const struct node_lease *lease, struct hf_buf *buf)
{
    hf_put_u32(buf, file_magic);
    node_lease_put(buf, lease);
}

struct node_lease node_lease_decode_file(const void *bytes, size_t length)
{
    struct hf_reader reader = hf_reader(bytes, length);
    bool is_ours = hf_get_u32(&reader) == file_magic;
    struct node_lease lease = node_lease_get(&reader);

    return is_ours && hf_reader_done(&reader) ? lease : (struct node_lease){0};
}

struct node_lease node_lease_read(void)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    if (hf_read_file(NODE_LEASE_FILE, NODE_LEASE_FILE_MAX, &bytes) != 0)
        return (struct node_lease){0};
    return node_lease_decode_file(bytes.data, bytes.length);
}
