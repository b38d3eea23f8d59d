/* lease_orders.c - see lease_orders.h. */
#include "daemon/guard/lease_orders.h"

#include <inttypes.h>

#include "daemon/guard/private.h"

#define REFUSE(answer, ...) snprintf((answer)->text, sizeof((answer)->text), __VA_ARGS__)

uint32_t guard_lease_ms(const struct guard *guard)
{
    return guard->settings.lease.lease_ms;
}

void lease_orders_tell(struct guard *guard, const uint64_t *client)
{
    struct guard_lease report = {.lease_ms = guard_lease_ms(guard), .longest_ms = guard->longest_lease_ms};

    if (report.longest_ms < report.lease_ms)
        report.longest_ms = report.lease_ms;
    update_tell(guard, client, GUARD_LEASE, &report, sizeof(report));
}

/* --- changing the lease --- */

/* A server that cannot be asked for its limit might refuse the lease when it is needed for a failover. */
static void lease_orders_check(const struct guard *guard, uint32_t lease_ms, struct guard_answer *answer)
{
    uint64_t hold_ms = (uint64_t)lease_ms + guard->settings.lease.drain_ms;

    for (unsigned i = 0; i < guard->settings.lease.servers; i++) {
        struct lease_server_status server;

        lease_server_status(guard->lease, i, &server);
        if (!server.up)
            REFUSE(answer, "lock server %s is unreachable; hint: see 'holdfast status'",
                   guard->settings.servers[i]);
        else if (hold_ms > server.max_hold_ms)
            REFUSE(answer,
                   "lock server %s allows %" PRIu32 " ms for the lease and drain time together; "
                   "hint: raise max-hold in its arbiter.conf, and restart holdfast-arbiterd",
                   guard->settings.servers[i], server.max_hold_ms);
    }
}

static void lease_orders_expect(struct guard *guard, uint32_t lease_ms)
{
    if (lease_ms > guard->longest_lease_ms)
        guard->longest_lease_ms = lease_ms;
}

static void lease_orders_apply(struct guard *guard, uint32_t lease_ms)
{
    if (lease_ms == guard_lease_ms(guard))
        return;
    update_log(guard, LOG_NOTICE, "the lease changes from %" PRIu32 " ms to %" PRIu32 " ms",
               guard_lease_ms(guard), lease_ms);
    lease_orders_expect(guard, guard_lease_ms(guard));
    guard->settings.lease.lease_ms = lease_ms;
    locks_step(guard, (struct lease_event){.type = LEASE_RESIZE, .lease_ms = lease_ms});
}

static void lease_orders_confirm(const struct guard *guard, uint32_t lease_ms, struct guard_answer *answer)
{
    if (lease_ms != guard_lease_ms(guard))
        REFUSE(answer, "the guard uses a lease of %" PRIu32 " ms", guard_lease_ms(guard));
    else if (lease_is_resizing(guard->lease))
        REFUSE(answer, "a lock server has not granted the new lease");
}

static void lease_orders_change(struct guard *guard, const struct guard_lease_order *order,
                                struct guard_answer *answer)
{
    switch (order->step) {
    case GUARD_LEASE_CHECK:
        lease_orders_check(guard, order->lease_ms, answer);
        return;
    case GUARD_LEASE_PREPARE:
        lease_orders_expect(guard, order->lease_ms);
        break;
    case GUARD_LEASE_APPLY:
        lease_orders_apply(guard, order->lease_ms);
        break;
    case GUARD_LEASE_CONFIRM:
        lease_orders_confirm(guard, order->lease_ms, answer);
        return;
    case GUARD_LEASE_FINISH:
        if (order->lease_ms == guard_lease_ms(guard))
            guard->longest_lease_ms = 0;
        else
            lease_orders_confirm(guard, order->lease_ms, answer);
        break;
    }
    lease_orders_tell(guard, NULL);
}

/* --- drills --- */

static void lease_orders_drill(struct guard *guard, const struct guard_drill *drill,
                               struct guard_answer *answer)
{
    const struct vip *vip = sorted_find(&guard->vips, drill->vip);

    if (vip == NULL || vip->group->lock == NULL || vip->group->tenure != TENURE_HOLDING) {
        REFUSE(answer, "this node does not own the lock of VIP %s", drill->vip);
        return;
    }
    update_log(guard, LOG_NOTICE, "drill: lock %s is left to expire", vip->group->name);
    locks_step(guard, (struct lease_event){
                          .type = LEASE_ABANDON, .lock = vip->group->name, .close_gate = drill->close_gate});
}

void lease_orders_take(struct guard *guard, const struct guard_event *event)
{
    struct guard_answer answer = {.serial = event->frame->serial};

    if (guard->lease == NULL)
        REFUSE(&answer, "this node has no lock servers, so it uses no lease");
    else if (guard->alone.active)
        REFUSE(&answer, "this node is serving alone");
    else if (event->frame->type == GUARD_SET_LEASE)
        lease_orders_change(guard, &event->frame->lease_order, &answer);
    else
        lease_orders_drill(guard, &event->frame->drill, &answer);
    answer.done = answer.text[0] == '\0';
    update_tell(guard, &event->client, GUARD_ANSWER, &answer, sizeof(answer));
}
