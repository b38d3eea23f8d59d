/* vip_company.c - finds the resources that belong with a VIP and would be down on a node.
 *
 * There are two kinds.  A service follows the VIP by a colocation, and is placed after it.  The VIP follows a
 * proxy, which has been placed already.  sync_group.c uses the result to end the effect of a move, and to
 * take the VIP away from a failed proxy. */
#include "daemon/sched/explain.h"

enum { STARTED_S = 3 }; /* how soon to look again at a proxy that is starting */

struct search {
    struct run *run;
    const struct node *node;
    bool owns; /* the VIP is on the node now */
    struct resources seen;
    struct vip_company *company;
};

static bool company_is_new(struct search *search, struct resource *rsc)
{
    for (int i = 0; i < search->seen.n; i++)
        if (search->seen.at[i] == rsc)
            return false;
    SC_PUSH(search->run, &search->seen, rsc);
    return true;
}

static void company_lacks(struct search *search, const struct resource *rsc)
{
    if (search->company->missing++ == 0)
        search->company->first = rsc;
}

static bool company_is_vip(const struct resource *rsc)
{
    return rsc->children.n > 0 ? company_is_vip(rsc->children.at[0]) : sc_is_vip(rsc);
}

/* --- services that follow the VIP --- */

static void company_add_followers(struct search *search, struct resource *rsc);

static void company_add_service(struct search *search, struct resource *rsc)
{
    const struct placement *placement = sc_placement(&rsc->allowed, search->node);

    if (company_is_vip(rsc) || sc_is_disabled(rsc) || !company_is_new(search, rsc))
        return;
    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        company_add_service(search, rsc->children.at[i]);
    if (rsc->kind != KIND_GROUP && (rsc->flags & RSC_MANAGED) &&
        (placement == NULL || placement->score <= -SC_INFINITY))
        company_lacks(search, rsc);
    if (rsc->kind == KIND_PRIMITIVE && !(rsc->flags & RSC_MANAGED) && rsc->active.n > 0 &&
        !sc_nodes_have(&rsc->active, search->node))
        search->company->strands = true;
    company_add_followers(search, rsc);
}

/* A service with an optional colocation can run elsewhere.  One without influence must not move the VIP. */
static void company_add_followers(struct search *search, struct resource *rsc)
{
    struct colocations list = sc_with_this(search->run, rsc);

    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];

        if (with->score >= SC_INFINITY && with->attribute == NULL && sc_has_influence(with, NULL) &&
            (with->primary_role == ROLE_PROMOTED || !company_is_vip(rsc)))
            company_add_service(search, with->dependent);
    }
}

/* --- proxies that the VIP follows --- */

/* With `started', the instance must already run there.  Otherwise each retry of a broken proxy would call the
 * VIP back. */
static bool company_is_there(struct search *search, struct resource *rsc, bool promoted, bool started)
{
    int there = 0, wanted = 0;

    if (rsc->children.n == 0) {
        if (rsc->assigned != search->node || (promoted && rsc->next_role != ROLE_PROMOTED))
            return false;
        if (!started || (sc_nodes_have(&rsc->active, search->node) && rsc->under_way != TASK_STOP &&
                         !(rsc->flags & (RSC_START_PENDING | RSC_FAILED))))
            return true;
        if (rsc->flags & RSC_MANAGED) {
            search->company->is_coming = true;
            SC_PUSH(search->run, &search->run->coming_proxies, rsc);
        }
        return false;
    }
    for (int i = 0; i < rsc->children.n; i++) {
        wanted += !sc_is_disabled(rsc->children.at[i]);
        there += company_is_there(search, rsc->children.at[i], promoted, started);
    }
    return there > 0 && (rsc->kind != KIND_GROUP || there >= wanted);
}

static bool company_is_proxy(const struct colocation *with)
{
    return with->score > 0 && with->attribute == NULL && !company_is_vip(with->primary) &&
           sc_top(with->primary)->kind != KIND_BUNDLE;
}

/* Only such a proxy can run on a node before the VIP moves there. */
static bool company_is_cloned(const struct colocation *with)
{
    return with->primary_role != ROLE_PROMOTED && sc_top(with->primary)->kind == KIND_CLONE;
}

/* The owner keeps the VIP during a probe or a planned restart of a proxy that has not failed there. */
static void company_add_proxies(struct search *search, struct resource *clone)
{
    struct colocations list = sc_this_with(search->run, clone);

    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];
        bool promoted = with->primary_role == ROLE_PROMOTED;
        bool started = company_is_cloned(with) &&
                       (!search->owns || sc_last_failure(search->run, with->primary, search->node) != NULL);

        if (company_is_proxy(with) && company_is_new(search, with->primary) &&
            !company_is_there(search, with->primary, promoted, started))
            company_lacks(search, with->primary);
    }
}

const struct resource *sc_vip_ailing_proxy(struct run *run, struct resource *clone, const struct node *node,
                                           bool starting)
{
    struct colocations list = sc_this_with(run, clone);

    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];
        struct vip_company company = {0};
        struct search search = {.run = run, .node = node, .company = &company};
        bool has_failed;

        if (!company_is_proxy(with) || !company_is_cloned(with))
            continue;
        has_failed = sc_last_failure(run, with->primary, node) != NULL;
        if ((has_failed || starting) && !company_is_there(&search, with->primary, false, true) &&
            (has_failed || company.is_coming))
            return with->primary;
    }
    return NULL;
}

void sc_await_proxies(struct run *run)
{
    for (int i = 0; i < run->coming_proxies.n; i++) {
        const struct resource *proxy = run->coming_proxies.at[i];
        const struct action *start = sc_first_action(proxy, TASK_START, proxy->assigned);

        if (start != NULL && (start->flags & ACT_RUNNABLE)) {
            sc_recheck(run, run->now + STARTED_S);
            return;
        }
    }
    run->awaits_proxy = false;
}

void sc_vip_company(struct run *run, struct resource *clone, const struct node *node, bool owns,
                    struct vip_company *company)
{
    struct search search = {.run = run, .node = node, .owns = owns, .company = company};

    company_add_proxies(&search, clone);
    company_add_followers(&search, clone);
}
