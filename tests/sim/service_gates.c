/* service_gates.c - checks when a gated resource is taken over, and when it must not be.  Times are
 * simulated.
 *
 * Each scenario runs with a primitive and with a promotable clone.  n1 is the owner, and n2 the successor. */
#include "tests/sim/story.h"

#include <inttypes.h>
#include <stdio.h>

#include "tests/sim/machine.h"

enum {
    LEASE_MS = 300,
    TOKEN_MS = 3000,
    TAKEOVER_MS = LEASE_MS + 500,
    CALM_MS = 5000, /* for the first monitor, the standby order, or any late reaction */
    SEEDS = 5,
};

#define GATED(id, operations)                                                                                \
    "<primitive id='" id "' class='ocf' provider='heartbeat' type='Dummy'><meta_attributes id='meta'>"       \
    "<nvpair id='requires' name='requires' value='lease'/><nvpair id='gated' name='gated' value='true'/>"    \
    "</meta_attributes><operations>" operations "</operations></primitive>"
#define PREFER(id, role, node, score)                                                                        \
    "<create into='constraints'><rsc_location id='on-" node "' rsc='" id "' role='" role "' node='" node     \
    "' score='" score "'/></create>"
#define STOP                                                                                                 \
    "<change><create into='meta'><nvpair id='stop' name='target-role' value='Stopped'/></create></change>"
#define NO_FAILBACK                                                                                          \
    "<change><set id='on-n1'><attr name='score' value='100'/></set>"                                         \
    "<create into='meta'><nvpair id='sticky' name='resource-stickiness' value='100'/></create></change>"

/* clang-format off */
static const char primitive[] =
    STORY_BEGIN("false")
    STORY_RESOURCE(GATED("r", "<op id='monitor' name='monitor' interval='1s' timeout='20s'/>"))
    PREFER("r", "Started", "n1", "200") PREFER("r", "Started", "n2", "100") "</change>";

static const char promotable[] =
    STORY_BEGIN("false")
    STORY_RESOURCE("<clone id='c'><meta_attributes id='cm'>"
                   "<nvpair id='cp' name='promotable' value='true'/></meta_attributes>"
                   GATED("r", "<op id='promoted' name='monitor' interval='1s' timeout='20s' role='Promoted'/>"
                              "<op id='replica' name='monitor' interval='200ms' timeout='20s' role='Unpromoted'/>")
                   "</clone>")
    PREFER("c", "Promoted", "n1", "200") PREFER("c", "Promoted", "n2", "100") "</change>";
/* clang-format on */

struct scene {
    struct report *report;
    struct cluster *cluster;
    bool promotable;
};

/* The node whose instance clients can reach; -1 for none. */
static int serving(const struct scene *scene)
{
    return scene->promotable ? cluster_promoted(scene->cluster, "r") : cluster_where(scene->cluster, "r");
}

/* Whether the node has started or promoted its instance, even if the gate silences it. */
static bool is_active(const struct scene *scene, unsigned node)
{
    const struct service *service = service_find(&scene->cluster->machines[node], "r");

    return service != NULL && service->state >= (scene->promotable ? SERVICE_PROMOTED : SERVICE_STARTED);
}

static unsigned activations(const struct scene *scene)
{
    return cluster_count(scene->cluster, scene->promotable ? "promote" : "start");
}

static void calm_down(const struct scene *scene)
{
    expect_settled(scene->report, scene->cluster);
    cluster_elapse(scene->cluster, CALM_MS);
    expect_settled(scene->report, scene->cluster);
}

/* The other nodes keep the arbiter. */
static void isolate(const struct scene *scene, unsigned node)
{
    unsigned side[WORLD_NODES] = {0};

    side[node] = 1;
    cluster_cut(scene->cluster, side);
    cluster_favour(scene->cluster, node == 0 ? 1 : 0);
}

/* The node's services keep running, and nothing on the node can stop them. */
static void freeze(const struct scene *scene, unsigned node)
{
    isolate(scene, node);
    world_freeze(cluster_world(scene->cluster), node);
    cluster_stop_guard(scene->cluster, node, true);
}

static void thaw(const struct scene *scene, unsigned node)
{
    cluster_heal(scene->cluster);
    world_thaw(cluster_world(scene->cluster), node);
    cluster_stop_guard(scene->cluster, node, false);
}

static void play(struct report *report, unsigned nodes, void (*scenario)(const struct scene *))
{
    static const char *const exclusive[] = {"r", NULL};

    for (uint64_t seed = 1; seed <= 2 * (uint64_t)SEEDS && !report->bad; seed++) {
        struct scene scene = {.report = report, .promotable = seed > SEEDS};

        scene.cluster = cluster_new(&(struct cluster_options){
            .nodes = nodes,
            .seed = seed,
            .configuration = scene.promotable ? promotable : primitive,
            .resources = scene.promotable ? exclusive + 1 : exclusive,
            .always = true,
            .locks = true,
            .majority = nodes > 2,
            .lease_ms = LEASE_MS,
            .token_ms = TOKEN_MS,
            .print = report->print,
        });
        calm_down(&scene);
        cluster_elapse(scene.cluster, (int64_t)world_random(cluster_world(scene.cluster), TOKEN_MS));
        expect(report, serving(&scene) == 0, "n1 serves at first");
        scenario(&scene);
        expect(report, cluster_wrong(scene.cluster)[0] == '\0', cluster_wrong(scene.cluster));
        if (report->bad)
            printf("with seed %" PRIu64 "%s\n", seed, scene.promotable ? ", as a promotable clone" : "");
        cluster_free(scene.cluster);
    }
}

/* Defines a story that plays the following block in each cluster. */
#define SCENARIO(name, nodes)                                                                                \
    static void name##_once(const struct scene *scene);                                                      \
    static void name(struct report *report)                                                                  \
    {                                                                                                        \
        play(report, nodes, name##_once);                                                                    \
    }                                                                                                        \
    static void name##_once(const struct scene *scene)

/* --- takeovers --- */

/* n1 has just failed. */
static void expect_fast_takeover(const struct scene *scene)
{
    uint64_t ring = daemon_ring(&scene->cluster->machines[1]);
    unsigned before = activations(scene);

    cluster_elapse(scene->cluster, TAKEOVER_MS);
    expect(scene->report, serving(scene) == 1, "n2 serves within a lease and 500 ms");
    expect(scene->report, daemon_ring(&scene->cluster->machines[1]) == ring,
           "corosync has noticed nothing yet");
    cluster_elapse(scene->cluster, 3 * TOKEN_MS + CALM_MS);
    expect(scene->report, serving(scene) == 1 && activations(scene) == before + 1,
           "the coordinator accepts the new instance without restarting it");
}

SCENARIO(a_power_cut_needs_no_corosync_timeout, 2)
{
    cluster_power_off(scene->cluster, 0);
    expect_fast_takeover(scene);
}

SCENARIO(a_partition_needs_no_corosync_timeout, 3)
{
    isolate(scene, 0);
    expect_fast_takeover(scene);
}

SCENARIO(a_frozen_owner_is_replaced_while_its_instance_runs, 2)
{
    freeze(scene, 0);
    expect_fast_takeover(scene);
    expect(scene->report, is_active(scene, 0), "the old instance still runs");
    thaw(scene, 0);
    calm_down(scene);
    expect(scene->report, serving(scene) >= 0 && is_active(scene, 0) != is_active(scene, 1),
           "one instance remains");
}

/* The guard of n1 wins the lock again while holdfastd cannot stop the old instance. */
SCENARIO(an_old_instance_stays_silent_when_its_node_regains_the_lock, 2)
{
    freeze(scene, 0);
    cluster_elapse(scene->cluster, TAKEOVER_MS);
    expect(scene->report, serving(scene) == 1, "n2 serves");
    cluster_power_off(scene->cluster, 1);
    cluster_heal(scene->cluster);
    cluster_stop_guard(scene->cluster, 0, false);
    cluster_elapse(scene->cluster, CALM_MS);
    expect(scene->report, cluster_holder(scene->cluster, "rsc/r") == 0, "n1 owns the lock again");
    expect(scene->report, is_active(scene, 0) && serving(scene) == -1, "its old instance is silent");
    thaw(scene, 0);
    cluster_elapse(scene->cluster, 3 * TOKEN_MS + CALM_MS);
    expect(scene->report, serving(scene) == 0, "a new instance serves on n1");
}

SCENARIO(an_instance_outside_its_gate_is_awaited, 2)
{
    service_find(&scene->cluster->machines[0], "r")->gate.leaks = true;
    calm_down(scene);
    freeze(scene, 0);
    cluster_elapse(scene->cluster, 3 * TOKEN_MS + CALM_MS);
    expect(scene->report, !is_active(scene, 1), "n2 waits for the stop timeout");
}

/* A transition is in progress, so there is no successor. */
static void expect_takeover_after_corosync(const struct scene *scene)
{
    freeze(scene, 0);
    cluster_elapse(scene->cluster, 3 * TOKEN_MS + CALM_MS);
    expect(scene->report, serving(scene) == 1, "n2 does not wait for the stop timeout");
}

static void begin_slow_move(const struct scene *scene)
{
    cluster_slow(scene->cluster, 0, "r", scene->promotable ? "demote" : "stop", 3 * CALM_MS);
    expect_done(scene->report, scene->cluster, 0, "<change><delete id='on-n1'/></change>");
    cluster_elapse(scene->cluster, 1000);
}

SCENARIO(an_owner_is_lost_during_a_move, 2)
{
    begin_slow_move(scene);
    expect_takeover_after_corosync(scene);
}

SCENARIO(an_owner_is_lost_during_a_recovery, 2)
{
    cluster_slow(scene->cluster, 0, "r", "stop", 3 * CALM_MS);
    cluster_break(scene->cluster, 0, "r");
    cluster_elapse(scene->cluster, 2000);
    expect_takeover_after_corosync(scene);
}

SCENARIO(an_owner_is_lost_during_a_refresh, 2)
{
    cluster_slow(scene->cluster, 0, "r", "monitor", CALM_MS);
    expect_done(scene->report, scene->cluster, 0, "<cleanup refresh='true'/>");
    cluster_elapse(scene->cluster, 1000);
    expect_takeover_after_corosync(scene);
}

SCENARIO(a_move_of_an_instance_outside_its_gate_is_awaited, 2)
{
    service_find(&scene->cluster->machines[0], "r")->gate.leaks = true;
    calm_down(scene);
    begin_slow_move(scene);
    freeze(scene, 0);
    cluster_elapse(scene->cluster, 3 * TOKEN_MS + CALM_MS);
    expect(scene->report, !is_active(scene, 1), "n2 waits for the stop timeout");
}

/* --- what must not trigger the successor --- */

SCENARIO(a_planned_stop_starts_nothing, 2)
{
    unsigned before = activations(scene);

    expect_done(scene->report, scene->cluster, 0, STOP);
    calm_down(scene);
    expect(scene->report, serving(scene) == -1 && activations(scene) == before, "the resource stays stopped");
}

SCENARIO(a_planned_move_bypasses_the_successor, 3)
{
    unsigned before = activations(scene);

    expect_done(scene->report, scene->cluster, 0,
                scene->promotable ? "<change>" PREFER("c", "Promoted", "n3", "INFINITY") "</change>"
                                  : "<change>" PREFER("r", "Started", "n3", "INFINITY") "</change>");
    calm_down(scene);
    expect(scene->report, serving(scene) == 2 && activations(scene) == before + 1, "only n3 takes over");
}

/* The lock is free, but the ring works.  The slow scheduler leaves the successor time to act. */
SCENARIO(a_restart_does_not_wait_for_a_lease, 2)
{
    expect_done(scene->report, scene->cluster, 0, STOP);
    for (int ms = 0; ms < CALM_MS && is_active(scene, 0); ms++)
        cluster_elapse(scene->cluster, 1);
    cluster_elapse(scene->cluster, 50);
    expect_done(scene->report, scene->cluster, 0, "<change><delete id='stop'/></change>");
    cluster_elapse(scene->cluster, LEASE_MS / 2);
    expect(scene->report, serving(scene) == 0, "n1 serves again within half a lease");
}

SCENARIO(a_probe_of_the_previous_daemon_keeps_the_lock, 2)
{
    unsigned before = activations(scene);

    cluster_slow(scene->cluster, 0, "r", "monitor", 3000);
    cluster_runner(scene->cluster, 0);
    cluster_elapse(scene->cluster, 1000);
    cluster_crash(scene->cluster, 0, 100);
    cluster_elapse(scene->cluster, 1000);
    cluster_slow(scene->cluster, 0, "r", "monitor", 0);
    calm_down(scene);
    expect(scene->report, serving(scene) == 0 && activations(scene) == before, "the instance keeps running");
}

SCENARIO(a_crashed_service_is_left_to_the_coordinator, 2)
{
    scene->cluster->options.plan_ms = 1000;
    cluster_break(scene->cluster, 0, "r");
    for (int ms = 0; ms < 2 * CALM_MS; ms += 10) {
        cluster_elapse(scene->cluster, 10);
        if (is_active(scene, 1))
            break;
    }
    expect(scene->report, serving(scene) == 0 && !is_active(scene, 1), "the resource is recovered on n1");
}

/* The others exclude n2 and stop the resource.  n2 wakes with its old order, wins the free lock, and has a
 * stalled ring. */
SCENARIO(a_frozen_successor_discards_its_stale_order, 2)
{
    const unsigned apart[WORLD_NODES] = {0, 1};
    unsigned before = activations(scene);

    freeze(scene, 1);
    cluster_elapse(scene->cluster, 3 * TOKEN_MS);
    expect_done(scene->report, scene->cluster, 0, STOP);
    cluster_elapse(scene->cluster, CALM_MS);
    expect(scene->report, serving(scene) == -1, "the resource has stopped");
    world_hold_deliveries(cluster_world(scene->cluster), 1, TOKEN_MS);
    thaw(scene, 1);
    world_cut(cluster_world(scene->cluster), apart);
    cluster_elapse(scene->cluster, TOKEN_MS - LEASE_MS);
    expect(scene->report, cluster_holder(scene->cluster, "rsc/r") == 1, "n2 has won the lock");
    cluster_heal(scene->cluster);
    calm_down(scene);
    expect(scene->report, serving(scene) == -1 && activations(scene) == before, "the resource stays stopped");
}

/* --- pauses --- */

SCENARIO(a_pause_within_the_lease_changes_nothing, 2)
{
    unsigned before = activations(scene);

    freeze(scene, 0);
    cluster_elapse(scene->cluster, LEASE_MS / 4);
    thaw(scene, 0);
    calm_down(scene);
    expect(scene->report, serving(scene) == 0 && activations(scene) == before, "the same instance serves");
}

/* Corosync never notices such a pause, so the coordinator finds both instances in the status. */
SCENARIO(a_pause_beyond_the_lease_ends_with_one_instance, 2)
{
    freeze(scene, 0);
    cluster_elapse(scene->cluster, LEASE_MS + (int64_t)world_random(cluster_world(scene->cluster), 600));
    thaw(scene, 0);
    cluster_elapse(scene->cluster, CALM_MS);
    expect(scene->report, serving(scene) >= 0, "the resource serves again");
    calm_down(scene);
    expect(scene->report, serving(scene) >= 0 && is_active(scene, 0) != is_active(scene, 1),
           "one instance remains");
}

SCENARIO(the_silent_instance_does_not_interrupt_its_successor, 2)
{
    unsigned before = activations(scene);

    expect_done(scene->report, scene->cluster, 0, NO_FAILBACK);
    calm_down(scene);
    cluster_slow(scene->cluster, 0, "r", scene->promotable ? "demote" : "stop", 2000);
    freeze(scene, 0);
    cluster_elapse(scene->cluster, TAKEOVER_MS);
    thaw(scene, 0);
    calm_down(scene);
    expect(scene->report, serving(scene) == 1 && activations(scene) == before + 1, "n2 takes over once");
}

/* --- removing the gate --- */

/* While an operation is pending, the node rereads the runner's history, which still has the leased one. */
SCENARIO(a_resource_that_no_longer_needs_a_lease_is_not_stopped_for_it, 2)
{
    const char *task = scene->promotable ? "promote" : "start";
    unsigned before;

    expect_done(scene->report, scene->cluster, 0, STOP);
    calm_down(scene);
    before = activations(scene);
    cluster_slow(scene->cluster, 0, "r", task, 15000);
    expect_done(scene->report, scene->cluster, 0,
                "<change><delete id='requires'/><delete id='stop'/></change>");
    cluster_elapse(scene->cluster, 20000);
    calm_down(scene);
    expect(scene->report, serving(scene) == 0 && activations(scene) == before + 1, "it is activated once");
}

static const struct story stories[] = {
    STORY(a_power_cut_needs_no_corosync_timeout),
    STORY(a_partition_needs_no_corosync_timeout),
    STORY(a_frozen_owner_is_replaced_while_its_instance_runs),
    STORY(an_old_instance_stays_silent_when_its_node_regains_the_lock),
    STORY(an_instance_outside_its_gate_is_awaited),
    STORY(an_owner_is_lost_during_a_move),
    STORY(an_owner_is_lost_during_a_recovery),
    STORY(an_owner_is_lost_during_a_refresh),
    STORY(a_move_of_an_instance_outside_its_gate_is_awaited),
    STORY(a_planned_stop_starts_nothing),
    STORY(a_planned_move_bypasses_the_successor),
    STORY(a_restart_does_not_wait_for_a_lease),
    STORY(a_probe_of_the_previous_daemon_keeps_the_lock),
    STORY(a_crashed_service_is_left_to_the_coordinator),
    STORY(a_frozen_successor_discards_its_stale_order),
    STORY(a_pause_within_the_lease_changes_nothing),
    STORY(a_pause_beyond_the_lease_ends_with_one_instance),
    STORY(the_silent_instance_does_not_interrupt_its_successor),
    STORY(a_resource_that_no_longer_needs_a_lease_is_not_stopped_for_it),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
