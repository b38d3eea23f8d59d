/* timed_wait.c - a precaution for a lost node that is not fenced and makes no claim to a node lease.
 *
 * The node has promised nothing.  Its resources are held until it should have noticed the loss and stopped
 * the slowest of them (stop_time.c).  A resource that it will not stop is held without a time limit.
 *
 * The node acts on the configuration that it had.  The coordinator therefore records the time and those
 * resources when it marks the node (lost_machines.c), so that later changes cannot shorten the wait. */
#include <inttypes.h>

#include "daemon/sched/constraints.h"
#include "daemon/sched/forecast.h"
#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"
#include "proto/attributes.h"

static int64_t longer(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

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

static void unpack_record(struct node *node)
{
    const char *text = sc_attr(&node->attrs, HISTORY_LOST_STOPS);
    int64_t ms = text != NULL ? sc_number(text, &node->lost.kept) : 0;

    node->lost.stop_ms = ms < 0 || ms > INT32_MAX ? INT32_MAX : ms;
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
    node->lost.unknown = strstr(end, HISTORY_LOST_UNKNOWN) != NULL;
    node->lost.heard = strstr(end, HISTORY_LOST_HEARD) != NULL;
    node->lost.joining = strstr(end, HISTORY_LOST_JOINING) != NULL;
    node->lost.for_ms = lost_for(run, node, since);
    unpack_record(node);
}

/* The latest loss is the one that ended the quorum.  The partition began at most the notice time before it.
 */
bool sc_is_unknown_to_majority(const struct run *run, const struct resource *rsc, const struct node *node,
                               int64_t failed_at)
{
    int64_t cut_off_at = 0;

    if (run->quorate || run->fencing_enabled || run->no_quorum_policy == QUORUM_FREEZE ||
        hf_xml_get(node->state, NODE_LEASE_TOKEN) != NULL || !sc_must_stop(run, rsc, true))
        return false;
    for (int i = 0; i < run->nodes.n; i++) {
        const struct node *other = run->nodes.at[i];
        const char *end = other->online ? NULL : sc_attr(&other->attrs, HISTORY_LOST);
        int64_t since = end != NULL ? sc_number(end, &end) : 0;

        if (since > 0)
            cut_off_at = longer(cut_off_at, since - sc_number(end, &end) / 1000 - 1);
    }
    return cut_off_at > 0 && failed_at >= cut_off_at;
}

void sc_rehearse_loss(struct node *node)
{
    node->online = false;
    node->base.score = -SC_INFINITY;
    node->lost.is = node->lost.is_timed = true;
    node->lost.notice_ms = 1; /* any wait has only just begun */
}

static void visit_lost(const struct visit *visit)
{
    if (!visit->run->orders_known)
        sc_unpack_orders(visit->run);
    if (visit->node->lost.unknown) {
        sc_visit_configured(visit, &visit->run->resources);
    } else {
        sc_visit_history(visit);
        sc_visit_unprobed(visit);
    }
}

/* --- recording a loss --- */

struct loss_record {
    const struct sched_loss *loss;
    int64_t stop_ms;
    struct hf_buf kept;
};

/* A node can be marked again while an earlier record still applies. */
static void record_one(const struct visit *visit, struct resource *rsc, bool promoted)
{
    struct loss_record *record = visit->context;
    const struct lost *earlier = &visit->node->lost;
    bool is_blocked_there = (rsc->flags & RSC_BLOCKED) && sc_nodes_have(&rsc->active, visit->node);
    struct stop_time time;

    if (!sc_must_stop(visit->run, rsc, promoted) || sc_is_silenced(visit->run, visit->node, rsc) ||
        (sc_is_taken_over(visit->run, visit->node, rsc, promoted) && !is_blocked_there))
        return;
    time = sc_stop_time(visit->run, visit->node, rsc);
    record->stop_ms = longer(record->stop_ms, longer(time.ms, earlier->stop_ms));
    if ((time.is_kept && !record->loss->was_down) || sc_is_listed(earlier->kept, rsc->xml_id))
        hf_buf_printf(&record->kept, " %s", rsc->xml_id);
}

char *sched_record_loss(struct sched_output *output, const struct sched_loss *loss)
{
    struct node *node = sc_node_find(&output->run, loss->node);
    struct loss_record record = {.loss = loss};
    char *text = NULL;

    if (node == NULL)
        return NULL;
    node->lost.is = true;
    node->lost.unknown = loss->unknown;
    visit_lost(&(struct visit){.run = &output->run, .node = node, .each = record_one, .context = &record});
    if (record.stop_ms > 0 || record.kept.length > 0)
        text = hf_asprintf("%" PRId64 "%s", record.stop_ms, hf_buf_text(&record.kept));
    hf_buf_free(&record.kept);
    return text;
}

/* --- holding --- */

/* How much longer the takeover must wait, in ms, if the node needs stop_ms after it has noticed the loss. */
static int64_t time_left(struct run *run, const struct node *node, int64_t stop_ms)
{
    int64_t left = node->lost.notice_ms + stop_ms - node->lost.for_ms;

    if (left <= 0)
        return 0;
    sc_recheck(run, run->now + sc_seconds(left + 999));
    return left;
}

/* If the stop fails, the resource ends only with the reset. */
static int64_t reset_ms(const struct node *node)
{
    int64_t ms = 0;

    hf_parse_int64(hf_xml_get(node->state, NODE_WATCHDOG), &ms);
    return ms < INT32_MAX ? ms : INT32_MAX;
}

/* The present stop time counts too, because a coordinator of version 0.3.0 or older records none. */
static void hold(const struct visit *visit, struct resource *rsc, bool promoted)
{
    struct run *run = visit->run;
    struct node *node = visit->node;
    bool is_kept = sc_is_listed(node->lost.kept, rsc->xml_id);
    bool may_have_taken_over = node->lost.unknown && !node->lost.heard;
    bool is_never_stopped = node->maintenance || node->lost.heard || is_kept;
    int64_t left = 0;

    if (!sc_is_exclusive(run, rsc, promoted))
        return;
    if (sc_is_replaced(visit, rsc, promoted, is_kept || may_have_taken_over)) {
        if (is_never_stopped)
            rsc->would_wait_for = node;
        return;
    }
    if (is_never_stopped)
        left = SCHED_NO_END;
    else if (!sc_is_silenced(run, node, rsc))
        left = time_left(run, node,
                         longer(longer(node->lost.stop_ms, reset_ms(node)), sc_stop_time(run, node, rsc).ms));
    if (left > 0)
        sc_keep_on(run, node, rsc, promoted, left, HELD_BY_TIME);
}

static bool is_record_in_force(struct run *run, const struct node *node)
{
    return node->lost.kept != NULL &&
           (*node->lost.kept != '\0' || time_left(run, node, node->lost.stop_ms) > 0);
}

void sc_hold_for_time(struct run *run, struct node *node)
{
    const struct visit visit = {.run = run, .node = node, .each = hold};

    /* A node that is left alone also keeps the resources whose probes are pending or due there. */
    if (node->maintenance && sc_attr(&node->attrs, HISTORY_LEFT_ALONE) != NULL) {
        sc_visit_probes(&visit);
        sc_visit_unprobed(&visit);
    }
    if (!node->lost.is_timed)
        return;
    visit_lost(&visit);
    /* A resource that was renamed may now have any id. */
    if (!node->lost.unknown && is_record_in_force(run, node) && sc_may_run_deleted_resource(run, node))
        sc_visit_configured(&visit, &run->resources);
    /* A resource that was deleted may be created again while the node still runs it. */
    if (node->lost.hold == SCHED_HOLD_NONE && is_record_in_force(run, node))
        node->lost.hold = SCHED_HOLD_LEFT;
}

/* --- the forecast for a node that is still online --- */

static bool would_wait(struct run *run, const struct node *node, const struct resource *rsc)
{
    return sc_is_exclusive(run, rsc, rsc->orig_role == ROLE_PROMOTED) && !sc_is_silenced(run, node, rsc);
}

static int64_t slowest_stop_ms(struct run *run, const struct node *node)
{
    int64_t ms = 0;

    for (int i = 0; i < node->running.n; i++)
        if (node->running.at[i]->kind == KIND_PRIMITIVE && would_wait(run, node, node->running.at[i]))
            ms = longer(ms, sc_stop_time(run, node, node->running.at[i]).ms);
    return ms;
}

int64_t sc_takeover_stop_ms(struct run *run, const struct node *node, struct resource *rsc)
{
    int64_t *slowest_ms = &run->nodes.at[node->index]->slowest_stop_ms;
    struct stop_time time;

    if (!would_wait(run, node, rsc))
        return SCHED_NO_WAIT;
    if (sc_is_parked_on(run, node, rsc))
        return SCHED_NO_END;
    if (*slowest_ms == 0)
        *slowest_ms = slowest_stop_ms(run, node);
    time = sc_stop_time(run, node, rsc);
    return time.is_kept ? SCHED_NO_END : longer(time.ms, *slowest_ms);
}
