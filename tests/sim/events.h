/* events.h - the simulation's clock and event queue.
 *
 * Events run in order of time, and then in the order in which they were posted.  An event is dropped if its
 * process has ended, and held while its process is stopped.  Times are true times in ns, independent of any
 * machine's clock. */
#ifndef SIM_EVENTS_H
#define SIM_EVENTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SIM_US INT64_C(1000)
#define SIM_MS INT64_C(1000000)
#define SIM_NEVER INT64_MAX

struct event;
struct event_slot;

/* Zero-initialised is empty, at time 0. */
struct events {
    int64_t now;
    uint64_t posted;
    struct event_slot *heap;
    size_t count, capacity;
};

/* One program on one machine, across all its restarts.  It must outlive its events. */
struct process {
    struct events *events;
    unsigned life;
    bool runs, stopped;
    struct event *held; /* events that arrived while it was stopped */
};

typedef void event_handler(void *context, const void *bytes, size_t length);

/* Handles the next event.  If none is due by `until', advances the time to `until' and returns false. */
bool events_next(struct events *events, int64_t until);
/* All processes must have ended. */
void events_free(struct events *events);

void process_begin(struct process *process, struct events *events);
void process_end(struct process *process);
/* SIGSTOP, or SIGCONT. */
void process_stop(struct process *process, bool stopped);
/* handler gets a copy of the bytes after delay; nothing happens unless the process runs. */
void process_post(struct process *process, int64_t delay, event_handler *handler, void *context,
                  const void *bytes, size_t length);

/* A deadline that is cheap to change.  The struct must not move while its process runs. */
struct alarm {
    struct process *process;
    void (*ring)(void *context);
    void *context;
    int64_t at, posted_at;
};

/* Call this each time the process starts. */
void alarm_init(struct alarm *alarm, struct process *process, void (*ring)(void *context), void *context);
/* SIM_NEVER cancels the alarm. */
void alarm_set(struct alarm *alarm, int64_t at);

/* Returns a random number below limit (splitmix64), or 0 if limit is 0. */
uint64_t sim_random(uint64_t *state, uint64_t limit);

#endif
