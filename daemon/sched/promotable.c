/* promotable.c - which instances of a promotable clone are promoted.
 *
 * Agents say how much they want it (node attributes master-RESOURCE); location and colocation constraints
 * with a role add to that; the best promoted-max instances are promoted. */
#include "daemon/sched/history.h"
#include "daemon/sched/model.h"

/* --- scores --- */

static struct resource *find_on(struct resource *rsc, const char *name, const struct node *node)
{
    if ((strcmp(rsc->id, name) == 0 || strcmp(rsc->xml_id, name) == 0) && sc_nodes_have(&rsc->active, node))
        return rsc;
    for (int i = 0; i < rsc->children.n; i++) {
        struct resource *found = find_on(rsc->children.at[i], name, node);
        if (found != NULL)
            return found;
    }
    return NULL;
}

static bool known_on(struct resource *clone, const char *name, const struct node *node)
{
    for (int i = 0; i < clone->children.n; i++) {
        const struct resource *child = sc_find_in_instance(clone->children.at[i], name);
        if (child != NULL && sc_placement(&child->probed, node) != NULL)
            return true;
    }
    return false;
}

static bool allowed_on(const struct resource *rsc, const struct node *node)
{
    const struct placement *placement = sc_placement(&rsc->allowed, node);
    return placement != NULL && placement->score >= 0;
}

/* A score left by an instance counts for one that is there, or could be now that the state is known. */
static bool score_applies(struct run *run, struct resource *rsc, const struct node *node)
{
    const char *name = sc_base_name(run, rsc->id);
    struct resource *top = sc_top(rsc), *active = NULL;

    if (!(rsc->flags & RSC_UNIQUE)) {
        for (int i = 0; i < top->children.n && active == NULL; i++)
            active = find_on(top->children.at[i], name, node);
        if (active == rsc || (active == NULL && known_on(top, name, node)))
            return allowed_on(rsc, node);
    }
    bool any_probed = false;
    for (int i = 0; i < rsc->probed.n && !any_probed; i++)
        any_probed = rsc->probed.at[i].present;
    if ((rsc->active.n == 0 && !any_probed) || sc_placement(&rsc->probed, node) != NULL ||
        sc_nodes_have(&rsc->active, node))
        return allowed_on(rsc, node);
    return false;
}

static const char *attribute_of(struct run *run, const struct resource *rsc, const struct node *node,
                                const char *name)
{
    return sc_node_attr(node, hf_arena_printf(run->arena, "master-%s", name),
                        sc_attr(&rsc->meta, "container-attribute-target"), !(rsc->flags & RSC_UNASSIGNED));
}

/* The promotion score of rsc on node; *is_default stays true if there is none. */
static int promotion_score(struct run *run, struct resource *rsc, const struct node *node, bool *is_default)
{
    int score = 0;

    if (rsc->children.n > 0) {
        for (int i = 0; i < rsc->children.n; i++)
            score += promotion_score(run, rsc->children.at[i], node, is_default);
        return score;
    }
    if (!score_applies(run, rsc, node))
        return 0;
    const char *value = attribute_of(run, rsc, node, rsc->history_id != NULL ? rsc->history_id : rsc->id);
    if (value == NULL && !(rsc->flags & RSC_UNIQUE))
        value = attribute_of(run, rsc, node, sc_base_name(run, rsc->id));
    if (value == NULL)
        return 0;
    *is_default = false;
    return sc_score_or(run, value, 0);
}

/* Instances are placed where they would like to be promoted. */
void sc_add_promotion_scores(struct run *run, struct resource *rsc)
{
    bool ignored = true;

    if (rsc->clone->promotion_added)
        return;
    rsc->clone->promotion_added = true;
    for (int i = 0; i < rsc->children.n; i++) {
        struct resource *child = rsc->children.at[i];
        for (int n = 0; n < child->allowed.n; n++) {
            struct placement *placement = &child->allowed.at[n];
            if (!placement->present || !sc_available(run, run->nodes.at[n], NULL, false))
                continue;
            int score = promotion_score(run, child, run->nodes.at[n], &ignored);
            if (score > 0) {
                placement->score = sc_add(placement->score, score);
                if (run->input->show_scores)
                    sc_note(run, child, run->nodes.at[n], score, SC_NOTE_PROMOTION_SCORE, NULL);
            }
            if (score > child->priority)
                child->priority = score;
        }
    }
}

/* --- roles --- */

static void current_unpromoted(struct resource *rsc)
{
    if (rsc->orig_role == ROLE_STARTED)
        rsc->orig_role = ROLE_UNPROMOTED;
    for (int i = 0; i < rsc->children.n; i++)
        current_unpromoted(rsc->children.at[i]);
}

static void next_unpromoted(struct run *run, struct resource *rsc)
{
    struct nodes there = {0};

    sc_locations(run, rsc, LOC_ASSIGNED, &there);
    rsc->next_role = there.n == 0 ? ROLE_STOPPED : ROLE_UNPROMOTED;
    for (int i = 0; i < rsc->children.n; i++)
        next_unpromoted(run, rsc->children.at[i]);
}

static void next_promoted(struct resource *rsc)
{
    if (rsc->next_role == ROLE_UNKNOWN)
        rsc->next_role = ROLE_PROMOTED;
    for (int i = 0; i < rsc->children.n; i++)
        next_promoted(rsc->children.at[i]);
}

static void apply_promoted_locations(struct run *run, struct resource *child, const struct resource *of,
                                     const struct node *chosen)
{
    for (int i = of->locations.n - 1; i >= 0; i--) {
        const struct location *location = of->locations.at[i];
        for (int n = location->nodes.n - 1; location->role_filter == ROLE_PROMOTED && n >= 0; n--)
            if (location->nodes.at[n].node == chosen) {
                child->priority = sc_add(child->priority, location->nodes.at[n].score);
                sc_note(run, child, chosen, location->nodes.at[n].score, SC_NOTE_LOCATION, location->id);
                break;
            }
    }
}

/* What it is worth to what runs elsewhere to stay there. */
static int stickiness_elsewhere(const struct resource *rsc, const struct node *node)
{
    int sum = 0;

    if (rsc->children.n == 0)
        return rsc->active.n == 0 || sc_nodes_have(&rsc->active, node) ? 0 : rsc->stickiness;
    for (int i = 0; i < rsc->children.n; i++)
        sum = sc_add(sum, stickiness_elsewhere(rsc->children.at[i], node));
    return sum;
}

/* Who was promoted by a lock keeps it as others keep their place: its own stickiness speaks for it.  What is
 * to be beside it follows: after a move by the guard it still runs on the former node, and must not call it
 * back; there it speaks twice, for the place of an instance and for its promotion. */
static int lock_stickiness(struct run *run, const struct resource *instance, struct resource *clone,
                           const struct node *node)
{
    struct colocations list = sc_with_this(run, clone);
    int sum = instance->stickiness;

    for (int i = 0; i < list.n; i++)
        if (list.at[i]->primary_role == ROLE_PROMOTED && list.at[i]->score > 0)
            sum = sc_add(sum, 2 * stickiness_elsewhere(list.at[i]->dependent, node));
    return sum;
}

/* An unmanaged instance keeps its role, but a VIP's guard still needs a priority with which to take over. */
static bool is_unmanaged_backup(const struct resource *instance, const struct node *node)
{
    return sc_is_vip(instance) && !(instance->flags & (RSC_MANAGED | RSC_FAILED | RSC_REMOVED)) &&
           instance->next_role == ROLE_UNPROMOTED && instance->held_by == NULL && node->online && !node->standby &&
           !sc_is_disabled(instance);
}

static void set_priority(struct run *run, struct resource *instance, struct resource *clone)
{
    bool is_default = true;

    if (sc_role(instance, true) == ROLE_STARTED)
        current_unpromoted(instance);
    struct node *chosen = sc_location(instance, LOC_ASSIGNED);
    if (chosen == NULL)
        return;
    enum role next = is_unmanaged_backup(instance, chosen) ? ROLE_STARTED : sc_role(instance, false);
    switch (next) {
    case ROLE_STARTED:
    case ROLE_UNKNOWN:
        instance->priority = promotion_score(run, instance, chosen, &is_default);
        instance->unscored = is_default;
        if (is_default)
            instance->priority = -1; /* wants no promotion */
        break;
    case ROLE_UNPROMOTED:
    case ROLE_STOPPED:
        instance->priority = -SC_INFINITY;
        break;
    case ROLE_PROMOTED:
        break;
    }
    apply_promoted_locations(run, instance, instance, chosen);
    apply_promoted_locations(run, instance, clone, chosen);
    instance->promotion_wish = instance->priority;
    struct colocations list = sc_this_with(run, instance);
    for (int i = 0; i < list.n; i++) {
        bool was_assigned = sc_location(instance, LOC_ASSIGNED) != NULL;
        int added = sc_apply_colocation(run, instance, list.at[i]->primary, list.at[i], true);
        if (added != 0)
            sc_note_promotion_with(run, instance, chosen, added, list.at[i]);
        else if (was_assigned && sc_location(instance, LOC_ASSIGNED) == NULL) /* it has no interleaved partner */
            sc_note_promotion_with(run, instance, chosen, -SC_INFINITY, list.at[i]);
    }
    bool holds_lock = clone->clone->sync != NULL
                          ? sc_sync_group_holds_lock(clone, chosen)
                          : instance->orig_role == ROLE_PROMOTED && instance->promoted_term > 0;
    bool is_unbanned_vip = sc_is_single_vip(clone) && !is_default && instance->priority > -SC_INFINITY;
    if (holds_lock && (instance->priority >= 0 || is_unbanned_vip) && sc_nodes_have(&instance->active, chosen))
        instance->priority = sc_add(instance->priority, lock_stickiness(run, instance, clone, chosen));
    if (is_unbanned_vip && instance->priority < 0)
        instance->priority = 0; /* a finite score makes the node a VIP's last choice, but is not a ban */
    instance->fitness = sc_vip_fitness(run, instance, chosen);
    if (instance->priority >= 0 && sc_vip_moved(run, instance, chosen))
        instance->priority = SC_INFINITY;
    instance->promotion_priority = next == ROLE_PROMOTED ? SC_INFINITY : instance->priority;
}

static int by_promotion(const void *a, const void *b, void *context)
{
    const struct resource *x = a, *y = b;

    if (x->fitness != y->fitness)
        return x->fitness < y->fitness ? -1 : 1;
    if (x->failed_promotions != y->failed_promotions)
        return x->failed_promotions < y->failed_promotions ? -1 : 1;
    if (x->promotion_priority != y->promotion_priority)
        return x->promotion_priority > y->promotion_priority ? -1 : 1;
    enum role role_x = sc_role(x, true), role_y = sc_role(y, true);
    if (role_x != role_y)
        return role_x > role_y ? -1 : 1;
    return sc_compare_instances(a, b, context);
}

/* Colocations with the promoted role weigh in, through the clone's own scores. */
static void sort_instances(struct run *run, struct resource *clone)
{
    if (clone->clone->promotion_constrained)
        return;
    clone->clone->promotion_constrained = true;
    clone->flags |= RSC_UPDATING;
    for (int i = 0; i < clone->children.n; i++) {
        const struct resource *child = clone->children.at[i];
        const struct node *chosen = sc_location(child, LOC_ASSIGNED);
        struct placement *placement =
            child->promotion_priority < 0 || chosen == NULL ? NULL : sc_placement(&clone->allowed, chosen);
        if (placement != NULL)
            placement->score = sc_add(child->promotion_priority, placement->score);
    }
    struct colocations list = sc_with_this(run, clone);
    for (int i = 0; i < list.n; i++) {
        bool have = true;
        if (list.at[i]->primary_role == ROLE_PROMOTED && sc_has_influence(list.at[i], NULL))
            sc_add_colocated_scores(run, list.at[i]->dependent, clone, &clone->allowed, &have, list.at[i],
                                    (float)list.at[i]->score / (float)SC_INFINITY,
                                    SELECT_ACTIVE | SELECT_NONNEGATIVE);
    }
    sc_require_promotion_tickets(run, clone);
    for (int i = 0; i < clone->children.n; i++) {
        struct resource *child = clone->children.at[i];
        const struct node *chosen = sc_location(child, LOC_ASSIGNED);
        const struct placement *placement = chosen == NULL ? NULL : sc_placement(&clone->allowed, chosen);
        if (!(child->flags & RSC_MANAGED) && child->next_role == ROLE_PROMOTED)
            child->promotion_priority = SC_INFINITY;
        else if (chosen == NULL)
            child->promotion_priority = -SC_INFINITY;
        else if (child->promotion_priority >=
                 0) /* without a placement it is there only because it is unmanaged */
            child->promotion_priority = placement == NULL ? -SC_INFINITY : placement->score;
    }
    sc_sort(clone->children.at, clone->children.n, by_promotion, run);
    clone->flags &= ~(unsigned)RSC_UPDATING;
}

/* The clone's entry for the node where rsc can be promoted, or NULL. */
static struct placement *promotable_on(struct run *run, const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (promotable_on(run, rsc->children.at[i]) == NULL)
            return NULL;
    struct node *node = sc_location(rsc, LOC_ASSIGNED);
    bool managed = rsc->flags & RSC_MANAGED;
    if (node == NULL)
        return NULL;
    if (!managed ? sc_role(rsc, true) != ROLE_PROMOTED
                 : rsc->priority < 0 || rsc->fitness == VIP_UNFIT || rsc->passed_over || rsc->promotion_paused ||
                       !sc_available(run, node, NULL, true))
        return NULL;
    struct resource *top = sc_top(rsc);
    struct placement *placement = sc_placement(&top->allowed, node);
    if (placement != NULL && managed && placement->count >= top->clone->promoted_node_max)
        return NULL;
    return placement;
}

static void note_candidate(struct run *run, const struct resource *instance)
{
    struct sched_promotion promotion = {
        .resource = (instance->flags & RSC_UNIQUE) ? instance->id : instance->xml_id,
        .class_ = instance->class_,
        .provider = instance->provider,
        .type = instance->type,
        .score = instance->promotion_priority,
        .promoted = instance->next_role == ROLE_PROMOTED,
        .has_fault = instance->group_has_fault,
        .owns = instance->orig_role == ROLE_PROMOTED,
        .is_ready = instance->group_is_ready,
        .cannot_serve = instance->group_cannot_serve,
        .is_portable = instance->group_is_portable,
        .followers = instance->group_followers,
    };

    if (instance->children.n > 0 || instance->assigned == NULL)
        return;
    promotion.node = instance->assigned->name;
    promotion.active = sc_nodes_have(&instance->active, instance->assigned);
    SC_PUSH(run, &run->promotions, promotion);
}

/* Its stop failed while it may have been promoted, and nobody fences.  A node before 0.4.0 does not mark such a stop;
 * there the failcount tells of a failed demotion.  A VIP is silenced by its gate. */
bool sc_may_be_promoted_still(struct run *run, const struct resource *rsc)
{
    struct node *node = sc_current(rsc);
    const struct past_op *last;

    for (int i = 0; i < rsc->children.n; i++)
        if (sc_may_be_promoted_still(run, rsc->children.at[i]))
            return true;
    if (rsc->children.n > 0 || node == NULL || !(rsc->flags & RSC_BLOCKED) || !(rsc->flags & RSC_FAILED) ||
        (sc_eq(rsc->provider, "holdfast") && sc_eq(rsc->type, "VIP")))
        return false;
    last = sc_last_change(sc_instance_history(run, node, rsc));
    if (last != NULL && sc_get(last->xml, HISTORY_WAS_PROMOTED) != NULL)
        return true;
    if (last != NULL && last->task == TASK_MONITOR && sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        return true; /* a probe has replaced that stop, and has not shown the role yet */
    if (sc_failcount(run, node, (struct resource *)rsc, NULL, FC_EFFECTIVE, NULL) == 0)
        return false;
    for (int i = 0; i < node->failcounts.n; i++)
        if (sc_eq(node->failcounts.at[i].operation, "demote_0") &&
            sc_eq(node->failcounts.at[i].resource, (rsc->flags & RSC_UNIQUE) ? rsc->id : rsc->xml_id))
            return true;
    return false;
}

/* Only the guard of an unmanaged VIP can release its lock, so a promotion elsewhere would wait in vain.  If that
 * guard dies, the others take over without an order. */
static bool may_have_lost_vip(const struct resource *rsc)
{
    return sc_is_vip(rsc) && ((rsc->flags & RSC_FAILED) || sched_lacks_guard(rsc->active.at[0]->state));
}

/* Whether it is promoted, and out of the cluster's hands: held by a lost node, or not managed. */
static bool stays_promoted(const struct run *run, const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (stays_promoted(run, rsc->children.at[i]))
            return true;
    if (rsc->children.n > 0 || rsc->orig_role != ROLE_PROMOTED)
        return false;
    return rsc->held_by != NULL ||
           (run->input->probes_first && !(rsc->flags & RSC_MANAGED) && rsc->active.n > 0 && rsc->active.at[0]->online &&
            !may_have_lost_vip(rsc));
}

/* Such an instance uses up a promotion even if clone-max, a constraint or a score gives it no place. */
static bool is_doubtful(struct run *run, struct resource *instance)
{
    return stays_promoted(run, instance) ||
           (sc_role(instance, true) != ROLE_PROMOTED && sc_may_be_promoted_still(run, instance));
}

/* doubtful: so many instances may be promoted still.  They stand against a promotion, and demote nobody. */
static void set_role(struct run *run, struct resource *instance, int *doubtful, int *promoted)
{
    struct resource *top = sc_top(instance);
    int taken = *promoted + (sc_role(instance, true) == ROLE_PROMOTED ? 0 : *doubtful);
    struct placement *chosen = NULL;

    sc_note_promotion(run, instance, sc_location(instance, LOC_ASSIGNED));
    if (instance->promotion_priority >= 0 &&
        (taken < top->clone->promoted_max || !(top->flags & RSC_MANAGED)))
        chosen = promotable_on(run, instance);
    if (chosen == NULL ||
        (instance->orig_role < ROLE_PROMOTED && !run->quorate && run->no_quorum_policy == QUORUM_FREEZE)) {
        next_unpromoted(run, instance);
        return;
    }
    chosen->count++;
    next_promoted(instance);
    ++*promoted;
    *doubtful -= stays_promoted(run, instance);
}

/* Scores the instances for a promotion, and sorts them: the best comes first. */
void sc_rank_instances(struct run *run, struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        set_priority(run, rsc->children.at[i], rsc);
    if (sc_is_anycast(rsc))
        sc_anycast_avoid_sick(run, rsc);
    sc_count_failed_promotions(run, rsc);
    sort_instances(run, rsc);
}

void sc_choose_promoted(struct run *run, struct resource *rsc)
{
    int promoted = 0, doubtful = 0;

    for (int i = 0; i < rsc->children.n; i++)
        doubtful += is_doubtful(run, rsc->children.at[i]);
    for (int i = 0; i < rsc->allowed.n; i++)
        rsc->allowed.at[i].count = 0;
    for (int i = 0; i < rsc->children.n; i++)
        set_role(run, rsc->children.at[i], &doubtful, &promoted);
    for (int i = 0; i < rsc->children.n; i++)
        note_candidate(run, rsc->children.at[i]);
}

/* --- actions and orderings --- */

static void role_changes(const struct resource *rsc, bool *demoting, bool *promoting)
{
    for (int i = 0; i < rsc->children.n; i++)
        role_changes(rsc->children.at[i], demoting, promoting);
    for (const struct action *action = rsc->actions; rsc->children.n == 0 && action != NULL;
         action = action->next_of_rsc) {
        if (action->flags & ACT_OPTIONAL)
            continue;
        *demoting = *demoting || action->task == TASK_DEMOTE;
        *promoting = *promoting || action->task == TASK_PROMOTE;
    }
}

void sc_create_promotable_actions(struct run *run, struct resource *clone)
{
    bool promoting = false, demoting = false;

    for (int i = 0; i < clone->children.n; i++) {
        sc_create_actions(run, clone->children.at[i]);
        role_changes(clone->children.at[i], &demoting, &promoting);
    }
    sc_notify_promotable(run, clone, promoting, demoting);
    for (int i = 0; i < clone->children.n; i++)
        clone->children.at[i]->priority = clone->priority;
}

/* Demote, stop, start, promote: of the whole in this order. */
void sc_order_restart(struct run *run, struct resource *rsc)
{
    sc_order(run, rsc, TASK_STOPPED, rsc, TASK_START, AR_ORDERED);
    sc_order(run, rsc, TASK_STOPPED, rsc, TASK_PROMOTE, AR_ORDERED);
    sc_order(run, rsc, TASK_DEMOTED, rsc, TASK_STOP, AR_ORDERED);
    sc_order(run, rsc, TASK_DEMOTED, rsc, TASK_START, AR_ORDERED);
    sc_order(run, rsc, TASK_DEMOTED, rsc, TASK_PROMOTE, AR_ORDERED);
    sc_order(run, rsc, TASK_RUNNING, rsc, TASK_PROMOTE, AR_ORDERED);
    sc_order(run, rsc, TASK_DEMOTE, rsc, TASK_DEMOTED, AR_ORDERED);
}

void sc_order_promotable(struct run *run, struct resource *clone)
{
    struct resource *previous = NULL;

    sc_order_restart(run, clone);
    for (int i = 0; i < clone->children.n; i++) {
        struct resource *instance = clone->children.at[i];
        sc_order(run, instance, TASK_DEMOTE, instance, TASK_PROMOTE, AR_ORDERED);
        sc_order(run, clone, TASK_PROMOTE, instance, TASK_PROMOTE, AR_ORDERED);
        sc_order(run, instance, TASK_PROMOTE, clone, TASK_PROMOTED, AR_ORDERED);
        sc_order(run, clone, TASK_DEMOTE, instance, TASK_DEMOTE, AR_THEN_IMPLIES_FIRST_GRAPHED);
        sc_order(run, instance, TASK_DEMOTE, clone, TASK_DEMOTED, AR_FIRST_IMPLIES_THEN_GRAPHED);
        if (previous != NULL && clone->clone->ordered) {
            sc_order(run, previous, TASK_PROMOTE, instance, TASK_PROMOTE, AR_ORDERED);
            sc_order(run, instance, TASK_DEMOTE, previous, TASK_DEMOTE, AR_ORDERED);
        }
        previous = instance;
    }
}

/* Returns whether an instance is demoted whose promotion was still optional. */
static bool require_promotion(const struct resource *rsc)
{
    struct action *demotion = sc_first_action(rsc, TASK_DEMOTE, NULL);
    struct action *promotion = sc_first_action(rsc, TASK_PROMOTE, NULL);
    bool any = false;

    for (int i = 0; i < rsc->children.n; i++)
        any = require_promotion(rsc->children.at[i]) || any;
    if (rsc->kind != KIND_PRIMITIVE || !(rsc->flags & RSC_MANAGED) || demotion == NULL || promotion == NULL ||
        (demotion->flags & (ACT_OPTIONAL | ACT_RUNNABLE)) != ACT_RUNNABLE || !(promotion->flags & ACT_OPTIONAL))
        return any;
    promotion->flags &= ~(unsigned)ACT_OPTIONAL;
    return true;
}

static void require_role_change(struct run *run, const struct resource *clone, enum task task)
{
    struct action *begin = sc_first_action(clone, task, NULL);

    begin->flags &= ~(unsigned)ACT_OPTIONAL;
    sc_first_action(clone, (enum task)(task + 1), NULL)->flags &= ~(unsigned)ACT_OPTIONAL;
    sc_completed_form(run, begin)->flags &= ~(unsigned)ACT_OPTIONAL;
}

/* Constraints refer to the clone's pseudo actions, which were created before the restart was known. */
bool sc_expose_restart(struct run *run, struct resource *clone)
{
    if (clone->kind != KIND_CLONE || !(clone->flags & RSC_PROMOTABLE) || !require_promotion(clone))
        return false;
    require_role_change(run, clone, TASK_DEMOTE);
    require_role_change(run, clone, TASK_PROMOTE);
    return true;
}

/* --- colocation with a promoted role --- */

/* A dependent that has no place yet goes where instances in that role are. */
void sc_follow_promotable(struct run *run, const struct resource *primary, struct resource *dependent,
                          const struct colocation *colocation)
{
    struct nodes affected = {0};
    struct table scores = {0};

    for (int i = 0; i < primary->children.n; i++) {
        struct resource *instance = primary->children.at[i];
        struct node *node = sc_location(instance, LOC_ASSIGNED);
        if (node == NULL || sc_role(instance, false) != colocation->primary_role)
            continue;
        const char *value = sc_colocation_value(node, colocation->attribute, primary);
        for (int n = 0; colocation->score < SC_INFINITY && n < dependent->allowed.n; n++) {
            struct placement *placement = &dependent->allowed.at[n];
            if (placement->present &&
                sc_ieq(value, sc_colocation_value(run->nodes.at[n], colocation->attribute, dependent)))
                placement->score = sc_add(placement->score, colocation->score);
        }
        SC_PUSH(run, &affected, node);
        const struct resource *leaf = instance->children.n > 0 ? instance->children.at[0] : instance;
        const struct placement *there = sc_placement(&leaf->allowed, node);
        if (!(leaf->flags & RSC_MANAGED))
            there = &node->base; /* it stays where it is, whatever its scores are */
        if (there != NULL)
            *sc_table_add(run, &scores, node, NULL) = *there;
    }
    if (colocation->score >= SC_INFINITY &&
        (colocation->dependent_role != ROLE_PROMOTED || colocation->primary_role != ROLE_PROMOTED))
        sc_intersect(run, dependent, &affected, &scores, primary, colocation);
}

/* An instance that has a place is more (or less) likely to be promoted there. */
int sc_promotable_priority(struct run *run, const struct resource *primary, struct resource *dependent,
                           const struct colocation *colocation)
{
    if (sc_compatible_instance(run, dependent, primary, colocation->primary_role, false,
                               colocation->attribute) != NULL) {
        dependent->priority = sc_add(dependent->priority, colocation->score);
        return colocation->score;
    }
    if (colocation->score >= SC_INFINITY) {
        dependent->priority = -SC_INFINITY;
        return -SC_INFINITY;
    }
    return 0;
}
