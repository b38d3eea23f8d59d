/* test_cli_check.c - how `holdfast check' reads firewall rules, and finds commands that should be hooks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "lib/firewall.h"
#include "cli/check/commands.h"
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

/* --- commands that follow a VIP --- */

#define BESIDE_VIP(ID, HOOK)                                                                                 \
    "<cib><configuration><resources><clone id='v-clone'><meta_attributes id='m'><nvpair id='p' "             \
    "name='promotable' value='true'/></meta_attributes><primitive id='v' class='ocf' provider='holdfast' "   \
    "type='VIP'><instance_attributes id='i'>" HOOK "</instance_attributes></primitive></clone>"              \
    "<primitive id='" ID "' class='ocf' provider='holdfast' type='command'><instance_attributes id='j'>"     \
    "<nvpair id='s' name='start' value=\"say 'up'\"/><nvpair id='t' name='stop' value='down'/>"              \
    "</instance_attributes></primitive></resources><constraints><rsc_colocation id='c' "                     \
    "score='INFINITY' rsc='" ID "' with-rsc='v-clone' with-rsc-role='Promoted'/></constraints>"              \
    "</configuration></cib>"
#define DELETION                                                                                             \
    "holdfast --wait resource param v-notify set stop true && "                                              \
    "holdfast --wait --force configure delete v-notify"

static void assert_conversion(const char *cib, const char *remedy)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(findings_clear) struct findings findings = {0};

    assert_null(hf_xml_parse(cib, strlen(cib), "test", &document));
    check_commands_beside_vips(document, &findings);
    assert_int_equal(VERDICT_HEALTHY, findings_verdict(&findings));
    assert_string_equal(remedy, findings.count > 0 ? findings.item[0].remedy : "");
}

static void test_commands_beside_a_vip(void **state)
{
    assert_conversion(BESIDE_VIP("v-notify", ""),
                      DELETION " && holdfast resource param v set notify_master 'say '\\''up'\\''' && "
                               "holdfast resource param v set notify_backup 'down'");
    assert_conversion(BESIDE_VIP("v-notify", "<nvpair id='h' name='notify' value='x'/>"), DELETION);
    assert_conversion(BESIDE_VIP("own-script", ""), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rules_that_drop),
        cmocka_unit_test(test_rules_that_let_in),
        cmocka_unit_test(test_rules_that_are_not_understood),
        cmocka_unit_test(test_whose_command),
        cmocka_unit_test(test_commands_beside_a_vip),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
