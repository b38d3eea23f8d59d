/* test_writer.c - lib/writer.h: one walk as text and as JSON. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "lib/writer.h"
#include "lib/xml.h"

static void walk(struct hf_writer *writer)
{
    hf_write_line(writer, "Nodes: %d", 2);
    hf_write_string(writer, "dc", "DC", "n1");
    hf_write_string(writer, "secret", NULL, NULL);
    hf_write_list(writer, "nodes");
    for (int i = 1; i <= 2; i++) {
        hf_write_object(writer, NULL);
        hf_write_int(writer, "id", NULL, i);
        hf_write_bool(writer, "up", "up", i == 1);
        hf_write_end(writer);
    }
    hf_write_end(writer);
    hf_write_list(writer, "none");
    hf_write_end(writer);
    hf_write_object(writer, "nothing");
    hf_write_end(writer);
    hf_write_list(writer, "words");
    hf_write_string(writer, NULL, NULL, "a \"b\" \\ \n\t\x01 \xc3\xa9");
    hf_write_string(writer, NULL, NULL, "");
}

static void expect(enum hf_writer_format format, const char *wanted)
{
    struct hf_writer *writer = hf_writer_new(format);
    char *text;

    assert_true(hf_writer_is_empty(writer));
    assert_int_equal(hf_writer_is_json(writer), format == HF_WRITER_JSON);
    walk(writer);
    text = hf_writer_finish(writer);
    assert_string_equal(text, wanted);
    free(text);
    hf_writer_free(writer);
}

static void expect_hint(enum hf_writer_format format, const char *wanted)
{
    struct hf_writer *writer = hf_writer_new(format);
    const char *message = "failed\nhint: retry";
    char *text;

    hf_write_string(writer, "message", "n1", message);
    hf_write_line(writer, "n2: %s\nhint: wait", message);
    hf_write_lines(writer, message);
    text = hf_writer_finish(writer);
    assert_string_equal(text, wanted);
    free(text);
    hf_writer_free(writer);
}

static void a_hint_in_a_value_stays_on_its_line(void **state)
{
    expect_hint(HF_WRITER_TEXT,
                "n1: failed; hint: retry\nn2: failed; hint: retry\nhint: wait\nfailed\nhint: retry\n");
    expect_hint(HF_WRITER_JSON, "{\n  \"message\": \"failed\\nhint: retry\"\n}\n");
}

static void as_text(void **state)
{
    expect(HF_WRITER_TEXT, "Nodes: 2\nDC: n1\nup: yes\nup: no\n");
}

/* Lists and objects left open are ended. */
static void as_json(void **state)
{
    expect(HF_WRITER_JSON,
           "{\n  \"dc\": \"n1\",\n  \"secret\": null,\n  \"nodes\": [\n    {\n      \"id\": 1,\n"
           "      \"up\": true\n    },\n    {\n      \"id\": 2,\n      \"up\": false\n    }\n  ],\n"
           "  \"none\": [],\n  \"nothing\": {},\n  \"words\": [\n"
           "    \"a \\\"b\\\" \\\\ \\n\\t\\u0001 \xc3\xa9\",\n    \"\"\n  ]\n}\n");
}

static void nothing_is_an_object(void **state)
{
    struct hf_writer *writer = hf_writer_new(HF_WRITER_JSON);
    char *text = hf_writer_finish(writer);

    assert_string_equal(text, "{}\n");
    free(text);
    hf_writer_free(writer);
}

static void expect_written(struct hf_writer *writer, const char *expected)
{
    HF_CLEANUP(hf_freep) char *text = hf_writer_finish(writer);

    assert_string_equal(text, expected);
    hf_writer_free(writer);
}

static void foreign_text_is_harmless(void **state)
{
    static const char foreign[] = "\374 \303\274 \033[2J \302\233 password=abc\nforged";
    struct hf_writer *text = hf_writer_new(HF_WRITER_TEXT), *json = hf_writer_new(HF_WRITER_JSON);

    hf_write_line(text, "own\n%s", foreign);
    expect_written(text, "own\n? \303\274 ?[2J ? password=******?forged\n");
    hf_write_string(json, "a", NULL, foreign);
    expect_written(json, "{\n  \"a\": \"? \303\274 \\u001b[2J \\u009b password=******\\nforged\"\n}\n");
}

static void data_is_exact_except_on_a_terminal(void **state)
{
    struct hf_writer *writer = hf_writer_new(HF_WRITER_TEXT);

    hf_write_raw(writer, "password=a\r\n");
    hf_writer_set_terminal(writer, true);
    hf_write_raw(writer, "password=a\r\n");
    expect_written(writer, "password=a\r\npassword=a?\n");
}

/* Every pair of bytes, followed by the bytes that complete a surrogate, an overlong form or U+FFFF. */
static void any_bytes_make_valid_xml(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0}, xml = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *written = NULL, *set = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;

    for (int first = 1; first < 256; first++)
        for (int second = 1; second < 256; second++)
            hf_buf_printf(&bytes, "%c%c\xbf\xbf", first, second);
    hf_buf_puts(&xml, "<a b='");
    hf_buf_xml(&xml, bytes.data);
    hf_buf_puts(&xml, "'/>");
    assert_null(hf_xml_parse(xml.data, xml.length, "written", &written));
    hf_xml_set(xmlDocGetRootElement(written), "b", bytes.data);
    text = hf_xml_text(xmlDocGetRootElement(written), false);
    assert_null(hf_xml_parse(text, strlen(text), "set", &set));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(as_text),
        cmocka_unit_test(a_hint_in_a_value_stays_on_its_line),
        cmocka_unit_test(as_json),
        cmocka_unit_test(nothing_is_an_object),
        cmocka_unit_test(foreign_text_is_harmless),
        cmocka_unit_test(data_is_exact_except_on_a_terminal),
        cmocka_unit_test(any_bytes_make_valid_xml),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
