/* test_cli_why_locks.c - the explanation and the remedy when a node cannot get the lock that gives quorum. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "proto/lock/fault.h"
#include "cli/session/why_locks.h"

/* What the guards of version 0.2.0 send instead of a code. */
#define LOCK_KEY_REFUSED "does not accept this cluster's lock key"
#define LOCK_START_SERVER "start holdfast-arbiterd there"

#define KEY "/etc/holdfast/lock-keys/web.key"
#define COPY(FROM)                                                                                           \
    "scp -p root@" FROM ":" KEY " " KEY " && systemctl try-reload-or-restart holdfast-guard "                \
    "holdfast-arbiterd"

/* A server with a NULL message grants the lock.  One with "" does not answer. */
static struct guard_status servers(const char *const said[][2], size_t n)
{
    struct guard_status status = {.server_count = n};

    for (size_t i = 0; i < n; i++) {
        status.servers[i].up = said[i][1] == NULL;
        guard_copy(status.servers[i].name, sizeof(status.servers[i].name), said[i][0]);
        guard_copy(status.servers[i].reason, sizeof(status.servers[i].reason),
                   said[i][1] == NULL ? "" : said[i][1]);
    }
    return status;
}

static void assert_text(const char *expected, const char *text)
{
    if (expected == NULL)
        assert_null(text);
    else
        assert_string_equal(expected, text == NULL ? "(nothing)" : text);
}

static void assert_locks(const char *const said[][2], size_t n, const char *words, const char *remedy)
{
    struct guard_status status = servers(said, n);
    struct why_locks locks = why_locks_read(&status, KEY);

    assert_text(words, locks.said);
    assert_text(remedy, locks.remedy);
    why_locks_clear(&locks);
    assert_null(locks.said);
}

static void test_enough_grant(void **state)
{
    assert_locks((const char *const[][2]){{"a", NULL}, {"b", NULL}, {"c", ""}}, 3, NULL, NULL);
    assert_locks(NULL, 0, NULL, NULL);
}

static void test_servers_that_are_not_started(void **state)
{
    assert_locks((const char *const[][2]){{"127.0.0.1:7433", "refused: " LOCK_START_SERVER},
                                          {"a.example", "refused: " LOCK_START_SERVER},
                                          {"c", NULL}},
                 3, "127.0.0.1:7433: refused: " LOCK_START_SERVER "; a.example: refused: " LOCK_START_SERVER,
                 "systemctl start holdfast-arbiterd && "
                 "ssh root@a.example systemctl start holdfast-arbiterd");
}

/* Starting the stopped server would not help, because it would refuse the key too. */
static void test_a_key_that_is_refused(void **state)
{
    assert_locks(
        (const char *const[][2]){{"127.0.0.1", LOCK_START_SERVER},
                                 {"[2001:db8::9]:7433", LOCK_KEY_REFUSED},
                                 {"c", LOCK_KEY_REFUSED}},
        3, "127.0.0.1: " LOCK_START_SERVER "; [2001:db8::9]:7433: " LOCK_KEY_REFUSED "; c: " LOCK_KEY_REFUSED,
        COPY("[2001:db8::9]"));
}

static void test_machines_that_are_off(void **state)
{
    assert_locks((const char *const[][2]){{"a", ""}, {"b", "did not answer"}, {"c", NULL}}, 3,
                 "a: does not answer; b: did not answer", NULL);
}

static void test_hints_are_not_part_of_the_cause(void **state)
{
    assert_locks((const char *const[][2]){{"a", "expired; hint: renew it"}, {"b", ""}, {"c", NULL}}, 3,
                 "a: expired; b: does not answer", "lock server a: renew it");
    assert_locks((const char *const[][2]){{"a.example", "refused; hint: " LOCK_START_SERVER}}, 1,
                 "a.example: refused", "ssh root@a.example systemctl start holdfast-arbiterd");
}

/* The suggested command must be safe to paste into a shell. */
static void test_a_key_file_with_another_name(void **state)
{
    struct guard_status status = servers((const char *const[][2]){{"192.0.2.1", LOCK_KEY_REFUSED}}, 1);
    struct why_locks locks = why_locks_read(&status, "/etc/a key; rm");

    assert_text("192.0.2.1: " LOCK_KEY_REFUSED, locks.said);
    assert_null(locks.remedy);
    why_locks_clear(&locks);
}

static void test_the_code_decides_whatever_the_text_is(void **state)
{
    struct guard_status status = servers((const char *const[][2]){{"192.0.2.1", LOCK_KEY_REFUSED}}, 1);
    struct why_locks locks;

    status.link_faults[0] = LOCK_FAULT_NOT_LISTENING;
    locks = why_locks_read(&status, KEY);
    assert_text("ssh root@192.0.2.1 systemctl start holdfast-arbiterd", locks.remedy);
    why_locks_clear(&locks);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_code_decides_whatever_the_text_is),
        cmocka_unit_test(test_enough_grant),
        cmocka_unit_test(test_servers_that_are_not_started),
        cmocka_unit_test(test_a_key_that_is_refused),
        cmocka_unit_test(test_machines_that_are_off),
        cmocka_unit_test(test_hints_are_not_part_of_the_cause),
        cmocka_unit_test(test_a_key_file_with_another_name),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
