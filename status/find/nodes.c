/* nodes.c - findings about quorum and the state of each node. */
#include "status/find/finders.h"

void find_node_problems(const struct status_report *report, struct findings *findings)
{
    if (!report->model->have_quorum)
        findings_add(findings, FINDING_NO_QUORUM, SEVERITY_DOWN, "", NULL, "no quorum");
    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];

        if (!node->online)
            findings_add(findings, FINDING_NODE_OFFLINE, SEVERITY_DEGRADED, node->name, node->name,
                         "node %s is offline", node->name);
    }
}
