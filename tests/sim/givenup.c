/* givenup.c - when partitions merge, a discarded configuration is saved if, and only if, it has a change that
 * the others lack. */
#include <stdio.h>
#include <string.h>

#include "lib/xml.h"
#include "tests/sim/story.h"

enum {
    LATER = 12000, /* ms until every node that could know has been asked */
    SEEDS = 20,
    SEEDS_MAX = 200, /* seeds to try until a configuration is discarded */
};

static const char *const exclusive[] = {"r", NULL};

static const char configuration[] = STORY_BEGIN("false") STORY_RESOURCE(STORY_PRIMITIVE("r")) "</change>";

#define TAG(id) "<change><create into='tags'><tag id='" id "'><obj_ref id='r'/></tag></create></change>"

static struct cluster *make(const struct report *report, unsigned nodes, uint64_t seed)
{
    struct cluster_options options = {.nodes = nodes,
                                      .seed = seed,
                                      .configuration = configuration,
                                      .resources = exclusive,
                                      .locks = nodes == 2,
                                      .lease_ms = 300,
                                      .print = report->print};

    return cluster_new(&options);
}

static bool has(const struct cluster *cluster, unsigned node, const char *id)
{
    const xmlNode *tags = hf_xml_child(hf_xml_child(cluster_cib(cluster, node), "configuration"), "tags");

    return hf_xml_child_by_id(tags, "tag", id) != NULL;
}

static void cut_off(struct cluster *cluster, unsigned node)
{
    unsigned side[WORLD_NODES] = {0};

    side[node] = 1;
    cluster_cut(cluster, side);
}

static void expect_nothing(struct report *report, struct cluster *cluster)
{
    for (unsigned i = 0; i < world_size(cluster_world(cluster)); i++)
        expect(report, *cluster_given_up(cluster, i) == '\0',
               "nobody speaks of a configuration that was given up");
}

/* A node requests a change and is cut off before the busy other nodes have read it.  The seed decides whether
 * the ring still delivers it to them. */
static void cut_off_with(struct cluster *cluster, unsigned node, const char *change)
{
    struct world *world = cluster_world(cluster);

    for (unsigned i = 0; i < world_size(world); i++)
        if (i != node)
            world_freeze(world, i);
    cluster_request(cluster, node, change, 10);
    cut_off(cluster, node);
    cluster_elapse(cluster, 400);
    for (unsigned i = 0; i < world_size(world); i++)
        world_thaw(world, i);
}

static void a_cut_in_the_middle_of_a_change(struct report *report)
{
    unsigned alone = 0;

    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct cluster *cluster = make(report, 3, seed);
        bool lost, repeated = seed % 5 == 0;

        expect_settled(report, cluster);
        cut_off_with(cluster, 2, TAG("precious"));
        cluster_elapse(cluster, 3000);
        lost = has(cluster, 2, "precious") && !has(cluster, 0, "precious");
        alone += lost;
        if (report->print)
            printf("seed %d: n3 has it %s\n", (int)seed, lost ? "alone" : "like the others");
        for (uint64_t i = 0; i < seed % 3; i++)
            expect_done(report, cluster, 0, i == 0 ? TAG("other") : TAG("another"));
        if (lost && repeated)
            expect_done(report, cluster, 1, TAG("precious"));
        if (seed % 2 == 0) {
            cluster_power_off(cluster, 2);
            cluster_elapse(cluster, 500);
            cluster_power_on(cluster, 2);
        }
        cluster_heal(cluster);
        expect_settled(report, cluster);
        cluster_elapse(cluster, LATER);
        expect(report, has(cluster, 2, "precious") == has(cluster, 0, "precious"), "all have the same");
        expect(report, (strstr(cluster_given_up(cluster, 2), "precious") != NULL) == (lost && !repeated),
               "n3 keeps what it alone had, and only that");
        expect(report, *cluster_given_up(cluster, 0) == '\0' && *cluster_given_up(cluster, 1) == '\0',
               "the others gave up nothing");
        cluster_free(cluster);
    }
    expect(report, alone > 0, "it happened");
}

/* Nodes that were away while others changed something. */
static void who_was_only_behind_says_nothing(struct report *report)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct cluster *cluster = make(report, 3, seed);
        unsigned first = (unsigned)seed % 3, second = (first + 1) % 3;

        expect_settled(report, cluster);
        expect_done(report, cluster, 0, TAG("first"));
        if (seed % 2 == 0)
            cluster_power_off(cluster, first);
        else
            cut_off(cluster, first);
        cluster_elapse(cluster, 1500);
        expect_done(report, cluster, second, TAG("second"));
        expect_done(report, cluster, second, TAG("third"));
        cluster_heal(cluster);
        cluster_power_on(cluster, first);
        expect_settled(report, cluster);
        cluster_crash(cluster, second, 100);
        cluster_elapse(cluster, LATER);
        expect_done(report, cluster, first, TAG("fourth"));
        for (unsigned i = 0; i < 3; i++)
            cluster_power_off(cluster, (i + first) % 3);
        for (unsigned i = 0; i < 3; i++)
            cluster_power_on(cluster, i);
        expect_settled(report, cluster);
        cluster_elapse(cluster, LATER);
        expect_nothing(report, cluster);
        cluster_free(cluster);
    }
}

/* One of the tags in the snapshot is not in the cluster's configuration. */
static bool misses_something(const struct cluster *cluster, const char *snapshot)
{
    char id[16];

    for (const char *at = snapshot; (at = strstr(at, "<tag id=\"")) != NULL; at++)
        if (sscanf(at, "<tag id=\"%15[^\"]", id) == 1 && !has(cluster, 0, id))
            return true;
    return false;
}

/* With two nodes, the one that reaches the lock servers continues. */
static void move_locks(struct cluster *cluster)
{
    struct world *world = cluster_world(cluster);

    if (world_size(world) == 2)
        cluster_favour(cluster, (unsigned)world_random(world, 2));
}

static void fail_somehow(struct cluster *cluster, const char *change)
{
    struct world *world = cluster_world(cluster);
    unsigned node = (unsigned)world_random(world, world_size(world));

    switch (world_random(world, 6)) {
    case 0:
        cluster_crash(cluster, node, 200);
        break;
    case 1:
        cluster_power_off(cluster, node);
        break;
    case 2:
        for (unsigned i = 0; i < world_size(world); i++)
            cluster_power_on(cluster, i);
        break;
    case 3:
        cut_off(cluster, node);
        move_locks(cluster);
        break;
    case 4:
        cut_off_with(cluster, node, change);
        break;
    default:
        cluster_heal(cluster);
        break;
    }
}

/* All nodes make changes during random faults.  Returns the number of discarded configurations. */
static unsigned one_run(struct report *report, unsigned nodes, uint64_t seed)
{
    struct cluster *cluster = make(report, nodes, seed);
    struct world *world = cluster_world(cluster);
    unsigned named = 0;

    expect_settled(report, cluster);
    for (unsigned i = 0; i < 60; i++) {
        HF_CLEANUP(hf_freep)
        char *change = hf_asprintf(
            "<change><create into='tags'><tag id='t%u'><obj_ref id='r'/></tag></create></change>", i);

        if (world_chance(world, 30))
            fail_somehow(cluster, change);
        else
            cluster_request(cluster, i % nodes, change, (int64_t)world_random(world, 100));
        cluster_elapse(cluster, (int64_t)world_random(world, world_chance(world, 20) ? 8000 : 400));
    }
    cluster_heal(cluster);
    for (unsigned i = 0; i < nodes; i++)
        cluster_power_on(cluster, i);
    cluster_elapse(cluster, LATER);
    for (unsigned i = 0; i < nodes; i++) {
        const char *snapshot = cluster_given_up(cluster, i);

        named += *snapshot != '\0';
        expect(report, *snapshot == '\0' || misses_something(cluster, snapshot), "what is named is missing");
    }
    cluster_free(cluster);
    return named;
}

static void what_is_named_is_missing(struct report *report)
{
    unsigned named = 0;

    for (uint64_t seed = 1; seed <= (named > 0 ? SEEDS : SEEDS_MAX); seed++)
        named += one_run(report, 3, seed);
    expect(report, named > 0, "something was");
}

static void two_nodes_and_lock_servers(struct report *report)
{
    unsigned named = 0;

    for (uint64_t seed = 1; seed <= (named > 0 ? SEEDS : SEEDS_MAX); seed++)
        named += one_run(report, 2, seed);
    expect(report, named > 0, "something was");
}

static const struct story stories[] = {
    STORY(a_cut_in_the_middle_of_a_change),
    STORY(who_was_only_behind_says_nothing),
    STORY(what_is_named_is_missing),
    STORY(two_nodes_and_lock_servers),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
