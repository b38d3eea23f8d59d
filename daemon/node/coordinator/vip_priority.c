/* vip_priority.c - converts the scheduler's promotion scores to VRRP priorities, and sends them to the nodes.
 */
#include "daemon/node/coordinator/private.h"

enum {
    PRIORITY_BEST = 250, /* of the node where the scheduler wants the VIP most */
    PRIORITY_STEP = 10,
    RANKS = 24, /* further ones share the last priority */
};

static bool is_vip(const struct sched_promotion *promotion)
{
    return vip_is(promotion->class_, promotion->provider, promotion->type);
}

/* What a node was told of a VIP; the list is sorted. */
static struct told *told_to(struct controller *controller, uint32_t to, const char *resource)
{
    size_t low = 0, high = controller->n_told;
    struct told *told;

    while (low < high) {
        size_t middle = (low + high) / 2;
        int order = strcmp(controller->told[middle].resource, resource);

        if (order == 0 && controller->told[middle].node == to)
            return &controller->told[middle];
        if (order < 0 || (order == 0 && controller->told[middle].node < to))
            low = middle + 1;
        else
            high = middle;
    }
    hf_grow(&controller->told, &controller->told_capacity, controller->n_told + 1, sizeof(*told));
    told = &controller->told[low];
    memmove(told + 1, told, (controller->n_told++ - low) * sizeof(*told));
    *told = (struct told){.node = to, .resource = hf_strdup(resource), .priority = -1};
    return told;
}

static void tell(struct node *node, const struct sched_promotion *promotion, int priority, int rank)
{
    uint32_t to = node_id_by_name(node, promotion->node);
    struct told *told = told_to(node->controller, to, promotion->resource);
    struct node_message message = {.kind = NODE_MESSAGE_PRIORITY,
                                   .to = to,
                                   .text = (char *)promotion->resource,
                                   .rc = priority,
                                   .status = rank};

    if (told->priority == priority && told->rank == rank)
        return;
    told->priority = priority;
    told->rank = rank;
    node_send(node, &message);
}

void vip_distribute(struct node *node, const struct sched_output *plan)
{
    int count, rank = 0;
    const struct sched_promotion *list = sched_promotions(plan, &count);

    for (int i = 0; i < count; i++) {
        int place, queued;

        if (!is_vip(&list[i]))
            continue;
        rank = i > 0 && strcmp(list[i - 1].resource, list[i].resource) == 0 ? rank + 1 : 0;
        place = rank < RANKS ? rank : RANKS - 1;
        /* The owner does not queue for its lock, so its first successor bids without delay. */
        queued = place > 0 && list[i - rank].promoted ? place - 1 : place;
        /* Before it is started it may have no score yet, and 0 would be an order to stay away. */
        if (!list[i].active && list[i].score < 0)
            continue;
        tell(node, &list[i], list[i].score < 0 ? 0 : PRIORITY_BEST - place * PRIORITY_STEP, queued);
    }
}
