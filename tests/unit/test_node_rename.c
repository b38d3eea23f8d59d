/* test_node_rename.c - tests daemon/node/coordinator/rename.h.  A node that is renamed in corosync.conf ends
 * up with one name in the configuration. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/node/base/base.h"
#include "daemon/node/coordinator/rename.h"

static void change(struct cib_document *document, const char *text)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *xml = NULL;

    assert_null(hf_xml_parse(text, strlen(text), "test", &xml));

    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = cib_document_change(document, xmlDocGetRootElement(xml));

    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
}

static struct cib_document *cluster(void)
{
    struct cib_document *document = cib_document_new(NULL);

    change(document,
           "<change>"
           "<create into='nodes'><node id='1' uname='a'/></create>"
           "<create into='nodes'><node id='2' uname='b'/></create>"
           "<create into='resources'><primitive id='web' class='ocf' provider='heartbeat' type='Dummy'/>"
           "</create>"
           "<create into='constraints'><rsc_location id='by-name' rsc='web' node='b' score='5'/></create>"
           "<create into='constraints'><rsc_location id='by-rule' rsc='web'><rule id='r' score='5'>"
           "<expression id='e' attribute='#uname' operation='eq' value='b'/></rule></rsc_location></create>"
           "<create into='fencing-topology'><fencing-level id='l' index='1' target='a' devices='web'/>"
           "</create></change>");
    return document;
}

static void count(void *context, const char *from, const char *to)
{
    ++*(int *)context;
}

/* Applies the renames and returns their number. */
static int apply(struct cib_document *document, struct known_node names[2])
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    int renamed = 0;

    hf_buf_puts(&text, "<change>");
    rename_change(cib_document_configuration(document), names, 2, &text, count, &renamed);
    hf_buf_puts(&text, "</change>");
    assert_int_equal(renamed > 0, rename_wanted(cib_document_configuration(document), names, 2));
    if (renamed > 0)
        change(document, hf_buf_text(&text));
    assert_false(rename_wanted(cib_document_configuration(document), names, 2));
    return renamed;
}

static const char *value(const struct cib_document *document, const char *id, const char *attribute)
{
    return hf_xml_get(cib_document_find(document, id), attribute);
}

static void all_that_names_it_follows(void **state)
{
    struct cib_document *document = cluster();
    struct known_node same[] = {{.id = 1, .name = (char *)"a"}, {.id = 2, .name = (char *)"b"}},
                      names[] = {{.id = 1, .name = (char *)"a"}, {.id = 2, .name = (char *)"c"}};

    assert_int_equal(apply(document, same), 0);
    assert_int_equal(apply(document, names), 1);
    assert_string_equal(value(document, "2", "uname"), "c");
    assert_string_equal(value(document, "by-name", "node"), "c");
    assert_string_equal(value(document, "e", "value"), "c");
    assert_string_equal(value(document, "l", "target"), "a");
    cib_document_free(document);
}

static void two_nodes_change_their_names(void **state)
{
    struct cib_document *document = cluster();
    struct known_node names[] = {{.id = 1, .name = (char *)"b"}, {.id = 2, .name = (char *)"a"}};

    assert_int_equal(apply(document, names), 2);
    assert_string_equal(value(document, "1", "uname"), "b");
    assert_string_equal(value(document, "by-name", "node"), "a");
    assert_string_equal(value(document, "l", "target"), "b");
    cib_document_free(document);
}

static void a_name_that_another_has_is_left(void **state)
{
    struct cib_document *document = cluster();
    struct known_node names[] = {{.id = 1, .name = (char *)"a"}, {.id = 2, .name = (char *)"old"}};

    change(document, "<change><create into='nodes'><node id='3' uname='old'/></create></change>");
    assert_int_equal(apply(document, names), 0);
    assert_string_equal(value(document, "2", "uname"), "b");
    cib_document_free(document);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_that_names_it_follows),
        cmocka_unit_test(two_nodes_change_their_names),
        cmocka_unit_test(a_name_that_another_has_is_left),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
