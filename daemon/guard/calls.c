/* calls.c - offers a VIP when the cluster calls for it while holdfastd is away.
 *
 * Without holdfastd, a VIP is offered once, or not at all if no other node had an instance (health.c).  If
 * another node becomes ready later, only the lock servers can tell this one.  The coordinator then takes the
 * VIP's call lock (coordinator/vip_calls.c), which this guard watches. */
#include "daemon/guard/private.h"

/* With more VIPs, the additional locks would cost too much memory and time. */
bool calls_are_possible(const struct guard *guard)
{
    return guard->lease != NULL && guard->vips.count <= VIP_CALLS_MAX;
}

static bool calls_is_watched(const struct lock *lock)
{
    return lock != NULL && lock->wanted && !lock->ordered;
}

/* The daemon may have ordered the lock as the coordinator. */
static void calls_watch(struct guard *guard, const char *name)
{
    struct lock *lock = locks_use(guard, name);

    lock->ordered = false;
    lock->want.rank = LEASE_RANK_WATCH;
    locks_want(guard, lock);
    guard->watches_calls = true;
}

static void calls_check(struct guard *guard, struct vip *vip)
{
    char name[GUARD_NAME_MAX + 1];
    const struct lock *lock;

    vip_call_lock(name, vip->config.id);
    lock = sorted_find(&guard->locks, name);
    if (!calls_is_watched(lock)) {
        if (guard->locks.count < GUARD_LOCKS_MAX)
            calls_watch(guard, name);
        return;
    }
    if (lock->taken && !vip->health.is_called && family_any_master(vip->group)) {
        vip->told_flags |= (vip->told_flags & VIP_STAYS_IF_SOUND) ? 0 : VIP_NEEDS_DAEMON;
        vip->group->owes_offer = true;
    }
    vip->health.is_called = lock->taken;
}

static void calls_end(struct guard *guard)
{
    for (size_t i = 0; i < guard->locks.count; i++) {
        struct lock *lock = guard->locks.items[i];

        if (vip_is_call_lock(lock->want.lock) && calls_is_watched(lock))
            locks_unwant(guard, lock);
    }
    for (size_t i = 0; i < guard->vips.count; i++)
        ((struct vip *)guard->vips.items[i])->health.is_called = false;
    guard->watches_calls = false;
}

void calls_check_all(struct guard *guard)
{
    if (!health_misses_daemon(guard, guard->now)) {
        if (guard->watches_calls)
            calls_end(guard);
        return;
    }
    for (size_t i = 0; i < guard->vips.count && calls_are_possible(guard) && !guard->retiring; i++) {
        struct vip *vip = guard->vips.items[i];

        if ((vip->told_flags & VIP_HEEDS_CALL) && vip->group->right == VRRP_RIGHT_LOCK)
            calls_check(guard, vip);
    }
}
