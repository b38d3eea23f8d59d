/* size.c - many nodes and many resources. */
#include "tests/sim/story.h"

#include <string.h>

#include "lib/xml.h"

static const char *const exclusive[] = {"r0", NULL};

static struct cluster *make(struct report *report, unsigned nodes, unsigned resources, uint32_t lease_ms)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf change = {0};
    struct cluster *cluster = cluster_new(&(struct cluster_options){.nodes = nodes,
                                                                    .seed = 1,
                                                                    .resources = exclusive,
                                                                    .always = true,
                                                                    .locks = lease_ms > 0,
                                                                    .lease_ms = lease_ms,
                                                                    .print = report->print});

    expect_settled(report, cluster);
    hf_buf_puts(&change, STORY_BEGIN("false"));
    for (unsigned i = 0; i < resources; i++)
        hf_buf_printf(&change,
                      STORY_RESOURCE("<primitive id='r%u' class='ocf' provider='heartbeat' type='Dummy'/>"),
                      i);
    hf_buf_puts(&change, "</change>");
    expect_done(report, cluster, 0, hf_buf_text(&change));
    return cluster;
}

static unsigned count_probed(const struct cluster *cluster)
{
    unsigned count = 0;

    HF_XML_EACH (state, hf_xml_child(cluster_cib(cluster, 0), "status"), "node_state")
        HF_XML_EACH (resource, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
            const xmlNode *op = hf_xml_child(resource, "lrm_rsc_op");

            count += strcmp(hf_xml_get_or(op, "op-status", ""), "-1") != 0 ||
                     strcmp(hf_xml_get_or(op, "operation", ""), "monitor") != 0;
        }
    return count;
}

static void a_node_is_not_flooded_with_probes(struct report *report)
{
    struct cluster *cluster = make(report, 2, 300, 0);
    unsigned most = 0;

    for (int i = 0; i < 500; i++) {
        unsigned now = cluster_count(cluster, "monitor") - count_probed(cluster);

        most = now > most ? now : most;
        cluster_elapse(cluster, 2);
    }
    expect(report, most > 48 && most <= 2 * 48, "some dozen are under way at a time");
    expect_settled(report, cluster);
    expect(report, cluster_count(cluster, "monitor") == 600, "each resource is probed once on each node");
    expect(report, cluster_count(cluster, "start") == 300, "and started once");
    cluster_free(cluster);
}

static void scores_do_not_keep_aborting_a_large_transition(struct report *report)
{
    struct cluster *cluster = make(report, 2, 600, 0);
    unsigned before;

    for (int i = 0; i < 1000 && cluster_count(cluster, "monitor") == 0; i++)
        cluster_elapse(cluster, 1);
    before = cluster_transitions(cluster);
    for (int score = 1; score <= 5; score++) {
        HF_CLEANUP(hf_freep)
        char *request = hf_asprintf("<attribute node='n1' name='master-db' value='%d'/>", score);

        expect_done(report, cluster, 0, request);
    }
    cluster_elapse(cluster, 100);
    expect(report, cluster_transitions(cluster) == before, "the transition goes on");
    expect_settled(report, cluster);
    expect(report, cluster_transitions(cluster) == before + 1, "one more run takes all scores into account");
    expect(report, cluster_count(cluster, "start") == 600, "everything is started once");
    cluster_free(cluster);
}

static unsigned count_running(const struct cluster *cluster, unsigned node, unsigned resources)
{
    unsigned count = 0;

    for (unsigned i = 0; i < resources; i++) {
        HF_CLEANUP(hf_freep) char *id = hf_asprintf("r%u", i);

        count += cluster_where(cluster, id) == (int)node;
    }
    return count;
}

/* The most stops that were under way at a time on n1, which had its share of the resources. */
static unsigned watch_stops(struct cluster *cluster, unsigned resources)
{
    unsigned before = resources / world_size(cluster_world(cluster)), most = 0;

    for (int ms = 0; ms < 5000 && cluster_count(cluster, "stop") == 0; ms++)
        cluster_elapse(cluster, 1);
    for (int ms = 0; ms < 50; ms++) {
        unsigned now = cluster_count(cluster, "stop") - (before - count_running(cluster, 0, resources));

        most = now > most ? now : most;
        cluster_elapse(cluster, 1);
    }
    return most;
}

static void stops_take_turns_only_with_quorum(struct report *report)
{
    struct cluster *cluster = make(report, 2, 240, 0);

    expect_settled(report, cluster);
    expect_done(report, cluster, 0, "<attribute node='n1' name='standby' value='on' lifetime='forever'/>");
    expect(report, watch_stops(cluster, 240) <= 48, "a standby does not flood the node");
    expect_settled(report, cluster);
    expect(report, count_running(cluster, 0, 240) == 0, "and empties it");
    cluster_free(cluster);

    cluster = make(report, 3, 240, 0);
    expect_settled(report, cluster);
    cluster_cut(cluster, (const unsigned[WORLD_NODES]){1});
    expect(report, watch_stops(cluster, 240) > 48, "a node that is cut off stops all at once");
    cluster_free(cluster);
}

/* In a group of this size members pause between their messages, and a joiner's state is deflated. */
static void sixteen_nodes_start_and_take_a_joiner(struct report *report)
{
    struct cluster *cluster = make(report, 16, 64, 0);

    expect_settled(report, cluster);
    cluster_crash(cluster, 9, 200);
    cluster_elapse(cluster, 30000);
    expect_settled(report, cluster);
    expect(report,
           cib_digest_equal(cib_digest_tree(hf_xml_child(cluster_cib(cluster, 9), "status")),
                            cib_digest_tree(hf_xml_child(cluster_cib(cluster, 0), "status"))),
           "the joiner has the status");
    expect(report, cluster_count(cluster, "start") == 64, "everything was started once");
    expect(report, cluster_exits(cluster) == 0, "nobody was expelled");
    cluster_free(cluster);
}

static void a_new_view_does_not_wait_for_the_lock_that_it_has(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, 3000);
    unsigned before;

    expect_settled(report, cluster);
    before = cluster_transitions(cluster);
    cluster_crash(cluster, cluster_decider(cluster) == 2 ? 1 : 2, 200);
    cluster_elapse(cluster, 2000);
    expect(report, cluster_transitions(cluster) > before, "the coordinator decides within less than a lease");
    cluster_free(cluster);
}

/* A large group is rarely idle, and each redundant write would keep it busy until the next one. */
static void a_score_that_is_said_again_is_not_written_while_others_write(struct report *report)
{
    static const char score[] = "<attribute node='n1' name='master-r0' value='1000' lifetime='reboot'/>";
    struct cluster *cluster = make(report, 16, 1, 0);
    HF_CLEANUP(hf_freep) char *before = NULL;

    expect_done(report, cluster, 0, score);
    expect_settled(report, cluster);
    world_freeze(cluster_world(cluster), 9);
    cluster_request(cluster, 1, "<attribute node='n2' name='uplink' value='1' lifetime='reboot'/>", 200);
    before = hf_strdup(hf_xml_get(cluster_cib(cluster, 0), "num_updates"));
    expect(report, cluster_request(cluster, 0, score, 200) == HF_OK, "it waits for nobody");
    expect(report, strcmp(before, hf_xml_get(cluster_cib(cluster, 0), "num_updates")) == 0,
           "nothing is written");
    cluster_free(cluster);
}

static const struct story stories[] = {
    STORY(a_node_is_not_flooded_with_probes),
    STORY(scores_do_not_keep_aborting_a_large_transition),
    STORY(stops_take_turns_only_with_quorum),
    STORY(sixteen_nodes_start_and_take_a_joiner),
    STORY(a_new_view_does_not_wait_for_the_lock_that_it_has),
    STORY(a_score_that_is_said_again_is_not_written_while_others_write),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
