/* test_runner_reason.c - the reason that is reported for a failed agent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/runner/reason.h"

static void expect(const char *expected, const char *reason, const char *log, const char *printed)
{
    struct operation_param params[] = {{(char *)"admin_password", (char *)"s3cret"},
                                       {(char *)"ip", (char *)"::1"}};
    struct operation call = {.params = params, .n_params = HF_ARRAY_LENGTH(params)};
    HF_CLEANUP(hf_freep) char *text = runner_reason_full(reason, log, printed, &call);

    assert_string_equal(text, expected);
}

static void the_agents_reason_comes_first_and_the_programs_words_behind_it(void **state)
{
    expect("[findif] failed (Device \"eth9\" does not exist.)", "[findif] failed",
           "Dec 18 06:10:42  IPaddr2(x)[24573]:    ERROR: Device \"eth9\" does not exist.\n"
           "Dec 18 06:10:42  IPaddr2(x)[24573]:    ERROR: [findif] failed\n",
           "ocf-exit-reason:[findif] failed\n");
}

static void without_a_reason_the_log_is_one(void **state)
{
    expect("nginx: unknown directive in /etc/n.conf:4", "",
           "Dec 18 06:10:42  nginx(w)[2]:    INFO: begins\n"
           "Dec 18 06:10:42  nginx(w)[2]:    ERROR: nginx: unknown directive in /etc/n.conf:4  \n",
           "something else\n");
}

static void without_either_it_is_what_was_printed_last(void **state)
{
    expect("start: 12: frobnicate: not found", "", "", "first\nstart: 12: frobnicate: not found\n\n");
    expect("", "", "", "");
    expect("said", "said", "", "printed");
}

static void secrets_are_masked(void **state)
{
    expect("command failed: db -p****** -h ::1", "", "x: ERROR: command failed: db -ps3cret -h ::1\n", "");
}

static void success_has_no_reason(void **state)
{
    assert_false(runner_reason_wanted(0));
    assert_false(runner_reason_wanted(8));
    assert_false(runner_reason_wanted(190));
    assert_true(runner_reason_wanted(1));
    assert_true(runner_reason_wanted(7));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_agents_reason_comes_first_and_the_programs_words_behind_it),
        cmocka_unit_test(without_a_reason_the_log_is_one),
        cmocka_unit_test(without_either_it_is_what_was_printed_last),
        cmocka_unit_test(secrets_are_masked),
        cmocka_unit_test(success_has_no_reason),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
