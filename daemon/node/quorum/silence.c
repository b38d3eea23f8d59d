/* silence.c - notices that corosync has stopped delivering.
 *
 * A corosync that hangs, or that cannot form a ring, reports nothing.  Its last view says that this node has
 * quorum, while the other nodes exclude it and take over its resources.  A node therefore leaves the group if
 * it has sent a message and then receives nothing for longer than a membership change can take.  It continues
 * as a group of one without quorum, as it does when corosync dies.  Only a message ends the silence: behind a
 * broken link, corosync reports one new ring after another, and none of them carries anything.
 *
 * That is too late for the lock `cluster'.  The other nodes form their new ring earlier, and would stop
 * everything for lack of the lock.  During a silence, the node therefore also pings its corosync.  One that
 * is forming a ring answers at once.  Otherwise the node leaves the lock to the others, which by itself stops
 * no resource.
 *
 * At the relaxed pace (pace.c), messages are too rare for that.  The holder of the lock then also pings its
 * corosync between them.
 *
 * Packet loss on one node can keep every corosync from forming a ring.  No takeover depends on when a node
 * with a claim leaves, so such a node waits longer for a corosync that answers.  It stops waiting as soon as
 * it knows that it is excluded, because the other nodes then wait for its lease. */
#include "daemon/node/quorum/private.h"

enum {
    IDLE_MIN_MS = 1250, /* the members of a small group send a message every second anyway */
    IDLE_RELAXED_MS = CIB_RELAXED_MS + 250, /* or less often; see pace.c */
    MARGIN_MIN_MS = 1000,                   /* for a busy machine */
    SECOND_LOOK_MS = 100,
    PING_AFTER_MS = 500,
    DELAYED_MS = 250,
    HELD_UP_MS = 1000,
    PATIENCE_MS = 60000,                     /* before the serving node of a pair offers the lock */
    PING_IDLE_MS = CIB_RELAXED_MS / 2 + 100, /* once between two messages */
};

static int64_t silence_scaled(const struct node *node, int64_t least_ms)
{
    return node->notice_ms / 4 > least_ms ? node->notice_ms / 4 : least_ms;
}

/* The limit of half of notice_ms keeps the delay in proportion if the token timeout is short. */
int64_t silence_relaxed_ms(const struct node *node)
{
    int64_t usual_ms = silence_scaled(node, IDLE_MIN_MS);
    int64_t relaxed_ms = node->notice_ms / 2 < IDLE_RELAXED_MS ? node->notice_ms / 2 : IDLE_RELAXED_MS;

    return relaxed_ms > usual_ms ? relaxed_ms : usual_ms;
}

static int64_t silence_idle_ms(const struct node *node)
{
    return cib_replica_is_relaxed(node->replica) ? silence_relaxed_ms(node)
                                                 : silence_scaled(node, IDLE_MIN_MS);
}

/* A healthy node receives nothing for drain_notice_ms() when another one fails, so the limit must be longer.
 * The excess fits into the time that the other nodes need to detect the hang, because only then do they start
 * to count drain_reaction_ms(). */
static int64_t silence_limit_ms(const struct node *node)
{
    return drain_notice_ms(node) + silence_scaled(node, MARGIN_MIN_MS);
}

static bool silence_is_unanswered(const struct node *node)
{
    return node->quorum->silence.ping == PING_UNANSWERED;
}

static bool silence_is_waiting(const struct silence *silence)
{
    return silence->state == SILENCE_AWAITING || silence->state == SILENCE_OVERDUE;
}

/* The wait counts from the message, which is late if this daemon was paused. */
static int64_t silence_stale_at(const struct node *node)
{
    const struct silence *silence = &node->quorum->silence;
    int64_t expected = silence->since + silence_idle_ms(node);

    return (silence->sent_at > expected ? silence->sent_at : expected) + node->notice_ms;
}

bool silence_is_stale(const struct node *node)
{
    return silence_is_waiting(&node->quorum->silence) && node->now > silence_stale_at(node);
}

bool silence_is_long(const struct node *node)
{
    return silence_is_stale(node) && node->now >= node->quorum->silence.since + PATIENCE_MS;
}

bool silence_is_delayed(const struct node *node)
{
    const struct silence *silence = &node->quorum->silence;

    return silence_is_waiting(silence) && node->now > silence->sent_at + DELAYED_MS;
}

bool silence_is_held_up(const struct node *node)
{
    return silence_is_delayed(node) && node->now > node->quorum->silence.sent_at + HELD_UP_MS;
}

/* Whether corosync's last ring cannot have quorum, whoever holds the lock. */
static bool silence_is_in_minority(const struct node *node)
{
    return !node->corosync_quorate && !node->lock_votes && serve_alone_member(node) == 0;
}

bool silence_is_hang(const struct node *node)
{
    return silence_is_unanswered(node) && node->quorum->lock.alone == NODE_NOT_ALONE;
}

bool node_misses_others(const struct node *node)
{
    return node->n_members < node->n_names || !cib_replica_in_sync(node->replica) ||
           silence_is_delayed(node) || silence_is_stale(node);
}

void silence_describe(const struct node *node, struct hf_buf *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ids = {0};

    if (silence_is_unanswered(node))
        hf_buf_puts(text, " corosync-hung=\"true\"");
    else if (silence_is_stale(node))
        hf_buf_puts(text, " stale=\"true\"");
    if (silence_is_in_minority(node))
        hf_buf_puts(text, " minority=\"true\"");
    if (blank_is_waiting(node))
        hf_buf_puts(text, " blank=\"true\"");
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id != node->self && !node_is_heard(node, node->names[i].id))
            hf_buf_printf(&ids, "%s%" PRIu32, ids.length > 0 ? " " : "", node->names[i].id);
    if (ids.length > 0)
        hf_buf_printf(text, " unreachable=\"%s\"", hf_buf_text(&ids));
}

/* A ping that is due earlier, or has been sent, is left as it is. */
static void silence_plan_ping(struct node *node, int64_t ms)
{
    struct silence *silence = &node->quorum->silence;

    if (silence->ping == PING_NONE || (silence->ping == PING_PLANNED && silence->ping_due > node->now + ms)) {
        silence->ping = PING_PLANNED;
        silence->ping_due = node->now + ms;
    }
}

void silence_pinged(struct node *node)
{
    struct silence *silence = &node->quorum->silence;
    bool was_hang = silence_is_hang(node);

    silence->ping = PING_NONE;
    if (silence->state == SILENCE_IDLE && node->quorum->lock.owned && cib_replica_is_relaxed(node->replica))
        silence_plan_ping(node, PING_IDLE_MS);
    if (was_hang)
        quorum_view(node);
}

void silence_broken(struct node *node)
{
    struct silence *silence = &node->quorum->silence;

    silence->state = SILENCE_IDLE;
    silence->since = node->now;
    silence->due = node->now + silence_idle_ms(node);
    silence_pinged(node);
}

/* A ring that works delivers the waiting messages at once, so the margin is enough for it. */
void silence_ring(struct node *node)
{
    struct silence *silence = &node->quorum->silence;
    int64_t due = node->now + silence_scaled(node, MARGIN_MIN_MS);

    if (!silence_is_waiting(silence)) {
        silence_broken(node);
        return;
    }
    silence->ring_due = due;
    if (silence->due < due)
        silence->due = due;
    silence_pinged(node);
    silence_plan_ping(node, PING_AFTER_MS);
}

static bool silence_is_pinging(const struct silence *silence)
{
    return silence->ping == PING_PLANNED || silence->ping == PING_SENT;
}

static void silence_ping(struct node *node)
{
    struct silence *silence = &node->quorum->silence;

    if (silence->ping == PING_PLANNED) {
        silence->ping = PING_SENT;
        silence->ping_due = node->now + silence_scaled(node, MARGIN_MIN_MS);
        node_effect_add(node, NODE_PING);
        return;
    }
    silence->ping = PING_UNANSWERED;
    if (silence_is_hang(node) && node->quorum->lock.owned)
        node_log(node, LOG_WARNING, "giving up the lock 'cluster': corosync does not respond");
    quorum_view(node);
}

static bool silence_step_sends(const struct node *node)
{
    for (size_t i = 0; i < node->n_effects; i++)
        if (node->effects[i].type == NODE_SEND)
            return true;
    return false;
}

/* A node gains nothing by stopping while no other can take over.  That is so until another partition keeps
 * the lock that it is offered (yield.c). */
static bool silence_is_tolerable(const struct node *node)
{
    uint32_t term;

    return node->quorum->pause_ms != 0 && !silence_is_unanswered(node) &&
           (quorum_now(node, &term) == CIB_QUORUM_YES || quorum_grace(node) != INT64_MAX);
}

/* Only a node in a ring that delivers keeps the lock `cluster' (yield.c).  The exception is the holder that
 * the view shows in a pair, which may keep it until the silence is long. */
static bool silence_is_view_holder(const struct node *node)
{
    const struct lock_holder *known = quorum_holder(node, node->quorum->decider);

    return node->n_names <= 2 && known != NULL && known->owned;
}

/* When a node with a claim knows that the others continue without it, or INT64_MAX. */
static int64_t silence_excluded_at(const struct node *node)
{
    const struct quorum *quorum = node->quorum;
    int64_t at = silence_stale_at(node);

    if (quorum->pause_ms == 0 || !silence_is_waiting(&quorum->silence) ||
        quorum->lock.alone != NODE_NOT_ALONE)
        return INT64_MAX;
    if (!silence_is_in_minority(node)) {
        if (quorum->decider == 0 || quorum->decider == node->self)
            return INT64_MAX;
        if (silence_is_view_holder(node))
            at = quorum->silence.since + PATIENCE_MS;
        /* A holder in the same silence may notice it later than this node. */
        at = (quorum->decider_since > at ? quorum->decider_since : at) + silence_idle_ms(node) +
             silence_scaled(node, MARGIN_MIN_MS);
    }
    return at > quorum->silence.ring_due ? at : quorum->silence.ring_due;
}

static void silence_leave(struct node *node)
{
    node_log(node, LOG_ERR, "corosync has delivered nothing for %" PRId64 " ms: leaving the group",
             node->now - node->quorum->silence.since);
    node_effect_add(node, NODE_LEAVE_GROUP);
}

void silence_settle(struct node *node)
{
    struct silence *silence = &node->quorum->silence;
    bool is_due = silence->due <= node->now;
    bool is_excluded = silence_excluded_at(node) <= node->now;

    if (silence_is_pinging(silence) && silence->ping_due <= node->now)
        silence_ping(node);
    switch (silence->state) {
    case SILENCE_NO_GROUP:
        break;
    case SILENCE_IDLE:
        if (is_due)
            quorum_say(node); /* Any message will do, and every version understands this one. */
        if (is_due || silence_step_sends(node)) {
            silence->state = SILENCE_AWAITING;
            silence->sent_at = node->now;
            silence->due = node->now + silence_limit_ms(node);
            silence_plan_ping(node, PING_AFTER_MS);
        }
        break;
    case SILENCE_AWAITING:
        if (is_due ||
            is_excluded) { /* If this daemon was paused, the message may be waiting in its socket. */
            silence->state = SILENCE_OVERDUE;
            silence->due = node->now + SECOND_LOOK_MS;
        }
        break;
    case SILENCE_OVERDUE:
        if (is_due && !is_excluded && silence_is_tolerable(node)) {
            silence->due = node->now + SECOND_LOOK_MS;
            silence_plan_ping(node, PING_AFTER_MS);
        } else if (is_due && !is_excluded && node->now < silence->sent_at + silence_limit_ms(node)) {
            silence->state = SILENCE_AWAITING;
            silence->due = silence->sent_at + silence_limit_ms(node);
        } else if (is_due) {
            silence->state = SILENCE_NO_GROUP;
            silence_leave(node);
        }
        break;
    }
}

int64_t silence_deadline(const struct node *node)
{
    const struct silence *silence = &node->quorum->silence;
    int64_t due = silence->due;

    if (silence->state == SILENCE_NO_GROUP)
        return INT64_MAX;
    if (silence->state == SILENCE_AWAITING) {
        int64_t next = silence_is_stale(node) ? silence_excluded_at(node) : silence_stale_at(node) + 1;

        due = next < due ? next : due;
    }
    return silence_is_pinging(silence) && silence->ping_due < due ? silence->ping_due : due;
}
