/* timed_wait.c - a precaution for a lost node that is not fenced and makes no claim to a node lease.
 *
 * The node has promised nothing.  Its resources are held until it should have noticed the loss and stopped
 * them (stop_time.c).  The coordinator marks such a node and measures the time (lost_machines.c). */
#include "daemon/sched/constraints.h"
#include "daemon/sched/forecast.h"
#include "daemon/sched/history.h"
#include "daemon/sched/takeover.h"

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

static void visit_lost(const struct visit *visit)
{
    if (!visit->run->orders_known)
        sc_unpack_orders(visit->run);
    if (visit->node->lost.unknown)
        sc_visit_configured(visit, &visit->run->resources);
    else
        sc_visit_history(visit);
}

int64_t sc_takeover_stop_ms(struct run *run, const struct node *node, struct resource *rsc)
{
    struct stop_time time;

    if (!sc_is_exclusive(run, rsc, rsc->orig_role == ROLE_PROMOTED) || sc_is_silenced(run, node, rsc))
        return SCHED_NO_WAIT;
    time = sc_stop_time(run, node, rsc);
    return time.obstacle != STOP_UNHINDERED ? SCHED_NO_END : time.ms;
}

/* --- recording a loss --- */

static void record(const struct visit *visit, struct resource *rsc, bool promoted)
{
    const struct recorded_stop *earlier = sc_recorded_stop(visit->node, rsc);
    struct stop_time time;

    if (!sc_is_exclusive(visit->run, rsc, promoted) ||
        sc_is_taken_over(visit->run, visit->node, rsc, promoted) ||
        sc_is_silenced(visit->run, visit->node, rsc))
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
    if (sc_is_taken_over(run, node, rsc, promoted))
        return;
    if (node->maintenance || node->lost.heard)
        left = SCHED_NO_END; /* nobody stops anything there */
    else if (recorded != NULL)
        left = time_left(run, node, recorded->time);
    else if (!sc_is_silenced(run, node, rsc))
        left = time_left(run, node, (struct stop_time){.ms = sc_stop_time(run, node, rsc).ms});
    if (left > 0)
        sc_keep_on(run, node, rsc, promoted, left, HELD_BY_TIME);
}

/* A resource that was deleted may be created again while the node still runs it. */
static void remember_deleted(struct run *run, struct node *node)
{
    for (const struct recorded_stop *entry = node->lost.record; entry != NULL; entry = entry->next)
        if (!entry->is_considered && time_left(run, node, entry->time) > 0 &&
            node->lost.hold == SCHED_HOLD_NONE)
            node->lost.hold = SCHED_HOLD_DELETED;
}

/* A node that is left alone also keeps the resources whose probes are pending there. */
void sc_hold_for_time(struct run *run, struct node *node)
{
    const struct visit visit = {.run = run, .node = node, .each = hold};

    if (node->maintenance && sc_attr(&node->attrs, HISTORY_LEFT_ALONE) != NULL)
        sc_visit_probes(&visit);
    if (node->lost.is_timed) {
        visit_lost(&visit);
        remember_deleted(run, node);
    }
}
