/* vip_ranking.c - see vip_ranking.h.
 *
 * Health comes first: the faults that the guards report, and what the proxies and services would lack
 * (vip_company.c).  Moves and scores only choose between nodes that are equally healthy. */
#include "daemon/sched/vip_ranking.h"

#include <limits.h>

#include "daemon/cib/query.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/explain.h"
#include "daemon/sched/gateway.h"
#include "daemon/sched/history.h"

enum { FAULT_REPORT_S = 3 }; /* a guard's report of a fault arrives within this time */

static bool has_move_constraint(const struct resource *rsc, const struct node *node, bool away)
{
    for (int i = 0; i < rsc->locations.n; i++) {
        const struct location *location = rsc->locations.at[i];

        for (int n = 0; n < location->nodes.n; n++)
            if (location->nodes.at[n].node == node && location->id != NULL &&
                (away ? location->nodes.at[n].score < 0 && location->nodes.at[n].score > -SC_INFINITY
                      : location->nodes.at[n].score > 0) &&
                sc_prefix(location->id, away ? "cli-ban-" : "cli-prefer-"))
                return true;
    }
    return false;
}

/* A move without a node leaves a finite score, so that the node stays eligible.  It still outweighs any
 * preference for that node. */
static void apply_moves_away(struct run *run, struct sync_group *group, struct resource *clone)
{
    struct resources moved = sc_vip_companions(run, clone);

    SC_PUSH(run, &moved, clone);
    for (int i = 0; i < moved.n; i++)
        for (int n = 0; n < run->nodes.n; n++)
            if (has_move_constraint(moved.at[i], run->nodes.at[n], true))
                group->nodes[n].score = 0;
}

static int compare_placed(struct vip_placed a, struct vip_placed b)
{
    if (a.time != b.time)
        return a.time > b.time ? -1 : 1;
    return a.number == b.number ? 0 : a.number > b.number ? -1 : 1;
}

static int64_t recent_loss(struct run *run, const struct resource *instance, const struct node *node)
{
    const struct past_op *last = sc_last_change(sc_instance_history(run, node, instance));
    int64_t time = last != NULL && last->task == TASK_DEMOTE && sc_get(last->xml, HISTORY_MOVED) != NULL
                       ? sc_xml_long(last->xml, "last-rc-change", 0)
                       : 0;

    return time > run->now - FAULT_REPORT_S && time < run->now + FAULT_REPORT_S ? time : 0;
}

static void add_instance(struct run *run, struct candidate *candidate, struct resource *instance, int order)
{
    const struct node *node = instance->assigned;
    struct vip_placed placed = sc_vip_placed(run, instance, node);
    /* An agent sets its score when it starts.  Until then the member has no opinion. */
    bool silent = instance->unscored && instance->priority < 0 && instance->priority > -SC_INFINITY;

    if (candidate->instances++ == 0)
        candidate->order = order;
    if (!silent && instance->promotion_priority >= 0) {
        candidate->scored++;
        candidate->score += instance->promotion_priority;
    }
    candidate->banned |= !silent && instance->promotion_priority < 0;
    candidate->unfit |= instance->fitness == VIP_UNFIT;
    candidate->starting |= silent || !sc_nodes_have(&instance->active, node);
    candidate->unscored |= instance->unscored;
    candidate->untested |= !sc_nodes_have(&instance->active, node) || (instance->flags & RSC_START_PENDING);
    candidate->promoted |= instance->superseded || instance->orig_role == ROLE_PROMOTED;
    if (candidate->lost_at == 0)
        candidate->lost_at = recent_loss(run, instance, node);
    candidate->promoting |= instance->under_way == TASK_PROMOTE;
    candidate->delayed |= sc_vip_is_delayed(run, instance, node);
    candidate->relapsed |= sc_vip_has_relapsed(run, instance, node);
    candidate->lowered |= sc_vip_is_lowered(run, instance, node);
    candidate->requested |= has_move_constraint(instance->parent, node, false);
    candidate->faults += sc_vip_faults(run, instance, node);
    candidate->flaps += sc_vip_only_flaps(run, instance, node) ? sc_vip_faults(run, instance, node) : 0;
    candidate->cut_off |= sc_vip_has_own_fault(run, instance, node);
    if (compare_placed(placed, candidate->placed) < 0)
        candidate->placed = placed;
}

static struct resource *instance_on(const struct resource *clone, const struct node *node)
{
    for (int i = 0; i < clone->children.n; i++)
        if (clone->children.at[i]->assigned == node)
            return clone->children.at[i];
    return NULL;
}

static void collect_candidates(struct run *run, struct sync_group *group)
{
    int running = 0;

    for (int m = 0; m < group->members.n; m++) {
        struct resource *clone = group->members.at[m];
        bool runs = false;

        if (!clone->clone->roles_pending)
            continue;
        sc_rank_instances(run, clone);
        for (int i = 0; i < clone->children.n; i++) {
            struct resource *instance = clone->children.at[i];

            if (instance->assigned == NULL)
                continue;
            runs = true;
            add_instance(run, &group->nodes[instance->assigned->index], instance, i);
        }
        running += runs;
    }
    for (int n = 0; n < run->nodes.n; n++) {
        struct candidate *candidate = &group->nodes[n];
        const struct node *node = run->nodes.at[n];

        candidate->faults += running - candidate->instances;
        candidate->owns = node == group->owner;
        candidate->lockless = !(candidate->owns && group->term > 0) &&
                              (sched_lacks_lock_servers(node->state) || sched_lacks_guard(node->state));
        for (int i = 0; i < group->ties.n; i++) {
            const struct colocation *tie = group->ties.at[i];

            candidate->banned |= tie->primary->clone->roles_pending &&
                                 instance_on(tie->primary, node) == NULL &&
                                 instance_on(tie->dependent, node) != NULL;
        }
    }
}

static void compare_tables(struct run *run, struct sync_group *group)
{
    const char *name = hf_arena_printf(run->arena, GATEWAY_TABLE_ATTRIBUTE "%s", group->gateway);
    const char *sent = group->owner == NULL ? NULL : sc_node_attr(group->owner, name, NULL, false);

    for (int n = 0; n < run->nodes.n; n++) {
        const char *value = sc_node_attr(run->nodes.at[n], name, NULL, false);

        group->nodes[n].no_table = group->owner == NULL
                                       ? !gateway_had_table(value)
                                       : !group->nodes[n].owns && !gateway_has_table(value, sent);
    }
}

bool ranking_is_eligible(const struct candidate *candidate)
{
    return candidate->scored > 0 && !candidate->banned;
}

static int compare_health(const struct candidate *a, const struct candidate *b)
{
    if (ranking_is_eligible(a) != ranking_is_eligible(b))
        return ranking_is_eligible(a) ? -1 : 1;
    if (a->unfit != b->unfit)
        return a->unfit ? 1 : -1;
    if (a->lockless != b->lockless)
        return a->lockless ? 1 : -1;
    if (a->stays != b->stays)
        return a->stays ? -1 : 1;
    if (a->useless != b->useless)
        return a->useless ? 1 : -1;
    if (a->faults != b->faults)
        return a->faults < b->faults ? -1 : 1;
    if (a->flaps != b->flaps)
        return a->flaps > b->flaps ? -1 : 1;
    if (a->strands != b->strands)
        return a->strands ? 1 : -1;
    if (a->overruled != b->overruled)
        return a->overruled ? 1 : -1;
    if (a->unwatched != b->unwatched)
        return a->unwatched ? 1 : -1;
    return 0;
}

int ranking_compare(const struct candidate *a, const struct candidate *b)
{
    int health = compare_health(a, b), placed = compare_placed(a->placed, b->placed);

    if (health != 0)
        return health;
    if (a->steered != b->steered)
        return a->steered ? -1 : 1;
    if (placed != 0)
        return placed;
    if (a->no_table != b->no_table)
        return a->no_table ? 1 : -1;
    if (a->score != b->score)
        return a->score > b->score ? -1 : 1;
    if (a->owns != b->owns)
        return a->owns ? -1 : 1;
    return a->order - b->order;
}

bool ranking_is_moved_to(const struct candidate *candidate)
{
    return candidate->placed.time != 0 || candidate->requested;
}

/* A preference for a node that is sick too, or may be, would make the group move back and forth. */
static bool gains_nothing(const struct candidate *candidate, const struct candidate *owner)
{
    if (owner->faults > 0 && candidate->faults > 0)
        return true;
    return owner->company.missing <= candidate->company.missing &&
           (candidate->company.lacks_proxy || candidate->company.lacks_follower ||
            candidate->company.has_relapsed || candidate->company.has_worsened ||
            candidate->company.suspect > owner->company.empty);
}

/* A node that is not ready cannot take the group away by its scores.  It still wins by having fewer faults.
 */
static void hold_back(struct run *run, struct sync_group *group)
{
    const struct candidate *owner = group->owner == NULL ? NULL : &group->nodes[group->owner->index];

    if (owner == NULL || !ranking_is_eligible(owner))
        return;
    for (int n = 0; n < run->nodes.n; n++) {
        struct candidate *candidate = &group->nodes[n];
        bool is_unknown = run->input->probes_first && candidate->unscored && candidate->untested;
        bool waits = is_unknown || (group->members.n > 1 && (candidate->starting || owner->starting));

        if (is_unknown && candidate->score > owner->score)
            sc_recheck(run, run->now + FAULT_REPORT_S); /* the start may set no score */
        if (candidate->untested && candidate->faults < owner->faults && !owner->unfit &&
            run->input->probes_first) {
            sc_recheck(run, run->now + FAULT_REPORT_S);
            candidate->faults = owner->faults;
            candidate->flaps = owner->flaps;
        }
        /* The constraint of a move is as old as a preference once the VIP has had to leave that node. */
        candidate->doubted = (!ranking_is_moved_to(candidate) ||
                              (candidate->placed.time == 0 && candidate->company.has_worsened)) &&
                             gains_nothing(candidate, owner) && candidate->score > owner->score;
        candidate->delayed |= candidate->relapsed && !owner->lowered;
        candidate->delayed = candidate->delayed && !candidate->owns && !candidate->requested &&
                             candidate->placed.time == 0 && candidate->faults == owner->faults &&
                             candidate->score > owner->score;
        if (candidate->delayed || candidate->doubted || (waits && candidate->score > owner->score))
            candidate->score = owner->score;
        if (candidate->lost_at != 0 && !candidate->owns && candidate->placed.time < candidate->lost_at &&
            candidate->faults == owner->faults && ranking_compare(candidate, owner) < 0) {
            /* Its lock may have expired, and the report that it cannot get another is still on its way. */
            sc_recheck(run, candidate->lost_at + FAULT_REPORT_S);
            candidate->placed = owner->placed;
            candidate->score = owner->score;
        }
        if (candidate->promoted && !candidate->owns && ranking_compare(candidate, owner) < 0) {
            /* This node has just lost the group, and its report of the cause is still on its way.  Or it has
             * lost the race for the lock.  Its guard may then be hung, so only a faulty owner gives way. */
            if (!candidate->promoting && candidate->faults < owner->faults)
                sc_recheck(run,
                           run->now + FAULT_REPORT_S); /* if no report comes, the faulty owner gives way */
            if (!candidate->promoting) {
                candidate->faults = owner->faults;
                candidate->flaps = owner->flaps;
            }
            candidate->placed = owner->placed;
            candidate->score = owner->score;
        }
    }
}

static bool can_own(struct run *run, const struct sync_group *group, int index)
{
    const struct candidate *candidate = &group->nodes[index];

    return ranking_is_eligible(candidate) && !candidate->unfit &&
           (sc_available(run, run->nodes.at[index], NULL, true) || run->nodes.at[index]->maintenance);
}

/* Returns whether a move or a proxy makes it necessary to compare the nodes' services.  A group
 * without an owner does not avoid a first start, because the fastest node would then win over the preferred
 * one. */
static bool needs_company(struct run *run, struct sync_group *group)
{
    bool any = false;

    for (int n = 0; n < run->nodes.n; n++) {
        struct candidate *candidate = &group->nodes[n];
        bool starting = group->owner != NULL && !candidate->owns;

        for (int m = 0; run->input->probes_first && candidate->ailing == NULL && m < group->members.n; m++)
            candidate->ailing = sc_vip_ailing_proxy(run, group->members.at[m], run->nodes.at[n], starting);
        any = any || ranking_is_moved_to(candidate);
    }
    for (int m = 0; run->input->probes_first && m < group->members.n; m++)
        any = any || sc_vip_has_cloned_proxy(run, group->members.at[m]);
    return any;
}

/* The least that clients would lack on a node that can take the group. */
static int least_lack(struct run *run, const struct sync_group *group, bool may_strand)
{
    int least = INT_MAX;

    for (int n = 0; n < run->nodes.n; n++) {
        const struct candidate *candidate = &group->nodes[n];

        if (can_own(run, group, n) && !run->nodes.at[n]->maintenance && !candidate->lockless &&
            (may_strand || candidate->company.stranded == 0) && candidate->lack < least)
            least = candidate->lack;
    }
    return least;
}

/* A move only chooses between healthy nodes.  It must not keep the group where a service or proxy is down. */
static void overrule_moves(struct run *run, struct sync_group *group)
{
    int least = least_lack(run, group, true);

    for (int n = 0; n < run->nodes.n; n++)
        group->nodes[n].overruled = ranking_is_moved_to(&group->nodes[n]) && group->nodes[n].lack > least;
}

/* A proxy that is restarted in place keeps its colocation's score, although it serves no client.  While any
 * proxy is ailing, the group also avoids the nodes that have none, which their scores might otherwise prefer.
 */
static void avoid_ailing_proxies(struct run *run, struct sync_group *group)
{
    const struct candidate *owner = group->owner == NULL ? NULL : &group->nodes[group->owner->index];
    int least = least_lack(run, group, false);
    bool any = false;

    for (int n = 0; n < run->nodes.n; n++)
        any = any || ((group->nodes[n].ailing != NULL || group->nodes[n].company.sick != NULL) &&
                      group->nodes[n].lack > least);
    for (int n = 0; n < run->nodes.n; n++) {
        struct candidate *candidate = &group->nodes[n];

        candidate->overruled |= any && candidate->lack > least;
        run->awaits_proxy |= owner != NULL && owner != candidate && owner->ailing != NULL &&
                             owner->lack <= least && candidate->company.is_coming;
    }
}

/* Stickiness can outweigh the score of a service that is barred, or a finite colocation with one. */
static void avoid_missing_services(struct run *run, struct sync_group *group)
{
    int least = least_lack(run, group, false);

    for (int n = 0; n < run->nodes.n; n++)
        group->nodes[n].overruled |=
            (group->nodes[n].company.lacks_follower || group->nodes[n].company.lacks_leader) &&
            group->nodes[n].lack > least;
}

/* Services that are unmanaged only for lack of the owner's daemon can follow their VIP. */
static bool would_strand(const struct sync_group *group, const struct candidate *candidate)
{
    bool may_follow = group->owner != NULL && sc_attr(&group->owner->attrs, HISTORY_LEFT_ALONE) != NULL;

    return candidate->company.stranded > 0 && !may_follow && !candidate->owns &&
           !ranking_is_moved_to(candidate);
}

/* The failure of one service must not cut off another one that works, whatever it does to the scores. */
static void avoid_stranding(struct run *run, struct sync_group *group)
{
    const struct candidate *owner = group->owner == NULL ? NULL : &group->nodes[group->owner->index];

    if (owner == NULL || owner->lack == 0 || owner->company.stranded > 0)
        return;
    for (int n = 0; n < run->nodes.n; n++)
        group->nodes[n].strands = would_strand(group, &group->nodes[n]);
}

static bool tracks_by_agent(const struct resource *clone)
{
    const xmlNode *vip = clone->children.at[0]->xml;

    return cib_parameter(vip, "track_check") != NULL || cib_parameter(vip, "track_script") != NULL;
}

/* Whether a member has no service but the one that it tracks, and that one works on the node. */
static bool serves_tracked_item(struct run *run, const struct sync_group *group, const struct node *node)
{
    for (int m = 0; m < group->members.n; m++) {
        struct resource *clone = group->members.at[m];
        const struct resource *instance = instance_on(clone, node);

        if (instance != NULL && tracks_by_agent(clone) && sc_vip_companions(run, clone).n == 0 &&
            sc_vip_faults(run, instance, node) == 0)
            return true;
    }
    return false;
}

/* A tracked item that is down may or may not matter to clients, but a node where nothing works is no better.
 */
static void avoid_useless_nodes(struct run *run, struct sync_group *group)
{
    bool any_serves = false;

    for (int n = 0; n < run->nodes.n; n++) {
        const struct candidate *candidate = &group->nodes[n];

        any_serves |= can_own(run, group, n) && (candidate->owns || !run->nodes.at[n]->maintenance) &&
                      !candidate->lockless && !candidate->cut_off && candidate->lack == 0 &&
                      candidate->company.stranded == 0 && candidate->instances == group->members.n;
    }
    for (int n = 0; n < run->nodes.n; n++) {
        struct candidate *candidate = &group->nodes[n];

        candidate->useless = any_serves && (candidate->overruled || would_strand(group, candidate)) &&
                             sc_vip_serves_nobody(&candidate->company) &&
                             !(candidate->owns && serves_tracked_item(run, group, run->nodes.at[n]));
    }
}

int ranking_owners_empty(const struct sync_group *group)
{
    return group->owner == NULL ? 0 : group->nodes[group->owner->index].company.empty;
}

/* A proxy without any server is no reason to leave one that is about to be restarted.  Nor is one that lacks
 * a backend, as long as the restart is on time, because its clients would have to wait for the VIP to return.
 */
static void avoid_serverless_nodes(struct run *run, struct sync_group *group)
{
    const struct candidate *owner = group->owner == NULL ? NULL : &group->nodes[group->owner->index];

    if (owner == NULL || !owner->company.lacks_proxy || owner->company.missing > 1 ||
        !sc_will_be_on(owner->company.first, group->owner))
        return;
    for (int n = 0; n < run->nodes.n; n++) {
        struct candidate *candidate = &group->nodes[n];
        bool is_worse = candidate->company.lacks_all_servers ||
                        (candidate->company.empty > 0 && owner->company.is_restarting);

        if (is_worse && !candidate->owns && candidate->lack <= owner->lack)
            candidate->lack = owner->lack + 1;
    }
}

/* A service that has failed on the owner will be retried there.  If the VIP meanwhile went to a preferred
 * node that may not even start it, each retry would bring the VIP back. */
static void avoid_hopeless_nodes(struct run *run, struct sync_group *group)
{
    const struct candidate *owner = group->owner == NULL ? NULL : &group->nodes[group->owner->index];

    for (int n = 0; owner != NULL && n < run->nodes.n; n++)
        if (group->nodes[n].lack == owner->lack && group->nodes[n].company.hopeless > owner->company.hopeless)
            group->nodes[n].lack++;
}

static void compare_company(struct run *run, struct sync_group *group)
{
    bool is_needed = needs_company(run, group);

    for (int m = 0; run->input->probes_first && m < group->members.n; m++)
        is_needed = is_needed || sc_with_this(run, group->members.at[m]).n > 0 ||
                    sc_this_with(run, group->members.at[m]).n > 0;
    if (!is_needed)
        return;
    for (int n = 0; n < run->nodes.n; n++)
        for (int m = 0; can_own(run, group, n) && m < group->members.n; m++)
            sc_vip_company(run, group->members.at[m], run->nodes.at[n], group->nodes[n].owns,
                           &group->nodes[n].company);
    for (int n = 0; n < run->nodes.n; n++)
        group->nodes[n].lack = sc_vip_lack(&group->nodes[n].company, ranking_owners_empty(group));
    avoid_serverless_nodes(run, group);
    avoid_hopeless_nodes(run, group);
    overrule_moves(run, group);
    avoid_ailing_proxies(run, group);
    avoid_missing_services(run, group);
    avoid_stranding(run, group);
    avoid_useless_nodes(run, group);
}

/* Only the agent restarts a watcher that has ended with the runner.  A group that has services stays, because
 * they could not stop in an orderly way. */
static void avoid_unwatched_nodes(struct run *run, struct sync_group *group)
{
    bool tracks = false;

    for (int m = 0; m < group->members.n; m++)
        tracks = tracks || tracks_by_agent(group->members.at[m]);
    for (int n = 0; tracks && n < run->nodes.n; n++)
        group->nodes[n].unwatched =
            sched_has_lost_runner(run->nodes.at[n]->state) && group->nodes[n].company.followers == 0;
}

/* The last one for the group counts. */
static void apply_steers(const struct run *run, struct sync_group *group)
{
    for (int i = run->steers.n - 1; i >= 0; i--) {
        const struct vip_steer *steer = &run->steers.at[i];

        if (steer->group != group->number)
            continue;
        group->nodes[steer->node].steered = true;
        group->nodes[steer->node].stays = steer->stays;
        if (steer->instead_of >= 0)
            group->nodes[steer->instead_of].shunned = true;
        return;
    }
}

static void choose_node(struct run *run, struct sync_group *group)
{
    for (int n = 0; n < run->nodes.n; n++) {
        const struct candidate *candidate = &group->nodes[n];

        if (!can_own(run, group, n))
            continue;
        if (group->chosen == NULL || ranking_compare(candidate, &group->nodes[group->chosen->index]) < 0)
            group->chosen = run->nodes.at[n];
    }
}

void ranking_choose(struct run *run, struct sync_group *group)
{
    group->nodes = hf_arena_alloc(run->arena, (size_t)run->nodes.n * sizeof(*group->nodes));
    collect_candidates(run, group);
    for (int m = 0; m < group->members.n; m++)
        apply_moves_away(run, group, group->members.at[m]);
    if (group->gateway != NULL)
        compare_tables(run, group);
    compare_company(run, group);
    avoid_unwatched_nodes(run, group);
    hold_back(run, group);
    apply_steers(run, group);
    choose_node(run, group);
}

/* --- for vip_search.c --- */

static bool is_premature(const struct candidate *candidate)
{
    return !candidate->owns && (candidate->untested || candidate->promoted || candidate->lost_at != 0);
}

struct vip_verdict sc_sync_group_verdict(const struct resource *clone)
{
    const struct sync_group *group = clone->clone->sync;
    struct vip_verdict verdict = {.owner = group->owner, .chosen = group->chosen, .harm = INT_MAX / 2};

    if (group->chosen != NULL) {
        const struct candidate *chosen = &group->nodes[group->chosen->index];

        verdict.harm = (chosen->faults - chosen->company.barred) * (CONDITION_ALL + 1) + chosen->lack;
        verdict.doubt = chosen->company.suspect > chosen->company.empty
                            ? chosen->company.suspect - chosen->company.empty
                            : 0;
        verdict.moved_at = chosen->placed.time != 0 ? chosen->placed.time : chosen->requested;
        verdict.is_premature = is_premature(chosen);
    }
    return verdict;
}

bool sc_sync_group_could_choose(struct run *run, const struct resource *clone, const struct node *node)
{
    const struct sync_group *group = clone->clone->sync;

    if (group->chosen == NULL || group->chosen == node || !can_own(run, group, node->index) ||
        node->maintenance ||
        compare_health(&group->nodes[node->index], &group->nodes[group->chosen->index]) != 0)
        return false;
    if (is_premature(&group->nodes[node->index]))
        sc_recheck(run, run->now + FAULT_REPORT_S);
    return !is_premature(&group->nodes[node->index]);
}

struct vip_steer sc_sync_group_steer(const struct resource *clone, const struct node *node, bool stays)
{
    const struct sync_group *group = clone->clone->sync;

    return (struct vip_steer){group->number, node->index, group->chosen != NULL ? group->chosen->index : -1,
                              stays};
}
