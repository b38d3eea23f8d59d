/* test_cli_timeline.c - merges the event logs of two nodes whose clocks are an hour apart. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "cli/history/timeline.h"
#include "lib/xml.h"

/* The logs of version 0.2.0: generation, version, the node's own ms, priority, text */
static const char n1[] = "5 0 3 5 7199990000 6 web_start_0 on n3\n"
                         "5 0 3 10 7200000000 5 n3 left: its machine is not heard any more\n"
                         "5 0 3 11 7200000100 6 transition 7: 2 actions, because a member was lost\n"
                         "5 0 3 11 7200000100 6 web_start_0 on n2\n"
                         "5 0 3 14 7200000900 5 transition 7: 2 of 2 actions done, 0 failed\n"
                         "5 0 4 15 7200900000 6 db_stop_0 on n1\n"
                         "5 0 4 16 7200900200 6 stop of db: done, exit code 0 (ok), 180 ms\n"
                         "5 0 4 16 7200900200 6 db_start_0 on n2\n";
static const char n2[] = "clock\t3600000000\n"
                         "5 0 3 10 3600000010 5 n3 left: its machine is not heard any more\n"
                         "5 0 3 12 3600000800 6 start of web: done, exit code 0 (ok), 700 ms\n"
                         "5 0 4 17 3600900900 6 start of db: done, exit code 0 (ok), 600 ms\n";

static char *tell(const struct node_log *log, size_t count, const xmlNode *revisions)
{
    const struct timeline_input input = {.logs = log, .count = count, .revisions = revisions, .since = 1};
    struct hf_writer *writer = hf_writer_new(HF_WRITER_TEXT);
    char *text;

    timeline_write(writer, &input);
    text = hf_writer_finish(writer);
    hf_writer_free(writer);
    return text;
}

static void test_the_order_is_the_clusters(void **state)
{
    const struct node_log logs[] = {{"n2", n2}, {"n1", n1}, {"n3", NULL}};
    const char changes[] =
        "<reply><revision number=\"4\" time=\"7200899\" user=\"anna\" origin=\"resource move db n2\"/>"
        "</reply>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *revisions = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;

    (void)state;
    assert_null(hf_xml_parse(changes, strlen(changes), "test", &revisions));
    text = tell(logs, 3, xmlDocGetRootElement(revisions));
    assert_string_equal(text, "1970-02-11 16:00:00  n2: n3 stopped responding\n"
                              "  16:00:00  n2         web moved from n3 to n2 (n3 stopped responding; "
                              "started 0.8 s after that was detected)\n"
                              "\n1970-03-25 08:14:59  anna changed the configuration: resource move db n2\n"
                              "  08:15:00  n1         db stopped on n1\n"
                              "  16:15:00  n2         db moved from n1 to n2\n");
}

/* The stored format of version 0.3.0. The texts that the timeline must not depend on are replaced by "-". */
static void test_a_cause_appears_once(void **state)
{
#define FAILOVER                                                                                             \
    "@lost\t\t\ta\n5 0 3 10 9000 5 -\n"                                                                      \
    "@no-quorum\n5 0 3 10 9000 5 -\n@quorum\n5 0 3 10 9100 5 -\n"                                            \
    "@moved\t192.0.2.10\t\tb\ta\ta stopped responding\t291\n5 0 3 11 9200 5 -\n"                             \
    "@moved\t192.0.2.11\t\tb\ta\ta stopped responding\t292\n5 0 3 11 9200 5 -\n"
    const struct node_log logs[] = {
        {"b", FAILOVER "@log\n5 0 3 12 9300 5 c left: its daemon ended\n"
                       "@failed\tdb\tstart\t\t\tdisk full\t20\n5 0 3 12 9400 4 -\n"
                       "@detail\n5 0 3 12 9400 4 -\n@done\tdb\tstop\n5 0 3 13 9500 6 -\n"
                       "@failed\tdb\tstart\t\t\tdisk full\t21\n5 0 3 14 9600 4 -\n"
                       "@verdict\tdown\n5 0 3 15 12000 5 cluster web is DOWN: db is stopped\n"
                       "@finding\tnode-offline\t\ta\n5 0 3 15 12000 5 -\n"
                       "@future\tx\n5 0 3 15 12000 3 an error of a later version\n"},
        {"c", FAILOVER "@adopted\tdown\n5 0 3 16 12000 5 -\n"
                       "@adopted\thealthy\n5 0 3 17 20000 5 cluster web is HEALTHY\n"}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    assert_string_equal(text, "1970-01-01 00:00:09  b: a stopped responding\n"
                              "  00:00:09  b          192.0.2.10 and 192.0.2.11 moved from a to b (a stopped "
                              "responding; outage at most 0.3 s)\n"
                              "  00:00:09  b          db failed to start on b (disk full)\n"
                              "  00:00:12  b          cluster web is DOWN: db is stopped\n"
                              "  00:00:12  b          an error of a later version\n"
                              "  00:00:20  c          cluster web is HEALTHY\n");
}

/* The records are "TYPE FIELDS" and "EPOCH UPDATES MS". */
#define AT(record, epoch, updates, ms) record "\n5 0 " #epoch " " #updates " " #ms " 6 -\n"
#define LOST(node) "@lost\t\t\t" node
#define JOINED(node) "@joined\t\t\t" node
#define ORDERED(task, node) "@ordered\tdb\t" task "\t" node
#define DONE(task, ms) "@done\tdb\t" task "\t\t\t\t" #ms

/* Checks the last statement about db. A NULL log is missing. */
static void expect_last(const char *expected, const char *a, const char *b)
{
    HF_CLEANUP(hf_freep) char *text = tell((const struct node_log[]){{"a", a}, {"b", b}}, 2, NULL);
    const char *last = "";

    for (const char *at = text; (at = strstr(at, " db ")) != NULL; at++)
        last = at + strlen(" db ");

    HF_CLEANUP(hf_freep) char *line = hf_strndup(last, strcspn(last, "\n"));

    assert_string_equal(line, expected);
}

/* Clients were not served for the whole pause, which began before any record. */
static void test_a_move_after_a_freeze_has_no_outage(void **state)
{
    expect_last("moved from b to a",
                AT(LOST("b"), 3, 2, 13000) AT(JOINED("b"), 3, 3, 14500) AT(ORDERED("stop", "b"), 3, 4, 16000)
                    AT(ORDERED("start", "a"), 3, 6, 16200) AT(DONE("start", 300), 3, 7, 16500),
                AT(DONE("start", 300), 3, 1, 1000) AT(DONE("stop", 200), 3, 5, 16200));
}

/* The resource may serve during most of either operation. */
static void test_slow_operations_are_not_called_an_outage(void **state)
{
    expect_last("stopped on b (that took 30.0 s)", "",
                AT(DONE("start", 300), 3, 1, 1000) AT(DONE("stop", 30000), 4, 3, 40000));
    expect_last("moved from b to a (the start took 2.0 s)",
                AT(ORDERED("stop", "b"), 4, 2, 10000) AT(ORDERED("start", "a"), 4, 4, 40000)
                    AT(DONE("start", 2000), 4, 5, 42000),
                AT(DONE("start", 300), 3, 1, 1000) AT(DONE("stop", 30000), 4, 3, 40000));
}

/* The lost node serves until it stops the resource, and the start waits for its lock after the order. */
static void test_a_takeover_is_timed_from_its_detection(void **state)
{
    expect_last("moved from b to a (b stopped responding; started 30.0 s after that was detected)",
                AT(LOST("b"), 3, 2, 10000) AT(ORDERED("start", "a"), 3, 3, 10100)
                    AT(DONE("start", 100), 3, 9, 40000),
                AT(DONE("start", 300), 3, 1, 1000) AT(ORDERED("stop", "b"), 3, 4, 39000)
                    AT(DONE("stop", 100), 3, 5, 39100));
}

static void test_a_loss_is_blamed_only_with_evidence(void **state)
{
    /* Nothing shows that it ran there. */
    expect_last("started on a",
                AT(LOST("b"), 3, 2, 1000) AT(ORDERED("start", "a"), 3, 3, 2000)
                    AT(DONE("start", 0), 3, 4, 2000),
                NULL);
    /* It may have been disabled there. */
    expect_last("started on a",
                AT(ORDERED("start", "b"), 3, 1, 500) AT(LOST("b"), 4, 2, 1000)
                    AT(ORDERED("start", "a"), 5, 3, 2000) AT(DONE("start", 0), 5, 4, 2000),
                NULL);
    /* The node has returned long ago. */
    expect_last("started on a",
                AT(LOST("b"), 3, 2, 1000) AT(JOINED("b"), 3, 3, 2000) AT(ORDERED("start", "a"), 3, 4, 900000)
                    AT(DONE("start", 0), 3, 5, 900000),
                AT(DONE("start", 0), 3, 1, 500));
    /* The takeover is over. */
    expect_last("started on a",
                AT(LOST("b"), 3, 2, 1000) AT(DONE("start", 0), 3, 3, 2000) AT(DONE("start", 0), 3, 4, 20000),
                AT(DONE("start", 0), 3, 1, 500));
}

/* A gated resource starts on a before b is missed, and b stops its silent instance when it returns. */
static void test_the_stop_of_an_old_instance_begins_no_move(void **state)
{
    expect_last("started on a",
                AT(DONE("start", 0), 3, 2, 3000) AT(ORDERED("stop", "b"), 3, 3, 6000)
                    AT(ORDERED("start", "a"), 3, 5, 50000) AT(DONE("start", 0), 3, 6, 50000),
                AT(DONE("start", 0), 3, 1, 500) AT(DONE("stop", 0), 3, 4, 6000));
}

/* The runner of a hangs during the takeover, so that start has no record. */
static void test_a_restart_after_an_unrecorded_start_is_no_move(void **state)
{
    expect_last("started on a",
                AT(LOST("b"), 3, 2, 3000) AT(DONE("stop", 0), 4, 3, 60000) AT(DONE("start", 0), 4, 4, 61000),
                AT(DONE("start", 0), 3, 1, 500));
}

static void test_a_node_that_boots_alone_joins_later(void **state)
{
    const struct node_log log = {"a", AT("@alone", 3, 1, 1000) AT("@no-quorum", 3, 2, 1000)
                                          AT(JOINED("a"), 3, 3, 9000)};
    HF_CLEANUP(hf_freep) char *text = tell(&log, 1, NULL);

    assert_string_equal(text, "1970-01-01 00:00:01  a: a formed a group of its own\n"
                              "  00:00:09  a          a joined the cluster\n");
}

static void test_a_failover_and_a_boot_are_shown_when_they_happened(void **state)
{
    const struct node_log logs[] = {
        {"a", AT(JOINED(""), 3, 0, 1000) AT("@taken\tvip", 3, 2, 2000) AT(DONE("start", 0), 3, 2, 3000) AT(
                  LOST("b"), 3, 3, 6000) AT("@moved\tvip\t\ta\tb", 3, 4, 6100) AT(JOINED("b"), 3, 9, 31000)},
        {"b", AT("@alone", 3, 1, 30000) AT(JOINED("a"), 3, 1, 30900) AT(JOINED(""), 3, 9, 31000)}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    assert_string_equal(text, "1970-01-01 00:00:01  a: a joined the cluster\n"
                              "  00:00:02  a          vip moved from b to a\n"
                              "  00:00:03  a          db started on a\n"
                              "  00:00:06  a          b stopped responding\n"
                              "  00:00:30  b          b formed a group of its own\n"
                              "  00:00:31  a          b joined the cluster\n");
}

static void test_a_quick_return_follows_the_first_move(void **state)
{
    const struct node_log logs[] = {
        {"a", AT("@taken\tvip", 3, 2, 2000) AT("@moved\tvip\t\ta\tb", 3, 4, 2100)},
        {"b", AT("@taken\tvip", 3, 1, 1000) AT("@moved\tvip\t\tb\ta", 3, 3, 2010)}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    assert_string_equal(text, "1970-01-01 00:00:01  b: vip moved from a to b\n"
                              "  00:00:02  a          vip moved from b to a\n");
}

static void test_a_move_that_only_the_new_owner_has_seen(void **state)
{
    const struct node_log logs[] = {{"a", AT("@taken\tvip", 3, 1, 1000) AT("@moved\tvip\t\ta", 3, 1, 1100) AT(
                                              "@taken\tvip", 3, 3, 9000) AT("@moved\tvip\t\ta", 3, 4, 9100)},
                                    {"b", AT("@moved\tvip\t\ta", 3, 1, 1100) AT("@taken\tvip", 3, 2, 5000)}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    assert_string_equal(text, "1970-01-01 00:00:01  a: vip became active on a\n"
                              "  00:00:05  b          vip became active on b\n"
                              "  00:00:09  a          vip became active on a\n");
}

static void test_a_recovery_is_timed_from_the_first_failure(void **state)
{
    expect_last("started on a (started 12.0 s after the failure was detected)",
                AT(DONE("start", 0), 3, 0, 500) AT("@failed\tdb\tmonitor\t\t\terror", 3, 1, 1000)
                    AT("@failed\tdb\tstop\t\t\terror", 3, 2, 11000) AT(DONE("stop", 500), 3, 3, 12500)
                        AT(DONE("start", 0), 3, 4, 13000),
                "");
}

static void test_a_recovery_is_not_timed_across_a_missing_log(void **state)
{
    const struct node_log logs[] = {{"a", AT(DONE("start", 0), 3, 0, 500)
                                              AT("@failed\tdb\tmonitor\t\t\terror", 3, 1, 1000)
                                                  AT(DONE("start", 0), 3, 9, 45000)},
                                    {"b", NULL}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    assert_non_null(strstr(text, "00:00:45  a          db started on a\n"));
}

static void test_a_repeated_stop_appears_once(void **state)
{
#define GIVEN_UP "@done\tdb\tstop\t\t\tits gate is closed"
    const struct node_log log = {"a", AT(GIVEN_UP, 3, 1, 1000) AT(GIVEN_UP, 3, 2, 5000)
                                          AT(DONE("stop", 0), 3, 3, 8000) AT(DONE("stop", 0), 3, 4, 9000)};
    HF_CLEANUP(hf_freep) char *text = tell(&log, 1, NULL);

    assert_string_equal(text, "1970-01-01 00:00:01  a: db has yet to stop on a (its gate is closed)\n"
                              "  00:00:08  a          db stopped on a\n");
}

/* fs is renamed while it runs on n1, fails over under its new name, and gets its old name back. */
static void test_a_removed_resource_has_no_previous_node(void **state)
{
    const struct node_log logs[] = {{"n1", "@done\tfs\tstart\n5 0 3 10 1000 6 -\n"},
                                    {"n2", "@removed\tfs\n5 0 4 0 2000 6 -\n"
                                           "@lost\t\t\tn1\n6 0 4 5 3000 5 -\n"
                                           "@removed\tfs2\n6 0 5 0 39000 6 -\n"
                                           "@ordered\tfs\tstart\tn2\n6 0 5 1 39000 6 -\n"
                                           "@done\tfs\tstart\n6 0 5 2 39000 6 -\n"}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    assert_string_equal(text, "1970-01-01 00:00:01  n1: fs started on n1\n"
                              "  00:00:03  n2         n1 stopped responding\n"
                              "  00:00:39  n2         fs started on n2\n");
}

static void test_a_daemon_that_left_may_still_run(void **state)
{
    const struct node_log logs[] = {{"n2", "@crashed\t\t\tn1\n5 0 3 10 1000 5 -\n"}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 1, NULL);

    assert_string_equal(text,
                        "1970-01-01 00:00:01  n2: n1 left the cluster (holdfastd exited or disconnected)\n");
}

static void test_the_daemons_own_changes_are_omitted(void **state)
{
    const struct node_log logs[] = {{"n1", "@detail\n5 0 6 0 4000 6 -\n"}};
    const char changes[] = "<reply><revision number='4' time='1' user='root' origin='maintenance on'/>"
                           "<revision number='5' time='2' user='root' origin='members'/>"
                           "<revision number='6' time='3' user='anna' origin='members'/></reply>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *revisions = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;

    assert_null(hf_xml_parse(changes, strlen(changes), "test", &revisions));
    text = tell(logs, 1, xmlDocGetRootElement(revisions));
    assert_string_equal(text, "1970-01-01 00:00:01  root changed the configuration: maintenance on\n"
                              "  00:00:03             anna changed the configuration: members\n");
}

static void test_a_later_stop_has_its_own_time(void **state)
{
    const struct node_log log = {"a", AT("@done\tshop\tstop", 3, 10, 9000) AT("@done\tjob\tstop", 3, 11, 9100)
                                          AT("@done\tledger\tstop", 3, 12, 12500)};
    HF_CLEANUP(hf_freep) char *text = tell(&log, 1, NULL);

    assert_non_null(strstr(text, "shop and job stopped on a\n"));
    assert_non_null(strstr(text, "00:00:12  a          ledger stopped on a\n"));
}

static void test_nobody_tells_anything(void **state)
{
    const struct node_log logs[] = {{"n1", "5 0 x\n\n5 0 3 10 7200000000 5\n"}, {"n2", NULL}};
    HF_CLEANUP(hf_freep) char *text = tell(logs, 2, NULL);

    (void)state;
    assert_string_equal(text, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_order_is_the_clusters),
        cmocka_unit_test(test_a_cause_appears_once),
        cmocka_unit_test(test_a_move_after_a_freeze_has_no_outage),
        cmocka_unit_test(test_slow_operations_are_not_called_an_outage),
        cmocka_unit_test(test_a_takeover_is_timed_from_its_detection),
        cmocka_unit_test(test_a_loss_is_blamed_only_with_evidence),
        cmocka_unit_test(test_the_stop_of_an_old_instance_begins_no_move),
        cmocka_unit_test(test_a_restart_after_an_unrecorded_start_is_no_move),
        cmocka_unit_test(test_a_node_that_boots_alone_joins_later),
        cmocka_unit_test(test_a_failover_and_a_boot_are_shown_when_they_happened),
        cmocka_unit_test(test_a_quick_return_follows_the_first_move),
        cmocka_unit_test(test_a_move_that_only_the_new_owner_has_seen),
        cmocka_unit_test(test_a_recovery_is_timed_from_the_first_failure),
        cmocka_unit_test(test_a_recovery_is_not_timed_across_a_missing_log),
        cmocka_unit_test(test_a_repeated_stop_appears_once),
        cmocka_unit_test(test_a_removed_resource_has_no_previous_node),
        cmocka_unit_test(test_a_daemon_that_left_may_still_run),
        cmocka_unit_test(test_the_daemons_own_changes_are_omitted),
        cmocka_unit_test(test_a_later_stop_has_its_own_time),
        cmocka_unit_test(test_nobody_tells_anything),
    };

    setenv("TZ", "UTC", 1);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
