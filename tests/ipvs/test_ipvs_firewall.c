/* test_ipvs_firewall.c - tests the nftables rules of daemon/checkd in a private network namespace: marks for
 * groups, the source address for fullnat, and repair after a flush.  A test rule forwards the packets, so the
 * kernel does not need IPVS. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include "daemon/checkd/kernel/firewall.h"
#include "daemon/checkd/kernel/nft_rules.h"
#include "lib/alloc.h"

static qb_loop_t *loop;
static struct repairs repairs;
static struct firewall *firewall;

/* Runs a shell command and returns whether it succeeded. */
static bool run(const char *command)
{
    return system(command) == 0; /* NOLINT(cert-env33-c): the test's own words */
}

static void must(const char *command)
{
    if (!run(command))
        fail_msg("%s", command);
}

static void set(const char *statement)
{
    struct service *service;
    HF_CLEANUP(hf_freep) char *rules = NULL;

    assert_null(service_parse(statement, &service));
    rules = nft_rules_text((const struct service *const *)&service, 1);
    assert_null(firewall_set(firewall, rules));
    service_free(service);
}

static void end_loop(void *context)
{
    qb_loop_stop(loop);
}

static void run_loop(uint64_t ms)
{
    qb_loop_timer_add(loop, QB_LOOP_LOW, ms * 1000000, NULL, end_loop, NULL);
    qb_loop_run(loop);
}

static void a_group_is_marked(void **state)
{
    struct service *service;
    HF_CLEANUP(hf_freep) char *counter = NULL;

    (void)state;
    assert_null(service_parse("10.1.0.100-102:53,5000-5010/udp to 10.8.0.11", &service));
    counter =
        hf_asprintf("nft 'table ip seen { chain in { type filter hook input priority 0; udp dport 1-9999 "
                    "meta mark 0x%x counter; }; }'",
                    service->key.mark);
    service_free(service);
    set("10.1.0.100-102:53,5000-5010/udp to 10.8.0.11");
    must(counter);
    must("for at in 100/53 101/5003 102/5010 100/54 101/4999 103/53; do"
         "  bash -c \"echo x >/dev/udp/10.1.0.$at\"; done");
    must("nft list table ip seen | grep -q 'packets 3 '");
    must("nft delete table ip seen");
}

/* The server has no way back to the client's network. */
static void a_source_is_ours(void **state)
{
    (void)state;
    must("nft 'table ip director { chain out { type nat hook output priority -100; "
         "ip daddr 10.1.0.100 tcp dport 80 dnat to 10.8.0.11; }; }'");
    set("10.1.0.100:80 to 10.8.0.11");
    assert_false(run("socat -T1 - TCP:10.1.0.100:80,bind=10.1.0.1,connect-timeout=1 </dev/null 2>/dev/null"));
    set("10.1.0.100:80 fullnat to 10.8.0.11");
    must("test \"$(socat -u -T20 TCP:10.1.0.100:80,bind=10.1.0.1,connect-timeout=20 -)\" = 10.8.0.1");
    must("nft delete table ip director");
}

static void what_is_flushed_comes_back(void **state)
{
    (void)state;
    set("10.1.0.100:80,443 to 10.8.0.11");
    run_loop(300);
    assert_int_equal(repairs.count, 0);
    must("nft flush ruleset");
    run_loop(3000);
    must("nft list table inet holdfast_ipvs | grep -q 'dport 443'");
    assert_int_equal(repairs.count, 1);
    assert_null(firewall_set(firewall, ""));
    assert_false(run("nft list table inet holdfast_ipvs >/dev/null 2>&1"));
    assert_int_not_equal(access("/run/rules", F_OK), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_group_is_marked),
        cmocka_unit_test(a_source_is_ours),
        cmocka_unit_test(what_is_flushed_comes_back),
    };
    int failed;

    if (geteuid() != 0 || unshare(CLONE_NEWNET | CLONE_NEWNS) != 0 ||
        mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0 ||
        mount("run", "/run", "tmpfs", 0, NULL) != 0 ||
        !run("mkdir /run/netns && ip netns add server && ip link set lo up && "
             "ip address add 10.1.0.1/24 dev lo && ip address add 10.1.0.100/32 dev lo && "
             "ip link add v0 type veth peer name v1 netns server && ip link set v0 up && "
             "ip address add 10.8.0.1/24 dev v0 && ip -n server link set v1 up && "
             "ip -n server address add 10.8.0.11/24 dev v1")) {
        puts("skipped: no permission for namespaces");
        return 77;
    }
    must("ip netns exec server socat TCP-LISTEN:80,fork,reuseaddr SYSTEM:'printf $SOCAT_PEERADDR' & echo $! "
         ">/run/server");
    loop = qb_loop_create();
    firewall = firewall_new(loop, "/run/rules", &repairs);
    failed = cmocka_run_group_tests(tests, NULL, NULL);
    firewall_free(firewall);
    repairs_free(&repairs);
    qb_loop_destroy(loop);
    run("kill $(cat /run/server)");
    return failed;
}
