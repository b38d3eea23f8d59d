/* promoted_chain.c - a promotable clone, a group that needs its promoted role, and a VIP that follows the
 * group. */
#include <string.h>

#include "lib/xml.h"
#include "status/failover.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { SETTLE_MS = 10000 };

#define DATABASE                                                                                             \
    STORY_RESOURCE("<clone id='c'>" NVPAIR("meta_attributes", "promotable", "true") NVPAIR(                  \
        "meta_attributes", "notify",                                                                         \
        "true") "<primitive id='db' class='ocf' provider='heartbeat' type='Stateful'><operations>"           \
                "<op id='db-m1' name='monitor' interval='2s' role='Promoted'/>"                              \
                "<op id='db-m2' name='monitor' interval='3s' "                                               \
                "role='Unpromoted'/></operations></primitive></clone>")
#define CONSTRAINTS                                                                                          \
    "<create into='constraints'><rsc_location id='any' rsc='c'><rule id='any-r' role='Promoted' score='10'>" \
    "<expression id='any-e' attribute='#uname' operation='defined'/></rule></rsc_location></create>"         \
    "<create into='constraints'><rsc_order id='after' first='c' first-action='promote' then='g' "            \
    "then-action='start'/></create>"                                                                         \
    "<create into='constraints'><rsc_colocation id='with' score='INFINITY' rsc='g' with-rsc='c' "            \
    "with-rsc-role='Promoted'/></create>"                                                                    \
    "<create into='constraints'><rsc_colocation id='follows' score='INFINITY' rsc='vip-clone' "              \
    "rsc-role='Promoted' with-rsc='g'/></create>"
#define GROUP STORY_RESOURCE("<group id='g'>" STORY_PRIMITIVE("disk") STORY_PRIMITIVE("r") "</group>")

struct site {
    struct cluster *cluster;
    unsigned owner, other;
};

static struct site make(struct report *report)
{
    static const char *const vips[] = {"vip", NULL};
    static const char configuration[] = STORY_BEGIN("false") DATABASE GROUP STORY_VIP CONSTRAINTS "</change>";
    struct site site = {
        .cluster = one_resource_cluster(
            report, (struct cluster_options){.nodes = 3, .vips = vips, .configuration = configuration})};

    cluster_elapse(site.cluster, SETTLE_MS);
    site.owner = (unsigned)cluster_where(site.cluster, "r");
    site.other = site.owner == N1 ? N2 : N1;
    return site;
}

static void change(struct report *report, const struct site *site, const char *request)
{
    expect_done(report, site->cluster, site->owner, request);
    cluster_elapse(site->cluster, SETTLE_MS);
}

static const struct status_resource *clone_in(const struct status_report *status, const char *id)
{
    for (int i = 0; i < status->model->n_resources; i++)
        if (strcmp(status->model->resources[i].id, id) == 0)
            return &status->model->resources[i];
    abort();
}

static int64_t promised_for_vip(const struct site *site)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(status_report_freep)
    struct status_report *status = daemon_status(&site->cluster->machines[site->other], &reply);
    const struct status_resource *clone = clone_in(status, "vip-clone");
    struct failover_context *context = failover_context_new(status);
    int64_t ms = 0;

    for (int i = 0; i < clone->n_children; i++)
        if (clone->children[i].role == STATUS_PROMOTED)
            ms = failover_estimate(context, &clone->children[i], &status->model->nodes[site->owner]).ms;
    failover_context_free(context);
    return ms;
}

static int shown_instances(const struct site *site)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(status_report_freep)
    struct status_report *status = daemon_status(&site->cluster->machines[site->other], &reply);
    const struct status_resource *clone = clone_in(status, "c");
    int count = 0;

    for (int i = 0; i < clone->n_children; i++)
        count += clone->children[i].n_nodes;
    return count;
}

static void the_vip_fails_over_when_status_says(struct report *report)
{
    struct site site = make(report);
    int64_t ms = promised_for_vip(&site);

    cluster_power_off(site.cluster, site.owner);
    cluster_elapse(site.cluster, ms + 2000);
    expect(report, cluster_where(site.cluster, "vip") >= 0, "the VIP is served again");
    cluster_free(site.cluster);
}

static void a_lost_node_holds_one_instance(struct report *report)
{
    struct site site = make(report);

    cluster_power_off(site.cluster, site.owner);
    cluster_elapse(site.cluster, SETTLE_MS);
    expect(report, shown_instances(&site) == 3, "status shows one on each node");
    cluster_free(site.cluster);
}

static void an_unmanaged_member_causes_no_notifications(struct report *report)
{
    struct site site = make(report);
    unsigned notifications = cluster_count(site.cluster, "notify");

    change(report, &site, "<change>" META("is-managed", "false") "</change>");
    change(report, &site, "<attribute name='standby' value='on' lifetime='reboot'/>");
    expect_settled(report, site.cluster);
    expect(report, cluster_promoted(site.cluster, "db") == (int)site.owner, "db stays promoted");
    expect(report, cluster_count(site.cluster, "notify") == notifications, "no demotion is announced");
    cluster_free(site.cluster);
}

static void set_by_hand(struct cluster *cluster, unsigned node, const char *id, enum service_state state)
{
    struct service *service = service_get(&cluster->machines[node], id);

    service->state = service->claim = state;
}

static void a_switchover_by_hand_is_adopted(struct report *report)
{
    struct site site = make(report);
    unsigned stops = cluster_count(site.cluster, "stop");

    change(report, &site, "<change>" PROPERTY("maintenance-mode", "true") "</change>");
    cluster_break(site.cluster, site.owner, "r");
    cluster_break(site.cluster, site.owner, "disk");
    set_by_hand(site.cluster, site.owner, "db", SERVICE_STARTED);
    set_by_hand(site.cluster, site.other, "db", SERVICE_PROMOTED);
    set_by_hand(site.cluster, site.other, "disk", SERVICE_STARTED);
    set_by_hand(site.cluster, site.other, "r", SERVICE_STARTED);
    change(report, &site, "<change><delete id='maintenance-mode-set'/></change>");
    one_resource_expect(report, site.cluster, site.other);
    expect(report, cluster_count(site.cluster, "stop") == stops, "nothing was stopped");
    cluster_free(site.cluster);
}

/* The lost node has no instance of the other clone, so the colocation gives its promoted instance no place.
 */
static void a_colocation_does_not_end_the_hold_of_a_promotion(struct report *report)
{
    struct site site = make(report);
    unsigned side[WORLD_NODES] = {0};

    change(
        report, &site,
        "<change>" STORY_RESOURCE("<clone id='base'>" STORY_PRIMITIVE(
            "storage") "</clone>") "<create into='c'>" NVPAIR("meta_attributes", "interleave",
                                                              "true") "</create>"
                                                                      "<create "
                                                                      "into='constraints'><rsc_colocation "
                                                                      "id='on' score='INFINITY' rsc='c' "
                                                                      "with-rsc='base'/></create></change>");
    cluster_slow(site.cluster, site.owner, "r", "stop", 15000);
    side[site.owner] = 1;
    cluster_cut(site.cluster, side);
    cluster_elapse(site.cluster, TAKEOVER_MS);
    expect(report, *cluster_wrong(site.cluster) == '\0', cluster_wrong(site.cluster));
    expect(report, cluster_promoted(site.cluster, "db") >= 0, "another node is promoted");
    cluster_free(site.cluster);
}

static void a_hung_monitor_does_not_delay_the_demotion(struct report *report)
{
    struct site site = make(report);
    unsigned side[WORLD_NODES] = {0};

    change(report, &site, "<change><set id='db-m1'><attr name='timeout' value='200s'/></set></change>");
    cluster_slow(site.cluster, site.owner, "db", "monitor", 150000);
    cluster_elapse(site.cluster, SETTLE_MS);
    side[site.owner] = 1;
    cluster_cut(site.cluster, side);
    cluster_elapse(site.cluster, SETTLE_MS);
    expect(report, cluster_promoted(site.cluster, "db") == -1, "the node has demoted db");
    cluster_free(site.cluster);
}

static void a_new_runner_demotes_after_the_dependents_have_stopped(struct report *report)
{
    struct site site = make(report);
    unsigned side[WORLD_NODES] = {0};

    cluster_slow(site.cluster, site.owner, "r", "stop", 10000);
    side[site.owner] = 1;
    cluster_cut(site.cluster, side);
    cluster_elapse(site.cluster, 5000);
    cluster_runner(site.cluster, site.owner);
    cluster_elapse(site.cluster, 2000);
    expect(report, cluster_where(site.cluster, "disk") == (int)site.owner, "the group is still stopping");
    expect(report, cluster_promoted(site.cluster, "db") == (int)site.owner, "the database waits for it");
    cluster_elapse(site.cluster, 15000);
    expect(report, cluster_promoted(site.cluster, "db") != (int)site.owner, "it is demoted afterwards");
    cluster_free(site.cluster);
}

#define ANY_NODE                                                                                             \
    "<change><create into='constraints'><rsc_location id='any' rsc='c'>"                                     \
    "<rule id='any-r' role='Promoted' score='10'><expression id='any-e' attribute='#uname' "                 \
    "operation='defined'/></rule></rsc_location></create></change>"

static void ban_promotion(struct report *report, struct cluster *cluster, const char *clone, unsigned node)
{
    HF_CLEANUP(hf_freep)
    char *request = hf_asprintf("<change><create into='constraints'><rsc_location id='ban' rsc='%s' "
                                "role='Promoted' node='n%u' score='-INFINITY'/></create></change>",
                                clone, node + 1);

    expect_done(report, cluster, N1, request);
    cluster_elapse(cluster, SETTLE_MS);
}

static void end_ban(struct report *report, struct cluster *cluster)
{
    expect_done(report, cluster, N1, "<change><delete id='ban'/></change>");
    cluster_elapse(cluster, SETTLE_MS);
}

/* The promotion times out on n2, which is then restarted and promoted. */
static struct cluster *make_recovered(struct report *report, const char *clone, const char *id)
{
    static const char *const vips[] = {"vip", NULL};
    struct cluster *cluster = one_resource_cluster(
        report, (struct cluster_options){
                    .vips = vips, .configuration = STORY_BEGIN("false") DATABASE STORY_VIP "</change>"});

    expect_done(report, cluster, N1, ANY_NODE);
    ban_promotion(report, cluster, clone, N2);
    end_ban(report, cluster);
    cluster_slow(cluster, N2, id, "promote", TAKEOVER_MS);
    cluster_bar(cluster, N2, "vip/vip", true); /* otherwise its guard may take over without a promotion */
    ban_promotion(report, cluster, clone, N1);
    cluster_bar(cluster, N2, "vip/vip", false);
    cluster_slow(cluster, N2, id, "promote", 0);
    cluster_elapse(cluster, TAKEOVER_MS);
    /* A real agent causes a new plan by setting its score. */
    expect_done(report, cluster, N1, "<attribute node='n2' name='score' value='1' lifetime='reboot'/>");
    cluster_elapse(cluster, SETTLE_MS);
    end_ban(report, cluster);
    expect(report, one_resource_status_says(cluster, N1, "promote failed on n2"), "the promotion has failed");
    return cluster;
}

static void a_later_demotion_does_not_revive_a_failure(struct report *report)
{
    struct cluster *cluster = make_recovered(report, "c", "db");
    unsigned stops = cluster_count(cluster, "stop");

    expect(report, cluster_promoted(cluster, "db") == N2, "n2 has recovered");
    cluster_slow(cluster, N2, "db", "demote", SETTLE_MS + 5000);
    ban_promotion(report, cluster, "c", N2);
    expect(report, !one_resource_status_says(cluster, N1, "promote failed:"), "status does not blame it");
    cluster_elapse(cluster, SETTLE_MS);
    end_ban(report, cluster);
    expect(report, cluster_promoted(cluster, "db") == N1, "n1 is promoted");
    expect(report, cluster_count(cluster, "stop") == stops, "nothing is restarted");
    cluster_free(cluster);
}

static void a_move_by_the_guard_does_not_revive_a_failure(struct report *report)
{
    struct cluster *cluster = make_recovered(report, "vip-clone", "vip");
    unsigned stops = cluster_count(cluster, "stop");

    expect(report, cluster_where(cluster, "vip") == N2, "n2 has recovered");
    cluster_link(cluster, N2, false);
    cluster_elapse(cluster, SETTLE_MS);
    expect(report, cluster_where(cluster, "vip") == N1, "n1 has the VIP");
    expect(report, cluster_count(cluster, "stop") == stops, "nothing is restarted");
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(a_later_demotion_does_not_revive_a_failure),
    STORY(a_move_by_the_guard_does_not_revive_a_failure),
    STORY(a_new_runner_demotes_after_the_dependents_have_stopped),
    STORY(a_hung_monitor_does_not_delay_the_demotion),
    STORY(a_colocation_does_not_end_the_hold_of_a_promotion),
    STORY(the_vip_fails_over_when_status_says),
    STORY(a_lost_node_holds_one_instance),
    STORY(an_unmanaged_member_causes_no_notifications),
    STORY(a_switchover_by_hand_is_adopted),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
