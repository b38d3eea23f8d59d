/* gate_support.c - see gate_support.h. */
#include "cli/config/gate_support.h"

#include "daemon/cib/query.h"
#include "proto/facts/guard.h"
#include "proto/facts/facts.h"

static struct gate_support support_of(const struct status_report *report, const struct status_node *node)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};
    const struct fact *fact;

    if (!node->online)
        return (struct gate_support){
            hf_asprintf("node %s is offline and cannot confirm that it supports the gate", node->name),
            false};
    facts_parse(&facts,
                cib_transient(cib_node_state(report->root, node->name), facts_attribute(FACTS_GUARD)));
    fact = facts_next(&facts, FACT_SERVICE_GATE, NULL);
    if (fact == NULL)
        return (struct gate_support){
            hf_asprintf("node %s runs an older version or has only just started", node->name), false};
    if (fact_is(fact, 0, FACT_GATE_SUPPORTED))
        return (struct gate_support){0};
    if (fact_is(fact, 0, FACT_GATE_NO_LOCKS))
        return (struct gate_support){hf_asprintf("node %s has no lock servers", node->name), true};
    if (fact_is(fact, 0, FACT_GATE_NO_GUARD))
        return (struct gate_support){hf_asprintf("holdfast-guard is not running on node %s", node->name),
                                     false};
    if (fact_is(fact, 0, FACT_GATE_NO_CGROUP))
        return (struct gate_support){hf_asprintf("node %s does not have cgroup v2", node->name), true};
    return (struct gate_support){
        hf_asprintf("holdfast-guard cannot use the kernel's gate on node %s", node->name), true};
}

struct gate_support gate_support_read(const struct status_report *report)
{
    struct gate_support result = {0};

    if (report->model->n_nodes == 0)
        result.obstacle = hf_strdup("the configuration has no nodes");
    for (int i = 0; i < report->model->n_nodes && !result.is_certain; i++) {
        struct gate_support own = support_of(report, &report->model->nodes[i]);

        if (own.is_certain || result.obstacle == NULL) {
            gate_support_clear(&result);
            result = own;
        } else {
            gate_support_clear(&own);
        }
    }
    return result;
}

void gate_support_clear(struct gate_support *support)
{
    free(support->obstacle);
    *support = (struct gate_support){0};
}
