/* vip.c - the VIPs that the guard moves by itself, and how the cluster follows.
 *
 * A VIP is a promotable resource whose agent only tells the guard what to do; the guard makes it MASTER or
 * BACKUP at VRRP's speed, when an operation asks for it and also by itself (a fast move).  A fast move is
 * adopted: it is written into this node's history as the promotion or demotion that it was, with the term of
 * the VIP's lock, so that the scheduler finds the instance promoted where it is.  It is no failure.
 *
 * A promotion without a lock (by quorum, or lock=none) gets one more than the highest term that this node
 * sees in the status: all see the same status in the same order, so whoever recorded a promotion after
 * another's has the higher term.  That is the right one, since who still speaks corrects his history at once
 * when he loses the VIP, and only who does not speak any more (a daemon or a guard that is gone) leaves an
 * old promotion there.
 *
 * What the guard says and what the agent's operations return reach this node by two sockets, in no order.
 * So nothing is compared while an operation is under way, nor for SETTLE_MS after it; after that, if guard
 * and history still differ, the guard is right.  A monitor that judged the other role than the one it was
 * started for is not a failure either: it is dropped if the guard says the same as it, and kept for
 * SETTLE_MS if not.
 *
 * What a VIP tracks by track_attribute is looked at by its agent's monitor.  When an attribute of this node
 * changes, the monitors have a turn at once (attributes_changed).
 *
 * A VIP with a preempt_delay is published as ready (HISTORY_READY) once this node has been free of faults for
 * that long.  Until then the scheduler does not take the VIP from a working owner for this node's sake.  A VIP
 * with track_check gets such a delay by default after it has failed here several times in a row, because each failback
 * would cost an outage.
 *
 * The other way round, the coordinator tells each node which chances its instances have (vip_distribute),
 * and their guards make VRRP priorities of it. */
#include <stdio.h>

#include "daemon/cib/query.h"
#include "lib/duration.h"
#include "proto/guard/vip_options.h"
#include "proto/runner/protocol.h"
#include "daemon/node/local/private.h"
#include "daemon/node/local/vip_list.h"
#include "daemon/sched/history.h"
#include "proto/vip_attribute.h"

enum {
    SETTLE_MS = 200,       /* the guard's news and an agent's result differ by no more */
    GUARD_LIMIT_MS = 2000, /* this node's state is not published before the guard spoke, for so long */
    CONTESTED_MS = 10000,  /* a VIP is called contested for so long after the last sign of it */
    RESCORE_MS = 1000,     /* the least time between two monitors that are run for the sake of the score */
    RELAPSES = 3,          /* so many faults of an owner in a row delay its next failback */
    RELAPSE_MS = 60000,    /* by so much; a fault that comes later is not one in a row */
};

/* What the history says of an instance. */
enum recorded { RECORDED_UNSURE, RECORDED_UNPROMOTED, RECORDED_PROMOTED };

/* What an earlier daemon said may be there. */
static const char unsaid[] = "?";

bool vip_is(const char *class, const char *provider, const char *type)
{
    return strcmp(class, "ocf") == 0 && provider != NULL && strcmp(provider, "holdfast") == 0 &&
           strcmp(type, "VIP") == 0;
}

bool vip_any_promoted(const struct node *node)
{
    const struct vips *vips = node->local->vips;

    for (size_t i = 0; i < vips->n; i++)
        if (vips->list[i].there && vips->list[i].promoted)
            return true;
    return false;
}

const char *vip_next_started(const struct node *node, size_t *at)
{
    while (*at < node->local->vips->n) {
        const struct vip *vip = &node->local->vips->list[(*at)++];

        if (vip->there)
            return vip->resource;
    }
    return NULL;
}

const char *vip_next_owned(const struct node *node, size_t *at)
{
    while (*at < node->local->vips->n) {
        const struct vip *vip = &node->local->vips->list[(*at)++];

        if (vip->there && (vip->promoted || vip->taken))
            return vip->resource;
    }
    return NULL;
}

bool vip_is_backstop(const struct operation *call)
{
    return call->interval_ms > 0 && vip_is(call->class, call->provider, call->type) &&
           operation_param(call, "track_script") == NULL && operation_param(call, "track_check") == NULL &&
           operation_param(call, "track_attribute") == NULL;
}

/* Where in the list it is, or would be. */
static size_t place_of(const struct vips *vips, const char *resource)
{
    size_t low = 0, high = vips->n;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (strcmp(vips->list[middle].resource, resource) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct vip *vip_find(const struct node *node, const char *resource)
{
    struct vips *vips = node->local->vips;
    size_t at = place_of(vips, resource);

    return at < vips->n && strcmp(vips->list[at].resource, resource) == 0 ? &vips->list[at] : NULL;
}

bool vip_is_promoted(const struct node *node, const char *resource)
{
    const struct vip *vip = vip_find(node, resource);

    return vip != NULL && vip->there && vip->promoted;
}

struct vip *vip_ensure(struct node *node, const char *resource)
{
    struct vips *vips = node->local->vips;
    struct vip *vip = vip_find(node, resource);

    if (vip != NULL)
        return vip;
    hf_grow(&vips->list, &vips->capacity, vips->n + 1, sizeof(*vips->list));
    vip = &vips->list[place_of(vips, resource)];
    memmove(vip + 1, vip, (size_t)(vips->list + vips->n++ - vip) * sizeof(*vip));
    *vip = (struct vip){.resource = hf_strdup(resource),
                        .priority = -1,
                        .line_said = hf_strdup(unsaid),
                        .ready_said = hf_strdup(unsaid),
                        .unfit_said = hf_strdup(unsaid)};
    return vip;
}

/* --- what the history says --- */

static uint64_t number(const xmlNode *op, const char *attribute)
{
    int64_t value = 0;

    hf_parse_int64(hf_xml_get_or(op, attribute, ""), &value);
    return value > 0 ? (uint64_t)value : 0;
}

/* An operation under way, a failed one and a stopped resource say nothing that the guard could correct. */
static enum recorded recorded(const xmlNode *op)
{
    const char *task = hf_xml_get_or(op, "operation", "");
    int64_t rc = -1, status = -1;

    if (op == NULL || !hf_parse_int64(hf_xml_get_or(op, "rc-code", ""), &rc) ||
        !hf_parse_int64(hf_xml_get_or(op, "op-status", ""), &status) || status != RUNNER_DONE)
        return RECORDED_UNSURE;
    if (strcmp(task, "monitor") == 0)
        return rc == RUNNER_OCF_OK                 ? RECORDED_UNPROMOTED
               : rc == RUNNER_OCF_RUNNING_PROMOTED ? RECORDED_PROMOTED
                                                   : RECORDED_UNSURE;
    if (rc != RUNNER_OCF_OK)
        return RECORDED_UNSURE;
    if (strcmp(task, "promote") == 0)
        return RECORDED_PROMOTED;
    return strcmp(task, "start") == 0 || strcmp(task, "demote") == 0 ? RECORDED_UNPROMOTED : RECORDED_UNSURE;
}

bool vip_op_is_promoted(const xmlNode *op)
{
    return recorded(op) == RECORDED_PROMOTED;
}

/* The operation that brings the history in line with the guard, or NULL. */
static const char *correction(const struct vip *vip, const xmlNode *op)
{
    enum recorded role = recorded(op);

    if (role == RECORDED_UNSURE)
        return NULL;
    if (vip->promoted)
        return role == RECORDED_UNPROMOTED ? "promote" : NULL;
    return role == RECORDED_PROMOTED ? "demote" : NULL;
}

static uint64_t highest_term(const struct node *node, const char *resource)
{
    const xmlNode *status = cib_document_status(cib_replica_document(node->replica));
    uint64_t highest = 0;

    HF_XML_EACH (state, status, "node_state") {
        const xmlNode *last = history_last(history_resource(state, resource));
        uint64_t term = last == NULL ? 0 : number(last, HISTORY_TERM);

        highest = term > highest ? term : highest;
    }
    return highest;
}

/* Of the promotion that the guard speaks of. */
static uint64_t term_of(const struct node *node, struct vip *vip)
{
    if (!vip->promoted)
        return 0;
    if (vip->token > 0)
        return vip->token;
    if (vip->own_term == 0)
        vip->own_term = highest_term(node, vip->resource) + 1;
    return vip->own_term;
}

/* The promotion was recorded before the guard said by which term, or the guard has a newer one meanwhile. */
static bool lacks_term(const struct node *node, struct vip *vip, const xmlNode *op)
{
    return vip->there && vip->promoted && recorded(op) == RECORDED_PROMOTED &&
           term_of(node, vip) > number(op, HISTORY_TERM);
}

static const xmlNode *history_of(const struct node *node, const char *resource)
{
    char id[12];

    return cib_document_history(cib_replica_document(node->replica), node_id_text(node->self, id), resource);
}

/* --- fast moves --- */

/* What watched the old role ends; the next transition starts what watches the new one. */
static void cancel_monitors(struct node *node, const xmlNode *lrm_resource)
{
    HF_XML_EACH (op, lrm_resource, "lrm_rsc_op") {
        struct operation monitor = {.resource = hf_xml_get_or(lrm_resource, "id", ""),
                                    .task = hf_xml_get_or(op, "operation", ""),
                                    .interval_ms = (uint32_t)number(op, "interval")};

        if (monitor.interval_ms > 0 && strcmp(hf_xml_get_or(op, "op-status", ""), "-1") != 0)
            executor_cancel(node, &monitor);
    }
}

/* Writes the guard's word into the history, if that says something else: into scratch, or (NULL) into the
 * CIB. */
static void adopt(struct node *node, struct vip *vip, const xmlNode *lrm_resource, xmlDoc *scratch)
{
    const xmlNode *op = history_last(lrm_resource);
    const char *task = vip->there ? correction(vip, op) : NULL;

    if (op == NULL || number(op, "call-id") < vip->last_call)
        return;
    if (scratch == NULL && lacks_term(node, vip, op) && term_of(node, vip) > vip->term_said) {
        vip->term_said = term_of(node, vip);
        executor_record_term(node, lrm_resource, op, vip->term_said);
    }
    if (task == NULL)
        return;
    if (vip->promoted)
        node_log(node, LOG_NOTICE, "%s: the guard took over this VIP, term %" PRIu64, vip->resource,
                 term_of(node, vip));
    else
        node_log(node, LOG_NOTICE, "%s: the guard released this VIP", vip->resource);
    cancel_monitors(node, lrm_resource);
    executor_record_move(node, lrm_resource, op, task, scratch);
}

/* What has only just ended may not be in the guard's news yet.  A promotion without a term counts for nothing
 * where another has one, so it does no harm until then. */
static bool may_be_news(const struct node *node, const struct vip *vip, const xmlNode *op)
{
    return !vip->promoted && (int64_t)number(op, "last-rc-change") >= node->wall - 1;
}

void vip_adopt_into(struct node *node, xmlDoc *scratch)
{
    struct vips *vips = node->local->vips;
    const xmlNode *status = hf_xml_child(xmlDocGetRootElement(scratch), "status");
    const xmlNode *state = hf_xml_child(status, "node_state");

    for (size_t i = 0; i < vips->n; i++) {
        struct vip *vip = &vips->list[i];
        const xmlNode *entry = history_resource(state, vip->resource);
        const xmlNode *op = history_last(entry);

        /* A node that has left the group would otherwise claim a VIP that it has long lost. */
        vip->has_lapsed = vip->has_lapsed || (vips->silent && vip->promoted && vip->token > 0);
        if (vip->has_lapsed) {
            vip->promoted = false;
            free(HF_STEAL(vip->line));
        }
        vip->term_said = 0;
        vip->last_call = op == NULL ? 0 : number(op, "call-id");
        vip->settle_at = node->now + SETTLE_MS;
        if (op != NULL && !may_be_news(node, vip, op))
            adopt(node, vip, entry, scratch);
    }
}

bool vip_is_promoted_somewhere(const struct node *node, const char *resource)
{
    const xmlNode *status = cib_document_status(cib_replica_document(node->replica));

    HF_XML_EACH (state, status, "node_state") {
        const xmlNode *entry = cib_document_history(cib_replica_document(node->replica),
                                                    hf_xml_get_or(state, "id", ""), resource);

        if (vip_op_is_promoted(history_last(entry)) &&
            strcmp(hf_xml_get_or(state, "crmd", ""), "online") == 0)
            return true;
    }
    return false;
}

/* A member that has won the lock first, or has rejoined with it, keeps the VIP.  A promotion here would wait for
 * its timeout, and hold up the plans that involve the VIP.  So would one for a guard that hangs. */
static void end_futile_promotion(struct node *node, struct vip *vip, const xmlNode *op)
{
    bool is_silent = node->local->vips->silent && !vip->promoted;

    if (!(vip->taken || is_silent) || strcmp(hf_xml_get_or(op, "operation", ""), "promote") != 0 ||
        strcmp(hf_xml_get_or(op, "op-status", ""), "-1") != 0)
        return;
    vip->settle_at = node->now + SETTLE_MS; /* the owner's record may still be on its way */
    if (!node->local->executor.attached || !(is_silent || vip_is_promoted_somewhere(node, vip->resource)))
        return;
    node_log(node, LOG_INFO, "%s: ending the promotion, because %s", vip->resource,
             is_silent ? "the guard does not respond" : "another node owns the VIP");
    executor_cancel(node, &(struct operation){.resource = vip->resource, .task = RUNNER_INTERRUPT});
}

static void compare(struct node *node)
{
    struct vips *vips = node->local->vips;

    vips->look = false;
    if (!vips->attached || !node->local->executor.published || !cib_replica_in_sync(node->replica))
        return;
    for (size_t i = 0; i < vips->n; i++) {
        const xmlNode *entry;

        if (!vips->list[i].there || vips->list[i].settle_at > node->now)
            continue;
        entry = history_of(node, vips->list[i].resource);
        if (entry == NULL)
            continue;
        end_futile_promotion(node, &vips->list[i], history_last(entry));
        adopt(node, &vips->list[i], entry, NULL);
    }
}

/* --- the guard's news --- */

/* An owner that resumes after a pause may read its successor's adverts before it has stepped down. */
static void take_contested(struct vip *vip, const struct vip_state *state, int64_t now)
{
    if (state->state != VRRP_MASTER)
        vip->contested_until = 0;
    else if (vip->there && state->contested > vip->contested)
        vip->contested_until = now + CONTESTED_MS;
    vip->contested = state->contested;
}

static void put_served(struct hf_buf *line, const struct vip_state *state)
{
    enum { LISTED = 3 };
    char text[46];

    for (unsigned i = 0; i < state->address_count && i < LISTED; i++) {
        guard_address_text(&state->addresses[i].address, text);
        hf_buf_printf(line, "%s%s/%u", i == 0 ? " serves=" : ",", text, state->addresses[i].prefix);
    }
    if (state->address_count > LISTED)
        hf_buf_puts(line, ",...");
}

static char *line_of(const struct vip_state *state, const struct node_event *event)
{
    struct hf_buf line = {0};

    hf_buf_printf(&line, "state=%s right=%s%s vrid=%u priority=%u term=%" PRIu64, vip_state_name(state->state),
                  vip_right_name(state->right), state->has_right ? "" : "-missing", state->vrid, state->priority,
                  state->token);
    if (state->right == VRRP_RIGHT_QUORUM && event->vips.notice_ms > 0)
        hf_buf_printf(&line, " overlap=%" PRIu32, event->vips.notice_ms);
    if (state->right == VRRP_RIGHT_LOCK)
        hf_buf_printf(&line, " lease=%" PRIu32, event->vips.lease_ms);
    if (state->failover_ms > 0)
        hf_buf_printf(&line, " failover=%" PRIu32, state->failover_ms);
    if (state->state == VRRP_MASTER)
        put_served(&line, state);
    if (state->lowered[0] != '\0')
        hf_buf_printf(&line, " lowered=%s", state->lowered);
    hf_buf_printf(&line, " interface=%s fault=%s", state->interface, state->fault);
    return hf_buf_take(&line);
}

/* What the coordinator must know before it promotes it here. */
static char *unfit_of(const struct vip_state *state)
{
    const char *kind = state->state == VRRP_FAULT ? HISTORY_UNFIT_NO : HISTORY_UNFIT_POOR;

    if (state->state != VRRP_FAULT && !state->poor)
        return NULL;
    if (state->faults > 1)
        return hf_asprintf("%s:%u %s", kind, state->faults, state->fault);
    return hf_asprintf("%s %s", kind, state->fault);
}

static void notice_start(struct node *node, struct vip *vip)
{
    if (!vip->awaits_start || recorded(history_last(history_of(node, vip->resource))) == RECORDED_UNSURE)
        return;
    vip->awaits_start = false;
    vip_order_priority(node, vip);
}

/* The runner may have put its monitor off. */
static void hurry_backstop(struct node *node, const struct vip *vip)
{
    if (node->local->vips->n > RUNNER_BACKSTOPS_FEW && node->local->executor.attached)
        node_effect_add(node, NODE_HURRY)->resource = hf_strdup(vip->resource);
}

/* The agent's monitor sets the promotion score.  A stale score would move the VIP late, or back and forth.
 * The pause keeps a tracked command that alternates from being run in a loop. */
static void rescore(struct node *node, struct vip *vip)
{
    if (vip->rescore_after <= node->now)
        vip->rescore_after = 0;
    if (!vip->rescore || vip->rescore_after != 0)
        return;
    vip->rescore = false;
    vip->rescore_after = node->now + RESCORE_MS;
    if (vip->there && node->local->executor.attached)
        node_effect_add(node, NODE_HURRY)->resource = hf_strdup(vip->resource);
}

static const char *parameter_of(const struct node *node, const struct vip *vip, const char *name)
{
    const struct operation *start = started_with(node, vip->resource);

    return start == NULL ? NULL : operation_param(start, name);
}

/* A sync group is only as fit as its worst member, so the delays of all members begin again. */
static void restart_delay(struct node *node, struct vip *vip)
{
    const char *group = parameter_of(node, vip, "sync_group");

    vip->fit_since = node->now;
    for (size_t i = 0; i < node->local->vips->n && group != NULL && *group != '\0'; i++) {
        struct vip *other = &node->local->vips->list[i];
        const char *its;

        if (other->delay_ms == 0 || other->fit_since == node->now)
            continue;
        its = parameter_of(node, other, "sync_group");
        if (its != NULL && strcmp(its, group) == 0)
            other->fit_since = node->now;
    }
}

/* An administrator's move overrides the scores, but must not hide a failure that came after it. */
static void end_placements(struct node *node, const struct vip *vip)
{
    const char *group = parameter_of(node, vip, "sync_group");

    vip_placement_end(node, vip->resource);
    for (size_t i = 0; i < node->local->vips->n && group != NULL && *group != '\0'; i++) {
        const struct vip *other = &node->local->vips->list[i];
        const char *its = parameter_of(node, other, "sync_group");

        if (its != NULL && strcmp(its, group) == 0)
            vip_placement_end(node, other->resource);
    }
}

/* Only a fault that has cost this node the VIP counts. */
static void count_relapse(const struct node *node, struct vip *vip, const struct vip_state *state)
{
    bool ails = state->poor || state->state == VRRP_FAULT || state->lowered[0] != '\0';

    if (vip->unfit != NULL || vip->is_lowered)
        vip->ailed_at = node->now;
    if (!vip->there || node->now >= vip->ailed_at + RELAPSE_MS)
        vip->relapses = 0;
    if (ails)
        vip->ailed_at = node->now;
    vip->relapses += ails && vip->promoted && state->state != VRRP_MASTER;
}

static void take_state(struct node *node, const struct vip_state *state, const struct node_event *event,
                       bool again)
{
    struct vip *vip = vip_ensure(node, state->id);
    bool was_there = vip->there, master = state->state == VRRP_MASTER;
    bool faulty = state->poor || state->state == VRRP_FAULT, was_faulty = vip->unfit != NULL;

    if (vip->has_lapsed && event->vips.silent)
        return;
    vip->has_lapsed = false;
    if (strcmp(vip->lock, state->lock) != 0) {
        snprintf(vip->lock, sizeof(vip->lock), "%s", state->lock);
        vip->token = vip->term_said = 0;
    }
    if (master && state->token > 0 && state->token < vip->token)
        return; /* of a lock that was lost since */
    if (!master || !vip->promoted || state->became_master != vip->promotions)
        vip->own_term = 0;
    if (was_there && (vip->track_weight != state->track_weight || faulty != was_faulty))
        vip->rescore = true;
    count_relapse(node, vip, state);
    if (faulty != was_faulty)
        vip->failed_at = faulty && vip->promoted ? node->now : 0;
    if (!was_there || (was_faulty && !faulty) || state->track_weight > vip->track_weight ||
        (vip->promoted && !master))
        restart_delay(node, vip);
    if (was_there && master && !vip->promoted) {
        HF_CLEANUP(hf_freep) char *address = vip_display_name(vip->resource, parameter_of(node, vip, "ip"));

        node_log(node, LOG_INFO, "%s: the guard of this node has taken the address", vip->resource);
        node_record(node, (struct event_record){.kind = RECORD_TAKEN, .subject = address});
    }
    if (was_there && state->lowered[0] != '\0' && (!vip->is_lowered || state->track_weight < vip->track_weight))
        end_placements(node, vip);
    vip->is_lowered = state->lowered[0] != '\0';
    vip->track_weight = state->track_weight;
    vip->promotions = state->became_master;
    take_contested(vip, state, node->now);
    vip->there = true;
    vip->promoted = master;
    vip->taken = state->taken;
    if (master)
        vip->token = state->token;
    else
        vip->release_at = 0;
    free(vip->line);
    free(vip->unfit);
    vip->line = line_of(state, event);
    vip->unfit = unfit_of(state);
    if (!was_there || again)
        vip->awaits_start =
            !again && (parameter_of(node, vip, "track_check") != NULL || parameter_of(node, vip, "track_script") != NULL);
    if (!was_there || again)
        vip_order_priority(node, vip);
}

void vip_guard_news(struct node *node, const struct node_event *event)
{
    struct vips *vips = node->local->vips;
    const struct vip_state *list = event->vips.list;
    size_t count = event->vips.count;
    bool again = event->vips.attached && !vips->attached;

    /* A guard that is back within its lease has lost nothing. */
    if (event->vips.expected && !vips->expected)
        vips->wait_until = node->now + (event->vips.lease_ms > GUARD_LIMIT_MS ? event->vips.lease_ms : GUARD_LIMIT_MS);
    vips->expected = event->vips.expected;
    vips->attached = event->vips.attached;
    vips->silent = event->vips.silent;
    if (!vips->attached)
        return; /* what it said holds: who else takes a VIP has a newer lock */
    if (again) {
        vips->resumes_until = node->now + GUARD_LIMIT_MS;
        vip_quorum(node);
    }
    /* If a VIP has lapsed during the guard's restart, no other node can have taken it. */
    if (again && node->n_names == 1 && node->machines == 1 && node->corosync_quorate)
        vip_hint(node, node_name(node, node->self), true);
    for (size_t i = 0; i < count; i++)
        vip_ensure(node, list[i].id)->listed = true;
    for (size_t i = 0; i < vips->n; i++) {
        struct vip *vip = &vips->list[i];
        bool listed = vip->listed;

        vip->listed = false;
        if (listed)
            continue;
        if (vip->there)
            hurry_backstop(node, vip);
        vip->there = vip->promoted = false;
        free(vip->line);
        free(vip->unfit);
        vip->line = vip->unfit = NULL;
    }
    for (size_t i = 0; i < count; i++)
        take_state(node, &list[i], event, again);
    vips->wait_until = 0;
    vips->look = true;
    executor_publish(node);
}

bool vip_guard_awaited(const struct node *node)
{
    return node->local->vips->expected && !node->local->vips->attached &&
           node->local->vips->wait_until > node->now;
}

bool vip_is_unfit(const struct node *node, const char *resource)
{
    const struct vip *vip = vip_find(node, resource);

    return vip != NULL && vip->unfit != NULL;
}

bool vip_has_failed_by(const struct node *node, const char *resource, int64_t time)
{
    const struct vip *vip = vip_find(node, resource);

    return vip != NULL && vip->unfit != NULL && vip->failed_at != 0 && vip->failed_at <= time;
}

bool vip_guard_answers(const struct node *node)
{
    return node->local->vips->attached && !node->local->vips->silent;
}

/* --- operations of agents --- */

void vip_hint(struct node *node, const char *name, bool fenced)
{
    struct node_effect *effect = node_effect_add(node, NODE_HINT);

    effect->resource = hf_strdup(name);
    effect->level = fenced;
}

void vip_recorded(struct node *node, const char *resource, uint64_t call_id)
{
    struct vip *vip = vip_find(node, resource);

    if (vip == NULL)
        return;
    vip->last_call = call_id;
    vip->settle_at = node->now + SETTLE_MS;
}

/* The role that a monitor's exit code speaks of: 1 promoted, 0 not, -1 none of these. */
static int role_of(int32_t rc)
{
    switch (rc) {
    case RUNNER_OCF_OK:
    case RUNNER_OCF_DEGRADED:
        return 0;
    case RUNNER_OCF_RUNNING_PROMOTED:
    case RUNNER_OCF_DEGRADED_PROMOTED:
        return 1;
    default:
        return -1;
    }
}

uint64_t vip_term(const struct node *node, const struct operation_result *result)
{
    const struct operation *op = &result->op;
    bool promoted = strcmp(op->task, "promote") == 0
                        ? result->rc == RUNNER_OCF_OK
                        : strcmp(op->task, "monitor") == 0 && op->interval_ms == 0 && role_of(result->rc) == 1;
    struct vip *vip = promoted && result->status == RUNNER_DONE ? vip_find(node, op->resource) : NULL;

    return vip == NULL ? 0 : term_of(node, vip);
}

/* Whether the monitor found the role that it was not started for. */
static bool finds_other_role(const struct operation_result *result)
{
    int found = role_of(result->rc), wanted = role_of(result->op.target_rc);

    return result->op.interval_ms > 0 && strcmp(result->op.task, "monitor") == 0 &&
           result->status == RUNNER_DONE && found >= 0 && wanted >= 0 && found != wanted;
}

static void keep_in_doubt(struct node *node, const struct operation_result *result)
{
    struct vips *vips = node->local->vips;

    hf_grow(&vips->doubts, &vips->doubts_capacity, vips->n_doubts + 1, sizeof(*vips->doubts));
    vips->doubts[vips->n_doubts].until = node->now + SETTLE_MS;
    operation_result_copy(&vips->doubts[vips->n_doubts++].result, result);
}

/* What a monitor says now is worth more than what it said before and was not believed. */
static void drop_doubts(struct node *node, const struct operation_result *newer)
{
    struct vips *vips = node->local->vips;
    size_t kept = 0;

    for (size_t i = 0; i < vips->n_doubts; i++) {
        struct operation_result *old = &vips->doubts[i].result;

        if (operation_same(&old->op, &newer->op))
            operation_result_clear(old);
        else
            vips->doubts[kept++] = vips->doubts[i];
    }
    vips->n_doubts = kept;
}

/* A new guard is a backup for a moment, until it has its lock again.  If the coordinator saw that, it would promote the VIP,
 * and restart what is ordered after the promotion. */
void vip_amend_probe(const struct node *node, struct operation_result *result)
{
    if (result->op.interval_ms == 0 && strcmp(result->op.task, "monitor") == 0 && result->status == RUNNER_DONE &&
        result->rc == RUNNER_OCF_OK && vip_is_promoted(node, result->op.resource))
        result->rc = RUNNER_OCF_RUNNING_PROMOTED;
}

enum vip_verdict vip_judge(struct node *node, const struct operation_result *result, bool again)
{
    const struct vip *vip = vip_find(node, result->op.resource);

    if (!again)
        drop_doubts(node, result);
    if (vip != NULL && finds_other_role(result) && result->op.call_id < vip->last_call)
        return VIP_OUTDATED;
    /* A new guard is a backup for a moment.  If it stays one, its own report corrects the history. */
    if (vip != NULL && vip->there && finds_other_role(result) &&
        (!node->local->vips->attached || node->now < node->local->vips->resumes_until))
        return VIP_OUTDATED;
    if (vip == NULL || !vip->there || !node->local->vips->attached)
        return VIP_RECORD;
    if (strcmp(result->op.task, "promote") == 0 && !vip->promoted &&
        (vip->taken || vip->unfit != NULL || node->local->vips->silent) &&
        (result->status == RUNNER_TIMEOUT || (result->status == RUNNER_DONE && result->rc != RUNNER_OCF_OK)))
        return VIP_LOST_RACE;
    if (!finds_other_role(result))
        return VIP_RECORD;
    if (role_of(result->rc) == vip->promoted)
        return VIP_OUTDATED;
    if (again)
        return VIP_RECORD;
    keep_in_doubt(node, result);
    return VIP_WAIT;
}

bool vip_monitors_anew(const struct node *node, const struct operation_result *result)
{
    HF_CLEANUP(hf_freep)
    char *id = hf_asprintf("%s_%s_%" PRIu32, result->op.resource, result->op.task, result->op.interval_ms);
    const xmlNode *entry = history_of(node, result->op.resource);
    const xmlNode *op = entry == NULL ? NULL : hf_xml_child_by_id(entry, "lrm_rsc_op", id);

    return op != NULL && number(op, "call-id") > result->op.call_id;
}

/* The runner remembers the last failure for ever: if it is one of these, it was none. */
bool vip_judge_history(struct node *node, const struct operation_result *result)
{
    const struct vip *vip = vip_find(node, result->op.resource);

    if (!vip_is(result->op.class, result->op.provider, result->op.type) || !finds_other_role(result))
        return true;
    if (result->history == RUNNER_FAILURE)
        return false;
    if (vip == NULL || !vip->there)
        return true;
    keep_in_doubt(node, result);
    return false;
}

static void resolve_doubts(struct node *node)
{
    struct vips *vips = node->local->vips;

    for (size_t i = 0; i < vips->n_doubts;) {
        struct doubt doubt = vips->doubts[i];

        if (doubt.until > node->now) {
            i++;
            continue;
        }
        memmove(vips->doubts + i, vips->doubts + i + 1, (--vips->n_doubts - i) * sizeof(*vips->doubts));
        executor_judged(node, &doubt.result);
        operation_result_clear(&doubt.result);
    }
}

/* --- what status shows --- */

static bool has_attribute(const struct node *node, const char *id, const char *name)
{
    return cib_document_attribute(cib_replica_document(node->replica), id, name) != NULL;
}

/* An attribute of this node, if it is not what was said last; now is taken. */
static void publish(const struct node *node, struct hf_buf *update, const char *prefix, const char *resource,
                    char *now, char **said)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", prefix, resource);
    char id[12];

    node_id_text(node->self, id);
    if (now == NULL && *said != NULL && strcmp(*said, unsaid) == 0 && !has_attribute(node, id, name)) {
        free(*said);
        *said = NULL;
    }
    if (now == *said || (now != NULL && *said != NULL && strcmp(now, *said) == 0)) {
        free(now);
        return;
    }
    cib_status_set_attribute(update, id, name, now);
    free(*said);
    *said = now;
}

/* The value of the attribute HISTORY_READY, or NULL. */
static char *readiness(const struct node *node, const struct vip *vip)
{
    if (!vip->there || vip->unfit != NULL || node->now < vip->fit_since + vip->delay_ms)
        return NULL;
    if (vip->ready_at != 0)
        return hf_strdup(HISTORY_RELAPSED);
    return vip->delay_ms == 0 ? NULL : hf_strdup("true");
}

static void time_delay(const struct node *node, struct vip *vip)
{
    const char *delay = parameter_of(node, vip, "preempt_delay");
    int64_t delay_us;

    vip->delay_ms = vip_options_milliseconds(delay);
    if (vip->delay_ms == 0 && hf_duration_us(delay, HF_BARE_SECONDS, &delay_us) && delay_us > 0)
        vip->delay_ms = 1; /* the scheduler waits for any delay above 0 */
    vip->ready_at = vip->fit_since + vip->delay_ms > node->now ? vip->fit_since + vip->delay_ms : 0;
    if (vip->delay_ms == 0 && vip->relapses >= RELAPSES && vip->ailed_at + RELAPSE_MS > node->now &&
        parameter_of(node, vip, "track_check") != NULL)
        vip->ready_at = vip->ailed_at + RELAPSE_MS;
}

static void publish_lines(struct node *node)
{
    struct vips *vips = node->local->vips;
    struct hf_buf update = {0};

    if (!node->local->executor.published || !cib_replica_in_sync(node->replica))
        return;
    for (size_t i = 0; i < vips->n; i++) {
        struct vip *vip = &vips->list[i];
        bool contested = vip->contested_until > node->now;

        publish(node, &update, HISTORY_UNFIT, vip->resource, hf_strdup(vip->unfit), &vip->unfit_said);
        publish(node, &update, HISTORY_READY, vip->resource, readiness(node, vip), &vip->ready_said);
        publish(node, &update, NODE_VIP_ATTRIBUTE, vip->resource,
                vip->line == NULL ? NULL
                                  : hf_asprintf("contested=%s %s", contested ? "yes" : "no", vip->line),
                &vip->line_said);
    }
    node_status_update(node, &update, 0);
}

void vip_publish_again(struct node *node)
{
    for (size_t i = 0; i < node->local->vips->n; i++) {
        struct vip *vip = &node->local->vips->list[i];

        free(vip->line_said);
        free(vip->unfit_said);
        free(vip->ready_said);
        vip->ready_said = hf_strdup(unsaid);
        vip->fit_since = node->now; /* this node may have been out of the cluster */
        vip->line_said = hf_strdup(unsaid);
        vip->unfit_said = hf_strdup(unsaid);
    }
    node->local->vips->look = true;
}

/* --- what VIPs track --- */

void vip_unwatched(struct node *node, const char *resource)
{
    struct vip *vip = vip_find(node, resource);

    if (vip != NULL && vip->there)
        vip->rescore = node->local->vips->look = true;
}

bool vip_is_own_attribute(const char *name)
{
    static const char *const prefixes[] = {NODE_VIP_ATTRIBUTE, NODE_TROUBLE_ATTRIBUTE, HISTORY_UNFIT, HISTORY_PLACED,
                                           HISTORY_READY, FACTS_ATTRIBUTE};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(prefixes); i++)
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    return false;
}

static void put_attributes(struct hf_buf *text, const xmlNode *parent)
{
    CIB_EACH_PAIR (pair, parent, CIB_ATTRIBUTES) {
        const char *name = pair.name;

        /* what the agents set themselves is no news to them */
        if (!vip_is_own_attribute(name) && !hidden_attr_is(name) &&
            strncmp(name, "master-", strlen("master-")) != 0)
            hf_buf_printf(text, "%s=%s\n", name, pair.value);
    }
}

/* Permanent ones, and those that end with the node. */
static char *own_attributes(const struct node *node)
{
    const struct cib_document *document = cib_replica_document(node->replica);
    const xmlNode *nodes = hf_xml_child(cib_document_configuration(document), "nodes");
    struct hf_buf text = {0};
    char id[12];

    put_attributes(&text, hf_xml_child_by_id(nodes, "node", node_id_text(node->self, id)));
    hf_buf_puts(&text, "--\n");
    put_attributes(&text, hf_xml_child(cib_document_node_state(document, id), "transient_attributes"));
    return hf_buf_take(&text);
}

static bool may_track_attributes(const struct node *node, const struct vip *vip)
{
    const struct operation *start = started_with(node, vip->resource);

    return node->local->vips->n <= RUNNER_BACKSTOPS_FEW || start == NULL ||
           operation_param(start, "track_attribute") != NULL || operation_param(start, "track_script") != NULL;
}

/* The agents look at once, and not at their next monitor's time. */
static void attributes_changed(struct node *node)
{
    struct vips *vips = node->local->vips;
    char *now, *before = vips->attributes;

    if (!node->local->executor.attached || !cib_replica_in_sync(node->replica))
        return;
    vips->attributes = now = own_attributes(node);
    if (before != NULL && strcmp(before, now) != 0)
        for (size_t i = 0; i < vips->n; i++)
            if (vips->list[i].there && may_track_attributes(node, &vips->list[i]))
                node_effect_add(node, NODE_HURRY)->resource = hf_strdup(vips->list[i].resource);
    free(before);
}

/* --- time --- */

void vip_applied(struct node *node, bool configuration)
{
    char id[12];
    struct cib_digest state = cib_document_element_digest(
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id)));

    if (configuration || !cib_digest_equal(state, node->local->vips->state))
        node->local->vips->look = true;
    node->local->vips->state = state;
}

void vip_run(struct node *node)
{
    struct vips *vips = node->local->vips;

    for (size_t i = 0; i < vips->n && !vips->look; i++) {
        struct vip *vip = &vips->list[i];

        vips->look = (vip->settle_at != 0 && vip->settle_at <= node->now) ||
                     (vip->ready_at != 0 && vip->ready_at <= node->now) ||
                     (vip->release_at != 0 && vip->release_at <= node->now) ||
                     (vip->rescore && vip->rescore_after <= node->now) ||
                     (vip->contested_until != 0 && vip->contested_until <= node->now);
    }
    if (vips->wait_until != 0 && vips->wait_until <= node->now) {
        node_log(node, LOG_WARNING, "the guard is unreachable; continuing without its VIP state");
        vips->wait_until = 0;
        executor_publish(node);
    }
    resolve_doubts(node);
    vip_order_last_bids(node);
    vips->look = vip_placement_due(node) || vips->look;
    if (!vips->look || node->now < vips->look_at)
        return;
    vips->look_at = vips->n < LOOKED_AT_PER_MS ? 0 : node->now + (int64_t)vips->n / LOOKED_AT_PER_MS;
    for (size_t i = 0; i < vips->n; i++) {
        if (vips->list[i].settle_at <= node->now)
            vips->list[i].settle_at = 0;
        if (vips->list[i].contested_until <= node->now)
            vips->list[i].contested_until = 0;
        time_delay(node, &vips->list[i]);
        rescore(node, &vips->list[i]);
        vip_release_if_overdue(node, &vips->list[i]);
        vip_abstain_if_deleted(node, &vips->list[i]);
        notice_start(node, &vips->list[i]);
    }
    publish_lines(node); /* before the coordinator learns that the guard let a VIP go */
    compare(node);
    if (vips->attached && node->local->executor.published && cib_replica_in_sync(node->replica))
        vip_placement_run(node);
    attributes_changed(node);
}

static void sooner(int64_t *deadline, int64_t at)
{
    if (at != 0 && at < *deadline)
        *deadline = at;
}

int64_t vip_deadline(const struct node *node)
{
    const struct vips *vips = node->local->vips;
    int64_t deadline = vip_placement_deadline(node);
    bool waits = vips->look && vips->look_at != 0;

    sooner(&deadline, vips->wait_until);
    if (waits)
        sooner(&deadline, vips->look_at);
    for (size_t i = 0; i < vips->n && !waits; i++) {
        sooner(&deadline, vips->list[i].settle_at);
        sooner(&deadline, vips->list[i].contested_until);
        sooner(&deadline, vips->list[i].ready_at);
        sooner(&deadline, vips->list[i].release_at);
        if (vips->list[i].rescore)
            sooner(&deadline, vips->list[i].rescore_after);
    }
    for (size_t i = 0; i < vips->n_doubts; i++)
        sooner(&deadline, vips->doubts[i].until);
    return deadline;
}

void vip_init(struct node *node)
{
    node->local->vips = hf_calloc(1, sizeof(*node->local->vips));
}

void vip_free(struct node *node)
{
    struct vips *vips = node->local->vips;

    for (size_t i = 0; i < vips->n; i++) {
        free(vips->list[i].resource);
        free(vips->list[i].line);
        free(vips->list[i].unfit);
        free(vips->list[i].line_said);
        free(vips->list[i].unfit_said);
        free(vips->list[i].ready_said);
    }
    for (size_t i = 0; i < vips->n_doubts; i++)
        operation_result_clear(&vips->doubts[i].result);
    free(vips->list);
    free(vips->doubts);
    free(vips->attributes);
    free(vips);
}
