/* test_node_lease.c - the formats of the node lease, and the runner's check of it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/guard/protocol.h"

#define ORDER_BYTES "\0\0\0\7\0\0\0\2\1\1\0\0\x0c\xe4\0\0\x4e\x20"
#define REPORT_BYTES ORDER_BYTES "\0\0\0\0\0\0\0\5\0\0\0\0\0\0\1\0\0\0\0\0\0\0\2\0\0\0\x66\x4d\1\0\1\0"
#define BYTES(literal) literal, sizeof(literal) - 1

static const struct node_lease sample = {
    .order = {.serial = 7, .node = 2, .wanted = true, .occupied = true, .pause_ms = 3300, .stop_ms = 20000},
    .token = 5,
    .valid_until = 256,
    .held_until = 512,
    .hold_ms = 26189,
    .is_bound = true,
    .is_sufficient = true};

static void assert_frame(const struct guard_frame *frame, const char *bytes, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf first = {0}, second = {0};
    static struct guard_frame decoded;

    assert_null(guard_encode(frame, &first));
    assert_int_equal(length, first.length);
    assert_memory_equal(bytes, first.data, length);
    assert_null(guard_decode(bytes, length, &decoded));
    assert_null(guard_encode(&decoded, &second));
    assert_memory_equal(bytes, second.data, length);
}

static void test_frames_of_version_0_4_0(void **state)
{
    assert_frame(&(struct guard_frame){.type = GUARD_SET_NODE_LEASE, .node_order = sample.order},
                 BYTES("\1\x72" ORDER_BYTES));
    assert_frame(&(struct guard_frame){.type = GUARD_NODE_LEASE, .node_lease = sample},
                 BYTES("\1\x73" REPORT_BYTES));
}

static void test_file_of_version_0_4_0(void **state)
{
    static const char file[] = "HFN1" REPORT_BYTES;
    const struct node_lease decoded = node_lease_decode_file(BYTES(file));
    HF_CLEANUP(hf_buf_free) struct hf_buf encoded = {0};

    assert_int_equal(sample.token, decoded.token);
    assert_int_equal(sample.held_until, decoded.held_until);
    node_lease_encode_file(&decoded, &encoded);
    assert_int_equal(sizeof(file) - 1, encoded.length);
    assert_memory_equal(file, encoded.data, encoded.length);
}

static void test_a_damaged_file_grants_nothing(void **state)
{
    static const char file[] = "HFN1" REPORT_BYTES;

    for (size_t length = 0; length < sizeof(file) - 1; length++)
        assert_int_equal(0, node_lease_decode_file(file, length).token);
    assert_int_equal(0, node_lease_decode_file(file, sizeof(file)).token);
    assert_int_equal(0, node_lease_decode_file(BYTES("HFN2" REPORT_BYTES)).token);
}

static void test_a_call_needs_the_present_token_and_a_valid_lease(void **state)
{
    assert_true(node_lease_admits(&sample, "5", sample.valid_until - 1));
    assert_false(node_lease_admits(&sample, "5", sample.valid_until));
    assert_false(node_lease_admits(&sample, "4", 0));
    assert_false(node_lease_admits(&(struct node_lease){.valid_until = 1}, "0", 0));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_frames_of_version_0_4_0),
        cmocka_unit_test(test_file_of_version_0_4_0),
        cmocka_unit_test(test_a_damaged_file_grants_nothing),
        cmocka_unit_test(test_a_call_needs_the_present_token_and_a_valid_lease),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
