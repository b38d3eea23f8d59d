/* vip_company.c - finds the resources that belong with a VIP and would be down on a node.
 *
 * There are two kinds.  A service follows the VIP by a colocation, and is placed after it.  The VIP follows a
 * proxy, which has been placed already.  vip_ranking.c uses the result to end the effect of a move, and to
 * take the VIP away from a proxy that has failed, or that its node has found to be sick (condition.h). */
#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/explain.h"
#include "daemon/sched/history.h"
#include "proto/facts/facts.h"

enum { STARTED_S = 3 }; /* how soon to look again at a proxy that is starting */

struct search {
    struct run *run;
    const struct node *node;
    bool owns;         /* the VIP is on the node now */
    const char *vip;   /* the primitive whose proxies are being examined */
    bool has_examined; /* the last of them runs on the node, so its report has been counted */
    struct resources seen;
    struct resources admitted; /* the services whose own scores allow the node */
    struct vip_company *company;
};

static bool company_is_new(struct search *search, struct resource *rsc)
{
    if (sc_resources_have(&search->seen, rsc))
        return false;
    SC_PUSH(search->run, &search->seen, rsc);
    return true;
}

static void company_lacks(struct search *search, const struct resource *rsc)
{
    if (search->company->missing++ == 0)
        search->company->first = rsc;
}

bool sc_is_or_holds_vip(const struct resource *rsc)
{
    return rsc->children.n > 0 ? sc_is_or_holds_vip(rsc->children.at[0]) : sc_is_vip(rsc);
}

static const char *company_primitive(const struct resource *rsc)
{
    return rsc->children.n > 0 ? company_primitive(rsc->children.at[0]) : rsc->xml_id;
}

/* --- services that follow the VIP --- */

static void company_add_followers(struct search *search, struct resource *rsc);

/* No new plan follows the start, or the monitor that verifies the gate.  One follows a monitor that finds a
 * bypass. */
static bool company_is_gated(struct run *run, const struct resource *rsc)
{
    return rsc->parent == NULL && (rsc->flags & RSC_MANAGED) && sc_is_gated(rsc) &&
           (rsc->active.n == 0 || sc_gate_on(run, rsc->active.at[0], rsc) != STATUS_GATE_UNVERIFIED) &&
           shared_storage_of(run->config, rsc->xml_id) == NULL;
}

/* cause is the service itself, or a resource that it needs. */
static void company_bar(struct search *search, const struct resource *service, struct resource *cause)
{
    struct run *run = search->run;
    bool has_failed = sc_last_failure(run, cause, search->node) != NULL;

    company_lacks(search, service);
    search->company->barred++;
    search->company->uninstalled += has_failed && sc_is_uninstalled(cause, search->node);
    search->company->lacks_follower = true;
    search->company->has_obstacle |= has_failed || cause == service;
    search->company->has_failure |= has_failed;
    search->company->hopeless +=
        !has_failed && !sc_threshold_reached(run, cause, run->nodes.at[search->node->index], NULL);
}

static bool company_admits(const struct search *search, const struct resource *service)
{
    const struct placement *placement = sc_placement(&service->allowed, search->node);

    return placement != NULL && placement->score > -SC_INFINITY &&
           (search->owns || !search->node->maintenance);
}

bool sc_is_uninstalled(const struct resource *service, const struct node *node)
{
    return (!sc_nodes_have(&service->active, node) || sc_has_failed_on(service, node)) &&
           facts_service_cannot_start(cib_transient(node->state, facts_attribute(FACTS_MACHINE)),
                                      service->xml_id);
}

static bool company_can_run_elsewhere(const struct search *search, const struct resource *service)
{
    const struct nodes *nodes = &search->run->nodes;

    for (int i = 0; i < nodes->n; i++) {
        struct search there = {.node = nodes->at[i]};

        if (sc_available(search->run, there.node, NULL, true) && company_admits(&there, service) &&
            !sc_is_uninstalled(service, there.node))
            return true;
    }
    return false;
}

/* The report of a missing program may be wrong, since the unit may install it.  The node is therefore still
 * tried if there is no other. */
static void company_add_admitted(struct search *search, struct resource *service)
{
    if (!sc_is_uninstalled(service, search->node) || !company_can_run_elsewhere(search, service)) {
        SC_PUSH(search->run, &search->admitted, service);
        return;
    }
    company_lacks(search, service);
    search->company->lacks_follower = search->company->has_obstacle = true;
}

static void company_add_service(struct search *search, struct resource *rsc)
{
    if (sc_is_or_holds_vip(rsc) || sc_is_disabled(rsc) || !company_is_new(search, rsc))
        return;
    search->company->followers++;
    search->company->silenced += company_is_gated(search->run, rsc);
    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        company_add_service(search, rsc->children.at[i]);
    if (rsc->kind != KIND_GROUP && (rsc->flags & RSC_MANAGED)) {
        if (company_admits(search, rsc))
            company_add_admitted(search, rsc);
        else
            company_bar(search, rsc, rsc);
    }
    if (rsc->kind == KIND_PRIMITIVE && !(rsc->flags & RSC_MANAGED) && rsc->active.n > 0 &&
        !sc_nodes_have(&rsc->active, search->node))
        search->company->stranded++;
    company_add_followers(search, rsc);
}

/* A service with an optional colocation may be meant to run elsewhere, unless a failure has driven it there.
 */
static void company_add_optional(struct search *search, struct resource *rsc)
{
    struct run *run = search->run;

    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        company_add_optional(search, rsc->children.at[i]);
    if (rsc->kind != KIND_PRIMITIVE || !(rsc->flags & RSC_MANAGED) || sc_is_disabled(rsc) ||
        sc_resources_have(&search->seen, rsc) || sc_serves_vip(run, rsc))
        return;
    search->company->optional++;
    if (sc_threshold_reached(run, rsc, run->nodes.at[search->node->index], NULL))
        company_bar(search, rsc, rsc);
}

/* A service without influence must not move the VIP. */
static void company_add_followers(struct search *search, struct resource *rsc)
{
    struct colocations list = sc_with_this(search->run, rsc);

    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];

        if (with->attribute != NULL || !sc_has_influence(with, NULL) ||
            (with->primary_role != ROLE_PROMOTED && sc_is_or_holds_vip(rsc)))
            continue;
        if (with->score >= SC_INFINITY)
            company_add_service(search, with->dependent);
        else if (with->score > 0 && sc_is_or_holds_vip(rsc) && search->run->input->probes_first)
            company_add_optional(search, with->dependent);
    }
}

/* --- proxies that the VIP follows --- */

static struct condition company_condition(const struct search *search, const char *name,
                                          const struct node *node)
{
    return condition_parse_view(sc_node_attr(node, name, NULL, false), search->vip);
}

/* A backend whose servers were removed or disabled is empty, unless that has happened on all nodes. */
static int company_count_stripped(const struct search *search, const char *name, struct condition own)
{
    const struct nodes *nodes = &search->run->nodes;
    int most = 0;

    for (int i = 0; own.stripped > 0 && i < nodes->n; i++) {
        int count = condition_count_stripped(own, company_condition(search, name, nodes->at[i]));

        if (nodes->at[i]->online && count > most)
            most = count;
    }
    return most;
}

/* A proxy that is being restarted reports no backends, so it counts as better only than one that has them for
 * other addresses. */
static bool company_lacks_route(const struct search *search, const char *name, struct condition own)
{
    const struct nodes *nodes = &search->run->nodes;

    for (int i = 0; own.state == CONDITION_UP && !own.is_unbound && own.backends == 0 && i < nodes->n; i++) {
        struct condition other = company_condition(search, name, nodes->at[i]);

        if (!nodes->at[i]->online)
            continue;
        if (other.is_restarting ? condition_parse(sc_node_attr(search->node, name, NULL, false)).backends > 0
                                : condition_lacks_route(own, other))
            return true;
    }
    return false;
}

/* The largest figures that any node reports for a proxy. */
struct maxima {
    int backends, empty;
    int beyond_checks; /* the points that are worse than those of every proxy that fails only its check */
};

static struct maxima company_maxima(const struct search *search, const char *name)
{
    const struct nodes *nodes = &search->run->nodes;
    struct maxima most = {0};

    for (int i = 0; i < nodes->n; i++) {
        struct condition other = company_condition(search, name, nodes->at[i]);

        if (!nodes->at[i]->online)
            continue;
        if (other.backends > most.backends)
            most.backends = other.backends;
        if (other.empty > most.empty)
            most.empty = other.empty;
        if (other.fails_only_check && !other.lacks_all_servers && other.doubtful >= most.beyond_checks)
            most.beyond_checks = other.doubtful + 1;
    }
    return most;
}

/* A node with another file is no better for lacking the backend that has failed elsewhere.  It is no worse
 * either, or the VIP would move while a new file is loaded on one node after another. */
static int company_count_absent(const struct search *search, const char *name, struct condition own)
{
    int most = own.state == CONDITION_UP && !own.is_unbound ? company_maxima(search, name).backends : 0;

    return most > own.backends ? most - own.backends : 0;
}

/* Ranks a proxy that does not serve against those that do not serve on other nodes. */
static void company_weigh_missing(struct search *search, const struct resource *proxy, bool has_empty)
{
    const char *name = hf_arena_printf(search->run->arena, HISTORY_CONDITION "%s", company_primitive(proxy));
    bool fails_only_check = company_condition(search, name, search->node).fails_only_check;
    struct maxima most = company_maxima(search, name);

    /* Among several proxies, one that is down is only a little worse than one without any server. */
    if (most.backends > 0) {
        search->company->weighed++;
        search->company->weight += CONDITION_BACKEND * most.backends + 1;
    }
    if (!fails_only_check)
        search->company->empty += most.beyond_checks;
    /* A proxy that is down is no better for having no empty backend to report. */
    if (!has_empty && !(fails_only_check && search->has_examined))
        search->company->unreported += most.empty;
}

/* If the condition is still up, the monitor has noticed the exit first, and the node's report follows. */
static bool company_is_restarting(const struct search *search, const struct resource *proxy)
{
    const char *name = hf_arena_printf(search->run->arena, HISTORY_CONDITION "%s", company_primitive(proxy));
    struct condition condition = company_condition(search, name, search->node);

    return condition.is_restarting || condition.state == CONDITION_UP;
}

/* A proxy without any server is as good as missing, compared with one that has servers and fails its check.
 */
static bool company_is_worse_than_checks(const struct search *search, const char *name, struct condition own)
{
    const struct nodes *nodes = &search->run->nodes;

    for (int i = 0; own.lacks_all_servers && i < nodes->n; i++) {
        struct condition other = company_condition(search, name, nodes->at[i]);

        if (nodes->at[i]->online && other.fails_only_check && other.doubtful < own.empty)
            return true;
    }
    return false;
}

/* Takes in what the node has observed about a running instance.  Returns whether it may serve. */
static bool company_examine(struct search *search, const struct resource *rsc)
{
    const char *name = hf_arena_printf(search->run->arena, HISTORY_CONDITION "%s", rsc->xml_id);
    const char *text = sc_node_attr(search->node, name, NULL, false);
    struct condition condition = condition_parse_view(text, search->vip);
    bool lacks_route = company_lacks_route(search, name, condition);
    int stripped =
        lacks_route ? CONDITION_UNBOUND : CONDITION_BACKEND * company_count_stripped(search, name, condition);
    struct vip_company *company = search->company;
    bool serves = condition.state != CONDITION_DOWN &&
                  (condition.state != CONDITION_UNPROVEN || search->owns) &&
                  !company_is_worse_than_checks(search, name, condition);

    search->has_examined = true;
    if (search->node->is_silent && !search->owns)
        condition.doubtful = CONDITION_ALL;
    condition.empty += stripped;
    condition.doubtful += stripped;
    company->empty += condition.empty;
    company->doubtful +=
        condition.doubtful + CONDITION_BACKEND * company_count_absent(search, name, condition);
    company->suspect += text != NULL ? condition.doubtful : 0;
    company->has_relapsed |= condition.has_relapsed;
    company->has_worsened |= condition.has_worsened && condition.empty > 0;
    company->lacks_all_servers |=
        lacks_route || condition.lacks_all_servers || condition.empty >= CONDITION_ALL;
    if (!serves || condition.empty > 0) {
        company->sick = rsc;
        company->has_failure = true;
    }
    return serves;
}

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
            return promoted || sc_top(rsc)->kind != KIND_CLONE || company_examine(search, rsc);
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
    return with->score > 0 && with->attribute == NULL && !sc_is_or_holds_vip(with->primary) &&
           sc_top(with->primary)->kind != KIND_BUNDLE;
}

/* Only such a proxy can run on a node before the VIP moves there. */
static bool company_is_cloned(const struct colocation *with)
{
    return with->primary_role != ROLE_PROMOTED && sc_top(with->primary)->kind == KIND_CLONE;
}

bool sc_is_with_cloned_proxy(const struct colocation *with)
{
    return company_is_proxy(with) && company_is_cloned(with);
}

/* The owner keeps the VIP during a probe or a planned restart of a proxy that has not failed there. */
static void company_add_proxies(struct search *search, struct resource *clone)
{
    struct colocations list = sc_this_with(search->run, clone);

    search->vip = company_primitive(clone);
    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];
        int empty = search->company->empty;
        bool promoted = with->primary_role == ROLE_PROMOTED;
        bool started = company_is_cloned(with) &&
                       (!search->owns || sc_last_failure(search->run, with->primary, search->node) != NULL);

        /* The proxy of a tied VIP may have to wait for this VIP's place. */
        if (!company_is_proxy(with) || (with->primary->flags & RSC_UNASSIGNED) ||
            sc_only_prefers_service(search->run, with))
            continue;
        if (!company_is_new(search, with->primary)) {
            if (company_is_cloned(with)) /* it has other backends for this VIP */
                company_is_there(search, with->primary, false, started);
            continue;
        }
        search->company->proxies += company_is_cloned(with);
        search->has_examined = false;
        if (company_is_there(search, with->primary, promoted, started))
            continue;
        company_lacks(search, with->primary);
        search->company->lacks_leader |= !company_is_cloned(with);
        search->company->lacks_proxy |= company_is_cloned(with);
        search->company->is_restarting |= company_is_restarting(search, with->primary);
        company_weigh_missing(search, with->primary, search->company->empty != empty);
        if (company_is_cloned(with) && !sc_will_be_on(sc_top(with->primary), search->node))
            search->company->sick = with->primary;
    }
}

bool sc_vip_has_cloned_proxy(struct run *run, struct resource *clone)
{
    struct colocations list = sc_this_with(run, clone);

    for (int i = 0; i < list.n; i++)
        if (sc_is_with_cloned_proxy(list.at[i]))
            return true;
    return false;
}

const struct resource *sc_vip_ailing_proxy(struct run *run, struct resource *clone, const struct node *node,
                                           bool starting)
{
    struct colocations list = sc_this_with(run, clone);

    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];
        struct vip_company company = {0};
        struct search search = {
            .run = run, .node = node, .vip = company_primitive(clone), .company = &company};
        bool has_failed;

        if (!sc_is_with_cloned_proxy(with))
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

/* A VIP that must be promoted with this one cannot leave by itself, so what it lacks counts here.  The guards
 * do not move it along, so its resources must not make this VIP portable. */
static void company_add_tied_vips(struct search *search, struct resource *clone)
{
    struct colocations list = sc_with_this(search->run, clone);
    struct vip_company *company = search->company, own = *company;

    for (int i = 0; i < list.n; i++) {
        const struct colocation *with = list.at[i];
        struct resource *tied = with->dependent;
        struct colocations proxies;

        if (with->score < SC_INFINITY || with->attribute != NULL || with->primary_role != ROLE_PROMOTED ||
            !sc_is_single_vip(tied) || !sc_has_influence(with, NULL) || !company_is_new(search, tied))
            continue;
        proxies = sc_this_with(search->run, tied);
        for (int k = 0; k < proxies.n; k++)
            if (sc_is_with_cloned_proxy(proxies.at[k]))
                sc_assign(search->run, proxies.at[k]->primary, NULL, true);
        if (sc_vip_faults(search->run, tied->children.at[0], search->node) > 0) {
            company_lacks(search, tied);
            company->lacks_follower = company->has_obstacle = company->has_failure = true;
        }
        company_add_proxies(search, tied);
        company_add_followers(search, tied);
        company_add_tied_vips(search, tied);
    }
    company->proxies = own.proxies;
    company->followers = own.followers;
    company->silenced = own.silenced;
}

/* --- other resources that the services must be with, or apart from --- */

/* Such a resource cannot be placed before the VIP. */
static bool company_depends_on_vip(struct search *search, struct resource *rsc)
{
    struct colocations list = sc_this_with(search->run, rsc);
    bool depends = sc_is_or_holds_vip(rsc);

    if (depends || !company_is_new(search, rsc))
        return depends;
    for (int i = 0; !depends && i < list.n; i++)
        depends = company_depends_on_vip(search, sc_top(list.at[i]->primary));
    for (int i = 0; !depends && i < rsc->children.n; i++)
        depends = company_depends_on_vip(search, rsc->children.at[i]);
    return depends;
}

/* A clone must already run on another node, for the same reason as a proxy. */
static bool company_is_broken(const struct search *search, const struct colocation *with)
{
    struct search own = {.run = search->run,
                         .node = search->node,
                         .owns = search->owns,
                         .vip = search->vip,
                         .company = &(struct vip_company){0}};
    bool is_need = with->score >= SC_INFINITY;

    if ((!is_need && with->score > -SC_INFINITY) || with->attribute != NULL ||
        sc_top(with->primary)->kind == KIND_BUNDLE || company_depends_on_vip(&own, sc_top(with->primary)))
        return false;
    sc_assign(search->run, sc_top(with->primary), NULL, true);
    return is_need != company_is_there(&own, with->primary, with->primary_role == ROLE_PROMOTED,
                                       is_need && company_is_cloned(with) && !search->owns);
}

static void company_add_needs(struct search *search, struct resource *service)
{
    struct colocations list = sc_this_with(search->run, service);

    for (int i = 0; i < list.n; i++)
        if (list.at[i]->dependent_role != ROLE_PROMOTED && company_is_broken(search, list.at[i])) {
            company_bar(search, service, list.at[i]->primary);
            return;
        }
}

/* --- all of them --- */

struct resources sc_vip_services(struct run *run, struct resource *clone)
{
    struct search search = {.run = run, .company = &(struct vip_company){0}};

    if (run->nodes.n == 0)
        return search.seen;
    search.node = run->nodes.at[0]; /* any node will do */
    company_add_followers(&search, clone);
    return search.seen;
}

struct resources sc_vip_companions(struct run *run, struct resource *clone)
{
    struct search search = {.run = run, .seen = sc_vip_services(run, clone)};
    struct colocations list = sc_this_with(run, clone);

    for (int i = 0; i < list.n; i++)
        if (sc_is_with_cloned_proxy(list.at[i]))
            company_is_new(&search, list.at[i]->primary);
    return search.seen;
}

void sc_vip_proxies(struct run *run, struct resource *clone, const struct node *node, bool owns,
                    struct vip_company *company)
{
    company_add_proxies(&(struct search){.run = run, .node = node, .owns = owns, .company = company}, clone);
}

void sc_vip_company(struct run *run, struct resource *clone, const struct node *node, bool owns,
                    struct vip_company *company)
{
    struct search search = {.run = run, .node = node, .owns = owns, .company = company};

    company_add_proxies(&search, clone);
    company_add_followers(&search, clone);
    company_add_tied_vips(&search, clone);
    for (int i = 0; run->input->probes_first && i < search.admitted.n; i++)
        company_add_needs(&search, search.admitted.at[i]);
}

bool sc_vip_can_leave_alone(const struct vip_company *company)
{
    return company->followers > 0 ? company->silenced == company->followers : company->proxies > 0;
}

bool sc_vip_serves_nobody(const struct vip_company *company)
{
    int down = company->missing + company->stranded + (company->empty >= CONDITION_BACKEND);

    return down > 0 && down >= company->proxies + company->followers + company->optional;
}

static int company_count_locks(const struct resources *list, const struct node *node)
{
    int count = 0;

    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        count += company_count_locks(&rsc->children, node);
        count += rsc->kind == KIND_PRIMITIVE &&
                 (rsc->assigned == node || sc_nodes_have(&rsc->active, node)) && !sc_is_vip(rsc) &&
                 sc_ieq(sc_attr(&rsc->meta, "requires"), "lease");
    }
    return count;
}

/* A guard cannot tell the locks of resources apart, so its node must have none but those of the followers. */
void sc_vip_compare_locks(struct run *run)
{
    for (int i = 0; i < run->promotions.n; i++) {
        struct sched_promotion *vip = &run->promotions.at[i];

        if ((vip->promoted || vip->owns) && vip->is_portable && vip->followers > 0)
            vip->is_portable =
                company_count_locks(&run->resources, sc_node_find(run, vip->node)) <= vip->followers;
    }
}

int sc_vip_lack(const struct vip_company *company, int empty)
{
    int doubtful = company->doubtful + (company->proxies > 1 ? 0 : company->unreported);
    int doubt = doubtful < empty ? doubtful : empty;
    int backends = company->empty > doubt ? company->empty : doubt, missing = company->missing;

    if (company->proxies > 1) {
        missing -= company->weighed;
        backends += company->weight;
    }
    return missing * (CONDITION_ALL + 1) + (backends < CONDITION_ALL ? backends : CONDITION_ALL) +
           company->uninstalled;
}

/* --- anycast --- */

static bool company_may_announce(const struct resource *instance)
{
    return instance->assigned != NULL && instance->priority >= 0 && instance->fitness == VIP_SOUND;
}

void sc_anycast_avoid_sick(struct run *run, struct resource *clone)
{
    struct vip_company *companies =
        hf_arena_alloc(run->arena, (size_t)clone->children.n * sizeof(*companies));

    for (int i = 0; i < clone->children.n; i++)
        if (company_may_announce(clone->children.at[i]))
            sc_vip_company(run, clone, clone->children.at[i]->assigned,
                           clone->children.at[i]->orig_role == ROLE_PROMOTED, &companies[i]);
    for (int i = 0; i < clone->children.n; i++) {
        struct resource *instance = clone->children.at[i];
        const struct vip_company *own = &companies[i];

        for (int k = 0; own->sick != NULL && company_may_announce(instance) && k < clone->children.n; k++) {
            if (!company_may_announce(clone->children.at[k]) ||
                sc_vip_lack(&companies[k], own->empty) >= sc_vip_lack(own, 0))
                continue;
            sc_note(run, instance, instance->assigned, -SC_INFINITY, SC_NOTE_PROXY_DOWN, own->sick->xml_id);
            instance->priority = instance->promotion_priority = -SC_INFINITY;
        }
    }
}
