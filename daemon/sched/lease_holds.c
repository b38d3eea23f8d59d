/* lease_holds.c - holds the resources of an absent node in a cluster with node leases (doc/node-lease.md).
 *
 * Until the coordinator owns the node's lease, any exclusive resource may be running there, unless it is
 * known to run elsewhere.  The resources that the node has parked stay there even after that. */
#include "daemon/sched/forecast.h"
#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"

/* A node without its daemon still counts as online, so what its history shows is already left alone. */
static void hold(const struct visit *visit, struct resource *rsc, bool promoted, int64_t ms)
{
    if (!sc_visit_is_about(visit, rsc, promoted) ||
        (visit->node->online && sc_nodes_have(&rsc->active, visit->node)) ||
        sc_is_silenced(visit->run, visit->node, rsc))
        return;
    if (!sc_is_replaced(visit, rsc, promoted, visit->is_for_parking))
        sc_keep_on(visit->run, visit->node, rsc, promoted, ms, HELD_BY_LEASE);
    else if (ms == SCHED_NO_END)
        rsc->would_wait_for = visit->node;
}

static void hold_for_lease(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct lost *lost = &visit->node->lost;
    int64_t left = lost->free_at > visit->run->now ? (lost->free_at - visit->run->now) * 1000 : 1;

    hold(visit, rsc, promoted, lost->heard ? SCHED_NO_END : left);
}

/* A gated resource has a lock of its own.  It waits only if the history shows it on the node without a
 * verified gate. */
static void hold_ungated_for_lease(const struct visit *visit, struct resource *rsc, bool promoted)
{
    if (!sc_is_gated(rsc))
        hold_for_lease(visit, rsc, promoted);
}

static bool is_configured(const struct resources *list, const char *id, size_t length)
{
    for (int i = 0; i < list->n; i++) {
        const struct resource *rsc = list->at[i];

        if (!(rsc->flags & RSC_REMOVED) &&
            ((strncmp(rsc->xml_id, id, length) == 0 && rsc->xml_id[length] == '\0') ||
             is_configured(&rsc->children, id, length)))
            return true;
    }
    return false;
}

bool sc_may_run_deleted_resource(struct run *run, struct node *node)
{
    const struct histories *all = node->state != NULL ? sc_histories(run, node) : NULL;
    bool promoted;

    for (int i = 0; all != NULL && i < all->n; i++)
        if (all->at[i].id != NULL && sc_may_be_running(&all->at[i], &promoted) &&
            !is_configured(&run->resources, all->at[i].id, strcspn(all->at[i].id, ":")))
            return true;
    return false;
}

static void hold_until_lease_ends(struct run *run, struct node *node)
{
    const char *mark = sc_attr(&node->attrs, HISTORY_LEASE_AWAITED), *end;
    struct visit visit = {.run = run, .node = node, .each = hold_for_lease, .is_for_lease = true};

    if (mark == NULL)
        return;
    node->lost.is = node->lost.is || !node->online;
    node->lost.joining = node->lost.joining || sc_eq(mark, HISTORY_LOST_JOINING);
    node->lost.heard = node->lost.heard || node->lost.joining || sc_eq(mark, HISTORY_LOST_HEARD);
    node->lost.free_at = sc_number(mark, &end);
    if (!node->online)
        sc_visit_history(&visit);
    /* A gated resource that was renamed has another lock than the instance that the node still runs. */
    if (!sc_may_run_deleted_resource(run, node))
        visit.each = hold_ungated_for_lease;
    sc_visit_configured(&visit, &run->resources);
}

/* A resource that was renamed, or deleted and created again, may now have any id. */
static bool names_unknown_resource(const struct run *run, const char *record)
{
    for (const char *id = record; id != NULL && *id != '\0'; id += strspn(id, " ")) {
        size_t length = strcspn(id, " ");

        if (!is_configured(&run->resources, id, length))
            return true;
        id += length;
    }
    return false;
}

bool sc_is_parked_on(const struct run *run, const struct node *node, const struct resource *rsc)
{
    const char *record = sc_attr(&node->attrs, HISTORY_PARKED);

    return sc_is_listed(record, rsc->xml_id) || names_unknown_resource(run, record);
}

static void hold_as_parked(const struct visit *visit, struct resource *rsc, bool promoted)
{
    hold(visit, rsc, promoted, SCHED_NO_END);
}

static void hold_if_parked(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct attrs *attrs = &visit->node->attrs;

    if (sc_is_listed(sc_attr(attrs, HISTORY_PARKED), rsc->xml_id) ||
        sc_is_listed(sc_attr(attrs, HISTORY_PARKED_AT_LOSS), rsc->xml_id))
        hold_as_parked(visit, rsc, promoted);
}

/* The history of a member is newer than its record. */
static void hold_parked(struct run *run, struct node *node)
{
    struct visit visit = {
        .run = run, .node = node, .each = hold_if_parked, .is_for_lease = true, .is_for_parking = true};

    if ((node->online && sc_attr(&node->attrs, HISTORY_LEFT_ALONE) == NULL) ||
        (sc_attr(&node->attrs, HISTORY_PARKED) == NULL &&
         sc_attr(&node->attrs, HISTORY_PARKED_AT_LOSS) == NULL))
        return;
    if (names_unknown_resource(run, sc_attr(&node->attrs, HISTORY_PARKED)))
        visit.each = hold_as_parked;
    node->lost.is = node->lost.is || !node->online;
    if (!node->online)
        sc_visit_history(&visit);
    sc_visit_configured(&visit, &run->resources);
}

/* An absent node does not learn of new cluster options, so its lease and its parking record hold under
 * all of them. */
void sc_hold_for_lease(struct run *run, struct node *node)
{
    if (node->remote)
        return;
    if (run->quorate || run->no_quorum_policy == QUORUM_IGNORE)
        hold_parked(run, node);
    if (run->quorate && !run->fencing_enabled)
        hold_until_lease_ends(run, node);
}
