/* migration_history.c - finds the nodes on which a live migration may have left a resource.
 *
 * The resource counts as active on both ends until migrate_from has succeeded or that end has been stopped.
 * Each end has its own evidence: migrate_to on the source, and the reservation or migrate_from on the target
 * (doc/live-migration.md).  Only the last operation on a node counts, so no clocks are compared.
 *
 * `holdfast simulate' uses Pacemaker's rules instead (unpack_history.c). */
#include "daemon/sched/model.h"

static const struct past_op *last_on(struct run *run, const struct node *node, const struct resource *rsc)
{
    return node == NULL ? NULL : sc_last_change(sc_instance_history(run, node, rsc));
}

static bool is_last(struct run *run, const struct resource *rsc, const struct node *node,
                    const struct past_op *op)
{
    const struct past_op *last = last_on(run, node, rsc);

    return last != NULL && last->call == op->call;
}

static bool is_pending(const struct past_op *op)
{
    return sc_xml_long(op->xml, "op-status", EXEC_ERROR) == EXEC_PENDING;
}

static bool has_succeeded(const struct past_op *op)
{
    return sc_xml_long(op->xml, "op-status", EXEC_ERROR) == EXEC_DONE &&
           sc_xml_long(op->xml, "rc-code", OCF_ERROR) == OCF_OK;
}

bool sc_is_reservation(const struct past_op *op)
{
    return op->task == TASK_MONITOR && op->interval_ms == 0 && sc_get(op->xml, "migrate_target") != NULL;
}

bool sc_is_sent_to(const struct past_op *op, const struct node *target)
{
    return op != NULL && op->task == TASK_MIGRATE_TO &&
           sc_ieq(sc_get(op->xml, "migrate_target"), target->name);
}

static void add_receiver(struct run *run, struct resource *rsc, struct node *node)
{
    if (node != NULL && (node->online || node->unclean) && !sc_nodes_have(&rsc->receivers, node))
        SC_PUSH(run, &rsc->receivers, node);
}

/* --- the source --- */

/* last is the last operation on the target, or NULL after a cleanup. */
static bool can_receive(const struct past_op *last)
{
    return last == NULL || last->task == TASK_MONITOR ||
           (last->task == TASK_MIGRATE_FROM && is_pending(last));
}

static void note_sent(struct run *run, struct resource *rsc, struct node *source, struct node *target)
{
    const struct past_op *last = last_on(run, target, rsc);
    bool is_reachable = target != NULL && target->online;

    if (last != NULL && last->task == TASK_MIGRATE_FROM && has_succeeded(last) &&
        sc_ieq(sc_get(last->xml, "migrate_source"), source->name)) {
        rsc->orig_role = ROLE_STOPPED;
        SC_PUSH(run, &rsc->dangling_sources, source);
    } else if (is_reachable && source->online && can_receive(last)) {
        sc_add_running(run, rsc, target, false);
        rsc->awaits_arrival = true;
        rsc->migration_source = source;
        rsc->migration_target = target;
    } else {
        add_receiver(run, rsc, target);
        rsc->flags = (rsc->flags | RSC_FAILED | RSC_STOP_IF_FAILED) & ~(unsigned)RSC_MIGRATABLE;
    }
}

void sc_note_sending(struct run *run, struct resource *rsc, struct node *source, const struct past_op *op,
                     bool is_sent)
{
    struct node *target = sc_node_find(run, sc_get(op->xml, "migrate_target"));

    if (!is_last(run, rsc, source, op))
        return;
    rsc->orig_role = ROLE_STARTED;
    if (is_sent) {
        note_sent(run, rsc, source, target);
        return;
    }
    add_receiver(run, rsc, target);
    rsc->is_being_sent = is_pending(op) && source->online && !source->unclean;
}

/* --- the target --- */

/* While the source's history shows the migration, it speaks for both ends.  Otherwise an anonymous clone
 * would have a second instance on the target. */
void sc_note_receiving(struct run *run, struct resource *rsc, struct node *target, const struct past_op *op)
{
    bool is_arriving = op->task == TASK_MIGRATE_FROM && is_pending(op);
    const struct node *source;

    if (!is_arriving && !sc_is_reservation(op))
        return;
    source = sc_node_find(run, sc_get(op->xml, "migrate_source"));
    if (source != NULL && source->online && sc_is_sent_to(last_on(run, source, rsc), target))
        return;
    if (is_arriving) {
        rsc->orig_role = ROLE_STARTED;
        rsc->flags |= RSC_START_PENDING;
    } else {
        add_receiver(run, rsc, target);
    }
}

/* --- cleaning up --- */

/* A restart could not be carried out, but would stop the resources that are ordered after this one. */
bool sc_is_migration_paused(const struct run *run, const struct resource *rsc)
{
    return !run->input->all_features && rsc->migration_target != NULL && !(rsc->flags & RSC_MANAGED);
}

/* A stop there would hit the other instance of the same anonymous clone. */
static bool is_taken_by_sibling(struct run *run, const struct resource *rsc, const struct node *node)
{
    struct nodes assigned = {0};

    if (rsc->assigned == node || !sc_is_anonymous_clone(sc_top(rsc)))
        return false;
    sc_locations(run, sc_top(rsc), LOC_ASSIGNED, &assigned);
    return sc_nodes_have(&assigned, node);
}

/* The source could still deliver the resource after the stop, unless it has been fenced.  After a cleanup,
 * only its probe shows that migrate_to has ended. */
static void stop_receiver(struct run *run, struct resource *rsc, struct node *node)
{
    struct action *stop = sc_action(run, rsc, TASK_STOP, node, false);

    stop->flags |= ACT_MIGRATION_ABORT;
    sc_order(run, rsc, TASK_MONITOR, rsc, TASK_STOP, AR_ORDERED);
    for (int i = 0; i < rsc->active.n; i++)
        if (rsc->active.at[i]->unclean)
            sc_order_actions(run, sc_action(run, rsc, TASK_STOP, rsc->active.at[i], false), stop,
                             AR_ORDERED | AR_UNRUNNABLE_FIRST_BLOCKS);
}

/* All actions of a resource wait for a pending migrate_to, and its result causes a new plan. */
void sc_clean_up_migration(struct run *run, struct resource *rsc, bool *migrate)
{
    if (run->input->all_features || rsc->is_being_sent)
        return;
    if (rsc->dangling_sources.n > 0 || rsc->receivers.n > 1 ||
        (rsc->receivers.n == 1 && rsc->receivers.at[0] != rsc->assigned))
        *migrate = false; /* the stops would follow the new migration */
    for (int i = 0; !*migrate && i < rsc->receivers.n; i++)
        if (!sc_nodes_have(&rsc->active, rsc->receivers.at[i]) &&
            !is_taken_by_sibling(run, rsc, rsc->receivers.at[i]))
            stop_receiver(run, rsc, rsc->receivers.at[i]);
}
