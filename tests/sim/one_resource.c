/* one_resource.c - see one_resource.h. */
#include "tests/sim/one_resource.h"

#include <string.h>

#include "lib/xml.h"
#include "status/report.h"
#include "tests/sim/machine.h"

struct cluster *one_resource_cluster(struct report *report, struct cluster_options options)
{
    static const char *const exclusive[] = {"r", NULL};
    struct cluster *cluster;

    options.nodes = options.nodes != 0 ? options.nodes : 2;
    options.resources = exclusive;
    options.always = options.locks = true;
    options.majority = options.nodes > 2;
    options.token_ms = TOKEN_MS;
    options.print = report->print;
    cluster = cluster_new(&options);
    expect_settled(report, cluster);
    return cluster;
}

void one_resource_place(struct report *report, struct cluster *cluster, unsigned node)
{
    HF_CLEANUP(hf_freep)
    char *request = hf_asprintf("<change><create into='constraints'>"
                                "<rsc_location id='r-on' rsc='r' node='n%u' score='100'/></create></change>",
                                node + 1);

    expect_done(report, cluster, N1, request);
    expect_settled(report, cluster);
    cluster_elapse(cluster, 3000); /* for a first monitor */
    expect(report, cluster_where(cluster, "r") == (int)node, "r runs on its preferred node");
}

void one_resource_cut(struct cluster *cluster, unsigned first)
{
    unsigned side[WORLD_NODES] = {0};

    for (unsigned i = first; i < cluster->options.nodes; i++)
        side[i] = 1;
    cluster_cut(cluster, side);
    cluster_favour(cluster, N1);
}

void one_resource_expect(struct report *report, struct cluster *cluster, unsigned node)
{
    HF_CLEANUP(hf_freep) char *claim = hf_asprintf("r runs on n%u only", node + 1);

    cluster_elapse(cluster, TAKEOVER_MS);
    expect(report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    expect(report, cluster_where(cluster, "r") == (int)node, claim);
}

bool one_resource_status_says(struct cluster *cluster, unsigned node, const char *text)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(status_report_freep)
    struct status_report *report = daemon_status(&cluster->machines[node], &reply);

    for (size_t i = 0; i < report->findings.count; i++)
        if (strstr(report->findings.item[i].message, text) != NULL)
            return true;
    return false;
}
