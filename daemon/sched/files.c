/* files.c - keeps resources away from nodes that lack the current managed files. */
#include "proto/files.h"

#include "daemon/cib/query.h"
#include "daemon/sched/model.h"

static bool is_active_on(const struct resource *rsc, const struct node *node, bool promoted)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (is_active_on(rsc->children.at[i], node, promoted))
            return true;
    return rsc->children.n == 0 && sc_nodes_have(&rsc->active, node) &&
           (!promoted || rsc->orig_role == ROLE_PROMOTED);
}

void sc_ban_role(struct run *run, const char *id, struct resource *rsc, struct node *node, bool promoted)
{
    struct location *ban = sc_location_new(run, id, rsc, -SC_INFINITY, NULL, node);

    if (promoted)
        ban->role_filter = ROLE_PROMOTED;
}

void sc_ban_new_role(struct run *run, const char *id, struct resource *rsc, struct node *node, bool promoted)
{
    if (!is_active_on(rsc, node, promoted))
        sc_ban_role(run, id, rsc, node, promoted);
}

/* A ban from the promoted role gives a VIP priority 0, so that the node's guard does not take it either. */
static void ban_new_roles(struct run *run, struct resource *rsc, struct node *node)
{
    if ((rsc->flags & RSC_FENCE_DEVICE) == 0)
        sc_ban_new_role(run, FILES_PROPERTY, rsc, node,
                        (rsc->flags & RSC_PROMOTABLE) != 0 && is_active_on(rsc, node, false));
}

void sc_apply_files(struct run *run)
{
    const char *stamp = cib_property(run->cib, FILES_PROPERTY);

    for (int n = 0; stamp != NULL && n < run->by_name.n; n++) {
        struct node *node = run->by_name.at[n];

        if (node->remote || !node->online ||
            !files_are_outdated(stamp, sc_attr(&node->attrs, FILES_ATTRIBUTE)))
            continue;
        for (int r = 0; r < run->resources.n; r++)
            ban_new_roles(run, run->resources.at[r], node);
    }
}
