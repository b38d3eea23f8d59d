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
    bool has_arrived;
};

static struct home find_home(struct run *run, struct resource *service)
{
    struct home home = {0};

    if (sc_top(service)->kind != KIND_CLONE)
        home.vip = find_vip(run, service, &(struct resources){0});
    for (int i = 0; home.vip != NULL && i < home.vip->children.n; i++) {
        const struct resource *instance = home.vip->children.at[i];

        if (instance->next_role != ROLE_PROMOTED)
            continue;
        home.owner = instance->assigned;
        home.has_arrived = instance->orig_role == ROLE_PROMOTED && !sc_eq(instance->pending_task, "promote");
    }
    return home;
}

bool sc_only_prefers_service(struct run *run, const struct colocation *with)
{
    struct resource *vip = with->score < SC_INFINITY ? find_home(run, with->primary).vip : NULL;

    return vip != NULL && vip != with->dependent;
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
    barred->awaits_vip = !home.has_arrived && run->input->silent[0] != '\0';
    barred->has_neighbours = sc_vip_has_cloned_proxy(run, home.vip);
    services = sc_vip_services(run, home.vip);
    for (int i = 0; i < services.n; i++)
        barred->has_neighbours |= services.at[i]->kind == KIND_PRIMITIVE && services.at[i]->assigned != NULL;
}

/* What a node would offer to VIPs that move together, if all failures were cleared. */
struct prospect {
    struct vip_company company;
    int faults;
};

/* The services have been placed by now, so their scores no longer tell where they could run. */
static void prospect_add(struct run *run, struct prospect *prospect, struct resource *vip, struct node *node,
                         bool owns)
{
    struct resources services = sc_vip_services(run, vip);

    sc_vip_proxies(run, vip, node, owns, &prospect->company);
    for (int i = 0; i < services.n; i++) {
        struct resource *rsc = services.at[i];

        prospect->company.missing += rsc->kind == KIND_PRIMITIVE && rsc->assigned == NULL &&
                                     sc_threshold_reached(run, rsc, node, NULL);
    }
    for (int i = 0; i < vip->children.n; i++)
        if (vip->children.at[i]->assigned == node)
            prospect->faults += sc_vip_faults(run, vip->children.at[i], node);
}

static bool will_be_promoted_on(const struct resource *clone, const struct node *node)
{
    for (int i = 0; i < clone->children.n; i++)
        if (clone->children.at[i]->assigned == node && clone->children.at[i]->next_role == ROLE_PROMOTED)
            return true;
    return false;
}

/* The VIPs on the node that would have to change places with this one. */
static struct resources find_rivals(struct run *run, struct resource *vip, const struct node *node)
{
    struct colocations ties[] = {sc_this_with(run, vip), sc_with_this(run, vip)};
    struct resources rivals = {0};

    for (size_t k = 0; k < HF_ARRAY_LENGTH(ties); k++)
        for (int i = 0; i < ties[k].n; i++) {
            const struct colocation *with = ties[k].at[i];
            struct resource *other = with->primary == vip ? with->dependent : with->primary;

            if (with->score <= -SC_INFINITY && sc_is_single_vip(other) && will_be_promoted_on(other, node))
                SC_PUSH(run, &rivals, other);
        }
    return rivals;
}

bool sc_vip_is_held_back(struct run *run, struct resource *rsc, struct node *node)
{
    struct home home = sc_threshold_reached(run, rsc, node, NULL) ? find_home(run, rsc) : (struct home){0};
    struct prospect own = {0}, other = {0};
    struct resources party, rivals;
    int gain;

    if (home.owner == NULL || home.owner == node || !sc_will_be_on(home.vip, node))
        return false;
    party = sc_vip_party(run, home.vip);
    for (int i = 0; i < party.n; i++) {
        prospect_add(run, &own, party.at[i], sc_node_find(run, home.owner->name), true);
        prospect_add(run, &other, party.at[i], node, false);
    }
    rivals = find_rivals(run, home.vip, node);
    for (int i = 0; i < rivals.n; i++) {
        prospect_add(run, &own, rivals.at[i], node, true);
        prospect_add(run, &other, rivals.at[i], sc_node_find(run, home.owner->name), false);
    }
    gain = sc_vip_lack(&own.company, 0) - sc_vip_lack(&other.company, own.company.empty);
    return other.faults < own.faults ? gain >= 0 : gain > 0;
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
