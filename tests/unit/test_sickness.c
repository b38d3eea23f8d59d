/* test_sickness.c - the small parsers and rules by which a node notices that it is sick. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "daemon/checkd/check/local.h"
#include "lib/crash_loop.h"
#include "proto/checkd/watch.h"

static void a_local_check_has_defaults_and_options(void **state)
{
    static const struct {
        const char *text;
        unsigned port, interval_ms;
        int first_byte;
    } cases[] = {
        {"http /", 80, 1000, 127},
        {"https /health", 443, 1000, 127},
        {"dns example.org every 1s timeout 1s", 53, 1000, 127},
        {"postgres", 5432, 1000, 127},
        {"tcp port 25 every 250ms", 25, 250, 127},
        {"HTTP / Port 8080 at 192.0.2.1\r", 8080, 1000, 192},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *text = hf_strdup(cases[i].text);
        struct check *check = NULL;

        assert_null(local_check_parse(text, &check));
        assert_int_equal(check->at.port, cases[i].port);
        assert_int_equal(check->interval_ms, cases[i].interval_ms);
        assert_int_equal(check->at.address[0], cases[i].first_byte);
        check_release(check);
    }
}

static void a_local_check_runs_no_command(void **state)
{
    static const char *const texts[] = {"",     "command true", "script /bin/true", "file /etc/shadow",
                                        "none", "tcp",          "http / evry 1s",   "http / expect \"open"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++) {
        HF_CLEANUP(hf_freep) char *text = hf_strdup(texts[i]);
        struct check *check = NULL;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = local_check_parse(text, &check);

        assert_non_null(error);
        check_release(check);
    }
}

static void a_reason_cannot_forge_a_report(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    struct check_report report;

    check_report_print(&line, &(struct check_report){CHECK_FAILS, "7", "first\nsecond", 1200, 950, true});
    assert_ptr_equal(strchr(line.data, '\n'), line.data + line.length - 1);
    line.data[line.length - 1] = '\0';
    assert_true(check_report_parse(line.data, &report));
    assert_int_equal(report.verdict, CHECK_FAILS);
    assert_string_equal(report.name, "7");
    assert_int_equal(report.lag_ms, 1200);
    assert_int_equal(report.silence_ms, 950);
    assert_true(report.is_refused);
}

static void only_a_crash_loop_is_paused(void **state)
{
    struct hf_starts starts = {.last = 1000};
    int64_t now = 1000, until;

    for (int i = 0; i < 20; i++) {
        hf_starts_count(&starts, now += 10000);
        assert_int_equal(starts.last, now);
    }
    for (int i = 0; i < 4; i++) {
        assert_int_equal(starts.last, now);
        hf_starts_count(&starts, now += 300);
    }
    until = starts.last;
    assert_int_equal(until, now + 15000);
    hf_starts_count(&starts, now + 300); /* a crash during the pause does not prolong it */
    assert_int_equal(starts.last, until);
    hf_starts_count(&starts, until + 300); /* the next one does */
    assert_int_equal(starts.last, until + 15300);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_local_check_has_defaults_and_options),
        cmocka_unit_test(a_local_check_runs_no_command),
        cmocka_unit_test(a_reason_cannot_forge_a_report),
        cmocka_unit_test(only_a_crash_loop_is_paused),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
