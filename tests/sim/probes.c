/* probes.c - a node that probes its resources again looks empty, but nothing moves because of that. */
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { PROBE_MS = 3000, SETTLE_MS = 10000 };

#define UNFENCED(more) STORY_BEGIN("false") more "</change>"
#define DUMMY(id) "<primitive id='" id "' class='ocf' provider='heartbeat' type='Dummy'/>"
#define ALONE(id) STORY_RESOURCE(DUMMY(id))
#define GROUP(id, members) STORY_RESOURCE("<group id='" id "'>" members "</group>")
#define CONSTRAINT(xml) "<create into='constraints'>" xml "</create>"
#define WITH(rsc, primary, score)                                                                            \
    CONSTRAINT("<rsc_colocation id='" rsc "-with' rsc='" rsc "' with-rsc='" primary "' score='" score "'/>")
#define AFTER(then, first) CONSTRAINT("<rsc_order id='" then "-after' first='" first "' then='" then "'/>")
#define PREFERS_N1(rsc, score) CONSTRAINT("<rsc_location id='on' rsc='" rsc "' node='n1' score='" score "'/>")
#define STICKY NVPAIR("meta_attributes", "resource-stickiness", "100")
#define STANDBY(value) "<attribute node='n1' name='standby' value='" value "' lifetime='reboot'/>"

static void move_all_to_n2(struct report *report, struct cluster *cluster)
{
    expect_done(report, cluster, N1, STANDBY("on"));
    expect_settled(report, cluster);
    expect_done(report, cluster, N1, STANDBY("off"));
    expect_settled(report, cluster);
}

/* All resources begin on n2, so they do not end up where a first placement would put them. */
static struct cluster *make(struct report *report, const char *configuration)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.lease_ms = 1000, .configuration = configuration});

    move_all_to_n2(report, cluster);
    return cluster;
}

static void expect_harmless_restarts(struct report *report, const char *configuration)
{
    static const char *const ids[] = {"r", "s", "t"};
    struct cluster *cluster = make(report, configuration);
    unsigned stops = cluster_count(cluster, "stop");

    for (unsigned node = N1; node <= N2; node++) {
        for (size_t slow = 0; slow < HF_ARRAY_LENGTH(ids); slow++) {
            cluster_slow(cluster, node, ids[slow], "monitor", PROBE_MS);
            cluster_runner(cluster, node);
            cluster_elapse(cluster, SETTLE_MS);
            cluster_kill(cluster, node, 200);
            cluster_elapse(cluster, SETTLE_MS);
        }
    }
    expect_settled(report, cluster);
    expect(report, cluster_count(cluster, "stop") == stops, "nothing was stopped");
    cluster_free(cluster);
}

static void nothing_moves_for_balance(struct report *report)
{
    expect_harmless_restarts(report, UNFENCED(ALONE("r") ALONE("s") ALONE("t")));
}

static void no_group_moves_for_balance(struct report *report)
{
    expect_harmless_restarts(report, UNFENCED(ALONE("r") GROUP("g", DUMMY("s") DUMMY("t"))));
}

static void no_dependent_restarts(struct report *report)
{
    expect_harmless_restarts(report, UNFENCED(ALONE("r") ALONE("s") ALONE("t") AFTER("t", "s")));
    expect_harmless_restarts(report, UNFENCED(ALONE("r") ALONE("s") ALONE("t") WITH("t", "s", "INFINITY")));
}

static void nothing_makes_room(struct report *report)
{
    expect_harmless_restarts(report, UNFENCED(ALONE("r") ALONE("s") ALONE("t") WITH("s", "r", "-INFINITY")));
}

static void a_sticky_dependent_still_holds_its_primary(struct report *report)
{
    expect_harmless_restarts(report, UNFENCED(ALONE("r") GROUP("g", STICKY DUMMY("s") DUMMY("t"))
                                                  WITH("g", "r", "INFINITY") PREFERS_N1("r", "50")));
}

static void a_vip_keeps_its_stickiness(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){
                    .lease_ms = 1000,
                    .vips = vips,
                    .configuration = UNFENCED(STORY_VIP "<create into='vip'>" STICKY "</create>" CONSTRAINT(
                        "<rsc_location id='on' rsc='vip-clone' role='Promoted' node='n1' score='50'/>"))});

    move_all_to_n2(report, cluster);
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "vip") == N2, "the VIP has stayed");
    cluster_free(cluster);
}

/* The probe of s takes SETTLE_MS from now on. */
static struct cluster *make_probing(struct report *report)
{
    struct cluster *cluster =
        make(report, UNFENCED(R("20s") ALONE("s") "<create into='r'>" STICKY "</create>"));

    cluster_slow(cluster, (unsigned)cluster_where(cluster, "s"), "s", "monitor", SETTLE_MS);
    expect_done(report, cluster, N1, "<cleanup resource='s' refresh='true'/>");
    return cluster;
}

static void a_recovery_does_not_wait(struct report *report)
{
    struct cluster *cluster = make_probing(report);

    cluster_break(cluster, N2, "r");
    cluster_elapse(cluster, PROBE_MS);
    expect(report, cluster_where(cluster, "r") == N2, "r runs again");
    cluster_free(cluster);
}

static void follow_vip_during_a_probe(struct report *report, int unowned_ms)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){
                    .lease_ms = 1000,
                    .vips = vips,
                    .configuration = UNFENCED(
                        STORY_VIP R("20s") ALONE("s") "<create into='s'>" STICKY "</create>" CONSTRAINT(
                            "<rsc_colocation id='with' rsc='r' with-rsc='vip-clone' with-rsc-role='Promoted' "
                            "score='INFINITY'/>"))});

    move_all_to_n2(report, cluster);
    cluster_elapse(cluster, SETTLE_MS);
    cluster_slow(cluster, N2, "s", "monitor", SETTLE_MS);
    expect_done(report, cluster, N1, "<cleanup resource='s' refresh='true'/>");
    cluster_link(cluster, N2, false);
    cluster_bar(cluster, N1, "vip/vip", unowned_ms > 0);
    cluster_elapse(cluster, unowned_ms);
    cluster_bar(cluster, N1, "vip/vip", false);
    cluster_elapse(cluster, SETTLE_MS / 2);
    expect(report, cluster_where(cluster, "vip") == N1, "the guards have moved the VIP");
    expect(report, cluster_where(cluster, "r") == N1, "r has followed it");
    cluster_free(cluster);
}

static void a_resource_follows_its_vip_without_waiting(struct report *report)
{
    follow_vip_during_a_probe(report, 0);
    follow_vip_during_a_probe(report, 1500); /* the coordinator orders the promotion */
}

static void a_move_follows_the_probes(struct report *report)
{
    struct cluster *cluster = make_probing(report);

    expect_done(report, cluster, N1, "<change>" PREFERS_N1("r", "200") "</change>");
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void a_replacement_waits_while_its_predecessor_is_probed(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(ALONE("r")));

    cluster_failures(cluster, 0, 100);
    expect_done(report, cluster, N1,
                "<change><delete id='r'/>" ALONE("s") PREFERS_N1("s", "100") "</change>");
    cluster_elapse(cluster, SETTLE_MS);
    cluster_slow(cluster, N2, "r", "monitor", PROBE_MS);
    expect_done(report, cluster, N1, "<cleanup/>");
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "s") == -1, "s waits after a cleanup");
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "s") == -1, "s waits after a restart of the runner");
    cluster_break(cluster, N2, "r");
    expect_done(report, cluster, N1, "<cleanup/>");
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "s") == N1, "s starts once r is gone");
    cluster_free(cluster);
}

static void a_replacement_waits_for_a_node_in_maintenance(struct report *report)
{
    struct cluster *cluster = make(report, UNFENCED(ALONE("r")));

    expect_done(report, cluster, N1,
                "<attribute node='n2' name='maintenance' value='on' lifetime='reboot'/>");
    expect_done(report, cluster, N1,
                "<change><delete id='r'/>" ALONE("s") PREFERS_N1("s", "100") "</change>");
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "s") == -1, "s waits");
    expect(report, one_resource_status_says(cluster, N1, "the deleted resource r"), "status says why");
    expect_done(report, cluster, N1,
                "<attribute node='n2' name='maintenance' value='off' lifetime='reboot'/>");
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "s") == N1, "s starts once r has stopped");
    cluster_free(cluster);
}

static void a_dependency_stays_under_a_deleted_resource_that_is_blocked(struct report *report)
{
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.configuration = UNFENCED(GROUP("g", DUMMY("r") DUMMY("app")))});

    cluster_slow(cluster, N1, "app", "stop", 25000);
    expect_done(report, cluster, N1, STANDBY("on"));
    cluster_elapse(cluster, 30000);
    expect_done(report, cluster, N1, "<change><delete id='app'/></change>");
    one_resource_expect(report, cluster, N1);
    cluster_slow(cluster, N1, "app", "stop", 0);
    expect_done(report, cluster, N1, "<cleanup/>");
    one_resource_expect(report, cluster, N2);
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(a_dependency_stays_under_a_deleted_resource_that_is_blocked),
    STORY(nothing_moves_for_balance),
    STORY(no_group_moves_for_balance),
    STORY(no_dependent_restarts),
    STORY(nothing_makes_room),
    STORY(a_sticky_dependent_still_holds_its_primary),
    STORY(a_vip_keeps_its_stickiness),
    STORY(a_recovery_does_not_wait),
    STORY(a_resource_follows_its_vip_without_waiting),
    STORY(a_move_follows_the_probes),
    STORY(a_replacement_waits_while_its_predecessor_is_probed),
    STORY(a_replacement_waits_for_a_node_in_maintenance),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
