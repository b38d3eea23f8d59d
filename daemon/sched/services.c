/* services.c - see services.h.
 *
 * Whether a node could take over is derived from the scores before assignment and from the colocations. That
 * avoids one more scheduler run for every node. */
#include "daemon/sched/services.h"

#include "daemon/sched/explain.h"
#include "daemon/sched/gateway.h"
#include "daemon/sched/history.h"

enum { COLOCATIONS_MAX = 100 }; /* how many colocations are followed; they may form a cycle */
enum { RECOVERY_S = 60 };       /* a later stop is not the answer to a failure */

struct services {
    struct sched_service *at;
    int n, capacity;
};

void sc_record_eligible(struct run *run, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        list->at[i]->eligible = sc_table_copy(run, &list->at[i]->allowed);
        sc_record_eligible(run, &list->at[i]->children);
    }
}

static const struct resource *first_primitive(const struct resource *rsc)
{
    while (rsc->children.n > 0)
        rsc = rsc->children.at[0];
    return rsc;
}

static bool is_address(const struct resource *rsc)
{
    const struct resource *primitive = first_primitive(rsc);

    return rsc->kind != KIND_GROUP &&
           (sc_is_vip(primitive) || sc_eq(primitive->type, "IPaddr2") || sc_eq(primitive->type, "IPaddr"));
}

/* --- the present --- */

/* If the cluster may not recover the resource, a failure on one node leaves another node's instance running.
 */
static bool has_failed_on(const struct resource *rsc, const struct node *node)
{
    bool is_left_alone = (rsc->flags & RSC_BLOCKED) || !(rsc->flags & RSC_MANAGED);

    if (sc_nodes_have(&rsc->failed_on, node))
        return true;
    return (rsc->flags & RSC_FAILED) && !(is_left_alone && rsc->active.n > 1 && rsc->failed_on.n > 0);
}

/* A resource is held for an absent node only while no member is known to run it.  A failed or pending probe
 * still makes it active on a member. */
static bool is_only_assumed_on(const struct resource *rsc, const struct node *node)
{
    return rsc->held_by != NULL && (rsc->held_by != node || rsc->held_unseen);
}

static bool serves_on(const struct resource *rsc, const struct node *node, bool promoted)
{
    int serving = 0, disabled = 0;

    if (rsc->kind == KIND_PRIMITIVE)
        return node->online && !node->vanished && sc_nodes_have(&rsc->active, node) &&
               !has_failed_on(rsc, node) && !is_only_assumed_on(rsc, node) &&
               !sc_eq(rsc->pending_task, "start") &&
               (!promoted || (rsc->orig_role == ROLE_PROMOTED && !sc_eq(rsc->pending_task, "promote")));
    for (int i = 0; i < rsc->children.n; i++) {
        if (serves_on(rsc->children.at[i], node, promoted))
            serving++;
        else if (rsc->kind == KIND_GROUP)
            disabled += disabled > 0 || sc_is_disabled(rsc->children.at[i]);
    }
    return serving > 0 && (rsc->kind != KIND_GROUP || serving + disabled == rsc->children.n);
}

static bool is_planned(const struct resource *rsc, enum task task, const struct node *node)
{
    for (const struct action *action = rsc->actions_of[task]; action != NULL; action = action->next_of_key)
        if (action->task == task && (action->flags & (ACT_OPTIONAL | ACT_RUNNABLE)) == ACT_RUNNABLE &&
            (node == NULL || action->node == node))
            return true;
    return false;
}

/* A NULL node stands for any node. */
static bool is_coming(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (is_coming(rsc->children.at[i], node))
            return true;
    if (rsc->kind != KIND_PRIMITIVE)
        return false;
    if (sc_eq(rsc->pending_task, "start") || sc_eq(rsc->pending_task, "promote"))
        return node == NULL || sc_nodes_have(&rsc->active, node);
    return is_planned(rsc, TASK_START, node) || is_planned(rsc, TASK_PROMOTE, node);
}

/* A NULL node stands for any node. */
static bool has_probe(const struct resource *rsc, const struct node *node, bool needs_unmanaged)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (has_probe(rsc->children.at[i], node, needs_unmanaged))
            return true;
    if (rsc->flags & (RSC_BLOCKED | RSC_FAILED))
        return false;
    for (const struct action *action = rsc->actions_of[TASK_MONITOR]; action != NULL;
         action = action->next_of_key)
        if (action->task == TASK_MONITOR && action->interval_ms == 0 && (action->flags & ACT_RUNNABLE) &&
            action->node != NULL && (node == NULL || action->node == node) &&
            (!needs_unmanaged || !(rsc->flags & RSC_MANAGED) || action->node->maintenance))
            return true;
    return false;
}

/* No start is planned for an unmanaged resource, so only the probe shows that its state is unknown. */
static bool awaits_probe(const struct resource *rsc, const struct node *node)
{
    return has_probe(rsc, node, true);
}

static struct sched_reason failure_reason(struct run *run, const struct resource *rsc,
                                          const struct node *node)
{
    const char *text = sc_failure_text(run, rsc, node);

    struct sched_reason reason = {.node = node->name,
                                  .kind = SCHED_CAUSE_FAILED,
                                  .root_resource = rsc->xml_id,
                                  .root_node = node->name,
                                  .cause = text != NULL ? text : "an operation failed"};

    sc_failure_remedy(run, rsc, node, &reason);
    return reason;
}

static struct sched_reason no_restart_reason(struct run *run, const struct node *absent)
{
    bool is_reachable = absent->online || absent->lost.heard;

    return (struct sched_reason){
        .rank = SCHED_RANK_FENCING,
        .kind = SCHED_CAUSE_NODE_ABSENT,
        .root_node = absent->name,
        .cause = hf_arena_printf(run->arena, "%s may have another instance, and %s", absent->name,
                                 is_reachable ? "does not report what it runs" : "is unreachable"),
        .remedy = is_reachable ? hf_arena_printf(run->arena, "ssh root@%s holdfast check", absent->name)
                               : sc_confirm_remedy(run, absent)};
}

static void inspect_instances(struct run *run, struct resource *rsc, struct sched_service *service)
{
    const struct node *node = rsc->active.n > 0 ? rsc->active.at[0] : NULL;

    for (int i = 0; i < rsc->children.n; i++)
        inspect_instances(run, rsc->children.at[i], service);
    if (rsc->kind != KIND_PRIMITIVE)
        return;
    if (rsc->pending_task != NULL)
        sc_lock_words(run, rsc, &service->locked);
    if (rsc->would_wait_for != NULL)
        service->no_restart = no_restart_reason(run, rsc->would_wait_for);
    service->was_left_serving |= rsc->held_by != NULL && !rsc->held_unseen;
    if (node != NULL && (rsc->held_by != NULL || !node->online || node->has_left) &&
        (!service->is_promotable || rsc->orig_role == ROLE_PROMOTED))
        service->lost_on = rsc->held_by != NULL ? rsc->held_by->name : node->name;
    for (int i = 0; run->failed.n > 0 && service->barred.cause == NULL && i < run->by_name.n; i++)
        if (run->by_name.at[i]->online && sc_threshold_reached(run, rsc, run->by_name.at[i], NULL))
            service->barred = failure_reason(run, rsc, run->by_name.at[i]);
    if (node == NULL || !node->online)
        return;
    if (rsc->flags & RSC_FAILED) {
        for (int i = 1; i < rsc->active.n && !has_failed_on(rsc, node); i++)
            if (rsc->active.at[i]->online && has_failed_on(rsc, rsc->active.at[i]))
                node = rsc->active.at[i];
        service->failed = failure_reason(run, rsc, node);
        service->may_be_promoted |=
            (sc_top(rsc)->flags & RSC_PROMOTABLE) && sc_may_be_promoted_still(run, rsc);
    } else if (!(rsc->flags & (RSC_MANAGED | RSC_BLOCKED)) && !node->maintenance && !run->maintenance_mode &&
               !sc_lacks_device(run, rsc)) {
        service->unmanaged = sc_main_reason(run, rsc, node->name);
    }
}

/* An address is useless without the service that it prefers to be with, however low the score is. */
static bool is_companion(struct run *run, const struct resource *rsc, const struct colocation *with)
{
    return with->score > 0 && (with->flags & COLOC_EXPLICIT) && with->attribute == NULL && is_address(rsc) &&
           !is_address(with->primary) && sc_top(with->primary)->kind != KIND_BUNDLE &&
           !sc_only_prefers_service(run, with);
}

/* Between the stop and the start, only the times show that both belong to the recovery from a failure. */
static bool awaits_restart(struct run *run, const struct resource *rsc, const struct node *node)
{
    const struct status_failure *failure = sc_last_failure(run, rsc, node);
    const struct past_op *last;

    if (failure == NULL || rsc->active.n > 0 || !is_planned(rsc, TASK_START, node))
        return false;
    last = sc_last_change(sc_instance_history(run, node, rsc));
    return last != NULL && last->task == TASK_STOP &&
           sc_xml_long(last->xml, "last-rc-change", 0) <=
               failure->last_change + failure->exec_ms / 1000 + RECOVERY_S;
}

/* The instance that has failed on the node and has not been started again yet, or NULL.  A resource outside a
 * clone is reported as an outage of its own. */
static const struct resource *recovering_on(struct run *run, const struct resource *rsc,
                                            const struct node *node)
{
    const struct resource *found = NULL;

    for (int i = 0; found == NULL && i < rsc->children.n; i++)
        found = recovering_on(run, rsc->children.at[i], node);
    if (rsc->children.n > 0 || sc_top(rsc)->kind != KIND_CLONE)
        return found;
    return sc_has_failed_on(rsc, node) || awaits_restart(run, rsc, node) ? rsc : NULL;
}

static struct sched_reason missing_companion(struct run *run, struct resource *rsc, const struct node *node)
{
    for (const struct resource *owner = rsc; owner != NULL; owner = owner->parent) {
        for (int i = 0; i < owner->this_with.n; i++) {
            const struct colocation *with = owner->this_with.at[i];
            const struct resource *failed;
            struct sched_reason reason;

            if (!is_companion(run, rsc, with) ||
                serves_on(with->primary, node, with->primary_role == ROLE_PROMOTED))
                continue;
            failed = recovering_on(run, with->primary, node);
            if (failed == NULL &&
                (is_coming(with->primary, node) || awaits_probe(with->primary, node) || is_coming(rsc, NULL)))
                continue;
            reason = failed != NULL ? failure_reason(run, failed, node)
                                    : sc_main_reason(run, with->primary, node->name);
            reason.on = with->primary->id;
            if (reason.cause == NULL)
                reason.cause = "the cluster has not chosen that node for it";
            return reason;
        }
    }
    return (struct sched_reason){0};
}

struct proxies {
    struct resource *disabled;
    bool any_enabled;
};

static void find_proxies(struct resource *rsc, struct proxies *found)
{
    static const char *const types[] = {"haproxy", "haproxy.service", "nginx", "nginx.service"};

    for (int i = 0; i < rsc->children.n; i++)
        find_proxies(rsc->children.at[i], found);
    for (size_t i = 0; rsc->kind == KIND_PRIMITIVE && i < HF_ARRAY_LENGTH(types); i++) {
        if (!sc_eq(rsc->type, types[i]))
            continue;
        if (!sc_is_disabled(rsc) || rsc->active.n > 0)
            found->any_enabled = true;
        else if (found->disabled == NULL)
            found->disabled = sc_top(rsc)->kind == KIND_CLONE ? sc_top(rsc) : rsc;
    }
}

/* A proxy may also follow its address, in a group or by a colocation. Other followers, such as a resource
 * that sends mail, do not tell whether clients are served. */
static struct sched_reason stopped_follower(struct run *run, struct resource *rsc, const struct node *node)
{
    struct proxies found = {0};
    struct sched_reason reason = {0};

    for (struct resource *owner = rsc; is_address(rsc) && owner != NULL; owner = owner->parent) {
        find_proxies(owner, &found);
        for (int i = 0; i < owner->with_this.n; i++)
            if (owner->with_this.at[i]->score > 0 && owner->with_this.at[i]->attribute == NULL)
                find_proxies(owner->with_this.at[i]->dependent, &found);
    }
    if (found.disabled != NULL && !found.any_enabled) {
        reason = sc_main_reason(run, found.disabled, node->name);
        reason.on = found.disabled->id;
    }
    return reason;
}

/* The other node on which the resource still runs, or NULL. */
static const struct node *stranded_on(const struct resource *rsc, const struct node *node, bool is_managed)
{
    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        if (stranded_on(rsc->children.at[i], node, is_managed) != NULL)
            return stranded_on(rsc->children.at[i], node, is_managed);
    if (rsc->kind != KIND_PRIMITIVE ||
        (rsc->flags & (RSC_MANAGED | RSC_FAILED)) != (is_managed ? RSC_MANAGED : 0) || rsc->active.n != 1 ||
        rsc->held_by != NULL)
        return NULL;
    return rsc->active.at[0] != node && rsc->active.at[0]->online ? rsc->active.at[0] : NULL;
}

/* A VIP fails over even in maintenance or without holdfastd, but the resources that need it cannot follow. */
static struct sched_reason stranded_follower(struct run *run, const struct resource *rsc,
                                             const struct node *node, bool is_managed)
{
    for (int i = 0; is_address(rsc) && i < rsc->with_this.n; i++) {
        const struct colocation *with = rsc->with_this.at[i];
        const struct node *there = stranded_on(with->dependent, node, is_managed);
        struct sched_reason reason = {.on = with->dependent->id,
                                      .cause = "it cannot follow the address while it is not managed",
                                      .remedy = "end the maintenance, or manage the resource again"};

        if (with->score < SC_INFINITY || with->attribute != NULL || with->primary_role != ROLE_PROMOTED ||
            there == NULL)
            continue;
        if (is_managed)
            return (struct sched_reason){.on = with->dependent->id, .node = there->name};
        if (sc_left_words(run, there, &reason))
            reason.node = there->name;
        return reason;
    }
    return (struct sched_reason){0};
}

static bool is_ordered_after_promotion(const struct run *run, const struct resource *rsc,
                                       const struct resource *vip)
{
    for (int i = 0; i < rsc->orderings.n; i++) {
        const struct ordering *order = &run->orderings.at[rsc->orderings.at[i]];

        if (order->first_rsc == vip && order->first_task == TASK_PROMOTE &&
            (order->flags & AR_UNRUNNABLE_FIRST_BLOCKS))
            return true;
    }
    return false;
}

/* The order shows that a service needs the address, although its colocation lets it run elsewhere. */
static struct sched_reason detached_follower(struct run *run, const struct resource *rsc,
                                             const struct node *node)
{
    for (int i = 0; sc_is_single_vip(rsc) && !is_coming(rsc, NULL) && i < rsc->with_this.n; i++) {
        const struct colocation *with = rsc->with_this.at[i];
        const struct node *there = stranded_on(with->dependent, node, true);

        if (with->score > 0 && (with->score < SC_INFINITY || with->primary_role != ROLE_PROMOTED) &&
            with->attribute == NULL && there != NULL && !is_coming(with->dependent, node) &&
            is_ordered_after_promotion(run, with->dependent, rsc))
            return (struct sched_reason){
                .on = with->dependent->id,
                .kind = SCHED_CAUSE_CONSTRAINT,
                .cause =
                    hf_arena_printf(run->arena, "constraint %s lets it run on %s", with->id, there->name),
                .remedy = hf_arena_printf(
                    run->arena, "give that constraint the score inf, and name %s:Promoted in it", rsc->id)};
    }
    return (struct sched_reason){0};
}

/* --- after the loss of its node --- */

static bool is_usable(const struct node *node)
{
    return node->online && !node->unclean && !node->standby && !node->maintenance && !node->shutdown;
}

static bool is_eligible(const struct resource *rsc, const struct node *node)
{
    const struct placement *placement = sc_placement(&rsc->eligible, node);

    return placement != NULL && placement->score >= 0;
}

/* A missing score usually means an outdated replica.  This agent, however, elects a successor only when the
 * primary is gone. */
static bool scores_late(const struct resource *instance)
{
    return sc_ieq(instance->provider, "heartbeat") && sc_ieq(instance->type, "mariadb") &&
           instance->promotion_wish > -SC_INFINITY;
}

static bool can_promote(const struct resource *clone, const struct node *node)
{
    for (int i = 0; i < clone->children.n; i++) {
        const struct resource *instance = clone->children.at[i];

        if (sc_will_be_on(instance, node))
            return instance->fitness != VIP_UNFIT &&
                   (instance->promotion_wish >= 0 ||
                    (instance->unscored && (is_coming(instance, node) || scores_late(instance))));
    }
    return false;
}

static bool can_host(const struct resource *rsc, const struct node *node, bool promoted)
{
    const struct resource *top = sc_top(rsc);

    if (top->kind == KIND_CLONE && promoted)
        return can_promote(top, node);
    if (top->kind == KIND_CLONE && sc_will_be_on(top, node))
        return true;
    if (top->kind == KIND_CLONE)
        return is_eligible(top, node) && is_eligible(first_primitive(top), node);
    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        if (!sc_is_disabled(rsc->children.at[i]) && !is_eligible(rsc->children.at[i], node))
            return false;
    /* A group's location constraints are applied to its first member. */
    return rsc->kind != KIND_PRIMITIVE ||
           (is_eligible(rsc, node) &&
            (top->kind != KIND_GROUP || !top->group_colocated || is_eligible(first_primitive(top), node)));
}

/* Returns an earlier member of the resource's group that cannot run on the node, or NULL. */
static struct resource *barred_predecessor(const struct resource *rsc, const struct node *node)
{
    const struct resource *group = rsc->parent;

    if (group == NULL || group->parent != NULL || group->kind != KIND_GROUP || !group->group_colocated)
        return NULL;
    for (int i = 0; group->children.at[i] != rsc; i++)
        if (!is_eligible(group->children.at[i], node))
            return group->children.at[i];
    return NULL;
}

/* What keeps a resource from serving on a node. */
struct obstacle {
    struct resource *culprit;       /* the resource itself, one that it needs, or NULL if nothing does */
    const struct colocation *apart; /* keeps the culprit from another resource there, or NULL */
};

static struct obstacle obstacle(struct run *run, struct resource *rsc, const struct node *node, bool promoted,
                                int *budget)
{
    if (is_eligible(rsc, node) && barred_predecessor(rsc, node) != NULL)
        return (struct obstacle){barred_predecessor(rsc, node), NULL};
    if (!can_host(rsc, node, promoted))
        return (struct obstacle){rsc, NULL};
    for (const struct resource *owner = rsc; owner != NULL; owner = owner->parent) {
        for (int i = 0; i < owner->this_with.n; i++) {
            const struct colocation *with = owner->this_with.at[i];
            bool needs_promoted = with->primary_role == ROLE_PROMOTED;
            struct obstacle found = {0};

            if (with->attribute != NULL || (with->dependent_role == ROLE_PROMOTED && !promoted))
                continue;
            if (with->score <= -SC_INFINITY && serves_on(with->primary, node, needs_promoted))
                return (struct obstacle){rsc, with};
            if ((with->score >= SC_INFINITY || is_companion(run, rsc, with)) && --*budget > 0)
                found = obstacle(run, with->primary, node, needs_promoted, budget);
            if (found.culprit != NULL)
                return found;
        }
    }
    return (struct obstacle){0};
}

static struct sched_reason missing_spare(struct run *run, struct resource *rsc, const struct node *current)
{
    bool promoted = rsc->flags & RSC_PROMOTABLE;
    struct sched_reason reason = {0};
    const struct node *candidate = NULL;
    struct obstacle found = {0};

    for (int i = run->by_name.n - 1; i >= 0; i--) {
        const struct node *node = run->by_name.at[i];

        if (node == current || !is_usable(node))
            continue;
        candidate = node;
        found = obstacle(run, rsc, node, promoted, &(int){COLOCATIONS_MAX});
        if (found.culprit == NULL || serves_on(rsc, node, promoted))
            return reason;
    }
    if (candidate == NULL)
        return reason;
    reason =
        sc_barring_reason(run, found.culprit, candidate->name, !can_host(found.culprit, candidate, false));
    if (found.apart != NULL && !sc_eq(reason.id, found.apart->id))
        reason = (struct sched_reason){
            .rank = SCHED_RANK_RULE,
            .kind = SCHED_CAUSE_CONSTRAINT,
            .cause = hf_arena_printf(run->arena, "constraint %s keeps it apart from %s", found.apart->id,
                                     found.apart->primary->id),
            .remedy = hf_arena_printf(run->arena, "holdfast configure show %s", found.apart->id)};
    if (reason.kind != SCHED_CAUSE_NODE_ABSENT || reason.node == NULL)
        reason.node = candidate->name;
    if (reason.kind == SCHED_CAUSE_NODE_MAINTENANCE && reason.root_node != NULL)
        reason.node = NULL; /* the cause names the node, which can be the current one */
    reason.on = found.culprit != rsc ? found.culprit->id : NULL;
    if (reason.cause == NULL)
        reason.cause = "its constraints or its agent rule that node out";
    return reason;
}

static struct sched_reason pinned_reason(struct run *run, const struct sched_reason *no_spare,
                                         const struct node *current)
{
    struct sched_reason reason = {0};

    if (no_spare->cause != NULL)
        return no_spare->kind == SCHED_CAUSE_MOVED || no_spare->kind == SCHED_CAUSE_CONSTRAINT ? *no_spare
                                                                                               : reason;
    for (int i = 0; i < run->by_name.n; i++) {
        const struct node *node = run->by_name.at[i];

        if (node != current && is_usable(node))
            return (struct sched_reason){0};
        if (node != current && node->online && !node->has_left && (node->standby || node->maintenance))
            reason = (struct sched_reason){.node = node->name,
                                           .cause = node->standby ? "the node is in standby"
                                                                  : "the node is in maintenance"};
    }
    return reason;
}

/* --- the list --- */

static bool is_refreshed(struct run *run, const struct resource *rsc)
{
    const struct resource *primitive = first_primitive(rsc);
    const char *cleared = hf_arena_printf(run->arena, HISTORY_CLEARED "%s", primitive->xml_id);

    for (int i = 0; rsc->kind == KIND_CLONE && !(rsc->flags & RSC_PROMOTABLE) && i < run->nodes.n; i++) {
        const struct node *node = run->nodes.at[i];

        if (sc_was_started_on(primitive, node) && has_probe(rsc, node, false) &&
            sc_attr(&node->attrs, cleared) == NULL && sc_last_failure(run, rsc, node) == NULL)
            return true;
    }
    return false;
}

static void add_service(struct run *run, struct resource *rsc, struct services *list)
{
    const struct resource *primitive = first_primitive(rsc);
    const struct node *node = NULL;
    struct sched_service service = {.id = rsc->id,
                                    .top = sc_top(rsc)->id,
                                    .primitive = primitive->xml_id,
                                    .is_clone = rsc->kind == KIND_CLONE,
                                    .is_promotable = rsc->flags & RSC_PROMOTABLE,
                                    .is_fence_device = primitive->flags & RSC_FENCE_DEVICE,
                                    .is_conntrackd =
                                        gateway_is_conntrackd(primitive->provider, primitive->type),
                                    .is_critical = primitive->flags & RSC_CRITICAL,
                                    .is_disabled = run->stop_all || sc_is_disabled(primitive),
                                    .is_coming = is_coming(rsc, NULL),
                                    .is_unprobed = has_probe(rsc, NULL, false),
                                    .awaits_probe = awaits_probe(rsc, NULL),
                                    .is_refreshed = is_refreshed(run, rsc)};

    for (int i = 0; node == NULL && i < run->by_name.n; i++)
        if (serves_on(rsc, run->by_name.at[i], service.is_promotable))
            node = run->by_name.at[i];
    for (int i = 0; service.is_coming && service.coming_to == NULL && i < run->by_name.n; i++) {
        const struct node *candidate = run->by_name.at[i];

        if (candidate != NULL && is_coming(rsc, candidate))
            service.coming_to = candidate->name;
    }
    inspect_instances(run, rsc, &service);
    service.node = node != NULL ? node->name : NULL;
    if (node != NULL && sc_will_run(rsc, service.is_promotable)) {
        service.alone = missing_companion(run, rsc, node);
        if (service.alone.cause == NULL)
            service.alone = stopped_follower(run, rsc, node);
        if (service.alone.cause == NULL)
            service.alone = stranded_follower(run, rsc, node, false);
        if (service.alone.cause == NULL)
            service.alone = detached_follower(run, rsc, node);
        service.trailing = stranded_follower(run, rsc, node, true);
        service.no_spare = missing_spare(run, rsc, node);
        service.pinned = pinned_reason(run, &service.no_spare, node);
    }
    SC_PUSH(run, list, service);
}

static void add_services(struct run *run, const struct resources *resources, struct services *list)
{
    for (int i = 0; i < resources->n; i++) {
        struct resource *rsc = resources->at[i];

        for (int k = 0; rsc->kind == KIND_BUNDLE && k < rsc->bundle->replicas.n; k++)
            add_service(run, rsc->bundle->replicas.at[k]->container, list);
        if (rsc->kind == KIND_GROUP)
            add_services(run, &rsc->children, list);
        else if (rsc->kind != KIND_BUNDLE && !(rsc->flags & RSC_REMOVED))
            add_service(run, rsc, list);
    }
}

const struct sched_service *sched_services(struct sched_output *output, int *count)
{
    struct services list = {0};

    add_services(&output->run, &output->run.resources, &list);
    *count = list.n;
    return list.at;
}

const char *sched_service_of(const struct sched_output *output, const char *resource)
{
    const struct resource *rsc = sc_names_get(&output->run.rsc_by_id, resource);
    HF_CLEANUP(hf_freep) char *instance = hf_asprintf("%s:0", resource);

    if (rsc == NULL)
        rsc = sc_names_get(&output->run.rsc_by_id, instance);
    if (rsc == NULL)
        return NULL;
    return sc_top(rsc)->kind == KIND_CLONE ? sc_top(rsc)->id : rsc->id;
}

bool sched_lacks_fence_device(const struct sched_output *output)
{
    return output->run.fencing_enabled && !output->run.have_fencing;
}
