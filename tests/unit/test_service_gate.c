/* test_service_gate.c - the pure parts of the service gate: its rule, its steps and its record. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/gate/record.h"
#include "proto/guard/service_map.h"
#include "proto/runner/agent.h"

static const struct service_lease none;

static void the_gate_closes_at_the_deadline(void **state)
{
    struct service_lease lease = service_lease_renew(none, 300, 7, 0);

    assert_false(service_lease_admits(&none, 7, 0));
    assert_true(service_lease_admits(&lease, 7, 299));
    assert_false(service_lease_admits(&lease, 7, 300));
}

static void a_new_token_without_a_gap_keeps_the_gate_open(void **state)
{
    struct service_lease lease = service_lease_renew(service_lease_renew(none, 300, 7, 0), 500, 8, 200);

    assert_true(service_lease_admits(&lease, 7, 400));
}

static void a_gap_closes_the_gate_for_the_old_instance(void **state)
{
    struct service_lease lease = service_lease_renew(service_lease_renew(none, 300, 7, 0), 900, 9, 600);

    assert_false(service_lease_admits(&lease, 7, 700));
    assert_true(service_lease_admits(&lease, 9, 700));
    lease = service_lease_renew(lease, 1000, 9, 700);
    assert_false(service_lease_admits(&lease, 7, 800));
}

static enum gate_step step_of(const char *task, uint32_t interval_ms, size_t n_params, bool has_gate)
{
    struct operation_param params[] = {{GATE_PARAM, "true"}, {"CRM_meta_promoted_max", "1"}};
    struct operation call = {
        .task = task, .interval_ms = interval_ms, .params = params, .n_params = n_params};

    return gate_step_for(&call, has_gate);
}

static void each_action_has_its_step(void **state)
{
    enum { UNGATED, GATED, PROMOTABLE };

    assert_int_equal(step_of("start", 0, UNGATED, false), GATE_NONE);
    assert_int_equal(step_of("start", 0, GATED, false), GATE_START);
    assert_int_equal(step_of("start", 0, PROMOTABLE, false), GATE_START_REPLICA);
    assert_int_equal(step_of("monitor", 0, GATED, false), GATE_PROBE);
    assert_int_equal(step_of("monitor", 1000, PROMOTABLE, true), GATE_MONITOR_PROMOTABLE);
    assert_int_equal(step_of("notify", 0, PROMOTABLE, true), GATE_ENTER);
    assert_int_equal(step_of("meta-data", 0, GATED, true), GATE_NONE);

    /* The attribute was removed while the resource ran, or the node stops it after losing the lock. */
    assert_int_equal(step_of("demote", 0, UNGATED, true), GATE_DEMOTE);
    assert_int_equal(step_of("stop", 0, UNGATED, true), GATE_STOP);
    assert_int_equal(step_of("start", 0, UNGATED, true), GATE_START_OUTSIDE);
    assert_int_equal(step_of("monitor", 1000, UNGATED, true), GATE_MONITOR_REMNANT);

    for (enum gate_step step = GATE_NONE; step <= GATE_ENTER; step++)
        assert_int_equal(gate_step_parse(gate_step_name(step)), step);
}

static void a_unit_is_run_through_the_gate_with_its_slice(void **state)
{
    static const char *const words[] = {"start", "unit", "web-1:0", "7", "/helper", "start", "web"};
    const struct runner_places places = {.systemd = "/helper"};
    struct operation_param params[] = {{GATE_TOKEN_PARAM, "7"}};
    struct operation call = {
        .resource = "web-1:0", .task = "start", .type = "web", .params = params, .n_params = 1};
    char *const environment[] = {NULL};
    struct runner_command command;
    size_t last = 0;

    assert_null(runner_command_make(&call, RUNNER_SYSTEMD, &places, environment, &command));
    runner_command_gate(&command, &call, RUNNER_SYSTEMD, GATE_START);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        assert_string_equal(command.argv[1 + i], words[i]);
    assert_null(command.argv[1 + HF_ARRAY_LENGTH(words)]);
    while (command.environment[last + 1] != NULL)
        last++;
    assert_string_equal(command.environment[last], "HOLDFAST_SLICE=holdfast-web\\x2d1\\x3a0.slice");
    runner_command_clear(&command);
}

static void a_record_of_format_1_is_read_whole_or_not_at_all(void **state)
{
    static const char bytes[] = "\1\0\0\0\5/gate\0\0\0\0\0\0\0\7\0\0\0\0\0\0\1\0\1\0\0\0\4leak";
    HF_CLEANUP(record_clear) struct record record = record_decode(bytes, sizeof(bytes) - 1);
    HF_CLEANUP(hf_buf_free) struct hf_buf written = {0};

    assert_string_equal(record.cgroup, "/gate");
    assert_int_equal(record.token, 7);
    assert_int_equal(record.bound_at, 256);
    assert_true(record.had_sockets);
    assert_string_equal(record.leak, "leak");
    record_encode(&record, &written);
    assert_int_equal(written.length, sizeof(bytes) - 1);
    assert_memory_equal(written.data, bytes, written.length);
    for (size_t length = 0; length < written.length; length++)
        assert_null(record_decode(bytes, length).cgroup);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_gate_closes_at_the_deadline),
        cmocka_unit_test(a_new_token_without_a_gap_keeps_the_gate_open),
        cmocka_unit_test(a_gap_closes_the_gate_for_the_old_instance),
        cmocka_unit_test(each_action_has_its_step),
        cmocka_unit_test(a_unit_is_run_through_the_gate_with_its_slice),
        cmocka_unit_test(a_record_of_format_1_is_read_whole_or_not_at_all),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
