/* test_portable.c - code whose result must not depend on the word size, the C library or the hash library. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/types.h>
#include <time.h>
#include <unistd.h>

#include "proto/lock/key.h"
#include "arbiter/keyring.h"
#include "lib/hash.h"
#include "lib/multiply.h"
#include "lib/random.h"

static int readdir_error;

/* Replaces the C library's function in this program. */
struct dirent *readdir(DIR *directory)
{
    struct dirent *(*real)(DIR *) = (struct dirent * (*)(DIR *)) dlsym(RTLD_NEXT, "readdir64");

    if (readdir_error == 0)
        return real(directory);
    errno = readdir_error;
    return NULL;
}

static void file_sizes_and_times_have_64_bits(void **state)
{
    assert_int_equal(sizeof(off_t), 8);
    assert_int_equal(sizeof(ino_t), 8);
    assert_int_equal(sizeof(time_t), 8);
}

static void the_upper_half_of_a_product(void **state)
{
    assert_int_equal(hf_multiply_high(UINT32_MAX, UINT32_MAX), 0);
    assert_int_equal(hf_multiply_high(UINT64_C(1) << 32, UINT64_C(1) << 32), 1);
    assert_int_equal(hf_multiply_high(UINT64_MAX, UINT64_MAX), UINT64_MAX - 1);
    assert_int_equal(hf_multiply_high(0x6a09e667f3bcc909, 0xbb67ae8584caa73b), 0x4da02d93ab9e5f5c);
}

/* The examples of FIPS 180 and RFC 1321. */
static void hashes_match_their_standards(void **state)
{
    static const char abc[] = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    struct hf_sha256 *hash = hf_sha256_begin();
    char text[HF_SHA256_TEXT];

    hf_sha256_add(hash, "a", 1);
    hf_sha256_add(hash, "bc", 2);
    hf_sha256_end_text(hash, text);
    assert_string_equal(text, abc);
    hf_sha256_text("abc", 3, text);
    assert_string_equal(text, abc);
    hf_md5_text("abc", 3, text);
    assert_string_equal(text, "900150983cd24fb0d6963f7d28e17f72");
}

static void random_bytes_fill_the_whole_buffer(void **state)
{
    uint8_t first[1024] = {0}, second[1024] = {0};

    hf_random(first, sizeof(first));
    hf_random(second, sizeof(second));
    for (size_t i = 0; i < sizeof(first); i += 16)
        assert_memory_not_equal(first + i, second + i, 16);
}

static void no_complaint(void *context, const char *text)
{
    fail_msg("%s", text);
}

/* Without large file support, readdir() fails with EOVERFLOW on a 32-bit machine. */
static void an_unreadable_key_directory_is_reported_and_drops_no_key(void **state)
{
    char directory[] = "/tmp/holdfast-keys.XXXXXX";
    struct keyring *ring = keyring_new();
    struct hf_error *error;
    char *path;

    assert_non_null(mkdtemp(directory));
    path = hf_asprintf("%s/web.key", directory);
    assert_null(lock_key_new(path, "web"));
    assert_null(keyring_load(ring, directory, no_complaint, NULL));

    readdir_error = EOVERFLOW;
    error = keyring_load(ring, directory, no_complaint, NULL);
    readdir_error = 0;
    assert_int_equal(hf_error_kind(error), HF_FAILED);
    assert_non_null(keyring_find(ring, "web"));
    assert_int_equal(keyring_count(ring), 1);

    assert_int_equal(unlink(path), 0);
    assert_null(keyring_load(ring, directory, no_complaint, NULL));
    assert_null(keyring_find(ring, "web"));
    assert_int_equal(keyring_count(ring), 0);
    hf_error_free(error);
    keyring_free(ring);
    free(path);
    rmdir(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(file_sizes_and_times_have_64_bits),
        cmocka_unit_test(the_upper_half_of_a_product),
        cmocka_unit_test(hashes_match_their_standards),
        cmocka_unit_test(random_bytes_fill_the_whole_buffer),
        cmocka_unit_test(an_unreadable_key_directory_is_reported_and_drops_no_key),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
