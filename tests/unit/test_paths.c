/* test_paths.c - several paths to one lock server: which addresses there are, and which one is used. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/conf/server_paths.h"
#include "lib/durable.h"

#define MS INT64_C(1000000)
#define HEAD "[guard]\ncluster = web\nnode = n1\nkey = /k\n"

/* --- the choice --- */

/* With a lease of 800 ms, path 0 is active and path 1 has been probed. */
static struct paths two_paths(void)
{
    struct paths paths = paths_new(800);
    struct paths_actions actions;

    paths_step(&paths, PATHS_ADDED, 0, MS);
    paths_step(&paths, PATHS_ADDED, 1, MS);
    assert_true(paths_step(&paths, PATHS_CONNECTED, 0, MS).up);
    actions = paths_step(&paths, PATHS_CONNECTED, 1, MS);
    assert_false(actions.up);
    assert_int_equal(actions.connect_at[1], 5001 * MS);
    return paths;
}

static void search(struct paths *paths)
{
    struct paths_actions actions;

    paths_step(paths, PATHS_SENT, 0, 1000 * MS);
    paths_step(paths, PATHS_SENT, 0, 1050 * MS);
    assert_int_equal(paths_deadline(paths), 1100 * MS);
    assert_false(paths_step(paths, PATHS_TICK, 0, 1099 * MS).ping);
    actions = paths_step(paths, PATHS_TICK, 0, 1100 * MS);
    assert_true(actions.ping);
    assert_int_equal(actions.connect_at[0], 0);
    assert_int_equal(actions.connect_at[1], 1100 * MS);
}

static void a_silent_path_is_replaced(void **state)
{
    struct paths paths = two_paths();
    struct paths_actions actions;

    search(&paths);
    actions = paths_step(&paths, PATHS_CONNECTED, 1, 1102 * MS);
    assert_true(actions.up);
    assert_int_not_equal(actions.connect_at[0], 0);
    assert_int_equal(paths.active, 1);
    assert_false(paths_step(&paths, PATHS_FAILED, 0, 2200 * MS).down);
    assert_int_equal(paths.health[0], PATH_DOWN);
}

static void a_slow_path_stays_and_gets_more_time(void **state)
{
    struct paths paths = two_paths();

    search(&paths);
    paths_step(&paths, PATHS_HEARD, 0, 1110 * MS);
    assert_false(paths_step(&paths, PATHS_CONNECTED, 1, 1111 * MS).up);
    assert_int_equal(paths.active, 0);
    paths_step(&paths, PATHS_SENT, 0, 2000 * MS);
    assert_int_equal(paths_deadline(&paths), 2220 * MS);
}

static void a_failed_interface_starts_the_search_early(void **state)
{
    struct paths paths = two_paths();

    paths_step(&paths, PATHS_SUSPECT, 0, 1000 * MS);
    paths_step(&paths, PATHS_SENT, 0, 1000 * MS);
    assert_int_equal(paths_step(&paths, PATHS_TICK, 0, 1001 * MS).connect_at[1], 1001 * MS);

    /* A path that answers has not used that interface. */
    paths_step(&paths, PATHS_HEARD, 0, 1002 * MS);
    assert_false(paths_step(&paths, PATHS_CONNECTED, 1, 1003 * MS).up);
    paths_step(&paths, PATHS_SENT, 0, 1200 * MS);
    assert_int_equal(paths_deadline(&paths), 1300 * MS);
}

static void a_closed_path_wakes_the_others(void **state)
{
    static const enum paths_input causes[] = {PATHS_FAILED, PATHS_REMOVED, PATHS_RESET};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(causes); i++) {
        struct paths paths = two_paths();
        struct paths_actions actions = paths_step(&paths, causes[i], 0, 1000 * MS);

        assert_int_equal(actions.down, causes[i] != PATHS_RESET);
        assert_in_range(actions.connect_at[1], 1000 * MS, 1020 * MS);
        assert_true(paths_step(&paths, PATHS_CONNECTED, 1, 1021 * MS).up);
    }
}

static void a_single_path_is_left_alone(void **state)
{
    struct paths paths = two_paths();

    assert_false(paths_step(&paths, PATHS_REMOVED, 1, 2 * MS).down);
    paths_step(&paths, PATHS_SENT, 0, 3 * MS);
    assert_int_equal(paths_deadline(&paths), INT64_MAX);
}

/* --- the addresses --- */

static void assert_paths(const struct guard_config *config, unsigned server, const char *networks,
                         const char *expected)
{
    struct server_paths paths HF_CLEANUP(server_paths_free) = server_paths_find(config, server, networks);
    char *found HF_CLEANUP(hf_freep) = server_paths_join(&paths, 0);

    assert_string_equal(found, expected);
}

static void parse(const char *text, struct guard_config *config)
{
    guard_config_init(config);
    assert_null(guard_config_parse(text, "/guard.conf", config));
    assert_null(guard_config_resolve(config));
}

static void a_server_may_have_several_addresses(void **state)
{
    struct guard_config config HF_CLEANUP(guard_config_free);

    parse(HEAD
          "server = 192.0.2.1,[2001:db8::1]:7000\nserver = 192.0.2.2 , 192.0.2.12, 192.0.2.22 b.example\n"
          "server = 192.0.2.3 c.example\n",
          &config);
    assert_int_equal(config.server_count, 3);
    assert_paths(&config, 0, "", "192.0.2.1,[2001:db8::1]:7000");
    assert_paths(&config, 1, "", "192.0.2.2,192.0.2.12,192.0.2.22");
    assert_paths(&config, 2, "", "192.0.2.3");
    assert_string_equal(config.servers[0].name, "192.0.2.1");
    assert_string_equal(config.servers[1].name, "b.example");
    assert_string_equal(config.servers[2].name, "c.example");
}

static void bad_lists_are_refused(void **state)
{
    static const char *const cases[][2] = {
        {HEAD "server = a,\n", "comma-separated list"},
        {HEAD "server = a,,b\n", "comma-separated list"},
        {HEAD "server = a,a\n", "a is listed twice"},
        {HEAD "server = a,b\nserver = c,b\n", "b is listed twice"},
        {HEAD "server = a,b,c,d,e,f,g,h,i\n", "at most 8"},
        {HEAD "arbiter = a b\n", "comma-separated list"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct guard_config config HF_CLEANUP(guard_config_free);
        struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;

        guard_config_init(&config);
        error = guard_config_parse(cases[i][0], "/guard.conf", &config);
        assert_non_null(strstr(hf_error_text(error), cases[i][1]));
    }
}

static void corosync_links_become_paths(void **state)
{
    static const char networks[] =
        "192.0.2.1 198.51.100.1 \n192.0.2.2 2001:db8::2 \n192.0.2.9 198.51.100.9 \n";
    struct guard_config config HF_CLEANUP(guard_config_free);

    parse(HEAD "server = 198.51.100.1\nserver = 192.0.2.2:7000\nserver = 192.0.2.3\n", &config);
    assert_paths(&config, 0, networks, "198.51.100.1,192.0.2.1");
    assert_paths(&config, 1, networks, "192.0.2.2:7000,[2001:db8::2]:7000");
    assert_paths(&config, 2, networks, "192.0.2.3");
}

static void another_servers_address_is_no_path(void **state)
{
    struct guard_config config HF_CLEANUP(guard_config_free);

    parse(HEAD "server = 192.0.2.1\nserver = [2001:db8:0::1]:7433\nserver = 192.0.2.3\n", &config);
    assert_paths(&config, 0, "192.0.2.1 2001:db8::1 198.51.100.1\n", "192.0.2.1,198.51.100.1");
}

static void write_file(const char *path, const char *text)
{
    assert_int_equal(hf_replace_file(path, text, strlen(text), 0600, (gid_t)-1), 0);
}

static void the_arbiter_is_found_by_any_address(void **state)
{
    char folder[] = "/tmp/holdfast-paths.XXXXXX";
    char *path HF_CLEANUP(hf_freep) = hf_asprintf("%s/guard.conf", mkdtemp(folder));
    struct guard_config config HF_CLEANUP(guard_config_free);

    guard_config_init(&config);
    free(config.arranged);
    config.arranged = hf_asprintf("%s/lock-servers.conf", folder);
    write_file(path, HEAD "arbiter = 198.51.100.3, 192.0.2.3\n");
    write_file(config.arranged, HEAD "server = 192.0.2.1\nserver = 192.0.2.2\nserver = 192.0.2.3\n");
    assert_null(guard_config_read(path, &config));
    assert_int_equal(remove(path) | remove(config.arranged) | remove(folder), 0);
    assert_string_equal(config.arbiter, "192.0.2.3");
    assert_paths(&config, 1, "", "192.0.2.2");
    assert_paths(&config, 2, "", "192.0.2.3,198.51.100.3");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_silent_path_is_replaced),
        cmocka_unit_test(a_slow_path_stays_and_gets_more_time),
        cmocka_unit_test(a_failed_interface_starts_the_search_early),
        cmocka_unit_test(a_closed_path_wakes_the_others),
        cmocka_unit_test(a_single_path_is_left_alone),
        cmocka_unit_test(a_server_may_have_several_addresses),
        cmocka_unit_test(bad_lists_are_refused),
        cmocka_unit_test(corosync_links_become_paths),
        cmocka_unit_test(another_servers_address_is_no_path),
        cmocka_unit_test(the_arbiter_is_found_by_any_address),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
