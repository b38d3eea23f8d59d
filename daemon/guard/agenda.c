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

static void agenda_put(struct guard *guard, struct group *group, size_t place)
{
    guard->timers[place] = group;
    group->timer = place;
}

void agenda_schedule(struct guard *guard, struct group *group, int64_t due)
{
    struct group **heap = guard->timers;
    size_t place = group->timer;

    for (; place > 0 && heap[(place - 1) / 2]->due > due; place = (place - 1) / 2)
        agenda_put(guard, heap[(place - 1) / 2], place);
    for (size_t child; (child = 2 * place + 1) < guard->timer_count; place = child) {
        if (child + 1 < guard->timer_count && heap[child + 1]->due < heap[child]->due)
            child++;
        if (heap[child]->due >= due)
            break;
        agenda_put(guard, heap[child], place);
    }
    group->due = due;
    agenda_put(guard, group, place);
}

int64_t agenda_deadline(const struct guard *guard)
{
    return guard->timer_count == 0 ? NEVER : guard->timers[0]->due;
}

struct group *agenda_take_due(struct guard *guard)
{
    struct group *group;

    if (guard->now < agenda_deadline(guard))
        return NULL;
    group = guard->timers[0];
    agenda_schedule(guard, group, NEVER);
    return group;
}

void agenda_enter(struct guard *guard, struct group *group)
{
    group->due = NEVER;
    agenda_put(guard, group, guard->timer_count++);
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
    agenda_schedule(guard, group, earlier(group->due, until));
}

void agenda_leave(struct guard *guard, struct group *group)
{
    struct group *last = guard->timers[--guard->timer_count];

    if (last != group) {
        agenda_put(guard, last, group->timer);
        agenda_schedule(guard, last, last->due);
    }
    agenda_unlist(guard, group);
}
