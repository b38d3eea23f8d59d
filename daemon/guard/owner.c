/* owner.c - handles holdfastd's orders (locks, priorities, quorum, hints, heartbeats) and its absence. */
#include "daemon/guard/private.h"

enum {
    ABSENCE_MS = 10000,
    LATE_BEAT_MS = 1000,
    PRIORITIES_MS = 5, /* how long the priorities of a large group are batched */
};

/* --- locks --- */

static void owner_want(struct guard *guard, const struct guard_want *want, char refusal[TEXT_SIZE])
{
    struct lock *lock = sorted_find(&guard->locks, want->lock);

    if (lock == NULL && guard->locks.count >= GUARD_LOCKS_MAX) {
        snprintf(refusal, TEXT_SIZE, "lock %s: the guard supports at most %d locks", want->lock,
                 GUARD_LOCKS_MAX);
    } else if (guard->retiring) {
        snprintf(refusal, TEXT_SIZE, "lock %s: the guard is shutting down", want->lock);
    } else if (guard->lease == NULL) {
        snprintf(refusal, TEXT_SIZE, "lock %s: no lock servers are configured in guard.conf", want->lock);
    } else if (lock != NULL && lock->group != NULL) {
        snprintf(refusal, TEXT_SIZE, "lock %s belongs to a VIP", want->lock);
    } else if (lock != NULL && lock->is_own) {
        snprintf(refusal, TEXT_SIZE, "lock %s is this node's own", want->lock);
    } else {
        lock = locks_use(guard, want->lock);
        lock->want = *want;
        lock->ordered = guard->unsaved = true;
        lock->interrupted = false;
        locks_want(guard, lock);
    }
}

static void owner_unwant(struct guard *guard, const char *name)
{
    struct lock *lock = sorted_find(&guard->locks, name);

    if (lock == NULL || !lock->ordered)
        return;
    lock->ordered = false;
    guard->unsaved = true;
    locks_unwant(guard, lock);
}

static void owner_revoke(struct guard *guard, const struct guard_revoke *order)
{
    if (guard->lease == NULL)
        return;
    update_log(guard, LOG_NOTICE, "%s was fenced: revoking its locks", order->node);
    locks_step(guard, (struct lease_event){.type = LEASE_REVOKE, .node = order->node, .boot = order->boot});
}

/* These flags matter while holdfastd is away, when it cannot repeat them for a new guard. */
static unsigned owner_lasting_flags(unsigned flags)
{
    return flags & (VIP_NEEDS_DAEMON | VIP_TAKES_LOCKS | VIP_HEEDS_CALL | VIP_STAYS_IF_SOUND);
}

void owner_put_flags(const struct vip *vip, struct hf_buf *file)
{
    struct vip_priority order = {.flags = owner_lasting_flags(vip->told_flags)};

    if (order.flags == 0)
        return;
    COPY_TEXT(order.id, vip->config.id);
    orders_put_priority(file, &order);
}

void owner_inherit(struct guard *guard, const struct orders *orders)
{
    for (size_t i = 0; i < orders->priority_count; i++) {
        struct vip *vip = sorted_find(&guard->vips, orders->priorities[i].id);

        if (vip != NULL)
            vip->told_flags = owner_lasting_flags(orders->priorities[i].flags);
    }
    for (size_t i = 0; i < orders->want_count; i++) {
        char refusal[TEXT_SIZE];

        owner_want(guard, &orders->wants[i], refusal);
        /* The lock may have been lost while no guard ran, and holdfastd must acknowledge that.  The current
         * time exceeds every loss count reported in this boot. */
        if (locks_need_drain(guard, &orders->wants[i]))
            guard->losses = (uint64_t)guard->now;
    }
    guard->alive = orders->alive;
    guard->alive.obeyed = UINT64_MAX; /* until the next heartbeat, due within limit_ms */
    guard->alive_at = guard->attended_at = guard->unattended_since = guard->now;
}

/* --- absence --- */

/* When holdfastd disconnected, or when its heartbeat expires.  The result may be in the future, or NEVER. */
static int64_t owner_absent_since(const struct guard *guard)
{
    if (guard->unattended_since != NEVER || guard->alive.limit_ms == 0)
        return guard->unattended_since;
    return guard->alive_at + guard->alive.limit_ms * MS;
}

/* If corosync hangs as well, the other nodes exclude this one after a few seconds, and stop everything unless
 * they have the lock `cluster' by then.  With node leases, it is safe to release that lock early.  An
 * occupied node keeps it for a daemon that is restarting, which would otherwise stop the resources. */
static bool owner_has_missed_a_beat(const struct guard *guard)
{
    const struct node_lease_order *order = &guard->own.state.order;
    int64_t ms = guard->alive.limit_ms / GUARD_BEATS_IN_LIMIT + LATE_BEAT_MS;

    if (order->occupied && guard->unattended_since != NEVER)
        return false;
    return order->wanted && guard->alive.limit_ms != 0 &&
           guard->now - guard->alive_at >= (ms > order->pause_ms ? ms : order->pause_ms) * MS;
}

/* The services of such a VIP reach no client here, and its new owner can start them once it has their locks.
 */
static bool owner_has_lost_a_vip(const struct guard *guard)
{
    for (size_t i = 0; i < guard->vips.count; i++) {
        const struct vip *vip = guard->vips.items[i];

        if ((vip->told_flags & VIP_NEEDS_DAEMON) && (vip->told_flags & VIP_TAKES_LOCKS) &&
            vip->group->lock != NULL && vip->group->lock->taken)
            return true;
    }
    return false;
}

/* A lock without a drain time or a running resource only permits decisions.  None are made while holdfastd is
 * absent, so release it.  That includes the lock of a resource for which the node only stands by. */
void owner_check_absence(struct guard *guard)
{
    bool is_deserted = guard->now - ABSENCE_MS * MS >= owner_absent_since(guard);
    bool frees_services = is_deserted && owner_has_lost_a_vip(guard);

    if (is_deserted)
        guard->own.is_deserted = true;
    else if (!owner_has_missed_a_beat(guard))
        return;
    for (size_t i = 0; i < guard->locks.count; i++) {
        struct lock *lock = guard->locks.items[i];
        bool is_needed = locks_need_drain(guard, &lock->want) || locks_covers_resource(lock) ||
                         (!is_deserted && locks_is_of_resource(lock) && lock->want.drain_ms != 0);

        if (!lock->ordered || !lock->wanted || (is_needed && !(frees_services && locks_is_of_resource(lock))))
            continue;
        update_log(guard, LOG_WARNING, "lock %s is left to other nodes: holdfastd has not responded",
                   lock->want.lock);
        locks_unwant(guard, lock);
    }
}

static void owner_returns(struct guard *guard)
{
    guard->own.is_deserted = false;
    guard->attended_at = guard->now;
    for (size_t i = 0; i < guard->locks.count && !guard->retiring; i++) {
        struct lock *lock = guard->locks.items[i];

        if (lock->ordered && !lock->wanted)
            locks_want(guard, lock);
    }
}

void owner_present(struct guard *guard, bool present)
{
    guard->unattended_since = present ? NEVER : guard->now;
    if (present)
        owner_returns(guard);
}

static void owner_alive(struct guard *guard, const struct guard_alive *alive)
{
    if (alive->needed != guard->alive.needed || alive->limit_ms != guard->alive.limit_ms)
        guard->unsaved = true;
    guard->alive = *alive;
    guard->alive_at = guard->now;
    owner_returns(guard);
}

/* --- VIPs --- */

static void owner_priority(struct guard *guard, const struct vip_priority *order)
{
    struct vip *vip = sorted_find(&guard->vips, order->id);

    if (vip == NULL)
        return;
    /* A candidate would take the address before it knows whether the answer came from a cluster node. */
    if (vip->given_priority == 0 && order->priority > 0 && !health_has_answer(guard, vip))
        role_step(guard, vip, ROLE_ON_ADMITTED);
    if (vip->given_priority != order->priority || owner_lasting_flags(vip->told_flags ^ order->flags) != 0)
        guard->unsaved = true;
    vip->given_priority = order->priority;
    vip->rank = order->rank;
    vip->told_flags = order->flags;
    if ((order->flags & VIP_RELEASE) && vip->role != ROLE_STOPPING)
        agents_demote(guard, vip->group, "");
    health_check(guard, vip);
    /* Priorities arrive in a burst for all VIPs, and settling the group scans all of them. */
    if (guard->vips.count > VIPS_FEW && vip->group->vips->next != NULL)
        agenda_postpone(guard, vip->group, guard->now + PRIORITIES_MS * MS);
}

static void owner_quorum(struct guard *guard, const struct guard_quorum *quorum)
{
    if (quorum->notice_ms != guard->right.notice_ms) {
        guard->right.notice_ms = quorum->notice_ms;
        update_tell(guard, NULL, GUARD_RIGHT, &guard->right, sizeof(guard->right));
    }
    group_set_quorum(guard, quorum->quorate ? NEVER : 0);
}

/* Bidding for a lock is always safe.  Without a lock, only a fenced node is known to be silent. */
static void owner_hint(struct guard *guard, const struct guard_hint *hint)
{
    for (size_t i = 0; i < guard->groups.count; i++) {
        struct group *group = guard->groups.items[i];

        if (group->right == VRRP_RIGHT_LOCK || hint->fenced)
            family_step(guard, group, NULL, (struct vrrp_event){.type = VRRP_URGE});
    }
}

void owner_order(struct guard *guard, const struct guard_event *event)
{
    const struct guard_frame *frame = event->frame;
    char refusal[TEXT_SIZE] = "";

    switch (frame->type) {
    case GUARD_WANT:
        owner_want(guard, &frame->want, refusal);
        break;
    case GUARD_UNWANT:
        owner_unwant(guard, frame->want.lock);
        break;
    case GUARD_ALIVE:
        owner_alive(guard, &frame->alive);
        break;
    case GUARD_VIP_PRIORITY:
        owner_priority(guard, &frame->vip_priority);
        break;
    case GUARD_QUORUM:
        owner_quorum(guard, &frame->quorum);
        break;
    case GUARD_REVOKE:
        owner_revoke(guard, &frame->revoke);
        break;
    case GUARD_SERVE_ALONE:
        alone_order(guard, &frame->alone);
        break;
    case GUARD_SET_NODE_LEASE:
        node_lease_order(guard, &frame->node_order);
        break;
    case GUARD_HINT:
        owner_hint(guard, &frame->hint);
        break;
    default:
        snprintf(refusal, sizeof(refusal), "a frame of type %u is not an order", (unsigned)frame->type);
        break;
    }
    if (refusal[0] == '\0')
        return;
    update_log(guard, LOG_WARNING, "%s", refusal);
    update_tell(guard, &event->client, GUARD_REFUSED, refusal, sizeof(refusal));
}
