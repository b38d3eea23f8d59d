/* reservations.c - reserves the target of a live migration before the source runs migrate_to.
 *
 * An agent's migrate_to may make the resource run on the target.  The target therefore first runs a probe
 * that names the migration, and admits and records that probe like a start (doc/live-migration.md).
 *
 * The graph has one action for both steps.  The exit code in a transition key tells them apart. */
#include "daemon/node/coordinator/private.h"

static bool reservation_is_for(const struct graph_action *action)
{
    return action->kind == GRAPH_RSC_OP && strcmp(action->op.task, "migrate_to") == 0;
}

/* The migrate_from that follows the action, or NULL. */
static const struct graph_action *reservation_arrival(const struct sched_graph *graph,
                                                      const struct graph_action *action)
{
    for (const struct graph_action *at = graph->actions; at < graph->actions + graph->n_actions; at++) {
        if (at->kind != GRAPH_RSC_OP || strcmp(at->op.task, "migrate_from") != 0)
            continue;
        for (int i = 0; i < at->n_inputs; i++)
            if (&graph->actions[at->inputs[i]] == action && strcmp(at->op.resource, action->op.resource) == 0)
                return at;
    }
    return NULL;
}

const struct graph_action *reservation_target(const struct node *node, const struct graph_action *action)
{
    return reservation_is_for(action) ? reservation_arrival(sched_graph(node->controller->plan), action)
                                      : NULL;
}

bool reservation_begin(struct node *node, const struct graph_action *action)
{
    const struct graph_action *arrival = reservation_target(node, action);
    struct controller *controller = node->controller;
    HF_CLEANUP(hf_freep) char *key = NULL;
    struct graph_action probe;

    if (arrival == NULL)
        return false;
    hf_grow(&controller->reserving, &controller->reserving_capacity, controller->n_reserving + 1,
            sizeof(*controller->reserving));
    controller->reserving[controller->n_reserving++] = action->id;
    key = hf_asprintf("%s_monitor_0", arrival->op.resource);
    probe = *arrival;
    probe.id = action->id;
    probe.op.task = "monitor";
    probe.op.key = key;
    probe.op.target_rc = RUNNER_OCF_NOT_RUNNING;
    probe.op.start_delay_ms = 0;
    probe.op.no_record = false;
    dispatch_order(node, &probe);
    return true;
}

static int *reservation_find(const struct controller *controller, int action)
{
    for (size_t i = 0; i < controller->n_reserving; i++)
        if (controller->reserving[i] == action)
            return &controller->reserving[i];
    return NULL;
}

bool reservation_is_awaited(const struct node *node, const struct graph_action *action)
{
    return reservation_find(node->controller, action->id) != NULL;
}

static const struct graph_action *reservation_action(const struct node *node, const struct node_key *key)
{
    const struct graph_action *action = NULL;

    if (key->target_rc != RUNNER_OCF_NOT_RUNNING)
        return NULL;
    for (int i = 0; (action = transition_under_way(node->controller->walk, i)) != NULL; i++)
        if (action->id == key->action)
            return reservation_is_for(action) ? action : NULL;
    return NULL;
}

bool reservation_ended(struct node *node, const struct node_key *key, int rc, int status)
{
    const struct graph_action *action = reservation_action(node, key);
    struct controller *controller = node->controller;
    int *awaited = reservation_find(controller, key->action);

    if (action == NULL || awaited == NULL)
        return action != NULL; /* a result may be reported twice */
    *awaited = controller->reserving[--controller->n_reserving];
    if (status == RUNNER_DONE && rc == RUNNER_OCF_NOT_RUNNING)
        dispatch_order(node, action);
    else
        controller_walk(node, &(struct transition_event){.type = TRANSITION_RESULT,
                                                         .now = node->now,
                                                         .action = action->id,
                                                         .rc = RUNNER_OCF_ERROR,
                                                         .status = RUNNER_ERROR});
    return true;
}
