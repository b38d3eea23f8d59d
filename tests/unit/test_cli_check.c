/* test_cli_check.c - the findings of `holdfast check' for given facts about machines. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "cli/check/firewall.h"
#include "cli/check/judge.h"
#include "lib/xml.h"

/* --- the firewall --- */

#define CHAIN(POLICY, ...)                                                                                   \
    "table inet filter {\n\tchain input {\n\t\ttype filter hook input priority filter; policy " POLICY       \
    ";\n" __VA_ARGS__ "\t}\n"
#define RULE(TEXT) "\t\t" TEXT "\n"
#define CURE "nft insert rule inet filter input udp dport 5405 accept"

static void assert_cure(const char *expected, const char *protocol, unsigned port, const char *rules)
{
    const struct firewall_packet packet = {
        .protocol = protocol, .port = port, .peer = "10.0.0.2", .interface = "eth0", .service = "holdfast"};
    char *cure = firewall_cure(rules, &packet);

    assert_string_equal(expected == NULL ? "" : expected, cure == NULL ? "" : cure);
    free(cure);
}

static void test_rules_that_drop(void **state)
{
    assert_cure(CURE, "udp", 5405, CHAIN("drop", RULE("tcp dport 22 accept")) "}\n");
    assert_cure(CURE, "udp", 5405,
                CHAIN("accept", RULE("udp dport 5405 counter packets 0 bytes 0 drop")) "}\n");
    assert_cure(CURE, "udp", 5405, CHAIN("accept", RULE("udp dport { 53, 5400-5410 } reject")) "}\n");
    assert_cure(
        CURE, "udp", 5405,
        CHAIN("drop", RULE("ct state established,related accept") RULE("iifname \"lo\" accept")) "}\n");
    assert_cure(
        CURE, "udp", 5405,
        CHAIN("drop",
              RULE("ct state vmap { established : accept, related : accept, invalid : drop }")) "}\n");
    assert_cure(CURE, "udp", 5405, CHAIN("drop", RULE("ip saddr 10.1.0.0/16 accept")) "}\n");
    assert_cure(CURE, "udp", 5405,
                CHAIN("accept", RULE("iifname \"eth0\" jump lan")) "\tchain lan {\n" RULE(
                    "udp dport != 53 drop") "\t}\n}\n");
    assert_cure("nft insert rule inet filter input meta l4proto vrrp accept", "vrrp", 0,
                CHAIN("drop", RULE("udp dport 5405 accept")) "}\n");
    assert_cure("nft insert rule inet filter input tcp dport 7433 accept", "tcp", 7433,
                CHAIN("accept", RULE("tcp dport vmap { 22 : accept, 7433 : drop }")) "}\n");
}

static void test_rules_that_let_in(void **state)
{
    assert_cure(NULL, "udp", 5405, "");
    assert_cure(NULL, "udp", 5405, CHAIN("accept", "") "}\n");
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("udp dport 5404-5406 accept")) "}\n");
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("ip saddr 10.0.0.0/24 accept")) "}\n");
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("iifname { \"eth0\", \"eth1\" } accept")) "}\n");
    assert_cure(NULL, "udp", 5405,
                CHAIN("accept", RULE("iifname \"eth1\" drop") RULE("tcp dport 5405 drop")) "}\n");
    assert_cure(NULL, "vrrp", 0, CHAIN("drop", RULE("ip protocol { tcp, vrrp } accept")) "}\n");
}

/* Rules that cannot be interpreted must not cause a warning. */
static void test_rules_that_are_not_understood(void **state)
{
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("ip saddr @friends accept")) "}\n");
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("meta l4proto udp xt match \"recent\" accept")) "}\n");
    assert_cure(NULL, "udp", 5405,
                CHAIN("accept", RULE("udp dport 5405 limit rate over 10/second drop")) "}\n");
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("iifname vmap @zones")) "}\n");
    assert_cure(NULL, "udp", 5405, CHAIN("drop", RULE("jump nowhere")) "}\n");
    assert_cure(NULL, "udp", 5405, "table inet filter {\n\tchain input {");
    assert_cure(NULL, "udp", 5405,
                "table inet filter {\n\tchain input {\n\t\ttype filter hook input priority 0; policy "
                "accept;\n\t\tjump input\n");
}

static void test_whose_command(void **state)
{
    assert_cure(
        "iptables -I INPUT -p udp --dport 5405 -j ACCEPT", "udp", 5405,
        "table ip filter {\n\tchain INPUT {\n\t\ttype filter hook input priority filter; policy accept;\n"
        "\t\tudp dport 5405 counter packets 0 bytes 0 drop\n\t}\n}\n");
    assert_cure("firewall-cmd --permanent --add-service=holdfast && firewall-cmd --reload", "vrrp", 0,
                "table inet firewalld {\n\tchain filter_INPUT {\n\t\ttype filter hook input priority filter "
                "+ 10; policy accept;\n"
                "\t\tct state { established, related } accept\n\t\tct status dnat accept\n\t\treject with "
                "icmpx admin-prohibited\n\t}\n}\n");
}

/* --- findings --- */

#define FINE "version\t1.0\nguard\tservers 3\nwatchdog\tyes\n"
#define CIB(OPTIONS, RESOURCES)                                                                              \
    "<cib><configuration><crm_config><cluster_property_set id=\"o\">" OPTIONS                                \
    "</cluster_property_set></crm_config><nodes/><resources>" RESOURCES                                      \
    "</resources><constraints/></configuration><status/></cib>"
#define UNFENCED "<nvpair id=\"f\" name=\"stonith-enabled\" value=\"false\"/>"
#define DATABASE "<primitive id=\"db\" class=\"ocf\" provider=\"heartbeat\" type=\"pgsql\"/>"
#define DEVICE "<primitive id=\"f\" class=\"stonith\" type=\"fence_x\"/>"
#define PROXIES                                                                                              \
    "<clone id=\"cs\"><primitive id=\"c\" class=\"ocf\" provider=\"holdfast\" type=\"haproxy\"/></clone>"

struct expected {
    const char *id, *nodes, *part, *remedy; /* remedy NULL: whichever */
};

static void assert_found(const char *cib, const struct check_machine *machines, size_t count,
                         const struct expected *expected, size_t n_expected)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct check_input input = {.machines = machines, .count = count};
    struct check_findings findings;

    if (cib != NULL)
        assert_null(hf_xml_parse(cib, strlen(cib), "test", &document));
    input.cib = document;
    findings = check_judge(&input);
    for (size_t i = 0; i < findings.count && i < n_expected; i++) {
        assert_string_equal(expected[i].id, findings.list[i].id);
        assert_string_equal(expected[i].nodes, findings.list[i].nodes);
        if (strstr(findings.list[i].text, expected[i].part) == NULL)
            assert_string_equal(expected[i].part, findings.list[i].text);
        if (expected[i].remedy != NULL)
            assert_string_equal(expected[i].remedy,
                                findings.list[i].remedy == NULL ? "" : findings.list[i].remedy);
    }
    assert_int_equal(n_expected, findings.count);
    check_findings_clear(&findings);
}

#define FOUND(CIB_, MACHINES, ...)                                                                           \
    assert_found(CIB_, MACHINES, HF_ARRAY_LENGTH(MACHINES), (const struct expected[]){__VA_ARGS__},          \
                 HF_ARRAY_LENGTH(((const struct expected[]){__VA_ARGS__})))

static void test_nothing(void **state)
{
    const struct check_machine machines[] = {{.name = "a", .facts = FINE},
                                             {.name = "b", .facts = FINE},
                                             {.name = "c", .facts = NULL}},
                               lost[] = {{.name = "a", .facts = FINE}, {.name = "b", .away = true}};

    assert_found(CIB(UNFENCED, DATABASE), machines, 3, NULL, 0);
    assert_found(CIB("", ""), machines, 3, NULL, 0);
    assert_found(NULL, machines, 1, NULL, 0);
    assert_found(NULL, NULL, 0, NULL, 0);
    FOUND(CIB("", ""), lost, {"node", "b", "not in the cluster now", ""});
}

static void test_fencing(void **state)
{
    const struct check_machine machines[] = {{.name = "a", .facts = "watchdog\tno\nwatchdog-device\tyes\n"},
                                             {.name = "b", .facts = FINE}};

    FOUND(CIB(UNFENCED, DATABASE PROXIES), machines, {"fencing", "a", "may go on with db while", NULL});
    assert_found(CIB(UNFENCED, PROXIES), machines, 2, NULL, 0);
    assert_found("<cib><configuration><crm_config><cluster_property_set id=\"o\">" UNFENCED
                 "</cluster_property_set></crm_config>"
                 "<rsc_defaults><meta_attributes id=\"m\"><nvpair id=\"r\" name=\"requires\" "
                 "value=\"quorum\"/></meta_attributes>"
                 "</rsc_defaults><resources>" DATABASE "</resources></configuration></cib>",
                 machines, 2, NULL, 0);
    FOUND(CIB("", PROXIES), machines,
          {"fencing", "", "nothing is started", "holdfast configure property stonith-enabled=false"});
    assert_found(CIB("", DATABASE DEVICE), machines, 2, NULL, 0);
    assert_found(CIB(UNFENCED, "<group id='g'><meta_attributes><nvpair name='requires' value='quorum'/>"
                               "</meta_attributes>" DATABASE "</group>"),
                 machines, 2, NULL, 0);
    FOUND(CIB(UNFENCED, DATABASE DEVICE), machines,
          {"fencing", "", "it fences nobody", "holdfast configure property stonith-enabled=true"});
}

static void test_services(void **state)
{
    const struct check_machine machines[] = {{.name = "a", .facts = "unit\thaproxy\tproxy\tocf\n"},
                                             {.name = "b", .facts = "unit\thaproxy\tproxy\tocf\n"}},
                               own[] = {{.name = "a", .facts = "unit\thaproxy\tproxy\tsystemd\n"}},
                               ours[] = {{.name = "a", .facts = "unit\thaproxy\tproxy\tholdfast\n"}};

    FOUND(CIB("", ""), ours,
          {"service", "a", "until the cluster replaces it", "systemctl disable --now haproxy"});
    FOUND(CIB("", ""), machines, {"service", "a, b", "(proxy)", "systemctl disable --now haproxy"});
    FOUND(CIB("", ""), own, {"service", "a", "(proxy)", "systemctl disable haproxy"});
}

static void test_files(void **state)
{
    const struct check_machine three[] = {{.name = "a", .facts = "file\t/x\t11\t100\n"},
                                          {.name = "b", .facts = "file\t/x\t22\t300\n"},
                                          {.name = "c", .facts = "file\t/x\t11\t200\n"}},
                               two[] = {{.name = "a", .facts = "file\t/x\t11\t100\n"},
                                        {.name = "b", .facts = "file\t/x\t22\t300\n"}},
                               missing[] = {{.name = "a", .facts = "file\t/x\t-\t0\n"},
                                            {.name = "b", .facts = "file\t/x\t22\t300\n"}},
                               none[] = {{.name = "a", .facts = "file\t/x\t-\t0\n"},
                                         {.name = "b", .facts = "file\t/x\t-\t0\n"}},
                               key[] = {{.name = "a", .facts = "file\t/etc/corosync/corosync.conf\t1\t1\n"},
                                        {.name = "b", .facts = "file\t/etc/corosync/corosync.conf\t2\t2\n"}};

    FOUND(NULL, three, {"file", "b", "/x is not the same as on c", "scp -p root@c:/x /x"});
    FOUND(NULL, two, {"file", "a", "/x is not the same as on b", "scp -p root@b:/x /x"});
    FOUND(NULL, missing, {"file", "a", "/x is missing", "scp -p root@b:/x /x"});
    FOUND(NULL, key,
          {"file", "a", "corosync.conf",
           "scp -p root@b:/etc/corosync/corosync.conf /etc/corosync/corosync.conf && holdfast corosync "
           "reload"});
    assert_found(NULL, none, 2, NULL, 0);
}

/* A resource that is banned from a node needs no files there, and does not conflict with a service there. */
static void test_barred(void **state)
{
    const struct check_machine machines[] = {
        {.name = "a", .facts = "file\t/x\t-\t0\tdb\nunit\tpostgresql\tdb\tocf\n"},
        {.name = "b", .facts = "file\t/x\t1\t1\tdb\n"}};
    static const char barred[] = "<cib><configuration><crm_config/><resources>" DATABASE
                                 "</resources><constraints><rsc_location id=\"l\" rsc=\"db\" "
                                 "node=\"a\" score=\"-INFINITY\"/></constraints></configuration></cib>";

    FOUND(CIB("", ""), machines, {"service", "a", "postgresql", NULL}, {"file", "a", "missing", NULL});
    FOUND(barred, machines, {"fencing", "", "nothing is started", NULL});
}

static void test_links(void **state)
{
    const struct check_machine machines[] = {
        {.name = "a", .facts = "link\t0\teth0\t9000\tyes\nlink\t1\teth1\t9000\tyes\n"},
        {.name = "b", .facts = "link\t0\teno1\t1500\tno\nlink\t1\teno2\t9000\tyes\n"}};

    FOUND(NULL, machines, {"multicast", "b", "eno1", "ip link set dev eno1 multicast on"},
          {"mtu", "a", "eth0 has an MTU of 9000, and b one of 1500", "ip link set dev eth0 mtu 1500"});
}

static void test_clocks(void **state)
{
    const struct check_machine apart[] = {{.name = "a", .facts = "clock\t1700000004300\n"},
                                          {.name = "b", .facts = "clock\t1700000001000\n"}},
                               close[] = {{.name = "a", .facts = "clock\t1700000001400\n"},
                                          {.name = "b", .facts = "clock\t1700000001000\ntimekeeper\tyes\n"}};

    FOUND(NULL, apart, {"clock", "b", "3.3 s behind that of a", ""});
    assert_found(NULL, close, 2, NULL, 0);
}

/* The command is typed on the node that lacks the package, which may run another distribution. */
static void test_package_managers(void **state)
{
    const struct check_machine machines[] = {
        {.name = "a", .facts = "timekeeper\tno\npackage-manager\tzypper\n"},
        {.name = "b", .facts = "timekeeper\tno\npackage-manager\t\n"},
        {.name = "c", .facts = "timekeeper\tno\n"}};

    FOUND(NULL, machines, {"clock", "a", "clock", "zypper install chrony"}, {"clock", "b", "clock", ""},
          {"clock", "c", "clock", "apt install chrony"});
}

static void test_versions(void **state)
{
    const struct check_machine machines[] = {{.name = "a", .facts = "version\t1.0\n"},
                                             {.name = "b", .facts = NULL},
                                             {.name = "c", .facts = "version\t1.1\n"}};
    const struct check_machine misnamed[] = {{.name = "a", .facts = "version\t0.1.0\n"},
                                             {.name = "b", .facts = "version\t0.3.0\n"}};

    FOUND(NULL, machines, {"version", "", "1.0 on a, 1.1 on c", ""});
    FOUND(NULL, misnamed, {"version", "", "0.2.0 on a, 0.3.0 on b", ""});
}

/* Findings are sorted by severity, and informational ones do not make a cluster unready. */
static void test_order(void **state)
{
    const struct check_machine machines[] = {
        {.name = "a",
         .facts = "haproxy\t/h\tno frontend\nfirewall\tVRRP\tnft x\nguard\tguard.conf:3: what is "
                  "that\nunit\tnginx\tweb\n"}};
    const struct check_machine harmless[] = {{.name = "a", .facts = "timekeeper\tno\n"}};
    struct check_input input = {.machines = harmless, .count = 1};
    struct check_findings findings = check_judge(&input);

    assert_int_equal(1, findings.count);
    assert_true(check_is_ready(&findings));
    check_findings_clear(&findings);
    FOUND(CIB("", ""), machines, {"guard", "a", "guard.conf:3", ""},
          {"service", "a", "nginx", "systemctl disable --now nginx"},
          {"firewall", "a", "drops VRRP", "nft x"}, {"haproxy", "a", "/h: no frontend", ""});
}

#define BESIDE_VIP(ID, HOOK)                                                                                 \
    "<cib><configuration><resources><clone id='v-clone'><meta_attributes id='m'><nvpair id='p' "             \
    "name='promotable' value='true'/></meta_attributes><primitive id='v' class='ocf' provider='holdfast' "   \
    "type='VIP'><instance_attributes id='i'>" HOOK "</instance_attributes></primitive></clone>"              \
    "<primitive id='" ID "' class='ocf' provider='holdfast' type='command'><instance_attributes id='j'>"     \
    "<nvpair id='s' name='start' value=\"say 'up'\"/><nvpair id='t' name='stop' value='down'/>"              \
    "</instance_attributes></primitive>" DEVICE "</resources><constraints><rsc_colocation id='c' "           \
    "score='INFINITY' rsc='" ID "' with-rsc='v-clone' with-rsc-role='Promoted'/></constraints>"              \
    "</configuration></cib>"
#define DELETION                                                                                             \
    "holdfast --wait resource param v-notify set stop true && "                                              \
    "holdfast --wait --force configure delete v-notify"

static void test_commands_beside_a_vip(void **state)
{
    const struct check_machine machines[] = {{.name = "a", .facts = ""}};

    FOUND(BESIDE_VIP("v-notify", ""), machines,
          {"hooks", "", "v-notify runs commands where the VIP v is.",
           DELETION " && holdfast resource param v set notify_master 'say '\\''up'\\''' && "
                    "holdfast resource param v set notify_backup 'down'"});
    FOUND(BESIDE_VIP("v-notify", "<nvpair id='h' name='notify' value='x'/>"), machines,
          {"hooks", "", "although the VIP has hooks", DELETION});
    assert_found(BESIDE_VIP("own-script", ""), machines, 1, NULL, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rules_that_drop),
        cmocka_unit_test(test_rules_that_let_in),
        cmocka_unit_test(test_rules_that_are_not_understood),
        cmocka_unit_test(test_whose_command),
        cmocka_unit_test(test_nothing),
        cmocka_unit_test(test_fencing),
        cmocka_unit_test(test_services),
        cmocka_unit_test(test_files),
        cmocka_unit_test(test_barred),
        cmocka_unit_test(test_links),
        cmocka_unit_test(test_clocks),
        cmocka_unit_test(test_package_managers),
        cmocka_unit_test(test_versions),
        cmocka_unit_test(test_order),
        cmocka_unit_test(test_commands_beside_a_vip),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
