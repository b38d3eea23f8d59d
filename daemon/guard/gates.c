/* gates.c - the state of each address's gate.
 *
 * A gate counts as shut only after the shell has read it back.  Lock releases (locks.c) and resignations
 * (family.c) wait for GATE_SHUT, and only one transition leads to that state. */
#include "daemon/guard/private.h"

enum {
    SHUT_AGAIN_MS = 5,
    REFUSED_FOR_MS = 1000,   /* failed openings become a fault of the VIP after this time, */
    REFUSED_HOLD_MS = 10000, /* and the node does not try again for this time */
};

enum gate_event { GATE_ON_OPEN, GATE_ON_SHUT, GATE_ON_VERIFIED, GATE_ON_FAILED, GATE_ON_RETRY };

static const struct gate_transition {
    enum gate_state from;
    enum gate_event event;
    enum gate_state to;
} gate_transitions[] = {
    /* clang-format off */
    {GATE_OPEN,       GATE_ON_OPEN,     GATE_OPEN},     /* ownership was renewed */
    {GATE_OPEN,       GATE_ON_SHUT,     GATE_SHUTTING}, /* ownership is lost or being given up */
    {GATE_SHUTTING,   GATE_ON_VERIFIED, GATE_SHUT},     /* the address no longer answers */
    {GATE_SHUTTING,   GATE_ON_FAILED,   GATE_STUCK},    /* the address may still answer */
    {GATE_SHUTTING,   GATE_ON_OPEN,     GATE_OPEN},     /* ownership is back; ignore the result */
    {GATE_STUCK,      GATE_ON_RETRY,    GATE_SHUTTING}, /* retried until it succeeds */
    {GATE_STUCK,      GATE_ON_OPEN,     GATE_OPEN},     /* ownership is back */
    {GATE_SHUT,       GATE_ON_OPEN,     GATE_OPEN},     /* ownership was acquired */
    {GATE_UNVERIFIED, GATE_ON_OPEN,     GATE_OPEN},     /* ownership was first acquired */
    {GATE_UNVERIFIED, GATE_ON_SHUT,     GATE_SHUTTING}, /* an earlier guard may have left it open */
    /* clang-format on */
};

/* Emits the update for the new state.  The result of a renewal is awaited only after a failure. */
static void gates_enter(struct guard *guard, struct address *address)
{
    struct guard_update *update;

    if (address->gate == GATE_SHUTTING) {
        update = update_await(guard, GUARD_DO_SHUT, UPDATE_SIZE(gate));
        update->gate.ticket = address->ticket = ++guard->last_ticket;
    } else if (address->gate == GATE_OPEN && (address->state.until == 0 || address->refused_at != 0)) {
        update = update_await(guard, GUARD_DO_OPEN, UPDATE_SIZE(gate));
        update->gate.until = address->until;
    } else if (address->gate == GATE_OPEN) {
        update = update_add(guard, GUARD_DO_OPEN, UPDATE_SIZE(gate));
        update->gate.until = address->state.until = address->until;
    } else {
        return;
    }
    update->gate.address = address->key;
    update->gate.metric = bgp_route_metric(guard, address->vip);
}

/* False if the event means nothing in this state. */
static bool gates_step(struct guard *guard, struct address *address, enum gate_event event)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(gate_transitions); i++) {
        if (gate_transitions[i].from != address->gate || gate_transitions[i].event != event)
            continue;
        address->gate = gate_transitions[i].to;
        gates_enter(guard, address);
        return true;
    }
    return false;
}

static void gates_step_vip(struct guard *guard, struct vip *vip, enum gate_event event)
{
    for (unsigned i = 0; i < vip->config.address_count; i++)
        gates_step(guard, vip->addresses[i], event);
}

void gates_open_address(struct guard *guard, struct address *address, int64_t until)
{
    if (address->vip->steps.held)
        return;
    address->until = until;
    gates_step(guard, address, GATE_ON_OPEN);
}

void gates_open(struct guard *guard, struct group *group, int64_t until)
{
    if (group->granted_until == 0 && group->has_steps)
        holds_begin(guard, group);
    group->granted_until = until;
    if (group->holding)
        agenda_touch_vip(guard, group->vips); /* the hold may have waited only for this renewal */
    if (group->held || group->open_until == until)
        return;
    group->open_until = until;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        for (unsigned i = 0; i < vip->config.address_count && vip->role != ROLE_STOPPING; i++)
            gates_open_address(guard, vip->addresses[i], until);
}

void gates_shut_vip(struct guard *guard, struct vip *vip)
{
    gates_step_vip(guard, vip, GATE_ON_SHUT);
}

void gates_shut(struct guard *guard, struct group *group)
{
    holds_cancel(group);
    group->open_until = 0;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        gates_shut_vip(guard, vip);
    agenda_touch(guard, group);
}

bool gates_vip_is_shut(const struct vip *vip)
{
    for (unsigned i = 0; i < vip->config.address_count; i++)
        if (vip->addresses[i]->gate != GATE_SHUT)
            return false;
    return true;
}

bool gates_vip_is_open(const struct guard *guard, const struct vip *vip)
{
    for (unsigned i = 0; i < vip->config.address_count; i++)
        if (vip->addresses[i]->state.until > guard->now)
            return true;
    return false;
}

bool gates_are_shut(const struct group *group)
{
    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        if (!gates_vip_is_shut(vip))
            return false;
    return true;
}

bool gates_vip_is_refused(const struct guard *guard, const struct vip *vip)
{
    for (unsigned i = 0; i < vip->config.address_count; i++) {
        const struct address *address = vip->addresses[i];

        if (address->refused_at - address->refused_since >= REFUSED_FOR_MS * MS &&
            (guard->now - address->refused_at < REFUSED_HOLD_MS * MS || address->gate == GATE_STUCK ||
             address->gate == GATE_SHUTTING))
            return true;
    }
    return false;
}

static void gates_note_opening(const struct guard *guard, struct address *address, bool failed)
{
    address->refused_at = failed ? guard->now : 0;
    if (!failed || address->refused_since == 0)
        address->refused_since = address->refused_at;
}

static void gates_show(struct address *address, int64_t until)
{
    address->changed = address->changed || (address->state.until == 0) != (until == 0);
    address->state.until = until;
}

void gates_result(struct guard *guard, const struct guard_update *update, bool failed)
{
    struct address *address = sorted_find(&guard->addresses, &update->gate.address);

    if (address == NULL)
        return;
    agenda_touch_vip(guard, address->vip);
    if (update->action == GUARD_DO_OPEN) {
        gates_note_opening(guard, address, failed);
        if (!failed)
            gates_show(address, update->gate.until);
    } else if (update->gate.ticket == address->ticket) {
        if (!failed && gates_step(guard, address, GATE_ON_VERIFIED))
            gates_show(address, 0);
        if (failed && gates_step(guard, address, GATE_ON_FAILED))
            address->vip->group->shut_again_at = guard->now + SHUT_AGAIN_MS * MS;
    }
}

void gates_tick(struct guard *guard, struct group *group)
{
    if (guard->now < group->shut_again_at)
        return;
    group->shut_again_at = NEVER;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        gates_step_vip(guard, vip, GATE_ON_RETRY);
}

bool gates_has_turn(const struct guard *guard, unsigned *turn)
{
    size_t rounds = 1 + (guard->addresses.count - 1) / GUARD_ADDRESSES_FEW;

    return (*turn)++ % rounds == 0;
}

void gates_report(struct guard *guard, const struct gate_address *key, const struct guard_address *report)
{
    struct address *address = sorted_find(&guard->addresses, key);

    if (address == NULL)
        return;
    address->state.protected = report->protected;
    COPY_TEXT(address->state.fault, report->fault);
    address->changed = true;
    agenda_touch_vip(guard, address->vip);
}
