/* test_measures.c - a node's metrics about its own work. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/node/base/measures.h"

static void test_a_histogram_is_read_as_it_was_written(void **state)
{
    struct hf_histogram written = {0}, read = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    (void)state;
    hf_histogram_add(&written, -3); /* two clock readings may give a negative duration */
    hf_histogram_add(&written, 1);
    hf_histogram_add(&written, 2);
    hf_histogram_add(&written, 1000000);
    assert_int_equal(written.bucket[0], 2);
    assert_int_equal(written.bucket[1], 1);
    assert_int_equal(written.bucket[HF_HISTOGRAM_BOUNDS], 1);
    hf_histogram_put(&written, &text);
    assert_true(hf_histogram_get(hf_buf_text(&text), &read));
    assert_memory_equal(&written, &read, sizeof(read));
    hf_buf_puts(&text, " 1");
    assert_false(hf_histogram_get(hf_buf_text(&text), &read));
    assert_false(hf_histogram_get("", &read));
    assert_false(hf_histogram_get(NULL, &read));
    assert_int_equal(read.count, 4);
}

static void test_only_acknowledged_changes_count(void **state)
{
    struct measures measures = {0};

    (void)state;
    measures_begin(&measures, 0, 5); /* the daemon's own */
    measures_begin(&measures, 7, 10);
    measures_begin(&measures, 8, 20);
    measures_end(&measures, 9, true, 30); /* a different kind of request */
    measures_end(&measures, 8, false, 40);
    assert_int_equal(measures.change.count, 0);
    measures_end(&measures, 7, true, 110);
    measures_end(&measures, 7, true, 500);
    assert_int_equal(measures.change.count, 1);
    assert_int_equal(measures.change.sum, 100);
    measures_free(&measures);
}

static void test_a_loss_counts_where_it_is_coordinated(void **state)
{
    struct measures measures = {0};

    (void)state;
    measures_lost(&measures, 1000);
    measures_lost(&measures, 1500); /* a second loss belongs to the same recovery */
    measures_settled(&measures, true, true, 1500);
    assert_int_equal(measures.recovery.sum, 500);
    measures_lost(&measures, 2000);
    measures_settled(&measures, false, false, 2100);
    measures_settled(&measures, true, false, 2200);
    assert_int_equal(measures.recovery.count, 1);
    measures_settled(&measures, true, true, 2300);
    assert_int_equal(measures.recovery.count, 2);
    measures_lost(&measures, 3000);
    measures_settled(&measures, false, true, 90000); /* another node did it */
    measures_settled(&measures, true, true, 90001);
    assert_int_equal(measures.recovery.count, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_histogram_is_read_as_it_was_written),
        cmocka_unit_test(test_only_acknowledged_changes_count),
        cmocka_unit_test(test_a_loss_counts_where_it_is_coordinated),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
