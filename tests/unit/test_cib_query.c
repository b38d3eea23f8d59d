/* test_cib_query.c - reading and writing name/value pairs: precedence, references and inheritance. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"

static const char sample[] =
    "<cib><configuration><crm_config>"
    "<cluster_property_set id='high' score='INFINITY'><nvpair name='a' value='high'/>"
    "  <nvpair name='b' value='high'/></cluster_property_set>"
    "<cluster_property_set id='cib-bootstrap-options'><nvpair name='a' value='boot'/></cluster_property_set>"
    "<cluster_property_set id='low' score='5'><nvpair name='b' value='low'/></cluster_property_set>"
    "</crm_config><nodes><node id='1' uname='n1'>"
    "<instance_attributes id='timed' score='1'><rule/><nvpair name='site' value='t'/></instance_attributes>"
    "<instance_attributes id='early'><nvpair id='e' name='site' value='early'/></instance_attributes>"
    "<instance_attributes id='late'><nvpair id='l' name='site' value='late'/>"
    "  <nvpair name='site' value='duplicate'/></instance_attributes>"
    "</node></nodes><resources>"
    "<template id='t'><instance_attributes id='t-set'><nvpair id='t-set-nic' name='nic' value='eth0'/>"
    "  <nvpair name='ip' value='template'/></instance_attributes></template>"
    "<clone id='c'><meta_attributes><nvpair name='promotable' value='yes'/></meta_attributes>"
    "  <instance_attributes><nvpair name='port' value='80'/></instance_attributes>"
    "  <primitive id='p' template='t'><instance_attributes id='shared'><nvpair name='ip' value='own'/>"
    "    <nvpair name='port' value='#default'/><nvpair name='nic'/></instance_attributes></primitive></clone>"
    "<primitive id='r'><instance_attributes id-ref='missing'/><instance_attributes id-ref='shared'/>"
    "  <instance_attributes><nvpair id-ref='t-set-nic'/><nvpair id-ref='t-set-nic' name='device'/>"
    "    <nvpair id-ref='missing'/></instance_attributes></primitive>"
    "</resources><rsc_defaults><meta_attributes><nvpair name='requires' value='lease'/>"
    "  <nvpair name='promotable' value='no'/></meta_attributes></rsc_defaults></configuration>"
    "<status><node_state uname='n1'><transient_attributes><instance_attributes>"
    "  <nvpair name='fail-a' value='1'/><nvpair name='fail' value='2'/><nvpair name='fail-b' value='3'/>"
    "</instance_attributes></transient_attributes></node_state></status></cib>";

static int load(void **cib)
{
    xmlDoc *document = NULL;

    assert_null(hf_xml_parse(sample, strlen(sample), "sample", &document));
    *cib = xmlDocGetRootElement(document);
    return 0;
}

static int unload(void **cib)
{
    xmlFreeDoc(((xmlNode *)*cib)->doc);
    return 0;
}

static bool always(void *context, const xmlNode *set)
{
    return true;
}

static void precedence(void **cib)
{
    const xmlNode *node = cib_node(*cib, "n1");

    assert_string_equal(cib_property(*cib, "a"), "boot");
    assert_string_equal(cib_property(node, "b"), "high");
    assert_string_equal(cib_node_attribute(node, "site"), "late");
    assert_string_equal(cib_value(node, CIB_ATTRIBUTES, "site", &(struct cib_rules){always, NULL}), "t");
    assert_string_equal(cib_any_value(node, CIB_ATTRIBUTES, "site"), "late");
    cib_pair_add(hf_xml_child(node, CIB_ATTRIBUTES), "standby", "on");
    assert_null(cib_node_attribute(node, "standby"));
    assert_string_equal(cib_any_value(node, CIB_ATTRIBUTES, "standby"), "on");
    assert_null(cib_node_attribute(node, "sit"));
    assert_null(cib_node_attribute(cib_node(*cib, "n2"), "site"));
    assert_null(cib_property(NULL, "a"));
}

static void inheritance(void **cib)
{
    const xmlNode *clone = hf_xml_child(cib_section(*cib, "resources"), "clone");
    const xmlNode *primitive = hf_xml_child(clone, "primitive");
    HF_CLEANUP(cib_values_free) struct cib_values values = {0};

    assert_string_equal(cib_parameter(primitive, "ip"), "own");
    assert_string_equal(cib_parameter(primitive, "nic"), "eth0");
    assert_string_equal(cib_parameter(primitive, "port"), "80");
    assert_string_equal(cib_own_value(primitive, CIB_PARAMETERS, "port"), "#default");
    assert_null(cib_own_value(primitive, CIB_PARAMETERS, "nic"));
    assert_string_equal(cib_meta(primitive, "promotable"), "yes");
    assert_string_equal(cib_meta(primitive, "requires"), "lease");
    assert_true(cib_is_promotable(clone));
    assert_false(cib_is_promotable(primitive));

    cib_values_add(&values, primitive, CIB_PARAMETERS, NULL);
    assert_int_equal(values.count, 2);
    assert_string_equal(cib_values_get(&values, "ip"), "own");
    assert_string_equal(cib_values_get(&values, "nic"), "eth0");

    hf_xml_set(hf_xml_child(cib_template(primitive), CIB_PARAMETERS), "score", "1");
    assert_string_equal(cib_parameter(primitive, "ip"), "template");
}

static void references(void **cib)
{
    const xmlNode *primitive = hf_xml_child(cib_section(*cib, "resources"), "primitive");
    HF_CLEANUP(hf_buf_free) struct hf_buf seen = {0};

    assert_string_equal(cib_parameter(primitive, "ip"), "own");
    assert_string_equal(cib_parameter(primitive, "device"), "eth0");
    assert_null(cib_own_pair(primitive, CIB_PARAMETERS, "ip"));
    CIB_EACH_PAIR (pair, primitive, CIB_PARAMETERS)
        hf_buf_printf(&seen, "%s=%s ", pair.name, pair.value);
    assert_string_equal(hf_buf_text(&seen), "ip=own port=#default nic= nic=eth0 device=eth0 ");
}

static void transient_attributes(void **cib)
{
    const xmlNode *state = cib_node_state(*cib, "n1");
    HF_CLEANUP(hf_buf_free) struct hf_buf seen = {0};

    assert_string_equal(cib_transient(state, "fail"), "2");
    CIB_EACH_TRANSIENT (pair, state, "fail-") {
        hf_buf_printf(&seen, "%s=%s ", pair.suffix, pair.value);
        hf_xml_remove(pair.element);
    }
    assert_string_equal(hf_buf_text(&seen), "a=1 b=3 ");
    assert_null(cib_transient(state, "fail-b"));
    assert_null(cib_transient(NULL, "fail"));
}

static void editing_a_tree(void **cib)
{
    xmlNode *set = hf_xml_child(cib_section(*cib, "crm_config"), CIB_PROPERTIES);

    cib_pair_set(set, "c", "1");
    cib_pair_set(set, "c", "2");
    assert_string_equal(cib_property(*cib, "c"), "2");
    assert_string_equal(hf_xml_get(cib_pair_in(set, "c"), "id"), "high-c");
    cib_pair_set(set, "c", NULL);
    assert_null(cib_property(*cib, "c"));
}

static void expect_change(const xmlNode *node, const char *name, const char *value, const char *expected)
{
    const struct cib_pair_place place = {node, "1", CIB_ATTRIBUTES, NULL, "nodes-1", NULL, name};
    HF_CLEANUP(hf_freep) char *change = cib_pair_change(&place, value, "test");

    if (expected == NULL)
        assert_null(change);
    else
        assert_non_null(strstr(change, expected));
}

static void change_requests(void **cib)
{
    const xmlNode *node = cib_node(*cib, "n1");

    expect_change(node, "site", "<", "<set id=\"l\"><attr name=\"value\" value=\"&lt;\"/>");
    expect_change(node, "site", NULL, "<delete id=\"l\"/>");
    expect_change(node, "rack", NULL, NULL);
    expect_change(node, "rack", "7", "<create into=\"early\"><nvpair id=\"early-rack\"");
    expect_change(NULL, "rack", "7", "<create into=\"1\"><instance_attributes id=\"nodes-1\">");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(precedence, load, unload),
        cmocka_unit_test_setup_teardown(inheritance, load, unload),
        cmocka_unit_test_setup_teardown(references, load, unload),
        cmocka_unit_test_setup_teardown(transient_attributes, load, unload),
        cmocka_unit_test_setup_teardown(editing_a_tree, load, unload),
        cmocka_unit_test_setup_teardown(change_requests, load, unload),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
