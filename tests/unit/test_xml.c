/* test_xml.c - packed attributes, copies and the writer behave like libxml2's own, on seeded random trees. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <libxml/xmlsave.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/xml.h"
#include "lib/xml_attributes.h"
#include "lib/xml_copy.h"
#include "lib/xml_table.h"

enum { ROUNDS = 300 };

static uint64_t seed = 1;

static size_t below(size_t limit)
{
    seed = seed * 6364136223846793005U + 1442695040888963407U;
    return (size_t)(seed >> 33) % limit;
}

static const char *any_value(void)
{
    static const char *const values[] = {"",
                                         "1",
                                         "123456789012345",
                                         "1234567890123456",
                                         "a<b>&\"c\" 'd'",
                                         "&amp;",
                                         "tab\tline\nreturn\r",
                                         "  spaces  ",
                                         "\xc3\xa4\xe2\x82\xac\xf0\x9f\x98\x80"};

    return values[below(HF_ARRAY_LENGTH(values))];
}

static void set_any(xmlNode *element, xmlNode *twin)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("a%zu", below(50));
    const char *value = below(5) == 0 ? NULL : any_value();

    hf_xml_set(element, name, value);
    if (twin != NULL)
        hf_xml_set(twin, name, value);
}

static void grow(xmlNode *element, int depth)
{
    static const char *const names[] = {"op", "nvpair", "lrm_resource"};

    for (size_t i = below(8) == 0 ? 100 : below(6); i > 0; i--)
        set_any(element, NULL);
    for (size_t i = depth == 0 ? 0 : below(4); i > 0; i--)
        grow(hf_xml_add(element, names[below(HF_ARRAY_LENGTH(names))]), depth - 1);
    if (element->children == NULL && below(10) == 0)
        xmlAddChild(element, below(2) == 0 ? xmlNewText(BAD_CAST "a < b") : xmlNewComment(BAD_CAST " note "));
}

static xmlDoc *any_document(void)
{
    xmlDoc *document = xmlNewDoc(BAD_CAST "1.0");

    xmlDocSetRootElement(document, xmlNewDocNode(document, NULL, BAD_CAST "cib", NULL));
    grow(xmlDocGetRootElement(document), 3);
    return document;
}

static char *libxml2_text(const xmlDoc *document, int options)
{
    xmlBuffer *buffer = xmlBufferCreate();
    xmlSaveCtxt *save = xmlSaveToBuffer(buffer, "UTF-8", XML_SAVE_NO_DECL | options);
    char *text;

    xmlSaveTree(save, xmlDocGetRootElement(document));
    xmlSaveClose(save);
    text = hf_strdup((const char *)xmlBufferContent(buffer));
    xmlBufferFree(buffer);
    return text;
}

/* libxml2 reads our text, and must then write the same as for the expected tree. */
static void assert_same(const xmlDoc *ours, const xmlDoc *expected)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(xmlDocGetRootElement(ours), false);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *read = xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
    HF_CLEANUP(hf_freep) char *seen = libxml2_text(read, 0), *wanted = libxml2_text(expected, 0);

    assert_string_equal(seen, wanted);
}

static void test_parse_and_write(void **state)
{
    for (int round = 0; round < ROUNDS; round++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *original = any_document(), *packed = NULL;
        HF_CLEANUP(hf_freep) char *text = libxml2_text(original, 0), *pretty = NULL;
        HF_CLEANUP(hf_freep) char *expected = libxml2_text(original, XML_SAVE_FORMAT);

        assert_same(original, original);
        assert_null(hf_xml_parse_packed(text, strlen(text), "text", &packed));
        assert_same(packed, original);
        pretty = hf_xml_text(xmlDocGetRootElement(packed), true);
        assert_string_equal(pretty, expected);
    }
}

static void test_copies_outlive_the_original(void **state)
{
    for (int round = 0; round < ROUNDS; round++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *original = any_document(), *second = NULL, *plain = NULL;
        xmlDoc *first = hf_xml_copy_as_packed_document(xmlDocGetRootElement(original));
        HF_CLEANUP(hf_freep) char *expected = libxml2_text(original, 0), *text = NULL;

        second = hf_xml_copy_as_packed_document(xmlDocGetRootElement(first));
        plain = xmlNewDoc(BAD_CAST "1.0");
        xmlDocSetRootElement(plain, hf_xml_copy(xmlDocGetRootElement(first), plain));
        xmlFreeDoc(first);
        assert_same(second, original);
        text = libxml2_text(plain, 0);
        assert_string_equal(text, expected);
    }
}

static void test_changes_keep_the_order(void **state)
{
    for (int round = 0; round < ROUNDS; round++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *plain = any_document();
        HF_CLEANUP(hf_xml_doc_freep)
        xmlDoc *packed = hf_xml_copy_as_packed_document(xmlDocGetRootElement(plain));
        xmlNode *ours = xmlDocGetRootElement(packed), *theirs = xmlDocGetRootElement(plain);

        for (int i = 0; i < 40; i++)
            set_any(ours, theirs);
        assert_same(packed, plain);
        assert_int_equal(hf_xml_count_attributes(ours), hf_xml_count_attributes(theirs));
        HF_XML_EACH_ATTRIBUTE (attribute, theirs)
            assert_string_equal(hf_xml_get(ours, attribute.name), attribute.value);
        assert_null(hf_xml_get(ours, "a"));
    }
}

static void test_a_value_may_come_from_the_element(void **state)
{
    static const char text[] = "<a x='1' y='a value of some length'/>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    xmlNode *root;

    assert_null(hf_xml_parse_packed(text, strlen(text), "text", &document));
    root = xmlDocGetRootElement(document);
    assert_non_null(hf_xml_packed(root));
    hf_xml_set(root, "x", hf_xml_get(root, "y"));
    assert_string_equal(hf_xml_get(root, "x"), "a value of some length");
}

static void test_copies_keep_namespaces_and_lines(void **state)
{
    static const char text[] = "<a>\n<b xmlns:n=\"urn:n\" n:x=\"1\"><n:c/></b>\n<d/></a>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *original = NULL, *copy = NULL;

    assert_null(hf_xml_parse(text, strlen(text), "text", &original));
    copy = hf_xml_copy_as_packed_document(xmlDocGetRootElement(original));
    assert_same(copy, original);
    assert_int_equal(xmlGetLineNo(hf_xml_child(xmlDocGetRootElement(copy), "d")), 3);
}

static void note_and_remove_next(void *table, void *visited, const xmlChar *name)
{
    const xmlChar next[] = {(xmlChar)(name[0] + 1), '\0'};

    hf_buf_puts(visited, (const char *)name);
    xmlHashRemoveEntry(table, next, NULL);
}

static void test_tables_are_scanned_by_name(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf visited = {0};
    xmlHashTable *table = xmlHashCreate(0);

    for (const char *letter = "hcafdgbe"; *letter != '\0'; letter++)
        xmlHashAddEntry(table, (const xmlChar[]){(xmlChar)*letter, '\0'}, table);
    hf_xml_table_scan(table, note_and_remove_next, &visited);
    assert_string_equal("aceg", visited.data);
    xmlHashFree(table, NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_parse_and_write),
        cmocka_unit_test(test_copies_outlive_the_original),
        cmocka_unit_test(test_changes_keep_the_order),
        cmocka_unit_test(test_a_value_may_come_from_the_element),
        cmocka_unit_test(test_copies_keep_namespaces_and_lines),
        cmocka_unit_test(test_tables_are_scanned_by_name),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
