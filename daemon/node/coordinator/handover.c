/* handover.c - tells the agent that demotes a VIP about its successor, and about other VIPs to demote.
 *
 * A VIP moves as soon as it is demoted, because the successor's guard does not wait for its own agent.  But
 * running a thousand agents takes a minute.  If many demotions are queued on a node, the first agent
 * therefore performs the others too, and the cluster catches up as after a fast move (vip.c).  This is
 * disabled while a member runs version 0.1.0, whose guard may wait for the promotion. */
#include "daemon/node/coordinator/private.h"

/* An agent with notify=true would get SUCCESSOR_PARAM anyway. */
#define SUCCESSOR_PARAM "CRM_meta_notify_promote_uname"
#define OTHERS_PARAM "CRM_meta_demote_also"

enum {
    OTHERS_FEW = 8, /* up to this many queued demotions are not batched */
    OTHERS_BYTES = CIB_MESSAGE_LIMIT / 2,
};

static bool handover_is_demotion(const struct graph_action *action)
{
    return action->kind == GRAPH_RSC_OP && strcmp(action->op.task, "demote") == 0 &&
           vip_is(action->op.class, action->op.provider, action->op.type);
}

static const struct sched_promotion *handover_successor(const struct sched_output *plan,
                                                        const struct graph_action *demotion)
{
    int count;
    const struct sched_promotion *list = sched_promotions(plan, &count);

    for (int i = 0; i < count; i++)
        if (list[i].promoted && strcmp(list[i].resource, demotion->op.resource) == 0 &&
            strcmp(list[i].node, demotion->node_name) != 0)
            return &list[i];
    return NULL;
}

/* Like a fast move, a demotion need not wait for its monitor to be cancelled.  Nor need it wait for its own
 * agent, which may be one of dozens that are starting. */
static bool handover_is_due(const struct controller *controller, const struct graph_action *demotion)
{
    const struct sched_graph *graph = sched_graph(controller->plan);
    enum transition_action_state state = transition_state(controller->walk, demotion->id);
    int awaited = transition_awaited(controller->walk, demotion->id);

    for (int i = 0; i < demotion->n_inputs; i++) {
        const struct graph_action *input = &graph->actions[demotion->inputs[i]];

        awaited -= strcmp(input->op.task, "cancel") == 0 &&
                   strcmp(input->op.resource, demotion->op.resource) == 0 &&
                   transition_state(controller->walk, input->id) != TRANSITION_CONFIRMED;
    }
    return awaited == 0 && (state == TRANSITION_WAITING || state == TRANSITION_EXECUTING);
}

/* The VIP's sync group, which the guard moves as a whole; NULL if it has none. */
static const char *handover_group(const struct graph_action *demotion)
{
    return operation_param(&demotion->op, "sync_group");
}

static bool handover_same_group(const struct graph_action *one, const struct graph_action *other)
{
    const char *a = handover_group(one), *b = handover_group(other);

    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

static void handover_name_others(struct controller *controller, const struct graph_action *first,
                                 struct operation *call)
{
    const struct sched_graph *graph = sched_graph(controller->plan);
    HF_CLEANUP(hf_freep) int *others = hf_calloc((size_t)graph->n_actions, sizeof(*others));
    HF_CLEANUP(hf_buf_free) struct hf_buf words = {0};
    const struct graph_action *last = first;
    int count = 0, waiting = 0;

    for (int i = 0; i < graph->n_actions && words.length < OTHERS_BYTES; i++) {
        const struct graph_action *other = &graph->actions[i];
        const struct sched_promotion *successor;

        if (other == first || controller->handed[i] || !handover_is_demotion(other) ||
            strcmp(other->node_name, first->node_name) != 0 || handover_same_group(other, last) ||
            !handover_is_due(controller, other))
            continue;
        successor = handover_successor(controller->plan, other);
        if (successor == NULL || !successor->active) /* no owner until the successor's start has run */
            continue;
        hf_buf_printf(&words, "%s%s=%s", count == 0 ? "" : " ", other->op.resource, successor->node);
        others[count++] = i;
        waiting += transition_state(controller->walk, other->id) == TRANSITION_WAITING;
        last = other;
    }
    if (waiting <= OTHERS_FEW)
        return;
    for (int i = 0; i < count; i++)
        controller->handed[others[i]] = true;
    operation_add_param(call, OTHERS_PARAM, hf_buf_text(&words));
}

void handover_complete(struct node *node, const struct graph_action *action, struct operation *call)
{
    struct controller *controller = node->controller;
    const struct sched_promotion *successor =
        handover_is_demotion(action) ? handover_successor(controller->plan, action) : NULL;

    if (successor == NULL)
        return;
    if (operation_param(call, SUCCESSOR_PARAM) == NULL)
        operation_add_param(call, SUCCESSOR_PARAM, successor->node);
    if (cib_replica_first_release(node->replica))
        return;
    if (controller->handed == NULL)
        controller->handed = hf_calloc((size_t)sched_graph(controller->plan)->n_actions, sizeof(bool));
    handover_name_others(controller, action, call);
}
