/* alone.c - keeps the permission to own locks without a majority ("Serving alone" in
 * doc/internals/protocol.md).
 *
 * The permission rests on an administrator's statement that the other machines are off.  It lasts only while
 * a guard is there to see them return, so it survives a restart of the guard, but not a reboot or a long
 * stop. */
#include "daemon/guard/private.h"

#include "proto/lock/term.h"

enum { INTERRUPTION_MS = 30000 };

static void alone_tell(struct guard *guard)
{
    update_tell(guard, NULL, GUARD_ALONE, &guard->alone, sizeof(guard->alone));
}

/* A floor of 0 ends the permission. */
static void alone_set(struct guard *guard, uint64_t floor)
{
    guard->alone = (struct guard_alone){.active = floor != 0, .term = floor, .seen_at = guard->now};
    guard->unsaved = true;
    if (guard->alone.active)
        update_log(guard, LOG_WARNING, "serving alone: locks do not need a majority of the lock servers");
    else
        update_log(guard, LOG_NOTICE, "locks need a majority of the lock servers again");
    locks_step(guard, (struct lease_event){.type = LEASE_ALONE, .floor = floor});
    guard->alone.has_majority = lease_has_majority(guard->lease, guard->now);
    alone_tell(guard);
}

void alone_order(struct guard *guard, const struct guard_alone *order)
{
    uint64_t top;

    if (guard->lease == NULL || order->active == guard->alone.active)
        return;
    top = lease_top_term(guard->lease);
    alone_set(guard, order->active ? (top > order->term ? top : order->term) + TERM_JUMP : 0);
}

static bool alone_is_stale(const struct guard *guard, const struct guard_alone *alone)
{
    return alone->seen_at < guard->now - INTERRUPTION_MS * MS;
}

void alone_inherit(struct guard *guard, const struct guard_alone *saved)
{
    if (guard->lease != NULL && saved->active)
        alone_set(guard, alone_is_stale(guard, saved) ? 0 : saved->term);
}

void alone_expire(struct guard *guard)
{
    if (guard->alone.active && alone_is_stale(guard, &guard->alone))
        alone_set(guard, 0);
}

void alone_check(struct guard *guard)
{
    if (!guard->alone.active)
        return;
    guard->alone.seen_at = guard->now;
    guard->unsaved = true;
    if (guard->alone.has_majority == lease_has_majority(guard->lease, guard->now))
        return;
    guard->alone.has_majority = !guard->alone.has_majority;
    alone_tell(guard);
}
