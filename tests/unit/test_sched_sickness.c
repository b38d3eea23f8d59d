/* test_sched_sickness.c - only a ban keeps a VIP away from the node that could serve it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <libxml/parser.h>

#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "daemon/sched/services.h"
#include "lib/buf.h"
#include "lib/xml.h"
#include "proto/facts/facts.h"
#include "proto/phrases.h"

#define WITH(rsc, other, score)                                                                              \
    "<rsc_colocation id='" rsc "-" other "' score='" score "' rsc='" rsc "-clone' rsc-role='Promoted' "      \
    "with-rsc='" other "-clone' with-rsc-role='Promoted'/>"
#define WITH_PROXY(rsc)                                                                                      \
    "<rsc_colocation id='" rsc "-proxy' score='1000' rsc='" rsc "-clone' rsc-role='Promoted' "               \
    "with-rsc='proxy-clone'/>"
#define FOLLOWS_A(rsc)                                                                                       \
    "<rsc_colocation id='" rsc "-a' score='INFINITY' rsc='" rsc "' with-rsc='a-clone' "                      \
    "with-rsc-role='Promoted'/>"
#define B_WITH_SHOP(score)                                                                                   \
    "<rsc_colocation id='b-shop' score='" score "' rsc='b-clone' rsc-role='Promoted' with-rsc='shop'/>"
#define SHOP_WITH_B(score)                                                                                   \
    "<rsc_colocation id='shop-b' score='" score "' rsc='shop' with-rsc='b-clone' with-rsc-role='Promoted'/>"
#define AVOIDS_N2(attributes, score) "<rsc_location id='l' node='n2' score='" score "' " attributes "/>"

/* The VIP a is on n1, and the proxy runs on both nodes. */
struct cluster {
    const char *constraints;
    int owner_of_b;
    const char *n1_says, *n2_says; /* an attribute, as NAME='...' VALUE='...', or NULL */
};

static const char proxy_is_down[] = "name='" HISTORY_CONDITION "proxy' value='down 0 0 0 0 0'";
static const char a_has_fault[] = "name='" HISTORY_UNFIT "a' value='poor x" WORDS_TRACKED_DOWN "'";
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

/* Returns how many resources the plan takes out of service. */
static int expect_owners_in(const xmlDoc *cib, const char *of_a, const char *of_b)
{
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
    sched_outages(output, &count);
    sched_output_free(output);
    return count;
}

static int expect_owners(const char *of_a, const char *of_b, struct cluster cluster)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib(cluster);

    return expect_owners_in(cib, of_a, of_b);
}

static void add_xml(xmlNode *parent, const char *text)
{
    xmlNode *added;

    assert_int_equal(xmlParseInNodeContext(parent, text, (int)strlen(text), 0, &added), XML_ERR_OK);
    xmlAddChild(parent, added);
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
    static const char only_passes[] = PROXY_SAYS("up 8 8 0 0 0 2 1 0 0 0 0 0");
    static const char may_lack_all[] = PROXY_SAYS("down 0 8 0 0 0 2 0 0 0 0 0 1");

    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, only_passes, lacks_nothing});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_nothing, only_passes});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, only_passes, may_lack_all});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, only_passes, lacks_all});
    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, proxy_is_down, lacks_nothing});
    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, proxy_is_down, lacks_backend});
    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_all, lacks_nothing});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, proxy_is_down, lacks_all});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_backend, lacks_backend});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, lacks_backend, proxy_is_down});
}

static void a_proxy_that_only_redirects_is_worse_than_one_with_a_backend(void **state)
{
    static const char redirects[] = PROXY_SAYS("up 0 0 0 0 0 0 0 0 0 0 0 0");
    static const char forwards[] = PROXY_SAYS("up 0 0 0 0 0 1 0 0 0 0 0 0");

    expect_owners("n2", "n1", (struct cluster){WITH_PROXY("a"), 1, redirects, forwards});
    expect_owners("n1", "n1", (struct cluster){WITH_PROXY("a"), 1, redirects, redirects});
}

static void a_node_with_one_working_proxy_is_better_than_one_with_none(void **state)
{
#define SECOND_SAYS(value) "/><nvpair id='second' name='" HISTORY_CONDITION "second' value='" value "'"
#define SERVERLESS "up 4 4 0 0 0 1 1"
    const char *both = WITH_PROXY("a") "<rsc_colocation id='a-second' score='1000' rsc='a-clone' "
                                       "rsc-role='Promoted' with-rsc='second-clone'/>";
    static const struct {
        const char *n1_says, *n2_says, *owner;
    } cases[] = {
        {PROXY_SAYS(SERVERLESS) SECOND_SAYS(SERVERLESS), PROXY_SAYS("up 0 0 0 0 0 1") SECOND_SAYS("down 0 0"),
         "n2"},
        {PROXY_SAYS("up 0 0 0 0 0 1") SECOND_SAYS("down 0 0"), PROXY_SAYS(SERVERLESS) SECOND_SAYS(SERVERLESS),
         "n1"},
        {PROXY_SAYS("up 0 0 0 0 0 1") SECOND_SAYS("down 0 0"),
         PROXY_SAYS("up 0 0 0 0 0 1") SECOND_SAYS("up 0 0 0 0 0 1"), "n2"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_xml_doc_freep)
        xmlDoc *cib = make_cib((struct cluster){both, 1, cases[i].n1_says, cases[i].n2_says});
        xmlNode *root = xmlDocGetRootElement(cib);
        HF_CLEANUP(hf_buf_free) struct hf_buf history = {0};

        add_xml(hf_xml_child(hf_xml_child(root, "configuration"), "resources"),
                "<clone id='second-clone'><primitive id='second' class='ocf' provider='holdfast' "
                "type='haproxy'/></clone>");
        add_history(&history, "second", "haproxy", "start");
        HF_XML_EACH (node, hf_xml_child(root, "status"), "node_state")
            add_xml(hf_xml_child(hf_xml_child(node, "lrm"), "lrm_resources"), hf_buf_text(&history));
        expect_owners_in(cib, cases[i].owner, "n1");
    }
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

    add_xml(history, op);
    add_xml(hf_xml_child(root, "configuration"), defaults);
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

static void a_service_of_two_vips_takes_both_along(void **state)
{
    const char *both = FOLLOWS_A("shop") SHOP_WITH_B("INFINITY");
    const char *preferred =
        FOLLOWS_A("shop") SHOP_WITH_B("INFINITY") AVOIDS_N2("rsc='b-clone' role='Promoted'", "500");

    assert_int_equal(expect_owners("n1", "n1", (struct cluster){both, 1, NULL, NULL}), 0);
    assert_int_equal(expect_owners("n2", "n2", (struct cluster){both, 1, b_has_fault, NULL}), 0);
    assert_int_equal(expect_owners("n2", "n2", (struct cluster){both, 2, b_has_fault, NULL}), 0);
    assert_int_equal(expect_owners("n1", "n1", (struct cluster){both, 1, b_has_fault, b_has_fault}), 0);
    assert_int_equal(expect_owners("n1", "n1", (struct cluster){preferred, 1, NULL, NULL}), 0);
}

static void a_move_of_either_vip_takes_the_other_one_along(void **state)
{
    const char *both = FOLLOWS_A("shop") SHOP_WITH_B("INFINITY");

    expect_owners("n2", "n2", (struct cluster){both, 1, NULL, "name='" HISTORY_PLACED "a' value='1.1'"});
    expect_owners("n2", "n2", (struct cluster){both, 1, NULL, "name='" HISTORY_PLACED "b' value='1.1'"});
}

static void a_service_makes_way_for_a_vip_that_it_must_avoid(void **state)
{
    const char *apart = FOLLOWS_A("shop") SHOP_WITH_B("-INFINITY");

    assert_int_equal(expect_owners("n1", "n2", (struct cluster){apart, 2, NULL, NULL}), 0);
    assert_int_equal(expect_owners("n2", "n1", (struct cluster){apart, 2, NULL, b_has_fault}), 0);
}

static void a_vip_takes_along_the_service_that_it_must_be_with(void **state)
{
    const char *chain = FOLLOWS_A("shop") B_WITH_SHOP("INFINITY");

    expect_owners("n1", "n1", (struct cluster){chain, 1, NULL, NULL});
    expect_owners("n2", "n2", (struct cluster){chain, 1, b_has_fault, NULL});
    expect_owners("n1", "n1", (struct cluster){chain, 1, b_has_fault, b_has_fault});
}

static void a_vip_takes_along_a_service_that_it_follows(void **state)
{
    static const char *const ties[] = {B_WITH_SHOP("INFINITY") WITH_PROXY("b"),
                                       B_WITH_SHOP("1000") WITH_PROXY("b")};
    const char *banned = B_WITH_SHOP("INFINITY") AVOIDS_N2("rsc='shop'", "-INFINITY");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(ties); i++) {
        assert_int_equal(expect_owners("n1", "n1", (struct cluster){ties[i], 1, NULL, NULL}), 0);
        assert_int_equal(expect_owners("n1", "n2", (struct cluster){ties[i], 1, b_has_fault, NULL}), 0);
        assert_int_equal(expect_owners("n1", "n2", (struct cluster){ties[i], 1, proxy_is_down, NULL}), 0);
        assert_int_equal(expect_owners("n1", "n1", (struct cluster){ties[i], 1, b_has_fault, b_has_fault}),
                         0);
        expect_owners(
            "n1", "n1",
            (struct cluster){ties[i], 1, PROXY_SAYS("up 4 4 0 0 0 1"), PROXY_SAYS("up 0 4 0 0 0 1")});
    }
    assert_int_equal(expect_owners("n1", "n1", (struct cluster){banned, 1, b_has_fault, NULL}), 0);
}

static void a_vip_takes_along_what_its_service_needs(void **state)
{
    const char *needs =
        SHOP_WITH_B("INFINITY") "<rsc_colocation id='need' score='INFINITY' rsc='shop' with-rsc='disk'/>"
                                "<rsc_location id='liked' rsc='disk' node='n1' score='100'/>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib((struct cluster){needs, 1, b_has_fault, NULL});

    add_xml(hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "resources"),
            "<primitive id='disk' class='ocf' provider='holdfast' type='Dummy'/>");
    expect_owners_in(cib, "n1", "n2");
    expect_owners("n1", "n2",
                  (struct cluster){SHOP_WITH_B("INFINITY") B_WITH_SHOP("INFINITY"), 1, b_has_fault, NULL});
}

static void a_preference_does_not_keep_a_vip_from_the_service_that_it_follows(void **state)
{
    const char *apart = B_WITH_SHOP("100") AVOIDS_N2("rsc='b-clone' role='Promoted'", "-500");

    expect_owners("n1", "n2",
                  (struct cluster){apart, 1, "name='fail-count-shop#start_0' value='INFINITY'", NULL});
}

static void a_vip_goes_where_its_service_has_room(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib((struct cluster){FOLLOWS_A("shop"), 1, NULL, NULL});
    xmlNode *config = hf_xml_child(xmlDocGetRootElement(cib), "configuration");

    add_xml(hf_xml_child(hf_xml_child(config, "crm_config"), "cluster_property_set"),
            "<nvpair id='ps' name='placement-strategy' value='utilization'/>");
    add_xml(hf_xml_child_by_id(hf_xml_child(config, "resources"), "primitive", "shop"),
            "<utilization id='need'><nvpair id='need-cpu' name='cpu' value='2'/></utilization>");
    add_xml(hf_xml_child_by_id(hf_xml_child(config, "nodes"), "node", "2"),
            "<utilization id='room'><nvpair id='room-cpu' name='cpu' value='2'/></utilization>");
    assert_int_equal(expect_owners_in(cib, "n2", "n1"), 0);
}

static void a_vip_does_not_push_another_onto_a_sick_node(void **state)
{
    const char *both = WITH_PROXY("a") WITH_PROXY("b") WITH("b", "a", "-INFINITY");
    const char *one = WITH_PROXY("a") WITH("b", "a", "-INFINITY");

    expect_owners("n1", "n2", (struct cluster){both, 2, proxy_is_down, NULL});
    expect_owners("n2", "n1", (struct cluster){one, 2, proxy_is_down, NULL});
}

/* Returns the number of retries that are due after the proxy has failed for good on the node. */
static int count_retries(const char *constraints, const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib((struct cluster){constraints, 1, NULL, NULL});
    struct sched_output *output;
    int count;

    add_failure(cib, "proxy", node, "5", "restart");
    assert_null(sched_run(cib, &(struct sched_input){.now = 1, .probes_first = true}, &output));
    sched_barred(output, &count);
    sched_output_free(output);
    return count;
}

static void a_retry_restarts_no_service_that_works(void **state)
{
    const char *ordered = FOLLOWS_A("shop") "<rsc_order id='first' first='proxy-clone' then='shop'/>";
    const char *optional =
        FOLLOWS_A("shop") "<rsc_order id='first' first='proxy-clone' then='shop' kind='Optional'/>";

    assert_int_equal(count_retries(ordered, "n1"), 0);
    assert_int_equal(count_retries(ordered, "n2"), 1);
    assert_int_equal(count_retries(optional, "n1"), 1);
}

/* Returns why the service could not fail over.  The caller frees the text. */
static char *why_no_spare(const xmlDoc *cib, const char *id)
{
    const struct sched_service *list;
    struct sched_output *output;
    char *text = NULL;
    int count;

    assert_null(
        sched_run(cib, &(struct sched_input){.now = 1, .probes_first = true, .show_scores = true}, &output));
    list = sched_services(output, &count);
    for (int i = 0; i < count; i++)
        if (strcmp(list[i].id, id) == 0 && list[i].no_spare.cause != NULL)
            text = hf_asprintf("%s: %s", list[i].no_spare.on != NULL ? list[i].no_spare.on : id,
                               list[i].no_spare.cause);
    sched_output_free(output);
    assert_non_null(text);
    return text;
}

static void the_present_place_of_a_vip_is_no_reason_against_a_failover(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *apart = make_cib((struct cluster){FOLLOWS_A("shop") SHOP_WITH_B("-INFINITY"), 2, NULL, NULL});
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *grouped =
        make_cib((struct cluster){FOLLOWS_A("shop") AVOIDS_N2("rsc='first'", "-INFINITY"), 1, NULL, NULL});
    xmlNode *resources =
        hf_xml_child(hf_xml_child(xmlDocGetRootElement(grouped), "configuration"), "resources");
    xmlNode *shop = hf_xml_child_by_id(resources, "primitive", "shop");
    HF_CLEANUP(hf_freep) char *of_colocation = why_no_spare(apart, "shop"), *of_group = NULL;

    assert_non_null(strstr(of_colocation, "b-clone"));
    add_xml(resources,
            "<group id='g'><primitive id='first' class='ocf' provider='holdfast' type='Dummy'/></group>");
    xmlUnlinkNode(shop);
    xmlAddChild(hf_xml_child(resources, "group"), shop);
    of_group = why_no_spare(grouped, "shop");
    assert_non_null(strstr(of_group, "first: location constraint l"));
}

static void an_old_failure_does_not_keep_two_vips_from_changing_places(void **state)
{
#define SHOP_FAILED "name='fail-count-shop#start_0' value='INFINITY'"
    static const char *const says[] = {SHOP_FAILED, SHOP_FAILED "/><nvpair id='fault' name='" HISTORY_UNFIT
                                                                "b' value='poor x'"};

    for (int has_fault = 0; has_fault < 2; has_fault++) {
        HF_CLEANUP(hf_xml_doc_freep)
        xmlDoc *cib = make_cib(
            (struct cluster){FOLLOWS_A("shop") WITH("b", "a", "-INFINITY"), 2, NULL, says[has_fault]});
        struct sched_output *output;
        int count;

        assert_null(sched_run(cib, &(struct sched_input){.now = 1, .probes_first = true}, &output));
        sched_barred(output, &count);
        assert_int_equal(count, has_fault);
        sched_output_free(output);
    }
}

static void a_move_chooses_between_nodes_that_lack_different_things(void **state)
{
    const char *tied = FOLLOWS_A("shop") WITH("b", "a", "INFINITY");
    const char *moved =
        "name='" HISTORY_UNFIT "b' value='poor x'/><nvpair id='moved' name='" HISTORY_PLACED "a' value='1.1'";

    expect_owners("n1", "n1", (struct cluster){tied, 1, SHOP_FAILED, b_has_fault});
    expect_owners("n2", "n2", (struct cluster){tied, 1, SHOP_FAILED, moved});
}

static void a_vip_does_not_take_a_working_service_where_its_unit_is_missing(void **state)
{
    static const char *const lacks[] = {"agent-missing&#9;shop&#9;systemd:shop&#9;unit",
                                        "program-missing&#9;shop&#9;/usr/bin/shop",
                                        "boot&#9;shop.service&#9;masked&#9;shop"};
    const char *tied = FOLLOWS_A("shop") WITH("b", "a", "INFINITY");
    const char *preferred = FOLLOWS_A("shop") AVOIDS_N2("rsc='a-clone' role='Promoted'", "5000");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(lacks); i++) {
        HF_CLEANUP(hf_freep)
        char *says = hf_asprintf("name='%s' value='%s'", facts_attribute(FACTS_MACHINE), lacks[i]);

        expect_owners("n1", "n1", (struct cluster){tied, 1, b_has_fault, says});
        expect_owners("n1", "n1", (struct cluster){FOLLOWS_A("shop"), 1, a_has_fault, says});
        expect_owners("n1", "n1", (struct cluster){preferred, 1, NULL, says});
        expect_owners("n2", "n1", (struct cluster){FOLLOWS_A("shop"), 1, SHOP_FAILED, says});
    }
    expect_owners("n2", "n2", (struct cluster){tied, 1, b_has_fault, NULL});
}

static bool has_cycle(const char *constraints)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib((struct cluster){constraints, 1, NULL, NULL});
    struct sched_output *output;
    bool found;

    add_xml(hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "resources"),
            "<group id='g'><primitive id='g1' class='ocf' provider='holdfast' type='Dummy'/>"
            "<primitive id='g2' class='ocf' provider='holdfast' type='Dummy'/></group>");
    assert_null(sched_run(cib, &(struct sched_input){.now = 1}, &output));
    found = sched_order_cycle(output) != NULL;
    sched_output_free(output);
    return found;
}

static void orders_that_contradict_each_other_are_found(void **state)
{
#define ORDER(first, first_action, then, then_action)                                                        \
    "<rsc_order id='" first "-" then "' first='" first "' first-action='" first_action "' then='" then       \
    "' then-action='" then_action "'/>"
#define STARTS(first, then) ORDER(first, "start", then, "start")
    assert_true(
        has_cycle(ORDER("a-clone", "promote", "shop", "start") ORDER("shop", "start", "a-clone", "promote")));
    assert_true(has_cycle(ORDER("a-clone", "promote", "shop", "start") STARTS("shop", "a-clone")));
    assert_true(has_cycle(STARTS("shop", "idle") STARTS("g", "shop") STARTS("idle", "g2")));
    assert_true(has_cycle(STARTS("g2", "shop") STARTS("shop", "g")));
    assert_true(has_cycle(STARTS("g2", "g1")));
    assert_false(has_cycle(STARTS("a-clone", "shop") ORDER("shop", "start", "a-clone", "promote")));
    assert_false(has_cycle(STARTS("g1", "shop") STARTS("shop", "g2")));
    assert_false(
        has_cycle(STARTS("shop", "idle") STARTS("idle", "g") STARTS("shop", "g") STARTS("g1", "g2")));
}

/* --- a comparison with all placements --- */

enum { A_DOWN = 1, B_DOWN = 2, SHOP_DOWN = 4 };

static const char shop_has_failed[] = "name='fail-count-shop#start_0' value='INFINITY'";

static bool is_sick(struct cluster cluster, const char *id, const char *node)
{
    const char *says = strcmp(node, "n1") == 0 ? cluster.n1_says : cluster.n2_says;
    HF_CLEANUP(hf_freep) char *colocation = hf_asprintf("id='%s-proxy'", id);

    return says == proxy_is_down ? strstr(cluster.constraints, colocation) != NULL
                                 : says == b_has_fault && strcmp(id, "b") == 0;
}

/* Returns what the plan leaves down. */
static unsigned find_outages(struct cluster cluster)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib(cluster);
    const struct sched_promotion *list;
    const char *const *stopped;
    struct sched_output *output;
    unsigned down = A_DOWN | B_DOWN;
    int count;

    assert_null(sched_run(cib, &(struct sched_input){.now = 1, .probes_first = true}, &output));
    list = sched_promotions(output, &count);
    for (int i = 0; i < count; i++) {
        bool is_a = strcmp(list[i].resource, "a") == 0;

        if (list[i].promoted && !is_sick(cluster, list[i].resource, list[i].node))
            down &= is_a ? ~A_DOWN : ~B_DOWN;
        if (list[i].promoted && is_a && is_sick(cluster, "shop", list[i].node))
            down |= SHOP_DOWN;
    }
    stopped = sched_outages(output, &count);
    for (int i = 0; i < count; i++)
        down |= strcmp(stopped[i], "shop") == 0 ? SHOP_DOWN : 0;
    sched_output_free(output);
    return down;
}

static void expect_no_better_placement(struct cluster cluster)
{
#define BAN(vip)                                                                                             \
    "<rsc_location id='no-" vip "' rsc='" vip "-clone' role='Promoted' node='n%d' score='-INFINITY'/>"
    unsigned down = find_outages(cluster);

    /* The ban of its service may keep a VIP on a sick node. */
    for (int i = strstr(cluster.constraints, AVOIDS_N2("rsc='shop'", "-INFINITY")) != NULL ? 2 : 0;
         down != 0 && i < 4; i++) {
        HF_CLEANUP(hf_freep)
        char *constraints = hf_asprintf("%s" BAN("a") BAN("b"), cluster.constraints, 1 + i / 2, 1 + i % 2);
        unsigned forced =
            find_outages((struct cluster){constraints, cluster.owner_of_b, cluster.n1_says, cluster.n2_says});

        if (forced != down && (forced & ~down) == 0)
            fail_msg("%u is down instead of %u with %s, b on n%d, n1: %s, n2: %s", down, forced, constraints,
                     cluster.owner_of_b, cluster.n1_says, cluster.n2_says);
    }
}

/* Takes one digit from the number of a case. */
static const char *pick(size_t *number, const char *const choices[], size_t count)
{
    const char *choice = choices[*number % count];

    *number /= count;
    return choice;
}

static void no_other_placement_of_the_vips_serves_more_clients(void **state)
{
#define SHOP_WITH_PROXY "<rsc_colocation id='shop-proxy' score='INFINITY' rsc='shop' with-rsc='proxy-clone'/>"
    static const char *const ties[] = {"",
                                       SHOP_WITH_B("INFINITY"),
                                       SHOP_WITH_B("-INFINITY"),
                                       SHOP_WITH_B("-100"),
                                       B_WITH_SHOP("INFINITY"),
                                       B_WITH_SHOP("-INFINITY"),
                                       B_WITH_SHOP("100"),
                                       WITH("b", "a", "INFINITY"),
                                       WITH("a", "b", "INFINITY"),
                                       WITH("b", "a", "-INFINITY"),
                                       WITH("a", "b", "-INFINITY"),
                                       WITH("b", "a", "5000"),
                                       WITH("a", "b", "-5000"),
                                       SHOP_WITH_B("100"),
                                       B_WITH_SHOP("-100"),
                                       SHOP_WITH_PROXY,

                                       SHOP_WITH_PROXY SHOP_WITH_B("INFINITY"),
                                       SHOP_WITH_PROXY B_WITH_SHOP("INFINITY")};
    static const char *const proxies[] = {"", WITH_PROXY("a"), WITH_PROXY("b"),
                                          WITH_PROXY("a") WITH_PROXY("b")};
    static const char *const locations[] = {
        "", AVOIDS_N2("rsc='shop'", "-INFINITY"), AVOIDS_N2("rsc='shop'", "INFINITY"),
        AVOIDS_N2("rsc='b-clone'", "-INFINITY"), AVOIDS_N2("rsc='a-clone' role='Promoted'", "INFINITY")};
    static const char *const faults[] = {NULL, proxy_is_down, b_has_fault, shop_has_failed};
    size_t cases = HF_ARRAY_LENGTH(ties) * HF_ARRAY_LENGTH(proxies) * HF_ARRAY_LENGTH(locations) *
                   HF_ARRAY_LENGTH(faults) * HF_ARRAY_LENGTH(faults) * 2;

    for (size_t i = 0; i < cases; i += getenv("HOLDFAST_FULL") != NULL ? 1 : 23) {
        size_t rest = i / 2;
        const char *tie = pick(&rest, ties, HF_ARRAY_LENGTH(ties));
        const char *proxy = pick(&rest, proxies, HF_ARRAY_LENGTH(proxies));
        const char *location = pick(&rest, locations, HF_ARRAY_LENGTH(locations));
        HF_CLEANUP(hf_freep)
        char *constraints = hf_asprintf(FOLLOWS_A("shop") "%s%s%s", tie, proxy, location);
        struct cluster cluster = {constraints, 1 + (int)(i % 2), pick(&rest, faults, HF_ARRAY_LENGTH(faults)),
                                  NULL};

        cluster.n2_says = pick(&rest, faults, HF_ARRAY_LENGTH(faults));
        /* If the nodes have different faults, each VIP weighs them for itself. */
        if (cluster.n1_says == NULL || cluster.n2_says == NULL || cluster.n1_says == cluster.n2_says)
            expect_no_better_placement(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(vips_that_prefer_to_be_apart_share_the_healthy_node),
        cmocka_unit_test(a_proxy_that_fails_only_its_check_is_better_than_none),
        cmocka_unit_test(a_proxy_that_only_redirects_is_worse_than_one_with_a_backend),
        cmocka_unit_test(a_node_with_one_working_proxy_is_better_than_one_with_none),
        cmocka_unit_test(a_negative_preference_is_not_a_ban),
        cmocka_unit_test(a_ban_keeps_a_vip_on_a_sick_node),
        cmocka_unit_test(a_dead_proxy_is_no_better_than_one_without_servers),
        cmocka_unit_test(a_failure_stops_the_proxy_of_a_vip_only_on_its_node),
        cmocka_unit_test(a_tied_vip_takes_the_other_one_along),
        cmocka_unit_test(the_ban_of_a_stopped_service_moves_nothing),
        cmocka_unit_test(a_service_of_two_vips_takes_both_along),
        cmocka_unit_test(a_move_of_either_vip_takes_the_other_one_along),
        cmocka_unit_test(a_service_makes_way_for_a_vip_that_it_must_avoid),
        cmocka_unit_test(a_vip_takes_along_the_service_that_it_must_be_with),
        cmocka_unit_test(a_vip_takes_along_a_service_that_it_follows),
        cmocka_unit_test(a_vip_takes_along_what_its_service_needs),
        cmocka_unit_test(a_preference_does_not_keep_a_vip_from_the_service_that_it_follows),
        cmocka_unit_test(a_vip_goes_where_its_service_has_room),
        cmocka_unit_test(a_vip_does_not_push_another_onto_a_sick_node),
        cmocka_unit_test(a_retry_restarts_no_service_that_works),
        cmocka_unit_test(the_present_place_of_a_vip_is_no_reason_against_a_failover),
        cmocka_unit_test(an_old_failure_does_not_keep_two_vips_from_changing_places),
        cmocka_unit_test(a_move_chooses_between_nodes_that_lack_different_things),
        cmocka_unit_test(a_vip_does_not_take_a_working_service_where_its_unit_is_missing),
        cmocka_unit_test(orders_that_contradict_each_other_are_found),
        cmocka_unit_test(no_other_placement_of_the_vips_serves_more_clients),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
