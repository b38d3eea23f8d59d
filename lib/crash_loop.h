/* crash_loop.h - turns a daemon that keeps crashing into one that is absent.
 *
 * The cluster reacts to a daemon that has been gone for some seconds.  One that returns for a moment after
 * each crash would restart all those timers, and yet get no work done. */
#ifndef HF_LIB_CRASH_LOOP_H
#define HF_LIB_CRASH_LOOP_H

#include <stdint.h>

struct hf_starts {
    int64_t crashes; /* in quick succession */
    int64_t last;    /* ms: when the last run began its work, or may begin it */
};

/* Pure.  Counts a start that follows a crash.  The daemon must then wait until starts->last. */
void hf_starts_count(struct hf_starts *starts, int64_t now);

/* Records this start in a file under /run, and sleeps if the daemon is crashing in a loop. */
void hf_crash_loop_begin(const char *path);
/* Records that this run has not crashed. */
void hf_crash_loop_end(const char *path);

#endif
