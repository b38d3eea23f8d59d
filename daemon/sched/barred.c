/* barred.c - lists the old failures that keep resources off nodes.
 *
 * A failure counts against a node until it is cleared.  The coordinator clears the failures listed here when
 * they are due for a retry (daemon/node/coordinator/recovery.c). */
#include "daemon/sched/history.h"
#include "daemon/sched/explain.h"

struct barred_list {
    struct sched_barred *at;
    int n, capacity;
};

/* A failure-timeout replaces the retries, unless the clients of a VIP would have to wait for it. */
static bool is_left_to_timeout(struct run *run, struct resource *rsc)
{
    return sc_attr(&rsc->meta, "failure-timeout") != NULL && !sc_serves_vip(run, rsc);
}

/* There is no retry in a state that an administrator has requested or must resolve. */
static bool may_be_tried(struct run *run, struct resource *rsc)
{
    enum role wanted = ROLE_STARTED;

    sc_target_role(rsc, &wanted);
    return (rsc->flags & RSC_MANAGED) && !(rsc->flags & (RSC_BLOCKED | RSC_REMOVED | RSC_STAYS_STOPPED)) &&
           wanted != ROLE_STOPPED && !run->stop_all && !is_left_to_timeout(run, rsc);
}

/* Instances of an anonymous clone are interchangeable.  Returns the first one that passes the test, or NULL.
 */
static struct resource *find_instance(struct resource *rsc, bool (*test)(const struct resource *))
{
    struct resource *top = sc_top(rsc);

    if (!sc_is_anonymous_clone(top) || sc_is_bundled(top))
        return test(rsc) ? rsc : NULL;
    for (int i = 0; i < top->children.n; i++) {
        struct resource *other = sc_find_in_instance(top->children.at[i], rsc->xml_id);

        if (other != NULL && test(other))
            return other;
    }
    return NULL;
}

static bool is_unassigned(const struct resource *rsc)
{
    return rsc->assigned == NULL;
}

static bool is_assigned(const struct resource *rsc)
{
    return rsc->assigned != NULL;
}

static bool is_blocked(const struct resource *rsc)
{
    return (rsc->flags & RSC_BLOCKED) != 0;
}

static bool is_idle(struct resource *rsc)
{
    return find_instance(rsc, is_unassigned) != NULL;
}

/* An instance that is blocked on one node must not keep another node from a retry. */
static struct resource *stand_in(struct resource *rsc, const struct node *node)
{
    const struct resource *blocked = rsc != NULL ? find_instance(rsc, is_blocked) : NULL;

    if (blocked == NULL)
        return rsc;
    return sc_will_be_on(sc_top(rsc), node) ? NULL : find_instance(rsc, is_unassigned);
}

static bool is_probe(const struct failed_op *failed)
{
    return sc_eq(sc_get(failed->xml, "operation"), "monitor") && sc_xml_long(failed->xml, "interval", 0) == 0;
}

static bool is_untried(struct run *run, const struct sched_barred *barred)
{
    const char *name = hf_arena_printf(run->arena, HISTORY_UNTRIED "%s", barred->resource);
    int64_t time;

    return sc_long(sc_attr(&sc_node_find(run, barred->node)->attrs, name), &time) &&
           barred->last <= time + HISTORY_UNTRIED_S;
}

static int64_t worked_until(struct run *run, const struct sched_barred *barred)
{
    const char *name = hf_arena_printf(run->arena, HISTORY_WORKED "%s", barred->resource);
    int64_t time;

    return sc_long(sc_attr(&sc_node_find(run, barred->node)->attrs, name), &time) ? time : 0;
}

static bool runs_on(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (runs_on(rsc->children.at[i], node))
            return true;
    return rsc->children.n == 0 && rsc->assigned == node && sc_nodes_have(&rsc->active, node);
}

/* An order lets a resource run as long as the clone runs anywhere, but restarts it whenever an instance
 * starts on its own node.  Each futile retry would interrupt its clients. */
static bool would_restart_others(struct run *run, struct resource *rsc, const struct node *node)
{
    if (sc_top(rsc)->kind != KIND_CLONE || find_instance(rsc, is_assigned) == NULL ||
        sc_vip_needs_proxy_on(run, rsc, node))
        return false;
    for (int i = 0; i < run->orderings.n; i++) {
        const struct ordering *order = &run->orderings.at[i];

        if (order->first_rsc == sc_top(rsc) && order->first_task == TASK_START && order->then_rsc != NULL &&
            order->then_task == TASK_START && sc_top(order->then_rsc) != sc_top(rsc) &&
            (order->flags & AR_FIRST_IMPLIES_THEN) && runs_on(order->then_rsc, node))
            return true;
    }
    return false;
}

static void add_barred(struct run *run, struct resource *rsc, struct sched_barred *barred,
                       struct barred_list *list)
{
    for (int i = 0; i < list->n; i++)
        if (strcmp(list->at[i].resource, barred->resource) == 0 &&
            strcmp(list->at[i].node, barred->node) == 0) {
            if (barred->last > list->at[i].last)
                list->at[i].last = barred->last;
            return;
        }
    barred->runs_elsewhere = !barred->idle;
    /* The retry of an idle resource clears the failures on all nodes, and with them the block. */
    if (barred->idle && find_instance(rsc, is_blocked) != NULL) {
        barred->idle = false;
        barred->holds_vip = true;
    }
    barred->is_untried = is_untried(run, barred);
    barred->worked_until = worked_until(run, barred);
    if (barred->idle) {
        barred->has_siblings =
            !(sc_top(rsc)->flags & RSC_PROMOTABLE) && find_instance(rsc, is_assigned) != NULL;
        sc_vip_home(run, rsc, barred);
        barred->holds_vip = sc_vip_needs_proxy_on(run, rsc, sc_node_find(run, barred->node));
    }
    SC_PUSH(run, list, *barred);
}

static bool is_candidate(struct run *run, struct resource *rsc, const struct node *node)
{
    return rsc != NULL && rsc->kind == KIND_PRIMITIVE && may_be_tried(run, rsc) && rsc->assigned != node &&
           node->online && !node->unclean && !node->standby && !node->maintenance &&
           !would_restart_others(run, rsc, node);
}

const char *sc_final_on_fail(struct run *run, struct resource *rsc, const char *operation,
                             int64_t interval_ms)
{
    const char *setting =
        sc_attr(&sc_op_config(run, rsc, sc_task_parse(operation), operation, interval_ms)->meta, "on-fail");

    return !sc_eq(operation, "stop") && (sc_ieq(setting, "block") || sc_ieq(setting, "stop")) ? setting
                                                                                              : NULL;
}

/* No instance of a clone is marked if on-fail=stop applies only to one node. */
static bool has_asked_for_stop(struct run *run, struct resource *rsc, const struct failed_op *failed)
{
    const char *operation = hf_xml_get_or(failed->xml, "operation", "");

    return sc_ieq(sc_final_on_fail(run, rsc, operation, sc_xml_long(failed->xml, "interval", 0)), "stop");
}

/* For a resource that runs elsewhere, clearing a failure could move it.  Therefore only a failed probe is
 * listed, and a failure that keeps a VIP on a sick node. */
static void look_at(struct run *run, const struct failed_op *failed, struct barred_list *list)
{
    struct resource *rsc = stand_in(sc_rsc_find(run, failed->resource), failed->node);
    struct node *node = failed->node;
    bool idle, holds_vip;

    if (!is_candidate(run, rsc, node) || has_asked_for_stop(run, rsc, failed))
        return;
    /* A failed promotion that does not ban the node has its own retries (failed_promotions.c). */
    if (sc_eq(sc_get(failed->xml, "operation"), "promote") && sc_will_be_on(sc_top(rsc), node))
        return;
    idle = is_idle(rsc);
    holds_vip = !idle && sc_vip_is_held_back(run, rsc, node);
    if (!idle && !holds_vip &&
        (!is_probe(failed) || sc_failcount(run, node, rsc, NULL, FC_EFFECTIVE, NULL) > 0))
        return;
    add_barred(run, rsc,
               &(struct sched_barred){
                   .resource = sc_base_name(run, rsc->history_id != NULL ? rsc->history_id : rsc->id),
                   .node = node->name,
                   .idle = idle,
                   .holds_vip = holds_vip,
                   .last = sc_xml_long(failed->xml, "last-rc-change", 0),
               },
               list);
}

static bool is_known_to_be_stopped(struct run *run, const struct resource *rsc, const struct node *node)
{
    const struct history *history = sc_instance_history(run, node, rsc);
    bool promoted;

    return sc_last_change(history) != NULL && !sc_may_be_running(history, &promoted);
}

/* on-fail=block and on-fail=stop need an administrator.  So does a failed stop, unless the resource has
 * stopped since. */
static bool is_for_a_person(struct run *run, struct resource *rsc, const struct node *node,
                            const char *counted)
{
    const char *interval = strrchr(counted, '_'), *name;
    int64_t ms = 0;

    if (interval == NULL || !hf_parse_int64(interval + 1, &ms))
        return true;
    name = hf_arena_strndup(run->arena, counted, (size_t)(interval - counted));
    if (sc_eq(name, "stop"))
        return !is_known_to_be_stopped(run, rsc, node);
    return sc_final_on_fail(run, rsc, name, ms) != NULL;
}

static bool waits_for_a_person(struct run *run, struct resource *rsc, const struct node *node,
                               const char *resource)
{
    for (int i = 0; i < node->failcounts.n; i++)
        if (sc_eq(node->failcounts.at[i].resource, resource) &&
            is_for_a_person(run, rsc, node, node->failcounts.at[i].operation))
            return true;
    return false;
}

bool sc_may_be_retried(struct run *run, struct resource *rsc, const struct node *node)
{
    return !is_left_to_timeout(run, rsc) && !waits_for_a_person(run, rsc, node, rsc->xml_id) &&
           !would_restart_others(run, rsc, node);
}

/* A failcount names a clone's primitive.  Without a history entry, no instance goes by that name. */
static struct resource *counted_resource(const struct run *run, const struct failcount *count)
{
    struct resource *rsc = sc_rsc_find(run, count->resource);
    HF_CLEANUP(hf_freep) char *first = rsc == NULL ? hf_asprintf("%s:0", count->resource) : NULL;

    return rsc != NULL ? rsc : sc_rsc_find(run, first);
}

/* Handles a failcount without a history entry.  A node that was cut off republishes only what its agents did,
 * which excludes a start that never got its lock. */
static void look_at_count(struct run *run, struct node *node, const struct failcount *count,
                          struct barred_list *list)
{
    struct resource *rsc = stand_in(counted_resource(run, count), node);
    bool idle;

    if (!is_candidate(run, rsc, node) || !sc_threshold_reached(run, rsc, node, NULL) ||
        waits_for_a_person(run, rsc, node, count->resource))
        return;
    idle = is_idle(rsc);
    if (!idle && !sc_vip_is_held_back(run, rsc, node))
        return;
    add_barred(run, rsc,
               &(struct sched_barred){
                   .resource = sc_base_name(run, count->resource),
                   .node = node->name,
                   .idle = idle,
                   .holds_vip = !idle,
                   .last = count->last_failure,
               },
               list);
}

const struct sched_barred *sched_barred(struct sched_output *output, int *count)
{
    struct run *run = &output->run;
    struct barred_list list = {0};

    for (int i = 0; i < run->failed.n && !run->input->status_only && !run->maintenance_mode; i++)
        look_at(run, &run->failed.at[i], &list);
    for (int i = 0; i < run->nodes.n && !run->input->status_only && !run->maintenance_mode; i++)
        for (int k = 0; k < run->nodes.at[i]->failcounts.n; k++)
            look_at_count(run, run->nodes.at[i], &run->nodes.at[i]->failcounts.at[k], &list);
    *count = list.n;
    return list.at;
}
