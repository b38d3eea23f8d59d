/* test_duration.c - the duration grammar, and that all parts of Holdfast share it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>

#include "daemon/sched/sched.h"
#include "fence/device.h"
#include "lib/duration.h"
#include "lib/ini.h"
#include "proto/checkd/words.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/track.h"
#include "proto/guard/vip_options.h"

static void expect_ms(const char *text, int64_t expected)
{
    int64_t ms = -1;

    if (hf_duration_ms(text, HF_BARE_SECONDS, &ms) != (expected >= 0) || ms != expected)
        fail_msg("'%s' is %lld ms, expected %lld", text, (long long)ms, (long long)expected);
}

static void released_spellings_keep_their_meaning(void **state)
{
    static const struct {
        const char *text;
        int64_t ms;
    } cases[] = {{"10", 10000},          {"010", 10000},
                 {"+10", 10000},         {"-0", 0},
                 {" 10 SEC\r\n", 10000}, {"2M", 120000},
                 {"1hr", 3600000},       {"1day", 86400000},
                 {"1999us", 1},          {".5", 500},
                 {"5.", 5000},           {"1e3ms", 1000},
                 {"0x10", 16000},        {"PT", 0},
                 {"P1S", 1000},          {"PT1M", 60000},
                 {"P1M", 2592000000},    {"P1Y", 31536000000},
                 {"P1W", 604800000},     {"PT1M-1S", 59000},
                 {"PT0,5S", 500},        {"99999999999999999999999h", HF_DURATION_MAX_US / 1000}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        expect_ms(cases[i].text, cases[i].ms);
}

static void other_text_is_refused(void **state)
{
    static const char *const cases[] = {"",    " ",      "s",     ".",   "-1",     "-0.5s", "1x",
                                        "1 2", "1m 30s", "1m30s", "1,5", "1.2.3",  "inf",   "+nan",
                                        "P",   "P1",     "PT-1S", "PTS", "P99999Y"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        expect_ms(cases[i], -1);
}

static void mistakes_in_a_stored_cib_keep_their_meaning(void **state)
{
    int64_t ms;

    assert_true(sched_parse_interval("10s each", &ms));
    assert_int_equal(ms, 10000);
    assert_true(sched_parse_interval("1.2.3s", &ms));
    assert_int_equal(ms, 1000);
}

static void a_bare_number_in_an_ini_file_is_whole_milliseconds(void **state)
{
    uint32_t ms;

    assert_true(hf_ini_number("300", true, 0, 1000, &ms));
    assert_int_equal(ms, 300);
    assert_false(hf_ini_number("1.5", true, 0, 10000, &ms));
}

static void expect_everywhere(char *text, int64_t expected)
{
    HF_CLEANUP(hf_freep) char *command = hf_asprintf("timeout=%s user=nobody /bin/true", text);
    char *rest = command;
    struct track_entry entry;
    struct hook hook;
    int64_t scheduler, fencing;
    uint32_t ini, ipvs;

    expect_ms(text, expected);
    assert_true(sched_parse_interval(text, &scheduler));
    assert_int_equal(scheduler, expected);
    assert_true(fence_parse_time(text, &fencing));
    assert_int_equal(fencing, expected);
    assert_true(hf_ini_number(text, true, 0, UINT32_MAX, &ini));
    assert_int_equal(ini, expected);
    assert_int_equal(vip_options_milliseconds(text), expected);
    assert_null(hook_parse("notify_master", command, &hook));
    assert_int_equal(hook.timeout_ms, expected);
    assert_null(track_parse_next(&rest, &entry));
    assert_int_equal(entry.timeout_ms, expected);
    assert_null(words_duration(&(struct words){.text = text, .word = "every"}, 0, &ipvs));
    assert_int_equal(ipvs, expected);
}

static void all_parts_agree_on_all_spellings(void **state)
{
    unsigned seed = 1;

    expect_everywhere((char[]){"0.5s"}, 500);
    for (int round = 0; round < 3000; round++) {
        int ms = 100 + rand_r(&seed) % 600000;
        char *texts[] = {hf_asprintf("%dms", ms), hf_asprintf("%d000USEC", ms),
                         hf_asprintf("%d.%03ds", ms / 1000, ms % 1000), hf_asprintf("%.12fmin", ms / 60000.0),
                         hf_asprintf("PT%dM%d.%03dS", ms / 60000, ms / 1000 % 60, ms % 1000)};

        for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++) {
            expect_everywhere(texts[i], ms);
            free(texts[i]);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(released_spellings_keep_their_meaning),
        cmocka_unit_test(other_text_is_refused),
        cmocka_unit_test(mistakes_in_a_stored_cib_keep_their_meaning),
        cmocka_unit_test(a_bare_number_in_an_ini_file_is_whole_milliseconds),
        cmocka_unit_test(all_parts_agree_on_all_spellings),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
