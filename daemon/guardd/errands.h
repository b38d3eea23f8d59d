/* errands.h - a thread for system calls that sleep in the kernel, so that the loop goes on renewing leases.
 *
 * Errands go there and back by value, over a socket.  Unlike lib/worker.h this shares no mutex and no heap,
 * by which the real-time loop could come to wait for a thread that has no processor. */
#ifndef GUARDD_ERRANDS_H
#define GUARDD_ERRANDS_H

#include <stdbool.h>

#include "daemon/guardd/loop.h"

struct errand {
    void (*run)(struct errand *errand);        /* in the thread; neither allocates nor logs */
    void (*done)(const struct errand *errand); /* on the loop; may be NULL */
    void *context;                             /* for done() */
    int subject;                               /* a descriptor, an interface */
    uint32_t results[2];
};

struct errands;

/* loop outlives *result, which is the caller's.  The thread has the caller's priority and signal mask. */
struct hf_error *errands_new(struct loop *loop, struct errands **result) HF_MUST_CHECK;
/* Waits until all have been run; no done() is called any more.  NULL is fine. */
void errands_free(struct errands *errands);

/* They are run in their order.  False if too many wait already. */
bool errands_add(struct errands *errands, const struct errand *errand);
/* close(), in the thread unless too many errands wait. */
void errands_close(struct errands *errands, int fd);

#endif
