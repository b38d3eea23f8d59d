/* events.c - see events.h. */
#include "tests/sim/events.h"

#include <string.h>

#include "lib/alloc.h"

struct event {
    struct event *next; /* in the list of held events */
    int64_t at;
    uint64_t order;
    struct process *process;
    unsigned life;
    event_handler *handler;
    void *context;
    size_t length;
    uint64_t bytes[]; /* aligned for a struct */
};

struct event_slot {
    int64_t at;
    struct event *event;
};

static bool events_before(struct event_slot one, struct event_slot other)
{
    return one.at != other.at ? one.at < other.at : one.event->order < other.event->order;
}

static void events_push(struct events *events, struct event *event)
{
    const struct event_slot slot = {event->at, event};
    size_t at = events->count++;

    if (events->count > events->capacity)
        hf_grow(&events->heap, &events->capacity, events->count, sizeof(*events->heap));
    for (; at > 0 && events_before(slot, events->heap[(at - 1) / 2]); at = (at - 1) / 2)
        events->heap[at] = events->heap[(at - 1) / 2];
    events->heap[at] = slot;
}

static struct event *events_pop(struct events *events)
{
    struct event_slot *heap = events->heap, first = heap[0], last = heap[--events->count];
    size_t at = 0;

    for (size_t child; (child = 2 * at + 1) < events->count; at = child) {
        child += child + 1 < events->count && events_before(heap[child + 1], heap[child]);
        if (!events_before(heap[child], last))
            break;
        heap[at] = heap[child];
    }
    heap[at] = last;
    return first.event;
}

bool events_next(struct events *events, int64_t until)
{
    struct event *event;

    if (events->count == 0 || events->heap[0].at > until) {
        events->now = until;
        return false;
    }
    event = events_pop(events);
    if (event->at > events->now)
        events->now = event->at;
    if (event->process->stopped) {
        event->next = event->process->held;
        event->process->held = event;
        return true;
    }
    if (event->life == event->process->life)
        event->handler(event->context, event->bytes, event->length);
    free(event);
    return true;
}

void events_free(struct events *events)
{
    for (size_t i = 0; i < events->count; i++)
        free(events->heap[i].event);
    free(events->heap);
}

/* --- processes --- */

void process_begin(struct process *process, struct events *events)
{
    process->events = events;
    process->runs = true;
}

void process_end(struct process *process)
{
    process_stop(process, false);
    process->runs = false;
    process->life++;
}

void process_stop(struct process *process, bool stopped)
{
    process->stopped = stopped && process->runs;
    for (; !stopped && process->held != NULL; process->held = process->held->next)
        events_push(process->events, process->held);
}

void process_post(struct process *process, int64_t delay, event_handler *handler, void *context,
                  const void *bytes, size_t length)
{
    struct event *event;

    if (!process->runs)
        return;
    event = hf_realloc(NULL, 1, sizeof(*event) + length);
    *event = (struct event){.at = process->events->now + delay,
                            .order = process->events->posted++,
                            .process = process,
                            .life = process->life,
                            .handler = handler,
                            .context = context,
                            .length = length};
    if (length > 0)
        memcpy(event->bytes, bytes, length);
    events_push(process->events, event);
}

/* --- alarms: a postponed alarm keeps its event, and posts a new one when that fires --- */

static void alarm_look(void *context, const void *bytes, size_t length)
{
    struct alarm *alarm = context;
    int64_t now = alarm->process->events->now;

    if (alarm->posted_at > now)
        return;
    alarm->posted_at = SIM_NEVER;
    if (alarm->at > now) {
        alarm_set(alarm, alarm->at);
        return;
    }
    alarm->at = SIM_NEVER;
    alarm->ring(alarm->context);
}

void alarm_init(struct alarm *alarm, struct process *process, void (*ring)(void *context), void *context)
{
    *alarm = (struct alarm){process, ring, context, SIM_NEVER, SIM_NEVER};
}

void alarm_set(struct alarm *alarm, int64_t at)
{
    int64_t now = alarm->process->events->now;

    alarm->at = at > now ? at : now;
    if (alarm->at >= alarm->posted_at)
        return;
    alarm->posted_at = alarm->at;
    process_post(alarm->process, alarm->at - now, alarm_look, alarm, NULL, 0);
}

uint64_t sim_random(uint64_t *state, uint64_t limit)
{
    uint64_t z = *state += 0x9e3779b97f4a7c15;

    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    z ^= z >> 31;
    return limit == 0 ? 0 : z % limit;
}
