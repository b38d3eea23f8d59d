/* locks.c - the guard's locks: those that holdfastd orders, and one for each group of VIPs.
 *
 * daemon/lease/ acquires and renews them.  This file turns its decisions into updates, and opens and shuts
 * each group's gates according to the lease. */
#include "daemon/guard/private.h"

#include <inttypes.h>

#include "proto/guard/service_map.h"

bool locks_is_of_resource(const struct lock *lock)
{
    return lock->group == NULL &&
           strncmp(lock->want.lock, SERVICE_LOCK_PREFIX, strlen(SERVICE_LOCK_PREFIX)) == 0;
}

/* holdfastd asks for no drain time while it only stands by for the resource. */
bool locks_covers_resource(const struct lock *lock)
{
    return locks_is_of_resource(lock) && lock->want.drain_ms != 0 && lock->owned && !lock->interrupted;
}

/* The guard does not know which resources are gated, so it keeps the kernel informed about all of them. */
static void locks_set_service_gate(struct guard *guard, const struct lock *lock, int64_t until,
                                   uint64_t token)
{
    struct guard_update *update;

    if (!locks_is_of_resource(lock))
        return;
    update = update_add(guard, GUARD_DO_SERVICE_GATE, UPDATE_SIZE(service));
    COPY_TEXT(update->service.lock, lock->want.lock);
    update->service.until = until;
    update->service.token = token;
}

bool locks_need_drain(const struct guard *guard, const struct guard_want *want)
{
    return (want->drain_ms == GUARD_DRAIN_DEFAULT ? guard->settings.lease.drain_ms : want->drain_ms) > 0;
}

static void locks_send(struct guard *guard, const struct lease_update *decision)
{
    struct guard_update *update =
        update_add(guard, GUARD_DO_SEND, offsetof(struct guard_update, link.bytes) + decision->length);

    update->link.server = decision->server;
    update->link.length = decision->length;
    memcpy(update->link.bytes, guard->lease_updates.bytes.data + decision->offset, decision->length);
}

static void locks_acquired(struct guard *guard, struct lock *lock, uint64_t token)
{
    lock->owned = true;
    lock->token = token;
    if (token > guard->top_token) {
        guard->top_token = token;
        guard->unsaved = true;
    }
    update_log(guard, LOG_NOTICE, "acquired lock %s, token %" PRIu64, lock->want.lock, token);
    if (lock->group != NULL)
        agenda_touch(guard, lock->group);
}

static void locks_lost(struct guard *guard, struct lock *lock, enum lease_loss loss)
{
    lock->owned = lock->closing = false;
    lock->interrupted = true;
    if (loss == LEASE_EXPIRED) {
        update_log(guard, LOG_WARNING, "lost lock %s (token %" PRIu64 "): it was not renewed in time",
                   lock->want.lock, lock->token);
        guard->losses += !lock->is_own && locks_need_drain(guard, &lock->want);
    } else {
        update_log(guard, LOG_NOTICE, "released lock %s (token %" PRIu64 ")", lock->want.lock, lock->token);
    }
    if (lock->group == NULL)
        return;
    lock->lost = true;
    lock->loss = loss;
    agenda_touch(guard, lock->group);
}

static void locks_list_changed(struct guard *guard, struct lock *lock)
{
    if (lock->changed)
        return;
    lock->changed = true;
    lock->next_changed = guard->changed_locks;
    guard->changed_locks = lock;
}

bool locks_is_followed(const struct guard *guard, const struct lock *lock)
{
    if (lock->is_own)
        return false; /* GUARD_NODE_LEASE has its times */
    return lock->group == NULL || lock->group->has_steps || guard->vips.count <= VIPS_FEW;
}

static void locks_extended(struct guard *guard, struct lock *lock, int64_t until)
{
    if (lock->group != NULL)
        gates_open(guard, lock->group, until);
    if (locks_is_followed(guard, lock))
        locks_list_changed(guard, lock);
    else if (lock->owned)
        lock->told.until = until; /* for clients that connect later */
}

/* The lookups cannot fail: locks_drop_if_unused() keeps a lock while the lease module can refer to it. */
static void locks_follow(struct guard *guard, const struct lease_update *decision)
{
    struct lock *lock;

    switch (decision->action) {
    case LEASE_SEND:
        locks_send(guard, decision);
        break;
    case LEASE_RECONNECT:
        update_add(guard, GUARD_DO_RECONNECT, UPDATE_SIZE(link.server))->link.server = decision->server;
        COPY_TEXT(guard->servers[decision->server].why_down, "it does not answer, or has closed the session");
        break;
    case LEASE_OPEN_GATE:
        lock = sorted_find(&guard->locks, decision->lock);
        if (!lock->owned) { /* LEASE_OWNED follows, but the metric of a route needs these now. */
            lock->token = decision->token;
            lock->acquired_at = guard->now;
        }
        locks_set_service_gate(guard, lock, decision->deadline, decision->token);
        locks_extended(guard, lock, decision->deadline);
        break;
    case LEASE_CLOSE_GATE:
        lock = sorted_find(&guard->locks, decision->lock);
        lock->closing = decision->verify;
        locks_set_service_gate(guard, lock, 0, 0);
        if (lock->group != NULL)
            gates_shut(guard, lock->group);
        break;
    case LEASE_OWNED:
        locks_acquired(guard, sorted_find(&guard->locks, decision->lock), decision->token);
        break;
    case LEASE_LOST:
        locks_lost(guard, sorted_find(&guard->locks, decision->lock), decision->loss);
        break;
    }
}

static void locks_note_change(struct guard *guard, const char *name)
{
    struct lock *lock = sorted_find(&guard->locks, name);
    struct lease_lock_status status;

    if (lock == NULL)
        return;
    lease_lock_status(guard->lease, name, &status);
    if (status.taken && !lock->taken && lock->group != NULL) {
        lock->taken_at = guard->now;
        agenda_touch(guard, lock->group);
    }
    guard->stirred |= lock->taken != status.taken;
    lock->taken = status.taken;
    locks_list_changed(guard, lock);
}

void locks_step(struct guard *guard, struct lease_event event)
{
    event.now = guard->now;
    lease_step(guard->lease, &event, &guard->lease_updates);
    for (size_t i = 0; i < guard->lease_updates.count; i++)
        locks_follow(guard, &guard->lease_updates.items[i]);
    lease_updates_reset(&guard->lease_updates);
    for (const char *name; (name = lease_take_changed(guard->lease)) != NULL;)
        locks_note_change(guard, name);
    guard->lease_due = lease_deadline(guard->lease);
    guard->lease_changed = true;
}

/* Shut before release: only this event makes the lease module release a lock that it owns. */
void locks_release_if_shut(struct guard *guard, struct lock *lock)
{
    if (lock->closing && (lock->group == NULL || gates_are_shut(lock->group)))
        locks_step(guard, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = lock->want.lock});
}

void locks_want(struct guard *guard, struct lock *lock)
{
    const struct guard_want *want = &lock->want;

    lock->wanted = true;
    locks_step(guard, (struct lease_event){.type = LEASE_WANT,
                                           .lock = want->lock,
                                           .rank = want->rank,
                                           .drain_ms = want->drain_ms,
                                           .lasting = lock->is_own,
                                           .is_chosen = locks_is_of_resource(lock) && want->drain_ms != 0});
}

void locks_unwant(struct guard *guard, struct lock *lock)
{
    lock->wanted = false;
    locks_step(guard, (struct lease_event){.type = LEASE_UNWANT, .lock = lock->want.lock});
    locks_release_if_shut(guard, lock);
}

void locks_urge(struct guard *guard, const struct lock *lock)
{
    if (lock != NULL && lock->wanted)
        locks_step(guard, (struct lease_event){.type = LEASE_URGE, .lock = lock->want.lock});
}

const char *locks_holder(const struct guard *guard, const struct lock *lock)
{
    struct lease_lock_status status = {.holder = ""};

    if (lock != NULL)
        lease_lock_status(guard->lease, lock->want.lock, &status);
    return status.holder;
}

struct lock *locks_use(struct guard *guard, const char *name)
{
    struct lock *lock = sorted_find(&guard->locks, name);

    if (lock == NULL) {
        lock = spares_take(&guard->spare_locks);
        COPY_TEXT(lock->want.lock, name);
        sorted_insert(&guard->locks, lock);
    }
    return lock;
}

void locks_drop_if_unused(struct guard *guard, struct lock *lock)
{
    if (lock->group != NULL || lock->is_own || lock->ordered || lock->wanted || lock->owned)
        return;
    sorted_remove(&guard->locks, lock);
    spares_give(&guard->spare_locks, lock);
}
