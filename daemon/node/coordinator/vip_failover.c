/* vip_failover.c - delays the scheduler while the guards move a VIP by themselves. */
#include "daemon/node/coordinator/private.h"

enum { MOVE_LIMIT_MS = 1000 }; /* the time for another node to take a VIP that its owner lost */

void vip_failover_seen(struct node *node, const char *resource, const xmlNode *op)
{
    struct controller *controller = node->controller;
    bool promoted = vip_op_is_promoted(op);

    for (size_t i = 0; i < controller->n_moving; i++) {
        if (strcmp(controller->moving[i].resource, resource) != 0)
            continue;
        free(controller->moving[i].resource);
        controller->moving[i] = controller->moving[--controller->n_moving];
        break;
    }
    if (promoted || hf_xml_get(op, HISTORY_MOVED) == NULL || vip_is_promoted_somewhere(node, resource))
        return;
    hf_grow(&controller->moving, &controller->moving_capacity, controller->n_moving + 1,
            sizeof(*controller->moving));
    controller->moving[controller->n_moving++] =
        (struct moving){.until = node->now + MOVE_LIMIT_MS, .resource = hf_strdup(resource)};
}

int64_t vip_failover_until(const struct node *node)
{
    int64_t until = 0;

    for (size_t i = 0; i < node->controller->n_moving; i++)
        if (node->controller->moving[i].until > until)
            until = node->controller->moving[i].until;
    return until;
}
