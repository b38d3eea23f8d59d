/* partitions.c - with two nodes and lock servers, acknowledged changes survive whichever node continues
 * alone. */
#include "tests/sim/story.h"

#include <stdio.h>
#include <string.h>

#include "lib/xml.h"

static const char *const exclusive[] = {"r", NULL};

static const char configuration[] = STORY_BEGIN("false") STORY_RESOURCE(STORY_PRIMITIVE("r")) "</change>";

#define TAG(id) "<change><create into='tags'><tag id='" id "'><obj_ref id='r'/></tag></create></change>"

static struct cluster *make(const struct report *report, unsigned nodes, uint64_t seed, bool old_servers)
{
    struct cluster_options options = {.nodes = nodes,
                                      .seed = seed,
                                      .configuration = configuration,
                                      .resources = exclusive,
                                      .locks = true,
                                      .old_servers = old_servers,
                                      .lease_ms = 300,
                                      .drain_ms = 0,
                                      .print = report->print};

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

static bool has(const struct cluster *cluster, unsigned node, const char *id)
{
    const xmlNode *tags = hf_xml_child(hf_xml_child(cluster_cib(cluster, node), "configuration"), "tags");

    return hf_xml_child_by_id(tags, "tag", id) != NULL;
}

static void expect_everywhere(struct report *report, struct cluster *cluster, const char *id)
{
    for (unsigned i = 0; i < world_size(cluster_world(cluster)); i++)
        expect(report, has(cluster, i, id), "what was acknowledged is there");
}

/* No machine, daemon or disk fails, only cables do. */
static void cables_lose_nothing(struct report *report)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        struct cluster *cluster = make(report, 2, seed, false);

        expect_settled(report, cluster);
        leave_alone(cluster, 1);
        cluster_elapse(cluster, 1500);
        expect_done(report, cluster, 1, TAG("first"));
        leave_alone(cluster, 0);
        cluster_elapse(cluster, 1500);
        expect(report, has(cluster, 0, "first"), "who goes on has what the other was told");
        expect_done(report, cluster, 0, TAG("second"));
        cluster_heal(cluster);
        expect_settled(report, cluster);
        expect_everywhere(report, cluster, "first");
        expect_everywhere(report, cluster, "second");
        cluster_free(cluster);
    }
}

/* One node works alone and dies.  The other restarts alone and resumes with the latest configuration. */
static void who_comes_back_alone_goes_on(struct report *report)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        struct cluster *cluster = make(report, 2, seed, false);

        expect_settled(report, cluster);
        cluster_power_off(cluster, 1);
        cluster_favour(cluster, 0);
        cluster_elapse(cluster, 1500);
        for (int i = 0; i < 20; i++)
            expect_done(report, cluster, 0,
                        "<attribute node='n1' name='round' value='x' lifetime='forever'/>");
        expect_done(report, cluster, 0,
                    "<change><create into='r'><meta_attributes id='rm'><nvpair id='rm1' "
                    "name='target-role' value='Stopped'/></meta_attributes></create></change>");
        expect_settled(report, cluster);
        cluster_power_off(cluster, 0);
        cluster_favour(cluster, 1);
        cluster_power_on(cluster, 1);
        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "r") == -1, "what was stopped is not started");
        expect_done(report, cluster, 1, TAG("more"));
        cluster_power_on(cluster, 0);
        expect_settled(report, cluster);
        expect_everywhere(report, cluster, "more");
        expect(report, cluster_where(cluster, "r") == -1, "nor when the other is back");
        cluster_free(cluster);
    }
}

/* Lock servers of version 0.1.0 store no copy, so the cluster behaves as in that version. */
static void old_servers_do_not_hold_it_up(struct report *report)
{
    struct cluster *cluster = make(report, 2, 5, true);

    expect_settled(report, cluster);
    leave_alone(cluster, 1);
    cluster_elapse(cluster, 1500);
    expect_done(report, cluster, 1, TAG("first"));
    cluster_heal(cluster);
    expect_settled(report, cluster);
    expect_everywhere(report, cluster, "first");
    cluster_free(cluster);
}

/* Four nodes: the two that are left change something, then the other two go on alone. */
static void a_part_hands_over_to_another(struct report *report)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        struct cluster *cluster = make(report, 4, seed, false);

        expect_settled(report, cluster);
        cluster_power_off(cluster, 2);
        cluster_power_off(cluster, 3);
        cluster_favour(cluster, (unsigned)seed % 2);
        cluster_elapse(cluster, 1500);
        expect_done(report, cluster, 0, TAG("first"));
        cluster_power_off(cluster, 0);
        cluster_power_off(cluster, 1);
        cluster_favour(cluster, 2 + (unsigned)seed / 2 % 2);
        cluster_power_on(cluster, 2);
        cluster_power_on(cluster, 3);
        expect_settled(report, cluster);
        expect(report, has(cluster, 2, "first") && has(cluster, 3, "first"), "the others have it");
        cluster_power_on(cluster, 0);
        cluster_power_on(cluster, 1);
        expect_settled(report, cluster);
        expect_everywhere(report, cluster, "first");
        cluster_free(cluster);
    }
}

/* Injects a random fault in the cables, the path to the lock servers, the power or a daemon. */
static void disturb(struct cluster *cluster)
{
    struct world *world = cluster_world(cluster);
    unsigned nodes = world_size(world), node = (unsigned)world_random(world, nodes);
    unsigned side[WORLD_NODES];

    switch (world_random(world, 8)) {
    case 0:
    case 1:
        leave_alone(cluster, node);
        break;
    case 2: /* whoever has the lock keeps it */
        for (unsigned i = 0; i < nodes; i++)
            side[i] = (unsigned)world_random(world, 2);
        cluster_cut(cluster, side);
        break;
    case 3:
        cluster_heal(cluster);
        break;
    case 4:
        cluster_power_off(cluster, node);
        break;
    case 5:
    case 6:
        cluster_power_on(cluster, node);
        break;
    case 7:
        if (world_is_on(world, node))
            cluster_crash(cluster, node, (int64_t)world_random(world, 3000));
        break;
    }
}

static bool change_something(struct cluster *cluster, unsigned number)
{
    struct world *world = cluster_world(cluster);
    unsigned node = (unsigned)world_random(world, world_size(world));
    char request[160];

    snprintf(request, sizeof(request),
             "<change><create into='tags'><tag id='t%u'><obj_ref id='r'/></tag></create></change>", number);
    return world_is_on(world, node) && cluster_request(cluster, node, request, 1500) == HF_OK;
}

/* Whatever was answered with success is there in the end, on all nodes. */
static void nothing_acknowledged_is_lost(struct report *report)
{
    enum { ROUNDS = 14 };
    unsigned acknowledged = 0;

    for (uint64_t seed = 1; seed <= 60; seed++) {
        struct cluster *cluster = make(report, 2 + 2 * (unsigned)(seed % 2), seed, false);
        struct world *world = cluster_world(cluster);
        bool done[ROUNDS];

        expect_settled(report, cluster);
        for (unsigned i = 0; i < ROUNDS; i++) {
            disturb(cluster);
            cluster_elapse(cluster, (int64_t)world_random(world, 2500));
            done[i] = change_something(cluster, i);
        }
        cluster_heal(cluster);
        for (unsigned i = 0; i < world_size(world); i++)
            cluster_power_on(cluster, i);
        expect_settled(report, cluster);
        for (unsigned i = 0; i < ROUNDS; i++) {
            char id[8];

            snprintf(id, sizeof(id), "t%u", i);
            if (done[i])
                expect_everywhere(report, cluster, id);
            acknowledged += done[i];
        }
        if (report->bad)
            printf("     seed %llu\n", (unsigned long long)seed);
        cluster_free(cluster);
        if (report->bad)
            return;
    }
    expect(report, acknowledged > 100, "changes were acknowledged on the way");
}

static const struct story stories[] = {
    STORY(cables_lose_nothing),           STORY(who_comes_back_alone_goes_on),
    STORY(old_servers_do_not_hold_it_up), STORY(a_part_hands_over_to_another),
    STORY(nothing_acknowledged_is_lost),  {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
