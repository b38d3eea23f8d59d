/* blocking_calls.h - a thread for blocking system calls, so that the loop keeps renewing leases.
 *
 * Errands are passed by value over a socket.  Unlike lib/worker.h, this shares no mutex and no heap, so the
 * real-time loop never waits for a thread that is not being scheduled. */
#ifndef GUARDD_BLOCKING_CALLS_H
#define GUARDD_BLOCKING_CALLS_H

#include <stdbool.h>

#include "daemon/guardd/loop.h"

struct errand {
    void (*run)(struct errand *errand);        /* in the thread; neither allocates nor logs */
    void (*done)(const struct errand *errand); /* on the loop; may be NULL */
    void *context;                             /* for done() */
    int subject;                               /* a descriptor or an interface index */
    uint32_t results[2];
};

struct errands;

/* loop outlives *result, which is the caller's.  The thread has the caller's priority and signal mask. */
struct hf_error *errands_new(struct loop *loop, struct errands **result) HF_MUST_CHECK;
/* Waits until all have been run; no done() is called any more.  NULL is fine. */
void errands_free(struct errands *errands);

/* Errands run in order.  Returns false if the queue is full. */
bool errands_add(struct errands *errands, const struct errand *errand);
/* close(), in the thread unless too many errands wait. */
void errands_close(struct errands *errands, int fd);

#endif
