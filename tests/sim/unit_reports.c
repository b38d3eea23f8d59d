/* unit_reports.c - a node does not take its own starts and stops of a unit for someone else's.
 *
 * The simulation has no systemd, so each story sends the reports of holdfast-units itself. */
#include "daemon/cib/query.h"
#include "daemon/node/base/base.h"
#include "daemon/sched/history.h"
#include "proto/attributes.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { SLOW_TOKEN_MS = 10000, STEP_MS = 100, A_WHILE_MS = 20000 };

#define WEB STORY_RESOURCE("<primitive id='r' class='systemd' type='web'/>")
#define UNIT STORY_BEGIN("false") WEB
#define ROLE(role) "<change>" META("target-role", role) "</change>"

static void say(struct cluster *cluster, bool active)
{
    daemon_step(&cluster->machines[N2],
                &(struct node_event){.type = NODE_UNIT, .unit = {"r", active, false}});
}

static struct cluster *make(struct report *report, const char *configuration)
{
    struct cluster *cluster = cluster_new(&(struct cluster_options){.nodes = 2,
                                                                    .locks = true,
                                                                    .token_ms = SLOW_TOKEN_MS,
                                                                    .print = report->print,
                                                                    .configuration = configuration});

    expect_settled(report, cluster);
    one_resource_place(report, cluster, N2);
    say(cluster, true);
    return cluster;
}

static bool reports_outage(struct cluster *cluster)
{
    for (int ms = 0; ms < A_WHILE_MS; ms += STEP_MS) {
        cluster_elapse(cluster, STEP_MS);
        if (problems_any(daemon_node(&cluster->machines[N2]), NODE_INACTIVE_TROUBLE))
            return true;
    }
    return false;
}

static void a_stop_by_hand_is_an_outage(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "</change>");

    say(cluster, false);
    expect(report, reports_outage(cluster), "the node reports it");
    cluster_free(cluster);
}

/* The history cannot show the stop until corosync has formed a new membership. */
static void a_stop_after_a_lost_lock_is_none(struct report *report)
{
    struct cluster *cluster = make(report, UNIT META("requires", "lease") "</change>");

    one_resource_cut(cluster, N2);
    for (int ms = 0; ms < A_WHILE_MS && cluster_where(cluster, "r") == N2; ms += STEP_MS)
        cluster_elapse(cluster, STEP_MS);
    expect(report, cluster_where(cluster, "r") != N2, "the node stops the unit");
    say(cluster, false);
    expect(report, !reports_outage(cluster), "the node blames nobody else");
    cluster_free(cluster);
}

static void only_a_new_report_shows_a_stray(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "</change>");
    unsigned stops = cluster_count(cluster, "stop");
    uint64_t generation = node_units(daemon_node(&cluster->machines[N2])).generation;

    expect_done(report, cluster, N1, ROLE("Stopped"));
    cluster_elapse(cluster, A_WHILE_MS);
    expect(report, cluster_count(cluster, "stop") == stops + 1, "the old report causes no second stop");
    expect(report, node_units(daemon_node(&cluster->machines[N2])).generation == generation + 1,
           "the node asks again, once");
    say(cluster, true);
    cluster_elapse(cluster, A_WHILE_MS);
    expect(report, cluster_count(cluster, "stop") == stops + 2, "a new report does");
    say(cluster, true);
    cluster_elapse(cluster, A_WHILE_MS);
    expect(report, cluster_count(cluster, "stop") == stops + 3, "so does a start right after that stop");
    cluster_free(cluster);
}

static void a_problem_that_ends_before_its_delivery_is_withdrawn(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "</change>");
    struct node *node = (struct node *)daemon_node(&cluster->machines[N2]);

    world_hold_deliveries(cluster->world, N2, 2000);
    problems_set(node, "test", "brief");
    say(cluster, true);
    problems_set(node, "test", NULL);
    say(cluster, true);
    cluster_elapse(cluster, A_WHILE_MS);
    expect(report, cib_transient(cib_node_state(node_cib(node), "n2"), NODE_TROUBLE_ATTRIBUTE "test") == NULL,
           "the CIB does not keep it");
    cluster_free(cluster);
}

static void a_stray_that_keeps_returning_is_reported(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "</change>");
    struct machine *machine = &cluster->machines[N2];

    expect_done(report, cluster, N1, ROLE("Stopped"));
    cluster_elapse(cluster, A_WHILE_MS);
    for (int round = 1; round <= 3; round++) {
        say(cluster, false);
        say(cluster, true);
        cluster_elapse(cluster, A_WHILE_MS / 2);
        expect(report, problems_any(daemon_node(machine), NODE_RETURNING_TROUBLE) == (round == 3),
               "the node reports the third start");
    }
    say(cluster, false);
    cluster_elapse(cluster, A_WHILE_MS * 2);
    expect(report, !problems_any(daemon_node(machine), NODE_RETURNING_TROUBLE), "the report ends by itself");
    cluster_free(cluster);
}

static void a_joining_node_that_stops_a_stray_leaves_the_owner_alone(struct report *report)
{
    static const unsigned side[] = {0, 1};
    struct cluster *cluster = make(report, UNIT "</change>");
    unsigned starts = cluster_count(cluster, "start");

    expect_done(report, cluster, N2, "<cleanup refresh='true'/>");
    expect_settled(report, cluster);
    cluster_cut(cluster, side);
    cluster_favour(cluster, N2);
    cluster_elapse(cluster, 3 * A_WHILE_MS);
    service_get(&cluster->machines[N1], "r")->state = SERVICE_STARTED;
    cluster_slow(cluster, N1, "r", "stop", A_WHILE_MS - 1000);
    cluster_runner(cluster, N1);
    cluster_elapse(cluster, 1000);
    cluster_heal(cluster);
    cluster_elapse(cluster, 3 * A_WHILE_MS);
    expect(report, cluster_where(cluster, "r") == N2, "only the owner runs the unit");
    expect(report, cluster_count(cluster, "start") == starts, "it was not restarted");
    cluster_free(cluster);
}

static void expect_parked_at_once(struct report *report, struct cluster *cluster)
{
    expect_done(report, cluster, N1, "<change>" PROPERTY("maintenance-mode", "true") "</change>");
    cluster_elapse(cluster, A_WHILE_MS);
    service_get(&cluster->machines[N1], "r")->state = SERVICE_STARTED;
    daemon_step(&cluster->machines[N1], &(struct node_event){.type = NODE_UNIT, .unit = {"r", true, false}});
    cluster_elapse(cluster, 500);
    expect(report, cib_node_attribute(cib_node(cluster_cib(cluster, N2), "n1"), HISTORY_PARKED) != NULL,
           "n2 knows that the unit is parked on n1");
}

static void expect_parked_while_active(struct report *report, struct cluster *cluster)
{
    expect_parked_at_once(report, cluster);
    service_get(&cluster->machines[N1], "r")->state = SERVICE_STOPPED;
    daemon_step(&cluster->machines[N1], &(struct node_event){.type = NODE_UNIT, .unit = {"r", false, false}});
    cluster_elapse(cluster, A_WHILE_MS);
    expect(report, cib_node_attribute(cib_node(cluster_cib(cluster, N2), "n1"), HISTORY_PARKED) == NULL,
           "the record ends with the unit");
    cluster_free(cluster);
}

static void a_unit_that_is_moved_by_hand_is_parked_at_once(struct report *report)
{
    expect_parked_while_active(report, make(report, UNIT "</change>"));
}

static void it_is_parked_under_fencing_by_watchdog_too(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.watchdog_ms = WATCHDOG_MS,
                                         .configuration = WATCHDOG_FENCING WEB "</change>"});

    one_resource_place(report, cluster, N2);
    expect_parked_while_active(report, cluster);
}

static void a_unit_is_parked_while_its_probe_waits_for_the_start(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "</change>");

    expect_done(report, cluster, N1, ROLE("Stopped"));
    expect_settled(report, cluster);
    say(cluster, false);
    cluster_slow(cluster, N1, "r", "monitor", A_WHILE_MS / 2);
    expect_parked_at_once(report, cluster);
    cluster_free(cluster);
}

static void an_expired_maintenance_protects_no_stray(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "</change>");

    expect_done(report, cluster, N1,
                "<change><create into='r'><meta_attributes id='m'><rule id='m-rule' score='INFINITY'>"
                "<date_expression id='m-end' operation='lt' end='1970-01-02 00:00:00Z'/></rule>"
                "<nvpair id='m-on' name='maintenance' value='on'/></meta_attributes></create></change>");
    service_get(&cluster->machines[N1], "r")->state = SERVICE_STARTED;
    daemon_step(&cluster->machines[N1], &(struct node_event){.type = NODE_UNIT, .unit = {"r", true, false}});
    cluster_elapse(cluster, 3000);
    expect(report, service_get(&cluster->machines[N1], "r")->state == SERVICE_STOPPED, "n1 stops the unit");
    cluster_free(cluster);
}

static void a_second_exit_is_reported_at_once(struct report *report)
{
    struct cluster *cluster = make(report, UNIT "<create into='r'><operations><op id='m' name='monitor' "
                                                "interval='10s'/></operations></create></change>");

    service_get(&cluster->machines[N2], "r")->state = SERVICE_STOPPED;
    cluster_elapse(cluster, A_WHILE_MS);
    expect(report, cluster_where(cluster, "r") == N2, "the cluster has restarted the unit");
    say(cluster, true);
    say(cluster, false);
    cluster_elapse(cluster, 500);
    expect(report, problems_any(daemon_node(&cluster->machines[N2]), NODE_INACTIVE_TROUBLE),
           "the node reports it");
    cluster_free(cluster);
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {STORY(a_stop_by_hand_is_an_outage),
                                           STORY(a_stop_after_a_lost_lock_is_none),
                                           STORY(only_a_new_report_shows_a_stray),
                                           STORY(a_problem_that_ends_before_its_delivery_is_withdrawn),
                                           STORY(a_stray_that_keeps_returning_is_reported),
                                           STORY(a_joining_node_that_stops_a_stray_leaves_the_owner_alone),
                                           STORY(a_unit_that_is_moved_by_hand_is_parked_at_once),
                                           STORY(it_is_parked_under_fencing_by_watchdog_too),
                                           STORY(a_unit_is_parked_while_its_probe_waits_for_the_start),
                                           STORY(an_expired_maintenance_protects_no_stray),
                                           STORY(a_second_exit_is_reported_at_once),
                                           {NULL, NULL}};

    return story_main(stories, argc, argv);
}
