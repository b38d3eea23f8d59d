/* test_cib_acl.c - unit tests of daemon/cib/acl.h: what a user may read and change in a CIB. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/cib/acl.h"
#include "lib/alloc.h"
#include "lib/xml.h"

static const char head[] =
    "<cib epoch='7' admin_epoch='0' num_updates='3' update-client='resource param db set ip 1'>"
    "<configuration><crm_config><cluster_property_set id='o'>"
    "<nvpair id='o-acl' name='enable-acl' value='true'/></cluster_property_set></crm_config>"
    "<nodes/><resources>";
static const char db[] =
    "<primitive id='db' class='ocf' provider='heartbeat' type='pgsql'><instance_attributes id='db-i'>"
    "<nvpair id='db-pass' name='password' value='hunter2'/></instance_attributes>"
    "<meta_attributes id='db-m'><nvpair id='db-role' name='target-role' "
    "value='Started'/></meta_attributes></primitive>";
static const char web[] = "<primitive id='web' class='ocf' provider='heartbeat' type='nginx'/>";
static const char tail[] =
    "</resources><constraints/><acls>"
    "<acl_role id='look'>"
    "<acl_permission id='p1' kind='read' xpath='/cib'/>"
    "<acl_permission id='p2' kind='deny' xpath='//instance_attributes'/>"
    "</acl_role>"
    "<acl_role id='operate'>"
    "<acl_permission id='p3' kind='write' xpath=\"//meta_attributes/nvpair[@name='target-role']\"/>"
    "<acl_permission id='p4' kind='write' object-type='rsc_location'/>"
    "</acl_role>"
    "<acl_role id='web-only'><acl_permission id='p5' kind='write' reference='web'/></acl_role>"
    "<acl_role id='admin'><acl_permission id='p6' kind='write' xpath='/cib'/></acl_role>"
    "<acl_role id='broken'>"
    "<acl_permission id='p7' kind='read' xpath='/cib'/>"
    "<acl_permission id='p8' kind='deny' xpath='//nvpair['/>"
    "</acl_role>"
    "<acl_target id='bob'><role id='look'/></acl_target>"
    "<acl_target id='c' name='carol'><role id='look'/><role id='operate'/></acl_target>"
    "<acl_target id='dave'><role id='admin'/></acl_target>"
    "<acl_target id='eve'><role id='broken'/></acl_target>"
    "<acl_group id='webbers'><role id='web-only'/></acl_group>"
    "</acls></configuration><status><node_state id='1'><lrm id='1'><lrm_resources><lrm_resource id='db'>"
    "<lrm_rsc_op id='db_start_0' op-digest='abc' rc-code='0' exit-reason='no login: hunter2'/>"
    "</lrm_resource></lrm_resources></lrm></node_state></status></cib>";

static xmlDoc *cib_with(const char *resources)
{
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("%s%s%s", head, resources, tail);
    xmlDoc *document;

    assert_null(hf_xml_parse(text, strlen(text), "test", &document));
    return document;
}

static xmlDoc *whole_cib(void)
{
    HF_CLEANUP(hf_freep) char *resources = hf_asprintf("%s%s", db, web);

    return cib_with(resources);
}

static struct cib_acl *acl_of(const xmlDoc *cib, const char *name, const char *group)
{
    struct cib_acl_user user = {.name = name, .groups = &group, .n_groups = group != NULL};

    return cib_acl_new(xmlDocGetRootElement((xmlDoc *)cib), &user);
}

static char *seen_by(const char *name, const char *group)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = whole_cib();
    HF_CLEANUP(cib_acl_freep) struct cib_acl *acl = acl_of(cib, name, group);

    assert_non_null(acl);

    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *seen = cib_acl_visible(acl, xmlDocGetRootElement(cib), NULL);

    return hf_xml_text(xmlDocGetRootElement(seen), false);
}

static void has(const char *text, const char *what, bool wanted)
{
    if ((strstr(text, what) != NULL) != wanted)
        fail_msg("'%s' %s: %s", what, wanted ? "is missing" : "is there", text);
}

/* --- seeing --- */

static void the_privileged_are_not_asked(void **state)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = whole_cib();

    assert_null(acl_of(cib, "root", NULL));
    assert_null(acl_of(cib, "hacluster", NULL));
    assert_null(acl_of(cib, NULL, NULL));
    hf_xml_set(
        hf_xml_child(
            hf_xml_child(hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "crm_config"),
                         "cluster_property_set"),
            "nvpair"),
        "value", "false");
    assert_null(acl_of(cib, "mallory", NULL));
}

static void a_prohibition_hides_the_value_and_its_digest(void **state)
{
    HF_CLEANUP(hf_freep) char *text = seen_by("bob", NULL);

    has(text, "hunter2", false);
    has(text, "no login: *******", true);
    has(text, "op-digest=\"abc\"", false);
    has(text, "update-client", false);
    has(text, "target-role", true);
    has(text, "rc-code", true);
}

static void an_unknown_user_sees_only_the_frame(void **state)
{
    HF_CLEANUP(hf_freep) char *text = seen_by("mallory", NULL);

    assert_string_equal(
        text, "<cib epoch=\"7\" admin_epoch=\"0\" num_updates=\"3\"><configuration><crm_config/><nodes/>"
              "<resources/><constraints/></configuration><status/></cib>");
}

static void a_group_has_its_roles(void **state)
{
    HF_CLEANUP(hf_freep) char *text = seen_by("mallory", "webbers");

    has(text, "nginx", true);
    has(text, "db", false);
}

static void a_prohibition_that_is_no_path_prohibits_all(void **state)
{
    HF_CLEANUP(hf_freep) char *text = seen_by("eve", NULL);

    has(text, "hunter2", false);
    has(text, "target-role", false);
}

static void who_may_see_all_sees_all(void **state)
{
    HF_CLEANUP(hf_freep) char *text = seen_by("dave", NULL);

    has(text, "hunter2", true);
    has(text, "op-digest", true);
    has(text, "update-client", true);
}

/* --- changing --- */

/* Returns the refusal, or "" if the user may replace the resources with these. */
static char *refusal(const char *name, const char *group, const char *resources)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = whole_cib();
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *after = cib_with(resources);
    HF_CLEANUP(cib_acl_freep) struct cib_acl *acl = acl_of(before, name, group);
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = cib_acl_check(acl, xmlDocGetRootElement(before), xmlDocGetRootElement(after));

    return hf_strdup(hf_error_text(error));
}

static void judge(const char *name, const char *group, const char *resources, const char *expected)
{
    HF_CLEANUP(hf_freep) char *said = refusal(name, group, resources);

    if (*expected == '\0')
        assert_string_equal(said, "");
    else
        has(said, expected, true);
}

/* Returns text with part replaced by other.  The caller frees. */
static char *with(const char *text, const char *part, const char *other)
{
    const char *at = strstr(text, part);

    assert_non_null(at);
    return hf_asprintf("%.*s%s%s", (int)(at - text), text, other, at + strlen(part));
}

static void only_what_a_role_permits_is_changed(void **state)
{
    HF_CLEANUP(hf_freep) char *whole = hf_asprintf("%s%s", db, web);
    HF_CLEANUP(hf_freep) char *stopped = with(whole, "Started", "Stopped");
    HF_CLEANUP(hf_freep) char *renamed = with(whole, "name='target-role'", "name='is-managed'");
    HF_CLEANUP(hf_freep) char *password = with(whole, "hunter2", "mine");
    HF_CLEANUP(hf_freep)
    char *first = with(whole, "type='nginx'/>",
                       "type='nginx'><meta_attributes id='web-m'><nvpair id='web-r' name='target-role' "
                       "value='Stopped'/></meta_attributes></primitive>");
    HF_CLEANUP(hf_freep) char *swapped = hf_asprintf("%s%s", web, db);

    judge("carol", NULL, whole, "");
    judge("carol", NULL, stopped, "");
    judge("carol", NULL, first, ""); /* with the set around it */
    judge("carol", NULL, renamed, "user carol may not change <nvpair id=\"db-role\">");
    judge("carol", NULL, password, "an element that the user may not see");
    judge("carol", NULL, swapped, "may not change <resources>");
    judge("carol", NULL, web, "may not remove <primitive id=\"db\">");
    judge("bob", NULL, stopped, "user bob may not change");
    judge("dave", NULL, password, "");
    judge("dave", NULL, web, "");
    judge("mallory", "webbers", db, "");
    judge("mallory", "webbers", web, "an element that the user may not see");
    judge("mallory", NULL, db, "may not");
}

static void a_right_to_write_is_that_of_the_nearest_element(void **state)
{
    static const struct {
        const char *user, *xpath;
        bool may;
    } cases[] = {{"bob", "/cib/configuration/resources", false},
                 {"carol", "//nvpair[@id='db-role']", true},
                 {"carol", "//nvpair", false}, /* not all of them */
                 {"carol", "//nvpair[@id='nobody']", false},
                 {"dave", "/cib/status//*[@id='db']", true},
                 {"dave", "//nvpair[", false},
                 {"eve", "//primitive", false}};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = whole_cib();

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(cib_acl_freep) struct cib_acl *acl = acl_of(cib, cases[i].user, NULL);

        if (cib_acl_may_write(acl, xmlDocGetRootElement(cib), cases[i].xpath) != cases[i].may)
            fail_msg("%s, %s", cases[i].user, cases[i].xpath);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_privileged_are_not_asked),
        cmocka_unit_test(a_right_to_write_is_that_of_the_nearest_element),
        cmocka_unit_test(a_prohibition_hides_the_value_and_its_digest),
        cmocka_unit_test(an_unknown_user_sees_only_the_frame),
        cmocka_unit_test(a_group_has_its_roles),
        cmocka_unit_test(a_prohibition_that_is_no_path_prohibits_all),
        cmocka_unit_test(who_may_see_all_sees_all),
        cmocka_unit_test(only_what_a_role_permits_is_changed),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
