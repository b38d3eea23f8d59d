/* selffence.c - fencing by stonith-watchdog-timeout: a node counts as fenced only if it runs nothing. */
#include "tests/sim/story.h"

#include <string.h>

#include "lib/xml.h"

enum { N1, N2, WATCHDOG_MS = 2000, LONG_MS = 60000 };

/* n2 keeps the resource without quorum, so only a reset stops it. */
#define CONFIGURATION(timeout)                                                                               \
    STORY_BEGIN("true")                                                                                      \
    "<create into='crm_config'><cluster_property_set id='watchdog'>"                                         \
    "<nvpair id='w1' name='have-watchdog' value='true'/>"                                                    \
    "<nvpair id='w2' name='no-quorum-policy' value='freeze'/>"                                               \
    "<nvpair id='w3' name='stonith-watchdog-timeout' value='" timeout "'/></cluster_property_set></create>"  \
    "<create into='resources'><primitive id='r' class='ocf' provider='heartbeat' type='Dummy'/></create>"    \
    "<create into='constraints'><rsc_location id='here' rsc='r' node='n2' score='1000'/></create></change>"

static struct cluster *make(struct report *report, const char *configuration, uint32_t watchdog_ms)
{
    static const char *const exclusive[] = {"r", NULL};
    struct cluster_options options = {
        .nodes = 2,
        .seed = 1,
        .configuration = configuration,
        .resources = exclusive,
        .always = true,
        .locks = true,
        .watchdog_ms = watchdog_ms,
        .print = report->print,
    };
    struct cluster *cluster = cluster_new(&options);

    expect_settled(report, cluster);
    expect(report, cluster_where(cluster, "r") == N2, "n2 runs it");
    return cluster;
}

static void cut_off_n2(struct cluster *cluster)
{
    const unsigned side[WORLD_NODES] = {[N2] = 1};

    cluster_cut(cluster, side);
    cluster_favour(cluster, N1);
}

static bool history_has(const struct cluster *cluster, const char *text)
{
    HF_CLEANUP(hf_freep) char *cib = hf_xml_text(cluster_cib(cluster, N1), false);

    return strstr(cib, text) != NULL;
}

static void expect_end(struct report *report, struct cluster *cluster, unsigned resets, int where)
{
    cluster_elapse(cluster, LONG_MS);
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    expect(report, cluster_resets(cluster) == resets, resets > 0 ? "n2 was reset" : "no machine was reset");
    expect(report, cluster_where(cluster, "r") == where, where == N1 ? "n1 runs it" : "n2 runs it");
    cluster_free(cluster);
}

static void a_node_that_is_cut_off_resets_itself(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    cut_off_n2(cluster);
    expect_end(report, cluster, 1, N1);
}

/* As for an upgrade. */
static void a_node_that_leaves_in_maintenance_is_not_reset(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    expect_done(report, cluster, N1,
                "<attribute node='n2' name='maintenance' value='on' lifetime='forever'/>");
    expect_settled(report, cluster);
    cluster_request(cluster, N2, "<shutdown/>", 5000);
    cluster_elapse(cluster, 5000);
    expect(report, cluster_exits(cluster) == 1, "its daemon has left");
    expect_end(report, cluster, 0, N2);
}

static void a_new_daemon_does_not_call_the_reset_off(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    cluster_crash(cluster, N2, 200);
    cut_off_n2(cluster);
    expect_end(report, cluster, 1, N1);
}

static void a_daemon_may_restart(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    cluster_crash(cluster, N2, 200);
    expect_end(report, cluster, 0, N2);
}

static void the_survivor_is_not_reset(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    cluster_power_off(cluster, N1);
    expect_end(report, cluster, 0, N2);
}

static void a_timeout_that_is_too_short_is_stretched(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("1s"), 10 * WATCHDOG_MS);

    cut_off_n2(cluster);
    expect_end(report, cluster, 1, N1);
}

static void a_node_without_a_watchdog_is_not_taken_for_fenced(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), 0);

    cut_off_n2(cluster);
    cluster_elapse(cluster, LONG_MS);
    expect(report, history_has(cluster, "the node has none"), "the history says why");
    expect_end(report, cluster, 0, N2);
}

static void a_node_that_is_back_in_time_is_not_taken_for_fenced(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), 10 * WATCHDOG_MS);

    cut_off_n2(cluster);
    cluster_elapse(cluster, 8000);
    cluster_heal(cluster);
    cluster_elapse(cluster, LONG_MS);
    expect(report, !history_has(cluster, "state=\"success\""), "the history has no success");
    expect_end(report, cluster, 0, N2);
}

static void a_member_whose_stop_fails_is_told_to_reset_itself(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    cluster_failures(cluster, 0, 100);
    expect_done(report, cluster, N1,
                "<change><create into='constraints'><rsc_location id='away' rsc='r' node='n1' score='2000'/>"
                "</create></change>");
    expect_end(report, cluster, 1, N1);
}

/* The coordinator notices the loss, and its own request waits behind the operator's. */
static void a_node_that_boots_quickly_is_reset_once(struct report *report)
{
    struct cluster *cluster = make(report, CONFIGURATION("20s"), WATCHDOG_MS);

    cluster_request(cluster, N1, "<fence node='n2' action='off'/>", 1);
    cluster_elapse(cluster, 12000);
    cluster_power_on(cluster, N2);
    expect_end(report, cluster, 1, N2);
}

static const struct story stories[] = {
    STORY(a_node_that_is_cut_off_resets_itself),
    STORY(a_new_daemon_does_not_call_the_reset_off),
    STORY(a_node_that_leaves_in_maintenance_is_not_reset),
    STORY(a_daemon_may_restart),
    STORY(the_survivor_is_not_reset),
    STORY(a_timeout_that_is_too_short_is_stretched),
    STORY(a_node_without_a_watchdog_is_not_taken_for_fenced),
    STORY(a_node_that_is_back_in_time_is_not_taken_for_fenced),
    STORY(a_member_whose_stop_fails_is_told_to_reset_itself),
    STORY(a_node_that_boots_quickly_is_reset_once),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
