/* stop_time.c - predicts what a node without quorum does with its resources: which of them it may be running,
 * how long it may take to stop each one, and whether it will stop it at all.
 *
 * The time is the sum of the stop timeouts of the resource and of those that must stop before it.
 * The timed wait and the hold time of the node lease both rest on it. */
#include <inttypes.h>

#include "daemon/sched/constraints.h"
#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"
#include "proto/attributes.h"

/* --- what its history says --- */

const struct past_op *sc_last_change(const struct history *history)
{
    const struct past_op *last = NULL;

    for (int i = 0; history != NULL && i < history->n; i++)
        if (history->ops[i].interval_ms == 0 && !sc_eq(sc_op_says(&history->ops[i], OP_TASK), "notify"))
            last = &history->ops[i];
    return last;
}

/* Whether an instance may be promoted after this operation.  The history keeps only the last stop, so one
 * that failed or is pending may have followed a demotion that failed too. */
static bool leaves_promoted(const char *task, int64_t rc)
{
    if (sc_eq(task, "demote") || sc_eq(task, "stop"))
        return rc != OCF_OK;
    if (sc_eq(task, "monitor"))
        return rc != OCF_OK && rc != OCF_NOT_RUNNING && rc != OCF_NOT_INSTALLED;
    return sc_eq(task, "promote") || rc == OCF_PROMOTED;
}

bool sc_may_be_running(const struct history *history, bool *promoted)
{
    const struct past_op *last = sc_last_change(history);
    const char *task;
    int64_t rc = -1;

    if (last == NULL)
        return false;
    task = sc_op_says(last, OP_TASK);
    if (!sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        sc_long(sc_op_says(last, OP_RC), &rc);
    *promoted = leaves_promoted(task, rc);
    if (sc_is_reservation(last))
        return true;
    if (sc_eq(task, "stop") || sc_eq(task, "migrate_to"))
        return rc != OCF_OK;
    return rc != OCF_NOT_RUNNING && (!sc_eq(task, "monitor") || rc != OCF_NOT_INSTALLED);
}

/* A clone instance may be recorded under its primitive's id. */
const struct history *sc_instance_history(struct run *run, const struct node *node,
                                          const struct resource *rsc)
{
    const struct history *history = sc_history_named(run, node, rsc->id);

    return history != NULL ? history : sc_history_named(run, node, rsc->xml_id);
}

bool sc_is_planned_on(const struct resource *rsc, const struct node *node, bool *promoted)
{
    bool is_left = sc_nodes_have(&rsc->receivers, node) || sc_nodes_have(&rsc->dangling_sources, node);
    bool is_active = (sc_nodes_have(&rsc->active, node) || is_left) && rsc->held_by != node;
    bool is_assigned = rsc->assigned == node && rsc->held_by == NULL;

    *promoted = (sc_top(rsc)->flags & RSC_PROMOTABLE) &&
                ((is_active && (rsc->orig_role == ROLE_PROMOTED || (rsc->flags & RSC_FAILED))) ||
                 (is_assigned && rsc->next_role == ROLE_PROMOTED));
    return is_active || is_assigned;
}

bool sc_awaits_probe(const struct resource *rsc, const struct node *node)
{
    for (const struct action *at = rsc->actions_of[TASK_MONITOR]; at != NULL; at = at->next_of_key)
        if (at->task == TASK_MONITOR && at->interval_ms == 0 && at->node == node)
            return true;
    return false;
}

static bool may_run(struct run *run, const struct node *node, const struct resource *rsc, bool *promoted)
{
    const struct history *history;
    bool runs;

    if (run->is_planned && sc_awaits_probe(rsc, node)) {
        *promoted = (sc_top(rsc)->flags & RSC_PROMOTABLE) != 0;
        return true;
    }
    if (run->is_planned)
        return sc_is_planned_on(rsc, node, promoted);
    history = sc_instance_history(run, node, rsc);
    *promoted = node->lost.unknown;
    runs = node->lost.unknown || (history != NULL && sc_may_be_running(history, promoted));
    *promoted = *promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE);
    return runs;
}

/* --- how long it takes --- */

static int64_t timeout_of(struct run *run, struct resource *rsc, enum task task)
{
    int64_t ms = 0;

    sc_long(sc_attr(&sc_op_config(run, rsc, task, sc_task_name(task), 0)->meta, "timeout"), &ms);
    return ms;
}

/* Whether the resource would get another timeout if it were deleted. */
static bool has_own_stop_timeout(struct run *run, struct resource *rsc)
{
    return run->op_defaults != NULL || timeout_of(run, rsc, TASK_STOP) != SC_DEFAULT_TIMEOUT_MS;
}

static void list_stop_timeouts(struct run *run, const struct resources *list, struct hf_buf *text)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        list_stop_timeouts(run, &rsc->children, text);
        if (rsc->kind == KIND_PRIMITIVE && (rsc->active.n > 0 || rsc->assigned != NULL) &&
            has_own_stop_timeout(run, rsc))
            hf_buf_printf(text, "%.*s=%" PRId64 " ", (int)strcspn(rsc->xml_id, ":"), rsc->xml_id,
                          timeout_of(run, rsc, TASK_STOP));
    }
}

void sc_list_stop_timeouts(struct run *run)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    /* A deleted resource has no history until the search has found it again. */
    if (sc_deletion_record(run, HISTORY_STOP_TIMEOUTS) != NULL && sc_is_any_node_searching(run))
        hf_buf_printf(&text, "%s ", sc_deletion_record(run, HISTORY_STOP_TIMEOUTS));
    list_stop_timeouts(run, &run->resources, &text);
    run->stop_timeouts = hf_arena_strdup(run->arena, hf_buf_text(&text));
}

char *sched_stop_timeouts(const struct sched_output *output)
{
    return hf_strdup(output->run.stop_timeouts);
}

/* The entry of HISTORY_STOP_TIMEOUTS for the resource, or 0.  An instance has the entry of its primitive. */
static int64_t recorded_stop_ms(const char *record, const char *id)
{
    size_t length = strcspn(id, ":");
    const char *end;

    for (; record != NULL && *record != '\0'; record += strspn(record, " ")) {
        if (strncmp(record, id, length) == 0 && record[length] == '=')
            return sc_number(record + length + 1, &end);
        record += strcspn(record, " ");
    }
    return 0;
}

void sc_recall_stop_timeout(const struct run *run, xmlNode *primitive, const char *id)
{
    int64_t ms = 0;
    xmlNode *op;

    for (int i = 0; i < run->nodes.n && ms <= 0; i++)
        ms = recorded_stop_ms(sc_attr(&run->nodes.at[i]->attrs, HISTORY_STOP_TIMEOUTS), id);
    if (ms <= 0)
        return;
    op = hf_xml_add(hf_xml_add(primitive, "operations"), "op");
    hf_xml_setf(op, "id", "%s-stop", id);
    hf_xml_set(op, "name", "stop");
    hf_xml_set(op, "interval", "0");
    hf_xml_setf(op, "timeout", "%" PRId64 "ms", ms);
}

/* An operation that is under way keeps its timeout if the configured one is lowered. */
static int64_t timeout_on(struct run *run, const struct node *node, struct resource *rsc, enum task task)
{
    bool is_idle = run->is_planned && rsc->pending_task == NULL;
    const struct past_op *last = is_idle ? NULL : sc_last_change(sc_instance_history(run, node, rsc));
    int64_t configured_ms = timeout_of(run, rsc, task), ordered_ms = 0;

    if (last != NULL && last->task == task)
        hf_parse_int64(hf_xml_get(last->xml, HISTORY_TIMEOUT), &ordered_ms);
    return ordered_ms > configured_ms && ordered_ms <= UINT32_MAX ? ordered_ms : configured_ms;
}

/* A stop waits for the start, promotion or migration that is under way.  A node with a lease interrupts it.
 */
static int64_t busy_for(struct run *run, const struct node *node, struct resource *rsc)
{
    bool has_lease = run->is_planned ||
                     (node->online && !node->lost.is && hf_xml_get(node->state, NODE_LEASE_HOLD) != NULL);
    const struct past_op *last = has_lease ? NULL : sc_last_change(sc_instance_history(run, node, rsc));

    if (last == NULL || !sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        return 0;
    if (sc_eq(sc_op_says(last, OP_TASK), "start"))
        return timeout_on(run, node, rsc, TASK_START);
    if (last->task == TASK_MIGRATE_TO || last->task == TASK_MIGRATE_FROM)
        return timeout_on(run, node, rsc, last->task);
    return sc_eq(sc_op_says(last, OP_TASK), "promote") ? timeout_on(run, node, rsc, TASK_PROMOTE) : 0;
}

static bool is_end(enum task task)
{
    return task == TASK_STOP || task == TASK_DEMOTE;
}

static struct stop_time longer_stop(struct stop_time a, struct stop_time b)
{
    return (struct stop_time){.ms = a.ms > b.ms ? a.ms : b.ms, .is_kept = a.is_kept || b.is_kept};
}

/* A timed maintenance may end, but the other nodes cannot learn that the resource is no longer parked. */
static bool is_parked_without_quorum(const struct run *run, const struct node *node,
                                     const struct resource *rsc)
{
    return run->input->lease_terms && !run->quorate && node->online &&
           sc_is_listed(sc_attr(&node->attrs, HISTORY_PARKED), rsc->xml_id);
}

/* A node stops a resource with requires=lease when it loses the lock, whatever the scheduler says.  It parks
 * an unmanaged one all the same, because its daemon may be stopped next. */
static bool is_kept(const struct run *run, const struct node *node, const struct resource *rsc)
{
    bool has_own_lock = sc_ieq(sc_attr(&rsc->meta, "requires"), "lease");

    if ((rsc->flags & RSC_BLOCKED) && rsc->held_by == NULL)
        return true;
    if (has_own_lock && !run->is_planned)
        return false;
    return node->maintenance || run->maintenance_mode || (rsc->flags & RSC_MAINTENANCE) ||
           is_parked_without_quorum(run, node, rsc) ||
           (!(rsc->flags & RSC_MANAGED) && rsc->held_by == NULL) ||
           (run->no_quorum_policy == QUORUM_FREEZE && !has_own_lock);
}

/* The resources that must stop before rsc: those that are ordered so, the next in its group, and its members.
 */
static struct stop_time stop_time_before(struct run *run, const struct node *node, const struct resource *rsc)
{
    const struct resource *group =
        rsc->parent != NULL && rsc->parent->kind == KIND_GROUP ? rsc->parent : NULL;
    struct stop_time time = {0};

    for (const struct resource *at = rsc; at != NULL; at = at->parent)
        for (int i = 0; i < at->orderings.n; i++) {
            const struct ordering *order = &run->orderings.at[at->orderings.at[i]];
            if (order->first_rsc != NULL && is_end(order->then_task) && is_end(order->first_task))
                time = longer_stop(time, sc_stop_time(run, node, order->first_rsc));
        }
    for (int i = 0; group != NULL && i + 1 < group->children.n; i++)
        if (group->children.at[i] == rsc)
            time = longer_stop(time, sc_stop_time(run, node, group->children.at[i + 1]));
    for (int i = 0; i < rsc->children.n; i++)
        time = longer_stop(time, sc_stop_time(run, node, rsc->children.at[i]));
    return time;
}

struct stop_time sc_stop_time(struct run *run, const struct node *node, struct resource *rsc)
{
    struct stop_time time;
    bool promoted = false;

    if (rsc->stops_on == node && rsc->stops_as_planned == run->is_planned)
        return rsc->stop_time;
    rsc->stops_on = node;
    rsc->stops_as_planned = run->is_planned;
    rsc->stop_time = (struct stop_time){0}; /* breaks cycles in the orderings */
    time = stop_time_before(run, node, rsc);
    if (rsc->kind == KIND_PRIMITIVE && may_run(run, node, rsc, &promoted)) {
        time = longer_stop(time, (struct stop_time){busy_for(run, node, rsc), is_kept(run, node, rsc)});
        time.ms +=
            timeout_on(run, node, rsc, TASK_STOP) + (promoted ? timeout_on(run, node, rsc, TASK_DEMOTE) : 0);
    }
    rsc->stop_time = time;
    return time;
}
