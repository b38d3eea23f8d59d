/* test_status_report.c - the parts of the report that depend on the local daemons, and the order of findings.
 * tests/status/verdicts.sh covers what follows from the CIB alone. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <string.h>

#include "cli/simulate/outage.h"
#include "cli/simulate/simulate_change.h"
#include "lib/xml.h"
#include "proto/guard/client.h"
#include "status/report.h"
#include "status/timing.h"

#define ONLINE "in_ccm='true' crmd='online' join='member' expected='member'"
#define OFFLINE "in_ccm='false' crmd='offline' join='down' expected='down'"
#define MEMBER(id, version) "<member id='" id "' name='n" id "' version='" version "'/>"

static xmlDoc *parse(const char *text)
{
    return xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
}

static void assert_report(const char *expected, bool quorum, const char *peer, const char *members,
                          const struct guard_status *guard)
{
    HF_CLEANUP(hf_freep) char *node_text = hf_asprintf("<node name='n1'>%s</node>", members);
    HF_CLEANUP(hf_freep)
    char *cib_text = hf_asprintf(
        "<cib have-quorum='%d'><configuration><nodes><node id='1' uname='n1'/><node id='2' uname='n2'/>"
        "</nodes></configuration><status><node_state id='1' uname='n1' " ONLINE "/>"
        "<node_state id='2' uname='n2' %s/></status></cib>",
        quorum, peer);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = parse(cib_text), *node = parse(node_text);
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf actual = {0};
    struct status_input input = {.cib = cib, .now = 1, .node = xmlDocGetRootElement(node), .guard = guard};

    assert_null(status_report_build(&input, &report));
    hf_buf_puts(&actual, verdict_name(report->verdict));
    for (size_t i = 0; i < report->findings.count; i++)
        hf_buf_printf(&actual, " %s", finding_code_name(report->findings.item[i].code));
    assert_string_equal(hf_buf_text(&actual), expected);
}

static void test_members(void **state)
{
    assert_report("healthy", true, ONLINE, MEMBER("1", "0.3.0") MEMBER("2", "0.3.0"), NULL);
    assert_report("healthy mixed-versions", true, ONLINE, MEMBER("1", "0.3.0") MEMBER("2", "0.2.0"), NULL);
    assert_report("degraded daemon-not-running", true, ONLINE, MEMBER("1", "0.3.0"), NULL);
}

static void test_a_node_that_left_with_its_resources(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *node = parse("<node name='n1' unreachable='2'/>");
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *cib = parse("<cib have-quorum='1'><configuration><nodes><node id='1' uname='n1'/>"
                        "<node id='2' uname='n2'/></nodes><resources>"
                        "<primitive id='r' class='lsb' type='r'/></resources></configuration><status>"
                        "<node_state id='1' uname='n1' " ONLINE "/><node_state id='2' uname='n2' " ONLINE ">"
                        "<lrm id='2'><lrm_resources><lrm_resource id='r' class='lsb' type='r'>"
                        "<lrm_rsc_op id='r_last_0' operation_key='r_start_0' operation='start' call-id='1' "
                        "rc-code='0' op-status='0' interval='0'/></lrm_resource></lrm_resources></lrm>"
                        "<transient_attributes id='2'><instance_attributes id='s'>"
                        "<nvpair id='m' name='maintenance' value='true'/>"
                        "<nvpair id='l' name='left-alone' value='true'/>"
                        "</instance_attributes></transient_attributes></node_state></status></cib>");
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    struct status_input input = {.cib = cib, .now = 1, .node = xmlDocGetRootElement(node)};

    assert_null(status_report_build(&input, &report));
    assert_int_equal(report->n_online, 1);
    assert_non_null(findings_find(&report->findings, FINDING_NODE_OFFLINE, "n2", "n2"));
    assert_non_null(findings_find(&report->findings, FINDING_RESOURCE_WAITING, "r", "n2"));
    assert_int_equal(report->verdict, VERDICT_DOWN);
}

static void test_a_member_that_does_not_answer_a_check(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *cib = parse("<cib have-quorum='1'><configuration><nodes><node id='1' uname='n1'/></nodes>"
                        "</configuration><status><node_state id='1' uname='n1' " ONLINE "/></status></cib>");
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    const struct status_fresh_facts silence = {.node = "n1"};
    struct status_input input = {.cib = cib, .now = 1, .fresh = &silence, .fresh_count = 1};

    assert_null(status_report_build(&input, &report));
    assert_int_equal(report->verdict, VERDICT_DEGRADED);
    assert_non_null(findings_find(&report->findings, FINDING_OBSERVATION_FAILED, "holdfastd", "n1"));
}

static void test_only_a_majority_proves_that_another_node_has_quorum(void **state)
{
    struct guard_lock lock = {.want.lock = "cluster", .holder = "n2"};
    struct guard_status guard = {
        .locks = &lock, .lock_count = 1, .server_count = 3, .servers = {{.up = true}, {.up = true}}};

    assert_report("degraded quorum-elsewhere node-offline", false, OFFLINE, "", &guard);
    guard.servers[1].up = false;
    assert_report("down no-quorum node-offline", false, OFFLINE, "", &guard);
    assert_report("down no-quorum node-offline", false, OFFLINE, "", NULL);
}

static void test_the_hint_quotes_a_server_that_grants_nothing(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = parse("<cib have-quorum='0'><configuration/><status/></cib>");
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    struct guard_status guard = {.server_count = 1, .servers = {{.up = true, .reason = "it is new"}}};
    struct status_input input = {.cib = cib, .now = 1, .guard = &guard};

    assert_null(status_report_build(&input, &report));
    assert_int_equal(report->findings.item[0].code, FINDING_NO_QUORUM);
    assert_non_null(strstr(report->findings.item[0].remedy, "it is new"));
}

/* The node publishes 0 until it has seen the change that disables fencing. */
static void test_an_unused_watchdog_will_cover_long_stops(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *with = parse("<node_state watchdog-ms='0'/>");
    struct status_timing unused = status_timing_read(xmlDocGetRootElement(with));
    struct status_timing none = status_timing_read(NULL);

    assert_int_equal(status_timing_stop_hold(&unused, 70000), 0);
    assert_true(status_timing_stop_hold(&none, 70000) > 70000);
}

static void test_standby_stops_a_resource_without_history(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *cib =
        parse("<cib have-quorum='1'><configuration><crm_config><cluster_property_set id='o'>"
              "<nvpair id='f' name='stonith-enabled' value='false'/></cluster_property_set></crm_config>"
              "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes>"
              "<resources><primitive id='r' class='lsb' type='r'/></resources></configuration>"
              "<status><node_state id='1' uname='n1' " ONLINE "/><node_state id='2' uname='n2' " ONLINE
              "/></status></cib>");
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    HF_CLEANUP(hf_freep) char *stopped = NULL;
    const char *nodes[] = {"n1", "n2"};
    const struct simulate_changes one = {.node_standby = {nodes, 1}}, both = {.node_standby = {nodes, 2}};
    struct status_input input = {.cib = cib, .now = 1};

    assert_null(status_report_build(&input, &report));
    assert_null(outage_stopped_by(report, &one));
    stopped = outage_stopped_by(report, &both);
    assert_non_null(stopped);
    assert_string_equal(stopped, "r");
}

static void test_order_and_duplicates(void **state)
{
    HF_CLEANUP(findings_clear) struct findings list = {0};

    findings_add(&list, FINDING_NODE_OFFLINE, SEVERITY_DEGRADED, "b", "b", "less severe");
    findings_add(&list, FINDING_VIP_NOT_SERVED, SEVERITY_DOWN, "vip", NULL, "consequence")->cause =
        FINDING_RESOURCE_STOPPED;
    findings_add(&list, FINDING_RESOURCE_STOPPED, SEVERITY_INFO, "db", NULL, "duplicate");
    findings_add(&list, FINDING_RESOURCE_STOPPED, SEVERITY_DOWN, "db", NULL, "cause");
    findings_sort(&list);
    assert_int_equal(list.count, 3);
    assert_string_equal(list.item[0].message, "cause");
    assert_string_equal(list.item[1].message, "consequence");
    assert_string_equal(list.item[2].message, "less severe");
}

static void test_a_message_is_one_line_without_secrets(void **state)
{
    HF_CLEANUP(findings_clear) struct findings list = {0};
    struct finding *finding = findings_add(&list, FINDING_NODE_PROBLEM, SEVERITY_INFO, "", NULL, "a\nb");

    finding_append(finding, ": password=hunter2");
    assert_string_equal(finding->message, "a?b: password=******");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_members),
        cmocka_unit_test(test_a_node_that_left_with_its_resources),
        cmocka_unit_test(test_a_member_that_does_not_answer_a_check),
        cmocka_unit_test(test_only_a_majority_proves_that_another_node_has_quorum),
        cmocka_unit_test(test_the_hint_quotes_a_server_that_grants_nothing),
        cmocka_unit_test(test_an_unused_watchdog_will_cover_long_stops),
        cmocka_unit_test(test_standby_stops_a_resource_without_history),
        cmocka_unit_test(test_order_and_duplicates),
        cmocka_unit_test(test_a_message_is_one_line_without_secrets),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
