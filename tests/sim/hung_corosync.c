/* hung_corosync.c - a node whose corosync delivers nothing stops its resources before the others take over.
 */
#include "tests/sim/one_resource.h"

#include "lib/xml.h"
#include "status/report.h"
#include "tests/sim/machine.h"

enum { SEEDS = 4, SLOW_STOP_MS = 19000 };

#define UNFENCED STORY_BEGIN("false") R("20s") "</change>"

/* Corosync hangs on r's node, which holds the lock `cluster' in every other run. */
static void hang_on_owner(struct report *report, struct cluster_options options, int64_t stop_ms)
{
    for (options.seed = 1; options.seed <= SEEDS; options.seed++) {
        struct cluster *cluster = one_resource_cluster(report, options);
        unsigned owner = (cluster_decider(cluster) + options.seed % 2) % cluster->options.nodes;

        one_resource_place(report, cluster, owner);
        cluster_slow(cluster, owner, "r", "stop", stop_ms);
        world_hang_corosync(cluster->world, owner, true);
        one_resource_expect(report, cluster, owner == N1 ? N2 : N1);
        cluster_slow(cluster, owner, "r", "stop", 0);
        world_hang_corosync(cluster->world, owner, false);
        cluster_power_on(cluster, owner);
        one_resource_expect(report, cluster, owner);
        cluster_free(cluster);
    }
}

static void the_owner_stops_in_time(struct report *report)
{
    hang_on_owner(report, (struct cluster_options){.configuration = UNFENCED}, SLOW_STOP_MS);
}

static void the_owner_of_three_stops_in_time(struct report *report)
{
    hang_on_owner(report, (struct cluster_options){.nodes = 3, .configuration = UNFENCED}, SLOW_STOP_MS);
}

static void its_watchdog_ends_a_slow_stop(struct report *report)
{
    hang_on_owner(report,
                  (struct cluster_options){.configuration = STORY_BEGIN("false") R("60s") "</change>",
                                           .watchdog_ms = WATCHDOG_MS},
                  50000);
}

static void fencing_by_watchdog_is_true(struct report *report)
{
    hang_on_owner(report,
                  (struct cluster_options){.configuration = WATCHDOG_FENCING R("60s") "</change>",
                                           .watchdog_ms = WATCHDOG_MS},
                  50000);
}

/* The healthy node may fence only after the other has released the lock. */
static void a_fence_device_can_be_used(struct report *report)
{
    hang_on_owner(
        report,
        (struct cluster_options){.configuration = STORY_BEGIN("true") STORY_FENCING R("20s") "</change>"},
        SLOW_STOP_MS);
}

/* A single member has no reason to send anything, and would not notice. */
static void a_node_without_other_members_notices(struct report *report)
{
    struct cluster *cluster =
        one_resource_cluster(report, (struct cluster_options){.configuration = UNFENCED});

    cluster_power_off(cluster, N2);
    one_resource_expect(report, cluster, N1);
    world_hang_corosync(cluster->world, N1, true);
    cluster_power_on(cluster, N2);
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void its_status_says_so_before_it_leaves(struct report *report)
{
    struct cluster *cluster =
        one_resource_cluster(report, (struct cluster_options){.nodes = 3, .configuration = UNFENCED});

    world_hang_corosync(cluster->world, N2, true);
    cluster_elapse(cluster, 5500);
    expect(report, one_resource_status_says(cluster, N2, "corosync is not responding on n2"),
           "n2 reports it");
    expect(report, !one_resource_status_says(cluster, N1, "corosync is not responding"), "n1 does not");
    cluster_free(cluster);
}

static void expect_no_stop(struct report *report, struct cluster *cluster, unsigned stops)
{
    one_resource_expect(report, cluster, N1);
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    expect(report, cluster_resets(cluster) == 0, "no machine was reset");
    cluster_free(cluster);
}

static void a_pause_within_the_token_timeout_stops_nothing(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED, .watchdog_ms = WATCHDOG_MS});
    unsigned stops;

    one_resource_place(report, cluster, N1);
    stops = cluster_count(cluster, "stop");
    world_hang_corosync(cluster->world, N1, true);
    cluster_elapse(cluster, TOKEN_MS - 1);
    world_hang_corosync(cluster->world, N1, false);
    expect_no_stop(report, cluster, stops);
}

static void a_ring_that_forms_slowly_stops_nothing(struct report *report)
{
    for (unsigned nodes = 2; nodes <= 3; nodes++) {
        struct cluster *cluster =
            one_resource_cluster(report, (struct cluster_options){.nodes = nodes,
                                                                  .configuration = UNFENCED,
                                                                  .watchdog_ms = WATCHDOG_MS,
                                                                  .corosync_answers = true});
        unsigned stops;

        one_resource_place(report, cluster, N1);
        stops = cluster_count(cluster, "stop");
        for (unsigned node = 0; node < nodes; node++)
            world_hold_deliveries(cluster->world, node, 40000);
        cluster_elapse(cluster, 15000);
        expect(report, one_resource_status_says(cluster, N1, "may be out of date"), "status is not healthy");
        expect_no_stop(report, cluster, stops);
    }
}

static void a_corosync_that_only_answers_is_given_up(struct report *report)
{
    hang_on_owner(report, (struct cluster_options){.configuration = UNFENCED, .corosync_answers = true},
                  SLOW_STOP_MS);
}

/* The lock passes to the healthy node before that node has formed its new ring. */
static void the_healthy_node_keeps_its_quorum(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = one_resource_cluster(
            report,
            (struct cluster_options){.seed = seed, .configuration = UNFENCED, .watchdog_ms = WATCHDOG_MS});
        unsigned hung = cluster_decider(cluster), healthy = 1 - hung, stops;

        one_resource_place(report, cluster, healthy);
        cluster_slow(cluster, healthy, "r", "stop", SLOW_STOP_MS);
        stops = cluster_count(cluster, "stop");
        world_hang_corosync(cluster->world, hung, true);
        one_resource_expect(report, cluster, healthy);
        expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
        expect(report, cluster_resets(cluster) == 0, "no machine was reset");
        cluster_free(cluster);
    }
}

static void a_slow_stop_does_not_hold_up_the_vip(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = STORY_BEGIN("false") STORY_VIP R("60s") "</change>",
                                         .vips = vips});
    unsigned hung = cluster_decider(cluster);

    one_resource_place(report, cluster, hung);
    cluster_slow(cluster, hung, "r", "stop", 50000);
    world_hang_corosync(cluster->world, hung, true);
    cluster_elapse(cluster, 12000);
    expect(report, cluster_where(cluster, "vip") == (int)(1 - hung), "the healthy node serves the VIP");
    one_resource_expect(report, cluster, 1 - hung);
    cluster_free(cluster);
}

/* The survivor receives nothing until the new membership is formed. */
static void a_survivor_allows_for_a_reloaded_token_timeout(struct report *report)
{
    struct cluster *cluster =
        one_resource_cluster(report, (struct cluster_options){.configuration = UNFENCED});
    unsigned stops;

    one_resource_place(report, cluster, N1);
    stops = cluster_count(cluster, "stop");
    world_token(cluster->world, 20000);
    cluster_elapse(cluster, 1000);
    cluster_power_off(cluster, N2);
    expect_no_stop(report, cluster, stops);
}

static void the_wait_allows_for_the_longer_timeouts_of_the_hung_node(struct report *report)
{
    static const char *const configurations[] = {UNFENCED, WATCHDOG_FENCING R("20s") "</change>"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = one_resource_cluster(
            report, (struct cluster_options){.configuration = configurations[i], .watchdog_ms = WATCHDOG_MS});

        one_resource_place(report, cluster, N2);
        cluster->machines[N2].notice_ms = 44000;
        world_token(cluster->world, TOKEN_MS); /* a reload */
        expect_settled(report, cluster);
        cluster_slow(cluster, N2, "r", "stop", SLOW_STOP_MS);
        world_hang_corosync(cluster->world, N2, true);
        one_resource_expect(report, cluster, N1);
        cluster_free(cluster);
    }
}

static enum verdict verdict_on(struct cluster *cluster, unsigned node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(status_report_freep)
    struct status_report *status = daemon_status(&cluster->machines[node], &reply);

    for (size_t i = 0; i < status->findings.count; i++)
        machine_log(&cluster->machines[node], "finding: %s", status->findings.item[i].message);
    return status->verdict;
}

#define GATED STORY_BEGIN("false") STORY_VIP R("20s") META("requires", "lease") META("gated", "true")
#define WITH_VIP                                                                                             \
    "<create into='constraints'>"                                                                            \
    "<rsc_colocation id='with' rsc='r' with-rsc='vip-clone' with-rsc-role='Promoted' score='INFINITY'/>"     \
    "</create><create into='constraints'>"                                                                   \
    "<rsc_order id='after' first='vip-clone' first-action='promote' then='r' then-action='start'/></create>"

/* The new daemon cannot connect to corosync, so only the guard is left, and it keeps its locks. */
static void a_node_that_keeps_its_locks_causes_no_false_outage(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    static const char *const configurations[] = {GATED "</change>", STORY_BEGIN("false") STORY_VIP R("20s")
                                                                        WITH_VIP "</change>"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = one_resource_cluster(
            report, (struct cluster_options){.nodes = 3, .configuration = configurations[i], .vips = vips});
        unsigned owner = (unsigned)cluster_where(cluster, "vip") % 3;

        one_resource_place(report, cluster, owner);
        world_hang_corosync(cluster->world, owner, true);
        cluster_crash(cluster, owner, 10 * (int64_t)TAKEOVER_MS);
        for (int round = 0; round < 8; round++) {
            cluster_elapse(cluster, 15000);
            expect(report, cluster_where(cluster, "r") == (int)owner, "the node keeps serving");
            for (unsigned peer = 1; peer < 3; peer++)
                expect(report, verdict_on(cluster, (owner + peer) % 3) == VERDICT_DEGRADED,
                       "the others say degraded");
        }
        cluster_free(cluster);
    }
}

static void a_gated_service_leaves_a_node_without_a_daemon(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};

    for (int hangs = 0; hangs < 2; hangs++) {
        struct cluster *cluster = one_resource_cluster(
            report,
            (struct cluster_options){.nodes = 3, .configuration = GATED WITH_VIP "</change>", .vips = vips});
        unsigned owner = (unsigned)cluster_where(cluster, "vip") % 3;
        bool is_served = false;

        one_resource_place(report, cluster, owner);
        world_hang_corosync(cluster->world, owner, hangs);
        cluster_crash(cluster, owner, 10 * (int64_t)TAKEOVER_MS);
        cluster_elapse(cluster, 15000);
        for (unsigned peer = (owner + 1) % 3; peer != owner; peer = (peer + 1) % 3)
            is_served = is_served || cluster_runs_with(cluster, peer, "r") != NULL;
        expect(report, is_served, "another node runs the service within 15 s");
        cluster_free(cluster);
    }
}

/* --- broken links: corosync answers, and forms rings that carry nothing --- */

enum { RING_EVERY_MS = 10000 };

static struct cluster *broken_link_cluster(struct report *report, unsigned nodes, uint64_t seed)
{
    return one_resource_cluster(
        report, (struct cluster_options){
                    .nodes = nodes, .seed = seed, .configuration = UNFENCED, .corosync_answers = true});
}

static void form_empty_rings(struct cluster *cluster, unsigned node, int count)
{
    for (int i = 0; i < count; i++) {
        cluster_elapse(cluster, RING_EVERY_MS);
        world_report_lone_ring(cluster->world, node);
    }
}

static void rings_without_messages_do_not_keep_the_lease(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = broken_link_cluster(report, 3, seed);
        unsigned owner = (cluster_decider(cluster) + seed % 2) % 3;

        one_resource_place(report, cluster, owner);
        world_hang_corosync(cluster->world, owner, true);
        form_empty_rings(cluster, owner, 3);
        expect(report, cluster_where(cluster, "r") == (owner == N1 ? N2 : N1), "the majority has taken over");
        world_hang_corosync(cluster->world, owner, false);
        one_resource_expect(report, cluster, owner);
        cluster_free(cluster);
    }
}

/* The lock servers do not grant a hold time for so slow a stop. */
static void rings_without_messages_do_not_keep_a_node_without_a_claim(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.nodes = 3,
                                         .configuration = STORY_BEGIN("false") R("90s") "</change>",
                                         .corosync_answers = true});

    one_resource_place(report, cluster, N2);
    world_hang_corosync(cluster->world, N2, true);
    form_empty_rings(cluster, N2, 20);
    expect(report, cluster_where(cluster, "r") == N1, "the majority has taken over");
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

/* Corosync reports no ring either, so only the lock servers show that the others continue. */
static void the_holder_of_the_lock_ends_the_patience(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = broken_link_cluster(report, 3, seed);
        unsigned owner = (cluster_decider(cluster) + seed % 2) % 3;

        one_resource_place(report, cluster, owner);
        world_hang_corosync(cluster->world, owner, true);
        cluster_elapse(cluster, 3 * (int64_t)RING_EVERY_MS);
        expect(report, cluster_where(cluster, "r") == (owner == N1 ? N2 : N1), "the majority has taken over");
        one_resource_expect(report, cluster, owner == N1 ? N2 : N1);
        cluster_free(cluster);
    }
}

/* After packet loss, corosync can keep retransmitting on both nodes without forming a new ring. */
static void a_pair_that_delivers_nothing_keeps_serving(struct report *report)
{
    struct cluster *cluster = broken_link_cluster(report, 2, 1);
    unsigned owner = cluster_decider(cluster), stops;

    one_resource_place(report, cluster, owner);
    stops = cluster_count(cluster, "stop");
    for (unsigned i = 0; i < 2; i++)
        world_hang_corosync(cluster->world, i, true);
    cluster_elapse(cluster, 15 * (int64_t)RING_EVERY_MS);
    expect(report, cluster_where(cluster, "r") == (int)owner, "the owner keeps its resource");
    for (unsigned i = 0; i < 2; i++)
        world_hang_corosync(cluster->world, i, false);
    one_resource_expect(report, cluster, owner);
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    cluster_free(cluster);
}

static void an_excluded_node_leaves_the_lock_to_the_majority(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = broken_link_cluster(report, 3, seed);
        unsigned excluded = cluster_decider(cluster), owner = (excluded + 1) % 3, stops;

        one_resource_place(report, cluster, owner);
        stops = cluster_count(cluster, "stop");
        /* The majority needs more than one round to form its ring. */
        world_hang_corosync(cluster->world, excluded, true);
        for (unsigned i = 1; i < 3; i++)
            world_hang_corosync(cluster->world, (excluded + i) % 3, true);
        cluster_elapse(cluster, 2 * (int64_t)TOKEN_MS);
        for (unsigned i = 1; i < 3; i++)
            world_hang_corosync(cluster->world, (excluded + i) % 3, false);
        one_resource_expect(report, cluster, owner);
        expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
        cluster_free(cluster);
    }
}

static void a_minority_gives_up_the_lock_without_a_plan(struct report *report)
{
    struct cluster *cluster = broken_link_cluster(report, 3, 1);
    unsigned excluded = cluster_decider(cluster);

    world_hang_corosync(cluster->world, excluded, true);
    cluster_elapse(cluster, TOKEN_MS);
    world_report_lone_ring(cluster->world, excluded);
    cluster_elapse(cluster, 1000);
    expect(report, cluster_decider(cluster) != excluded, "another node has the lock");
    cluster_free(cluster);
}

/* The excluded node keeps trying to join, so the majority forms one ring after another as well. */
static void a_minority_does_not_take_the_lock_from_a_stale_majority(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = broken_link_cluster(report, 3, seed);
        unsigned excluded = (cluster_decider(cluster) + 1) % 3, owner = (excluded + 1 + seed % 2) % 3, stops;

        one_resource_place(report, cluster, owner);
        stops = cluster_count(cluster, "stop");
        for (unsigned node = 0; node < 3; node++)
            world_hang_corosync(cluster->world, node, true);
        cluster_elapse(cluster, TOKEN_MS);
        world_report_lone_ring(cluster->world, excluded);
        for (int ms = 0; ms < RING_EVERY_MS && cluster_holder(cluster, "cluster") != (int)excluded; ms++)
            cluster_elapse(cluster, 1);
        expect(report, cluster_holder(cluster, "cluster") != (int)excluded,
               "the minority never has the lock");
        cluster_elapse(cluster, 2 * (int64_t)RING_EVERY_MS);
        for (unsigned node = 0; node < 3; node++)
            world_hang_corosync(cluster->world, node, false);
        one_resource_expect(report, cluster, owner);
        expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
        cluster_free(cluster);
    }
}

static void a_majority_that_delivers_nothing_keeps_its_resources(struct report *report)
{
    struct cluster *cluster = broken_link_cluster(report, 3, 1);
    unsigned stops;

    one_resource_place(report, cluster, N3);
    stops = cluster_count(cluster, "stop");
    for (unsigned node = 0; node < 3; node++)
        world_hang_corosync(cluster->world, node, true);
    for (int ms = 0; ms < TAKEOVER_MS; ms += RING_EVERY_MS / 2) {
        cluster_elapse(cluster, RING_EVERY_MS / 2);
        world_report_lone_ring(cluster->world, N1);
        world_report_empty_ring(cluster->world, 1U << N2 | 1U << N3);
    }
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_count(cluster, "stop") == stops, "nor while corosync forms no ring at all");
    for (unsigned node = 0; node < 3; node++)
        world_hang_corosync(cluster->world, node, false);
    one_resource_expect(report, cluster, N3);
    cluster_free(cluster);
}

static void a_node_that_cannot_act_does_not_keep_a_lock_that_it_wins_back(struct report *report)
{
    struct cluster *cluster = broken_link_cluster(report, 2, 1);
    unsigned lossy = cluster_decider(cluster), healthy = 1 - lossy;

    one_resource_place(report, cluster, lossy);
    world_hang_corosync(cluster->world, lossy, true);
    cluster_bar(cluster, healthy, NODE_CLUSTER_LOCK, true);
    cluster_bar(cluster, lossy, NODE_CLUSTER_LOCK, true);
    cluster_elapse(cluster, TOKEN_MS);
    cluster_bar(cluster, lossy, NODE_CLUSTER_LOCK, false);
    cluster_elapse(cluster, TOKEN_MS);
    expect(report, cluster_decider(cluster) == lossy, "the node has won the lock back");
    cluster_bar(cluster, healthy, NODE_CLUSTER_LOCK, false);
    cluster_elapse(cluster, 3 * (int64_t)RING_EVERY_MS);
    expect(report, cluster_where(cluster, "r") == (int)healthy, "the healthy node has taken over");
    one_resource_expect(report, cluster, healthy);
    cluster_free(cluster);
}

/* With fencing, a node has no claim, and keeps its view until the limit. */
static void an_excluded_node_does_not_blame_the_daemons_of_the_others(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.nodes = 3,
                                         .configuration = STORY_BEGIN("true") R("20s") "</change>",
                                         .corosync_answers = true});

    world_hang_corosync(cluster->world, N2, true);
    form_empty_rings(cluster, N2, 1);
    for (int i = 0; i < 10; i++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        HF_CLEANUP(status_report_freep)
        struct status_report *status = daemon_status(&cluster->machines[N2], &reply);

        expect(report, !status->has_quorum && status->n_online == 1, "n2 is alone, without quorum");
        expect(report, one_resource_status_says(cluster, N2, "may be out of date"), "it warns");
        expect(report, !one_resource_status_says(cluster, N2, "holdfastd"), "it blames no daemon");
        cluster_elapse(cluster, 1000);
    }
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(the_owner_stops_in_time),
    STORY(the_owner_of_three_stops_in_time),
    STORY(its_watchdog_ends_a_slow_stop),
    STORY(fencing_by_watchdog_is_true),
    STORY(a_fence_device_can_be_used),
    STORY(a_node_without_other_members_notices),
    STORY(its_status_says_so_before_it_leaves),
    STORY(a_pause_within_the_token_timeout_stops_nothing),
    STORY(a_ring_that_forms_slowly_stops_nothing),
    STORY(a_corosync_that_only_answers_is_given_up),
    STORY(the_healthy_node_keeps_its_quorum),
    STORY(a_slow_stop_does_not_hold_up_the_vip),
    STORY(a_survivor_allows_for_a_reloaded_token_timeout),
    STORY(the_wait_allows_for_the_longer_timeouts_of_the_hung_node),
    STORY(a_node_that_keeps_its_locks_causes_no_false_outage),
    STORY(a_gated_service_leaves_a_node_without_a_daemon),
    STORY(rings_without_messages_do_not_keep_the_lease),
    STORY(rings_without_messages_do_not_keep_a_node_without_a_claim),
    STORY(the_holder_of_the_lock_ends_the_patience),
    STORY(a_pair_that_delivers_nothing_keeps_serving),
    STORY(an_excluded_node_leaves_the_lock_to_the_majority),
    STORY(a_minority_does_not_take_the_lock_from_a_stale_majority),
    STORY(a_majority_that_delivers_nothing_keeps_its_resources),
    STORY(a_node_that_cannot_act_does_not_keep_a_lock_that_it_wins_back),
    STORY(an_excluded_node_does_not_blame_the_daemons_of_the_others),
    STORY(a_minority_gives_up_the_lock_without_a_plan),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
