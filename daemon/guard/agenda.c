/* agenda.c - tracks which groups need attention.
 *
 * Lists hold the groups that an event has touched, and a binary heap orders all groups by deadline.  An event
 * for one VIP therefore needs no scan of the others. */
#include "daemon/guard/private.h"

static void agenda_list(struct guard *guard, struct group *group)
{
    for (int list = 0; list < AGENDA_LISTS; list++) {
        if (group->listed[list])
            continue;
        group->listed[list] = true;
        group->next[list] = guard->agenda[list];
        guard->agenda[list] = group;
    }
}

void agenda_touch(struct guard *guard, struct group *group)
{
    group->all_touched = true;
    agenda_list(guard, group);
}

void agenda_touch_vip(struct guard *guard, struct vip *vip)
{
    vip->touched = true;
    agenda_list(guard, vip->group);
}

struct group *agenda_take(struct guard *guard, enum agenda_list list)
{
    struct group *group = guard->agenda[list];

    if (group != NULL) {
        guard->agenda[list] = group->next[list];
        group->listed[list] = false;
    }
    return group;
}

void agenda_schedule(struct guard *guard, struct group *group, int64_t due)
{
    hf_heap_set(&guard->timers, &group->timer, due);
}

int64_t agenda_deadline(const struct guard *guard)
{
    return hf_heap_first_key(&guard->timers);
}

struct group *agenda_take_due(struct guard *guard)
{
    struct group *group;

    if (guard->now < agenda_deadline(guard))
        return NULL;
    group = HF_HEAP_FIRST(&guard->timers, struct group, timer);
    agenda_schedule(guard, group, NEVER);
    return group;
}

void agenda_enter(struct guard *guard, struct group *group)
{
    agenda_schedule(guard, group, NEVER);
}

static void agenda_unlist(struct guard *guard, struct group *group)
{
    for (int list = 0; list < AGENDA_LISTS; list++) {
        struct group **link = &guard->agenda[list];

        if (!group->listed[list])
            continue;
        while (*link != group)
            link = &(*link)->next[list];
        *link = group->next[list];
        group->listed[list] = false;
    }
}

void agenda_postpone(struct guard *guard, struct group *group, int64_t until)
{
    agenda_unlist(guard, group);
    group->soonest = NULL;
    agenda_schedule(guard, group, earlier(group->timer.key, until));
}

void agenda_leave(struct guard *guard, struct group *group)
{
    hf_heap_remove(&guard->timers, &group->timer);
    agenda_unlist(guard, group);
}
