/* holds.c - without fencing, nothing that happens after the loss of a node shortens the wait for it.  The
 * wait has no end if the node will not stop the resource.  Each story runs with the timed wait and with the
 * node lease. */
#include "tests/sim/one_resource.h"

#include "tests/sim/machine.h"

enum { SLOW_STOP_MS = 19000, MARKED_MS = 10000, TOO_SHORT_MS = 1000 };

static bool with_node_lease;

#define UNFENCED(changes) STORY_BEGIN("false") changes "</change>"
#define FROZEN UNFENCED(R("20s") PROPERTY("no-quorum-policy", "freeze"))

static struct cluster *make_with(struct report *report, struct cluster_options options)
{
    struct cluster *cluster;

    options.max_hold_ms = with_node_lease ? 0 : TOO_SHORT_MS;
    cluster = one_resource_cluster(report, options);
    one_resource_place(report, cluster, N2);
    return cluster;
}

static struct cluster *make(struct report *report, const char *configuration)
{
    return make_with(report, (struct cluster_options){.configuration = configuration});
}

static void change(struct report *report, struct cluster *cluster, const char *request)
{
    expect_done(report, cluster, N1, request);
    cluster_elapse(cluster, 1000);
}

static void lose_n2(struct cluster *cluster)
{
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, MARKED_MS);
}

static void expect_takeover(struct report *report, struct cluster *cluster)
{
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

/* --- only time ends the wait --- */

static struct cluster *make_slow(struct report *report, const char *configuration)
{
    struct cluster *cluster = make(report, configuration);

    cluster_slow(cluster, N2, "r", "stop", SLOW_STOP_MS);
    return cluster;
}

static void a_lowered_stop_timeout_comes_too_late(struct report *report)
{
    /* The change is made before corosync reports the loss, and after that. */
    for (int64_t ms = 0; ms <= MARKED_MS; ms += MARKED_MS) {
        struct cluster *cluster = make_slow(report, UNFENCED(R("20s")));

        one_resource_cut(cluster, N2);
        cluster_elapse(cluster, ms);
        change(report, cluster, "<change><set id='r-stop'><attr name='timeout' value='1s'/></set></change>");
        expect_takeover(report, cluster);
    }
}

static void a_resource_that_is_created_again_still_waits(struct report *report)
{
    struct cluster *cluster = make_slow(report, UNFENCED(R("20s")));

    lose_n2(cluster);
    change(report, cluster, "<change><delete id='r-on'/><delete id='r'/></change>");
    change(report, cluster, "<change>" R("1s") "</change>");
    expect_takeover(report, cluster);
}

static void a_failed_probe_on_the_survivor_proves_nothing(struct report *report)
{
    struct cluster *cluster = make_slow(report, UNFENCED(R_WITH("timeout='2s'", "20s")));

    lose_n2(cluster);
    cluster_slow(cluster, N1, "r", "monitor", 3000);
    cluster_runner(cluster, N1);
    cluster_elapse(cluster, 1000);
    cluster_slow(cluster, N1, "r", "monitor", 0);
    expect_takeover(report, cluster);
}

static void a_new_coordinator_keeps_to_the_record(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.nodes = 3, .configuration = UNFENCED(R("60s"))});

    one_resource_place(report, cluster, N3);
    cluster_slow(cluster, N3, "r", "stop", 59000);
    one_resource_cut(cluster, N3);
    cluster_elapse(cluster, MARKED_MS);
    change(report, cluster, "<change><set id='r-stop'><attr name='timeout' value='1s'/></set></change>");
    for (unsigned node = N1; node <= N2; node++) {
        cluster_crash(cluster, node, 200);
        cluster_elapse(cluster, 2000);
    }
    expect_takeover(report, cluster);
}

/* "quick" does not wait, and its start is still running when the wait for r ends. */
static void a_slow_start_does_not_prolong_another_wait(struct report *report)
{
    static const char quick[] =
        "<change><create into='resources'><primitive id='quick' class='ocf' provider='heartbeat' "
        "type='Dummy'>"
        "<meta_attributes id='quick-meta'><nvpair id='quick-requires' name='requires' value='quorum'/>"
        "</meta_attributes>"
        "<operations><op id='quick-start' name='start' interval='0' timeout='90s'/>"
        "<op id='quick-stop' name='stop' interval='0' timeout='2s'/></operations></primitive></create>"
        "<create into='constraints'><rsc_location id='quick-on' rsc='quick' node='n2' score='100'/>"
        "</create></change>";
    struct cluster *cluster = make(report, UNFENCED(R("20s")));

    change(report, cluster, quick);
    cluster_slow(cluster, N1, "quick", "start", 80000);
    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, 40000);
    expect(report, cluster_where(cluster, "r") == N1, "r has started");
    expect(report, cluster_where(cluster, "quick") == -1, "the other resource is still starting");
    expect_takeover(report, cluster);
}

/* The stop takes longer than the drain time, but keeps to its timeout. */
static void drain_does_not_shorten_the_timed_wait(struct report *report)
{
    struct cluster *cluster;

    if (with_node_lease)
        return;
    cluster =
        make_with(report, (struct cluster_options){.configuration = UNFENCED(R("20s")), .drain_ms = 500});
    cluster_slow(cluster, N2, "r", "stop", SLOW_STOP_MS);
    lose_n2(cluster);
    expect_takeover(report, cluster);
}

/* --- resources that the lost node does not stop --- */

/* r stays on n2 until an operator has switched n2 off and confirmed that. */
static void expect_held(struct report *report, struct cluster *cluster)
{
    one_resource_expect(report, cluster, N2);
    expect(report, one_resource_status_says(cluster, N1, "was parked there"), "status names the cause");
    cluster_power_off(cluster, N2);
    change(report, cluster, "<confirm-off node='n2'/>");
    expect(report, cluster_where(cluster, "r") == N1, "r starts after the confirmation");
    cluster_free(cluster);
}

static void a_frozen_node_keeps_its_resources(struct report *report)
{
    struct cluster *cluster = make(report, FROZEN);

    lose_n2(cluster);
    change(report, cluster, "<change><delete id='no-quorum-policy-set'/></change>");
    expect_held(report, cluster);
}

static void drain_does_not_end_a_freeze(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = FROZEN, .drain_ms = 5000});

    lose_n2(cluster);
    expect_held(report, cluster);
}

static void a_watchdog_does_not_end_a_freeze(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = FROZEN, .watchdog_ms = WATCHDOG_MS});

    lose_n2(cluster);
    if (with_node_lease) {
        expect_held(report, cluster);
        return;
    }
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_resets(cluster) == 1 && cluster_where(cluster, "r") == -1,
           "r is held although n2 was reset");
    change(report, cluster, "<confirm-off node='n2'/>");
    expect_takeover(report, cluster);
}

static void a_survivor_that_reboots_remembers_the_frozen_node(struct report *report)
{
    struct cluster *cluster = make(report, FROZEN);

    lose_n2(cluster);
    cluster_power_off(cluster, N1);
    cluster_power_on(cluster, N1);
    expect_held(report, cluster);
}

static void a_confirmed_node_is_not_held_again(struct report *report)
{
    struct cluster *cluster = make(report, FROZEN);

    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, MARKED_MS);
    change(report, cluster, "<confirm-off node='n2'/>");
    cluster_power_off(cluster, N1);
    cluster_power_on(cluster, N1);
    expect_takeover(report, cluster);
}

static void a_hold_ends_when_the_node_returns(struct report *report)
{
    struct cluster *cluster = make(report, FROZEN);

    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_where(cluster, "r") == -1, "r is held");
    cluster_power_on(cluster, N2);
    one_resource_expect(report, cluster, N2);
    change(report, cluster, "<change><delete id='no-quorum-policy-set'/></change>");
    lose_n2(cluster);
    expect_takeover(report, cluster);
}

static void a_blocked_resource_stays(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R_WITH("timeout='20s' on-fail='block'", "20s")));

    cluster_sicken(cluster, N2, "r");
    cluster_elapse(cluster, 30000);
    lose_n2(cluster);
    expect_held(report, cluster);
}

static void a_failure_in_the_minority_does_not_block(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R_WITH("timeout='20s' on-fail='block'", "20s")));

    cluster_sicken(cluster, N2, "r");
    lose_n2(cluster);
    expect_takeover(report, cluster);
}

static void a_resource_stays_after_a_failed_stop(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")));

    cluster->machines[N2].ailments.stop_percent = 100;
    change(report, cluster, "<attribute node='n2' name='standby' value='on' lifetime='forever'/>");
    lose_n2(cluster);
    expect_held(report, cluster);
}

static void maintenance_until_the_reboot_outlasts_the_loss(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")));

    change(report, cluster, "<attribute node='n2' name='maintenance' value='true' lifetime='reboot'/>");
    lose_n2(cluster);
    expect_held(report, cluster);
}

static void a_lost_node_misses_the_end_of_maintenance(struct report *report)
{
    static const char *const requests[][2] = {
        {"<attribute node='n2' name='maintenance' value='on' lifetime='forever'/>",
         "<attribute node='n2' name='maintenance' value='off' lifetime='forever'/>"},
        {"<change>" PROPERTY("maintenance-mode", "true") "</change>",
         "<change><delete id='maintenance-mode-set'/></change>"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(requests); i++) {
        struct cluster *cluster = make(report, UNFENCED(R("20s")));

        change(report, cluster, requests[i][0]);
        one_resource_cut(cluster, N2);
        change(report, cluster, requests[i][1]);
        expect_held(report, cluster);
    }
}

static void a_lost_node_does_not_manage_a_resource_again(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")));

    change(report, cluster, "<change>" META("is-managed", "false") "</change>");
    lose_n2(cluster);
    cluster_elapse(cluster, TAKEOVER_MS);
    change(report, cluster, "<change><delete id='is-managed-set'/></change>");
    expect_held(report, cluster);
}

static void a_promoted_instance_is_held_too(struct report *report)
{
    static const char database[] =
        "<change><create into='resources'><clone id='db-clone'>"
        "<meta_attributes id='db-meta'><nvpair id='db-p' name='promotable' value='true'/></meta_attributes>"
        "<primitive id='db' class='ocf' provider='heartbeat' type='Stateful'/></clone></create>"
        "<create into='constraints'><rsc_location id='may' rsc='db-clone'>"
        "<rule id='any' role='Promoted' score='10'>"
        "<expression id='e1' attribute='#uname' operation='defined'/></rule>"
        "</rsc_location></create></change>";
    struct cluster *cluster = make(report, FROZEN);
    int owner;

    change(report, cluster, database);
    owner = cluster_promoted(cluster, "db");
    one_resource_cut(cluster, N2);
    cluster_favour(cluster, owner == N1 ? N2 : N1);
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, owner >= 0 && cluster_promoted(cluster, "db") == owner,
           "only the first owner is promoted");
    cluster_free(cluster);
}

/* Most nodes' daemons are missing on n5, but so is corosync's quorum. */
static void a_minority_stops_although_a_daemon_hangs(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.nodes = 5, .configuration = UNFENCED(R("20s"))});

    one_resource_place(report, cluster, N5);
    one_resource_cut(cluster, N4);
    world_freeze(cluster->world, N4);
    expect_takeover(report, cluster);
}

static const struct story stories[] = {
    STORY(a_lowered_stop_timeout_comes_too_late),
    STORY(a_resource_that_is_created_again_still_waits),
    STORY(a_failed_probe_on_the_survivor_proves_nothing),
    STORY(a_new_coordinator_keeps_to_the_record),
    STORY(a_slow_start_does_not_prolong_another_wait),
    STORY(drain_does_not_shorten_the_timed_wait),
    STORY(a_frozen_node_keeps_its_resources),
    STORY(drain_does_not_end_a_freeze),
    STORY(a_watchdog_does_not_end_a_freeze),
    STORY(a_survivor_that_reboots_remembers_the_frozen_node),
    STORY(a_confirmed_node_is_not_held_again),
    STORY(a_hold_ends_when_the_node_returns),
    STORY(a_blocked_resource_stays),
    STORY(a_failure_in_the_minority_does_not_block),
    STORY(a_resource_stays_after_a_failed_stop),
    STORY(maintenance_until_the_reboot_outlasts_the_loss),
    STORY(a_lost_node_misses_the_end_of_maintenance),
    STORY(a_lost_node_does_not_manage_a_resource_again),
    STORY(a_promoted_instance_is_held_too),
    STORY(a_minority_stops_although_a_daemon_hangs),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main_twice(stories, &with_node_lease, argc, argv);
}
