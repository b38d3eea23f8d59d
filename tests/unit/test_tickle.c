/* test_tickle.c - the core of holdfast-tickle: three nodes exchange lists and take an address over. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/tickle/lists.h"
#include "daemon/tickle/packet.h"

enum { A, B, C, NODES };

struct node {
    struct lists lists;
    struct tickle_set sockets;
    bool down;
    int64_t scan_us;
    size_t scans, bytes, packets[TICKLE_ROUNDS];
    int64_t last_first_round;
};

struct cluster {
    struct node nodes[NODES];
    int64_t now;
};

static struct gate_address address(const char *text)
{
    struct gate_address parsed;

    assert_null(guard_address_parse(text, &parsed));
    return parsed;
}

static struct tickle_connection connection(const char *vip, const char *client, unsigned port)
{
    return (struct tickle_connection){address(vip), address(client), 80, (uint16_t)port, 0, 0};
}

/* Replaces the node's sockets with those numbered from `first' to before `end'. */
static void set_sockets(struct node *node, unsigned first, unsigned end)
{
    struct tickle_connection socket = connection("192.0.2.10", "198.51.100.0", 0);

    node->sockets.count = 0;
    for (unsigned i = first; i < end; i++) {
        socket.client.bytes[15] = (uint8_t)(i / 50000);
        socket.client_port = (uint16_t)(1 + i % 50000);
        tickle_set_append(&node->sockets, &socket);
    }
    tickle_set_sort(&node->sockets);
}

static void set_owned(struct cluster *cluster, int node, bool owned)
{
    struct lists_address vip = {.address = address("192.0.2.10"), .owned = owned};

    lists_set_addresses(&cluster->nodes[node].lists, &vip, 1, cluster->now);
}

static void join_all(struct cluster *cluster)
{
    for (int i = 0; i < NODES; i++)
        lists_set_members(&cluster->nodes[i].lists, true, true);
}

static void node_step(struct cluster *cluster, struct node *node)
{
    struct tickle_connection tickled;
    unsigned round;

    while (tickle_queue_next(&node->lists.queue, cluster->now, &tickled, &round)) {
        node->packets[round]++;
        node->last_first_round = round == 0 ? cluster->now : node->last_first_round;
    }
    assert_true(tickle_queue_deadline(&node->lists.queue) > cluster->now);
    if (cluster->now >= lists_scan_due(&node->lists)) {
        lists_scanned(&node->lists, &node->sockets, node->scan_us, cluster->now);
        node->scans++;
    }
    for (const struct hf_buf *message; (message = tickle_outbox_peek(&node->lists.outbox)) != NULL;) {
        for (struct node *other = cluster->nodes; other < cluster->nodes + NODES; other++)
            if (other != node && !other->down)
                assert_true(lists_receive(&other->lists, (uint32_t)(node - cluster->nodes) + 1, message->data,
                                          message->length, cluster->now));
        node->bytes += message->length;
        tickle_outbox_pop(&node->lists.outbox);
    }
}

static void elapse(struct cluster *cluster, int64_t ms)
{
    for (int64_t end = cluster->now + ms; cluster->now < end; cluster->now++)
        for (int i = 0; i < NODES; i++)
            if (!cluster->nodes[i].down)
                node_step(cluster, &cluster->nodes[i]);
}

static size_t known(const struct cluster *cluster, int node)
{
    size_t listed, received;

    lists_count(&cluster->nodes[node].lists, &listed, &received);
    return received;
}

/* A owns the address, and has listed 100 connections. */
static int setup(void **state)
{
    struct cluster *cluster = *state = hf_calloc(1, sizeof(*cluster));

    cluster->now = 5000;
    join_all(cluster);
    for (int i = 0; i < NODES; i++)
        set_owned(cluster, i, i == A);
    set_sockets(&cluster->nodes[A], 0, 100);
    elapse(cluster, LISTS_SCAN_MS + 1);
    return 0;
}

static int teardown(void **state)
{
    struct cluster *cluster = *state;

    for (int i = 0; i < NODES; i++) {
        lists_free(&cluster->nodes[i].lists);
        tickle_set_free(&cluster->nodes[i].sockets);
    }
    free(cluster);
    return 0;
}

static void backups_follow_the_owner_and_send_nothing(void **state)
{
    struct cluster *cluster = *state;
    size_t bytes;

    assert_int_equal(known(cluster, B), 100);
    set_sockets(&cluster->nodes[A], 70, 110);
    elapse(cluster, LISTS_SCAN_MS);
    assert_int_equal(known(cluster, B), 40);
    bytes = cluster->nodes[A].bytes;
    elapse(cluster, 5000);
    assert_int_equal(cluster->nodes[A].bytes, bytes);
    assert_int_equal(cluster->nodes[B].scans, 0);
    for (int i = 0; i < NODES; i++)
        assert_int_equal(cluster->nodes[i].packets[0], 0);
}

static void a_takeover_tickles_each_connection_three_times_at_a_limited_rate(void **state)
{
    struct cluster *cluster = *state;
    int64_t began;

    set_sockets(&cluster->nodes[A], 0, 10000);
    elapse(cluster, LISTS_SCAN_MS);
    cluster->nodes[A].down = true;
    began = cluster->now;
    set_owned(cluster, B, true);
    elapse(cluster, 10000);
    assert_int_equal(cluster->nodes[B].last_first_round - began, (10000 - TICKLE_BURST) / TICKLE_PER_MS);
    for (int i = 0; i < TICKLE_ROUNDS; i++)
        assert_int_equal(cluster->nodes[B].packets[i], 10000);
    assert_true(tickle_queue_deadline(&cluster->nodes[B].lists.queue) == INT64_MAX);
    assert_int_equal(known(cluster, C), 0);
}

static void a_move_includes_the_newest_connections_and_those_closed_behind_the_gate(void **state)
{
    struct cluster *cluster = *state;

    set_sockets(&cluster->nodes[A], 50, 120);
    set_owned(cluster, A, false);
    elapse(cluster, 1);
    assert_int_equal(known(cluster, B), 120);
    set_owned(cluster, B, true);
    elapse(cluster, 10);
    assert_int_equal(cluster->nodes[B].packets[0], 120);
}

static void a_list_that_arrives_after_the_takeover_is_tickled(void **state)
{
    struct cluster *cluster = *state;

    set_sockets(&cluster->nodes[A], 0, 120);
    set_owned(cluster, B, true);
    lists_set_addresses(&cluster->nodes[A].lists, NULL, 0, cluster->now);
    elapse(cluster, 10);
    assert_int_equal(cluster->nodes[B].packets[0], 120);
    elapse(cluster, LISTS_RETAIN_MS);
    assert_null(lists_find(&cluster->nodes[A].lists, &cluster->nodes[A].sockets.items[0].vip));
    assert_true(lists_scan_due(&cluster->nodes[A].lists) == INT64_MAX);
}

static void a_successor_that_joins_after_the_move_gets_the_list(void **state)
{
    struct cluster *cluster = *state;

    lists_free(&cluster->nodes[B].lists);
    set_owned(cluster, A, false);
    elapse(cluster, 2000);
    set_owned(cluster, B, true);
    join_all(cluster);
    elapse(cluster, LISTS_SCAN_MS);
    assert_int_equal(cluster->nodes[B].packets[0], 100);
}

static void a_node_that_starts_the_vip_later_asks_for_the_list(void **state)
{
    struct cluster *cluster = *state;

    lists_set_addresses(&cluster->nodes[B].lists, NULL, 0, cluster->now);
    assert_int_equal(known(cluster, B), 0);
    set_owned(cluster, B, false);
    elapse(cluster, LISTS_SCAN_MS);
    assert_int_equal(known(cluster, B), 100);
}

static void a_healed_partition_replaces_the_stale_list(void **state)
{
    struct cluster *cluster = *state;

    cluster->nodes[B].down = true;
    set_sockets(&cluster->nodes[A], 90, 130);
    elapse(cluster, LISTS_SCAN_MS);
    cluster->nodes[B].down = false;
    join_all(cluster);
    elapse(cluster, LISTS_SCAN_MS);
    assert_int_equal(known(cluster, B), 40);
}

static void a_third_node_finishes_the_work_of_a_failed_successor(void **state)
{
    struct cluster *cluster = *state;

    cluster->nodes[A].down = true;
    set_owned(cluster, B, true);
    elapse(cluster, 300);
    cluster->nodes[B].down = true;
    set_owned(cluster, C, true);
    elapse(cluster, 10);
    assert_int_equal(cluster->nodes[C].packets[0], 100);
}

static void a_previous_owner_with_a_hung_guard_does_not_displace_the_list(void **state)
{
    struct cluster *cluster = *state;

    set_sockets(&cluster->nodes[B], 0, 30);
    set_owned(cluster, B, true);
    elapse(cluster, 2000);
    set_sockets(&cluster->nodes[A], 0, 0);
    elapse(cluster, 2000);
    lists_set_members(&cluster->nodes[A].lists, true, true);
    elapse(cluster, 2000);
    assert_int_equal(known(cluster, C), 30);
}

static void only_sockets_that_the_next_owner_has_too_are_stale(void **state)
{
    struct cluster *cluster = *state;
    struct tickle_connection stale;
    size_t count = 0;

    set_owned(cluster, A, false);
    set_owned(cluster, B, true);
    elapse(cluster, LISTS_RETAIN_MS + 1000);
    set_sockets(&cluster->nodes[B], 90, 150);
    cluster->nodes[B].sockets.items[0].flags = TICKLE_BALANCED;
    elapse(cluster, LISTS_SCAN_MS);
    for (; count < 5 && lists_next_stale(&cluster->nodes[A].lists, &stale); count++)
        assert_in_range(stale.client_port, 92, 100);
    assert_int_equal(count + cluster->nodes[A].lists.stale.count, 9);
    assert_false(lists_next_stale(&cluster->nodes[C].lists, &stale));
    /* An owner's sockets may be alive. */
    set_owned(cluster, A, true);
    assert_false(lists_next_stale(&cluster->nodes[A].lists, &stale));
}

static void losing_the_address_ends_the_tickling(void **state)
{
    struct cluster *cluster = *state;

    set_owned(cluster, B, true);
    elapse(cluster, 10);
    set_owned(cluster, B, false);
    elapse(cluster, 5000);
    assert_int_equal(cluster->nodes[B].packets[0], 100);
    assert_int_equal(cluster->nodes[B].packets[1], 0);
    assert_int_equal(cluster->nodes[B].lists.queue.count, 0);
}

static void scans_are_limited_by_their_cost_and_their_traffic(void **state)
{
    struct cluster *cluster = *state;
    struct node *owner = &cluster->nodes[A];

    owner->scan_us = 20000;
    elapse(cluster, LISTS_SCAN_MS);
    assert_int_equal(lists_scan_due(&owner->lists), cluster->now - 1 + 4000);
    owner->scan_us = 0;
    set_sockets(owner, 0, 100000);
    elapse(cluster, 4000);
    assert_in_range(lists_scan_due(&owner->lists) - cluster->now, 8900, 9100);
    lists_set_members(&owner->lists, false, false);
    assert_true(lists_scan_due(&owner->lists) == INT64_MAX);
}

static void a_failed_scan_keeps_the_list(void **state)
{
    struct cluster *cluster = *state;

    lists_scanned(&cluster->nodes[A].lists, NULL, 0, cluster->now);
    elapse(cluster, 1);
    assert_int_equal(known(cluster, B), 100);
}

static void other_nodes_cannot_exceed_the_limits(void **state)
{
    struct cluster *cluster = *state;

    set_owned(cluster, C, true);
    set_sockets(&cluster->nodes[A], 0, LISTS_RECEIVED_MAX + 10000);
    elapse(cluster, LISTS_SCAN_MS);
    assert_in_range(known(cluster, B), LISTS_RECEIVED_MAX - 3000, LISTS_RECEIVED_MAX);
    assert_int_equal(cluster->nodes[C].lists.queue.count, TICKLE_QUEUE_MAX);
    assert_true(cluster->nodes[B].lists.overflows > 0 && cluster->nodes[C].lists.overflows > 0);
}

/* --- formats --- */

#define VIP4 "00000000000000000000ffffc000020a"
#define VIP6 "20010db8000000000000000000000010"

static void assert_hex(const struct hf_buf *bytes, const char *expected)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (size_t i = 0; i < bytes->length; i++)
        hf_buf_printf(&text, "%02x", (uint8_t)bytes->data[i]);
    assert_string_equal(hf_buf_text(&text), expected);
}

static bool receive_hex(struct cluster *cluster, int node, const char *hex)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    for (; *hex != '\0'; hex += 2)
        hf_put_u8(&bytes, (uint8_t)strtoul((char[]){hex[0], hex[1], '\0'}, NULL, 16));
    return lists_receive(&cluster->nodes[node].lists, 9, bytes.data, bytes.length, cluster->now);
}

/* This is the fixture of the format in doc/internals/protocol.md. */
static void the_wire_format_is_stable(void **state)
{
    struct tickle_connection four = connection("192.0.2.10", "198.51.100.7", 40000);
    struct tickle_connection six = connection("2001:db8::10", "2001:db8:1::7", 40001);
    HF_CLEANUP(tickle_outbox_free) struct tickle_outbox outbox = {0};

    six.flags = TICKLE_TRANSLATED;
    tickle_outbox_put(&outbox, TICKLE_REQUEST, &four.vip);
    tickle_outbox_put(&outbox, TICKLE_TAKEOVER, &four.vip);
    tickle_outbox_put(&outbox, TICKLE_CLEAR, &six.vip);
    tickle_outbox_put_connections(&outbox, TICKLE_ADD, &(struct tickle_set){.items = &four, .count = 1});
    tickle_outbox_put_connections(&outbox, TICKLE_REMOVE, &(struct tickle_set){.items = &six, .count = 1});
    assert_hex(tickle_outbox_peek(&outbox), "01" VIP4 "00000000"
                                            "02" VIP4 "00000000"
                                            "03" VIP6 "00000000"
                                            "04" VIP4 "00000009c63364079c40005000"
                                            "05" VIP6 "0000001520010db80001000000000000000000079c41005001");
}

static void only_valid_connections_to_own_addresses_are_tickled(void **state)
{
    static const char *const malformed[] = {
        "04" VIP4 "00000009e00000019c40005000", /* multicast */
        "04" VIP4 "00000009ffffffff9c40005000", /* broadcast */
        "04" VIP4 "000000097f0000019c40005000", /* loopback */
        "04" VIP4 "00000009c63364070000005000", /* no port */
        "04" VIP4 "00000008c63364079c400050",
        "04" VIP4 "00000009c63364079c400050",
        "04" VIP6 "00000015ff0200000000000000000000000000019c41005000",
        "04" VIP6 "00000015" VIP4 "9c41005000",
    };
    struct cluster *cluster = *state;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(malformed); i++)
        assert_false(receive_hex(cluster, A, malformed[i]));
    assert_true(receive_hex(cluster, A, "04" VIP6 "0000001520010db80001000000000000000000079c41005000"));
    assert_int_equal(cluster->nodes[A].lists.queue.count, 0);
    /* A section of a later version is skipped. */
    assert_true(receive_hex(cluster, A, "63" VIP4 "00000001ff04" VIP4 "00000009c63364079c40005000"));
    assert_int_equal(cluster->nodes[A].lists.queue.count, 1);
}

static void the_packets_are_acks_from_the_vip(void **state)
{
    struct tickle_connection four = connection("192.0.2.10", "198.51.100.7", 40000);
    struct tickle_connection six = connection("2001:db8::10", "2001:db8:1::7", 40001);
    HF_CLEANUP(hf_buf_free) struct hf_buf packet = {0};

    tickle_packet_build(&four, 0, &packet);
    assert_hex(&packet, "450000280000400040060000c000020ac6336407"
                        "00509c4000000000000000005012040022fd0000");
    hf_buf_reset(&packet);
    tickle_packet_build(&six, 1, &packet);
    assert_hex(&packet, "6000000000140640" VIP6 "20010db8000100000000000000000007"
                        "00509c4140000000000000005010040073b90000");
}

static void sets_agree_with_bit_masks(void **state)
{
    enum { BITS = 6 };
    struct tickle_connection item = connection("192.0.2.10", "198.51.100.7", 0);

    for (unsigned pair = 0; pair < 1U << 2 * BITS; pair++) {
        unsigned one = pair >> BITS, other = pair % (1U << BITS);
        const unsigned masks[] = {one, one, other, one | other, one & ~other};
        struct tickle_set sets[HF_ARRAY_LENGTH(masks)] = {{0}};

        for (size_t i = 0; i < HF_ARRAY_LENGTH(masks); i++)
            for (item.client_port = 0; item.client_port < BITS; item.client_port++)
                if (masks[i] >> item.client_port & 1)
                    tickle_set_append(&sets[i], &item);
        tickle_set_add(&sets[0], &sets[2]);
        tickle_set_subtract(&sets[1], &sets[2]);
        for (size_t i = 0; i < 2; i++) {
            assert_int_equal(sets[i].count, sets[i + 3].count);
            assert_memory_equal(sets[i].items, sets[i + 3].items, sets[i].count * sizeof(item));
        }
        for (size_t i = 0; i < HF_ARRAY_LENGTH(masks); i++)
            tickle_set_free(&sets[i]);
    }
}

#define CLUSTER_TEST(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CLUSTER_TEST(backups_follow_the_owner_and_send_nothing),
        CLUSTER_TEST(a_takeover_tickles_each_connection_three_times_at_a_limited_rate),
        CLUSTER_TEST(a_move_includes_the_newest_connections_and_those_closed_behind_the_gate),
        CLUSTER_TEST(a_list_that_arrives_after_the_takeover_is_tickled),
        CLUSTER_TEST(a_successor_that_joins_after_the_move_gets_the_list),
        CLUSTER_TEST(a_node_that_starts_the_vip_later_asks_for_the_list),
        CLUSTER_TEST(a_healed_partition_replaces_the_stale_list),
        CLUSTER_TEST(a_third_node_finishes_the_work_of_a_failed_successor),
        CLUSTER_TEST(a_previous_owner_with_a_hung_guard_does_not_displace_the_list),
        CLUSTER_TEST(only_sockets_that_the_next_owner_has_too_are_stale),
        CLUSTER_TEST(losing_the_address_ends_the_tickling),
        CLUSTER_TEST(scans_are_limited_by_their_cost_and_their_traffic),
        CLUSTER_TEST(a_failed_scan_keeps_the_list),
        CLUSTER_TEST(other_nodes_cannot_exceed_the_limits),
        CLUSTER_TEST(only_valid_connections_to_own_addresses_are_tickled),
        cmocka_unit_test(the_wire_format_is_stable),
        cmocka_unit_test(the_packets_are_acks_from_the_vip),
        cmocka_unit_test(sets_agree_with_bit_masks),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
