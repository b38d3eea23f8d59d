/* unresponsive.c - keeps a VIP's services away from a node that could not start them.
 *
 * Such a node is online, but its holdfastd does not answer or it has no agent runner.  Its guard would still
 * take the VIP, and clients would then wait for a start that does not happen. */
#include "daemon/sched/model.h"

static bool unresponsive_owns(const struct resource *clone, const struct node *node)
{
    for (int i = 0; i < clone->children.n; i++) {
        const struct resource *instance = clone->children.at[i];

        if (instance->orig_role == ROLE_PROMOTED && sc_nodes_have(&instance->active, node))
            return true;
    }
    return false;
}

/* A daemon may have started a service without reporting it.  Only a lock makes a start elsewhere safe then.
 */
static void unresponsive_ban(struct run *run, struct resource *service, struct node *node)
{
    if (service->kind != KIND_PRIMITIVE)
        return;
    if (!node->is_silent)
        sc_ban_new_role(run, SC_NO_RUNNER, service, node, false);
    else if (sc_ieq(sc_attr(&service->meta, "requires"), "lease"))
        sc_ban_new_role(run, SC_NO_DAEMON, service, node, false);
}

static void unresponsive_avoid(struct run *run, struct node *node)
{
    for (int i = 0; i < run->resources.n; i++) {
        struct resource *clone = run->resources.at[i];
        struct resources companions;

        if (!sc_is_single_vip(clone) || unresponsive_owns(clone, node))
            continue;
        companions = sc_vip_companions(run, clone);
        for (int k = 0; k < companions.n; k++)
            unresponsive_ban(run, companions.at[k], node);
    }
}

void sc_avoid_unresponsive(struct run *run)
{
    for (int n = 0; n < run->nodes.n; n++) {
        struct node *node = run->nodes.at[n];

        if (node->online && (node->is_silent || sched_lacks_runner(node->state)))
            unresponsive_avoid(run, node);
    }
}
