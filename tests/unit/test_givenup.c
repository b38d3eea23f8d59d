/* test_givenup.c - discarded configurations are stored on disk, and reported until a user has looked at
 * them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include <unistd.h>

#include "daemon/cib/log.h"
#include "daemon/holdfastd/discarded_store.h"
#include "lib/xml.h"

/* A file in the original format. */
static const char written[] =
    "holdfast-cib 1 f33268a15179fa9e53f50c902a7e4d54 0 46 269 22946300687b20131c4307fe1e4ff80f\n"
    "<cib epoch=\"46\" admin_epoch=\"0\" num_updates=\"0\" cib-last-written=\"2025-12-22 03:43:"
    "20Z\" update-client=\"configure tag precious: d1\" update-user=\"alice\"><configuration>"
    "<crm_config/><nodes/><resources/><constraints/><tags><tag id=\"precious\"/></tags>"
    "</configuration></cib>\n";

static void ok(struct hf_error *error)
{
    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
}

static int setup(void **state)
{
    char *folder = hf_strdup("/tmp/test-givenup.XXXXXX");

    assert_non_null(mkdtemp(folder));
    *state = folder;
    return 0;
}

static int teardown(void **state)
{
    HF_CLEANUP(hf_freep) char *folder = *state;
    HF_CLEANUP(hf_freep) char *command = hf_asprintf("rm -rf '%s'", folder);

    return system(command); /* NOLINT(cert-env33-c): a path of our own */
}

static void keep(const char *folder, const char *tag, const char *command)
{
    HF_CLEANUP(hf_freep)
    char *text =
        hf_asprintf("<cib epoch=\"46\"><configuration><crm_config/><nodes/><resources/><constraints/>"
                    "<tags><tag id=\"%s\"/></tags></configuration></cib>",
                    tag);
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct cib_document *document;

    ok(cib_document_parse(NULL, text, strlen(text), "test", false, &document));
    cib_document_set_origin(document, 1766375000, command, "alice");
    cib_log_put_snapshot(&bytes, document, 0);
    cib_document_free(document);
    ok(discarded_store_keep(folder, bytes.data, bytes.length));
}

static unsigned count(const char *folder, const char *words)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    unsigned found = 0;

    discarded_store_list(folder, &list);
    for (const char *at = hf_buf_text(&list); (at = strstr(at, words)) != NULL; at++)
        found++;
    return found;
}

static void expect_trouble(const char *folder, const char *words)
{
    HF_CLEANUP(hf_freep) char *text = discarded_store_trouble(folder);

    if (words == NULL)
        assert_null(text);
    else if (text == NULL || strstr(text, words) == NULL)
        fail_msg("'%s', expected '%s'", text == NULL ? "" : text, words);
}

static void test_named_until_seen(void **state)
{
    const char *folder = *state;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    expect_trouble(folder, NULL);
    keep(folder, "precious", "configure tag precious: d1");
    keep(folder, "dear", "configure tag dear: d1");
    expect_trouble(folder,
                   "by alice)\nhint: to see what is missing, run 'holdfast configure diff given-up.1'");
    assert_int_equal(count(folder, "number=\"given-up."), 2);
    assert_int_equal(count(folder, "time=\"1766375000\" version=\"0.46.0\""), 2);
    assert_int_equal(count(folder, "origin=\"configure tag precious: d1\" user=\"alice\""), 1);
    ok(discarded_store_read(folder, 1, &text));
    assert_non_null(strstr(hf_buf_text(&text), "<tag id=\"precious\"/>"));
    discarded_store_seen(folder, 1);
    expect_trouble(folder, "given-up.2");
    discarded_store_seen(folder, 2);
    discarded_store_seen(folder, 2);
    expect_trouble(folder, NULL);
    assert_int_equal(count(folder, "number=\"given-up."), 2);
    ok(discarded_store_read(folder, 2, &text));
}

static void test_names(void **state)
{
    const char *folder = *state;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_error *error;

    assert_int_equal(discarded_store_number("given-up.12"), 12);
    assert_int_equal(discarded_store_number("12"), 0);
    assert_int_equal(discarded_store_number("given-up."), 0);
    assert_int_equal(discarded_store_number("given-up.-1"), 0);
    assert_int_equal(discarded_store_number("given-up.1.seen"), 0);
    keep(folder, "a", "b");
    error = discarded_store_read(folder, 7, &text);
    assert_non_null(strstr(hf_error_text(error), "which has given-up.1"));
    hf_error_free(error);
}

static void test_few_are_kept(void **state)
{
    const char *folder = *state;

    for (int i = 0; i < 20; i++)
        keep(folder, "a", "b");
    assert_int_equal(count(folder, "number=\"given-up."), 8);
    assert_int_equal(count(folder, "number=\"given-up.20\""), 1);
}

static void write_as(const char *folder, const char *name, const char *bytes, size_t length)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", folder, name);
    FILE *file = fopen(path, "w");

    assert_non_null(file);
    assert_int_equal(fwrite(bytes, 1, length, file), length);
    assert_int_equal(fclose(file), 0);
}

static void test_damaged(void **state)
{
    const char *folder = *state;

    write_as(folder, "given-up.3", written, strlen(written) - 9);
    expect_trouble(folder, "cannot be read: ");
    discarded_store_seen(folder, 3);
    expect_trouble(folder, NULL);
    keep(folder, "a", "b");
    expect_trouble(folder, "given-up.4");
}

static void test_written_earlier(void **state)
{
    const char *folder = *state;

    write_as(folder, "given-up.1", written, strlen(written));
    expect_trouble(folder,
                   "by alice)\nhint: to see what is missing, run 'holdfast configure diff given-up.1'");
    assert_int_equal(count(folder, "origin=\"configure tag precious: d1\""), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_named_until_seen, setup, teardown),
        cmocka_unit_test_setup_teardown(test_names, setup, teardown),
        cmocka_unit_test_setup_teardown(test_few_are_kept, setup, teardown),
        cmocka_unit_test_setup_teardown(test_damaged, setup, teardown),
        cmocka_unit_test_setup_teardown(test_written_earlier, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
