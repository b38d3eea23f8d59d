/* removed.c - orders the stops of deleted resources.
 *
 * A deleted resource has lost its constraints and its group, so the configuration no longer says that a
 * database must stop before its file system.  If that order was not recorded (stop_order.c), the start times
 * in the history decide.  A resource that had started before another began may be a dependency, so it stops
 * later.  Resources that started concurrently stop concurrently.
 *
 * A renamed resource looks like one deleted and one new resource.  The new one's probe would find the old
 * one's service, which would then be stopped with the old resource.  A probe therefore waits until deleted
 * resources with the same agent and parameters have stopped on its node.  Those stops in turn wait for the
 * resources that depend on the new one, or a file system would be unmounted under its database.  The same
 * change may have altered the parameters, so the agent alone counts for a resource that has never run. */
#include "daemon/sched/history.h"
#include "daemon/sched/model.h"

#define ANY_DIGEST "*"

enum { SERIAL_MAX = 16 }; /* more stops in a row would take too long */

/* A deleted resource that still runs on the current node. */
struct removed {
    struct action *stop;
    const char *digest;           /* of what it was started with */
    int64_t call, started, begun; /* of its start: call id, end and beginning (seconds) */
    bool stopping;                /* a pending stop has replaced the start in the history */
    bool probed;                  /* so has a probe */
};

struct removed_list {
    struct removed *at;
    int n, capacity;
};

/* Deleted resources with the same agent, parameters and node. */
struct leaving {
    struct actions stops;
    struct action *first; /* the first waiting probe; the others follow it, to save edges */
};

static void take_start(const struct history *history, struct removed *removed)
{
    for (int i = 0; i < history->n; i++) {
        const struct past_op *op = &history->ops[i];

        if (op->interval_ms > 0 || sc_op_says(op, OP_DIGEST) == NULL)
            continue;
        removed->digest = sc_op_says(op, OP_DIGEST);
        removed->probed = op->task == TASK_MONITOR;
        removed->call = removed->probed ? sc_xml_long(op->xml, HISTORY_START_CALL, op->call) : op->call;
        removed->stopping = op->task == TASK_STOP && sc_eq(sc_op_says(op, OP_STATUS), "-1");
        removed->begun = sc_xml_long(op->xml, "last-rc-change", 0);
        removed->started = removed->begun + sc_xml_long(op->xml, "exec-time", 0) / 1000;
    }
}

static void collect(struct run *run, struct node *node, struct removed_list *list)
{
    const struct histories *histories = node->state == NULL ? NULL : sc_histories(run, node);

    for (int i = 0; histories != NULL && i < histories->n; i++) {
        const struct history *history = &histories->at[i];
        const struct resource *rsc = history->id == NULL ? NULL : sc_names_get(&run->rsc_by_id, history->id);
        struct removed removed = {0};

        /* The connection to a guest has an order of its own. */
        if (rsc == NULL || !(rsc->flags & RSC_REMOVED) || rsc->kind != KIND_PRIMITIVE ||
            (rsc->flags & (RSC_REMOTE_CONNECTION | RSC_FENCE_DEVICE)))
            continue;
        removed.stop = sc_find_action(rsc, sc_key(TASK_STOP), node);
        take_start(history, &removed);
        if (removed.stop != NULL && removed.digest != NULL)
            SC_PUSH(run, list, removed);
    }
}

/* --- the order of stops --- */

static int by_call(const void *one, const void *other)
{
    const struct removed *a = one, *b = other;

    return (a->call > b->call) - (a->call < b->call);
}

/* Among the resources that had started when the one at index began, finds the last to begin; -1 if none. */
static int latest_before(const struct removed_list *list, int index)
{
    int latest = -1;

    for (int i = 0; i < index; i++)
        if (!list->at[i].stopping && list->at[i].started <= list->at[index].begun &&
            (latest < 0 || list->at[i].begun >= list->at[latest].begun))
            latest = i;
    return latest;
}

/* Skips resources that had started before `latest' began, because they are ordered transitively through
 * it. */
static void order_stop(struct run *run, const struct removed_list *list, int index)
{
    int latest = latest_before(list, index);

    for (int i = 0; latest >= 0 && i < index; i++)
        if (i == latest || (list->at[i].started <= list->at[index].begun &&
                            (i > latest || list->at[i].started > list->at[latest].begun)))
            sc_order_actions(run, list->at[index].stop, list->at[i].stop, AR_ORDERED);
}

/* A resource that is already stopping may depend on any of the others, so they all wait for it. */
static void await_stop(struct run *run, const struct removed_list *list, int index)
{
    for (int i = 0; i < list->n; i++)
        if (!list->at[i].stopping)
            sc_order_actions(run, list->at[index].stop, list->at[i].stop, AR_ORDERED);
}

/* Probes run concurrently, but they begin in the order of the configuration, which is that of a group.  A
 * probe that followed the deletion names the start instead. */
static void order_probed(struct run *run, const struct removed_list *list, int index)
{
    for (int i = 0; list->n <= SERIAL_MAX && list->at[index].probed && i < index; i++)
        if (list->at[i].probed)
            sc_order_actions(run, list->at[index].stop, list->at[i].stop, AR_ORDERED);
}

static void order_stops(struct run *run, const struct removed_list *all)
{
    struct removed_list unrecorded = {0}, *list = &unrecorded;

    for (int i = 0; i < all->n; i++)
        if (!all->at[i].stop->rsc->has_stop_order)
            SC_PUSH(run, list, all->at[i]);
    if (list->n == 0)
        return;
    qsort(list->at, (size_t)list->n, sizeof(*list->at), by_call);
    for (int i = 0; i < list->n; i++)
        if (list->at[i].stopping)
            await_stop(run, list, i);
        else
            order_stop(run, list, i);
    for (int i = 0; i < list->n; i++)
        order_probed(run, list, i);
}

/* --- probes of renamed resources --- */

static const char *key_of(struct run *run, const struct resource *rsc, const struct node *node,
                          const char *digest)
{
    return hf_arena_printf(run->arena, "%s:%s:%s %s %s", rsc->class_,
                           rsc->provider == NULL ? "" : rsc->provider, rsc->type, digest, node->name);
}

static void note(struct run *run, struct names *all, const struct removed *removed, const char *digest)
{
    const char *key = key_of(run, removed->stop->rsc, removed->stop->node, digest);
    struct leaving *leaving = sc_names_get(all, key);

    if (leaving == NULL) {
        leaving = HF_ARENA_NEW(run->arena, struct leaving);
        sc_names_put(run, all, key, leaving, false);
    }
    SC_PUSH(run, &leaving->stops, removed->stop);
}

static void order_probe(struct run *run, struct leaving *leaving, struct action *probe)
{
    for (int i = 0; leaving->first == NULL && i < leaving->stops.n; i++)
        sc_order_actions(run, leaving->stops.at[i], probe, AR_ORDERED);
    if (leaving->first == NULL)
        leaving->first = probe;
    else
        sc_order_actions(run, leaving->first, probe, AR_ORDERED);
}

static struct leaving *leaving_for(struct run *run, struct resource *rsc, const struct node *node)
{
    struct leaving *same_agent, *identical;

    if (run->predecessors == NULL || node == NULL)
        return NULL;
    same_agent = sc_names_get(run->predecessors, key_of(run, rsc, node, ANY_DIGEST));
    if (same_agent == NULL)
        return NULL;
    identical = sc_names_get(run->predecessors, key_of(run, rsc, node, sc_start_digest(run, rsc, node)));
    if (identical != NULL || sc_was_started_on(rsc, node) || !sc_may_be_replacement(run, rsc))
        return identical;
    return same_agent;
}

struct actions sc_predecessor_stops(struct run *run, struct resource *rsc, const struct node *node)
{
    const struct leaving *leaving = leaving_for(run, rsc, node);

    return leaving != NULL ? leaving->stops : (struct actions){0};
}

static void order_probes(struct run *run, struct resource *rsc)
{
    struct actions probes = {0};

    for (int i = 0; i < rsc->children.n; i++)
        order_probes(run, rsc->children.at[i]);
    if (rsc->kind == KIND_PRIMITIVE && !(rsc->flags & RSC_REMOVED))
        probes = sc_find_actions(run, rsc, sc_key(TASK_MONITOR), NULL, false);
    for (int i = 0; i < probes.n; i++) {
        struct leaving *leaving = leaving_for(run, rsc, probes.at[i]->node);

        if (leaving != NULL)
            order_probe(run, leaving, probes.at[i]);
    }
}

/* A deleted resource that has not been found yet may have to stop first.  Without quorum, no stop can wait.
 */
static void await_search(const struct run *run, const struct node *node, const struct removed_list *list)
{
    if (!run->quorate || sc_attr(&node->attrs, HISTORY_SEARCHING) == NULL)
        return;
    for (const struct removed *at = list->at; at < list->at + list->n; at++) {
        struct action *erasure = sc_first_action(at->stop->rsc, TASK_DELETE, node);

        if (at->stopping)
            continue;
        sc_await_deleted(at->stop, SC_BEING_SEARCHED);
        if (erasure != NULL)
            sc_await_deleted(erasure, SC_BEING_SEARCHED);
    }
}

void sc_order_removed(struct run *run)
{
    sc_mark_recorded_stops(run);
    for (int n = 0; n < run->by_name.n; n++) {
        struct removed_list list = {0};

        collect(run, run->by_name.at[n], &list);
        order_stops(run, &list);
        await_search(run, run->by_name.at[n], &list);
        if (list.n > 0 && run->predecessors == NULL)
            run->predecessors = HF_ARENA_NEW(run->arena, struct names);
        for (int i = 0; i < list.n; i++) {
            note(run, run->predecessors, &list.at[i], list.at[i].digest);
            note(run, run->predecessors, &list.at[i], ANY_DIGEST);
        }
    }
    for (int i = 0; run->predecessors != NULL && i < run->resources.n; i++)
        order_probes(run, run->resources.at[i]);
}

/* --- what depends on a renamed resource --- */

/* An action that is ordered after the stop of a group or clone waits for its end (apply_order.c). */
static const struct action *beginning_of(const struct action *action)
{
    if (action->rsc == NULL || action->rsc->kind < KIND_GROUP ||
        (action->task != TASK_STOPPED && action->task != TASK_DEMOTED))
        return NULL;
    return sc_first_action(action->rsc, action->task == TASK_STOPPED ? TASK_STOP : TASK_DEMOTE, NULL);
}

static void visit_successors(struct run *run, struct action *action)
{
    const struct action *beginning;

    if (action->visit == run->visit)
        return;
    action->visit = run->visit;
    for (struct edge *edge = action->after.first; edge != NULL; edge = edge->next)
        visit_successors(run, edge->action);
    beginning = beginning_of(action);
    for (struct edge *edge = beginning != NULL ? beginning->after.first : NULL; edge != NULL;
         edge = edge->next)
        if (edge->action->rsc == NULL || sc_top(edge->action->rsc) != sc_top(action->rsc))
            visit_successors(run, edge->action);
}

/* The same change may have reversed an order, so a stop that already comes later is left there. */
void sc_order_unless_later(struct run *run, const struct actions *stops, struct action *then)
{
    run->visit++;
    visit_successors(run, then);
    for (int i = 0; i < stops->n; i++)
        if (stops->at[i]->visit != run->visit)
            sc_order_actions(run, stops->at[i], then, AR_ORDERED);
}
