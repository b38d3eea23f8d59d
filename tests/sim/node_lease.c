/* node_lease.c - an exclusive resource runs only under its node's lease, or while it is parked
 * (doc/node-lease.md). */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { LEASE_MS = 1000, PAUSE_MS = 2500, LOOK_MS = 50 };
enum { ARBITER = N3 };

#define UNFENCED(more) STORY_BEGIN("false") more "</change>"
#define DUMMY(id, type, more, stop_timeout)                                                                  \
    "<primitive id='" id "' class='ocf' provider='heartbeat' type='" type "'>" more "<operations>"           \
    "<op id='" id "-monitor' name='monitor' interval='2s' timeout='20s'/>"                                   \
    "<op id='" id "-stop' name='stop' interval='0' timeout='" stop_timeout "'/></operations></primitive>"
#define REQUIRES_QUORUM                                                                                      \
    "<meta_attributes id='needs'><nvpair id='requires' name='requires' value='quorum'/></meta_attributes>"
#define PROMOTED_ON(id, node, score)                                                                         \
    "<create into='constraints'><rsc_location id='promoted-" node "' rsc='" id                               \
    "' role='Promoted' node='" node "' score='" score "'/></create>"
#define WITH_VIP(order)                                                                                      \
    "<change>" STORY_VIP PROMOTED_ON("vip-clone", "n2",                                                      \
                                     "100") "<create into='constraints'><rsc_order id='order' " order        \
                                            "/></create></change>"
#define FENCING_ON "<set id='o1'><attr name='value' value='true'/></set>"
#define ON(id, node)                                                                                         \
    "<create into='constraints'><rsc_location id='" id "-on' rsc='" id "' node='" node                       \
    "' score='100'/></create>"

/* r runs on n2. */
static struct cluster *make_with(struct report *report, struct cluster_options options)
{
    struct cluster *cluster;

    options.lease_ms = LEASE_MS;
    options.configuration = options.configuration != NULL ? options.configuration : UNFENCED(R("20s"));
    cluster = one_resource_cluster(report, options);
    one_resource_place(report, cluster, N2);
    return cluster;
}

static struct cluster *make(struct report *report, uint32_t watchdog_ms)
{
    return make_with(report, (struct cluster_options){.watchdog_ms = watchdog_ms});
}

static int64_t time_until_on(struct cluster *cluster, unsigned node)
{
    int64_t ms = 0;

    for (; ms < TAKEOVER_MS && cluster_where(cluster, "r") != (int)node; ms += LOOK_MS)
        cluster_elapse(cluster, LOOK_MS);
    return ms;
}

static bool claims(const struct cluster *cluster, const char *name)
{
    return hf_xml_get(cib_node_state(cluster_cib(cluster, N1), name), NODE_LEASE_HOLD) != NULL;
}

static int64_t claimed_ms(const struct cluster *cluster, const char *name)
{
    int64_t ms = 0;

    hf_parse_int64(hf_xml_get(cib_node_state(cluster_cib(cluster, N1), name), NODE_LEASE_HOLD), &ms);
    return ms;
}

static bool is_parked(const struct cluster *cluster, const char *name)
{
    const xmlNode *configuration = hf_xml_child(cluster_cib(cluster, N1), "configuration");

    return cib_own_value(cib_node(configuration, name), CIB_ATTRIBUTES, HISTORY_PARKED) != NULL;
}

static void expect_undisturbed(struct report *report, struct cluster *cluster, unsigned stops)
{
    cluster_elapse(cluster, 30000);
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    expect(report, cluster_where(cluster, "r") == N2, "r still runs on n2");
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    expect(report, cluster_resets(cluster) == 0, "no machine was reset");
}

static void expect_takeover(struct report *report, struct cluster *cluster, unsigned resets)
{
    one_resource_expect(report, cluster, N1);
    expect(report, cluster_resets(cluster) == resets,
           resets == 0 ? "no machine was reset" : "the node was reset");
    cluster_free(cluster);
}

/* --- takeovers --- */

static void a_power_cut_costs_one_hold_time(struct report *report)
{
    static const struct {
        uint32_t watchdog_ms;
        int64_t least_ms, most_ms;
    } cases[] = {{WATCHDOG_MS, 9000, 11000}, {0, 24000, 27000}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct cluster *cluster = make(report, cases[i].watchdog_ms);
        int64_t ms;

        cluster_power_off(cluster, N2);
        ms = time_until_on(cluster, N1);
        expect(report, ms >= cases[i].least_ms && ms <= cases[i].most_ms, "r starts when the lock is free");
        expect_takeover(report, cluster, 0);
    }
}

/* Both nodes run something. */
static struct cluster *make_busy(struct report *report, uint32_t watchdog_ms)
{
    struct cluster *cluster = make(report, watchdog_ms);

    expect_done(report, cluster, N1,
                "<change>" STORY_RESOURCE(DUMMY("s", "Dummy", "", "20s")) ON("s", "n1") "</change>");
    cluster_elapse(cluster, 5000);
    return cluster;
}

/* Both nodes still reach the lock servers. */
static void cut_corosync(struct report *report, struct cluster *cluster)
{
    static const unsigned sides[WORLD_NODES] = {0, 1};

    expect(report, cluster_decider(cluster) == N1, "n1 holds the lock 'cluster'");
    world_cut(cluster_world(cluster), sides);
}

/* The simulated corosync may skip the consensus timeout, and then beats the offer if the cut directly follows
 * a delivery. */
static void an_idle_node_does_not_win_a_partition(struct report *report)
{
    for (int64_t delay_ms = 250; delay_ms < 4000; delay_ms += 500) {
        struct cluster *cluster = make(report, WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");

        cluster_elapse(cluster, delay_ms);
        cut_corosync(report, cluster);
        expect_undisturbed(report, cluster, stops);
        cluster_power_off(cluster, N2);
        expect_takeover(report, cluster, 0);
    }
}

/* Under packet loss, n2's lock server may receive the last renewal late, and the release not at all. */
static void the_offer_outlasts_a_lost_release(struct report *report)
{
    for (int64_t delay_ms = 0; delay_ms < 3000; delay_ms += 250) {
        struct cluster *cluster = one_resource_cluster(
            report, (struct cluster_options){.configuration = UNFENCED(R("20s")), .lease_ms = 2000});
        unsigned stops;

        one_resource_place(report, cluster, N2);
        stops = cluster_count(cluster, "stop");
        cut_corosync(report, cluster);
        cluster->cables[N1][N2].lag_ms = 1200;
        cluster_elapse(cluster, delay_ms);
        cluster->cables[N1][N2].cut = true;
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void a_winner_that_goes_to_standby_gives_way(struct report *report)
{
    struct cluster *cluster = make_busy(report, 0);

    cut_corosync(report, cluster);
    one_resource_expect(report, cluster, N1);
    expect_done(report, cluster, N1, "<attribute node='n1' name='standby' value='on' lifetime='forever'/>");
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void a_winner_in_a_timed_standby_gives_way(struct report *report)
{
    struct cluster *cluster = make_busy(report, 0);

    cut_corosync(report, cluster);
    one_resource_expect(report, cluster, N1);
    expect_done(report, cluster, N1,
                "<change><create into='1'><instance_attributes id='timed'><rule id='until' score='0'>"
                "<date_expression id='end' operation='lt' end='2100-01-01'/></rule>"
                "<nvpair id='standby' name='standby' value='on'/></instance_attributes></create></change>");
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void a_node_that_keeps_its_lease_may_stop_slowly(struct report *report)
{
    struct cluster *cluster = make_busy(report, WATCHDOG_MS);

    cluster_slow(cluster, N2, "r", "stop", 19000);
    cut_corosync(report, cluster);
    expect_takeover(report, cluster, 0);
}

static void watchdog_fencing_allows_for_a_slow_stop_under_the_lease(struct report *report)
{
    struct cluster *cluster = make_busy(report, WATCHDOG_MS);

    cluster_slow(cluster, N2, "r", "stop", 19900);
    cut_corosync(report, cluster);
    cluster_elapse(cluster, 8000);
    expect_done(report, cluster, N1,
                "<change>" FENCING_ON PROPERTY("stonith-watchdog-timeout", "10s")
                    PROPERTY("have-watchdog", "true") "</change>");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect_takeover(report, cluster, 0);
}

static void a_node_that_has_stopped_releases_its_lock(struct report *report)
{
    struct cluster *cluster = make_busy(report, 0);

    cut_corosync(report, cluster);
    expect(report, time_until_on(cluster, N1) < 12000, "r starts long before the lock would expire");
    expect_takeover(report, cluster, 0);
}

static void a_failed_stop_keeps_the_lock_or_ends_in_a_reset(struct report *report)
{
    for (uint32_t watchdog_ms = 0; watchdog_ms <= WATCHDOG_MS; watchdog_ms += WATCHDOG_MS) {
        struct cluster *cluster = make_busy(report, watchdog_ms);

        cluster_failures(cluster, 0, 100);
        cut_corosync(report, cluster);
        cluster_elapse(cluster, TAKEOVER_MS);
        expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
        expect(report, cluster_where(cluster, "r") == (watchdog_ms > 0 ? N1 : N2), "r runs once");
        expect(report, watchdog_ms > 0 || one_resource_status_says(cluster, N1, "still holds its node lease"),
               "status says why r waits");
        cluster_free(cluster);
    }
}

static void a_failed_stop_ends_the_time_for_stops(struct report *report)
{
    struct cluster *cluster = make_with(
        report, (struct cluster_options){.configuration = UNFENCED(R("60s")), .watchdog_ms = WATCHDOG_MS});

    cluster_failures(cluster, 0, 100);
    world_hang_corosync(cluster_world(cluster), N2, true);
    expect(report, time_until_on(cluster, N1) < 30000, "the reset does not wait for the stop timeout");
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    cluster_free(cluster);
}

#define VIP_BEFORE_R                                                                                         \
    "<create into='constraints'><rsc_order id='after' first='vip-clone' first-action='promote' then='r' "    \
    "then-action='start'/></create><create into='constraints'><rsc_colocation id='with' score='INFINITY' "   \
    "rsc='r' with-rsc='vip-clone' with-rsc-role='Promoted'/></create>"
#define VIP_MONITOR                                                                                          \
    "<create into='vip'><operations><op id='vip-monitor' name='monitor' interval='10ms' role='Promoted' "    \
    "timeout='20s'/></operations></create>"

static struct cluster *make_with_vip(struct report *report, const char *configuration)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.lease_ms = LEASE_MS, .vips = vips, .configuration = configuration});

    expect(report, cluster_where(cluster, "vip") == N1 && cluster_where(cluster, "r") == N1, "n1 serves");
    return cluster;
}

static void a_vip_stays_with_a_service_whose_stop_has_failed(struct report *report)
{
    struct cluster *cluster = make_with_vip(report, UNFENCED(STORY_VIP R("20s") VIP_BEFORE_R));

    cluster_failures(cluster, 0, 100);
    expect_done(report, cluster, N1, "<attribute node='n1' name='standby' value='on' lifetime='forever'/>");
    cluster_elapse(cluster, 30000);
    expect(report, cluster_where(cluster, "vip") == N1, "the VIP stays");
    cluster_failures(cluster, 0, 0);
    expect_done(report, cluster, N1, "<cleanup resource='r'/>");
    one_resource_expect(report, cluster, N2);
    expect(report, cluster_where(cluster, "vip") == N2, "it moves after the cleanup");
    cluster_free(cluster);
}

static void a_vip_moves_for_the_services_that_can_follow(struct report *report)
{
    struct cluster *cluster = make_with_vip(
        report,
        UNFENCED(STORY_VIP R("20s") VIP_BEFORE_R STORY_RESOURCE(DUMMY(
            "s", "Dummy", "", "20s")) "<create into='constraints'><rsc_order id='s-after' first='vip-clone' "
                                      "first-action='promote' then='s' then-action='start'/></create>"));

    cluster_slow(cluster, N1, "r", "stop", 25000);
    expect_done(report, cluster, N1, "<attribute node='n1' name='standby' value='on' lifetime='forever'/>");
    cluster_elapse(cluster, 40000);
    expect(report, cluster_where(cluster, "vip") == N2 && cluster_where(cluster, "s") == N2,
           "s serves on n2");
    cluster_free(cluster);
}

static void an_instance_that_stays_promoted_is_monitored(struct report *report)
{
    struct cluster *cluster = make_with_vip(report, UNFENCED(STORY_VIP VIP_MONITOR R("20s") VIP_BEFORE_R));
    unsigned monitors = cluster_count(cluster, "monitor");

    cluster_failures(cluster, 0, 100);
    expect_done(report, cluster, N1,
                "<change><create into='constraints'><rsc_location id='away' rsc='vip-clone' role='Promoted' "
                "node='n1' score='-INFINITY'/></create></change>");
    cluster_elapse(cluster, 1500); /* r is probed later */
    expect(report, cluster_where(cluster, "vip") == N1, "the VIP stays");
    expect(report, cluster_count(cluster, "monitor") == monitors + 1, "its monitor is started again, once");
    cluster_free(cluster);
}

#define GROUP_AFTER_VIP                                                                                      \
    STORY_RESOURCE("<group id='g'><primitive id='fs' class='ocf' provider='heartbeat' type='Dummy'/>"        \
                   "<primitive id='r' class='ocf' provider='heartbeat' type='Dummy'/></group>")              \
    "<create into='constraints'><rsc_order id='after' first='vip-clone' first-action='promote' then='g' "    \
    "then-action='start'/></create><create into='constraints'><rsc_colocation id='with' score='INFINITY' "   \
    "rsc='g' with-rsc='vip-clone' with-rsc-role='Promoted'/></create>"

static void promote_behind_an_unmanaged_member(struct report *report, unsigned slower)
{
    struct cluster *cluster = make_with_vip(report, UNFENCED(STORY_VIP GROUP_AFTER_VIP));

    expect_done(
        report, cluster, N1,
        "<change><create into='fs'><meta_attributes id='fs-meta'>"
        "<nvpair id='fs-managed' name='is-managed' value='false'/></meta_attributes></create></change>");
    expect_done(
        report, cluster, N1,
        "<change><create into='constraints'><rsc_location id='nowhere' rsc='vip-clone' role='Promoted'>"
        "<rule id='any' score='-INFINITY' role='Promoted'><expression id='all' attribute='#uname' "
        "operation='defined'/></rule></rsc_location></create></change>");
    cluster_elapse(cluster, 10000);
    expect(report, cluster_where(cluster, "r") == -1, "r stops with the demotion");
    cluster_bar(cluster, slower, "vip/vip", true);
    expect_done(report, cluster, N1, "<change><delete id='nowhere'/></change>");
    cluster_elapse(cluster, 100);
    cluster_bar(cluster, slower, "vip/vip", false);
    cluster_elapse(cluster, 5000);
    expect(report, cluster_where(cluster, "r") == N1, "r starts again");
    cluster_free(cluster);
}

static void a_start_behind_an_unmanaged_member_follows_the_promotion(struct report *report)
{
    promote_behind_an_unmanaged_member(report, N2);
}

static void a_promotion_ends_if_another_guard_was_faster(struct report *report)
{
    promote_behind_an_unmanaged_member(report, N1);
}

static void a_resource_that_gains_a_lock_outlasts_a_maintenance(struct report *report)
{
    static const char *const configurations[] = {UNFENCED(R("20s")), WATCHDOG_FENCING R("20s") "</change>"};

    for (size_t i = 0; i < 2 * HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster =
            make_with(report, (struct cluster_options){.watchdog_ms = WATCHDOG_MS,
                                                       .configuration = configurations[i / 2]});
        unsigned stops = cluster_count(cluster, "stop");

        expect_done(report, cluster, N1,
                    "<change>" META("requires", "lease") META("maintenance", "true") "</change>");
        cluster_elapse(cluster, 10000);
        if (i % 2 == 1)
            cluster_crash(cluster, N2, 100);
        cluster_elapse(cluster, 10000);
        expect_done(report, cluster, N1, "<change><delete id='maintenance'/></change>");
        cluster_elapse(cluster, 10000);
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void a_stop_in_progress_keeps_its_timeout(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = UNFENCED(R("100s"))});

    cluster_slow(cluster, N2, "r", "stop", 90000);
    expect_done(report, cluster, N1, "<change>" META("target-role", "Stopped") "</change>");
    cluster_elapse(cluster, 3000);
    expect_done(report, cluster, N1,
                "<change><delete id='target-role'/><set id='r-stop'><attr name='timeout' "
                "value='5s'/></set></change>");
    cluster_elapse(cluster, 3000);
    expect(report, !claims(cluster, "n2"), "the lock servers still grant too little for a claim");
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 80000);
    expect(report, service_get(&cluster->machines[N1], "r")->state == SERVICE_STOPPED,
           "n1 waits for the stop");
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void a_new_daemon_waits_until_a_new_guard_has_its_locks(struct report *report)
{
    struct cluster *cluster = make_with(
        report, (struct cluster_options){.watchdog_ms = WATCHDOG_MS,
                                         .configuration = UNFENCED(R("20s") META("requires", "lease"))});
    unsigned stops = cluster_count(cluster, "stop");

    for (int ms = 0; ms < 400; ms += 50) {
        sim_guard_kill(&cluster->machines[N2]);
        cluster_crash(cluster, N2, 100);
        cluster_elapse(cluster, ms);
        cluster_bar(cluster, N2, "rsc/r", true);
        sim_guard_start(&cluster->machines[N2]);
        cluster_elapse(cluster, 200);
        cluster_bar(cluster, N2, "rsc/r", false);
        cluster_elapse(cluster, 5000);
    }
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

static void a_guard_that_has_lost_its_file_does_not_delay_the_reset(struct report *report)
{
    for (int variant = 0; variant < 4; variant++) {
        struct cluster *cluster = make(report, WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");
        bool is_cut = variant & 1, loses_orders = variant & 2;

        cluster_slow(cluster, N2, "r", "stop", 19000);
        if (is_cut)
            one_resource_cut(cluster, N2);
        if (loses_orders)
            cluster_elapse(cluster, WATCHDOG_MS + 2000); /* a reset is pending by then */
        sim_guard_kill(&cluster->machines[N2]);
        if (loses_orders)
            hf_buf_reset(&cluster->machines[N2].guard_orders);
        else
            cluster->machines[N2].node_lease = (struct node_lease){0};
        cluster_elapse(cluster, 100);
        sim_guard_start(&cluster->machines[N2]);
        if (is_cut) {
            time_until_on(cluster, N1);
            expect_takeover(report, cluster, 1);
        } else {
            expect_undisturbed(report, cluster, stops);
            cluster_free(cluster);
        }
    }
}

static void a_monitor_during_a_restart_of_the_guard_is_no_failure(struct report *report)
{
    struct cluster *cluster = make_with_vip(report, UNFENCED(STORY_VIP VIP_MONITOR R("20s") VIP_BEFORE_R));
    unsigned stops = cluster_count(cluster, "stop");

    for (int i = 0; i < 20; i++) {
        sim_guard_kill(&cluster->machines[N1]);
        cluster_elapse(cluster, 10 + i);
        sim_guard_start(&cluster->machines[N1]);
        cluster_elapse(cluster, 3000);
    }
    expect(report, !one_resource_status_says(cluster, N1, "monitor failed"), "no failure is recorded");
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    cluster_free(cluster);
}

static void a_new_daemon_waits_a_lease_for_a_slow_guard(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report,
        (struct cluster_options){.lease_ms = 10000,
                                 .vips = vips,
                                 .configuration = UNFENCED(STORY_VIP VIP_MONITOR R("20s") VIP_BEFORE_R)});
    unsigned stops = cluster_count(cluster, "stop");

    cluster_elapse(cluster, 30000);
    expect(report, cluster_where(cluster, "vip") == N1 && cluster_where(cluster, "r") == N1, "n1 serves");
    for (int ms = 2200; ms < 3200; ms += 100) {
        sim_guard_kill(&cluster->machines[N1]);
        cluster_crash(cluster, N1, 100);
        cluster_elapse(cluster, ms);
        sim_guard_start(&cluster->machines[N1]);
        cluster_elapse(cluster, 15000);
        expect(report, !one_resource_status_says(cluster, N1, "monitor failed"), "no failure is recorded");
    }
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    cluster_free(cluster);
}

static void an_interrupted_start_is_followed_by_a_stop(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops;

    expect_done(report, cluster, N1, "<change>" META("target-role", "Stopped") "</change>");
    cluster_elapse(cluster, 5000);
    stops = cluster_count(cluster, "stop");
    cluster_slow(cluster, N2, "r", "start", 8000);
    expect_done(report, cluster, N1, "<change><delete id='target-role-set'/></change>");
    cluster_elapse(cluster, 3000);
    cluster_runner(cluster, N2);
    cluster_break(cluster, N2, "r"); /* its monitor does not find it */
    cluster_elapse(cluster, 20000);
    expect(report, cluster_count(cluster, "stop") == stops + 1, "the resource was stopped once");
    expect(report, cluster_where(cluster, "r") == N2, "it has been started again");
    cluster_free(cluster);
}

static void a_failed_start_is_followed_by_a_stop_despite_an_upgrade(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops;

    expect_done(report, cluster, N1, "<change>" META("target-role", "Stopped") "</change>");
    cluster_elapse(cluster, 5000);
    cluster_failures(cluster, 100, 0);
    cluster_slow(cluster, N2, "r", "stop", 8000);
    expect_done(report, cluster, N1, "<change><delete id='target-role-set'/></change>");
    cluster_elapse(cluster, 3000);
    cluster_failures(cluster, 0, 0);
    cluster_kill(cluster, N2, 100);
    cluster_break(cluster, N2, "r"); /* its monitor does not find it */
    stops = cluster_count(cluster, "stop");
    cluster_elapse(cluster, 20000);
    expect(report, cluster_count(cluster, "stop") == stops + 1, "the stop was repeated");
    expect(report, cluster_where(cluster, "r") >= 0, "it has been started again");
    cluster_free(cluster);
}

static void a_running_resource_that_now_requires_a_lease_survives_a_probe(struct report *report)
{
    for (int with_daemon = 0; with_daemon < 2; with_daemon++) {
        struct cluster *cluster = make(report, WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");

        expect_done(report, cluster, N1, "<change>" META("requires", "lease") "</change>");
        expect_undisturbed(report, cluster, stops);
        if (with_daemon)
            cluster_kill(cluster, N2, 100);
        else
            cluster_runner(cluster, N2);
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void a_lock_applies_until_the_stop_even_after_an_upgrade(struct report *report)
{
    struct cluster *cluster = make_with(
        report, (struct cluster_options){.configuration = UNFENCED(R("20s") META("requires", "lease"))});
    unsigned stops = cluster_count(cluster, "stop");

    expect_done(report, cluster, N1, "<change><delete id='requires-set'/></change>");
    cluster_elapse(cluster, 3000);
    cluster_kill(cluster, N2, 100);
    expect_undisturbed(report, cluster, stops);
    cluster_bar(cluster, N2, "rsc/r", true);
    cluster_elapse(cluster, 10000);
    expect(report, cluster_count(cluster, "stop") > stops, "it stops when its lock is lost");
    expect(report, cluster_where(cluster, "r") == N2, "it runs again without the lock");
    cluster_free(cluster);
}

static void a_parked_resource_outlives_its_own_lock(struct report *report)
{
    struct cluster *cluster = make_with(
        report, (struct cluster_options){.watchdog_ms = WATCHDOG_MS,
                                         .configuration = UNFENCED(R("20s") META("requires", "lease"))});
    unsigned stops = cluster_count(cluster, "stop");

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 3000);
    cluster_slow(cluster, N2, "r", "stop", 15000);
    one_resource_cut(cluster, N2);
    expect_undisturbed(report, cluster, stops);
    cluster_heal(cluster);
    expect_undisturbed(report, cluster, stops);
    expect_done(report, cluster, N1, "<change><delete id='is-managed-set'/></change>");
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

static void a_failed_stop_is_forgiven_once_the_resource_has_stopped(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    cluster_failures(cluster, 0, 100);
    expect_done(report, cluster, N1, "<change>" META("target-role", "Stopped") "</change>");
    cluster_elapse(cluster, 5000);
    cluster_failures(cluster, 0, 0);
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, 5000);
    expect_done(report, cluster, N1, "<change><delete id='target-role-set'/></change>");
    one_resource_expect(report, cluster, N1);
    cluster_power_off(cluster, N1);
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void a_cut_off_node_that_stops_in_time_is_not_reset(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    cluster_slow(cluster, N2, "r", "stop", 3000);
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 0);
}

static void a_rebooted_node_gets_nothing_until_it_has_its_lease(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, 1000);
    cluster_power_on(cluster, N2);
    expect(report, time_until_on(cluster, N1) < 12000, "r starts on n1 as soon as n2 has reported");
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

/* Its own lock server has restarted too, and holds the lock for the previous boot for another hold time. */
static void a_rebooted_node_soon_has_its_lease_from_all_servers(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops;

    cluster_power_off(cluster, N2);
    one_resource_expect(report, cluster, N1);
    cluster_power_on(cluster, N2);
    expect(report, time_until_on(cluster, N2) < 10000, "r fails back");
    cluster_elapse(cluster, LEASE_MS);
    stops = cluster_count(cluster, "stop");
    cluster_power_off(cluster, N1);
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

/* --- stops that begin late --- */

static void a_stop_does_not_wait_for_a_reload(struct report *report)
{
    struct cluster *cluster = make_with(
        report,
        (struct cluster_options){.configuration = UNFENCED(STORY_RESOURCE(DUMMY(
                                     "r", "Reloadable", NVPAIR("instance_attributes", "x", "1"), "20s")))});

    cluster_slow(cluster, N2, "r", "reload-agent", 19000);
    expect_done(report, cluster, N1, "<change><set id='x'><attr name='value' value='2'/></set></change>");
    cluster_elapse(cluster, 300);
    cluster_slow(cluster, N2, "r", "stop", 19000);
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 0);
}

static void the_wait_ends_for_a_node_that_corosync_no_longer_lists(struct report *report)
{
    static const struct node_name names[] = {{1, "n1"}, {3, "n3"}};
    struct cluster *cluster = make_with(report, (struct cluster_options){.nodes = 3});

    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, 10000);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        daemon_step(&cluster->machines[names[i].id - 1],
                    &(struct node_event){.type = NODE_NAMES, .names = {names, 2, SIM_CLUSTER_NAME, 6600}});
    cluster_elapse(cluster, 5000);
    expect(report, cluster_where(cluster, "r") == -1, "r still waits for the lease");
    one_resource_expect(report, cluster, N1);
    expect_done(report, cluster, N1, "<change><delete id='2'/></change>");
    cluster_free(cluster);
}

static void an_interrupted_start_is_reported_as_such(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    HF_CLEANUP(hf_freep) char *cib = NULL;

    cluster_slow(cluster, N2, "r", "start", 19000);
    cluster_break(cluster, N2, "r");
    cluster_elapse(cluster, 3000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 7000);
    cib = hf_xml_text(cluster_cib(cluster, N2), false);
    expect(report, strstr(cib, "it was interrupted") != NULL, "the failure has the cause");
    expect_takeover(report, cluster, 0);
}

static void a_resource_that_is_blocked_too_late_stops_with_the_others(struct report *report)
{
    struct cluster *cluster = make_with(
        report, (struct cluster_options){
                    .configuration = UNFENCED(R_WITH("timeout='20s' on-fail='block'", "20s") STORY_RESOURCE(
                        DUMMY("s", "Dummy", "", "20s")) ON("s", "n2"))});

    cluster_slow(cluster, N2, "r", "stop", 15000);
    cluster_slow(cluster, N2, "s", "stop", 15000);
    one_resource_cut(cluster, N2);
    cluster_sicken(cluster, N2, "r");
    expect_takeover(report, cluster, 0);
}

static void a_stop_does_not_wait_for_a_start(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = UNFENCED(R("20s") STORY_RESOURCE(
                                                       DUMMY("s", "Dummy", "", "20s")) ON("s", "n2"))});

    expect_done(report, cluster, N1,
                "<change><create into='constraints'><rsc_order id='make-before-break' first='s' "
                "first-action='start' then='r' then-action='stop' symmetrical='false'/></create></change>");
    cluster_slow(cluster, N2, "r", "stop", 15000);
    cluster_slow(cluster, N2, "s", "stop", 15000);
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 0);
}

static void a_stop_does_not_wait_for_the_batch_limit(struct report *report)
{
    static const char *const ids[] = {"r", "s"};

    for (size_t slow = 0; slow < HF_ARRAY_LENGTH(ids); slow++) {
        struct cluster *cluster = make(report, 0);

        expect_done(report, cluster, N1,
                    "<change>" PROPERTY("batch-limit", "1") STORY_RESOURCE(DUMMY("s", "Dummy", "", "20s"))
                        ON("s", "n2") "</change>");
        expect_settled(report, cluster);
        cluster_slow(cluster, N2, ids[slow], "stop", 19000);
        one_resource_cut(cluster, N2);
        cluster_elapse(cluster, 12000);
        expect(report, cluster_where(cluster, ids[1 - slow]) != N2, "the other resource has stopped");
        cluster_free(cluster);
    }
}

static void a_stop_does_not_wait_for_its_start_delay(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    expect_done(report, cluster, N1,
                "<change><set id='r-stop'><attr name='start-delay' value='40s'/></set></change>");
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 0);
}

static void a_stop_follows_a_failed_notification(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    expect_done(report, cluster, N1,
                "<change>" STORY_RESOURCE("<clone id='c'>" NVPAIR("meta_attributes", "notify", "true") NVPAIR(
                    "meta_attributes", "clone-max", "1") DUMMY("s", "Dummy", "", "20s") "</clone>")
                    ON("c", "n2") "</change>");
    expect_settled(report, cluster);
    expect(report, cluster_where(cluster, "s") == N2, "s runs on n2");
    cluster_slow(cluster, N2, "s", "notify", 10 * TAKEOVER_MS);
    expect_done(
        report, cluster, N1,
        "<change><create into='c'>" NVPAIR("meta_attributes", "target-role", "Stopped") "</create></change>");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_where(cluster, "s") == -1, "s has stopped");
    cluster_free(cluster);
}

static void a_stop_does_not_wait_for_a_probe(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    cluster_slow(cluster, N2, "r", "monitor", 19000);
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, 500);
    cluster_slow(cluster, N2, "r", "stop", 19000);
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 0);
}

/* The probe of a VIP is not interrupted when the lease lapses, and it is slow if the guard is down. */
static void a_stop_does_not_wait_for_the_probe_of_a_vip(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    static const char *const changes[] = {
        WITH_VIP("first='vip-clone' first-action='promote' then='r' then-action='start'"),
        WITH_VIP("first='r' then='vip-clone' then-action='promote'"),
        WITH_VIP("first='r' then='vip-clone'"),
    };

    for (size_t i = 0; i < 2 * HF_ARRAY_LENGTH(changes); i++) {
        struct cluster *cluster = make_with(report, (struct cluster_options){.vips = vips});

        expect_done(report, cluster, N1, changes[i / 2]);
        if (i % 2 == 1)
            expect_done(report, cluster, N1, "<change>" PROPERTY("no-quorum-policy", "demote") "</change>");
        cluster_elapse(cluster, 10000);
        cluster_slow(cluster, N2, "vip", "monitor", 19000);
        cluster_runner(cluster, N2);
        cluster_elapse(cluster, 2000);
        cluster_slow(cluster, N2, "r", "stop", 19000);
        one_resource_cut(cluster, N2);
        expect_takeover(report, cluster, 0);
    }
}

static void a_stop_does_not_wait_for_another_node(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report,
        (struct cluster_options){
            .nodes = 5,
            .configuration = UNFENCED(R("20s") ON("r", "n5") STORY_RESOURCE(DUMMY("app", "Dummy", "", "90s"))
                                          ON("app", "n4") "<create into='constraints'><rsc_order id='order' "
                                                          "first='r' then='app'/></create>")});

    cluster_slow(cluster, N4, "app", "stop", 70000);
    one_resource_cut(cluster, N4);
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    expect(report, cluster_where(cluster, "r") >= N1 && cluster_where(cluster, "r") <= N3, "r has moved");
    cluster_free(cluster);
}

/* The lease of n1 is still valid, but it cannot be extended for the start. */
static void nothing_moves_to_a_node_without_a_guard(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops = cluster_count(cluster, "stop");

    cluster_stop_guard(cluster, N1, true);
    cluster_elapse(cluster, LEASE_MS + TOKEN_MS / 2);
    expect_done(report, cluster, N2, "<change><delete id='r-on'/>" ON("r", "n1") "</change>");
    cluster_elapse(cluster, 10000);
    expect(report, cluster_count(cluster, "stop") == stops, "the resource keeps running");
    cluster_stop_guard(cluster, N1, false);
    expect_takeover(report, cluster, 0);
}

static void a_clone_of_one_is_exclusive(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED(STORY_RESOURCE(
                                             "<clone id='c'>" NVPAIR("meta_attributes", "clone-max", "1")
                                                 DUMMY("r", "Dummy", "", "20s") "</clone>") ON("c", "n2"))});

    cluster_slow(cluster, N2, "r", "stop", 15000);
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 0);
}

static void a_deleted_resource_keeps_its_stop_timeout(struct report *report)
{
    for (int is_cut = 0; is_cut <= 1; is_cut++) {
        struct cluster *cluster =
            make_with(report, (struct cluster_options){.configuration = UNFENCED(R("45s"))});
        unsigned stops = cluster_count(cluster, "stop");

        cluster_slow(cluster, N2, "r", "stop", 35000);
        expect_done(report, cluster, N1, "<change><delete id='r-on'/><delete id='r'/></change>");
        cluster_elapse(cluster, 2000);
        expect(report, claimed_ms(cluster, "n2") > 45000, "the hold time allows for the stop");
        if (is_cut)
            one_resource_cut(cluster, N2);
        cluster_elapse(cluster, 40000);
        expect(report, cluster_where(cluster, "r") == -1, "r has stopped");
        expect(report, cluster_count(cluster, "stop") == stops + 1, "one stop was enough");
        expect(report,
               cib_transient(cib_node_state(cluster_cib(cluster, N1), "n1"), HISTORY_STOP_TIMEOUTS) == NULL,
               "the record is gone");
        cluster_free(cluster);
    }
}

/* The members use up all instances of the clone, so none is left to stand for the one on n3. */
static void a_lower_clone_max_does_not_end_the_hold_of_a_promotion(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){
                    .nodes = 3,
                    .configuration = UNFENCED(PROPERTY("no-quorum-policy", "freeze") STORY_RESOURCE(
                        "<clone id='c'>" NVPAIR("meta_attributes", "promotable", "true")
                            DUMMY("db", "Stateful", "", "20s") "</clone>") PROMOTED_ON("c", "n3", "1000")
                                                  PROMOTED_ON("c", "n1", "10"))});

    expect(report, cluster_promoted(cluster, "db") == N3, "db is promoted on n3");
    one_resource_cut(cluster, N3);
    cluster_elapse(cluster, 30000);
    expect_done(report, cluster, N1,
                "<change><create into='c'>" NVPAIR("meta_attributes", "clone-max", "2") "</create></change>");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_promoted(cluster, "db") == N3, "db is promoted on n3 only");
    cluster_power_off(cluster, N3);
    expect_done(report, cluster, N1, "<confirm-off node='n3'/>");
    cluster_elapse(cluster, 5000);
    expect(report, cluster_promoted(cluster, "db") == N1, "n1 is promoted after the confirmation");
    cluster_free(cluster);
}

/* --- starts --- */

/* The start waits in the runner, and the daemon is dead, so nobody withdraws it. */
static void the_runner_checks_the_lease(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.lease_ms = LEASE_MS, .configuration = UNFENCED("")});

    expect_done(report, cluster, N1,
                "<change>" STORY_RESOURCE(
                    "<primitive id='r' class='ocf' provider='heartbeat' type='Dummy'><operations>"
                    "<op id='r-start' name='start' interval='0' timeout='5s' start-delay='20s'/>"
                    "</operations></primitive>") ON("r", "n2") "</change>");
    cluster_elapse(cluster, 2000);
    expect(report, cluster_count(cluster, "start") == 1 && cluster_where(cluster, "r") == -1,
           "the start is queued");
    cluster_crash(cluster, N2, 10 * TAKEOVER_MS);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 30000);
    expect(report, cluster_where(cluster, "r") == -1, "r has not started on n2");
    expect_takeover(report, cluster, 0);
}

static void a_resource_under_another_id_waits_too(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 9000);
    expect_done(report, cluster, N1, "<change>" STORY_RESOURCE(DUMMY("s", "Dummy", "", "5s")) "</change>");
    cluster_elapse(cluster, 9000);
    expect(report, cluster_where(cluster, "s") == -1, "s waits for the lock of n2");
    cluster_elapse(cluster, 15000);
    expect(report, cluster_where(cluster, "s") == N1, "s starts afterwards");
    cluster_free(cluster);
}

/* --- what must disturb nothing --- */

#define GATED(id)                                                                                            \
    STORY_RESOURCE(DUMMY(id, "Dummy",                                                                        \
                         "<meta_attributes id='m'><nvpair id='q' name='requires' value='lease'/>"            \
                         "<nvpair id='g' name='gated' value='true'/></meta_attributes>",                     \
                         "20s"))

static void a_gated_resource_under_another_id_waits_too(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = UNFENCED(GATED("r"))});

    world_freeze(cluster->world, N2);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 8000);
    expect_done(report, cluster, N1, "<change><delete id='r-on'/><delete id='r'/>" GATED("s") "</change>");
    cluster_elapse(cluster, 5000);
    expect(report, cluster_where(cluster, "s") == -1, "s waits for the node lease of n2");
    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_where(cluster, "s") == N1, "s starts afterwards");
    cluster_free(cluster);
}

static void a_pause_stops_nothing(struct report *report)
{
    for (unsigned node = N1; node <= N2; node++) {
        struct cluster *cluster = make(report, WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");
        struct process *daemon = world_place(cluster_world(cluster), node);

        cluster_stop_guard(cluster, node, true);
        process_stop(daemon, true);
        process_stop(&cluster->machines[node].server_process, true);
        cluster_elapse(cluster, PAUSE_MS);
        cluster_stop_guard(cluster, node, false);
        process_stop(daemon, false);
        process_stop(&cluster->machines[node].server_process, false);
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void a_short_outage_of_the_network_stops_nothing(struct report *report)
{
    for (unsigned node = N1; node <= N2; node++) {
        struct cluster *cluster = make(report, WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");

        for (unsigned from = 0; from < cluster->n_machines; from++)
            for (unsigned to = 0; to < cluster->n_machines; to++)
                cluster->cables[from][to].cut = from != to && (node == N1 || from == node || to == node);
        cluster_elapse(cluster, PAUSE_MS);
        cluster_heal(cluster);
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void restarts_and_a_lost_lock_server_stop_nothing(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);
    unsigned stops = cluster_count(cluster, "stop");

    for (unsigned node = N1; node <= N2; node++) {
        sim_guard_kill(&cluster->machines[node]);
        cluster_elapse(cluster, 200);
        sim_guard_start(&cluster->machines[node]);
        expect_undisturbed(report, cluster, stops);
        cluster_kill(cluster, node, 200);
        expect_undisturbed(report, cluster, stops);
    }
    for (unsigned server = 0; server < cluster->n_servers; server++) {
        sim_server_kill(&cluster->machines[server]);
        expect_undisturbed(report, cluster, stops);
        sim_server_start(&cluster->machines[server]);
        cluster_elapse(cluster, 5000);
    }
    cluster_free(cluster);
}

static void a_started_resource_is_probed_although_probes_are_off(struct report *report)
{
    static const char *const changes[] = {"<change>" PROPERTY("enable-startup-probes", "false") "</change>",
                                          "<change><create into='constraints'>"
                                          "<rsc_location id='unseen' rsc='r' node='n2' score='0' "
                                          "resource-discovery='never'/></create></change>"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(changes); i++) {
        struct cluster *cluster = make(report, 0);
        unsigned starts = cluster_count(cluster, "start"), stops = cluster_count(cluster, "stop");

        expect_done(report, cluster, N1, changes[i]);
        cluster_runner(cluster, N2);
        expect_undisturbed(report, cluster, stops);
        expect_done(report, cluster, N1, "<cleanup refresh='true'/>");
        expect_undisturbed(report, cluster, stops);
        expect(report, cluster_count(cluster, "start") == starts, "r was not started again");
        cluster_free(cluster);
    }
}

/* --- parking --- */

static void a_parked_resource_needs_no_lease(struct report *report)
{
    static const char *const changes[] = {"<change>" META("is-managed", "false") "</change>",
                                          "<change>" PROPERTY("maintenance-mode", "true") "</change>",
                                          "<change>" PROPERTY("no-quorum-policy", "freeze") "</change>"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(changes); i++) {
        struct cluster *cluster = make(report, WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");

        expect_done(report, cluster, N1, changes[i]);
        cluster_elapse(cluster, 1000);
        expect(report, is_parked(cluster, "n2") && !is_parked(cluster, "n1"), "n2 has a parking record");
        one_resource_cut(cluster, N2);
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void what_an_unmanaged_resource_needs_keeps_running(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = UNFENCED(R("20s") STORY_RESOURCE(
                                                       DUMMY("s", "Dummy", "", "20s")) ON("s", "n2"))});
    unsigned stops;

    expect_done(
        report, cluster, N1,
        "<change><create into='constraints'><rsc_order id='s-first' first='s' then='r'/></create>" META(
            "is-managed", "false") "</change>");
    cluster_elapse(cluster, 5000);
    stops = cluster_count(cluster, "stop");
    one_resource_cut(cluster, N2);
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

static void the_record_outlasts_all_daemons(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 20000);
    expect_done(report, cluster, N1, "<change><delete id='is-managed-set'/></change>");
    cluster_power_off(cluster, N1);
    cluster_power_on(cluster, N1);
    one_resource_expect(report, cluster, N2);
    expect(report, one_resource_status_says(cluster, N1, "parked"), "status says why r waits");
    cluster_power_off(cluster, N2);
    expect_done(report, cluster, N1, "<confirm-off node='n2'/>");
    one_resource_expect(report, cluster, N1);
    expect(report, !is_parked(cluster, "n2"), "the confirmation has removed the record");
    cluster_free(cluster);
}

/* The request waits for corosync's new ring, and arrives while the coordinator is marking the node. */
static void an_early_confirmation_ends_the_parking(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    cluster_request(cluster, N2, "<shutdown/>", 5000);
    cluster_elapse(cluster, 1000);
    expect_done(report, cluster, N1, "<change><delete id='is-managed-set'/></change>");
    cluster_power_off(cluster, N2);
    for (int i = 0; i < 100 && cluster_request(cluster, N1, "<confirm-off node='n2'/>", 20000) != HF_OK; i++)
        continue;
    expect_takeover(report, cluster, 0);
}

/* n1 learns only with the cluster's lock that n2 has run alone. */
static void a_confirmation_may_precede_quorum(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = UNFENCED(R("90s"))});

    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, TAKEOVER_MS);
    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, TAKEOVER_MS);
    cluster_power_on(cluster, N1);
    for (int i = 0; i < 100 && cluster_request(cluster, N1, "<confirm-off node='n2'/>", 20000) != HF_OK; i++)
        cluster_elapse(cluster, LOOK_MS);
    expect(report, time_until_on(cluster, N1) < 90000, "r starts without the timed wait");
    expect_takeover(report, cluster, 0);
}

static void a_rollback_does_not_unpark_a_lost_node(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 20000);
    expect_done(report, cluster, N1,
                "<change><delete id='is-managed-set'/><delete id='" HISTORY_PARKED_SET "2'/></change>");
    expect(report, is_parked(cluster, "n2"), "the record is still there");
    expect(report, cluster_request(cluster, N1, "<change><delete id='2'/></change>", 10000) == HF_REFUSED,
           "n2 cannot be deleted");
    cluster_power_off(cluster, N1);
    cluster_power_on(cluster, N1);
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void a_parked_resource_waits_under_another_id_too(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 20000);
    expect_done(report, cluster, N1,
                "<change><delete id='r-on'/><delete id='r'/>" STORY_RESOURCE(
                    DUMMY("s", "Dummy", "", "5s")) "</change>");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_where(cluster, "s") == -1, "s waits for n2");
    cluster_free(cluster);
}

static void a_deleted_resource_stays_parked_while_its_node_looks_for_it(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);
    bool has_stayed = true;

    expect_done(report, cluster, N1,
                "<attribute node='n2' name='maintenance' value='on' lifetime='forever'/>");
    expect_done(report, cluster, N1, "<change><delete id='r-on'/><delete id='r'/></change>");
    cluster_elapse(cluster, 5000);
    cluster_slow(cluster, N2, "r", "monitor", 2000);
    cluster_kill(cluster, N2, 200);
    for (int64_t ms = 0; ms < 15000; ms += LOOK_MS) {
        has_stayed = has_stayed && is_parked(cluster, "n2");
        cluster_elapse(cluster, LOOK_MS);
    }
    expect(report, has_stayed, "the record is never empty");
    expect_done(report, cluster, N1,
                "<attribute node='n2' name='maintenance' value='off' lifetime='forever'/>");
    cluster_elapse(cluster, 15000);
    expect(report, cluster_where(cluster, "r") == -1 && !is_parked(cluster, "n2"),
           "it ends with the resource");
    cluster_free(cluster);
}

static void a_resource_is_bound_again_after_parking(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    expect_done(report, cluster, N1, "<change><delete id='is-managed-set'/></change>");
    cluster_elapse(cluster, 1000);
    expect(report, !is_parked(cluster, "n2"), "the record is gone");
    cluster_slow(cluster, N2, "r", "stop", 19000);
    one_resource_cut(cluster, N2);
    expect_takeover(report, cluster, 1);
}

/* Each plan wants to cancel the monitor of r on n2, whose daemon is gone. */
static void a_node_without_its_daemon_delays_no_other_resource(struct report *report)
{
    struct cluster *cluster = make_with(
        report, (struct cluster_options){.configuration = UNFENCED(R("20s") STORY_RESOURCE(
                                             "<group id='g'>" REQUIRES_QUORUM DUMMY("a", "Dummy", "", "5s")
                                                 DUMMY("b", "Dummy", "", "5s") "</group>") ON("g", "n1"))});

    cluster_kill(cluster, N2, 10 * TAKEOVER_MS);
    cluster_elapse(cluster, 30000);
    cluster_break(cluster, N1, "a");
    cluster_elapse(cluster, 5000);
    expect(report, cluster_where(cluster, "a") == N1 && cluster_where(cluster, "b") == N1, "g has recovered");
    cluster_free(cluster);
}

/* Leaves r parked on n2, which is cut off, but managed again. */
static void lose_with_parked_resource(struct report *report, struct cluster *cluster)
{
    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 20000);
    expect_done(report, cluster, N1, "<change><delete id='is-managed-set'/></change>");
}

#define FENCING_OFF "<set id='o1'><attr name='value' value='false'/></set>"

static void no_cluster_option_unparks_a_lost_node(struct report *report)
{
    static const char *const changes[] = {"<change>" PROPERTY("no-quorum-policy", "ignore") "</change>",
                                          "<change>" FENCING_ON STORY_FENCING "</change>",
                                          "<change>" FENCING_ON PROPERTY("have-watchdog", "true")
                                              PROPERTY("stonith-watchdog-timeout", "20s") "</change>"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(changes); i++) {
        struct cluster *cluster = make(report, WATCHDOG_MS);

        cluster_break_fencing(cluster, true);
        lose_with_parked_resource(report, cluster);
        expect_done(report, cluster, N1, changes[i]);
        one_resource_expect(report, cluster, N2);
        cluster_power_off(cluster, N1);
        cluster_power_on(cluster, N1);
        one_resource_expect(report, cluster, N2);
        cluster_power_off(cluster, N2);
        expect_done(report, cluster, N1, "<confirm-off node='n2'/>");
        expect_takeover(report, cluster, 0);
    }
}

static void ignoring_quorum_does_not_end_the_wait_for_a_lease(struct report *report)
{
    struct cluster *cluster = make(report, 30000);

    cluster_stop_runner(cluster, N2, true);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 10000);
    expect_done(report, cluster, N1, "<change>" PROPERTY("no-quorum-policy", "ignore") "</change>");
    expect_takeover(report, cluster, 1);
}

static void a_fence_device_unparks_a_lost_node(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    lose_with_parked_resource(report, cluster);
    expect_done(report, cluster, N1, "<change>" FENCING_ON STORY_FENCING "</change>");
    expect_takeover(report, cluster, 0);
}

/* --- a stop of all daemons, while corosync keeps running --- */

/* n2 leaves first, so that n1 is the only member for a while. */
static void stop_all(struct report *report, struct cluster *cluster)
{
    expect_done(report, cluster, N1, "<shutdown node='n1'/>");
    expect_done(report, cluster, N2, "<shutdown node='n2'/>");
    cluster_elapse(cluster, 15000);
    expect(report, cluster_exits(cluster) == 2, "both daemons have ended");
}

/* r runs on n2, and s on n1.  s stops slowly. */
static struct cluster *make_with_two(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    expect_done(report, cluster, N1,
                "<change>" STORY_RESOURCE(DUMMY("s", "Dummy", "", "20s")) ON("s", "n1") "</change>");
    expect_settled(report, cluster);
    cluster_slow(cluster, N1, "s", "stop", 5000);
    return cluster;
}

static void either_node_can_start_alone(struct report *report)
{
    for (unsigned node = N1; node <= N2; node++) {
        struct cluster *cluster = make_with_two(report);

        stop_all(report, cluster);
        world_start(cluster_world(cluster), node);
        expect(report, time_until_on(cluster, node) < 6000, "r starts without a wait");
        one_resource_expect(report, cluster, node);
        cluster_free(cluster);
    }
}

static void only_what_was_left_running_waits(struct report *report)
{
    struct cluster *cluster = make_with_two(report);

    expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
    cluster_elapse(cluster, 1000);
    stop_all(report, cluster);
    world_start(cluster_world(cluster), N1);
    cluster_elapse(cluster, 6000);
    expect(report, cluster_where(cluster, "s") == N1, "s starts");
    expect_done(report, cluster, N1, "<change><delete id='is-managed-set'/></change>");
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void a_node_that_has_started_again_is_waited_for(struct report *report)
{
    for (int parks = 0; parks <= 1; parks++) {
        struct cluster *cluster = make_with_two(report);

        stop_all(report, cluster);
        world_start(cluster_world(cluster), N1);
        one_resource_expect(report, cluster, N1);
        if (parks)
            expect_done(report, cluster, N1, "<change>" META("is-managed", "false") "</change>");
        cluster_elapse(cluster, 1000);
        cluster_crash(cluster, N1, 10 * TAKEOVER_MS);
        world_start(cluster_world(cluster), N2);
        cluster_elapse(cluster, 30000);
        if (parks)
            expect_done(report, cluster, N2, "<change><delete id='is-managed-set'/></change>");
        one_resource_expect(report, cluster, N1);
        cluster_free(cluster);
    }
}

static void reboot_n1(struct cluster *cluster)
{
    cluster_request(cluster, N1, "<shutdown/>", 10000);
    cluster_elapse(cluster, 10000);
    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, 60000);
    cluster_power_on(cluster, N1);
}

static void a_lone_survivor_restarts_without_the_timed_wait(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    cluster_power_off(cluster, N2);
    one_resource_expect(report, cluster, N1);
    for (int i = 0; i < 2; i++) {
        reboot_n1(cluster);
        expect(report, time_until_on(cluster, N1) < 15000, "r starts as soon as n1 has quorum");
    }
    expect_takeover(report, cluster, 0);
}

static bool has_on_disk(const struct machine *machine, const char *name, const void *bytes, size_t length)
{
    for (const struct node_kept *kept = machine->kept; kept < machine->kept + machine->n_kept; kept++)
        if (strcmp(kept->resource, name) == 0)
            return kept->length == length && memcmp(kept->bytes, bytes, length) == 0;
    return false;
}

static void the_records_of_peers_keep_their_format(struct report *report)
{
    static const uint8_t only_n2[] = {128, 0, 0, 0, 2};
    struct cluster *cluster = make(report, 0);
    const struct machine *n1 = &cluster->machines[N1];

    expect(report, has_on_disk(n1, "#claims", only_n2, sizeof(only_n2)), "n2's claim is recorded");
    cluster_request(cluster, N2, "<shutdown/>", 10000);
    cluster_elapse(cluster, 30000);
    expect(report, has_on_disk(n1, "#leased-peers", only_n2, sizeof(only_n2)), "so is its orderly stop");
    cluster_free(cluster);
}

static void a_lone_survivor_still_waits_for_what_is_parked(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    lose_with_parked_resource(report, cluster);
    reboot_n1(cluster);
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static void a_claim_on_disk_ends_when_its_node_has_had_quorum(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, 60000);
    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, 60000);
    cluster_power_on(cluster, N1);
    cluster_elapse(cluster, 15000);
    reboot_n1(cluster);
    expect(report, time_until_on(cluster, N1) > 25000, "r waits for the timed wait");
    cluster_elapse(cluster, 3000);
    reboot_n1(cluster);
    expect(report, time_until_on(cluster, N1) < 15000, "that wait is not repeated");
    expect_takeover(report, cluster, 0);
}

static void a_replaced_lock_server_has_the_copy_when_it_grants(struct report *report)
{
    struct cluster *cluster = make_with(report, (struct cluster_options){.max_hold_ms = 30000});

    cluster_power_off(cluster, ARBITER);
    sim_server_lose_disk(&cluster->machines[ARBITER]);
    cluster_elapse(cluster, 10000);
    cluster_power_on(cluster, ARBITER);
    for (int ms = 0; ms < TAKEOVER_MS && !sim_server_accepts(&cluster->machines[ARBITER], true);
         ms += LOOK_MS)
        cluster_elapse(cluster, LOOK_MS);
    cluster_elapse(cluster, 1000);
    cluster_power_off(cluster, N2);
    expect_takeover(report, cluster, 0);
}

/* A node that is rolled back to a snapshot learns of the record only from the copy. */
static void the_parking_record_soon_reaches_the_lock_servers(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    int64_t parked_at;

    cluster_elapse(cluster, 15000);
    expect_done(report, cluster, N1, "<change>" PROPERTY("maintenance-mode", "true") "</change>");
    for (int ms = 0; ms < 1000 && !is_parked(cluster, "n2"); ms++)
        cluster_elapse(cluster, 1);
    parked_at = world_now(cluster_world(cluster));
    cluster_elapse(cluster, 500);
    expect(report, sim_server_last_copy(&cluster->machines[ARBITER]) > parked_at,
           "the arbiter has a new copy");
    cluster_free(cluster);
}

static void a_hung_holder_stops_nothing_on_the_other_node(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops = cluster_count(cluster, "stop");

    expect(report, cluster_decider(cluster) == N1, "n1 holds the lock 'cluster'");
    process_stop(world_place(cluster_world(cluster), N1), true);
    expect_undisturbed(report, cluster, stops);
    expect(report, cluster_holder(cluster, "cluster") == N2, "n2 has the lock");
    cluster_free(cluster);
}

static void a_problem_with_the_copy_ends_when_the_node_rejoins(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    for (unsigned i = 0; i < cluster->n_servers; i++)
        cluster->machines[i].ailments.server_disk_full = true;
    cluster_kill(cluster, N2, 20000);
    cluster_elapse(cluster, 15000);
    expect(report, one_resource_status_says(cluster, N1, "cannot store the configuration"), "n1 reports it");
    cluster_elapse(cluster, 30000);
    expect(report, !one_resource_status_says(cluster, N1, "cannot store the configuration"), "it has ended");
    cluster_free(cluster);
}

static void a_node_does_not_leave_while_it_looks_for_a_deleted_resource(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    cluster_failures(cluster, 0, 100);
    daemon_sigterm(&cluster->machines[N2]);
    cluster_elapse(cluster, 5000);
    expect_done(report, cluster, N1, "<change><delete id='r-on'/><delete id='r'/></change>");
    cluster_failures(cluster, 0, 0);
    cluster_slow(cluster, N2, "r", "monitor", 3000);
    cluster_elapse(cluster, 5000);
    expect_done(report, cluster, N1, "<cleanup/>");
    cluster_elapse(cluster, 60000);
    expect(report, cluster_exits(cluster) == 1 && cluster_where(cluster, "r") == -1, "n2 stops r and leaves");
    expect(report, cluster_resets(cluster) == 0, "no machine was reset");
    cluster_free(cluster);
}

static void a_restarted_daemon_may_wait_for_its_first_view(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.watchdog_ms = 2000, .corosync_answers = true});
    unsigned stops = cluster_count(cluster, "stop");

    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, 15000);
    world_hang_corosync(cluster_world(cluster), N2, true);
    cluster_crash(cluster, N2, 200);
    cluster_elapse(cluster, 8000);
    world_hang_corosync(cluster_world(cluster), N2, false);
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

static void a_probe_without_a_runner_stops_nothing(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops = cluster_count(cluster, "stop");

    expect_done(report, cluster, N1, "<change>" PROPERTY("maintenance-mode", "true") "</change>");
    cluster_stop_runner(cluster, N1, true);
    cluster_elapse(cluster, 5000);
    expect_done(report, cluster, N1, "<change><delete id='maintenance-mode-set'/></change>");
    expect_undisturbed(report, cluster, stops);
    cluster_stop_runner(cluster, N1, false);
    cluster_power_off(cluster, N2);
    expect_takeover(report, cluster, 0);
}

static void a_holder_that_loses_its_daemon_and_then_corosync_stops_nothing(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops = cluster_count(cluster, "stop");

    expect(report, cluster_decider(cluster) == N1, "n1 holds the lock 'cluster'");
    cluster_kill(cluster, N1, 60000);
    cluster_elapse(cluster, 500);
    world_corosync(cluster_world(cluster), N1, false);
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

static void a_holder_whose_daemon_and_corosync_hang_stops_nothing(struct report *report)
{
    for (int64_t delay_ms = 0; delay_ms < 4000; delay_ms += 500) {
        struct cluster *cluster = make(report, delay_ms % 1000 == 0 ? 0 : WATCHDOG_MS);
        unsigned stops = cluster_count(cluster, "stop");

        cluster_elapse(cluster, delay_ms);
        expect(report, cluster_decider(cluster) == N1, "n1 holds the lock 'cluster'");
        world_hang_corosync(cluster_world(cluster), N1, true);
        process_stop(world_place(cluster_world(cluster), N1), true);
        expect_undisturbed(report, cluster, stops);
        cluster_free(cluster);
    }
}

static void a_restarted_holder_without_corosync_gives_up_the_lock(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    unsigned stops = cluster_count(cluster, "stop");

    expect(report, cluster_decider(cluster) == N1, "n1 holds the lock 'cluster'");
    world_hang_corosync(cluster_world(cluster), N1, true);
    cluster_kill(cluster, N1, 200);
    expect_undisturbed(report, cluster, stops);
    cluster_free(cluster);
}

/* --- nodes without a claim --- */

static void a_short_max_hold_leaves_the_timed_wait(struct report *report)
{
    for (uint32_t max_hold_ms = LEASE_MS; max_hold_ms <= 10 * LEASE_MS; max_hold_ms *= 10) {
        struct cluster *cluster = make_with(report, (struct cluster_options){.max_hold_ms = max_hold_ms});

        expect(report, !claims(cluster, "n2"), "n2 makes no claim");
        cluster_slow(cluster, N2, "r", "stop", 19000);
        one_resource_cut(cluster, N2);
        expect_takeover(report, cluster, 0);
    }
}

static void the_timed_wait_outlasts_a_rename(struct report *report)
{
    struct cluster *cluster = make_with(report, (struct cluster_options){.max_hold_ms = LEASE_MS});

    cluster_slow(cluster, N2, "r", "stop", 19000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 10000);
    expect_done(report, cluster, N1,
                "<change><delete id='r-on'/><delete id='r'/>" STORY_RESOURCE(
                    "<primitive id='s' class='ocf' provider='other' type='Dummy'/>") "</change>");
    for (int ms = 0; ms < TAKEOVER_MS && !report->bad; ms += 100) {
        expect(report, cluster_where(cluster, "r") == -1 || cluster_where(cluster, "s") == -1,
               "s waits for r");
        cluster_elapse(cluster, 100);
    }
    expect(report, cluster_where(cluster, "s") == N1, "s starts");
    cluster_free(cluster);
}

static void the_timed_wait_covers_a_slow_watchdog(struct report *report)
{
    struct cluster *cluster = make(report, 70000);

    expect(report, !claims(cluster, "n2"), "the servers do not cover the watchdog");
    cluster_crash(cluster, N2, 10 * TAKEOVER_MS);
    one_resource_cut(cluster, N2);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void the_lease_follows_the_fencing_option(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration =
                                                       STORY_BEGIN("true") STORY_FENCING R("20s") "</change>",
                                                   .watchdog_ms = WATCHDOG_MS});
    unsigned stops = cluster_count(cluster, "stop");

    expect(report, !claims(cluster, "n2"), "with a fence device there is no node lease");
    expect_done(report, cluster, N1, "<change>" FENCING_OFF "</change>");
    expect_undisturbed(report, cluster, stops);
    expect(report, claims(cluster, "n2") && cluster_holder(cluster, "node/2") == N2,
           "n2 has taken its lease");
    expect_done(report, cluster, N1, "<change><set id='o1'><attr name='value' value='true'/></set></change>");
    expect_undisturbed(report, cluster, stops);
    expect(report, !claims(cluster, "n2") && cluster_holder(cluster, "node/2") == -1, "n2 has released it");
    cluster_free(cluster);
}

static struct cluster *make_with_broken_device(struct report *report)
{
    struct cluster *cluster =
        make_with(report, (struct cluster_options){.configuration = STORY_BEGIN("true")
                                                       STORY_FENCING R("20s") "</change>"});

    cluster_break_fencing(cluster, true);
    return cluster;
}

static void a_lost_node_is_awaited_if_fencing_is_disabled(struct report *report)
{
    struct cluster *cluster = make_with_broken_device(report);

    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 10000);
    expect_done(report, cluster, N1, "<change>" FENCING_OFF "</change>");
    cluster_elapse(cluster, 10000);
    expect(report, cluster_where(cluster, "r") != N1, "n1 allows for the stop timeout");
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

/* A replaced configuration may lack stonith-enabled=false. */
static void a_lost_node_stops_although_it_lacks_a_fence_device(struct report *report)
{
    struct cluster *cluster = make(report, WATCHDOG_MS);

    expect_done(report, cluster, N1, "<change><set id='o1'><attr name='value' value='true'/></set></change>");
    cluster_elapse(cluster, 10000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 10000);
    expect_done(report, cluster, N1, "<change>" FENCING_OFF "</change>");
    expect_takeover(report, cluster, 0);
}

static void a_node_without_a_daemon_is_left_alone_if_fencing_is_disabled(struct report *report)
{
    struct cluster *cluster = make_with_broken_device(report);

    cluster_crash(cluster, N2, 10 * TAKEOVER_MS);
    cluster_elapse(cluster, TAKEOVER_MS);
    expect_done(report, cluster, N1, "<change>" FENCING_OFF "</change>");
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(a_power_cut_costs_one_hold_time),
    STORY(an_idle_node_does_not_win_a_partition),
    STORY(the_offer_outlasts_a_lost_release),
    STORY(a_winner_that_goes_to_standby_gives_way),
    STORY(a_winner_in_a_timed_standby_gives_way),
    STORY(a_node_that_keeps_its_lease_may_stop_slowly),
    STORY(watchdog_fencing_allows_for_a_slow_stop_under_the_lease),
    STORY(a_node_that_has_stopped_releases_its_lock),
    STORY(a_failed_stop_keeps_the_lock_or_ends_in_a_reset),
    STORY(a_failed_stop_ends_the_time_for_stops),
    STORY(a_vip_stays_with_a_service_whose_stop_has_failed),
    STORY(a_vip_moves_for_the_services_that_can_follow),
    STORY(an_instance_that_stays_promoted_is_monitored),
    STORY(a_start_behind_an_unmanaged_member_follows_the_promotion),
    STORY(a_promotion_ends_if_another_guard_was_faster),
    STORY(a_resource_that_gains_a_lock_outlasts_a_maintenance),
    STORY(a_stop_in_progress_keeps_its_timeout),
    STORY(a_new_daemon_waits_until_a_new_guard_has_its_locks),
    STORY(a_guard_that_has_lost_its_file_does_not_delay_the_reset),
    STORY(a_monitor_during_a_restart_of_the_guard_is_no_failure),
    STORY(a_new_daemon_waits_a_lease_for_a_slow_guard),
    STORY(a_lock_applies_until_the_stop_even_after_an_upgrade),
    STORY(an_interrupted_start_is_followed_by_a_stop),
    STORY(a_failed_start_is_followed_by_a_stop_despite_an_upgrade),
    STORY(a_running_resource_that_now_requires_a_lease_survives_a_probe),
    STORY(a_parked_resource_outlives_its_own_lock),
    STORY(a_failed_stop_is_forgiven_once_the_resource_has_stopped),
    STORY(a_cut_off_node_that_stops_in_time_is_not_reset),
    STORY(a_rebooted_node_gets_nothing_until_it_has_its_lease),
    STORY(a_rebooted_node_soon_has_its_lease_from_all_servers),
    STORY(a_stop_does_not_wait_for_a_reload),
    STORY(the_wait_ends_for_a_node_that_corosync_no_longer_lists),
    STORY(an_interrupted_start_is_reported_as_such),
    STORY(a_resource_that_is_blocked_too_late_stops_with_the_others),
    STORY(a_stop_does_not_wait_for_a_start),
    STORY(a_stop_does_not_wait_for_the_batch_limit),
    STORY(a_stop_does_not_wait_for_its_start_delay),
    STORY(a_stop_follows_a_failed_notification),
    STORY(a_stop_does_not_wait_for_a_probe),
    STORY(a_stop_does_not_wait_for_the_probe_of_a_vip),
    STORY(a_stop_does_not_wait_for_another_node),
    STORY(nothing_moves_to_a_node_without_a_guard),
    STORY(a_clone_of_one_is_exclusive),
    STORY(a_deleted_resource_keeps_its_stop_timeout),
    STORY(a_lower_clone_max_does_not_end_the_hold_of_a_promotion),
    STORY(the_runner_checks_the_lease),
    STORY(a_resource_under_another_id_waits_too),
    STORY(a_gated_resource_under_another_id_waits_too),
    STORY(a_pause_stops_nothing),
    STORY(a_short_outage_of_the_network_stops_nothing),
    STORY(restarts_and_a_lost_lock_server_stop_nothing),
    STORY(a_started_resource_is_probed_although_probes_are_off),
    STORY(a_parked_resource_needs_no_lease),
    STORY(what_an_unmanaged_resource_needs_keeps_running),
    STORY(the_record_outlasts_all_daemons),
    STORY(an_early_confirmation_ends_the_parking),
    STORY(a_confirmation_may_precede_quorum),
    STORY(a_rollback_does_not_unpark_a_lost_node),
    STORY(a_parked_resource_waits_under_another_id_too),
    STORY(a_deleted_resource_stays_parked_while_its_node_looks_for_it),
    STORY(a_resource_is_bound_again_after_parking),
    STORY(a_node_without_its_daemon_delays_no_other_resource),
    STORY(no_cluster_option_unparks_a_lost_node),
    STORY(ignoring_quorum_does_not_end_the_wait_for_a_lease),
    STORY(a_fence_device_unparks_a_lost_node),
    STORY(either_node_can_start_alone),
    STORY(only_what_was_left_running_waits),
    STORY(a_node_that_has_started_again_is_waited_for),
    STORY(a_lone_survivor_restarts_without_the_timed_wait),
    STORY(the_records_of_peers_keep_their_format),
    STORY(a_lone_survivor_still_waits_for_what_is_parked),
    STORY(a_claim_on_disk_ends_when_its_node_has_had_quorum),
    STORY(a_replaced_lock_server_has_the_copy_when_it_grants),
    STORY(the_parking_record_soon_reaches_the_lock_servers),
    STORY(a_hung_holder_stops_nothing_on_the_other_node),
    STORY(a_problem_with_the_copy_ends_when_the_node_rejoins),
    STORY(a_node_does_not_leave_while_it_looks_for_a_deleted_resource),
    STORY(a_restarted_daemon_may_wait_for_its_first_view),
    STORY(a_probe_without_a_runner_stops_nothing),
    STORY(a_holder_that_loses_its_daemon_and_then_corosync_stops_nothing),
    STORY(a_holder_whose_daemon_and_corosync_hang_stops_nothing),
    STORY(a_restarted_holder_without_corosync_gives_up_the_lock),
    STORY(a_short_max_hold_leaves_the_timed_wait),
    STORY(the_timed_wait_outlasts_a_rename),
    STORY(the_timed_wait_covers_a_slow_watchdog),
    STORY(the_lease_follows_the_fencing_option),
    STORY(a_lost_node_is_awaited_if_fencing_is_disabled),
    STORY(a_lost_node_stops_although_it_lacks_a_fence_device),
    STORY(a_node_without_a_daemon_is_left_alone_if_fencing_is_disabled),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
