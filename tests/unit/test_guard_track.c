/* test_guard_track.c - the entries of track_script: their syntax, and how results become a state. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <cmocka.h>

#include "daemon/guard/track_heirs.h"
#include "daemon/guard/track_state.h"
#include "proto/checkd/flapping.h"

static char text[512], *rest;

static struct track_entry next(void)
{
    struct track_entry entry;

    assert_true(track_has_next(&rest));
    assert_null(track_parse_next(&rest, &entry));
    return entry;
}

static struct track_entry first(const char *script)
{
    snprintf(text, sizeof(text), "%s", script);
    rest = text;
    return next();
}

static void released_entries_stay_with_the_monitor(void **state)
{
    struct track_entry entry = first("weight=-5 fall=2 timeout=9 a | b 'c; ;! (x)\n ! y");

    assert_int_equal(entry.kind, TRACK_BY_MONITOR);
    assert_int_equal(entry.weight, -5);
    assert_string_equal(entry.subject, "fall=2 timeout=9 a | b 'c");
    assert_string_equal(next().subject, "! (x)");
    assert_string_equal(next().subject, "! y");
    assert_false(track_has_next(&rest));
    assert_int_equal(first("check interval=5 file=/x").kind, TRACK_BY_MONITOR);
}

static void quotes_keep_text_as_text(void **state)
{
    struct track_entry entry = first("user=a:b interval=0.5 ! x 'a;&' \"b \\\"\"c '' 'it'\\''s' fall=3 ; y");
    static const char *const words[] = {"x", "a;&", "b \"c", "", "it's", "fall=3"};

    assert_true(entry.reversed);
    assert_string_equal(entry.user, "a:b");
    assert_int_equal(entry.interval_ms, 500);
    assert_int_equal(entry.fall, 1);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        assert_string_equal(entry.words[i], words[i]);
    assert_null(entry.words[HF_ARRAY_LENGTH(words)]);
    assert_string_equal(next().subject, "y");
}

static void mistakes_are_named(void **state)
{
    static const char *const cases[][2] = {{"interval=2", "a command"},
                                           {"interval=0 x", "0.1 to 86400"},
                                           {"interval=2 a | b", "without a shell"},
                                           {"interval=2 'a", "closing quote"},
                                           {"interval=2 fal=2 x", "unknown option"},
                                           {"file=x", "absolute"},
                                           {"file=/x user=a", "does not apply"},
                                           {"file=/x process=y", "does not apply"},
                                           {"file=/x times=2 weight=1", "cannot be combined"},
                                           {"process=x y", "only options"},
                                           {"process=x max=0", "greater than"},
                                           {"weight=254 process=x", "weight"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct track_entry entry;
        struct hf_error *error;

        snprintf(text, sizeof(text), "%s", cases[i][0]);
        rest = text;
        error = track_parse_next(&rest, &entry);
        if (error == NULL || strstr(hf_error_text(error), cases[i][1]) == NULL)
            fail_msg("%s: expected '%s'", cases[i][0], cases[i][1]);
        hf_error_free(error);
    }
}

/* results and verdicts: '+' or '-' for each second. */
static void expect(const char *script, const char *results, const char *verdicts)
{
    struct track_entry entry = first(script);
    struct track_state tracked = {0};
    char seen[32] = "";

    for (size_t i = 0; results[i] != '\0'; i++) {
        track_take_result(&entry, &tracked, results[i] == '+', 1000 * (int64_t)(i + 1));
        seen[i] = track_verdict(&entry, &tracked).up ? '+' : '-';
    }
    assert_string_equal(seen, verdicts);
}

static void results_become_a_state(void **state)
{
    expect("fall=3 rise=2 interval=1 x", "+--+---+-++", "++++++----+");
    expect("fall=3 rise=2 interval=1 x", "-++", "--+");
    expect("fall=3 rise=2 interval=1 ! x", "+---++", "---++-");
    expect("rise=3 init=failed x", "+++-", "--+-");
    expect("process=x down_delay=2 up_delay=1", "+--+---++", "++++++--+");
}

static void a_reason_to_move_waits_for_the_other_nodes(void **state)
{
    static const struct {
        bool is_owner, up;
        int16_t now_ms;
        bool is_told;
    } cases[] = {{true, false, 1199, false}, {true, false, 1200, true}, {true, true, 0, true},
                 {false, true, 1199, false}, {false, true, 1200, true}, {false, false, 0, true}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct track_news news = {.told.up = !cases[i].up, .shared_ms = 1200};
        struct track_verdict verdict = {.up = cases[i].up};

        track_tell(&news, verdict, cases[i].is_owner, cases[i].now_ms);
        assert_int_equal(news.is_told, cases[i].is_told);
        assert_int_equal(news.told.up == cases[i].up, cases[i].is_told);
    }
}

static void a_flapping_check_ends_that_wait(void **state)
{
    static const struct {
        int32_t passed_ms, failed_ms;      /* how long the check passes, and then fails */
        int32_t owner_waits, backup_waits; /* after the failure, and after the recovery */
    } rounds[] = {
        {60000, 500, 1200, 1200}, {3000, 500, 1200, 15000},  {7000, 500, 0, 15000},
        {12999, 500, 0, 15000},   {13000, 500, 1200, 1200},  {3000, 3600, 1200, 1200},
        {3000, 2000, 1200, 1200}, {3000, 2000, 1200, 15000}, {3000, 2000, 1200, 15000},
    };
    struct flapping flapping = {0};
    int64_t now = 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(rounds); i++) {
        now += rounds[i].passed_ms;
        assert_int_equal(flapping_fails(&flapping, 1200, now), rounds[i].owner_waits);
        now += rounds[i].failed_ms;
        assert_int_equal(flapping_passes(&flapping, 1200, now), rounds[i].backup_waits);
    }
}

static void all_nodes_run_a_command_at_the_same_time(void **state)
{
    struct track_entry entry = first("interval=2 x");

    for (int64_t wall_ms = 100000; wall_ms < 104000; wall_ms += 37) {
        int64_t wait_ms = track_next_run_ms(&entry, wall_ms);

        assert_int_equal((wall_ms + wait_ms) % 2000, 0);
        assert_in_range(wait_ms, 1000, 2999);
    }
}

static void a_file_has_its_number_times_the_weight(void **state)
{
    static const struct {
        int64_t number;
        struct track_verdict verdict;
    } cases[] = {{0, {true, 0}},    {3, {true, -6}},     {126, {true, -252}},
                 {127, {false, 0}}, {-500, {true, 253}}, {INT32_MAX, {false, 0}}};
    struct track_entry entry = first("file=/x times=-2");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct track_verdict verdict =
            track_verdict(&entry, &(struct track_state){.known = true, .number = cases[i].number});

        assert_int_equal(verdict.up, cases[i].verdict.up);
        assert_int_equal(verdict.amount, cases[i].verdict.amount);
    }
    entry = first("! file=/x times=254");
    assert_false(track_verdict(&entry, &(struct track_state){.known = true, .number = 1}).up);
    assert_int_equal(track_verdict(&entry, &(struct track_state){.known = true, .number = -1}).amount, 253);
}

static bool matches(const char *script)
{
    static const char line[] = "/bin/py\0work\0--fast";
    struct track_entry entry = first(script);

    return track_matches_command_line(&entry, line, sizeof(line));
}

static void command_lines_are_compared_by_word(void **state)
{
    assert_true(matches("process=/bin/py args=exact work --fast"));
    assert_false(matches("process=/bin/py args=exact work"));
    assert_true(matches("process=/bin/py args=first"));
    assert_true(matches("process=/bin/py args=first work"));
    assert_false(matches("process=/bin/py args=first wor"));
    assert_true(matches("process=/bin/py args=prefix wor"));
    assert_false(matches("process=/bin/p args=prefix"));
    assert_false(matches("process=/bin/py args=prefix work --fast x"));
}

static struct vip_config with_checks(unsigned count, const int16_t *weights)
{
    struct vip_config vip = {.track_count = (uint8_t)count};

    for (unsigned i = 0; i < count; i++) {
        vip.tracks[i] = (struct vip_track){.kind = VIP_TRACK_SCRIPT, .weight = weights[i]};
        snprintf(vip.tracks[i].name, sizeof(vip.tracks[i].name), "check-%u", i + 1);
    }
    return vip;
}

static void an_edit_loses_no_failure(void **state)
{
    const struct vip_config weighted = with_checks(1, (int16_t[]){-150}),
                            plain = with_checks(1, (int16_t[]){0}),
                            both = with_checks(2, (int16_t[]){0, -150});
    const bool first_down[] = {true, false}, second_down[] = {false, true};
    int sources[VIP_TRACKS_MAX];

    track_heirs_find(&both, second_down, &both, false, sources);
    assert_memory_equal(sources, ((int[]){0, 1}), 2 * sizeof(int));
    track_heirs_find(&weighted, first_down, &both, true, sources);
    assert_memory_equal(sources, ((int[]){-1, 0}), 2 * sizeof(int));
    track_heirs_find(&weighted, first_down, &both, false, sources);
    assert_memory_equal(sources, ((int[]){0, 0}), 2 * sizeof(int));
    track_heirs_find(&both, second_down, &plain, false, sources);
    assert_int_equal(sources[0], 1);
    track_heirs_find(&weighted, first_down, &plain, true, sources);
    assert_int_equal(sources[0], 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(released_entries_stay_with_the_monitor),
        cmocka_unit_test(quotes_keep_text_as_text),
        cmocka_unit_test(mistakes_are_named),
        cmocka_unit_test(results_become_a_state),
        cmocka_unit_test(a_reason_to_move_waits_for_the_other_nodes),
        cmocka_unit_test(a_flapping_check_ends_that_wait),
        cmocka_unit_test(an_edit_loses_no_failure),
        cmocka_unit_test(all_nodes_run_a_command_at_the_same_time),
        cmocka_unit_test(a_file_has_its_number_times_the_weight),
        cmocka_unit_test(command_lines_are_compared_by_word),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
