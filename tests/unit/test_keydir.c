/* test_keydir.c - clusters with equal or similar names get separate key files and identities. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <ftw.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/lock/keydir.h"
#include "arbiter/keyring.h"

#define LONG "0123456789012345678901234567890123456789012345678901234567890"

static int make_directory(void **state)
{
    *state = hf_strdup("/tmp/test-keydir.XXXXXX");
    return mkdtemp(*state) == NULL;
}

static int remove_one(const char *path, const struct stat *status, int type, struct FTW *walk)
{
    return remove(path);
}

static int remove_directory(void **state)
{
    HF_CLEANUP(hf_freep) char *directory = *state;

    return nftw(directory, remove_one, 2, FTW_DEPTH | FTW_PHYS);
}

/* Each letter stands for one key. */
static struct lock_keys keys_of(const char *cluster, const char *letters)
{
    struct lock_keys keys = {0};

    snprintf(keys.cluster, sizeof(keys.cluster), "%s", cluster);
    for (; *letters != '\0'; letters++)
        lock_key_of("test", (char[]){*letters, '\0'}, &keys.keys[keys.count++]);
    return keys;
}

static void add(const char *directory, struct lock_keys keys)
{
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};

    assert_null(keydir_claim(directory, NULL, &keys, &entry));
    assert_null(keydir_add(&entry, &keys));
}

static void no_complaint(void *context, const char *text)
{
    fail_msg("%s", text);
}

static void expect_served(const char *directory, struct lock_keys keys, const char *identity)
{
    struct keyring *ring = keyring_new();

    assert_null(keyring_load(ring, directory, no_complaint, NULL));
    for (unsigned i = 0; i < keys.count; i++) {
        const struct lock_keys *found = keyring_match(ring, keys.cluster, keys.keys[i].id);

        assert_string_equal(found != NULL ? lock_keys_identity(found) : "", identity);
    }
    keyring_free(ring);
}

static void no_cluster_displaces_another(void **state)
{
    static const char *const clusters[][3] = {{"web", "a", "web"},         {"web", "b", "web@2"},
                                              {"web@2", "c", "web@2@2"},   {"web", "d", "web@3"},
                                              {"a/b", "e", "a/b"},         {"a_b", "f", "a_b@2"},
                                              {"../x", "g", "../x"},       {"db", "a", "db"},
                                              {LONG "ab", "h", LONG "ab"}, {LONG "ab", "i", LONG "@2"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(clusters); i++)
        add(*state, keys_of(clusters[i][0], clusters[i][1]));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(clusters); i++)
        expect_served(*state, keys_of(clusters[i][0], clusters[i][1]), clusters[i][2]);
}

static void a_file_with_another_name_keeps_its_identity(void **state)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/by-hand.key", (char *)*state);
    struct lock_keys first;

    assert_null(lock_key_new(path, "web"));
    assert_null(lock_keys_read(path, &first));
    add(*state, keys_of("web", "a"));
    add(*state, first);
    expect_served(*state, first, "web");
    expect_served(*state, keys_of("web", "a"), "web@2");
}

static void the_identity_survives_interrupted_key_changes(void **state)
{
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    const struct lock_keys last = keys_of("web", "e");

    add(*state, keys_of("web", "a"));
    add(*state, keys_of("web", "b"));
    add(*state, keys_of("web", "bc"));
    add(*state, keys_of("web", "cd"));
    add(*state, keys_of("web", "be"));
    expect_served(*state, keys_of("web", "bcde"), "web@2");
    assert_null(keydir_claim(*state, NULL, &last, &entry));
    assert_null(keydir_replace(&entry, &last));
    assert_null(lock_key_add(entry.path));
    expect_served(*state, keys_of("web", "bcd"), "");
    expect_served(*state, last, "web@2");
    expect_served(*state, keys_of("web", "a"), "web");
}

/* The text is also the fixture of the stored format. */
static void a_cluster_cannot_choose_its_identity(void **state)
{
    static const char text[] = "cluster web\nidentity db\nkey " LONG "abc\n";
    struct lock_keys keys;

    assert_null(lock_keys_parse(text, "text", &keys));
    assert_string_equal(lock_keys_identity(&keys), "db");
    add(*state, keys_of("db", "a"));
    add(*state, keys);
    expect_served(*state, keys, "web");
    expect_served(*state, keys_of("db", "a"), "db");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, make_directory, remove_directory)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(no_cluster_displaces_another),
        TEST(a_file_with_another_name_keeps_its_identity),
        TEST(the_identity_survives_interrupted_key_changes),
        TEST(a_cluster_cannot_choose_its_identity),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
