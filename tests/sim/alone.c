/* alone.c - a node serves alone after the other machines were destroyed ("Serving alone" in
 * doc/internals/protocol.md). */
#include <stdbool.h>
#include <string.h>

#include "lib/xml.h"
#include "tests/sim/machine.h"
#include "tests/sim/story.h"

#define BEGIN "<serve-alone action='begin'/>"
#define CANCEL "<serve-alone action='cancel'/>"
#define CHANGE(id) "<change><create into='rsc_defaults'><meta_attributes id='" id "'/></create></change>"
#define RESOURCES                                                                                            \
    STORY_RESOURCE(STORY_PRIMITIVE("r"))                                                                     \
    STORY_VIP "<create into='rsc_defaults'><meta_attributes id='d'>"                                         \
              "<nvpair id='d1' name='resource-stickiness' value='100'/></meta_attributes></create></change>"

enum { N1, N2, ARBITER, N3 = ARBITER, N4 };
enum { SOON_MS = 3000, LONG_MS = 9000, SEEDS = 4 };
enum { MAX_HOLD_MS = 2500 }; /* a lock server that restarts waits for so long; it allows a short node lease */

static struct cluster *make(struct report *report, unsigned nodes, uint64_t seed)
{
    static const char *const exclusive[] = {"r", NULL}, *const vips[] = {"vip", NULL};
    struct cluster *cluster = cluster_new(&(struct cluster_options){
        .nodes = nodes,
        .seed = seed,
        .configuration =
            seed % 2 == 0 ? STORY_BEGIN("false") RESOURCES : STORY_BEGIN("true") STORY_FENCING RESOURCES,
        .resources = exclusive,
        .always = true,
        .vips = vips,
        .max_hold_ms = MAX_HOLD_MS,
        .locks = nodes == 2,
        .arranges = nodes > 2,
        .majority = nodes > 2,
        .print = report->print});

    cluster_elapse(cluster, SOON_MS);
    expect_settled(report, cluster);
    return cluster;
}

static bool cib_has(const struct cluster *cluster, unsigned node, const char *text)
{
    HF_CLEANUP(hf_freep) char *cib = hf_xml_text(cluster_cib(cluster, node), false);

    return strstr(cib, text) != NULL;
}

static bool is_alone(const struct cluster *cluster, unsigned node)
{
    return cib_has(cluster, node, NODE_TROUBLE_ATTRIBUTE NODE_ALONE_TROUBLE);
}

static void expect_serving(struct report *report, struct cluster *cluster, unsigned node, int64_t ms)
{
    bool serves = true;

    for (; ms >= 0; ms -= 10) {
        serves =
            serves && cluster_where(cluster, "vip") == (int)node && cluster_where(cluster, "r") == (int)node;
        cluster_elapse(cluster, 10);
    }
    expect(report, serves, "the node serves without interruption");
}

static void expect_stopped(struct report *report, struct cluster *cluster)
{
    cluster_elapse(cluster, SOON_MS);
    expect(report, cluster_where(cluster, "vip") == -1 && cluster_where(cluster, "r") == -1, "nothing runs");
}

static void begin(struct report *report, struct cluster *cluster, unsigned survivor)
{
    expect_stopped(report, cluster);
    expect_done(report, cluster, survivor, BEGIN);
    cluster_elapse(cluster, SOON_MS);
    expect_serving(report, cluster, survivor, 0);
    expect(report, is_alone(cluster, survivor), "the state is published");
}

/* The fence devices are destroyed too. */
static struct cluster *survive(struct report *report, unsigned nodes, unsigned survivor, uint64_t seed)
{
    struct cluster *cluster = make(report, nodes, seed);

    cluster_break_fencing(cluster, true);
    for (unsigned i = 0; i < cluster->n_machines; i++)
        if (i != survivor)
            cluster_power_off(cluster, i);
    begin(report, cluster, survivor);
    expect_done(report, cluster, survivor, CHANGE("made-alone"));
    return cluster;
}

static void finish(struct report *report, struct cluster *cluster, unsigned node)
{
    expect_settled(report, cluster);
    expect(report, !is_alone(cluster, node), "the state has ended");
    expect(report, cib_has(cluster, node, "made-alone"), "the survivor's change is kept");
    cluster_free(cluster);
}

static void machines_return_in_any_order(struct report *report)
{
    for (unsigned seed = 0; seed < 6 * SEEDS; seed++) {
        unsigned survivor = seed / 2 % 2, other = 1 - survivor, order = seed / 4 % 3;
        struct cluster *cluster = survive(report, 2 + seed / 12 % 2, survivor, seed);

        cluster_power_on(cluster, order == 0 ? ARBITER : other);
        if (order < 2) {
            expect_serving(report, cluster, survivor, LONG_MS);
            expect(report, !is_alone(cluster, survivor), "one more machine is a majority");
        }
        cluster_power_on(cluster, order == 0 ? other : ARBITER);
        expect_serving(report, cluster, survivor, order < 2 ? SOON_MS : LONG_MS);
        finish(report, cluster, other);
    }
}

static void the_arbiter_gets_the_changes(struct report *report)
{
    for (unsigned blank = 0; blank < 2; blank++) {
        struct cluster *cluster = survive(report, 2, N1, 0);

        if (blank != 0)
            sim_server_lose_disk(&cluster->machines[ARBITER]);
        cluster_power_on(cluster, ARBITER);
        expect_serving(report, cluster, N1, LONG_MS + SOON_MS);
        expect(report, !is_alone(cluster, N1), "the state has ended");
        cluster_power_off(cluster, ARBITER);
        expect_stopped(report, cluster);
        cluster_power_off(cluster, N1);
        cluster_power_on(cluster, ARBITER);
        cluster_power_on(cluster, N2);
        finish(report, cluster, N2);
    }
}

static void daemons_restart(struct report *report)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        struct cluster *cluster = survive(report, 2 + seed / 2 % 2, N1, seed);
        unsigned orders = cluster_switch(cluster)->orders;

        cluster_crash(cluster, N1, 500);
        expect_serving(report, cluster, N1, SOON_MS);
        sim_guard_kill(&cluster->machines[N1]);
        sim_guard_start(&cluster->machines[N1]);
        expect_serving(report, cluster, N1, SOON_MS);
        sim_server_kill(&cluster->machines[N1]);
        expect_serving(report, cluster, N1, SOON_MS);
        sim_server_start(&cluster->machines[N1]);
        expect(report, is_alone(cluster, N1), "the state continues");
        expect(report, cluster_switch(cluster)->orders == orders, "no node is fenced");
        cluster_power_on(cluster, N2);
        expect_serving(report, cluster, N1, LONG_MS);
        finish(report, cluster, N2);
    }
}

static void cancel_reboot_and_pause_end_it(struct report *report)
{
    for (unsigned nodes = 2; nodes <= 3; nodes++) {
        struct cluster *cluster = survive(report, nodes, N1, nodes);

        expect_done(report, cluster, N1, CANCEL);
        begin(report, cluster, N1);
        cluster_power_off(cluster, N1);
        cluster_power_on(cluster, N1);
        begin(report, cluster, N1);
        cluster_stop_guard(cluster, N1, true);
        cluster_elapse(cluster, 35000);
        cluster_stop_guard(cluster, N1, false);
        expect_stopped(report, cluster);
        cluster_power_on(cluster, N2);
        cluster_power_on(cluster, ARBITER);
        cluster_elapse(cluster, SOON_MS);
        finish(report, cluster, N2);
    }
}

static void it_is_refused(struct report *report)
{
    struct cluster *cluster = make(report, 2, 0);
    unsigned loser = 1 - cluster_decider(cluster);

    expect(report, cluster_request(cluster, N1, BEGIN, 1000) == HF_REFUSED, "a node with quorum refuses");
    world_cut(cluster->world, (const unsigned[WORLD_NODES]){0, 1});
    cluster_elapse(cluster, SOON_MS);
    expect(report, cluster_request(cluster, loser, BEGIN, 1000) == HF_REFUSED,
           "a node that sees the owner refuses");
    cluster_free(cluster);
}

/* n4 is no lock server in a cluster of four, and no two nodes are a majority. */
static void a_minority_returns(struct report *report)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        struct cluster *cluster = survive(report, 4 + seed / 2 % 2, N4, seed);

        expect_done(report, cluster, N4,
                    "<change><create into='constraints'><rsc_location id='home' rsc='vip-clone' "
                    "role='Promoted' node='n1' score='INFINITY'/></create></change>");
        cluster_power_on(cluster, N1);
        expect_serving(report, cluster, N4, LONG_MS);
        expect(report, cluster_request(cluster, N1, BEGIN, 1000) == HF_REFUSED, "only one node serves alone");
        cluster_crash(cluster, N4, 200); /* n1 becomes the coordinator. */
        expect_serving(report, cluster, N4, LONG_MS);
        cluster_power_on(cluster, N2);
        cluster_elapse(cluster, LONG_MS);
        expect(report, cluster_where(cluster, "vip") == N1, "the constraint applies once a majority is back");
        finish(report, cluster, N1);
    }
}

/* The survivor reaches neither the arbiter nor the corosync of n2. */
static void a_majority_returns_partly_connected(struct report *report)
{
    struct cluster *cluster = survive(report, 2, N1, 0);

    world_cut(cluster->world, (const unsigned[WORLD_NODES]){0, 1});
    cluster->cables[N1][ARBITER].cut = cluster->cables[ARBITER][N1].cut = true;
    cluster_power_on(cluster, ARBITER);
    cluster_power_on(cluster, N2);
    expect_serving(report, cluster, N1, LONG_MS);
    cluster_heal(cluster);
    expect_serving(report, cluster, N1, LONG_MS);
    finish(report, cluster, N2);
}

static void a_majority_returns_behind_a_partition(struct report *report)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        struct cluster *cluster = survive(report, 2, N1, 2 * (uint64_t)seed);
        bool has_server = seed % 2 == 0;

        if (!has_server)
            sim_server_kill(&cluster->machines[N1]);
        cluster_cut(cluster, (const unsigned[WORLD_NODES]){0, 1});
        cluster_favour(cluster, N2);
        cluster_power_on(cluster, ARBITER);
        cluster_power_on(cluster, N2);
        cluster_elapse(cluster, SOON_MS);
        expect(report, cluster_where(cluster, "vip") == -2, "there is split-brain, as the manual warns");
        expect_done(report, cluster, N2, CHANGE("made-apart"));
        cluster_heal(cluster);
        cluster_elapse(cluster, 2 * (int64_t)LONG_MS);
        hf_buf_reset(&cluster->wrong);
        expect(report, cluster_where(cluster, "vip") == N1, "the survivor has the VIP");
        expect(report, strstr(cluster_given_up(cluster, N2), "made-apart") != NULL, "n2 saves its change");
        finish(report, cluster, N2);
    }
}

/* n2 cannot learn of the survivor, whose lock server is down, but the survivor reaches n2's majority. */
static void the_survivor_gives_way(struct report *report)
{
    struct cluster *cluster = survive(report, 2, N1, 0);

    sim_server_kill(&cluster->machines[N1]);
    cluster_cut(cluster, (const unsigned[WORLD_NODES]){0, 1});
    cluster_favour(cluster, N2);
    cluster_power_on(cluster, ARBITER);
    cluster_power_on(cluster, N2);
    cluster_elapse(cluster, SOON_MS);
    memset(cluster->cables, 0, sizeof(cluster->cables));
    cluster_elapse(cluster, 2 * (int64_t)LONG_MS);
    expect(report, cluster_where(cluster, "vip") == N2 && !is_alone(cluster, N1), "only n2 serves");
    cluster_heal(cluster);
    cluster_elapse(cluster, LONG_MS);
    hf_buf_reset(&cluster->wrong);
    finish(report, cluster, N2);
}

/* n2 wins the lock at a higher term than the survivor's, but must not continue with its old configuration. */
static void the_others_wait_for_the_changes(struct report *report)
{
    struct cluster *cluster = survive(report, 2, N1, 0);

    cluster_power_off(cluster, N1);
    machine_boot(&cluster->machines[N1]);
    sim_server_start(&cluster->machines[N1]);
    cluster_power_on(cluster, N2);
    expect_stopped(report, cluster);
    expect(report, cib_has(cluster, N2, "another node has served alone"), "n2 says why it waits");
    cluster_power_on(cluster, N1);
    cluster_elapse(cluster, SOON_MS);
    finish(report, cluster, N2);
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {
        STORY(machines_return_in_any_order),
        STORY(the_arbiter_gets_the_changes),
        STORY(daemons_restart),
        STORY(cancel_reboot_and_pause_end_it),
        STORY(it_is_refused),
        STORY(a_minority_returns),
        STORY(a_majority_returns_partly_connected),
        STORY(a_majority_returns_behind_a_partition),
        STORY(the_survivor_gives_way),
        STORY(the_others_wait_for_the_changes),
        {NULL, NULL},
    };

    return story_main(stories, argc, argv);
}
