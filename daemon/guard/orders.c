/* orders.c - see orders.h.  The file: a magic number, the boot id, the highest token, and the orders as the
 * frames of protocol.h in which they came. */
#include "daemon/guard/orders.h"

#include <endian.h>
#include <string.h>

#include "lib/wire.h"

static const uint32_t magic = 0x48464731; /* HFG1 */

void orders_clear(struct orders *orders)
{
    for (size_t i = 0; i < orders->vip_count; i++)
        free((void *)orders->vips[i].more);
    free(orders->wants);
    free(orders->vips);
    free(orders->tracks);
    free(orders->priorities);
    *orders = (struct orders){0};
}

static void orders_add_want(struct orders *orders, const struct guard_want *want)
{
    orders->wants = hf_realloc(orders->wants, orders->want_count + 1, sizeof(*want));
    orders->wants[orders->want_count++] = *want;
}

static void orders_add_vip(struct orders *orders, const struct vip_config *vip)
{
    struct vip_config *copy;

    if (orders->vip_count >= orders->vip_capacity) {
        orders->vip_capacity = 2 * orders->vip_count + 1;
        orders->vips = hf_realloc(orders->vips, orders->vip_capacity, sizeof(*vip));
    }
    copy = &orders->vips[orders->vip_count++];
    *copy = *vip;
    copy->more = vip_more_size(vip) == 0 ? NULL : hf_memdup(vip->more, vip_more_size(vip));
}

static void orders_add_track(struct orders *orders, const struct vip_order *track)
{
    hf_grow(&orders->tracks, &orders->track_capacity, orders->track_count + 1, sizeof(*track));
    orders->tracks[orders->track_count++] = *track;
}

static void orders_add_priority(struct orders *orders, const struct vip_priority *priority)
{
    hf_grow(&orders->priorities, &orders->priority_capacity, orders->priority_count + 1, sizeof(*priority));
    orders->priorities[orders->priority_count++] = *priority;
}

static void put_frame(struct hf_buf *buf, const struct guard_frame *frame)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error = guard_encode(frame, &bytes);

    if (error != NULL)
        abort(); /* it was accepted by guard_decode() */
    hf_put_bytes(buf, bytes.data, bytes.length);
}

void orders_put_head(struct hf_buf *buf, const uint8_t boot[ORDERS_BOOT_BYTES], uint64_t top)
{
    hf_put_u32(buf, magic);
    hf_buf_add(buf, boot, ORDERS_BOOT_BYTES);
    hf_put_u64(buf, top);
}

void orders_put_want(struct hf_buf *buf, const struct guard_want *want)
{
    put_frame(buf, &(struct guard_frame){.type = GUARD_WANT, .want = *want});
}

void orders_put_vip(struct hf_buf *buf, const struct vip_config *vip, struct vip_standing standing)
{
    size_t at = buf->length;
    uint32_t length = 0;

    hf_put_u32(buf, length);
    guard_encode_start(vip, standing, buf);
    length = htobe32((uint32_t)(buf->length - at - sizeof(length)));
    memcpy(buf->data + at, &length, sizeof(length));
}

void orders_put_track(struct hf_buf *buf, const struct vip_order *track)
{
    put_frame(buf, &(struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = *track});
}

void orders_put_priority(struct hf_buf *buf, const struct vip_priority *priority)
{
    put_frame(buf, &(struct guard_frame){.type = GUARD_VIP_PRIORITY, .vip_priority = *priority});
}

void orders_put_alive(struct hf_buf *buf, const struct guard_alive *alive)
{
    put_frame(buf, &(struct guard_frame){.type = GUARD_ALIVE, .alive = *alive});
}

void orders_put_alone(struct hf_buf *buf, const struct guard_alone *alone)
{
    put_frame(buf, &(struct guard_frame){.type = GUARD_ALONE, .alone = *alone});
}

static struct hf_error *take_order(struct orders *orders, const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_WANT:
        orders_add_want(orders, &frame->want);
        return NULL;
    case GUARD_VIP_START:
        orders_add_vip(orders, &frame->vip);
        return NULL;
    case GUARD_VIP_TRACK:
        orders_add_track(orders, &frame->vip_order);
        return NULL;
    case GUARD_VIP_PRIORITY:
        orders_add_priority(orders, &frame->vip_priority);
        return NULL;
    case GUARD_ALIVE:
        orders->alive = frame->alive;
        return NULL;
    case GUARD_ALONE:
        orders->alone = frame->alone;
        return NULL;
    default:
        return hf_error_new(HF_REFUSED, "a frame of type %u is not an order", (unsigned)frame->type);
    }
}

static struct hf_error *decode(const void *bytes, size_t length, const uint8_t boot[ORDERS_BOOT_BYTES],
                               struct orders *orders)
{
    struct hf_reader reader = hf_reader(bytes, length);
    uint8_t of_boot[ORDERS_BOOT_BYTES];
    struct hf_error *error = NULL;

    if (hf_get_u32(&reader) != magic)
        return hf_error_new(HF_REFUSED, "the guard's orders file has an unknown format or version");
    for (int i = 0; i < ORDERS_BOOT_BYTES; i++)
        of_boot[i] = hf_get_u8(&reader);
    if (!reader.failed && memcmp(of_boot, boot, ORDERS_BOOT_BYTES) != 0)
        return NULL;
    orders->top = hf_get_u64(&reader);
    while (error == NULL && !reader.failed && reader.left > 0) {
        struct guard_frame frame;
        size_t size;
        const void *part = hf_get_bytes(&reader, &size);

        if (reader.failed)
            break;
        error = guard_decode(part, size, &frame);
        if (error == NULL)
            error = take_order(orders, &frame);
    }
    if (error == NULL && !hf_reader_done(&reader))
        error = hf_error_new(HF_REFUSED, "the guard's orders file is truncated");
    return error;
}

struct hf_error *orders_decode(const void *bytes, size_t length, const uint8_t boot[ORDERS_BOOT_BYTES],
                               struct orders *orders)
{
    *orders = (struct orders){0};

    struct hf_error *error = decode(bytes, length, boot, orders);

    if (error != NULL)
        orders_clear(orders);
    return error;
}
