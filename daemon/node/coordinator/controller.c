/* controller.c - what the coordinator does besides its own part: one loop, whose steps are in the files
 * beside it.
 *
 * Something changed (controller_want), the scheduler runs (planning.c), its graph is walked, actions are
 * carried out (dispatch.c), results come in through the status (results.c); whatever was not foreseen by the
 * graph in hand ends its walk and asks for the next run.  Nothing of this is kept elsewhere: a new
 * coordinator starts from the CIB. */
#include "daemon/node/coordinator/private.h"
#include "proto/attributes.h"
#include "proto/transition_log.h"

enum {
    GAP_MS = 30,            /* between two runs, so that a burst of changes costs one */
    LAST_MS = 300,          /* a transition that was given up waits so long for what is under way */
    EACH_MS = 20,           /* longer for each further operation: its result would outdate the next plan */
    UNKNOWN_MS = 10 * 1000, /* and so long if the CIB does not say so */
};

void controller_activate(struct node *node)
{
    if (!node->is_dc || !cib_replica_in_sync(node->replica)) {
        controller_free(HF_STEAL(node->controller));
        problems_end_all(node, NODE_RETRY_TROUBLE);
    } else if (node->controller == NULL) {
        node->controller = hf_calloc(1, sizeof(*node->controller));
        node->controller->recovery = recovery_new();
        node->controller->began_at = node->now;
        members_note_joiners(node);
        fencing_take_over(node);
        controller_want(node, "a new coordinator took over");
    }
}

/* The next transition knows of a start or promotion that is under way, but not whom it has to tell of it: the
 * others would never hear whom they have to follow. */
static bool must_tell(const struct transition *walk)
{
    const struct graph_action *action;

    for (int i = 0; (action = transition_under_way(walk, i)) != NULL; i++)
        if ((strcmp(action->op.task, "promote") == 0 || strcmp(action->op.task, "demote") == 0 ||
             strcmp(action->op.task, "start") == 0) &&
            transition_owes(walk, action))
            return true;
    return false;
}

static int64_t patient_until(const struct controller *controller)
{
    int64_t ms = LAST_MS + (int64_t)EACH_MS * (transition_counts(controller->walk).executing - 1);

    return controller->stale_since + (ms < UNKNOWN_MS ? ms : UNKNOWN_MS);
}

/* What was given up need not wait for a slow agent: the next transition knows what is under way. */
static void leave_behind(struct node *node)
{
    struct controller *controller = node->controller;
    struct transition_counts counts;

    if (controller->walk == NULL || transition_then(controller->walk) != TRANSITION_RESTART ||
        (!controller->wanted &&
         (controller->gave_up || !controller_must_run_again(controller, TRANSITION_RESTART))))
        return;
    if (controller->stale_since == 0)
        controller->stale_since = node->now;
    if (node->now < patient_until(controller) || must_tell(controller->walk) ||
        (node->now < controller->stale_since + UNKNOWN_MS && !pending_ops_is_known(node) &&
         !own_lease_is_stopping(node))) /* the hold time does not allow for that wait */
        return;
    counts = transition_counts(controller->walk);
    node_log(node, LOG_NOTICE,
             TRANSITION_LOG_PREFIX TRANSITION_LOG_END ", %d are still running; rescheduling the rest",
             node->coordinator->transition, counts.confirmed, counts.total, counts.executing);
    transition_free(controller->walk);
    controller->walk = NULL;
    controller->wanted = true;
}

static int64_t next_run(const struct controller *controller)
{
    int64_t next = controller->last_run == 0 ? 0 : controller->last_run + GAP_MS;

    /* Actions that the failed fencing has interrupted do not wait for its whole pause. */
    if (controller->progressed && controller->not_before > next + FENCE_BACKOFF_MS)
        return next + FENCE_BACKOFF_MS;
    return next > controller->not_before ? next : controller->not_before;
}

/* Whether something runs here that another part would start, too, once it has the lock. */
static bool has_something_running(const struct status_resource *resources, int count)
{
    for (int i = 0; i < count; i++) {
        const struct status_resource *one = &resources[i];

        if (one->n_children > 0 ? has_something_running(one->children, one->n_children)
                                : one->active && one->role != STATUS_UNPROMOTED && (one->managed || one->blocked))
            return true;
    }
    return false;
}

static bool all_claim_leases(const struct node *node)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (hf_xml_get(node_cib_state(node, node->members[i].id), NODE_LEASE_HOLD) == NULL)
            return false;
    return node->n_members > 0;
}

/* Corosync has no quorum here, but the lock is, and while it is nobody else can go on.  With fencing they
 * make sure themselves that nothing runs here before they start it; without, it has to have stopped. */
static void end_lock(struct node *node)
{
    struct controller *controller = node->controller;
    const struct status_model *status;

    if (!quorum_wastes_lock(node) || controller->plan == NULL || controller->drained)
        return;
    status = sched_status(controller->plan);
    if (status->have_quorum)
        return;
    if (!node_fencing_enabled(node)) {
        if (!controller_idle(node))
            return;
        if (sched_graph(controller->plan)->n_actions > 0) {
            controller_want(node, "stopped resources must be verified");
            return;
        }
        controller->drained = true;
        if (has_something_running(status->resources, status->n_resources))
            return;
    }
    controller->drained = true;
    node_send(node, &(struct node_message){.kind = NODE_MESSAGE_DRAINED});
}

/* Other rechecks wait for the end of the transition, but a takeover must not wait for an unrelated agent. */
static bool is_recheck_planned(const struct controller *controller)
{
    return controller->recheck_at != 0 && (controller->walk == NULL || controller->awaits_takeover);
}

void controller_run(struct node *node)
{
    struct controller *controller = node->controller;

    /* The node leases make the others wait, so this needs no plan, which a broken link can delay for long. */
    if (quorum_wastes_lock(node) && all_claim_leases(node))
        quorum_drained(node);
    if (controller == NULL)
        return;
    if (controller->walk != NULL && transition_deadline(controller->walk) <= node->now) {
        struct transition_event tick = {.type = TRANSITION_TICK, .now = node->now};

        controller_walk(node, &tick);
    }
    if (controller->rescore_by != 0 && (controller->walk == NULL || controller->rescore_by <= node->now)) {
        controller->rescore_by = 0;
        controller_want(node, "an attribute of a node changed");
    }
    leave_behind(node);
    planning_release(node);
    planning_catch_up(node);
    members_mark_lost(node);
    members_watch_joining(node);
    members_watch_silent(node);
    node_list_write(node);
    if (is_recheck_planned(controller) &&
        (controller->recheck_at <= node->wall || controller->recheck_by <= node->now)) {
        controller->recheck_at = 0;
        controller_want(node, "a scheduled recheck is due");
    }
    if (controller->wanted && !controller->planning && controller->walk == NULL && !members_awaited(node) &&
        next_run(controller) <= node->now)
        planning_run(node);
    if ((recovery_deadline(controller->recovery) != INT64_MAX || recovery_any_recovered(controller->recovery)) &&
        controller_idle(node)) {
        recovery_idle(controller->recovery, node->now);
        planning_forget_failures(node);
    } else if ((controller->walk != NULL || !controller->wanted) && !controller->planning) {
        planning_try_other_nodes(node);
    }
    succession_run(node);
    settle_answer(node);
    end_lock(node);
}

/* The earlier of deadline and at, if that is still to come. */
static int64_t controller_earliest(int64_t deadline, int64_t at, int64_t now)
{
    return at > now && at < deadline ? at : deadline;
}

int64_t controller_deadline(const struct node *node)
{
    const struct controller *controller = node->controller;
    int64_t deadline = INT64_MAX;

    if (controller == NULL)
        return INT64_MAX;
    if (controller->walk != NULL) {
        deadline = transition_deadline(controller->walk);
        if (controller->stale_since != 0)
            deadline = controller_earliest(
                controller_earliest(deadline, patient_until(controller), node->now),
                controller->stale_since + UNKNOWN_MS, node->now);
    } else if (controller->wanted && !controller->planning && !members_awaited(node))
        deadline = next_run(controller);
    for (size_t i = 0; i < node->coordinator->absences.n_away; i++)
        deadline = controller_earliest(
            controller_earliest(deadline, node->coordinator->absences.away[i].awaited, node->now),
            node->coordinator->absences.away[i].deadline, node->now);
    deadline = controller_earliest(deadline, controller->join_by, node->now);
    deadline = controller_earliest(deadline, controller->rescore_by, node->now);
    deadline = controller_earliest(deadline, controller->joiners_by, node->now);
    deadline = controller_earliest(deadline, drain_until(node), node->now);
    deadline = controller_earliest(deadline, vip_failover_until(node), node->now);
    if (succession_deadline(node) < deadline)
        deadline = succession_deadline(node);
    if (quorum_grace(node) < deadline)
        deadline = quorum_grace(node);
    if (recovery_deadline(controller->recovery) < deadline && controller_idle(node))
        deadline = recovery_deadline(controller->recovery);
    deadline = controller_earliest(deadline, recovery_urgent_deadline(controller->recovery), node->now);
    if (!controller->nodes_written)
        deadline = controller_earliest(deadline, controller->nodes_retry, node->now);
    if (is_recheck_planned(controller)) {
        int64_t recheck = node->now + (controller->recheck_at - node->wall) * 1000;

        if (controller->recheck_by < recheck)
            recheck = controller->recheck_by;
        if (recheck < deadline)
            deadline = recheck;
    }
    return deadline;
}

void controller_free(struct controller *controller)
{
    if (controller == NULL)
        return;
    planning_drop(controller);
    recovery_free(controller->recovery);
    lease_terms_forget(controller);
    free(controller->joiners);
    free(controller->adopted);
    free(controller->reserving);
    free(controller->why);
    free(controller->warned);
    deletions_free(&controller->deletions);
    free(controller->left_alone);
    free(controller->waiters);
    free(controller->awaited);
    for (size_t i = 0; i < controller->n_fencings; i++)
        free(controller->fencings[i].target);
    free(controller->fencings);
    for (size_t i = 0; i < controller->n_moving; i++)
        free(controller->moving[i].resource);
    free(controller->moving);
    for (size_t i = 0; i < controller->n_told; i++)
        free(controller->told[i].resource);
    free(controller->told);
    free(controller->succession.successors);
    free(controller);
}
