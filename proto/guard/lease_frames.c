/* lease_frames.c - see lease_frames.h. */
#include "proto/guard/lease_frames.h"

#include "proto/guard/protocol.h"

const char *lease_frame_fault(const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_SET_LEASE:
        if ((unsigned)frame->lease_order.step > GUARD_LEASE_FINISH)
            return "the step of a lease change must be 0 to 4";
        return frame->lease_order.lease_ms >= GUARD_LEASE_MIN_MS &&
                       frame->lease_order.lease_ms <= GUARD_LEASE_MAX_MS
                   ? NULL
                   : "a lease must be 100 ms to 60 s";
    case GUARD_DRILL:
        return guard_name_ok(frame->drill.vip) ? NULL : "a VIP's id has to be " GUARD_NAME_RULE;
    case GUARD_DELAYS:
        return frame->delays.count <= GUARD_DELAYS_MAX ? NULL : "a frame can have at most 64 delays";
    case GUARD_SET_NODE_LEASE:
        return frame->node_order.node != 0 ? NULL : "a node lease needs the node's id";
    default:
        return NULL;
    }
}

void lease_frame_put(struct hf_buf *buf, const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_SET_LEASE:
        hf_put_u32(buf, frame->serial);
        hf_put_u8(buf, (uint8_t)frame->lease_order.step);
        hf_put_u32(buf, frame->lease_order.lease_ms);
        break;
    case GUARD_DRILL:
        hf_put_u32(buf, frame->serial);
        hf_put_string(buf, frame->drill.vip);
        hf_put_u8(buf, frame->drill.close_gate);
        break;
    case GUARD_LEASE:
        hf_put_u32(buf, frame->lease.lease_ms);
        hf_put_u32(buf, frame->lease.longest_ms);
        break;
    case GUARD_DELAYS:
        hf_put_u8(buf, frame->delays.count);
        for (unsigned i = 0; i < frame->delays.count; i++) {
            hf_put_u8(buf, frame->delays.items[i].kind);
            hf_put_u32(buf, frame->delays.items[i].ms);
            hf_put_u32(buf, frame->delays.items[i].times);
        }
        break;
    case GUARD_SET_NODE_LEASE:
        node_lease_put_order(buf, &frame->node_order);
        break;
    case GUARD_NODE_LEASE:
        node_lease_put(buf, &frame->node_lease);
        break;
    default:
        break;
    }
}

bool lease_frame_get(struct hf_reader *reader, struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_SET_LEASE:
        frame->serial = hf_get_u32(reader);
        frame->lease_order.step = (enum guard_lease_step)hf_get_u8(reader);
        frame->lease_order.lease_ms = hf_get_u32(reader);
        return true;
    case GUARD_DRILL:
        frame->serial = hf_get_u32(reader);
        guard_get_text(reader, frame->drill.vip, sizeof(frame->drill.vip));
        frame->drill.close_gate = guard_get_bool(reader);
        return true;
    case GUARD_LEASE:
        frame->lease.lease_ms = hf_get_u32(reader);
        frame->lease.longest_ms = hf_get_u32(reader);
        return true;
    case GUARD_DELAYS:
        frame->delays.count = hf_get_u8(reader);
        for (unsigned i = 0; i < frame->delays.count && i < GUARD_DELAYS_MAX; i++) {
            frame->delays.items[i].kind = hf_get_u8(reader);
            frame->delays.items[i].ms = hf_get_u32(reader);
            frame->delays.items[i].times = hf_get_u32(reader);
        }
        return true;
    case GUARD_SET_NODE_LEASE:
        frame->node_order = node_lease_get_order(reader);
        return true;
    case GUARD_NODE_LEASE:
        frame->node_lease = node_lease_get(reader);
        return true;
    default:
        return false;
    }
}
