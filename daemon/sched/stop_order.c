/* stop_order.c - lets deleted resources stop in the order that their constraints and groups had required.
 *
 * Each plan lists which primitive stops before which.  The coordinator copies the pairs that name a deleted
 * resource into the status (HISTORY_STOP_ORDER), where they stay until that resource has stopped.  Without
 * such a record, removed.c infers the order from the history. */
#include "daemon/sched/history.h"
#include "daemon/sched/model.h"

enum { LIST_BYTES_MAX = 1024 * 1024 }; /* further pairs are left out */

/* The primitives that a record names by one id: a resource, or all instances of it. */
struct namesakes {
    struct resources all;
    bool is_deleted_and_active;
    const struct resource *obstacle; /* the blocked resource that this is, or that must stop before this */
};

struct stop_pair {
    struct namesakes *first, *then;
    const char *text;
};

struct stop_pairs {
    struct stop_pair *at;
    int n, capacity;
};

/* --- reading the record --- */

static void stop_order_index(struct run *run, const struct resources *list, struct names *index)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        struct namesakes *same;

        stop_order_index(run, &rsc->children, index);
        if (rsc->kind != KIND_PRIMITIVE)
            continue;
        same = sc_names_get(index, sc_base_name(run, rsc->xml_id));
        if (same == NULL) {
            same = HF_ARENA_NEW(run->arena, struct namesakes);
            sc_names_put(run, index, sc_base_name(run, rsc->xml_id), same, false);
        }
        SC_PUSH(run, &same->all, rsc);
        if ((rsc->flags & RSC_REMOVED) && rsc->parent == NULL && rsc->active.n > 0)
            same->is_deleted_and_active = true;
    }
}

const char *sc_deletion_record(const struct run *run, const char *name)
{
    for (int i = 0; i < run->nodes.n; i++)
        if (sc_attr(&run->nodes.at[i]->attrs, name) != NULL)
            return sc_attr(&run->nodes.at[i]->attrs, name);
    return NULL;
}

static const char *stop_order_record(const struct run *run)
{
    return sc_deletion_record(run, HISTORY_STOP_ORDER);
}

/* The recorded pairs that still matter. */
static struct stop_pairs stop_order_recall(struct run *run)
{
    const char *record = stop_order_record(run);
    struct stop_pairs pairs = {0};
    struct names index = {0};

    if (record == NULL)
        return pairs;
    stop_order_index(run, &run->resources, &index);
    for (char *rest = hf_arena_strdup(run->arena, record), *then; (then = strsep(&rest, " ")) != NULL;) {
        struct stop_pair pair = {.text = hf_arena_strdup(run->arena, then)};

        pair.first = sc_names_get(&index, strsep(&then, ">"));
        pair.then = then != NULL ? sc_names_get(&index, then) : NULL;
        if (pair.first != NULL && pair.then != NULL &&
            (pair.first->is_deleted_and_active || pair.then->is_deleted_and_active))
            SC_PUSH(run, &pairs, pair);
    }
    return pairs;
}

/* --- applying it --- */

static struct actions stop_order_actions(struct run *run, const struct namesakes *resources, enum task task)
{
    struct actions all = {0};

    for (int i = 0; i < resources->all.n; i++) {
        struct actions found = sc_find_actions(run, resources->all.at[i], sc_key(task), NULL, false);

        for (int k = 0; k < found.n; k++)
            SC_PUSH(run, &all, found.at[k]);
    }
    return all;
}

void sc_mark_recorded_stops(struct run *run)
{
    const struct stop_pairs pairs = stop_order_recall(run);

    for (const struct stop_pair *pair = pairs.at; pair < pairs.at + pairs.n; pair++) {
        for (int i = 0; i < pair->first->all.n; i++)
            pair->first->all.at[i]->has_stop_order = true;
        for (int i = 0; i < pair->then->all.n; i++)
            pair->then->all.at[i]->has_stop_order = true;
    }
}

static const struct resource *stop_order_blocked(const struct namesakes *same)
{
    for (int i = 0; i < same->all.n; i++)
        if ((same->all.at[i]->flags & RSC_BLOCKED) && same->all.at[i]->held_by == NULL &&
            same->all.at[i]->active.n > 0)
            return same->all.at[i];
    return NULL;
}

/* A record has only the direct dependencies, so an obstacle is passed down until nothing changes. */
static void stop_order_find_obstacles(const struct stop_pairs *pairs)
{
    bool has_changed = true;

    for (int i = 0; i < pairs->n; i++)
        pairs->at[i].first->obstacle = stop_order_blocked(pairs->at[i].first);
    while (has_changed) {
        has_changed = false;
        for (const struct stop_pair *pair = pairs->at; pair < pairs->at + pairs->n; pair++)
            if (pair->first->obstacle != NULL && pair->then->obstacle == NULL &&
                !sc_is_vip(pair->then->all.at[0])) {
                pair->then->obstacle = pair->first->obstacle;
                has_changed = true;
            }
    }
}

/* An address holds no data, so it need not stay. */
static void stop_order_block(struct run *run, struct action *action, const struct resource *obstacle)
{
    if (obstacle == NULL || sc_is_vip(action->rsc) || !sc_nodes_have(&obstacle->active, action->node) ||
        (action->rsc->flags & RSC_FAILED))
        return;
    action->flags &= ~(unsigned)ACT_RUNNABLE;
    action->reason =
        hf_arena_printf(run->arena, "%s%s, which has not stopped",
                        (obstacle->flags & RSC_REMOVED) ? "the deleted resource " : "", obstacle->id);
    action->cause.kind = DUE_TO_DELETED;
}

void sc_apply_stop_order(struct run *run)
{
    static const enum task ends[] = {TASK_DEMOTE, TASK_STOP};
    const struct stop_pairs pairs = stop_order_recall(run);

    if (run->quorate) /* a node without quorum stops what it can */
        stop_order_find_obstacles(&pairs);
    for (const struct stop_pair *pair = pairs.at; pair < pairs.at + pairs.n; pair++) {
        const struct actions stops = stop_order_actions(run, pair->first, TASK_STOP);
        const struct actions erasures = stop_order_actions(run, pair->then, TASK_DELETE);

        /* A resource that stays must keep its history, which alone shows that it runs. */
        for (int i = 0; i < erasures.n; i++)
            stop_order_block(run, erasures.at[i], pair->first->obstacle);
        for (size_t e = 0; e < HF_ARRAY_LENGTH(ends); e++) {
            const struct actions later = stop_order_actions(run, pair->then, ends[e]);

            for (int i = 0; i < later.n; i++) {
                sc_order_unless_later(run, &stops, later.at[i]);
                stop_order_block(run, later.at[i], pair->first->obstacle);
            }
        }
    }
}

/* --- listing the pairs --- */

/* All instances of a clone have the same primitives. */
static int stop_order_distinct(const struct resource *rsc)
{
    return rsc->kind == KIND_CLONE && rsc->children.n > 0 ? 1 : rsc->children.n;
}

static void stop_order_put(const struct resource *first, const struct resource *then, struct hf_buf *text)
{
    if (text->length > LIST_BYTES_MAX)
        return;
    if (first->kind != KIND_PRIMITIVE)
        for (int i = 0; i < stop_order_distinct(first); i++)
            stop_order_put(first->children.at[i], then, text);
    else if (then->kind != KIND_PRIMITIVE)
        for (int i = 0; i < stop_order_distinct(then); i++)
            stop_order_put(first, then->children.at[i], text);
    else
        hf_buf_printf(text, "%s>%s ", first->xml_id, then->xml_id);
}

static void stop_order_put_groups(const struct resource *rsc, struct hf_buf *text)
{
    for (int i = 0; i < stop_order_distinct(rsc); i++) {
        stop_order_put_groups(rsc->children.at[i], text);
        if (i > 0 && rsc->kind == KIND_GROUP && rsc->group_ordered)
            stop_order_put(rsc->children.at[i], rsc->children.at[i - 1], text);
    }
}

static bool stop_order_is_end(enum task task)
{
    return task == TASK_STOP || task == TASK_DEMOTE;
}

void sc_list_stop_order(struct run *run)
{
    const struct stop_pairs recorded = stop_order_recall(run);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (stop_order_record(run) != NULL && sc_is_any_node_searching(run))
        hf_buf_printf(&text, "%s ", stop_order_record(run));
    else
        for (int i = 0; i < recorded.n; i++)
            hf_buf_printf(&text, "%s ", recorded.at[i].text);
    for (int i = 0; i < run->resources.n; i++)
        stop_order_put_groups(run->resources.at[i], &text);
    for (const struct ordering *order = run->orderings.at; order < run->orderings.at + run->orderings.n;
         order++)
        if (order->first_rsc != NULL && order->then_rsc != NULL && stop_order_is_end(order->first_task) &&
            stop_order_is_end(order->then_task) && sc_top(order->first_rsc) != sc_top(order->then_rsc))
            stop_order_put(order->first_rsc, order->then_rsc, &text);
    run->stop_order = hf_arena_strdup(run->arena, hf_buf_text(&text));
}

char *sched_stop_order(const struct sched_output *output)
{
    return hf_strdup(output->run.stop_order);
}
