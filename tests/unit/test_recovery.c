/* test_recovery.c - when old failures are cleared, and that a retry does not disturb other resources. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <string.h>

#include "daemon/node/coordinator/recovery.h"

enum { WALL = 1800000000 };

static const struct sched_barred nowhere = {.resource = "web", .node = "n1", .last = WALL, .idle = true};

static void attempts_become_rare(void **state)
{
    struct recovery *recovery = recovery_new();
    struct recovery_due due;
    int attempts = 0;

    (void)state;
    for (int64_t now = 0; now < 3600 * 1000; now += 1000) {
        recovery_planned(recovery, &nowhere, 1, now, WALL);
        while (recovery_next(recovery, now, &due)) {
            assert_string_equal(due.resource, "web");
            assert_null(due.node);
            attempts++;
            recovery_planned(recovery, NULL, 0, now, WALL);
        }
        if (now == 60 * 1000)
            assert_in_range(attempts, 4, 12);
    }
    assert_in_range(attempts, 55, 75);
    recovery_free(recovery);
}

static const char *next_retry(struct recovery *recovery, const struct sched_barred *both, int64_t second)
{
    struct recovery_due due;

    recovery_planned(recovery, both, 2, second * 1000, WALL + second);
    assert_true(recovery_next(recovery, second * 1000, &due));
    return due.node;
}

/* The scheduler may plan the VIP for either node while the service can run on neither. */
static void a_service_is_retried_where_it_has_failed_least_recently(void **state)
{
    static const char *const nodes[] = {"n1", "n2"};

    for (int home = 0; home < 2; home++) {
        struct recovery *recovery = recovery_new();
        struct sched_barred both[2];

        for (int i = 0; i < 2; i++)
            both[i] = (struct sched_barred){.resource = "web",
                                            .node = nodes[i],
                                            .idle = true,
                                            .home = nodes[home],
                                            .is_untried = true,
                                            .last = WALL};
        for (int round = 1; round < 5; round++) {
            both[round % 2].last = WALL + 20 * round;
            assert_string_equal(next_retry(recovery, both, 20L * round), nodes[1 - round % 2]);
            recovery_planned(recovery, NULL, 0, 20000L * round, WALL + 20 * round);
        }
        recovery_free(recovery);
    }
}

static void a_failure_that_holds_a_vip_is_cleared_once_in_each_outage(void **state)
{
    struct recovery *recovery = recovery_new();
    struct sched_barred barred = {.resource = "web", .node = "n2", .last = WALL - 20, .holds_vip = true};
    struct recovery_due due;

    recovery_planned(recovery, &barred, 1, 0, WALL);
    assert_true(recovery_next_urgent(recovery, 0, &due));
    recovery_planned(recovery, NULL, 0, 100, WALL);
    barred.last = WALL + 1;
    recovery_planned(recovery, &barred, 1, 1000, WALL + 1);
    assert_int_equal(recovery_urgent_deadline(recovery), 61000);
    /* The owner recovers by itself, and fails again. */
    recovery_planned(recovery, NULL, 0, 15000, WALL + 15);
    recovery_planned(recovery, &barred, 1, 30000, WALL + 30);
    assert_true(recovery_next_urgent(recovery, 30000, &due));
    /* In the next outage, a restart on the owner raises hopes before the retry is due. */
    recovery_planned(recovery, NULL, 0, 30100, WALL + 30);
    barred.last = barred.worked_until = WALL + 57;
    recovery_planned(recovery, &barred, 1, 60000, WALL + 60);
    recovery_planned(recovery, NULL, 0, 60100, WALL + 60);
    recovery_planned(recovery, &barred, 1, 62000, WALL + 62);
    assert_true(recovery_next_urgent(recovery, 62000, &due));
    recovery_free(recovery);
}

static void an_attempt_that_is_slow_to_fail_is_not_repeated_at_once(void **state)
{
    struct recovery *recovery = recovery_new();
    struct sched_barred barred = {.resource = "web", .node = "n2", .last = WALL - 20, .holds_vip = true};
    struct recovery_due due;

    recovery_planned(recovery, &barred, 1, 0, WALL);
    assert_true(recovery_next_urgent(recovery, 0, &due));
    recovery_planned(recovery, NULL, 0, 100, WALL);
    barred.last = WALL + 21;
    recovery_planned(recovery, &barred, 1, 21000, WALL + 21);
    assert_int_equal(recovery_urgent_deadline(recovery), 81000);
    recovery_free(recovery);
}

static void a_move_that_has_failed_counts_as_the_attempt(void **state)
{
    struct recovery *recovery = recovery_new();
    struct sched_barred barred = {
        .resource = "web", .node = "n2", .last = WALL, .holds_vip = true, .runs_elsewhere = true};

    recovery_planned(recovery, &barred, 1, 0, WALL);
    assert_int_equal(recovery_urgent_deadline(recovery), 60000);
    recovery_free(recovery);
}

static void a_proxy_that_a_vip_needs_is_retried_at_once_and_only_there(void **state)
{
    struct recovery *recovery = recovery_new();
    struct sched_barred barred = nowhere;
    struct recovery_due due;

    recovery_planned(recovery, &barred, 1, 0, WALL);
    assert_false(recovery_next_urgent(recovery, 6000, &due));
    barred.holds_vip = true;
    recovery_planned(recovery, &barred, 1, 6000, WALL + 6);
    assert_true(recovery_next_urgent(recovery, 6000, &due));
    assert_string_equal(due.node, "n1");
    recovery_free(recovery);
}

static void a_proxy_that_has_failed_again_is_retried_soon(void **state)
{
    struct recovery *recovery = recovery_new();
    struct sched_barred barred = nowhere;
    struct recovery_due due;

    barred.holds_vip = true;
    recovery_planned(recovery, &barred, 1, 0, WALL + 6);
    assert_true(recovery_next_urgent(recovery, 0, &due));
    recovery_planned(recovery, NULL, 0, 100, WALL + 6);
    barred.last = WALL + 10;
    recovery_planned(recovery, &barred, 1, 8000, WALL + 14);
    assert_int_equal(recovery_urgent_deadline(recovery), 13000);
    recovery_free(recovery);
}

/* The stop after a failed start takes longer than the delay of the retry. */
static void a_failure_is_visible_before_it_is_cleared(void **state)
{
    struct recovery *recovery = recovery_new();
    struct recovery_due due;

    (void)state;
    recovery_planned(recovery, &nowhere, 1, 0, WALL);
    recovery_idle(recovery, 6000);
    assert_false(recovery_next(recovery, 7900, &due));
    recovery_planned(recovery, &nowhere, 1, 7900, WALL);
    recovery_idle(recovery, 8000);
    assert_true(recovery_next(recovery, 8000, &due));
    /* The retry for a configuration change is not delayed. */
    recovery_planned(recovery, NULL, 0, 8000, WALL);
    recovery_planned(recovery, &nowhere, 1, 9000, WALL);
    recovery_changed(recovery, 14000);
    recovery_idle(recovery, 15000);
    assert_true(recovery_next(recovery, 15000, &due));
    recovery_free(recovery);
}

static void a_change_may_be_the_cure(void **state)
{
    struct recovery *recovery = recovery_new();
    struct recovery_due due;
    int64_t now = 0;

    (void)state;
    for (; now < 600 * 1000; now += 1000) {
        recovery_planned(recovery, &nowhere, 1, now, WALL);
        while (recovery_next(recovery, now, &due))
            recovery_planned(recovery, NULL, 0, now, WALL);
    }
    recovery_planned(recovery, &nowhere, 1, now, WALL);
    assert_true(recovery_deadline(recovery) > now);
    now += 6000;
    recovery_changed(recovery, now);
    assert_true(recovery_next(recovery, now, &due));
    /* A series of configuration changes does not cause a retry for each. */
    recovery_planned(recovery, &nowhere, 1, now + 100, WALL);
    recovery_changed(recovery, now + 100);
    assert_false(recovery_next(recovery, now + 200, &due));
    assert_true(recovery_next(recovery, now + 5200, &due));
    recovery_free(recovery);
}

static void an_attempt_has_an_end(void **state)
{
    struct recovery *recovery = recovery_new();
    struct recovery_due due;

    (void)state;
    recovery_planned(recovery, &nowhere, 1, 0, WALL);
    assert_false(recovery_trying(recovery));
    assert_true(recovery_next(recovery, 5000, &due));
    assert_true(recovery_trying(recovery));
    /* A plan from before the failures were forgotten. */
    recovery_planned(recovery, &nowhere, 1, 5001, WALL);
    assert_false(recovery_tried(recovery));
    assert_true(recovery_trying(recovery));
    recovery_planned(recovery, NULL, 0, 5002, WALL);
    assert_true(recovery_trying(recovery));
    assert_true(recovery_tried(recovery));
    assert_false(recovery_trying(recovery));
    assert_false(recovery_tried(recovery));
    /* It fails again. */
    recovery_planned(recovery, &nowhere, 1, 20000, WALL);
    assert_true(recovery_next(recovery, 40000, &due));
    recovery_planned(recovery, NULL, 0, 40001, WALL);
    recovery_planned(recovery, &nowhere, 1, 40002, WALL);
    assert_false(recovery_trying(recovery));
    recovery_free(recovery);
}

/* The resource once failed on all nodes, and then ran on one, which is now lost.  Its old failures on other
 * nodes must not delay it. */
static void who_loses_its_last_place_is_not_kept_waiting(void **state)
{
    struct recovery *recovery = recovery_new();
    struct recovery_due due;
    int64_t now = 9 * 60 * 1000;

    (void)state;
    recovery_planned(recovery, &nowhere, 1, 0, WALL);
    assert_true(recovery_next(recovery, 5000, &due));
    recovery_planned(recovery, NULL, 0, 5001, WALL + 5);
    assert_true(recovery_tried(recovery));
    recovery_planned(recovery, &nowhere, 1, now, WALL + 60);
    assert_true(recovery_next(recovery, now, &due));
    /* No further attempt until that failure has been cleared. */
    recovery_planned(recovery, &nowhere, 1, now + 10, WALL + 60);
    assert_false(recovery_next(recovery, now + 5000, &due));
    recovery_free(recovery);

    recovery = recovery_new();
    recovery_planned(recovery, &nowhere, 1, 0, WALL + 4);
    assert_int_equal(recovery_deadline(recovery), 1000); /* it failed 4 s ago */
    recovery_free(recovery);
}

/* Each attempt fails on one node after the other, and takes so long that the first failure is old by then. */
static void a_slow_failure_is_no_loss_of_a_place(void **state)
{
    struct recovery *recovery = recovery_new();
    struct sched_barred slow = nowhere;
    struct recovery_due due;
    int64_t now = 0;
    int attempts = 0;

    (void)state;
    while (now < 600 * 1000) {
        slow.last = WALL + now / 1000 - 10;
        recovery_planned(recovery, &slow, 1, now, WALL + now / 1000);
        now = recovery_deadline(recovery);
        assert_true(recovery_next(recovery, now, &due));
        recovery_planned(recovery, NULL, 0, now + 1, WALL + now / 1000);
        now += 16 * 1000;
        attempts++;
    }
    assert_in_range(attempts, 8, 22); /* 37 without a pause */
    recovery_free(recovery);
}

#define PRIMITIVE(id) "<primitive id='" id "' class='ocf' provider='heartbeat' type='Dummy'/>"
#define NO_PARAMETERS "f2317cad3d54cec5d7d7aa7d0bf35cf8" /* op-digest */
#define RAN(id, op, rc)                                                                                      \
    "<lrm_resource id='" id "' class='ocf' provider='heartbeat' type='Dummy'><lrm_rsc_op id='" id            \
    "_last_0' operation='" op "' operation_key='" id "_" op "_0' call-id='1' rc-code='" rc                   \
    "' op-status='0' interval='0' op-digest='" NO_PARAMETERS "' transition-magic='0:" rc ";1:1:" rc          \
    ":x' transition-key='1:1:" rc ":x'/></lrm_resource>"
#define NODE(id, name, history)                                                                              \
    "<node_state id='" id "' uname='" name "' in_ccm='true' crmd='online' join='member' expected='member'>"  \
    "<lrm id='" id "'><lrm_resources>" history "</lrm_resources></lrm></node_state>"

/* Two services run on one node; "a-new" is to be started, and comes first. */
static const char cib[] =
    "<cib validate-with='pacemaker-3.0' have-quorum='1' dc-uuid='1' epoch='1' num_updates='0' "
    "admin_epoch='0'><configuration><crm_config><cluster_property_set id='o'>"
    "<nvpair id='o1' name='stonith-enabled' value='false'/></cluster_property_set></crm_config>"
    "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes>"
    "<resources>" PRIMITIVE("a-new") PRIMITIVE(
        "b") "</resources><constraints/></configuration>"
             "<status>" NODE("1", "n1", RAN("b", "start", "0") RAN("a-new", "monitor", "7"))
                 NODE("2", "n2", RAN("b", "monitor", "7") RAN("a-new", "monitor", "7")) "</status></cib>";

static int moves(bool steady)
{
    xmlDoc *doc = xmlReadMemory(cib, sizeof(cib) - 1, "cib", NULL, XML_PARSE_NONET);
    struct sched_input input = {.now = WALL, .steady = steady};
    struct sched_output *output = NULL;
    const struct sched_change *changes;
    int count, moved = 0;

    assert_non_null(doc);
    assert_null(sched_run(doc, &input, &output));
    changes = sched_changes(output, &count);
    for (int i = 0; i < count; i++) {
        if (strcmp(changes[i].resource, "b") == 0)
            moved++;
        else
            assert_string_equal(changes[i].what, "Start");
    }
    assert_int_equal(count - moved, 1);
    sched_output_free(output);
    xmlFreeDoc(doc);
    return moved;
}

static void nobody_makes_room_for_an_attempt(void **state)
{
    (void)state;
    assert_int_equal(moves(false), 1);
    assert_int_equal(moves(true), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(attempts_become_rare),
        cmocka_unit_test(a_service_is_retried_where_it_has_failed_least_recently),
        cmocka_unit_test(a_failure_is_visible_before_it_is_cleared),
        cmocka_unit_test(a_failure_that_holds_a_vip_is_cleared_once_in_each_outage),
        cmocka_unit_test(an_attempt_that_is_slow_to_fail_is_not_repeated_at_once),
        cmocka_unit_test(a_proxy_that_a_vip_needs_is_retried_at_once_and_only_there),
        cmocka_unit_test(a_move_that_has_failed_counts_as_the_attempt),
        cmocka_unit_test(a_proxy_that_has_failed_again_is_retried_soon),
        cmocka_unit_test(a_change_may_be_the_cure),
        cmocka_unit_test(an_attempt_has_an_end),
        cmocka_unit_test(who_loses_its_last_place_is_not_kept_waiting),
        cmocka_unit_test(a_slow_failure_is_no_loss_of_a_place),
        cmocka_unit_test(nobody_makes_room_for_an_attempt),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
