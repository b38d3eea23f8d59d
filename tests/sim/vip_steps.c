/* vip_steps.c - scenarios for prepare and announce steps; see story.h.
 *
 * Random runs check the order of steps and gates.  These check what must not move, and what must. */
#include <string.h>

#include "lib/xml.h"
#include "tests/sim/machine.h"
#include "tests/sim/story.h"

enum { LEASE_MS = 1000, TOKEN_MS = 5000, MINUTE_MS = 60000 };

#define STEP(name, value) "<nvpair id='" name "' name='" name "_step' value='" value "'/>"
#define PREFER(node)                                                                                         \
    "<change><create into='constraints'><rsc_location id='prefer' rsc='vip-clone' role='Promoted' "          \
    "node='" node "' score='500'/></create></change>"

static const char *const vips[] = {"vip", NULL};

static struct cluster *make(struct report *report, const char *steps)
{
    HF_CLEANUP(hf_freep)
    char *change = hf_asprintf(STORY_BEGIN("false") STORY_VIP
                               "<create into='vip'><instance_attributes id='steps'>%s</instance_attributes>"
                               "</create></change>",
                               steps);
    struct cluster *cluster = cluster_new(&(struct cluster_options){.nodes = 2,
                                                                    .seed = 1,
                                                                    .vips = vips,
                                                                    .locks = true,
                                                                    .lease_ms = LEASE_MS,
                                                                    .token_ms = TOKEN_MS,
                                                                    .print = report->print});

    expect_settled(report, cluster);
    expect_done(report, cluster, 0, change);
    expect_settled(report, cluster);
    cluster_elapse(cluster, 3000);
    expect(report, cluster_where(cluster, "vip") == 0, "n1 serves");
    return cluster;
}

static void end(struct report *report, struct cluster *cluster)
{
    HF_CLEANUP(hf_freep) char *cib = NULL;

    expect_settled(report, cluster);
    cib = hf_xml_text(cluster_cib(cluster, 0), true);
    expect(report, strstr(cib, "fail-count") == NULL, "no operation has counted as failed");
    cluster_free(cluster);
}

/* Whether the node answers for the VIP, under one lease, for the whole time. */
static bool keeps(struct cluster *cluster, int node, int64_t ms)
{
    uint64_t token = sim_guard_vip(&cluster->machines[node], "vip")->token;

    for (; ms > 0 && cluster_where(cluster, "vip") == node; ms -= 100)
        cluster_elapse(cluster, 100);
    return ms <= 0 && sim_guard_vip(&cluster->machines[node], "vip")->token == token;
}

static void an_api_outage_moves_nothing(struct report *report)
{
    struct cluster *cluster = make(report, STEP("announce", "true"));
    unsigned transitions = cluster_transitions(cluster);

    cluster->machines[0].ailments.steps.api_down = true;
    cluster->steps[0].route = 2;
    expect(report, keeps(cluster, 0, 10 * MINUTE_MS), "n1 keeps the VIP");
    expect(report, cluster_transitions(cluster) == transitions, "the scheduler does not run");
    cluster->machines[0].ailments.steps.api_down = false;
    cluster_elapse(cluster, 11000);
    expect(report, sim_provider_misrouted(cluster) == NULL, "the route is repaired within an interval");
    end(report, cluster);
}

static void a_takeover_needs_no_scheduler(struct report *report)
{
    struct cluster *cluster = make(report, STEP("prepare", "true") STEP("announce", "true"));

    cluster_crash(cluster, 1, MINUTE_MS);
    cluster_power_off(cluster, 0);
    cluster_elapse(cluster, LEASE_MS + 200);
    expect(report, cluster_where(cluster, "vip") == 1 && sim_provider_misrouted(cluster) == NULL,
           "n2 serves and is announced, although its holdfastd is dead");
    cluster_power_on(cluster, 0);
    cluster_elapse(cluster, MINUTE_MS);
    end(report, cluster);
}

static void a_preferred_node_that_cannot_prepare_is_left_alone(struct report *report)
{
    struct cluster *cluster = make(report, STEP("prepare", "on-failure=release true"));

    cluster->machines[1].ailments.steps.prepare_percent = 100;
    expect_done(report, cluster, 0, PREFER("n2"));
    cluster_elapse(cluster, 5000);
    expect(report, keeps(cluster, 0, 9 * MINUTE_MS), "n1 serves again, and keeps the VIP");
    cluster->machines[1].ailments.steps.prepare_percent = 0;
    cluster_elapse(cluster, 2 * MINUTE_MS);
    expect(report, cluster_where(cluster, "vip") == 1, "n2 gets another chance after ten minutes");
    end(report, cluster);
}

static void a_dead_hookd_delays_a_move_by_the_timeout(struct report *report)
{
    struct cluster *cluster = make(report, STEP("prepare", "timeout=90 true"));

    cluster->machines[1].ailments.steps.hookd_dead = true;
    sim_hookd_kill(&cluster->machines[1]);
    expect_done(report, cluster, 0, PREFER("n2"));
    cluster_elapse(cluster, 89000); /* several timeouts of the promote action */
    expect(report, cluster_where(cluster, "vip") == -1, "n2 waits for its step");
    cluster_elapse(cluster, 2000);
    expect(report, cluster_where(cluster, "vip") == 1, "n2 serves without it");
    end(report, cluster);
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {STORY(an_api_outage_moves_nothing),
                                           STORY(a_takeover_needs_no_scheduler),
                                           STORY(a_preferred_node_that_cannot_prepare_is_left_alone),
                                           STORY(a_dead_hookd_delays_a_move_by_the_timeout),
                                           {NULL, NULL}};

    return story_main(stories, argc, argv);
}
