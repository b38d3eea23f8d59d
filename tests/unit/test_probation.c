/* test_probation.c - how long an instance has to pass its check, and what its failure leads to. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "daemon/node/local/probation.h"

enum { BEGIN = 1000000, TIMEOUT = 20000, DAY = 86400000, STEP = 100, NEVER = -1 };

static struct circumstances with(enum refuge refuge)
{
    return (struct circumstances){
        .refuge = refuge, .start_timeout_ms = TIMEOUT, .usual_ms = 1000, .is_check_proven = true};
}

static void restart(struct probation *probation, enum probation_origin origin)
{
    probation_stop(probation);
    probation_ended(probation, false, BEGIN);
    probation_start(probation, origin, BEGIN);
    probation_ended(probation, false, BEGIN);
    probation_runs(probation, BEGIN);
}

static struct probation started(enum probation_origin origin)
{
    struct probation probation = {0};

    restart(&probation, origin);
    return probation;
}

static struct probation failing(void)
{
    struct probation probation = started(ORIGIN_HERE);

    probation_passes(&probation);
    probation_fails(&probation, BEGIN);
    return probation;
}

/* Applies the first remedy, which must be the expected one, and returns how long it took to come. */
static int64_t wait_for(enum remedy expected, struct probation *probation, struct circumstances seen)
{
    for (int64_t waited = 0; waited < DAY; waited += STEP) {
        enum remedy remedy = probation_remedy(probation, &seen, BEGIN + waited);

        if (remedy == REMEDY_NONE)
            continue;
        assert_int_equal(remedy, expected);
        probation_remedied(probation, &seen, remedy, BEGIN + waited);
        return waited;
    }
    return NEVER;
}

static void a_proven_instance_moves_at_once_unless_it_has_a_threshold(void **state)
{
    struct probation first = failing(), second = failing();
    struct circumstances seen = with(REFUGE_FAILED);

    assert_int_equal(wait_for(REMEDY_MOVE, &first, seen), 0);
    seen.has_threshold = true;
    assert_int_equal(wait_for(REMEDY_RESTART, &second, seen), 0);
    restart(&second, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &second, with(REFUGE_UNTRIED)), TIMEOUT);
}

static void a_threshold_does_not_prolong_a_second_hang(void **state)
{
    struct probation probation = failing();
    struct circumstances seen = with(REFUGE_UNTRIED);

    seen.has_threshold = seen.is_silent = true;
    seen.verdict_at = BEGIN + 1000;
    assert_int_equal(wait_for(REMEDY_RESTART, &probation, seen), 0);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), 7000);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), TIMEOUT);
}

static void a_restart_that_overtakes_the_remedy_does_not_prolong_a_hang(void **state)
{
    struct probation probation = failing();
    struct circumstances seen = with(REFUGE_UNTRIED);

    seen.is_silent = true;
    seen.verdict_at = BEGIN + 1000;
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), 7000);
}

static void a_restart_after_a_crash_has_the_usual_limit(void **state)
{
    struct probation probation = started(ORIGIN_HERE);

    probation_passes(&probation);
    probation_crashes(&probation);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, with(REFUGE_UNTRIED)), 6000);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, with(REFUGE_UNTRIED)), TIMEOUT);
}

static void an_instance_that_may_be_slow_does_not_return_to_a_failed_node(void **state)
{
    struct probation sick = started(ORIGIN_FAILED_NODE), slow = sick;
    struct circumstances seen = with(REFUGE_RETRY);

    seen.has_untried_node = true;
    assert_int_equal(wait_for(REMEDY_MOVE, &sick, seen), 6000);
    seen.is_refused = true;
    assert_int_equal(wait_for(REMEDY_MOVE, &slow, seen), TIMEOUT);
}

static void an_arrival_returns_early_to_a_node_where_no_start_has_failed(void **state)
{
    struct probation probation = started(ORIGIN_ELSEWHERE), with_neighbour = probation;
    struct circumstances seen = with(REFUGE_RETRY);

    seen.has_untried_node = true;
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), 6000);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), TIMEOUT);
    seen.has_neighbours = true;
    assert_int_equal(wait_for(REMEDY_MOVE, &with_neighbour, seen), TIMEOUT);
}

static void a_move_is_owed_until_a_node_is_eligible(void **state)
{
    struct probation probation = failing();

    assert_int_equal(wait_for(REMEDY_RESTART, &probation, with(REFUGE_NONE)), 0);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, with(REFUGE_UNTRIED)), 3000);
    restart(&probation, ORIGIN_ELSEWHERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, with(REFUGE_UNTRIED)), TIMEOUT);
}

static void a_move_that_has_led_back_is_repeated_only_after_a_change(void **state)
{
    struct probation probation = failing();
    struct circumstances seen = with(REFUGE_UNTRIED);

    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), 0);
    restart(&probation, ORIGIN_HERE);
    seen.is_move_futile = true;
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), TIMEOUT);
    restart(&probation, ORIGIN_HERE);
    seen.is_move_futile = false;
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), 3000);
}

static void a_move_from_a_healthy_node_is_undone_early(void **state)
{
    struct probation first = started(ORIGIN_HEALTHY_NODE), second = started(ORIGIN_HEALTHY_NODE);
    struct circumstances seen = with(REFUGE_UNTRIED);

    assert_int_equal(wait_for(REMEDY_MOVE, &first, seen), TIMEOUT); /* that node has fallen sick */
    seen.is_origin_healthy = true;
    seen.usual_ms = 2000;
    assert_int_equal(wait_for(REMEDY_MOVE, &second, seen), 9000);
}

static void a_planned_restart_is_cut_short_only_by_silence(void **state)
{
    struct probation slow = started(ORIGIN_HERE), deaf = started(ORIGIN_HERE),
                     moved = started(ORIGIN_ELSEWHERE);
    struct circumstances seen = with(REFUGE_UNTRIED);

    seen.verdict_at = BEGIN + 2000;
    assert_int_equal(wait_for(REMEDY_MOVE, &slow, seen), TIMEOUT);
    seen.is_silent = true;
    assert_int_equal(wait_for(REMEDY_MOVE, &deaf, seen), 8000);
    assert_int_equal(wait_for(REMEDY_MOVE, &moved, seen), TIMEOUT);
}

static void a_restart_by_hand_has_a_limit(void **state)
{
    struct probation away = started(ORIGIN_HERE), back, stopped;

    probation_passes(&away);
    probation_ended(&away, true, BEGIN);
    probation_ended(&away, true, BEGIN + 500);
    back = stopped = away;
    assert_int_equal(wait_for(REMEDY_MOVE, &away, with(REFUGE_UNTRIED)), 8000);
    probation_runs(&back, BEGIN + 1000);
    assert_int_equal(probation_start_age(&back, BEGIN + 2000), PROBATION_UNTIMED);
    assert_int_equal(probation_age_at_pass(&back, BEGIN + 7000), 6000);
    assert_int_equal(wait_for(REMEDY_MOVE, &back, with(REFUGE_UNTRIED)), 8000);
    probation_stop(&stopped);
    assert_int_equal(wait_for(REMEDY_NONE, &stopped, with(REFUGE_UNTRIED)), NEVER);
}

static void a_restart_does_not_excuse_a_hang(void **state)
{
    struct probation stuck = started(ORIGIN_HERE), back;

    probation_passes(&stuck);
    probation_ended(&stuck, true, BEGIN);
    probation_had_hung(&stuck, BEGIN + 300);
    probation_had_hung(&stuck, BEGIN + 900);
    back = stuck;
    assert_int_equal(wait_for(REMEDY_MOVE, &stuck, with(REFUGE_UNTRIED)), 1000);
    probation_runs(&back, BEGIN + 950);
    assert_int_equal(wait_for(REMEDY_MOVE, &back, with(REFUGE_UNTRIED)), 8000);
}

static void an_instance_of_the_previous_daemon_is_not_new(void **state)
{
    struct probation found = {0}, absent;

    probation_inherit(&found, BEGIN);
    absent = found;
    probation_runs(&found, BEGIN);
    assert_int_equal(wait_for(REMEDY_MOVE, &found, with(REFUGE_UNTRIED)), 6000);
    probation_ended(&absent, false, BEGIN);
    probation_runs(&absent, BEGIN);
    assert_int_equal(wait_for(REMEDY_MOVE, &absent, with(REFUGE_UNTRIED)), TIMEOUT);
}

static void restarts_become_rarer(void **state)
{
    static const int64_t seconds[] = {75, 150, 300, 600, 1200, 1200};
    struct probation probation = {0};

    for (size_t i = 0; i < sizeof(seconds) / sizeof(*seconds); i++) {
        restart(&probation, ORIGIN_HERE);
        assert_int_equal(wait_for(REMEDY_RESTART, &probation, with(REFUGE_FAILED)), seconds[i] * 1000);
    }
}

static void a_check_that_has_never_passed_restarts_only_what_hangs(void **state)
{
    struct probation probation = started(ORIGIN_HERE);
    struct circumstances seen = with(REFUGE_RETRY);

    seen.is_check_proven = false;
    assert_int_equal(wait_for(REMEDY_NONE, &probation, seen), NEVER);
    seen.is_silent = true;
    assert_int_equal(wait_for(REMEDY_RESTART, &probation, seen), TIMEOUT);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_RESTART, &probation, seen), 75000);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_RESTART, &probation, seen), 150000);
}

static void neighbours_are_not_dragged_back_and_forth(void **state)
{
    struct probation probation = started(ORIGIN_HERE);
    struct circumstances seen = with(REFUGE_UNTRIED);

    seen.has_neighbours = true;
    seen.is_check_proven = false;
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), TIMEOUT);
    restart(&probation, ORIGIN_HERE);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, seen), TIMEOUT + 75000);
}

static void a_new_check_is_only_reported_even_after_a_probe(void **state)
{
    struct probation probation = failing();

    probation_new_check(&probation, true, BEGIN);
    probation_runs(&probation, BEGIN);
    assert_int_equal(wait_for(REMEDY_NONE, &probation, with(REFUGE_UNTRIED)), NEVER);
    probation_former_check(&probation, true, BEGIN);
    assert_int_equal(wait_for(REMEDY_MOVE, &probation, with(REFUGE_UNTRIED)), 0);
}

static void a_proxy_is_spared_for_wrong_answers(void **state)
{
    struct probation probation = failing();
    struct circumstances seen = with(REFUGE_NONE);

    seen.is_proxy = true;
    assert_int_equal(wait_for(REMEDY_RESTART, &probation, seen), 75000);
    seen.is_silent = true;
    assert_int_equal(wait_for(REMEDY_RESTART, &probation, seen), 0);
    seen.cannot_start = true;
    assert_int_equal(wait_for(REMEDY_NONE, &probation, seen), NEVER);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_proven_instance_moves_at_once_unless_it_has_a_threshold),
        cmocka_unit_test(a_threshold_does_not_prolong_a_second_hang),
        cmocka_unit_test(a_restart_that_overtakes_the_remedy_does_not_prolong_a_hang),
        cmocka_unit_test(a_restart_after_a_crash_has_the_usual_limit),
        cmocka_unit_test(an_instance_that_may_be_slow_does_not_return_to_a_failed_node),
        cmocka_unit_test(an_arrival_returns_early_to_a_node_where_no_start_has_failed),
        cmocka_unit_test(a_move_is_owed_until_a_node_is_eligible),
        cmocka_unit_test(a_move_that_has_led_back_is_repeated_only_after_a_change),
        cmocka_unit_test(a_move_from_a_healthy_node_is_undone_early),
        cmocka_unit_test(a_planned_restart_is_cut_short_only_by_silence),
        cmocka_unit_test(a_restart_by_hand_has_a_limit),
        cmocka_unit_test(a_restart_does_not_excuse_a_hang),
        cmocka_unit_test(an_instance_of_the_previous_daemon_is_not_new),
        cmocka_unit_test(restarts_become_rarer),
        cmocka_unit_test(a_check_that_has_never_passed_restarts_only_what_hangs),
        cmocka_unit_test(neighbours_are_not_dragged_back_and_forth),
        cmocka_unit_test(a_new_check_is_only_reported_even_after_a_probe),
        cmocka_unit_test(a_proxy_is_spared_for_wrong_answers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
