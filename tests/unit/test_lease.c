/* test_lease.c - the holder's half of the lock protocol, rule by rule, against answers made by hand. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/lease/lease.h"

#define MS INT64_C(1000000)

enum { SERVERS = 3, L = 1000 };

/* A holder, the time, what came out last, and the last frame to each server. */
struct world {
    struct lease *lease;
    int64_t now;
    struct lease_updates updates;
    struct frame head[SERVERS];
    struct frame_item items[SERVERS][FRAME_ITEMS_MAX];
    struct frame_item release; /* the last that server 0 got; op 0 for none */
    uint32_t lease_ms;         /* the lease in the next answers; 0 means L */
    char named[8];             /* the node in the next answers */
};

static void step(struct world *w, struct lease_event event)
{
    event.now = w->now;
    lease_updates_reset(&w->updates);
    lease_step(w->lease, &event, &w->updates);
    for (size_t i = 0; i < w->updates.count; i++) {
        const struct lease_update *update = &w->updates.items[i];
        struct frame head;
        struct frame_item items[FRAME_ITEMS_MAX];

        if (update->action != LEASE_SEND)
            continue;
        assert_null(
            frame_decode((uint8_t *)w->updates.bytes.data + update->offset, update->length, &head, items));
        if (head.type == FRAME_REQUEST && head.items == 0)
            continue;
        if (update->server == 0 && head.type == FRAME_REQUEST && items[0].op == FRAME_RELEASE)
            w->release = items[0];
        w->head[update->server] = head;
        memcpy(w->items[update->server], items, sizeof(items));
    }
}

static const struct lease_update *find(const struct world *w, enum lease_action action)
{
    for (size_t i = 0; i < w->updates.count; i++)
        if (w->updates.items[i].action == action)
            return &w->updates.items[i];
    return NULL;
}

static void tick(struct world *w, int64_t later)
{
    w->now += later;
    step(w, (struct lease_event){.type = LEASE_TICK});
}

static void answer_seq(struct world *w, unsigned server, uint32_t seq, enum frame_answer answer,
                       uint64_t term, uint32_t remaining)
{
    struct frame_item item = {
        .op = (uint8_t)answer, .term = term, .remaining_ms = remaining, .lease_ms = w->lease_ms != 0 ? w->lease_ms : L,
        .lock = "k"};
    struct frame_writer writer;

    strcpy(item.node, w->named);
    frame_begin(&writer, FRAME_REPLY, w->head[server].session, seq);
    frame_add(&writer, &item);
    step(w, (struct lease_event){
                .type = LEASE_FRAME, .server = server, .bytes = writer.bytes, .length = writer.length});
}

static void answer(struct world *w, unsigned server, enum frame_answer what, uint64_t term)
{
    answer_seq(w, server, w->head[server].seq, what, term, 0);
}

static void welcome(struct world *w, unsigned server, bool known, uint64_t incarnation, uint64_t top)
{
    struct frame frame = {.type = FRAME_WELCOME,
                          .session = w->head[server].session,
                          .seq = w->head[server].seq,
                          .incarnation = incarnation,
                          .top = top,
                          .known = known,
                          .granted = known};
    uint8_t bytes[FRAME_MAX];
    size_t length = frame_encode(&frame, bytes);

    step(w, (struct lease_event){.type = LEASE_FRAME, .server = server, .bytes = bytes, .length = length});
}

static void begin(struct world *w, uint32_t drain)
{
    struct lease_config config = {
        .servers = SERVERS, .lease_ms = L, .drain_ms = drain, .seed = 7, .now = 1000 * MS, .open_until = 1};

    *w = (struct world){.now = 1000 * MS, .lease = lease_new(&config)};
    for (unsigned i = 0; i < SERVERS; i++) {
        step(w, (struct lease_event){.type = LEASE_LINK_UP, .server = i});
        assert_int_equal(w->head[i].type, FRAME_HELLO);
        welcome(w, i, true, i + 1, 4);
    }
    step(w, (struct lease_event){.type = LEASE_WANT, .lock = "k", .drain_ms = LEASE_DRAIN_DEFAULT});
    assert_int_equal(w->items[0][0].op, FRAME_WAIT);
}

static void end(struct world *w)
{
    lease_free(w->lease);
    lease_updates_free(&w->updates);
}

/* A majority says that it is free, the highest term being 4: a bid goes out. */
static void bid(struct world *w)
{
    answer(w, 0, FRAME_FREE, 2);
    assert_null(find(w, LEASE_SEND));
    answer(w, 1, FRAME_FREE, 4);
    for (unsigned i = 0; i < SERVERS; i++) {
        assert_int_equal(w->items[i][0].op, FRAME_ACQUIRE);
        assert_int_equal(w->items[i][0].term, 5);
    }
}

static void own(struct world *w)
{
    bid(w);
    answer(w, 0, FRAME_GRANTED, 5);
    assert_null(find(w, LEASE_OWNED));
    answer(w, 1, FRAME_GRANTED, 5);
    assert_non_null(find(w, LEASE_OWNED));
}

static void a_majority_owns_and_counts_from_the_sending(void **state)
{
    struct world w;
    int64_t sent;

    begin(&w, 0);
    bid(&w);
    sent = w.now;
    w.now += 100 * MS; /* slow answers */
    answer(&w, 0, FRAME_GRANTED, 5);
    assert_null(find(&w, LEASE_OPEN_GATE));
    answer(&w, 2, FRAME_GRANTED, 5);
    assert_non_null(find(&w, LEASE_OWNED));
    assert_true(find(&w, LEASE_OWNED)->token == 5);
    assert_true(find(&w, LEASE_OPEN_GATE)->deadline == sent + 900 * MS);
    end(&w);
}

static void a_bid_is_won_at_its_own_term_alone(void **state)
{
    struct world w;

    begin(&w, 0);
    bid(&w);
    answer(&w, 0, FRAME_GRANTED, 5);
    answer(&w, 1, FRAME_GRANTED, 4); /* nobody asked for that */
    assert_null(find(&w, LEASE_OWNED));
    end(&w);
}

/* A restarted guard reported its own first grant as another holder, and the VIP's hooks ran. */
static void a_bidder_is_not_another_holder(void **state)
{
    struct lease_lock_status status;
    struct world w;

    begin(&w, 0);
    bid(&w);
    strcpy(w.named, "self");
    answer(&w, 0, FRAME_GRANTED, 5);
    assert_true(lease_lock_status(w.lease, "k", &status));
    assert_string_equal(status.holder, "");
    strcpy(w.named, "other");
    answer_seq(&w, 1, w.head[1].seq, FRAME_HELD, 6, 900);
    assert_true(lease_lock_status(w.lease, "k", &status));
    assert_string_equal(status.holder, "other");
    end(&w);
}

static void a_lost_bid_is_given_back_at_once(void **state)
{
    struct world w;

    begin(&w, 0);
    bid(&w);
    answer(&w, 0, FRAME_GRANTED, 5);
    answer_seq(&w, 1, w.head[1].seq, FRAME_HELD, 6, 900);
    answer_seq(&w, 2, w.head[2].seq, FRAME_HELD, 6, 900);
    assert_int_equal(w.release.op, FRAME_RELEASE);
    assert_int_equal(w.release.term, 5);
    answer(&w, 0, FRAME_GRANTED, 5); /* too late */
    assert_null(find(&w, LEASE_OWNED));
    end(&w);
}

static void renewals_move_the_deadline(void **state)
{
    struct world w;
    int64_t sent;

    begin(&w, 0);
    own(&w);
    tick(&w, 250 * MS);
    sent = w.now;
    assert_int_equal(w.items[0][0].op, FRAME_RENEW);
    assert_int_equal(w.items[2][0].op, FRAME_ACQUIRE); /* the third may join in */
    answer(&w, 0, FRAME_RENEWED, 5);
    assert_null(find(&w, LEASE_OPEN_GATE)); /* one is no majority */
    answer(&w, 1, FRAME_RENEWED, 5);
    assert_true(find(&w, LEASE_OPEN_GATE)->deadline == sent + 900 * MS);
    answer(&w, 2, FRAME_OLD_TERM, 9); /* it heard of another bid: one above that, the token stays */
    tick(&w, 250 * MS);
    assert_int_equal(w.items[2][0].term, 10);
    answer(&w, 2, FRAME_GRANTED, 10);
    answer(&w, 0, FRAME_RENEWED, 5);
    assert_true(find(&w, LEASE_OPEN_GATE)->token == 5);
    end(&w);
}

/* What a server that grants everything says to all that it was asked last. */
static void agree(struct world *w, unsigned server)
{
    struct frame_writer writer;

    frame_begin(&writer, FRAME_REPLY, w->head[server].session, w->head[server].seq);
    for (unsigned i = 0; i < w->head[server].items; i++) {
        struct frame_item item = w->items[server][i];

        item.op = item.op == FRAME_WAIT      ? FRAME_FREE
                  : item.op == FRAME_ACQUIRE ? FRAME_GRANTED
                  : item.op == FRAME_RENEW   ? FRAME_RENEWED
                                             : item.op;
        item.lease_ms = L;
        frame_add(&writer, &item);
    }
    step(w, (struct lease_event){
                .type = LEASE_FRAME, .server = server, .bytes = writer.bytes, .length = writer.length});
}

/* All locks are renewed in one frame to each server. */
static void renewals_share_a_frame(void **state)
{
    static const char *const names[] = {"k", "l", "m", "n"};
    struct world w;
    unsigned owned = 0, frames = 0;

    begin(&w, 0);
    for (size_t i = 1; i < 4; i++)
        step(&w, (struct lease_event){.type = LEASE_WANT, .lock = names[i], .drain_ms = LEASE_DRAIN_DEFAULT});
    for (int turn = 0; turn < 400 && owned < 4; turn++) {
        for (unsigned i = 0; i < SERVERS; i++) {
            w.head[i].items = w.head[i].type == FRAME_REQUEST ? w.head[i].items : 0;
            if (w.head[i].items > 0)
                agree(&w, i);
            for (size_t at = 0; at < w.updates.count; at++)
                owned += w.updates.items[at].action == LEASE_OWNED;
        }
        tick(&w, 5 * MS);
        for (size_t at = 0; at < w.updates.count; at++)
            owned += w.updates.items[at].action == LEASE_OWNED;
    }
    assert_int_equal(owned, 4);
    for (int turn = 0; turn < 400; turn++) { /* two seconds: eight renewals of each lock */
        tick(&w, 5 * MS);
        for (size_t at = 0; at < w.updates.count; at++) {
            if (w.updates.items[at].action != LEASE_SEND || w.updates.items[at].server != 0)
                continue;
            frames++;
            assert_int_equal(w.head[0].items, 4);
            for (unsigned i = 0; i < 4; i++)
                assert_int_equal(w.items[0][i].op, FRAME_RENEW);
        }
        for (unsigned i = 0; i < SERVERS; i++)
            agree(&w, i);
    }
    assert_int_equal(frames, 8);
    end(&w);
}

static void an_owner_without_answers_loses_and_holds_down(void **state)
{
    struct world w;
    struct lease_lock_status status;
    int64_t first;

    begin(&w, 0);
    own(&w);
    first = w.now + 900 * MS;
    while (find(&w, LEASE_LOST) == NULL) {
        int64_t next = lease_deadline(w.lease);

        assert_true(next <= first);
        tick(&w, next > w.now ? next - w.now : 1);
    }
    assert_true(w.now == first);
    assert_non_null(find(&w, LEASE_CLOSE_GATE));
    assert_int_equal(find(&w, LEASE_LOST)->loss, LEASE_EXPIRED);
    assert_true(lease_lock_status(w.lease, "k", &status));
    assert_true(status.not_before == first + 1000 * MS);
    assert_int_equal(w.release.op, FRAME_RELEASE); /* the gate has closed: others need not wait */
    end(&w);
}

/* Lets everybody agree for so long. */
static void agree_for(struct world *w, int64_t time)
{
    for (int64_t end = w->now + time; w->now < end;) {
        for (unsigned i = 0; i < SERVERS; i++)
            agree(w, i);
        tick(w, 10 * MS);
    }
}

/* Who lost it twice holds down for two leases; if it is free and nobody takes it, for one. */
static void a_lock_that_nobody_takes_is_not_held_down_from(void **state)
{
    struct lease_lock_status status;
    struct world w;
    int64_t since;

    begin(&w, 0);
    for (int round = 0; round < 2; round++) {
        agree_for(&w, 3000 * MS);
        assert_true(lease_lock_status(w.lease, "k", &status));
        assert_int_equal(status.state, LEASE_OWNING);
        while (find(&w, LEASE_LOST) == NULL)
            tick(&w, 10 * MS);
    }
    since = w.now;
    assert_true(lease_lock_status(w.lease, "k", &status));
    assert_true(status.not_before == since + 2000 * MS);
    while (w.items[0][0].op != FRAME_WAIT)
        tick(&w, 10 * MS);
    for (unsigned i = 0; i < SERVERS; i++)
        agree(&w, i); /* free */
    while (w.items[0][0].op != FRAME_ACQUIRE && w.now < since + 5000 * MS)
        tick(&w, 10 * MS);
    assert_true(w.now >= since + 1000 * MS);
    assert_true(w.now < since + 1300 * MS);
    end(&w);
}

/* Nobody else has it: the hold-down, which is there for flapping, would only keep everybody waiting. What has
 * to drain has to. */
static void an_urged_node_does_not_hold_down(void **state)
{
    static const uint32_t drains[] = {0, 400};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(drains); i++) {
        struct lease_lock_status status;
        struct world w;

        begin(&w, drains[i]);
        own(&w);
        while (find(&w, LEASE_LOST) == NULL)
            tick(&w, 10 * MS);
        assert_true(lease_lock_status(w.lease, "k", &status));
        assert_true(status.not_before == w.now + 1000 * MS);
        step(&w, (struct lease_event){.type = LEASE_URGE, .lock = "k"});
        assert_true(lease_lock_status(w.lease, "k", &status));
        assert_true(status.not_before == w.now + drains[i] * MS);
        end(&w);
    }
}

static void a_hold_down_ends_when_another_node_has_the_lock(void **state)
{
    struct lease_lock_status status;
    struct world w;

    begin(&w, 0);
    own(&w);
    while (find(&w, LEASE_LOST) == NULL)
        tick(&w, 10 * MS);
    while (w.items[0][0].op != FRAME_WAIT)
        tick(&w, 10 * MS);
    for (unsigned i = 0; i < SERVERS; i++)
        answer(&w, i, FRAME_HELD, 9);
    assert_true(lease_lock_status(w.lease, "k", &status));
    assert_true(status.not_before <= w.now);
    end(&w);
}

/* Also if it comes so late that the servers are asked again and again meanwhile. */
static void the_last_in_the_queue_has_its_turn(void **state)
{
    struct world w;
    int64_t free_since;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k", .rank = 20});
    free_since = w.now;
    answer(&w, 0, FRAME_FREE, 4);
    answer(&w, 1, FRAME_FREE, 4);
    while (w.items[0][0].op != FRAME_ACQUIRE && w.now < free_since + 5000 * MS) {
        tick(&w, 10 * MS);
        if (w.items[0][0].op == FRAME_WAIT && find(&w, LEASE_SEND) != NULL) {
            answer(&w, 0, FRAME_FREE, 4);
            answer(&w, 1, FRAME_FREE, 4);
        }
    }
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    assert_true(w.now >= free_since + 20 * (L / 32) * MS && w.now <= free_since + (20 * (L / 32) + 20) * MS);
    end(&w);
}

static void what_still_drains_is_not_given_back(void **state)
{
    struct world w;

    begin(&w, 5000);
    own(&w);
    tick(&w, 900 * MS);
    assert_non_null(find(&w, LEASE_LOST));
    assert_int_equal(w.release.op, 0);
    end(&w);
}

/* Two servers announce that the lock is free, and reserved for this node. */
static void hand_to_us(struct world *w, uint64_t term)
{
    struct frame_item item = {.op = FRAME_FREE, .term = term, .lease_ms = L, .lock = "k", .node = "us"};

    for (unsigned i = 0; i < 2; i++) {
        struct frame_writer writer;

        frame_begin(&writer, FRAME_REPLY, w->head[i].session, 0);
        frame_add(&writer, &item);
        step(w, (struct lease_event){
                    .type = LEASE_FRAME, .server = i, .bytes = writer.bytes, .length = writer.length});
    }
}

/* A planned handover: nobody else bids, so that no rank is waited for. */
static void a_lock_that_is_kept_for_us_is_bid_for_at_once(void **state)
{
    struct world w;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k", .rank = 5});
    answer(&w, 0, FRAME_FREE, 4);
    answer(&w, 1, FRAME_FREE, 4);
    assert_int_not_equal(w.items[0][0].op, FRAME_ACQUIRE); /* others may bid before */
    hand_to_us(&w, 4);
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    end(&w);
}

static void a_lock_that_is_handed_back_within_a_lease_is_bid_for_at_once(void **state)
{
    struct world w;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k"});
    hand_to_us(&w, 4);
    answer(&w, 0, FRAME_GRANTED, 5);
    answer(&w, 1, FRAME_GRANTED, 5);
    step(&w, (struct lease_event){.type = LEASE_HANDOVER, .lock = "k", .successor = "n2"});
    step(&w, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = "k"});
    tick(&w, 10 * MS);
    assert_int_not_equal(w.items[0][0].op, FRAME_ACQUIRE); /* the first reservation no longer counts */
    hand_to_us(&w, 6);
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    assert_int_equal(w.items[0][0].term, 7);
    end(&w);
}

/* Found by planned moves: a hint has no number, and after the 256th frame it was taken for the answer to a
 * frame that nobody remembers. */
static void a_hint_counts_however_long_we_waited(void **state)
{
    struct world w;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k"});
    for (int i = 0; i < 600; i++) {
        tick(&w, L / 4 * MS);
        for (unsigned server = 0; server < SERVERS; server++)
            answer_seq(&w, server, w.head[server].seq, FRAME_HELD, 4, L);
    }
    assert_int_equal(w.items[0][0].op, FRAME_WAIT);
    answer_seq(&w, 0, 0, FRAME_FREE, 4, 0);
    answer_seq(&w, 1, 0, FRAME_FREE, 4, 0);
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    end(&w);
}

/* Found by power-offs on a busy machine: disks that needed longer than half a lease kept the lock from
 * everybody for more than a second, because each bid was given back before it could be granted. */
static void a_slow_disk_does_not_lose_the_bid(void **state)
{
    struct world w;

    begin(&w, 0);
    bid(&w);
    tick(&w, 499 * MS);
    memset(w.items, 0, sizeof(w.items));
    tick(&w, 2 * MS);
    assert_int_equal(w.release.op, 0);
    for (unsigned i = 0; i < SERVERS; i++) {
        assert_int_equal(w.items[i][0].op, FRAME_ACQUIRE);
        assert_int_equal(w.items[i][0].term, 5); /* the same once more */
    }
    tick(&w, 300 * MS);
    answer(&w, 0, FRAME_GRANTED, 5);
    answer(&w, 1, FRAME_GRANTED, 5);
    assert_non_null(find(&w, LEASE_OWNED));
    assert_true(find(&w, LEASE_OPEN_GATE)->deadline <= w.now + 600 * MS); /* from when it was asked last */
    end(&w);
}

/* Another one got a part: that ends it as soon as the rest is not enough, and not before. */
static void a_bid_is_given_back_when_it_cannot_be_won(void **state)
{
    struct world w;

    begin(&w, 0);
    bid(&w);
    answer(&w, 0, FRAME_GRANTED, 5);
    answer_seq(&w, 2, w.head[2].seq, FRAME_HELD, 5, 1000);
    tick(&w, 501 * MS);
    assert_int_equal(w.release.op, 0);
    answer(&w, 1, FRAME_HELD, 5);
    assert_int_equal(w.release.op, FRAME_RELEASE);
    end(&w);
}

/* Also where the configuration has a drain for others. */
static void what_the_gate_covers_is_given_back_at_once(void **state)
{
    struct world w;

    begin(&w, 5000);
    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k", .drain_ms = 0});
    own(&w);
    tick(&w, 900 * MS);
    assert_non_null(find(&w, LEASE_LOST));
    assert_int_equal(w.release.op, FRAME_RELEASE);
    end(&w);
}

/* What the servers were told at the bid is what they hold: another drain counts from the next bid on. */
static void a_new_drain_holds_from_the_next_bid(void **state)
{
    struct world w;

    begin(&w, 5000);
    own(&w);
    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k", .drain_ms = 0});
    tick(&w, 900 * MS);
    assert_non_null(find(&w, LEASE_LOST));
    assert_int_equal(w.release.op, 0);
    tick(&w, 10000 * MS);
    answer(&w, 0, FRAME_FREE, 5);
    answer(&w, 1, FRAME_FREE, 5);
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    assert_int_equal(w.items[0][0].drain_ms, 0);
    end(&w);
}

static void a_handover_closes_verifies_and_releases(void **state)
{
    struct world w;
    uint32_t before;

    begin(&w, 0);
    own(&w);
    tick(&w, 250 * MS);
    before = w.head[0].seq;
    step(&w, (struct lease_event){.type = LEASE_HANDOVER, .lock = "k", .successor = "n2"});
    assert_true(find(&w, LEASE_CLOSE_GATE)->verify);
    assert_int_equal(w.release.op, 0);
    step(&w, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = "k"});
    assert_int_equal(find(&w, LEASE_LOST)->loss, LEASE_GIVEN_UP);
    assert_int_equal(w.release.op, FRAME_RELEASE);
    assert_string_equal(w.release.node, "n2");
    answer_seq(&w, 0, before, FRAME_RENEWED, 5, 0); /* answers to what was asked before */
    answer_seq(&w, 1, before, FRAME_RENEWED, 5, 0);
    assert_null(find(&w, LEASE_OPEN_GATE));
    assert_null(find(&w, LEASE_OWNED));
    end(&w);
}

/* Who takes the lock over is not forgotten when this node wants it no more while its gate is being closed. */
static void a_handover_names_its_successor_though_it_is_unwanted_meanwhile(void **state)
{
    struct world w;

    begin(&w, 0);
    own(&w);
    step(&w, (struct lease_event){.type = LEASE_HANDOVER, .lock = "k", .successor = "n2"});
    step(&w, (struct lease_event){.type = LEASE_UNWANT, .lock = "k"});
    step(&w, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = "k"});
    assert_string_equal(w.release.node, "n2");
    end(&w);
}

static void a_new_session_repeats_the_release_of_a_handover(void **state)
{
    struct world w;
    struct frame_item first;

    begin(&w, 0);
    own(&w);
    step(&w, (struct lease_event){.type = LEASE_HANDOVER, .lock = "k", .successor = "n2"});
    step(&w, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = "k"});
    first = w.release;
    w.release.op = 0;
    step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = 0});
    assert_int_equal(w.release.op, FRAME_RELEASE);
    assert_int_equal(w.release.term, first.term);
    assert_string_equal(w.release.node, "n2");

    w.release.op = 0;
    tick(&w, L * MS);
    step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = 0});
    assert_int_equal(w.release.op, 0);
    end(&w);
}

/* The number of a frame overflows: what is answered counts as before. */
static void renewals_go_on_when_the_numbers_overflow(void **state)
{
    struct world w;
    uint32_t last = 0;
    bool overflowed = false;

    begin(&w, 0);
    own(&w);
    for (int i = 0; i < 100; i++) {
        tick(&w, L / 4 * MS);
        assert_int_equal(w.items[0][0].op, FRAME_RENEW);
        assert_int_not_equal(w.head[0].seq, 0);
        overflowed = overflowed || w.head[0].seq < last;
        last = w.head[0].seq;
        for (unsigned k = 0; k < 2; k++)
            answer(&w, k, FRAME_RENEWED, 5);
        assert_non_null(find(&w, LEASE_OPEN_GATE));
    }
    assert_true(overflowed);
    end(&w);
}

/* The release of a term that was asked for, but never heard to be granted, may arrive late: it must not
 * meet a new bid at the same term.  (Found by the simulation.) */
static void no_bid_uses_a_term_that_was_asked_for(void **state)
{
    struct world w;

    begin(&w, 0);
    own(&w);
    answer_seq(&w, 2, w.head[2].seq, FRAME_OLD_TERM, 9, 0);
    tick(&w, 250 * MS);
    assert_int_equal(w.items[2][0].op, FRAME_ACQUIRE);
    assert_int_equal(w.items[2][0].term, 10); /* never answered */
    step(&w, (struct lease_event){.type = LEASE_HANDOVER, .lock = "k"});
    step(&w, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = "k"});
    tick(&w, 500 * MS);
    answer(&w, 0, FRAME_FREE, 5);
    answer(&w, 1, FRAME_FREE, 5);
    tick(&w, 500 * MS);
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    assert_true(w.items[0][0].term > 10);
    end(&w);
}

/* A bid may be won for a lease after a server lost its record, with what that had granted before, and on
 * another server that had not heard of the term when we asked it first: so what counts is what is said after
 * that. */
static void a_server_without_its_record_is_taught_by_fresh_words(void **state)
{
    struct world w;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_LINK_DOWN, .server = 2});
    w.now += 10 * MS;
    step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = 2});
    welcome(&w, 2, false, 99, 0);
    w.head[0].type = FRAME_REQUEST;
    for (int i = 0; i < 9; i++) {
        tick(&w, L / 10 * MS);
        welcome(&w, 0, true, 1, 15);
        welcome(&w, 1, true, 2, 12);
        answer(&w, 2, FRAME_NOT_READY, 0);
        assert_int_not_equal(w.head[2].type, FRAME_TEACH);
        assert_int_not_equal(w.head[0].type, FRAME_HELLO);
    }
    tick(&w, L / 10 * MS);
    assert_int_equal(w.head[0].type, FRAME_HELLO);
    w.now += 1 * MS;
    welcome(&w, 0, true, 1, 17);
    assert_int_not_equal(w.head[2].type, FRAME_TEACH);
    welcome(&w, 1, true, 2, 12);
    assert_int_equal(w.head[2].type, FRAME_TEACH);
    assert_int_equal(w.head[2].top, 17);
    assert_int_equal(w.head[2].incarnation, 99);
    end(&w);
}

static void a_new_cluster_is_introduced_at_once(void **state)
{
    struct lease_config config = {.servers = SERVERS, .lease_ms = L, .now = 1000 * MS, .floor = 3};
    struct world w = {.now = 1000 * MS, .lease = lease_new(&config)};

    for (unsigned i = 0; i < SERVERS; i++) {
        w.now += 1 * MS;
        step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = i});
        welcome(&w, i, false, i + 1, 0);
        assert_int_equal(w.head[i].type, FRAME_HELLO);
    }
    for (unsigned i = 0; i < SERVERS; i++)
        welcome(&w, i, false, i + 1, 0);
    for (unsigned i = 0; i < SERVERS; i++) {
        assert_int_equal(w.head[i].type, FRAME_TEACH);
        assert_int_equal(w.head[i].top, 3);
    }
    end(&w);
}

static void a_silent_server_gets_a_new_connection(void **state)
{
    struct world w;
    bool asked = false;

    begin(&w, 0);
    for (int i = 0; i < 100 && !asked; i++) {
        tick(&w, 20 * MS);
        asked = find(&w, LEASE_RECONNECT) != NULL;
    }
    assert_true(asked);
    end(&w);
}

static void one_server_under_two_names_has_one_vote(void **state)
{
    struct lease_server_status status;
    struct world w;

    begin(&w, 0);
    bid(&w);
    answer(&w, 0, FRAME_GRANTED, 5);
    step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = 1});
    welcome(&w, 1, true, 1, 4); /* server 0's incarnation */
    assert_int_equal(find(&w, LEASE_RECONNECT)->server, 0);
    tick(&w, L / 2 * MS);
    answer(&w, 1, FRAME_GRANTED, 5);
    assert_null(find(&w, LEASE_OWNED));
    /* The other name is left unused, because it would end this session. */
    step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = 0});
    assert_null(find(&w, LEASE_SEND));
    lease_server_status(w.lease, 0, &status);
    assert_false(status.up);
    assert_int_equal(status.same_as, 1);
    step(&w, (struct lease_event){.type = LEASE_LINK_DOWN, .server = 1});
    assert_int_equal(w.head[0].type, FRAME_HELLO);
    end(&w);
}

/* Server 1 may be server 0 after a restart, until server 0 answers again. */
static void servers_must_have_run_at_the_same_time(void **state)
{
    struct lease_config config = {.servers = SERVERS, .lease_ms = L, .now = 1000 * MS, .open_until = 1};
    struct world w = {.now = 1000 * MS, .lease = lease_new(&config)};

    step(&w, (struct lease_event){.type = LEASE_WANT, .lock = "k"});
    for (unsigned i = 0; i < 2; i++)
        step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = i});
    welcome(&w, 0, true, 1, 4);
    answer(&w, 0, FRAME_FREE, 4);
    step(&w, (struct lease_event){.type = LEASE_LINK_UP, .server = 2});
    welcome(&w, 2, true, 3, 4);
    answer(&w, 2, FRAME_FREE, 4);
    answer(&w, 0, FRAME_GRANTED, 5);
    w.now += 10 * MS;
    welcome(&w, 1, true, 2, 4);
    answer(&w, 1, FRAME_GRANTED, 5);
    assert_null(find(&w, LEASE_OWNED));
    tick(&w, L / 2 * MS); /* the bid is repeated */
    answer(&w, 1, FRAME_GRANTED, 5);
    assert_null(find(&w, LEASE_OWNED));
    answer(&w, 0, FRAME_GRANTED, 5);
    assert_non_null(find(&w, LEASE_OWNED));
    end(&w);
}

static void a_ping_is_a_heartbeat(void **state)
{
    struct world w;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_PING, .server = 1});
    assert_int_equal(w.updates.count, 1);
    assert_int_equal(find(&w, LEASE_SEND)->server, 1);
    end(&w);
}

static void test_servers_that_missed_a_survivor_are_not_free(void **state)
{
    struct world w;

    begin(&w, 0);
    answer_seq(&w, 2, w.head[2].seq, FRAME_HELD, 1000005, L);
    answer(&w, 0, FRAME_FREE, 4);
    answer(&w, 1, FRAME_FREE, 4);
    assert_int_equal(w.items[0][0].op, FRAME_WAIT);
    answer_seq(&w, 2, 0, FRAME_FREE, 1000005, 0);
    assert_int_equal(w.items[0][0].op, FRAME_ACQUIRE);
    assert_int_equal(w.items[0][0].term, 1000006);
    end(&w);
}

static void test_a_survivor_respects_the_remaining_server(void **state)
{
    struct world w;

    begin(&w, 0);
    step(&w, (struct lease_event){.type = LEASE_LINK_DOWN, .server = 1});
    step(&w, (struct lease_event){.type = LEASE_LINK_DOWN, .server = 2});
    answer_seq(&w, 0, w.head[0].seq, FRAME_HELD, 4, L / 2);
    step(&w, (struct lease_event){.type = LEASE_ALONE, .floor = 1000004});
    assert_null(find(&w, LEASE_OWNED));
    tick(&w, L / 2 * MS);
    assert_int_equal(find(&w, LEASE_OWNED)->token, 1000005);
    assert_false(lease_has_majority(w.lease, w.now));
    step(&w, (struct lease_event){.type = LEASE_ALONE});
    tick(&w, L / 2 * MS);
    assert_null(find(&w, LEASE_OPEN_GATE));
    tick(&w, L / 2 * MS);
    assert_non_null(find(&w, LEASE_LOST));
    end(&w);
}

static void answer_majority(struct world *w, enum frame_answer what, uint64_t term)
{
    answer(w, 0, what, term);
    answer(w, 1, what, term);
}

static void a_longer_lease_counts_once_it_is_granted(void **state)
{
    struct world w;

    begin(&w, 0);
    own(&w);
    step(&w, (struct lease_event){.type = LEASE_RESIZE, .lease_ms = 8 * L});
    for (int round = 0; round < 5; round++) { /* The disks are slow. */
        tick(&w, L / 4 * MS);
        assert_int_equal(w.items[0][0].op, FRAME_RENEW);
        assert_int_equal(w.items[0][1].op, FRAME_ACQUIRE);
        assert_int_equal(w.items[0][1].term, 6);
        assert_int_equal(w.items[0][1].lease_ms, 8 * L);
        answer_majority(&w, FRAME_RENEWED, 5);
        assert_int_equal(find(&w, LEASE_OPEN_GATE)->deadline, w.now + 900 * MS);
    }
    assert_true(lease_is_resizing(w.lease));
    w.lease_ms = 8 * L;
    answer_majority(&w, FRAME_GRANTED, 6);
    assert_int_equal(find(&w, LEASE_OPEN_GATE)->deadline, w.now + 7200 * MS);
    assert_int_equal(find(&w, LEASE_OPEN_GATE)->token, 5);
    assert_false(lease_is_resizing(w.lease));
    end(&w);
}

static void a_shorter_lease_is_requested_after_the_longer_one_has_passed(void **state)
{
    struct world w;

    begin(&w, 0);
    own(&w);
    step(&w, (struct lease_event){.type = LEASE_RESIZE, .lease_ms = L / 5});
    for (int round = 0; round < 20; round++) {
        assert_int_equal(w.head[0].items, 1);
        answer_majority(&w, FRAME_RENEWED, 5);
        tick(&w, L / 20 * MS);
    }
    assert_int_equal(w.items[0][1].op, FRAME_ACQUIRE);
    assert_int_equal(w.items[0][1].lease_ms, L / 5);

    /* The servers may still write the shorter lease, although the node has changed its mind. */
    step(&w, (struct lease_event){.type = LEASE_RESIZE, .lease_ms = L});
    answer_majority(&w, FRAME_RENEWED, 5);
    assert_int_equal(find(&w, LEASE_OPEN_GATE)->deadline, w.now + 180 * MS);
    end(&w);
}

static void an_abandoned_lock_is_neither_renewed_nor_released(void **state)
{
    for (int closes = 0; closes < 2; closes++) {
        struct world w;
        uint32_t seq;

        begin(&w, 0);
        own(&w);
        step(&w, (struct lease_event){.type = LEASE_ABANDON, .lock = "k", .close_gate = closes});
        tick(&w, L / 4 * MS);
        answer_majority(&w, FRAME_RENEWED, 5);
        assert_int_equal(lease_deadline(w.lease), w.now + L / 8 * MS);
        seq = w.head[0].seq;
        tick(&w, L / 8 * MS);
        assert_int_equal(find(&w, LEASE_CLOSE_GATE) != NULL, closes);
        tick(&w, L / 2 * MS);
        assert_int_equal(w.head[0].seq, seq);
        tick(&w, 275 * MS);
        assert_non_null(find(&w, LEASE_LOST));
        assert_int_equal(w.release.op, 0);
        end(&w);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_servers_that_missed_a_survivor_are_not_free),
        cmocka_unit_test(test_a_survivor_respects_the_remaining_server),
        cmocka_unit_test(a_majority_owns_and_counts_from_the_sending),
        cmocka_unit_test(a_bid_is_won_at_its_own_term_alone),
        cmocka_unit_test(a_bidder_is_not_another_holder),
        cmocka_unit_test(a_lost_bid_is_given_back_at_once),
        cmocka_unit_test(renewals_move_the_deadline),
        cmocka_unit_test(renewals_share_a_frame),
        cmocka_unit_test(an_owner_without_answers_loses_and_holds_down),
        cmocka_unit_test(an_urged_node_does_not_hold_down),
        cmocka_unit_test(a_hold_down_ends_when_another_node_has_the_lock),
        cmocka_unit_test(a_lock_that_nobody_takes_is_not_held_down_from),
        cmocka_unit_test(the_last_in_the_queue_has_its_turn),
        cmocka_unit_test(what_still_drains_is_not_given_back),
        cmocka_unit_test(a_lock_that_is_kept_for_us_is_bid_for_at_once),
        cmocka_unit_test(a_hint_counts_however_long_we_waited),
        cmocka_unit_test(a_slow_disk_does_not_lose_the_bid),
        cmocka_unit_test(a_bid_is_given_back_when_it_cannot_be_won),
        cmocka_unit_test(what_the_gate_covers_is_given_back_at_once),
        cmocka_unit_test(a_new_drain_holds_from_the_next_bid),
        cmocka_unit_test(a_lock_that_is_handed_back_within_a_lease_is_bid_for_at_once),
        cmocka_unit_test(a_handover_closes_verifies_and_releases),
        cmocka_unit_test(a_handover_names_its_successor_though_it_is_unwanted_meanwhile),
        cmocka_unit_test(a_new_session_repeats_the_release_of_a_handover),
        cmocka_unit_test(renewals_go_on_when_the_numbers_overflow),
        cmocka_unit_test(no_bid_uses_a_term_that_was_asked_for),
        cmocka_unit_test(a_server_without_its_record_is_taught_by_fresh_words),
        cmocka_unit_test(a_new_cluster_is_introduced_at_once),
        cmocka_unit_test(a_silent_server_gets_a_new_connection),
        cmocka_unit_test(one_server_under_two_names_has_one_vote),
        cmocka_unit_test(servers_must_have_run_at_the_same_time),
        cmocka_unit_test(a_ping_is_a_heartbeat),
        cmocka_unit_test(a_longer_lease_counts_once_it_is_granted),
        cmocka_unit_test(a_shorter_lease_is_requested_after_the_longer_one_has_passed),
        cmocka_unit_test(an_abandoned_lock_is_neither_renewed_nor_released),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
