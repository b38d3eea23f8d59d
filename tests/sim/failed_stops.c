/* failed_stops.c - without fencing, a failed stop blocks its resource only while the resource may be running.
 */
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { BLOCKED_MS = 120000, ALWAYS = 100 };

#define DUMMY(id) STORY_RESOURCE("<primitive id='" id "' class='ocf' provider='heartbeat' type='Dummy'/>")
#define AWAY                                                                                                 \
    "<change><create into='constraints'>"                                                                    \
    "<rsc_location id='away' rsc='r' node='n2' score='-INFINITY'/></create></change>"

/* Returns a cluster in which r is to leave N2, and its stop has failed. */
static struct cluster *make(struct report *report, const char *configuration)
{
    struct cluster *cluster =
        one_resource_cluster(report, (struct cluster_options){.configuration = configuration});

    one_resource_place(report, cluster, N2);
    cluster->machines[N2].ailments.stop_percent = ALWAYS;
    expect_done(report, cluster, N1, AWAY);
    cluster_elapse(cluster, BLOCKED_MS);
    expect(report, cluster->failed_stops == 1, "the stop is not repeated while r runs");
    expect(report, cluster_where(cluster, "r") == N2, "r stays blocked");
    return cluster;
}

static void end_by_itself(struct cluster *cluster)
{
    cluster->machines[N2].ailments.stop_percent = 0;
    cluster_break(cluster, N2, "r");
}

static void expect_blocked(struct report *report, struct cluster *cluster)
{
    cluster_elapse(cluster, BLOCKED_MS);
    expect(report, cluster_where(cluster, "r") == -1, "r starts nowhere");
}

static void a_resource_that_ends_late_moves(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") "</change>");

    end_by_itself(cluster);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void an_earlier_block_does_not_delay_the_probe(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") "</change>");

    expect_done(report, cluster, N1, "<cleanup/>");
    cluster_elapse(cluster, 5000); /* the stop fails again, so the next probe is far off */
    end_by_itself(cluster);
    expect_done(report, cluster, N1, "<change><delete id='away'/></change>");
    expect_done(report, cluster, N1, "<cleanup/>");
    cluster_elapse(cluster, 5000);
    expect(report, cluster_where(cluster, "r") == N2, "r runs there again");
    cluster->machines[N2].ailments.stop_percent = ALWAYS;
    expect_done(report, cluster, N1, AWAY);
    cluster_elapse(cluster, 5000);
    end_by_itself(cluster);
    cluster_elapse(cluster, 10000);
    expect(report, cluster_where(cluster, "r") == N1, "it moves soon after it has ended");
    cluster_free(cluster);
}

static void so_does_a_gated_one(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") META("requires", "lease")
                                               META("gated", "true") "</change>");

    end_by_itself(cluster);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void a_restarted_daemon_keeps_probing(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") "</change>");

    cluster_crash(cluster, N2, 200);
    cluster_elapse(cluster, BLOCKED_MS);
    expect(report, cluster->failed_stops == 1, "the block outlasts the restart");
    end_by_itself(cluster);
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void a_probe_alone_lifts_no_block(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") "</change>");

    cluster_break(cluster, N2, "r");
    expect_blocked(report, cluster);
    expect(report, cluster->failed_stops > 1 && cluster->failed_stops < 5,
           "the stop is repeated, but seldom");
    cluster_free(cluster);
}

static void maintenance_delays_the_stop(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") "</change>");
    unsigned stops = cluster_count(cluster, "stop");

    expect_done(report, cluster, N1, "<change>" META("maintenance", "true") "</change>");
    end_by_itself(cluster);
    expect_blocked(report, cluster);
    expect(report, cluster_count(cluster, "stop") == stops, "no stop runs");
    expect_done(report, cluster, N1, "<change><delete id='maintenance-set'/></change>");
    one_resource_expect(report, cluster, N1);
    cluster_free(cluster);
}

static void an_explicit_block_waits_for_the_operator(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s' on-fail='block") "</change>");

    end_by_itself(cluster);
    expect_blocked(report, cluster);
    cluster_free(cluster);
}

static void a_stop_that_cannot_be_answered_as_configured_blocks(struct report *report)
{
    static const char *const configurations[] = {STORY_BEGIN("false") R("20s' on-fail='fence") "</change>",
                                                 STORY_BEGIN("false") R("20s' on-fail='restart") "</change>"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = make(report, configurations[i]);

        end_by_itself(cluster);
        one_resource_expect(report, cluster, N1);
        cluster_free(cluster);
    }
}

static void a_deleted_resource_is_probed_too(struct report *report)
{
    struct cluster *cluster = make(report, STORY_BEGIN("false") R("20s") "</change>");

    expect_done(report, cluster, N1,
                "<change><delete id='away'/><delete id='r-on'/><delete id='r'/>" DUMMY("s") "</change>");
    cluster_elapse(cluster, BLOCKED_MS);
    expect(report, cluster_where(cluster, "s") == -1, "a possible successor waits");
    end_by_itself(cluster);
    cluster_elapse(cluster, BLOCKED_MS);
    expect(report, cluster_where(cluster, "s") >= 0, "it starts");
    cluster_free(cluster);
}

#define WITH_VIP(id)                                                                                         \
    DUMMY(id)                                                                                                \
    "<create into='constraints'><rsc_order id='" id "-after' first='vip-clone' first-action='promote' "      \
    "then='" id "' then-action='start'/></create><create into='constraints'><rsc_colocation id='" id         \
    "-with' "                                                                                                \
    "score='INFINITY' rsc='" id "' with-rsc='vip-clone' with-rsc-role='Promoted'/></create>"

/* r needs ledger, which needs the VIP, as web does. */
static void strand(struct report *report, const char *change)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report,
        (struct cluster_options){
            .vips = vips,
            .configuration = STORY_BEGIN("false") STORY_VIP WITH_VIP("ledger") WITH_VIP("web") R(
                "20s") "<create into='constraints'><rsc_order id='r-after' first='ledger' then='r'/></create>"
                       "<create into='constraints'><rsc_colocation id='r-with' score='INFINITY' rsc='r' "
                       "with-rsc='ledger'/></create></change>"});
    unsigned owner = (unsigned)cluster_where(cluster, "vip"), other = 1 - owner;

    cluster_slow(cluster, owner, "r", "stop", 25000);
    expect_done(report, cluster, owner, change);
    cluster_elapse(cluster, BLOCKED_MS);
    expect_done(report, cluster, owner, "<attribute name='standby' value='on' lifetime='forever'/>");
    cluster_elapse(cluster, BLOCKED_MS);
    expect(report, cluster_where(cluster, "ledger") == (int)owner, "ledger stays under r");
    expect(report, cluster_where(cluster, "vip") == (int)other, "the VIP moves");
    expect(report, cluster_where(cluster, "web") == (int)other, "so does web");
    cluster_free(cluster);
}

static void a_vip_leaves_a_resource_that_a_deleted_one_needs(struct report *report)
{
    strand(report, "<change><delete id='r-after'/><delete id='r-with'/><delete id='r'/></change>");
}

static void a_vip_leaves_a_resource_that_a_blocked_one_needs(struct report *report)
{
    strand(report, "<change>" META("target-role", "Stopped") "</change>");
}

static void a_blocked_instance_does_not_hold_up_the_others(struct report *report)
{
    for (unsigned blocked = N1; blocked <= N2; blocked++) {
        struct cluster *cluster = one_resource_cluster(
            report,
            (struct cluster_options){.configuration = STORY_BEGIN("false") STORY_RESOURCE(
                                         "<clone id='all'>" STORY_PRIMITIVE("c") "</clone>") "</change>"});
        struct machine *other = &cluster->machines[1 - blocked];

        cluster->machines[blocked].ailments.stop_percent = ALWAYS;
        cluster_sicken(cluster, blocked, "c");
        cluster_elapse(cluster, 5000);
        other->ailments.start_percent = ALWAYS;
        cluster_break(cluster, 1 - blocked, "c");
        cluster_elapse(cluster, 2000);
        expect(report, cluster_runs_with(cluster, 1 - blocked, "c") == NULL, "the other instance is down");
        other->ailments.start_percent = 0;
        cluster_elapse(cluster, 10000);
        expect(report, cluster_runs_with(cluster, 1 - blocked, "c") != NULL, "it is started again");
        expect(report, cluster->failed_stops == 1, "the block stays");
        cluster_free(cluster);
    }
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {
        STORY(a_resource_that_ends_late_moves),
        STORY(an_earlier_block_does_not_delay_the_probe),
        STORY(so_does_a_gated_one),
        STORY(a_blocked_instance_does_not_hold_up_the_others),
        STORY(a_restarted_daemon_keeps_probing),
        STORY(a_probe_alone_lifts_no_block),
        STORY(maintenance_delays_the_stop),
        STORY(an_explicit_block_waits_for_the_operator),
        STORY(a_stop_that_cannot_be_answered_as_configured_blocks),
        STORY(a_deleted_resource_is_probed_too),
        STORY(a_vip_leaves_a_resource_that_a_deleted_one_needs),
        STORY(a_vip_leaves_a_resource_that_a_blocked_one_needs),
        {NULL, NULL},
    };

    return story_main(stories, argc, argv);
}
