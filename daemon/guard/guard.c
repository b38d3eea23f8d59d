/* guard.c - see guard.h.  A step dispatches the event, settles the affected groups and reports the
 * changes. */
#include "daemon/guard/private.h"

#include <assert.h>

#include "daemon/guard/lease_orders.h"

enum {
    CHECK_MS = 1000,     /* how often gates and interfaces are compared with the orders */
    CHECK_AGAIN_MS = 50, /* the minimum interval between those checks, unless an interface has failed */
    SAVE_AGAIN_MS = 200, /* save interval with many VIPs, unless an agent is waiting */
};

static void guard_check_if_due(struct guard *guard)
{
    if (guard->now < guard->check_at)
        return;
    guard->checked_at = guard->now;
    guard->check_at = guard->now + CHECK_MS * MS;
    alone_check(guard);
    adverts_check(guard);
    update_await(guard, GUARD_DO_CHECK, UPDATE_SIZE(size));
}

static void guard_start(struct guard *guard, const struct guard_event *event)
{
    const struct orders *orders = event->orders;
    const int64_t *deadlines = event->deadlines;

    guard->right =
        (struct guard_right){.quorum = guard->lease == NULL, .by_name = guard->settings.quorum_by_name};
    guard->device = guard->settings.watchdog;
    guard->watchdog.timeout_ms = guard->device.timeout_ms;
    guard->top_token = orders->top;
    guard->lease_due = NEVER;
    guard->fed_at = guard->now;
    reports_start(guard);
    for (size_t i = 0; i < orders->vip_count; i++) {
        lifecycle_inherit(guard, &orders->vips[i], deadlines, event->network);
        deadlines += orders->vips[i].address_count;
    }
    agents_inherit_tracks(guard, orders);
    owner_inherit(guard, orders);
    alone_inherit(guard, &orders->alone);
    if (event->node_lease != NULL)
        node_lease_inherit(guard, event->node_lease);
    guard_check_if_due(guard);
}

static void guard_tick(struct guard *guard)
{
    if (guard->now >= earlier(guard->lease_due, guard->check_at))
        owner_check_absence(guard);
    if (guard->now >= guard->lease_due)
        locks_step(guard, (struct lease_event){.type = LEASE_TICK});
    if (guard->quorate_until != 0 && guard->now >= guard->quorate_until)
        group_set_quorum(guard, 0);
    for (struct group *group; (group = agenda_take_due(guard)) != NULL;)
        group_tick(guard, group);
    guard_check_if_due(guard);
}

static void guard_take_result(struct guard *guard, const struct guard_event *event)
{
    const struct guard_update *update = event->update;
    const char *fault = event->text;
    struct vip *vip;

    guard->awaited -= update->awaited;
    switch (update->action) {
    case GUARD_DO_OPEN:
    case GUARD_DO_SHUT:
        gates_result(guard, update, fault != NULL);
        break;
    case GUARD_DO_CHECK:
        COPY_TEXT(guard->gate_fault, fault == NULL ? "" : fault);
        steps_check_all(guard);
        calls_check_all(guard);
        health_check_all(guard, event->network);
        break;
    case GUARD_DO_MACVLAN:
        agents_macvlan_made(guard, fault);
        break;
    case GUARD_DO_FEED:
    case GUARD_DO_DISARM:
        duty_result(guard, event);
        break;
    case GUARD_DO_ADVERT:
        vip = sorted_find(&guard->vips, update->advert.vip);
        if (vip != NULL && fault != NULL)
            health_warn(guard, vip, fault);
        break;
    default:
        if (fault != NULL)
            update_log(guard, LOG_ERR, "%s", fault);
        break;
    }
}

/* Resources under this lock keep running when the guard exits.  Either the next guard resumes the lock, or
 * the servers wait for its lease and drain time. */
static bool guard_keeps_lock(const struct guard *guard, const struct lock *lock)
{
    if (lock->is_own)
        return guard->own.state.is_bound;
    return lock->ordered && lock->owned && (guard->unattended_since == NEVER || locks_covers_resource(lock));
}

static void guard_retire(struct guard *guard)
{
    guard->retiring = true;
    for (size_t i = 0; i < guard->groups.count; i++)
        group_give_way(guard, guard->groups.items[i], "");
    for (size_t i = 0; i < guard->locks.count; i++) {
        struct lock *lock = guard->locks.items[i];

        if (lock->ordered && !guard_keeps_lock(guard, lock))
            locks_unwant(guard, lock);
    }
}

bool guard_retired(const struct guard *guard)
{
    for (size_t i = 0; i < guard->locks.count && guard->retiring; i++) {
        const struct lock *lock = guard->locks.items[i];

        if (lock->owned && !guard_keeps_lock(guard, lock))
            return false;
    }
    return guard->retiring;
}

/* Answers, VIP reports and VIP removals wait for the shell to catch up.  Locks do not. */
static void guard_note_backlog(struct guard *guard, bool present)
{
    guard->backlog = present;
    if (!present && guard->request_count > 0)
        guard->save_at = 0;
    for (size_t i = 0; i < guard->vips.count && !present; i++) {
        struct vip *vip = guard->vips.items[i];

        if (vip->role == ROLE_STOPPING)
            agenda_touch_vip(guard, vip);
    }
}

/* Priorities arrive in bursts and are resent to the next guard.  Demotions may also arrive in bursts; during
 * a backlog they are saved together, before their answers are sent. */
static bool guard_saves_at_once(const struct guard *guard, enum guard_frame_type order)
{
    return order != GUARD_VIP_PRIORITY && !(order == GUARD_VIP_DEMOTE && guard->backlog);
}

static void guard_save_if_due(struct guard *guard)
{
    if (!guard->unsaved || guard->now < guard->save_at)
        return;
    update_add(guard, GUARD_DO_SAVE, UPDATE_SIZE(size));
    guard->unsaved = false;
    guard->save_at = guard->now + (guard->vips.count > VIPS_FEW ? SAVE_AGAIN_MS * MS : 0);
}

static void guard_dispatch(struct guard *guard, const struct guard_event *event)
{
    switch (event->type) {
    case GUARD_ON_START:
        guard_start(guard, event);
        break;
    case GUARD_ON_TICK:
        guard_tick(guard);
        break;
    case GUARD_ON_CLOCK:
        reports_clock(guard, event->wall);
        break;
    case GUARD_ON_RESULT:
        guard_take_result(guard, event);
        break;
    case GUARD_ON_RETIRE:
        guard_retire(guard);
        break;
    case GUARD_ON_END:
        guard->save_at = 0;
        duty_end(guard);
        break;
    case GUARD_ON_CLIENT:
        node_lease_tell(guard, event->client); /* first, because it shows that VIP_PRIORITY may have flags */
        if (event->only != 0)
            reports_tell_only(guard, event->client, event->only);
        else
            reports_tell_all(guard, event->client);
        lease_orders_tell(guard, &event->client);
        break;
    case GUARD_ON_OWNER:
        owner_present(guard, event->present);
        break;
    case GUARD_ON_ORDER:
        if (guard_saves_at_once(guard, event->frame->type))
            guard->save_at = 0;
        if (event->frame->type == GUARD_SET_LEASE || event->frame->type == GUARD_DRILL)
            lease_orders_take(guard, event);
        else if (event->frame->type == GUARD_STEP_RESULT)
            steps_result(guard, &event->frame->step_result);
        else if (guard_is_agents_order(event->frame->type))
            agents_order(guard, event);
        else
            owner_order(guard, event);
        break;
    case GUARD_ON_LINK_UP:
        locks_step(guard, (struct lease_event){.type = LEASE_LINK_UP, .server = event->server});
        break;
    case GUARD_ON_LINK_DOWN:
        locks_step(guard, (struct lease_event){.type = LEASE_LINK_DOWN, .server = event->server});
        /* fall through */
    case GUARD_ON_LINK_WHY:
        reports_server_down(guard, event->server, event->text);
        break;
    case GUARD_ON_LINK_QUIET:
        locks_step(guard, (struct lease_event){.type = LEASE_PING, .server = event->server});
        break;
    case GUARD_ON_LINK_FRAME:
        locks_step(guard, (struct lease_event){.type = LEASE_FRAME,
                                               .server = event->server,
                                               .bytes = event->bytes,
                                               .length = event->length});
        break;
    case GUARD_ON_PACKET:
        adverts_receive(guard, event);
        break;
    case GUARD_ON_CLAIM:
        health_claimed(guard, event);
        break;
    case GUARD_ON_NETWORK:
        guard->check_at =
            earlier(guard->check_at, guard->checked_at + (event->present ? 0 : CHECK_AGAIN_MS * MS));
        guard_check_if_due(guard);
        break;
    case GUARD_ON_BACKLOG:
        guard_note_backlog(guard, event->present);
        break;
    case GUARD_ON_ROUTING:
        if (guard_vip(guard, event->vip) != NULL)
            health_warn(guard, sorted_find(&guard->vips, event->vip), event->text);
        break;
    case GUARD_ON_ADDRESS:
        gates_report(guard, event->key, event->address);
        break;
    }
}

void guard_step(struct guard *guard, const struct guard_event *event, struct guard_updates *updates)
{
    assert(event->type != GUARD_ON_ORDER || guard->awaited == 0);
    guard->now = event->now;
    guard->updates = updates;
    alone_expire(guard);
    guard_dispatch(guard, event);
    if (event->type == GUARD_ON_RESULT && guard->awaited > VIPS_FEW)
        return; /* do not settle a large group again for each gate */

    node_lease_steer(guard);
    node_lease_follow(guard);
    for (struct group *group; (group = agenda_take(guard, AGENDA_SETTLE)) != NULL;) {
        advert_senders_follow_lock(guard, group);
        steps_settle(guard, group);
        group_settle(guard, group);
        lifecycle_reap(guard, group);
    }

    /* The rest waits for the last result, so that clients see the actual state and no file is written between
     * shutting a gate and releasing its lock. */
    if (guard->awaited > 0)
        return;
    guard_save_if_due(guard);
    duty_mind(guard);
    if (guard->awaited == 0)
        node_lease_report(guard);
    reports_tell_changes(guard); /* first, so that holdfastd knows why an agent was refused */
    if (!guard->backlog)
        answers_send(guard);
}

int64_t guard_deadline(const struct guard *guard)
{
    int64_t deadline = earlier(guard->check_at, earlier(guard->lease_due, guard->feed_at));

    if (guard->quorate_until != 0)
        deadline = earlier(deadline, guard->quorate_until);
    if (guard->unsaved && guard->awaited == 0)
        deadline = earlier(deadline, guard->save_at);
    if (!guard->backlog)
        deadline = earlier(deadline, answers_deadline(guard));
    return earlier(deadline, agenda_deadline(guard));
}

/* Encodes the VIP's role in its flags.  holdfastd's priority overrides the configured one. */
static struct vip_standing guard_standing(const struct vip *vip)
{
    struct vip_standing standing = {vip->config.priority, vip->config.flags};

    if (vip->given_priority >= 0)
        standing.priority = (uint8_t)vip->given_priority;
    if (vip->role == ROLE_PROMOTED)
        standing.flags |= VIP_PROMOTED;
    if (vip->role == ROLE_STANDING_BACK)
        standing.flags |= VIP_STANDS_BACK;
    return standing;
}

static void guard_put_vip(struct vip *vip, struct hf_buf *file)
{
    const struct vip_standing standing = guard_standing(vip);
    struct saved_order *saved = &vip->saved;
    size_t start = file->length;

    if (saved->length > 0 && saved->standing.priority == standing.priority &&
        saved->standing.flags == standing.flags) {
        hf_buf_add(file, saved->bytes, saved->length);
        return;
    }
    orders_put_vip(file, &vip->config, standing);
    saved->standing = standing;
    saved->length = file->length - start <= sizeof(saved->bytes) ? file->length - start : 0;
    memcpy(saved->bytes, file->data + start, saved->length);
}

void guard_orders(struct guard *guard, struct hf_buf *file)
{
    orders_put_head(file, guard->settings.lease.boot, guard->top_token);
    for (size_t i = 0; i < guard->locks.count; i++) {
        const struct lock *lock = guard->locks.items[i];

        if (lock->ordered)
            orders_put_want(file, &lock->want);
    }
    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];

        if (vip->role == ROLE_STOPPING)
            continue;
        guard_put_vip(vip, file);
        agents_put_tracks(vip, file);
        owner_put_flags(vip, file);
    }
    if (guard->alive.limit_ms > 0)
        orders_put_alive(file, &guard->alive);
    if (guard->alone.active)
        orders_put_alone(file, &guard->alone);
}

const struct vip_config *guard_vip_at(const struct guard *guard, size_t place)
{
    return place < guard->vips.count ? guard->vips.items[place] : NULL;
}

const struct vip_config *guard_vip(const struct guard *guard, const char *id)
{
    return sorted_find(&guard->vips, id);
}
