/* troubles.c - lists the resources that are stopped or not on their preferred node, with the main reasons.
 *
 * The preferred node has the highest location score, regardless of its state.  A resource that is moving
 * there is not listed. */
#include <stdlib.h>

#include "daemon/sched/explain.h"

struct troubles {
    struct sched_trouble *at;
    int n, capacity;
};

static void add(struct troubles *list, const char *resource, enum sched_trouble_kind kind, const char *what,
                const char *node, struct sched_reason reason)
{
    if (list->n == list->capacity) {
        list->capacity = list->capacity == 0 ? 16 : 2 * list->capacity;
        list->at = hf_realloc(list->at, (size_t)list->capacity, sizeof(*list->at));
    }
    list->at[list->n++] = (struct sched_trouble){resource, kind, what, node, reason};
}

static bool is_on(const struct resource *rsc, const struct node *node, bool promoted)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (is_on(rsc->children.at[i], node, promoted))
            return true;
    return rsc->children.n == 0 && sc_nodes_have(&rsc->active, node) &&
           (!promoted || rsc->orig_role == ROLE_PROMOTED);
}

static bool is_somewhere(const struct run *run, const struct resource *rsc, bool promoted)
{
    for (int i = 0; i < run->nodes.n; i++)
        if (is_on(rsc, run->nodes.at[i], promoted))
            return true;
    return false;
}

/* Whether a start of it is under way, or comes next. */
static bool is_coming(const struct resource *rsc)
{
    for (const struct action *action = rsc->actions_of[TASK_START]; action != NULL;
         action = action->next_of_key)
        if (action->task == TASK_START && !(action->flags & ACT_OPTIONAL) && (action->flags & ACT_RUNNABLE))
            return true;
    return (rsc->flags & RSC_START_PENDING) != 0;
}

/* Whether an instance is chosen for promotion, and no dependency blocks the promotion. */
static bool will_be_promoted(const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (will_be_promoted(rsc->children.at[i]))
            return true;
    for (const struct action *action = rsc->actions; action != NULL; action = action->next_of_rsc)
        if (action->task == TASK_PROMOTE && !(action->flags & ACT_RUNNABLE) &&
            action->cause.kind == DUE_TO_BLOCKED)
            return false;
    return rsc->children.n == 0 && sc_will_run(rsc, true);
}

/* --- the preferred node --- */

/* A move's constraint does not count as a preference, so that a forgotten move is reported. */
static bool is_move(const struct location *location)
{
    return location->id != NULL &&
           (sc_prefix(location->id, "cli-prefer-") || sc_prefix(location->id, "cli-ban-"));
}

static int wish_for(const struct resource *rsc, const struct node *node, bool promoted)
{
    int sum = 0;

    for (int i = 0; i < rsc->locations.n; i++) {
        const struct location *location = rsc->locations.at[i];
        bool concerned =
            location->role_filter == ROLE_UNKNOWN ||
            (promoted ? location->role_filter == ROLE_PROMOTED : location->role_filter == ROLE_STARTED);
        for (int k = 0; concerned && !is_move(location) && k < location->nodes.n; k++)
            if (location->nodes.at[k].node == node)
                sum = sc_add(sum, location->nodes.at[k].score);
    }
    return sum;
}

/* The preferred node, or NULL if the resource already runs on a node with an equal score. */
static struct node *better_place(const struct run *run, const struct resource *rsc, bool promoted)
{
    struct node *best = NULL;
    int most = 0;

    for (int i = 0; i < run->by_name.n; i++) {
        int wish = wish_for(rsc, run->by_name.at[i], promoted);
        if (wish > most) {
            most = wish;
            best = run->by_name.at[i];
        }
    }
    for (int i = 0; i < run->by_name.n; i++)
        if (is_on(rsc, run->by_name.at[i], promoted) && wish_for(rsc, run->by_name.at[i], promoted) >= most)
            return NULL;
    return best;
}

static bool is_moving_to(const struct resource *rsc, const struct node *node, bool promoted)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (is_moving_to(rsc->children.at[i], node, promoted))
            return true;
    return rsc->children.n == 0 && rsc->assigned == node && (!promoted || rsc->next_role == ROLE_PROMOTED);
}

/* A VIP's preferred node may not be ready for it. */
static struct sched_reason reason_to_wait(const struct resource *clone, const struct node *node)
{
    struct sched_reason reason = {.rank = SCHED_RANK_SCORE};

    for (int i = 0; i < clone->children.n; i++)
        if (clone->children.at[i]->assigned == node && clone->children.at[i]->held_back != SC_NOTE_STATE)
            reason.cause = sc_note_cause(clone->children.at[i]->held_back);
    return reason;
}

static void check_place(struct run *run, struct resource *rsc, bool promoted, struct troubles *list)
{
    const struct node *wanted = better_place(run, rsc, promoted);
    struct sched_reason reason;

    if (wanted == NULL || is_moving_to(rsc, wanted, promoted))
        return;
    reason = sc_main_reason(run, rsc, wanted->name);
    if (reason.cause == NULL && promoted && sc_vip_is_lowered(run, rsc, wanted))
        return; /* a move there would not help, and the item is reported by itself */
    if (reason.cause == NULL && promoted)
        reason = reason_to_wait(rsc, wanted);
    if (reason.cause == NULL) {
        reason.cause = "its current node has a higher score, because of resource-stickiness or a colocation";
        reason.remedy =
            hf_arena_printf(run->arena, "holdfast resource move %s %s", rsc->xml_id, wanted->name);
    }
    add(list, rsc->id, SCHED_TROUBLE_NOT_PREFERRED,
        hf_arena_printf(run->arena, "not %s%s", promoted ? "promoted on " : "on ", wanted->name),
        wanted->name, reason);
}

/* --- kinds of resources --- */

static void check(struct run *run, struct resource *rsc, struct troubles *list);

static void check_primitive(struct run *run, struct resource *rsc, struct troubles *list)
{
    if (rsc->active.n > 0 && (rsc->flags & RSC_BLOCKED) && rsc->held_by == NULL)
        add(list, sc_printable_id(rsc), SCHED_TROUBLE_BLOCKED, "left as it is", rsc->active.at[0]->name,
            sc_main_reason(run, rsc, NULL));
    if (rsc->active.n == 0 && (!is_coming(rsc) || sc_is_failing(run, rsc)))
        add(list, sc_printable_id(rsc), SCHED_TROUBLE_STOPPED, "stopped", NULL,
            sc_main_reason(run, rsc, NULL));
}

/* One line for all nodes that have the same cause. */
static void add_instance(struct run *run, const struct resource *rsc, const struct node *node,
                         struct sched_reason reason, struct troubles *list)
{
    struct sched_trouble *last = list->n == 0 ? NULL : &list->at[list->n - 1];

    if (last != NULL && last->resource == rsc->id && last->kind == SCHED_TROUBLE_NO_INSTANCE &&
        strcmp(last->reason.cause, reason.cause) == 0 && sc_eq(last->reason.remedy, reason.remedy))
        last->what = hf_arena_printf(run->arena, "%s and %s", last->what, node->name);
    else
        add(list, rsc->id, SCHED_TROUBLE_NO_INSTANCE, hf_arena_printf(run->arena, "not on %s", node->name),
            node->name, reason);
}

static bool has_all_instances(const struct run *run, struct resource *rsc)
{
    int count = 0;

    for (int i = 0; i < run->by_name.n; i++)
        count += is_on(rsc, run->by_name.at[i], false);
    return rsc->kind == KIND_CLONE && count >= rsc->clone->max;
}

/* Reports the online nodes that have no instance.  If clone-max instances run, the limit is no problem, and a
 * constraint only selects their nodes. */
static void check_instances(struct run *run, struct resource *rsc, struct troubles *list)
{
    bool is_complete = has_all_instances(run, rsc);

    for (int i = 0; i < run->by_name.n; i++) {
        struct node *node = run->by_name.at[i];
        if (node->remote || !node->online || is_on(rsc, node, false) || is_moving_to(rsc, node, false))
            continue;
        struct sched_reason reason = sc_main_reason(run, rsc, node->name);
        if (reason.cause != NULL &&
            !(is_complete && (reason.kind == SCHED_CAUSE_CONSTRAINT || reason.kind == SCHED_CAUSE_CLONE_MAX)))
            add_instance(run, rsc, node, reason, list);
    }
}

/* Reports the members of a cloned group that run in none of its instances. */
static void check_members(struct run *run, const struct resource *clone, struct troubles *list)
{
    for (int m = 0; m < clone->children.at[0]->children.n; m++) {
        struct resource *first = clone->children.at[0]->children.at[m];
        bool runs = false;

        for (int i = 0; i < clone->children.n && !runs; i++) {
            const struct resources *members = &clone->children.at[i]->children;

            runs = m < members->n && (members->at[m]->active.n > 0 || is_coming(members->at[m]));
        }
        if (!runs)
            add(list, first->xml_id, SCHED_TROUBLE_STOPPED, "stopped", NULL,
                sc_main_reason(run, first, NULL));
    }
}

static void check_clone(struct run *run, struct resource *rsc, struct troubles *list)
{
    bool promotable = rsc->flags & RSC_PROMOTABLE, coming = false;

    for (int i = 0; i < rsc->children.n; i++)
        coming = coming || is_coming(rsc->children.at[i]);
    if (!is_somewhere(run, rsc, false)) {
        if (!coming || sc_is_failing(run, rsc))
            add(list, rsc->id, SCHED_TROUBLE_STOPPED, "stopped", NULL, sc_main_reason(run, rsc, NULL));
        return;
    }
    check_instances(run, rsc, list);
    if (rsc->children.n > 0)
        check_members(run, rsc, list);
    if (promotable && !is_somewhere(run, rsc, true) && !will_be_promoted(rsc)) {
        struct sched_reason reason = sc_main_reason(run, rsc, NULL);
        if (reason.cause == NULL)
            reason.cause = "the agent has not set a promotion score on any node";
        add(list, rsc->id, SCHED_TROUBLE_NOT_PROMOTED, "promoted nowhere", NULL, reason);
    } else if (promotable) {
        check_place(run, rsc, true, list);
    }
}

static void check_bundle(struct run *run, struct resource *rsc, struct troubles *list)
{
    for (int i = 0; i < rsc->bundle->replicas.n; i++) {
        struct resource *container = rsc->bundle->replicas.at[i]->container;
        if (container->active.n == 0 && !is_coming(container))
            add(list, container->id, SCHED_TROUBLE_STOPPED, "stopped", NULL,
                sc_main_reason(run, container, NULL));
    }
}

/* Reports a resource on an absent node, where it is either left alone or waiting for takeover. */
static void check_lost(struct run *run, const struct resource *rsc, struct troubles *list)
{
    for (int i = 0; i < run->by_name.n; i++) {
        const struct node *node = run->by_name.at[i];
        struct sched_reason reason = {
            .resource = rsc->id, .node = node->name, .rank = SCHED_RANK_LEFT, .root_node = node->name};
        if (!is_on(rsc, node, false))
            continue;
        if (node->unclean && !node->online) {
            reason.rank = SCHED_RANK_FENCING;
            sc_fencing_words(run, node, &reason);
            add(list, rsc->id, SCHED_TROUBLE_AWAITS_FENCING, "waiting for fencing", node->name, reason);
        } else if (node->lost.is && sc_held_words(run, rsc, &reason)) {
            add(list, rsc->id, SCHED_TROUBLE_AWAITS_TAKEOVER, "waiting", node->name, reason);
        } else if (sc_left_words(run, node, &reason)) {
            add(list, rsc->id, SCHED_TROUBLE_UNMONITORED, "left as it is", node->name, reason);
        }
    }
}

static void check(struct run *run, struct resource *rsc, struct troubles *list)
{
    if (rsc->flags & RSC_REMOVED)
        return;
    if (rsc->parent == NULL)
        check_lost(run, rsc, list);
    switch (rsc->kind) {
    case KIND_PRIMITIVE:
        check_primitive(run, rsc, list);
        break;
    case KIND_GROUP:
        for (int i = 0; i < rsc->children.n; i++)
            check(run, rsc->children.at[i], list);
        break;
    case KIND_CLONE:
        check_clone(run, rsc, list);
        break;
    case KIND_BUNDLE:
        check_bundle(run, rsc, list);
        break;
    }
    if (rsc->parent == NULL && (rsc->kind == KIND_PRIMITIVE || rsc->kind == KIND_GROUP) &&
        is_somewhere(run, rsc, false))
        check_place(run, rsc, false, list);
}

struct sched_trouble *sched_troubles(struct sched_output *output, int *count)
{
    struct run *run = &output->run;
    struct troubles list = {0};

    list.at = hf_calloc(1, sizeof(*list.at));
    list.capacity = 1;
    for (int i = 0; i < run->resources.n; i++)
        check(run, run->resources.at[i], &list);
    *count = list.n;
    return list.at;
}

/* --- resources that the decision stops everywhere --- */

/* The resource has a node, but an ordering stops it and does not let it start again. */
static bool is_stopped_by_order(const struct resource *rsc)
{
    if (rsc->kind != KIND_PRIMITIVE || is_coming(rsc))
        return false;
    for (const struct action *action = rsc->actions_of[TASK_STOP]; action != NULL;
         action = action->next_of_key)
        if (action->task == TASK_STOP && (action->flags & (ACT_OPTIONAL | ACT_RUNNABLE)) == ACT_RUNNABLE)
            return rsc->active.n == 1;
    return false;
}

static bool stops_everywhere(const struct run *run, const struct resource *rsc)
{
    bool promoted = (rsc->flags & RSC_PROMOTABLE) && is_somewhere(run, rsc, true);

    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        if (stops_everywhere(run, rsc->children.at[i]))
            return true;
    return !(rsc->flags & RSC_REMOVED) && is_somewhere(run, rsc, promoted) &&
           (!sc_will_run(rsc, promoted) || is_stopped_by_order(rsc));
}

const char *const *sched_outages(struct sched_output *output, int *count)
{
    struct run *run = &output->run;
    const char **ids = hf_arena_alloc(run->arena, ((size_t)run->resources.n + 1) * sizeof(*ids));

    *count = 0;
    for (int i = 0; i < run->resources.n; i++) {
        const struct resource *rsc = run->resources.at[i];
        if (!(rsc->flags & RSC_FENCE_DEVICE) && stops_everywhere(run, rsc))
            ids[(*count)++] = rsc->id;
    }
    return ids;
}

/* --- colocations that a move would break --- */

static bool are_together(const struct run *run, const struct resource *rsc, const struct colocation *with)
{
    for (int i = 0; i < run->nodes.n; i++)
        if (is_on(rsc, run->nodes.at[i], with->dependent_role == ROLE_PROMOTED) &&
            is_on(with->primary, run->nodes.at[i], with->primary_role == ROLE_PROMOTED))
            return true;
    return false;
}

/* Whether the resource has finished starting on the node and has not failed. */
static bool has_started_on(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (has_started_on(rsc->children.at[i], node))
            return true;
    return rsc->children.n == 0 && !(rsc->flags & (RSC_START_PENDING | RSC_FAILED)) &&
           sc_nodes_have(&rsc->active, node);
}

/* A resource that failed on the node does not count, even if a retry is planned.  A clone must already run
 * there, because its instances do not move along. */
static bool will_be_beside(struct run *run, const struct colocation *with, const struct node *node)
{
    bool promoted = with->primary_role == ROLE_PROMOTED;

    if (!promoted && sc_top(with->primary)->kind == KIND_CLONE)
        return has_started_on(with->primary, node);
    return is_moving_to(with->primary, node, promoted) &&
           (is_on(with->primary, node, promoted) || sc_last_failure(run, with->primary, node) == NULL);
}

static bool parts(struct run *run, struct resource *rsc, const struct node *node, struct sched_reason *reason)
{
    const struct colocations all = sc_this_with(run, rsc);

    for (int i = 0; i < all.n; i++) {
        const struct colocation *with = all.at[i];
        if (with->score <= 0 || with->attribute != NULL || sc_top(with->primary) == sc_top(rsc) ||
            !is_moving_to(rsc, node, with->dependent_role == ROLE_PROMOTED) ||
            !are_together(run, rsc, with) || will_be_beside(run, with, node))
            continue;
        *reason = sc_main_reason(run, with->primary, node->name);
        reason->resource = with->primary->id;
        return true;
    }
    for (int i = 0; i < rsc->children.n; i++)
        if (parts(run, rsc->children.at[i], node, reason))
            return true;
    return false;
}

bool sched_parted(struct sched_output *output, const char *resource, const char *node,
                  struct sched_reason *reason)
{
    struct run *run = &output->run;
    struct resource *rsc = sc_names_get(&run->rsc_by_id, resource);
    const struct node *there = sc_node_find(run, node);

    if (rsc == NULL)
        rsc = sc_names_get(&run->rsc_by_history, resource); /* a primitive in a clone */
    *reason = (struct sched_reason){0};
    return rsc != NULL && there != NULL && parts(run, sc_top(rsc), there, reason);
}
