/* walk.c - advances or aborts the current transition. */
#include "daemon/node/coordinator/private.h"
#include "proto/transition_log.h"

void controller_want(struct node *node, const char *why)
{
    struct controller *controller = node->controller;

    if (controller == NULL)
        return;
    controller->outdated = true;
    controller->not_before = 0; /* what happened need not wait for a fencing that failed */
    if (!controller->wanted) {
        controller->wanted = true;
        free(controller->why);
        controller->why = hf_strdup(why);
    }
    if (controller->walk != NULL) {
        struct transition_event event = {
            .type = TRANSITION_ABORT,
            .now = node->now,
            .priority = TRANSITION_INFINITY,
            .then = TRANSITION_RESTART,
            .reason = why,
        };

        controller_walk(node, &event);
    }
}

/* The same plan for the same CIB would only fail in the same way, many times a second.  Of what was taken
 * over it is not known whether it was begun with what is configured. */
bool controller_must_run_again(const struct controller *controller, enum transition_then then)
{
    return controller->n_adopted > 0 ||
           (then == TRANSITION_RESTART && controller->acted && !controller->gave_up);
}

/* An action can wait for one that is never run, such as the restart of an unmanaged resource.  A new plan
 * may not need that one any more.  Each such plan must be smaller than the last, so that they come to an end.
 */
static bool may_get_further(const struct controller *controller, const struct transition_counts *counts)
{
    return controller->progressed && !controller->gave_up && counts->confirmed < counts->total &&
           (controller->stuck_total == 0 || counts->total < controller->stuck_total);
}

static void ended(struct node *node, const struct transition_update *update)
{
    struct controller *controller = node->controller;
    struct transition_counts counts = transition_counts(controller->walk);
    bool is_stuck = update->reason == NULL && may_get_further(controller, &counts);

    controller->stuck_total = is_stuck ? counts.total : 0;
    node_log(node, LOG_NOTICE, TRANSITION_LOG_PREFIX TRANSITION_LOG_END ", %d failed%s%s",
             node->coordinator->transition, counts.confirmed, counts.total, counts.failed,
             update->reason != NULL ? ", aborted because " : "",
             update->reason != NULL ? update->reason : "");
    transition_free(HF_STEAL(controller->walk)); /* controller_want() would abort it and end it again */
    if (controller_must_run_again(controller, update->then))
        controller->wanted = true;
    else if (recovery_tried(controller->recovery))
        controller_want(node, "a failed action was retried");
    else if (is_stuck)
        controller_want(node, "the last transition left actions undone");
}

/* Steps the walk and does what it says.  Doing may end an action at once, which comes back here: the walk is
 * therefore only ended when the outermost step is through. */
void controller_walk(struct node *node, const struct transition_event *event)
{
    struct controller *controller = node->controller;
    struct transition_update update = transition_step(controller->walk, event);
    int count = update.n_dispatch;
    HF_CLEANUP(hf_freep)
    const struct graph_action **dispatch =
        hf_memdup(update.dispatch, (size_t)count * sizeof(*update.dispatch));

    for (int i = 0; i < update.n_failed; i++) {
        node_log(node, LOG_WARNING, "%s on %s failed", update.failed[i]->op.key,
                 update.failed[i]->node_name == NULL ? "no node" : update.failed[i]->node_name);
        node_record(node, (struct event_record){.kind = RECORD_DETAIL});
    }
    controller->depth++;
    for (int i = 0; i < count; i++)
        dispatch_action(node, dispatch[i]);
    controller->depth--;
    if (update.ended)
        controller->over = true;
    if (controller->depth == 0 && controller->over) {
        struct transition_event last = {.type = TRANSITION_TICK, .now = node->now};

        update = transition_step(controller->walk, &last);
        controller->over = false;
        if (update.ended)
            ended(node, &update);
    }
}
