/* test_lock_load.c - a lock server's overload in simulated time, and the formats that report it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "arbiter/load.h"
#include "proto/lock/notice.h"
#include "proto/lock/overload.h"
#include "proto/lock/summary.h"
#include "proto/lock/tls.h"

#define US INT64_C(1000)
#define MS (1000 * US)

enum { OWNERS_MAX = 20000, PER_TURN = 256 };

/* Each connection renews a lease of 1 s every 250 ms, or as soon as its last renewal is answered. */
struct model {
    struct load load;
    struct load_turn turn;
    int64_t now, cost; /* of a renewal */
    int64_t renewed_at[OWNERS_MAX];
    size_t first, connected; /* a ring, ordered by renewed_at */
    size_t waiting;          /* to be admitted */
    size_t lost, shed;
};

static struct model *model_new(size_t waiting, int64_t cost)
{
    struct model *model = test_calloc(1, sizeof(*model));

    model->now = 1000 * MS;
    model->cost = cost;
    model->waiting = waiting;
    return model;
}

static void model_append(struct model *model)
{
    model->renewed_at[(model->first + model->connected++) % OWNERS_MAX] = model->now;
}

static void model_renew(struct model *model)
{
    struct load_turn *turn = &model->turn;

    turn->began = model->now;
    for (turn->served = 0; turn->served < PER_TURN && model->connected > 0; turn->served++) {
        int64_t gap = model->now - model->renewed_at[model->first];

        if (gap < 250 * MS)
            break;
        turn->renewals++;
        turn->late_renewals += gap > 400 * MS;
        model->lost += gap > 900 * MS;
        model->now += model->cost;
        model->first = (model->first + 1) % OWNERS_MAX;
        model->connected--;
        model_append(model);
    }
    turn->ended = model->now;
    turn->behind = turn->served == PER_TURN;
    turn->connections = model->connected;
}

static void model_run(struct model *model, int seconds)
{
    for (int64_t until = model->now + seconds * (1000 * MS); model->now < until; model->now += 400 * US) {
        size_t excess;

        model_renew(model);
        excess = load_step(&model->load, &model->turn);
        model->connected -= excess;
        model->waiting += excess;
        model->shed += excess;
        if (model->waiting > 0 && !model->load.full) {
            model->waiting--;
            model_append(model);
        }
    }
}

/* The server can renew 10,000 locks, and twice as many want it. */
static void admission_ends_before_a_renewal_is_late(void **state)
{
    struct model *model = model_new(OWNERS_MAX, 25 * US);

    model_run(model, 60);
    assert_true(model->load.full);
    assert_in_range(model->connected, 7500, 10000);
    assert_int_equal(model->turn.late_renewals + model->shed, 0);
    model->waiting = 0;
    model->connected /= 2;
    model_run(model, 3);
    assert_false(model->load.full);
    test_free(model);
}

static void a_pause_is_no_overload(void **state)
{
    struct model *model = model_new(5000, 25 * US);

    model_run(model, 10);
    model->now += 500 * MS;
    for (int i = 0; i < 3; i++) {
        model_run(model, 1);
        assert_false(model->load.full);
    }
    assert_true(model->turn.late_renewals > 0);
    assert_int_equal(model->shed, 0);
    test_free(model);
}

/* On a busy node, other processes can interrupt each of a few requests for long. */
static void a_few_slow_requests_are_no_overload(void **state)
{
    struct model *model = model_new(10, 25 * MS);

    model_run(model, 30);
    assert_false(model->load.full);
    test_free(model);
}

/* Without shedding, each renewal would wait for a second in the end, and all locks would be lost. */
static void a_server_that_slows_down_keeps_what_it_can_serve(void **state)
{
    struct model *model = model_new(5000, 25 * US);

    model_run(model, 10);
    for (model->cost = 50 * US; model->cost <= 200 * US; model->cost += 50 * US)
        model_run(model, 10);
    assert_true(model->load.full);
    assert_int_equal(model->lost, 0);
    assert_in_range(model->connected, 1000, 2000);
    test_free(model);
}

static void the_notice_has_a_fixed_format(void **state)
{
    static const uint8_t request[FRAME_HEADER] = {0, 17, 1, FRAME_REQUEST, 0, 0, 0, 9, 0, 0, 0, 0, 0,
                                                  0, 1,  2};
    static const char fixture[] = "\0\57\1\202\0\0\0\0\0\0\0\0\0\0\1\2"
                                  "\1\7\13server:load\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\0\0";
    static const char disk_fixture[] = "\0\57\1\202\0\0\0\0\0\0\0\0\0\0\1\2"
                                       "\1\7\13server:disk\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\0\0";
    struct frame_writer writer;
    bool applies[LOCK_NOTICES] = {0};

    notice_write(&writer, request, LOCK_NOTICE_OVERLOAD, true);
    assert_int_equal(writer.length, sizeof(fixture) - 1);
    assert_memory_equal(writer.bytes, fixture, writer.length);
    assert_true(notice_read(writer.bytes, writer.length, applies) && applies[LOCK_NOTICE_OVERLOAD]);
    notice_write(&writer, request, LOCK_NOTICE_DISK, true);
    assert_int_equal(writer.length, sizeof(disk_fixture) - 1);
    assert_memory_equal(writer.bytes, disk_fixture, writer.length);
    assert_true(notice_read(writer.bytes, writer.length, applies) && applies[LOCK_NOTICE_DISK]);
    notice_write(&writer, request, LOCK_NOTICE_OVERLOAD, false);
    assert_true(notice_read(writer.bytes, writer.length, applies));
    assert_true(!applies[LOCK_NOTICE_OVERLOAD] && applies[LOCK_NOTICE_DISK]);
    writer.bytes[FRAME_HEADER + 1] = FRAME_FREE;
    assert_false(notice_read(writer.bytes, writer.length, applies));
}

static void an_identity_must_be_complete(void **state)
{
    static const uint8_t hello[] = "\26\3\1\0\33hf1 web n1 0123456789abcdef";
    struct tls_peer peer;

    for (size_t length = 0; length < sizeof(hello) - 1; length++)
        assert_false(overload_read_identity(hello, length, &peer));
    assert_true(overload_read_identity(hello, sizeof(hello) - 1, &peer));
    assert_string_equal(peer.cluster, "web");
}

static void the_summary_has_the_cause(void **state)
{
    assert_int_equal(lock_summary_parse("{\"disk\":\"good\"}").overload, LOCK_OVERLOAD_NONE);
    assert_int_equal(lock_summary_parse("{\"overloaded\":\"none\"}").overload, LOCK_OVERLOAD_NONE);
    assert_int_equal(lock_summary_parse("{\"overloaded\":\"cpu\"}").overload, LOCK_OVERLOAD_CPU);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(admission_ends_before_a_renewal_is_late),
        cmocka_unit_test(a_pause_is_no_overload),
        cmocka_unit_test(a_few_slow_requests_are_no_overload),
        cmocka_unit_test(a_server_that_slows_down_keeps_what_it_can_serve),
        cmocka_unit_test(the_notice_has_a_fixed_format),
        cmocka_unit_test(an_identity_must_be_complete),
        cmocka_unit_test(the_summary_has_the_cause),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
