/* lost.c - without a fence device, no node may start a resource that could still be running on a lost
 * node.  These stories are about the timed wait; node_lease.c has those about the node lease. */
#include "tests/sim/story.h"

#include <stdio.h>
#include <string.h>

#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/xml.h"
#include "tests/sim/machine.h"

static const char *const exclusive[] = {"slow", "after", "quick", NULL};

/* A resource with the given stop timeout. */
#define STOPS(id, timeout)                                                                                   \
    STORY_RESOURCE("<primitive id='" id "' class='ocf' provider='heartbeat' type='Dummy'><operations>"       \
                   "<op id='" id "-m' name='monitor' interval='100ms' timeout='20s'/>"                       \
                   "<op id='" id "-s' name='stop' interval='0' timeout='" timeout                            \
                   "'/></operations></primitive>")

/* `after' stops before `slow'; `quick' has nothing to do with them. */
static const char configuration[] = STORY_BEGIN("false") STOPS("slow", "9s") STOPS("after", "9s") STOPS(
    "quick", "2s") "<create into='constraints'><rsc_order id='order' first='slow' then='after'/></create>"
                   "<create into='constraints'><rsc_colocation id='with' rsc='after' with-rsc='slow' "
                   "score='INFINITY'/></create></change>";

static struct cluster *make(const struct report *report, unsigned nodes, uint64_t seed, bool locks)
{
    struct cluster_options options = {.nodes = nodes,
                                      .seed = seed,
                                      .configuration = configuration,
                                      .resources = exclusive,
                                      .always = true,
                                      .locks = locks,
                                      .lease_ms = locks ? 300 : 0,
                                      .max_hold_ms = 300, /* too short for a node lease */
                                      .print = report->print};
    struct cluster *cluster = cluster_new(&options);

    for (unsigned node = 0; node < nodes; node++)
        for (size_t i = 0; i < 2; i++)
            cluster_slow(cluster, node, exclusive[i], "stop", 8000);
    return cluster;
}

static void cut_off(struct cluster *cluster, unsigned node)
{
    unsigned side[WORLD_NODES] = {0};

    side[node] = 1;
    cluster_cut(cluster, side);
    if (cluster_decider(cluster) == node)
        cluster_favour(cluster, node == 0 ? 1 : 0);
}

static void expect_all_but_on(struct report *report, const struct cluster *cluster, int node)
{
    for (size_t i = 0; exclusive[i] != NULL; i++)
        expect(report,
               cluster_where(cluster, exclusive[i]) >= 0 && cluster_where(cluster, exclusive[i]) != node,
               "it runs on a node that decides");
}

/* The node is cut off, and stops the two resources in sequence, taking 8 s for each. */
static void what_stops_slowly_is_waited_for(struct report *report)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        struct cluster *cluster = make(report, seed % 2 == 0 ? 2 : 3, seed, seed % 2 == 0);
        int where;

        expect_settled(report, cluster);
        where = cluster_where(cluster, "slow");
        cut_off(cluster, (unsigned)where);
        cluster_elapse(cluster, 12000);
        expect(report, cluster_where(cluster, "quick") >= 0, "what stops soon is not held up by the others");
        if (seed % 3 == 0) /* the wait must survive a restart of all daemons */
            for (unsigned node = 0; node < world_size(cluster_world(cluster)); node++)
                cluster_crash(cluster, node, 200);
        cluster_elapse(cluster, 45000);
        expect_all_but_on(report, cluster, where);
        cluster_heal(cluster);
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

static void a_clock_set_back_delays_no_takeover(struct report *report)
{
    struct cluster *cluster = make(report, 3, 13, false);
    int where;

    expect_settled(report, cluster);
    where = cluster_where(cluster, "slow");
    cluster_power_off(cluster, (unsigned)where);
    cluster_elapse(cluster, 5000);
    for (unsigned node = 0; node < 3; node++)
        cluster->machines[node].clock.wall_step = -3600;
    cluster_elapse(cluster, 25000);
    expect_all_but_on(report, cluster, where);
    cluster_free(cluster);
}

/* An administrator confirms that the machine is off. */
static void a_confirmed_death_is_not_waited_for(struct report *report)
{
    char request[64];

    for (uint64_t seed = 20; seed < 24; seed++) {
        struct cluster *cluster = make(report, 2, seed, true);
        int where;

        expect_settled(report, cluster);
        where = cluster_where(cluster, "slow");
        cluster_power_off(cluster, (unsigned)where);
        if (cluster_decider(cluster) == (unsigned)where)
            cluster_favour(cluster, (unsigned)(1 - where));
        cluster_elapse(cluster, 4000);
        expect(report, cluster_where(cluster, "slow") < 0, "it may still run there");
        snprintf(request, sizeof(request), "<confirm-off node='n%d'/>", where + 1);
        expect_done(report, cluster, (unsigned)(1 - where), request);
        cluster_elapse(cluster, 1500);
        expect_all_but_on(report, cluster, where);
        cluster_free(cluster);
    }
}

/* If the surviving daemon restarts, its resources keep running.  Its disk shows that the wait has ended. */
static void a_survivor_does_not_wait_again(struct report *report)
{
    struct cluster *cluster = make(report, 2, 30, true);
    int where;
    unsigned other;

    expect_settled(report, cluster);
    where = cluster_where(cluster, "slow");
    other = (unsigned)(1 - where);
    cluster_power_off(cluster, (unsigned)where);
    if (cluster_decider(cluster) == (unsigned)where)
        cluster_favour(cluster, other);
    expect_settled(report, cluster);
    expect_all_but_on(report, cluster, where);
    cluster_crash(cluster, other, 200);
    for (int i = 0; i < 30; i++) {
        cluster_elapse(cluster, 200);
        expect_all_but_on(report, cluster, where);
    }
    cluster_power_off(cluster, other);
    cluster_power_on(cluster, other);
    cluster_elapse(cluster, 8000);
    expect_all_but_on(report, cluster, where);
    cluster_free(cluster);
}

/* After a power cut, a node does not know what the other machine runs, so all resources must wait. */
static void who_begins_anew_waits_for_what_may_run(struct report *report)
{
    struct cluster *cluster = make(report, 2, 30, true);
    int where;
    unsigned other;

    expect_settled(report, cluster);
    where = cluster_where(cluster, "slow");
    other = (unsigned)(1 - where);
    cluster_power_off(cluster, (unsigned)where);
    cluster_power_off(cluster, other);
    cluster_power_on(cluster, other);
    cluster_elapse(cluster, 8000);
    expect(report, cluster_where(cluster, "quick") < 0, "every resource waits as long as the slowest");
    expect(report, cluster_where(cluster, "slow") < 0, "the other machine may run what stops slowly");
    expect_settled(report, cluster);
    expect_all_but_on(report, cluster, where);
    cluster_free(cluster);
}

/* A node in maintenance stops nothing.  The others must respect that even after their daemons restart. */
static void maintenance_outlives_the_others(struct report *report)
{
    char request[128];

    for (uint64_t seed = 40; seed < 46; seed++) {
        struct cluster *cluster = make(report, 2, seed, seed % 2 == 0);
        int where;
        unsigned other;

        expect_settled(report, cluster);
        where = cluster_where(cluster, "slow");
        other = (unsigned)(1 - where);
        snprintf(request, sizeof(request),
                 "<attribute node='n%d' name='maintenance' value='on' lifetime='forever'/>", where + 1);
        expect_done(report, cluster, other, request);
        expect_settled(report, cluster);
        cut_off(cluster, (unsigned)where);
        cluster_elapse(cluster, 60000);
        expect(report, cluster_where(cluster, "slow") == where, "it is left to its node");
        cluster_power_off(cluster, other);
        cluster_power_on(cluster, other);
        cluster_elapse(cluster, 60000);
        expect(report, cluster_where(cluster, "slow") == where, "even after a fresh start");
        cluster_heal(cluster);
        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "slow") == where, "and goes on there");
        cluster_free(cluster);
    }
}

/* A node that boots alone declares the others lost just as they join.  Each of them must correct that. */
static void who_is_there_is_not_called_lost(struct report *report)
{
    for (int64_t i = 0; i < 120; i++) {
        struct cluster *cluster = make(report, 3, (uint64_t)(50 + i / 30), false);

        expect_settled(report, cluster);
        cut_off(cluster, 0);
        cluster_power_off(cluster, 0);
        cluster_elapse(cluster, 5000);
        cluster_power_on(cluster, 0);
        cluster_elapse(cluster, 10 + i % 30); /* the declaration comes after about 24 ms */
        cluster_heal(cluster);
        expect_settled(report, cluster);

        HF_CLEANUP(hf_freep) char *cib = hf_xml_text(cluster_cib(cluster, 0), false);

        expect(report, strstr(cib, HISTORY_LOST) == NULL, "no member keeps the mark");
        cluster_free(cluster);
    }
}

static void put_on_standby(struct report *report, struct cluster *cluster, unsigned node)
{
    HF_CLEANUP(hf_freep)
    char *request =
        hf_asprintf("<attribute node='n%u' name='standby' value='on' lifetime='forever'/>", node + 1);

    expect_done(report, cluster, node, request);
}

/* The node is cut off around the beginning of a 15 s start.  Its stop has to wait for that start. */
static void a_start_under_way_is_waited_for(struct report *report)
{
    static const char one[] = STORY_BEGIN("false") STOPS("quick", "2s") "</change>";

    for (unsigned i = 0; i < 120; i++) {
        struct cluster *cluster = cluster_new(&(struct cluster_options){.nodes = 3,
                                                                        .seed = 100 + i,
                                                                        .configuration = one,
                                                                        .resources = exclusive + 2,
                                                                        .always = true,
                                                                        .print = report->print});
        unsigned owner;

        expect_settled(report, cluster);
        owner = (unsigned)cluster_where(cluster, "quick");
        cluster_slow(cluster, owner == 0, "quick", "start", 15000);
        put_on_standby(report, cluster, owner);
        cluster_elapse(cluster, i);
        cut_off(cluster, owner == 0);
        cluster_elapse(cluster, 40000);
        expect(report, cluster_where(cluster, "quick") == (owner == 2 ? 1 : 2), "the third node runs it");
        cluster_heal(cluster);
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

/* --- a reachable machine without its daemon --- */

enum { FOR_GOOD_MS = 3600 * 1000 };

static void reboot(struct cluster *cluster, unsigned node)
{
    cluster_power_off(cluster, node);
    cluster_power_on(cluster, node);
}

static void leave(struct cluster *cluster, unsigned node)
{
    cluster_request(cluster, node, "<shutdown/>", 5000);
    cluster_elapse(cluster, 30000);
}

static bool status_advises(const struct cluster *cluster, unsigned node, const char *remedy)
{
    struct sched_output *output = NULL;
    HF_CLEANUP(hf_freep) struct sched_trouble *troubles = NULL;
    bool found = false;
    int count = 0;

    hf_error_free(sched_run(cluster_cib(cluster, node)->doc, &(struct sched_input){.now = 1}, &output));
    if (output != NULL)
        troubles = sched_troubles(output, &count);
    for (int i = 0; i < count; i++)
        found |= troubles[i].reason.remedy != NULL && strstr(troubles[i].reason.remedy, remedy) != NULL;
    sched_output_free(output);
    return found;
}

static void a_dead_daemon_is_remembered_until_its_machine_is_off(struct report *report)
{
    for (uint64_t seed = 60; seed < 66; seed++) {
        struct cluster *cluster = make(report, 2, seed, true);
        unsigned owner;

        expect_settled(report, cluster);
        owner = cluster_where(cluster, "slow") == 1;
        cluster_crash(cluster, owner, FOR_GOOD_MS);
        cluster_elapse(cluster, 15000);
        if (seed % 3 == 1)
            leave(cluster, !owner);
        if (seed % 3 == 2) /* it boots into a ring of its own */
            cut_off(cluster, owner);
        reboot(cluster, !owner);
        cluster_elapse(cluster, 1000);
        cluster_heal(cluster);
        cluster_elapse(cluster, 90000);
        expect(report, cluster_where(cluster, "slow") == (int)owner, "it is left to its machine");
        expect(report, status_advises(cluster, !owner, "systemctl start holdfastd"),
               "status shows the remedy");
        cluster_power_off(cluster, owner);
        cluster_elapse(cluster, 8000);
        expect(report, cluster_where(cluster, "slow") < 0, "the wait for a lost machine begins only now");
        expect_settled(report, cluster);
        expect_all_but_on(report, cluster, (int)owner);
        cluster_free(cluster);
    }
}

/* The owner's agent runner is dead, so the node can neither stop nor report its resources.  Either the node
 * is cut off for less than the waiting time, or all daemons restart and forget what it runs. */
static void a_member_that_cannot_report_keeps_its_resources(struct report *report)
{
    for (uint64_t seed = 80; seed < 92; seed++) {
        unsigned nodes = seed % 3 == 0 ? 2 : 3, owner;
        struct cluster *cluster = make(report, nodes, seed, nodes == 2);

        expect_settled(report, cluster);
        owner = (unsigned)cluster_where(cluster, "slow");
        cluster_stop_runner(cluster, owner, true);
        if (seed % 2 == 0) {
            cut_off(cluster, owner);
            cluster_elapse(cluster, 3000);
            cluster_heal(cluster);
        } else {
            for (unsigned node = 0; node < nodes; node++)
                world_exit(cluster_world(cluster), node);
            for (unsigned node = 0; node < nodes; node++)
                world_start(cluster_world(cluster), node);
        }
        cluster_elapse(cluster, 90000);
        expect(report, cluster_where(cluster, "slow") == (int)owner, "the resource stays on its node");
        expect(report, status_advises(cluster, owner == 0, "holdfast check"), "status shows the remedy");
        if (seed % 4 < 2) {
            cluster_stop_runner(cluster, owner, false);
            expect_settled(report, cluster);
            expect(report, cluster_where(cluster, "slow") >= 0, "the resource runs after the node's report");
        } else {
            cluster_power_off(cluster, owner);
            cluster_elapse(cluster, 60000);
            expect_all_but_on(report, cluster, (int)owner);
        }
        cluster_free(cluster);
    }
}

static void a_node_that_left_is_not_waited_for(struct report *report)
{
    for (uint64_t seed = 70; seed < 74; seed++) {
        struct cluster *cluster = make(report, 2, seed, true);

        expect_settled(report, cluster);
        if (seed % 2 == 0) /* together with it */
            cluster_request(cluster, 0, "<shutdown/>", 5000);
        leave(cluster, 1);
        reboot(cluster, 0);
        cluster_elapse(cluster, 6000);
        expect_all_but_on(report, cluster, 1);
        cluster_free(cluster);
    }
}

/* The copy at the lock servers shows that the node has made decisions since it left. */
static void a_node_that_left_may_have_come_back(struct report *report)
{
    struct cluster *cluster = make(report, 2, 75, true);

    expect_settled(report, cluster);
    leave(cluster, 1);
    cluster_power_off(cluster, 0);
    reboot(cluster, 1);
    cluster_elapse(cluster, 40000);
    expect_all_but_on(report, cluster, 0);
    cluster_crash(cluster, 1, FOR_GOOD_MS);
    cluster_power_on(cluster, 0);
    for (int i = 0; i < 2; i++) {
        cluster_elapse(cluster, 60000);
        expect_all_but_on(report, cluster, 0);
        reboot(cluster, 0);
    }
    cluster_free(cluster);
}

static void a_node_that_never_was_a_member_is_not_waited_for(struct report *report)
{
    struct cluster *cluster = cluster_new(&(struct cluster_options){
        .nodes = 2, .seed = 80, .last_is_late = true, .locks = true, .print = report->print});

    expect_done(report, cluster, 0, configuration);
    reboot(cluster, 0);
    cluster_elapse(cluster, 6000);
    expect_all_but_on(report, cluster, 1);
    cluster_free(cluster);
}

static void a_vip_moves_though_its_service_is_left_alone(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    static const char both[] = STORY_BEGIN("false") STORY_VIP STOPS(
        "quick",
        "2s") "<create into='constraints'><rsc_colocation id='with' rsc='quick' with-rsc='vip-clone' "
              "with-rsc-role='Promoted' score='INFINITY'/></create></change>";
    struct cluster_options options = {
        .nodes = 2, .seed = 90, .configuration = both, .vips = vips, .locks = true, .print = report->print};
    struct cluster *cluster = cluster_new(&options);
    int owner;

    expect_settled(report, cluster);
    owner = cluster_where(cluster, "quick") == 1;
    cluster_crash(cluster, (unsigned)owner, FOR_GOOD_MS);
    reboot(cluster, !owner);
    cluster_link(cluster, (unsigned)owner, false);
    cluster_elapse(cluster, 30000);
    expect(report, cluster_where(cluster, "vip") == !owner, "the other node answers");
    expect(report, cluster_where(cluster, "quick") == owner, "the service runs once");
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(a_vip_moves_though_its_service_is_left_alone),
    STORY(a_dead_daemon_is_remembered_until_its_machine_is_off),
    STORY(a_member_that_cannot_report_keeps_its_resources),
    STORY(a_node_that_left_is_not_waited_for),
    STORY(a_node_that_never_was_a_member_is_not_waited_for),
    STORY(a_node_that_left_may_have_come_back),
    STORY(a_start_under_way_is_waited_for),
    STORY(a_clock_set_back_delays_no_takeover),
    STORY(who_is_there_is_not_called_lost),
    STORY(maintenance_outlives_the_others),
    STORY(what_stops_slowly_is_waited_for),
    STORY(a_confirmed_death_is_not_waited_for),
    STORY(a_survivor_does_not_wait_again),
    STORY(who_begins_anew_waits_for_what_may_run),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
