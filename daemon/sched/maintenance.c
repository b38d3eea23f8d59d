/* maintenance.c - see maintenance.h.  A list has the ids of primitives, "@ID" for each node in maintenance,
 * and "-ID" for each node that is leaving. */
#include "daemon/sched/maintenance.h"

#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"
#include "proto/attributes.h"

static struct names maintenance_parse(struct run *run, const char *list)
{
    struct names names = {0};

    for (const char *at = list; at != NULL && *at != '\0'; at += strspn(at, " ")) {
        int length = (int)strcspn(at, " ");

        sc_names_put(run, &names, hf_arena_printf(run->arena, "%.*s", length, at), run, false);
        at += length;
    }
    return names;
}

/* A resource that is held for a lost node counts as unmanaged too, which hides whether it really is. */
static void maintenance_list(const struct resources *resources, const struct names *earlier,
                             struct hf_buf *list)
{
    for (int i = 0; i < resources->n; i++) {
        const struct resource *rsc = resources->at[i];

        maintenance_list(&rsc->children, earlier, list);
        if (rsc->kind == KIND_PRIMITIVE && !(rsc->flags & (RSC_MANAGED | RSC_REMOVED)) &&
            (rsc->held_by == NULL || sc_names_get(earlier, rsc->xml_id) != NULL))
            hf_buf_printf(list, "%s ", rsc->xml_id);
    }
}

char *sched_left_alone(struct sched_output *plan, const char *earlier)
{
    struct run *run = &plan->run;
    const struct names before = maintenance_parse(run, earlier);
    struct hf_buf list = {0};

    maintenance_list(&run->resources, &before, &list);
    for (int i = 0; i < run->nodes.n; i++) {
        const struct node *node = run->nodes.at[i];

        if (node->maintenance && node->online)
            hf_buf_printf(&list, "@%s ", node->id);
        if (node->shutdown && node->online)
            hf_buf_printf(&list, "-%s ", node->id);
    }
    return hf_buf_take(&list);
}

/* The resource of a history, or any instance of it. */
static struct resource *maintenance_resource(struct run *run, const char *id)
{
    struct resource *rsc = sc_names_get(&run->rsc_by_id, id);

    return rsc != NULL ? rsc : sc_names_get(&run->rsc_by_id, hf_arena_printf(run->arena, "%s:0", id));
}

static bool maintenance_has_failure(const struct history *history)
{
    for (int i = 0; i < history->n; i++)
        if (strstr(hf_xml_get_or(history->ops[i].xml, "id", ""), "_last_failure_") != NULL)
            return true;
    return false;
}

static bool maintenance_has_score(struct run *run, const struct node *node, const struct history *history)
{
    return sc_attr(&node->attrs, hf_arena_printf(run->arena, "master-%s", history->id)) != NULL;
}

/* A guard reports the role of its VIP by itself.  But a stop would use old parameters, and scores are lost
 * when all daemons restart. */
static bool maintenance_vip_is_outdated(struct run *run, struct node *node, struct resource *rsc,
                                        const struct history *history, bool promoted)
{
    return sc_op_digest_for(run, rsc, "start", sc_last_change(history), node)->result != DIGEST_MATCH ||
           (promoted && !maintenance_has_score(run, node, history));
}

/* The administrator may have started, stopped, promoted or reconfigured anything. */
static bool maintenance_is_outdated(struct run *run, struct node *node, struct resource *rsc,
                                    const struct history *history)
{
    const struct past_op *last = sc_last_change(history);
    bool promoted;

    if (last == NULL || sc_eq(sc_op_says(last, OP_STATUS), "-1") ||
        (rsc->flags & (RSC_REMOVED | RSC_FENCE_DEVICE)))
        return false;
    if (sc_may_be_running(history, &promoted))
        return !sc_has_failed_on(sc_top(rsc), node) && !sc_is_reservation(last) &&
               (!sc_is_vip(rsc) || maintenance_vip_is_outdated(run, node, rsc, history, promoted));
    /* With on-fail=stop or standby, only the failure's record keeps the resource from running. */
    return !maintenance_has_failure(history) || (rsc->next_role != ROLE_STOPPED && !node->standby_onfail);
}

/* The probe of a renamed resource has found the old one's service, which is about to be stopped.  A
 * resource that gets its name back as a maintenance ends has not been probed, but shares the service too. */
static bool maintenance_has_found_predecessor(struct run *run, struct node *node, struct resource *rsc,
                                              const struct history *history, const struct names *before)
{
    const struct past_op *last = sc_last_change(history);
    struct actions stops;
    bool promoted, is_shared;

    if (run->predecessors == NULL || (rsc->flags & RSC_REMOVED) || !(rsc->flags & RSC_MANAGED) ||
        !sc_may_be_running(history, &promoted) || sc_eq(sc_op_says(last, OP_STATUS), "-1"))
        return false;
    stops = sc_predecessor_stops(run, rsc, node);
    is_shared = stops.n > 0 && sc_eq(sc_op_says(last, OP_TASK), "monitor");
    for (int i = 0; i < stops.n; i++) {
        if ((stops.at[i]->flags & (ACT_RUNNABLE | ACT_OPTIONAL)) != ACT_RUNNABLE)
            return false;
        if (sc_names_get(before, stops.at[i]->rsc->id) != NULL && sc_names_get(before, rsc->xml_id) == NULL)
            is_shared = true;
    }
    return is_shared;
}

/* Returns the node's list with this resource added, or NULL if it need not change. */
static const char *maintenance_note_started(struct run *run, struct node *node, const struct history *history)
{
    const char *list = sc_attr(&node->attrs, HISTORY_STARTED_HERE);
    bool promoted;

    if (!sc_may_be_running(history, &promoted) || sc_is_listed(list, history->id) ||
        (list != NULL && strlen(list) > HISTORY_STARTED_BYTES_MAX))
        return NULL;
    list = list == NULL ? history->id : hf_arena_printf(run->arena, "%s %s", list, history->id);
    sc_attr_set(run, &node->attrs, HISTORY_STARTED_HERE, list);
    return list;
}

/* Such an instance is behind the standing gate.  In the history, it would block the owner's recovery. */
static bool maintenance_is_silent_stray(const struct node *node, const struct resource *rsc)
{
    return sc_is_gated(rsc) && sc_eq(rsc->class_, "systemd") && rsc->active.n > 0 &&
           sc_reports_unit(node, rsc, NODE_STRAY_TROUBLE);
}

/* The maintenance may end while the node is away, so the node must first park what was started by hand. */
static void maintenance_before_leaving(struct run *run, struct node *node, const struct names *unmanaged,
                                       sched_history_handler *handler, void *context)
{
    const struct histories *all = sc_histories(run, node);
    bool promoted;

    for (int i = 0; i < all->n; i++) {
        struct resource *rsc = all->at[i].id == NULL ? NULL : maintenance_resource(run, all->at[i].id);

        if (rsc != NULL && (node->maintenance || sc_names_get(unmanaged, rsc->xml_id) != NULL) &&
            !sc_may_be_running(&all->at[i], &promoted) && !maintenance_is_silent_stray(node, rsc) &&
            maintenance_is_outdated(run, node, rsc, &all->at[i]))
            handler(context, node->id, all->at[i].id, NULL);
    }
}

void sched_each_outdated_history(struct sched_output *plan, const char *earlier, const char *present,
                                 sched_history_handler *handler, void *context)
{
    struct run *run = &plan->run;
    const struct names before = maintenance_parse(run, earlier), now = maintenance_parse(run, present);

    if (run->predecessors == NULL && (earlier == NULL || *earlier == '\0' || sc_eq(earlier, present)))
        return;
    for (int n = 0; n < run->nodes.n && run->probe_resources; n++) {
        struct node *node = run->nodes.at[n];
        bool has_returned = sc_names_get(&before, hf_arena_printf(run->arena, "@%s", node->id)) != NULL;
        const struct histories *all =
            node->online && !node->maintenance && node->state != NULL ? sc_histories(run, node) : NULL;

        if (node->online && node->shutdown &&
            sc_names_get(&before, hf_arena_printf(run->arena, "-%s", node->id)) == NULL)
            maintenance_before_leaving(run, node, &now, handler, context);
        for (int i = 0; all != NULL && i < all->n; i++) {
            struct resource *rsc = all->at[i].id == NULL ? NULL : maintenance_resource(run, all->at[i].id);

            if (rsc == NULL || sc_names_get(&now, rsc->xml_id) != NULL)
                continue;
            if (maintenance_has_found_predecessor(run, node, rsc, &all->at[i], &before))
                handler(context, node->id, all->at[i].id, NULL);
            else if ((has_returned || sc_names_get(&before, rsc->xml_id) != NULL) &&
                     maintenance_is_outdated(run, node, rsc, &all->at[i]))
                handler(context, node->id, all->at[i].id, maintenance_note_started(run, node, &all->at[i]));
        }
    }
}
