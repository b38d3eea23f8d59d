/* vip_retries.c - tells whether a VIP would gain from the retry of a service or a proxy.
 *
 * barred.c lists the failures that keep resources off nodes.  The coordinator clears a failure sooner if it
 * keeps a VIP on a worse node, and retries a service that runs nowhere on the node that has its VIP. */
#include "daemon/sched/explain.h"

static struct resource *find_vip(struct run *run, struct resource *rsc, struct resources *seen)
{
    struct colocations list = sc_this_with(run, rsc);
    struct resource *vip = NULL;

    for (int i = 0; vip == NULL && i < list.n; i++) {
        const struct colocation *with = list.at[i];

        if (with->score < SC_INFINITY || with->attribute != NULL || sc_resources_have(seen, with->primary))
            continue;
        SC_PUSH(run, seen, with->primary);
        if (!sc_is_or_holds_vip(with->primary))
            vip = find_vip(run, with->primary, seen);
        else if (with->primary_role == ROLE_PROMOTED)
            vip = with->primary;
    }
    return vip;
}

/* The VIP that a service follows, and its next owner.  The owner is NULL if there is none, or no such VIP. */
struct home {
    struct resource *vip;
    const struct node *owner;
};

static struct home find_home(struct run *run, struct resource *service)
{
    struct home home = {0};

    if (sc_top(service)->kind != KIND_CLONE)
        home.vip = find_vip(run, service, &(struct resources){0});
    for (int i = 0; home.vip != NULL && i < home.vip->children.n; i++)
        if (home.vip->children.at[i]->next_role == ROLE_PROMOTED)
            home.owner = home.vip->children.at[i]->assigned;
    return home;
}

static bool is_vip_with_proxy(const struct colocation *with)
{
    return sc_is_with_cloned_proxy(with) && sc_is_or_holds_vip(with->dependent);
}

bool sc_serves_vip(struct run *run, struct resource *rsc)
{
    struct colocations list = sc_with_this(run, sc_top(rsc));

    for (int i = 0; i < list.n; i++)
        if (is_vip_with_proxy(list.at[i]))
            return true;
    return find_home(run, rsc).vip != NULL;
}

void sc_vip_home(struct run *run, struct resource *rsc, struct sched_barred *barred)
{
    struct home home = find_home(run, rsc);
    struct resources services;

    if (home.owner == NULL)
        return;
    barred->home = home.owner->name;
    barred->has_neighbours = sc_vip_has_cloned_proxy(run, home.vip);
    services = sc_vip_services(run, home.vip);
    for (int i = 0; i < services.n; i++)
        barred->has_neighbours |= services.at[i]->kind == KIND_PRIMITIVE && services.at[i]->assigned != NULL;
}

/* The services have been placed by now, so their scores no longer tell where they could run. */
static struct vip_company company_if_forgiven(struct run *run, struct resource *vip, struct node *node,
                                              bool owns)
{
    struct vip_company company = {0};
    struct resources services = sc_vip_services(run, vip);

    sc_vip_proxies(run, vip, node, owns, &company);
    for (int i = 0; i < services.n; i++) {
        struct resource *rsc = services.at[i];

        company.missing += rsc->kind == KIND_PRIMITIVE && rsc->assigned == NULL &&
                           sc_threshold_reached(run, rsc, node, NULL);
    }
    return company;
}

static int count_faults(struct run *run, const struct resource *vip, const struct node *node)
{
    for (int i = 0; i < vip->children.n; i++)
        if (vip->children.at[i]->assigned == node)
            return sc_vip_faults(run, vip->children.at[i], node);
    return 0;
}

bool sc_vip_is_held_back(struct run *run, struct resource *rsc, struct node *node)
{
    struct home home = sc_threshold_reached(run, rsc, node, NULL) ? find_home(run, rsc) : (struct home){0};
    struct vip_company own, other;

    if (home.owner == NULL || home.owner == node || !sc_will_be_on(home.vip, node))
        return false;
    own = company_if_forgiven(run, home.vip, sc_node_find(run, home.owner->name), true);
    other = company_if_forgiven(run, home.vip, node, false);
    if (count_faults(run, home.vip, node) < count_faults(run, home.vip, home.owner))
        return sc_vip_lack(&other, own.empty) <= sc_vip_lack(&own, 0);
    return sc_vip_lack(&other, own.empty) < sc_vip_lack(&own, 0);
}

static bool lacks_proxy_on(struct run *run, struct resource *vip, const struct node *owner)
{
    struct vip_company company = {0};

    sc_vip_proxies(run, vip, owner, true, &company);
    return company.missing > 0 || company.empty > 0;
}

bool sc_vip_needs_proxy_on(struct run *run, struct resource *proxy, const struct node *node)
{
    struct colocations list = sc_with_this(run, sc_top(proxy));

    for (int i = 0; i < list.n; i++) {
        struct resource *vip = list.at[i]->dependent;

        if (!is_vip_with_proxy(list.at[i]) || !sc_will_be_on(vip, node))
            continue;
        for (int k = 0; k < vip->children.n; k++) {
            const struct resource *instance = vip->children.at[k];

            if (instance->next_role == ROLE_PROMOTED && instance->assigned != NULL &&
                instance->assigned != node && lacks_proxy_on(run, vip, instance->assigned))
                return true;
        }
    }
    return false;
}
