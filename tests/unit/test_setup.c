/* test_setup.c - join tokens, and the configuration files that setup generates. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "proto/conf/corosync_conf.h"
#include "setup/corosync_key.h"
#include "setup/plan.h"
#include "setup/receipt.h"
#include "setup/succession.h"
#include "setup/token.h"

/* --- tokens --- */

static void a_token_comes_back(void **state)
{
    struct setup_token token = {.role = SETUP_ARBITER,
                                .addresses = (char *)"192.0.2.1,fd77::1",
                                .port = SETUP_PORT},
                       read;

    for (int i = 0; i < 100; i++) {
        char *text;

        token_secret_new(token.secret);
        token.port = i % 2 == 0 ? SETUP_PORT : 7500;
        text = token_write(&token);
        assert_null(strpbrk(text, " '\"*?[]{}()<>|&;$\\!~#`")); /* needs no quoting in any shell */
        assert_null(token_read(text, &read));
        assert_int_equal(read.role, SETUP_ARBITER);
        assert_int_equal(read.port, token.port);
        assert_string_equal(read.addresses, token.addresses);
        assert_string_equal(read.secret, token.secret);
        token_free(&read);
        free(text);
    }
}

static void expect_refusal(const char *text, const char *why)
{
    struct setup_token token;
    struct hf_error *error = token_read(text, &token);

    assert_int_equal(hf_error_kind(error), HF_USAGE);
    assert_non_null(strstr(hf_error_text(error), why));
    hf_error_free(error);
    token_free(&token);
}

static void a_token_is_typed_by_people(void **state)
{
    struct setup_token token = {.addresses = (char *)"a.example", .port = SETUP_PORT, .secret = ""}, read;
    char *text, wrong[128], *at;

    token_secret_new(token.secret);
    text = token_write(&token);
    snprintf(wrong, sizeof(wrong), " %s\r\n", text);
    for (char *letter = wrong; *letter != '\0'; letter++)
        *letter = (char)(*letter >= 'a' && *letter <= 'z' ? *letter - 32 : *letter);
    assert_null(token_read(wrong, &read));
    assert_string_equal(read.secret, token.secret);
    token_free(&read);

    snprintf(wrong, sizeof(wrong), "%s", text);
    at = strrchr(wrong, '/') + 1;
    *at = *at == '7' ? '8' : '7';
    expect_refusal(wrong, "the token is mistyped");
    snprintf(wrong, sizeof(wrong), "%s", text);
    wrong[strlen(wrong) - 1] = '\0';
    expect_refusal(wrong, "has 19 characters after the slash, expected 20");
    expect_refusal("web", "'web' is not a token");
    expect_refusal("node@+7434/00000-00000-00000-00000", "has no address");
    expect_refusal("", "is not a token");
    expect_refusal("server@a/7kqm3-xw9p2-fd8hn-t4yzc", "begins with 'server'");
    expect_refusal("node@a+x/7kqm3-xw9p2-fd8hn-t4yzc", "invalid port 'x'");
    free(text);
}

/* --- corosync.conf --- */

static const struct plan_addresses two = {.list = {{"10.0.0.1", 24}, {"10.1.0.1", 16}}, .count = 2};

static void expect_in(const char *conf, const char *path, int index, const char *value)
{
    char *found = corosync_conf_get(conf, path, index);

    if (value == NULL)
        assert_null(found);
    else
        assert_string_equal(found, value);
    free(found);
}

static char *join(char *conf, const char *name, const char *addresses, const char *seen)
{
    struct plan_joiner joiner = {.name = name, .seen = seen};
    char *changed = NULL;
    struct hf_error *error = plan_addresses_read(addresses, &joiner.addresses);

    if (error == NULL)
        error = plan_add(conf, &joiner, &two, &changed);
    assert_string_equal(hf_error_text(error), "");
    assert_null(corosync_conf_check(changed));
    free(conf);
    return changed;
}

static void corosyncs_key_is_found(void **state)
{
    static const struct {
        const char *options, *file;
        bool used, replaceable;
    } cases[] = {{"", COROSYNC_KEY, false, true},
                 {"secauth: off", COROSYNC_KEY, false, true},
                 {"secauth: on", COROSYNC_KEY, true, true},
                 {"secauth: off\nsecauth: on", COROSYNC_KEY, true, true},
                 {"crypto_hash: sha256", COROSYNC_KEY, true, true},
                 {"secauth: on\ncrypto_cipher: none", COROSYNC_KEY, true, true},
                 {"secauth: on\ncrypto_cipher: none\ncrypto_hash: none", COROSYNC_KEY, false, true},
                 {"secauth: on\nkeyfile: /etc/k\nkey: x", "/etc/k", true, true},
                 {"secauth: on\nkeyfile: k", COROSYNC_KEY, true, false},
                 {"secauth: on\nkey: x", COROSYNC_KEY, true, false}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *conf = hf_asprintf("totem {\n%s\n}\n", cases[i].options);
        HF_CLEANUP(hf_freep) char *file = corosync_key_file(conf);
        HF_CLEANUP(hf_error_freep) struct hf_error *error = corosync_key_check(conf);

        assert_string_equal(file, cases[i].file);
        assert_int_equal(corosync_key_is_used(conf), cases[i].used);
        assert_int_equal(error == NULL, cases[i].replaceable);
    }
}

static void nodes_come_and_go(void **state)
{
    char *conf = plan_conf("web", "a", &two), *less;

    assert_null(corosync_conf_check(conf));
    assert_false(plan_is_sample(conf));
    expect_in(conf, "totem.cluster_name", 0, "web");
    expect_in(conf, "quorum.two_node", 0, "0");

    conf = join(conf, "b", "10.1.7.2/16,10.0.0.2/24", "10.0.0.2");
    assert_int_equal(plan_count(conf), 2);
    expect_in(conf, "quorum.two_node", 0, "1");
    expect_in(conf, "nodelist.node.ring0_addr", 1, "10.0.0.2");
    expect_in(conf, "nodelist.node.ring1_addr", 1, "10.1.7.2");
    expect_in(conf, "nodelist.node.nodeid", 1, "2");

    conf = join(conf, "c", "10.0.0.3/24,10.1.0.3/16", "10.0.0.3");
    expect_in(conf, "quorum.two_node", 0, "0");
    expect_in(conf, "nodelist.node.nodeid", 2, "3");

    assert_null(plan_remove(conf, "b", &less));
    assert_int_equal(plan_count(less), 2);
    assert_false(plan_has(less, "b"));
    expect_in(less, "quorum.two_node", 0, "1");
    free(less);

    conf = join(conf, "b", "10.0.0.9/24,10.1.0.9/16", "10.0.0.9"); /* another machine of that name */
    assert_int_equal(plan_count(conf), 3);
    expect_in(conf, "nodelist.node.nodeid", 2, "2");
    expect_in(conf, "nodelist.node.ring0_addr", 2, "10.0.0.9");
    free(conf);
}

static void links_are_what_both_have(void **state)
{
    char *conf = join(plan_conf("web", "a", &two), "b", "10.1.0.2/16", "10.1.0.2");

    expect_in(conf, "nodelist.node.ring0_addr", 0, "10.1.0.1");
    expect_in(conf, "nodelist.node.ring0_addr", 1, "10.1.0.2");
    expect_in(conf, "nodelist.node.ring1_addr", 1, NULL);
    free(conf);

    /* A node that shares no network is reached through a router, at the source address of its request. */
    conf = join(plan_conf("web", "a", &two), "b", "172.16.0.1/16,172.17.0.1/16", "172.17.0.1");
    expect_in(conf, "nodelist.node.ring0_addr", 0, "10.0.0.1");
    expect_in(conf, "nodelist.node.ring0_addr", 1, "172.17.0.1");
    expect_in(conf, "nodelist.node.ring1_addr", 0, NULL);
    free(conf);

    conf = join(plan_conf("web", "a", &two), "b", "10.0.0.2/24,10.1.0.1/16", "10.0.0.2");
    assert_null(strstr(conf, "ring1_addr"));
    free(conf);
    conf = join(plan_conf("web", "a", &two), "b", "10.0.0.2/24,172.16.0.1/16", "10.0.0.2");
    expect_in(conf, "nodelist.node.ring1_addr", 0, NULL);
    expect_in(conf, "nodelist.node.ring0_addr", 1, "10.0.0.2");
    free(conf);
}

static void a_node_without_a_link_is_refused(void **state)
{
    char *conf = join(plan_conf("web", "a", &two), "b", "10.0.0.2/24,10.1.0.2/16", "10.0.0.2"), *changed;
    struct plan_joiner joiner = {
        .name = "c", .addresses = {.list = {{"10.0.0.3", 24}}, .count = 1}, .seen = "10.0.0.3"};
    struct hf_error *error = plan_add(conf, &joiner, &two, &changed);

    assert_int_equal(hf_error_kind(error), HF_REFUSED);
    assert_non_null(strstr(hf_error_text(error), "c has no address in the network of link 1 (10.1.0.1)"));
    assert_null(changed);
    hf_error_free(error);
    free(conf);
}

static void debians_sample_is_no_cluster(void **state)
{
    assert_true(plan_is_sample(
        "totem {\n\tversion: 2\n\n\tcluster_name: debian\n}\nnodelist {\n\n\tnode {\n\t\tname: node1\n"
        "\t\tnodeid: 1\n\t\tring0_addr: 127.0.0.1\n\t}\n}\n"));
    assert_false(plan_is_sample("totem {\n}\n"));
}

static void a_node_gets_another_address(void **state)
{
    char *conf = join(plan_conf("web", "a", &two), "b", "10.1.7.2/16,10.0.0.2/24", "10.0.0.2"), *moved;

    assert_null(plan_move(conf, "a", "10.1.0.9", &two, &moved));
    expect_in(moved, "nodelist.node.ring0_addr", 0, "10.0.0.1");
    expect_in(moved, "nodelist.node.ring1_addr", 0, "10.1.0.9");
    expect_in(moved, "nodelist.node.ring1_addr", 1, "10.1.7.2");
    free(moved);
    assert_null(plan_move(conf, "a", "192.0.2.9", &two, &moved)); /* another network: the first link */
    expect_in(moved, "nodelist.node.ring0_addr", 0, "192.0.2.9");
    free(moved);
    free(conf);
}

static void either_of_two_nodes_may_go_on_alone(void **state)
{
    static const char old[] =
        "nodelist {\nnode {\nring0_addr: a\n}\nnode {\nring0_addr: b\n}\n}\nquorum {\n}\n";
    char *conf;

    assert_null(plan_votes(old, &conf));
    expect_in(conf, "quorum.two_node", 0, "1");
    expect_in(conf, "quorum.wait_for_all", 0, "0");
    free(conf);
}

/* --- lock servers --- */

static const char lockers[] =
    "[guard]\ncluster = web\nserver = 10.0.0.1\nserver = 10.0.0.2\nserver = c.example\n";

static void expect_reason(struct hf_error *error, const char *why)
{
    assert_int_equal(hf_error_kind(error), HF_REFUSED);
    assert_non_null(strstr(hf_error_text(error), why));
    hf_error_free(error);
}

static void expect_place(char *found, const char *expected)
{
    assert_string_equal(found, expected);
    free(found);
}

static void a_vacant_place_is_not_the_arbiters(void **state)
{
    char *conf = join(plan_conf("web", "a", &two), "b", "10.0.0.9/24", "10.0.0.9");

    expect_place(succession_outsider(lockers, conf, "c.example"), "10.0.0.2");
    expect_place(succession_arbiter(lockers, conf, "c.example", "d.example"), "c.example");
    expect_place(succession_arbiter(lockers, conf, "old.example", "c.example"), "c.example");
    expect_place(succession_arbiter(lockers, conf, NULL, "d.example"), "10.0.0.2");
    free(conf);
}

static void another_lock_server_takes_the_place_of_one_that_leaves(void **state)
{
    char *conf = plan_conf("web", "a", &two), *next, *changed, *twice;

    conf = join(conf, "b", "10.0.0.2/24", "10.0.0.2");
    assert_null(succession_next(lockers, conf, "a"));
    assert_null(succession_leave(lockers, conf, "a", "c.example", false)); /* b goes on alone */
    conf = join(conf, "d", "10.0.0.4/24", "10.0.0.4");
    next = succession_next(lockers, conf, "a");
    assert_string_equal(next, "10.0.0.4");
    assert_null(succession_leave(lockers, conf, "a", "c.example", false));

    changed = succession_swap(lockers, "10.0.0.1", next);
    assert_true(succession_has(changed, "10.0.0.4"));
    assert_false(succession_has(changed, "10.0.0.1"));
    assert_null(succession_check(lockers, changed));
    twice = succession_swap(changed, "10.0.0.2", "10.0.0.5");
    expect_reason(succession_check(lockers, twice), "differ");
    free(next);
    free(changed);
    free(twice);
    free(conf);
}

static void the_last_three_lock_servers_stay(void **state)
{
    const char *three = "server = 10.0.0.1\nserver = 10.0.0.2\nserver = 10.0.0.4\n";
    char *conf = plan_conf("web", "a", &two);

    conf = join(conf, "b", "10.0.0.2/24", "10.0.0.2");
    conf = join(conf, "d", "10.0.0.4/24", "10.0.0.4");
    expect_reason(succession_leave(three, conf, "a", NULL, false), "no other node can replace it");
    assert_null(succession_leave(three, conf, "a", NULL, true));
    free(conf);
}

static void a_lock_server_stays_while_the_others_are_no_majority(void **state)
{
    const struct guard_server good = {.up = true, .known = true, .last_heard = 10};
    const struct guard_server faulty[] = {
        {.name = "down", .known = true, .last_heard = 10},
        {.name = "silent", .up = true, .known = true, .last_heard = 9},
        {.name = "blank", .up = true, .last_heard = 10},
        {.name = "waiting", .up = true, .known = true, .last_heard = 10, .ready_at = 11},
        {.name = "refusing", .up = true, .known = true, .last_heard = 10, .reason = "disk"},
    };
    struct guard_server servers[] = {good, good, good, good, good};

    assert_null(succession_spare(servers, 3, 0, 10));
    expect_reason(succession_spare(servers, 1, 0, 10), "no other");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(faulty); i++) {
        servers[2] = faulty[i];
        expect_reason(succession_spare(servers, 3, 0, 10), faulty[i].name);
        assert_null(succession_spare(servers, 3, 2, 10));
        assert_null(succession_spare(servers, 5, 0, 10));
    }
    servers[0].up = false;
    assert_null(succession_spare(servers, 3, 0, 10));
}

/* --- what all nodes have --- */

static void nodes_agree_whatever_else_the_file_says(void **state)
{
    const char *other =
        "nodelist {\n node {\n  ring0_addr: 10.0.0.1\n  ring1_addr: 10.1.0.1\n  name: a\n }\n}\n";
    char *conf = plan_conf("web", "a", &two),
         *more = join(plan_conf("web", "a", &two), "b", "10.0.0.2/24", "10.0.0.2");

    assert_true(plan_agrees(conf, conf));
    assert_true(plan_agrees(conf, other)); /* corosync generates the node id */
    assert_false(plan_agrees(conf, more));
    assert_false(plan_agrees(more, conf));
    free(conf);
    free(more);
}

static void an_option_of_guard_conf_is_set(void **state)
{
    char *text = plan_guard_set("# mine\n[guard]\ncluster = web\n node=a  # old\nlease = 1s", "node", "b");

    assert_string_equal(text, "# mine\n[guard]\nnode = b\ncluster = web\nlease = 1s");
    free(text);
}

/* The file .joined, in the format of version 0.3.0. */
static void a_stored_receipt_is_found(void **state)
{
    char text[] = "0123456789abcdef other /dev/null\n"
                  "015890c1f1443364 left /no/such/guard.conf\n"
                  "015890c1f1443364 web /dev/null\n";
    const struct setup_token token = {.secret = "7kqm3xw9p2fd8hnt4yzc"};
    char *cluster = receipt_find_in(text, &token);

    assert_non_null(cluster);
    assert_string_equal(cluster, "web");
    free(cluster);
    assert_null(receipt_find_in(NULL, &token));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stored_receipt_is_found),
        cmocka_unit_test(a_token_comes_back),
        cmocka_unit_test(a_token_is_typed_by_people),
        cmocka_unit_test(corosyncs_key_is_found),
        cmocka_unit_test(nodes_come_and_go),
        cmocka_unit_test(links_are_what_both_have),
        cmocka_unit_test(a_node_without_a_link_is_refused),
        cmocka_unit_test(debians_sample_is_no_cluster),
        cmocka_unit_test(a_node_gets_another_address),
        cmocka_unit_test(either_of_two_nodes_may_go_on_alone),
        cmocka_unit_test(a_vacant_place_is_not_the_arbiters),
        cmocka_unit_test(another_lock_server_takes_the_place_of_one_that_leaves),
        cmocka_unit_test(the_last_three_lock_servers_stay),
        cmocka_unit_test(a_lock_server_stays_while_the_others_are_no_majority),
        cmocka_unit_test(nodes_agree_whatever_else_the_file_says),
        cmocka_unit_test(an_option_of_guard_conf_is_set),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
