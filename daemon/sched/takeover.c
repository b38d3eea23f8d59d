/* takeover.c - delays the takeover of a lost machine's resources when there is no fencing.
 *
 * The machine may only be cut off.  While it may be running a resource, the resource counts as running there,
 * and no other node starts it.  There are three reasons for such a hold:
 *
 * - The coordinator does not own the node's lease yet.  Then any exclusive resource may be running there,
 * unless it is known to run elsewhere.
 * - The node has parked the resource.
 * - The node makes no claim to a lease, and the timed wait is not over.  It needs time to notice the loss and
 * to stop its resources (stop_time.c).  This is a precaution: the node has promised nothing.
 *
 * There is no wait for resources that may run on several nodes, or for VIPs and gated resources, which the
 * kernel blocks when their own lease ends. */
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
    node->lost.is = node->lost.is_timed = true;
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
    node->lost.is = node->lost.is_timed = true;
    node->lost.notice_ms = 1; /* any wait has only just begun */
}

/* --- each resource --- */

/* A promotable clone often has fewer instances than the cluster has nodes, but only its promoted role
 * matters. */
static bool may_run_everywhere(const struct run *run, const struct resource *top)
{
    return sc_is_anonymous_clone(top) && ((top->flags & RSC_PROMOTABLE) || top->clone->max >= run->nodes.n);
}

/* requires=quorum and requires=nothing waive the guarantee. */
bool sc_is_exclusive(const struct run *run, const struct resource *rsc, bool promoted)
{
    const char *required = sc_attr(&rsc->meta, "requires");

    if ((rsc->flags & (RSC_FENCE_DEVICE | RSC_REMOTE_CONNECTION | RSC_REMOVED)) ||
        !(rsc->flags & (RSC_NEEDS_QUORUM | RSC_NEEDS_FENCING)) || sc_ieq(required, "quorum") ||
        (sc_eq(rsc->provider, "holdfast") && sc_eq(rsc->type, "VIP")))
        return false;
    return promoted || !may_run_everywhere(run, sc_top(rsc));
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

    if (!sc_is_exclusive(run, rsc, rsc->orig_role == ROLE_PROMOTED) || is_silenced(run, node, rsc))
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

static void visit_instance(const struct visit *visit, const struct resource *first)
{
    for (int i = 0; i < first->children.n; i++)
        visit_instance(visit, first->children.at[i]);
    if (first->kind == KIND_PRIMITIVE &&
        sc_is_exclusive(visit->run, first, (sc_top(first)->flags & RSC_PROMOTABLE) != 0))
        visit_one(visit, resource_of(visit, first->xml_id), true);
}

/* The node's history is unknown, so any configured resource may be running there. */
static void visit_configured(const struct visit *visit, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        if (rsc->kind == KIND_CLONE && !(rsc->flags & RSC_UNIQUE) && rsc->children.n > 0)
            visit_instance(visit, rsc->children.at[0]);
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

    if (!sc_is_exclusive(visit->run, rsc, promoted) ||
        is_taken_over(visit->run, visit->node, rsc, promoted) || is_silenced(visit->run, visit->node, rsc))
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

static void keep_on(struct run *run, struct node *node, struct resource *rsc, bool promoted, int64_t ms,
                    enum hold_reason reason)
{
    enum sched_hold hold = ms == SCHED_NO_END ? SCHED_HOLD_LEFT : SCHED_HOLD_AWAITED;

    if (node->lost.hold < hold)
        node->lost.hold = hold;
    /* With several lost nodes, the resource is shown on the first one that still holds it. */
    if (rsc->held_by == node && ms > rsc->held_ms) {
        rsc->held_ms = ms;
        rsc->held_for = reason;
    }
    if (rsc->held_by != NULL || (promoted && promoted_elsewhere(node, rsc) != NULL))
        return;
    rsc->held_by = node;
    rsc->held_ms = ms;
    rsc->held_for = reason;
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

    if (!sc_is_exclusive(run, rsc, promoted))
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
        keep_on(run, node, rsc, promoted, left, HELD_BY_TIME);
}

/* A resource that was deleted may be created again while the node still runs it. */
static void remember_deleted(struct run *run, struct node *node)
{
    for (const struct recorded_stop *entry = node->lost.record; entry != NULL; entry = entry->next)
        if (!entry->is_considered && time_left(run, node, entry->time) > 0 &&
            node->lost.hold == SCHED_HOLD_NONE)
            node->lost.hold = SCHED_HOLD_DELETED;
}

/* --- the node lease --- */

/* A node without its daemon still counts as online, so what its history shows is already left alone. */
static bool needs_hold(const struct visit *visit, const struct resource *rsc, bool promoted)
{
    return sc_is_exclusive(visit->run, rsc, promoted) &&
           !is_taken_over(visit->run, visit->node, rsc, promoted) &&
           !(visit->node->online && sc_nodes_have(&rsc->active, visit->node)) &&
           !is_silenced(visit->run, visit->node, rsc);
}

static void hold_for_lease(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct lost *lost = &visit->node->lost;
    int64_t left = lost->free_at > visit->run->now ? (lost->free_at - visit->run->now) * 1000 : 1;

    if (needs_hold(visit, rsc, promoted))
        keep_on(visit->run, visit->node, rsc, promoted, lost->heard ? SCHED_NO_END : left, HELD_BY_LEASE);
}

/* A gated resource has a lock of its own.  It waits only if the history shows it on the node without a
 * verified gate. */
static void hold_ungated_for_lease(const struct visit *visit, struct resource *rsc, bool promoted)
{
    if (!sc_is_gated(rsc))
        hold_for_lease(visit, rsc, promoted);
}

static void hold_until_lease_ends(struct run *run, struct node *node)
{
    const char *mark = sc_attr(&node->attrs, HISTORY_LEASE_AWAITED), *end;

    if (mark == NULL)
        return;
    node->lost.is = node->lost.is || !node->online;
    node->lost.joining = node->lost.joining || sc_eq(mark, HISTORY_LOST_JOINING);
    node->lost.heard = node->lost.heard || node->lost.joining || sc_eq(mark, HISTORY_LOST_HEARD);
    node->lost.free_at = sc_number(mark, &end);
    if (!node->online)
        visit_history(&(struct visit){.run = run, .node = node, .each = hold_for_lease});
    visit_configured(&(struct visit){.run = run, .node = node, .each = hold_ungated_for_lease},
                     &run->resources);
}

static bool is_listed(const char *list, const char *id)
{
    size_t length = strlen(id);

    for (const char *at = list; at != NULL && (at = strstr(at, id)) != NULL; at++)
        if ((at == list || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0'))
            return true;
    return sc_eq(list, HISTORY_PARKED_ALL);
}

static void hold_if_parked(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct attrs *attrs = &visit->node->attrs;

    if ((is_listed(sc_attr(attrs, HISTORY_PARKED), rsc->xml_id) ||
         is_listed(sc_attr(attrs, HISTORY_PARKED_AT_LOSS), rsc->xml_id)) &&
        needs_hold(visit, rsc, promoted))
        keep_on(visit->run, visit->node, rsc, promoted, SCHED_NO_END, HELD_BY_PARKING);
}

/* The history of a member is newer than its record. */
static void hold_parked(struct run *run, struct node *node)
{
    const struct visit visit = {.run = run, .node = node, .each = hold_if_parked};

    if ((node->online && sc_attr(&node->attrs, HISTORY_LEFT_ALONE) == NULL) ||
        (sc_attr(&node->attrs, HISTORY_PARKED) == NULL &&
         sc_attr(&node->attrs, HISTORY_PARKED_AT_LOSS) == NULL))
        return;
    node->lost.is = node->lost.is || !node->online;
    if (!node->online)
        visit_history(&visit);
    visit_configured(&visit, &run->resources);
}

void sc_hold_lost(struct run *run)
{
    for (int i = 0; i < run->nodes.n && !run->input->records_losses; i++) {
        const struct visit visit = {.run = run, .node = run->nodes.at[i], .each = hold};

        if (visit.node->maintenance && sc_attr(&visit.node->attrs, HISTORY_LEFT_ALONE) != NULL)
            visit_probes(&visit);
        if (visit.node->lost.is_timed) {
            visit_lost(&visit);
            remember_deleted(run, visit.node);
        }
        if (run->fencing_enabled || !run->quorate || visit.node->remote)
            continue;
        hold_parked(run, visit.node);
        hold_until_lease_ends(run, visit.node);
    }
}

enum sched_hold sched_holds(const struct sched_output *output, const char *node)
{
    const struct node *lost = sc_node_find(&output->run, node);

    return lost != NULL && lost->lost.is ? lost->lost.hold : SCHED_HOLD_NONE;
}
