/* fuzz_copy_node.c - the node's end of the copy protocol, with three lock servers that send anything.
 *
 * The input is a series of events.  Each has a byte for its kind, a byte for the server, and counted bytes.
 * Everything that the keeper sends must be well framed, and a ticket counts as kept only after it was put.
 *
 * Links: daemon/copy/keeper.o libcopyproto.a proto/lock/copy_frame.o libholdfast.a */
#include <assert.h>

#include "proto/lock/copy_frame.h"
#include "daemon/copy/keeper.h"
#include "proto/copy/orders.h"
#include "proto/copy/seal.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { SERVERS = 3, TERM = 1, TICK_MS = 100 };
enum event { ANSWER, SEALED_ANSWER, LINK, TICK, OPEN, PUT, CLOSE, EVENTS };

struct world {
    struct keeper *keeper;
    struct keeper_updates updates;
    int64_t now;
    uint64_t ticket;
};

static void order(struct world *world, enum copy_order kind, const void *bytes, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0};

    hf_put_u8(&message, (uint8_t)kind);
    if (kind == COPY_ORDER_KEYS) {
        hf_put_string(&message, "0000000000000000000000000000000000000000000000000000000000000000");
    } else if (kind == COPY_ORDER_OPEN) {
        hf_put_u64(&message, TERM);
        hf_put_u64(&message, length); /* the term of the node's own configuration */
    } else if (kind == COPY_ORDER_PUT) {
        hf_put_u64(&message, ++world->ticket);
        hf_put_u8(&message, length % 2);
        hf_put_bytes(&message, bytes, length);
    }
    keeper_order(world->keeper, world->now, message.data, message.length, &world->updates);
}

/* The fuzzer cannot find a valid seal by itself. */
static void answer_sealed(struct world *world, unsigned server, const void *bytes, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0}, part = {0};

    seal_close(&(struct seal_keys){.count = 1}, TERM, bytes, length, &part);
    hf_put_u8(&message, COPY_HAVE);
    hf_put_u8(&message, COPY_DONE);
    hf_put_u64(&message, 0);
    hf_put_u32(&message, 1);
    hf_put_bytes(&message, part.data, part.length);
    keeper_answer(world->keeper, server, message.data, message.length, &world->updates);
}

static void apply(struct world *world, enum event event, unsigned server, const void *bytes, size_t length)
{
    HF_CLEANUP(hf_freep) char *exact = hf_memdup(bytes, length);

    if (event == ANSWER)
        keeper_answer(world->keeper, server, exact, length, &world->updates);
    else if (event == SEALED_ANSWER)
        answer_sealed(world, server, bytes, length);
    else if (event == LINK)
        keeper_link(world->keeper, server, (enum keeper_link)(length % (KEEPER_OLD + 1)), "unreachable");
    else if (event == TICK)
        world->now += (int64_t)length * TICK_MS;
    else
        order(world,
              event == OPEN  ? COPY_ORDER_OPEN
              : event == PUT ? COPY_ORDER_PUT
                             : COPY_ORDER_CLOSE,
              bytes, length);
    keeper_step(world->keeper, world->now, &world->updates);
}

static void check_messages(const struct world *world, const struct hf_buf *messages)
{
    struct hf_reader all = hf_reader(messages->data, messages->length);

    while (all.left > 0) {
        size_t length;
        const void *bytes = hf_get_bytes(&all, &length);
        struct hf_reader message = hf_reader(bytes, length);

        assert(!all.failed && length > 0);
        if (messages == &world->updates.news && hf_get_u8(&message) == COPY_NEWS_KEPT)
            assert(hf_get_u64(&message) <= world->ticket);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const names[SERVERS] = {"a", "b", "c"};
    struct world world = {.keeper = keeper_new(1), .now = 1};

    keeper_servers(world.keeper, names, SERVERS, NULL);
    order(&world, COPY_ORDER_KEYS, NULL, 0);
    order(&world, COPY_ORDER_OPEN, NULL, 0);
    for (unsigned i = 0; i < SERVERS; i++)
        keeper_link(world.keeper, i, KEEPER_UP, "");
    keeper_step(world.keeper, world.now, &world.updates);
    for (size_t at = 0; at + 3 <= size && at + 3 + data[at + 2] <= size; at += 3 + data[at + 2]) {
        apply(&world, (enum event)(data[at] % EVENTS), data[at + 1] % SERVERS, data + at + 3, data[at + 2]);
        check_messages(&world, &world.updates.bytes);
        check_messages(&world, &world.updates.news);
        keeper_updates_reset(&world.updates);
    }
    keeper_updates_free(&world.updates);
    keeper_free(world.keeper);
    return 0;
}
