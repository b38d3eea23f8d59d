/* blocking_calls.h - a thread for blocking system calls, so that the loop keeps renewing leases.
 *
 * Errands are passed by value over a socket.  Unlike lib/worker.h, this shares no mutex and no heap, so the
 * real-time loop never waits for a thread that is not being scheduled. */
#ifndef GUARDD_BLOCKING_CALLS_H
#define GUARDD_BLOCKING_CALLS_H

#include <stdbool.h>

#include "daemon/guardd/loop.h"

struct blocking_call {
    void (*run)(struct blocking_call *errand);        /* in the thread; never logs */
    void (*done)(const struct blocking_call *errand); /* on the loop; may be NULL */
    void *context;                                    /* for run() and done() */
    int subject;                                      /* a descriptor or an interface index */
    uint32_t results[2];
};

struct blocking_calls;

/* loop outlives *result, which is the caller's.  The thread has the caller's priority and signal mask. */
struct hf_error *blocking_calls_new(struct loop *loop, struct blocking_calls **result) HF_MUST_CHECK;
/* Waits until all have been run; no done() is called any more.  NULL is fine. */
void blocking_calls_free(struct blocking_calls *errands);

/* Errands run in order.  Returns false if the queue is full. */
bool blocking_calls_add(struct blocking_calls *errands, const struct blocking_call *errand);
/* close(), in the thread unless too many errands wait. */
void blocking_calls_close(struct blocking_calls *errands, int fd);

#endif
