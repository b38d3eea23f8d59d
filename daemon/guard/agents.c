/* agents.c - orders from a VIP's agent: start, stop, promote, demote, and results of tracked scripts. */
#include "daemon/guard/private.h"

/* A start completes once the draft's macvlan interfaces have been created or have failed. */
static void agents_finish_start(struct guard *guard, struct request *request)
{
    if (guard->awaited > 0)
        return;
    if (request->decided) {
        lifecycle_discard(guard, guard->draft);
    } else {
        lifecycle_commit(guard, guard->draft);
        answers_accept(request);
    }
    guard->draft = NULL;
}

static void agents_start(struct guard *guard, const struct vip *vip, const struct guard_event *event,
                         struct request *request)
{
    char why[TEXT_SIZE];

    if (vip != NULL && vip_config_same(&vip->config, &event->frame->vip)) {
        answers_accept(request);
        return;
    }
    guard->draft = lifecycle_draft(guard, &event->frame->vip, event->network, why);
    if (guard->draft == NULL)
        answers_refuse(request, "%s", why);
    else
        agents_finish_start(guard, request);
}

void agents_macvlan_made(struct guard *guard, const char *fault)
{
    struct request *request;

    if (guard->draft == NULL)
        return; /* health.c requested the interface, and will retry */
    request = &guard->requests[guard->request_count - 1];
    if (fault != NULL)
        answers_refuse(request, "%s", fault);
    agents_finish_start(guard, request);
}

/* The rest of the group keeps serving.  The group gives up ownership when its last VIP stops. */
static void agents_stop(struct guard *guard, struct vip *vip, const struct vip_order *order)
{
    role_step(guard, vip, ROLE_ON_STOP);
    for (const struct vip *other = vip->group->vips; other != NULL; other = other->next)
        if (other->role != ROLE_STOPPING)
            return;
    group_give_way(guard, vip->group, order->node);
}

static void agents_promote(struct guard *guard, struct vip *vip, const struct guard_event *event,
                           struct request *request)
{
    uint32_t wait_ms = event->frame->vip_order.wait_ms;

    role_step(guard, vip, ROLE_ON_PROMOTE);
    if (event->network != NULL)
        health_look(guard, vip, event->network);
    health_check(guard, vip);
    if (!vip->health.sound && vip->health.carrier && !family_any_master(vip->group))
        vip->group->called_unsound = true;
    if (family_all_master(vip) && guard->vips.count > VIPS_FEW)
        family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_REFRESH});
    else if (family_all_master(vip))
        family_step(guard, vip->group, NULL, (struct vrrp_event){.type = VRRP_REFRESH});
    else
        locks_urge(guard, vip->group->lock);
    if (wait_ms == 0)
        answers_accept(request);
    else
        request->until = guard->now + wait_ms * MS;
}

void agents_demote(struct guard *guard, struct group *group, const char *successor)
{
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        role_step(guard, vip, ROLE_ON_DEMOTE);
    group->called_unsound = false;
    group_give_way(guard, group, successor);
}

/* Returns false if the VIP has no such script. */
static bool agents_take_track(struct guard *guard, struct vip *vip, const struct vip_order *order)
{
    for (unsigned i = 0; i < vip->config.track_count; i++) {
        const struct vip_track *track = &vip->config.tracks[i];
        int16_t amount = (int16_t)(order->up && track->weight == 0 ? order->amount : 0);

        if (track->kind != VIP_TRACK_SCRIPT || strcmp(track->name, order->track) != 0)
            continue;
        guard->unsaved |= vip->health.track_down[i] == order->up || vip->health.track_amount[i] != amount;
        vip->health.track_down[i] = !order->up;
        vip->health.track_flaps[i] = !order->up && order->amount == VIP_TRACK_FLAPS;
        vip->health.track_amount[i] = amount;
        health_check(guard, vip);
        return true;
    }
    return false;
}

static void agents_track(struct guard *guard, struct vip *vip, const struct vip_order *order,
                         struct request *request)
{
    if (order->amount < -253 || order->amount > 253)
        answers_refuse(request, "a tracking weight must be -253 to 253");
    else if (!agents_take_track(guard, vip, order))
        answers_refuse(request, "VIP %s does not track script %s", vip->config.id, order->track);
    else
        answers_accept(request);
}

void agents_put_tracks(const struct vip *vip, struct hf_buf *file)
{
    for (unsigned i = 0; i < vip->config.track_count; i++) {
        struct vip_order order = {.up = !vip->health.track_down[i], .amount = vip->health.track_amount[i]};

        if (vip->config.tracks[i].kind != VIP_TRACK_SCRIPT || (order.up && order.amount == 0))
            continue;
        COPY_TEXT(order.id, vip->config.id);
        COPY_TEXT(order.track, vip->config.tracks[i].name);
        orders_put_track(file, &order);
    }
}

void agents_inherit_tracks(struct guard *guard, const struct orders *orders)
{
    for (size_t i = 0; i < orders->track_count; i++) {
        struct vip *vip = sorted_find(&guard->vips, orders->tracks[i].id);

        if (vip == NULL || !agents_take_track(guard, vip, &orders->tracks[i]))
            continue;
        /* An owner resumes its lock only if it bids ahead of the other nodes. */
        if (!vip->health.sound && gates_vip_is_open(guard, vip))
            vip->group->called_unsound = vip->group->served_unsound = true;
    }
}

static void agents_bgp(struct guard *guard, struct vip *vip, const struct vip_order *order,
                       struct request *request)
{
    enum bgp_condition before = vip->health.bgp;

    if (!bgp_take_condition(guard, vip, order->amount)) {
        answers_refuse(request, "unknown BGP condition %d", order->amount);
        return;
    }
    if (vip->health.bgp != before)
        health_check(guard, vip);
    answers_accept(request);
}

void agents_order(struct guard *guard, const struct guard_event *event)
{
    const struct guard_frame *frame = event->frame;
    struct request *request = answers_expect(guard, event);
    struct vip *vip = sorted_find(&guard->vips, request->vip);

    if (vip != NULL && vip->role == ROLE_STOPPING)
        answers_refuse(request, "VIP %s is being stopped, and its gates are not closed yet", request->vip);
    else if (frame->type == GUARD_VIP_START)
        agents_start(guard, vip, event, request);
    else if (vip == NULL && frame->type == GUARD_VIP_STOP)
        answers_accept(request);
    else if (vip == NULL)
        answers_refuse(request, "there is no VIP %s here", request->vip);
    else if (frame->type == GUARD_VIP_STOP)
        agents_stop(guard, vip, &frame->vip_order);
    else if (frame->type == GUARD_VIP_PROMOTE)
        agents_promote(guard, vip, event, request);
    else if (frame->type == GUARD_VIP_DEMOTE)
        agents_demote(guard, vip->group, frame->vip_order.node);
    else if (strcmp(frame->vip_order.track, BGP_TRACK) == 0)
        agents_bgp(guard, vip, &frame->vip_order, request);
    else
        agents_track(guard, vip, &frame->vip_order, request);
}
