/* vip_search.c - tries other nodes for the VIPs if a plan leaves clients unserved.
 *
 * A VIP is placed before the resources that depend on it, so vip_ranking.c has to predict where those could
 * run.  It cannot foresee the effect of a capacity, or of a colocation with a VIP that is placed later.  If a
 * service or a VIP is down in the finished plan, the scheduler therefore runs again with a VIP steered to
 * another node, and keeps the plan that serves more clients.  If the VIP follows a service instead, that
 * service is moved for it.
 *
 * Steering outweighs moves and scores, but not what the nodes have reported about their health. */
#include "daemon/sched/condition.h"
#include "daemon/sched/model.h"

enum {
    RUNS_MAX = 8,
    SERVICE_HARM = CONDITION_ALL + 1, /* as in sc_vip_lack() */
};

struct search {
    const xmlDoc *cib;
    const struct sched_input *input;
    struct sched_output *best;
    struct vip_steers steers; /* that have led to it */
    struct hf_arena *arena;   /* for their ids, which must outlive the plan that had them */
    int runs;
};

/* How badly a plan serves the clients of a VIP or of a service. */
static int search_harm(const struct resource *rsc)
{
    if (sc_is_single_vip(rsc))
        return sc_sync_group_verdict(rsc).harm;
    if (rsc->kind != KIND_PRIMITIVE)
        return 0;
    if (rsc->assigned == NULL)
        return SERVICE_HARM;
    return sc_is_uninstalled(rsc, rsc->assigned) ? SERVICE_HARM - 1 : 0; /* an attempt is better than none */
}

/* The VIPs and their services, in the order of the VIPs. */
static struct resources search_subjects(struct run *run)
{
    struct resources subjects = {0};

    for (int i = 0; i < run->resources.n; i++) {
        struct resource *clone = run->resources.at[i];
        struct resources services;

        if (!sc_is_single_vip(clone))
            continue;
        services = sc_vip_services(run, clone);
        SC_PUSH(run, &subjects, clone);
        for (int k = 0; k < services.n; k++)
            if (services.at[k]->kind == KIND_PRIMITIVE)
                SC_PUSH(run, &subjects, services.at[k]);
    }
    return subjects;
}

/* If all nodes lose their servers, the others may only be slower to notice that. */
static int search_doubt(const struct resource *old, const struct resource *new)
{
    struct vip_verdict before, after;

    if (!sc_is_single_vip(old))
        return 0;
    before = sc_sync_group_verdict(old);
    after = sc_sync_group_verdict(new);
    return before.chosen != NULL && after.chosen != NULL && before.chosen->index != after.chosen->index
               ? after.doubt
               : 0;
}

static bool search_stops_any(struct run *trial, const struct resource *old)
{
    for (int i = 0; old->kind == KIND_GROUP && i < old->children.n; i++)
        if (search_stops_any(trial, old->children.at[i]))
            return true;
    return old->kind == KIND_PRIMITIVE && old->assigned != NULL &&
           sc_rsc_find(trial, old->id)->assigned == NULL;
}

/* Nothing may be worse off, except that a VIP may stay where it is if the victim gains at least as much. */
static bool search_is_better(struct run *trial, struct run *best, const struct resource *victim, bool stays)
{
    struct resources subjects = search_subjects(best);
    int64_t gain = 0;

    for (int i = 0; i < subjects.n; i++) {
        const struct resource *old = subjects.at[i], *new = sc_rsc_find(trial, old->id);
        int own_gain = search_harm(old) - search_harm(new) - search_doubt(old, new);

        if (old == victim ? own_gain <= 0 : own_gain < 0 && !stays)
            return false;
        if (sc_is_single_vip(new) && sc_sync_group_verdict(new).is_premature &&
            !sc_sync_group_verdict(old).is_premature)
            return false;
        gain += own_gain;
    }
    for (int i = 0; i < best->resources.n; i++)
        if (!stays && search_stops_any(trial, best->resources.at[i]))
            return false;
    return gain >= 0;
}

/* Returns whether the search has a better plan now.  The resources of the former one are then gone. */
static bool search_run(struct search *search, const struct resource *victim, const struct vip_steers *steers,
                       bool stays)
{
    struct sched_output *trial;

    if (search->runs == RUNS_MAX)
        return false;
    search->runs++;
    trial = sc_run(search->cib, search->input, steers);
    if (!search_is_better(&trial->run, &search->best->run, victim, stays)) {
        sched_output_free(trial);
        return false;
    }
    sched_output_free(search->best);
    search->best = trial;
    search->steers = *steers;
    return true;
}

static bool search_try(struct search *search, const struct resource *victim, const struct resources *vips,
                       const struct node *node, bool stays)
{
    struct vip_steers steers = search->steers;

    if (steers.n + vips->n > VIP_STEERS_MAX)
        return false;
    for (int i = 0; i < vips->n; i++)
        steers.at[steers.n++] = sc_sync_group_steer(vips->at[i], node, stays);
    return search_run(search, victim, &steers, stays);
}

/* --- VIPs that follow a service --- */

/* A VIP without a node may merely be starting, so only a fault that its guard has reported counts then. */
static bool search_is_bad_node(struct run *run, const struct resource *vip, const struct node *node)
{
    return node != NULL &&
           (sc_sync_group_verdict(vip).chosen != NULL || sc_vip_fitness(run, vip, node) != VIP_SOUND);
}

/* Adds what rsc follows with at least this score, if that is on a bad node for the VIP. */
static void search_add_evasions(struct search *search, const struct resource *vip, struct resource *rsc,
                                int least, struct vip_steers *steers)
{
    struct run *run = &search->best->run;
    struct colocations list = sc_this_with(run, rsc);

    for (int i = 0; i < list.n && steers->n_evasions < VIP_STEERS_MAX; i++) {
        struct resource *leader = list.at[i]->primary;
        const struct node *node = sc_location(leader, LOC_ASSIGNED);

        if (list.at[i]->score >= least && list.at[i]->attribute == NULL &&
            sc_has_influence(list.at[i], NULL) && sc_top(leader)->kind <= KIND_GROUP &&
            (leader->flags & RSC_MANAGED) && (rsc == vip || !sc_serves_vip(run, leader)) &&
            search_is_bad_node(run, vip, node))
            steers->evasions[steers->n_evasions++] =
                (struct evasion){hf_arena_strdup(search->arena, leader->id), node->index};
    }
}

/* Moves what the VIP follows, and what its services need.  Their own constraints decide what else has to
 * move. */
static bool search_try_evasion(struct search *search, struct resource *vip)
{
    struct resources services = sc_vip_services(&search->best->run, vip);
    struct vip_steers steers = search->steers;

    search_add_evasions(search, vip, vip, 1, &steers);
    for (int i = 0; i < services.n; i++)
        search_add_evasions(search, vip, services.at[i], SC_INFINITY, &steers);
    return steers.n_evasions > search->steers.n_evasions && search_run(search, vip, &steers, false);
}

void sc_apply_evasions(struct run *run)
{
    for (int i = 0; i < run->steers.n_evasions; i++) {
        const struct evasion *evasion = &run->steers.evasions[i];

        sc_score_node(run, sc_rsc_find(run, evasion->resource), run->nodes.at[evasion->node], -SC_INFINITY,
                      SC_NOTE_EVADED);
    }
}

/* --- VIPs that other resources follow --- */

/* The VIPs whose places decide where a resource can run. */
struct anchors {
    struct resources seen, vips;
    struct resources rivals; /* those of them that it must be apart from */
};

static void search_add_anchors(struct run *run, struct resource *rsc, struct anchors *anchors)
{
    struct colocations list = sc_this_with(run, rsc);

    for (int i = 0; i < list.n; i++) {
        struct resource *primary = list.at[i]->primary;
        int score = list.at[i]->score;

        if ((score < SC_INFINITY && score > -SC_INFINITY) || sc_resources_have(&anchors->seen, primary))
            continue;
        SC_PUSH(run, &anchors->seen, primary);
        if (sc_is_single_vip(primary) && (primary->flags & RSC_MANAGED)) {
            SC_PUSH(run, &anchors->vips, primary);
            if (score < 0)
                SC_PUSH(run, &anchors->rivals, primary);
        }
        search_add_anchors(run, primary, anchors);
    }
}

/* The VIP that an administrator has moved last is the last one to give way.  Otherwise, it is better to keep
 * a VIP where it is than to move another one. */
static int search_by_readiness(const void *a, const void *b, void *context)
{
    struct vip_verdict x = sc_sync_group_verdict(a), y = sc_sync_group_verdict(b);

    if (x.moved_at != y.moved_at)
        return x.moved_at < y.moved_at ? -1 : 1;
    return (x.chosen == x.owner) - (y.chosen == y.owner);
}

/* Steers those of the VIPs to the node that could go there, if they are at least this many. */
static bool search_try_node(struct search *search, const struct resource *victim,
                            const struct resources *vips, const struct node *node, int least)
{
    struct run *run = &search->best->run;
    struct resources movable = {0};

    for (int i = 0; i < vips->n; i++)
        if (sc_sync_group_could_choose(run, vips->at[i], node))
            SC_PUSH(run, &movable, vips->at[i]);
    return movable.n >= least && search_try(search, victim, &movable, node, false);
}

static bool search_try_nodes(struct search *search, const struct resource *victim,
                             const struct resources *vips, int least)
{
    const struct nodes *nodes = &search->best->run.nodes;
    const struct node *owner = sc_sync_group_verdict(vips->at[0]).owner;

    if (owner != NULL && search_try_node(search, victim, vips, owner, least))
        return true;
    for (int n = 0; n < nodes->n; n++)
        if (nodes->at[n] != owner && search_try_node(search, victim, vips, nodes->at[n], least))
            return true;
    return false;
}

/* A VIP that leaves a sick node must not merely push another one there. */
static bool search_try_staying(struct search *search, const struct resource *victim,
                               const struct resources *rivals)
{
    for (int i = 0; i < rivals->n; i++) {
        struct vip_verdict verdict = sc_sync_group_verdict(rivals->at[i]);

        if (verdict.owner != NULL && verdict.owner != verdict.chosen &&
            search_try(search, victim, &(struct resources){.at = &rivals->at[i], .n = 1}, verdict.owner,
                       true))
            return true;
    }
    return false;
}

/* --- the search --- */

/* Steers one VIP at a time, and then all of them together. */
static bool search_help(struct search *search, struct resource *victim)
{
    struct run *run = &search->best->run;
    struct anchors anchors = {0};

    SC_PUSH(run, &anchors.seen, victim);
    search_add_anchors(run, victim, &anchors);
    sc_sort(anchors.vips.at, anchors.vips.n, search_by_readiness, NULL);
    for (int i = 0; i < anchors.vips.n; i++)
        if (search_try_nodes(search, victim, &(struct resources){.at = &anchors.vips.at[i], .n = 1}, 1))
            return true;
    if (anchors.vips.n > 1 && search_try_nodes(search, victim, &anchors.vips, 2))
        return true;
    return (sc_is_single_vip(victim) && search_try_evasion(search, victim)) ||
           search_try_staying(search, victim, &anchors.rivals);
}

static bool search_improve(struct search *search)
{
    struct resources subjects = search_subjects(&search->best->run);

    for (int i = 0; i < subjects.n && search->runs < RUNS_MAX; i++)
        if (search_harm(subjects.at[i]) > 0 && search_help(search, subjects.at[i]))
            return true;
    return false;
}

struct sched_output *sc_search_vip_nodes(const xmlDoc *cib, const struct sched_input *input,
                                         struct sched_output *first)
{
    struct search search = {.cib = cib, .input = input, .best = first, .arena = hf_arena_new()};

    while (search.best->run.quorate && search_improve(&search))
        continue;
    hf_arena_free(search.arena);
    return search.best;
}
