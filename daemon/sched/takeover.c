/* takeover.c - delays the takeover of a lost machine's resources when there is no fencing.
 *
 * The machine may only be cut off.  While it may be running a resource, the resource is held: it counts as
 * running there, and no other node starts it.  lease_holds.c and timed_wait.c decide for how long.
 *
 * There is no hold for resources that may run on several nodes, or for VIPs and gated resources, which the
 * kernel blocks when their own lease ends. */
#include "daemon/sched/takeover.h"

#include "daemon/sched/forecast.h"
#include "daemon/sched/history.h"

/* --- each resource --- */

/* A promotable clone often has fewer instances than the cluster has nodes, but only its promoted role
 * matters. */
static bool may_run_everywhere(const struct run *run, const struct resource *top)
{
    return sc_is_anonymous_clone(top) && ((top->flags & RSC_PROMOTABLE) || top->clone->max >= run->nodes.n);
}

/* requires=quorum and requires=nothing waive the guarantee.  An instance beyond clone-max counts if it may be
 * promoted. */
static bool is_single(const struct run *run, const struct resource *rsc, bool promoted)
{
    const char *required = sc_attr(&rsc->meta, "requires");

    if ((rsc->flags & (RSC_FENCE_DEVICE | RSC_REMOTE_CONNECTION)) ||
        ((rsc->flags & RSC_REMOVED) && !(promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE))) ||
        sc_ieq(required, "nothing") || sc_ieq(required, "quorum") ||
        (sc_eq(rsc->provider, "holdfast") && sc_eq(rsc->type, "VIP")))
        return false;
    return promoted || !may_run_everywhere(run, sc_top(rsc));
}

bool sc_must_stop(const struct run *run, const struct resource *rsc, bool promoted)
{
    if ((rsc->flags & RSC_REMOVED) && rsc->parent == NULL)
        return !(rsc->flags & RSC_FENCE_DEVICE) && !sc_is_vip(rsc);
    return sc_is_exclusive(run, rsc, promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE));
}

/* So does no-quorum-policy=ignore, which changes the default of `requires'. */
bool sc_is_exclusive(const struct run *run, const struct resource *rsc, bool promoted)
{
    return (rsc->flags & (RSC_NEEDS_QUORUM | RSC_NEEDS_FENCING)) && is_single(run, rsc, promoted);
}

bool sc_visit_is_about(const struct visit *visit, const struct resource *rsc, bool promoted)
{
    return visit->is_for_lease ? is_single(visit->run, rsc, promoted)
                               : sc_is_exclusive(visit->run, rsc, promoted);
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

bool sc_is_only_suspected(struct run *run, const struct resource *rsc)
{
    for (int i = 0; i < rsc->active.n; i++)
        if (is_known_to_run(run, rsc->active.at[i], rsc))
            return false;
    return rsc->kind == KIND_PRIMITIVE && (rsc->flags & RSC_FAILED);
}

static bool runs_elsewhere(struct run *run, const struct node *node, const struct resource *rsc)
{
    for (int i = 0; i < rsc->active.n; i++)
        if (rsc->active.at[i] != node && rsc->active.at[i]->online &&
            !sc_is_sent_to(sc_last_change(sc_instance_history(run, rsc->active.at[i], rsc)), node) &&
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

bool sc_is_taken_over(struct run *run, const struct node *node, const struct resource *rsc, bool promoted)
{
    const struct resource *rival = promoted ? promoted_elsewhere(node, rsc) : NULL;

    return runs_elsewhere(run, node, rsc) || (rival != NULL && rival->held_by == NULL);
}

bool sc_is_replaced(const struct visit *visit, const struct resource *rsc, bool promoted, bool is_kept)
{
    return !(is_kept && !promoted && (rsc->flags & RSC_FAILED)) &&
           sc_is_taken_over(visit->run, visit->node, rsc, promoted);
}

bool sc_is_silenced(struct run *run, const struct node *node, const struct resource *rsc)
{
    return !node->lost.unknown && sc_gate_on(run, node, rsc) == STATUS_GATE_VERIFIED;
}

/* --- the resources that may run on a node --- */

static void visit_one(const struct visit *visit, struct resource *rsc, bool promoted)
{
    if (rsc != NULL)
        visit->each(visit, rsc, promoted && (sc_top(rsc)->flags & RSC_PROMOTABLE));
}

/* An instance of the clone that no member is known to run, although a failed or pending probe may have used
 * it up; or the only instance, if it has failed. */
static struct resource *unconfirmed_instance(const struct visit *visit, const struct resource *clone,
                                             const char *id)
{
    for (int i = 0; i < clone->children.n; i++) {
        struct resource *rsc = sc_find_in_instance(clone->children.at[i], id);

        if (rsc != NULL && !(rsc->flags & RSC_REMOVED) && rsc->held_by == NULL &&
            (!runs_elsewhere(visit->run, visit->node, rsc) ||
             (clone->clone->max == 1 && (rsc->flags & RSC_FAILED))))
            return rsc;
    }
    return NULL;
}

/* The node's instance of an anonymous clone has been chosen already if the node is online or holds it. */
static struct resource *resource_of(const struct visit *visit, const char *id)
{
    const struct resources *running = &visit->node->running;
    struct resource *rsc = sc_rsc_find(visit->run, id), *stand_in = NULL;

    if (rsc == NULL || sc_is_anonymous_clone(sc_top(rsc)))
        for (int i = 0; i < running->n; i++)
            if ((visit->node->online || running->at[i]->held_by == visit->node) &&
                (sc_eq(running->at[i]->id, id) || sc_eq(running->at[i]->history_id, id)))
                return running->at[i];
    rsc = sc_history_resource(visit->run, visit->node, id);
    if (rsc != NULL && (rsc->flags & RSC_REMOVED) && sc_is_anonymous_clone(sc_top(rsc)))
        stand_in = unconfirmed_instance(visit, sc_top(rsc), rsc->xml_id);
    return stand_in != NULL ? stand_in : rsc;
}

static void visit_instance(const struct visit *visit, const struct resource *first)
{
    for (int i = 0; i < first->children.n; i++)
        visit_instance(visit, first->children.at[i]);
    if (first->kind == KIND_PRIMITIVE &&
        sc_visit_is_about(visit, first, (sc_top(first)->flags & RSC_PROMOTABLE) != 0))
        visit_one(visit, resource_of(visit, first->xml_id), true);
}

/* The node may have missed the change that disabled the resource.  If its history is lost, only the parking
 * record still shows the resource.  The same holds for a unit that was started by hand. */
static bool is_known_to_be_stopped(const struct visit *visit, const struct resource *rsc)
{
    const struct node *node = visit->node;
    const char *record = sc_attr(&node->attrs, HISTORY_PARKED);
    bool keeps_resources =
        visit->is_for_parking ? sc_is_listed(record, rsc->xml_id) : node->lost.heard && !node->lost.joining;

    if (visit->is_for_parking && keeps_resources && !sc_eq(record, HISTORY_PARKED_ALL))
        return false;
    return sc_is_disabled(rsc) &&
           !(keeps_resources && (node->state == NULL || sc_histories(visit->run, visit->node)->n == 0));
}

void sc_visit_configured(const struct visit *visit, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];

        if (rsc->kind == KIND_CLONE && !(rsc->flags & RSC_UNIQUE) && rsc->children.n > 0)
            visit_instance(visit, rsc->children.at[0]);
        else if (rsc->kind == KIND_PRIMITIVE && !is_known_to_be_stopped(visit, rsc))
            visit_one(visit, rsc, false);
        else if (rsc->kind != KIND_BUNDLE)
            sc_visit_configured(visit, &rsc->children);
    }
}

void sc_visit_history(const struct visit *visit)
{
    const struct histories *all = sc_histories(visit->run, visit->node);
    bool promoted = false;

    for (int i = 0; i < all->n; i++)
        if (all->at[i].id != NULL && sc_may_be_running(&all->at[i], &promoted))
            visit_one(visit, resource_of(visit, all->at[i].id), promoted);
}

void sc_visit_probes(const struct visit *visit)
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

static void visit_if_unprobed(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct past_op *last = sc_last_change(sc_instance_history(visit->run, visit->node, rsc));
    const struct visit *outer = visit->context;

    if (sc_was_started_on(rsc, visit->node) && (last == NULL || sc_eq(sc_op_says(last, OP_STATUS), "-1")))
        outer->each(outer, rsc, promoted);
}

void sc_visit_unprobed(const struct visit *visit)
{
    struct visit filter = *visit;

    filter.each = visit_if_unprobed;
    filter.context = (void *)visit;
    if (sc_attr(&visit->node->attrs, HISTORY_STARTED_HERE) != NULL)
        sc_visit_configured(&filter, &visit->run->resources);
}

/* --- holding --- */

bool sc_is_listed(const char *list, const char *id)
{
    size_t length = strlen(id);

    for (const char *at = list; at != NULL && (at = strstr(at, id)) != NULL; at++)
        if ((at == list || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0'))
            return true;
    return sc_eq(list, HISTORY_PARKED_ALL);
}

static bool was_reported(struct run *run, const struct node *node, const struct resource *rsc, bool promoted)
{
    bool was_promoted = false;

    return !node->lost.unknown && is_known_to_run(run, node, rsc) &&
           sc_may_be_running(sc_instance_history(run, node, rsc), &was_promoted) &&
           (was_promoted || !promoted);
}

void sc_keep_on(struct run *run, struct node *node, struct resource *rsc, bool promoted, int64_t ms,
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
    rsc->held_unseen = !was_reported(run, node, rsc, promoted);
    rsc->held_ms = ms;
    rsc->held_for = reason;
    rsc->flags = (rsc->flags | RSC_BLOCKED) & ~(unsigned)RSC_MANAGED;
    rsc->orig_role = promoted ? ROLE_PROMOTED : ROLE_STARTED;
    sc_add_running(run, rsc, node, false);
}

void sc_hold_lost(struct run *run)
{
    for (int i = 0; i < run->nodes.n && !run->input->records_losses; i++) {
        sc_hold_for_time(run, run->nodes.at[i]);
        sc_hold_for_lease(run, run->nodes.at[i]);
    }
}

enum sched_hold sched_holds(const struct sched_output *output, const char *node)
{
    const struct node *lost = sc_node_find(&output->run, node);

    return lost != NULL && lost->lost.is ? lost->lost.hold : SCHED_HOLD_NONE;
}
