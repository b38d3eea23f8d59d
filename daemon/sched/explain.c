/* explain.c - why a resource is or is not on a node, in plain words, with the command that changes it.
 *
 * A lookup: what weighs was noted where it was decided (reasons.c); here the notes become sentences, beside
 * what the state itself says (a node in standby, a failure with its time, a resource that is not managed).
 * The kinds of causes have files of their own, explain_*.c.  What kind it is counts before what it weighs: a
 * file that is missing explains more than a score. */
#include <stdlib.h>

#include "daemon/sched/explain.h"

enum { FOLLOWED = 8 }; /* from one resource to the next that it waits for */

void sc_add_reason(struct reasons *list, struct sched_reason reason)
{
    if (list->n == list->capacity) {
        list->capacity = list->capacity == 0 ? 16 : 2 * list->capacity;
        list->at = hf_realloc(list->at, (size_t)list->capacity, sizeof(*list->at));
    }
    if (reason.root_node == NULL && reason.rank != SCHED_RANK_FOLLOWS)
        reason.root_node = reason.node;
    list->at[list->n++] = reason;
}

/* The cause of another resource's state, with that resource's name unless the cause already has it. */
static const char *root_words(struct run *run, const struct resource *other, const struct sched_reason *root)
{
    if (root->rank == SCHED_RANK_FOLLOWS || root->kind == SCHED_CAUSE_DISABLED ||
        root->kind == SCHED_CAUSE_UNMANAGED)
        return root->cause;
    return hf_arena_printf(
        run->arena, "%s%s%s: %s", root->root_resource != NULL ? root->root_resource : other->xml_id,
        root->node != NULL ? " on " : "", root->node != NULL ? root->node : "", root->cause);
}

static bool comes_after(const struct resource *rsc, const struct resource *other)
{
    const struct resource *group = rsc->parent;

    for (int i = 0; group != NULL && group->kind == KIND_GROUP && group->children.at[i] != rsc; i++)
        if (group->children.at[i] == other)
            return true;
    return false;
}

void sc_follow(struct run *run, const struct resource *rsc, const struct resource *other, bool promoted,
               struct sched_reason *reason)
{
    struct sched_reason root = sc_main_reason(run, (struct resource *)other, NULL);
    const char *link = comes_after(other, rsc) && other->parent == rsc->parent
                           ? hf_arena_printf(run->arena, "%s comes after %s in group %s, and would have to stop first",
                                             other->xml_id, rsc->xml_id, rsc->parent->xml_id)
                       : comes_after(rsc, other)
                           ? hf_arena_printf(run->arena, "%s comes after %s in group %s", rsc->xml_id,
                                             other->xml_id, rsc->parent->xml_id)
                           : hf_arena_printf(run->arena, "%s depends on %s", rsc->xml_id, other->xml_id);

    reason->rank = SCHED_RANK_FOLLOWS;
    reason->node = NULL;
    reason->kind = root.kind;
    if (root.cause == NULL) {
        reason->root_resource = other->xml_id;
        reason->cause = hf_arena_printf(run->arena, "%s is not %s; %s", other->xml_id,
                                        promoted ? "promoted" : "running", link);
        reason->remedy = hf_arena_printf(run->arena, "holdfast explain %s", other->xml_id);
        return;
    }
    reason->root_resource = root.root_resource;
    reason->root_node = root.root_node;
    reason->remedy = root.remedy;
    reason->remedy_corrects = root.remedy_corrects;
    reason->remedy_deletes = root.remedy_deletes;
    reason->cause = hf_arena_printf(run->arena, "%s; %s", root_words(run, other, &root), link);
}

bool sc_is_asked(const char *node, const struct node *there)
{
    return node == NULL || strcmp(node, there->name) == 0;
}

bool sc_will_run(const struct resource *rsc, bool promoted)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (sc_will_run(rsc->children.at[i], promoted))
            return true;
    for (int i = 0; rsc->kind == KIND_BUNDLE && i < rsc->bundle->replicas.n; i++)
        if (sc_will_run(rsc->bundle->replicas.at[i]->container, false))
            return true;
    return rsc->children.n == 0 && rsc->kind == KIND_PRIMITIVE && rsc->assigned != NULL &&
           rsc->next_role != ROLE_STOPPED && (!promoted || rsc->next_role == ROLE_PROMOTED);
}

bool sc_will_be_on(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (sc_will_be_on(rsc->children.at[i], node))
            return true;
    return rsc->children.n == 0 && node != NULL && rsc->assigned == node && rsc->next_role != ROLE_STOPPED;
}

/* --- actions --- */

/* What the summary says after "due to", as a sentence; NULL for what says nothing new. */
static const char *action_words(struct run *run, const struct action *action)
{
    bool runnable = action->flags & ACT_RUNNABLE;

    switch (action->cause.kind) {
    case DUE_TO_NODE:
        return NULL;
    case DUE_TO_PARAMETERS:
        return runnable ? hf_arena_printf(run->arena, "%s is needed because the parameters have changed",
                                          action->name)
                        : NULL;
    case DUE_TO_ORDERING:
        return hf_arena_printf(run->arena, "%s is needed because of an ordering with %s", action->name,
                               action->cause.rsc->id);
    default:
        return hf_arena_printf(run->arena, "%s is %s due to %s", action->name,
                               runnable ? "needed" : "blocked", action->reason);
    }
}

static void explain_actions(struct run *run, const struct resource *rsc, const char *node,
                            struct reasons *list)
{
    for (const struct action *action = rsc->actions; action != NULL; action = action->next_of_rsc) {
        if (action->reason == NULL || (action->flags & ACT_OPTIONAL) ||
            (action->node != NULL && !sc_is_asked(node, action->node)))
            continue;
        struct sched_reason reason = {.resource = rsc->id,
                                      .node = action->node == NULL ? NULL : action->node->name,
                                      .score = (action->flags & ACT_RUNNABLE) ? 0 : -SC_INFINITY,
                                      .rank =
                                          (action->flags & ACT_RUNNABLE) ? SCHED_RANK_SCORE : SCHED_RANK_RULE,
                                      .cause = action_words(run, action)};
        const struct action_cause *cause = &action->cause;
        if (cause->kind == DUE_TO_DELETED)
            reason.rank = SCHED_RANK_LEFT;
        if (cause->kind == DUE_TO_BLOCKED && cause->rsc != rsc)
            sc_follow(run, rsc, cause->rsc, cause->task == TASK_PROMOTE || cause->task == TASK_PROMOTED,
                      &reason);
        if (reason.cause != NULL)
            sc_add_reason(list, reason);
    }
    for (int i = 0; i < rsc->children.n; i++)
        explain_actions(run, rsc->children.at[i], node, list);
}

/* --- all of them --- */

static int weight(int score)
{
    return score < 0 ? -score : score;
}

/* By kind; then the strongest first, of the same weight what forbids, then what is about all nodes. */
static int by_weight(const void *a, const void *b)
{
    const struct sched_reason *x = a, *y = b;

    if (x->rank != y->rank)
        return x->rank < y->rank ? -1 : 1;
    if (weight(x->score) != weight(y->score))
        return weight(x->score) > weight(y->score) ? -1 : 1;
    if (x->score != y->score)
        return x->score < y->score ? -1 : 1;
    if ((x->node == NULL) != (y->node == NULL))
        return x->node == NULL ? -1 : 1;
    int order = x->node == NULL ? 0 : strcmp(x->node, y->node);
    return order != 0 ? order : strcmp(x->cause, y->cause);
}

static bool same_cause(const struct sched_reason *x, const struct sched_reason *y)
{
    return x->score == y->score && strcmp(x->cause, y->cause) == 0 && sc_eq(x->resource, y->resource);
}

/* What holds on every node is said once for all. */
static void fold_nodes(const struct run *run, struct reasons *list)
{
    for (int i = 0; i < list->n; i++) {
        int n = 0;
        for (int j = i; list->at[i].node != NULL && j < list->n; j++)
            n += list->at[j].node != NULL && same_cause(&list->at[j], &list->at[i]);
        if (n < 2 || n < run->by_name.n)
            continue;
        list->at[i].node = list->at[i].root_node = NULL;
        int kept = i + 1;
        for (int j = i + 1; j < list->n; j++)
            if (!same_cause(&list->at[j], &list->at[i]))
                list->at[kept++] = list->at[j];
        list->n = kept;
    }
}

/* Whether two chains of dependencies end at the same cause. */
static bool same_root(const struct sched_reason *x, const struct sched_reason *y)
{
    return x->rank == SCHED_RANK_FOLLOWS && y->rank == SCHED_RANK_FOLLOWS && x->kind == y->kind &&
           x->root_resource != NULL && sc_eq(x->root_resource, y->root_resource);
}

/* The same cause reaches a resource through each of its parts: once is enough. */
static int without_repetitions(struct sched_reason *at, int n)
{
    int kept = 0;

    for (int i = 0; i < n; i++) {
        bool again = false;
        for (int k = kept - 1; k >= 0 && !again; k--)
            again = same_root(&at[k], &at[i]) ||
                    (strcmp(at[k].cause, at[i].cause) == 0 && sc_eq(at[k].node, at[i].node));
        if (!again)
            at[kept++] = at[i];
    }
    return kept;
}

/* Of one resource: in order, and each once. */
static struct reasons collect(struct run *run, struct resource *rsc, const char *node)
{
    struct reasons list = {0};

    list.at = hf_calloc(1, sizeof(*list.at)); /* something to free, also where there is nothing to say */
    list.capacity = 1;
    sc_explain_state(run, rsc, node, &list);
    sc_explain_nodes(run, rsc, node, &list);
    sc_explain_failures(run, rsc, node, &list);
    sc_explain_notes(run, rsc, node, &list);
    sc_explain_limits(run, rsc, node, &list);
    explain_actions(run, rsc, node, &list);
    fold_nodes(run, &list);
    if (list.n > 0)
        qsort(list.at, (size_t)list.n, sizeof(*list.at), by_weight);
    list.n = without_repetitions(list.at, list.n);
    return list;
}

static bool is_administrators_choice(const struct sched_reason *reason)
{
    return reason->node != NULL && (reason->rank == SCHED_RANK_MOVED || reason->rank == SCHED_RANK_NODE);
}

static bool is_ruled_out(const struct reasons *list, const char *node)
{
    for (int i = 0; i < list->n; i++)
        if (is_administrators_choice(&list->at[i]) && strcmp(list->at[i].node, node) == 0)
            return true;
    return false;
}

/* A ban or standby of one node does not explain an outage that ends when another node has joined. */
static struct sched_reason first_reason(const struct reasons *list)
{
    for (int i = 1; is_administrators_choice(&list->at[0]) && i < list->n; i++) {
        const struct sched_reason *reason = &list->at[i];

        if (reason->kind == SCHED_CAUSE_NODE_JOINING && reason->node != NULL &&
            reason->rank < SCHED_RANK_SCORE && !is_ruled_out(list, reason->node))
            return *reason;
    }
    return list->at[0];
}

struct sched_reason sc_main_reason(struct run *run, struct resource *rsc, const char *node)
{
    struct sched_reason first = {.rank = SCHED_RANK_SCORE};

    if (run->followed >= FOLLOWED)
        return first;
    run->followed++;
    struct reasons list = collect(run, rsc, node);
    run->followed--;
    if (list.n > 0 && list.at[0].rank < SCHED_RANK_SCORE)
        first = first_reason(&list);
    free(list.at);
    return first;
}

struct sched_reason sc_barring_reason(struct run *run, struct resource *rsc, const char *node,
                                      bool prefers_own)
{
    struct reasons list = collect(run, rsc, node);
    HF_CLEANUP(hf_freep) struct sched_reason *all = list.at;
    int count = list.n;

    list.n = 0;
    for (int i = 0; i < count; i++)
        if (all[i].rank < SCHED_RANK_SCORE && all[i].score <= 0)
            all[list.n++] = all[i];
    for (int i = 0; prefers_own && i < list.n; i++)
        if (all[i].on == NULL)
            return all[i];
    return list.n > 0 ? first_reason(&list) : (struct sched_reason){.rank = SCHED_RANK_SCORE};
}

struct sched_reason *sched_explain(struct sched_output *output, const char *resource, const char *node,
                                   int *count)
{
    struct run *run = &output->run;
    struct resource *rsc = sc_names_get(&run->rsc_by_id, resource);

    *count = 0;
    if (rsc == NULL)
        rsc = sc_names_get(&run->rsc_by_history, resource);
    if (rsc == NULL)
        return NULL;
    if (rsc->parent != NULL && rsc->parent->kind == KIND_CLONE && strcmp(rsc->id, resource) != 0)
        rsc = rsc->parent; /* all instances, and not the first one alone */
    struct reasons list = collect(run, rsc, node);
    *count = list.n;
    return list.at;
}
