/* vip_priority.c - converts the scheduler's promotion scores to VRRP priorities, and sends them to the nodes.
 */
#include <strings.h>

#include "daemon/node/base/modes.h"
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

void vip_priorities_repeat(struct controller *controller, const char *node_id)
{
    for (size_t i = 0; i < controller->n_told; i++)
        if (controller->told[i].node == strtoul(node_id, NULL, 10))
            controller->told[i].priority = -1;
}

static bool has_stopped_its_vips(const struct node *node, uint32_t id)
{
    return node_left_cleanly(node, id) && !modes_in_maintenance(node, id) && !modes_is_all_unmanaged(node);
}

/* The guard of an absent node may still bid, if that node keeps its VIPs without quorum or has only lost its
 * daemon. */
static bool knows_all_rivals(const struct node *node, const struct sched_output *plan)
{
    bool stops = strcasecmp(node_property(node, "no-quorum-policy", "stop"), "stop") == 0;

    for (size_t i = 0; i < node->n_names; i++)
        if (!node_is_member(node, node->names[i].id) && !has_stopped_its_vips(node, node->names[i].id) &&
            (!stops || node_is_heard(node, node->names[i].id)))
            return false;
    return sched_status(plan)->have_quorum;
}

/* The list begins with the VIP's best instance, and continues with those of other resources.  The owner's
 * daemon may be gone when the next plan is made, so only VIP_UNRIVALLED depends on the health of the other
 * nodes.  While the VIP is being probed, the plan knows no owner, and any node may have it. */
static int flags_of(const struct sched_promotion *list, int count, int rank, bool knows_rivals)
{
    const struct sched_promotion *own = &list[rank];
    bool is_owner = own->promoted || own->owns, has_other = false, has_sound = false, has_owner = false;
    int flags = 0;

    for (int i = 0; i < count && strcmp(list[i].resource, own->resource) == 0; i++) {
        has_other = has_other || i != rank;
        has_sound = has_sound || (i != rank && list[i].score >= 0 && !list[i].has_fault);
        has_owner = has_owner || list[i].owns;
    }
    if (((rank == 0 && own->promoted) || !has_owner) && knows_rivals && !has_sound)
        flags |= VIP_UNRIVALLED;
    if (own->is_portable && has_other)
        flags |= VIP_NEEDS_DAEMON;
    if (own->is_portable && is_owner)
        flags |= VIP_HEEDS_CALL | (own->followers > 0 ? VIP_TAKES_LOCKS : 0);
    else if (!own->is_portable && own->followers == 0)
        flags |= VIP_HEEDS_CALL | VIP_STAYS_IF_SOUND;
    return flags | (own->is_portable && !own->is_ready && !is_owner ? VIP_UNREADY : 0);
}

void vip_distribute(struct node *node, const struct sched_output *plan)
{
    int count, rank = 0;
    const struct sched_promotion *list = sched_promotions(plan, &count);
    bool knows_rivals = knows_all_rivals(node, plan);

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
        queued += NODE_RANK_FLAGS * flags_of(list + i - rank, count - i + rank, rank, knows_rivals);
        tell(node, &list[i], list[i].score < 0 ? 0 : PRIORITY_BEST - place * PRIORITY_STEP, queued);
    }
}
