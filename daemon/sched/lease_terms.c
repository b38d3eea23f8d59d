/* lease_terms.c - see lease_terms.h.  This file also keeps exclusive resources off nodes that have no lease.
 */
#include "daemon/sched/lease_terms.h"

#include "daemon/sched/history.h"
#include "daemon/sched/model.h"
#include "daemon/sched/takeover.h"
#include "proto/attributes.h"

/* Both lists travel in one message.  A resource that does not fit counts as exclusive, or all count as
 * parked. */
enum { SHARED_BYTES_MAX = 32 * 1024, PARKED_BYTES_MAX = 4 * 1024 };

static bool is_promotable(const struct resource *rsc)
{
    return (sc_top(rsc)->flags & RSC_PROMOTABLE) != 0;
}

/* --- the terms --- */

struct survey {
    struct run *run;
    struct node *node;
    struct sched_lease_terms *terms;
    struct hf_buf list;
    struct names listed;
};

static void append_id(struct survey *survey, const char *id)
{
    hf_buf_printf(&survey->list, "%s%s", survey->list.length > 0 ? " " : "", id);
}

static void add_to_list(struct survey *survey, struct resource *rsc)
{
    if (sc_names_get(&survey->listed, rsc->xml_id) != NULL)
        return;
    sc_names_put(survey->run, &survey->listed, rsc->xml_id, rsc, true);
    append_id(survey, rsc->xml_id);
}

static void survey_shared(struct survey *survey, const struct resources *list)
{
    for (int i = 0; i < list->n && survey->list.length < SHARED_BYTES_MAX; i++) {
        struct resource *rsc = list->at[i];

        if (rsc->kind != KIND_PRIMITIVE)
            survey_shared(survey, &rsc->children);
        else if (!(rsc->flags & (RSC_REMOVED | RSC_FENCE_DEVICE)) && !sc_is_vip(rsc) &&
                 !sc_must_stop(survey->run, rsc, true))
            add_to_list(survey, rsc);
    }
}

static void survey_primitive(struct survey *survey, struct resource *rsc)
{
    bool is_active = sc_nodes_have(&rsc->active, survey->node), promoted;
    struct stop_time time;

    if (!sc_is_planned_on(rsc, survey->node, &promoted) || !sc_must_stop(survey->run, rsc, promoted))
        return;
    time = sc_stop_time(survey->run, survey->node, rsc);
    if (time.is_kept)
        add_to_list(survey, rsc);
    if (time.ms > survey->terms->stop_ms)
        survey->terms->stop_ms = time.ms;
    if ((rsc->flags & RSC_MIGRATABLE) && rsc->active.n > 0 &&
        (!is_active || rsc->migration_target == survey->node))
        survey->terms->awaits_migration = true;
}

/* A resource may be running until its probe shows otherwise.  It stays parked, but does not become so. */
static void survey_unprobed(struct survey *survey, struct resource *rsc)
{
    struct stop_time time;

    if (!sc_awaits_probe(rsc, survey->node) || !sc_must_stop(survey->run, rsc, true))
        return;
    time = sc_stop_time(survey->run, survey->node, rsc);
    if (time.is_kept && sc_is_listed(sc_attr(&survey->node->attrs, HISTORY_PARKED), rsc->xml_id))
        add_to_list(survey, rsc);
    if (time.ms > survey->terms->stop_ms)
        survey->terms->stop_ms = time.ms;
}

/* Someone who has stopped an unmanaged resource may start it again at any time, and no monitor would notice.
 * The maintenance of a node makes only those resources unmanaged that its history shows to be running. */
static void survey_stopped_by_hand(struct survey *survey, struct resource *rsc)
{
    const struct node *node = survey->node;
    bool is_left_alone = node->maintenance || !(rsc->flags & RSC_MANAGED);

    if (is_left_alone && !(rsc->flags & RSC_REMOVED) && rsc->active.n == 0 && !node->shutdown &&
        sc_top(rsc)->kind != KIND_CLONE && sc_must_stop(survey->run, rsc, false) &&
        sc_is_listed(sc_attr(&node->attrs, HISTORY_PARKED), rsc->xml_id))
        add_to_list(survey, rsc);
}

/* No other node competes for the lock of a deleted VIP, so a new VIP with the same address has to wait for
 * this node (replacements.c). */
static void survey_deleted_vip(struct survey *survey, struct resource *rsc)
{
    bool promoted = false;

    if ((rsc->flags & RSC_REMOVED) && sc_is_vip(rsc) && sc_nodes_have(&rsc->active, survey->node) &&
        sc_may_be_running(sc_instance_history(survey->run, survey->node, rsc), &promoted) && promoted &&
        sc_stop_time(survey->run, survey->node, rsc).is_kept)
        add_to_list(survey, rsc);
}

/* A deleted resource has no history until its node has found it again, and stays parked meanwhile. */
static void survey_searched(struct survey *survey)
{
    const char *record = sc_attr(&survey->node->attrs, HISTORY_PARKED);

    if (record == NULL || sc_attr(&survey->node->attrs, HISTORY_SEARCHING) == NULL)
        return;
    if (sc_eq(record, HISTORY_PARKED_ALL)) {
        hf_buf_free(&survey->list);
        append_id(survey, record);
        return;
    }
    for (size_t length; (length = strcspn(record, " ")) > 0; record += length + (record[length] == ' ')) {
        HF_CLEANUP(hf_freep) char *id = hf_strndup(record, length);
        const struct resource *rsc = sc_rsc_find(survey->run, id);

        if ((rsc == NULL || (rsc->flags & RSC_REMOVED)) && sc_names_get(&survey->listed, id) == NULL)
            append_id(survey, id);
    }
}

static void survey_node(struct survey *survey, const struct resources *list)
{
    for (int i = 0; i < list->n; i++) {
        if (list->at[i]->kind != KIND_PRIMITIVE) {
            survey_node(survey, &list->at[i]->children);
            continue;
        }
        survey_primitive(survey, list->at[i]);
        survey_unprobed(survey, list->at[i]);
        survey_stopped_by_hand(survey, list->at[i]);
        survey_deleted_vip(survey, list->at[i]);
    }
}

static const char *take_list(struct survey *survey)
{
    const char *text = hf_arena_strdup(survey->run->arena, hf_buf_text(&survey->list));

    hf_buf_free(&survey->list);
    return text;
}

void sc_find_lease_terms(struct run *run)
{
    struct survey all = {.run = run};
    const char *shared;

    survey_shared(&all, &run->resources);
    shared = take_list(&all);
    run->is_planned = true;
    for (int i = 0; i < run->nodes.n; i++) {
        struct survey survey = {.run = run, .node = run->nodes.at[i]};

        if (!survey.node->online || survey.node->remote)
            continue;
        survey.terms = survey.node->lease_terms = HF_ARENA_NEW(run->arena, struct sched_lease_terms);
        survey_node(&survey, &run->resources);
        survey_searched(&survey);
        survey.terms->shared = shared;
        survey.terms->parked = take_list(&survey);
        if (strlen(survey.terms->parked) > PARKED_BYTES_MAX)
            survey.terms->parked = HISTORY_PARKED_ALL;
    }
}

const struct sched_lease_terms *sched_lease_terms(const struct sched_output *output, const char *node)
{
    const struct node *found = sc_node_find(&output->run, node);

    return found == NULL ? NULL : found->lease_terms;
}

/* --- nodes without a lease --- */

bool sc_is_too_late_to_park(const struct run *run, const struct resource *rsc, const struct node *node)
{
    return run->input->lease_terms && hf_xml_get(node->state, NODE_LEASE_TOKEN) != NULL && !run->quorate &&
           run->no_quorum_policy != QUORUM_FREEZE && sc_must_stop(run, rsc, true) &&
           !sc_is_listed(sc_attr(&node->attrs, HISTORY_PARKED), rsc->xml_id);
}

bool sc_stays_parked(struct run *run, struct resource *rsc)
{
    struct node *node = rsc->active.n == 1 ? rsc->active.at[0] : NULL;

    return run->input->lease_terms && rsc->kind == KIND_PRIMITIVE && node != NULL && node->online &&
           sc_is_listed(sc_attr(&node->attrs, HISTORY_PARKED), rsc->xml_id) &&
           sc_must_stop(run, rsc, false) && sc_stop_time(run, node, rsc).is_kept;
}

static bool has_exclusive(const struct run *run, const struct resource *rsc, bool promoted)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (has_exclusive(run, rsc->children.at[i], promoted))
            return true;
    return rsc->kind == KIND_PRIMITIVE && sc_is_exclusive(run, rsc, promoted);
}

/* A machine that has just rebooted must wait until the lock of its previous boot has expired.  Without a
 * guard, a lease that is still valid is about to lapse. */
bool sched_lacks_node_lease(const xmlNode *state)
{
    const char *token = hf_xml_get(state, NODE_LEASE_TOKEN);

    return token != NULL && (sc_eq(token, "0") || sched_lacks_guard(state));
}

void sc_apply_node_leases(struct run *run)
{
    for (int n = 0; run->quorate && n < run->nodes.n; n++) {
        struct node *node = run->nodes.at[n];

        if (!node->online || !sched_lacks_node_lease(node->state))
            continue;
        for (int r = 0; r < run->resources.n; r++) {
            struct resource *rsc = run->resources.at[r];

            if (has_exclusive(run, rsc, false))
                sc_ban_new_role(run, NODE_LEASE_TOKEN, rsc, node, false);
            else if (is_promotable(rsc) && has_exclusive(run, rsc, true))
                sc_ban_new_role(run, NODE_LEASE_TOKEN, rsc, node, true);
        }
    }
}
