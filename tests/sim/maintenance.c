/* maintenance.c - when a maintenance ends, the cluster finds out what the administrator has started. */
#include "daemon/sched/history.h"
#include <string.h>
#include <time.h>

#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { SETTLE_MS = 10000 };

#define UNFENCED(more) STORY_BEGIN("false") more "</change>"
#define N2_MAINTENANCE(value) "<attribute node='n2' name='maintenance' value='" value "' lifetime='reboot'/>"

static const struct {
    const char *begin, *end;
} kinds[] = {
    {"<change>" PROPERTY("maintenance-mode", "true") "</change>",
     "<change><delete id='maintenance-mode-set'/></change>"},
    {"<change>" META("maintenance", "true") "</change>", "<change><delete id='maintenance-set'/></change>"},
    {"<change>" META("is-managed", "false") "</change>", "<change><delete id='is-managed-set'/></change>"},
    {N2_MAINTENANCE("on"), N2_MAINTENANCE("off")},
};

static struct cluster *make(struct report *report, const char *configuration, unsigned owner)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.lease_ms = 1000, .configuration = configuration});

    one_resource_place(report, cluster, owner);
    return cluster;
}

static void change(struct report *report, struct cluster *cluster, const char *request)
{
    expect_done(report, cluster, N1, request);
    cluster_elapse(cluster, SETTLE_MS);
}

static void start_by_hand(struct cluster *cluster, unsigned node)
{
    struct service *service = service_get(&cluster->machines[node], "r");

    service->state = service->claim = SERVICE_STARTED;
}

static void a_resource_that_was_moved_by_hand_is_found(struct report *report)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        struct cluster *cluster = make(report, UNFENCED(R("20s")), N2);

        change(report, cluster, kinds[i].begin);
        cluster_break(cluster, N2, "r");
        start_by_hand(cluster, N1);
        change(report, cluster, kinds[i].end);
        one_resource_expect(report, cluster, N2);
        cluster_free(cluster);
    }
}

static void a_second_instance_is_found(struct report *report)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        struct cluster *cluster = make(report, UNFENCED(R("20s")), N1);

        change(report, cluster, kinds[i].begin);
        start_by_hand(cluster, N2);
        change(report, cluster, kinds[i].end);
        expect(report, service_find(&cluster->machines[N2], "r")->state == SERVICE_STOPPED,
               "n2 has stopped r");
        one_resource_expect(report, cluster, N1);
        cluster_free(cluster);
    }
}

static void a_node_that_has_missed_the_end_is_probed_too(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")), N1);

    change(report, cluster, kinds[0].begin);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, SETTLE_MS);
    change(report, cluster, kinds[0].end);
    cluster_heal(cluster);
    start_by_hand(cluster, N2);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void a_resource_stays_parked_while_it_is_restarted_by_hand(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")), N2);

    change(report, cluster, kinds[0].begin);
    cluster_break(cluster, N2, "r");
    change(report, cluster, "<cleanup refresh='true'/>");
    change(report, cluster, N2_MAINTENANCE("off")); /* causes a plan after the probe */
    start_by_hand(cluster, N2);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, SETTLE_MS);
    change(report, cluster, kinds[0].end);
    one_resource_expect(report, cluster, N2);
    cluster_heal(cluster);
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

/* Until n2 is lost, a rule keeps r off n1, as a colocation with a VIP would. */
static void the_same_holds_in_the_maintenance_of_a_node(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")), N2);

    change(report, cluster,
           "<change><create into='constraints'><rsc_location id='off' rsc='r' node='n1' score='-INFINITY'/>"
           "</create></change>");
    change(report, cluster, "<attribute node='n2' name='maintenance' value='on' lifetime='forever'/>");
    cluster_break(cluster, N2, "r");
    change(report, cluster, "<cleanup refresh='true'/>");
    change(report, cluster, "<attribute node='n1' name='x' value='1' lifetime='reboot'/>"); /* another plan */
    start_by_hand(cluster, N2);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, SETTLE_MS);
    change(report, cluster, "<change><delete id='off'/></change>");
    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, service_get(&cluster->machines[N1], "r")->state == SERVICE_STOPPED, "n1 does not start r");
    cluster_free(cluster);
}

static void a_timed_maintenance_that_ends_without_quorum_stops_nothing(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED(R("20s")), .watchdog_ms = WATCHDOG_MS});
    HF_CLEANUP(hf_freep) char *request = NULL;
    struct tm parts;
    char end[32];

    one_resource_place(report, cluster, N2);
    gmtime_r(&(time_t){machine_wall(&cluster->machines[N2]) + 30}, &parts);
    strftime(end, sizeof(end), "%Y-%m-%d %H:%M:%SZ", &parts);
    request =
        hf_asprintf("<change><create into='2'><instance_attributes id='timed'>"
                    "<rule id='rule' score='INFINITY'><date_expression id='end' operation='lt' end='%s'/>"
                    "</rule><nvpair id='mode' name='maintenance' value='on'/></instance_attributes>"
                    "</create></change>",
                    end);
    change(report, cluster, request);
    cluster_slow(cluster, N2, "r", "stop", 19000);
    one_resource_cut(cluster, N2);
    one_resource_expect(report, cluster, N2);
    expect(report, cluster_resets(cluster) == 0, "no machine was reset");
    cluster_heal(cluster);
    one_resource_expect(report, cluster, N2);
    cluster_power_off(cluster, N2);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void the_report_of_a_stray_ends_with_its_daemon(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")), N1);

    change(report, cluster,
           "<attribute node='n2' name='holdfast-trouble-stray-r' value='the unit runs' lifetime='reboot'/>");
    expect(report, one_resource_status_says(cluster, N1, "the unit runs"), "status has the report");
    cluster_crash(cluster, N2, 200);
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, !one_resource_status_says(cluster, N1, "the unit runs"),
           "the new daemon has withdrawn it");
    cluster_free(cluster);
}

static bool has_start_record(const struct machine *machine)
{
    for (size_t i = 0; i < machine->n_kept; i++)
        if (strcmp(machine->kept[i].resource, "r") == 0)
            return true;
    return false;
}

/* With the record, a unit that is started by hand would pass for the cluster's instance. */
static void a_probe_that_outlasts_its_daemon_ends_the_start_record(struct report *report)
{
    for (int down_ms = 200; down_ms <= 4200; down_ms += 4000) {
        struct cluster *cluster = make(report, UNFENCED(R("20s")), N2);

        change(report, cluster, kinds[0].begin);
        cluster_break(cluster, N2, "r");
        cluster_slow(cluster, N2, "r", "monitor", 3000);
        expect_done(report, cluster, N1, "<cleanup refresh='true'/>");
        cluster_elapse(cluster, 1000);
        expect(report, has_start_record(&cluster->machines[N2]), "n2 has the record during the probe");
        cluster_crash(cluster, N2, down_ms);
        cluster_elapse(cluster, SETTLE_MS);
        expect(report, !has_start_record(&cluster->machines[N2]), "the next daemon has dropped it");
        cluster_free(cluster);
    }
}

static void a_node_is_probed_before_it_leaves(struct report *report)
{
    for (size_t i = 0; i + 1 < HF_ARRAY_LENGTH(kinds); i++) {
        struct cluster *cluster = make(report, UNFENCED(R("20s")), N1);

        change(report, cluster, kinds[i].begin);
        cluster_break(cluster, N1, "r");
        start_by_hand(cluster, N2);
        change(report, cluster, "<shutdown node='n2'/>");
        expect(report, cluster_exits(cluster) == 1, "n2 has left");
        change(report, cluster, kinds[i].end);
        one_resource_expect(report, cluster, N2);
        cluster_free(cluster);
    }
}

static void an_instance_with_the_new_parameters_is_found(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")), N2);
    struct service *service = service_get(&cluster->machines[N2], "r");

    change(report, cluster, kinds[0].begin);
    free(service->runs_with);
    service->runs_with = hf_strdup("blue");
    change(report, cluster,
           "<change><create into='r'>" NVPAIR("instance_attributes", SIM_PARAMETER,
                                              "blue") "</create></change>");
    change(report, cluster, "<attribute node='n2' name='standby' value='on' lifetime='reboot'/>");
    change(report, cluster, kinds[0].end);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void the_probes_restart_nothing(struct report *report)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        struct cluster *cluster = make(report, UNFENCED(R("20s")), N2);
        unsigned stops = cluster_count(cluster, "stop");

        change(report, cluster, kinds[i].begin);
        change(report, cluster, kinds[i].end);
        one_resource_expect(report, cluster, N2);
        expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
        cluster_free(cluster);
    }
}

static void a_failure_still_keeps_the_resource_stopped(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R_WITH("timeout='20s' on-fail='stop'", "20s")), N2);

    cluster_break(cluster, N2, "r");
    cluster_elapse(cluster, SETTLE_MS);
    change(report, cluster, kinds[0].begin);
    change(report, cluster, kinds[0].end);
    expect(report, cluster_where(cluster, "r") == -1, "r runs nowhere");
    cluster_free(cluster);
}

/* The peer may not own the VIP, so its guard does not bid for the lock. */
static void a_vip_that_stays_on_a_stopped_node_is_served(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    static const char *const configurations[] = {UNFENCED(STORY_VIP R("20s")),
                                                 UNFENCED(STORY_VIP R("20s") "<create into='vip'>" NVPAIR(
                                                     "instance_attributes", "vrid", "7") "</create>")};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = one_resource_cluster(
            report, (struct cluster_options){.configuration = configurations[i], .vips = vips});
        const unsigned owner = N1, peer = N2;

        change(report, cluster,
               "<change><create into='constraints'><rsc_location id='ban' rsc='vip-clone' "
               "role='Promoted' node='n2' score='-INFINITY'/></create></change>");
        one_resource_place(report, cluster, owner);
        change(report, cluster, kinds[0].begin);
        cluster_request(cluster, owner, "<shutdown/>", SETTLE_MS);
        cluster_elapse(cluster, SETTLE_MS);
        world_hang_corosync(cluster->world, owner, true);
        cluster_elapse(cluster, TAKEOVER_MS);
        expect(report, cluster_where(cluster, "vip") == (int)owner, "the VIP stays");
        expect(report, !one_resource_status_says(cluster, peer, "is not served"), "the peer knows that");
        cluster_power_off(cluster, owner);
        cluster_elapse(cluster, SETTLE_MS);
        expect(report, one_resource_status_says(cluster, peer, "is not served"), "and notices when it ends");
        cluster_free(cluster);
    }
}

static void an_idle_node_that_is_off_for_maintenance_blocks_nothing(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(R("20s")), N1);

    change(report, cluster, "<attribute node='n2' name='maintenance' value='on' lifetime='forever'/>");
    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, TAKEOVER_MS);
    cluster_power_off(cluster, N1);
    cluster_power_on(cluster, N1);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void nothing_starts_on_a_dependency_that_was_stopped_by_hand(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration =
                                             UNFENCED(STORY_RESOURCE("<group id='g'>" STORY_PRIMITIVE("disk")
                                                                         STORY_PRIMITIVE("r") "</group>"))});
    unsigned owner = (unsigned)cluster_where(cluster, "r");
    bool has_run_alone = false;

    change(report, cluster, kinds[0].begin);
    cluster_break(cluster, owner, "r");
    cluster_break(cluster, owner, "disk");
    cluster_slow(cluster, owner, "disk", "monitor", 2000);
    expect_done(report, cluster, N1, kinds[0].end);
    for (int ms = 0; ms < SETTLE_MS; ms += 10) {
        cluster_elapse(cluster, 10);
        has_run_alone =
            has_run_alone || (cluster_where(cluster, "r") >= 0 && cluster_where(cluster, "disk") < 0);
    }
    expect(report, !has_run_alone && cluster_where(cluster, "r") >= 0, "r starts only after its disk");
    cluster_free(cluster);
}

static void a_vip_fails_over_to_a_backup_that_was_probed(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED(STORY_VIP R("20s")), .vips = vips});

    expect(report, cluster_where(cluster, "vip") == N1, "n1 has the VIP");
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, SETTLE_MS);
    change(report, cluster, kinds[0].begin);
    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "vip") == N2, "n2 takes it over");
    cluster_free(cluster);
}

static void the_only_candidate_takes_its_vip_back(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED(STORY_VIP R("20s")), .vips = vips});

    change(report, cluster, "<attribute node='n1' name='standby' value='on' lifetime='forever'/>");
    change(report, cluster, kinds[0].begin);
    one_resource_cut(cluster, N2);
    cluster_elapse(cluster, 12000);
    expect(report, cluster_where(cluster, "vip") == -1, "n2 has lost the VIP");
    cluster_heal(cluster);
    cluster_elapse(cluster, 12000);
    expect(report, cluster_where(cluster, "vip") == N2, "n2 has it again");
    cluster_free(cluster);
}

/* n2 has the VIP and is in maintenance.  The attribute is what `resource move' leaves on n1. */
static struct cluster *make_with_forced_move(struct report *report, bool has_daemon)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED(STORY_VIP), .vips = vips});
    unsigned promotions;

    change(report, cluster,
           "<change><create into='constraints'><rsc_location id='prefer' rsc='vip-clone' role='Promoted' "
           "node='n2' score='100'/></create></change>");
    change(report, cluster, N2_MAINTENANCE("on"));
    if (!has_daemon) {
        cluster_crash(cluster, N2, 10 * TAKEOVER_MS);
        cluster_elapse(cluster, TAKEOVER_MS);
    }
    promotions = cluster_count(cluster, "promote");
    change(report, cluster,
           "<attribute node='n1' name='" HISTORY_PLACED "vip' value='1.1' lifetime='reboot'/>");
    expect(report, cluster_count(cluster, "promote") == promotions, "no promotion is attempted");
    expect(report, cluster_where(cluster, "vip") == N2, "n2 keeps the VIP");
    return cluster;
}

static void a_forced_move_of_a_vip_waits_for_the_end(struct report *report)
{
    struct cluster *cluster = make_with_forced_move(report, true);

    change(report, cluster, N2_MAINTENANCE("off"));
    expect(report, cluster_where(cluster, "vip") == N1, "n1 has the VIP");
    expect_settled(report, cluster);
    cluster_free(cluster);
}

static void a_vip_fails_over_despite_a_forced_move(struct report *report)
{
    for (int i = 0; i < 6; i++) {
        struct cluster *cluster = make_with_forced_move(report, i % 2 == 0);

        if (i / 2 == 0)
            cluster_power_off(cluster, N2);
        else if (i / 2 == 1)
            cluster_stop_guard(cluster, N2, true);
        else
            cluster_link(cluster, N2, false);
        cluster_elapse(cluster, 1000);
        expect(report, cluster_where(cluster, "vip") == N1, "n1 takes the VIP over");
        cluster_elapse(cluster, SETTLE_MS);
        expect(report, cluster_where(cluster, "vip") == N1, "n1 keeps it");
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(a_forced_move_of_a_vip_waits_for_the_end),
    STORY(a_vip_fails_over_despite_a_forced_move),
    STORY(the_only_candidate_takes_its_vip_back),
    STORY(a_vip_fails_over_to_a_backup_that_was_probed),
    STORY(nothing_starts_on_a_dependency_that_was_stopped_by_hand),
    STORY(an_idle_node_that_is_off_for_maintenance_blocks_nothing),
    STORY(a_resource_that_was_moved_by_hand_is_found),
    STORY(a_second_instance_is_found),
    STORY(a_node_that_has_missed_the_end_is_probed_too),
    STORY(a_resource_stays_parked_while_it_is_restarted_by_hand),
    STORY(the_same_holds_in_the_maintenance_of_a_node),
    STORY(a_timed_maintenance_that_ends_without_quorum_stops_nothing),
    STORY(the_report_of_a_stray_ends_with_its_daemon),
    STORY(a_probe_that_outlasts_its_daemon_ends_the_start_record),
    STORY(a_node_is_probed_before_it_leaves),
    STORY(an_instance_with_the_new_parameters_is_found),
    STORY(the_probes_restart_nothing),
    STORY(a_failure_still_keeps_the_resource_stopped),
    STORY(a_vip_that_stays_on_a_stopped_node_is_served),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
