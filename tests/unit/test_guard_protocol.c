/* test_guard_protocol.c - frames of the guard's socket: what is said arrives, what is malformed is refused.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/guard/protocol.h"

static struct gate_address address(const char *text)
{
    struct gate_address result;
    struct hf_error *error = guard_address_parse(text, &result);

    assert_null(error);
    return result;
}

/* A VIP with every member at a value of its own. */
static struct vip_config example_vip(void)
{
    struct vip_config vip = {
        .id = "web",
        .lock = "vip/gateway",
        .group = "gateway",
        .interface = "eth0.10",
        .version = 3,
        .vrid = 51,
        .priority = 150,
        .flags = VIP_FLAGS,
        .min_ttl = 254,
        .interval_us = 100000,
        .preempt_delay_ms = 5,
        .announce_count = 6,
        .refresh_count = 7,
        .announce_spacing_ms = 8,
        .announce_again_ms = 9,
        .refresh_ms = 10,
        .has_source4 = true,
        .has_source6 = true,
        .source4 = address("192.0.2.1"),
        .source6 = address("fe80::1"),
        .address_count = 2,
        .addresses = {{address("192.0.2.7"), 24}, {address("2001:db8::7"), 64}},
        .peer_count = 2,
        .peers = {address("192.0.2.2"), address("fe80::2")},
        .track_count = 2,
        .tracks = {{VIP_TRACK_INTERFACE, "eth1", -20}, {VIP_TRACK_SCRIPT, "chk", 253}},
        .route_count = 1,
        .routes = {{.destination = {address("0.0.0.0"), 0},
                    .has_gateway = true,
                    .has_source = true,
                    .gateway = address("192.0.2.254"),
                    .source = address("192.0.2.7"),
                    .table = 11,
                    .metric = 12,
                    .interface = "eth1"}},
        .rule_count = 1,
        .rules = {{.has_from = true,
                   .has_to = true,
                   .from = {address("192.0.2.7"), 32},
                   .to = {address("198.51.100.0"), 24},
                   .table = 13,
                   .priority = 14}},
    };

    return vip;
}

static struct vip_state example_vip_state(void)
{
    return (struct vip_state){
        .id = "web",
        .lock = "vip/web",
        .interface = "eth0",
        .gone = true,
        .state = VRRP_FAULT,
        .right = VRRP_RIGHT_LOCK,
        .has_right = true,
        .promoted = true,
        .stands_back = true,
        .vrid_chosen = true,
        .version = 3,
        .vrid = 7,
        .priority = 8,
        .address_count = 1,
        .track_weight = -17,
        .addresses = {{address("192.0.2.7"), 24}},
        .token = 9,
        .changes = 10,
        .since = INT64_MAX - 2,
        .master_heard = true,
        .master = address("192.0.2.2"),
        .master_priority = 11,
        .sent = 12,
        .heard = 13,
        .refused = 14,
        .contested = 15,
        .became_master = 16,
        .refusal = "a wrong checksum",
        .reason = "the master was silent",
        .fault = "no carrier",
    };
}

/* One frame of each type, with every member at a value of its own. */
static size_t examples(struct guard_frame *frames)
{
    const struct guard_want want = {.lock = "vip/web", .rank = 3, .drain_ms = 5000};
    struct guard_address vip = {.id = "web", .lock = "vip/web", .interface = "eth0.10", .prefix = 24, .flags = 7,
                                .gone = true, .protected = true, .until = 12345, .fault = "no interface"};
    size_t count = 0;

    vip.address = address("192.0.2.7");
    frames[count++] =
        (struct guard_frame){.type = GUARD_HELLO, .instance = 7, .kind = GUARD_AGENT, .pid = 99};
    frames[count++] = (struct guard_frame){.type = GUARD_WANT, .want = want};
    frames[count++] = (struct guard_frame){.type = GUARD_UNWANT, .want = {.lock = "cluster"}};
    frames[count++] = (struct guard_frame){.type = GUARD_ALIVE, .alive = {true, 3000, true, 12}};
    frames[count++] = (struct guard_frame){
        .type = GUARD_LOCK, .lock = {want, true, LEASE_OWNING, 41, INT64_MAX - 1, 17, 2, "node1"}};
    frames[count] = (struct guard_frame){.type = GUARD_TIMES, .times = {.count = GUARD_TIMES_MAX}};
    for (unsigned i = 0; i < GUARD_TIMES_MAX; i++)
        frames[count].times.items[i] = (struct guard_time){.lock = "vip/web", .until = (int64_t)i << 33};
    count++;
    frames[count++] =
        (struct guard_frame){.type = GUARD_ADDRESS, .address = vip};
    frames[count++] = (struct guard_frame){
        .type = GUARD_SERVER, .server = {8, true, true, 5, 6, "arbiter.example:7000", "the key is wrong"}};
    frames[count++] = (struct guard_frame){.type = GUARD_GATE, .gate = {true, "why"}};
    frames[count++] =
        (struct guard_frame){.type = GUARD_WATCHDOG, .watchdog = {GUARD_WATCHDOG_STARVED, 5000, "late"}};
    frames[count++] = (struct guard_frame){.type = GUARD_SYNCED};
    frames[count++] = (struct guard_frame){.type = GUARD_REFUSED, .text = "no"};
    frames[count++] =
        (struct guard_frame){.type = GUARD_VIP_START, .serial = 77, .vip = example_vip()};
    for (int type = GUARD_VIP_STOP; type <= GUARD_VIP_TRACK; type++)
        frames[count++] = (struct guard_frame){.type = (enum guard_frame_type)type,
                                               .serial = 78,
                                               .vip_order = {"web", "node2", "chk", true, {5000}}};
    frames[count++] =
        (struct guard_frame){.type = GUARD_VIP_PRIORITY, .vip_priority = {"web", 254, 31}};
    frames[count++] = (struct guard_frame){.type = GUARD_QUORUM, .quorum = {true, 1500}};
    frames[count++] = (struct guard_frame){.type = GUARD_HINT, .hint = {"node2", true}};
    frames[count++] = (struct guard_frame){.type = GUARD_VIP_STATE, .vip_state = example_vip_state()};
    frames[count++] = (struct guard_frame){.type = GUARD_ANSWER, .answer = {79, true, "done"}};
    frames[count++] = (struct guard_frame){.type = GUARD_CLOCK, .clock = {5, -6}};
    frames[count++] = (struct guard_frame){.type = GUARD_RIGHT, .right = {true, true, 2200}};
    frames[count++] = (struct guard_frame){.type = GUARD_FAULTS, .faults = {"web", 3}};
    frames[count++] = (struct guard_frame){.type = GUARD_LOWERED, .lowered = {"web", "script-1"}};
    frames[count++] = (struct guard_frame){.type = GUARD_FAILOVER, .failover = {"web", 262}};
    return count;
}

static void encode(const struct guard_frame *frame, struct hf_buf *bytes)
{
    hf_buf_reset(bytes);

    struct hf_error *error = guard_encode(frame, bytes);

    if (error != NULL)
        fail_msg("type %u: %s", (unsigned)frame->type, hf_error_text(error));
    assert_true(bytes->length <= GUARD_FRAME_MAX);
}

static bool refused(const void *bytes, size_t length)
{
    struct guard_frame frame;
    struct hf_error *error = guard_decode(bytes, length, &frame);
    bool result = error != NULL && hf_error_kind(error) == HF_REFUSED && hf_error_text(error)[0] != '\0';

    hf_error_free(error);
    return result;
}

static void test_round_trip(void **state)
{
    struct guard_frame frames[32];
    size_t count = examples(frames);
    struct hf_buf bytes = {0}, again = {0};

    for (size_t i = 0; i < count; i++) {
        struct guard_frame frame;

        encode(&frames[i], &bytes);

        struct hf_error *error = guard_decode(bytes.data, bytes.length, &frame);

        if (error != NULL)
            fail_msg("type %u: %s", (unsigned)frames[i].type, hf_error_text(error));
        assert_int_equal(frame.type, frames[i].type);
        encode(&frame, &again);
        assert_int_equal(bytes.length, again.length);
        assert_memory_equal(bytes.data, again.data, bytes.length);
    }
    hf_buf_free(&bytes);
    hf_buf_free(&again);
}

static void test_members_arrive(void **state)
{
    struct guard_frame frames[32], frame;
    struct hf_buf bytes = {0};

    examples(frames);
    encode(&frames[6], &bytes);
    assert_null(guard_decode(bytes.data, bytes.length, &frame));
    assert_string_equal(frame.address.id, "web");
    assert_string_equal(frame.address.lock, "vip/web");
    assert_string_equal(frame.address.interface, "eth0.10");
    assert_memory_equal(&frame.address.address, &frames[6].address.address, 16);
    assert_int_equal(frame.address.prefix, 24);
    assert_int_equal(frame.address.flags, GUARD_ADDRESS_CLIENTS | GUARD_ADDRESS_ALWAYS);
    encode(&frames[4], &bytes);
    assert_null(guard_decode(bytes.data, bytes.length, &frame));
    assert_string_equal(frame.lock.want.lock, "vip/web");
    assert_int_equal(frame.lock.want.rank, 3);
    assert_int_equal(frame.lock.want.drain_ms, 5000);
    assert_true(frame.lock.wanted);
    assert_int_equal(frame.lock.state, LEASE_OWNING);
    assert_int_equal(frame.lock.token, 41);
    assert_true(frame.lock.until == INT64_MAX - 1);
    assert_int_equal(frame.lock.not_before, 17);
    assert_int_equal(frame.lock.losses, 2);
    assert_string_equal(frame.lock.holder, "node1");
    hf_buf_free(&bytes);
}

/* Cut anywhere, or longer by a byte, no frame is accepted. */
static void test_path_bytes(void **state)
{
    static const char expected[] = "\1\140\2\0\1\0\0\0\3::1\0\0\0\4down";
    struct guard_frame frame = {.type = GUARD_PATH, .path = {2, false, true, "::1", "down"}}, read;
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};

    encode(&frame, &bytes);
    assert_int_equal(bytes.length, sizeof(expected) - 1);
    assert_memory_equal(bytes.data, expected, bytes.length);
    assert_null(guard_decode(expected, sizeof(expected) - 1, &read));
    assert_memory_equal(&read.path, &frame.path, sizeof(read.path));
}

static void test_link_fault_bytes(void **state)
{
    struct guard_frame frame = {.type = GUARD_LINK_FAULT, .link_fault = {2, 3}}, read;
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};

    encode(&frame, &bytes);
    assert_int_equal(bytes.length, 4);
    assert_memory_equal(bytes.data, "\1\141\2\3", 4);
    assert_null(guard_decode(bytes.data, bytes.length, &read));
    assert_memory_equal(&read.link_fault, &frame.link_fault, sizeof(read.link_fault));
}

static void test_alone_bytes(void **state)
{
    static const uint8_t bytes[] = {1, 98, 1, 0, 0, 0, 0, 0, 0, 0x0f, 0x42, 0x45, 0, 0, 0, 0, 0, 0, 1, 0};
    struct guard_frame frame;

    assert_null(guard_decode(bytes, sizeof(bytes), &frame));
    assert_int_equal(frame.type, GUARD_ALONE);
    assert_true(frame.alone.active && !frame.alone.has_majority);
    assert_int_equal(frame.alone.term, 1000005);
    assert_int_equal(frame.alone.seen_at, 256);
}

static void test_step_bytes(void **state)
{
    static const char request[] = "\x01\x78\0\0\0\x01v\x03"
                                  "\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\x09\0\0\0\0\0\0\x01\0"
                                  "\x01\0\0\0\0\x03\0\0\0\x02no";
    static const char result[] = "\x01\x79\0\0\0\x01v\0\0\0\0\0\0\0\x07\0\0\0\0\x02no";
    static const char extension[] = "\x10\0\0\x13\x88\0\0\x75\x30\x01\x02\x01";
    struct guard_frame frame = {.type = GUARD_VIP_START, .vip = example_vip()};
    struct hf_buf bytes = {0};

    frame.vip.steps = (struct vip_steps){5000, 30000, 0x0102, true};
    encode(&frame, &bytes);
    assert_non_null(memmem(bytes.data, bytes.length, extension, sizeof(extension) - 1));
    assert_null(guard_decode(request, sizeof(request) - 1, &frame));
    assert_true(frame.steps.phase == STEP_PHASE_SERVING && frame.steps.ticket == 7 && frame.steps.token == 9);
    assert_true(frame.steps.deadline == 256 && frame.steps.outcomes[STEP_PREPARE] == STEP_SUCCEEDED);
    assert_int_equal(frame.steps.outcomes[STEP_ANNOUNCE], STEP_LAPSED);
    assert_string_equal(frame.steps.reasons[STEP_ANNOUNCE], "no");
    assert_null(guard_decode(result, sizeof(result) - 1, &frame));
    assert_true(frame.step_result.ticket == 7 && !frame.step_result.succeeded);
    encode(&frame, &bytes);
    assert_memory_equal(bytes.data, result, sizeof(result) - 1);
    hf_buf_free(&bytes);
}

static void test_cut_and_long(void **state)
{
    struct guard_frame frames[32];
    size_t count = examples(frames);
    struct hf_buf bytes = {0};

    for (size_t i = 0; i < count; i++) {
        encode(&frames[i], &bytes);
        for (size_t length = 0; length < bytes.length; length++) {
            /* A copy of its own size, so that a sanitizer sees what reads beyond. */
            void *exact = hf_memdup(bytes.data, length == 0 ? 1 : length);

            assert_true(refused(exact, length));
            free(exact);
        }
        hf_buf_putc(&bytes, '\0');
        assert_true(refused(bytes.data, bytes.length));
    }
    hf_buf_free(&bytes);
}

static void test_malformed(void **state)
{
    struct guard_frame frame = {.type = GUARD_UNWANT, .want = {.lock = "cluster"}};
    struct hf_buf bytes = {0};
    uint8_t big[GUARD_FRAME_MAX + 1] = {GUARD_PROTOCOL_VERSION, GUARD_SYNCED};

    assert_true(refused(big, sizeof(big)));
    encode(&frame, &bytes);
    bytes.data[0]++; /* another version */
    assert_true(refused(bytes.data, bytes.length));
    bytes.data[0]--;
    bytes.data[1] = 50; /* another type */
    assert_true(refused(bytes.data, bytes.length));
    bytes.data[1] = GUARD_UNWANT;
    bytes.data[8] = ' '; /* not in a name */
    assert_true(refused(bytes.data, bytes.length));
    bytes.data[8] = '\0';
    assert_true(refused(bytes.data, bytes.length));
    bytes.data[8] = 'x';
    assert_false(refused(bytes.data, bytes.length));
    hf_buf_free(&bytes);
}

static void check_not_said(const struct guard_frame *frame, const char *expected)
{
    struct hf_buf bytes = {0};
    struct hf_error *error = guard_encode(frame, &bytes);

    assert_non_null(error);
    if (strstr(hf_error_text(error), expected) == NULL)
        fail_msg("'%s' does not say '%s'", hf_error_text(error), expected);
    assert_int_equal(bytes.length, 0);
    hf_error_free(error);
    hf_buf_free(&bytes);
}

static void test_limits(void **state)
{
    struct guard_frame frame = {.type = GUARD_ADDRESS,
                                .address = {.id = "a", .lock = "l", .interface = "eth0", .prefix = 33}};

    frame.address.address = address("10.0.0.1");
    check_not_said(&frame, "0 to 32 bits");
    frame.address.prefix = 129;
    frame.address.address = address("fe80::1");
    check_not_said(&frame, "0 to 128");
    frame.address.prefix = 128;
    strcpy(frame.address.interface, "a/b");
    check_not_said(&frame, "interface");
    strcpy(frame.address.interface, "eth0");
    frame.address.flags = 0x80;
    check_not_said(&frame, "flag");
    frame = (struct guard_frame){.type = GUARD_WANT};
    check_not_said(&frame, "lock's name");
    frame = (struct guard_frame){.type = GUARD_ALIVE, .alive = {true, 0, false, 0}};
    check_not_said(&frame, "limit");
}

/* Every member of the VIP's frames is carried: what differs before differs afterwards. */
static void test_vip_members_arrive(void **state)
{
    struct guard_frame sent = {.type = GUARD_VIP_START, .vip = example_vip()}, frame;
    struct guard_frame news = {.type = GUARD_VIP_STATE, .vip_state = example_vip_state()};
    struct hf_buf bytes = {0};

    encode(&sent, &bytes);
    assert_null(guard_decode(bytes.data, bytes.length, &frame));
    assert_memory_equal(frame.vip.addresses, sent.vip.addresses, sizeof(sent.vip.addresses));
    assert_memory_equal(frame.vip.peers, sent.vip.peers, sizeof(sent.vip.peers));
    assert_int_equal(frame.vip.tracks[0].weight, -20);
    assert_string_equal(frame.vip.tracks[1].name, "chk");
    assert_int_equal(frame.vip.interval_us, 100000);
    assert_string_equal(frame.vip.group, "gateway");
    assert_memory_equal(&frame.vip.routes[0].gateway, &sent.vip.routes[0].gateway, 16);
    assert_int_equal(frame.vip.routes[0].metric, 12);
    assert_string_equal(frame.vip.routes[0].interface, "eth1");
    assert_int_equal(frame.vip.rules[0].to.prefix, 24);
    assert_int_equal(frame.vip.rules[0].priority, 14);
    encode(&news, &bytes);
    assert_null(guard_decode(bytes.data, bytes.length, &frame));
    assert_int_equal(frame.vip_state.token, 9);
    assert_int_equal(frame.vip_state.state, VRRP_FAULT);
    assert_true(frame.vip_state.since == INT64_MAX - 2);
    assert_int_equal(frame.vip_state.became_master, 16);
    assert_string_equal(frame.vip_state.reason, "the master was silent");
    hf_buf_free(&bytes);
}

/* The longest that may be said fits into a frame. */
static void test_vip_at_its_largest(void **state)
{
    struct guard_frame frame = {.type = GUARD_VIP_START, .vip = example_vip()};
    struct vip_config *vip = &frame.vip;
    struct hf_buf bytes = {0};

    vip->address_count = VIP_ADDRESSES_MAX;
    for (unsigned i = 2; i < VIP_ADDRESSES_MAX; i++) {
        vip->addresses[i] = vip->addresses[0];
        vip->addresses[i].address.bytes[15] = (uint8_t)(100 + i);
    }
    vip->peer_count = VIP_PEERS_MAX;
    for (unsigned i = 2; i < VIP_PEERS_MAX; i++)
        vip->peers[i] = vip->peers[0];
    vip->track_count = VIP_TRACKS_MAX;
    for (unsigned i = 0; i < VIP_TRACKS_MAX; i++) {
        vip->tracks[i] = (struct vip_track){.kind = VIP_TRACK_SCRIPT};
        memset(vip->tracks[i].name, 'x', GUARD_NAME_MAX);
    }
    vip->route_count = VIP_ROUTES_MAX;
    vip->rule_count = VIP_RULES_MAX;
    for (unsigned i = 1; i < VIP_ROUTES_MAX; i++) {
        vip->routes[i] = vip->routes[0];
        vip->rules[i] = vip->rules[0];
    }
    encode(&frame, &bytes); /* checks the length */
    hf_buf_free(&bytes);
}

static void test_vip_limits(void **state)
{
    static const struct {
        size_t offset;
        uint8_t value;
        const char *expected;
    } bytes[] = {
        {offsetof(struct vip_config, version), 4, "VRRP version must"},
        {offsetof(struct vip_config, version), 2, "whole seconds"},
        {offsetof(struct vip_config, flags), 64, "unknown flag"},
        {offsetof(struct vip_config, priority), 255, "priority"},
        {offsetof(struct vip_config, announce_count), 0, "at least one"},
        {offsetof(struct vip_config, address_count), 33, "1 to 1024 addresses"},
        {offsetof(struct vip_config, peer_count), 33, "32 unicast peers"},
        {offsetof(struct vip_config, peer_count), 1, "peer of its family"},
        {offsetof(struct vip_config, track_count), 17, "at most 16"},
        {offsetof(struct vip_config, route_count), 17, "16 routes"},
        {offsetof(struct vip_config, id), 0, "VIP's id"},
        {offsetof(struct vip_config, lock), ' ', "lock's name"},
        {offsetof(struct vip_config, group), ' ', "group's name"},
        {offsetof(struct vip_config, interface), '/', "network interface"},
        {offsetof(struct vip_config, password), 'x', "requires VRRP version 2"},
    };
    struct guard_frame frame = {.type = GUARD_VIP_START};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(bytes); i++) {
        frame.vip = example_vip();
        ((uint8_t *)&frame.vip)[bytes[i].offset] = bytes[i].value;
        check_not_said(&frame, bytes[i].expected);
    }
    frame.vip = example_vip();
    guard_copy(frame.vip.lock, sizeof(frame.vip.lock), "cluster");
    check_not_said(&frame, "vip/");
    frame.vip = example_vip();
    frame.vip.interval_us = 15000;
    check_not_said(&frame, "steps of 10 ms");
    frame.vip = example_vip();
    frame.vip.addresses[1] = frame.vip.addresses[0];
    check_not_said(&frame, "twice");
    frame.vip = example_vip();
    frame.vip.addresses[0].prefix = 33;
    check_not_said(&frame, "0 to 32 bits");
    frame.vip = example_vip();
    frame.vip.rules[0].table = 0;
    check_not_said(&frame, "routing table");
    frame.vip = example_vip();
    memset(frame.vip.id, 'x', VIP_ID_MAX + 1);
    check_not_said(&frame, "1 to 58");
    frame = (struct guard_frame){.type = GUARD_VIP_PRIORITY, .vip_priority = {"web", 255, 0}};
    check_not_said(&frame, "0 to 254");
    frame = (struct guard_frame){.type = GUARD_HELLO, .kind = (enum guard_client_kind)3};
    check_not_said(&frame, "0 to 2");
}

static void test_addresses(void **state)
{
    struct gate_address result;
    char text[46];
    static const char *const good[] = {"192.0.2.7", "2001:db8::7", "fe80::1", "0.0.0.0"};
    static const char *const bad[] = {"", "192.0.2", "192.0.2.7/24", "web", "::ffff:1.2.3.4", "1.2.3.4 "};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(good); i++) {
        result = address(good[i]);
        guard_address_text(&result, text);
        assert_string_equal(text, good[i]);
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(bad); i++) {
        struct hf_error *error = guard_address_parse(bad[i], &result);

        assert_int_equal(hf_error_kind(error), HF_USAGE);
        hf_error_free(error);
    }
}

static void test_copy(void **state)
{
    char text[6];

    guard_copy(text, sizeof(text), "abc");
    assert_string_equal(text, "abc");
    guard_copy(text, sizeof(text), "abcdefgh");
    assert_string_equal(text, "abcde");
    guard_copy(text, sizeof(text), "abcd\xc3\xa4"); /* a letter of two bytes is not cut in half */
    assert_string_equal(text, "abcd");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_round_trip),
        cmocka_unit_test(test_members_arrive),
        cmocka_unit_test(test_cut_and_long), cmocka_unit_test(test_path_bytes),
        cmocka_unit_test(test_link_fault_bytes),
        cmocka_unit_test(test_alone_bytes),
        cmocka_unit_test(test_step_bytes),
        cmocka_unit_test(test_malformed),
        cmocka_unit_test(test_limits),
        cmocka_unit_test(test_addresses),
        cmocka_unit_test(test_vip_members_arrive),
        cmocka_unit_test(test_vip_at_its_largest),
        cmocka_unit_test(test_vip_limits),
        cmocka_unit_test(test_copy),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
