/* succession.c - tells nodes in advance which gated resources they would take over (local/standby.c).
 *
 * When the cluster is idle, the coordinator asks the scheduler what it would do after the loss of each node
 * that runs a gated resource.  Each new plan withdraws all orders before its first action is sent. */
#include "daemon/node/coordinator/private.h"

#include "proto/runner/gate.h"

enum { REHEARSAL_GAP_MS = 20 }; /* other events are handled between two scheduler runs */

/* Whether the node runs this resource, or any if it is NULL, behind a verified gate. */
static bool runs_gated(const struct status_resource *resources, int count, const char *resource,
                       const char *name)
{
    for (int i = 0; i < count; i++) {
        const struct status_resource *one = &resources[i];

        if (one->gate == STATUS_GATE_VERIFIED && one->node != NULL && strcmp(one->node, name) == 0 &&
            (resource == NULL || strcmp(one->id, resource) == 0))
            return true;
        if (runs_gated(one->children, one->n_children, resource, name))
            return true;
    }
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

static bool takes_orders(const struct node *node, const char *id)
{
    return hf_xml_get(cib_document_node_state(cib_replica_document(node->replica), id), NODE_STANDS_BY) !=
           NULL;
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

static void rehearse(struct node *node, const char *lost)
{
    const struct status_model *now = sched_status(node->controller->plan);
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

        if (needs_lock(action) && takes_orders(node, action->node_id) &&
            runs_gated(now->resources, now->n_resources, action->op.resource, lost))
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
    struct controller *controller = node->controller;
    struct succession *succession = &controller->succession;
    const struct status_model *status;

    if (succession_deadline(node) > node->now)
        return;
    /* The status of a plan with actions is the one from before those actions. */
    if (controller->progressed) {
        succession->pending = false;
        controller_want(node, "the successors of gated resources must be chosen");
        return;
    }
    status = sched_status(controller->plan);
    while (succession->next_member < node->n_members) {
        const char *name = node_name(node, node->members[succession->next_member++].id);

        if (runs_gated(status->resources, status->n_resources, NULL, name)) {
            rehearse(node, name);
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
