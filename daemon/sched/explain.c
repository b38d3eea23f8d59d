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

void sc_inherit_root(struct sched_reason *reason, const struct sched_reason *from)
{
    reason->kind = from->kind;
    reason->root_resource = from->root_resource;
    reason->root_node = from->root_node;
    reason->remedy = from->remedy;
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
    const char *reason = action->reason;

    if (strcmp(reason, "node availability") == 0)
        return NULL;
    if (strcmp(reason, "resource definition change") == 0)
        return (action->flags & ACT_RUNNABLE)
                   ? hf_arena_printf(run->arena, "%s: its parameters are not those that it was started with",
                                     action->name)
                   : NULL;
    if (sc_prefix(reason, "required "))
        return hf_arena_printf(run->arena, "%s: an ordering goes with %s", action->name, reason + 9);
    return hf_arena_printf(run->arena, "%s%s: %s", action->name,
                           (action->flags & ACT_RUNNABLE) ? "" : " cannot be done", reason);
}

/* The resource whose start or promotion action waits for, and that cannot be done: "unrunnable db start". */
static struct resource *waits_for(struct run *run, const struct action *action)
{
    const char *begin = action->reason + strlen("unrunnable "), *end = strrchr(action->reason, ' ');

    if (!sc_prefix(action->reason, "unrunnable ") || end <= begin)
        return NULL;
    return sc_names_get(&run->rsc_by_id, hf_arena_strndup(run->arena, begin, (size_t)(end - begin)));
}

/* The words for that, with what holds the other one up. */
static void follow_order(struct run *run, const struct action *action, struct resource *first,
                         struct sched_reason *reason)
{
    struct sched_reason behind = sc_main_reason(run, first, NULL);

    reason->rank = SCHED_RANK_FOLLOWS;
    reason->node = NULL;
    reason->cause = hf_arena_printf(run->arena, "%s waits for the start of %s, which cannot be done%s%s%s%s",
                                    action->name, first->id, behind.cause != NULL ? ": " : "",
                                    behind.node != NULL ? behind.node : "", behind.node != NULL ? ": " : "",
                                    behind.cause != NULL ? behind.cause : "");
    sc_inherit_root(reason, &behind);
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
        struct resource *first = waits_for(run, action);
        if (first != NULL && first != rsc)
            follow_order(run, action, first, &reason);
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

/* The same cause reaches a resource through each of its parts: once is enough. */
static int without_repetitions(struct sched_reason *at, int n)
{
    int kept = 0;

    for (int i = 0; i < n; i++) {
        bool again = false;
        for (int k = kept - 1; k >= 0 && !again; k--)
            again = strcmp(at[k].cause, at[i].cause) == 0 && sc_eq(at[k].node, at[i].node);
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
    sc_explain_state(run, rsc, &list);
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

struct sched_reason sc_main_reason(struct run *run, struct resource *rsc, const char *node)
{
    struct sched_reason first = {.rank = SCHED_RANK_SCORE};

    if (run->followed >= FOLLOWED)
        return first;
    run->followed++;
    struct reasons list = collect(run, rsc, node);
    run->followed--;
    if (list.n > 0 && list.at[0].rank < SCHED_RANK_SCORE)
        first = list.at[0];
    free(list.at);
    return first;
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
