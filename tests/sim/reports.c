/* reports.c - checks what status says while a resource recovers. */
#include <string.h>

#include "tests/sim/one_resource.h"

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"
#include "status/failover.h"
#include "status/report.h"
#include "tests/sim/machine.h"

enum { LOOK_MS = 20, OPERATION_MS = 1000 };

static enum verdict verdict_on(struct cluster *cluster, unsigned node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(status_report_freep)
    struct status_report *report = daemon_status(&cluster->machines[node], &reply);

    return report->verdict;
}

/* Sends the request, and returns for how long n2 then says "down". */
static int64_t time_down_after(struct report *report, struct cluster *cluster, const char *request)
{
    int64_t down = 0;

    expect_done(report, cluster, N1, request);
    for (int64_t ms = 0; ms < 4 * OPERATION_MS; ms += LOOK_MS) {
        down += verdict_on(cluster, N2) == VERDICT_DOWN ? LOOK_MS : 0;
        cluster_elapse(cluster, LOOK_MS);
    }
    expect(report, cluster_where(cluster, "r") == N1 && verdict_on(cluster, N2) != VERDICT_DOWN, "r runs");
    return down;
}

static struct cluster *make_failed(struct report *report, const char *configuration)
{
    struct cluster *cluster =
        one_resource_cluster(report, (struct cluster_options){.configuration = configuration});

    one_resource_place(report, cluster, N1);
    cluster_break(cluster, N1, "r");
    cluster_elapse(cluster, 10000);
    cluster_slow(cluster, N1, "r", "monitor", OPERATION_MS);
    return cluster;
}

static void a_cleanup_does_not_end_an_outage(struct report *report)
{
    struct cluster *cluster =
        make_failed(report, STORY_BEGIN("false") R_WITH("on-fail='stop'", "20s") "</change>");

    expect(report, verdict_on(cluster, N2) == VERDICT_DOWN, "r is down");
    expect(report, time_down_after(report, cluster, "<cleanup resource='r'/>") > OPERATION_MS / 2,
           "r is down during its probe");
    expect(report, time_down_after(report, cluster, "<cleanup resource='r' refresh='true'/>") == 0,
           "a refresh after that is no outage");
    cluster_break(cluster, N1, "r");
    cluster_elapse(cluster, 10000);
    cluster_slow(cluster, N1, "r", "start", OPERATION_MS);
    expect(report, time_down_after(report, cluster, "<cleanup resource='r'/>") > OPERATION_MS / 2,
           "r is down during its start");
    cluster_free(cluster);
}

static void a_cleanup_after_a_recovery_is_no_outage(struct report *report)
{
    struct cluster *cluster = make_failed(report, STORY_BEGIN("false") R("20s") "</change>");

    expect(report, time_down_after(report, cluster, "<cleanup resource='r'/>") == 0, "r is never down");
    cluster_free(cluster);
}

static void a_move_after_a_recovery_is_no_outage(struct report *report)
{
    struct cluster *cluster = make_failed(report, STORY_BEGIN("false") R("20s") "</change>");
    bool was_down = false;

    cluster_slow(cluster, N1, "r", "stop", OPERATION_MS);
    cluster_slow(cluster, N2, "r", "start", OPERATION_MS);
    expect_done(report, cluster, N1, "<attribute node='n1' name='standby' value='on' lifetime='forever'/>");
    for (int64_t ms = 0; ms < 4 * (int64_t)OPERATION_MS; ms += LOOK_MS) {
        was_down = was_down || verdict_on(cluster, N2) == VERDICT_DOWN;
        cluster_elapse(cluster, LOOK_MS);
    }
    expect(report, cluster_where(cluster, "r") == N2 && !was_down, "r moves, and is never called down");
    cluster_free(cluster);
}

static void a_node_that_returns_has_forgotten_the_cleanup(struct report *report)
{
    struct cluster *cluster =
        make_failed(report, STORY_BEGIN("false") R_WITH("on-fail='stop'", "20s") "</change>");
    static const unsigned sides[WORLD_NODES] = {0, 1};

    expect_done(report, cluster, N1, "<cleanup resource='r'/>");
    cluster_elapse(cluster, OPERATION_MS / 2);
    cluster_cut(cluster, sides);
    cluster_favour(cluster, N2);
    cluster_elapse(cluster, 40000);
    expect(report, cluster_where(cluster, "r") == N2, "r serves again");
    expect_done(report, cluster, N2, "<change><delete id='r-on'/></change>");
    cluster_slow(cluster, N1, "r", "monitor", 0);
    cluster_heal(cluster);
    cluster_elapse(cluster, 5000);
    expect(report, cib_transient(cib_node_state(cluster_cib(cluster, N2), "n1"), HISTORY_CLEARED "r") == NULL,
           "the next outage will not be blamed on the cleanup");
    cluster_free(cluster);
}

static bool explain_says(struct cluster *cluster, unsigned node, const char *text)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(status_report_freep)
    struct status_report *report = daemon_status(&cluster->machines[node], &reply);
    int count = 0;
    HF_CLEANUP(hf_freep) struct sched_reason *reasons = sched_explain(report->plan, "r", NULL, &count);

    return count > 0 && strstr(reasons[0].cause, text) != NULL;
}

/* n1 keeps renewing its locks while it stops r. */
static void expect_wait(struct report *report, const char *configuration, const char *words)
{
    struct cluster *cluster =
        one_resource_cluster(report, (struct cluster_options){.nodes = 3, .configuration = configuration});

    one_resource_place(report, cluster, N1);
    cluster_slow(cluster, N1, "r", "stop", 15000);
    world_hang_corosync(cluster->world, N1, true);
    cluster_elapse(cluster, 15000);
    for (unsigned node = N2; node <= N3; node++) {
        expect(report, one_resource_status_says(cluster, node, words), "status says what r waits for");
        expect(report, explain_says(cluster, node, words), "so does explain");
    }
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, cluster_where(cluster, "r") > N1, "another node takes over");
    cluster_free(cluster);
}

static void a_gated_resource_waits_for_its_lock(struct report *report)
{
    expect_wait(report,
                STORY_BEGIN("false") R("20s") META("requires", "lease") META("gated", "true") "</change>",
                "the lock of r, which n1 still holds");
}

static void another_resource_waits_for_the_node_lease(struct report *report)
{
    expect_wait(report, STORY_BEGIN("false") R("20s") "</change>", " s after its last renewal, or later");
}

static void the_new_owner_is_not_said_to_be_stopping(struct report *report)
{
    const char *gated =
        STORY_BEGIN("false") R("50s") META("requires", "lease") META("gated", "true") "</change>";
    struct cluster *cluster = one_resource_cluster(report, (struct cluster_options){.configuration = gated});
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct status_report *status;

    one_resource_place(report, cluster, N2);
    cluster_slow(cluster, N2, "r", "stop", 45000);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 10000);
    cluster_heal(cluster);
    cluster_elapse(cluster, 10000);
    status = daemon_status(&cluster->machines[N1], &reply);
    expect(report, cluster_runs_with(cluster, N2, "r") != NULL, "n2 is still stopping r");
    expect(report, strcmp(status->model->resources[0].node, "n1") == 0, "status shows r on n1");
    expect(report, status->model->resources[0].pending == NULL, "without a pending stop");
    status_report_freep(&status);
    cluster_free(cluster);
}

static void a_failure_hurries_the_earlier_monitors_of_its_group(struct report *report)
{
    const char *group = STORY_BEGIN("false") STORY_RESOURCE(
        "<group id='g'><primitive id='fs' class='ocf' provider='heartbeat' type='Dummy'><operations>"
        "<op id='fs-monitor' name='monitor' interval='1h'/></operations></primitive>"
        "<primitive id='r' class='ocf' provider='heartbeat' type='Dummy'><operations>"
        "<op id='r-monitor' name='monitor' interval='2s'/></operations></primitive></group>") "</change>";
    struct cluster *cluster = one_resource_cluster(report, (struct cluster_options){.configuration = group});

    one_resource_place(report, cluster, N1);
    cluster_break(cluster, N1, "fs");
    cluster_break(cluster, N1, "r");
    cluster_elapse(cluster, 5000);
    expect(report, cluster_where(cluster, "fs") == N1 && one_resource_status_says(cluster, N1, "fs: monitor"),
           "fs was recovered too");
    cluster_free(cluster);
}

/* Compares the forecast with what the loss of n2 really does. */
static void expect_failover_by_watchdog(struct report *report, struct cluster *cluster)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct status_report *status;
    struct failover_context *context;

    cluster_elapse(cluster, 10000);
    status = daemon_status(&cluster->machines[N1], &reply);
    context = failover_context_new(status);
    expect(report, !status->model->resources[0].managed, "the cluster does not act on r");
    expect(report,
           failover_estimate(context, &status->model->resources[0], &status->model->nodes[N2]).wait ==
               FAILOVER_WATCHDOG,
           "status predicts a failover");
    failover_context_free(context);
    status_report_freep(&status);
    one_resource_cut(cluster, N2);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static struct cluster *make_self_fencing(struct report *report)
{
    const char *configuration = WATCHDOG_FENCING R_WITH("on-fail='block'", "20s") "</change>";
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = configuration, .watchdog_ms = WATCHDOG_MS});

    one_resource_place(report, cluster, N2);
    return cluster;
}

static void fencing_ends_a_block(struct report *report)
{
    struct cluster *cluster = make_self_fencing(report);

    cluster_break(cluster, N2, "r");
    expect_failover_by_watchdog(report, cluster);
}

static void fencing_frees_a_node_in_maintenance(struct report *report)
{
    struct cluster *cluster = make_self_fencing(report);

    expect_done(report, cluster, N1,
                "<attribute node='n2' name='maintenance' value='on' lifetime='forever'/>");
    expect_done(report, cluster, N1,
                "<change>" STORY_RESOURCE(
                    "<primitive id='managed' class='ocf' provider='heartbeat' type='Dummy'/>") "</change>");
    expect_failover_by_watchdog(report, cluster);
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {
        STORY(a_cleanup_does_not_end_an_outage),
        STORY(a_cleanup_after_a_recovery_is_no_outage),
        STORY(a_move_after_a_recovery_is_no_outage),
        STORY(a_node_that_returns_has_forgotten_the_cleanup),
        STORY(a_gated_resource_waits_for_its_lock),
        STORY(another_resource_waits_for_the_node_lease),
        STORY(the_new_owner_is_not_said_to_be_stopping),
        STORY(fencing_ends_a_block),
        STORY(fencing_frees_a_node_in_maintenance),
        STORY(a_failure_hurries_the_earlier_monitors_of_its_group),
        {NULL, NULL},
    };

    return story_main(stories, argc, argv);
}
