/* twins.c - two resources that control the same thing do not overlap when one change swaps them. */
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { STOP_MS = 8000, WATCH_MS = 60000, LOOK_MS = 20, ALWAYS = 100 };

#define DISK(id, node, directory)                                                                            \
    "<create into='resources'><primitive id='" id "' class='ocf' provider='heartbeat' type='Filesystem'>"    \
    "<instance_attributes id='" id "-params'><nvpair id='" id "-device' name='device' value='/dev/sdb'/>"    \
    "<nvpair id='" id "-directory' name='directory' value='" directory "'/></instance_attributes>"           \
    "<meta_attributes id='" id "-meta'><nvpair id='" id "-role' name='target-role' value='Started'/>"        \
    "</meta_attributes></primitive></create>"                                                                \
    "<create into='constraints'><rsc_location id='" id "-at' rsc='" id "' node='" node                       \
    "' score='100'/></create>"
#define ROLE(id, role) "<set id='" id "-role'><attr name='value' value='" role "'/></set>"

#define DISABLE "<change>" ROLE("new", "Stopped") ROLE("old", "Started") "</change>"
#define DELETE "<change><delete id='new-at'/><delete id='new'/>" ROLE("old", "Started") "</change>"

/* "old" has run on N1 and is disabled.  "new" runs on N2, and is slow to stop. */
static struct cluster *make(struct report *report)
{
    struct cluster *cluster = cluster_new(
        &(struct cluster_options){.nodes = 2,
                                  .seed = 1,
                                  .configuration = STORY_BEGIN("false") DISK("old", "n1", "/srv") "</change>",
                                  .locks = true,
                                  .token_ms = TOKEN_MS,
                                  .print = report->print});

    expect_settled(report, cluster);
    expect_done(report, cluster, N1, "<change>" ROLE("old", "Stopped") "</change>");
    expect_settled(report, cluster);
    expect_done(report, cluster, N1, "<change>" DISK("new", "n2", "/data") "</change>");
    expect_settled(report, cluster);
    expect(report, cluster_where(cluster, "new") == N2, "the new resource runs");
    cluster_slow(cluster, N2, "new", "stop", STOP_MS);
    return cluster;
}

static void expect_no_overlap(struct report *report, struct cluster *cluster)
{
    for (int ms = 0; ms < WATCH_MS && !report->bad; ms += LOOK_MS) {
        expect(report, cluster_where(cluster, "old") == -1 || cluster_where(cluster, "new") == -1,
               "the two resources do not run together");
        cluster_elapse(cluster, LOOK_MS);
    }
}

static void swap(struct report *report, const char *change, unsigned stop_percent)
{
    struct cluster *cluster = make(report);

    cluster->machines[N2].ailments.stop_percent = stop_percent;
    expect_done(report, cluster, N1, change);
    expect_no_overlap(report, cluster);
    if (stop_percent > 0) {
        expect(report, one_resource_status_says(cluster, N1, "has not stopped on n2"),
               "status gives the cause");
        cluster->machines[N2].ailments.stop_percent = 0;
        expect_done(report, cluster, N2, "<cleanup/>");
        expect_no_overlap(report, cluster);
    }
    expect(report, cluster_where(cluster, "old") == N1, "the old resource runs again");
    cluster_free(cluster);
}

static void a_start_waits_for_a_disabled_twin(struct report *report)
{
    swap(report, DISABLE, 0);
}

static void a_start_waits_for_a_deleted_twin(struct report *report)
{
    swap(report, DELETE, 0);
}

static void the_failed_stop_of_a_disabled_twin_blocks_it(struct report *report)
{
    swap(report, DISABLE, ALWAYS);
}

static void the_failed_stop_of_a_deleted_twin_blocks_it(struct report *report)
{
    swap(report, DELETE, ALWAYS);
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {
        STORY(a_start_waits_for_a_disabled_twin),
        STORY(a_start_waits_for_a_deleted_twin),
        STORY(the_failed_stop_of_a_disabled_twin_blocks_it),
        STORY(the_failed_stop_of_a_deleted_twin_blocks_it),
        {NULL, NULL},
    };

    return story_main(stories, argc, argv);
}
