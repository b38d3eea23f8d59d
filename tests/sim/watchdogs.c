/* watchdogs.c - the other nodes rely on a node's watchdog only while it is armed.
 *
 * In these stories a stop takes longer than the watchdog's time, so a false claim makes r run twice. */
#include "tests/sim/one_resource.h"

#include "tests/sim/machine.h"

enum { SLOW_STOP_MS = 50000 };

#define UNFENCED STORY_BEGIN("false") "</change>"
#define FENCED WATCHDOG_FENCING "</change>"

static struct cluster *make(struct report *report, const char *configuration)
{
    return one_resource_cluster(
        report, (struct cluster_options){.configuration = configuration, .watchdog_ms = WATCHDOG_MS});
}

static void create_on(struct report *report, struct cluster *cluster, unsigned node)
{
    HF_CLEANUP(hf_freep)
    char *request = hf_asprintf(
        "<change>" R("60s") "<create into='constraints'>"
                            "<rsc_location id='r-on' rsc='r' node='n%u' score='100'/></create></change>",
        node + 1);

    expect_done(report, cluster, N1, request);
    cluster_elapse(cluster, 10000);
    cluster_slow(cluster, node, "r", "stop", SLOW_STOP_MS);
}

static void expect_reset(struct report *report, struct cluster *cluster)
{
    one_resource_expect(report, cluster, N1);
    expect(report, cluster_resets(cluster) == 1, "n2 was reset");
    cluster_free(cluster);
}

static void a_new_daemon_without_quorum_leaves_it_armed(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED);

    create_on(report, cluster, N2);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 1000);
    cluster_crash(cluster, N2, 200);
    expect_reset(report, cluster);
}

/* The new runner has no history. */
static void so_does_a_new_daemon_with_a_new_runner(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED);

    create_on(report, cluster, N2);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 1000);
    cluster_kill(cluster, N2, 200);
    expect_reset(report, cluster);
}

static void restarts_with_quorum_reset_nothing(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED);

    create_on(report, cluster, N2);
    cluster_crash(cluster, N2, 200);
    one_resource_expect(report, cluster, N2);
    cluster_kill(cluster, N2, 200);
    one_resource_expect(report, cluster, N2);
    expect(report, cluster_resets(cluster) == 0, "no machine was reset");
    cluster_free(cluster);
}

/* Its start record says that r may run, but the watchdog was never armed in this boot. */
static void a_node_that_boots_without_quorum_is_not_reset(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED);

    create_on(report, cluster, N2);
    cluster_power_off(cluster, N2);
    one_resource_cut(cluster, N2);
    cluster_power_on(cluster, N2);
    cluster_slow(cluster, N2, "r", "monitor", 15000);
    one_resource_expect(report, cluster, N1);
    expect(report, cluster_resets(cluster) == 0, "no machine was reset");
    cluster_free(cluster);
}

static void nothing_starts_while_the_guard_hangs(struct report *report)
{
    static const char *const configurations[] = {UNFENCED, FENCED};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = make(report, configurations[i]);
        unsigned hung = 1 - cluster_decider(cluster);

        cluster_stop_guard(cluster, hung, true);
        cluster_elapse(cluster, 2000);
        create_on(report, cluster, hung);
        expect(report, cluster_where(cluster, "r") == (int)(1 - hung), "r has started on the other node");
        expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
        cluster_free(cluster);
    }
}

static void a_missing_device_is_reported_and_not_relied_on(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED);

    cluster->machines[N2].lacks_watchdog = true;
    create_on(report, cluster, N2);
    expect(report, cluster_where(cluster, "r") == N2, "r runs without the watchdog");
    expect(report, one_resource_status_says(cluster, N1, "the watchdog does not protect"),
           "status reports it");
    one_resource_cut(cluster, N2);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void a_missing_device_fences_nothing(struct report *report)
{
    struct cluster *cluster = make(report, FENCED);

    cluster->machines[N2].lacks_watchdog = true;
    create_on(report, cluster, N2);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    expect(report, cluster_where(cluster, "r") == -1, "r waits for an operator");
    cluster_free(cluster);
}

static void the_timeout_of_the_driver_counts(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED);

    cluster->machines[N2].least_watchdog_ms = 40000;
    create_on(report, cluster, N2);
    one_resource_cut(cluster, N2);
    expect_reset(report, cluster);
}

/* With a fence device, the watchdog is idle.  The lost node does not learn that this has changed. */
static void a_later_option_does_not_arm_a_lost_node(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("true") STORY_FENCING "</change>");

    create_on(report, cluster, N2);
    cluster_break_fencing(cluster, true);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 10000);
    expect_done(report, cluster, N1,
                "<change>" PROPERTY("have-watchdog", "true")
                    PROPERTY("stonith-watchdog-timeout", "20s") "</change>");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    expect(report, cluster_where(cluster, "r") == -1, "r waits for an operator");
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(a_new_daemon_without_quorum_leaves_it_armed),
    STORY(so_does_a_new_daemon_with_a_new_runner),
    STORY(restarts_with_quorum_reset_nothing),
    STORY(a_node_that_boots_without_quorum_is_not_reset),
    STORY(nothing_starts_while_the_guard_hangs),
    STORY(a_missing_device_is_reported_and_not_relied_on),
    STORY(a_missing_device_fences_nothing),
    STORY(the_timeout_of_the_driver_counts),
    STORY(a_later_option_does_not_arm_a_lost_node),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
