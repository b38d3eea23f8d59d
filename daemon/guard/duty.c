/* duty.c - decides when the watchdog is fed.
 *
 * The watchdog runs only while holdfastd reports a resource that must not outlive its lock.  It is fed only
 * while holdfastd's last heartbeat is valid, and only if it would still expire before the node's own lock is
 * free (node_lease.c).  A node is reset if its holdfastd hangs, or cannot stop a resource that lost its lock.
 *
 *   from     event             to       effect
 *   any      not needed        IDLE     disarmed, or still fed if the kernel forbids disarming
 *   any      feeding succeeds  FED      fed while the heartbeat is valid
 *   any      feeding fails     MISSING  retried at the same interval
 *   running  duty_is_broken()  STARVED  the machine will be reset
 *
 * Without a device, the state stays OFF. */
#include "daemon/guard/private.h"

enum { FEEDS_IN_TIMEOUT = 4 };

static bool duty_is_needed(const struct guard *guard)
{
    return (guard->alive.needed || guard->own.state.is_bound) && guard->alive.limit_ms != 0;
}

static int64_t duty_heartbeat_due(const struct guard *guard)
{
    return guard->alive_at + guard->alive.limit_ms * MS;
}

static bool duty_is_told_late(const struct guard *guard)
{
    return guard->alive.late && guard->alive.obeyed != UINT64_MAX;
}

static bool duty_is_broken(const struct guard *guard, char why[TEXT_SIZE])
{
    if (guard->now >= duty_heartbeat_due(guard))
        snprintf(why, TEXT_SIZE, "holdfastd has not responded for more than %u ms", guard->alive.limit_ms);
    else if (guard->alive.late && guard->alive.obeyed == UINT64_MAX) /* see owner_inherit() */
        snprintf(why, TEXT_SIZE, "the previous guard had stopped feeding it");
    else if (guard->alive.late)
        snprintf(why, TEXT_SIZE, "resources are still running on this node without a lock or quorum");
    else if (guard->alive.obeyed < guard->losses)
        snprintf(why, TEXT_SIZE,
                 "a lock was lost, and holdfastd has not confirmed that its resources have stopped");
    else if (guard->gate_fault[0] != '\0')
        snprintf(why, TEXT_SIZE, "cannot update a gate: %.200s", guard->gate_fault);
    else
        return false;
    return true;
}

static void duty_enter(struct guard *guard, enum guard_watchdog_mode mode, const char *why)
{
    struct guard_watchdog *state = &guard->watchdog;

    if (state->mode == mode && state->timeout_ms == guard->device.timeout_ms &&
        strncmp(state->reason, why, GUARD_TEXT_MAX) == 0)
        return;
    state->mode = mode;
    state->timeout_ms = guard->device.timeout_ms;
    COPY_TEXT(state->reason, why);
    if (mode == GUARD_WATCHDOG_STARVED)
        update_log(guard, LOG_ERR,
                   "the watchdog is not fed, so this machine will be reset unless this ends in time: %s",
                   why);
    else if (mode == GUARD_WATCHDOG_MISSING)
        update_log(guard, LOG_WARNING, "no watchdog: %s", why);
    else
        update_log(guard, LOG_NOTICE, "watchdog: %s", guard_watchdog_mode_name(mode));
    update_tell(guard, NULL, GUARD_WATCHDOG, state, sizeof(*state));
}

/* Feeds at the regular interval, or immediately after a pause or when the need has changed.  The next check
 * is no later than until. */
static void duty_feed(struct guard *guard, int64_t until)
{
    int64_t due = guard->fed_at + guard->device.timeout_ms * MS / FEEDS_IN_TIMEOUT;
    bool in_pace = guard->watchdog.mode == GUARD_WATCHDOG_MISSING ||
                   (guard->watchdog.mode == GUARD_WATCHDOG_FED &&
                    guard_watchdog_is_on_duty(&guard->watchdog) == duty_is_needed(guard));

    if (in_pace && guard->now <= due)
        guard->feed_at = earlier(due + 1, until);
    else
        update_await(guard, GUARD_DO_FEED, UPDATE_SIZE(size));
}

/* A new guard or a longer hold time needs a moment, which is not worth a report. */
static void duty_await_lease(struct guard *guard)
{
    int64_t overdue_at = guard->fed_at + guard->device.timeout_ms * MS / 2;

    if (guard->device.running && guard->now >= overdue_at)
        duty_enter(guard, GUARD_WATCHDOG_STARVED, "the lock servers have not renewed the node lease");
    else if (guard->device.running)
        guard->feed_at = overdue_at;
    else if (guard->watchdog.mode == GUARD_WATCHDOG_OFF)
        duty_enter(guard, GUARD_WATCHDOG_IDLE, "");
}

void duty_mind(struct guard *guard)
{
    const struct guard_device *device = &guard->device;
    char why[TEXT_SIZE];

    guard->feed_at = NEVER;
    guard->own.awaits_reset = false;
    if (!device->configured || guard->ended)
        return;
    if (duty_is_needed(guard)) {
        bool is_broken = duty_is_broken(guard, why);

        guard->own.awaits_reset = is_broken && device->running;
        if (!is_broken && guard->now > node_lease_feed_until(guard))
            duty_await_lease(guard);
        else if (!is_broken)
            duty_feed(guard, duty_heartbeat_due(guard));
        else if (device->running)
            duty_enter(guard, GUARD_WATCHDOG_STARVED, why);
        else if (guard->watchdog.mode == GUARD_WATCHDOG_IDLE && duty_is_told_late(guard))
            update_await(guard, GUARD_DO_FEED, UPDATE_SIZE(size)); /* only an armed watchdog can expire */
        else if (guard->watchdog.mode == GUARD_WATCHDOG_OFF)
            duty_enter(guard, GUARD_WATCHDOG_IDLE, "");
    } else if (!device->running) {
        duty_enter(guard, GUARD_WATCHDOG_IDLE, "");
    } else if (device->can_stop) {
        update_await(guard, GUARD_DO_DISARM, UPDATE_SIZE(size));
    } else {
        duty_feed(guard, NEVER);
    }
}

void duty_result(struct guard *guard, const struct guard_event *event)
{
    guard->device = event->watchdog;
    if (event->update->action == GUARD_DO_DISARM) {
        if (event->text != NULL)
            update_log(guard, LOG_WARNING, "%s", event->text);
        return;
    }
    guard->fed_at = guard->now;
    if (event->text != NULL)
        duty_enter(guard, GUARD_WATCHDOG_MISSING, event->text);
    else if (duty_is_needed(guard))
        duty_enter(guard, GUARD_WATCHDOG_FED, "");
    else
        duty_enter(guard, GUARD_WATCHDOG_FED, "it is not needed, but the kernel may not allow stopping it");
}

bool guard_starves_watchdog(const struct guard *guard)
{
    return guard->watchdog.mode == GUARD_WATCHDOG_STARVED || guard->now > node_lease_feed_until(guard);
}

/* A watchdog that is needed stays armed when the guard exits. */
void duty_end(struct guard *guard)
{
    guard->ended = true;
    if (!guard->device.running)
        return;
    if (guard->alive.needed || guard->own.state.is_bound)
        update_log(guard, LOG_WARNING,
                   "the watchdog is still armed: this machine will be reset within %u ms unless the next "
                   "guard feeds it",
                   guard->device.timeout_ms);
    else
        update_await(guard, GUARD_DO_DISARM, UPDATE_SIZE(size));
}
