/* rig.c - see rig.h. */
#include "tests/guard/rig.h"

#include <setjmp.h>
#include <string.h>

#include <cmocka.h>

enum { GUARD_CONN, RIVAL_CONN };

struct rig_frame {
    bool to_server;
    unsigned conn;
    size_t length;
    uint8_t bytes[FRAME_MAX];
};

/* --- allocator wrappers, which count the calls --- */

static size_t heap_calls;

#define COUNTED(type, name, parameters, ...)                                                                 \
    type __real_##name parameters;                                                                           \
    type __wrap_##name parameters;                                                                           \
    type __wrap_##name parameters                                                                            \
    {                                                                                                        \
        heap_calls++;                                                                                        \
        return __real_##name(__VA_ARGS__);                                                                   \
    }

COUNTED(void *, malloc, (size_t size), size)
COUNTED(void *, calloc, (size_t count, size_t size), count, size)
COUNTED(void *, realloc, (void *old, size_t size), old, size)
COUNTED(void, free, (void *old), old)

static void step_guard(struct rig *rig, struct guard_event event)
{
    const struct guard_network network = {rig->eth, HF_ARRAY_LENGTH(rig->eth)};
    size_t before = heap_calls;

    event.now = rig->now;
    event.network = &network;
    guard_reserve(rig->guard, &event, &rig->updates);
    if (event.type == GUARD_ON_START || event.type == GUARD_ON_ORDER) {
        rig->reservations += heap_calls - before;
        before = heap_calls;
    }
    guard_step(rig->guard, &event, &rig->updates);
    if (heap_calls != before)
        fail_msg("an event of type %d has used the heap", (int)event.type);
}

/* --- the lock server, and the other node --- */

static void post(struct rig *rig, bool to_server, unsigned conn, const void *bytes, size_t length)
{
    if (conn == GUARD_CONN && rig->cut)
        return;
    hf_grow(&rig->wire, &rig->wire_capacity, rig->wire_count + 1, sizeof(*rig->wire));
    rig->wire[rig->wire_count] = (struct rig_frame){.to_server = to_server, .conn = conn, .length = length};
    memcpy(rig->wire[rig->wire_count++].bytes, bytes, length);
}

static void step_table(struct rig *rig, struct table_event event)
{
    struct table_updates updates = {0};

    event.now = rig->now;
    event.cluster = "web";
    event.node = event.conn == GUARD_CONN ? "node1" : "node2";
    table_step(rig->table, &event, &updates);
    for (size_t i = 0; i < updates.count; i++) {
        const struct table_update *update = &updates.items[i];
        const struct table_event written = {
            .type = TABLE_PERSISTED, .now = rig->now, .ticket = update->ticket};

        if (update->action == TABLE_SEND)
            post(rig, false, update->conn, updates.bytes.data + update->offset, update->length);
        else if (update->action == TABLE_PERSIST)
            table_step(rig->table, &written, &updates);
    }
    table_updates_free(&updates);
}

static void step_rival(struct rig *rig, struct lease_event event)
{
    struct lease_updates updates = {0};

    event.now = rig->now;
    lease_step(rig->rival, &event, &updates);
    for (size_t i = 0; i < updates.count; i++) {
        const struct lease_update *update = &updates.items[i];

        if (update->action == LEASE_SEND) {
            post(rig, true, RIVAL_CONN, updates.bytes.data + update->offset, update->length);
        } else if (update->action == LEASE_RECONNECT) {
            step_table(rig, (struct table_event){.type = TABLE_CLOSED, .conn = RIVAL_CONN});
            lease_step(rig->rival, &(struct lease_event){.type = LEASE_LINK_UP, .now = rig->now}, &updates);
        }
    }
    lease_updates_free(&updates);
}

static void connect_guard(struct rig *rig)
{
    step_table(rig, (struct table_event){.type = TABLE_CLOSED, .conn = GUARD_CONN});
    step_guard(rig, (struct guard_event){.type = GUARD_ON_LINK_UP});
}

/* --- updates --- */

static struct guard_address *find_gate(struct rig *rig, const struct gate_address *key)
{
    const struct gate_address address = guard_address_of_key(key);

    for (size_t i = 0; i < rig->gate_count; i++)
        if (guard_address_equal(&rig->gates[i].address, &address))
            return &rig->gates[i];
    return NULL;
}

/* Asserts that all gates of a lock or of a VIP are shut. */
static void assert_shut(const struct rig *rig, const char *lock, const char *vip)
{
    for (size_t i = 0; i < rig->gate_count; i++) {
        const struct guard_address *gate = &rig->gates[i];
        bool of_vip = strncmp(gate->id, vip, strlen(vip)) == 0 && gate->id[strlen(vip)] == '/';

        if ((of_vip || strcmp(gate->lock, lock) == 0) && rig->now < gate->until)
            fail_msg("%s%s is given up while %s is open, after: %s", lock, vip, gate->id,
                     hf_buf_text(&rig->done));
    }
}

static void note_protect(struct rig *rig, const struct guard_address *address)
{
    struct guard_address *gate = find_gate(rig, &address->address);
    int64_t until = gate == NULL ? 0 : gate->until;
    char text[46];

    if (gate == NULL)
        gate = &rig->gates[rig->gate_count++];
    *gate = *address;
    gate->until = until;
    guard_address_text(&gate->address, text);
    hf_buf_printf(&rig->done, "protect %s %s by %s; ", gate->id, text, gate->lock);
}

/* Renewals and probes are not recorded. */
static void note_gate(struct rig *rig, const struct guard_update *update)
{
    struct guard_address *gate = find_gate(rig, &update->gate.address);

    if (gate == NULL) {
        fail_msg("action %d is for an address that is not protected", (int)update->action);
    } else if (update->action == GUARD_DO_OPEN) {
        if (gate->until == 0)
            hf_buf_printf(&rig->done, "open %s; ", gate->id);
        gate->until = update->gate.until;
        rig->metric = update->gate.metric;
    } else if (update->action == GUARD_DO_SHUT) {
        hf_buf_printf(&rig->done, "shut %s; ", gate->id);
        gate->until = 0;
    } else if (update->action == GUARD_DO_ANNOUNCE) {
        hf_buf_printf(&rig->done, "announce %s %u; ", gate->id, update->gate.times);
    } else if (update->action == GUARD_DO_UNPROTECT) {
        hf_buf_printf(&rig->done, "unprotect %s; ", gate->id);
        *gate = rig->gates[--rig->gate_count];
    }
}

static void note_lock_frame(struct rig *rig, const struct guard_update *update)
{
    struct frame_item items[FRAME_ITEMS_MAX];
    struct frame frame;

    assert_true(frame_read(update->link.bytes, update->link.length, &frame, items));
    for (unsigned i = 0; frame.type == FRAME_REQUEST && i < frame.items; i++) {
        if (items[i].op == FRAME_ACQUIRE)
            hf_buf_printf(&rig->done, "acquire %s; ", items[i].lock);
        if (items[i].op != FRAME_RELEASE)
            continue;
        assert_shut(rig, items[i].lock, "");
        hf_buf_printf(&rig->done, "release %s to '%s'; ", items[i].lock, items[i].node);
    }
    post(rig, true, GUARD_CONN, update->link.bytes, update->link.length);
}

static void note_advert(struct rig *rig, const struct guard_update *update)
{
    char text[46];

    assert_int_equal(update->advert.bytes[2], update->advert.priority);
    if (update->advert.priority == 0)
        assert_shut(rig, "", update->advert.vip);
    hf_buf_printf(&rig->done, "advert %u to %s; ", update->advert.priority,
                  vrrp_address_text(&update->advert.destination, text));
}

/* Passes the frame through the protocol, so that tests see what a client would. */
static void note_news(struct rig *rig, const struct guard_frame *frame)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};

    assert_null(guard_encode(frame, &bytes));
    assert_null(guard_decode(bytes.data, bytes.length, &rig->told[frame->type]));
    if (frame->type == GUARD_VIP_STATE)
        rig->poor_before_state = rig->told[GUARD_FITNESS].fitness.poor;
    if (frame->type == GUARD_ANSWER)
        hf_buf_puts(&rig->done, frame->answer.done ? "done; " : "refused; ");
}

static void note_save(struct rig *rig)
{
    struct hf_buf file HF_CLEANUP(hf_buf_free) = {0};

    guard_orders(rig->guard, &file);
    orders_clear(&rig->saved);
    assert_null(orders_decode(file.data, file.length, rig->settings.lease.boot, &rig->saved));
}

static void note(struct rig *rig, const struct guard_update *update)
{
    switch (update->action) {
    case GUARD_DO_PROTECT:
        note_protect(rig, &update->protect.address);
        break;
    case GUARD_DO_UNPROTECT:
    case GUARD_DO_OPEN:
    case GUARD_DO_SHUT:
    case GUARD_DO_ANNOUNCE:
    case GUARD_DO_PROBE:
        note_gate(rig, update);
        break;
    case GUARD_DO_ADVERT:
        note_advert(rig, update);
        break;
    case GUARD_DO_ROUTE:
    case GUARD_DO_RULE:
        hf_buf_printf(&rig->done, "%s %s; ", update->routing.add ? "add" : "remove",
                      update->action == GUARD_DO_ROUTE ? "route" : "rule");
        break;
    case GUARD_DO_MACVLAN:
        hf_buf_printf(&rig->done, "macvlan %s %s %02x; ", update->macvlan.name,
                      update->macvlan.add ? "there" : "gone", update->macvlan.mac[5]);
        break;
    case GUARD_DO_SEND:
        note_lock_frame(rig, update);
        break;
    case GUARD_DO_RECONNECT:
        connect_guard(rig);
        break;
    case GUARD_DO_FEED:
    case GUARD_DO_DISARM:
        rig->settings.watchdog.running = update->action == GUARD_DO_FEED;
        break;
    case GUARD_DO_SAVE_NODE_LEASE:
        break;
    case GUARD_DO_SAVE:
        note_save(rig);
        break;
    case GUARD_DO_TELL:
    case GUARD_DO_REPLY:
        note_news(rig, &update->news.frame);
        break;
    case GUARD_DO_SERVICE_GATE:
        rig->service_until = update->service.until;
        break;
    case GUARD_DO_CHECK:
    case GUARD_DO_LOG:
        break;
    }
}

static void perform(struct rig *rig)
{
    struct guard_update update;

    while (guard_updates_take(&rig->updates, &update)) {
        bool fails = (rig->failing & 1U << update.action) != 0;

        rig->counts[update.action]++;
        if (!fails)
            note(rig, &update);
        if (fails || update.awaited)
            step_guard(rig, (struct guard_event){.type = GUARD_ON_RESULT,
                                                 .update = &update,
                                                 .text = fails ? "the kernel refuses" : NULL,
                                                 .watchdog = rig->settings.watchdog});
    }
}

/* Delivers messages until none is in flight. */
static void settle(struct rig *rig)
{
    perform(rig);
    for (size_t i = 0; i < rig->wire_count; i++) {
        const struct rig_frame frame = rig->wire[i];

        if (frame.to_server)
            step_table(rig, (struct table_event){.type = TABLE_FRAME,
                                                 .conn = frame.conn,
                                                 .bytes = frame.bytes,
                                                 .length = frame.length});
        else if (frame.conn == RIVAL_CONN)
            step_rival(
                rig, (struct lease_event){.type = LEASE_FRAME, .bytes = frame.bytes, .length = frame.length});
        else
            step_guard(rig, (struct guard_event){
                                .type = GUARD_ON_LINK_FRAME, .bytes = frame.bytes, .length = frame.length});
        perform(rig);
    }
    rig->wire_count = 0;
}

/* --- for tests --- */

void rig_step(struct rig *rig, struct guard_event event)
{
    step_guard(rig, event);
    settle(rig);
}

void rig_rival(struct rig *rig, const char *lock, bool wants)
{
    step_rival(rig, (struct lease_event){.type = wants ? LEASE_WANT : LEASE_UNWANT, .lock = lock});
    step_rival(rig, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = lock});
    settle(rig);
}

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* The guard gets a tick only at the deadlines that it asks for. */
void rig_elapse(struct rig *rig, int64_t ns)
{
    int64_t end = rig->now + ns;

    for (int on_the_spot = 0;; on_the_spot++) {
        int64_t due = earlier(guard_deadline(rig->guard),
                              earlier(table_deadline(rig->table), lease_deadline(rig->rival)));

        if (due > end)
            break;
        if (due > rig->now) {
            rig->now = due;
            on_the_spot = 0;
        }
        assert_in_range(on_the_spot, 0, 10);
        step_table(rig, (struct table_event){.type = TABLE_TICK});
        step_rival(rig, (struct lease_event){.type = LEASE_TICK});
        if (rig->now >= guard_deadline(rig->guard))
            step_guard(rig, (struct guard_event){.type = GUARD_ON_TICK});
        settle(rig);
    }
    rig->now = end;
}

void rig_start(struct rig *rig)
{
    int64_t deadlines[GATE_VIPS_MAX];
    size_t count = 0;

    for (size_t i = 0; i < rig->saved.vip_count; i++) {
        for (unsigned k = 0; k < rig->saved.vips[i].address_count; k++) {
            const struct guard_address *gate =
                find_gate(rig, &vip_address_at(&rig->saved.vips[i], k)->address);

            deadlines[count++] = gate == NULL ? 0 : gate->until;
        }
    }
    guard_free(rig->guard);
    guard_updates_free(&rig->updates);
    rig->guard = guard_new(&rig->settings);
    rig->now += MS;
    rig_step(rig,
             (struct guard_event){.type = GUARD_ON_START, .orders = &rig->saved, .deadlines = deadlines});
    if (rig->settings.lease.servers > 0)
        connect_guard(rig);
    settle(rig);
}

struct rig *rig_new(void)
{
    static const struct gate_address own[] = {{{[10] = 0xff, 0xff, 10, 0, 0, 1}}, {{0xfe, 0x80, [15] = 1}}};
    struct rig *rig = hf_calloc(1, sizeof(*rig));

    rig->now = 100 * SECOND;
    rig->settings = (struct guard_settings){.lease = {.servers = 1, .lease_ms = RIG_LEASE_MS, .boot = {1}},
                                            .servers = {"arbiter"},
                                            .cluster = "web",
                                            .gate.kernel = true};
    rig->eth[0] = (struct guard_interface){"eth0", 2, true, true, own, HF_ARRAY_LENGTH(own), {0}};
    rig->eth[1] = (struct guard_interface){"eth1", 3, true, true, own, HF_ARRAY_LENGTH(own), {0}};
    rig->table =
        table_new(&(struct table_config){.incarnation = frame_extended_incarnation(0), .now = rig->now});
    rig->rival = lease_new(&rig->settings.lease);
    step_table(rig, (struct table_event){.type = TABLE_TEACH, .term = 6, .fresh = true});
    step_rival(rig, (struct lease_event){.type = LEASE_LINK_UP});
    return rig;
}

void rig_free(struct rig *rig)
{
    guard_free(rig->guard);
    guard_updates_free(&rig->updates);
    table_free(rig->table);
    lease_free(rig->rival);
    orders_clear(&rig->saved);
    hf_buf_free(&rig->done);
    free(rig->wire);
    free(rig);
}
