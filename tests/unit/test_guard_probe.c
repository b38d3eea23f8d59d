/* test_guard_probe.c - the wire format of address probes, and of the frames that claim an address. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/guard/address.h"
#include "proto/guard/probe_frames.h"

static const uint8_t own[6] = {2, 0, 0, 0, 0, 1}, other[6] = {2, 0, 0, 0, 0, 0xfa};

static struct gate_address address_of(const char *text)
{
    struct gate_address address;

    assert_null(guard_address_parse(text, &address));
    return address;
}

static void an_arp_probe_claims_nothing(void **state)
{
    static const uint8_t expected[] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 2, 0, 0, 0, 0,  1,  8, 6,
                                       0,    1,    8,    0,    6,    4,    0, 1, 2, 0, 0,  0,  0, 1,
                                       0,    0,    0,    0,    0,    0,    0, 0, 0, 0, 10, 77, 0, 100};
    const struct gate_address vip = address_of("10.77.0.100");
    uint8_t frame[PROBE_ANSWER_MAX];

    assert_int_equal(probe_question(&vip, own, frame), sizeof(expected));
    assert_memory_equal(frame, expected, sizeof(expected));
}

/* RFC 4862 5.4.2. */
static void a_solicitation_comes_from_nobody(void **state)
{
    const struct gate_address vip = address_of("fd77::100"), nobody = {{0}};
    const struct gate_address group = address_of("ff02::1:ff00:100");
    uint8_t frame[PROBE_ANSWER_MAX];
    uint32_t sum = 58 + 24;

    assert_int_equal(probe_question(&vip, own, frame), 14 + 40 + 24);
    assert_memory_equal(frame, "\x33\x33\xff\x00\x01\x00", 6);
    assert_memory_equal(frame + 22, &nobody, 16);
    assert_memory_equal(frame + 38, &group, 16);
    assert_memory_equal(frame + 62, &vip, 16);
    for (int i = 22; i < 78; i += 2)
        sum += (uint32_t)(frame[i] << 8 | frame[i + 1]);
    assert_int_equal((sum & 0xffff) + (sum >> 16), 0xffff);
}

static void an_answer_speaks_for_its_address(void **state)
{
    uint8_t arp[42] = {2, 0, 0, 0, 0, 1, 2, 0, 0, 0, 0, 0xfa, 8, 6, 0, 1, 8, 0, 6, 4, 0, 2};
    uint8_t nd[86] = {2, 0, 0, 0, 0, 1, 2, 0, 0, 0, 0, 0xfa, 0x86, 0xdd, 0x60, 0, 0, 0, 0, 32, 58, 255};
    struct gate_address vip = address_of("10.77.0.100"), found;
    uint8_t mac[6];

    memcpy(arp + 22, other, 6);
    memcpy(arp + 28, &vip.bytes[12], 4);
    assert_true(probe_claim(arp, sizeof(arp), &found, mac));
    assert_memory_equal(&found, &vip, sizeof(vip));
    assert_memory_equal(mac, other, 6);
    vip = address_of("fd77::100");
    nd[54] = 136;
    memcpy(nd + 62, &vip, 16);
    assert_true(probe_claim(nd, sizeof(nd), &found, mac));
    assert_memory_equal(&found, &vip, sizeof(vip));
    assert_memory_equal(mac, other, 6);
    nd[54] = 135; /* a solicitation does not claim the address */
    assert_false(probe_claim(nd, sizeof(nd), &found, mac));
    for (size_t length = 0; length < 42; length++)
        assert_false(probe_claim(arp, length, &found, mac));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_arp_probe_claims_nothing),
        cmocka_unit_test(a_solicitation_comes_from_nobody),
        cmocka_unit_test(an_answer_speaks_for_its_address),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
