/* test_delays.c - how pauses and round trips are measured, reported and recorded, and the resulting advice.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/guard/delay_meter.h"
#include "lib/file.h"
#include "proto/delays.h"
#include "proto/guard/protocol.h"

#define MS INT64_C(1000000)

#ifndef DELAYS_FIXTURE
#define DELAYS_FIXTURE "tests/fuzz/corpus-delays/0.3.0"
#endif

static void assert_measured(const struct delay_meter *meter, const char *expected)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (unsigned i = 0; i < meter->unreported.count; i++) {
        const struct guard_delay *item = &meter->unreported.items[i];

        hf_buf_printf(&text, "%s %u x%u;", delay_kind_name(item->kind), item->ms, item->times);
    }
    assert_string_equal(expected, hf_buf_text(&text));
}

/* Three lock servers, all of which have answered. */
static struct delay_meter connected_meter(void)
{
    struct delay_meter meter = delay_meter_new(3, 1000 * MS);

    for (unsigned i = 0; i < 3; i++)
        delay_meter_answered(&meter, i, 1000 * MS);
    return meter;
}

static void ask_all(struct delay_meter *meter, int64_t ms)
{
    delay_meter_wake(meter, ms * MS);
    for (unsigned i = 0; i < 3; i++)
        delay_meter_asked(meter, i, ms * MS);
    delay_meter_sleep(meter, 1000, INT64_MAX);
}

static void test_a_pause_is_a_late_wakeup(void **state)
{
    struct delay_meter meter = connected_meter();

    assert_int_equal(1075 * MS, delay_meter_sleep(&meter, 1000, 1075 * MS));
    delay_meter_wake(&meter, 1080 * MS);
    assert_int_equal(1180 * MS, delay_meter_sleep(&meter, 1000, 9000 * MS));
    delay_meter_wake(&meter, 1421 * MS);
    delay_meter_sleep(&meter, 1000, 0); /* Overdue work is not another pause. */
    delay_meter_wake(&meter, 1422 * MS);
    assert_measured(&meter, "pause 250 x1;");
    assert_int_equal(1722 * MS, delay_meter_sleep(&meter, 3000, 9000 * MS));
}

static void test_a_round_trip_ends_with_the_majority(void **state)
{
    struct delay_meter meter = connected_meter();

    for (int64_t ms = 1000; ms <= 1075; ms += 75) {
        ask_all(&meter, ms);
        delay_meter_answered(&meter, 0, (ms + 1) * MS);
        delay_meter_answered(&meter, 1, (ms + 7) * MS);
    }
    assert_measured(&meter, "round-trip 7 x2;");
}

static void test_the_servers_are_not_blamed_for_a_pause(void **state)
{
    struct delay_meter meter = connected_meter();

    ask_all(&meter, 1000);
    delay_meter_answered(&meter, 0, 1600 * MS);
    delay_meter_answered(&meter, 1, 1600 * MS);
    delay_meter_wake(&meter, 1600 * MS);
    assert_measured(&meter, "pause 500 x1;");
}

static void test_a_short_pause_does_not_hide_a_long_wait(void **state)
{
    struct delay_meter meter = connected_meter();

    ask_all(&meter, 1000);
    delay_meter_answered(&meter, 0, 1001 * MS);
    for (int64_t ms = 1100; ms <= 2000; ms += 100) {
        delay_meter_wake(&meter, (ms == 1500 ? ms + 30 : ms) * MS);
        delay_meter_sleep(&meter, 1000, (ms + 100) * MS);
    }
    delay_meter_answered(&meter, 1, 2030 * MS);
    assert_measured(&meter, "pause 30 x1;round-trip 900 x1;");
}

static void test_long_delays_wait_for_holdfastd(void **state)
{
    struct delay_meter meter = connected_meter();
    int64_t now = 1000 * MS;

    delay_meter_wake(&meter, now += 30 * MS);
    assert_false(delay_meter_is_due(&meter, now));
    delay_meter_wake(&meter, now += 900 * MS);
    assert_true(delay_meter_is_due(&meter, now));
    delay_meter_reported(&meter, false, now);
    assert_false(delay_meter_is_due(&meter, now));
    for (int ms = 21; ms <= 100; ms++)
        delay_meter_wake(&meter, now += ms * MS);
    assert_true(delay_meter_is_due(&meter, now));
    assert_int_equal(GUARD_DELAYS_MAX, meter.unreported.count);
    assert_int_equal(900, meter.unreported.items[1].ms);
    delay_meter_reported(&meter, true, now);
    assert_measured(&meter, "");
}

static void assert_encoding(const struct guard_frame *frame, const char *bytes, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf first = {0}, second = {0};
    static struct guard_frame decoded;

    assert_null(guard_encode(frame, &first));
    assert_int_equal(length, first.length);
    assert_memory_equal(bytes, first.data, length);
    assert_null(guard_decode(bytes, length, &decoded));
    assert_null(guard_encode(&decoded, &second));
    assert_memory_equal(bytes, second.data, length);
}

static void test_frames_of_version_0_3_0(void **state)
{
    assert_encoding(&(struct guard_frame){.type = GUARD_SET_LEASE, .serial = 7, .lease_order = {1, 300}},
                    "\1\156\0\0\0\7\1\0\0\1\54", 11);
    assert_encoding(&(struct guard_frame){.type = GUARD_DRILL, .serial = 7, .drill = {"v", true}},
                    "\1\157\0\0\0\7\0\0\0\1v\1", 12);
    assert_encoding(&(struct guard_frame){.type = GUARD_LEASE, .lease = {100, 300}},
                    "\1\160\0\0\0\144\0\0\1\54", 10);
    assert_encoding(&(struct guard_frame){.type = GUARD_DELAYS, .delays = {1, {{DELAY_ROUND_TRIP, 300, 2}}}},
                    "\1\161\1\1\0\0\1\54\0\0\0\2", 12);
}

static void test_advice_from_the_fixture(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0}, written = {0};
    HF_CLEANUP(delays_clear) struct delays record = {0};
    struct delay_summary summary;

    assert_int_equal(0, hf_read_file(DELAYS_FIXTURE, DELAYS_FILE_MAX, &text));
    delays_parse(&record, text.data);
    delays_write(&record, &written);
    assert_string_equal(text.data, written.data);

    summary = delays_summarize(&record, DELAY_PAUSE, 300, 20830);
    assert_int_equal(14, summary.excessive);
    assert_int_equal(14, summary.coverable);
    assert_int_equal(2000, summary.advised_lease_ms);
    assert_int_equal(0, delays_summarize(&record, DELAY_PAUSE, 2000, 20830).excessive);
    assert_int_equal(1, delays_summarize(&record, DELAY_PAUSE, 300, 20831).excessive);
    assert_int_equal(13, delays_summarize(&record, DELAY_PAUSE, 300, 20814).excessive);

    summary = delays_summarize(&record, DELAY_ROUND_TRIP, 300, 20830);
    assert_int_equal(1, summary.median_ms);
    assert_int_equal(12, summary.longest_ms);
    delays_expire(&record, 20831);
    assert_int_equal(1, record.count);
}

static void test_no_lease_is_advised_for_a_suspend(void **state)
{
    HF_CLEANUP(delays_clear) struct delays record = {0};
    struct delay_summary summary;

    delays_parse(&record,
                 "1\tpause\t3600000\t1\n1\tpause\t200\t1\tmore\n1\tpause\t-5\t1\n1\tother\t900\t1\n1\tpau");
    summary = delays_summarize(&record, DELAY_PAUSE, 300, 1);
    assert_int_equal(2, summary.excessive);
    assert_int_equal(1, summary.coverable);
    assert_int_equal(500, summary.advised_lease_ms);
}

static void test_a_full_record_drops_its_oldest_entries(void **state)
{
    HF_CLEANUP(delays_clear) struct delays record = {0};

    for (uint32_t day = 0; day <= DELAYS_ENTRIES_MAX; day++)
        delays_add(&record, (struct delay_entry){.day = day, .ms = 20, .times = 1});
    assert_int_equal(DELAYS_ENTRIES_MAX, record.count);
    assert_int_equal(1, record.item[0].day);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_pause_is_a_late_wakeup),
        cmocka_unit_test(test_a_round_trip_ends_with_the_majority),
        cmocka_unit_test(test_the_servers_are_not_blamed_for_a_pause),
        cmocka_unit_test(test_a_short_pause_does_not_hide_a_long_wait),
        cmocka_unit_test(test_long_delays_wait_for_holdfastd),
        cmocka_unit_test(test_frames_of_version_0_3_0),
        cmocka_unit_test(test_advice_from_the_fixture),
        cmocka_unit_test(test_no_lease_is_advised_for_a_suspend),
        cmocka_unit_test(test_a_full_record_drops_its_oldest_entries),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
