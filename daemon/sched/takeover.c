/* takeover.c - delays the takeover of a lost machine's resources when there is no fencing.
 *
 * The machine may only be cut off.  It needs time to notice that and to stop its resources (stop_time.c).
 * Until then, each resource counts as running there, and no other node starts it.  If the node will not stop
 * the resource, the wait has no end.  A watchdog's reset time limits both.  This is a precaution: the node
 * has promised nothing.
 *
 * There is no wait for resources that may run on several nodes, or for VIPs and gated resources, which the
 * kernel blocks when the lease ends.  A node in maintenance or without its daemon stops nothing, so it keeps
 * its resources. */
#include "daemon/sched/constraints.h"
#include "daemon/sched/forecast.h"
#include "daemon/sched/history.h"

/* --- the machine --- */

/* How long the node has been lost, in ms.  Prefers the coordinator's measurement, which clock steps do not
 * affect. */
static int64_t lost_for(const struct run *run, const struct node *node, int64_t since)
{
    int64_t id = 0;

    for (int i = 0; i < run->input->n_lost; i++)
        if (hf_parse_int64(node->id, &id) && id == run->input->lost[i].node)
            return run->input->lost[i].ms;
    return run->now > since ? (run->now - since) * 1000 : 0;
}

void sc_unpack_lost(struct run *run, struct node *node)
{
    const char *text = sc_attr(&node->attrs, HISTORY_LOST), *end = text;
    int64_t since;

    if (text == NULL || run->fencing_enabled || !run->quorate || node->online || node->remote)
        return;
    since = sc_number(text, &end);
    if (since <= 0)
        return;
    node->lost.is = true;
    node->lost.notice_ms = sc_number(end, &end);
    node->lost.limit_ms = sc_number(end, &end);
    node->lost.unknown = strstr(end, HISTORY_LOST_UNKNOWN) != NULL;
    node->lost.heard = strstr(end, HISTORY_LOST_HEARD) != NULL;
    node->lost.joining = strstr(end, HISTORY_LOST_JOINING) != NULL;
    node->lost.for_ms = lost_for(run, node, since);
    sc_unpack_loss_record(run, node);
}

void sc_rehearse_loss(struct node *node)
{
    node->online = false;
    node->base.score = -SC_INFINITY;
    node->lost.is = true;
    node->lost.notice_ms = 1; /* any wait has only just begun */
}

/* --- each resource --- */

/* Whether the resource must not run on two nodes.  requires=quorum and requires=nothing waive this
 * guarantee. */
static bool is_exclusive(const struct resource *rsc, bool promoted)
{
    const char *required = sc_attr(&rsc->meta, "requires");

    if ((rsc->flags & (RSC_FENCE_DEVICE | RSC_REMOTE_CONNECTION | RSC_REMOVED)) ||
        !(rsc->flags & (RSC_NEEDS_QUORUM | RSC_NEEDS_FENCING)) || sc_ieq(required, "quorum") ||
        (sc_eq(rsc->provider, "holdfast") && sc_eq(rsc->type, "VIP")))
        return false;
    return !sc_is_anonymous_clone(sc_top(rsc)) || promoted;
}

/* A failed or pending probe also makes a resource count as active, but shows nothing. */
static bool is_known_to_run(struct run *run, const struct node *node, const struct resource *rsc)
{
    const struct past_op *last = sc_last_change(sc_instance_history(run, node, rsc));
    int64_t rc = -1;

    if (last == NULL || sc_eq(sc_op_says(last, OP_TASK), "stop"))
        return false;
    if (!sc_eq(sc_op_says(last, OP_TASK), "monitor"))
        return true;
    if (sc_eq(sc_op_says(last, OP_STATUS), "0"))
        sc_long(sc_op_says(last, OP_RC), &rc);
    return rc == OCF_OK || rc == OCF_PROMOTED;
}

static bool runs_elsewhere(struct run *run, const struct node *node, const struct resource *rsc)
{
    for (int i = 0; i < rsc->active.n; i++)
        if (rsc->active.at[i] != node && rsc->active.at[i]->online &&
            is_known_to_run(run, rsc->active.at[i], rsc))
            return true;
    return false;
}

/* An instance of the same clone that is promoted on another node, or is held there as promoted; or NULL. */
static const struct resource *promoted_elsewhere(const struct node *node, const struct resource *rsc)
{
    const struct resource *top = sc_top(rsc);

    for (int i = 0; i < top->children.n; i++) {
        const struct resource *instance = top->children.at[i];

        if (instance->orig_role == ROLE_PROMOTED && instance->active.n > 0 && instance->active.at[0] != node)
            return instance;
    }
    return NULL;
}

/* Whether an online node has what the lost one may have had, so that there is no takeover to delay. */
static bool is_taken_over(struct run *run, const struct node *node, const struct resource *rsc, bool promoted)
{
    const struct resource *rival = promoted ? promoted_elsewhere(node, rsc) : NULL;

    return runs_elsewhere(run, node, rsc) || (rival != NULL && rival->held_by == NULL);
}

/* The successor of such a resource waits for the lock instead. */
static bool is_silenced(struct run *run, const struct node *node, const struct resource *rsc)
{
    return !node->lost.unknown && sc_gate_on(run, node, rsc) == STATUS_GATE_VERIFIED;
}

int64_t sc_takeover_stop_ms(struct run *run, const struct node *node, struct resource *rsc)
{
    struct stop_time time;

    if (!is_exclusive(rsc, rsc->orig_role == ROLE_PROMOTED) || is_silenced(run, node, rsc))
        return SCHED_NO_WAIT;
    time = sc_stop_time(run, node, rsc);
    return time.obstacle != STOP_UNHINDERED ? SCHED_NO_END : time.ms;
}

/* --- the resources that may run on a node --- */

struct visit {
    struct run *run;
    struct node *node;
    /* promoted says that the resource is promotable, and may be promoted there. */
    void (*each)(const struct visit *visit, struct resource *rsc, bool promoted);
    const struct sched_loss *loss; /* these two are for record() */
    struct hf_buf *record;
};

static void visit_one(const struct visit *visit, struct resource *rsc, bool promoted)
{
    if (rsc != NULL)
        visit->each(visit, rsc, promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE));
}

/* If the node is still online, its instances of anonymous clones have been chosen already. */
static struct resource *resource_of(const struct visit *visit, const char *id)
{
    const struct resources *running = &visit->node->running;
    struct resource *rsc = sc_rsc_find(visit->run, id);

    if (visit->node->online && (rsc == NULL || sc_is_anonymous_clone(sc_top(rsc))))
        for (int i = 0; i < running->n; i++)
            if (sc_eq(running->at[i]->id, id) || sc_eq(running->at[i]->history_id, id))
                return running->at[i];
    return sc_history_resource(visit->run, visit->node, id);
}

/* The node's history is unknown, so any configured resource may be running there. */
static void visit_configured(const struct visit *visit, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        if (rsc->kind == KIND_CLONE && !(rsc->flags & RSC_UNIQUE) && rsc->children.n > 0)
            visit_one(visit, resource_of(visit, rsc->children.at[0]->xml_id), true);
        else if (rsc->kind == KIND_PRIMITIVE && !sc_is_disabled(rsc))
            visit_one(visit, rsc, false);
        else if (rsc->kind != KIND_BUNDLE)
            visit_configured(visit, &rsc->children);
    }
}

static void visit_history(const struct visit *visit)
{
    const struct histories *all = sc_histories(visit->run, visit->node);
    bool promoted = false;

    for (int i = 0; i < all->n; i++)
        if (all->at[i].id != NULL && sc_may_be_running(&all->at[i], &promoted))
            visit_one(visit, resource_of(visit, all->at[i].id), promoted);
}

static void visit_lost(const struct visit *visit)
{
    if (!visit->run->orders_known)
        sc_unpack_orders(visit->run);
    if (visit->node->lost.unknown)
        visit_configured(visit, &visit->run->resources);
    else
        visit_history(visit);
}

/* A node that is left alone also keeps the resources whose probes are pending there. */
static void visit_probes(const struct visit *visit)
{
    const struct histories *all = sc_histories(visit->run, visit->node);

    for (int i = 0; i < all->n; i++) {
        const struct past_op *last = sc_last_change(&all->at[i]);

        if (all->at[i].id == NULL || last == NULL || !sc_eq(sc_op_says(last, OP_TASK), "monitor") ||
            !sc_eq(sc_op_says(last, OP_STATUS), "-1"))
            continue;
        visit_one(visit, sc_history_resource(visit->run, visit->node, all->at[i].id), true);
    }
}

/* --- recording a loss --- */

static void record(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct recorded_stop *earlier = sc_recorded_stop(visit->node, rsc);
    struct stop_time time;

    if (!is_exclusive(rsc, promoted) || is_taken_over(visit->run, visit->node, rsc, promoted) ||
        is_silenced(visit->run, visit->node, rsc))
        return;
    time = sc_stop_time(visit->run, visit->node, rsc);
    if (visit->loss->drains)
        time.ms = 0;
    if (visit->loss->was_down)
        time.obstacle = STOP_UNHINDERED;
    sc_put_recorded_stop(visit->record, rsc, earlier != NULL ? sc_longer_stop(earlier->time, time) : time);
}

char *sched_record_loss(struct sched_output *output, const struct sched_loss *loss)
{
    struct node *node = sc_node_find(&output->run, loss->node);
    struct hf_buf text = {0};

    if (node == NULL)
        return NULL;
    node->lost.is = true;
    node->lost.unknown = loss->unknown;
    visit_lost(&(struct visit){&output->run, node, record, loss, &text});
    return text.length > 0 ? hf_buf_take(&text) : NULL;
}

/* --- holding --- */

/* How much longer the takeover must wait, in ms: 0 if the wait is over, or SCHED_NO_END. */
static int64_t time_left(struct run *run, const struct node *node, struct stop_time time)
{
    const struct lost *lost = &node->lost;
    int64_t needed = time.obstacle != STOP_UNHINDERED ? SCHED_NO_END : time.ms, left;

    if (lost->limit_ms > 0 && lost->limit_ms < needed)
        needed = lost->limit_ms;
    if (needed == SCHED_NO_END)
        return SCHED_NO_END;
    left = lost->notice_ms + needed - lost->for_ms;
    if (left <= 0)
        return 0;
    sc_recheck(run, run->now + sc_seconds(left + 999));
    return left;
}

static void keep_on(struct run *run, struct node *node, struct resource *rsc, bool promoted, int64_t ms)
{
    enum sched_hold hold = ms == SCHED_NO_END ? SCHED_HOLD_LEFT : SCHED_HOLD_AWAITED;

    if (node->lost.hold < hold)
        node->lost.hold = hold;
    /* With several lost nodes, the resource is shown on the first one that still holds it. */
    if (rsc->held_by != NULL || (promoted && promoted_elsewhere(node, rsc) != NULL))
        return;
    rsc->held_by = node;
    rsc->held_ms = ms;
    rsc->flags = (rsc->flags | RSC_BLOCKED) & ~(unsigned)RSC_MANAGED;
    rsc->orig_role = promoted ? ROLE_PROMOTED : ROLE_STARTED;
    sc_add_running(run, rsc, node, false);
}

/* The time is computed here only if there is no record, for example under a coordinator of version 0.3.0. */
static void hold(const struct visit *visit, struct resource *rsc, bool promoted)
{
    struct run *run = visit->run;
    struct node *node = visit->node;
    struct recorded_stop *recorded = sc_recorded_stop(node, rsc);
    int64_t left = 0;

    if (!is_exclusive(rsc, promoted))
        return;
    if (recorded != NULL)
        recorded->is_considered = true;
    if (is_taken_over(run, node, rsc, promoted))
        return;
    if (node->maintenance || node->lost.heard)
        left = SCHED_NO_END; /* nobody stops anything there */
    else if (recorded != NULL)
        left = time_left(run, node, recorded->time);
    else if (!is_silenced(run, node, rsc))
        left = time_left(run, node, (struct stop_time){.ms = sc_stop_time(run, node, rsc).ms});
    if (left > 0)
        keep_on(run, node, rsc, promoted, left);
}

/* A resource that was deleted may be created again while the node still runs it. */
static void remember_deleted(struct run *run, struct node *node)
{
    for (const struct recorded_stop *entry = node->lost.record; entry != NULL; entry = entry->next)
        if (!entry->is_considered && time_left(run, node, entry->time) > 0 &&
            node->lost.hold == SCHED_HOLD_NONE)
            node->lost.hold = SCHED_HOLD_DELETED;
}

void sc_hold_lost(struct run *run)
{
    for (int i = 0; i < run->nodes.n && !run->input->records_losses; i++) {
        const struct visit visit = {.run = run, .node = run->nodes.at[i], .each = hold};

        if (visit.node->maintenance && sc_attr(&visit.node->attrs, HISTORY_LEFT_ALONE) != NULL)
            visit_probes(&visit);
        if (!visit.node->lost.is)
            continue;
        visit_lost(&visit);
        remember_deleted(run, visit.node);
    }
}

enum sched_hold sched_holds(const struct sched_output *output, const char *node)
{
    const struct node *lost = sc_node_find(&output->run, node);

    return lost != NULL && lost->lost.is ? lost->lost.hold : SCHED_HOLD_NONE;
}
