/* events.h - the simulation's time: what is to happen when, and to which process.
 *
 * The earliest event comes first, and of two at one time the one that was posted first.  An event for a
 * process that has ended since is dropped; one for a stopped process waits until that goes on.  Times are
 * true ones, in ns: no machine's clock shows them. */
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

/* The place of one program on one machine, for all its lives.  It outlives its events. */
struct process {
    struct events *events;
    unsigned life;
    bool runs, stopped;
    struct event *held; /* came while it was stopped */
};

typedef void event_handler(void *context, const void *bytes, size_t length);

/* Handles the next event; false, and the time is `until', if there is none up to then. */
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

/* A deadline that may be moved at little cost.  It stays in its place as long as its process runs. */
struct alarm {
    struct process *process;
    void (*ring)(void *context);
    void *context;
    int64_t at, posted_at;
};

/* For each life of the process anew. */
void alarm_init(struct alarm *alarm, struct process *process, void (*ring)(void *context), void *context);
/* at: SIM_NEVER for not at all. */
void alarm_set(struct alarm *alarm, int64_t at);

/* The next number below limit of the sequence that *state stands for (splitmix64); 0 if limit is. */
uint64_t sim_random(uint64_t *state, uint64_t limit);

#endif
