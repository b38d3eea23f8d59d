/* watch.h - the watcher of a VIP: a background process that runs the entries of track_script and track_check
 * on their own schedules, and reports each change to the guard.
 *
 * The guard cannot do this itself: it runs in real time, in a sandbox.  The agent starts the watcher, and its
 * monitor action starts another if that one has died or hangs.  holdfastd then runs that monitor at once. */
#ifndef GUARDD_WATCH_H
#define GUARDD_WATCH_H

#include "proto/guard/track.h"

struct watch_order {
    const char *socket; /* the guard's; NULL for the usual one */
    const char *id;
    const char *script; /* track_script */
    const char *checks; /* track_check */
    bool starting;      /* the VIP is starting: entries have no state that the guard should keep */
    int wait_ms;        /* how long a start may wait for the first results */
};

/* Makes sure that a watcher runs with these entries, or that none runs if there is no entry for it. */
struct hf_error *watch_ensure(const struct watch_order *order) HF_MUST_CHECK;

/* In the watcher: runs until SIGTERM, which must be blocked, or until the guard no longer has the VIP.
 * Closes ready once the guard knows the state of each entry, or wait_ms is over.  Touches the file `sign'
 * every few seconds. */
void watch_run(const struct watch_order *order, int ready, int sign);

#endif
