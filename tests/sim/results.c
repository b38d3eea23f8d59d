/* results.c - an agent's result reaches the coordinator, whatever happens on the way. */
#include "tests/sim/story.h"

#include <stdio.h>

static const char *const exclusive[] = {"r1", "r2", NULL};

static const char configuration[] = STORY_BEGIN("false") STORY_RESOURCE(STORY_PRIMITIVE("r1"))
    STORY_RESOURCE(STORY_PRIMITIVE("r2")) "</change>";

static struct cluster *make(const struct report *report, unsigned nodes, uint64_t seed)
{
    struct cluster_options options = {.nodes = nodes,
                                      .seed = seed,
                                      .configuration = configuration,
                                      .resources = exclusive,
                                      .print = report->print};

    return cluster_new(&options);
}

/* A member that is silent during a membership change blocks all messages for several seconds. */
static void a_result_waits_for_the_group(struct report *report)
{
    for (uint64_t seed = 1; seed <= 5; seed++) {
        struct cluster *cluster = make(report, 4, seed);
        unsigned where;

        expect_settled(report, cluster);
        where = (unsigned)cluster_where(cluster, "r1");
        world_freeze(cluster_world(cluster), where == 3 ? 2 : 3);
        cluster_crash(cluster, where == 1 ? 0 : 1, 300);
        cluster_elapse(cluster, 20);
        cluster_break(cluster, where, "r1");
        cluster_elapse(cluster, 8000);
        expect(report, cluster_where(cluster, "r1") >= 0, "what failed meanwhile runs again");
        world_thaw(cluster_world(cluster), where == 3 ? 2 : 3);
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

/* An operation that dies with the runner is not a resource failure.  The resource is probed, and the stop or
 * start is repeated. */
static void what_a_runner_takes_along_is_done_again(struct report *report)
{
    static const char *const operations[] = {"stop", "start"};
    char request[80];

    for (uint64_t seed = 10; seed < 26; seed++) {
        struct cluster *cluster = make(report, 2, seed);
        const char *operation = operations[seed % 2];
        unsigned from, to;

        expect_settled(report, cluster);
        from = (unsigned)cluster_where(cluster, "r1");
        to = 1 - from;
        cluster_slow(cluster, seed % 2 == 0 ? from : to, "r1", operation, 1000);
        snprintf(request, sizeof(request),
                 "<attribute node='n%u' name='standby' value='on' lifetime='forever'/>", from + 1);
        expect_done(report, cluster, to, request);
        cluster_elapse(cluster, 200 + (int64_t)(seed % 8) * 50);
        cluster_runner(cluster, seed % 2 == 0 ? from : to);
        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "r1") == (int)to, "it runs where it is to run");
        cluster_free(cluster);
    }
}

/* Without the meta-data, a start would be recorded as not reloadable, and all its parameters as secret. */
static void a_start_waits_for_slow_metadata(struct report *report)
{
    static const char question[] = "meta-data of ocf:heartbeat:Slow";
    static const char change[] = "<change><create into='resources'>"
                                 "<primitive id='r3' class='ocf' provider='heartbeat' type='Slow'/>"
                                 "</create></change>";

    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct cluster *cluster = make(report, 2, seed);
        bool runner_dies = seed % 2 == 0;

        expect_settled(report, cluster);
        cluster_slow(cluster, 0, question, "meta-data", 3000);
        cluster_slow(cluster, 1, question, "meta-data", 3000);
        expect_done(report, cluster, 0, change);
        cluster_elapse(cluster, 1500);
        expect(report, cluster_where(cluster, "r3") == -1, "it does not start before the agent has answered");
        if (runner_dies)
            cluster_runner(cluster, 0);
        cluster_elapse(cluster, 5000);
        expect(report, cluster_where(cluster, "r3") >= 0, "it starts afterwards");
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(a_start_waits_for_slow_metadata),
    STORY(what_a_runner_takes_along_is_done_again),
    STORY(a_result_waits_for_the_group),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
