/* test_guard_uplinks.c - the gate of VIPs without layer 2, on interfaces that no VIP names.
 *
 * The test plays the network behind tun and tap devices: it writes a packet and reads the kernel's answer.
 * The cases run with tcx, with clsact, and with netfilter's hooks in addition. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <arpa/inet.h>
#include <cmocka.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <linux/if_tun.h>
#include <net/if_arp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "daemon/guardd/gate_tcx.h"
#include "daemon/guardd/port_responder.h"
#include "daemon/guardd/uplinks.h"
#include "lib/alloc.h"
#include "proto/guard/address.h"
#include "tests/guard/netlab.h"

#define MS INT64_C(1000000)
#define VIP4 "192.0.2.10"
#define VIP6 "2001:db8::10"
#define ORDINARY "192.0.2.11" /* a VIP with layer 2 */
#define OWN4 "10.8.0.1"
#define OWN6 "fd08::1"

enum { PORT = 62000, SILENCE_MS = 30, PATIENCE_MS = 10000, ETHERNET = 14 };
enum answer { NOTHING, ANSWERED, REFUSED };

static enum { BY_TCX, BY_CLSACT, BY_NETFILTER } variant;
static struct gate *gate;
static struct loop *loop;
static struct uplinks *uplinks;

static void ok(struct hf_error *error)
{
    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
}

static struct gate_address address_of(const char *text)
{
    struct gate_address address;

    ok(guard_address_parse(text, &address));
    return address;
}

/* --- the network --- */

struct device {
    int fd;
    size_t header; /* bytes before the IP header */
};

static int device_fd = -1;

static struct device device_add(int kind)
{
    struct ifreq request = {.ifr_name = "up0", .ifr_flags = (short)(kind | IFF_NO_PI)};

    device_fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    assert_int_equal(ioctl(device_fd, TUNSETIFF, &request), 0);
    if (kind == IFF_TAP)
        netlab_run("ip link set up0 address 02:02:02:02:02:02 arp off");
    netlab_run("ip link set up0 up && ip addr add " OWN4 "/24 dev up0 && ip addr add " OWN6
               "/64 dev up0 nodad");
    /* The kernel accepts packets for an IPv6 address only some time after it was added. */
    for (int waited = 0; !netlab_try("ip -6 route show table local " OWN6 " | grep -q ."); waited += 10) {
        assert_true(waited < PATIENCE_MS);
        netlab_sleep(10);
    }
    return (struct device){device_fd, kind == IFF_TAP ? ETHERNET : 0};
}

static void device_remove(void)
{
    if (device_fd >= 0)
        close(device_fd);
    device_fd = -1;
}

static void put_checksum(uint8_t *at, uint32_t sum, const uint8_t *bytes, size_t length)
{
    for (size_t i = 0; i < length; i += 2)
        sum += (uint32_t)(bytes[i] << 8 | bytes[i + 1]);
    while (sum > 0xffff)
        sum = (sum & 0xffff) + (sum >> 16);
    at[0] = (uint8_t)(~sum >> 8);
    at[1] = (uint8_t)~sum;
}

/* Builds an echo request, or with a port a TCP SYN.  Returns its length. */
static size_t build(uint8_t *ip, const struct gate_address *to, uint16_t port, uint8_t protocol)
{
    enum { BODY = 20 };
    static uint8_t serial;
    bool ipv4 = guard_address_is_ipv4(to);
    const struct gate_address from = address_of(ipv4 ? "10.8.0.2" : "fd08::2");
    size_t size = ipv4 ? 4 : 16, head = ipv4 ? 20 : 40;
    uint8_t *addresses = ip + head - 2 * size, *body = ip + head;

    if (ipv4)
        memcpy(ip, (uint8_t[]){0x45, 0, 0, 20 + BODY, 0, 0, 0, 0, 64, protocol}, 10);
    else
        memcpy(ip, (uint8_t[]){0x60, 0, 0, 0, 0, BODY, protocol, 64}, 8);
    memcpy(addresses, from.bytes + 16 - size, size);
    memcpy(addresses + size, to->bytes + 16 - size, size);
    if (port != 0)
        memcpy(body, (uint8_t[]){0x80, ++serial, port >> 8, port & 0xff, [12] = 0x50, 0x02, 0xff}, 15);
    else
        body[0] = ipv4 ? 8 : 128;
    if (protocol == IPPROTO_ICMP)
        put_checksum(body + 2, 0, body, BODY);
    else
        put_checksum(body + (port != 0 ? 16 : 2), protocol + BODY, addresses, 2 * size + BODY);
    if (ipv4)
        put_checksum(ip + 10, 0, ip, head);
    return head + BODY;
}

/* Pings the address, or with a port begins a TCP connection. */
static enum answer ask(struct device device, const char *text, uint16_t port, int wait_ms)
{
    const struct gate_address to = address_of(text);
    bool ipv4 = guard_address_is_ipv4(&to);
    uint8_t protocol = port != 0 ? IPPROTO_TCP : ipv4 ? IPPROTO_ICMP : IPPROTO_ICMPV6;
    uint8_t sent[128] = {0}, got[2048];
    size_t length = device.header + build(sent + device.header, &to, port, protocol);
    const uint8_t *ip = got + device.header, *body = ip + (ipv4 ? 20 : 40);

    if (device.header > 0)
        memcpy(sent, (uint8_t[]){2, 2, 2, 2, 2, 2, 2, [12] = ipv4 ? 0x08 : 0x86, ipv4 ? 0x00 : 0xdd},
               ETHERNET);
    assert_int_equal(write(device.fd, sent, length), length);
    while (poll(&(struct pollfd){.fd = device.fd, .events = POLLIN}, 1, wait_ms) == 1) {
        if (read(device.fd, got, sizeof(got)) < (ssize_t)length || ip[0] >> 4 != (ipv4 ? 4 : 6) ||
            ip[ipv4 ? 9 : 6] != protocol)
            continue;
        if (port == 0 && body[0] == (ipv4 ? 0 : 129))
            return ANSWERED;
        if (port != 0 && memcmp(body + 2, sent + (body - got), 2) == 0)
            return body[13] & 0x04 ? REFUSED : ANSWERED;
    }
    return NOTHING;
}

#define expect(answer, device, address, port)                                                                \
    assert_int_equal(ask(device, address, port, (answer) == NOTHING ? SILENCE_MS : PATIENCE_MS), answer)

static void expect_vips(enum answer answer, struct device device)
{
    expect(ANSWERED, device, OWN4, 0);
    expect(ANSWERED, device, OWN6, 0);
    expect(answer, device, VIP4, 0);
    expect(answer, device, VIP6, 0);
}

/* --- the guard --- */

static void on_round(void *context)
{
    *(bool *)context = true;
}

static bool round_ended;

/* Does what the guard's loop does after the kernel has reported a change. */
static void run_rounds(void)
{
    static uint64_t changes;

    uplinks_check(uplinks, ++changes);
    while (uplinks_are_due(uplinks)) {
        round_ended = false;
        uplinks_start(uplinks);
        while (!round_ended)
            loop_once(loop, INT64_MAX);
    }
}

static void guard_begin(enum uplinks_need need)
{
    gate = gate_open(NULL);
    uplinks = uplinks_new(gate, loop, on_round, &round_ended);
    if (variant == BY_CLSACT)
        gate_avoid_tcx(gate);
    if (variant != BY_NETFILTER)
        uplinks_avoid_netfilter(uplinks);
    uplinks_need(uplinks, need);
}

static void guard_end(void)
{
    uplinks_free(HF_STEAL(uplinks));
    gate_close(HF_STEAL(gate));
}

static void open_until(int64_t deadline)
{
    const struct gate_address vips[] = {address_of(VIP4), address_of(VIP6)};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(vips); i++) {
        ok(gate_arm(gate, &vips[i], GATE_EVERYWHERE | GATE_CLIENTS));
        ok(gate_open_until(gate, &vips[i], GATE_EVERYWHERE | GATE_CLIENTS, deadline));
    }
}

static int setup(void **state)
{
    guard_begin(UPLINKS_EVERYTHING);
    open_until(0);
    run_rounds();
    return uplinks_are_gated(uplinks, UPLINKS_EVERYTHING) ? 0 : -1;
}

/* Every case also shows that nothing is left behind. */
static int teardown(void **state)
{
    struct tcx_list programs;

    if (gate == NULL)
        guard_begin(UPLINKS_NOTHING);
    uplinks_need(uplinks, UPLINKS_NOTHING);
    run_rounds();
    guard_end();
    device_remove();
    tcx_look((int)if_nametoindex("v0"), true, &programs);
    return programs.count == 0 &&
                   netlab_try("! tc qdisc show | grep clsact && ! ls " GATE_PINS " | grep link")
               ? 0
               : -1;
}

/* --- the cases --- */

static void a_new_interface_is_covered(void **state)
{
    static const int kinds[] = {IFF_TUN, IFF_TAP};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        struct device device = device_add(kinds[i]);

        run_rounds();
        expect_vips(NOTHING, device);
        open_until(INT64_MAX);
        expect_vips(ANSWERED, device);
        open_until(netlab_now());
        expect_vips(NOTHING, device);
        device_remove();
    }
}

/* Without netfilter's hooks, only new connections are refused there.  That is the documented limit. */
static void an_interface_appears_after_the_guard_has_died(void **state)
{
    struct port_responder *service;
    struct device device;

    assert_int_equal(port_responder_start(PORT, &service), 0);
    open_until(netlab_now());
    guard_end();
    device = device_add(IFF_TUN);
    expect_vips(variant == BY_NETFILTER ? NOTHING : ANSWERED, device);
    expect(ANSWERED, device, OWN4, PORT);
    expect(variant == BY_NETFILTER ? NOTHING : REFUSED, device, VIP4, PORT);
    expect(variant == BY_NETFILTER ? NOTHING : REFUSED, device, VIP6, PORT);
    port_responder_stop(service);
}

static void the_next_guard_takes_over(void **state)
{
    struct device device = device_add(IFF_TUN);

    run_rounds();
    guard_end();
    guard_begin(UPLINKS_EVERYTHING);
    expect_vips(NOTHING, device);
    run_rounds();
    assert_true(uplinks_are_gated(uplinks, UPLINKS_EVERYTHING));
    expect_vips(NOTHING, device);
    open_until(INT64_MAX);
    expect_vips(ANSWERED, device);
}

static void an_ordinary_vip_is_gated_only_on_its_own_interface(void **state)
{
    const struct gate_address ordinary = address_of(ORDINARY);
    struct device device = device_add(IFF_TUN);
    int ifindex = (int)if_nametoindex("up0");

    ok(gate_arm(gate, &ordinary, 0));
    run_rounds();
    expect(ANSWERED, device, ORDINARY, 0);
    ok(gate_attach(gate, ifindex, ARPHRD_NONE));
    run_rounds();
    expect(NOTHING, device, ORDINARY, 0);
    ok(gate_detach(gate, ifindex));
    expect(ANSWERED, device, ORDINARY, 0);
    expect_vips(NOTHING, device);

    ok(gate_attach(gate, ifindex, ARPHRD_NONE));
    uplinks_need(uplinks, UPLINKS_NOTHING);
    run_rounds();
    expect(NOTHING, device, ORDINARY, 0);
    ok(gate_detach(gate, ifindex));
}

static void a_port_of_a_bridge_is_left_alone(void **state)
{
    char before[GATE_NAME_MAX + 1];

    device_add(IFF_TAP);
    run_rounds();
    netlab_run("ip link add br0 type bridge && ip link set up0 master br0");
    run_rounds();
    assert_false(gate_attached(gate, (int)if_nametoindex("up0"), before));
    assert_true(gate_attached(gate, (int)if_nametoindex("br0"), before));
    netlab_run("ip link del br0");
    run_rounds();
    assert_true(gate_attached(gate, (int)if_nametoindex("up0"), before));
}

static void the_probe_port_closes_with_the_gate(void **state)
{
    const struct gate_address vip = address_of(VIP4);
    struct port_responder *responder;
    struct device device = device_add(IFF_TUN);

    ok(gate_set_port(gate, PORT, &vip));
    assert_int_equal(port_responder_start(PORT, &responder), 0);
    assert_int_equal(port_responder_start(PORT, &(struct port_responder *){0}), EADDRINUSE);
    expect(REFUSED, device, OWN4, PORT);
    open_until(INT64_MAX);
    expect(ANSWERED, device, OWN4, PORT);
    expect(ANSWERED, device, OWN6, PORT);
    open_until(netlab_now());
    guard_end();
    expect(REFUSED, device, OWN4, PORT);
    expect(REFUSED, device, OWN6, PORT);
    port_responder_stop(responder);
}

/* The kernel's type information tells about netfilter, so that a broken program cannot pass for a missing
 * feature. */
static void find_features(bool has[BY_NETFILTER + 1])
{
    gate = gate_open(NULL);
    has[BY_TCX] = strcmp(gate_hook(gate), "tcx") == 0;
    has[BY_CLSACT] = true;
    has[BY_NETFILTER] = netlab_try("grep -qs bpf_nf_link /sys/kernel/btf/vmlinux");
    gate_close(HF_STEAL(gate));
}

int main(void)
{
    static const char *const names[] = {"tcx", "clsact", "netfilter"};
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_new_interface_is_covered, setup, teardown),
        cmocka_unit_test_setup_teardown(an_interface_appears_after_the_guard_has_died, setup, teardown),
        cmocka_unit_test_setup_teardown(the_next_guard_takes_over, setup, teardown),
        cmocka_unit_test_setup_teardown(an_ordinary_vip_is_gated_only_on_its_own_interface, setup, teardown),
        cmocka_unit_test_setup_teardown(a_port_of_a_bridge_is_left_alone, setup, teardown),
        cmocka_unit_test_setup_teardown(the_probe_port_closes_with_the_gate, setup, teardown),
    };
    bool has[BY_NETFILTER + 1];
    int failed = 0;

    if (!netlab_up()) {
        printf("skipped: network namespaces need root\n");
        return 77;
    }
    netlab_run("ip addr add " VIP4 " dev lo && ip addr add " VIP6 " dev lo && ip addr add " ORDINARY
               " dev lo");
    ok(loop_new(&loop));
    find_features(has);
    for (variant = BY_TCX; variant <= BY_NETFILTER; variant++) {
        printf("by %s%s\n", names[variant], has[variant] ? "" : ": not in this kernel");
        if (has[variant])
            failed += cmocka_run_group_tests(tests, NULL, NULL);
    }
    loop_free(loop);
    return failed;
}
