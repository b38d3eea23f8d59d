/* corosync_calls.h - a time limit for calls into corosync's libraries.
 *
 * These libraries wait for corosync's answer for as long as the connection is open.  A hung corosync would
 * therefore hang holdfastd, just when the node must stop its resources.  When a call exceeds its limit, all
 * connections to corosync are shut down, and the call fails as if corosync had died. */
#ifndef HOLDFASTD_COROSYNC_CALLS_H
#define HOLDFASTD_COROSYNC_CALLS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/alloc.h"

/* Limits the time from here to the end of the block.  Only the main thread may use this.  It uses SIGALRM. */
#define COROSYNC_LIMIT_CALLS()                                                                               \
    HF_CLEANUP(corosync_calls_end) const bool calls_limited = corosync_calls_begin()

void corosync_calls_set_limit(uint32_t ms);
/* Shuts down every connection of this process to corosync.  Their owners see a hang-up and close them. */
void corosync_calls_disconnect(void);

/* For COROSYNC_LIMIT_CALLS(). */
bool corosync_calls_begin(void);
void corosync_calls_end(const bool *outermost);

#endif
