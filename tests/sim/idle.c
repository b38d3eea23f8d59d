/* idle.c - how many messages an idle cluster sends, and how soon it still notices a hang. */
#include <inttypes.h>

#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum {
    LEASE_MS = 1000,
    LOOK_MS = 50,
    MINUTE_MS = 60000,
    USUAL_MS = 1000, /* between the messages of a member if a takeover depends on them */
    PHASE_STEP_MS = 370,
    TOLERATED_MS = 4000, /* a member is expelled when its message is this late */
};

#define UNFENCED STORY_BEGIN("false") R("20s") "</change>"
#define FENCED STORY_BEGIN("true") STORY_FENCING R("20s") "</change>"
#define SET_FENCING(value) "<change><set id='o1'><attr name='value' value='" value "'/></set></change>"

/* phase_ms moves the next event relative to the members' periodic messages. */
static struct cluster *make_idle(struct report *report, struct cluster_options options, int64_t phase_ms)
{
    struct cluster *cluster;

    options.lease_ms = LEASE_MS;
    options.configuration = options.configuration != NULL ? options.configuration : UNFENCED;
    cluster = one_resource_cluster(report, options);
    one_resource_place(report, cluster, N2);
    cluster_elapse(cluster, 10000 + phase_ms);
    return cluster;
}

static void expect_interval(struct report *report, struct cluster *cluster, unsigned interval_ms)
{
    HF_CLEANUP(hf_freep) char *claim = NULL;
    unsigned before = cluster->multicasts, expected = MINUTE_MS / interval_ms, sent;

    cluster_elapse(cluster, MINUTE_MS);
    sent = (cluster->multicasts - before) / cluster->options.nodes;
    claim = hf_asprintf("a node sends about %u messages a minute (it sent %u)", expected, sent);
    expect(report, sent + 1 >= expected && sent <= expected + 1, claim);
}

static void expect_within(struct report *report, int64_t ms, int64_t least_ms, int64_t most_ms)
{
    HF_CLEANUP(hf_freep)
    char *claim =
        hf_asprintf("it takes %" PRId64 " to %" PRId64 " ms (it took %" PRId64 ")", least_ms, most_ms, ms);

    expect(report, ms >= least_ms && ms <= most_ms, claim);
}

static int64_t time_until_expelled(struct cluster *cluster, unsigned observer)
{
    const struct cib_replica *replica = node_replica(daemon_node(&cluster->machines[observer]));
    size_t members = cluster->options.nodes;
    int64_t ms = 0;

    for (; ms < MINUTE_MS && members == cluster->options.nodes; ms += LOOK_MS) {
        cluster_elapse(cluster, LOOK_MS);
        cib_replica_members(replica, &members);
    }
    return ms;
}

/* --- traffic --- */

static void with_the_lease_a_node_sends_every_three_seconds(struct report *report)
{
    for (unsigned nodes = 2; nodes <= 5; nodes++) {
        struct cluster *cluster = make_idle(report, (struct cluster_options){.nodes = nodes}, 0);

        expect_interval(report, cluster, CIB_RELAXED_MS);
        cluster_free(cluster);
    }
}

static void with_a_fence_device_a_node_sends_every_three_seconds(struct report *report)
{
    struct cluster *cluster = make_idle(report, (struct cluster_options){.configuration = FENCED}, 0);

    expect_interval(report, cluster, CIB_RELAXED_MS);
    cluster_free(cluster);
}

static void with_a_timed_takeover_a_node_sends_every_second(struct report *report)
{
    static const struct cluster_options cases[] = {
        {.configuration = WATCHDOG_FENCING R("20s") "</change>", .watchdog_ms = WATCHDOG_MS},
        {.max_hold_ms = 2000},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct cluster *cluster = make_idle(report, cases[i], 0);

        expect_interval(report, cluster, USUAL_MS);
        cluster_free(cluster);
    }
}

static void the_pace_follows_the_claims(struct report *report)
{
    const struct cluster_options options = {
        .nodes = 3, .configuration = WATCHDOG_FENCING R("20s") "</change>", .watchdog_ms = WATCHDOG_MS};
    struct cluster *cluster = make_idle(report, options, 0);

    expect_done(report, cluster, N1, SET_FENCING("false"));
    cluster_elapse(cluster, 10000);
    expect_interval(report, cluster, CIB_RELAXED_MS);
    expect_done(report, cluster, N1, SET_FENCING("true"));
    cluster_elapse(cluster, 10000);
    expect_interval(report, cluster, USUAL_MS);
    expect(report, cluster_exits(cluster) == 0, "no member was expelled");
    cluster_free(cluster);
}

/* --- hangs --- */

static void a_hung_daemon_is_expelled(struct report *report)
{
    for (unsigned step = 0; step * PHASE_STEP_MS < CIB_RELAXED_MS; step++) {
        struct cluster *cluster =
            make_idle(report, (struct cluster_options){.nodes = 2 + step / 2 % 2}, step * PHASE_STEP_MS);
        unsigned hung = step % 2;

        world_freeze(cluster->world, hung);
        expect_within(report, time_until_expelled(cluster, 1 - hung), TOLERATED_MS - LOOK_MS,
                      TOLERATED_MS + CIB_RELAXED_MS + 2 * LOOK_MS);
        cluster_free(cluster);
    }
}

/* The limit is the same at both paces.  The short max-hold prevents the claims. */
static void a_change_waits_no_longer_for_a_hung_daemon(struct report *report)
{
    static const struct cluster_options cases[] = {{.nodes = 3}, {.nodes = 3, .max_hold_ms = 2000}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        int64_t longest_ms = 0;

        for (int64_t phase_ms = 0; phase_ms < CIB_RELAXED_MS; phase_ms += PHASE_STEP_MS) {
            struct cluster *cluster = make_idle(report, cases[i], phase_ms);
            int64_t ms;

            world_freeze(cluster->world, N3);
            cluster_request(cluster, N1, "<change>" META("priority", "1") "</change>", LOOK_MS);
            ms = time_until_expelled(cluster, N1);
            longest_ms = ms > longest_ms ? ms : longest_ms;
            cluster_free(cluster);
        }
        expect_within(report, longest_ms, 6000 - 2 * LOOK_MS, 6000 + 2 * LOOK_MS);
    }
}

static void a_paused_daemon_is_not_expelled(struct report *report)
{
    for (int64_t phase_ms = 0; phase_ms < CIB_RELAXED_MS; phase_ms += PHASE_STEP_MS) {
        struct cluster *cluster = make_idle(report, (struct cluster_options){.nodes = 3}, phase_ms);

        world_freeze(cluster->world, N3);
        cluster_elapse(cluster, TOLERATED_MS - 2 * LOOK_MS);
        world_thaw(cluster->world, N3);
        cluster_elapse(cluster, 10000);
        expect(report, cluster_exits(cluster) == 0, "no member was expelled");
        expect_interval(report, cluster, CIB_RELAXED_MS);
        cluster_free(cluster);
    }
}

static void a_hung_corosync_does_not_stop_the_healthy_node(struct report *report)
{
    for (int64_t phase_ms = 0; phase_ms < CIB_RELAXED_MS; phase_ms += PHASE_STEP_MS) {
        struct cluster *cluster =
            make_idle(report, (struct cluster_options){.watchdog_ms = WATCHDOG_MS}, phase_ms);
        unsigned stops = cluster_count(cluster, "stop");
        int64_t ms = 0;

        expect(report, cluster_decider(cluster) == N1, "n1 holds the lock 'cluster'");
        world_hang_corosync(cluster->world, N1, true);
        for (; ms < MINUTE_MS && cluster_holder(cluster, NODE_CLUSTER_LOCK) != N2; ms += LOOK_MS)
            cluster_elapse(cluster, LOOK_MS);
        expect_within(report, ms, 0, TOKEN_MS + 400); /* as soon as without the node lease */
        one_resource_expect(report, cluster, N2);
        expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
        expect(report, cluster_resets(cluster) == 0, "no machine was reset");
        cluster_free(cluster);
    }
}

static void an_owner_with_a_hung_corosync_stops_within_twelve_seconds(struct report *report)
{
    for (int64_t phase_ms = 0; phase_ms < CIB_RELAXED_MS; phase_ms += PHASE_STEP_MS) {
        struct cluster *cluster = make_idle(report, (struct cluster_options){0}, phase_ms);
        int64_t ms = 0;

        world_hang_corosync(cluster->world, N2, true);
        for (; ms < MINUTE_MS && cluster_where(cluster, "r") == N2; ms += LOOK_MS)
            cluster_elapse(cluster, LOOK_MS);
        expect_within(report, ms, 0, 12000);
        one_resource_expect(report, cluster, N1);
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(with_the_lease_a_node_sends_every_three_seconds),
    STORY(with_a_fence_device_a_node_sends_every_three_seconds),
    STORY(with_a_timed_takeover_a_node_sends_every_second),
    STORY(the_pace_follows_the_claims),
    STORY(a_hung_daemon_is_expelled),
    STORY(a_change_waits_no_longer_for_a_hung_daemon),
    STORY(a_paused_daemon_is_not_expelled),
    STORY(a_hung_corosync_does_not_stop_the_healthy_node),
    STORY(an_owner_with_a_hung_corosync_stops_within_twelve_seconds),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
