/* sync_group.c - finds the sync groups of VIPs, and promotes each on one node.
 *
 * The guards move all VIPs of a sync group together, whatever the constraints say.  The scheduler therefore
 * ranks the nodes once for the whole group (vip_ranking.c), and every member uses that ranking.  It selects
 * the owner, and it becomes the priorities by which the guards take over.  A VIP without sync_group is a
 * group of one.
 *
 * The instances of all members are assigned first.  The roles follow when the last member has its nodes. */
#include "daemon/sched/explain.h"
#include "daemon/sched/gateway.h"
#include "daemon/sched/vip_ranking.h"

/* --- members --- */

static struct resource *vip_of(const struct resource *clone)
{
    if (clone->kind != KIND_CLONE || !(clone->flags & RSC_PROMOTABLE) || (clone->flags & RSC_UNIQUE) ||
        clone->clone->promoted_max != 1 || clone->children.n == 0 || sc_is_anycast(clone))
        return NULL;
    return sc_is_vip(clone->children.at[0]) ? clone->children.at[0] : NULL;
}

static bool has_changed(struct run *run, struct resource *instance)
{
    const struct node *node = instance->active.at[0];
    const struct past_op *last = sc_last_change(sc_instance_history(run, node, instance));

    return last != NULL && sc_op_digest_for(run, instance, "start", last, node)->result >= DIGEST_MISMATCH;
}

/* The lock's term tells the present owner from one that has not yet recorded its loss.  A member whose
 * parameters have changed may be new to the group, and then has the term of another lock. */
static bool is_later_holder(struct run *run, const struct sync_group *group, struct resource *instance)
{
    bool is_other_claim = instance->parent != group->holder->parent && instance->active.at[0] != group->owner;

    if (is_other_claim && has_changed(run, instance) != has_changed(run, group->holder))
        return has_changed(run, group->holder);
    return instance->promoted_term > group->term;
}

static void find_owner(struct run *run, struct sync_group *group, const struct resource *clone)
{
    for (int i = 0; i < clone->children.n; i++) {
        struct resource *instance = clone->children.at[i];

        if (instance->orig_role != ROLE_PROMOTED || instance->active.n == 0 ||
            (group->holder != NULL && !is_later_holder(run, group, instance)))
            continue;
        group->holder = instance;
        group->owner = instance->active.at[0];
        group->term = instance->promoted_term;
    }
}

static void find_gateways(struct run *run, const struct names *by_name)
{
    for (int i = 0; i < run->resources.n; i++) {
        const struct resource *clone = run->resources.at[i];
        struct resource *instance =
            clone->kind == KIND_CLONE && clone->children.n > 0 ? clone->children.at[0] : NULL;
        const char *name = instance != NULL && gateway_is_conntrackd(instance->provider, instance->type)
                               ? sc_attr(sc_params(run, instance, NULL), "sync_group")
                               : NULL;
        struct sync_group *group = name == NULL ? NULL : sc_names_get(by_name, name);

        if (group != NULL)
            group->gateway = name;
    }
}

void sc_find_sync_groups(struct run *run)
{
    struct names by_name = {0};
    int count = 0;

    for (int i = 0; i < run->resources.n; i++) {
        struct resource *clone = run->resources.at[i], *vip = vip_of(clone);
        const char *name = vip == NULL ? NULL : sc_attr(sc_params(run, vip, NULL), "sync_group");
        bool named = name != NULL && *name != '\0';
        struct sync_group *group = named ? sc_names_get(&by_name, name) : NULL;

        if (vip == NULL)
            continue;
        if (group == NULL) {
            group = HF_ARENA_NEW(run->arena, struct sync_group);
            group->number = count++;
            group->is_named = named;
            if (named)
                sc_names_put(run, &by_name, name, group, false);
        }
        SC_PUSH(run, &group->members, clone);
        clone->clone->sync = group;
        find_owner(run, group, clone);
    }
    find_gateways(run, &by_name);
}

static struct sync_group *group_of(const struct resource *rsc)
{
    return rsc->kind == KIND_CLONE ? rsc->clone->sync : NULL;
}

bool sc_is_single_vip(const struct resource *rsc)
{
    return group_of(rsc) != NULL;
}

/* Applied as usual, such a colocation would ban the dependent from all backup nodes, and their guards could
 * not take over. */
bool sc_sync_group_absorbs(struct run *run, struct colocation *colocation)
{
    struct sync_group *group = group_of(colocation->dependent);

    if (group == NULL || group != group_of(colocation->primary) || colocation->score < 0 ||
        colocation->dependent_role != ROLE_PROMOTED || colocation->primary_role != ROLE_PROMOTED)
        return false;
    if (colocation->score >= SC_INFINITY)
        SC_PUSH(run, &group->ties, colocation);
    return true;
}

static void party_add(struct run *run, struct resources *party, struct resource *clone)
{
    struct colocations ties[] = {sc_this_with(run, clone), sc_with_this(run, clone)};
    const struct sync_group *group = group_of(clone);

    if (sc_resources_have(party, clone))
        return;
    SC_PUSH(run, party, clone);
    for (int m = 0; group != NULL && m < group->members.n; m++)
        party_add(run, party, group->members.at[m]);
    for (size_t k = 0; k < HF_ARRAY_LENGTH(ties); k++)
        for (int i = 0; i < ties[k].n; i++) {
            const struct colocation *with = ties[k].at[i];

            if (with->score >= SC_INFINITY && with->attribute == NULL &&
                with->primary_role == ROLE_PROMOTED && sc_is_single_vip(with->primary) &&
                sc_is_single_vip(with->dependent))
                party_add(run, party, with->primary == clone ? with->dependent : with->primary);
        }
}

struct resources sc_vip_party(struct run *run, struct resource *clone)
{
    struct resources party = {0};

    party_add(run, &party, clone);
    return party;
}

bool sc_sync_group_holds_lock(const struct resource *clone, const struct node *node)
{
    return clone->clone->sync->owner == node && clone->clone->sync->term > 0;
}

/* --- roles --- */

static int by_candidate(const void *a, const void *b, void *context)
{
    const struct sync_group *group = context;
    const struct node *x = ((const struct resource *)a)->assigned,
                      *y = ((const struct resource *)b)->assigned;

    if (x == NULL || y == NULL)
        return (x == NULL) - (y == NULL);
    return ranking_compare(&group->nodes[x->index], &group->nodes[y->index]);
}

/* A node may lack nothing but the certainty that it has what the owner lacks. */
static const struct resource *culprit(const struct sync_group *group, const struct candidate *candidate)
{
    if (candidate->company.first != NULL)
        return candidate->company.first;
    return candidate->company.sick != NULL ? candidate->company.sick
                                           : group->nodes[group->owner->index].company.sick;
}

static void explain(struct run *run, const struct sync_group *group, const struct resource *instance)
{
    const struct node *node = instance->assigned;
    const struct candidate *candidate = &group->nodes[node->index];

    if (candidate->shunned && node != group->chosen)
        sc_note(run, instance, node, -SC_INFINITY, SC_NOTE_STEERED, NULL);
    if (candidate->overruled && !candidate->stays)
        sc_note(run, instance, node, -SC_INFINITY,
                ranking_is_moved_to(candidate) ? SC_NOTE_MOVE_IGNORED : SC_NOTE_PROXY_DOWN,
                culprit(group, candidate)->xml_id);
    if (candidate->company.stranded > 0 && (candidate->useless || candidate->strands) &&
        node != group->chosen)
        sc_note(run, instance, node, -SC_INFINITY, SC_NOTE_STRANDS, NULL);
    if (candidate->lockless && node != group->chosen)
        sc_note(run, instance, node, -SC_INFINITY, SC_NOTE_NO_LOCKS, NULL);
    if (candidate->unwatched && node != group->chosen)
        sc_note(run, instance, node, -SC_INFINITY, SC_NOTE_UNWATCHED, NULL);
    if (candidate->delayed)
        sc_note(run, instance, node, -1, SC_NOTE_PREEMPT_DELAY, NULL);
    if (candidate->doubted)
        sc_note(run, instance, node, -1, SC_NOTE_DOUBTED, NULL);
    if (candidate->no_table && node != group->chosen)
        sc_note(run, instance, node, -1, SC_NOTE_NO_TABLE, NULL);
    if (candidate->banned && instance->promotion_priority >= 0)
        sc_note(run, instance, node, -SC_INFINITY, SC_NOTE_SYNC_BANNED, NULL);
    if (candidate->faults > 0 && instance->fitness == VIP_SOUND && node != group->chosen)
        sc_note(run, instance, node, -SC_INFINITY, SC_NOTE_SYNC_FAULT, NULL);
}

/* A VIP that must be with another resource is banned from the backups only until that resource has moved. */
static bool cannot_serve(struct run *run, const struct candidate *candidate, struct resource *clone)
{
    struct colocations list = sc_this_with(run, clone);
    bool is_banned = candidate->banned;

    for (int i = 0; i < list.n; i++)
        is_banned = is_banned && (list.at[i]->score < SC_INFINITY || sc_is_with_cloned_proxy(list.at[i]));
    return is_banned || candidate->company.lacks_proxy || candidate->company.has_obstacle ||
           candidate->company.lacks_all_servers;
}

/* The group's verdict replaces the instance's own.  A score that is not negative lets the guard take over. */
static void follow_group(struct run *run, const struct sync_group *group, struct resource *instance)
{
    const struct candidate *candidate = &group->nodes[instance->assigned->index];

    explain(run, group, instance);
    instance->leaves_sick_node =
        candidate->overruled && !candidate->stays &&
        (candidate->company.lacks_follower || candidate->company.sick != NULL || candidate->ailing != NULL);
    instance->is_in_haste =
        instance->leaves_sick_node && (candidate->company.has_failure || candidate->ailing != NULL);
    instance->held_back = candidate->delayed    ? SC_NOTE_PREEMPT_DELAY
                          : candidate->doubted  ? SC_NOTE_DOUBTED
                          : candidate->no_table ? SC_NOTE_NO_TABLE
                                                : SC_NOTE_STATE;
    instance->group_has_fault = candidate->faults > 0 || candidate->useless;
    if (!(instance->flags & RSC_MANAGED))
        return;
    instance->group_is_ready = candidate->company.missing == 0 && !candidate->overruled &&
                               candidate->company.empty <= ranking_owners_empty(group);
    instance->group_cannot_serve =
        cannot_serve(run, candidate, instance->parent) ||
        (group->owner != NULL && candidate->company.empty > ranking_owners_empty(group));
    instance->group_is_portable = sc_vip_can_leave_alone(&candidate->company);
    instance->group_followers = candidate->company.followers;
    instance->passed_over = instance->assigned != group->chosen;
    if (ranking_is_eligible(candidate)) {
        int64_t mean = candidate->score / candidate->scored;

        instance->priority = instance->promotion_priority = mean < SC_INFINITY ? (int)mean : SC_INFINITY;
    } else if (instance->promotion_priority >= 0) {
        instance->promotion_priority = -SC_INFINITY;
    }
}

static void set_roles(struct run *run, struct sync_group *group, struct resource *clone)
{
    for (int i = 0; i < clone->children.n; i++)
        if (clone->children.at[i]->assigned != NULL)
            follow_group(run, group, clone->children.at[i]);
    sc_sort(clone->children.at, clone->children.n, by_candidate, group);
    sc_choose_promoted(run, clone);
    clone->clone->roles_pending = false;
}

void sc_sync_group_decide(struct run *run, struct sync_group *group)
{
    if (group->nodes != NULL)
        return;
    ranking_choose(run, group);
    for (int m = 0; m < group->members.n; m++)
        if (group->members.at[m]->clone->roles_pending)
            set_roles(run, group, group->members.at[m]);
}

bool sc_sync_group_begin(struct resource *clone)
{
    bool first = !clone->clone->sync->gathering;

    clone->clone->sync->gathering = true;
    return first;
}

void sc_sync_group_end(struct run *run, struct resource *clone, bool first)
{
    struct sync_group *group = clone->clone->sync;

    clone->clone->roles_pending = true;
    if (group->nodes != NULL) {
        /* The member depends on a resource that needed the group's decision first. */
        sc_rank_instances(run, clone);
        set_roles(run, group, clone);
    }
    if (!first)
        return;
    for (int m = 0; m < group->members.n; m++)
        sc_assign(run, group->members.at[m], NULL, true);
    sc_sync_group_decide(run, group);
}

/* --- members that stop alone --- */

static bool stays_promoted(const struct resource *clone, const struct node *node)
{
    for (int i = 0; i < clone->children.n; i++) {
        const struct resource *instance = clone->children.at[i];

        if (instance->assigned == node && instance->next_role == ROLE_PROMOTED &&
            instance->orig_role == ROLE_PROMOTED && sc_nodes_have(&instance->active, node))
            return true;
    }
    return false;
}

/* The configuration does not tell the former group of a VIP that was deleted or changed, so any group counts.
 */
static bool leaves_others_behind(struct run *run, struct resource *instance, const struct node *node)
{
    const struct sync_group *own = group_of(sc_top(instance));

    for (int i = 0; i < run->resources.n; i++) {
        const struct resource *other = run->resources.at[i];
        const struct sync_group *group = group_of(other);

        if (other != sc_top(instance) && group != NULL && group->is_named && stays_promoted(other, node) &&
            (group == own || (instance->flags & RSC_REMOVED) || (own != NULL && has_changed(run, instance))))
            return true;
    }
    return false;
}

static bool is_due(const struct action *action)
{
    return action != NULL && (action->flags & (ACT_RUNNABLE | ACT_OPTIONAL | ACT_PSEUDO)) == ACT_RUNNABLE;
}

/* The guard demotes a whole group, but can stop a single member while it is promoted. */
void sc_sync_group_skip_demotions(struct run *run)
{
    for (int i = 0; run->input->probes_first && i < run->actions.n; i++) {
        struct action *action = run->actions.at[i];

        if (action->task == TASK_DEMOTE && is_due(action) && action->rsc != NULL && sc_is_vip(action->rsc) &&
            is_due(sc_first_action(action->rsc, TASK_STOP, action->node)) &&
            leaves_others_behind(run, action->rsc, action->node))
            action->flags |= ACT_PSEUDO;
    }
}
