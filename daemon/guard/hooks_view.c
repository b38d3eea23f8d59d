/* hooks_view.c - see hooks_view.h. */
#include "daemon/guard/hooks_view.h"

struct seen_lock {
    char name[GUARD_NAME_MAX + 1]; /* the key */
    int64_t until;
    bool taken;
    int faults, weight; /* sums over its VIPs, which are one sync group */
    int parted_weight;  /* of those that have stopped, until one starts again */
};

struct seen_vip {
    char id[GUARD_NAME_MAX + 1]; /* the key */
    char lock[GUARD_NAME_MAX + 1];
    enum vrrp_state state;
    bool poor, taken;
    int weight;
};

/* The item with this name; a zeroed one is added if there is none. */
static void *use(struct sorted *set, const char *name, size_t size)
{
    void *item = sorted_find(set, name);

    if (item != NULL)
        return item;
    item = hf_calloc(1, size);
    guard_copy(item, GUARD_NAME_MAX + 1, name);
    sorted_reserve(set, 1);
    sorted_insert(set, item);
    return item;
}

static struct seen_lock *use_lock(struct hooks_view *view, const char *name)
{
    return use(&view->locks, name, sizeof(struct seen_lock));
}

static bool has_fault(const struct seen_vip *vip)
{
    return vip->poor || vip->state == VRRP_FAULT;
}

/* Adds the VIP to the sums of its lock (sign 1), or takes it out (-1). */
static void count_in_group(struct hooks_view *view, const struct seen_vip *vip, int sign)
{
    struct seen_lock *lock;

    if (vip->lock[0] == '\0')
        return;
    lock = use_lock(view, vip->lock);
    lock->faults += has_fault(vip) ? sign : 0;
    lock->weight += sign * vip->weight;
}

static void take_state(struct hooks_view *view, const struct vip_state *state)
{
    struct seen_vip *vip = use(&view->vips, state->id, sizeof(*vip));

    count_in_group(view, vip, -1);
    if (state->gone) {
        if (vip->lock[0] != '\0')
            use_lock(view, vip->lock)->parted_weight += vip->weight;
        sorted_remove(&view->vips, vip);
        free(vip);
        return;
    }
    if (vip->lock[0] == '\0' && state->lock[0] != '\0')
        use_lock(view, state->lock)->parted_weight = 0;
    guard_copy(vip->lock, sizeof(vip->lock), state->lock);
    vip->state = state->state;
    vip->taken = state->master_heard || state->stands_back;
    vip->weight = state->track_weight;
    count_in_group(view, vip, 1);
}

static void take_fitness(struct hooks_view *view, const struct guard_fitness *fitness)
{
    struct seen_vip *vip = sorted_find(&view->vips, fitness->id);

    if (vip == NULL)
        return;
    count_in_group(view, vip, -1);
    vip->poor = fitness->poor;
    count_in_group(view, vip, 1);
}

static void take_lock(struct hooks_view *view, const struct guard_lock *report)
{
    struct seen_lock *lock = use_lock(view, report->want.lock);

    lock->until = report->until;
    lock->taken = report->holder[0] != '\0';
}

void hooks_view_take(struct hooks_view *view, const struct guard_frame *frame)
{
    if (frame->type == GUARD_VIP_STATE)
        take_state(view, &frame->vip_state);
    else if (frame->type == GUARD_FITNESS)
        take_fitness(view, &frame->fitness);
    else if (frame->type == GUARD_LOCK)
        take_lock(view, &frame->lock);
    else if (frame->type == GUARD_TIMES)
        for (unsigned i = 0; i < frame->times.count; i++)
            use_lock(view, frame->times.items[i].lock)->until = frame->times.items[i].until;
}

/* A node that serves in spite of a fault is MASTER, because its services must run. */
static enum hook_state state_of(const struct seen_vip *vip, const struct seen_lock *lock)
{
    if (vip->state == VRRP_MASTER)
        return HOOK_MASTER;
    if (vip->state == VRRP_INITIALIZE)
        return HOOK_NONE;
    return has_fault(vip) || (lock != NULL && lock->faults > 0) ? HOOK_FAULT : HOOK_BACKUP;
}

struct hooks_sight hooks_view_of(const struct hooks_view *view, const char *id)
{
    const struct seen_vip *vip = sorted_find(&view->vips, id);
    const struct seen_lock *lock;

    if (vip == NULL)
        return (struct hooks_sight){0};
    lock = sorted_find(&view->locks, vip->lock);
    return (struct hooks_sight){.present = true,
                                .state = state_of(vip, lock),
                                .weight = lock != NULL ? lock->weight : vip->weight,
                                .parted_weight = lock != NULL ? lock->parted_weight : 0,
                                .taken = vip->taken || (lock != NULL && lock->taken),
                                .lease_until = lock != NULL ? lock->until : 0};
}

void hooks_view_clear(struct hooks_view *view)
{
    sorted_free(&view->vips);
    sorted_free(&view->locks);
    *view = (struct hooks_view){0};
}
