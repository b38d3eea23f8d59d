/* holds.c - keeps gates shut while prepare steps run.
 *
 * A node that gains ownership requests the prepare steps of the group, and holds all of its VIPs.  steps.c
 * ends the hold.  Each request has a ticket that is void once ownership ends, so a result from an earlier
 * term opens nothing. */
#include "daemon/guard/private.h"

uint64_t holds_new_ticket(struct guard *guard)
{
    /* The clock makes tickets differ from those of an earlier guard. */
    if (guard->last_step_ticket < (uint64_t)guard->now)
        guard->last_step_ticket = (uint64_t)guard->now;
    return ++guard->last_step_ticket;
}

static void holds_request(struct guard *guard, struct vip *vip)
{
    vip->steps.pending = true;
    vip->steps.ticket = holds_new_ticket(guard);
    vip->steps.deadline = guard->now + vip->config.steps.prepare_ms * MS;
    vip->group->holding = true;
    agenda_touch_vip(guard, vip);
}

/* An earlier guard has prepared this VIP, and no other node can have owned it since. */
static bool holds_is_inherited(const struct guard *guard, const struct vip *vip)
{
    for (unsigned i = 0; i < vip->config.address_count; i++) {
        const struct address *address = vip->addresses[i];

        if (address->state.until > guard->now &&
            (address->gate == GATE_UNVERIFIED || address->gate == GATE_OPEN))
            return true;
    }
    return false;
}

void holds_begin(struct guard *guard, struct group *group)
{
    bool inherited = false;

    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        inherited = inherited || holds_is_inherited(guard, vip);
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        bool prepared = vip->config.address_count > 0 ? holds_is_inherited(guard, vip) : inherited;

        if (vip->config.steps.prepare_ms > 0 && !prepared && vip->role != ROLE_STOPPING)
            holds_request(guard, vip);
    }
    group->held = group->holding && !inherited;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        vip->steps.held = group->held || vip->steps.pending;
}

/* Whether the other VIPs of the group all wait, because those that served have been stopped. */
static bool holds_others_wait(const struct vip *vip)
{
    for (const struct vip *other = vip->group->vips; other != NULL; other = other->next)
        if (other != vip && !other->steps.held && other->role != ROLE_STOPPING)
            return false;
    return vip->group->holding;
}

void holds_join(struct guard *guard, struct vip *vip, bool prepared)
{
    if (vip->group->granted_until == 0)
        return;
    if (vip->config.steps.prepare_ms > 0 && !prepared)
        holds_request(guard, vip);
    vip->steps.held = vip->group->held || vip->steps.pending || (!prepared && holds_others_wait(vip));
}

void holds_cancel(struct group *group)
{
    group->granted_until = 0;
    group->holding = group->held = false;
    group->prepare_due = NEVER;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        vip->steps.held = vip->steps.pending = false;
        vip->steps.ticket = 0;
    }
}
