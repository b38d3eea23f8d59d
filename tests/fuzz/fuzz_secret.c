/* fuzz_secret.c - any bytes as text to mask, as a secret, as a command's arguments, and as XML and JSON. */
#include <jansson.h>
#include <string.h>

#include "lib/json.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "lib/xml.h"

enum { WORDS_MAX = 16 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool condition)
{
    if (!condition)
        abort();
}

static char *quoted(const char *before, const char *value)
{
    struct hf_buf text = {0};

    hf_buf_puts(&text, before);
    hf_buf_json(&text, value);
    return hf_buf_take(&text);
}

static void require_masked(const char *text, const char *expected)
{
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(text);

    require(strcmp(masked, expected) == 0);
}

/* No part of a quoted secret remains, whatever it contains. */
static void as_secret(const char *text)
{
    HF_CLEANUP(hf_freep)
    char *value = hf_asprintf("Authorization: x%s", text), *password = quoted("password=", value),
         *header = quoted("http / header ", value), *check = quoted("check=", header);

    require_masked(password, "password=\"******\"");
    require_masked(check, "check=\"http / header \\\"Authorization: ******\\\"\"");
}

static void as_output(const char *text)
{
    HF_CLEANUP(hf_freep) char *json = quoted("", text), *line = hf_secret_masked(text);
    json_auto_t *parsed = json_loads(json, JSON_DECODE_ANY, NULL);
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;

    require(parsed != NULL);
    require(!hf_utf8_is_valid(text, HF_CHARS_ANY) || strcmp(json_string_value(parsed), text) == 0);
    hf_buf_puts(&xml, "<a b='");
    hf_buf_xml(&xml, text);
    hf_buf_puts(&xml, "'/>");
    require(hf_xml_parse(xml.data, xml.length, "fuzz", &document) == NULL);
    hf_secret_erase_parameter(line, "check", text);
    require(strpbrk(hf_utf8_clean(line, HF_CHARS_LINE), "\033\r\n") == NULL &&
            strstr(line, "\302\233") == NULL);
}

static void as_arguments(char *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    char *words[WORDS_MAX];
    int count = 0;

    while (text != NULL && count < WORDS_MAX)
        words[count++] = strsep(&text, " ");
    hf_secret_put_words(&line, count, words);
    free((void *)hf_secret_take_words(count, words));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);

    as_secret(text);
    as_output(text);
    as_arguments(text);
    return 0;
}
