/* test_guard_network.c - tests VIPs on a real interface in a private namespace: which source address the
 * machine uses, and what remains after a VIP is removed.  Results are checked with ip(8). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>
#include <unistd.h>

#include "proto/guard/address.h"
#include "daemon/guardd/network.h"
#include "tests/guard/netlab.h"

static struct network *network;

/* --- a kernel before 5.18, which neither stores nor reports IFA_PROTO --- */

enum { ADDRESS_PROTOCOL = 11 };

static bool old_kernel;

static void mask_protocol(int fd, void *bytes, size_t length)
{
    int family = 0;

    getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &family, &(socklen_t){sizeof(family)});
    if (!old_kernel || family != AF_NETLINK)
        return;
    for (struct nlmsghdr *message = bytes; NLMSG_OK(message, length); message = NLMSG_NEXT(message, length)) {
        int left = message->nlmsg_type == RTM_NEWADDR ? (int)IFA_PAYLOAD(message) : 0;

        for (struct rtattr *at = IFA_RTA(NLMSG_DATA(message)); RTA_OK(at, left); at = RTA_NEXT(at, left))
            if (at->rta_type == ADDRESS_PROTOCOL)
                at->rta_type = IFA_UNSPEC;
    }
}

/* The linker sends the guard's calls of send() and recv() here. */
ssize_t masking_send(int fd, const void *bytes, size_t length, int flags) __asm__("__wrap_send");
ssize_t masking_recv(int fd, void *bytes, size_t size, int flags) __asm__("__wrap_recv");

ssize_t masking_send(int fd, const void *bytes, size_t length, int flags)
{
    HF_CLEANUP(hf_freep) char *copy = hf_memdup(bytes, length);

    mask_protocol(fd, copy, length);
    return sendto(fd, copy, length, flags, NULL, 0);
}

ssize_t masking_recv(int fd, void *bytes, size_t size, int flags)
{
    ssize_t length = recvfrom(fd, bytes, size, flags, NULL, NULL);

    if (length > 0 && (size_t)length <= size)
        mask_protocol(fd, bytes, (size_t)length);
    return length;
}

/* --- the tests --- */

/* Starts a new guard, which knows only what the kernel tells it. */
static int restart(void **state)
{
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;

    network_free(network);
    error = network_new(&network);
    if (error != NULL)
        fprintf(stderr, "%s\n", hf_error_text(error));
    return error != NULL;
}

static int v0(void)
{
    return (int)if_nametoindex("v0");
}

static void change(bool add, const char *text, uint8_t prefix)
{
    struct gate_address address;
    struct hf_error *error = guard_address_parse(text, &address);
    bool added;

    network_drain(network);
    if (error == NULL)
        error = add ? network_assign(network, v0(), &address, prefix, BGP_METRIC_NONE, &added)
                    : network_unassign(network, v0(), &address, prefix);
    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
}

/* An interface with nothing on it, in a kernel that removes secondaries with their primary. */
static int setup(void **state)
{
    netlab_run("ip link del d0 2>/dev/null; ip addr flush dev v0; ip route flush dev v0;"
               "echo 0 >/proc/sys/net/ipv4/conf/all/promote_secondaries;"
               "echo 0 >/proc/sys/net/ipv4/conf/v0/promote_secondaries");
    network_keep_neighbours(network, v0());
    return 0;
}

static void ipv6_vip_is_no_source(void **state)
{
    netlab_run("ip -6 addr add fd09::1/64 dev v0 nodad");
    change(true, "fd09::7", 64);
    netlab_run("ip -6 route get fd09::55 | grep -q 'src fd09::1 '");
    change(false, "fd09::7", 64);
    netlab_run("ip -6 addr add fd09::7/64 dev v0 nodad"); /* as an earlier guard did */
    netlab_run("ip -6 route get fd09::55 | grep -q 'src fd09::7 '");
    change(true, "fd09::7", 64);
    netlab_run("ip -6 route get fd09::55 | grep -q 'src fd09::1 '");
    change(false, "fd09::7", 64);
    netlab_run("ip -6 addr show dev v0 | grep -q 'fd09::1/64'");
}

static void ipv4_vip_is_no_source(void **state)
{
    netlab_run("ip addr add 10.9.0.1/16 dev v0");
    change(true, "10.9.0.7", 24); /* a subnet of the machine's network */
    netlab_run("ip route get 10.9.0.55 | grep -q 'src 10.9.0.1 '");
    change(false, "10.9.0.7", 24);
    netlab_run("ip addr flush dev v0");
    change(true, "10.9.0.7", 24); /* added before the machine's own address */
    netlab_run("ip addr add 10.9.0.1/24 dev v0");
    change(true, "10.9.0.7", 24);
    netlab_run("ip route get 10.9.0.55 | grep -q 'src 10.9.0.1 '");
    change(false, "10.9.0.7", 24);
    netlab_run("ip addr show dev v0 | grep -q 'inet 10.9.0.1/24'");
}

static void neighbours_stay(void **state)
{
    change(true, "10.9.0.7", 24);
    change(true, "10.9.0.8", 24);
    netlab_run("ip addr add 10.9.0.9/24 dev v0");
    netlab_run("ip route get 10.9.0.55 | grep -q 'dev v0'");
    change(false, "10.9.0.7", 24);
    netlab_run("ip addr show dev v0 | grep -q 'inet 10.9.0.8/24'");
    netlab_run("ip addr show dev v0 | grep -q 'inet 10.9.0.9/24'");
    netlab_run("! ip addr show dev v0 | grep -q 10.9.0.7");
    netlab_run("ip route get 10.9.0.55 | grep -q 'dev v0'");
    change(false, "10.9.0.8", 24);
    netlab_run("ip addr show dev v0 | grep -q 'inet 10.9.0.9/24'");
}

/* Adds and removes other addresses next to a VIP, as ocf:heartbeat:IPaddr2 does. */
static void others_come_and_go_beside_a_vip(void **state)
{
    netlab_run("ip addr add 10.9.0.9/24 dev v0");
    change(true, "10.9.0.7", 24);
    netlab_run("ip addr del 10.9.0.9/24 dev v0");
    netlab_run("ip addr show dev v0 | grep -q 'inet 10.9.0.7/24'");
    change(true, "10.9.0.7", 24); /* as in each periodic check */
    netlab_run("ip route get 10.9.0.55 | grep -q 'dev v0'");
    netlab_run("ip addr add 10.9.0.9/24 dev v0");
    change(true, "10.9.0.7", 24);
    netlab_run("ip route get 10.9.0.55 | grep -q 'src 10.9.0.9 '");
    change(false, "10.9.0.7", 24);
    netlab_run("test \"$(ip route show dev v0)\" = '10.9.0.0/24 proto kernel scope link src 10.9.0.9 '");
}

static void other_prefix_lengths(void **state)
{
    netlab_run("ip addr add 10.9.0.1/25 dev v0");
    change(true, "10.9.0.7", 24); /* clients are anywhere in the /24 */
    netlab_run("ip route get 10.9.0.200 | grep -q 'dev v0 src 10.9.0.1 '");
    change(false, "10.9.0.7", 24);
    netlab_run("ip addr flush dev v0");
    change(true, "10.9.0.7", 16); /* added before the machine's own address, in a larger network */
    netlab_run("ip addr add 10.9.0.1/24 dev v0; ip route add default via 10.9.0.254");
    change(true, "10.9.0.7", 16);
    netlab_run("ip route get 10.200.0.1 | grep -q 'src 10.9.0.1 '");
    change(true, "10.9.0.8", 32);
    netlab_run("ip route get 10.200.0.1 | grep -q 'src 10.9.0.1 '");
    change(false, "10.9.0.8", 32);
    change(false, "10.9.0.7", 16);
    netlab_run("test $(ip -4 addr show dev v0 | grep -c inet) = 1");
}

/* The kernel forgets routes and IPv6 addresses. */
static void the_interface_goes_down_and_up(void **state)
{
    netlab_run("ip addr add 10.8.0.1/24 dev v0");
    change(true, "10.9.0.7", 24);
    change(true, "fd09::7", 64);
    netlab_run("ip link set v0 down; ip link set v0 up");
    change(true, "10.9.0.7", 24);
    change(true, "fd09::7", 64);
    netlab_run("ip route get 10.9.0.55 | grep -q 'dev v0'");
    netlab_run("ip -6 addr show dev v0 | grep 'fd09::7/64' | grep -qv tentative");
}

static void added_by_hand(void **state)
{
    netlab_run(
        "ip addr add 10.9.0.1/16 dev v0; ip addr add 10.9.0.7/24 dev v0; ip -6 addr add fd09::7/64 dev v0");
    change(true, "10.9.0.7", 24);
    change(true, "fd09::7", 64);
    netlab_run("ip route get 10.9.0.55 | grep -q 'src 10.9.0.1 '");
    netlab_run("ip -6 addr show dev v0 | grep 'fd09::7/64' | grep -qv tentative");
    change(false, "10.9.0.7", 24);
    change(false, "fd09::7", 64);
    netlab_run("! ip addr show dev v0 | grep -q -e 10.9.0.7 -e fd09::7");
}

/* The VIP's clients must be reachable even if the interface's own address is in another network. */
static void a_network_of_its_own_is_reached_while_it_is_there(void **state)
{
    netlab_run("ip addr add 10.8.0.1/24 dev v0");
    change(true, "10.9.0.7", 24);
    netlab_run("ip route get 10.9.0.55 | grep -q 'dev v0 src 10.9.0.7 '");
    netlab_run("ip route get 10.8.0.55 | grep -q 'dev v0 src 10.8.0.1 '");
    netlab_run("ip addr add 10.9.0.1/32 dev v0");
    change(true, "10.9.0.7", 24);
    netlab_run("ip route get 10.9.0.55 | grep -q 'dev v0 src 10.9.0.1 '");
    change(false, "10.9.0.7", 24);
    netlab_run("! ip route show dev v0 | grep -q 10.9.0");
}

/* A VIP that is mistaken for one of the machine's own addresses loses its route when another VIP of its
 * network goes. */
static void the_next_guard_recognises_its_vips(void **state)
{
    change(true, "10.9.0.7", 24);
    change(true, "10.9.0.8", 24);
    assert_int_equal(restart(state), 0);
    change(true, "10.9.0.7", 24);
    netlab_run("ip route show dev v0 | grep 10.9.0.0/24 | grep -q 'src 10.9.0.7'");
    change(false, "10.9.0.7", 24);
    netlab_run("ip route show dev v0 | grep 10.9.0.0/24 | grep -q 'src 10.9.0.8'");
    if (old_kernel)
        netlab_run("ip addr show dev v0 | grep 10.9.0.8 | grep -q 'metric 100000'");
    change(false, "10.9.0.8", 24);
    netlab_run("! ip route show dev v0 | grep -q 10.9.0");
}

/* The kernel may report the bridge's loss up to a second after the port's, and the macvlan's only then. */
static void a_lost_carrier_is_known_before_it_is_reported(void **state)
{
    int netlink = network_open_requests(), top;
    struct network_interface found;

    netlab_run(
        "ip link add br9 up type bridge && ip link add port9 up master br9 type veth peer name far9 && "
        "ip link set far9 up && ip link add link br9 name top9 up type macvlan");
    top = (int)if_nametoindex("top9");
    netlab_run("for i in $(seq 3000); do ip link show top9 | grep -q 'state UP' && break; sleep 0.01; done");
    assert_false(network_ask_carrier_lost(netlink, top));

    assert_true(network_set_carrier_lost(network, top, true));
    assert_false(network_set_carrier_lost(network, top, true));
    assert_true(network_find(network, "top9", &found) && !found.carrier);
    assert_true(network_forget_lost_carriers(network));
    assert_true(network_find(network, "top9", &found) && found.carrier);

    netlab_run("ip link set port9 down");
    assert_true(network_ask_carrier_lost(netlink, top));
    netlab_run("ip link delete br9 && ip link delete port9");
    close(netlink);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(ipv6_vip_is_no_source, setup),
        cmocka_unit_test_setup(ipv4_vip_is_no_source, setup),
        cmocka_unit_test_setup(neighbours_stay, setup),
        cmocka_unit_test_setup(others_come_and_go_beside_a_vip, setup),
        cmocka_unit_test_setup(other_prefix_lengths, setup),
        cmocka_unit_test_setup(the_interface_goes_down_and_up, setup),
        cmocka_unit_test_setup(a_lost_carrier_is_known_before_it_is_reported, setup),
        cmocka_unit_test_setup(added_by_hand, setup),
        cmocka_unit_test_setup(a_network_of_its_own_is_reached_while_it_is_there, setup),
        cmocka_unit_test_setup(the_next_guard_recognises_its_vips, setup),
    };
    int failed;

    if (!netlab_up()) {
        fputs("skipped: no permission for network namespaces\n", stderr);
        return 77;
    }
    failed = cmocka_run_group_tests_name("this kernel", tests, restart, NULL);
    old_kernel = true;
    return failed + cmocka_run_group_tests_name("without IFA_PROTO", tests, restart, NULL);
}
