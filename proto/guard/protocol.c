/* protocol.c - frames of the guard's socket; see protocol.h. */
#include "proto/guard/protocol.h"

#include <assert.h>
#include <net/if.h>
#include <string.h>

#include "lib/wire.h"

static_assert(GUARD_INTERFACE_MAX == IF_NAMESIZE - 1, "an interface's name has its size from the kernel");

void guard_copy(char *to, size_t size, const char *text)
{
    size_t length = strlen(text);

    if (length >= size) {
        length = size - 1;
        /* Not in the middle of a character. */
        while (length > 0 && ((unsigned char)text[length] & 0xc0) == 0x80)
            length--;
    }
    memcpy(to, text, length);
    to[length] = '\0';
}

/* --- what is acceptable --- */

bool guard_is_agents_order(enum guard_frame_type type)
{
    return (type >= GUARD_VIP_START && type <= GUARD_VIP_TRACK) || type == GUARD_SET_LEASE ||
           type == GUARD_DRILL || type == GUARD_STEP_RESULT;
}

static const char *want_fault(const struct guard_want *want)
{
    return guard_name_ok(want->lock) ? NULL : "a lock's name has to be " GUARD_NAME_RULE;
}

static const char *gated_fault(const struct guard_address *gated)
{
    if (!guard_name_ok(gated->id))
        return "a VIP's id has to be " GUARD_NAME_RULE;
    if (!guard_name_ok(gated->lock))
        return "a VIP needs the name of a lock, " GUARD_NAME_RULE;
    if (!guard_interface_ok(gated->interface))
        return "a VIP needs the name of a network interface, 1 to 15 printable characters without / and :";
    if (gated->prefix > (guard_address_is_ipv4(&gated->address) ? 32 : 128))
        return "a VIP's prefix must be 0 to 32 bits for IPv4, 0 to 128 for IPv6";
    if ((gated->flags & ~GUARD_ADDRESS_FLAGS) != 0)
        return "a VIP has an unknown flag";
    return NULL;
}

static const char *state_fault(const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_VIP_STATE:
        return vip_state_fault(&frame->vip_state);
    case GUARD_FITNESS:
        return guard_name_ok(frame->fitness.id) ? NULL : "a VIP's id has to be " GUARD_NAME_RULE;
    case GUARD_FAULTS:
        return guard_name_ok(frame->faults.id) ? NULL : "a VIP's id has to be " GUARD_NAME_RULE;
    case GUARD_LOWERED:
        if (frame->lowered.track[0] != '\0' && !guard_name_ok(frame->lowered.track))
            return "a tracked item's name has to be " GUARD_NAME_RULE;
        return guard_name_ok(frame->lowered.id) ? NULL : "a VIP's id has to be " GUARD_NAME_RULE;
    case GUARD_FAILOVER:
        return guard_name_ok(frame->failover.id) ? NULL : "a VIP's id has to be " GUARD_NAME_RULE;
    case GUARD_LOCK:
        if ((unsigned)frame->lock.state > LEASE_CLOSING)
            return "a lock's state must be 0 to 4";
        if (frame->lock.holder[0] != '\0' && !guard_name_ok(frame->lock.holder))
            return "a lock's holder has to be " GUARD_NAME_RULE;
        return want_fault(&frame->lock.want);
    case GUARD_TIMES:
        for (unsigned i = 0; i < frame->times.count; i++)
            if (!guard_name_ok(frame->times.items[i].lock))
                return "a lock's name has to be " GUARD_NAME_RULE;
        return NULL;
    case GUARD_ADDRESS:
        return gated_fault(&frame->address);
    case GUARD_SERVER:
        return frame->server.index < GUARD_SERVERS_MAX ? NULL : "a server's number must be 0 to 8";
    case GUARD_LINK_FAULT:
        return frame->link_fault.server < GUARD_SERVERS_MAX ? NULL : "a server's number must be 0 to 8";
    case GUARD_PATH:
        return frame->path.server < GUARD_SERVERS_MAX ? NULL : "a server's number must be 0 to 8";
    case GUARD_WATCHDOG:
        return (unsigned)frame->watchdog.mode <= GUARD_WATCHDOG_STARVED ? NULL
                                                                        : "a watchdog's mode must be 0 to 4";
    default:
        return lease_frame_fault(frame);
    }
}

/* Frames about VIPs, then news. */
static const char *vip_frame_fault(const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_VIP_START:
        return vip_config_fault(&frame->vip);
    case GUARD_VIP_PRIORITY:
        if (!guard_name_ok(frame->vip_priority.id))
            return "a VIP's id has to be " GUARD_NAME_RULE;
        if (frame->vip_priority.priority > 254 || frame->vip_priority.rank > 31)
            return "a VIP's priority must be 0 to 254, and its rank 0 to 31";
        return NULL;
    case GUARD_REVOKE:
        return guard_name_ok(frame->revoke.node) ? NULL : "a node's name has to be " GUARD_NAME_RULE;
    case GUARD_HINT:
        return guard_name_ok(frame->hint.node) ? NULL : "a node's name has to be " GUARD_NAME_RULE;
    case GUARD_VIP_STOP:
    case GUARD_VIP_PROMOTE:
    case GUARD_VIP_DEMOTE:
    case GUARD_VIP_TRACK:
        return vip_order_fault(&frame->vip_order);
    case GUARD_STEPS:
    case GUARD_STEP_RESULT:
        return step_frame_fault(frame);
    default:
        return state_fault(frame);
    }
}

/* What is wrong with a frame, or NULL: the same rules for what is sent and what is received. */
static const char *frame_fault(const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_HELLO:
        return (unsigned)frame->kind <= GUARD_AGENT ? NULL : "a client's type must be 0 to 2";
    case GUARD_WANT:
    case GUARD_UNWANT:
        return want_fault(&frame->want);
    case GUARD_ALIVE:
        return frame->alive.limit_ms > 0 ? NULL : "a heartbeat's limit must be more than 0 ms";
    default:
        return vip_frame_fault(frame);
    }
}

/* --- encoding --- */

static void put_want(struct hf_buf *buf, const struct guard_want *want)
{
    hf_put_string(buf, want->lock);
    hf_put_u32(buf, want->rank);
    hf_put_u32(buf, want->drain_ms);
    hf_put_u32(buf, want->serial);
}

static void put_address(struct hf_buf *buf, const struct gate_address *address)
{
    hf_buf_add(buf, address->bytes, sizeof(address->bytes));
}

static void put_gated(struct hf_buf *buf, const struct guard_address *gated)
{
    hf_put_string(buf, gated->id);
    hf_put_string(buf, gated->lock);
    hf_put_string(buf, gated->interface);
    put_address(buf, &gated->address);
    hf_put_u8(buf, gated->prefix);
    hf_put_u8(buf, gated->flags);
}

static void put_lock(struct hf_buf *buf, const struct guard_lock *lock)
{
    put_want(buf, &lock->want);
    hf_put_u8(buf, lock->wanted);
    hf_put_u8(buf, (uint8_t)lock->state);
    hf_put_u64(buf, lock->token);
    hf_put_u64(buf, (uint64_t)lock->until);
    hf_put_u64(buf, (uint64_t)lock->not_before);
    hf_put_u64(buf, lock->losses);
    hf_put_string(buf, lock->holder);
}

static void put_server(struct hf_buf *buf, const struct guard_server *server)
{
    hf_put_u8(buf, server->index);
    hf_put_u8(buf, server->up);
    hf_put_u8(buf, server->known);
    hf_put_u64(buf, (uint64_t)server->last_heard);
    hf_put_u64(buf, (uint64_t)server->ready_at);
    hf_put_string(buf, server->name);
    hf_put_string(buf, server->reason);
}

static void put_state(struct hf_buf *buf, const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_VIP_STATE:
        vip_state_put(buf, &frame->vip_state);
        break;
    case GUARD_FITNESS:
        hf_put_string(buf, frame->fitness.id);
        hf_put_u8(buf, frame->fitness.poor);
        break;
    case GUARD_FAULTS:
        hf_put_string(buf, frame->faults.id);
        hf_put_u8(buf, frame->faults.count);
        break;
    case GUARD_LOWERED:
        hf_put_string(buf, frame->lowered.id);
        hf_put_string(buf, frame->lowered.track);
        break;
    case GUARD_FAILOVER:
        hf_put_string(buf, frame->failover.id);
        hf_put_u32(buf, frame->failover.ms);
        break;
    case GUARD_ANSWER:
        hf_put_u32(buf, frame->answer.serial);
        hf_put_u8(buf, frame->answer.done);
        hf_put_string(buf, frame->answer.text);
        break;
    case GUARD_LOCK:
        put_lock(buf, &frame->lock);
        break;
    case GUARD_TIMES:
        hf_put_u8(buf, frame->times.count);
        for (unsigned i = 0; i < frame->times.count; i++) {
            hf_put_string(buf, frame->times.items[i].lock);
            hf_put_u64(buf, (uint64_t)frame->times.items[i].until);
        }
        break;
    case GUARD_ADDRESS:
        put_gated(buf, &frame->address);
        hf_put_u8(buf, frame->address.gone);
        hf_put_u8(buf, frame->address.protected);
        hf_put_u64(buf, (uint64_t)frame->address.until);
        hf_put_string(buf, frame->address.fault);
        break;
    case GUARD_SERVER:
        put_server(buf, &frame->server);
        break;
    case GUARD_LINK_FAULT:
        hf_put_u8(buf, frame->link_fault.server);
        hf_put_u8(buf, frame->link_fault.fault);
        break;
    case GUARD_PATH:
        hf_put_u8(buf, frame->path.server);
        hf_put_u8(buf, frame->path.up);
        hf_put_u8(buf, frame->path.active);
        hf_put_string(buf, frame->path.address);
        hf_put_string(buf, frame->path.reason);
        break;
    case GUARD_GATE:
        hf_put_u8(buf, frame->gate.kernel);
        hf_put_string(buf, frame->gate.reason);
        break;
    case GUARD_WATCHDOG:
        hf_put_u8(buf, (uint8_t)frame->watchdog.mode);
        hf_put_u32(buf, frame->watchdog.timeout_ms);
        hf_put_string(buf, frame->watchdog.reason);
        break;
    case GUARD_CLOCK:
        hf_put_u64(buf, (uint64_t)frame->clock.at);
        hf_put_u64(buf, (uint64_t)frame->clock.step);
        break;
    case GUARD_RIGHT:
        hf_put_u8(buf, frame->right.quorum);
        hf_put_u8(buf, frame->right.by_name);
        hf_put_u32(buf, frame->right.notice_ms);
        break;
    case GUARD_REFUSED:
        hf_put_string(buf, frame->text);
        break;
    default:
        lease_frame_put(buf, frame);
        break;
    }
}

/* Frames about VIPs, then news. */
static void put_vip_frame(struct hf_buf *buf, const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_VIP_START:
        hf_put_u32(buf, frame->serial);
        vip_config_put(buf, &frame->vip);
        break;
    case GUARD_VIP_PRIORITY:
        hf_put_string(buf, frame->vip_priority.id);
        hf_put_u8(buf, frame->vip_priority.priority);
        hf_put_u8(buf, frame->vip_priority.rank);
        if (frame->vip_priority.flags != 0)
            hf_put_u8(buf, frame->vip_priority.flags);
        break;
    case GUARD_QUORUM:
        hf_put_u8(buf, frame->quorum.quorate);
        hf_put_u32(buf, frame->quorum.notice_ms);
        break;
    case GUARD_HINT:
        hf_put_string(buf, frame->hint.node);
        hf_put_u8(buf, frame->hint.fenced);
        break;
    case GUARD_VIP_STOP:
    case GUARD_VIP_PROMOTE:
    case GUARD_VIP_DEMOTE:
    case GUARD_VIP_TRACK:
        hf_put_u32(buf, frame->serial);
        vip_order_put(buf, &frame->vip_order);
        break;
    case GUARD_STEPS:
    case GUARD_STEP_RESULT:
        step_frame_put(buf, frame);
        break;
    default:
        put_state(buf, frame);
        break;
    }
}

static void put_body(struct hf_buf *buf, const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_HELLO:
        hf_put_u64(buf, frame->instance);
        hf_put_u8(buf, (uint8_t)frame->kind);
        hf_put_u32(buf, frame->pid);
        break;
    case GUARD_WANT:
        put_want(buf, &frame->want);
        break;
    case GUARD_UNWANT:
        hf_put_string(buf, frame->want.lock);
        break;
    case GUARD_REVOKE:
        hf_put_string(buf, frame->revoke.node);
        hf_buf_add(buf, frame->revoke.boot, FRAME_BOOT_BYTES);
        break;
    case GUARD_SERVE_ALONE:
    case GUARD_ALONE:
        hf_put_u8(buf, frame->alone.active);
        hf_put_u8(buf, frame->alone.has_majority);
        hf_put_u64(buf, frame->alone.term);
        hf_put_u64(buf, (uint64_t)frame->alone.seen_at);
        break;
    case GUARD_BOOT:
        hf_buf_add(buf, frame->boot, FRAME_BOOT_BYTES);
        break;
    case GUARD_ALIVE:
        hf_put_u8(buf, frame->alive.needed);
        hf_put_u32(buf, frame->alive.limit_ms);
        hf_put_u8(buf, frame->alive.late);
        hf_put_u64(buf, frame->alive.obeyed);
        break;
    default:
        put_vip_frame(buf, frame);
        break;
    }
}

struct hf_error *guard_encode(const struct guard_frame *frame, struct hf_buf *buf)
{
    const char *fault = frame_fault(frame);

    if (fault != NULL)
        return hf_error_new(HF_REFUSED, "not sent to the guard: %s", fault);
    hf_put_u8(buf, GUARD_PROTOCOL_VERSION);
    hf_put_u8(buf, (uint8_t)frame->type);
    put_body(buf, frame);
    return NULL;
}

void guard_encode_start(const struct vip_config *vip, struct vip_standing standing, struct hf_buf *buf)
{
    hf_put_u8(buf, GUARD_PROTOCOL_VERSION);
    hf_put_u8(buf, GUARD_VIP_START);
    hf_put_u32(buf, 0); /* serial */
    vip_config_put_as(buf, vip, standing);
}

/* --- decoding --- */

static void get_want(struct hf_reader *reader, struct guard_want *want)
{
    guard_get_text(reader, want->lock, sizeof(want->lock));
    want->rank = hf_get_u32(reader);
    want->drain_ms = hf_get_u32(reader);
    want->serial = hf_get_u32(reader);
}

static void get_boot(struct hf_reader *reader, uint8_t boot[FRAME_BOOT_BYTES])
{
    for (size_t i = 0; i < FRAME_BOOT_BYTES; i++)
        boot[i] = hf_get_u8(reader);
}

static void get_gated(struct hf_reader *reader, struct guard_address *gated)
{
    guard_get_text(reader, gated->id, sizeof(gated->id));
    guard_get_text(reader, gated->lock, sizeof(gated->lock));
    guard_get_text(reader, gated->interface, sizeof(gated->interface));
    for (size_t i = 0; i < sizeof(gated->address.bytes); i++)
        gated->address.bytes[i] = hf_get_u8(reader);
    gated->prefix = hf_get_u8(reader);
    gated->flags = hf_get_u8(reader);
}

static void get_lock(struct hf_reader *reader, struct guard_lock *lock)
{
    get_want(reader, &lock->want);
    lock->wanted = guard_get_bool(reader);
    lock->state = (enum lease_state)hf_get_u8(reader);
    lock->token = hf_get_u64(reader);
    lock->until = (int64_t)hf_get_u64(reader);
    lock->not_before = (int64_t)hf_get_u64(reader);
    lock->losses = hf_get_u64(reader);
    guard_get_text(reader, lock->holder, sizeof(lock->holder));
}

static void get_server(struct hf_reader *reader, struct guard_server *server)
{
    server->index = hf_get_u8(reader);
    server->up = guard_get_bool(reader);
    server->known = guard_get_bool(reader);
    server->last_heard = (int64_t)hf_get_u64(reader);
    server->ready_at = (int64_t)hf_get_u64(reader);
    guard_get_text(reader, server->name, sizeof(server->name));
    guard_get_text(reader, server->reason, sizeof(server->reason));
}

static void get_times(struct hf_reader *reader, struct guard_frame *frame)
{
    frame->times.count = hf_get_u8(reader);
    if (frame->times.count > GUARD_TIMES_MAX)
        reader->failed = true;
    for (unsigned i = 0; i < frame->times.count && !reader->failed; i++) {
        guard_get_text(reader, frame->times.items[i].lock, sizeof(frame->times.items[i].lock));
        frame->times.items[i].until = (int64_t)hf_get_u64(reader);
    }
}

/* False if the type is unknown. */
static bool get_state(struct hf_reader *reader, struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_VIP_STATE:
        vip_state_get(reader, &frame->vip_state);
        return true;
    case GUARD_FITNESS:
        guard_get_text(reader, frame->fitness.id, sizeof(frame->fitness.id));
        frame->fitness.poor = guard_get_bool(reader);
        return true;
    case GUARD_FAULTS:
        guard_get_text(reader, frame->faults.id, sizeof(frame->faults.id));
        frame->faults.count = hf_get_u8(reader);
        return true;
    case GUARD_LOWERED:
        guard_get_text(reader, frame->lowered.id, sizeof(frame->lowered.id));
        guard_get_text(reader, frame->lowered.track, sizeof(frame->lowered.track));
        return true;
    case GUARD_FAILOVER:
        guard_get_text(reader, frame->failover.id, sizeof(frame->failover.id));
        frame->failover.ms = hf_get_u32(reader);
        return true;
    case GUARD_ANSWER:
        frame->answer.serial = hf_get_u32(reader);
        frame->answer.done = guard_get_bool(reader);
        guard_get_text(reader, frame->answer.text, sizeof(frame->answer.text));
        return true;
    case GUARD_LOCK:
        get_lock(reader, &frame->lock);
        return true;
    case GUARD_TIMES:
        get_times(reader, frame);
        return true;
    case GUARD_ADDRESS:
        get_gated(reader, &frame->address);
        frame->address.gone = guard_get_bool(reader);
        frame->address.protected = guard_get_bool(reader);
        frame->address.until = (int64_t)hf_get_u64(reader);
        guard_get_text(reader, frame->address.fault, sizeof(frame->address.fault));
        return true;
    case GUARD_SERVER:
        get_server(reader, &frame->server);
        return true;
    case GUARD_LINK_FAULT:
        frame->link_fault.server = hf_get_u8(reader);
        frame->link_fault.fault = hf_get_u8(reader);
        return true;
    case GUARD_PATH:
        frame->path.server = hf_get_u8(reader);
        frame->path.up = guard_get_bool(reader);
        frame->path.active = guard_get_bool(reader);
        guard_get_text(reader, frame->path.address, sizeof(frame->path.address));
        guard_get_text(reader, frame->path.reason, sizeof(frame->path.reason));
        return true;
    case GUARD_GATE:
        frame->gate.kernel = guard_get_bool(reader);
        guard_get_text(reader, frame->gate.reason, sizeof(frame->gate.reason));
        return true;
    case GUARD_WATCHDOG:
        frame->watchdog.mode = (enum guard_watchdog_mode)hf_get_u8(reader);
        frame->watchdog.timeout_ms = hf_get_u32(reader);
        guard_get_text(reader, frame->watchdog.reason, sizeof(frame->watchdog.reason));
        return true;
    case GUARD_CLOCK:
        frame->clock.at = (int64_t)hf_get_u64(reader);
        frame->clock.step = (int64_t)hf_get_u64(reader);
        return true;
    case GUARD_RIGHT:
        frame->right.quorum = guard_get_bool(reader);
        frame->right.by_name = guard_get_bool(reader);
        frame->right.notice_ms = hf_get_u32(reader);
        return true;
    case GUARD_REFUSED:
        guard_get_text(reader, frame->text, sizeof(frame->text));
        return true;
    case GUARD_SYNCED:
        return true;
    default:
        return lease_frame_get(reader, frame);
    }
}

/* Frames about VIPs, then news. */
static bool get_vip_frame(struct hf_reader *reader, struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_VIP_START:
        frame->serial = hf_get_u32(reader);
        vip_config_get(reader, &frame->vip);
        return true;
    case GUARD_VIP_PRIORITY:
        guard_get_text(reader, frame->vip_priority.id, sizeof(frame->vip_priority.id));
        frame->vip_priority.priority = hf_get_u8(reader);
        frame->vip_priority.rank = hf_get_u8(reader);
        if (reader->left > 0 && *reader->at != 0)
            frame->vip_priority.flags = hf_get_u8(reader);
        return true;
    case GUARD_QUORUM:
        frame->quorum.quorate = guard_get_bool(reader);
        frame->quorum.notice_ms = hf_get_u32(reader);
        return true;
    case GUARD_HINT:
        guard_get_text(reader, frame->hint.node, sizeof(frame->hint.node));
        frame->hint.fenced = guard_get_bool(reader);
        return true;
    case GUARD_VIP_STOP:
    case GUARD_VIP_PROMOTE:
    case GUARD_VIP_DEMOTE:
    case GUARD_VIP_TRACK:
        frame->serial = hf_get_u32(reader);
        vip_order_get(reader, &frame->vip_order);
        return true;
    case GUARD_STEPS:
    case GUARD_STEP_RESULT:
        step_frame_get(reader, frame);
        return true;
    default:
        return get_state(reader, frame);
    }
}

static bool get_body(struct hf_reader *reader, struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_HELLO:
        frame->instance = hf_get_u64(reader);
        frame->kind = (enum guard_client_kind)hf_get_u8(reader);
        frame->pid = hf_get_u32(reader);
        return true;
    case GUARD_WANT:
        get_want(reader, &frame->want);
        return true;
    case GUARD_UNWANT:
        guard_get_text(reader, frame->want.lock, sizeof(frame->want.lock));
        return true;
    case GUARD_REVOKE:
        guard_get_text(reader, frame->revoke.node, sizeof(frame->revoke.node));
        get_boot(reader, frame->revoke.boot);
        return true;
    case GUARD_SERVE_ALONE:
    case GUARD_ALONE:
        frame->alone.active = guard_get_bool(reader);
        frame->alone.has_majority = guard_get_bool(reader);
        frame->alone.term = hf_get_u64(reader);
        frame->alone.seen_at = (int64_t)hf_get_u64(reader);
        return true;
    case GUARD_BOOT:
        get_boot(reader, frame->boot);
        return true;
    case GUARD_ALIVE:
        frame->alive.needed = guard_get_bool(reader);
        frame->alive.limit_ms = hf_get_u32(reader);
        frame->alive.late = guard_get_bool(reader);
        frame->alive.obeyed = hf_get_u64(reader);
        return true;
    default:
        return get_vip_frame(reader, frame);
    }
}

struct hf_error *guard_decode(const void *bytes, size_t length, struct guard_frame *frame)
{
    struct hf_reader reader = hf_reader(bytes, length);

    memset(frame, 0, sizeof(*frame));
    if (length > GUARD_FRAME_MAX)
        return hf_error_new(HF_REFUSED, "guard frame of %zu bytes, the limit is %d", length, GUARD_FRAME_MAX);

    unsigned version = hf_get_u8(&reader);

    if (reader.failed || version != GUARD_PROTOCOL_VERSION)
        return hf_error_new(HF_REFUSED, "guard frame of protocol version %u, expected %d", version,
                            GUARD_PROTOCOL_VERSION);
    frame->type = (enum guard_frame_type)hf_get_u8(&reader);
    if (!get_body(&reader, frame))
        return hf_error_new(HF_REFUSED, "guard frame of unknown type %u", (unsigned)frame->type);
    if (!hf_reader_done(&reader))
        return hf_error_new(HF_REFUSED, "guard frame of type %u is malformed (%zu bytes)",
                            (unsigned)frame->type, length);

    const char *fault = frame_fault(frame);

    return fault == NULL ? NULL : hf_error_new(HF_REFUSED, "guard frame refused: %s", fault);
}

/* --- words --- */

const char *guard_watchdog_mode_name(enum guard_watchdog_mode mode)
{
    switch (mode) {
#define GUARD_WATCHDOG_NAME(name, word)                                                                      \
    case name:                                                                                               \
        return word;
        GUARD_WATCHDOG_STATES(GUARD_WATCHDOG_NAME)
#undef GUARD_WATCHDOG_NAME
    }
    return "unknown";
}
