/* node_lease.c - holds this node's own lock, under which its exclusive resources run (doc/node-lease.md).
 *
 * After each renewal, the lock servers hold the lock for three periods:
 *
 *     the lease and pause_ms     the node lease is valid
 *     the stop time              the node stops its resources, or its watchdog resets it
 *     a tenth of the whole       for clock drift (daemon/lease/)
 *
 * A node that is occupied while it has the lock becomes bound.  Until holdfastd says that it is empty again,
 * it does not release the lock, and duty.c feeds the watchdog only if a reset would still come before the
 * lock is free. */
#include "daemon/guard/private.h"

#include <inttypes.h>

enum { RESET_MARGIN_MS = 500 }; /* from the watchdog's timeout until the machine has stopped */
enum { FIRST_BEAT_MS = 1000 };  /* holdfastd sends a heartbeat as soon as it has reconnected */

void node_lease_name_lock(uint32_t node, struct guard_want *want)
{
    snprintf(want->lock, sizeof(want->lock), NODE_LEASE_LOCK_PREFIX "%" PRIu32, node);
}

void node_lease_order(struct guard *guard, const struct node_lease_order *order)
{
    struct own_lease *own = &guard->own;
    struct guard_want want;

    if (guard->lease == NULL)
        return;
    own->state.order = *order;
    own->is_stirred = true;
    if (own->lock != NULL)
        return; /* A node's id changes only with a restart of the whole node. */
    node_lease_name_lock(order->node, &want);
    own->lock = locks_use(guard, want.lock);
    own->lock->is_own = true;
}

void node_lease_inherit(struct guard *guard, const struct node_lease *saved)
{
    if (guard->lease == NULL || saved->order.node == 0 ||
        !(saved->is_bound || saved->held_until > guard->now))
        return;
    guard->own.state = *saved;
    guard->own.is_inherited = true;
    if (saved->is_bound && guard->alive.limit_ms == 0) /* the file of orders is gone, as after --clear */
        guard->alive = (struct guard_alive){
            .needed = true, .limit_ms = FIRST_BEAT_MS, .late = guard->alive.late, .obeyed = UINT64_MAX};
    node_lease_order(guard, &saved->order);
}

/* --- the hold time --- */

static bool node_lease_has_watchdog(const struct guard *guard)
{
    return guard->device.configured && guard->watchdog.mode != GUARD_WATCHDOG_MISSING;
}

static bool node_lease_is_armed(const struct guard *guard)
{
    return guard->device.running && guard_watchdog_is_on_duty(&guard->watchdog);
}

static int64_t node_lease_with_margin(int64_t ms)
{
    return (ms * 10 + 8) / 9;
}

static int64_t node_lease_needed_drain_ms(const struct guard *guard)
{
    const struct node_lease_order *order = &guard->own.state.order;
    int64_t stop_ms =
        node_lease_has_watchdog(guard) ? (int64_t)guard->device.timeout_ms + RESET_MARGIN_MS : order->stop_ms;

    return node_lease_with_margin(order->pause_ms + (order->occupied ? stop_ms : 0));
}

/* The longest that all servers allow, so that the lease survives the loss of any one. */
static int64_t node_lease_longest_drain_ms(const struct guard *guard)
{
    int64_t hold_ms = INT32_MAX;

    for (unsigned i = 0; i < guard->settings.lease.servers; i++) {
        struct lease_server_status server;

        lease_server_status(guard->lease, i, &server);
        if (server.max_hold_ms != 0)
            hold_ms = earlier(hold_ms, server.max_hold_ms);
    }
    return hold_ms > guard->settings.lease.lease_ms ? hold_ms - guard->settings.lease.lease_ms : 0;
}

/* A bound node keeps a longer time until it owns the lock and has tried its watchdog, whose real timeout it
 * learns only then. */
static uint32_t node_lease_drain_ms(const struct guard *guard)
{
    const struct own_lease *own = &guard->own;
    int64_t ms = node_lease_needed_drain_ms(guard);
    int64_t present_ms = (int64_t)own->state.hold_ms - guard->settings.lease.lease_ms;
    bool is_unsure = own->is_inherited || (node_lease_has_watchdog(guard) && !node_lease_is_armed(guard));

    if (own->state.is_bound && own->state.order.occupied && is_unsure && present_ms > ms)
        ms = present_ms;
    return (uint32_t)earlier(ms, node_lease_longest_drain_ms(guard));
}

/* --- bidding --- */

/* An empty node needs the lock only for starts, and none come while holdfastd is absent. */
static bool node_lease_is_wanted(const struct guard *guard)
{
    const struct node_lease *state = &guard->own.state;

    if (state->is_bound && state->order.occupied)
        return true;
    return state->order.wanted && !state->is_impossible && !guard->retiring && !guard->own.is_deserted;
}

void node_lease_steer(struct guard *guard)
{
    struct own_lease *own = &guard->own;
    struct lock *lock = own->lock;
    uint32_t rank, drain_ms;

    if (lock == NULL)
        return;
    own->state.is_impossible =
        node_lease_with_margin(own->state.order.pause_ms) > node_lease_longest_drain_ms(guard);
    if (!node_lease_is_wanted(guard)) {
        if (lock->wanted)
            locks_unwant(guard, lock);
        return;
    }
    /* The hold time runs out along with the watchdog, instead of beginning at the reset. */
    rank = own->state.is_bound && own->awaits_reset ? LEASE_RANK_WATCH : 0;
    drain_ms = node_lease_drain_ms(guard);
    if (lock->wanted && lock->want.rank == rank && lock->want.drain_ms == drain_ms)
        return;
    lock->want.rank = rank;
    lock->want.drain_ms = drain_ms;
    locks_want(guard, lock);
}

/* --- the lease --- */

static void node_lease_take_grant(struct guard *guard, const struct lease_lock_status *status)
{
    struct node_lease *state = &guard->own.state;
    int64_t stop_time = status->drain_ms * MS / 10 * 9 - state->order.pause_ms * MS;

    /* A new guard gets a new token from the servers, but it is in time if the old hold has not ended. */
    if (state->token == 0 || (guard->now >= state->held_until && guard->own.lock_token != status->token))
        state->token = status->token;
    guard->own.lock_token = status->token;
    guard->own.is_inherited = false;
    state->held_until = status->majority_until;
    state->valid_until = status->majority_until - (stop_time > 0 ? stop_time : 0);
    state->hold_ms = guard->settings.lease.lease_ms + status->drain_ms;
}

void node_lease_follow(struct guard *guard)
{
    struct own_lease *own = &guard->own;
    struct node_lease *state = &own->state;
    struct lease_lock_status status;

    if (own->lock == NULL)
        return;
    lease_lock_status(guard->lease, own->lock->want.lock, &status);
    if (status.state == LEASE_OWNING)
        node_lease_take_grant(guard, &status);
    else if (!own->lock->wanted || !own->is_inherited || guard->now >= state->held_until)
        state->token = 0;
    if (state->token == 0) {
        state->valid_until = earlier(state->valid_until, guard->now);
        state->held_until = earlier(state->held_until, guard->now);
    }
    state->is_bound = state->order.occupied && (state->is_bound || state->token != 0);
    if (status.state == LEASE_OWNING)
        state->is_sufficient = node_lease_needed_drain_ms(guard) <= node_lease_longest_drain_ms(guard);
    own->is_granted = status.state == LEASE_OWNING && status.drain_ms >= own->lock->want.drain_ms &&
                      own->lock->want.drain_ms == node_lease_drain_ms(guard);
}

int64_t node_lease_feed_until(const struct guard *guard)
{
    const struct node_lease *state = &guard->own.state;

    if (!state->is_bound || !state->is_sufficient || !node_lease_has_watchdog(guard))
        return NEVER;
    return state->held_until - (guard->device.timeout_ms + RESET_MARGIN_MS) * MS;
}

/* --- reporting --- */

static bool node_lease_is_same(const struct node_lease *a, const struct node_lease *b)
{
    return a->token == b->token && a->valid_until == b->valid_until && a->held_until == b->held_until &&
           a->hold_ms == b->hold_ms && a->is_bound == b->is_bound && a->is_settled == b->is_settled &&
           a->is_sufficient == b->is_sufficient && a->is_impossible == b->is_impossible;
}

void node_lease_tell(struct guard *guard, uint64_t client)
{
    if (guard->lease != NULL)
        update_tell(guard, &client, GUARD_NODE_LEASE, &guard->own.told, sizeof(guard->own.told));
}

/* The file comes first, because holdfastd may answer the report with a start. */
void node_lease_report(struct guard *guard)
{
    struct own_lease *own = &guard->own;
    struct node_lease *state = &own->state;
    bool needs_watchdog = state->order.occupied && node_lease_has_watchdog(guard);

    if (own->lock == NULL)
        return;
    state->is_settled = own->is_granted && own->lock->want.drain_ms == node_lease_drain_ms(guard) &&
                        (!needs_watchdog || node_lease_is_armed(guard));
    if (!own->is_stirred && node_lease_is_same(state, &own->told))
        return;
    own->is_stirred = false;
    own->told = *state;
    update_add(guard, GUARD_DO_SAVE_NODE_LEASE, UPDATE_SIZE(node_lease))->node_lease = *state;
    update_tell(guard, NULL, GUARD_NODE_LEASE, state, sizeof(*state));
}
