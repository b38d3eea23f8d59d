/* alerts.c - tests which node reports the cluster's health, and that restarts neither lose nor repeat alerts.
 */
#include <string.h>

#include "tests/sim/machine.h"
#include "tests/sim/story.h"

enum { REPORTED_MS = 20000 };

static const char configuration[] = STORY_BEGIN("false") STORY_VIP
    "<create into='resources'><primitive id='db' class='ocf' provider='heartbeat' type='Dummy'>"
    "<operations><op id='db-m' name='monitor' interval='5s' timeout='20s'/></operations></primitive></create>"
    "<create into='alerts'><alert id='m' path='smtp'><recipient id='r' "
    "value='ops'/></alert></create></change>";

static struct cluster *make(struct report *report, uint64_t seed)
{
    static const char *const resources[] = {"db", NULL}, *const vips[] = {"vip", NULL};
    const struct cluster_options options = {.nodes = 3,
                                            .seed = seed,
                                            .configuration = configuration,
                                            .resources = resources,
                                            .vips = vips,
                                            .locks = true,
                                            .lease_ms = 1000,
                                            .print = report->print};
    struct cluster *cluster = cluster_new(&options);

    expect_settled(report, cluster);
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] ") == 0, "a new cluster sends nothing");
    return cluster;
}

static void a_failover_and_its_recovery_are_reported_once(struct report *report)
{
    struct cluster *cluster = make(report, 1);
    unsigned owner = (unsigned)cluster_promoted(cluster, "vip"), sent;

    cluster_power_off(cluster, owner);
    cluster_elapse(cluster, 3 * REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] DEGRADED") >= 1, "the loss is reported");
    sent = cluster_alerts(cluster, "] ");
    for (unsigned i = 1; i < 3; i++) {
        cluster_crash(cluster, (owner + i) % 3, 200);
        cluster_elapse(cluster, REPORTED_MS);
    }
    expect(report, cluster_alerts(cluster, "] ") == sent, "restarted daemons and new senders repeat nothing");
    cluster_power_on(cluster, owner);
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] HEALTHY") == 1, "the recovery is reported");
    cluster_free(cluster);
}

static void a_recovery_is_reported_after_all_nodes_were_off(struct report *report)
{
    struct cluster *cluster = make(report, 2);

    cluster_power_off(cluster, 0);
    cluster_power_off(cluster, 1);
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] DOWN: there is no quorum") == 1,
           "the last node reports the outage");
    cluster_power_off(cluster, 2);
    for (unsigned node = 0; node < 3; node++) {
        cluster_power_on(cluster, node);
        cluster_elapse(cluster, 500);
    }
    cluster_elapse(cluster, 2 * REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] HEALTHY") == 1, "another node reports the recovery");
    cluster_free(cluster);
}

static void each_partition_has_one_sender(struct report *report)
{
    static const unsigned side[] = {0, 1, 1};
    struct cluster *cluster = make(report, 3);

    cluster_cut(cluster, side);
    cluster_elapse(cluster, 3 * REPORTED_MS);
    expect(report, cluster_alerts(cluster, "n1: [") == 1, "the minority reports");
    expect(report, (cluster_alerts(cluster, "n2: [") > 0) != (cluster_alerts(cluster, "n3: [") > 0),
           "one node of the majority reports");
    cluster_heal(cluster);
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] HEALTHY") == 1, "the merge is reported once");
    cluster_free(cluster);
}

static void a_crash_is_reported_even_if_the_restart_is_quick(struct report *report)
{
    struct cluster *cluster = make(report, 4);

    cluster_break(cluster, (unsigned)cluster_where(cluster, "db"), "db");
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_alerts(cluster, "] HEALTHY: db failed on n") == 1, "one alert names the resource");
    cluster_free(cluster);
}

static void a_resource_that_is_created_again_has_not_moved(struct report *report)
{
    struct cluster *cluster = make(report, 5);
    unsigned owner = (unsigned)cluster_where(cluster, "db"), other = (owner + 1) % 3;

    expect_done(report, cluster, other, "<change><delete id='db'/></change>");
    cluster_elapse(cluster, REPORTED_MS);
    cluster_power_off(cluster, owner);
    cluster_elapse(cluster, 3 * REPORTED_MS);
    expect_done(report, cluster, other,
                "<change><create into='resources'>"
                "<primitive id='db' class='ocf' provider='heartbeat' type='Dummy'/></create></change>");
    cluster_elapse(cluster, 3 * REPORTED_MS);
    expect(report, cluster_where(cluster, "db") >= 0, "db runs");
    expect(report, cluster_alerts(cluster, "db moved") == 0, "no alert reports a move");
    cluster_free(cluster);
}

static void move(struct report *report, struct cluster *cluster, const char *resource, unsigned from)
{
    HF_CLEANUP(hf_freep)
    char *change = hf_asprintf("<change><create into='constraints'><rsc_location id='away' rsc='%s' "
                               "node='n%u' score='-INFINITY'/></create></change>",
                               resource, from + 1);

    expect_done(report, cluster, from, change);
}

static void a_planned_move_is_not_blamed_on_an_earlier_failure(struct report *report)
{
    struct cluster *cluster = make(report, 6);
    unsigned owner = (unsigned)cluster_where(cluster, "db");

    cluster_break(cluster, owner, "db");
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_where(cluster, "db") == (int)owner, "db has restarted in place");
    move(report, cluster, "db", owner);
    cluster_elapse(cluster, REPORTED_MS);
    expect(report, cluster_where(cluster, "db") != (int)owner, "db has moved");
    expect(report, cluster_alerts(cluster, "db moved") == 0, "no alert calls that a failover");
    cluster_free(cluster);
}

static void an_announce_step_leaves_the_outage_unknown(struct report *report)
{
    for (unsigned steps = 0; steps <= 1; steps++) {
        struct cluster *cluster = make(report, 7);
        const char *mail;

        if (steps > 0)
            expect_done(report, cluster, 0,
                        "<change><create into='vip'><instance_attributes id='steps'><nvpair id='step' "
                        "name='announce_step' value='true'/></instance_attributes></create></change>");
        cluster_elapse(cluster, REPORTED_MS);
        cluster_power_off(cluster, (unsigned)cluster_promoted(cluster, "vip"));
        cluster_elapse(cluster, REPORTED_MS);
        mail = hf_buf_text(&cluster->mailed);
        expect(report, strstr(mail, "vip moved") != NULL, "the move is reported");
        expect(report, (strstr(mail, "outage") != NULL) == (steps == 0), "with a limit if there is one");
        cluster_free(cluster);
    }
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {
        STORY(a_failover_and_its_recovery_are_reported_once),
        STORY(a_recovery_is_reported_after_all_nodes_were_off),
        STORY(each_partition_has_one_sender),
        STORY(a_crash_is_reported_even_if_the_restart_is_quick),
        STORY(a_resource_that_is_created_again_has_not_moved),
        STORY(a_planned_move_is_not_blamed_on_an_earlier_failure),
        STORY(an_announce_step_leaves_the_outage_unknown),
        {NULL, NULL},
    };

    return story_main(stories, argc, argv);
}
