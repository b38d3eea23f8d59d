/* test_observed.c - the format of facts, their debouncing, and the findings that follow from them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "daemon/holdfastd/observe/backend_facts.h"
#include "lib/ini.h"
#include "proto/facts/debounce.h"
#include "status/find/finders.h"
#include "status/observed/observed.h"
#include "tests/unit/observed_cluster.h"

static void test_format(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(facts_clear) struct facts facts = {0};

    FACT_WRITE(&text, FACT_HOOK, "a\tb\nc", "caf\xe9", "");
    assert_string_equal("hook\ta b c\tcaf?\n", text.data);
    facts_parse(&facts, "future\tx\nlin\tx\nlink\t0\teth0\t1500\tyes\t5\t6\t7\n\nlink");
    assert_int_equal(1, facts.count);
    assert_int_equal(1500, fact_number(&facts.item[0], 2));
}

static void assert_published(const struct debounce *debounce, int64_t now, const char *expected, int64_t next)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    assert_int_equal(next, debounce_write(debounce, now, &text));
    assert_string_equal(expected, hf_buf_text(&text));
}

static void test_a_quick_restart_is_not_published(void **state)
{
    HF_CLEANUP(debounce_clear) struct debounce debounce = {0};

    debounce_set(&debounce, "daemon\td\tstopped\nwatchdog\tno\n", 0);
    assert_published(&debounce, 2000, "watchdog\tno\n", 3000);
    debounce_set(&debounce, "", 2000);
    debounce_set(&debounce, "daemon\td\tstopped\n", 2500);
    assert_published(&debounce, 4000, "", 5500);
    debounce_set(&debounce, "daemon\td\thung\n", 5000);
    assert_published(&debounce, 5500, "daemon\td\thung\n", INT64_MAX);
    debounce_set(&debounce, "", 6000);
    assert_published(&debounce, 6000, "", INT64_MAX);
}

static void test_changing_files(void **state)
{
    HF_CLEANUP(debounce_clear) struct debounce debounce = {0};

    debounce_set(&debounce, "file\t/x\t1\nfile\t/y\t1\nfile\t/z\t1\n", 0);
    debounce_set(&debounce, "file\t/x\t1\nfile\t/y\t2\n", 5000);
    debounce_set(&debounce, "file\t/x\t1\nfile\t/y\t2\n", 6000);
    assert_published(&debounce, 6000, "file\t/x\t1\nchanging\t/y\nchanging\t/z\n", 8000);
    assert_published(&debounce, 8000, "file\t/x\t1\nfile\t/y\t2\n", INT64_MAX);
}

static void test_server_states(void **state)
{
    static const char ipvs[] = "<reply><service resource='lb' mode='sorry'><server at='x' "
                               "state='up'/><server at='y' state='down'/></service></reply>";
    HF_CLEANUP(backend_facts_clear) struct backend_facts facts = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    backend_facts_add_haproxy(
        &facts, "p", &(struct haproxy_clients){0}, &(struct haproxy_health){0},
        "# pxname,svname,status,weight,check_status\n"
        "good,a,UP,1,* INI\nbad,b,DOWN 1/2,1,L4CON\nbad,c,UP,0,L4OK\nbad,d,MAINT,1,\n\n");
    assert_true(facts.checking);
    assert_null(hf_xml_parse(ipvs, strlen(ipvs), "test", &reply));
    backend_facts_add_ipvs(&facts, xmlDocGetRootElement(reply));
    assert_string_equal("backend\tp\tbad\t0\t1\t2\nbalancer\tp\thaproxy\t1\n"
                        "backend\tlb\t\t1\t1\t0\tsorry\nbalancer\tlb\tipvs\t1\n",
                        facts.counts.data);
    assert_string_equal("backend-servers\tp\tbad\tb\tc, d\nbackend-servers\tlb\t\ty\n", facts.servers.data);
}

static void test_only_empty_backends_are_reported_as_unused(void **state)
{
    static const char stat[] = "# pxname,svname,status,weight,check_status\nin,FRONTEND,OPEN\n"
                               "web,a,UP,1,L4OK\nweb,BACKEND\nidle,b,UP,1,L4OK\nidle,BACKEND\n"
                               "old,c,DOWN,1,L4CON\nold,BACKEND\n\n";
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};
    HF_CLEANUP(backend_facts_clear) struct backend_facts facts = {0};

    haproxy_clients_add(&clients, "frontend in\n  bind :80\n  default_backend web\n");
    haproxy_health_update(&health, &clients, stat, 1000);
    backend_facts_add_haproxy(&facts, "p", &clients, &health, stat);
    assert_string_equal("backend\tp\told\t0\t1\t0\tunused\nbalancer\tp\thaproxy\t2\n", facts.counts.data);
}

static void test_unresolved_servers(void **state)
{
    HF_CLEANUP(backend_facts_clear) struct backend_facts facts = {0};

    backend_facts_add_haproxy(&facts, "p", &(struct haproxy_clients){0}, &(struct haproxy_health){0},
                              "# pxname,svname,status,weight,check_status\n"
                              "spare,a,UP,1,L4OK\nspare,b,MAINT (resolution),1,\n"
                              "lost,c,MAINT (resolution),1,\n\n");
    assert_string_equal("backend\tp\tspare\t1\t0\t1\nbackend\tp\tlost\t0\t1\t0\nbalancer\tp\thaproxy\t1\n",
                        facts.counts.data);
}

static void assert_server_is_usable(struct haproxy_health *health, const char *columns, bool is_usable)
{
    static const struct haproxy_clients clients;
    HF_CLEANUP(backend_facts_clear) struct backend_facts facts = {0};
    HF_CLEANUP(hf_freep)
    char *stat = hf_asprintf("# pxname,svname,status,weight,check_status\nweb,a,%s\n\n", columns);

    haproxy_health_update(health, &clients, stat, 1000);
    backend_facts_add_haproxy(&facts, "p", &clients, health, stat);
    assert_string_equal(is_usable ? "balancer\tp\thaproxy\t1\n"
                                  : "backend\tp\tweb\t0\t1\t0\nbalancer\tp\thaproxy\t0\n",
                        facts.counts.data);
}

static void test_server_is_lost_from_second_failure_until_it_passes(void **state)
{
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};

    assert_server_is_usable(&health, "UP,1,L4OK", true);
    assert_server_is_usable(&health, "UP 2/3,1,L4CON", true);
    assert_server_is_usable(&health, "UP 1/3,1,L4CON", false);
    assert_server_is_usable(&health, "DOWN,1,L4CON", false);
    assert_server_is_usable(&health, "UP 1/3,1,INI", false); /* after a reload */
    assert_server_is_usable(&health, "UP 1/3,1,* INI", false);
    assert_server_is_usable(&health, "UP,1,L4OK", true);
    assert_server_is_usable(&health, "UP 1/3,1,INI", true);
}

/* Expects `count' findings, whose lines "SEVERITY CODE: MESSAGE [REMEDY]" contain `part'. Frees them. */
static void assert_findings(struct findings *findings, size_t count, const char *part)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->item[i];

        hf_buf_printf(&text, "%s %s: %s [%s]\n", finding_severity_name(finding->severity),
                      finding_code_name(finding->code), finding->message,
                      finding->remedy != NULL ? finding->remedy : "");
    }
    if (findings->count != count || strstr(hf_buf_text(&text), part) == NULL)
        fail_msg("expected %zu findings with '%s', got %zu:\n%s", count, part, findings->count,
                 hf_buf_text(&text));
    findings_clear(findings);
}

static void assert_fresh(const char *a, const char *b, const char *fresh_a, size_t count, const char *part)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = observed_cluster(a, b);
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    const struct status_fresh_facts fresh = {"a", fresh_a};
    struct findings findings = {0};

    assert_null(status_report_build(
        &(struct status_input){.cib = cib, .now = 1, .fresh = &fresh, .fresh_count = 1}, &report));
    find_observed_problems(report, &findings);
    assert_findings(&findings, count, part);
}

static void assert_found(const char *a, const char *b, size_t count, const char *part)
{
    assert_fresh(a, b, NULL, count, part);
}

/* The build passes the full path. */
#ifndef FACTS_FIXTURE
#define FACTS_FIXTURE "tests/fuzz/corpus-facts/0.3.0"
#endif

static void test_fixture(void **state)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    assert_null(hf_ini_read(FACTS_FIXTURE, 65536, &text));
    assert_found(text, "", 21,
                 "certificate-expired: the certificate /etc/haproxy/site.pem on a expired at 2026-01-01");
}

#define LOST "lock-server\t192.0.2.3\ttimeout\tunreachable\n"
#define ARBITER "lock-host\t192.0.2.3\tarbiter\tthird\n"

static void test_lock_servers(void **state)
{
    assert_found(ARBITER, ARBITER, 0, "");
    assert_found(LOST ARBITER, LOST, 1, "arbiter third (192.0.2.3) is unreachable from a, b: timeout");
    assert_found(LOST ARBITER, "lock-host\t192.0.2.3\tself\n", 1,
                 "the lock server on b (192.0.2.3) is unreachable from a:");
    assert_found("", "lock-server\tx\tdisk\trefusing\n", 1, "lock server x grants no locks to b: disk");
}

#define ALL_UP "balancer\tproxy\thaproxy\t2\n"
#define ALL_DOWN "backend\tproxy\tweb\t0\t2\t0\nbalancer\tproxy\thaproxy\t0\n"
#define DRAINED "backend\tproxy\tweb\t0\t0\t2\n"

static void test_backends(void **state)
{
    assert_found(ALL_DOWN, ALL_DOWN, 1,
                 "down all-backends-down: all backend servers of proxy/web are down [");
    assert_found(ALL_DOWN, ALL_UP, 1, "down all-backends-down");
    assert_found("backend\tproxy\tweb\t0\t2\t0\tunused\n" ALL_UP, ALL_DOWN, 1, "degraded all-backends-down");
    assert_found("", ALL_DOWN, 1, "are down, as seen from b");
    assert_found(ALL_UP, ALL_DOWN, 1,
                 "degraded all-backends-down: all backend servers of proxy/web are down, as seen from b");
    assert_found("backend\tproxy\tweb\t1\t1\t0\n", "", 1, "degraded backend-down: 1 of 2");
    assert_found("backend\tproxy\tweb\t1\t1\t0\nbackend-servers\tproxy\tweb\tw2\t\n",
                 "backend\tproxy\tweb\t1\t1\t0\nbackend-servers\tproxy\tweb\tw1\t\n", 1,
                 "(w2), as seen from a; 1 of 2 backend servers of proxy/web is down (w1), as seen from b");
    assert_found(DRAINED ALL_UP, "", 1, "info backend-drained");
    assert_found(DRAINED, "", 1, "down all-backends-down: all backend servers of proxy/web are drained");
    assert_found("backend\tproxy\t\t1\t1\t0\tsorry\n", "", 1, "down all-backends-down: 1 of 2");
    assert_found("backend\tdeleted\tweb\t0\t2\t0\n", "", 0, "");
}

#define RUNNER_HUNG "daemon\tholdfast-runner\thung\n"

static void test_proxy_dies_while_the_runner_hangs(void **state)
{
    assert_found(RUNNER_HUNG, ALL_UP, 2, "down vip-without-service: proxy does not respond on a");
    assert_found(RUNNER_HUNG ALL_UP, ALL_UP, 1, "degraded daemon-not-running");
    assert_found(ALL_UP, RUNNER_HUNG, 1, "degraded daemon-not-running");
}

#define FILE_X "file\t/x\t11\t100\tproxy\tkey\n"

static void test_files(void **state)
{
    const struct status_fresh_facts three[] = {
        {"a", "file\t/x\t11\t100\n"}, {"b", "file\t/x\t22\t300\n"}, {"c", "file\t/x\t11\t200\n"}};
    struct findings findings = {0};

    observed_judge_without_cluster(three, 3, &findings);
    assert_findings(&findings, 1, "/x on b differs from the copy on c");
    assert_found(FILE_X, FILE_X, 0, "");
    /* The last field is the digest of the shared part, which a released version does not send. */
    assert_found("file\t/x\t11\t1\t\tkey\t55\n", "file\t/x\t22\t2\t\tkey\t55\n", 0, "");
    assert_found("file\t/x\t11\t1\t\tkey\t55\n", "file\t/x\t22\t2\t\tkey\t66\n", 1, "/x on a differs");
    assert_found("file\t/x\t11\t1\t\tkey\t55\n", "file\t/x\t11\t2\t\tkey\n", 0, "");
    assert_found("file\t/x\t11\t1\t\tkey\t55\n", "file\t/x\t22\t2\t\tkey\n", 1, "/x on a differs");
    assert_found(FILE_X, "file\t/x\t22\t300\tproxy\tkey\n", 1,
                 "/x on a differs from the copy on b [holdfast file add /x --node b]");
    assert_found("file\t/x\t1\t1\n", "file\t/x\t2\t2\n", 1, "[scp -p root@b:/x /x]");
    assert_found(FILE_X, "file\t/x\t22\t300\tproxy\tkey\nfile-modified\t/x\tmodified\n", 1,
                 "the managed file /x is modified on b");
    assert_found("file-modified\t/a;b\tmissing\n", "", 1, "[holdfast file restore PATH]");
    assert_found(FILE_X, "file\t/x\t22\t300\tproxy\tother-key\n", 0, "");
    assert_found(FILE_X, "file\t/x\t-\t0\tproxy\n", 1, "/x is missing on b");
    assert_found(FILE_X, "files-listed\tproxy\n", 1, "/x is missing or unused on b");
    assert_found(FILE_X "files-listed\tproxy\t/x\n", "files-listed\tproxy\t/x\n", 1, "missing or unused");
    assert_found(FILE_X "files-listed\tproxy\t/x\n", "files-listed\tproxy\t/y\n", 0, "");
    assert_found(FILE_X, "files-listed\tproxy\nchanging\t/x\n", 0, "");
    assert_found(FILE_X, "", 0, "");
    assert_found("file\t/x\t-\t0\n", "file\t/x\t-\t0\n", 0, "");
    assert_found("file\t/a;b\t1\t1\n", "file\t/a;b\t-\t0\n", 1, "[copy the file from a]");
    assert_found("file\t/etc/corosync/corosync.conf\t1\t1\n", "file\t/etc/corosync/corosync.conf\t2\t2\n", 1,
                 "&& holdfast corosync reload]");
}

static void test_a_banned_resource_needs_nothing(void **state)
{
    static const char faults[] = "file\t/x\t-\t0\tdb\nunit\tpostgresql\tdb\tocf\nagent-missing\tdb\tx\n";

    assert_found("file\t/x\t1\t1\tdb\n", faults, 0, "");
    assert_found(faults, "", 2, "[systemctl disable --now postgresql]");
}

static void test_services(void **state)
{
    assert_found("unit\tjob.timer\tdb\tsystemd\n", "", 1, "[systemctl disable job.timer]");
    assert_found("unit-running\thaproxy\tproxy\tother\n", "", 0, "");
    assert_found("alert\turl\tmissing\n", "", 1, "on a: a URL is not");
    assert_found("watchdog\tno\n", "watchdog\tno\n", 1,
                 "on a, b, a node that hangs may keep running db after");
    assert_found("watchdog\tno\n", "", 1, "[holdfast watchdog on]");
    assert_found("guard\tguard.conf:3: bad\n", "guard\tquorum\n", 1, "guard-config-invalid");
}

static void test_network(void **state)
{
    assert_found("link\t0\teth0\t9000\tyes\nlink\t1\teth1\t9000\tyes\n",
                 "link\t0\teno1\t1500\tyes\nlink\t1\teno2\t9000\tyes\n", 1,
                 "[ip link set dev eth0 mtu 1500]");
    assert_found("link-down\t1\tb\t10.0.0.2\n", "link-down\t1\ta\t10.0.0.1\n", 1,
                 "link 1 is down to a (10.0.0.1), b (10.0.0.2)");
    assert_found("firewall\tUDP 5405\tnft x\tudp\t5405\n", "firewall\tUDP 5405, by which\tnft x\n", 0, "");
    assert_found("firewall\tVRRP\tnft x\n", "", 1, "drops VRRP on a [nft x]");
}

static void test_software(void **state)
{
    assert_found("clock\t1700000004300\n", "clock\t1700000001000\n", 1, "b is 3.3 s behind that of a");
    assert_found("clock\t1700000001400\n", "clock\t1700000001000\n", 0, "");
    assert_found("timekeeper\tno\npackage-manager\tzypper\n", "", 1, "[zypper install chrony]");
    assert_found("timekeeper\tno\npackage-manager\t\n", "", 1, "[]");
    assert_found("timekeeper\tno\n", "", 1, "[apt install chrony]");
    assert_found("version\t0.1.0\n", "version\t0.3.0\n", 1,
                 "info mixed-versions: versions of Holdfast differ: 0.2.0 on a, 0.3.0 on b");
}

static void test_advice_on_the_lease(void **state)
{
    assert_found("delays\tpause\t300\t14\t1100\t14\t2000\n", "", 1,
                 "info node-pauses: in the last 30 days, a or its guard paused 14 times for longer than the "
                 "lease of 300 ms allows "
                 "(up to 1.1 s); a lease of 2 s would have covered all of them [holdfast lease 2s]");
    assert_found("delays\tround-trip\t300\t1\t250\t1\t500\n", "delays\tpause\t300\t1\t500\t1\t1000\n", 2,
                 "a waited for the lock servers once for longer than the lease of 300 ms allows (250 ms); "
                 "a lease of 500 ms would have covered it, but other delays in the cluster need 1 s "
                 "[if no outage or partition explains this, run 'holdfast lease 1s']");
    assert_found("delays\tpause\t300\t1\t500\t1\t1000\n", "delays\tround-trip\t300\t1\t6000\t1\t10000\n", 2,
                 "a lease of 1 s would have covered it [holdfast lease 1s]");
    assert_found("delays\tround-trip\t300\t1\t60000\t0\t0\n", "", 1,
                 "[if no outage or partition explains this, check");
    assert_found("delays\tpause\t300\t3\t60000\t2\t500\n", "", 1,
                 "would have covered 2 of them [holdfast lease 500ms]");
    assert_found("delays\tpause\t300\t1\t60000\t0\t0\n", "", 1,
                 "allows (60 s) [find out whether the machine or only holdfast-guard");
    assert_found("delays\tfuture\t300\t1\t500\t1\t1000\n", "", 0, "");
}

static void test_complete_fresh_facts_replace_published_ones(void **state)
{
    assert_fresh("boot\tholdfastd\tdisabled\n", "", "version\t1\n", 0, "");
    assert_fresh("boot\tholdfastd\tdisabled\n", "", "version\t1\nunread\tthe rest\n", 1,
                 "[systemctl enable holdfastd]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_format),
        cmocka_unit_test(test_a_quick_restart_is_not_published),
        cmocka_unit_test(test_changing_files),
        cmocka_unit_test(test_server_states),
        cmocka_unit_test(test_only_empty_backends_are_reported_as_unused),
        cmocka_unit_test(test_unresolved_servers),
        cmocka_unit_test(test_server_is_lost_from_second_failure_until_it_passes),
        cmocka_unit_test(test_fixture),
        cmocka_unit_test(test_lock_servers),
        cmocka_unit_test(test_backends),
        cmocka_unit_test(test_proxy_dies_while_the_runner_hangs),
        cmocka_unit_test(test_files),
        cmocka_unit_test(test_a_banned_resource_needs_nothing),
        cmocka_unit_test(test_services),
        cmocka_unit_test(test_network),
        cmocka_unit_test(test_software),
        cmocka_unit_test(test_advice_on_the_lease),
        cmocka_unit_test(test_complete_fresh_facts_replace_published_ones),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
