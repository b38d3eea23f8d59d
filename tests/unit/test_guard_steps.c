/* test_guard_steps.c - the syntax of prepare and announce steps, and when holdfast-hookd runs them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/guard/step_runner.h"

#define MS INT64_C(1000000)

/* --- syntax --- */

static void assert_refused(enum step_kind kind, const char *value, const char *expected)
{
    struct step step;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = step_parse(kind, value, &step);

    assert_non_null(error);
    assert_string_equal(hf_error_text(error), expected);
}

static void a_command_follows_its_options(void **state)
{
    struct step step;

    assert_null(step_parse(STEP_PREPARE, " timeout=250ms on-failure=release user=a:b  X=1 run 'it'", &step));
    assert_true(step.timeout_ms == 250 && step.releases);
    assert_string_equal(step.user, "a:b");
    assert_string_equal(step.command, "X=1 run 'it'");
    assert_null(step_program(&step));
    assert_null(step_parse(STEP_ANNOUNCE, "true", &step));
    assert_true(step.timeout_ms == 30000 && step.interval_ms == 10000);
}

static void an_agent_has_parameters(void **state)
{
    struct step step;

    assert_null(step_parse(STEP_ANNOUNCE, "interval=2 ocf:p:t-1 a=x=y b='two words' c= d=\"it's\"", &step));
    assert_null(step.command);
    assert_string_equal(step.provider, "p");
    assert_string_equal(step.type, "t-1");
    assert_int_equal(step.parameter_count, 4);
    assert_string_equal(step.parameters[0].value, "x=y");
    assert_string_equal(step.parameters[1].value, "two words");
    assert_string_equal(step.parameters[2].value, "");
    assert_string_equal(step.parameters[3].name, "d");
    assert_string_equal(step.parameters[3].value, "it's");
}

static void mistakes_are_named_without_quoting_secrets(void **state)
{
    assert_refused(STEP_PREPARE, "interval=1 true",
                   "prepare_step: interval= is an option of announce_step only");
    assert_refused(
        STEP_PREPARE, "timeout=2h true",
        "prepare_step: expected timeout=SECONDS, more than 0 and at most 3600, found 'timeout=2h'");
    assert_refused(STEP_PREPARE, "timeout=1",
                   "prepare_step: expected a command, or an agent as ocf:PROVIDER:TYPE");
    assert_refused(STEP_ANNOUNCE, "ocf:p", "announce_step: expected an agent as ocf:PROVIDER:TYPE");
    assert_refused(STEP_ANNOUNCE, "ocf:..:t", "announce_step: expected an agent as ocf:PROVIDER:TYPE");
    assert_refused(STEP_ANNOUNCE, "ocf:p:t a=1 hunter2",
                   "announce_step: expected NAME=VALUE as the agent's parameter number 2");
    assert_refused(STEP_ANNOUNCE, "ocf:p:t key='hunter2",
                   "announce_step: the value of key must end with its closing quote");
}

/* --- the runner --- */

static struct step_runner *runner;
static const char *configured;
static struct step_job *job;
static struct hf_buf done;
static int64_t now;

static void read_steps(void *context, const char *id, struct step_set *set)
{
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
        set->values[kind] = hf_strdup(configured);
}

static int begin(void **state)
{
    runner = step_runner_new(read_steps, NULL);
    configured = "interval=1 timeout=5 true";
    now = 1000 * MS;
    return 0;
}

static int end(void **state)
{
    step_runner_free(runner);
    hf_buf_free(&done);
    return 0;
}

static void run(void)
{
    for (struct step_effect effect; step_runner_next(runner, now, &effect);) {
        if (effect.action == STEP_DO_START) {
            job = effect.job;
            hf_buf_puts(&done, job->monitors ? "monitor; " : "start; ");
        } else if (effect.action == STEP_DO_KILL) {
            hf_buf_puts(&done, "kill; ");
        } else {
            hf_buf_printf(&done, "report %d %s; ", (int)effect.result.ticket,
                          effect.result.succeeded ? "ok" : effect.result.reason);
        }
    }
    assert_true(step_runner_deadline(runner, now) > now);
}

#define did(expected) (run(), assert_string_equal(hf_buf_text(&done), expected), hf_buf_reset(&done))

static void hear(struct guard_frame frame)
{
    step_runner_hear(runner, &frame, now);
}

static void lease_lasts(int64_t ms)
{
    hear((struct guard_frame){.type = GUARD_TIMES, .times = {1, {{"vip/web", now + ms * MS}}}});
}

static void request_for(const char *id, enum step_phase phase, uint64_t ticket)
{
    struct guard_frame vip = {.type = GUARD_VIP_STATE, .vip_state.lock = "vip/web"};
    struct guard_frame steps = {
        .type = GUARD_STEPS,
        .steps = {.phase = phase, .ticket = ticket, .token = 4, .deadline = now + 2000 * MS}};

    guard_copy(vip.vip_state.id, sizeof(vip.vip_state.id), id);
    guard_copy(steps.steps.id, sizeof(steps.steps.id), id);
    hear(vip);
    hear(steps);
    lease_lasts(60000);
    hear((struct guard_frame){.type = GUARD_SYNCED});
}

static void request(enum step_phase phase, uint64_t ticket)
{
    request_for("web", phase, ticket);
}

static void exits(const char *failure)
{
    step_runner_ended(runner, job, failure, now);
}

static void waits(int64_t ms)
{
    assert_int_equal(step_runner_deadline(runner, now) - now, ms * MS);
    now += ms * MS;
}

static void announce(void)
{
    request(STEP_PHASE_SERVING, 1);
    did("start; ");
    exits(NULL);
    did("monitor; ");
    exits(NULL);
    did("report 1 ok; ");
}

static void a_prepare_agent_shares_one_timeout_with_its_monitor(void **state)
{
    configured = "timeout=2 ocf:p:t";
    request(STEP_PHASE_PREPARING, 1);
    did("start; ");
    now += 1500 * MS;
    exits(NULL);
    did("monitor; ");
    waits(500);
    did("kill; ");
    exits("killed");
    did("report 1 monitor timed out after 2 s; ");
    assert_int_equal(step_runner_deadline(runner, now), INT64_MAX);
}

static void checks_slow_down_to_the_interval_and_repair_at_once(void **state)
{
    static const int64_t pauses[] = {250, 500, 1000, 1000};

    announce();
    for (size_t i = 0; i < HF_ARRAY_LENGTH(pauses); i++) {
        waits(pauses[i]);
        did("monitor; ");
        exits(NULL);
        did("");
    }
    waits(1000);
    did("monitor; ");
    exits("elsewhere");
    did("start; ");
    exits(NULL);
    did("monitor; ");
    exits(NULL);
    did("report 1 ok; ");
    waits(250);
}

static void a_failed_start_is_verified_all_the_same(void **state)
{
    request(STEP_PHASE_SERVING, 1);
    did("start; ");
    exits("throttled");
    did("report 1 throttled; monitor; ");
    exits("elsewhere");
    did("report 1 throttled; ");
    waits(250);
    did("start; ");
    exits("throttled");
    did("report 1 throttled; monitor; ");
    exits(NULL);
    did("report 1 ok; ");
}

static void a_new_request_waits_until_the_old_process_is_gone(void **state)
{
    configured = "true";
    request(STEP_PHASE_PREPARING, 1);
    did("start; ");
    request(STEP_PHASE_PREPARING, 2);
    did("kill; ");
    exits(NULL); /* it succeeded just before the signal */
    did("start; ");
    exits(NULL);
    did("report 2 ok; ");
}

static void a_step_ends_with_the_lease_of_a_silent_guard(void **state)
{
    request(STEP_PHASE_SERVING, 1);
    lease_lasts(270);
    did("start; ");
    waits(270);
    did("kill; ");
    exits("killed");
    did("");
    lease_lasts(270); /* the renewal was only reported late */
    did("start; ");
    step_runner_lose_guard(runner);
    did("kill; ");
    assert_true(step_runner_is_busy(runner, "web"));
    exits("killed");
    did("");
    assert_false(step_runner_is_busy(runner, NULL));
}

static void only_a_changed_step_begins_again(void **state)
{
    announce();
    step_runner_reread(runner, "web");
    did("");
    configured = "false";
    step_runner_reread(runner, "web");
    did("start; ");
    hear((struct guard_frame){.type = GUARD_VIP_STATE, .vip_state = {.id = "web", .gone = true}});
    did("kill; ");
}

static void announce_steps_take_turns_but_delay_no_prepare_step(void **state)
{
    configured = "true";
    for (unsigned i = 0; i <= STEP_ANNOUNCES_MAX; i++) {
        char id[16];

        snprintf(id, sizeof(id), "vip%u", i);
        request_for(id, STEP_PHASE_SERVING, i + 1);
        did(i < STEP_ANNOUNCES_MAX ? "start; " : "");
    }
    exits(NULL);
    did("start; "); /* of the VIP that has waited longest */
    request(STEP_PHASE_PREPARING, 100);
    did("start; ");
}

#define SCENARIO(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_command_follows_its_options),
        cmocka_unit_test(an_agent_has_parameters),
        cmocka_unit_test(mistakes_are_named_without_quoting_secrets),
        SCENARIO(a_prepare_agent_shares_one_timeout_with_its_monitor),
        SCENARIO(checks_slow_down_to_the_interval_and_repair_at_once),
        SCENARIO(a_failed_start_is_verified_all_the_same),
        SCENARIO(a_new_request_waits_until_the_old_process_is_gone),
        SCENARIO(a_step_ends_with_the_lease_of_a_silent_guard),
        SCENARIO(only_a_changed_step_begins_again),
        SCENARIO(announce_steps_take_turns_but_delay_no_prepare_step),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
