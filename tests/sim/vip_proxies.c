/* vip_proxies.c - a VIP leaves a node on which the clone that it is colocated with has failed. */
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { SLOW_MS = 15000, NOTICE_MS = 1000, SETTLE_MS = 10000, LOOK_MS = 10 };

#define CONSTRAINT(xml) "<create into='constraints'>" xml "</create>"
#define PROXIES(score)                                                                                       \
    STORY_RESOURCE("<clone id='proxies'>" STORY_PRIMITIVE("proxy") "</clone>")                               \
    CONSTRAINT("<rsc_colocation id='with' rsc='vip-clone' rsc-role='Promoted' with-rsc='proxies' "           \
               "score='" score "'/>")
#define PREFER_N1(score)                                                                                     \
    CONSTRAINT("<rsc_location id='prefer' rsc='vip-clone' role='Promoted' node='n1' score='" score "'/>")
#define BAN(rsc, node) CONSTRAINT("<rsc_location id='ban' rsc='" rsc "' node='" node "' score='-INFINITY'/>")
#define FOLLOWER                                                                                             \
    R("20s")                                                                                                 \
    CONSTRAINT("<rsc_colocation id='follow' rsc='r' with-rsc='vip-clone' with-rsc-role='Promoted' "          \
               "score='INFINITY'/>")
#define STICKY                                                                                               \
    "<create into='vip-clone'>" NVPAIR("meta_attributes", "resource-stickiness", "5000") "</create>"

static void change(struct report *report, struct cluster *cluster, const char *xml)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<change>%s</change>", xml);

    expect_done(report, cluster, N1, request);
    cluster_elapse(cluster, SETTLE_MS);
}

static struct cluster *make(struct report *report, unsigned nodes, const char *xml)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){.nodes = nodes,
                                         .vips = vips,
                                         .configuration = STORY_BEGIN("false") STORY_VIP "</change>"});

    change(report, cluster, xml);
    expect(report, cluster_where(cluster, "vip") == N1, "n1 has the VIP");
    return cluster;
}

static void fail_slowly(struct cluster *cluster, unsigned node, const char *operation, int64_t ms)
{
    cluster_slow(cluster, node, "proxy", operation, ms);
    cluster_sicken(cluster, node, "proxy");
}

static void expect_stays(struct report *report, struct cluster *cluster, unsigned node, int64_t ms)
{
    bool stays = true;

    for (; ms > 0; ms -= LOOK_MS) {
        cluster_elapse(cluster, LOOK_MS);
        stays = stays && cluster_where(cluster, "vip") == (int)node;
    }
    expect(report, stays, "the VIP is on the expected node all the time");
}

static void finish(struct report *report, struct cluster *cluster)
{
    expect_settled(report, cluster);
    cluster_free(cluster);
}

static void the_vip_moves_before_the_restart_and_stays(struct report *report)
{
    static const char *const operations[] = {"stop", "start"};
    static const char *const configurations[] = {PROXIES("1000"), PROXIES("INFINITY"), PROXIES("1000") STICKY,
                                                 PROXIES("1000") FOLLOWER};

    for (size_t i = 0; i < 2 * HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = make(report, 2, configurations[i / 2]);

        fail_slowly(cluster, N1, operations[i % 2], SLOW_MS);
        cluster_elapse(cluster, NOTICE_MS);
        expect(report, !one_resource_status_says(cluster, N2, "where proxies"), "status reports no outage");
        expect_stays(report, cluster, N2, 2 * SLOW_MS);
        expect(report, cluster_count(cluster, "stop") == (i / 2 == 3 ? 2 : 1), "the proxy is restarted once");
        finish(report, cluster);
    }
}

static void a_preferred_node_gets_the_vip_back_when_its_proxy_runs(struct report *report)
{
    struct cluster *cluster = make(report, 2, PROXIES("1000") PREFER_N1("50"));

    fail_slowly(cluster, N1, "start", SLOW_MS);
    cluster_elapse(cluster, NOTICE_MS);
    expect_stays(report, cluster, N2, SLOW_MS / 2);
    expect_done(report, cluster, N1, "<attribute node='n2' name='new' value='plan' lifetime='reboot'/>");
    expect_stays(report, cluster, N2, SLOW_MS / 2 - 2 * NOTICE_MS);
    cluster_elapse(cluster, SETTLE_MS);
    expect_stays(report, cluster, N1, SETTLE_MS);
    finish(report, cluster);
}

static void a_node_that_returns_gets_the_vip_when_its_proxy_runs(struct report *report)
{
    struct cluster *cluster = make(report, 2, PROXIES("1000") PREFER_N1("50"));

    change(report, cluster, BAN("proxies", "n1"));
    cluster_slow(cluster, N1, "proxy", "start", SLOW_MS);
    expect_done(report, cluster, N1, "<change><delete id='ban'/></change>");
    expect_stays(report, cluster, N2, SLOW_MS - NOTICE_MS);
    cluster_elapse(cluster, SETTLE_MS);
    expect_stays(report, cluster, N1, SETTLE_MS);
    finish(report, cluster);
}

static void the_vip_stays_if_no_node_is_better(struct report *report)
{
    static const char *const configurations[] = {BAN("proxies", "n2"), FOLLOWER BAN("r", "n2"),
                                                 BAN("vip-clone", "n2")};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(configurations); i++) {
        struct cluster *cluster = make(report, 2, PROXIES("1000"));

        change(report, cluster, configurations[i]);
        fail_slowly(cluster, N1, i == 1 ? "start" : "stop", SLOW_MS);
        expect_stays(report, cluster, N1, SLOW_MS / 2);
        expect(report, one_resource_status_says(cluster, N2, "where proxies"), "status reports it");
        expect_stays(report, cluster, N1, SLOW_MS);
        expect(report, !one_resource_status_says(cluster, N2, "where proxies"), "until it is over");
        finish(report, cluster);
    }
}

static void the_vip_stays_with_an_unmanaged_service(struct report *report)
{
    struct cluster *cluster = make(report, 2, PROXIES("1000") FOLLOWER);

    change(report, cluster, META("is-managed", "false"));
    fail_slowly(cluster, N1, "stop", SLOW_MS);
    expect_stays(report, cluster, N1, 2 * SLOW_MS);
    finish(report, cluster);
}

static void the_first_proxy_to_recover_gets_the_vip(struct report *report)
{
    struct cluster *cluster = make(report, 2, PROXIES("1000"));

    fail_slowly(cluster, N2, "start", 3000);
    cluster_elapse(cluster, NOTICE_MS);
    fail_slowly(cluster, N1, "start", SLOW_MS);
    expect_stays(report, cluster, N1, NOTICE_MS);
    cluster_elapse(cluster, 6000);
    expect_stays(report, cluster, N2, 2 * SLOW_MS);
    finish(report, cluster);
}

static void a_node_without_a_proxy_is_passed_over(struct report *report)
{
    struct cluster *cluster = make(
        report, 3,
        PROXIES("1000") PREFER_N1("3000") BAN("proxies", "n2")
            CONSTRAINT("<rsc_location id='second' rsc='vip-clone' role='Promoted' node='n2' score='2000'/>"));

    fail_slowly(cluster, N1, "stop", SLOW_MS);
    cluster_elapse(cluster, NOTICE_MS);
    expect_stays(report, cluster, N3, SLOW_MS / 2);
    expect_done(report, cluster, N1, "<attribute node='n2' name='new' value='plan' lifetime='reboot'/>");
    expect_stays(report, cluster, N3, SLOW_MS / 2 - 2 * NOTICE_MS);
    finish(report, cluster);
}

static void a_planned_restart_moves_nothing(struct report *report)
{
    struct cluster *cluster = make(report, 2, PROXIES("1000"));

    cluster_slow(cluster, N1, "proxy", "start", SLOW_MS);
    change(report, cluster,
           "<create into='proxy'>" NVPAIR("instance_attributes", SIM_PARAMETER, "red") "</create>");
    expect_done(report, cluster, N1, "<attribute node='n2' name='new' value='plan' lifetime='reboot'/>");
    expect_stays(report, cluster, N1, SLOW_MS);
    finish(report, cluster);
}

static void a_start_that_is_blocked_is_not_awaited(struct report *report)
{
    struct cluster *cluster = make(report, 2, PROXIES("1000") R("20s"));
    unsigned transitions;

    change(report, cluster,
           META("target-role", "Stopped") CONSTRAINT("<rsc_order id='after' first='r' then='proxies'/>"));
    expect_done(report, cluster, N1, "<attribute node='n2' name='new' value='plan' lifetime='reboot'/>");
    cluster_elapse(cluster, NOTICE_MS);
    transitions = cluster_transitions(cluster);
    expect_stays(report, cluster, N1, SETTLE_MS);
    expect(report, cluster_transitions(cluster) == transitions, "the scheduler rests");
    finish(report, cluster);
}

static const struct story stories[] = {
    STORY(the_vip_moves_before_the_restart_and_stays),
    STORY(a_preferred_node_gets_the_vip_back_when_its_proxy_runs),
    STORY(a_node_that_returns_gets_the_vip_when_its_proxy_runs),
    STORY(the_vip_stays_if_no_node_is_better),
    STORY(the_vip_stays_with_an_unmanaged_service),
    STORY(the_first_proxy_to_recover_gets_the_vip),
    STORY(a_node_without_a_proxy_is_passed_over),
    STORY(a_planned_restart_moves_nothing),
    STORY(a_start_that_is_blocked_is_not_awaited),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
