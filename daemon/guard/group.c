/* group.c - groups of VIPs that move together.  A group becomes MASTER in one of three ways:
 *
 *   lock    The owner of the group's lock is MASTER, and the lease controls the gates. A group that may
 *           take over always queues for its lock, and the servers report when the lock is free.
 *   quorum  VRRP elects among the quorate nodes, and each advert opens the gates for a limited time.
 *   none    As with quorum, but all VRRP routers take part.
 *
 * Anycast VIPs have no owner, and anycast.c decides for them. */
#include "daemon/guard/private.h"

enum {
    UNSOUND_MASTER_RANK = 32, /* position in the lock's queue, after all sound nodes */
    UNSOUND_RANK = 40,        /* with one fault; each further one costs a place */
    UNSOUND_RANK_MAX = 48,
    LAST_RANK = 80, /* after a node that has just offered the lock, and pauses for a lease */
};

/* --- members --- */

const char *group_name_for(const struct vip_config *config)
{
    if (config->lock[0] != '\0')
        return config->lock;
    return config->group[0] != '\0' ? config->group : config->id;
}

enum vrrp_right group_right_for(const struct guard *guard, const struct vip_config *config)
{
    if (config->lock[0] == '\0')
        return VRRP_RIGHT_NONE;
    return guard->lease != NULL ? VRRP_RIGHT_LOCK : VRRP_RIGHT_QUORUM;
}

static struct group *group_make(struct guard *guard, const struct vip_config *config)
{
    struct group *group = spares_take(&guard->spare_groups);

    COPY_TEXT(group->name, group_name_for(config));
    group->right = group_right_for(guard, config);
    group->shut_again_at = group->prepare_due = NEVER;
    if (group->right == VRRP_RIGHT_LOCK) {
        group->lock = locks_use(guard, group->name);
        group->lock->group = group;
    }
    sorted_insert(&guard->groups, group);
    agenda_enter(guard, group);
    return group;
}

void group_join(struct guard *guard, struct vip *vip)
{
    struct group *group = sorted_find(&guard->groups, group_name_for(&vip->config));

    vip->group = group != NULL ? group : group_make(guard, &vip->config);
    vip->next = vip->group->vips;
    vip->group->vips = vip;
    vip->group->has_steps |= vip->config.steps.prepare_ms > 0 || vip->config.steps.announce_ms > 0;
    agenda_touch(guard, vip->group);
}

void group_part(struct guard *guard, struct vip *vip)
{
    struct group *group = vip->group;
    struct vip **link = &group->vips;

    while (*link != vip)
        link = &(*link)->next;
    *link = vip->next;
    agenda_touch(guard, group);
    if (group->vips != NULL)
        return;
    if (group->lock != NULL) {
        group->lock->group = NULL;
        locks_unwant(guard, group->lock);
    }
    agenda_leave(guard, group);
    sorted_remove(&guard->groups, group);
    spares_give(&guard->spare_groups, group);
}

bool group_is_sound(const struct group *group)
{
    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        if (!vip->health.sound)
            return false;
    return true;
}

bool group_is_idle(const struct group *group)
{
    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        for (unsigned i = 0; i < vip->family_count; i++)
            if (vip->families[i].resigning)
                return false;
    return group->tenure == TENURE_NONE && !family_any_master(group);
}

/* --- ownership --- */

bool group_has_right(const struct guard *guard, const struct group *group)
{
    if (group->right == VRRP_RIGHT_LOCK)
        return group->tenure != TENURE_NONE;
    return group->right == VRRP_RIGHT_NONE || guard->now < guard->quorate_until;
}

static void group_tell_right(struct guard *guard, struct group *group)
{
    family_step(guard, group, NULL,
                (struct vrrp_event){.type = VRRP_RIGHT, .may_be_master = group_has_right(guard, group)});
}

static void group_resign(struct guard *guard, struct group *group)
{
    if (family_any_master(group))
        family_step(guard, group, NULL,
                    (struct vrrp_event){.type = VRRP_FOLLOW, .follow = VRRP_BACKUP, .ordered = true});
}

enum tenure_event { TENURE_ON_ACQUIRED, TENURE_ON_GIVE_WAY, TENURE_ON_RELEASED, TENURE_ON_EXPIRED };

static const struct tenure_transition {
    enum tenure from;
    enum tenure_event event;
    enum tenure to;
    const char *why;
} tenure_transitions[] = {
    /* clang-format off */
    {TENURE_NONE,         TENURE_ON_ACQUIRED, TENURE_HOLDING,      "its lock was acquired"},
    {TENURE_HOLDING,      TENURE_ON_GIVE_WAY, TENURE_HANDING_OVER, "it keeps its lock until its gates are closed"},
    {TENURE_HOLDING,      TENURE_ON_EXPIRED,  TENURE_NONE,         "another node may already hold its lock"},
    {TENURE_HANDING_OVER, TENURE_ON_RELEASED, TENURE_NONE,         "its gates are closed, and its lock is free"},
    {TENURE_HANDING_OVER, TENURE_ON_EXPIRED,  TENURE_NONE,         "its lease expired before its gates were closed"},
    /* clang-format on */
};

/* False if the event means nothing in this state. */
static bool group_tenure_step(struct guard *guard, struct group *group, enum tenure_event event)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(tenure_transitions); i++) {
        const struct tenure_transition *transition = &tenure_transitions[i];

        if (transition->from != group->tenure || transition->event != event)
            continue;
        update_log(guard, LOG_DEBUG, "group %s: %s", group->name, transition->why);
        group->tenure = transition->to;
        return true;
    }
    return false;
}

void group_give_way(struct guard *guard, struct group *group, const char *successor)
{
    agenda_touch(guard, group);
    if (group_is_anycast(group))
        return; /* anycast_settle() withdraws it */
    if (group->right != VRRP_RIGHT_LOCK)
        group_resign(guard, group);
    else if (group_tenure_step(guard, group, TENURE_ON_GIVE_WAY))
        locks_step(guard, (struct lease_event){.type = LEASE_HANDOVER,
                                               .lock = group->name,
                                               .successor = successor[0] == '\0' ? NULL : successor});
}

/* Passes lease changes on to VRRP.  After a release the group resigns, so that the successor need not wait
 * for a timeout.  After an expiry it sends nothing, because another node may already be MASTER. */
static void group_follow_lock(struct guard *guard, struct group *group)
{
    struct lock *lock = group->lock;

    locks_release_if_shut(guard, lock);
    if (lock->lost) {
        bool released = lock->loss == LEASE_GIVEN_UP;

        lock->lost = false;
        group_tenure_step(guard, group, released ? TENURE_ON_RELEASED : TENURE_ON_EXPIRED);
        if (released)
            group_resign(guard, group);
        group_tell_right(guard, group);
    }
    if (lock->owned && group_tenure_step(guard, group, TENURE_ON_ACQUIRED)) {
        group->served_unsound = group->served_unsound && !group_is_sound(group);
        group->called_unsound = false;
        group_tell_right(guard, group);
    }
    /* The group cannot serve here, so leave the lock to another node. */
    if (group->tenure == TENURE_HOLDING && !family_any_master(group))
        group_give_way(guard, group, "");
}

void group_set_quorum(struct guard *guard, int64_t until)
{
    guard->quorate_until = until;
    for (size_t i = 0; i < guard->groups.count; i++) {
        struct group *group = guard->groups.items[i];

        if (group->right != VRRP_RIGHT_QUORUM)
            continue;
        for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
            for (unsigned k = 0; k < vip->family_count; k++)
                vip->families[k].vrrp.config.right_lost_within_us = guard->right.notice_ms * 1000;
        group_tell_right(guard, group);
    }
}

/* --- taking over --- */

/* All VIPs must be fit, and either all are candidates or one was promoted. */
static bool group_may_take_over(const struct guard *guard, const struct group *group)
{
    bool any = false, all = true, promoted = false;

    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        if (vip->role == ROLE_STOPPING)
            continue;
        if (!vip->health.fit)
            return false;
        any = true;
        all = all && role_takes_over(vip);
        promoted = promoted || vip->role == ROLE_PROMOTED;
    }
    return any && (all || promoted) && !guard->retiring;
}

static unsigned group_unsound_rank(const struct group *group)
{
    unsigned rank = UNSOUND_RANK - 1;

    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        rank += vip->health.faults;
    return rank < UNSOUND_RANK_MAX ? rank : UNSOUND_RANK_MAX;
}

/* This node's rank among the bidders for the group's lock. */
static unsigned group_rank(const struct group *group)
{
    unsigned rank = 0;

    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        if (vip->told_flags & VIP_BIDS_LAST)
            return LAST_RANK;
    if (!group_is_sound(group) && !group->called_unsound)
        return group->served_unsound ? UNSOUND_MASTER_RANK : group_unsound_rank(group);
    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        if (vip->role == ROLE_PROMOTED)
            return 0;
        if (vip->rank > rank)
            rank = vip->rank;
        if ((vip->told_flags & VIP_UNREADY) && rank < UNSOUND_RANK)
            rank = UNSOUND_RANK;
    }
    return rank;
}

/* The group learns about the master from the lock servers, even while it may not bid.  The master may send no
 * adverts, and adverts do not name its node. */
static bool group_watches_lock(const struct guard *guard, const struct group *group)
{
    return group->vips != NULL && !guard->retiring && !group->lock->owned;
}

static void group_queue_for_lock(struct guard *guard, struct group *group, bool takes_over)
{
    struct lock *lock = group->lock;
    unsigned rank = takes_over ? group_rank(group) : LEASE_RANK_WATCH;
    bool wants = takes_over || group_watches_lock(guard, group);

    if (wants && (!lock->wanted || lock->want.rank != rank)) {
        lock->want.rank = rank;
        locks_want(guard, lock);
    } else if (!wants && lock->wanted && !lock->owned) {
        locks_unwant(guard, lock);
    }
}

/* --- time --- */

/* When the gates expire, if adverts rather than a lease keep them open. */
static int64_t group_lapses_at(const struct group *group)
{
    return group->right == VRRP_RIGHT_LOCK || group->granted_until == 0 ? NEVER : group->granted_until;
}

/* If this process or machine stalled and missed its adverts, another node may have taken over. */
void group_check_lapse(struct guard *guard, struct group *group)
{
    if (guard->now < group_lapses_at(group))
        return;
    gates_shut(guard, group);
    family_step(guard, group, NULL, (struct vrrp_event){.type = VRRP_LAPSED});
}

static int64_t group_family_due(const struct family *family)
{
    int64_t due = vrrp_deadline(&family->vrrp);

    return due < NEVER / US ? due * US : NEVER;
}

/* Fast path: under a lock, a master's advert only changes its next deadline, so skip the rest of the
 * group. */
static bool group_tick_soonest(struct guard *guard, struct group *group)
{
    struct family *family = group->soonest;

    if (group->right != VRRP_RIGHT_LOCK || group->listed[AGENDA_SETTLE] || guard->now >= group->others_due ||
        family == NULL || family->vrrp.state != VRRP_MASTER)
        return false;
    family_beat(guard, family);
    agenda_schedule(guard, group, earlier(group_family_due(family), group->others_due));
    return true;
}

void group_tick(struct guard *guard, struct group *group)
{
    if (group_tick_soonest(guard, group))
        return;
    agenda_touch_vip(guard, group->vips); /* so that it is scheduled again */
    gates_tick(guard, group);
    group_check_lapse(guard, group);
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        for (unsigned i = 0; i < vip->family_count; i++)
            if (guard->now >= group_family_due(&vip->families[i]))
                family_step(guard, group, &vip->families[i], (struct vrrp_event){.type = VRRP_TICK});
}

static void group_schedule(struct guard *guard, struct group *group)
{
    int64_t soonest = NEVER;

    group->soonest = NULL;
    group->others_due = earlier(earlier(group->shut_again_at, group->prepare_due), group_lapses_at(group));
    if (group->withdrawn_until != 0)
        group->others_due = earlier(group->others_due, group->withdrawn_until);
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        for (unsigned i = 0; i < vip->family_count; i++) {
            int64_t due = group_family_due(&vip->families[i]);

            group->others_due = earlier(group->others_due, due < soonest ? soonest : due);
            if (due < soonest)
                group->soonest = &vip->families[i];
            soonest = earlier(soonest, due);
        }
    }
    agenda_schedule(guard, group, earlier(soonest, group->others_due));
}

void group_settle(struct guard *guard, struct group *group)
{
    bool takes_over = !group_is_anycast(group) && group_may_take_over(guard, group);

    if (group_is_anycast(group))
        anycast_settle(guard, group);
    if (group->lock != NULL)
        group_follow_lock(guard, group);
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        /* A resignation makes the others bid: the lock has to be free by then. */
        if (group->tenure != TENURE_HANDING_OVER)
            family_resign_if_shut(guard, vip);
        if (vip->families[0].vrrp.passive == takes_over)
            family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_PASSIVE, .passive = !takes_over});
    }
    if (group->lock != NULL)
        group_queue_for_lock(guard, group, takes_over);
    group_schedule(guard, group);
}
