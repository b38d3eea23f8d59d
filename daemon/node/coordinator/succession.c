/* succession.c - tells nodes in advance which gated resources they would take over (local/standby.c).
 *
 * When the cluster is idle, the coordinator asks the scheduler what it would do after the loss of each node
 * that runs a gated resource.  Each new plan withdraws all orders before its first action is sent. */
#include "daemon/node/coordinator/private.h"

#include "proto/runner/gate.h"

enum { REHEARSAL_GAP_MS = 20 }; /* other events are handled between two scheduler runs */

static const xmlNode *state_of(const struct node *node, const char *id)
{
    return cib_document_node_state(cib_replica_document(node->replica), id);
}

/* Whether a monitor on the node has verified a gate. */
static bool runs_gated(const xmlNode *state)
{
    HF_XML_EACH (resource, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
        HF_XML_EACH (op, resource, "lrm_rsc_op")
            if (hf_xml_get(op, HISTORY_GATE) != NULL)
                return true;
    return false;
}

static bool is_task(const struct graph_action *action, const char *task)
{
    return strcmp(action->op.task, task) == 0;
}

/* Whether the action is the one for which a gated resource needs its lock. */
static bool needs_lock(const struct graph_action *action)
{
    bool promotable = operation_param(&action->op, "CRM_meta_promoted_max") != NULL;

    return action->kind == GRAPH_RSC_OP && operation_param(&action->op, GATE_PARAM) != NULL &&
           is_task(action, promotable ? "promote" : "start");
}

struct search {
    const struct sched_graph *graph;
    const struct graph_action *goal;
    bool *visited;
    struct hf_buf after;
};

/* Whether the successor can handle this prerequisite without the coordinator.  It waits for gated resources,
 * and for VIPs, which its guard promotes.  It cancels the resource's monitors itself. */
static bool note_prerequisite(struct search *search, const struct graph_action *input)
{
    if (input->kind != GRAPH_RSC_OP || strcmp(input->node_name, search->goal->node_name) != 0)
        return false;
    if (is_task(input, "cancel"))
        return true;
    if (!needs_lock(input) &&
        !(is_task(input, "promote") && vip_is(input->op.class, input->op.provider, input->op.type)))
        return false;
    hf_buf_printf(&search->after, "%s ", input->op.resource);
    return true;
}

static bool note_prerequisites(struct search *search, const struct graph_action *action)
{
    if (action->blocked)
        return false;
    for (int i = 0; i < action->n_inputs; i++) {
        const struct graph_action *input = &search->graph->actions[action->inputs[i]];

        if (search->visited[action->inputs[i]])
            continue;
        search->visited[action->inputs[i]] = true;
        if (input->kind == GRAPH_PSEUDO ? !note_prerequisites(search, input)
                                        : !note_prerequisite(search, input))
            return false;
    }
    return true;
}

static void note_successor(struct succession *succession, uint32_t id)
{
    for (size_t i = 0; i < succession->n_successors; i++)
        if (succession->successors[i] == id)
            return;
    hf_grow(&succession->successors, &succession->successors_capacity, succession->n_successors + 1,
            sizeof(*succession->successors));
    succession->successors[succession->n_successors++] = id;
}

static void send_order(struct node *node, const struct sched_graph *graph, const struct graph_action *action)
{
    HF_CLEANUP(hf_freep) bool *visited = hf_calloc((size_t)graph->n_actions, sizeof(*visited));
    HF_CLEANUP(hf_freep) char *key = node_key_make(0, -1, RUNNER_OCF_OK, node->config.uuid);
    struct search search = {.graph = graph, .goal = action, .visited = visited};
    struct node_message message = {
        .kind = NODE_MESSAGE_STANDBY, .to = node_id_by_name(node, action->node_name), .action = action->op};

    if (message.to != 0 && note_prerequisites(&search, action)) {
        message.action.transition_key = key;
        message.text = (char *)hf_buf_text(&search.after);
        node_send(node, &message);
        note_successor(&node->controller->succession, message.to);
    }
    hf_buf_free(&search.after);
}

/* The scheduler holds an instance on the lost node unless its gate is verified, so only those are started. */
static void rehearse(struct node *node, const char *lost)
{
    const struct sched_input input = {.now = node->wall,
                                      .utc_offset = node->utc_offset,
                                      .executes = true,
                                      .probes_first = true,
                                      .rehearsed_loss = lost};
    struct sched_output *plan = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = sched_run(node_cib(node)->doc, &input, &plan);
    const struct sched_graph *graph;

    if (error != NULL)
        return;
    graph = sched_graph(plan);
    for (int i = 0; i < graph->n_actions; i++) {
        const struct graph_action *action = &graph->actions[i];

        if (needs_lock(action) && hf_xml_get(state_of(node, action->node_id), NODE_STANDS_BY) != NULL)
            send_order(node, graph, action);
    }
    sched_output_free(plan);
}

static bool has_gated(const struct status_resource *resources, int count)
{
    for (int i = 0; i < count; i++)
        if (resources[i].is_gated || has_gated(resources[i].children, resources[i].n_children))
            return true;
    return false;
}

void succession_planned(struct node *node)
{
    struct succession *succession = &node->controller->succession;
    const struct status_model *status = sched_status(node->controller->plan);

    for (size_t i = 0; i < succession->n_successors; i++)
        node_send(node,
                  &(struct node_message){.kind = NODE_MESSAGE_STAND_DOWN, .to = succession->successors[i]});
    succession->n_successors = succession->next_member = 0;
    succession->pending = status->have_quorum && !status->fencing_enabled && standby_is_useful(node) &&
                          !cib_replica_first_release(node->replica) &&
                          has_gated(status->resources, status->n_resources);
}

void succession_run(struct node *node)
{
    struct succession *succession = &node->controller->succession;
    char id[12];

    if (succession_deadline(node) > node->now)
        return;
    while (succession->next_member < node->n_members) {
        uint32_t member = node->members[succession->next_member++].id;

        if (runs_gated(state_of(node, node_id_text(member, id)))) {
            rehearse(node, node_name(node, member));
            succession->not_before = node->now + REHEARSAL_GAP_MS;
            return;
        }
    }
    succession->pending = false;
}

int64_t succession_deadline(const struct node *node)
{
    const struct succession *succession = &node->controller->succession;

    return succession->pending && controller_idle(node) ? succession->not_before : INT64_MAX;
}
