/* test_postgres_record.c - records as each version of the PostgreSQL agent has written them.  Do not change
 * the texts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "agents/postgres/record.h"

static void test_version_0_3_0(void **state)
{
    HF_CLEANUP(instance_clear) struct instance pg = instance_new("db", "n1");
    struct record record = record_parse(&pg, "primary 7726183940551234567 n2\n");

    assert_int_equal(record.kind, DATA_PRIMARY);
    assert_true(record.system == UINT64_C(7726183940551234567));
    assert_string_equal(record.successor, "n2");
    assert_null(record.files);
    assert_null(record_parse(&pg, "primary 7726183940551234567 \n").successor);
    assert_int_equal(record_parse(&pg, "standby\n").kind, DATA_STANDBY);
    assert_int_equal(record_parse(&pg, "rewinding\n").kind, DATA_UNFINISHED);
    assert_true(record_parse(&pg, "copying\n").is_old_copying);
}

static void test_version_0_4_0(void **state)
{
    HF_CLEANUP(instance_clear) struct instance pg = instance_new("db", "n1");
    struct record record = record_parse(
        &pg, "primary 255  1311:1798887162.004000000 900028 FF:3:9000A0:5C1D22E7 FF:2:800060:A sealed    \n");

    assert_null(record.successor);
    assert_string_equal(record.files, "1311:1798887162.004000000");
    assert_int_equal(record.checkpoint, 0x900028);
    assert_int_equal(record.reached.checksum, 0x5C1D22E7);
    assert_int_equal(record.acknowledged.timeline, 2);
    assert_true(record.is_sealed);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_version_0_3_0),
                                       cmocka_unit_test(test_version_0_4_0)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
