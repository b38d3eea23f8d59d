/* leases.c - three or more nodes become each other's lock servers (daemon/node/quorum/lock_servers.c).
 *
 * They must switch together, so that an address is never owned by quorum on one node and by lease on another.
 * owners.c checks this continuously. */
#include "tests/sim/story.h"

static const char *const exclusive[] = {"r", NULL};

static const char *const vips[] = {"vip", NULL};

static const char configuration[] =
    STORY_BEGIN("false") STORY_RESOURCE(STORY_PRIMITIVE("r")) STORY_VIP "</change>";

enum {
    RUNS = 60,
    LONG = 3000, /* ms; longer than nodes wait for one that is missing */
};

/* All nodes start with version 0.1.0. */
static struct cluster *make(const struct report *report, unsigned nodes, uint64_t seed)
{
    struct cluster_options options = {.nodes = nodes,
                                      .seed = seed,
                                      .configuration = configuration,
                                      .resources = exclusive,
                                      .always = true,
                                      .arranges = true,
                                      .first_release = true,
                                      .vips = vips,
                                      .vips_may_overlap = true,
                                      .lease_ms = 300,
                                      .print = report->print};

    return cluster_new(&options);
}

static void upgrade_all(struct cluster *cluster)
{
    for (unsigned i = 0; i < world_size(cluster_world(cluster)); i++)
        cluster_upgrade(cluster, i);
}

static bool grants(const struct cluster *cluster)
{
    return cluster_holder(cluster, "cluster") >= 0;
}

static bool all_use(struct cluster *cluster)
{
    for (unsigned i = 0; i < world_size(cluster_world(cluster)); i++)
        if (!cluster_has_leases(cluster, i))
            return false;
    return grants(cluster);
}

static bool none_uses(struct cluster *cluster)
{
    for (unsigned i = 0; i < world_size(cluster_world(cluster)); i++)
        if (cluster_has_leases(cluster, i))
            return false;
    return !grants(cluster);
}

static void all_become_servers(struct report *report)
{
    for (unsigned nodes = 3; nodes <= 5; nodes++) {
        struct cluster *cluster = make(report, nodes, nodes);
        unsigned stops;

        expect_settled(report, cluster);
        stops = cluster_count(cluster, "stop");
        upgrade_all(cluster);
        cluster_elapse(cluster, 1000);
        expect(report, all_use(cluster), "all have leases");
        expect_settled(report, cluster);
        expect(report, cluster_count(cluster, "stop") == stops, "nothing is stopped for that");
        expect_done(report, cluster, 0, "<attribute node='n1' name='a' value='b' lifetime='forever'/>");
        cluster_free(cluster);
    }
}

static void two_do_not(struct report *report)
{
    struct cluster *cluster = make(report, 2, 1);

    upgrade_all(cluster);
    cluster_elapse(cluster, LONG);
    expect(report, none_uses(cluster), "two nodes go on by quorum");
    cluster_free(cluster);
}

static void none_before_the_last_is_upgraded(struct report *report)
{
    struct cluster *cluster = make(report, 3, 2);

    for (unsigned i = 0; i < 3; i++) {
        cluster_elapse(cluster, LONG);
        expect(report, none_uses(cluster), "ownership follows quorum while a node runs 0.1.0");
        cluster_upgrade(cluster, i);
    }
    cluster_elapse(cluster, 1000);
    expect(report, all_use(cluster), "with the last one all have leases");
    cluster_free(cluster);
}

static void none_while_one_is_missing(struct report *report)
{
    struct cluster *cluster = make(report, 3, 3);

    cluster_power_off(cluster, 2);
    upgrade_all(cluster);
    cluster_elapse(cluster, LONG);
    expect(report, none_uses(cluster), "quorum is the right while one is missing");
    cluster_power_on(cluster, 2);
    cluster_elapse(cluster, 5000);
    expect(report, all_use(cluster), "with all there all have leases");
    expect_settled(report, cluster);
    cluster_free(cluster);
}

enum trouble { CUT, OFF, CRASH, TROUBLES };

static void strike(struct cluster *cluster, enum trouble trouble, unsigned node)
{
    unsigned side[WORLD_NODES] = {0};

    side[node] = 1;
    if (trouble == CUT)
        cluster_cut(cluster, side);
    else if (trouble == OFF)
        cluster_power_off(cluster, node);
    else
        cluster_crash(cluster, node, 700);
}

static void end_trouble(struct cluster *cluster, enum trouble trouble, unsigned node)
{
    if (trouble == CUT)
        cluster_heal(cluster);
    else if (trouble == OFF)
        cluster_power_on(cluster, node);
}

/* Interrupts the switch at various points and on various nodes. */
static void it_is_broken_off_and_goes_on(struct report *report)
{
    for (unsigned run = 0; run < RUNS && !report->bad; run++) {
        enum trouble trouble = run % TROUBLES;
        unsigned nodes = 3 + run % 2 * 2, node = run / TROUBLES % nodes;
        struct cluster *cluster = make(report, nodes, 100 + run);

        upgrade_all(cluster);
        cluster_elapse(cluster, 300 * run / RUNS);
        strike(cluster, trouble, node);
        cluster_elapse(cluster, LONG);
        expect(report, none_uses(cluster) || grants(cluster), "the others have one right or the other");
        end_trouble(cluster, trouble, node);
        cluster_elapse(cluster, 5000);
        expect(report, all_use(cluster), "in the end all have leases");
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

static void who_lost_its_disk_hears_it_again(struct report *report)
{
    for (unsigned node = 0; node < 3; node++) {
        struct cluster *cluster = make(report, 3, 20 + node);

        upgrade_all(cluster);
        cluster_elapse(cluster, 1000);
        cluster_power_off(cluster, node);
        cluster_forget_servers(cluster, node);
        cluster_elapse(cluster, 3000);
        cluster_power_on(cluster, node);
        cluster_elapse(cluster, 5000);
        expect(report, all_use(cluster), "it has leases as the others");
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(all_become_servers),
    STORY(two_do_not),
    STORY(none_before_the_last_is_upgraded),
    STORY(none_while_one_is_missing),
    STORY(it_is_broken_off_and_goes_on),
    STORY(who_lost_its_disk_hears_it_again),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
