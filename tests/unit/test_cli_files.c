/* test_cli_files.c - the manifest and the store of managed files. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <cmocka.h>

#include "cli/files/store.h"

#define DIGEST_OF_X "2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881"
#define HEAD "holdfast-files 1\t7\tsalt\n"
#define ENTRY(path, digest, mode)                                                                            \
    "file\t" path "\t" digest "\troot:adm\t/755:root:root\t/x,/y\tcheck\treload\tn1\t2\t" mode               \
    "\t1\t1700000000\t6\n"

/* Later versions must still read this sample. */
static const char sample[] = HEAD ENTRY("/etc/a b", DIGEST_OF_X, "416");

static void assert_kind(struct hf_error *error, enum hf_error_kind kind)
{
    assert_int_equal(hf_error_kind(error), kind);
    hf_error_free(error);
}

static void test_format(void **state)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const struct file_entry *entry;

    assert_null(manifest_decode(sample, &manifest));
    entry = manifest_find(&manifest, "/etc/a b", 2);
    assert_string_equal(entry->owner, "root:adm");
    assert_string_equal(entry->validate, "check");
    assert_int_equal(entry->mode, 0640);
    assert_int_equal(entry->serial, 6);
    manifest_encode(&manifest, "salt", &text);
    assert_string_equal(text.data, sample);
}

static void test_damaged_manifests(void **state)
{
    static const char *const texts[] = {"",
                                        "holdfast-files 2\t7\t\n",
                                        HEAD "file\t/a",
                                        HEAD ENTRY("a", DIGEST_OF_X, "0"),
                                        HEAD ENTRY("/a/../b", DIGEST_OF_X, "0"),
                                        HEAD ENTRY("/a", "../current", "0"),
                                        HEAD ENTRY("/a", DIGEST_OF_X, "4096")};
    struct manifest manifest = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        assert_kind(manifest_decode(texts[i], &manifest), HF_FAILED);
}

static void test_stamps(void **state)
{
    assert_int_equal(stamp_parse("7:1:" DIGEST_OF_X).serial, 7);
    assert_int_equal(stamp_parse("7:1:../current").serial, 0);
    assert_int_equal(stamp_parse(NULL).serial, 0);
    assert_true(files_are_outdated("7:1:a", NULL));
    assert_true(files_are_outdated("7:1:a", "6:1:b pending"));
    assert_false(files_are_outdated("7:1:a", "6:1:b 7:1:a"));
    assert_false(files_are_outdated("7:0:a", NULL));
    assert_false(files_are_outdated(NULL, NULL));
}

static void fill(struct manifest *manifest, int files, int versions, int64_t size)
{
    char path[16];

    manifest_clear(manifest);
    for (int file = 0; file < files; file++) {
        snprintf(path, sizeof(path), "/%d", file);
        for (int i = 1; i <= versions; i++)
            manifest_add(manifest,
                         &(struct file_entry){.path = path, .version = i, .serial = i, .size = size});
    }
}

static void test_limits(void **state)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};

    fill(&manifest, 256, 12, 1);
    assert_null(manifest_apply_limits(&manifest));
    assert_int_equal(manifest_find(&manifest, "/5", 0)->version, 12);
    assert_non_null(manifest_find(&manifest, "/5", 3));
    assert_null(manifest_find(&manifest, "/5", 2));
    fill(&manifest, 16, 4, FILES_MIB);
    assert_null(manifest_apply_limits(&manifest));
    assert_int_equal(manifest.count, 32);
    assert_non_null(manifest_find(&manifest, "/0", 3));
    fill(&manifest, 257, 1, 1);
    assert_kind(manifest_apply_limits(&manifest), HF_REFUSED);
    fill(&manifest, 17, 1, FILES_MIB);
    assert_kind(manifest_apply_limits(&manifest), HF_REFUSED);
}

static void test_store(void **state)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0}, loaded = {0};
    const struct hf_buf x = {.data = (char *)"x", .length = 1}, empty = {0};
    char store[] = "/tmp/holdfast-store-XXXXXX";
    struct stamp first, second;

    assert_non_null(mkdtemp(store));
    assert_null(store_write(store, DIGEST_OF_X, &empty));
    assert_false(store_has(store, DIGEST_OF_X));
    assert_null(store_put(store, &x));
    assert_null(manifest_decode(sample, &manifest));
    assert_null(store_put_manifest(store, &manifest, &first));
    assert_null(store_put_manifest(store, &manifest, &second));
    assert_false(stamp_equal(&first, &second));

    /* An old manifest must not be accepted under a newer serial number. */
    first.text[0] = '9';
    assert_kind(store_get_manifest(store, &first, &loaded), HF_REFUSED);

    assert_null(store_set_current(store, &second));
    store_collect_garbage(store);
    assert_int_equal(store_current(store, &loaded).serial, 7);
    assert_true(store_has(store, DIGEST_OF_X));
    assert_false(store_has(store, first.digest));
    assert_false(chdir(store) || unlink("current") || unlink(DIGEST_OF_X) || unlink(second.digest) ||
                 chdir("/") || rmdir(store));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_format), cmocka_unit_test(test_damaged_manifests),
        cmocka_unit_test(test_stamps), cmocka_unit_test(test_limits),
        cmocka_unit_test(test_store),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
