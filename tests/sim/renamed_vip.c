/* renamed_vip.c - an address has one owner although its VIP gets another id, and with it another lock.
 *
 * "vip" is renamed to "web".  The simulation gives them different addresses, so the stories compare them. */
#include "tests/sim/judge.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { OLD, NEW };
enum { SETTLE_MS = 10000, LOOK_MS = 5 };

#define BEGIN_MAINTENANCE "<change>" PROPERTY("maintenance-mode", "true") "</change>"
#define END_MAINTENANCE "<change><delete id='maintenance-mode-set'/></change>"
#define N2_MAINTENANCE(value) "<attribute node='n2' name='maintenance' value='" value "' lifetime='reboot'/>"
#define OWNER(rsc, node)                                                                                     \
    "<create into='constraints'><rsc_location id='" rsc "-owner' rsc='" rsc "-clone' role='Promoted' "       \
    "node='" node "' score='100'/></create>"
#define WEB                                                                                                  \
    STORY_RESOURCE("<clone id='web-clone'>" NVPAIR(                                                          \
        "meta_attributes", "promotable",                                                                     \
        "true") "<primitive id='web' class='ocf' provider='holdfast' type='VIP'/></clone>")
#define RENAME                                                                                               \
    "<change><delete id='may'/><delete id='vip-owner'/><delete id='vip-clone'/>" WEB OWNER("web",            \
                                                                                           "n1") "</change>"

static bool is_answered(const struct cluster *cluster, unsigned vip)
{
    return owners_answers(&cluster->machines[N1], vip) || owners_answers(&cluster->machines[N2], vip);
}

static void watch(struct report *report, struct cluster *cluster, int64_t ms)
{
    bool has_overlapped = false;

    for (; ms > 0; ms -= LOOK_MS) {
        cluster_elapse(cluster, LOOK_MS);
        has_overlapped = has_overlapped || (is_answered(cluster, OLD) && is_answered(cluster, NEW));
    }
    expect(report, !has_overlapped, "the old and the new VIP never answer at the same time");
}

static void change(struct report *report, struct cluster *cluster, const char *request)
{
    expect_done(report, cluster, N1, request);
    watch(report, cluster, SETTLE_MS);
}

static struct cluster *make(struct report *report, unsigned owner)
{
    static const char *const vips[] = {"vip", "web", NULL};
    struct cluster *cluster =
        cluster_new(&(struct cluster_options){.nodes = 2,
                                              .locks = true,
                                              .always = true,
                                              .token_ms = TOKEN_MS,
                                              .vips = vips,
                                              .print = report->print,
                                              .configuration = STORY_BEGIN("false") STORY_VIP "</change>"});

    cluster_elapse(cluster, SETTLE_MS);
    change(report, cluster,
           owner == N1 ? "<change>" OWNER("vip", "n1") "</change>"
                       : "<change>" OWNER("vip", "n2") "</change>");
    expect(report, cluster_where(cluster, "vip") == (int)owner, "the VIP is on its preferred node");
    return cluster;
}

static struct cluster *make_renamed_in_maintenance(struct report *report, unsigned owner)
{
    struct cluster *cluster = make(report, owner);

    change(report, cluster, BEGIN_MAINTENANCE);
    change(report, cluster, RENAME);
    return cluster;
}

static void expect_new_vip(struct report *report, struct cluster *cluster)
{
    expect(report, is_answered(cluster, NEW) && !is_answered(cluster, OLD), "only the new VIP answers");
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    cluster_free(cluster);
}

static void expect_wait_for_n2(struct report *report, struct cluster *cluster)
{
    change(report, cluster, END_MAINTENANCE);
    watch(report, cluster, TAKEOVER_MS / 2);
    expect(report, one_resource_status_says(cluster, N1, "the deleted VIP vip"), "status names the cause");
}

static void expect_start_after_confirmation(struct report *report, struct cluster *cluster)
{
    cluster_power_off(cluster, N2);
    watch(report, cluster, SETTLE_MS);
    change(report, cluster, "<confirm-off node='n2'/>");
    expect_new_vip(report, cluster);
}

static void the_new_vip_starts_after_a_slow_stop(struct report *report)
{
    struct cluster *cluster = make(report, N2);

    cluster_slow(cluster, N2, "vip", "stop", 3000);
    change(report, cluster, RENAME);
    expect_new_vip(report, cluster);
}

static void the_owner_stays_in_maintenance(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N2);

    change(report, cluster, N2_MAINTENANCE("on"));
    expect_wait_for_n2(report, cluster);
    change(report, cluster, N2_MAINTENANCE("off"));
    expect_new_vip(report, cluster);
}

static void the_owner_leaves(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N2);

    cluster_request(cluster, N2, "<shutdown/>", SETTLE_MS);
    watch(report, cluster, SETTLE_MS);
    expect_wait_for_n2(report, cluster);
    expect_start_after_confirmation(report, cluster);
}

static void the_owner_loses_its_daemon(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N2);

    cluster_kill(cluster, N2, TAKEOVER_MS);
    expect_wait_for_n2(report, cluster);
    watch(report, cluster, TAKEOVER_MS);
    expect_new_vip(report, cluster);
}

static void the_owner_loses_its_corosync(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N2);

    world_hang_corosync(cluster->world, N2, true);
    watch(report, cluster, 3 * SETTLE_MS);
    expect_wait_for_n2(report, cluster);
    expect_start_after_confirmation(report, cluster);
}

/* The deleted VIP is then unmanaged on both nodes. */
static void the_backup_stays_in_maintenance(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N1);

    change(report, cluster, N2_MAINTENANCE("on"));
    expect_wait_for_n2(report, cluster);
    change(report, cluster, N2_MAINTENANCE("off"));
    expect_new_vip(report, cluster);
}

static void a_backup_that_has_left_does_not_take_the_old_vip(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N1);

    cluster_request(cluster, N2, "<shutdown/>", SETTLE_MS);
    watch(report, cluster, SETTLE_MS);
    change(report, cluster, END_MAINTENANCE);
    expect_new_vip(report, cluster);
}

static void a_restored_vip_fails_over_again(struct report *report)
{
    struct cluster *cluster = make_renamed_in_maintenance(report, N1);

    change(
        report, cluster,
        "<change><delete id='web-owner'/><delete id='web-clone'/>" STORY_VIP OWNER("vip", "n1") "</change>");
    change(report, cluster, END_MAINTENANCE);
    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, 2000);
    expect(report, cluster_where(cluster, "vip") == N2, "the guard takes over before corosync's timeout");
    cluster_free(cluster);
}

static void a_rename_is_refused_while_a_backup_is_in_maintenance(struct report *report)
{
    struct cluster *cluster = make(report, N1);

    change(report, cluster, N2_MAINTENANCE("on"));
    expect(report, cluster_request(cluster, N1, RENAME, SETTLE_MS) == HF_REFUSED, "it is refused");
    cluster_free(cluster);
}

static void a_dead_node_does_not_delay_the_new_vip(struct report *report)
{
    struct cluster *cluster = make(report, N2);

    cluster_power_off(cluster, N2);
    watch(report, cluster, TAKEOVER_MS / 2);
    change(report, cluster, RENAME);
    expect_new_vip(report, cluster);
}

static void a_daemon_hangs_during_the_rename(struct report *report)
{
    for (unsigned i = 0; i < 4; i++) {
        unsigned owner = i % 2, hung = i / 2, other = 1 - hung;
        struct cluster *cluster = make(report, owner);

        process_stop(world_place(cluster->world, hung), true);
        cluster_request(cluster, other, RENAME, 1000);
        for (int look = 0; look < 10; look++) {
            watch(report, cluster, SETTLE_MS / 2);
            if (is_answered(cluster, OLD))
                expect(report, !one_resource_status_says(cluster, other, "is not served"),
                       "status reports no outage while the old VIP answers");
            else
                expect(report, !one_resource_status_says(cluster, other, "may still be serving"),
                       "status does not rely on a VIP that has stopped");
        }
        process_stop(world_place(cluster->world, hung), false);
        watch(report, cluster, 2 * SETTLE_MS);
        expect_new_vip(report, cluster);
    }
}

static const struct story stories[] = {
    STORY(a_daemon_hangs_during_the_rename),
    STORY(the_new_vip_starts_after_a_slow_stop),
    STORY(the_owner_stays_in_maintenance),
    STORY(the_owner_leaves),
    STORY(the_owner_loses_its_daemon),
    STORY(the_owner_loses_its_corosync),
    STORY(the_backup_stays_in_maintenance),
    STORY(a_backup_that_has_left_does_not_take_the_old_vip),
    STORY(a_restored_vip_fails_over_again),
    STORY(a_rename_is_refused_while_a_backup_is_in_maintenance),
    STORY(a_dead_node_does_not_delay_the_new_vip),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
