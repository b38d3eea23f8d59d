/* anycast.c - VIPs with announce=anycast, which any number of nodes serve at the same time.
 *
 * Such a VIP has no lock and sends no adverts.  It is MASTER while it is promoted and healthy, and its gates
 * then stay open without a deadline.  A demoted VIP withdraws its route first, and keeps serving for
 * withdraw_delay, so that the routers have time to choose the other nodes. */
#include "daemon/guard/private.h"

/* Far enough from the largest number that differences cannot overflow. */
#define WITHOUT_DEADLINE (INT64_MAX / 2)

/* Each opening carries the route's metric, which depends on group->withdrawn_until. */
static void anycast_set_withdrawn(struct guard *guard, struct group *group, int64_t until)
{
    struct vip *vip = group->vips;

    group->withdrawn_until = until;
    for (unsigned i = 0; i < vip->config.address_count && !group->held; i++)
        gates_open_address(guard, vip->addresses[i], WITHOUT_DEADLINE);
}

static void anycast_follow(struct guard *guard, struct group *group, enum vrrp_state state)
{
    family_step(guard, group, NULL,
                (struct vrrp_event){.type = VRRP_FOLLOW, .follow = state, .ordered = true});
}

static void anycast_leave(struct guard *guard, struct group *group)
{
    const struct vip *vip = group->vips;
    bool drains = vip->config.withdraw_ms > 0 && vip->role != ROLE_STOPPING && !guard->retiring;

    if (drains && group->withdrawn_until == 0) {
        update_log(guard, LOG_NOTICE, "VIP %s: withdraws its route, and keeps serving for %u ms",
                   vip->config.id, vip->config.withdraw_ms);
        anycast_set_withdrawn(guard, group, guard->now + vip->config.withdraw_ms * MS);
    }
    if (!drains || guard->now >= group->withdrawn_until)
        anycast_follow(guard, group, VRRP_BACKUP);
}

void anycast_settle(struct guard *guard, struct group *group)
{
    struct vip *vip = group->vips;
    bool wanted = vip->role == ROLE_PROMOTED && vip->health.fit && !guard->retiring;

    /* After a fault, only the scheduler knows whether the service behind the address is still running. */
    if (vip->role == ROLE_PROMOTED && !vip->health.fit)
        role_step(guard, vip, ROLE_ON_DEMOTE);
    if (wanted && group->granted_until == 0)
        gates_open(guard, group, WITHOUT_DEADLINE);
    if (wanted && vip->families[0].vrrp.state == VRRP_BACKUP)
        anycast_follow(guard, group, VRRP_MASTER);
    else if (wanted && group->withdrawn_until != 0)
        anycast_set_withdrawn(guard, group, 0);
    else if (!wanted && family_any_master(group))
        anycast_leave(guard, group);
    if (!family_any_master(group)) {
        group->withdrawn_until = 0;
        gates_shut_vip(guard, vip); /* an earlier guard may have left them open */
    }
}
