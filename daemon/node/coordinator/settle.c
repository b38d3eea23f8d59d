/* settle.c - answers clients that wait for the cluster to settle. */
#include "daemon/node/coordinator/private.h"

static bool same_waiter(const struct waiter *one, const struct waiter *other)
{
    return one->from == other->from && one->ticket == other->ticket;
}

/* Whether every member has delivered the updates that it had pending at the time of the request. */
static bool heard_of_all(struct node *node, const struct waiter *waiter)
{
    for (size_t i = 0; i < node->controller->n_awaited; i++)
        if (same_waiter(&node->controller->awaited[i].waiter, waiter) &&
            node_is_member(node, node->controller->awaited[i].member))
            return false;
    return true;
}

static void await_nobody(struct controller *controller, const struct waiter *waiter)
{
    for (size_t i = controller->n_awaited; i-- > 0;)
        if (same_waiter(&controller->awaited[i].waiter, waiter))
            controller->awaited[i] = controller->awaited[--controller->n_awaited];
}

void settle_answer(struct node *node)
{
    struct controller *controller = node->controller;
    size_t kept = 0;

    if (controller->n_waiters == 0 || !node_settled(node))
        return;
    for (size_t i = 0; i < controller->n_waiters; i++) {
        struct waiter *waiter = &controller->waiters[i];

        if (!heard_of_all(node, waiter)) {
            controller->waiters[kept++] = *waiter;
            continue;
        }
        await_nobody(controller, waiter);

        struct node_message message = {
            .kind = NODE_MESSAGE_SETTLED, .to = waiter->from, .ticket = waiter->ticket, .text = ""};

        node_send(node, &message);
    }
    controller->n_waiters = kept;
}

bool controller_has_no_work(const struct node *node)
{
    const struct controller *controller = node->controller;

    if (controller == NULL || controller->wanted || controller->planning || controller->walk != NULL ||
        controller->rescore_by != 0 || controller->held || members_awaited(node) ||
        !executor_is_published(node) || !cib_replica_status_is_applied(node->replica) ||
        started_searching(node))
        return false;
    return members_published(node);
}

bool controller_idle(const struct node *node)
{
    return controller_has_no_work(node) && cib_replica_idle(node->replica);
}

bool node_settled(const struct node *node)
{
    return controller_idle(node) && !lost_awaited(node);
}

void controller_settle(struct node *node, uint32_t from, uint64_t ticket)
{
    struct controller *controller = node->controller;
    struct waiter waiter = {from, ticket};

    if (controller == NULL)
        return;
    for (size_t i = 0; i < controller->n_waiters; i++)
        if (same_waiter(&controller->waiters[i], &waiter))
            return;
    for (size_t i = 0; i < node->n_members; i++) {
        if (node->members[i].id == node->self)
            continue;
        hf_grow(&controller->awaited, &controller->awaited_capacity, controller->n_awaited + 1,
                sizeof(*controller->awaited));
        controller->awaited[controller->n_awaited++] = (struct awaited){node->members[i].id, waiter};
    }
    hf_grow(&controller->waiters, &controller->waiters_capacity, controller->n_waiters + 1,
            sizeof(*controller->waiters));
    controller->waiters[controller->n_waiters++] = waiter;
}

void controller_caught_up(struct node *node, uint32_t member, const struct node_message *message)
{
    struct controller *controller = node->controller;
    struct waiter waiter = {(uint32_t)message->rc, message->ticket};

    if (controller == NULL)
        return;
    for (size_t i = controller->n_awaited; i-- > 0;)
        if (controller->awaited[i].member == member && same_waiter(&controller->awaited[i].waiter, &waiter))
            controller->awaited[i] = controller->awaited[--controller->n_awaited];
}
