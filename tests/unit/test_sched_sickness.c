/* test_sched_sickness.c - only a ban keeps a VIP away from the node that could serve it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <libxml/parser.h>

#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/buf.h"
#include "lib/xml.h"

#define WITH(rsc, other, score)                                                                              \
    "<rsc_colocation id='" rsc "-" other "' score='" score "' rsc='" rsc "-clone' rsc-role='Promoted' "      \
    "with-rsc='" other "-clone' with-rsc-role='Promoted'/>"
#define WITH_PROXY(rsc)                                                                                      \
    "<rsc_colocation id='" rsc "-proxy' score='1000' rsc='" rsc "-clone' rsc-role='Promoted' "               \
    "with-rsc='proxy-clone'/>"
#define FOLLOWS_A(rsc)                                                                                       \
    "<rsc_colocation id='" rsc "-a' score='INFINITY' rsc='" rsc "' with-rsc='a-clone' "                      \
    "with-rsc-role='Promoted'/>"
#define AVOIDS_N2(attributes, score) "<rsc_location id='l' node='n2' score='" score "' " attributes "/>"

/* The VIP a is on n1, and the proxy runs on both nodes. */
struct cluster {
    const char *constraints;
    int owner_of_b;
    const char *n1_says, *n2_says; /* an attribute, as NAME='...' VALUE='...', or NULL */
};

static const char proxy_is_down[] = "name='" HISTORY_CONDITION "proxy' value='down 0 0 0 0 0'";
static const char b_has_fault[] = "name='" HISTORY_UNFIT "b' value='poor x'";

static void add_history(struct hf_buf *xml, const char *id, const char *type, const char *task)
{
    hf_buf_printf(xml,
                  "<lrm_resource id='%s' class='ocf' provider='holdfast' type='%s'>"
                  "<lrm_rsc_op id='%s_last_0' operation_key='%s_%s_0' operation='%s' call-id='1' "
                  "transition-key='1:1:0:00000000-0000-0000-0000-000000000000' "
                  "rc-code='0' op-status='0' interval='0' lock-term='%d'/></lrm_resource>",
                  id, type, id, id, task, task, strcmp(task, "promote") == 0);
}

static void add_node(struct hf_buf *xml, int number, struct cluster cluster)
{
    const char *says = number == 1 ? cluster.n1_says : cluster.n2_says;

    hf_buf_printf(xml,
                  "<node_state id='%d' uname='n%d' in_ccm='true' crmd='online' join='member' "
                  "expected='member'><transient_attributes><instance_attributes id='t%d'>"
                  "<nvpair id='master-a' name='master-a' value='1000'/>"
                  "<nvpair id='master-b' name='master-b' value='1000'/>",
                  number, number, number);
    if (says != NULL)
        hf_buf_printf(xml, "<nvpair id='said' %s/>", says);
    hf_buf_puts(xml, "</instance_attributes></transient_attributes><lrm><lrm_resources>");
    add_history(xml, "a", "VIP", number == 1 ? "promote" : "start");
    add_history(xml, "b", "VIP", number == cluster.owner_of_b ? "promote" : "start");
    add_history(xml, "proxy", "haproxy", "start");
    add_history(xml, "shop", "Dummy", number == 1 ? "start" : "stop");
    add_history(xml, "idle", "Dummy", "stop");
    hf_buf_puts(xml, "</lrm_resources></lrm></node_state>");
}

static xmlDoc *make_cib(struct cluster cluster)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};

    hf_buf_puts(&xml, "<cib have-quorum='1' dc-uuid='1'><configuration><crm_config>"
                      "<cluster_property_set id='o'><nvpair id='s' name='stonith-enabled' value='false'/>"
                      "</cluster_property_set></crm_config>"
                      "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes><resources>");
    for (const char *id = "ab"; *id != '\0'; id++)
        hf_buf_printf(&xml,
                      "<clone id='%c-clone'><meta_attributes id='m%c'>"
                      "<nvpair id='p%c' name='promotable' value='true'/></meta_attributes>"
                      "<primitive id='%c' class='ocf' provider='holdfast' type='VIP'/></clone>",
                      *id, *id, *id, *id);
    hf_buf_printf(
        &xml,
        "<clone id='proxy-clone'><primitive id='proxy' class='ocf' provider='holdfast' "
        "type='haproxy'/></clone><primitive id='shop' class='ocf' provider='holdfast' type='Dummy'/>"
        "<primitive id='idle' class='ocf' provider='holdfast' type='Dummy'><meta_attributes id='m'>"
        "<nvpair id='r' name='target-role' value='Stopped'/></meta_attributes></primitive>"
        "</resources><constraints>%s</constraints></configuration><status>",
        cluster.constraints);
    add_node(&xml, 1, cluster);
    add_node(&xml, 2, cluster);
    hf_buf_puts(&xml, "</status></cib>");
    return xmlReadMemory(hf_buf_text(&xml), (int)xml.length, NULL, NULL, 0);
}

static void expect_owners(const char *of_a, const char *of_b, struct cluster cluster)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib(cluster);
    const struct sched_promotion *list;
    struct sched_output *output;
    int count, promoted = 0;

    assert_null(sched_run(cib, &(struct sched_input){.now = 1, .probes_first = true}, &output));
    list = sched_promotions(output, &count);
    for (int i = 0; i < count; i++) {
        if (list[i].promoted)
            assert_string_equal(list[i].node, strcmp(list[i].resource, "a") == 0 ? of_a : of_b);
        promoted += list[i].promoted;
    }
    assert_int_equal(promoted, 2);
    sched_output_free(output);
}

static void vips_that_prefer_to_be_apart_share_the_healthy_node(void **state)
{
    const char *apart = WITH_PROXY("a") WITH_PROXY("b") WITH("b", "a", "-5000");

    expect_owners("n1", "n2", (struct cluster){apart, 1, NULL, NULL});
    expect_owners("n2", "n2", (struct cluster){apart, 2, proxy_is_down, NULL});
}

static void a_proxy_that_fails_only_its_check_is_better_than_none(void **state)
{
#define PROXY_SAYS(value) "name='" HISTORY_CONDITION "proxy' value='" value "'"
    static const char lacks_nothing[] = PROXY_SAYS("down 0 0 0 0 0 2 0 0 0 0 0 1");
    static const char lacks_backend[] = PROXY_SAYS("down 4 4 0 0 0 2 0 0 0 0 0 1");
    static const char lacks_all[] = PROXY_SAYS("down 8 8 0 0 0 2 1 0 0 0 0 1");

    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, proxy_is_down, lacks_nothing});
    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, proxy_is_down, lacks_backend});
    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_all, lacks_nothing});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, proxy_is_down, lacks_all});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_backend, lacks_backend});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_backend, proxy_is_down});
}

static void a_negative_preference_is_not_a_ban(void **state)
{
    static const char *const preferences[] = {
        WITH_PROXY("a") AVOIDS_N2("rsc='a-clone' role='Promoted'", "-5000"),
        WITH_PROXY("a") AVOIDS_N2("rsc='a-clone'", "-5000"),
        WITH_PROXY("a") AVOIDS_N2("rsc='proxy-clone'", "-5000"),
        WITH_PROXY("a") AVOIDS_N2("rsc='shop'", "-5000") FOLLOWS_A("shop"),
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(preferences); i++) {
        expect_owners("n1", "n1", (struct cluster){preferences[i], 1, NULL, NULL});
        expect_owners("n2", "n1", (struct cluster){preferences[i], 1, proxy_is_down, NULL});
    }
}

static void a_ban_keeps_a_vip_on_a_sick_node(void **state)
{
    const char *ban = WITH_PROXY("a") AVOIDS_N2("rsc='a-clone' role='Promoted'", "-INFINITY");

    expect_owners("n1", "n1", (struct cluster){ban, 1, proxy_is_down, NULL});
}

static void a_dead_proxy_is_no_better_than_one_without_servers(void **state)
{
    const char *fails_check = "name='" HISTORY_CONDITION "proxy' value='down 4 4 0 0 0'";

    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, fails_check, proxy_is_down});
    expect_owners(
        "n1", "n1",
        (struct cluster){WITH_PROXY("a") AVOIDS_N2("rsc='proxy-clone'", "-INFINITY"), 1, fails_check, NULL});
}

/* Adds a failed monitor to a resource's history on a node, with on-fail set for all operations. */
static void add_failure(xmlDoc *cib, const char *id, const char *node, const char *code, const char *on_fail)
{
    xmlNode *root = xmlDocGetRootElement(cib);
    xmlNode *state = hf_xml_child_by_id(hf_xml_child(root, "status"), "node_state", node + 1);
    xmlNode *history =
        hf_xml_child_by_id(hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource", id);
    HF_CLEANUP(hf_freep)
    char *op =
        hf_asprintf("<lrm_rsc_op id='%s_last_failure_0' operation_key='%s_monitor_5000' operation='monitor' "
                    "call-id='2' transition-key='2:1:0:00000000-0000-0000-0000-000000000000' rc-code='%s' "
                    "op-status='0' interval='5000'/>",
                    id, id, code);
    HF_CLEANUP(hf_freep)
    char *defaults =
        hf_asprintf("<op_defaults><meta_attributes id='d'><nvpair id='f' name='on-fail' value='%s'/>"
                    "</meta_attributes></op_defaults>",
                    on_fail);
    xmlNode *added;

    assert_int_equal(xmlParseInNodeContext(history, op, (int)strlen(op), 0, &added), XML_ERR_OK);
    xmlAddChild(history, added);
    assert_int_equal(xmlParseInNodeContext(root, defaults, (int)strlen(defaults), 0, &added), XML_ERR_OK);
    xmlAddChild(hf_xml_child(root, "configuration"), added);
}

/* Returns how many instances of the proxy the plan stops after one has failed on the node. */
static int count_stops(const char *constraints, const char *node, const char *code, const char *on_fail,
                       int retries)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib((struct cluster){constraints, 1, NULL, NULL});
    const struct sched_change *changes;
    struct sched_output *output;
    int count, stops = 0;

    add_failure(cib, "proxy", node, code, on_fail);
    assert_null(sched_run(cib, &(struct sched_input){.now = 1, .probes_first = true}, &output));
    changes = sched_changes(output, &count);
    for (int i = 0; i < count; i++)
        stops += strcmp(changes[i].what, "Stop") == 0 && strncmp(changes[i].resource, "proxy", 5) == 0;
    sched_barred(output, &count);
    assert_int_equal(count, retries);
    sched_output_free(output);
    return stops;
}

static void a_failure_stops_the_proxy_of_a_vip_only_on_its_node(void **state)
{
    assert_int_equal(count_stops(WITH_PROXY("a"), "n1", "7", "stop", 0), 1);
    assert_int_equal(count_stops(WITH_PROXY("a"), "n2", "1", "stop", 0), 1);
    assert_int_equal(count_stops(WITH_PROXY("a"), "n2", "6", "restart", 1), 1);
    assert_int_equal(count_stops("", "n2", "1", "stop", 0), 2);
    assert_int_equal(count_stops("", "n2", "6", "restart", 1), 2);
}

static void a_tied_vip_takes_the_other_one_along(void **state)
{
    const char *tied = WITH_PROXY("b") WITH("b", "a", "INFINITY");

    expect_owners("n1", "n1", (struct cluster){tied, 1, NULL, NULL});
    expect_owners("n2", "n2", (struct cluster){tied, 1, proxy_is_down, NULL});
    expect_owners("n2", "n2", (struct cluster){tied, 1, b_has_fault, NULL});
}

static void the_ban_of_a_stopped_service_moves_nothing(void **state)
{
    const char *ban = FOLLOWS_A("idle") "<rsc_location id='l' rsc='idle' node='n1' score='-INFINITY'/>";

    expect_owners("n1", "n1", (struct cluster){ban, 1, NULL, NULL});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(vips_that_prefer_to_be_apart_share_the_healthy_node),
        cmocka_unit_test(a_proxy_that_fails_only_its_check_is_better_than_none),
        cmocka_unit_test(a_negative_preference_is_not_a_ban),
        cmocka_unit_test(a_ban_keeps_a_vip_on_a_sick_node),
        cmocka_unit_test(a_dead_proxy_is_no_better_than_one_without_servers),
        cmocka_unit_test(a_failure_stops_the_proxy_of_a_vip_only_on_its_node),
        cmocka_unit_test(a_tied_vip_takes_the_other_one_along),
        cmocka_unit_test(the_ban_of_a_stopped_service_moves_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
