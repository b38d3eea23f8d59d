/* lease_terms.c - tells each member what a plan means for its node lease (daemon/sched/lease_terms.h). */
#include "daemon/sched/lease_terms.h"

#include "daemon/node/coordinator/private.h"

static struct told_terms *lease_terms_told(struct controller *controller, uint32_t member)
{
    for (size_t i = 0; i < controller->n_terms; i++)
        if (controller->terms[i].node == member)
            return &controller->terms[i];
    controller->terms = hf_realloc(controller->terms, controller->n_terms + 1, sizeof(*controller->terms));
    controller->terms[controller->n_terms] = (struct told_terms){.node = member};
    return &controller->terms[controller->n_terms++];
}

void lease_terms_forget(struct controller *controller)
{
    while (controller->n_terms > 0)
        hf_buf_free(&controller->terms[--controller->n_terms].message);
    free(HF_STEAL(controller->terms));
}

void lease_terms_repeat(struct controller *controller, const char *id)
{
    char text[12];

    for (size_t i = 0; i < controller->n_terms; i++)
        if (strcmp(node_id_text(controller->terms[i].node, text), id) == 0)
            hf_buf_free(&controller->terms[i].message);
}

static void lease_terms_tell(struct node *node, uint32_t member, const struct sched_lease_terms *terms)
{
    const struct node_message message = {.kind = NODE_MESSAGE_TERMS,
                                         .to = member,
                                         .ticket = terms->stop_ms < INT32_MAX ? (uint64_t)terms->stop_ms
                                                                              : INT32_MAX,
                                         .rc = terms->awaits_migration,
                                         .text = (char *)terms->shared,
                                         .key = (char *)terms->parked};
    struct hf_buf *last = &lease_terms_told(node->controller, member)->message, bytes = {0};
    bool is_new;

    node_message_encode(&message, &bytes);
    is_new = last->data == NULL || bytes.length != last->length ||
             memcmp(bytes.data, last->data, bytes.length) != 0;
    hf_buf_free(last);
    *last = bytes;
    if (is_new && member == node->self)
        own_lease_terms(node, &message);
    else if (is_new)
        node_send(node, &message);
}

static bool lease_terms_are_passing(const struct sched_output *plan)
{
    const struct sched_graph *graph = sched_graph(plan);

    for (const struct graph_action *action = graph->actions; action < graph->actions + graph->n_actions;
         action++)
        if (action->kind == GRAPH_RSC_OP && !action->blocked &&
            (strcmp(action->op.task, "stop") == 0 || strcmp(action->op.task, "demote") == 0))
            return true;
    return false;
}

void lease_terms_distribute(struct node *node, const struct sched_output *plan)
{
    struct controller *controller = node->controller;

    if (!own_lease_applies(node)) {
        lease_terms_forget(controller);
        return;
    }
    for (size_t i = 0; i < node->n_members; i++) {
        const struct sched_lease_terms *terms = sched_lease_terms(plan, node_name(node, node->members[i].id));

        if (terms == NULL)
            continue;
        lease_terms_tell(node, node->members[i].id, terms);
        if ((terms->awaits_migration || terms->parked[0] != '\0') && lease_terms_are_passing(plan)) {
            /* The terms cover the states before and after the transition.  The next plan narrows them. */
            controller->recheck_at = node->wall + 1;
            controller->recheck_by = node->now + 1000;
        }
    }
}
