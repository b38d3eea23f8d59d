/* test_drill_meter.c - the outage and overlap that a drill computes from the answers to its probes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/guard/drill_meter.h"

static const uint8_t owner[6] = {2, 0, 0, 0, 0, 1}, successor[6] = {2, 0, 0, 0, 0, 2};

/* Probes every millisecond from first_ms to last_ms. The machines that are not NULL answer at once. */
static void probe(struct drill_meter *meter, int64_t first_ms, int64_t last_ms, const uint8_t *one,
                  const uint8_t *other)
{
    for (int64_t now = first_ms * 1000; now <= last_ms * 1000; now += 1000) {
        drill_meter_probed(meter, now);
        if (one != NULL)
            drill_meter_answered(meter, one, false, now);
        if (other != NULL)
            drill_meter_answered(meter, other, false, now);
    }
}

static void test_an_outage_ends_with_the_successor(void **state)
{
    struct drill_meter meter = {0};

    probe(&meter, 1, 50, owner, NULL);
    probe(&meter, 51, 90, NULL, NULL); /* The owner pauses, and answers again. */
    probe(&meter, 91, 100, owner, NULL);
    probe(&meter, 101, 370, NULL, NULL);
    assert_false(drill_meter_is_complete(&meter));
    probe(&meter, 375, 380, successor, NULL);
    probe(&meter, 381, 400, owner, NULL); /* A failback is not an overlap. */
    assert_true(drill_meter_is_complete(&meter));
    assert_false(meter.successor_is_observer);
    assert_int_equal(275000, drill_meter_outage(&meter));
    assert_int_equal(0, drill_meter_overlap(&meter));
    assert_int_equal(5000, meter.resolution);
}

static void test_an_overlap_lasts_until_the_owner_stops(void **state)
{
    struct drill_meter meter = {0};

    probe(&meter, 1, 99, owner, NULL);
    probe(&meter, 100, 130, owner, successor);
    assert_false(drill_meter_is_complete(&meter));
    probe(&meter, 131, 160, successor, NULL);
    assert_true(drill_meter_is_complete(&meter));
    assert_int_equal(0, drill_meter_outage(&meter));
    assert_int_equal(30000, drill_meter_overlap(&meter));
}

static void test_the_observer_takes_over_with_the_same_mac_address(void **state)
{
    struct drill_meter meter = {0};

    probe(&meter, 1, 100, owner, NULL);
    probe(&meter, 101, 140, NULL, NULL);
    drill_meter_answered(&meter, owner, true, 140500);
    assert_true(meter.successor_is_observer);
    assert_int_equal(40500, drill_meter_outage(&meter));
}

static void test_pings_show_an_outage_but_not_a_pause_of_the_observer(void **state)
{
    struct drill_meter meter = {0};

    drill_meter_echoed(&meter, 150000, 1000);
    drill_meter_echoed(&meter, 150000, 500000);
    probe(&meter, 501, 540, NULL, NULL);
    drill_meter_echoed(&meter, 150000, 540000);
    assert_int_equal(0, drill_meter_outage(&meter));
    probe(&meter, 541, 800, NULL, NULL);
    drill_meter_echoed(&meter, 150000, 800000);
    assert_int_equal(260000, drill_meter_outage(&meter));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_outage_ends_with_the_successor),
        cmocka_unit_test(test_pings_show_an_outage_but_not_a_pause_of_the_observer),
        cmocka_unit_test(test_an_overlap_lasts_until_the_owner_stops),
        cmocka_unit_test(test_the_observer_takes_over_with_the_same_mac_address),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
