/* test_copy_opener.c - which files holdfast-keys opens for holdfast-copy. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include <sys/stat.h>
#include <unistd.h>

#include "daemon/copy/opener.h"
#include "lib/durable.h"

static void name_key(const char *config, const char *key)
{
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("[guard]\ncluster = web\nnode = a\nserver = 192.0.2.1\nkey = %s\n", key);

    assert_int_equal(hf_replace_file(config, text, strlen(text), 0600, (gid_t)-1), 0);
}

/* problem: a part of the error, or NULL if the key must be usable. */
static void try_key(struct opener *opener, const char *key, const char *problem)
{
    const struct tls_client_config config = {.cluster = "web", .node = "a", .key_file = key};
    struct tls_client *client = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = opener_new_tls(opener, &config, &client);

    tls_client_free(client);
    if (problem == NULL) {
        assert_string_equal(hf_error_text(error), "");
        return;
    }
    assert_non_null(strstr(hf_error_text(error), problem));
    assert_non_null(strstr(hf_error_text(error), key));
}

static void only_configured_files_are_opened(void **state)
{
    char directory[] = "/tmp/holdfast-opener-XXXXXX";
    HF_CLEANUP(hf_freep) char *config = NULL, *one = NULL, *two = NULL;
    struct opener opener;

    assert_non_null(mkdtemp(directory));
    config = hf_asprintf("%s/guard.conf", directory);
    one = hf_asprintf("%s/one.key", directory);
    two = hf_asprintf("%s/two.key", directory);
    assert_null(lock_key_new(one, "web"));
    assert_null(lock_key_new(two, "web"));
    name_key(config, "one.key");
    assert_null(opener_start(&opener, config));
    try_key(&opener, one, NULL);
    try_key(&opener, two, "Permission denied");

    name_key(config, two);
    try_key(&opener, two, NULL);
    try_key(&opener, one, NULL);

    assert_int_equal(chmod(two, 0644), 0);
    try_key(&opener, two, "chmod");
    unlink(two);
    try_key(&opener, two, "No such file");

    opener_stop(&opener);
    unlink(one);
    unlink(config);
    assert_int_equal(rmdir(directory), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_configured_files_are_opened)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
