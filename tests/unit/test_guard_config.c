/* test_guard_config.c - the guard's configuration: what is right is taken, what is wrong is named with its
 * line. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <fcntl.h>
#include <unistd.h>

#include <cmocka.h>

#include "proto/conf/guard_conf.h"

#define GOOD "[guard]\ncluster = web\nnode = node1\nserver = 192.0.2.1\nkey = /etc/holdfast/lock.key\n"

static void test_whole(void **state)
{
    struct guard_config config;

    guard_config_init(&config);

    struct hf_error *error =
        guard_config_parse("# the guard\n[guard]\n cluster=web # a name\nnode = node1\n"
                           "server = 192.0.2.1\nserver = 192.0.2.2:7000   two.example\n"
                           "server = [2001:db8::3]:7433\n"
                           "key = /etc/holdfast/lock.key\nlease = 300ms\ndrain = 5s\n"
                           "watchdog = /dev/watchdog\nwatchdog-timeout = 1min\npriority = 0",
                           "test", &config);

    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
    assert_string_equal(config.cluster, "web");
    assert_string_equal(config.node, "node1");
    assert_int_equal(config.server_count, 3);
    assert_string_equal(config.servers[0].address, "192.0.2.1");
    assert_null(config.servers[0].name);
    assert_string_equal(config.servers[1].address, "192.0.2.2:7000");
    assert_string_equal(config.servers[1].name, "two.example");
    assert_string_equal(config.servers[2].address, "[2001:db8::3]:7433");
    assert_string_equal(config.key, "/etc/holdfast/lock.key");
    assert_int_equal(config.lease_ms, 300);
    assert_int_equal(config.drain_ms, 5000);
    assert_string_equal(config.watchdog, "/dev/watchdog");
    assert_int_equal(config.watchdog_ms, 60000);
    assert_int_equal(config.priority, 0);
    guard_config_free(&config);
}

static void test_defaults(void **state)
{
    struct guard_config config;

    guard_config_init(&config);
    assert_null(guard_config_parse(GOOD, "test", &config));
    assert_int_equal(config.lease_ms, 1000);
    assert_int_equal(config.drain_ms, 0);
    assert_null(config.watchdog);
    assert_int_equal(config.priority, 20);
    assert_string_equal(config.socket, GUARD_SOCKET);
    assert_string_equal(config.orders, HF_RUNDIR "/guard.orders");
    guard_config_free(&config);
}

static void test_wrong(void **state)
{
    static const struct {
        const char *text, *expected;
    } cases[] = {
        {"cluster = web\n", "f:1: expected '[guard]' before"},
        {"\n[server]\n", "f:2: unknown section '[server]'; expected [guard]"},
        {"[guard]\ncluster web\n", "f:2: expected 'option = value'"},
        {"[guard]\nclustre = web\n", "f:2: unknown option 'clustre'\nhint: the options are cluster, "},
        {"[guard]\ncluster =\n", "f:2: cluster: expected a value"},
        {"[guard]\ncluster = a b\n", "f:2: cluster: expected 1 to 63 letters"},
        {"[guard]\ncluster = a\ncluster = b\n", "f:3: cluster is set twice"},
        {"[guard]\nlease = 5\n", "f:2: lease: expected a duration from 100 to 60000 ms"},
        {"[guard]\nlease = 99999999999s\n", "f:2: lease: expected a duration"},
        {"[guard]\nlease = 300 mm\n", "f:2: lease: expected a duration"},
        {"[guard]\nlease = -300ms\n", "f:2: lease: expected a duration"},
        {"[guard]\npriority = 100\n", "f:2: priority: expected a number from 0 to 99"},
        {"[guard]\npriority = 2s\n", "f:2: priority: expected a number"},
        {"[guard]\nkey = lock.key\n", "f:2: key: expected an absolute path"},
        {"[guard]\nserver = a b c\n", "f:2: server: expected ADDRESS[:PORT] [NAME]"},
        {"[guard]\nserver = a\nserver = a\n", "f:3: server: a is listed twice"},
        {"[guard]\nserver = a\nnode = n\nkey = /k\n", "f: cluster is missing"},
        {"[guard]\ncluster = c\nserver = a\nserver = b\nnode = n\nkey = /k\n", "needs an odd number"},
        {"[guard]\ncluster = c\nserver = a\nnode = n\n", "key is missing"},
        {GOOD "ca = /c\n", "cannot be combined"},
        {GOOD "right = quorum\n", "'right = quorum' cannot be combined with 'server'"},
        {"[guard]\nright = vote\n", "f:2: right: expected lease or quorum, found 'vote'"},
        {"[guard]\ncluster = c\nserver = a\nnode = n\nca = /c\n", "must be set together"},
        {"[guard]\nserver = 1\nserver = 2\nserver = 3\nserver = 4\nserver = 5\nserver = 6\nserver = 7\n"
         "server = 8\nserver = 9\nserver = 10\n",
         "f:11: server: more than 9"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct guard_config config;

        guard_config_init(&config);

        struct hf_error *error = guard_config_parse(cases[i].text, "f", &config);

        assert_int_equal(hf_error_kind(error), HF_REFUSED);
        if (strstr(hf_error_text(error), cases[i].expected) == NULL)
            fail_msg("'%s' does not say '%s'", hf_error_text(error), cases[i].expected);
        hf_error_free(error);
        guard_config_free(&config);
    }
}

/* Any text at all: an answer, and no memory lost (a sanitizer sees that). */
static void test_torn(void **state)
{
    static const char text[] = GOOD "server = 192.0.2.2 two\nserver = 192.0.2.3\nlease = 300ms\n[guard]\n";

    for (size_t cut = 0; cut < sizeof(text); cut++)
        for (int change = 0; change < 3; change++) {
            static const char instead[] = {'=', '\n', (char)0xff};
            struct guard_config config;
            char *copy = hf_strdup(text);

            copy[cut == sizeof(text) - 1 ? 0 : cut] = instead[change];
            guard_config_init(&config);
            hf_error_free(guard_config_parse(copy, "f", &config));
            guard_config_free(&config);
            free(copy);
        }
}

static void test_no_file(void **state)
{
    struct guard_config config;

    guard_config_init(&config);

    struct hf_error *error = guard_config_read("/no/such/file", &config);

    assert_int_equal(hf_error_kind(error), HF_FAILED);
    assert_non_null(strstr(hf_error_text(error), "/no/such/file"));
    hf_error_free(error);
    guard_config_free(&config);
}

/* A mark, UTF-16 and line ends that cannot be seen on a terminal. */
static void test_saved_elsewhere(void **state)
{
    static const char marked[] = "\xef\xbb\xbf[guard]\r\ncluster = web\r\nnode = node1\r\n"
                                 "server = 192.0.2.1\r\nkey = /etc/holdfast/lock.key\r\n";
    char path[] = "/tmp/test-guard-config.XXXXXX", wide[2 * sizeof(GOOD)] = "\xff\xfe";
    size_t length = 2;
    struct guard_config config;

    for (const char *c = GOOD; *c != '\0'; c++, length += 2)
        wide[length] = *c;
    for (int i = 0; i < 2; i++) {
        int fd = i == 0 ? mkstemp(path) : open(path, O_WRONLY | O_TRUNC);

        assert_true(write(fd, i == 0 ? marked : wide, i == 0 ? sizeof(marked) - 1 : length) > 0);
        close(fd);
        guard_config_init(&config);
        assert_null(guard_config_read(path, &config));
        assert_string_equal(config.node, "node1");
        assert_string_equal(config.key, "/etc/holdfast/lock.key");
        guard_config_free(&config);
    }
    unlink(path);
}

static void test_path_beside_the_file(void **state)
{
    struct guard_config config;

    guard_config_init(&config);
    assert_null(guard_config_parse("[guard]\ncluster = web\nnode = n\nserver = 192.0.2.1\nkey = web.key\n",
                                   "/etc/holdfast/guard.conf", &config));
    assert_string_equal(config.key, "/etc/holdfast/web.key");
    guard_config_free(&config);
}

static void test_names(void **state)
{
    struct guard_config config;

    guard_config_init(&config);
    assert_null(guard_config_parse("[guard]\ncluster = web\nnode = n\nserver = localhost:7000\n"
                                   "server = 192.0.2.2 other\nserver = localhost two.example\nkey = /k\n",
                                   "f", &config));
    assert_null(guard_config_resolve(&config));
    for (unsigned i = 0; i < 3; i += 2)
        assert_true(strncmp(config.servers[i].address, "127.0.0.1:", 10) == 0 ||
                    strncmp(config.servers[i].address, "[::1]:", 6) == 0);
    assert_non_null(strstr(config.servers[0].address, ":7000"));
    assert_string_equal(config.servers[0].name, "localhost"); /* as the certificate has it */
    assert_string_equal(config.servers[1].address, "192.0.2.2");
    assert_string_equal(config.servers[2].name, "two.example");
    guard_config_free(&config);
}

static void write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "w");

    assert_non_null(file);
    fputs(text, file);
    assert_int_equal(fclose(file), 0);
}

/* What the nodes arranged counts where guard.conf names no server and does not ask for quorum. */
static void test_arranged(void **state)
{
    static const struct {
        const char *more;
        unsigned servers;
    } cases[] = {{"", 3}, {"right = lease\n", 3}, {"right = QUORUM\n", 0}, {"server = 192.0.2.9\nkey = /k\n", 1}};
    char folder[] = "/tmp/test-guard-config.XXXXXX";
    HF_CLEANUP(hf_freep) char *path = NULL, *arranged = NULL;

    assert_non_null(mkdtemp(folder));
    path = hf_asprintf("%s/guard.conf", folder);
    arranged = hf_asprintf("%s/arranged.conf", folder);
    write_file(arranged, "[guard]\ncluster = web\nkey = arranged.key\nserver = n1\nserver = n2\nserver = n3\n");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *text = hf_asprintf("[guard]\ncluster = other\nnode = n1\n%s", cases[i].more);
        struct guard_config config;

        write_file(path, text);
        guard_config_init(&config);
        free(config.arranged);
        config.arranged = hf_strdup(arranged);
        assert_null(guard_config_read(path, &config));
        assert_int_equal(config.server_count, cases[i].servers);
        assert_int_equal(config.is_arranged, cases[i].servers == 3);
        assert_string_equal(config.cluster, config.is_arranged ? "web" : "other");
        guard_config_free(&config);
    }
    unlink(arranged);
    unlink(path);
    rmdir(folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_arranged),
        cmocka_unit_test(test_whole), cmocka_unit_test(test_defaults), cmocka_unit_test(test_wrong),
        cmocka_unit_test(test_torn),  cmocka_unit_test(test_no_file),  cmocka_unit_test(test_saved_elsewhere),
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_path_beside_the_file),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
