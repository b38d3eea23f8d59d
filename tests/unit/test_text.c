/* test_text.c - texts as editors and shells of other systems save them (lib/text.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "lib/text.h"
#include "lib/xml.h"

#define BYTES(text) text, sizeof(text) - 1

static struct hf_buf buffer(const char *bytes, size_t length)
{
    struct hf_buf text = {0};

    hf_buf_add(&text, bytes, length);
    return text;
}

static void assert_plain(const char *bytes, size_t length, const char *expected)
{
    struct hf_buf text = buffer(bytes, length);

    assert_null(hf_text_make_plain(&text, "f"));
    assert_string_equal(hf_buf_text(&text), expected);
    assert_int_equal(text.length, strlen(expected));
    hf_buf_free(&text);
}

static void assert_refused(const char *bytes, size_t length, const char *words)
{
    struct hf_buf text = buffer(bytes, length);
    struct hf_error *error = hf_text_make_plain(&text, "f");

    assert_int_equal(hf_error_kind(error), HF_REFUSED);
    assert_non_null(strstr(hf_error_text(error), words));
    hf_error_free(error);
    hf_buf_free(&text);
}

static void a_mark_is_no_text(void **state)
{
    assert_plain(BYTES(""), "");
    assert_plain(BYTES("a = \xc3\xa4\n"), "a = \xc3\xa4\n");
    assert_plain(BYTES("\xef\xbb\xbf[guard]\n"), "[guard]\n");
    assert_plain(BYTES("\xef\xbb\xbf"), "");
}

static void utf_16_is_read(void **state)
{
    assert_plain(BYTES("\xff\xfe[\0\xe4\0\n\0"), "[\xc3\xa4\n");
    assert_plain(BYTES("\xfe\xff\0[\0\xe4\0\n"), "[\xc3\xa4\n");
    assert_plain(BYTES("\xff\xfe\xac\x20\x3d\xd8\x00\xde"), "\xe2\x82\xac\xf0\x9f\x98\x80"); /* surrogates */
    assert_plain(BYTES("a\0 \0=\0"
                       "b\0"),
                 "a =b"); /* without a BOM: what iconv -t UTF-16LE writes */
    assert_plain(BYTES("\xff\xfe"), "");
    assert_refused(BYTES("\xff\xfe"
                         "a\0b"),
                   "not");
    assert_refused(BYTES("\xff\xfe\x00\xde"
                         "a\0"),
                   "not");
    assert_refused(BYTES("\xff\xfe\0\0a\0\0\0"), "UTF-32");
}

static void lines_end_as_here(void **state)
{
    assert_plain(BYTES("a\r\nb\r\n"), "a\nb\n");
    assert_plain(BYTES("a\r\nb\r\n\x1a"), "a\nb\n");
    assert_plain(BYTES("a\rb\r"), "a\nb\n");
    assert_plain(BYTES("a\r\nb"), "a\nb");
    assert_plain(BYTES("\xff\xfe"
                       "a\0\r\0\n\0"
                       "b\0"),
                 "a\nb");
}

static void an_xml_declaration_may_name_the_encoding_that_was(void **state)
{
    static const char text[] = "\xff\xfe<\0?\0x\0m\0l\0 \0v\0e\0r\0s\0i\0o\0n\0=\0'\0"
                               "1\0.\0"
                               "0\0'\0 \0e\0n\0c\0o\0d\0i\0n\0g\0=\0'\0U\0T\0F\0-\0"
                               "1\0"
                               "6\0'\0?\0>\0<\0a\0/\0>\0";
    struct hf_buf plain = buffer(text, sizeof(text) - 1);
    xmlDoc *document;

    assert_null(hf_text_make_plain(&plain, "f"));
    assert_null(hf_xml_parse(plain.data, plain.length, "f", &document));
    xmlFreeDoc(document);
    hf_buf_free(&plain);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_mark_is_no_text),
        cmocka_unit_test(utf_16_is_read),
        cmocka_unit_test(lines_end_as_here),
        cmocka_unit_test(an_xml_declaration_may_name_the_encoding_that_was),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
