/* test_cib_acl_check.c - which <change> requests a role permits (daemon/cib/acl_check.c). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/cib/acl.h"
#include "lib/xml.h"

#define PAIR(id, name, value) "<nvpair id='" id "' name='" name "' value='" value "'/>"
#define CREATE(into, xml) "<create into='" into "'>" xml "</create>"
#define SET(id, name, value) "<set id='" id "'><attr name='" name "' value='" value "'/></set>"
#define TOKEN                                                                                                \
    "<cluster_property_set id='holdfast-web-tokens'>" PAIR("t", "web.t", "x") "</cluster_property_set>"
#define NOTHING "/nothing"
#define ROLES "//nvpair[@name='target-role']"
#define PASSWORD "//*[@id='pass']"

#define CIB                                                                                                  \
    "<cib epoch='1' admin_epoch='0' num_updates='0'><configuration><crm_config>"                             \
    "<cluster_property_set id='options'><nvpair id='acl' name='enable-acl' value='true'/>"                   \
    "</cluster_property_set></crm_config><nodes/><resources>"                                                \
    "<primitive id='db' type='pgsql'><instance_attributes id='params'>"                                      \
    "<nvpair id='pass' name='password' value='covered'/></instance_attributes>"                              \
    "<meta_attributes id='meta'><nvpair id='role' name='target-role' value='Started'/></meta_attributes>"    \
    "</primitive><primitive id='web'/><primitive id='spare'/></resources><constraints>"                      \
    "<rsc_order id='chain'><resource_set id='steps'><resource_ref id='web'/></resource_set></rsc_order>"     \
    "</constraints><tags><tag id='retired'><obj_ref id='web'/></tag></tags>"                                 \
    "<alerts><alert id='log' path='/bin/true'/></alerts><acls><acl_role id='own'>"                           \
    "<acl_permission id='r' kind='read' xpath='/cib'/><acl_permission id='w' kind='write' xpath=\"%s\"/>"    \
    "<acl_permission id='d' kind='%s' xpath=\"%s\"/></acl_role><acl_role id='other'>"                        \
    "<acl_permission id='o' kind='deny' xpath=\"//*[@id='spare']/*\"/></acl_role>"                           \
    "<acl_target id='ann'><role id='own'/></acl_target></acls></configuration><status/></cib>"

/* The user may read the CIB, and has two more rules.  expected is a part of the refusal, or NULL for success.
 */
static void judge_with(const char *write, const char *kind, const char *xpath, const char *operations,
                       const char *expected)
{
    HF_CLEANUP(hf_freep) char *cib = hf_asprintf(CIB, write, kind, xpath);
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<change>%s</change>", operations);
    HF_CLEANUP(cib_document_freep) struct cib_document *before = NULL, *after = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL, *error = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *change = NULL;
    HF_CLEANUP(cib_acl_freep) struct cib_acl *acl = NULL;

    assert_null(cib_document_parse(NULL, cib, strlen(cib), "test", false, &before));
    assert_null(cib_document_parse(NULL, cib, strlen(cib), "test", false, &after));
    assert_null(hf_xml_parse(request, strlen(request), "test", &change));
    acl = cib_acl_new(cib_document_root(before), &(struct cib_acl_user){.name = "ann"});
    invalid = cib_document_change(after, xmlDocGetRootElement(change));
    error = cib_acl_check_targets(acl, before, xmlDocGetRootElement(change));
    if (error == NULL)
        error = invalid != NULL ? cib_acl_conceal(acl, cib_document_root(before), invalid)
                                : cib_acl_check(acl, cib_document_root(before), cib_document_root(after));
    if (expected == NULL ? error != NULL : strstr(hf_error_text(error), expected) == NULL)
        fail_msg("%s: %s", operations, error == NULL ? "permitted" : hf_error_text(error));
}

static void judge(const char *write, const char *deny, const char *operations, const char *expected)
{
    judge_with(write, deny != NULL ? "deny" : "read", deny != NULL ? deny : NOTHING, operations, expected);
}

static void only_containers_around_a_permitted_change_are_free(void **state)
{
    judge(ROLES, NULL, CREATE("retired", "<obj_ref id='db'/>"), "create <obj_ref");
    judge(ROLES, NULL, CREATE("steps", "<resource_ref id='db'/>"), "create <resource_ref");
    judge(ROLES, NULL, CREATE("log", "<select><select_nodes/></select>"), "create <select>");
    judge(ROLES, NULL, CREATE("web", "<meta_attributes id='m'/>"), "create <meta_attributes");
    judge(ROLES, NULL, "<delete id='chain'/>", "remove <rsc_order");
    judge("//obj_ref", NULL, "<delete id='retired'/>", "remove <tag");
    judge("//primitive", NULL, CREATE("resources", "<clone id='c'><primitive id='p'/></clone>"),
          "create <clone");
    judge(ROLES, NULL,
          CREATE("web", "<meta_attributes id='m'>" PAIR("n", "target-role", "x") "</meta_attributes>"), NULL);
    judge(ROLES, NULL, "<delete id='meta'/>", NULL);
    judge(ROLES, "//meta_attributes", "<delete id='meta'/>", "may not see");
}

static void a_parent_does_not_take_protected_elements_with_it(void **state)
{
    judge_with("/cib", "read", PASSWORD, "<delete id='db'/>", "remove <nvpair");
    judge("/cib", PASSWORD, "<delete id='db'/>", "may not see");
    judge("/cib", "//*[@name='enable-acl']", "<delete id='options'/>", "may not see");
    judge("/cib", PASSWORD, "<delete id='spare'/>", NULL);
}

static void a_protected_value_cannot_be_changed_indirectly(void **state)
{
    judge("/cib", PASSWORD, CREATE("params", PAIR("n", "password", "x")), "override");
    judge("/cib", PASSWORD, CREATE("params", "<nvpair id-ref='role'/>"), "override");
    judge("/cib", PASSWORD, CREATE("params", "<rule id='never'/>"), "affects");
    judge("/cib", PASSWORD, SET("params", "score", "-1"), "affects");
    judge("/cib", PASSWORD, CREATE("params", PAIR("n", "port", "1")), NULL);
    judge("//*[@id='n']", NULL,
          "<create into='options' before='acl'>" PAIR("n", "enable-acl", "no") "</create>", "enable-acl");
    judge("/cib", "//*[@id='db']",
          "<delete id='spare'/><create into='resources' before='db'><primitive id='spare'/></create>",
          "move");
}

static void a_hidden_value_cannot_be_read_indirectly(void **state)
{
    judge("/cib", PASSWORD, CREATE("web", "<instance_attributes id-ref='params'/>"), "would use");
    judge("/cib", PASSWORD, CREATE("web", "<meta_attributes id-ref='meta'/>"), NULL);
    judge("/cib", "//*[@type='pgsql']/*", SET("db", "type", "Dummy"), "extend");
    judge("/cib", PASSWORD, SET("pass", "value", "covered"), "may not see");
    judge("/cib", PASSWORD, "<replace>" PAIR("pass", "password", "covered") "</replace>", "may not see");
    judge("/cib", "//rsc_order", "<delete id='retired'/><delete id='web'/>", "\"*****\"");
}

static void a_rename_does_not_escape_a_rule(void **state)
{
    judge("/cib", "//*[@id='db']/*", SET("db", "id", "other-db"), "may not see");
    judge("//resources", NULL, SET("spare", "id", "free"), "an ACL rule refers to it");
    judge("//resources", NULL, SET("db", "id", "other-db"), NULL);
}

static void tokens_require_permission_for_everything(void **state)
{
    judge("//crm_config", NULL, CREATE("crm_config", TOKEN), "web tokens");
    judge("//crm_config", NULL, SET("options", "id", "holdfast-web-tokens"), "web tokens");
    judge("/cib", NOTHING, CREATE("crm_config", TOKEN), "web tokens");
    judge("/cib", NULL, CREATE("crm_config", TOKEN), NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_containers_around_a_permitted_change_are_free),
        cmocka_unit_test(a_parent_does_not_take_protected_elements_with_it),
        cmocka_unit_test(a_protected_value_cannot_be_changed_indirectly),
        cmocka_unit_test(a_hidden_value_cannot_be_read_indirectly),
        cmocka_unit_test(a_rename_does_not_escape_a_rule),
        cmocka_unit_test(tokens_require_permission_for_everything),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
