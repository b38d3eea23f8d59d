/* test_bgp_replies.c - the readers of BIRD's and FRR's replies, and the metric of a term. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/guard/bgp_replies.h"

#define CHANNEL(family, state) "   Channel " family "\n     State:          " state "\n"

static void replies_end_where_the_daemon_says(void **state)
{
    static const char bird[] = "1002-a\n 0000 b\n0000 \n", frr[] = "{}\n\0\0\0\1";

    for (size_t length = 0; length < sizeof(bird); length++)
        assert_int_equal(bird_reply_is_complete(bird, length), length == sizeof(bird) - 1);
    for (size_t length = 0; length < sizeof(frr); length++)
        assert_int_equal(frr_reply_is_complete(frr, length), length == sizeof(frr) - 1);
}

static void bird_sessions_count_for_their_family(void **state)
{
    /* clang-format off */
    static const char reply[] =
        "1002-kernel1    Kernel     master4    up     10:00:00.000\n1006-" CHANNEL("ipv4", "UP")
        "1002-both       BGP        ---        up     2026-01-01 10:00:00  Established\n"
        "1006-  BGP state:          Established\n" CHANNEL("ipv4", "UP") CHANNEL("ipv6", "UP")
        "1002-restarting BGP        ---        start  10:00:00.000  Active\n1006-" CHANNEL("ipv4", "UP")
        "1002-only4      BGP        ---        up     10:00:00.000  Established\n"
        "1006-" CHANNEL("ipv4", "UP") CHANNEL("ipv6", "DOWN")
        "1002-labels     BGP        ---        up     10:00:00.000  Established\n"
        "1006-" CHANNEL("ipv6-mpls", "UP")
        "0000 \n";
    /* clang-format on */
    struct bgp_sessions sessions;

    bird_read_sessions(reply, true, &sessions);
    assert_int_equal(sessions.count, 2);
    assert_string_equal(sessions.names[0], "both");
    assert_string_equal(sessions.names[1], "only4");
    bird_read_sessions(reply, false, &sessions);
    assert_int_equal(sessions.count, 1);
    bird_read_sessions("9001 syntax error\n", true, &sessions);
    assert_int_equal(sessions.count, 0);
}

static void bird_exports_need_the_metric_of_the_term(void **state)
{
#define ROUTE "1007-Table master4:\n 192.0.2.10/32 blackhole [holdfast_kernel4 10:00:00.000] * (250)\n"
    assert_int_equal(bird_read_export("8001 Network not found\n", 7), BGP_NOT_EXPORTED);
    assert_int_equal(bird_read_export("0000 \n", 7), BGP_NOT_EXPORTED);
    assert_int_equal(bird_read_export(ROUTE "1012-\tKernel.metric: 1999999993\n0000 \n", 7), BGP_WRONG_MED);
    assert_int_equal(bird_read_export(ROUTE "1012-\tBGP.med: 100\n0000 \n", 7), BGP_WRONG_MED);
    assert_int_equal(bird_read_export(ROUTE "1012-\tBGP.med: 1999999993\n0000 \n", 7), BGP_READY);
    assert_int_equal(bird_read_export(ROUTE "1012-\tx: 1\n \tbgp_med: 1999999993\n0000 \n", 7), BGP_READY);
    assert_int_equal(bird_read_export(ROUTE "1012-\tBGP.med: 2000000001\n0000 \n", 1999999999), BGP_READY);
}

static void frr_replies(void **state)
{
    assert_false(frr_has_session("% BGP instance not found\n"));
    assert_false(
        frr_has_session("{\"a\":{\"desc\":\"\\\"state\\\":\\\"Established\\\"\",\"state\":\"Idle\"}}"));
    assert_true(frr_has_session("{\"a\":{\"state\":\"Active\"},\"b\":{\"state\": \"Established\"}}"));
    assert_int_equal(frr_read_export("{\"paths\":[{\"metric\":1999999993}]}", 7), BGP_NOT_EXPORTED);
    assert_int_equal(frr_read_export("{\"advertisedTo\":{},\"paths\":[{\"metric\":0}]}", 7), BGP_WRONG_MED);
    assert_int_equal(frr_read_export("{\"advertisedTo\":{},\"paths\":[{\"metric\":1999999993}]}", 7),
                     BGP_READY);
}

/* The steps are those of a move, of lost bids, and of a node that begins to serve alone. */
static void a_successor_always_beats_a_settled_owner(void **state)
{
    static const uint64_t rounds[] = {1, 2, 3, (UINT64_C(1) << 62) / BGP_METRIC_TERMS};
    static const uint64_t steps[] = {1, 2, 50, 1000000, 1000050};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(rounds); i++) {
        uint64_t wrap = rounds[i] * BGP_METRIC_TERMS;

        for (uint64_t term = wrap - BGP_LAST_TERMS - 5; term < wrap + 5; term++) {
            for (size_t k = 0; k < HF_ARRAY_LENGTH(steps); k++) {
                uint32_t next = bgp_metric(term + steps[k], 0);
                bool wraps = term < wrap && term + steps[k] >= wrap;

                if (next == BGP_METRIC_NONE || next >= bgp_metric(term, BGP_SETTLE_S) ||
                    (!wraps && next >= bgp_metric(term, 0)))
                    fail_msg("term %llu, step %llu", (unsigned long long)term, (unsigned long long)steps[k]);
            }
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(replies_end_where_the_daemon_says),
        cmocka_unit_test(bird_sessions_count_for_their_family),
        cmocka_unit_test(bird_exports_need_the_metric_of_the_term),
        cmocka_unit_test(frr_replies),
        cmocka_unit_test(a_successor_always_beats_a_settled_owner),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
