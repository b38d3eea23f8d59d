/* takeover.c - checks the failover time after a node is isolated, with various histories.  Times are
 * simulated. */
#include "tests/sim/story.h"

#include <inttypes.h>
#include <stdio.h>

enum {
    LEASE_MS = 300,
    DRAIN_MS = 3500,
    ENOUGH_MS = LEASE_MS + DRAIN_MS + 3000, /* to lose the lease, detect that, and start the resource */
};

static const char configuration[] =
    "<change><create into='crm_config'><cluster_property_set id='options'>"
    "<nvpair id='o1' name='stonith-enabled' value='false'/><nvpair id='o2' name='no-quorum-policy' "
    "value='stop'/></cluster_property_set></create>"
    "<create into='resources'><primitive id='r' class='ocf' provider='heartbeat' type='Dummy'>"
    "<meta_attributes id='rm'><nvpair id='rr' name='requires' value='lease'/></meta_attributes><operations>"
    "<op id='rs' name='start' interval='0' timeout='5s'/><op id='ro' name='monitor' interval='1s' "
    "timeout='10s'/>"
    "</operations></primitive></create>"
    "<create into='constraints'><rsc_location id='here' rsc='r' node='n2' score='1000'/></create></change>";

static const char *const exclusive[] = {"r", NULL};

static struct cluster *make(const struct report *report, uint64_t seed)
{
    struct cluster_options options = {
        .nodes = 2,
        .seed = seed,
        .configuration = configuration,
        .resources = exclusive,
        .always = true,
        .locks = true,
        .lease_ms = LEASE_MS,
        .drain_ms = DRAIN_MS,
        .watchdog_ms = 2000,
        .print = report->print,
    };

    return cluster_new(&options);
}

/* Partitions the cluster so that only this node reaches the lock servers. */
static void leave_alone(struct cluster *cluster, unsigned node)
{
    unsigned side[WORLD_NODES] = {0};

    side[node] = 1;
    cluster_cut(cluster, side);
    cluster_favour(cluster, node);
}

/* Waits until the resource runs, and returns its node. */
static int runner(struct cluster *cluster)
{
    for (int ms = 0; cluster_where(cluster, "r") < 0 && ms < 90000; ms += 100)
        cluster_elapse(cluster, 100);
    return cluster_where(cluster, "r");
}

/* Isolates the resource's node, and expects the other node to take over in time. */
static void expect_takeover(struct report *report, struct cluster *cluster)
{
    int from = runner(cluster);
    int64_t began = world_now(cluster_world(cluster)), took;

    expect(report, from >= 0, "it runs");
    if (from < 0)
        return;
    leave_alone(cluster, !from);
    do {
        cluster_elapse(cluster, 10);
        took = world_now(cluster_world(cluster)) - began;
    } while (cluster_where(cluster, "r") != !from && took < ENOUGH_MS);
    expect(report, took < ENOUGH_MS, "the other node takes over as soon as it may");
    expect(report, cluster_wrong(cluster)[0] == '\0', cluster_wrong(cluster));
}

/* The start waits for a lock that the other node holds, and fails without running an agent. */
static void a_start_that_never_got_its_lock_is_no_obstacle(struct report *report)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct cluster *cluster = make(report, seed);

        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "r") == 1, "it runs where it is wanted");
        cluster_bar(cluster, 1, "rsc/r", true);
        cluster_elapse(cluster, 1000 + (int64_t)seed * 100); /* the new start there waits for the lock */
        leave_alone(cluster, 0);
        cluster_elapse(cluster, 8000);
        cluster_bar(cluster, 1, "rsc/r", false);
        cluster_heal(cluster);
        expect_settled(report, cluster);
        expect_takeover(report, cluster);
        cluster_free(cluster);
    }
}

/* The absent daemon's guard keeps the cluster lock.  No other node has to stop anything, and no watchdog
 * fires. */
static void a_daemon_that_is_away_costs_no_other_node(struct report *report)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct cluster *cluster = make(report, seed);
        unsigned stops;

        expect_settled(report, cluster);
        cluster_bar(cluster, 1, "cluster", true);
        cluster_elapse(cluster, 1000);
        cluster_bar(cluster, 1, "cluster", false);
        expect(report, cluster_holder(cluster, "cluster") == 0, "n1 has the lock");
        expect_settled(report, cluster);
        stops = cluster_count(cluster, "stop");
        cluster_crash(cluster, 0, 1000 + (int64_t)seed * 700);
        cluster_elapse(cluster, 10000);
        expect_settled(report, cluster);
        expect(report, cluster_resets(cluster) == 0, "no machine is reset");
        expect(report, cluster_where(cluster, "r") == 1 && cluster_count(cluster, "stop") == stops,
               "what runs on the other node runs on");
        cluster_free(cluster);
    }
}

static void disturb(struct cluster *cluster)
{
    struct world *world = cluster_world(cluster);
    unsigned node = (unsigned)world_random(world, 2);
    int64_t ms = (int64_t)world_random(world, 8000);

    switch (world_random(world, 7)) {
    case 0:
        cluster_bar(cluster, node, "rsc/r", true);
        cluster_elapse(cluster, ms);
        cluster_bar(cluster, node, "rsc/r", false);
        break;
    case 1:
        cluster_crash(cluster, node, ms / 4);
        break;
    case 2:
        leave_alone(cluster, node);
        cluster_elapse(cluster, ms);
        cluster_heal(cluster);
        break;
    case 3:
        cluster_break(cluster, node, "r");
        break;
    case 4:
        cluster_power_off(cluster, node);
        cluster_elapse(cluster, ms);
        cluster_power_on(cluster, node);
        break;
    case 5:
        cluster_failures(cluster, 50, 0);
        cluster_elapse(cluster, ms);
        cluster_failures(cluster, 0, 0);
        break;
    default:
        cluster_request(cluster, node, "<cleanup/>", 5000);
    }
    cluster_elapse(cluster, (int64_t)world_random(world, 3000));
}

static void what_happened_before_delays_nothing(struct report *report)
{
    for (uint64_t seed = 100; seed < 200 && !report->bad; seed++) {
        struct cluster *cluster = make(report, seed);

        expect_settled(report, cluster);
        for (uint64_t i = world_random(cluster_world(cluster), 6); i > 0; i--)
            disturb(cluster);
        for (unsigned i = 0; i < 2; i++)
            cluster_power_on(cluster, i);
        runner(cluster);
        cluster_settle(cluster, 20000);
        cluster_elapse(cluster, (int64_t)world_random(cluster_world(cluster), 3000));
        expect_takeover(report, cluster);
        if (report->bad)
            printf("with seed %" PRIu64 "\n", seed);
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(a_start_that_never_got_its_lock_is_no_obstacle),
    STORY(a_daemon_that_is_away_costs_no_other_node),
    STORY(what_happened_before_delays_nothing),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
