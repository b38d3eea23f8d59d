/* watchdog.c - tells the guard when the watchdog is needed, and tells the other nodes when it is armed.
 *
 * The other nodes may regard a lost node that claims a watchdog as fenced, and those of version 0.3.0 or
 * older shorten their wait for it.  The claim therefore rests on the guard's reports, not on guard.conf.  It
 * means: whatever must not outlive this node's quorum runs under an armed watchdog.  A start waits until that
 * is so (witness.c), and the claim is withdrawn whenever it is not.
 *
 * Claims are not on disk, and nodes that have forgotten one assume that it was made (selffence.c).  A node
 * that would not be reset therefore also parks its resources. */
#include "daemon/node/local/private.h"

#include "lib/error_hint.h"
#include "proto/attributes.h"

enum { NO_WATCHDOG = -1, NOT_ARMED = 0 }; /* claims other than a time in ms */
enum { RELEASE_MS = 1000, JOINING_MS = SELFFENCE_LEASED_STOP_MS / 2 };

struct watchdog_claim {
    struct node_watchdog reported; /* without its fault */
    bool is_broken;                /* the last attempt to arm it has failed */
    bool is_inherited;             /* it was armed for an earlier daemon, and has been needed since */
    bool was_quorate;              /* since this daemon began */
    int64_t stale_until; /* ms: the guard was told to disarm it, and its answer is awaited until then */
    int64_t join_by;     /* ms: see watchdog_allows_joining() */
    int64_t stop_by;     /* ms: see watchdog_time_stops(); 0 while this node has quorum */
    int64_t published;   /* the last claim that was sent */
};

struct watchdog_claim *watchdog_claim_new(void)
{
    return hf_calloc(1, sizeof(struct watchdog_claim));
}

static void watchdog_report_fault(struct node *node, const char *fault)
{
    static const char hint[] = "\nhint: run 'holdfast watchdog on'";
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("the watchdog does not protect this node: %s%s", fault,
                             hf_hint_of(fault) == NULL ? hint : "");

    problems_take(node, "watchdog", text);
}

void watchdog_news(struct node *node, const struct node_watchdog *news)
{
    struct watchdog_claim *claim = node->local->watchdog;

    if (news->state == NODE_WATCHDOG_MISSING)
        watchdog_report_fault(node, news->fault);
    else if (claim->reported.state == NODE_WATCHDOG_MISSING)
        problems_take(node, "watchdog", NULL);
    if (claim->reported.state == NODE_WATCHDOG_UNKNOWN) {
        claim->is_inherited = news->is_on_duty;
        claim->join_by = node->now + JOINING_MS;
    }
    if (news->state != NODE_WATCHDOG_IDLE) /* an idle guard does not try the device */
        claim->is_broken = news->state == NODE_WATCHDOG_MISSING;
    claim->stale_until = 0;
    claim->reported = *news;
    claim->reported.fault = NULL;
}

/* --- what needs the watchdog --- */

static bool watchdog_fences(const struct node *node)
{
    return node->local->watchdog->reported.state != NODE_WATCHDOG_NONE && selffence_is_relied_on(node);
}

/* Whether a watchdog is what ends this node's resources after a partition. */
static bool watchdog_applies(const struct node *node)
{
    if (!quorum_own_lock(node)->configured || node->excused ||
        (node->farewell && parking_has(node, HISTORY_PARKED_ALL)))
        return false;
    return node_fencing_enabled(node) ? watchdog_fences(node) : !node->cached.ignores_quorum;
}

/* A node that the others regard as fenced must not even keep a clone that may run everywhere. */
static bool watchdog_covers(const struct node *node, struct operation op)
{
    if (strcmp(op.class, "stonith") == 0 || vip_is(op.class, op.provider, op.type))
        return false;
    leases_classify(&op);
    return !op.everywhere || node_fencing_enabled(node);
}

/* If the agent runner has restarted with the daemon, only the start records know what runs.  They also
 * survive a reboot, so they count only if the watchdog was already armed. */
static bool watchdog_is_needed(const struct node *node)
{
    if (own_lease_governs(node))
        return own_lease_runs_exclusive(node) || leases_any_overdue(node);
    return leases_count_active(node, node_fencing_enabled(node)) > 0 ||
           (node->local->watchdog->is_inherited && started_any_such(node, watchdog_covers));
}

static bool watchdog_lacks_quorum(const struct node *node)
{
    uint32_t term;

    return quorum_now(node, &term) != CIB_QUORUM_YES && quorum_grace(node) == INT64_MAX;
}

/* A node that loses quorum but keeps its lease is reset only if a stop fails or takes too long. */
static void watchdog_time_stops(struct node *node)
{
    struct watchdog_claim *claim = node->local->watchdog;

    if (!watchdog_lacks_quorum(node))
        claim->stop_by = 0;
    else if (claim->stop_by == 0)
        claim->stop_by = node->now + own_lease_time_to_stop_ms(node);
}

static bool watchdog_allows_stops(const struct node *node)
{
    return node->now < node->local->watchdog->stop_by && own_lease_time_to_stop_ms(node) > 0 &&
           !own_lease_cannot_stop(node);
}

/* If another node fails during a restart, the first view takes longer than the guard waits for a heartbeat.
 */
static bool watchdog_allows_joining(const struct node *node)
{
    const struct watchdog_claim *claim = node->local->watchdog;

    return (!claim->was_quorate || !leases_are_surveyed(node)) && node->now < claim->join_by &&
           own_lease_is_inherited(node);
}

struct node_duty node_duty(const struct node *node)
{
    const struct watchdog_claim *claim = node->local->watchdog;
    struct node_duty duty = {.known =
                                 leases_are_surveyed(node) && claim->reported.state != NODE_WATCHDOG_UNKNOWN};

    if (selffence_is_ordered(node))
        return (struct node_duty){.known = true, .needed = true, .late = true};
    if (watchdog_allows_joining(node))
        return (struct node_duty){.known = true, .needed = true, .late = leases_any_overdue(node)};
    if (!duty.known || !watchdog_applies(node))
        return duty;
    if (!watchdog_is_needed(node)) {
        duty.needed = witness_holds_any(node) || leases_any_waiting(node); /* it is armed before a start */
        return duty;
    }
    /* A machine that boots without quorum is not reset.  Without the node lease, a restarted daemon sends no
     * heartbeat until it has quorum, so the guard keeps to the previous daemon's deadline. */
    if (!claim->was_quorate && !watchdog_fences(node))
        return (struct node_duty){.known = !claim->is_inherited};
    duty.needed = true;
    duty.late = leases_any_overdue(node) || (watchdog_lacks_quorum(node) && !watchdog_allows_stops(node));
    return duty;
}

/* --- the claim --- */

static int64_t watchdog_claimed_ms(const struct node *node)
{
    const struct watchdog_claim *claim = node->local->watchdog;
    const struct node_watchdog *reported = &claim->reported;

    if (reported->state == NODE_WATCHDOG_NONE || reported->state == NODE_WATCHDOG_UNKNOWN || claim->is_broken)
        return NO_WATCHDOG;
    if (!watchdog_applies(node) || (reported->state != NODE_WATCHDOG_ARMED && watchdog_is_needed(node)))
        return NOT_ARMED;
    return reported->reset_ms;
}

void watchdog_describe(struct node *node, xmlNode *state)
{
    struct watchdog_claim *claim = node->local->watchdog;

    claim->published = watchdog_claimed_ms(node);
    if (claim->published != NO_WATCHDOG)
        hf_xml_setf(state, NODE_WATCHDOG, "%" PRId64, claim->published);
}

/* Under the node lease, a start waits for the guard's answer to a numbered order anyway. */
static bool watchdog_is_being_released(const struct node *node)
{
    struct node_duty duty;

    if (!node->local->watchdog->reported.is_on_duty || own_lease_governs(node))
        return false;
    duty = node_duty(node);
    return duty.known && !duty.needed;
}

void watchdog_settle(struct node *node)
{
    struct watchdog_claim *claim = node->local->watchdog;
    int64_t ms = watchdog_claimed_ms(node);
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_buf update = {0};
    uint32_t term;
    char id[12];

    claim->was_quorate = claim->was_quorate || quorum_now(node, &term) == CIB_QUORUM_YES;
    claim->is_inherited = claim->is_inherited && (!leases_are_surveyed(node) || watchdog_is_needed(node));
    watchdog_time_stops(node);
    if (watchdog_is_being_released(node))
        claim->stale_until = node->now + RELEASE_MS;
    if (ms == claim->published || !executor_is_published(node) || node->farewell)
        return;
    claim->published = ms;
    if (ms != NO_WATCHDOG)
        text = hf_asprintf("%" PRId64, ms);
    cib_status_set_node(&update, node_id_text(node->self, id), NODE_WATCHDOG, text);
    node_status_update(node, &update, 0);
}

/* --- parking --- */

static bool watchdog_is_claimed_by_any(const struct node *node)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (hf_xml_get(node_cib_state(node, node->names[i].id), NODE_WATCHDOG) != NULL)
            return true;
    return false;
}

bool watchdog_needs_parking(const struct node *node)
{
    const struct watchdog_claim *claim = node->local->watchdog;
    bool is_parked;

    if (!own_lease_is_supported(node) || !quorum_own_lock(node)->configured || !selffence_is_relied_on(node))
        return false;
    /* The watchdog is not armed for a unit that someone else has started. */
    if (units_any_left_running(node))
        return true;
    if (!started_any(node) && !witness_holds_any(node) && !leases_any_waiting(node))
        return false;
    is_parked = parking_record_of(node, node->self) != NULL;
    if (claim->reported.state == NODE_WATCHDOG_NONE)
        return is_parked || watchdog_is_claimed_by_any(node);
    return node->dismissed || claim->is_broken || (is_parked && claim->reported.state != NODE_WATCHDOG_ARMED);
}

/* --- starts --- */

static bool watchdog_is_expected(const struct node *node)
{
    return node->local->watchdog->reported.state != NODE_WATCHDOG_NONE && watchdog_applies(node);
}

bool watchdog_is_ready(const struct node *node)
{
    const struct node_watchdog *reported = &node->local->watchdog->reported;
    int64_t in_cib = NO_WATCHDOG;
    uint32_t term;

    if (!watchdog_is_expected(node))
        return true;
    /* Arming it now would put the reset later than the other nodes expect. */
    if (watchdog_fences(node) && quorum_now(node, &term) != CIB_QUORUM_YES)
        return false;
    if (watchdog_needs_parking(node) && !parking_has(node, HISTORY_PARKED_ALL))
        return false;
    hf_parse_int64(hf_xml_get(node_cib_state(node, node->self), NODE_WATCHDOG), &in_cib);
    return reported->is_current && node->local->watchdog->stale_until <= node->now &&
           in_cib == watchdog_claimed_ms(node) &&
           (reported->state == NODE_WATCHDOG_ARMED || reported->state == NODE_WATCHDOG_MISSING);
}

bool watchdog_delays(const struct node *node, const struct operation *action)
{
    static const char *const tasks[] = {"start", "migrate_from", "promote"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(tasks); i++)
        if (strcmp(action->task, tasks[i]) == 0 || operation_is_reservation(action))
            return watchdog_is_expected(node) && watchdog_covers(node, *action) &&
                   !(watchdog_is_needed(node) && watchdog_is_ready(node));
    return false;
}
