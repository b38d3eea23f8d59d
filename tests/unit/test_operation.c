/* test_operation.c - operations and their results keep the wire format of version 0.1.0. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/node/base/message.h"
#include "daemon/node/local/userdata.h"
#include "proto/runner/protocol.h"

/* Numbers, and the lengths in front of texts, are in octal. */
#define U32(last) "\0\0\0" last
#define U64(last) "\0\0\0\0\0\0\0" last
#define DB U32("\2db")
#define START U32("\5start")
#define AGENT U32("\3ocf") U32("\1p") U32("\1t")
#define IP U32("\2ip") U32("\1x")
#define PARAMS U32("\2") IP U32("\12CRM_meta_a") U32("\1y")
#define DIGESTS U32("\1a") U32("\1b") U32("\1c") U32("\0") U32("\0")
#define USERDATA U32("\65") "\3" U32("\1K") DIGESTS "\0\0\1\0\0" U32("\4") U32("\1") IP

static struct operation_param params[] = {{"ip", "x"}, {"CRM_meta_a", "y"}};

static const struct operation start = {
    .resource = "db",
    .task = "start",
    .key = "k",
    .class = "ocf",
    .provider = "p",
    .type = "t",
    .params = params,
    .n_params = 2,
    .timeout_ms = 4,
    .start_delay_ms = 5,
    .target_rc = 6,
    .transition_key = "K",
    .call_id = 7,
    .digests = {.all = "a", .restart_list = "b", .restart = "c"},
    .leased = true,
};

static void an_action_goes_to_a_node(void **state)
{
    static const char bytes[] = "\2\2" U32("\3") U32("\1K") START U32("\1k") DB AGENT U32("\0") U32("\4")
        U32("\5") U32("\6") "\0" PARAMS;
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    node_message_encode(&(struct node_message){.kind = NODE_MESSAGE_ACTION, .to = 3, .action = start}, &out);
    assert_int_equal(out.length, sizeof(bytes) - 1);
    assert_memory_equal(out.data, bytes, out.length);
}

static void a_call_goes_to_the_runner(void **state)
{
    static const char bytes[] =
        "\1\2" U64("\7") DB START U32("\0") U32("\4") U32("\5") U32("\6") AGENT PARAMS USERDATA;
    HF_CLEANUP(runner_frame_clear) struct runner_frame frame = {.type = RUNNER_RUN};
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    operation_copy(&frame.call, &start);
    userdata_pack(&frame.call);
    assert_null(runner_encode(&frame, &out));
    assert_int_equal(out.length, sizeof(bytes) - 1);
    assert_memory_equal(out.data, bytes, out.length);
}

static void a_result_brings_its_operation_back(void **state)
{
    static const char bytes[] = "\1\7" U64("\1") U64("\7") DB START U32("\0") U32("\6")
        AGENT U32("\1") "\2\0" U32("\4late") U32("\0") U64("\2") U64("\3") U32("\4") U32("\5") USERDATA;
    HF_CLEANUP(runner_frame_clear) struct runner_frame frame = {0};
    struct operation *op = &frame.result.op;

    assert_null(runner_decode(bytes, sizeof(bytes) - 1, &frame));
    assert_int_equal(frame.result.status, RUNNER_TIMEOUT);
    assert_string_equal(frame.result.reason, "late");
    userdata_unpack(op);
    assert_true(operation_same(op, &start));
    assert_int_equal(op->call_id, start.call_id);
    assert_int_equal(op->timeout_ms, start.timeout_ms);
    assert_string_equal(op->transition_key, "K");
    assert_string_equal(op->digests.restart, "c");
    assert_null(op->digests.secure);
    assert_true(op->leased);
    assert_int_equal(op->n_params, 1);
    assert_string_equal(operation_param(op, "ip"), "x");
}

static void userdata_that_is_cut_short_says_nothing(void **state)
{
    HF_CLEANUP(operation_clear) struct operation packed = {0};

    operation_copy(&packed, &start);
    userdata_pack(&packed);
    while (packed.userdata_length > 0) {
        HF_CLEANUP(operation_clear) struct operation op = {0};

        packed.userdata_length--;
        operation_copy(&op, &packed);
        userdata_unpack(&op);
        assert_null(op.transition_key);
        assert_false(op.leased);
        assert_int_equal(op.n_params, 0);
    }
}

static void a_bundle_and_a_witness_keep_their_bytes(void **state)
{
    static const uint8_t bundle[] = {2, 30, 0, 0, 0, 2, 0, 0, 0, 14, 2, 24,
                                     0, 0,  0, 0, 0, 0, 0, 9, 0, 0,  0, 5};
    struct node_message message;
    struct hf_reader in;
    const void *inner;
    size_t length;

    assert_true(node_message_is_bundle(bundle, sizeof(bundle), &in));
    assert_int_equal(hf_get_u32(&in), 2);
    inner = hf_get_bytes(&in, &length);
    assert_null(node_message_decode(inner, length, &message));
    assert_int_equal(message.kind, NODE_MESSAGE_WITNESS);
    assert_int_equal(message.ticket, UINT64_C(9) << 32 | 5);
    assert_false(node_message_is_bundle(inner, length, &in));
}

static void test_shown_state(void **state)
{
    assert_int_equal(operation_shown_state("stop", RUNNER_OCF_OK), OPERATION_STOPPED);
    assert_int_equal(operation_shown_state("stop", RUNNER_OCF_PENDING), OPERATION_UNKNOWN);
    assert_int_equal(operation_shown_state("start", RUNNER_OCF_NOT_RUNNING), OPERATION_UNKNOWN);
    assert_int_equal(operation_shown_state("monitor", RUNNER_OCF_NOT_RUNNING), OPERATION_STOPPED);
    assert_int_equal(operation_shown_state("monitor", RUNNER_OCF_DEGRADED), OPERATION_RUNNING);
    assert_int_equal(operation_shown_state("promote", RUNNER_OCF_OK), OPERATION_PROMOTED);
    assert_int_equal(operation_shown_state("migrate_to", RUNNER_OCF_OK), OPERATION_UNKNOWN);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_shown_state),
        cmocka_unit_test(an_action_goes_to_a_node),
        cmocka_unit_test(a_bundle_and_a_witness_keep_their_bytes),
        cmocka_unit_test(a_call_goes_to_the_runner),
        cmocka_unit_test(a_result_brings_its_operation_back),
        cmocka_unit_test(userdata_that_is_cut_short_says_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
