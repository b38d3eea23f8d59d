/* groups.c - scenarios for sync groups and preempt_delay; see story.h.
 *
 * The VIP `inner' is on eth0 and `outer' on eth1.  Corosync's token is much longer than the lease, so a move
 * within a lease is the guards' work. */
#include "lib/buf.h"
#include "tests/sim/story.h"

enum { LEASE_MS = 1000, TOKEN_MS = 5000, AT_ONCE_MS = 100, DELAY_MS = 30000, SEEDS = 12 };

#define PARAMETER(id, name, value) "<nvpair id='" id "-" name "' name='" name "' value='" value "'/>"
#define PREFER(id, node, score)                                                                              \
    "<rsc_location id='" id "-on-" node "' rsc='" id "-clone' role='Promoted' node='" node "' score='" score \
    "'/>"
#define COLOCATION(id, with)                                                                                 \
    "<rsc_colocation id='together' score='INFINITY' rsc='" id "-clone' rsc-role='Promoted' with-rsc='" with  \
    "-clone' with-rsc-role='Promoted'/>"
#define DELAY PARAMETER("inner", "preempt_delay", "30")

static const char *const members[] = {"inner", "outer", NULL};
static const char *const colocations[] = {"", COLOCATION("outer", "inner"), COLOCATION("inner", "outer")};

static void add_vip(struct hf_buf *xml, const char *id, const char *parameters)
{
    hf_buf_printf(xml,
                  "<create into='resources'><clone id='%s-clone'><meta_attributes id='%s-meta'>"
                  "<nvpair id='%s-promotable' name='promotable' value='true'/></meta_attributes>"
                  "<primitive id='%s' class='ocf' provider='holdfast' type='VIP'>"
                  "<instance_attributes id='%s-set'><nvpair id='%s-group' name='sync_group' value='gate'/>%s"
                  "</instance_attributes></primitive></clone></create>",
                  id, id, id, id, id, id, parameters);
    hf_buf_printf(xml,
                  "<create into='constraints'><rsc_location id='%s-may' rsc='%s-clone'>"
                  "<rule id='%s-rule' role='Promoted' score='1000'>"
                  "<expression id='%s-any' attribute='#uname' operation='defined'/></rule></rsc_location>"
                  "</create>",
                  id, id, id, id);
}

/* The seed also chooses the number of nodes, and whether and how the members are colocated. */
static struct cluster *make(struct report *report, uint64_t seed, const char *inner, const char *constraint)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};
    const char *const constraints[] = {colocations[seed % HF_ARRAY_LENGTH(colocations)], constraint};
    struct cluster *cluster;

    hf_buf_puts(&xml, STORY_BEGIN("false"));
    add_vip(&xml, "inner", inner);
    add_vip(&xml, "outer", PARAMETER("outer", "nic", "eth1"));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(constraints); i++)
        if (*constraints[i] != '\0')
            hf_buf_printf(&xml, "<create into='constraints'>%s</create>", constraints[i]);
    hf_buf_puts(&xml, "</change>");
    cluster = cluster_new(&(struct cluster_options){.nodes = 2 + (unsigned)(seed % 2),
                                                    .seed = seed,
                                                    .vips = members,
                                                    .locks = true,
                                                    .lease_ms = LEASE_MS,
                                                    .token_ms = TOKEN_MS,
                                                    .print = report->print});
    expect_settled(report, cluster);
    expect_done(report, cluster, 0, hf_buf_text(&xml));
    expect_settled(report, cluster);
    cluster_elapse(cluster, 3000);
    return cluster;
}

/* The node that answers for both addresses, or -1. */
static int owner_of(const struct cluster *cluster)
{
    int inner = cluster_where(cluster, "inner");

    return inner >= 0 && inner == cluster_where(cluster, "outer") ? inner : -1;
}

static void expect_stays(struct report *report, struct cluster *cluster, int node, int64_t ms)
{
    bool stays = node >= 0;

    for (int64_t passed = 0; passed < ms && stays; passed += 10) {
        cluster_elapse(cluster, 10);
        stays = owner_of(cluster) == node;
    }
    expect(report, stays, "the group stays where it is");
    expect_settled(report, cluster);
}

static void expect_moves(struct report *report, struct cluster *cluster, int from, int64_t ms)
{
    cluster_elapse(cluster, ms);
    expect(report, from >= 0 && owner_of(cluster) >= 0 && owner_of(cluster) != from,
           "another node has the whole group in time");
}

static void a_group_survives_a_power_cut_within_a_lease(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct cluster *cluster = make(report, seed, "", "");
        int owner = owner_of(cluster);

        cluster_elapse(cluster, (int64_t)seed * 37);
        cluster_power_off(cluster, owner > 0 ? (unsigned)owner : 0);
        expect_moves(report, cluster, owner, LEASE_MS + 50);
        expect_stays(report, cluster, owner_of(cluster), 3 * TOKEN_MS);
        cluster_free(cluster);
    }
}

static void a_group_leaves_a_lost_carrier_at_once(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct cluster *cluster = make(report, seed, "", "");

        for (int round = 0; round < 3 && owner_of(cluster) >= 0; round++) {
            int owner = owner_of(cluster);

            cluster_carrier(cluster, (unsigned)owner, false);
            expect_moves(report, cluster, owner, AT_ONCE_MS);
            expect_stays(report, cluster, owner_of(cluster), 3000);
            cluster_carrier(cluster, (unsigned)owner, true);
            expect_stays(report, cluster, owner_of(cluster), 3000);
        }
        expect(report, owner_of(cluster) >= 0, "a node has the group");
        cluster_free(cluster);
    }
}

/* A location constraint of either member moves both, and the guard of the former owner is a backup again. */
static void the_scores_of_all_members_count(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct cluster *cluster = make(report, seed, "", PREFER("inner", "n1", "50"));

        expect(report, owner_of(cluster) == 0, "the group is where one member is preferred");
        expect_done(report, cluster, 0,
                    "<change><create into='constraints'>" PREFER("outer", "n2", "100") "</create></change>");
        expect_settled(report, cluster);
        expect_stays(report, cluster, 1, 3000);
        cluster_carrier(cluster, 1, false);
        expect_moves(report, cluster, 1, AT_ONCE_MS);
        expect_stays(report, cluster, 0, 3000);
        cluster_free(cluster);
    }
}

static void a_ban_of_one_member_keeps_the_group_away(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed += 2) {
        struct cluster *cluster = make(report, seed, "", PREFER("outer", "n1", "-INFINITY"));

        expect_stays(report, cluster, 1, 1000);
        cluster_power_off(cluster, 1);
        cluster_elapse(cluster, 3 * TOKEN_MS);
        expect(report, cluster_where(cluster, "inner") == -1, "the banned node does not take over");
        cluster_free(cluster);
    }
}

/* With eth1 tracked by `inner', a lost carrier is two faults.  A node on which `outer' cannot run has one. */
static void the_node_with_fewer_faults_wins(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed += 6) {
        struct cluster *cluster =
            make(report, seed, PARAMETER("inner", "track_interface", "eth1"),
                 "<rsc_location id='ban' rsc='outer-clone' node='n2' score='-INFINITY'/>");

        expect_stays(report, cluster, 0, 1000);
        cluster_carrier(cluster, 0, false);
        cluster_elapse(cluster, 5000);
        expect(report, cluster_where(cluster, "inner") == 1, "the node with one fault serves what it can");
        cluster_carrier(cluster, 0, true);
        cluster_elapse(cluster, 5000);
        expect_stays(report, cluster, 0, 1000);
        cluster_free(cluster);
    }
}

static void a_preferred_node_waits_for_its_delay(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed += 2) {
        struct cluster *cluster = make(report, seed, DELAY, PREFER("outer", "n1", "100"));

        cluster_elapse(cluster, DELAY_MS);
        expect_stays(report, cluster, 0, 1000);
        for (int round = 0; round < 2; round++) { /* a second fault makes the delay begin again */
            cluster_carrier(cluster, 0, false);
            cluster_elapse(cluster, 2000);
            cluster_carrier(cluster, 0, true);
            expect_stays(report, cluster, 1, DELAY_MS - 2000);
        }
        cluster_elapse(cluster, 4000);
        expect_stays(report, cluster, 0, 5000);

        cluster_power_off(cluster, 0);
        cluster_elapse(cluster, 3 * TOKEN_MS);
        cluster_power_on(cluster, 0);
        expect_stays(report, cluster, 1, DELAY_MS);
        cluster_elapse(cluster, DELAY_MS);
        expect_stays(report, cluster, 0, 1000);
        cluster_free(cluster);
    }
}

static void the_delay_does_not_hold_a_takeover_up(struct report *report)
{
    for (uint64_t seed = 0; seed < SEEDS; seed += 2) {
        struct cluster *cluster = make(report, seed, DELAY, PREFER("inner", "n1", "100"));

        cluster_carrier(cluster, 0, false);
        cluster_elapse(cluster, 2000);
        cluster_carrier(cluster, 0, true);
        expect_stays(report, cluster, 1, 2000);
        if (seed % 4 == 0)
            cluster_carrier(cluster, 1, false);
        else
            cluster_power_off(cluster, 1);
        expect_moves(report, cluster, 1, seed % 4 == 0 ? AT_ONCE_MS : LEASE_MS + 50);
        cluster_carrier(cluster, 1, true);
        expect_stays(report, cluster, 0, 2 * DELAY_MS);
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(a_group_survives_a_power_cut_within_a_lease),
    STORY(a_group_leaves_a_lost_carrier_at_once),
    STORY(the_scores_of_all_members_count),
    STORY(a_ban_of_one_member_keeps_the_group_away),
    STORY(the_node_with_fewer_faults_wins),
    STORY(a_preferred_node_waits_for_its_delay),
    STORY(the_delay_does_not_hold_a_takeover_up),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
