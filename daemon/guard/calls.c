/* calls.c - offers a VIP when the cluster calls for it while a holdfastd is away.
 *
 * Without holdfastd, a VIP is offered once, or not at all if no other node had an instance (health.c).  If
 * another node becomes ready later, only the lock servers can tell this one.  The coordinator then takes the
 * VIP's call lock (coordinator/vip_calls.c), which this guard watches.
 *
 * A backup without holdfastd cannot report its recovery either.  If the VIP needs nothing from that daemon,
 * the backup's guard takes the call lock itself. */
#include "daemon/guard/private.h"

enum call_part { CALL_NONE, CALL_WATCH, CALL_MAKE };

/* With more VIPs, the additional locks would cost too much memory and time. */
bool calls_are_possible(const struct guard *guard)
{
    return guard->lease != NULL && guard->vips.count <= VIP_CALLS_MAX;
}

/* A backup may take the VIP after it has lost its daemon, so nobody could tell it to heed the call. */
static bool calls_concern(const struct vip *vip)
{
    return (vip->told_flags & VIP_HEEDS_CALL) ||
           ((vip->told_flags & VIP_NEEDS_DAEMON) && family_any_master(vip->group));
}

static enum call_part calls_part(const struct guard *guard, const struct vip *vip)
{
    const struct group *group = vip->group;
    bool is_alone = health_misses_daemon(guard, guard->now);

    if (!calls_concern(vip) || group->right != VRRP_RIGHT_LOCK || !calls_are_possible(guard) ||
        guard->retiring)
        return CALL_NONE;
    if (!(vip->told_flags & VIP_STAYS_IF_SOUND))
        return is_alone ? CALL_WATCH : CALL_NONE;
    if (!group_is_sound(group))
        return family_any_master(group) || group->served_unsound ? CALL_WATCH : CALL_NONE;
    return is_alone && !family_any_master(group) && vip->given_priority > 0 ? CALL_MAKE : CALL_NONE;
}

static bool calls_is_own(const struct lock *lock)
{
    return lock != NULL && lock->wanted && !lock->ordered;
}

/* An absent daemon may have ordered the lock as the coordinator. */
static void calls_want(struct guard *guard, const char *name, unsigned rank)
{
    struct lock *lock = locks_use(guard, name);

    lock->ordered = false;
    lock->want.rank = rank;
    locks_want(guard, lock);
    guard->has_calls = true;
}

static void calls_heed(struct vip *vip, const struct lock *lock)
{
    if (lock->taken && !vip->health.is_called && family_any_master(vip->group)) {
        vip->told_flags |= (vip->told_flags & VIP_STAYS_IF_SOUND) ? 0 : VIP_NEEDS_DAEMON;
        vip->group->owes_offer = true;
    }
    vip->health.is_called = lock->taken;
}

/* A lock that this guard has taken must be released before it can be watched. */
static void calls_check(struct guard *guard, struct vip *vip, enum call_part part)
{
    unsigned rank = part == CALL_MAKE ? 0 : LEASE_RANK_WATCH;
    char name[GUARD_NAME_MAX + 1];
    struct lock *lock;

    vip_call_lock(name, vip->config.id);
    lock = sorted_find(&guard->locks, name);
    if (calls_is_own(lock) && part == CALL_WATCH && lock->want.rank == rank) {
        calls_heed(vip, lock);
        return;
    }
    vip->health.is_called = false;
    if (calls_is_own(lock)) {
        if (part == CALL_NONE || lock->want.rank != rank)
            locks_unwant(guard, lock);
    } else if (part != CALL_NONE && guard->locks.count < GUARD_LOCKS_MAX &&
               (lock == NULL || !lock->ordered || health_misses_daemon(guard, guard->now))) {
        calls_want(guard, name, rank);
    }
}

/* This also covers the VIPs that have been removed. */
static void calls_end(struct guard *guard)
{
    for (size_t i = 0; i < guard->locks.count; i++) {
        struct lock *lock = guard->locks.items[i];

        if (vip_is_call_lock(lock->want.lock) && calls_is_own(lock))
            locks_unwant(guard, lock);
    }
    guard->has_calls = false;
}

void calls_check_all(struct guard *guard)
{
    bool has_part = false;

    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];
        enum call_part part = calls_part(guard, vip);

        if (part != CALL_NONE || guard->has_calls)
            calls_check(guard, vip, part);
        has_part |= part != CALL_NONE;
    }
    if (guard->has_calls && !has_part)
        calls_end(guard);
}
